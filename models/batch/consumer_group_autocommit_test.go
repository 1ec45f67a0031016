package batch

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// kgoAutoCommitScenario returns a scenario in which brokers crash while one franz-go consumer
// auto-commits at the given interval, in ms. The session timeout is longer than the outage.
// Otherwise the consumer's heartbeat would fail first, and its pending commits would be discarded.
func kgoAutoCommitScenario(interval, crash string) testScenario {
	return testScenario{
		duration: "40 s", topicsYAML: defaultTopic,
		producersYAML: "  - {name: p, topic: events, rate: 100/s, arrivals: even, record_size: 100 B, " +
			"client: franz-go, config: {acks: all}}\n",
		consumersYAML: "  - {group: g, topics: [events], members: 1, protocol: eager, client: franz-go, " +
			"commit: after_processing, processing: {time: 0.1 ms},\n" +
			"     config: {auto.offset.reset: earliest, session.timeout.ms: 45000, auto.commit.interval.ms: " +
			interval + "}}\n",
		faultsYAML: "  - {at: 12 s, kind: broker_crash, " + crash + "}\n",
	}
}

// TestKgoAutoCommitRetriesWhileCoordinatorIsDown reproduces what franz-go logged when the group
// coordinator died. One automatic commit is retried with backoffs of 0.25, 0.5, 1, 2, 4 and 5 s ±
// 20 %, and later commits queue behind it. An attempt after the election may still fail, because it
// uses a coordinator looked up before the backoff.
func TestKgoAutoCommitRetriesWhileCoordinatorIsDown(t *testing.T) {
	s := kgoAutoCommitScenario("5000", "target: broker 1").newRunner(t)
	coordinatorCrashes := 0
	succeededFirstTry := 0
	succeededLater := 0
	queues := 0
	for i := range 60 {
		var elected sim.Time
		coordinator := int32(-1)
		waited := false
		finished := false
		tries := 0
		after := 0
		s.runWithHook(i, func(w *world, e *sim.Event) {
			m := &w.cluster.consumers.members[0]
			g := &w.cluster.consumers.groups[0]
			c := &m.autoCommit
			switch {
			case e.At < simTime(12*time.Second):
				coordinator = int32(g.coordinator)
			case coordinator != 0 || finished:
			case len(c.positions) == 0 || c.attempts < tries:
				finished = tries > 1 // The retried commit is over once it is answered or the queued commit has started.
			default:
				if elected == 0 && g.coordinator > 0 && m.coordinator > 0 {
					elected = e.At
				}
				if c.attempts > tries && elected > 0 {
					after++
				}
				tries = c.attempts
				waited = waited || len(c.queuedPositions) > 0
			}
		})
		if coordinator != 0 || !finished || elected == 0 {
			continue
		}
		coordinatorCrashes++
		if waited {
			queues++
		}
		if after > 1 {
			succeededLater++
		} else {
			succeededFirstTry++
		}
		assertBetween(t, "tries of a commit", float64(tries), 4, 8)
	}
	if coordinatorCrashes < 10 || succeededLater < 2 || succeededFirstTry < 5 || queues < coordinatorCrashes/2 {
		t.Errorf("of %d coordinators that died %d were found by the first try after the election and %d by a later "+
			"one, and %d commits had others behind them: too few to show anything",
			coordinatorCrashes, succeededFirstTry, succeededLater, queues)
	}
}

// TestAutoCommitsNeverMoveOffsetBackward checks that a commit never overtakes an earlier one during
// broker crashes, so a partition's committed offset does not decrease while one consumer owns it.
func TestAutoCommitsNeverMoveOffsetBackward(t *testing.T) {
	s := kgoAutoCommitScenario("1000", "target: each, duration: 3 s").newRunner(t)
	for i := range 10 {
		known := int64(-1)
		s.runWithHook(i, func(w *world, _ *sim.Event) {
			now := int64(w.cluster.consumers.groups[0].committedOffsets[0])
			if now < known {
				t.Fatalf("replication %d: committed went from %d back to %d", i, known, now)
			}
			known = now
		})
	}
}

// TestJavaAutoCommitsAlignAfterRebalance checks that a rebalance restarts every consumer's commit
// interval, so a consumer that rejoins commits within two empty polls of the others.
func TestJavaAutoCommitsAlignAfterRebalance(t *testing.T) {
	s := testScenario{
		duration:      "40 s",
		topicsYAML:    "  - {name: events, partitions: 6, replication_factor: 3}\n",
		producersYAML: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B}\n",
		consumersYAML: "  - {group: g, topics: [events], members: 3, protocol: eager, processing: {time: 0.1 ms}}\n",
		faultsYAML:    "  - {at: 12 s, kind: consumer_stop, target: member 3 of g, duration: 8.7 s}\n",
	}.newRunner(t)
	for i := range 10 {
		for _, when := range []sim.Time{simTime(11 * time.Second), simTime(39 * time.Second)} {
			var due []sim.Time
			s.runWithHook(i, func(w *world, e *sim.Event) {
				for k := len(due); e.At > when && k < 3; k++ {
					due = append(due, w.cluster.consumers.members[k].autoCommitDueAt())
				}
			})
			// Compare modulo the interval, because one consumer may have just committed while
			// another is about to.
			apart := math.Remainder(slices.Max(due).Sub(slices.Min(due)).Seconds(), 5)
			if !(math.Abs(apart) <= 2*javaPollTimeout.Seconds()) {
				t.Errorf("run %d at %v: the next commits are due at %v", i, when, due)
			}
		}
	}
}

// TestJavaRetriesAutoCommitRightAfterOutage checks that a commit that fails, or becomes due without
// a coordinator, is sent when the outage ends rather than a full interval later.
func TestJavaRetriesAutoCommitRightAfterOutage(t *testing.T) {
	const (
		interval = 30 * time.Second
		// upper bound on the outage: the 12 s fault, a TCP retransmission and a coordinator lookup
		outage = 20 * time.Second
	)
	for name, fault := range map[string]string{
		"a broker dies":      "kind: broker_crash, target: broker 2",
		"replication stalls": "kind: partition, between: [[broker 2], [broker 1, broker 3]], duration: 12 s",
	} {
		t.Run(name, func(t *testing.T) {
			s := testScenario{
				duration:      "100 s",
				producersYAML: "  - {name: p, topic: events, rate: 5/s, record_size: 100 B}\n",
				consumersYAML: "  - {group: g, topics: [events], members: 1, processing: {time: 0.1 ms}, " +
					"config: {auto.commit.interval.ms: 30000}}\n",
				faultsYAML: "  - {at: 35 s, " + fault + "}\n",
			}.newRunner(t)
			var longest time.Duration
			for i := range 12 {
				var offset kafka.Offset
				var since sim.Time
				s.runWithHook(i, func(w *world, e *sim.Event) {
					if now := w.cluster.consumers.groups[0].committedOffsets[0]; now > offset {
						if offset > 0 {
							longest = max(longest, e.At.Sub(since))
						}
						offset = now
						since = e.At
					}
				})
			}
			if longest < interval+5*time.Second || longest > interval+outage {
				t.Errorf("the committed offset stood still for %v at most, want the interval and most of the outage",
					longest)
			}
		})
	}
}
