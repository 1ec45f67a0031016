package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// twoDeadBrokersScenario has one consumer that reads from broker 1, while brokers 2 and 3 are
// killed permanently at 5 s. In two out of three runs, one of the dead brokers is the group's
// coordinator.
func twoDeadBrokersScenario(client string) testScenario {
	return testScenario{
		duration:      "30 s",
		producersYAML: kgoProducerYAML,
		consumersYAML: "  - {group: g, topics: [events], members: 1, protocol: cooperative, client: " + client +
			", processing: {time: 0.1 ms}}\n",
		faultsYAML: "  - {at: 5 s, kind: broker_crash, target: broker 2}\n  - {at: 5 s, kind: broker_crash, " +
			"target: broker 3}\n",
	}
}

// TestKgoLosesPartitionsWhenLookupHitsTwoDeadBrokers kills a consumer's coordinator. franz-go looks
// up the coordinator before each heartbeat attempt, about 4 times in the 9 s until the dead brokers
// are fenced. If a lookup hits two dead brokers in a row, the healthy consumer gives up its
// partitions and rejoins. With two of three brokers dead, that happens in one lookup out of three.
// The Java client keeps searching instead.
func TestKgoLosesPartitionsWhenLookupHitsTwoDeadBrokers(t *testing.T) {
	n := 30
	for _, client := range []string{"franz-go", "java"} {
		s := twoDeadBrokersScenario(client).newRunner(t)
		coordinatorDeaths := 0
		lostAssignments := 0
		for i := range n {
			died := false
			var lostAt, regainedAt sim.Time // when the consumer lost its partition, and when it regained it
			o := s.runWithHooks(i, func(w *world, e *sim.Event) {
				if e.Kind == evFaultStart && w.cluster.consumers.groups[0].coordinator > 0 {
					died = true
				}
			}, func(w *world, e *sim.Event) {
				if e.At < simTime(5*time.Second) {
					return
				}
				switch owns := len(w.cluster.consumers.members[0].ownedPartitions) > 0; {
				case !owns && lostAt == 0:
					lostAt = e.At
				case owns && lostAt > 0 && regainedAt == 0:
					regainedAt = e.At
				}
			})
			rebalances := o.metricValue("rebalances")
			if died {
				coordinatorDeaths++
			}
			if (rebalances > 0) != (lostAt > 0) {
				t.Errorf("%s, replication %d: %g rebalances, and partitions given up at %v",
					client, i, rebalances, lostAt)
			}
			if lostAt == 0 {
				continue
			}
			lostAssignments++
			if !died {
				t.Errorf("%s, replication %d: the coordinator lives, and the member gave its partitions up", client, i)
			}
			// Bound the time at which the consumer gives up its partitions. Its first heartbeat
			// attempt fails on the closed connection, and the second is rejected. The last attempt
			// that may reach a dead broker comes 3 s (one heartbeat interval) + 1.2 × (0.25 + 0.5 +
			// 1 + 2 + 4) s + 5 s (the backoffs) after the crash.
			assertBetween(t, "seconds from the crash to the loss", scenarioTime(lostAt).Seconds()-5, 0.5, 18.5)
			// Expect at least 7 s until the next assignment, because there is no new coordinator
			// until the dead broker is fenced.
			assertBetween(t, "seconds from the crash to the next assignment", scenarioTime(regainedAt).Seconds()-5, 7,
				25)
		}
		t.Logf("%s: %d of %d coordinators died, %d members lost their partitions",
			client, coordinatorDeaths, n, lostAssignments)
		switch {
		case client == "java" && lostAssignments > 0:
			t.Errorf("%d Java members gave their partitions up", lostAssignments)
		case client == "franz-go" && 2*lostAssignments < coordinatorDeaths:
			// Require at least half of the affected consumers to lose their partitions; 1 - (2/3)^4 =
			// 80 % is expected.
			t.Errorf("%d of %d members gave their partitions up whose coordinator died",
				lostAssignments, coordinatorDeaths)
		}
	}
}

// TestKgoCoordinatorLookupWithLiveAndDeadBrokers checks the result of one franz-go coordinator lookup for each
// combination of live and dead brokers that it may query (retryable.Request). Only broker 1 is
// alive.
func TestKgoCoordinatorLookupWithLiveAndDeadBrokers(t *testing.T) {
	done := false
	twoDeadBrokersScenario("franz-go").newRunner(t).runWithHook(0, func(w *world, e *sim.Event) {
		if done || e.At < simTime(6*time.Second) {
			return
		}
		done = true
		m := &w.cluster.consumers.members[0]
		for _, c := range []struct {
			name          string
			order         []nodeID // order in which brokers are queried, last element first
			hasDeadConn   bool     // whether the first queried broker's connection has closed without franz-go noticing
			stale, gaveUp bool
		}{
			{"a live broker", []nodeID{1, 0}, false, false, false},
			{"a dead one, then a live one", []nodeID{0, 1}, false, true, false},
			{"two dead ones", []nodeID{0, 2, 1}, false, true, true},
			{"a connection that has ended", []nodeID{2, 1}, true, false, false},
		} {
			m.kgo.brokersLeftInCycle = append([]nodeID(nil), c.order...)
			for b := range m.kgo.conns {
				m.kgo.conns[b].incarnation = notConnected
			}
			if c.hasDeadConn {
				m.kgo.conns[1].incarnation = w.net.processes[1].incarnation
				m.kgo.conns[1].lastUsedAt = e.At
			}
			found, stale, gaveUp := w.clients.lookUpCoordinator(e.At, 0)
			if stale != c.stale || gaveUp != c.gaveUp || (found >= 0) == (c.gaveUp || c.hasDeadConn) {
				t.Errorf("%s: coordinator %d, late %v, over %v", c.name, found, stale, gaveUp)
			}
		}
	})
	if !done {
		t.Error("nothing was looked up")
	}
}

// TestKgoMetadataRequestToDeadBrokerAddsBackoff kills a franz-go producer's leader. The producer
// requests metadata at once and, limited by metadata_min_age, again after 5 and 10 s, when there is
// a new leader. Each request goes to a random broker. One in three is dead, which delays everything
// that follows by a backoff of 0.25 s ± 20 %.
func TestKgoMetadataRequestToDeadBrokerAddsBackoff(t *testing.T) {
	s := testScenario{
		duration: "30 s", producersYAML: kgoProducerYAML,
		faultsYAML: "  - {at: 5 s, kind: broker_crash, target: broker 1}\n",
	}.newRunner(t)
	n := 60
	var lost [4]int
	for i := range n {
		stall := s.run(i).metricValue("produce.stall")
		if stall > 11 { // Skip runs in which the new leader was elected only after the third metadata request.
			continue
		}
		k := min(3, int((stall-9.9)/0.25))
		assertBetween(t, "longest stall in seconds", stall, 10+0.2*float64(k), 10.1+0.3*float64(k))
		lost[k]++
	}
	t.Logf("metadata requests lost to the dead broker: %v", lost)
	// Out of 27 runs, 8, 12, 6 and 1 are expected to send 0, 1, 2 and 3 metadata requests to the
	// dead broker.
	if lost[0] < n/8 || lost[1] < n/5 || lost[2] < n/20 {
		t.Errorf("of %d producers %v lost 0, 1, 2 and 3 metadata requests to the dead broker", n, lost)
	}
}
