package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// twoDead is a group of one member that reads from broker 1, while brokers 2 and 3 are
// killed at 5 s and stay away: the group's coordinator is on one of these in two of three
// replications.
func twoDead(client string) act {
	return act{
		duration:  "30 s",
		producers: kgoWriter,
		consumers: "  - {group: g, topics: [events], members: 1, protocol: cooperative, client: " + client + ", processing: {time: 0.1 ms}}\n",
		faults:    "  - {at: 5 s, kind: broker_crash, target: broker 2}\n  - {at: 5 s, kind: broker_crash, target: broker 3}\n",
	}
}

// TestLookUpsThatMeetDeadBrokersCostThePartitions: a kgo member whose coordinator dies
// asks any broker for the next one before each try of its heartbeat, some 4 times in the
// 9 s until the dead ones are fenced. Where two in a row are dead it gives up all that it
// has and joins again: a rebalance, though nothing happened to it. With two of three
// brokers dead that is one look-up in three. The Java client looks until it finds one.
func TestLookUpsThatMeetDeadBrokersCostThePartitions(t *testing.T) {
	n := few(30)
	for _, client := range []string{"franz-go", "java"} {
		s := twoDead(client).set(t)
		hit, broke := 0, 0
		for i := range n {
			died := false
			var gone, back sim.Time // when the member has no partition, and has it again
			o := s.observe(i, func(w *world, e *sim.Event) {
				if e.Kind == evFault && w.cluster.consumers.groups[0].coordinator > 0 {
					died = true
				}
			}, func(w *world, e *sim.Event) {
				if e.At < at(5*time.Second) {
					return
				}
				switch owns := len(w.cluster.consumers.members[0].owned) > 0; {
				case !owns && gone == 0:
					gone = e.At
				case owns && gone > 0 && back == 0:
					back = e.At
				}
			})
			rebalances := o.value("rebalances")
			if died {
				hit++
			}
			if (rebalances > 0) != (gone > 0) {
				t.Errorf("%s, replication %d: %g rebalances, and partitions given up at %v", client, i, rebalances, gone)
			}
			if gone == 0 {
				continue
			}
			broke++
			if !died {
				t.Errorf("%s, replication %d: the coordinator lives, and the member gave its partitions up", client, i)
			}
			// The first try is lost with the connection, the second one refused. The last one that
			// may go to a dead broker comes 3 s (a heartbeat) and 1.2 × (0.25 + 0.5 + 1 + 2 + 4) + 5 s
			// after the crash.
			within(t, "seconds from the crash to the loss", since(gone).Seconds()-5, 0.5, 18.5)
			// No coordinator before a dead broker is fenced.
			within(t, "seconds from the crash to the next assignment", since(back).Seconds()-5, 7, 25)
		}
		t.Logf("%s: %d of %d coordinators died, %d members lost their partitions", client, hit, n, broke)
		switch {
		case client == "java" && broke > 0:
			t.Errorf("%d Java members gave their partitions up", broke)
		case client == "franz-go" && 2*broke < hit: // 1 - (2/3)^4 of them are 80 %
			t.Errorf("%d of %d members gave their partitions up whose coordinator died", broke, hit)
		}
	}
}

// TestLookAround: what one look-up costs a request, by whom it meets (retryable.Request).
// Broker 1 lives.
func TestLookAround(t *testing.T) {
	done := false
	twoDead("franz-go").set(t).watch(0, func(w *world, e *sim.Event) {
		if done || e.At < at(6*time.Second) {
			return
		}
		done = true
		m := &w.cluster.consumers.members[0]
		for _, c := range []struct {
			name       string
			order      []nodeID // the last one is asked first
			unheard    bool     // the connection to the first one has ended, and kgo has not read that
			late, over bool
		}{
			{"a live broker", []nodeID{1, 0}, false, false, false},
			{"a dead one, then a live one", []nodeID{0, 1}, false, true, false},
			{"two dead ones", []nodeID{0, 2, 1}, false, true, true},
			{"a connection that has ended", []nodeID{2, 1}, true, false, false},
		} {
			m.kgo.left = append([]nodeID(nil), c.order...)
			for b := range m.kgo.peers {
				m.kgo.peers[b].inc = notConnected
			}
			if c.unheard {
				m.kgo.peers[1].inc, m.kgo.peers[1].used = w.net.processes[1].inc, e.At
			}
			found, late, over := w.clients.lookAround(e.At, 0)
			if late != c.late || over != c.over || (found >= 0) == (c.over || c.unheard) {
				t.Errorf("%s: coordinator %d, late %v, over %v", c.name, found, late, over)
			}
		}
	})
	if !done {
		t.Error("nothing was looked up")
	}
}

// TestMetadataAskedOfADeadBrokerCostsABackOff: the leader of a kgo producer dies. It asks for
// metadata at once and, as that is how old it must be, 5 and 10 s later, when there is
// another leader; each time any broker that it knows. One in three is dead, and costs it
// 0.25 s ± 20 % before it asks the next one, by which all that follows is later.
func TestMetadataAskedOfADeadBrokerCostsABackOff(t *testing.T) {
	s := act{
		duration: "30 s", producers: kgoWriter,
		faults: "  - {at: 5 s, kind: broker_crash, target: broker 1}\n",
	}.set(t)
	n := few(60)
	var lost [4]int
	for i := range n {
		stall := s.run(i).value("produce.stall")
		if stall > 11 { // elected after the third look
			continue
		}
		k := min(3, int((stall-9.9)/0.25))
		within(t, "longest stall in seconds", stall, 10+0.2*float64(k), 10.1+0.3*float64(k))
		lost[k]++
	}
	t.Logf("metadata requests lost to the dead broker: %v", lost)
	// 8, 12, 6 and 1 of 27.
	if lost[0] < n/8 || lost[1] < n/5 || lost[2] < n/20 {
		t.Errorf("of %d producers %v lost 0, 1, 2 and 3 metadata requests to the dead broker", n, lost)
	}
}
