package services_test

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// newFourServiceFixture returns a fixture in which each request passes through four services, with
// timeouts.
func newFourServiceFixture(duration time.Duration) *serviceFixture {
	lognormal := scenario.ServiceTime{
		Distribution: scenario.LognormalDistribution, Time: 2 * time.Millisecond, P99: 20 * time.Millisecond,
	}
	return newServiceFixture(10000, duration,
		scenario.RequestSource{Timeout: 5 * time.Second, Retries: 3, Backoff: time.Second},
		scenario.Service{
			Instances: 20,
			Threads:   200,
			Time:      fixedTime(500 * time.Microsecond),
			Calls:     []int{1},
			Timeout:   2 * time.Second,
		},
		scenario.Service{
			Instances: 20,
			Threads:   64,
			Time:      fixedTime(time.Millisecond),
			Calls:     []int{2, 3},
			Timeout:   time.Second,
			Retries:   2,
		},
		scenario.Service{Instances: 12, Threads: 128, Time: lognormal, Timeout: noTimeout},
		scenario.Service{Instances: 6, Threads: 256, Time: fixedTime(300 * time.Microsecond), Timeout: noTimeout})
}

func (f *serviceFixture) handleNextEvent() {
	e, _ := f.engine.Next()
	f.run.HandleEvent(e.At, e.Entity, e.Arg)
}

// BenchmarkServiceCallEvent measures the time to handle one service event. It also reports that
// time as a multiple of the time for an empty event in an engine with equally many pending events.
// The two are timed alternately. Each call and each request takes one event.
func BenchmarkServiceCallEvent(b *testing.B) {
	const chunk = 10_000
	f := newFourServiceFixture(1000 * time.Hour)
	f.runUntil(10 * time.Second)
	var bare sim.Engine
	gaps := rng.New(1, "bench", "gaps")
	for range f.engine.Len() {
		bare.Schedule(bare.Now().Add(gaps.ExpDuration(time.Millisecond)), 1, 0, 0)
	}
	var calls, alone time.Duration
	b.ReportAllocs()
	b.ResetTimer()
	for done := 0; done < b.N; done += chunk {
		n := min(chunk, b.N-done)
		begin := time.Now()
		for range n {
			f.handleNextEvent()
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
	f := newFourServiceFixture(time.Hour)
	f.runUntil(10 * time.Second)
	const events = 200_000
	// Up to ten allocations are allowed, because the latency histogram grows as it sees new values.
	n := testing.AllocsPerRun(1, func() {
		for range events {
			f.handleNextEvent()
		}
	})
	if !(n <= 10) {
		t.Errorf("%g allocations in %d events", n, events)
	}
}
