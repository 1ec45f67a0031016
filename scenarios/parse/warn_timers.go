package parse

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// raftMaxFetchWait is how long the active controller holds the fetch of a follower that has caught
// up (KafkaRaftClient.MAX_FETCH_WAIT_MS).
const raftMaxFetchWait = 500 * time.Millisecond

// warnAboutConflictingTimeouts warns about combinations of timeouts that Kafka accepts but that
// make the cluster unstable.
func (s *resolver) warnAboutConflictingTimeouts(c *scenario.Cluster, pos position) {
	t := &c.Config
	if t.QuorumFetchTimeout <= raftMaxFetchWait && c.VoterCount() > 1 {
		s.warnCaveat(diag.TimeoutsConflict, pos,
			"controller.quorum.fetch.timeout.ms (%g s) expires before the active controller responds to an idle "+
				"fetch (%g s), so real "+
				"Kafka would hold controller elections constantly, which is not simulated; use the default of 2 s",
			t.QuorumFetchTimeout.Seconds(), raftMaxFetchWait.Seconds())
	}
	// Warn, because followers that wait this long leave the ISR (Replica.updateFetchStateOrThrow).
	if t.ReplicaFetchMinBytes > 1 && 2*t.ReplicaFetchWaitMax >= t.ReplicaLagTimeMax {
		s.warnCaveat(diag.TimeoutsConflict, pos,
			"replica.fetch.wait.max.ms (%g s) is too close to replica.lag.time.max.ms (%g s), "+
				"so followers drop out of the ISR while they "+
				"wait for replica.fetch.min.bytes; set it to less than half of replica.lag.time.max.ms",
			t.ReplicaFetchWaitMax.Seconds(), t.ReplicaLagTimeMax.Seconds())
	}
}
