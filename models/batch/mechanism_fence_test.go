package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// TestWhomAReplicaServes: the epoch comes first, then who leads (Partition.getLocalLog).
func TestWhomAReplicaServes(t *testing.T) {
	w := warm(t, steady, 5*time.Second)
	lead, _ := w.cluster.highWatermark(0)
	leader := w.cluster.replicaOn(0, int(lead.broker))
	follower := replicaID(w.plan.partitions[0].replica) + (replicaID(lead.index)+1)%replicaID(len(lead.leader.Followers))
	for _, c := range []struct {
		name    string
		replica replicaID
		epoch   kafka.LeaderEpoch
		want    uint8
	}{
		{"a leader in its epoch", leader, lead.epoch, fetchOK},
		{"a leader in an older one", leader, lead.epoch - 1, fetchFencedEpoch},
		{"a leader in one that it does not know yet", leader, lead.epoch + 1, fetchUnknownEpoch},
		{"a follower in its epoch", follower, lead.epoch, fetchNotLeader},
		{"a follower in an older one", follower, lead.epoch - 1, fetchFencedEpoch},
		{"no replica", -1, lead.epoch, fetchNotLeader},
	} {
		if got := w.servers.refusal(c.replica, c.epoch); got != c.want {
			t.Errorf("%s answers %d, want %d", c.name, got, c.want)
		}
	}
}

// TestReadersOfMovedPartitionsAreFenced: broker 1 leads two partitions and stops in order.
// It gives them up one after the other. The fetch that waits there is answered when it is
// through, and one that comes meanwhile at once: FENCED_LEADER_EPOCH for those that it has
// given up, with the new leaders. Java goes to them, unless it has asked for metadata after
// the first of them and the answer is faster: it asks the same broker, to which it is
// connected. kgo always asks, and hears of them there.
func TestReadersOfMovedPartitionsAreFenced(t *testing.T) {
	for client, teller := range map[string]messageKind{"franz-go": msgMetadataReply, "java": msgConsumeReply} {
		s := act{
			duration: "8 s", producers: kgoWriter,
			topics:    "  - {name: events, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [1, 3, 2]], config: {min.insync.replicas: 2}}\n",
			consumers: "  - {group: g, topics: [events], members: 1, protocol: cooperative, client: " + client + ", processing: {time: 0.1 ms}}\n",
			faults:    "  - {at: 5 s, kind: broker_stop, target: broker 1}\n",
		}.set(t)
		first := 0 // how often the teller was the one to expect
		for n := range 6 {
			fenced, told := 0, false
			var kind messageKind // of the message that the event brings
			s.observe(n, func(w *world, e *sim.Event) {
				kind = 0
				if e.Kind == evArrive || e.Kind == evProcess {
					kind = w.net.messages[e.Arg].kind
				}
				if m := arriving(w, e, msgConsumeReply); m != nil && e.At > at(5*time.Second) {
					fenced += fencedParts(t, m)
				}
			}, func(w *world, e *sim.Event) {
				if e.At > at(5*time.Second) && !told && w.cluster.consumers.members[0].leader[0] != 0 {
					told = true
					if kind == teller {
						first++
					} else if kind != msgMetadataReply {
						t.Errorf("%s, replication %d: a message of kind %d tells the new leader", client, n, kind)
					}
				}
			})
			if fenced == 0 || !told {
				t.Errorf("%s, replication %d: %d partitions fenced, a new leader known: %v", client, n, fenced, told)
			}
		}
		if first < 3 || client == "franz-go" && first < 5 {
			t.Errorf("%s: a message of kind %d tells the new leader in %d of 6 replications", client, teller, first)
		}
	}
}

// fencedParts counts the partitions of an answer to a fetch that have moved, and fails
// unless the answer says where to.
func fencedParts(tb testing.TB, m *message) int {
	tb.Helper()
	fenced := 0
	for k := range m.parts {
		switch p := &m.parts[k]; p.code {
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

// TestSilentBrokerCostsKgoTenSecondsOrTwenty: any broker may be asked for metadata, also
// one that is frozen. kgo gives an answer 10 s and then asks the next broker after a
// back-off of 0.25 s ± 20 %; where it must connect first it tries that twice.
func TestSilentBrokerCostsKgoTenSecondsOrTwenty(t *testing.T) {
	for _, connected := range []bool{true, false} {
		s := act{
			duration: "30 s", producers: kgoWriter,
			faults: "  - {at: 5 s, kind: broker_pause, target: broker 2, duration: 25 s}\n",
		}.set(t)
		var asked, again sim.Time
		s.watch(0, func(w *world, e *sim.Event) {
			switch {
			case asked == 0 && e.At > at(6*time.Second):
				asked = e.At
				k := &w.cluster.producer[0].kgo
				k.left = append(k.left[:0], 0, 1) // the last one is asked first
				k.peers[1] = peer{inc: notConnected}
				if connected {
					k.peers[1] = peer{inc: w.net.processes[1].inc, used: e.At}
				}
				w.clients.requestMetadata(e.At, nodeID(w.plan.producerAt), kafka.NoBroker)
			case again == 0 && e.Kind == evMetadataRetry:
				again = e.At
			}
		})
		silence := 20.0
		if connected {
			silence = 10
		}
		within(t, "seconds until the next broker is asked", again.Sub(asked).Seconds(), silence+0.2, silence+0.3)
	}
}

// TestAvailabilityOfBrokersFencedFromTheStart: what was the case before time 0 does not count.
func TestAvailabilityOfBrokersFencedFromTheStart(t *testing.T) {
	t.Parallel()
	spec := parse(t, act{producers: "  - {name: p, topic: events, rate: 50/s, record_size: 1 KiB}\n", duration: "5 s", drain: "5 s"}.text())
	spec.Clusters[0].Config.SessionTimeout = 500 * time.Millisecond // of a heartbeat each 2 s
	plane, err := New(spec)
	if err != nil {
		t.Fatal(err)
	}
	for n := range 4 {
		rep, err := plane.NewRunner().Run(t.Context(), n)
		if err != nil {
			t.Fatal(err)
		}
		if o := observation(t, &rep, "produce.availability"); o.Numerator < 0 || o.Numerator > 0.9*o.Denominator {
			t.Errorf("writes were possible for %v of %v", o.Numerator, o.Denominator)
		}
	}
}
