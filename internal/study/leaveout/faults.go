package leaveout

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// hitsOnlyOtherClients reports whether an entry's fault targets a topic, producer or group that shares only
// the brokers with the subject.
func (s *study) hitsOnlyOtherClients(entry int) bool {
	f := &s.spec.Faults[s.entries[entry][0]]
	topics := s.topicsOfSubject()
	isUnused := func(hit ...int) bool {
		return len(topics) > 0 && !slices.ContainsFunc(hit, func(t int) bool { return slices.Contains(topics, t) })
	}

	switch target := &f.Target; {
	case f.Process != nil:
		return false
	case f.Kind == scenario.ConfigChange || f.Kind == scenario.AddPartitions:
		return isUnused(f.Topic)
	case target.Kind == scenario.TargetProducer:
		return isUnused(s.spec.Producers[target.Producer].TopicIndexes()...)
	case target.Kind == scenario.TargetGroupMember:
		g := &s.spec.Groups[target.Group]
		if name, found := result.LabelValue(s.subject.Metric, "group"); found && g.Forward == nil {
			return name != g.Name
		}
		return isUnused(g.Topics...) && (g.Forward == nil || isUnused(*g.Forward))
	}
	return false
}

func (s *study) topicsOfSubject() (topics []int) {
	hasLabel := func(key, name string) bool {
		value, found := result.LabelValue(s.subject.Metric, key)
		return found && value == name
	}

	for i := range s.spec.Topics {
		if hasLabel("topic", s.spec.Topics[i].Name) {
			topics = append(topics, i)
		}
	}
	for i := range s.spec.Producers {
		if p := &s.spec.Producers[i]; hasLabel("producer", p.Name) {
			topics = append(topics, p.TopicIndexes()...)
		}
	}
	for i := range s.spec.Groups {
		if g := &s.spec.Groups[i]; hasLabel("group", g.Name) {
			topics = append(topics, s.spec.TopicsReaching(g)...)
		}
	}
	return topics
}

// nameOf returns the shortest name that distinguishes an entry from the others, such as "the deploy" or "the
// broker crash at 62 s".
func (s *study) nameOf(entry int) string {
	names := s.namesOf(entry)
	for detail, name := range names {
		if !slices.ContainsFunc(s.allExcept(entry), func(other int) bool { return s.namesOf(other)[detail] == name }) {
			return name
		}
	}
	return "fault " + format.Int(entry+1)
}

// namesOf returns three names of an entry, with increasing detail.
func (s *study) namesOf(entry int) [3]string {
	f := &s.spec.Faults[s.entries[entry][0]]
	facts := result.NewFault(s.spec, f).WithRackNoun(s.rackNoun)
	noun := faultNouns[f.Kind]
	if f.Kind == scenario.RackLoss {
		noun = s.rackNoun + " loss"
	}

	when := " at " + format.TimeInRun(f.At, s.spec.Duration)
	switch {
	case len(s.entries[entry]) > 1:
		noun = "fleet's random faults"
		when = ""
	case f.Process != nil:
		noun = "random " + noun + " faults"
		when = ""
	case f.Kind == scenario.RollingRestart && f.Target.Kind == scenario.TargetGroupMember:
		noun = "deploy"
	case f.IsRegionLoss():
		noun = "cluster loss"
	case f.Kind == scenario.GroupSwitchToMirror && facts.Peers != "":
		noun = "failover"
	}

	targets := facts.Target
	if facts.Peers != "" {
		targets += " to " + facts.Peers
	}
	return [...]string{"the " + noun, "the " + noun + when, "the " + noun + " (" + targets + ")" + when}
}

// faultNouns holds the noun phrase for each kind of fault, without an article.
var faultNouns = map[scenario.FaultKind]string{
	scenario.BrokerCrash:         "broker crash",
	scenario.BrokerStop:          "broker stop",
	scenario.BrokerPause:         "broker pause",
	scenario.MachineLoss:         "machine loss",
	scenario.DiskLoss:            "disk loss",
	scenario.NetworkPartition:    "network partition",
	scenario.NetworkDelay:        "network delay",
	scenario.NetworkLoss:         "packet loss",
	scenario.SlowDisk:            "slow disk",
	scenario.RackLoss:            "rack loss",
	scenario.ControllerCrash:     "controller crash",
	scenario.ConsumerCrash:       "consumer crash",
	scenario.ConsumerPause:       "consumer pause",
	scenario.ProducerCrash:       "producer crash",
	scenario.SlowDownstream:      "slow dependency",
	scenario.ConfigChange:        "config change",
	scenario.RollingRestart:      "rolling restart",
	scenario.ConsumerStop:        "consumer stop",
	scenario.AddPartitions:       "new partitions",
	scenario.ClusterEvacuation:   "cluster evacuation",
	scenario.SlowCPU:             "slow CPU",
	scenario.ServiceSlow:         "service slowdown",
	scenario.ServiceCrash:        "service crash",
	scenario.ServiceErrors:       "service errors",
	scenario.NodeLoss:            "node loss",
	scenario.Reassign:            "reassignment",
	scenario.AddBrokers:          "new brokers",
	scenario.RemoveBroker:        "broker removal",
	scenario.ReplaceBroker:       "broker replacement",
	scenario.GroupSwitchToMirror: "switch to the mirror",
	scenario.ConsumerHang:        "hung consumer",
	scenario.ServiceWrong:        "wrong service results",
	scenario.ObjectStoreOutage:   "object store outage",
}
