package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// consumerGroupYAML returns the YAML for a group of n consumers that read the events topic.
func consumerGroupYAML(n, protocol, client, config string) string {
	return "  - {group: g, topics: [events], members: " + n + ", protocol: " + protocol +
		", processing: {time: 0.1 ms}, client: " + client + ", config: {" + config + "}}\n"
}

// TestEagerRebalanceIsShortBecauseHeartbeatsAreInPhase covers docs/kafka.md J.8. A group's members
// start their heartbeat timers together when they receive their assignment. They therefore learn of
// a new member within milliseconds of each other, and an eager rebalance pauses for a few hundred
// ms (round trips and the new member's startup) rather than up to the 3 s heartbeat interval. In
// the test, member 1's session expires, and it rejoins under load.
func TestEagerRebalanceIsShortBecauseHeartbeatsAreInPhase(t *testing.T) {
	s := testScenario{
		topicsYAML: threePartitionTopic,
		duration:   "45 s",
		producersYAML: "  - {name: p, topic: events, rate: 300/s, keys: {count: 100}, record_size: 100 B, " +
			"client: java, config: {acks: all}}\n",
		consumersYAML: consumerGroupYAML("3", "eager", "java",
			"session.timeout.ms: 6000, heartbeat.interval.ms: 2000, partition.assignment.strategy: range"),
		faultsYAML: "  - {at: 3 s, kind: consumer_crash, target: member 1 of g, duration: 20 s}\n",
	}.newRunner(t)
	for i := range 10 {
		var apart, stop time.Duration
		var first sim.Time
		o := s.runWithHook(i, func(w *world, e *sim.Event) {
			if e.At < simTime(22*time.Second) {
				return
			}
			g := &w.cluster.consumers.groups[0]
			for groupPartition := range g.consumptionStoppedAt {
				since := g.consumptionStoppedAt[groupPartition]
				if since == sim.Never || since < simTime(22*time.Second) {
					continue
				}
				if first == 0 {
					first = since
				}
				if since.Sub(first) < 3*time.Second {
					apart = max(apart, since.Sub(first))
				}
				stop = max(stop, e.At.Sub(since))
			}
		})
		if !(o.metricValue("rebalances") >= 2) {
			t.Errorf("%g rebalances", o.metricValue("rebalances"))
		}
		if first == 0 {
			t.Fatal("nobody stopped for the join")
		}
		assertBetween(t, "seconds between the first and the last revocation", apart.Seconds(), 0, 0.1)
		assertBetween(t, "seconds that partitions stand still for a join", stop.Seconds(), 0.002, 0.7)
	}
}

// TestOffsetCommitExtendsSession covers docs/kafka.md J.8. A dead consumer is removed one session
// timeout after its last heartbeat or offset commit. With a commit every second and a heartbeat
// every 3 s, the last activity is usually a commit.
func TestOffsetCommitExtendsSession(t *testing.T) {
	s := testScenario{
		topicsYAML: threePartitionTopic,
		duration:   "25 s",
		producersYAML: "  - {name: p, topic: events, rate: 300/s, keys: {count: 100}, record_size: 100 B, " +
			"client: java, config: {acks: all}}\n",
		consumersYAML: consumerGroupYAML("2", "cooperative", "franz-go",
			"session.timeout.ms: 10000, heartbeat.interval.ms: 3000, auto.commit.interval.ms: 1000"),
		faultsYAML: "  - {at: 5 s, kind: consumer_crash, target: member 1 of g}\n",
	}.newRunner(t)
	commits := 0
	n := 10
	for i := range n {
		var last, expired sim.Time
		byCommit := false
		s.runWithHooks(i, func(w *world, e *sim.Event) {
			if e.Kind != evHandleMessage || expired > 0 {
				return
			}
			m := &w.net.messages[e.Arg]
			if (m.kind == msgGroupRequest || m.kind == msgOffsetCommit) && w.memberOf(m.from) == 0 {
				last = e.At
				byCommit = m.kind == msgOffsetCommit
			}
		}, func(w *world, e *sim.Event) {
			if expired == 0 && e.At > simTime(5*time.Second) &&
				w.cluster.consumers.groups[0].stateMachine.State() != groups.GroupStable {
				expired = e.At
			}
		})
		if byCommit {
			commits++
		}
		assertBetween(t, "seconds from the last activity to the end of the session", expired.Sub(last).Seconds(), 9.999,
			10.1)
	}
	if commits < n/3 {
		t.Errorf("in %d of %d replications only the last activity was a commit", commits, n)
	}
}

