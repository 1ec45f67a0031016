package sim

import (
	"container/heap"
	"fmt"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim/rng"
)

// An eventSet is a priority queue of events. The benchmarks run each model on three implementations
// in one run, because machine speed varies: compare ratios, never times from different runs.
//
//   - engine: this package.
//   - bareheap: a 4-ary heap of 16-byte keys, without payload, clock, checks, counter or
//     fingerprint.
//   - containerheap: container/heap with pointers to events.
type eventSet interface {
	Schedule(at Time, kind Kind, entity Entity, arg int64)
	Next() (Event, bool)
}

// runOnEachEventSet runs the benchmark on each eventSet implementation.
func runOnEachEventSet(b *testing.B, run func(b *testing.B, q eventSet)) {
	b.Helper()
	for _, c := range []struct {
		name        string
		newEventSet func() eventSet
	}{
		{"engine", func() eventSet { return new(Engine) }},
		{"bareheap", func() eventSet { return new(bareHeap) }},
		{"containerheap", func() eventSet { return new(containerHeap) }},
	} {
		b.Run(c.name, func(b *testing.B) {
			b.ReportAllocs()
			run(b, c.newEventSet())
		})
	}
}

type bareHeap struct {
	keys         []eventKey
	nextSequence uint64
}

func (h *bareHeap) Schedule(at Time, _ Kind, entity Entity, _ int64) {
	x := eventKey{uint64(at), h.nextSequence<<slotBits | uint64(entity)}
	h.nextSequence++
	h.keys = append(h.keys, x)
	hole := len(h.keys) - 1
	for hole > 0 && firesBefore(x, h.keys[(hole-1)/4]) != 0 {
		h.keys[hole] = h.keys[(hole-1)/4]
		hole = (hole - 1) / 4
	}
	h.keys[hole] = x
}

func (h *bareHeap) Next() (Event, bool) {
	top := h.keys[0]
	last := len(h.keys) - 1
	x, keys := h.keys[last], h.keys[:last]
	h.keys = keys
	hole := 0
	for first := 1; first < last; first = 4*hole + 1 {
		best := first
		if first+4 <= last {
			c := (*[4]eventKey)(keys[first:])
			left, right := firesBefore(c[1], c[0]), 2+firesBefore(c[3], c[2])
			best += int(left ^ (left^right)&-firesBefore(c[right&3], c[left&3]))
		} else {
			for i := first + 1; i < last; i++ {
				if firesBefore(keys[i], keys[best]) != 0 {
					best = i
				}
			}
		}
		if firesBefore(x, keys[best]) != 0 {
			break
		}
		keys[hole] = keys[best]
		hole = best
	}
	if last > 0 {
		keys[hole] = x
	}
	return Event{At: Time(top.at), Entity: Entity(top.slot())}, true
}

type pointerItem struct {
	Event
	sequence uint64
}

type pointerItems []*pointerItem

func (p pointerItems) Len() int      { return len(p) }
func (p pointerItems) Swap(i, j int) { p[i], p[j] = p[j], p[i] }
func (p *pointerItems) Push(x any)   { *p = append(*p, x.(*pointerItem)) }

func (p pointerItems) Less(i, j int) bool {
	if p[i].At != p[j].At {
		return p[i].At < p[j].At
	}
	return p[i].sequence < p[j].sequence
}

func (p *pointerItems) Pop() any {
	last := len(*p) - 1
	x := (*p)[last]
	*p = (*p)[:last]
	return x
}

type containerHeap struct {
	items        pointerItems
	nextSequence uint64
}

func (h *containerHeap) Schedule(at Time, kind Kind, entity Entity, arg int64) {
	heap.Push(&h.items, &pointerItem{Event{at, kind, entity, arg}, h.nextSequence})
	h.nextSequence++
}

func (h *containerHeap) Next() (Event, bool) { return heap.Pop(&h.items).(*pointerItem).Event, true }

