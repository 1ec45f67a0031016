package recordstream

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A CurveBuilder builds a rate curve from consecutive steps.
type CurveBuilder struct {
	points []scenario.RatePoint
	end    sim.Time
}

// Add appends a step with the given number of records. It extends the previous step if their rates
// differ only by rounding errors.
func (c *CurveBuilder) Add(step timespan.Span, records float64) {
	rate := max(0, records) / step.To.Sub(step.From).Seconds()
	if n := len(c.points); n == 0 || math.Abs(float64(c.points[n-1].Rate)-rate) > 1e-9*rate {
		c.points = append(c.points, scenario.RatePoint{At: time.Duration(step.From), Rate: unit.Rate(rate)})
	}
	c.end = step.To
}

// Curve returns the rate of the steps that have been added.
func (c *CurveBuilder) Curve() *workload.Curve {
	return workload.NewCurve(scenario.RateCurve{
		Shape: scenario.StepRate, Weekend: 1, Points: c.points,
	}, time.Duration(c.end))
}

// End returns the end of the last step.
func (c *CurveBuilder) End() sim.Time { return c.end }