// TestStuckConsumerLeavesGroupOnlyInJava covers docs/kafka.md H.22, B.3 and C.1. A consumer whose
// application is stuck keeps sending heartbeats. Java leaves the group after max.poll.interval.ms,
// and its partitions are reassigned. franz-go has no such limit and keeps them forever. The test
// makes each record take 100 s from 5 s on, and checks only whether a consumer leaves.
func TestStuckConsumerLeavesGroupOnlyInJava(t *testing.T) {
	for _, c := range []struct {
		client, config string
		leaves         bool
	}{
		{"java", "max.poll.interval.ms: 10000, session.timeout.ms: 6000, heartbeat.interval.ms: 2000", true},
		{"franz-go", "session.timeout.ms: 6000, heartbeat.interval.ms: 2000", false},
	} {
		s := testScenario{
			topicsYAML: threePartitionTopic,
			duration:   "60 s",
			drainTime:  "1 s",
			producersYAML: "  - {name: p, topic: events, rate: 300/s, keys: {count: 100}, record_size: 100 B, " +
				"client: java, config: {acks: all}}\n",
			consumersYAML: consumerGroupYAML("2", "cooperative", c.client, c.config),
			faultsYAML:    "  - {at: 5 s, kind: slow_downstream, target: member 1 of g, factor: 1000000}\n",
		}.newRunner(t)
		var left sim.Time
		s.runWithHook(0, func(w *world, e *sim.Event) {
			if left == 0 && e.At > simTime(5*time.Second) &&
				w.cluster.consumers.groups[0].stateMachine.State() != groups.GroupStable {
				left = e.At
			}
		})
		if c.leaves {
			assertBetween(t, c.client+": seconds until a member leaves", scenarioTime(left).Seconds(), 14.9, 16.5)
		} else if left != 0 {
			t.Errorf("%s: the group rebalanced at %v", c.client, scenarioTime(left))
		}
	}
}

