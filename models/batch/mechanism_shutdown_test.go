package batch

import (
	"cmp"
	"fmt"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/sim"
)

// newConsumerShutdownRunner sets up a group of three consumers, the first of which shuts down at 5 s.
func newConsumerShutdownRunner(t *testing.T, protocol, client, config, commit, faultOptions string) *testRunner {
	t.Helper()
	return testScenario{
		topicsYAML: threePartitionTopic,
		duration:   "30 s",
		producersYAML: "  - {name: p, topic: events, rate: 600/s, keys: {count: 100}, record_size: 100 B, " +
			"client: java, config: {acks: all}}\n",
		consumersYAML: "  - {group: g, topics: [events], members: 3, protocol: " + protocol + ", commit: " + commit +
			", processing: {time: 0.5 ms}, client: " + client + ", config: {" + config + "}}\n",
		faultsYAML: "  - {at: 5 s, kind: consumer_stop, target: member 1 of g" + faultOptions + "}\n",
	}.newRunner(t)
}

// TestConsumerShutdownTriggersImmediateRebalance checks that a closing consumer sends LeaveGroup,
// so the coordinator rebalances without waiting for the 45 s session timeout. Its partitions wait
// for the other consumers' next heartbeat (at most 3 s, in phase) and the join. It has committed
// what it processed, so under any commit mode the new owners neither reread nor skip records.
//
// In an eager group, the other consumers also revoke their partitions. Java does that between
// polls, but franz-go does it during processing, so its polled records are read twice
// (docs/kafka.md C.3).
func TestConsumerShutdownTriggersImmediateRebalance(t *testing.T) {
	for _, c := range []struct {
		protocol, client, commit string
		maxDuplicates            float64
	}{
		{"eager", "java", "after_processing", 0},
		{"cooperative", "java", "before_processing", 0},
		{"eager", "franz-go", "after_each_poll", 20},
		{"cooperative", "franz-go", "after_each_poll", 0},
		{"cooperative", "franz-go", "after_processing", 0},
		{"cooperative", "franz-go", "before_processing", 0},
	} {
		s := newConsumerShutdownRunner(t, c.protocol, c.client, "session.timeout.ms: 45000", c.commit, "")
		for i := range 3 {
			var rebalanceStartAt, left sim.Time
			o := s.runWithHook(i, func(w *world, e *sim.Event) {
				if rebalanceStartAt == 0 && e.At > simTime(5*time.Second) &&
					w.cluster.consumers.groups[0].stateMachine.State() != groups.GroupStable {
					rebalanceStartAt = e.At
				}
				if left == 0 && e.At > simTime(5*time.Second) && w.cluster.consumers.members[0].down {
					left = e.At
				}
			})
			name := fmt.Sprintf("%s %s %s: ", c.protocol, c.client, c.commit)
			// Allow 0.1 s after the stop at 5 s, in which the consumer finishes a few records of
			// 0.5 ms each, commits and sends LeaveGroup.
			assertBetween(t, name+"seconds until the coordinator rebalances", scenarioTime(rebalanceStartAt).Seconds(),
				5, 5.1)
			assertBetween(t, name+"seconds until the process ends", scenarioTime(left).Seconds(), 5, 5.1)
			assertBetween(t, name+"rebalance.pause", o.metricValue("rebalance.pause"), 0, 4)
			assertBetween(t, name+"rebalances", o.metricValue("rebalances"), 1, 2)
			assertBetween(t, name+"records read twice", o.metricValue("records.duplicated.consumed"), 0,
				c.maxDuplicates)
			if n := o.metricValue("records.lost.skipped") + o.metricValue("records.in_flight_at_end"); n != 0 {
				t.Errorf("%sreplication %d: %g records are not processed", name, i, n)
			}
		}
	}
}

// TestStaticMemberRestartCausesNoRebalance checks that a consumer with a group.instance.id does not
// leave the group when it closes (KIP-345). If it returns within its session timeout, its
// partitions wait for it and no rebalance occurs.
func TestStaticMemberRestartCausesNoRebalance(t *testing.T) {
	for _, client := range []string{"java", "franz-go"} {
		s := newConsumerShutdownRunner(t, "cooperative", client, "session.timeout.ms: 45000, group.instance.id: fixed",
			"after_processing", ", duration: 15 s")
		o := s.run(0)
		if n := o.metricValue("rebalances"); n != 0 {
			t.Errorf("%s: %g rebalances", client, n)
		}
		assertBetween(t, client+": rebalance.pause", o.metricValue("rebalance.pause"), 15, 16)
		if n := o.metricValue("records.duplicated.consumed"); n != 0 {
			t.Errorf("%s: %g records are read twice", client, n)
		}
	}
}

