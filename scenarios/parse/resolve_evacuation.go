package parse

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// resolveEvacuation resolves the destination cluster of an evacuation fault, which redirects the
// producers of one cluster to another. It also checks which producers have a topic in the
// destination.
func (s *resolver) resolveEvacuation(out *scenario.Fault, f *rawFault) {
	target, ok := s.resolveDestinationCluster(f)
	switch {
	case !ok, out.Target.Kind != scenario.TargetCluster:
		return
	case target == out.Target.Cluster:
		s.errorf(f.destination.node.Position, "to: this is the cluster that is being evacuated; choose another one")
		return
	}
	out.To = target
	if len(s.spec.Topics) == 0 { // Stop, because the lack of topics has already been reported.
		return
	}
	from := s.spec.Clusters[out.Target.Cluster].Name
	to := s.spec.Clusters[out.To].Name
	route := [2]int{out.Target.Cluster, out.To}
	if _, known := s.evacuationsByClusterPair[route]; !known {
		s.evacuationsByClusterPair[route] = s.analyzeEvacuation(out)
	}
	switch x := s.evacuationsByClusterPair[route]; {
	case len(x.topicsWithoutDestination) == 0 && !x.movesTraffic:
		s.errorf(f.target.node.Position,
			"target: no producer writes to cluster %s, so there is nothing to evacuate; choose another cluster", from)
	case !x.movesTraffic:
		s.errorf(
			f.destination.node.Position,
			"to: no producer of cluster %s can move to %s, which has neither a topic with the same name nor a "+
				"standby topic; add the topics there", from, to,
		)
	case len(x.topicsWithoutDestination) > 0:
		s.warn(diag.EvacuationIncomplete, f.destination.node.Position,
			"traffic to %s stays in cluster %s, because %s has neither a topic with the same name nor the "+
				"producers' standby topic; add the topics there",
			strings.Join(x.topicsWithoutDestination, ", "), from, to)
	}
}

// qualifyClusterTarget turns a bare cluster name into the target "cluster NAME". Other text is
// returned unchanged.
func (s *resolver) qualifyClusterTarget(text string) string {
	if slices.Contains(s.clusterNames(), text) {
		return "cluster " + text
	}
	return text
}

// An evacuationResult describes what happens when the producers of one cluster are redirected to
// another. It lists the first few topics that have no counterpart in the destination cluster, and
// records whether any traffic moves.
type evacuationResult struct {
	topicsWithoutDestination []string
	movesTraffic             bool
}

func (s *resolver) analyzeEvacuation(f *scenario.Fault) (x evacuationResult) {
	const maxNames = 5
	destinationTopics := make(map[string]bool)
	for i := range s.spec.Topics {
		if t := &s.spec.Topics[i]; t.Cluster == f.To {
			destinationTopics[t.Name] = true
		}
	}
	seen := make(map[int]bool)
	for i := range s.spec.Producers {
		p := &s.spec.Producers[i]
		standby := p.Standby != nil && s.spec.Topics[p.Standby.Topic].Cluster == f.To
		for _, t := range p.TopicIndexes() {
			topic := &s.spec.Topics[t]
			switch {
			case topic.Cluster != f.Target.Cluster || seen[t]:
			case standby || destinationTopics[topic.Name]:
				x.movesTraffic = true
			case len(x.topicsWithoutDestination) < maxNames:
				x.topicsWithoutDestination = append(x.topicsWithoutDestination, topic.Name)
			case len(x.topicsWithoutDestination) == maxNames:
				x.topicsWithoutDestination = append(x.topicsWithoutDestination, "…")
			}
			seen[t] = seen[t] || !standby
		}
	}
	return x
}

// resolveDestinationCluster resolves the key to: cluster NAME of a fault. ok is false if it is absent or invalid.
func (s *resolver) resolveDestinationCluster(f *rawFault) (cluster int, ok bool) {
	if f.targetBrokers.isSet() {
		s.errorf(f.targetBrokers.node.Position,
			"to: %s needs one destination cluster, not a list; write to: cluster NAME",
			faultKindWithArticle(f.kind.val))
	}
	if !f.destination.valid {
		return 0, false
	}
	words := s.qualifyClusterTarget(f.destination.val)
	if w, err := parseTarget(words); err != nil || w.kind != scenario.TargetCluster {
		s.errorf(f.destination.node.Position, "to: %s is not a cluster; write to: cluster NAME",
			quantity.Quote(f.destination.val))
		return 0, false
	}
	target, err := s.resolveTarget(words, -1)
	if err != nil {
		s.errorf(f.destination.node.Position, "to: %s %v", quantity.Quote(f.destination.val), err)
	}
	return target.Cluster, err == nil
}
