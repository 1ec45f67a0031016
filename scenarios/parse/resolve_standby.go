package parse

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// standby finds where a producer turns to.
func (s *resolver) standby(p *scenario.Producer, f *fileProducer) *scenario.Standby {
	if !f.standby.known || p.Topic >= len(s.spec.Topics) {
		return nil
	}
	w := &f.standby.is
	out := &scenario.Standby{After: w.after.or(30 * time.Second), Back: w.back.or(10 * time.Minute)}
	own := s.spec.Topics[p.Topic].Cluster
	topic, good := s.topicElsewhere("topic", &w.topic, &w.cluster, own, &f.alike)
	if good && s.spec.Topics[topic].Cluster == own {
		s.problem(w.topic.node.at, "topic: %s is in the cluster that the producer writes to; a standby is in another one", s.spec.Topics[topic].Name)
	}
	out.Topic = topic
	return out
}

// topicElsewhere finds one topic by its name, in another cluster than own where one has it,
// or in the one that is named. Good is false without it, which is reported.
func (s *resolver) topicElsewhere(key string, name, in *value[string], own int, who *alike) (topic int, good bool) {
	cluster, good := s.clusterOf(in)
	if !good || !name.known {
		return 0, false
	}
	var found topicRange
	others := slices.DeleteFunc(s.clustersWith(name.is), func(c int) bool { return c == own })
	err := fmt.Errorf("is in several other clusters; name one, as in {topic: %s, cluster: %s}", name.is, s.clusterName(others))
	if cluster >= 0 || len(others) < 2 {
		if cluster < 0 && len(others) == 1 {
			cluster = others[0]
		}
		found, err = s.topicsBy(name.is, cluster, who)
	}
	if err == nil && found.count > 1 {
		err = fmt.Errorf("are %d topics; name one of them", found.count)
	}
	if err != nil {
		s.problem(name.node.at, "%s: %s %v", key, shownSeries(name.is), err)
		return 0, false
	}
	return found.first, true
}

// clusterName is the name of the first of some clusters, for an example.
func (s *resolver) clusterName(clusters []int) string {
	if len(clusters) == 0 {
		return "NAME"
	}
	return s.spec.Clusters[clusters[0]].Name
}

// clustersWith are the clusters that have topics of this name, ascending.
func (s *resolver) clustersWith(name string) []int {
	var clusters []int
	for _, t := range s.topicsNamed[name] {
		clusters = append(clusters, s.spec.Topics[t].Cluster)
	}
	for _, r := range s.topicsAlike[name] {
		clusters = append(clusters, r.cluster)
	}
	slices.Sort(clusters)
	return slices.Compact(clusters)
}

// groupSwitch resolves a group_switch.
func (s *resolver) groupSwitch(out *scenario.Fault, f *fileFault) {
	out.Switch = &scenario.Switch{Offsets: f.offsets.or(scenario.Translated), Every: f.every.or(time.Minute)} // MirrorCheckpointConfig
	out.Duration = f.duration.or(time.Second)
	if out.Target.Kind == scenario.TargetMember && !targetsAllMembers(out.Target) {
		s.problem(f.target.node.at, "target: a group moves with all its members; write members of %s", s.spec.Groups[out.Target.Group].Name)
	}
	if f.every.given() && out.Switch.Offsets != scenario.Translated {
		s.problem(f.every.node.at, "every is how often offsets are translated, and these are not; remove it")
	}
}
