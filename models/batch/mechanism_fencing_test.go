package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// TestReplicaChecksEpochBeforeLeadership checks that a replica validates a request's leader epoch
// before it checks whether it is the leader (Partition.getLocalLog).
func TestReplicaChecksEpochBeforeLeadership(t *testing.T) {
	w := runWorldUntil(t, steadyScenario, 5*time.Second)
	lead, _ := w.cluster.leaderOf(0)
	leader := w.cluster.replicaOnBroker(0, int(lead.broker))
	follower := replicaID(w.topology.partitions[0].firstReplica) +
		(replicaID(lead.indexInAssignment)+1)%replicaID(len(lead.leaderState.Followers))
	for _, c := range []struct {
		name    string
		replica replicaID
		epoch   kafka.LeaderEpoch
		want    uint8
	}{
		{"a leader in its epoch", leader, lead.leaderEpoch, fetchOK},
		{"a leader in an older one", leader, lead.leaderEpoch - 1, fetchFencedEpoch},
		{"a leader in one that it does not know yet", leader, lead.leaderEpoch + 1, fetchUnknownEpoch},
		{"a follower in its epoch", follower, lead.leaderEpoch, fetchNotLeader},
		{"a follower in an older one", follower, lead.leaderEpoch - 1, fetchFencedEpoch},
		{"no replica", -1, lead.leaderEpoch, fetchNotLeader},
	} {
		if got := w.servers.leadershipError(c.replica, c.epoch); got != c.want {
			t.Errorf("%s answers %d, want %d", c.name, got, c.want)
		}
	}
}

// TestConsumersGetFencedEpochAfterLeaderMoves shuts down broker 1, which hands over its two
// partitions one after the other. A waiting fetch is answered when the handover finishes, and a
// fetch that arrives during it is answered at once. The response has FENCED_LEADER_EPOCH and the
// new leader for each moved partition.
//
// Java learns the new leader from that response, unless a metadata response from the same broker
// arrives first. franz-go always learns it from a metadata request.
func TestConsumersGetFencedEpochAfterLeaderMoves(t *testing.T) {
	for client, wantKind := range map[string]messageKind{"franz-go": msgMetadataReply, "java": msgConsumerFetchReply} {
		s := testScenario{
			duration: "8 s", producersYAML: kgoProducerYAML,
			topicsYAML: "  - {name: events, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [1, 3, " +
				"2]], config: {min.insync.replicas: 2}}\n",
			consumersYAML: "  - {group: g, topics: [events], members: 1, protocol: cooperative, client: " + client +
				", processing: {time: 0.1 ms}}\n",
			faultsYAML: "  - {at: 5 s, kind: broker_stop, target: broker 1}\n",
		}.newRunner(t)
		first := 0 // number of runs in which the expected kind of message announced the new leader
		for n := range 6 {
			fenced := 0
			learnedLeader := false
			var kind messageKind // kind of the message that the current event delivers
			s.runWithHooks(n, func(w *world, e *sim.Event) {
				kind = 0
				if e.Kind == evMessageArrival || e.Kind == evHandleMessage {
					kind = w.net.messages[e.Arg].kind
				}
				if m := arrivingMessage(w, e, msgConsumerFetchReply); m != nil && e.At > simTime(5*time.Second) {
					fenced += countFencedPartitions(t, m)
				}
			}, func(w *world, e *sim.Event) {
				if e.At > simTime(5*time.Second) && !learnedLeader &&
					w.cluster.consumers.members[0].leaderByPartition[0] != 0 {
					learnedLeader = true
					if kind == wantKind {
						first++
					} else if kind != msgMetadataReply {
						t.Errorf("%s, replication %d: a message of kind %d tells the new leader", client, n, kind)
					}
				}
			})
			if fenced == 0 || !learnedLeader {
				t.Errorf("%s, replication %d: %d partitions fenced, a new leader known: %v",
					client, n, fenced, learnedLeader)
			}
		}
		if first < 3 || (client == "franz-go" && first < 5) {
			t.Errorf("%s: a message of kind %d tells the new leader in %d of 6 replications", client, wantKind, first)
		}
	}
}

// countFencedPartitions counts the partitions with FENCED_LEADER_EPOCH in a fetch response, and
// fails the test unless each names a new leader.
func countFencedPartitions(tb testing.TB, m *message) int {
	tb.Helper()
	fenced := 0
	for k := range m.partitions {
		switch p := &m.partitions[k]; p.errorCode {
		case fetchNotLeader:
			tb.Error("a reader hears NOT_LEADER_OR_FOLLOWER")
		case fetchFencedEpoch:
			fenced++
			if p.leader <= 0 || nodeID(p.leader)-1 == m.from {
				tb.Errorf("broker %d names %d as the new leader", m.from+1, p.leader)
			}
		}
	}
	return fenced
}

// TestKgoMetadataRequestTimesOutOnPausedBroker checks that franz-go waits 10 s for metadata from a
// paused broker, and then tries the next broker after a backoff of 0.25 s ± 20 %. If it must
// connect first, it tries twice, which takes 20 s.
func TestKgoMetadataRequestTimesOutOnPausedBroker(t *testing.T) {
	for _, connected := range []bool{true, false} {
		s := testScenario{
			duration: "30 s", producersYAML: kgoProducerYAML,
			faultsYAML: "  - {at: 5 s, kind: broker_pause, target: broker 2, duration: 25 s}\n",
		}.newRunner(t)
		var asked, again sim.Time
		s.runWithHook(0, func(w *world, e *sim.Event) {
			switch {
			case asked == 0 && e.At > simTime(6*time.Second):
				asked = e.At
				k := &w.cluster.producers[0].kgo
				// Make franz-go pick the paused broker next; it takes the last element first.
				k.brokersLeftInCycle = append(k.brokersLeftInCycle[:0], 0, 1)
				k.conns[1] = kgoConn{incarnation: notConnected}
				if connected {
					k.conns[1] = kgoConn{incarnation: w.net.processes[1].incarnation, lastUsedAt: e.At}
				}
				w.clients.requestMetadata(e.At, nodeID(w.topology.firstProducerNode), kafka.NoBroker)
			case again == 0 && e.Kind == evMetadataRetry:
				again = e.At
			}
		})
		silence := 20.0
		if connected {
			silence = 10
		}
		assertBetween(t, "seconds until the next broker is asked", again.Sub(asked).Seconds(), silence+0.2, silence+0.3)
	}
}

// TestAvailabilityExcludesTimeBeforeScenarioStart checks that time before the scenario's start does not count
// toward availability when brokers are fenced from the beginning.
func TestAvailabilityExcludesTimeBeforeScenarioStart(t *testing.T) {
	t.Parallel()
	spec := mustParse(t, testScenario{
		producersYAML: "  - {name: p, topic: events, rate: 50/s, record_size: 1 KiB}\n",
		duration:      "5 s",
		drainTime:     "5 s",
	}.yaml())
	// Make the session shorter than the 2 s heartbeat interval, so that brokers keep being fenced.
	spec.Clusters[0].Config.SessionTimeout = 500 * time.Millisecond
	model, err := New(spec)
	if err != nil {
		t.Fatal(err)
	}
	for n := range 4 {
		rep, err := model.NewRunner().Run(t.Context(), n)
		if err != nil {
			t.Fatal(err)
		}
		o := findObservation(t, &rep, "produce.availability")
		if !(o.Numerator >= 0 && o.Numerator <= 0.9*o.Denominator) {
			t.Errorf("writes were possible for %v of %v", o.Numerator, o.Denominator)
		}
	}
}
