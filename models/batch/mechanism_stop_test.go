package batch

import (
	"fmt"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/sim"
)

// closes plays a group of three members of which the first closes at 5 s.
func closes(t *testing.T, protocol, client, config, commit, back string) *stage {
	t.Helper()
	return act{
		topics:    three,
		duration:  "30 s",
		producers: "  - {name: p, topic: events, rate: 600/s, keys: {count: 100}, record_size: 100 B, client: java, config: {acks: all}}\n",
		consumers: "  - {group: g, topics: [events], members: 3, protocol: " + protocol + ", commit: " + commit +
			", processing: {time: 0.5 ms}, client: " + client + ", config: {" + config + "}}\n",
		faults: "  - {at: 5 s, kind: consumer_stop, target: member 1 of g" + back + "}\n",
	}.set(t)
}

// TestStopRebalancesAtOnce: a member that is closed says so (LeaveGroup), and the
// coordinator begins to rebalance then, 45 s before a session would have ended. Its
// partitions wait for the next heartbeat of the others (3 s at most, in phase) and the
// join. It has committed what it processed, so its heirs read nothing twice and skip
// nothing, however it commits otherwise. (The others of an eager group give up what
// they have too, and kgo's does so while the application works: what they have in hand
// is read twice, kafka.md C.3. Java's gives up between two polls.)
func TestStopRebalancesAtOnce(t *testing.T) {
	for _, c := range []struct {
		protocol, client, commit string
		inHand                   float64
	}{
		{"eager", "java", "after_processing", 0},
		{"cooperative", "java", "before_processing", 0},
		{"eager", "franz-go", "after_each_poll", 20},
		{"cooperative", "franz-go", "after_each_poll", 0},
		{"cooperative", "franz-go", "after_processing", 0},
		{"cooperative", "franz-go", "before_processing", 0},
	}[:effort.Choose(3, 6, 6)] {
		s := closes(t, c.protocol, c.client, "session.timeout.ms: 45000", c.commit, "")
		for i := range few(3) {
			var gone, left sim.Time
			o := s.watch(i, func(w *world, e *sim.Event) {
				if gone == 0 && e.At > at(5*time.Second) && w.cluster.consumers.groups[0].machine.State() != groups.GroupStable {
					gone = e.At
				}
				if left == 0 && e.At > at(5*time.Second) && w.cluster.consumers.members[0].down {
					left = e.At
				}
			})
			name := fmt.Sprintf("%s %s %s: ", c.protocol, c.client, c.commit)
			// The poll in hand has some records of 0.5 ms, then a commit and a round trip.
			within(t, name+"seconds until the coordinator rebalances", since(gone).Seconds(), 5, 5.1)
			within(t, name+"seconds until the process ends", since(left).Seconds(), 5, 5.1)
			within(t, name+"rebalance.pause", o.value("rebalance.pause"), 0, 4)
			within(t, name+"rebalances", o.value("rebalances"), 1, 2)
			within(t, name+"records read twice", o.value("records.duplicated.consumed"), 0, c.inHand)
			if n := o.value("records.lost.skipped") + o.value("records.in_flight_at_end"); n != 0 {
				t.Errorf("%sreplication %d: %g records are not processed", name, i, n)
			}
		}
	}
}

// TestStopOfStaticMember: a member with a group.instance.id does not leave the group
// when it is closed (KIP-345). Away for less than its session it finds its place and
// nobody rebalances; its partitions wait for it.
func TestStopOfStaticMember(t *testing.T) {
	for _, client := range []string{"java", "franz-go"} {
		s := closes(t, "cooperative", client, "session.timeout.ms: 45000, group.instance.id: fixed", "after_processing", ", duration: 15 s")
		o := s.run(0)
		if n := o.value("rebalances"); n != 0 {
			t.Errorf("%s: %g rebalances", client, n)
		}
		within(t, client+": rebalance.pause", o.value("rebalance.pause"), 15, 16)
		if n := o.value("records.duplicated.consumed"); n != 0 {
			t.Errorf("%s: %g records are read twice", client, n)
		}
	}
}

