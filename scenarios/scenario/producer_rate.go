package scenario

import (
	"time"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// RateShape is the form of a rate curve over time.
type RateShape uint8

// Shapes of a rate curve.
const (
	ConstantRate RateShape = iota + 1
	DiurnalRate            // the rate follows a smooth daily cycle between trough and peak
	StepRate               // the rate is piecewise constant
	TraceRate              // the rate is interpolated linearly between the points of a trace
)

// A RateCurve is a rate as a function of simulated time.
type RateCurve struct {
	Shape  RateShape
	Peak   unit.Rate // rate of a constant curve, or the highest rate of a diurnal (daily) curve
	Trough unit.Rate // lowest rate of a diurnal (daily) curve: Peak divided by the peak_to_trough key
	Period time.Duration
	Phase  time.Duration // time shift of a diurnal (daily) curve, whose peak occurs at Period/2 + Phase
	// Weekend multiplies the rate on days 6 and 7 of each week, where a day is one Period. It
	// defaults to 1.
	Weekend float64
	Points  []RatePoint // points of a step or trace curve, in time order
	// wall-clock time of a trace's first point, formatted by timeseries.ClockTime; "" if unknown
	StartClockTime string `json:"-"`
	// Skipped is the first part of the written curve, which the run leaves out to cover the peak. Phase and Points
	// already allow for it.
	Skipped time.Duration `json:"-"`
	// WholeMean is the mean rate of a whole trace whose start is skipped, or else 0.
	WholeMean unit.Rate `json:",omitzero"`
	Bursts    []Burst
}

// A RatePoint is the rate from At onwards in a step curve, or the rate at At in a trace.
type RatePoint struct {
	At   time.Duration
	Rate unit.Rate
}

// A Burst multiplies a rate curve by a factor that rises linearly from 1 to Factor during Rise,
// stays there during Hold, and falls linearly back to 1 during Decay.
type Burst struct {
	At, Rise, Hold, Decay time.Duration
	Factor                float64
}

// MeanRate returns the approximate mean rate between two times, ignoring bursts. For a diurnal
// curve it returns the mean over a whole day, and for the busiest part of a trace that of the whole trace.
func (c *RateCurve) MeanRate(from, to time.Duration) float64 {
	switch c.Shape {
	case DiurnalRate:
		return float64(c.Peak+c.Trough) / 2
	case StepRate, TraceRate:
		if c.WholeMean > 0 {
			return float64(c.WholeMean)
		}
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

// PeakWithoutBursts returns the highest rate of the curve in records per second, ignoring bursts.
func (c *RateCurve) PeakWithoutBursts() float64 {
	highest := c.Peak
	for _, point := range c.Points {
		highest = max(highest, point.Rate)
	}
	return float64(highest)
}
