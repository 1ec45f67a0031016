package batch

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// combined is a cluster whose brokers are its controllers. Broker 1 leads the partition.
const combined = `kafka: "4.3", brokers: 3, controllers: 0, hardware: container`

// controls is the controller that is active when replication n begins.
func (s *stage) controls(n int) nodeID {
	w := &s.runner.world
	w.reset(s.runner.plane.shared, n)
	return w.cluster.control.active
}

// away plays an act whose fault at 3 s takes the active controller, and returns how
// long brokers 2 and 3 were away: until the next one took a heartbeat of theirs.
func away(s *stage, n int) (outcome, [2]float64) {
	var back [2]float64
	o := s.observe(n, func(w *world, e *sim.Event) {
		if e.Kind != evArrive || e.At < at(3*time.Second) {
			return
		}
		m := &w.net.messages[e.Arg]
		if m.kind != msgControl || m.sub != controlHeartbeat || m.to != w.cluster.control.active || m.from < 1 || m.from > 2 {
			return
		}
		if i := m.from - 1; back[i] == 0 {
			back[i] = (since(e.At) - 3*time.Second).Seconds()
		}
	}, func(*world, *sim.Event) {})
	return o, back
}

// TestLostControllerHost: kafka.md J.9. A heartbeat to a host that is gone is given up
// after the heartbeat channel's retry timeout, which is a heartbeat interval; the next
// one comes an interval later and goes to whoever the broker's raft client named when
// the first failed. With x, uniform in 0 to 2 s, until the first: a broker is back after
// x + 4 s if x + 2 s was late enough to hear of the successor (active after about 2.3
// s), and after x + 8 s if not: 4 to 10 s, and none is fenced by it (9 s after the
// activation and a check). After the end of a process the connections are refused,
// repeated within the same 2 s, and find the successor as soon as there is one.
// The partition that the lost node led has a leader after the controllers' failover
// (1.55 to 2.2 s, or 1 to 2 s more if two stand for election at once) and 9 s: the
// eighth check after the activation comes a moment after the session's end, so that no
// other check is waited for (H.8 and I.14 allow for one).
func TestLostControllerHost(t *testing.T) {
	const n = 40
	means := map[string]float64{}
	for _, kind := range []string{"machine_loss", "broker_crash"} {
		s := act{
			cluster: combined, duration: "18 s", drain: "5 s",
			producers: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, client: java, config: {acks: all}}\n",
			faults:    "  - {at: 3 s, kind: " + kind + ", target: broker 1}\n",
		}.set(t)
		var all []float64
		for i := 0; len(all) < 2*n; i++ {
			if s.controls(i) != 0 {
				continue // broker 1 leads only
			}
			o, back := away(s, i)
			for _, b := range back {
				if kind == "machine_loss" {
					// A beat under way at the loss had begun some ms before it.
					within(t, kind+": seconds away", b, 3.9, 10.2)
				} else {
					within(t, kind+": seconds away", b, 1, 6.2)
				}
				all = append(all, b)
			}
			if fenced := o.value("fencings"); fenced != 1 {
				t.Errorf("%s: %g brokers were fenced, want the lost one", kind, fenced)
			}
			failover, _ := o.most("leader.failover")
			within(t, kind+": seconds until the next leader", time.Duration(failover).Seconds(), 10.5, 13.3)
			if lost := o.value("records.lost.acked"); lost != 0 {
				t.Errorf("%s: %g records acknowledged with acks=all are lost", kind, lost)
			}
		}
		means[kind] = average(all)
	}
	// x + 4 s and x + 8 s by halves at least are 6 to 8 s in the mean, against the
	// later of x and the failover of about 2.3 s.
	within(t, "mean time away after a machine's loss", means["machine_loss"], 4.7, 8)
	within(t, "mean time away after the end of a process", means["broker_crash"], 1.8, 3.2)
}

// TestDedicatedControllerCrash: kafka.md I.13. The death of the active dedicated
// controller has no effect on the data plane: acks=all goes on, nobody is fenced, no
// leader moves. 0.5 s is the linger and the longest wait of a parked request.
func TestDedicatedControllerCrash(t *testing.T) {
	s := act{
		cluster:   `kafka: "4.3", brokers: 3, controllers: 3, hardware: container`,
		duration:  "20 s",
		producers: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B, client: java, config: {acks: all}}\n",
		faults:    "  - {at: 3 s, kind: controller_crash, target: active controller}\n",
	}.set(t)
	for i := range few(20) {
		o := s.run(i)
		within(t, "stall", o.value("produce.stall"), 0, 0.5)
		for _, none := range []string{"fencings", "elections.clean", "isr.shrinks", "records.lost.acked"} {
			if v := o.value(none); v != 0 {
				t.Errorf("%s is %g", none, v)
			}
		}
	}
}

