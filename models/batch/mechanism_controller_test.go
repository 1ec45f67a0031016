package batch

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// combinedModeCluster is a cluster whose brokers also act as controllers.
const combinedModeCluster = `kafka: "4.3", brokers: 3, controllers: 0, hardware: container`

// initialController returns the controller that is active at the start of simulation run n.
func (s *testRunner) initialController(n int) nodeID {
	w := &s.runner.world
	w.reset(s.runner.model.prepared, n)
	return w.cluster.controllersOf(0).activeController
}

// measureHeartbeatOutage performs run n of a scenario whose fault at 3 s takes down the active
// controller. For brokers 2 and 3, it returns the seconds until the new controller received their
// first heartbeat.
func measureHeartbeatOutage(s *testRunner, n int) (runResult, [2]float64) {
	var outageSeconds [2]float64
	o := s.runWithHooks(n, func(w *world, e *sim.Event) {
		if e.Kind != evMessageArrival || e.At < simTime(3*time.Second) {
			return
		}
		m := &w.net.messages[e.Arg]
		if m.kind != msgControllerRequest || m.requestSubtype != controllerRequestHeartbeat ||
			m.to != w.cluster.controllersOf(0).activeController || m.from < 1 || m.from > 2 {
			return
		}
		if i := m.from - 1; outageSeconds[i] == 0 {
			outageSeconds[i] = (scenarioTime(e.At) - 3*time.Second).Seconds()
		}
	}, func(*world, *sim.Event) {})
	return o, outageSeconds
}

// TestBrokersFindNewControllerAfterHostLossOrCrash covers docs/kafka.md J.9. A heartbeat to a lost
// host times out after one heartbeat interval. The next one follows an interval later, and goes to
// the controller that the broker's Raft client knew of when the first failed.
//
// Let x, uniform in 0 to 2 s, be the time until the first heartbeat. The broker reconnects after x +
// 4 s if it knew the new controller (active after about 2.3 s) by x + 2 s, and otherwise after x +
// 8 s. That is 4 to 10 s, too short to be fenced (9 s after the activation, plus a check). After a
// process crash, connections are rejected and retried within the same 2 s, so brokers find the new
// controller as soon as it exists.
//
// The lost node's partition gets a leader after the controller failover (1.55 to 2.2 s, or 1 to 2 s
// more after a split vote) plus 9 s. The eighth check after the activation comes just after the
// session expires, so there is no wait for a further check, although H.8 and I.14 allow for one.
func TestBrokersFindNewControllerAfterHostLossOrCrash(t *testing.T) {
	const n = 40
	means := map[string]float64{}
	for _, kind := range []string{"machine_loss", "broker_crash"} {
		s := testScenario{
			clusterYAML: combinedModeCluster, duration: "18 s", drainTime: "5 s",
			producersYAML: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, client: java, " +
				"config: {acks: all}}\n",
			faultsYAML: "  - {at: 3 s, kind: " + kind + ", target: broker 1}\n",
		}.newRunner(t)
		var all []float64
		for i := 0; len(all) < 2*n; i++ {
			if s.initialController(i) != 0 {
				continue // Skip runs in which broker 1, the fault's target, is not the active controller.
			}
			o, outageSeconds := measureHeartbeatOutage(s, i)
			for _, b := range outageSeconds {
				if kind == "machine_loss" {
					// Allow slightly less than 4 s, because a heartbeat in flight at the machine
					// loss was sent a few ms earlier.
					assertBetween(t, kind+": seconds away", b, 3.9, 10.2)
				} else {
					assertBetween(t, kind+": seconds away", b, 1, 6.2)
				}
				all = append(all, b)
			}
			if fenced := o.metricValue("fencings"); fenced != 1 {
				t.Errorf("%s: %g brokers were fenced, want the lost one", kind, fenced)
			}
			failover := o.mustMaxOfDistribution("leader.failover")
			assertBetween(t, kind+": seconds until the next leader", time.Duration(failover).Seconds(), 10.5, 13.3)
			if lost := o.metricValue("records.lost.acked"); lost != 0 {
				t.Errorf("%s: %g records acknowledged with acks=all are lost", kind, lost)
			}
		}
		means[kind] = average(all)
	}
	// Let x, between 0 and 2 s, be the time until a broker's next heartbeat. After a machine loss,
	// the outage is x + 4 s or x + 8 s, about 6 to 8 s on average. After a process crash, it is the
	// longer of x and the controller failover of about 2.3 s.
	assertBetween(t, "mean time away after a machine's loss", means["machine_loss"], 4.7, 8)
	assertBetween(t, "mean time away after the end of a process", means["broker_crash"], 1.8, 3.2)
}