// TestNewCoordinatorCanReuseUnstoredGeneration relies on a generation being stored only together
// with its assignment. Member 1 is in a 25 s poll when its JoinGroup response for generation 2
// arrives. The coordinator is then paused, and its successor, which loaded generation 1, gives
// generation 2 to member 2 alone after member 1's session expires.
//
// Member 1 then reads the old response and keeps its partitions until its member ID is rejected.
// Two consumers read one partition with the same generation number, but only one is in the group.
func TestNewCoordinatorCanReuseUnstoredGeneration(t *testing.T) {
	s := testScenario{
		clusterYAML: defaultCluster + ", config: {broker.session.timeout.ms: 2000, broker.heartbeat.interval.ms: 500}",
		topicsYAML: `  - {name: events, partitions: 2, replication_factor: 3, config: {min.insync.replicas: 2}}
`,
		duration:  "90 s",
		drainTime: "1 s",
		producersYAML: "  - {name: p, topic: events, rate: 400/s, keys: {count: 100}, record_size: 100 B, " +
			"client: java, config: {acks: all}}\n",
		consumersYAML: "  - {group: g, topics: [events], members: 2, protocol: cooperative, " +
			"processing: {time: 50 ms, distribution: fixed}, client: java, " +
			"config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}\n",
		faultsYAML: "  - {at: 1 s, kind: consumer_crash, target: member 2 of g}\n",
	}.newRunner(t)
	n := 10
	twice := 0
	for i := range n {
		// the first coordinator to issue generation 2, and whether both members held it
		first := nodeID(-1)
		both := false
		var given sim.Time
		s.runWithHook(i, func(w *world, e *sim.Event) {
			g := &w.cluster.consumers.groups[0]
			one := &w.cluster.consumers.members[0]
			two := &w.cluster.consumers.members[1]
			switch state := g.stateMachine.State(); {
			case first < 0 && state == groups.GroupCompletingRebalance && g.stateMachine.Generation() == 2:
				first = g.coordinator
				given = e.At
			case first >= 0 && g.coordinator == first && !w.net.processes[first].paused &&
				e.At > given.Add(100*time.Millisecond):
				w.injector.injectFault(e.At, &scenario.Fault{Kind: scenario.BrokerPause}, first)
			case state == groups.GroupStable && two.down && first >= 0 && g.coordinator != first:
				w.injector.resumeBroker(e.At, first)
				w.clients.startMember(e.At, 1)
			case state == groups.GroupStable && one.stateMachine.Generation() == 2 &&
				two.stateMachine.Generation() == 2 && one.ownedIndexByPartition[0] >= 0 &&
				two.ownedIndexByPartition[0] >= 0:
				both = true
				if g.stateMachine.HasMember(one.stateMachine.Key()) {
					t.Fatal("member 1 belongs to a generation that it has not joined")
				}
			}
		})
		if both {
			twice++
		}
	}
	if twice < n/2 { // Require the reuse in only half of the runs, because the poll may end before the session expires.
		t.Errorf("in %d of %d replications only is generation 2 given out twice", twice, n)
	}
}

// TestLagGrowthAndDrainTimeMatchRateFormulas covers docs/kafka.md J.15. A consumer with service rate µ under
// a load λ > µ for time t builds a peak lag of (λ − µ)·t, and needs peak/(µ − λ') to catch up under
// the following load λ'. µ includes processing and the client's overhead for polls of ten records,
// and arrivals are evenly spaced. Both formulas must hold within 2 %, plus the 50 ms sampling
// interval for times.
func TestLagGrowthAndDrainTimeMatchRateFormulas(t *testing.T) {
	const high, low, burst = 400.0, 50.0, 20.0
	cost := host.ClientCPUCostOf(scenario.FranzGo)
	service := 5*time.Millisecond + cost.PerConsumedRecord + cost.PerFetch/10
	mu := 1 / service.Seconds()
	s := testScenario{
		duration: "60 s",
		producersYAML: "  - {name: p, topic: events, rate: {shape: steps, steps: [{at: 0 s, rate: 50/s}, {at: 5 s, " +
			"rate: 400/s}, {at: 25 s, rate: 50/s}]}, arrivals: even, record_size: 100 B, client: java, " +
			"config: {acks: 1}}\n",
		consumersYAML: "  - {group: g, topics: [events], members: 1, protocol: cooperative, " +
			"processing: {time: 5 ms, distribution: fixed}, client: franz-go, config: {max.poll.records: 10}}\n",
	}.newRunner(t)
	peak := int64(0)
	drained := time.Duration(0)
	o := s.runWithHook(0, func(w *world, e *sim.Event) {
		if e.Kind != evSampleMetrics {
			return
		}
		lag, _ := w.cluster.currentLag(e.At, 0)
		peak = max(peak, lag)
		if lag > 20 {
			drained = scenarioTime(e.At)
		}
	})
	want := (high - mu) * burst
	assertBetween(t, "peak of the lag", float64(peak), 0.98*want, 1.02*want)
	took := drained - 25*time.Second
	assertBetween(t, "seconds to drain", took.Seconds(), 0.98*want/(mu-low)-0.2, 1.02*want/(mu-low)+0.2)
	if lost := o.metricValue("records.lost.acked"); lost != 0 {
		t.Errorf("%g records are lost", lost)
	}
}