// TestControllerFailoverDelaysFencing: kafka.md A.8. A newly active controller gives
// every unfenced broker a full session: a leader that dies with the active dedicated
// controller is replaced 9 s and up to 1.125 s after the controllers' failover, and not
// 7 s after its own death.
func TestControllerFailoverDelaysFencing(t *testing.T) {
	s := act{
		cluster:   `kafka: "4.3", brokers: 3, controllers: 3, hardware: container`,
		duration:  "18 s",
		drain:     "5 s",
		producers: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, client: java, config: {acks: all}}\n",
		faults: "  - {at: 3 s, kind: controller_crash, target: active controller}\n" +
			"  - {at: 3 s, kind: broker_crash, target: broker 1}\n",
	}.set(t)
	for i := range few(20) {
		failover, failed := s.run(i).most("leader.failover")
		if !failed {
			t.Fatal("no leader was elected")
		}
		within(t, "seconds until the next leader", time.Duration(failover).Seconds(), 10.4, 13.6)
	}
}

// TestMinISRChangesWithTheMetadata: a leader goes by the min ISR that is committed,
// whatever else has been asked for (Partition.effectiveMinIsr; with the ELR a changed
// one also clears the ELR, ConfigurationControlManager.createClearElrRecordsAsNeeded,
// and not before it may the leader commit alone). Two followers die, and the ISR is
// broker 1; then the only controller dies, and two settings of the topic are changed,
// the second of which would let broker 1 commit: nothing may come of either before
// the controller is back.
func TestMinISRChangesWithTheMetadata(t *testing.T) {
	s := act{
		cluster:   containers + ", features: {eligible_leader_replicas: true}",
		duration:  "60 s",
		producers: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B, client: java, config: {acks: 1}}\n",
		faults: "  - {at: 3 s, kind: broker_crash, target: broker 2}\n" +
			"  - {at: 3 s, kind: broker_crash, target: broker 3}\n" +
			"  - {at: 20 s, kind: controller_crash, target: controller 101, duration: 20 s}\n" +
			"  - {at: 30 s, kind: config_change, topic: events, config: {retention.ms: 3600000}}\n" +
			"  - {at: 30 s, kind: config_change, topic: events, config: {min.insync.replicas: 1}}\n",
	}.set(t)
	s.watch(0, func(w *world, e *sim.Event) {
		lead, state := replicaAt(w, 0, 1), &w.cluster.control.image[0]
		switch {
		case e.At > at(15*time.Second) && e.At < at(40*time.Second):
			if state.ISR.Len() != 1 || state.ELR.Len() != 1 || lead.leader.MinISR != 2 {
				t.Fatalf("%s: ISR %b, ELR %b, the leader's min ISR %d; want one, one, 2", since(e.At), state.ISR, state.ELR, lead.leader.MinISR)
			}
		case e.At > at(50*time.Second) && (state.ELR != 0 || lead.leader.MinISR != 1 || lead.hw != lead.log.end):
			t.Fatalf("%s: ELR %b, the leader's min ISR %d, high watermark %d of %d; want none, 1, all", since(e.At), state.ELR, lead.leader.MinISR,
				lead.hw, lead.log.end)
		}
	})
}