// pregenerateGaps draws 2¹⁶ inter-event times in advance, so that a benchmark measures the event
// set and not the random number generator.
func pregenerateGaps(draw func(s *rng.Stream) time.Duration) []time.Duration {
	s := rng.New(1, "benchmark", "gaps")
	drawn := make([]time.Duration, 1<<16)
	for i := range drawn {
		drawn[i] = draw(&s)
	}
	return drawn
}

func exponentialGap(s *rng.Stream) time.Duration { return s.ExpDuration(time.Millisecond) }

// kafkaGap draws a delay from a mix typical of Kafka: 90 % around 5 ms (requests and linger times),
// 9.9 % around 30 s (sessions and intervals), and 0.1 % around 30 days (machine failures).
func kafkaGap(s *rng.Stream) time.Duration {
	switch u := s.Float64(); {
	case u < 0.9:
		return s.ExpDuration(5 * time.Millisecond)
	case u < 0.999:
		return s.ExpDuration(30 * time.Second)
	default:
		return s.ExpDuration(30 * 24 * time.Hour)
	}
}

// BenchmarkHold runs the classic hold model: it removes the earliest of n events and reschedules it
// after a random delay.
func BenchmarkHold(b *testing.B) {
	for _, mix := range []struct {
		name string
		draw func(*rng.Stream) time.Duration
	}{{"exponential", exponentialGap}, {"kafka", kafkaGap}} {
		drawn := pregenerateGaps(mix.draw)
		for _, n := range []int{1e2, 1e4, 1e6} {
			b.Run(fmt.Sprintf("%s/n=%d", mix.name, n), func(b *testing.B) {
				runOnEachEventSet(b, func(b *testing.B, q eventSet) {
					b.Helper()
					for i := range n {
						q.Schedule(Time(drawn[i%len(drawn)]), 1, Entity(i), 0)
					}
					b.ResetTimer()
					for i := range b.N {
						e, _ := q.Next()
						q.Schedule(e.At.Add(drawn[i%len(drawn)]), 1, e.Entity, 0)
					}
				})
			})
		}
	}
}

// BenchmarkPHOLD runs the PHOLD benchmark with the defaults of ROSS: remote 0.25, lookahead 1, and
// one start event and one random stream per logical process. "exponential" adds an exponential
// delay of mean 1 to the lookahead. "lockstep" matches what ROSS's own program does with a mean of
// 1: it subtracts the lookahead from the mean, so every event fires exactly 1 after its cause.
//
// Source: ROSS-org/ROSS, models/phold/phold.c.
func BenchmarkPHOLD(b *testing.B) {
	const unit = time.Second
	for _, mean := range []struct {
		name string
		time time.Duration
	}{{"exponential", unit}, {"lockstep", 0}} {
		for _, n := range []int{1e2, 1e4, 1e6} {
			b.Run(fmt.Sprintf("%s/n=%d", mean.name, n), func(b *testing.B) {
				runOnEachEventSet(b, func(b *testing.B, q eventSet) {
					b.Helper()
					streams := make([]rng.Stream, n)
					for i := range streams {
						streams[i] = rng.New(rng.DeriveSeed(1, uint64(i)), "process", "events")
						q.Schedule(Time(unit+streams[i].ExpDuration(mean.time)), 1, Entity(i), 0)
					}
					b.ResetTimer()
					for range b.N {
						e, _ := q.Next()
						s := &streams[e.Entity]
						to := e.Entity
						if s.Bernoulli(0.25) {
							to = Entity(s.IntN(n))
						}
						q.Schedule(e.At.Add(unit+s.ExpDuration(mean.time)), 1, to, 0)
					}
				})
			})
		}
	}
}

// BenchmarkMM1 measures one customer, or two events, of an M/M/1 queue at load 0.9.
func BenchmarkMM1(b *testing.B) {
	runOnEachEventSet(b, func(b *testing.B, q eventSet) {
		b.Helper()
		m := newMM1Queue(1, 0.9)
		m.start(q)
		b.ResetTimer()
		for range b.N {
			m.nextSojourn(q)
		}
	})
}