// TestStoppingConsumerFinishesCurrentPoll checks that a consumer that is stopped during processing
// finishes its polled records first, and still restarts if the fault has ended by then. One slow
// record of 300 ms lets a poll of about ninety records build up. About eighty are left at 8 s,
// which is 240 ms of work.
func TestStoppingConsumerFinishesCurrentPoll(t *testing.T) {
	s := testScenario{
		topicsYAML: threePartitionTopic,
		duration:   "60 s",
		producersYAML: "  - {name: p, topic: events, rate: 300/s, keys: {count: 100}, record_size: 100 B, " +
			"client: java, config: {acks: all}}\n",
		consumersYAML: "  - {group: g, topics: [events], members: 1, protocol: cooperative, " +
			"processing: {time: 3 ms}, client: franz-go, config: {max.poll.records: 1000}}\n",
		faultsYAML: `  - {at: 5 s, kind: slow_downstream, target: member 1 of g, factor: 100, duration: 3 s}
  - {at: 8 s, kind: consumer_stop, target: member 1 of g, duration: 100 ms}
`,
	}.newRunner(t)
	for i := range 5 {
		ended := sim.Time(0)
		began := sim.Time(0)
		o := s.runWithHook(i, func(w *world, e *sim.Event) {
			m := &w.cluster.consumers.members[0]
			switch {
			case e.At < simTime(8*time.Second):
			case ended == 0 && m.down:
				ended = e.At
			case ended > 0 && began == 0 && !m.down:
				began = e.At
			}
		})
		if scenarioTime(ended) < 8100*time.Millisecond {
			t.Errorf("replication %d: it ended at %v, with some eighty records in hand", i, scenarioTime(ended))
		}
		if began != ended {
			t.Errorf("replication %d: it ended at %v and began at %v", i, scenarioTime(ended), scenarioTime(began))
		}
		n := o.metricValue("records.duplicated.consumed") + o.metricValue("records.lost.skipped") +
			o.metricValue("records.in_flight_at_end")
		if n != 0 {
			t.Errorf("replication %d: %g records were read twice, skipped, or not at all", i, n)
		}
	}
}

// TestStoppingStoppedConsumerWarns checks that a second stop of the same consumer is skipped with a
// warning.
func TestStoppingStoppedConsumerWarns(t *testing.T) {
	s := testScenario{
		topicsYAML: threePartitionTopic,
		duration:   "20 s",
		producersYAML: "  - {name: p, topic: events, rate: 300/s, record_size: 100 B, client: java, " +
			"config: {acks: all}}\n",
		consumersYAML: consumerGroupYAML("2", "cooperative", "java", ""),
		faultsYAML: `  - {at: 5 s, kind: consumer_stop, target: member 1 of g}
  - {at: 6 s, kind: consumer_stop, target: member 1 of g, duration: 1 s}
`,
	}.newRunner(t)
	o := s.run(0)
	if len(o.result.TypedWarnings) != 1 {
		t.Errorf("warnings: %q", o.result.TypedWarnings)
	}
}

// TestGroupMetadataRecordReplicatesImmediately checks that a group metadata record wakes the
// followers of the offsets topic like any other append, even without traffic (docs/kafka.md A.2).
// It must commit within a few round trips. Waiting for the followers' fetches to time out would
// also align all groups' heartbeats with those timeouts.
func TestGroupMetadataRecordReplicatesImmediately(t *testing.T) {
	s := testScenario{
		topicsYAML: threePartitionTopic,
		duration:   "5 s",
		producersYAML: "  - {name: p, topic: events, rate: 1/s, record_size: 100 B, client: java, " +
			"config: {acks: all}}\n",
		consumersYAML: consumerGroupYAML("2", "eager", "franz-go", ""),
		faultsYAML:    "  - {at: 1 s, kind: consumer_stop, target: member 1 of g}\n",
	}.newRunner(t)
	for i := range 5 {
		var complete, stable sim.Time
		s.runWithHook(i, func(w *world, e *sim.Event) {
			//nolint:exhaustive // other group states occur earlier in the rebalance
			switch w.cluster.consumers.groups[0].stateMachine.State() {
			case groups.GroupCompletingRebalance:
				complete = cmp.Or(complete, e.At)
			case groups.GroupStable:
				if complete != 0 {
					stable = cmp.Or(stable, e.At)
				}
			}
		})
		if stable == 0 {
			t.Fatal("the group did not complete a rebalance")
		}
		assertBetween(t, "seconds from the assignment to the stable group", stable.Sub(complete).Seconds(), 0, 0.02)
	}
}

