package parse

import (
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// resolveOperators builds the operator configuration of each cluster that has an operator: key. An
// operator, such as Strimzi, restarts and replaces brokers.
func (s *resolver) resolveOperators() {
	for i := range s.spec.Clusters {
		v := s.rawClusterAt(i)
		if v == nil || !v.val.operator.valid {
			continue
		}
		f := &v.val.operator.val
		maxReplicationFactor := 2
		for t := range s.spec.Topics {
			if s.spec.Topics[t].Cluster == i {
				maxReplicationFactor = max(maxReplicationFactor, s.spec.Topics[t].ReplicationFactor)
			}
		}
		if f.replicationThrottle.isSet() && !f.brokerReplacementDelay.isSet() {
			s.errorf(
				f.replicationThrottle.node.Position,
				"throttle applies only to brokers that the operator replaces; "+
					"add a value such as replace_after: 10 min, or remove throttle",
			)
		}
		strimzi := f.usesStrimziRestart.val
		maxDown := maxReplicationFactor - 1
		if strimzi && !f.brokerReplacementDelay.isSet() {
			// Set no limit, because Strimzi checks only the partitions of the broker that it restarts.
			maxDown = maxBrokers
		}
		s.spec.Clusters[i].Operator = &operator.Config{
			InSync:       !f.restartPause.valid && !strimzi,
			Strimzi:      strimzi,
			Pause:        f.restartPause.val.pause.val,
			ReplaceAfter: f.brokerReplacementDelay.orDefault(scenario.Forever),
			Throttle:     f.replicationThrottle.orDefault(scenario.Unthrottled),
			LeadersBack:  f.restoresPreferredLeaders.orDefault(!strimzi),
			MostBroken:   f.maxBrokersDown.orDefault(maxDown),
		}
	}
}

// rawClusterAt returns cluster i as written in the file, or nil if the file does not define it.
func (s *resolver) rawClusterAt(i int) *yamlValue[rawCluster] {
	switch {
	case s.file.cluster.isSet():
		return &s.file.cluster
	case i < len(s.file.clusters.val):
		return &s.file.clusters.val[i].value
	}
	return nil
}