// TestStopInTheMiddle: a member that is told to stop while its application is at work
// finishes what it has polled first; if the fault is over by then it starts again all the
// same. At 300 ms a record one is enough for a poll of some ninety, of which some eighty are
// left at 8 s: 240 ms of work.
func TestStopInTheMiddle(t *testing.T) {
	s := act{
		topics:    three,
		duration:  "60 s",
		producers: "  - {name: p, topic: events, rate: 300/s, keys: {count: 100}, record_size: 100 B, client: java, config: {acks: all}}\n",
		consumers: "  - {group: g, topics: [events], members: 1, protocol: cooperative, processing: {time: 3 ms}, client: franz-go, config: {max.poll.records: 1000}}\n",
		faults: `  - {at: 5 s, kind: slow_downstream, target: member 1 of g, factor: 100, duration: 3 s}
  - {at: 8 s, kind: consumer_stop, target: member 1 of g, duration: 100 ms}
`,
	}.set(t)
	for i := range few(5) {
		ended, began := sim.Time(0), sim.Time(0)
		o := s.watch(i, func(w *world, e *sim.Event) {
			m := &w.cluster.consumers.members[0]
			switch {
			case e.At < at(8*time.Second):
			case ended == 0 && m.down:
				ended = e.At
			case ended > 0 && began == 0 && !m.down:
				began = e.At
			}
		})
		if since(ended) < 8100*time.Millisecond {
			t.Errorf("replication %d: it ended at %v, with some eighty records in hand", i, since(ended))
		}
		if began != ended {
			t.Errorf("replication %d: it ended at %v and began at %v", i, since(ended), since(began))
		}
		if n := o.value("records.duplicated.consumed") + o.value("records.lost.skipped") + o.value("records.in_flight_at_end"); n != 0 {
			t.Errorf("replication %d: %g records were read twice, skipped, or not at all", i, n)
		}
	}
}

// TestStopTwice: what is closing already cannot be stopped again.
func TestStopTwice(t *testing.T) {
	s := act{
		topics:    three,
		duration:  "20 s",
		producers: "  - {name: p, topic: events, rate: 300/s, record_size: 100 B, client: java, config: {acks: all}}\n",
		consumers: members("2", "cooperative", "java", ""),
		faults: `  - {at: 5 s, kind: consumer_stop, target: member 1 of g}
  - {at: 6 s, kind: consumer_stop, target: member 1 of g, duration: 1 s}
`,
	}.set(t)
	o := s.run(0)
	if len(o.rep.Warnings) != 1 {
		t.Errorf("warnings: %q", o.rep.Warnings)
	}
}

// TestGenerationIsStoredAtOnce: a generation's record wakes the followers of the
// offsets topic as any other append does (kafka.md A.2), without traffic too: it is
// committed after some round trips and not when their fetches time out, which would
// also give all groups' heartbeats the phase of those.
func TestGenerationIsStoredAtOnce(t *testing.T) {
	s := act{
		topics:    three,
		duration:  "5 s",
		producers: "  - {name: p, topic: events, rate: 1/s, record_size: 100 B, client: java, config: {acks: all}}\n",
		consumers: members("2", "eager", "franz-go", ""),
	}.set(t)
	for i := range few(5) {
		var complete, stable sim.Time
		s.watch(i, func(w *world, e *sim.Event) {
			switch w.cluster.consumers.groups[0].machine.State() { //nolint:exhaustive // the others come before
			case groups.GroupCompletingRebalance:
				complete = e.At
			case groups.GroupStable:
				if stable == 0 {
					stable = e.At
				}
			}
		})
		within(t, "seconds from the assignment to the stable group", stable.Sub(complete).Seconds(), 0, 0.02)
	}
}

// TestStopWithoutController: nobody grants a controlled shutdown while there is no
// controller. The broker waits for 5 minutes, serving, and exits all the same
// (KafkaBroker.shutdown); 2 s are for the signal's way.
func TestStopWithoutController(t *testing.T) {
	s := act{
		duration:  "310 s",
		producers: "  - {name: p, topic: events, rate: 1/s, record_size: 100 B, client: java, config: {acks: 1}}\n",
		faults:    "  - {at: 3 s, kind: controller_crash, target: controller 101}\n  - {at: 5 s, kind: broker_stop, target: broker 1}\n",
	}.set(t)
	exited := sim.Time(0)
	s.watch(0, func(w *world, e *sim.Event) {
		if exited == 0 && !w.net.processes[0].up {
			exited = e.At
		}
	})
	within(t, "seconds until the broker exits", (since(exited) - 5*time.Second).Seconds(), 300, 302)
}