// TestIsolatedCoordinatorBlocksCommitsWithoutRebalance cuts a coordinator off from the other
// brokers and the controller. It keeps answering heartbeats, but each commit times out after 5 s
// because no follower replicates it. The client looks up the coordinator again and may get the same
// broker. In a measured 20 s partition, franz-go committed nothing for 18.7 s and did not
// rebalance. A coordinator on another broker cannot commit either until the isolated broker is
// fenced.
func TestIsolatedCoordinatorBlocksCommitsWithoutRebalance(t *testing.T) {
	s := testScenario{
		topicsYAML: threePartitionTopic,
		duration:   "35 s",
		producersYAML: "  - {name: p, topic: events, rate: 300/s, keys: {count: 100}, record_size: 100 B, " +
			"client: franz-go, config: {acks: 1}}\n",
		consumersYAML: consumerGroupYAML("1", "cooperative", "franz-go", "auto.commit.interval.ms: 1000"),
		faultsYAML:    isolateBroker1Fault,
	}.newRunner(t)
	n := 40
	isolatedRuns := 0
	for i := range n {
		first := int32(-1)
		last := simTime(0)
		gap := time.Duration(0)
		o := s.runWithHooks(i, func(w *world, e *sim.Event) {
			if e.At < simTime(3*time.Second) {
				first = int32(w.cluster.consumers.groups[0].coordinator)
			}
			m := arrivingMessage(w, e, msgOffsetCommitReply)
			if m != nil && groups.GroupError(m.errorCode) == groups.NoGroupError {
				gap = max(gap, e.At.Sub(last))
				last = e.At
			}
		}, func(*world, *sim.Event) {})
		if o.metricValue("rebalances") != 0 {
			t.Errorf("replication %d: the group rebalances", i)
		}
		if first == 0 {
			isolatedRuns++
			assertBetween(t, "seconds without a commit where the coordinator is cut off", gap.Seconds(), 15, 26)
		} else {
			assertBetween(t, "seconds without a commit where another broker is", gap.Seconds(), 7, 11)
		}
	}
	if isolatedRuns < n/8 {
		t.Errorf("in %d of %d replications the coordinator was cut off", isolatedRuns, n)
	}
}

// TestOffsetCommitTimesOutAfterFiveSeconds checks that a commit's timeout is independent of other
// requests at the coordinator. Here, produce requests wait up to a minute for a dead follower.
func TestOffsetCommitTimesOutAfterFiveSeconds(t *testing.T) {
	s := testScenario{
		duration: "20 s",
		producersYAML: "  - {name: p, topic: events, instances: 3, rate: 300/s, record_size: 100 B, client: java, " +
			"config: {acks: all, request.timeout.ms: 60000}}\n",
		consumersYAML: consumerGroupYAML("1", "cooperative", "franz-go", "auto.commit.interval.ms: 1000"),
		faultsYAML:    "  - {at: 3 s, kind: broker_crash, target: broker 3}\n",
	}.newRunner(t)
	held := 0
	for i := range 12 {
		rejectedAt := sim.Time(0)
		var coordinator nodeID
		s.runWithHooks(i, func(w *world, e *sim.Event) {
			if e.At < simTime(3*time.Second) {
				coordinator = w.cluster.consumers.groups[0].coordinator
			}
			m := arrivingMessage(w, e, msgOffsetCommitReply)
			if m != nil && rejectedAt == 0 && groups.GroupError(m.errorCode) == groups.CoordinatorNotAvailable {
				rejectedAt = e.At
			}
		}, func(*world, *sim.Event) {})
		if coordinator != 0 {
			continue // Skip runs with another coordinator, because only broker 1 has waiting produce requests.
		}
		held++
		assertBetween(t, "seconds from the follower's death to the first commit that is given up",
			scenarioTime(rejectedAt).Seconds()-3, 5, 6.1)
	}
	if held == 0 {
		t.Error("broker 1 never was the coordinator")
	}
}
