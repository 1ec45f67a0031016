package topology

import (
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/sim"
)

func minutes(n int) sim.Time { return sim.Time(time.Duration(n) * time.Minute) }

// newTestTopology returns three brokers and a topic with one partition, which gains another at 30 min.
func newTestTopology(t *testing.T) *Topology {
	t.Helper()
	spec, problems := parse.Scenario("test.yaml", []byte(`scenario: test
duration: 1 h
cluster: {brokers: 3}
topics: [{name: t, partitions: 1, replication_factor: 2}]
producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KB}]
faults: [{at: 30 min, kind: add_partitions, topic: t, partitions: 2}]
`), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	c := New(spec, 1)
	c.ApplyTopicFaults(spec, 1)
	return &c
}

func TestPlacementMovesForwardAndBackInTime(t *testing.T) {
	t.Parallel()
	c := newTestTopology(t)
	old := c.Replicas(0)
	spare := 1 + 2 + 3 - old[0] - old[1]
	c.AddReassignment(Reassignment{
		OldReplicas: old, NewReplicas: []kafka.BrokerID{spare, old[0]}, CompletedAt: minutes(10),
	})
	c.SortReassignments()
	for _, at := range []int{5, 40, 20, 0} {
		c.SetPlacementToTime(minutes(at))
		if got := slices.Contains(c.PartitionsOn(spare), 0); got != (at >= 10) {
			t.Errorf("at %d min, the new broker hosts the reassigned partition: %t", at, got)
		}
		if got := slices.Contains(c.PartitionsOn(c.Replicas(1)[0]), 1); got != (at >= 30) {
			t.Errorf("at %d min, the added partition exists: %t", at, got)
		}
	}
}

func TestPreferredLeaderReturnsAfterAnInterimLeader(t *testing.T) {
	t.Parallel()
	c := newTestTopology(t)
	preferred := c.Replicas(0)[0]
	follower := c.Replicas(0)[1]
	c.AddInterimLeader(&InterimLeaderPeriod{timespan.Span{From: minutes(5), To: minutes(10)}, 0, follower, true})
	if got := c.RewindLeaders(); !slices.Equal(got, []sim.Time{minutes(10)}) {
		t.Errorf("the preferred elections are at %v, want one at 10 min", got)
	}
	for i, want := range []kafka.BrokerID{preferred, follower, preferred} {
		at := minutes(5 * i)
		c.AdvanceLeadersTo(at)
		if c.LeaderAt(0, at) != want {
			t.Errorf("at %v, broker %d leads, want %d", at, c.LeaderAt(0, at), want)
		}
	}
}
