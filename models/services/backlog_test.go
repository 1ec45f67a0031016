package services_test

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// TestMergingBacklogsPreservesResultsAndBoundsMemory overloads a service in several ways. It runs
// each overload with and without merging of queued calls, and compares the request outcomes.
func TestMergingBacklogsPreservesResultsAndBoundsMemory(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	const duration = 40 * time.Second
	// This service handles 4,000 calls/s: four threads at 1 ms per call.
	shop := scenario.Service{Instances: 2, Threads: 2, Time: fixedTime(time.Millisecond), Timeout: noTimeout}
	front := scenario.Service{
		Instances: 2, Threads: 500, Time: fixedTime(0), Calls: []int{1}, Timeout: 20 * time.Millisecond, Retries: 2,
	}
	wide := scenario.Service{
		Instances: 2, Threads: 20, Time: fixedTime(time.Millisecond), Timeout: noTimeout, Network: time.Millisecond,
	}
	for name, c := range map[string]struct {
		requests scenario.RequestSource
		services []scenario.Service
		fault    *services.InstanceFault // fault to inject into the first instance from 20 s to 35 s; nil for none
	}{
		"no timeout":   {scenario.RequestSource{Timeout: noTimeout}, []scenario.Service{shop}, nil},
		"long timeout": {scenario.RequestSource{Timeout: 20 * time.Second}, []scenario.Service{shop}, nil},
		"retries": {
			scenario.RequestSource{Timeout: 10 * time.Second, Retries: 2}, []scenario.Service{shop}, nil,
		},
		"backoff": {
			scenario.RequestSource{Timeout: time.Second, Retries: 2, Backoff: 15 * time.Second, Buffer: math.MaxInt},
			[]scenario.Service{shop},
			nil,
		},
		"full buffer": {
			scenario.RequestSource{Timeout: 10 * time.Second, Retries: 1, Backoff: 20 * time.Second, Buffer: 100_000},
			[]scenario.Service{shop},
			nil,
		},
		"nested calls": {scenario.RequestSource{Timeout: noTimeout}, []scenario.Service{front, shop}, nil},
		"crash": {
			scenario.RequestSource{Timeout: noTimeout, Retries: 1},
			[]scenario.Service{shop},
			&services.InstanceFault{SlowdownFactor: 1, Down: true},
		},
		"slow instance": {
			scenario.RequestSource{Timeout: 5 * time.Second, Retries: 1},
			[]scenario.Service{wide},
			&services.InstanceFault{SlowdownFactor: 1000},
		},
		"only the timeout": {scenario.RequestSource{Timeout: 10 * time.Minute}, []scenario.Service{wide}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			run := func(mergeAbove int) (during, after tally.RequestCounts, stored int) {
				s := newServiceFixture(10_000, duration, c.requests, c.services...)
				s.run.SetMergeThreshold(mergeAbove)
				if c.fault != nil {
					s.runUntil(20 * time.Second)
					s.run.InjectFault(sim.Time(20*time.Second), 0, 0, *c.fault)
					s.runUntil(35 * time.Second)
					s.run.ClearFault(0, 0, *c.fault)
				}
				during = s.runUntil(duration)
				stored = s.run.StoredCallAndAttemptCount()
				after = s.runUntil(time.Hour)
				if !s.run.IsIdle() {
					t.Error("calls remain after the backlog has drained")
				}
				return during, after, stored
			}
			wantDuring, wantAfter, _ := run(math.MaxInt / 2)
			during, after, stored := run(40_000)
			compareRequestCounts(t, &during, &wantDuring)
			compareRequestCounts(t, &after, &wantAfter)
			// The limit allows for 40,000 calls, plus a timeout queue that is pruned at 65,536 entries.
			if stored > 150_000 {
				t.Errorf("%d calls and tries are in memory for %d requests", stored, during.Total)
			}
		})
	}
}

func compareRequestCounts(t *testing.T, got, want *tally.RequestCounts) {
	t.Helper()
	if got.Total != got.Answered+got.Failed+got.Dropped+got.InFlight {
		t.Errorf("%d requests do not add up: %d answered, %d failed, %d dropped, %d in flight",
			got.Total, got.Answered, got.Failed, got.Dropped, got.InFlight)
	}
	// Allow a difference of 0.3 % of all requests. Merging queued calls shifts each attempt by up
	// to 0.1 % of its wait, and a request has up to three attempts.
	const tolerance = 0.003
	for what, n := range map[string][2]int64{
		"answered":  {got.Answered, want.Answered},
		"failed":    {got.Failed, want.Failed},
		"dropped":   {got.Dropped, want.Dropped},
		"in flight": {got.InFlight, want.InFlight},
	} {
		if !(math.Abs(float64(n[0]-n[1])) <= tolerance*float64(want.Total)) {
			t.Errorf("%d of %d requests are %s, and %d without merging", n[0], want.Total, what, n[1])
		}
	}
	// The tolerance of 2 % equals two buckets of the latency histogram.
	a, b := float64(got.Latency.Quantile(0.99)), float64(want.Latency.Quantile(0.99))
	if !(math.Abs(a-b) <= 0.02*b) {
		t.Errorf("the p99 latency is %v, and %v without merging", time.Duration(a), time.Duration(b))
	}
}
