package workload

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// BenchmarkCurve measures the curve operations that the flow model performs during a day in 15 s
// steps.
func BenchmarkCurve(b *testing.B) {
	const step = 15 * time.Second
	trace := scenario.RateCurve{Shape: scenario.TraceRate, Weekend: 1}
	for at := time.Duration(0); at < day; at += step {
		trace.Points = append(trace.Points, scenario.RatePoint{At: at, Rate: unit.Rate(1000 + at.Minutes())})
	}
	bursts := diurnalCurve(1000, 200)
	for hour := range 24 {
		bursts.Bursts = append(bursts.Bursts, scenario.Burst{
			At:     time.Duration(hour) * time.Hour,
			Factor: 3,
			Rise:   time.Minute,
			Hold:   10 * time.Minute,
			Decay:  5 * time.Minute,
		})
	}
	for _, c := range []struct {
		name  string
		curve scenario.RateCurve
	}{{"diurnal", diurnalCurve(1000, 200)}, {"bursts", bursts}, {"trace", trace}} {
		u := NewCurve(c.curve, day)
		b.Run(c.name+"/new", func(b *testing.B) {
			for b.Loop() {
				NewCurve(c.curve, day)
			}
		})
		for _, f := range []struct {
			name string
			call func(sim.Time)
		}{
			{"integral", func(t sim.Time) { u.Integral(t) }},
			{"rate", func(t sim.Time) { u.Rate(t) }},
			{"highest/step", func(t sim.Time) { u.MaxRate(t, t.Add(step)) }},
			{"highest/day", func(t sim.Time) { u.MaxRate(t/2, simTime(day)) }},
		} {
			b.Run(c.name+"/"+f.name, func(b *testing.B) {
				now := sim.Time(0)
				for b.Loop() {
					f.call(now)
					now = now.Add(step)
					if now >= u.End() {
						now = 0
					}
				}
			})
		}
	}
}
