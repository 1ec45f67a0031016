package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// nextProtocol plays three members of the consumer protocol, of which the first has a fault at 5 s.
func nextProtocol(t *testing.T, client, config, duration, fault string) *stage {
	t.Helper()
	return act{
		topics:    three,
		duration:  duration,
		producers: "  - {name: p, topic: events, rate: 600/s, keys: {count: 100}, record_size: 100 B, client: java, config: {acks: all}}\n",
		consumers: members("3", "consumer", client, config),
		faults:    "  - {at: 5 s, kind: " + fault + ", target: member 1 of g}\n",
	}.set(t)
}

// TestOnlyWhatMovesStandsStill: in the consumer protocol the others go on with what they have when a member
// leaves or dies (kafka.md C.2). Its partition waits for one heartbeat of 5 s, after its session if nobody
// has said good-bye, and its heir reads nothing twice but what a dead one had not committed.
func TestOnlyWhatMovesStandsStill(t *testing.T) {
	for _, c := range []struct {
		client, fault, duration string
		least, most             float64 // pause of the partition
		twice                   float64
	}{
		{"java", "consumer_stop", "20 s", 0, 5.2, 0},
		{"franz-go", "consumer_stop", "20 s", 0, 5.2, 0},
		{"java", "consumer_crash", "70 s", 39.9, 50.2, 1200},
		{"franz-go", "consumer_crash", "70 s", 39.9, 50.2, 1200},
	} {
		s := nextProtocol(t, c.client, "", c.duration, c.fault)
		for i := range effort.Choose(1, 4, 10) {
			stood := map[flatID]bool{}
			o := s.watch(i, func(w *world, e *sim.Event) {
				for flat, since := range w.cluster.consumers.groups[0].stoppedAt {
					if since != sim.Never && since > at(time.Second) {
						stood[flatID(flat)] = true
					}
				}
			})
			name := c.client + ", " + c.fault + ": "
			if len(stood) != 1 {
				t.Errorf("%s%d partitions stand still, one was the member's", name, len(stood))
			}
			within(t, name+"rebalance.pause", o.value("rebalance.pause"), c.least, c.most)
			within(t, name+"rebalances", o.value("rebalances"), 1, 1)
			within(t, name+"records read twice", o.value("records.duplicated.consumed"), 0, c.twice)
			if n := o.value("records.lost.skipped") + o.value("records.in_flight_at_end"); n != 0 {
				t.Errorf("%sreplication %d: %g records are not processed", name, i, n)
			}
		}
	}
}

// TestCoordinatorDiesUnderConsumerProtocol: members keep what they have and go on reading while their
// coordinator is gone, and the next one knows them: nobody rebalances.
func TestCoordinatorDiesUnderConsumerProtocol(t *testing.T) {
	for _, client := range []string{"java", "franz-go"} {
		s := act{
			topics:    three,
			duration:  "40 s",
			producers: "  - {name: p, topic: events, rate: 300/s, keys: {count: 100}, record_size: 100 B, client: java, config: {acks: all}}\n",
			consumers: members("3", "consumer", client, ""),
		}.set(t)
		for i := range few(10) {
			dead := false
			o := s.watch(i, func(w *world, e *sim.Event) {
				if coordinator := w.cluster.consumers.groups[0].coordinator; !dead && e.At > at(5*time.Second) && coordinator >= 0 {
					dead = true
					w.injector.hit(e.At, &scenario.Fault{Kind: scenario.BrokerCrash}, coordinator)
				}
			})
			if n := o.value("rebalances"); n != 0 {
				t.Errorf("%s, replication %d: %g rebalances", client, i, n)
			}
		}
	}
}

// TestAGroupMigrates: members that restart one after the other with the consumer protocol skip nothing and read
// nothing twice, and their group has no leader any more.
func TestAGroupMigrates(t *testing.T) {
	for _, c := range [][2]string{{"eager", "java"}, {"cooperative", "java"}, {"cooperative", "franz-go"}} {
		s := act{
			topics:    three,
			duration:  "50 s",
			producers: "  - {name: p, topic: events, rate: 60/s, keys: {count: 100}, record_size: 100 B, client: java, config: {acks: all}}\n",
			consumers: members("3", c[0], c[1], ""),
			faults:    "  - {at: 5 s, kind: rolling_restart, target: members of g, duration: 1 s, pause: 8 s, protocol: consumer}\n",
		}.set(t)
		for i := range few(10) {
			led, ledAtEnd := false, false
			o := s.watch(i, func(w *world, _ *sim.Event) {
				ledAtEnd = w.cluster.consumers.groups[0].machine.Leader() != groups.NoMember()
				led = led || ledAtEnd
			})
			if !led || ledAtEnd {
				t.Errorf("%v: the group has had a leader: %t, and at the end: %t", c, led, ledAtEnd)
			}
			// A partition waits for the heartbeat of who gives it up, and for that of who gets it: 5 s each at most.
			within(t, c[0]+" rebalance.pause", o.value("rebalance.pause"), 0.1, 10.2)
			if n := o.value("records.lost.skipped") + o.value("records.duplicated.consumed") + o.value("records.in_flight_at_end"); n != 0 {
				t.Errorf("%v, replication %d: %g records are not processed once", c, i, n)
			}
		}
	}
}
