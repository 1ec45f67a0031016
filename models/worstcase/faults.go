package worstcase

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// A site is a cluster into which a sequence is injected: the user's, or the small copy.
type site struct {
	spec              *scenario.Spec
	cluster, producer int      // indexes into spec
	brokers           []int    // the IDs of the configuration's target brokers in that cluster
	stripes           []string // by broker index; see reduction.Stripes
	activeVoter       int      // index of the controller that is active at the start
	timing            timing
}

// faults returns the faults of a sequence, and the duration of a run that includes the recovery from them.
func (s *site) faults(q sequence) (faults []scenario.Fault, duration time.Duration) {
	duration = s.timing.firstAt + recoveryTime
	for i, p := range q.periods(s.timing) {
		a := q.steps[i]
		f := scenario.Fault{At: p.at, Duration: p.duration, Kind: a.kind, Topic: -1, Target: s.target(q.on, a)}
		if a.cutFrom != 0 {
			f.Between = [2][]scenario.Target{
				{f.Target}, append(s.serversCutOff(f.Target, a.event), s.clients(a.cutFrom)...),
			}
			f.Target = scenario.Target{Cluster: s.cluster}
		}
		if a.cutFrom == 0 || len(f.Between[1]) > 0 {
			faults = append(faults, f)
		}
		duration = max(duration, p.end()+recoveryTime)
	}
	return faults, duration
}

func (s *site) target(c *configuration, a step) scenario.Target {
	switch a.role {
	case controller:
		voters := s.voters()
		return voters[(s.activeVoter+a.target)%len(voters)]
	case producer:
		t := scenario.Target{Kind: scenario.TargetProducer, Cluster: s.cluster, Producer: s.producer}
		if s.spec.Producers[s.producer].Instances > 1 {
			t.Node = a.target + 1
		}
		return t
	case zone:
		return scenario.Target{Kind: scenario.TargetRack, Cluster: s.cluster, Rack: c.zones[a.target]}
	case broker:
	}
	return s.broker(s.brokers[a.target])
}

func (s *site) broker(id int) scenario.Target {
	return scenario.Target{Kind: scenario.TargetBroker, Cluster: s.cluster, Node: id}
}

// voters returns the dedicated controllers, or the brokers that are also controllers.
func (s *site) voters() (voters []scenario.Target) {
	c := &s.spec.Clusters[s.cluster]
	voters = lists.Map(voterBrokers(c), s.broker)
	for i := range c.Controllers {
		voters = append(voters, scenario.Target{
			Kind: scenario.TargetController, Cluster: s.cluster, Node: scenario.FirstControllerID + i,
		})
	}
	return voters
}

// voterBrokers returns the IDs of the brokers that are also controllers.
func voterBrokers(c *scenario.Cluster) []int {
	if c.Controllers > 0 {
		return nil
	}
	return lists.Map(c.VoterBrokerIndexes(), func(i int) int { return i + 1 })
}

// serversCutOff returns the brokers and controllers from which a server is cut off. In combined mode, a cut from the
// brokers leaves out the controllers that the server needs: the active one for a broker, and a majority for a controller.
func (s *site) serversCutOff(server scenario.Target, e event) (all []scenario.Target) {
	voters := s.voters()
	isSpared := func(t scenario.Target) bool {
		return e.spared > 0 && t.Kind == scenario.TargetBroker &&
			s.stripes[t.Node-1] == s.stripes[s.brokers[e.spared-1]-1]
	}
	needed := []scenario.Target{voters[s.activeVoter]}
	for _, wantsSpared := range []bool{true, false} {
		for _, t := range voters {
			if e.role == controller && 2*len(needed) <= len(voters) && isSpared(t) == wantsSpared && t != needed[0] {
				needed = append(needed, t)
			}
		}
	}
	for _, b := range s.spec.Clusters[s.cluster].Brokers {
		if t := s.broker(b.ID); e.cutFrom&otherBrokers != 0 && !isSpared(t) && !slices.Contains(needed, t) {
			all = append(all, t)
		}
	}
	if e.cutFrom&controllers != 0 {
		all = append(all, voters...)
	}
	slices.SortFunc(all, func(a, b scenario.Target) int { return cmp.Or(cmp.Compare(a.Kind, b.Kind), a.Node-b.Node) })
	return slices.DeleteFunc(slices.Compact(all), func(t scenario.Target) bool { return t == server })
}

func (s *site) clients(from peers) (all []scenario.Target) {
	if from&clients == clients || (from&producers != 0 && len(s.spec.Groups) == 0) {
		return []scenario.Target{{Kind: scenario.TargetClients, Cluster: s.cluster}}
	}
	for i := range s.spec.Producers {
		if from&producers != 0 && s.spec.Topics[s.spec.Producers[i].Topic].Cluster == s.cluster {
			all = append(all, scenario.Target{Kind: scenario.TargetProducer, Cluster: s.cluster, Producer: i})
		}
	}
	for i := range s.spec.Groups {
		if from&consumers != 0 && s.spec.Groups[i].Cluster == s.cluster {
			all = append(all, scenario.Target{Kind: scenario.TargetGroupMember, Cluster: s.cluster, Group: i})
		}
	}
	return all
}
