package services_test

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// four is a request's way through four services, with timeouts.
func four(lasts time.Duration) *stage {
	lognormal := scenario.ServiceTime{Distribution: scenario.LognormalTime, Time: 2 * time.Millisecond, P99: 20 * time.Millisecond}
	return play(10000, lasts, scenario.Requests{Timeout: 5 * time.Second, Retries: 3, Backoff: time.Second},
		scenario.Service{Instances: 20, Threads: 200, Time: fixed(500 * time.Microsecond), Calls: []int{1}, Timeout: 2 * time.Second},
		scenario.Service{Instances: 20, Threads: 64, Time: fixed(time.Millisecond), Calls: []int{2, 3}, Timeout: time.Second, Retries: 2},
		scenario.Service{Instances: 12, Threads: 128, Time: lognormal, Timeout: ever},
		scenario.Service{Instances: 6, Threads: 256, Time: fixed(300 * time.Microsecond), Timeout: ever})
}

func (s *stage) step() {
	e, _ := s.engine.Next()
	s.run.On(e.At, e.Entity, e.Arg)
}

// BenchmarkCalls is the cost of an event of services, in turn with the bare engine's with as many pending: it prints how
// many times that it is. A call is one event, and so is a request.
func BenchmarkCalls(b *testing.B) {
	const chunk = 10_000
	s := four(1000 * time.Hour)
	s.until(10 * time.Second)
	var bare sim.Engine
	gaps := rng.New(1, "bench", "gaps")
	for range s.engine.Len() {
		bare.After(gaps.ExpDuration(time.Millisecond), 1, 0, 0)
	}
	var calls, alone time.Duration
	b.ReportAllocs()
	b.ResetTimer()
	for done := 0; done < b.N; done += chunk {
		n := min(chunk, b.N-done)
		begin := time.Now()
		for range n {
			s.step()
		}
		middle := time.Now()
		for range n {
			e, _ := bare.Next()
			bare.Schedule(e.At.Add(gaps.ExpDuration(time.Millisecond)), 1, e.Entity, 0)
		}
		calls += middle.Sub(begin)
		alone += time.Since(middle)
	}
	b.ReportMetric(float64(calls)/float64(alone), "x-bare")
}

func TestNoAllocationInSteadyState(t *testing.T) {
	s := four(time.Hour)
	s.until(10 * time.Second)
	const events = 200_000
	// What remains is rows of the latencies' sketch.
	if n := testing.AllocsPerRun(1, func() {
		for range events {
			s.step()
		}
	}); n > 10 {
		t.Errorf("%g allocations in %d events", n, events)
	}
}
