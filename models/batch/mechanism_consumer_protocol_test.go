package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// newConsumerProtocolRunner sets up a group of three consumers that use the KIP-848 protocol, with a
// fault on the first one at 5 s.
func newConsumerProtocolRunner(t *testing.T, client, config, duration, fault string) *testRunner {
	t.Helper()
	return testScenario{
		topicsYAML: threePartitionTopic,
		duration:   duration,
		producersYAML: "  - {name: p, topic: events, rate: 600/s, keys: {count: 100}, record_size: 100 B, " +
			"client: java, config: {acks: all}}\n",
		consumersYAML: consumerGroupYAML("3", "consumer", client, config),
		faultsYAML:    "  - {at: 5 s, kind: " + fault + ", target: member 1 of g}\n",
	}.newRunner(t)
}

// TestConsumerProtocolPausesOnlyReassignedPartitions checks that the remaining consumers keep their
// partitions when one consumer leaves or dies (docs/kafka.md C.2). The departed consumer's
// partition pauses for one 5 s heartbeat interval, plus the session timeout after a crash. The new
// owner rereads only the records that a crashed consumer had not committed.
func TestConsumerProtocolPausesOnlyReassignedPartitions(t *testing.T) {
	for _, c := range []struct {
		client, fault, duration string
		minPause, maxPause      float64 // expected rebalance pause, in seconds
		maxDuplicates           float64
	}{
		{"java", "consumer_stop", "20 s", 0, 5.2, 0},
		{"franz-go", "consumer_stop", "20 s", 0, 5.2, 0},
		{"java", "consumer_crash", "70 s", 39.9, 50.2, 1200},
		{"franz-go", "consumer_crash", "70 s", 39.9, 50.2, 1200},
	} {
		s := newConsumerProtocolRunner(t, c.client, "", c.duration, c.fault)
		for i := range 4 {
			paused := map[groupPartitionID]bool{}
			o := s.runWithHook(i, func(w *world, e *sim.Event) {
				for groupPartition, since := range w.cluster.consumers.groups[0].consumptionStoppedAt {
					if since != sim.Never && since > simTime(time.Second) {
						paused[groupPartitionID(groupPartition)] = true
					}
				}
			})
			name := c.client + ", " + c.fault + ": "
			if len(paused) != 1 {
				t.Errorf("%s%d partitions stand still, one was the member's", name, len(paused))
			}
			assertBetween(t, name+"rebalance.pause", o.metricValue("rebalance.pause"), c.minPause, c.maxPause)
			assertBetween(t, name+"rebalances", o.metricValue("rebalances"), 1, 1)
			assertBetween(t, name+"records read twice", o.metricValue("records.duplicated.consumed"), 0,
				c.maxDuplicates)
			if n := o.metricValue("records.lost.skipped") + o.metricValue("records.in_flight_at_end"); n != 0 {
				t.Errorf("%sreplication %d: %g records are not processed", name, i, n)
			}
		}
	}
}

// TestConsumerProtocolSurvivesCoordinatorCrash checks that consumers keep their partitions and keep
// reading while their coordinator is down, and that the new coordinator does not start a rebalance.
func TestConsumerProtocolSurvivesCoordinatorCrash(t *testing.T) {
	for _, client := range []string{"java", "franz-go"} {
		s := testScenario{
			topicsYAML: threePartitionTopic,
			duration:   "40 s",
			producersYAML: "  - {name: p, topic: events, rate: 300/s, keys: {count: 100}, record_size: 100 B, " +
				"client: java, config: {acks: all}}\n",
			consumersYAML: consumerGroupYAML("3", "consumer", client, ""),
		}.newRunner(t)
		for i := range 10 {
			dead := false
			o := s.runWithHook(i, func(w *world, e *sim.Event) {
				coordinator := w.cluster.consumers.groups[0].coordinator
				if !dead && e.At > simTime(5*time.Second) && coordinator >= 0 {
					dead = true
					w.injector.injectFault(e.At, &scenario.Fault{Kind: scenario.BrokerCrash}, coordinator)
				}
			})
			if n := o.metricValue("rebalances"); n != 0 {
				t.Errorf("%s, replication %d: %g rebalances", client, i, n)
			}
		}
	}
}

// TestRollingMigrationToConsumerProtocol restarts consumers one at a time with the KIP-848
// protocol. No record may be skipped or duplicated, and the group must end up without a group
// leader.
func TestRollingMigrationToConsumerProtocol(t *testing.T) {
	for _, c := range [][2]string{{"eager", "java"}, {"cooperative", "java"}, {"cooperative", "franz-go"}} {
		s := testScenario{
			topicsYAML: threePartitionTopic,
			duration:   "50 s",
			producersYAML: "  - {name: p, topic: events, rate: 60/s, keys: {count: 100}, record_size: 100 B, " +
				"client: java, config: {acks: all}}\n",
			consumersYAML: consumerGroupYAML("3", c[0], c[1], ""),
			faultsYAML: "  - {at: 5 s, kind: rolling_restart, target: members of g, duration: 1 s, pause: 8 s, " +
				"protocol: consumer}\n",
		}.newRunner(t)
		for i := range 10 {
			hadLeader := false
			hasLeaderAtEnd := false
			o := s.runWithHook(i, func(w *world, _ *sim.Event) {
				hasLeaderAtEnd = w.cluster.consumers.groups[0].stateMachine.Leader() != groups.NoMember()
				hadLeader = hadLeader || hasLeaderAtEnd
			})
			if !hadLeader || hasLeaderAtEnd {
				t.Errorf("%v: the group has had a leader: %t, and at the end: %t", c, hadLeader, hasLeaderAtEnd)
			}
			// Expect a pause of at most two 5 s heartbeat intervals, because a moving partition
			// waits for one heartbeat of its old owner and one of its new owner.
			assertBetween(t, c[0]+" rebalance.pause", o.metricValue("rebalance.pause"), 0.1, 10.2)
			n := o.metricValue("records.lost.skipped") + o.metricValue("records.duplicated.consumed") +
				o.metricValue("records.in_flight_at_end")
			if n != 0 {
				t.Errorf("%v, replication %d: %g records are not processed once", c, i, n)
			}
		}
	}
}
