package timelapse

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/sim"
)

// TestAPeakAboveCapacity: a service does 3,200 calls a second, whether somebody waits for them or not. What comes beyond that
// piles up, and nobody has an answer while that is more than the timeout's worth: the fluid limit, summed up by seconds.
func TestAPeakAboveCapacity(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	spec, problems := scenarios.Parse("peak.yaml", []byte(`scenario: peak
duration: 24 h
services: {db: {threads: 16, time: 5 ms}}
requests: [{name: web, to: db, rate: {shape: diurnal, peak: 3500/s, peak_to_trough: 5}, timeout: 1 s}]
`), nil)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	const capacity = 3200
	p, known := NewPlan(spec), map[string]*Steady{}
	day := Day{Plan: p, Steady: func(s *State) (*Steady, error) {
		if known[s.Key(nil)] == nil {
			known[s.Key(nil)] = p.Steady(s, nil)
		}
		return known[s.Key(nil)], nil
	}}
	out, err := day.Live(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	backlog, want := 0.0, 0.0
	for at := sim.Time(0); at < sim.Time(spec.Duration); at = at.Add(time.Second) {
		came := p.Requested(0, at, at.Add(time.Second))
		if backlog = max(0, backlog+came-capacity); backlog > capacity {
			want += came
		}
	}
	// At the fastest lapse a look is 256 s, and the outage lasts 7.7 h: a look at each end, and as much for chance.
	got := float64(out.Requests[0].Failed)
	if t.Logf("%.4g requests fail, and %.4g in the fluid limit", got, want); math.Abs(got/want-1) > 0.04 {
		t.Fail()
	}
}