// TestControlledShutdownTimesOutWithoutController checks that a broker whose controlled shutdown no
// controller can approve keeps serving for 5 minutes and then exits anyway (KafkaBroker.shutdown).
// The 2 s tolerance covers signal delivery.
func TestControlledShutdownTimesOutWithoutController(t *testing.T) {
	s := testScenario{
		duration:      "310 s",
		producersYAML: "  - {name: p, topic: events, rate: 1/s, record_size: 100 B, client: java, config: {acks: 1}}\n",
		faultsYAML: "  - {at: 3 s, kind: controller_crash, target: controller 101}\n  - {at: 5 s, " +
			"kind: broker_stop, target: broker 1}\n",
	}.newRunner(t)
	exited := sim.Time(0)
	s.runWithHook(0, func(w *world, e *sim.Event) {
		if exited == 0 && !w.net.processes[0].up {
			exited = e.At
		}
	})
	assertBetween(t, "seconds until the broker exits", (scenarioTime(exited) - 5*time.Second).Seconds(), 300, 302)
}

// TestBrokerExitsAfterRegistrationTimeout checks that a broker that restarts without a controller
// tries to register for initial.broker.registration.timeout.ms (default 60 s), and then exits
// permanently, even if a controller returns later. In combined mode, its controller exits too. Of
// three lost nodes, the first to restart has exited before the second restarts, so the quorum never
// recovers.
func TestBrokerExitsAfterRegistrationTimeout(t *testing.T) {
	const load = "  - {name: p, topic: events, rate: 1/s, record_size: 100 B, client: java, config: {acks: 1}}\n"
	hardware := "hardware: {profile: container, clean_load: 3 s, clean_load_p99: 3 s}"
	// Expect the exit 2 s later than the registration timeout, because the first registration
	// attempt comes 2 s into the startup.
	for setting, limit := range map[string]float64{
		"": 62, ", config: {initial.broker.registration.timeout.ms: 20000}": 22,
	} {
		s := testScenario{
			clusterYAML:   `kafka: "4.3", brokers: 3, controllers: 1, ` + hardware + setting,
			duration:      "120 s",
			producersYAML: load,
			faultsYAML: "  - {at: 3 s, kind: controller_crash, target: controller 101, duration: 80 s}\n" +
				"  - {at: 4 s, kind: broker_crash, target: broker 1, duration: 6 s}\n" +
				"  - {at: 50 s, kind: broker_crash, target: broker 2, duration: 30 s}\n",
		}.newRunner(t)
		exited := sim.Time(0)
		s.runWithHook(0, func(w *world, e *sim.Event) {
			if exited == 0 && e.At > simTime(11*time.Second) && !w.net.processes[0].up {
				exited = e.At
			}
		})
		w := &s.runner.world
		// Broker 1 must exit at its registration timeout, but broker 2 must register in time.
		// Broker 2 waits for the controller to return, and then for the fresh session that the
		// controller gives its old, still unfenced incarnation to expire. That takes 14 s from its
		// first registration request.
		assertBetween(t, "seconds until broker 1 exits", (scenarioTime(exited) - 10*time.Second).Seconds(), limit,
			limit+0.1)
		if w.net.processes[0].up || len(w.warnings) != 1 {
			t.Errorf("broker 1 is up: %v; warnings: %q", w.net.processes[0].up, w.warnings)
		}
		if w.net.brokers[1].state != brokerRunning {
			t.Error("broker 2 was back 3 s before the controller, and does not serve")
		}
	}
	s := testScenario{
		clusterYAML: `kafka: "4.3", brokers: 3, controllers: 0, ` + hardware, duration: "150 s", producersYAML: load,
		faultsYAML: "  - {at: 3 s, kind: broker_crash, target: broker 1}\n" +
			"  - {at: 3 s, kind: broker_crash, target: broker 2, duration: 10 s}\n" +
			"  - {at: 3 s, kind: broker_crash, target: broker 3, duration: 80 s}\n",
	}.newRunner(t)
	s.runWithHook(0, func(w *world, e *sim.Event) {
		if e.At > simTime(4*time.Second) && w.cluster.controllersOf(0).activeController >= 0 {
			t.Fatalf("%s: node %d is the active controller",
				scenarioTime(e.At), w.cluster.controllersOf(0).activeController+1)
		}
	})
}