// TestFrozenLeaderHearsOfNoSetting: settings come to each broker with its metadata,
// after what was committed before them, and not at all while it is frozen. Broker 1
// leads an ISR of all three, is frozen at 10 s, and broker 2 leads from about 19 s on.
// At 30 s min.insync.replicas becomes 1. If broker 1 heard of that and not of its
// successor, it would commit alone what nobody else has (it did, once: swarm seed
// 709119).
func TestFrozenLeaderHearsOfNoSetting(t *testing.T) {
	s := act{
		topics:    "  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 3}}\n",
		duration:  "60 s",
		producers: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B, client: java, config: {acks: all}}\n",
		faults: "  - {at: 10 s, kind: broker_pause, target: broker 1, duration: 30 s}\n" +
			"  - {at: 30 s, kind: config_change, topic: events, config: {min.insync.replicas: 1}}\n",
	}.set(t)
	const committed, applied = 100 * time.Millisecond, 500 * time.Millisecond // far more than either takes
	s.watch(0, func(w *world, e *sim.Event) {
		frozen, lead := replicaAt(w, 0, 1), replicaAt(w, 0, 2)
		switch {
		case e.At < at(30*time.Second+committed+applied):
		case w.cluster.control.minISR[0] != 1 || lead.role != roleLeader || lead.leader.MinISR != 1:
			t.Fatalf("%s: min ISR %d is committed, broker 2 (role %d) goes by %d; want 1, 1", since(e.At), w.cluster.control.minISR[0], lead.role, lead.leader.MinISR)
		case e.At < at(40*time.Second) && (frozen.role != roleLeader || frozen.leader.MinISR != 3):
			t.Fatalf("%s: broker 1 is frozen, has role %d and goes by a min ISR of %d; want the leader's and 3", since(e.At), frozen.role, frozen.leader.MinISR)
		case e.At > at(41*time.Second) && e.At < at(45*time.Second) && (frozen.role != roleFollower || w.cluster.minISR[0] != 1):
			t.Fatalf("%s: broker 1 goes on, has role %d and knows a min ISR of %d; want a follower's and 1", since(e.At), frozen.role, w.cluster.minISR[0])
		}
	})
}

// TestControllerVotesOnceStarted: a controller that comes back votes when it has started,
// and not with its process. The only one is away for 10 s; with starts of 2 s it is
// active again a second later, and its activation takes 50 to 150 ms more. In combined
// mode the same holds for a node that brings the majority back.
func TestControllerVotesOnceStarted(t *testing.T) {
	for name, c := range map[string]struct {
		controllers, faults string
		later               float64
	}{
		"dedicated": {"1", "  - {at: 3 s, kind: controller_crash, target: controller 101, duration: 10 s}\n", 0.15},
		// Two of three voters take turns at asking; the cycle is 3.5 s long.
		"combined": {"0", "  - {at: 3 s, kind: broker_crash, target: broker 2}\n  - {at: 3 s, kind: broker_crash, target: broker 3, duration: 10 s}\n", 3.65},
	} {
		s := act{
			cluster:   `kafka: "4.3", brokers: 3, controllers: ` + c.controllers + `, hardware: {profile: container, clean_load: 2 s, clean_load_p99: 2 s}`,
			duration:  "20 s",
			producers: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, client: java, config: {acks: 1}}\n",
			faults:    c.faults,
		}.set(t)
		for i := range few(10) {
			active := sim.Time(0)
			s.watch(i, func(w *world, e *sim.Event) {
				if active == 0 && e.At > at(12*time.Second) && w.cluster.control.active >= 0 {
					active = e.At
				}
			})
			within(t, name+": seconds until a controller is active", (since(active) - 13*time.Second).Seconds(), 1.05, 1.05+c.later)
		}
	}
}

// TestAnyControllerMayBeActive: who is active when a scenario begins is chance, in
// combined mode and among dedicated controllers. A fault that names one of them hits the
// active one in one of three replications, and then alone do the brokers go without.
func TestAnyControllerMayBeActive(t *testing.T) {
	for _, c := range []struct{ controllers, fault string }{
		{"0", "machine_loss, target: broker 1"},
		{"3", "controller_crash, target: controller 101"},
	} {
		s := act{
			cluster:   `kafka: "4.3", brokers: 3, controllers: ` + c.controllers + `, hardware: container`,
			duration:  "2 s",
			producers: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, client: java, config: {acks: 1}}\n",
			faults:    "  - {at: 1 s, kind: " + c.fault + "}\n",
		}.set(t)
		n := few(300)
		slack := 4 * math.Sqrt(2.0/9/float64(n)) // four standard errors
		first, without := map[int32]int{}, 0
		for i := range n {
			first[int32(s.controls(i))]++
			s.watch(i, func(w *world, e *sim.Event) {
				if e.Kind == evFault && w.cluster.control.active < 0 {
					without++
				}
			})
		}
		if len(first) != 3 {
			t.Errorf("%s controllers: active at first were %v, want three", c.controllers, first)
		}
		for node, times := range first { // each by itself
			within(t, fmt.Sprintf("share of replications with node %d active", node), float64(times)/float64(n), 1.0/3-slack, 1.0/3+slack)
		}
		within(t, "share of faults that hit the active one", float64(without)/float64(n), 1.0/3-slack, 1.0/3+slack)
	}
}
