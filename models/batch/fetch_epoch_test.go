package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
)

// TestLeaderRejectsFollowerFetchWithWrongEpoch checks that a fetch with a different leader epoch
// does not update the leader's state for that follower (Partition.checkCurrentLeaderEpoch). In the
// TLA+ model of KIP-320, only fetches in the same epoch advance the high watermark.
func TestLeaderRejectsFollowerFetchWithWrongEpoch(t *testing.T) {
	w := runWorldUntil(t, steadyScenario, 5*time.Second)
	leader, _ := w.cluster.leaderOf(0)
	index := (int(leader.indexInAssignment) + 1) % len(leader.leaderState.Followers)
	id := replicaID(w.topology.partitions[0].firstReplica + index)
	follower := &w.cluster.replicas[id]
	before := leader.leaderState.Followers[index]
	for epoch, code := range map[kafka.LeaderEpoch]uint8{
		leader.leaderEpoch - 1: fetchFencedEpoch, leader.leaderEpoch + 1: fetchUnknownEpoch,
	} {
		p := partitionData{
			partition: 0, replica: id, fromOffset: before.LogEnd + 5,
			leaderEpoch: epoch, lastFetchedEpoch: follower.log.lastEpoch(),
		}
		at := w.servers.updateFollowerFetchState(w.engine.Now(), &w.net.fetchers[follower.fetcher], &p)
		if !at || p.errorCode != code {
			t.Errorf("epoch %d: code %d, at once %v; want code %d at once", epoch, p.errorCode, at, code)
		}
		if leader.leaderState.Followers[index] != before {
			t.Errorf("epoch %d: the leader took %+v over", epoch, leader.leaderState.Followers[index])
		}
	}
}
