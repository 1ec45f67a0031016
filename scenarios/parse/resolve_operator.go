package parse

import (
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// operators gives clusters theirs.
func (s *resolver) operators() {
	for i := range s.spec.Clusters {
		v := s.fileOfCluster(i)
		if v == nil || !v.is.operator.known {
			continue
		}
		f, copies := &v.is.operator.is, 2
		for t := range s.spec.Topics {
			if s.spec.Topics[t].Cluster == i {
				copies = max(copies, s.spec.Topics[t].ReplicationFactor)
			}
		}
		if f.throttle.given() && !f.replaceAfter.given() {
			s.problem(f.throttle.node.at, "throttle is for the brokers that an operator replaces; add replace_after: 10 min, say, or remove it")
		}
		strimzi, mostBroken := f.strimzi.is, copies-1
		if strimzi && !f.replaceAfter.given() {
			mostBroken = maxBrokers // Strimzi looks only at the partitions of the broker that it restarts
		}
		s.spec.Clusters[i].Operator = &operator.Config{
			InSync: !f.paused.known && !strimzi, Strimzi: strimzi, Pause: f.paused.is.pause.is,
			ReplaceAfter: f.replaceAfter.or(scenario.Forever), Throttle: f.throttle.or(scenario.Unthrottled),
			LeadersBack: f.leadersBack.or(!strimzi), MostBroken: f.mostBroken.or(mostBroken),
		}
	}
}

// fileOfCluster is a cluster as it is written; nil: the file has none.
func (s *resolver) fileOfCluster(i int) *value[fileCluster] {
	switch {
	case s.file.cluster.given():
		return &s.file.cluster
	case i < len(s.file.clusters.is):
		return &s.file.clusters.is[i].of
	}
	return nil
}
