package parse

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// idleFetch is how long the active controller lets another one wait that has all of its log
// (KafkaRaftClient.MAX_FETCH_WAIT_MS).
const idleFetch = 500 * time.Millisecond

// warnOfTimers warns of a cluster whose timers undo each other, which Kafka accepts all the same.
func (s *resolver) warnOfTimers(c *scenario.Cluster, at place) {
	t := &c.Config
	if t.QuorumFetchTimeout <= idleFetch && c.Voters() > 1 {
		s.doubt(at, "controller.quorum.fetch.timeout.ms (%g s) ends before the active controller answers one that has all of its log (%g s): "+
			"on Kafka another controller is elected all the time, and here none is; let it be 2 s, as by default", t.QuorumFetchTimeout.Seconds(), idleFetch.Seconds())
	}
	if t.ReplicaFetchMinBytes > 1 && 2*t.ReplicaFetchWaitMax >= t.ReplicaLagTimeMax { // Replica.updateFetchStateOrThrow
		s.doubt(at, "replica.fetch.wait.max.ms (%g s) is too near to replica.lag.time.max.ms (%g s): replicas leave the ISR while they wait for replica.fetch.min.bytes; "+
			"let it be less than half of that", t.ReplicaFetchWaitMax.Seconds(), t.ReplicaLagTimeMax.Seconds())
	}
}
