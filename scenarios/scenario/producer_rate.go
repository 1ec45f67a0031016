package scenario

import (
	"time"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// Shape is the form of a rate over time.
type Shape uint8

// Shapes of a rate.
const (
	ConstantRate Shape = iota + 1
	DiurnalRate        // smooth between trough and peak
	StepRate           // piecewise constant
	TraceRate          // linear between points
)

// A Curve is a rate over simulated time.
type Curve struct {
	Shape  Shape
	Peak   unit.Rate // constant: the rate; diurnal: the highest
	Trough unit.Rate // diurnal: the lowest (Peak / peak_to_trough)
	Period time.Duration
	Phase  time.Duration // highest at Period/2 + Phase
	// Weekend multiplies the rate on days 6 and 7 of each week of 7 periods; 1 when absent.
	Weekend float64
	Points  []RatePoint // steps and traces, ascending
	Begins  string      `json:"-"` // what the clock shows at the first point of a trace, as table.Moment writes it; "" where it has no clock
	Bursts  []Burst
}

// A RatePoint is the rate from At on (steps), or at At (traces).
type RatePoint struct {
	At   time.Duration
	Rate unit.Rate
}

// A Burst multiplies the curve: linear from 1 to Factor during Rise, Factor
// during Hold, linear back during Decay.
type Burst struct {
	At, Rise, Hold, Decay time.Duration
	Factor                float64
}

// mean is about the rate between two times, without bursts: of a diurnal curve that of a whole day.
func (c *Curve) mean(from, to time.Duration) float64 {
	switch c.Shape {
	case DiurnalRate:
		return float64(c.Peak+c.Trough) / 2
	case StepRate, TraceRate:
		sum := 0.0
		for i, p := range c.Points {
			until := to
			if i+1 < len(c.Points) {
				until = min(to, c.Points[i+1].At)
			}
			sum += float64(p.Rate) * max(0, until-max(from, p.At)).Seconds()
		}
		return sum / (to - from).Seconds()
	case ConstantRate:
	}
	return float64(c.Peak)
}
