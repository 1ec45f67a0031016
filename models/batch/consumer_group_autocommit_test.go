package batch

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// committing is a lone member that commits by kgo's timer, in ms, while brokers crash. Its
// session is longer than any of that takes: else its heartbeat is given up first, and with
// it all that the member has to commit.
func committing(interval, crash string) act {
	return act{
		duration: "40 s", topics: events,
		producers: "  - {name: p, topic: events, rate: 100/s, arrivals: even, record_size: 100 B, client: franz-go, config: {acks: all}}\n",
		consumers: "  - {group: g, topics: [events], members: 1, protocol: eager, client: franz-go, commit: after_processing, processing: {time: 0.1 ms},\n" +
			"     config: {auto.offset.reset: earliest, session.timeout.ms: 45000, auto.commit.interval.ms: " + interval + "}}\n",
		faults: "  - {at: 12 s, kind: broker_crash, " + crash + "}\n",
	}
}

// TestAutoCommitWhileTheCoordinatorIsAway plays what kgo's log showed where the broker
// that coordinates the group died: one automatic commit is tried again and again, with
// back-offs of 0.25, 0.5, 1, 2, 4 and 5 s ± 20 %, those of later ticks wait for it, and a
// try after the election may be wasted, because its coordinator was looked up before
// the back-off.
func TestAutoCommitWhileTheCoordinatorIsAway(t *testing.T) {
	if testing.Short() {
		t.Skip("it takes dozens of runs to meet all cases")
	}
	s := committing("5000", "target: broker 1").set(t)
	away, atOnce, wasted, queues := 0, 0, 0, 0
	for i := range 60 {
		var elected sim.Time
		coordinator, waited, over, tries, after := int32(-1), false, false, 0, 0
		s.watch(i, func(w *world, e *sim.Event) {
			m, g := &w.cluster.consumers.members[0], &w.cluster.consumers.groups[0]
			c := &m.auto
			switch {
			case e.At < at(12*time.Second):
				coordinator = int32(g.coordinator)
			case coordinator != 0 || over:
			case len(c.parts) == 0 || c.tries < tries:
				over = tries > 1 // it is answered, or the one that waited has begun
			default:
				if elected == 0 && g.coordinator > 0 && m.coordinator > 0 {
					elected = e.At
				}
				if c.tries > tries && elected > 0 {
					after++
				}
				tries, waited = c.tries, waited || len(c.next) > 0
			}
		})
		if coordinator != 0 || !over || elected == 0 {
			continue
		}
		away++
		if waited {
			queues++
		}
		if after > 1 {
			wasted++
		} else {
			atOnce++
		}
		within(t, "tries of a commit", float64(tries), 4, 8)
	}
	if away < 10 || wasted < 2 || atOnce < 5 || queues < away/2 {
		t.Errorf("of %d coordinators that died %d were found by the first try after the election and %d by a later one, and %d commits had others behind them: too few to show anything",
			away, atOnce, wasted, queues)
	}
}

// TestAutoCommitsComeOneAfterTheOther: whatever breaks, a commit never overtakes an
// earlier one, so that what the group knows of a partition does not go back while one
// member owns it.
func TestAutoCommitsComeOneAfterTheOther(t *testing.T) {
	s := committing("1000", "target: each, duration: 3 s").set(t)
	for i := range few(10) {
		known := int64(-1)
		s.watch(i, func(w *world, _ *sim.Event) {
			now := int64(w.cluster.consumers.groups[0].committed[0])
			if now < known {
				t.Fatalf("replication %d: committed went from %d back to %d", i, known, now)
			}
			known = now
		})
	}
}

// TestJavaMembersCommitTogether: a rebalance begins everybody's interval anew, so that one who
// comes later commits with the others, before and after, an empty poll or two apart at most.
func TestJavaMembersCommitTogether(t *testing.T) {
	s := act{
		duration:  "40 s",
		topics:    "  - {name: events, partitions: 6, replication_factor: 3}\n",
		producers: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B}\n",
		consumers: "  - {group: g, topics: [events], members: 3, protocol: eager, processing: {time: 0.1 ms}}\n",
		faults:    "  - {at: 12 s, kind: consumer_stop, target: member 3 of g, duration: 8.7 s}\n",
	}.set(t)
	for i := range few(10) {
		for _, when := range []sim.Time{at(11 * time.Second), at(39 * time.Second)} {
			var due []sim.Time
			s.watch(i, func(w *world, e *sim.Event) {
				for k := len(due); e.At > when && k < 3; k++ {
					due = append(due, w.cluster.consumers.members[k].commitDue())
				}
			})
			// One may just have committed, and another be about to.
			if apart := math.Remainder(slices.Max(due).Sub(slices.Min(due)).Seconds(), 5); math.Abs(apart) > 2*emptyPoll.Seconds() {
				t.Errorf("run %d at %v: the next commits are due at %v", i, when, due)
			}
		}
	}
}

// TestJavaCommitsAsSoonAsItCan: a commit that fails, or falls due without a coordinator, is made up for
// when the outage is over, and not an interval later.
func TestJavaCommitsAsSoonAsItCan(t *testing.T) {
	const (
		interval = 30 * time.Second
		outage   = 20 * time.Second // at most: 12 s, TCP's next attempt, and the look for a coordinator
	)
	for name, fault := range map[string]string{
		"a broker dies":      "kind: broker_crash, target: broker 2",
		"replication stalls": "kind: partition, between: [[broker 2], [broker 1, broker 3]], duration: 12 s",
	} {
		t.Run(name, func(t *testing.T) {
			s := act{
				duration:  "100 s",
				producers: "  - {name: p, topic: events, rate: 5/s, record_size: 100 B}\n",
				consumers: "  - {group: g, topics: [events], members: 1, processing: {time: 0.1 ms}, config: {auto.commit.interval.ms: 30000}}\n",
				faults:    "  - {at: 35 s, " + fault + "}\n",
			}.set(t)
			var longest time.Duration
			for i := range 12 {
				var offset kafka.Offset
				var since sim.Time
				s.watch(i, func(w *world, e *sim.Event) {
					if now := w.cluster.consumers.groups[0].committed[0]; now > offset {
						if offset > 0 {
							longest = max(longest, e.At.Sub(since))
						}
						offset, since = now, e.At
					}
				})
			}
			if longest < interval+5*time.Second || longest > interval+outage {
				t.Errorf("the committed offset stood still for %v at most, want the interval and most of the outage", longest)
			}
		})
	}
}
