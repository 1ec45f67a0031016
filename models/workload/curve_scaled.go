package workload

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// WithBursts returns a curve whose rate is also multiplied by the given bursts. A burst with a
// factor below 1 lowers the rate.
func (c *Curve) WithBursts(bursts []scenario.Burst) *Curve {
	spec := c.spec
	spec.Bursts = slices.Concat(spec.Bursts, bursts)
	return NewCurve(spec, time.Duration(c.end))
}