// TestBrokerGivesUpToRegister: a broker that comes back while there is no controller asks
// for its registration for initial.broker.registration.timeout.ms, 60 s unless it is set,
// and then exits for good, though a controller is back later. In combined mode its
// controller goes with it: of three nodes that were lost the first to come back waits
// alone, and has gone again when the second comes; no majority is ever back.
func TestBrokerGivesUpToRegister(t *testing.T) {
	const load = "  - {name: p, topic: events, rate: 1/s, record_size: 100 B, client: java, config: {acks: 1}}\n"
	hardware := "hardware: {profile: container, clean_load: 3 s, clean_load_p99: 3 s}"
	// The first registration is asked for after 2 s of a start.
	for setting, limit := range map[string]float64{"": 62, ", config: {initial.broker.registration.timeout.ms: 20000}": 22} {
		s := act{
			cluster: `kafka: "4.3", brokers: 3, controllers: 1, ` + hardware + setting, duration: "120 s", producers: load,
			faults: "  - {at: 3 s, kind: controller_crash, target: controller 101, duration: 80 s}\n" +
				"  - {at: 4 s, kind: broker_crash, target: broker 1, duration: 6 s}\n" +
				"  - {at: 50 s, kind: broker_crash, target: broker 2, duration: 30 s}\n",
		}.set(t)
		exited := sim.Time(0)
		s.watch(0, func(w *world, e *sim.Event) {
			if exited == 0 && e.At > at(11*time.Second) && !w.net.processes[0].up {
				exited = e.At
			}
		})
		w := &s.runner.world
		// Broker 2 waits for the controller and then for the session that this one gives to
		// whom it finds unfenced: 14 s from its first request.
		within(t, "seconds until broker 1 exits", (since(exited) - 10*time.Second).Seconds(), limit, limit+0.1)
		if w.net.processes[0].up || len(w.warnings) != 1 {
			t.Errorf("broker 1 is up: %v; warnings: %q", w.net.processes[0].up, w.warnings)
		}
		if w.net.brokers[1].life != lifeRunning {
			t.Error("broker 2 was back 3 s before the controller, and does not serve")
		}
	}
	s := act{
		cluster: `kafka: "4.3", brokers: 3, controllers: 0, ` + hardware, duration: "150 s", producers: load,
		faults: "  - {at: 3 s, kind: broker_crash, target: broker 1}\n" +
			"  - {at: 3 s, kind: broker_crash, target: broker 2, duration: 10 s}\n" +
			"  - {at: 3 s, kind: broker_crash, target: broker 3, duration: 80 s}\n",
	}.set(t)
	s.watch(0, func(w *world, e *sim.Event) {
		if e.At > at(4*time.Second) && w.cluster.control.active >= 0 {
			t.Fatalf("%s: node %d is the active controller", since(e.At), w.cluster.control.active+1)
		}
	})
}

// TestRestartTakesItsStartup: a member whose process is started again at 8 s joins when it has started, 4 s later.
func TestRestartTakesItsStartup(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"consumer_crash", "consumer_stop"} {
		s := act{
			topics:    three,
			duration:  "15 s",
			producers: "  - {name: p, topic: events, rate: 10/s, record_size: 100 B}\n",
			consumers: "  - {group: g, topics: [events], members: 2, startup: 4 s, processing: {time: 0.5 ms}}\n",
			faults:    "  - {at: 5 s, kind: " + kind + ", target: member 1 of g, duration: 3 s}\n",
		}.set(t)
		var back sim.Time
		s.watch(0, func(w *world, e *sim.Event) {
			if back == 0 && e.At > at(7*time.Second) && !w.cluster.consumers.members[0].down {
				back = e.At
			}
		})
		if since(back) != 12*time.Second {
			t.Errorf("%s: the member runs again at %v, want 12 s", kind, since(back))
		}
	}
}

// TestDeployOfMembers: each closes, stays away, starts and has joined before the next one closes; with all members as
// the target of a stop all are away at once.
func TestDeployOfMembers(t *testing.T) {
	effort.Slow(t)
	for _, c := range []struct {
		faults string
		most   int // away at a time
		over   [2]float64
	}{
		// Three times: 1 s away, 2 s to start, 3 s at most until the others rejoin, 4 s of pause.
		{"{at: 5 s, kind: rolling_restart, target: members of g, duration: 1 s, pause: 4 s}", 1, [2]float64{3*7 - 4, 3*10 - 4}},
		{"{at: 5 s, kind: consumer_stop, target: members of g, duration: 1 s}", 3, [2]float64{3, 3.2}},
	} {
		s := act{
			topics: three, duration: "60 s", faults: "  - " + c.faults + "\n",
			producers: "  - {name: p, topic: events, rate: 600/s, keys: {count: 100}, record_size: 100 B, client: java, config: {acks: all}}\n",
			consumers: "  - {group: g, topics: [events], members: 3, startup: 2 s, protocol: cooperative, processing: {time: 0.5 ms}}\n",
		}.set(t)
		most, ends := 0, [3]int{}
		var last sim.Time
		var was [3]bool
		o := s.watch(0, func(w *world, e *sim.Event) {
			down := 0
			for i := range w.cluster.consumers.members {
				if now := w.cluster.consumers.members[i].down; now != was[i] && e.At > at(5*time.Second) {
					was[i], last = now, e.At
					if now {
						ends[i]++
					}
				}
				if was[i] {
					down++
				}
			}
			most = max(most, down)
		})
		if most != c.most || ends != [3]int{1, 1, 1} {
			t.Errorf("%s: up to %d members are away at a time, want %d; they ended %v times, want once each", c.faults, most, c.most, ends)
		}
		within(t, c.faults+": seconds until the last one is back", since(last).Seconds()-5, c.over[0], c.over[1])
		if read, all := o.value("records.delivered"), o.value("records.generated"); read != all {
			t.Errorf("%s: %v of %v records were delivered", c.faults, read, all)
		}
	}
}
