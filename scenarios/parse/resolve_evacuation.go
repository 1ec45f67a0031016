package parse

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// evacuation resolves where to, and sees who can go there.
func (s *resolver) evacuation(out *scenario.Fault, f *fileFault) {
	if f.onto.given() {
		s.problem(f.onto.node.at, "to is a list, and an evacuation leads to one cluster; write to: cluster NAME")
	}
	if !f.to.known {
		return
	}
	words := s.clusterWords(f.to.is)
	if w, err := splitTarget(words); err != nil || w.kind != scenario.TargetCluster {
		s.problem(f.to.node.at, "to: %s is no cluster; write to: cluster NAME", quantity.Quote(f.to.is))
		return
	}
	target, err := s.target(words, -1)
	switch {
	case err != nil:
		s.problem(f.to.node.at, "to: %s %v", quantity.Quote(f.to.is), err)
		return
	case out.Target.Kind != scenario.TargetCluster:
		return
	case target.Cluster == out.Target.Cluster:
		s.problem(f.to.node.at, "to: this is the cluster that is evacuated; name another one")
		return
	}
	out.To = target.Cluster
	if len(s.spec.Topics) == 0 { // which has been said
		return
	}
	from, to := s.spec.Clusters[out.Target.Cluster].Name, s.spec.Clusters[out.To].Name
	way := [2]int{out.Target.Cluster, out.To}
	if _, known := s.exoduses[way]; !known {
		s.exoduses[way] = s.evacuated(out)
	}
	switch x := s.exoduses[way]; {
	case len(x.stay) == 0 && !x.leaves:
		s.problem(f.target.node.at, "target: no producer writes to cluster %s, so that there is nothing to evacuate; name another one", from)
	case !x.leaves:
		s.problem(f.to.node.at, "to: no producer of cluster %s can go to %s, which has no topic of the same name and is nobody's standby; add topics to it", from, to)
	case len(x.stay) > 0:
		s.warn(f.to.node.at, "what goes to %s stays in cluster %s: %s has no topic of the same name, and is not the producers' standby; add topics to it",
			strings.Join(x.stay, ", "), from, to)
	}
}

// clusterWords is the target that a cluster's name alone stands for where nothing else can.
func (s *resolver) clusterWords(text string) string {
	if slices.Contains(s.clusterNames(), text) {
		return "cluster " + text
	}
	return text
}

// An exodus is what comes of an evacuation: topics whose records have nowhere to go, a few of
// many, and whether any leave.
type exodus struct {
	stay   []string
	leaves bool
}

func (s *resolver) evacuated(f *scenario.Fault) (x exodus) {
	const most = 5
	there := make(map[string]bool)
	for i := range s.spec.Topics {
		if t := &s.spec.Topics[i]; t.Cluster == f.To {
			there[t.Name] = true
		}
	}
	seen := make(map[int]bool)
	for i := range s.spec.Producers {
		p := &s.spec.Producers[i]
		standby := p.Standby != nil && s.spec.Topics[p.Standby.Topic].Cluster == f.To
		for _, t := range p.Writes() {
			topic := &s.spec.Topics[t]
			switch {
			case topic.Cluster != f.Target.Cluster || seen[t]:
			case standby || there[topic.Name]:
				x.leaves = true
			case len(x.stay) < most:
				x.stay = append(x.stay, topic.Name)
			case len(x.stay) == most:
				x.stay = append(x.stay, "…")
			}
			seen[t] = seen[t] || !standby
		}
	}
	return x
}