// TestDedicatedControllerCrashDoesNotAffectProducers covers docs/kafka.md I.13. When the active
// dedicated controller dies, acks=all writes continue, no broker is fenced and no leader moves. The
// 0.5 s limit covers the linger time and the longest wait of a parked request.
func TestDedicatedControllerCrashDoesNotAffectProducers(t *testing.T) {
	s := testScenario{
		clusterYAML: `kafka: "4.3", brokers: 3, controllers: 3, hardware: container`,
		duration:    "20 s",
		producersYAML: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B, client: java, " +
			"config: {acks: all}}\n",
		faultsYAML: "  - {at: 3 s, kind: controller_crash, target: active controller}\n",
	}.newRunner(t)
	for i := range 20 {
		o := s.run(i)
		assertBetween(t, "stall", o.metricValue("produce.stall"), 0, 0.5)
		for _, none := range []string{"fencings", "elections.clean", "isr.shrinks", "records.lost.acked"} {
			if v := o.metricValue(none); v != 0 {
				t.Errorf("%s is %g", none, v)
			}
		}
	}
}

// TestControllerFailoverDelaysFencing covers docs/kafka.md A.8. A newly active controller gives
// every unfenced broker a full session. A leader that dies together with the active dedicated
// controller is therefore replaced 9 to 10.125 s after the controller failover, rather than 7 s
// after its own crash.
func TestControllerFailoverDelaysFencing(t *testing.T) {
	s := testScenario{
		clusterYAML: `kafka: "4.3", brokers: 3, controllers: 3, hardware: container`,
		duration:    "18 s",
		drainTime:   "5 s",
		producersYAML: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, client: java, " +
			"config: {acks: all}}\n",
		faultsYAML: "  - {at: 3 s, kind: controller_crash, target: active controller}\n" +
			"  - {at: 3 s, kind: broker_crash, target: broker 1}\n",
	}.newRunner(t)
	for i := range 20 {
		failover, failed := s.run(i).maxOfDistribution("leader.failover")
		if !failed {
			t.Fatal("no leader was elected")
		}
		assertBetween(t, "seconds until the next leader", time.Duration(failover).Seconds(), 10.4, 13.6)
	}
}

// TestMinISRChangeAppliesOnlyAfterMetadataCommit checks that a leader uses the committed min ISR,
// not a requested one (Partition.effectiveMinIsr). A change also clears the ELR
// (ConfigurationControlManager.createClearElrRecordsAsNeeded), and the leader must not commit alone
// before that.
//
// Two followers die, leaving broker 1 as the ISR. Then the only controller dies, and two topic
// settings are changed, the second of which would let broker 1 commit. Neither may take effect
// until the controller is back.
func TestMinISRChangeAppliesOnlyAfterMetadataCommit(t *testing.T) {
	s := testScenario{
		clusterYAML: defaultCluster + ", features: {eligible_leader_replicas: true}",
		duration:    "60 s",
		producersYAML: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B, client: java, " +
			"config: {acks: 1}}\n",
		faultsYAML: "  - {at: 3 s, kind: broker_crash, target: broker 2}\n" +
			"  - {at: 3 s, kind: broker_crash, target: broker 3}\n" +
			"  - {at: 20 s, kind: controller_crash, target: controller 101, duration: 20 s}\n" +
			"  - {at: 30 s, kind: config_change, topic: events, config: {retention.ms: 3600000}}\n" +
			"  - {at: 30 s, kind: config_change, topic: events, config: {min.insync.replicas: 1}}\n",
	}.newRunner(t)
	s.runWithHook(0, func(w *world, e *sim.Event) {
		lead := replicaAt(w, 0, 1)
		state := &w.cluster.controlPlane.committedPartitionStates[0]
		switch {
		case e.At > simTime(15*time.Second) && e.At < simTime(40*time.Second):
			if state.ISR.Len() != 1 || state.ELR.Len() != 1 || lead.leaderState.MinISR != 2 {
				t.Fatalf("%s: ISR %b, ELR %b, the leader's min ISR %d; want one, one, 2",
					scenarioTime(e.At), state.ISR, state.ELR, lead.leaderState.MinISR)
			}
		case e.At > simTime(50*time.Second) &&
			(state.ELR != 0 || lead.leaderState.MinISR != 1 || lead.highWatermark != lead.log.endOffset):
			t.Fatalf("%s: ELR %b, the leader's min ISR %d, high watermark %d of %d; want none, 1, all",
				scenarioTime(e.At), state.ELR, lead.leaderState.MinISR,
				lead.highWatermark, lead.log.endOffset)
		}
	})
}

