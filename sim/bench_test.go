package sim

import (
	"container/heap"
	"fmt"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim/rng"
)

// An eventScheduler is a priority queue of events. Each benchmark measures three implementations in
// the same run. Machine speed varies, so compare the ratios within a run and never the times of
// different runs.
//
//   - engine: the Engine of this package.
//   - bareheap: a 4-ary heap of 16-byte keys, without payload, clock, checks, counter or
//     fingerprint.
//   - containerheap: container/heap with pointers to events.
type eventScheduler interface {
	Schedule(at Time, kind Kind, entity Entity, arg int64)
	Next() (Event, bool)
}

// runOnEachScheduler runs the benchmark on each eventScheduler implementation.
func runOnEachScheduler(b *testing.B, run func(b *testing.B, q eventScheduler)) {
	b.Helper()
	for _, c := range []struct {
		name         string
		newScheduler func() eventScheduler
	}{
		{"engine", func() eventScheduler { return new(Engine) }},
		{"bareheap", func() eventScheduler { return new(keysOnlyHeap) }},
		{"containerheap", func() eventScheduler { return new(containerHeap) }},
	} {
		b.Run(c.name, func(b *testing.B) {
			b.ReportAllocs()
			run(b, c.newScheduler())
		})
	}
}

type keysOnlyHeap struct {
	keys         []eventKey
	nextSequence uint64
}

func (h *keysOnlyHeap) Schedule(at Time, _ Kind, entity Entity, _ int64) {
	x := eventKey{uint64(at), h.nextSequence<<payloadIndexBits | uint64(entity)}
	h.nextSequence++
	h.keys = append(h.keys, x)
	hole := len(h.keys) - 1
	for hole > 0 && firesBefore(x, h.keys[(hole-1)/4]) != 0 {
		h.keys[hole] = h.keys[(hole-1)/4]
		hole = (hole - 1) / 4
	}
	h.keys[hole] = x
}

func (h *keysOnlyHeap) Next() (Event, bool) {
	top := h.keys[0]
	last := len(h.keys) - 1
	x := h.keys[last]
	keys := h.keys[:last]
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
	return Event{At: Time(top.at), Entity: Entity(top.payloadIndex())}, true
}

type containerHeapItem struct {
	Event
	sequence uint64
}

type containerHeapItems []*containerHeapItem

func (p containerHeapItems) Len() int      { return len(p) }
func (p containerHeapItems) Swap(i, j int) { p[i], p[j] = p[j], p[i] }
func (p *containerHeapItems) Push(x any)   { *p = append(*p, x.(*containerHeapItem)) }

func (p containerHeapItems) Less(i, j int) bool {
	if p[i].At != p[j].At {
		return p[i].At < p[j].At
	}
	return p[i].sequence < p[j].sequence
}

func (p *containerHeapItems) Pop() any {
	last := len(*p) - 1
	x := (*p)[last]
	*p = (*p)[:last]
	return x
}

type containerHeap struct {
	items        containerHeapItems
	nextSequence uint64
}

func (h *containerHeap) Schedule(at Time, kind Kind, entity Entity, arg int64) {
	heap.Push(&h.items, &containerHeapItem{Event{at, kind, entity, arg}, h.nextSequence})
	h.nextSequence++
}

func (h *containerHeap) Next() (Event, bool) {
	return heap.Pop(&h.items).(*containerHeapItem).Event, true
}

// pregenerateEventDelays draws 2¹⁶ inter-event times in advance, so that a benchmark measures the
// event queue and not the random number generator.
func pregenerateEventDelays(draw func(s *rng.Stream) time.Duration) []time.Duration {
	s := rng.New(1, "benchmark", "gaps")
	drawn := make([]time.Duration, 1<<16)
	for i := range drawn {
		drawn[i] = draw(&s)
	}
	return drawn
}

func drawExponentialDelay(s *rng.Stream) time.Duration { return s.ExpDuration(time.Millisecond) }

// drawKafkaLikeDelay draws a delay from a mix typical of Kafka: 90 % around 5 ms (requests and linger times),
// 9.9 % around 30 s (sessions and intervals), and 0.1 % around 30 days (machine failures).
func drawKafkaLikeDelay(s *rng.Stream) time.Duration {
	switch u := s.Float64(); {
	case u < 0.9:
		return s.ExpDuration(5 * time.Millisecond)
	case u < 0.999:
		return s.ExpDuration(30 * time.Second)
	default:
		return s.ExpDuration(30 * 24 * time.Hour)
	}
}

// BenchmarkPopAndReschedule runs the classic hold model: it removes the earliest of n events and reschedules it
// after a random delay.
func BenchmarkPopAndReschedule(b *testing.B) {
	for _, mix := range []struct {
		name string
		draw func(*rng.Stream) time.Duration
	}{{"exponential", drawExponentialDelay}, {"kafka", drawKafkaLikeDelay}} {
		drawn := pregenerateEventDelays(mix.draw)
		for _, n := range []int{1e2, 1e4, 1e6} {
			b.Run(fmt.Sprintf("%s/n=%d", mix.name, n), func(b *testing.B) {
				runOnEachScheduler(b, func(b *testing.B, q eventScheduler) {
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

// BenchmarkPHOLD runs PHOLD, a standard benchmark for discrete-event simulators, with the defaults
// of the ROSS simulator. Each logical process has one start event and one random stream. An event
// schedules its successor on a random process with probability 0.25, after a minimum delay (the
// lookahead) of 1. The "exponential" variant adds an exponential delay of mean 1. The "lockstep"
// variant adds nothing. This matches ROSS's own program with a mean of 1, because that program
// subtracts the lookahead from the mean.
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
				runOnEachScheduler(b, func(b *testing.B, q eventScheduler) {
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

// BenchmarkMM1Queue measures one customer, or two events, of an M/M/1 queue at load 0.9.
func BenchmarkMM1Queue(b *testing.B) {
	runOnEachScheduler(b, func(b *testing.B, q eventScheduler) {
		b.Helper()
		m := newMM1Queue(1, 0.9)
		m.start(q)
		b.ResetTimer()
		for range b.N {
			m.runUntilDeparture(q)
		}
	})
}