// TestRestartedConsumerJoinsAfterStartupTime checks that a consumer restarted at 8 s joins its
// group after its startup time of 4 s.
func TestRestartedConsumerJoinsAfterStartupTime(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"consumer_crash", "consumer_stop"} {
		s := testScenario{
			topicsYAML:    threePartitionTopic,
			duration:      "15 s",
			producersYAML: "  - {name: p, topic: events, rate: 10/s, record_size: 100 B}\n",
			consumersYAML: "  - {group: g, topics: [events], members: 2, startup: 4 s, processing: {time: 0.5 ms}}\n",
			faultsYAML:    "  - {at: 5 s, kind: " + kind + ", target: member 1 of g, duration: 3 s}\n",
		}.newRunner(t)
		var restartedAt sim.Time
		s.runWithHook(0, func(w *world, e *sim.Event) {
			if restartedAt == 0 && e.At > simTime(7*time.Second) && !w.cluster.consumers.members[0].down {
				restartedAt = e.At
			}
		})
		if scenarioTime(restartedAt) != 12*time.Second {
			t.Errorf("%s: the member runs again at %v, want 12 s", kind, scenarioTime(restartedAt))
		}
	}
}

// TestRollingRestartStopsOneConsumerAtATime checks that in a rolling restart, each consumer closes,
// restarts and rejoins before the next one closes. A stop that targets all consumers takes them
// down together.
func TestRollingRestartStopsOneConsumerAtATime(t *testing.T) {
	for _, c := range []struct {
		faults        string
		maxDown       int // expected maximum number of consumers that are down at the same time
		durationRange [2]float64
	}{
		// Each of the three restarts takes 1 s down, 2 s of startup, at most 3 s until the others
		// rejoin, and a 4 s pause.
		{
			"{at: 5 s, kind: rolling_restart, target: members of g, duration: 1 s, pause: 4 s}",
			1,
			[2]float64{3*7 - 4, 3*10 - 4},
		},
		{"{at: 5 s, kind: consumer_stop, target: members of g, duration: 1 s}", 3, [2]float64{3, 3.2}},
	} {
		s := testScenario{
			topicsYAML: threePartitionTopic, duration: "60 s", faultsYAML: "  - " + c.faults + "\n",
			producersYAML: "  - {name: p, topic: events, rate: 600/s, keys: {count: 100}, record_size: 100 B, " +
				"client: java, config: {acks: all}}\n",
			consumersYAML: "  - {group: g, topics: [events], members: 3, startup: 2 s, protocol: cooperative, " +
				"processing: {time: 0.5 ms}}\n",
		}.newRunner(t)
		maxDown := 0
		ends := [3]int{}
		var last sim.Time
		var was [3]bool
		o := s.runWithHook(0, func(w *world, e *sim.Event) {
			down := 0
			for i := range w.cluster.consumers.members {
				if now := w.cluster.consumers.members[i].down; now != was[i] && e.At > simTime(5*time.Second) {
					was[i] = now
					last = e.At
					if now {
						ends[i]++
					}
				}
				if was[i] {
					down++
				}
			}
			maxDown = max(maxDown, down)
		})
		if maxDown != c.maxDown || ends != [3]int{1, 1, 1} {
			t.Errorf("%s: up to %d members are away at a time, want %d; they ended %v times, want once each",
				c.faults, maxDown, c.maxDown, ends)
		}
		assertBetween(t, c.faults+": seconds until the last one is back", scenarioTime(last).Seconds()-5,
			c.durationRange[0], c.durationRange[1])
		if read, all := o.metricValue("records.delivered"), o.metricValue("records.generated"); read != all {
			t.Errorf("%s: %v of %v records were delivered", c.faults, read, all)
		}
	}
}