// TestPausedLeaderDoesNotApplyConfigChange checks that a broker receives settings in metadata log
// order, and not at all while it is paused. Broker 1 leads a full ISR and is paused at 10 s, and
// broker 2 takes over at about 19 s. At 30 s, min.insync.replicas becomes 1. If broker 1 applied
// that setting before the leader change, it would commit records that no other replica has (found
// by TestSwarm with seed 709119).
func TestPausedLeaderDoesNotApplyConfigChange(t *testing.T) {
	s := testScenario{
		topicsYAML: "  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], " +
			"config: {min.insync.replicas: 3}}\n",
		duration: "60 s",
		producersYAML: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B, client: java, " +
			"config: {acks: all}}\n",
		faultsYAML: "  - {at: 10 s, kind: broker_pause, target: broker 1, duration: 30 s}\n" +
			"  - {at: 30 s, kind: config_change, topic: events, config: {min.insync.replicas: 1}}\n",
	}.newRunner(t)
	// generous upper bounds on the time to commit, and to apply, a metadata record
	const committed, applied = 100 * time.Millisecond, 500 * time.Millisecond
	s.runWithHook(0, func(w *world, e *sim.Event) {
		paused := replicaAt(w, 0, 1)
		lead := replicaAt(w, 0, 2)
		switch {
		case e.At < simTime(30*time.Second+committed+applied):
		case w.cluster.controlPlane.minISRByTopic[0] != 1 || lead.role != roleLeader || lead.leaderState.MinISR != 1:
			t.Fatalf("%s: min ISR %d is committed, broker 2 (role %d) goes by %d; want 1, 1",
				scenarioTime(e.At), w.cluster.controlPlane.minISRByTopic[0], lead.role, lead.leaderState.MinISR)
		case e.At < simTime(40*time.Second) && (paused.role != roleLeader || paused.leaderState.MinISR != 3):
			t.Fatalf("%s: broker 1 is frozen, has role %d and goes by a min ISR of %d; want the leader's and 3",
				scenarioTime(e.At), paused.role, paused.leaderState.MinISR)
		case e.At > simTime(41*time.Second) && e.At < simTime(45*time.Second) &&
			(paused.role != roleFollower || w.cluster.minISRByBrokerAndTopic[0] != 1):
			t.Fatalf("%s: broker 1 goes on, has role %d and knows a min ISR of %d; want a follower's and 1",
				scenarioTime(e.At), paused.role, w.cluster.minISRByBrokerAndTopic[0])
		}
	})
}

// TestRestartedControllerVotesOnlyAfterStartup checks that a controller does not vote as soon as
// its process exists. The only controller is down for 10 s. With a 2 s startup, it is elected one
// second after the restart, and its activation takes another 50 to 150 ms. The same applies in
// combined mode to a node that restores the majority.
func TestRestartedControllerVotesOnlyAfterStartup(t *testing.T) {
	for name, c := range map[string]struct {
		controllers, faults string
		extraDelay          float64
	}{
		"dedicated": {"1", "  - {at: 3 s, kind: controller_crash, target: controller 101, duration: 10 s}\n", 0.15},
		// Allow one more election cycle of 3.5 s, because the two live voters take turns requesting
		// votes.
		"combined": {
			"0",
			"  - {at: 3 s, kind: broker_crash, target: broker 2}\n  - {at: 3 s, kind: broker_crash, " +
				"target: broker 3, duration: 10 s}\n",
			3.65,
		},
	} {
		s := testScenario{
			clusterYAML: `kafka: "4.3", brokers: 3, controllers: ` + c.controllers +
				`, hardware: {profile: container, clean_load: 2 s, clean_load_p99: 2 s}`,
			duration: "20 s",
			producersYAML: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, client: java, " +
				"config: {acks: 1}}\n",
			faultsYAML: c.faults,
		}.newRunner(t)
		for i := range 10 {
			active := sim.Time(0)
			s.runWithHook(i, func(w *world, e *sim.Event) {
				if active == 0 && e.At > simTime(12*time.Second) && w.cluster.controllersOf(0).activeController >= 0 {
					active = e.At
				}
			})
			assertBetween(t, name+": seconds until a controller is active",
				(scenarioTime(active) - 13*time.Second).Seconds(), 1.05, 1.05+c.extraDelay)
		}
	}
}

// TestInitialActiveControllerIsRandom checks that each of three controllers, combined or dedicated,
// is equally likely to be active at the start. Crashing one particular controller must therefore
// hit the active controller in a third of the runs.
func TestInitialActiveControllerIsRandom(t *testing.T) {
	for _, c := range []struct{ controllers, fault string }{
		{"0", "machine_loss, target: broker 1"},
		{"3", "controller_crash, target: controller 101"},
	} {
		s := testScenario{
			clusterYAML: `kafka: "4.3", brokers: 3, controllers: ` + c.controllers + `, hardware: container`,
			duration:    "2 s",
			producersYAML: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, client: java, " +
				"config: {acks: 1}}\n",
			faultsYAML: "  - {at: 1 s, kind: " + c.fault + "}\n",
		}.newRunner(t)
		n := 300
		// Allow four standard errors of a fraction whose expected value is 1/3.
		slack := 4 * math.Sqrt(2.0/9/float64(n))
		first := map[int32]int{}
		without := 0
		for i := range n {
			first[int32(s.initialController(i))]++
			s.runWithHook(i, func(w *world, e *sim.Event) {
				if e.Kind == evFaultStart && w.cluster.controllersOf(0).activeController < 0 {
					without++
				}
			})
		}
		if len(first) != 3 {
			t.Errorf("%s controllers: active at first were %v, want three", c.controllers, first)
		}
		// Map iteration order does not matter, because each node is checked independently.
		for node, times := range first {
			assertBetween(t, fmt.Sprintf("share of replications with node %d active", node), float64(times)/float64(n),
				1.0/3-slack, 1.0/3+slack)
		}
		assertBetween(t, "share of faults that hit the active one", float64(without)/float64(n), 1.0/3-slack,
			1.0/3+slack)
	}
}
