package services_test

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// TestMergedBacklogs runs each kind of backlog with and without merging. The results must agree, and
// merging must bound the memory.
func TestMergedBacklogs(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	const lasts = 40 * time.Second
	shop := scenario.Service{Instances: 2, Threads: 2, Time: fixed(time.Millisecond), Timeout: ever} // 4,000/s
	front := scenario.Service{Instances: 2, Threads: 500, Time: fixed(0), Calls: []int{1}, Timeout: 20 * time.Millisecond, Retries: 2}
	wide := scenario.Service{Instances: 2, Threads: 20, Time: fixed(time.Millisecond), Timeout: ever, Network: time.Millisecond}
	for name, c := range map[string]struct {
		requests scenario.Requests
		services []scenario.Service
		trouble  *services.Trouble // of the first instance, from 20 s to 35 s
	}{
		"no timeout":       {scenario.Requests{Timeout: ever}, []scenario.Service{shop}, nil},
		"long timeout":     {scenario.Requests{Timeout: 20 * time.Second}, []scenario.Service{shop}, nil},
		"retries":          {scenario.Requests{Timeout: 10 * time.Second, Retries: 2}, []scenario.Service{shop}, nil},
		"backoff":          {scenario.Requests{Timeout: time.Second, Retries: 2, Backoff: 15 * time.Second, Buffer: math.MaxInt}, []scenario.Service{shop}, nil},
		"full buffer":      {scenario.Requests{Timeout: 10 * time.Second, Retries: 1, Backoff: 20 * time.Second, Buffer: 100_000}, []scenario.Service{shop}, nil},
		"nested calls":     {scenario.Requests{Timeout: ever}, []scenario.Service{front, shop}, nil},
		"crash":            {scenario.Requests{Timeout: ever, Retries: 1}, []scenario.Service{shop}, &services.Trouble{Slow: 1, Down: true}},
		"slow instance":    {scenario.Requests{Timeout: 5 * time.Second, Retries: 1}, []scenario.Service{wide}, &services.Trouble{Slow: 1000}},
		"only the timeout": {scenario.Requests{Timeout: 10 * time.Minute}, []scenario.Service{wide}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			run := func(mergeAbove int) (during, after tally.Requests, stored int) {
				s := play(10_000, lasts, c.requests, c.services...)
				s.run.MergeAbove(mergeAbove)
				if c.trouble != nil {
					s.until(20 * time.Second)
					s.run.Break(sim.Time(20*time.Second), 0, 0, *c.trouble)
					s.until(35 * time.Second)
					s.run.Heal(0, 0, *c.trouble)
				}
				during, stored = s.until(lasts), s.run.Stored()
				if after = s.until(time.Hour); !s.run.Idle() {
					t.Error("calls remain after the backlog has drained")
				}
				return during, after, stored
			}
			wantDuring, wantAfter, _ := run(math.MaxInt / 2)
			during, after, stored := run(40_000)
			compareRequests(t, &during, &wantDuring)
			compareRequests(t, &after, &wantAfter)
			if stored > 150_000 { // 40,000 calls, and a list of tries that is pruned at 65,536
				t.Errorf("%d calls and tries are in memory for %d requests", stored, during.Total)
			}
		})
	}
}

func compareRequests(t *testing.T, got, want *tally.Requests) {
	t.Helper()
	if got.Total != got.Answered+got.Failed+got.Dropped+got.InFlight {
		t.Errorf("%d requests do not add up: %d answered, %d failed, %d dropped, %d in flight", got.Total, got.Answered, got.Failed, got.Dropped, got.InFlight)
	}
	// Merging shifts each try by up to 0.1 % of its wait, and a request has up to three tries.
	const tolerance = 0.003
	for what, n := range map[string][2]int64{
		"answered": {got.Answered, want.Answered}, "failed": {got.Failed, want.Failed}, "dropped": {got.Dropped, want.Dropped}, "in flight": {got.InFlight, want.InFlight},
	} {
		if math.Abs(float64(n[0]-n[1])) > tolerance*float64(want.Total) {
			t.Errorf("%d of %d requests are %s, and %d without merging", n[0], want.Total, what, n[1])
		}
	}
	// Two buckets of the latency sketch.
	if a, b := float64(got.Latency.Quantile(0.99)), float64(want.Latency.Quantile(0.99)); math.Abs(a-b) > 0.02*b {
		t.Errorf("the p99 latency is %v, and %v without merging", time.Duration(a), time.Duration(b))
	}
}
