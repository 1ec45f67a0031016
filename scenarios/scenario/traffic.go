package scenario

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Traffic multiplies the rates of all producers and requests of a scenario, like --traffic and --for.
type Traffic struct {
	Factor float64
	// For is how long the factor applies, around the busiest time. If it is 0, the change is permanent, so full
	// logs also hold more data at the start.
	For time.Duration
}

// String returns a phrase such as "3 times the usual rates for 4 d".
func (t Traffic) String() string {
	text := format.ExactNumber(t.Factor) + " times the usual rates"
	if t.For > 0 {
		text += " for " + format.ExactDuration(t.For)
	}
	return text
}

// Override returns the override that replaces a scenario's traffic key.
func (t Traffic) Override() Override {
	value := "factor: " + format.ExactNumber(t.Factor)
	if t.For > 0 {
		value += ", for: " + format.ExactDuration(t.For)
	}
	return Override{Path: "traffic", Value: "{" + value + "}"}
}

// Scale multiplies all rates of the curve, up to the highest rate that a scenario may have. It does not change
// copies of the curve.
func (c *RateCurve) Scale(factor float64) {
	scale := func(rate unit.Rate) unit.Rate { return min(rate*unit.Rate(factor), quantity.MaxRatePerSecond) }
	c.Peak = scale(c.Peak)
	c.Trough = scale(c.Trough)
	c.WholeMean = scale(c.WholeMean)
	c.Points = slices.Clone(c.Points)
	for i := range c.Points {
		c.Points[i].Rate = scale(c.Points[i].Rate)
	}
}

// PriorRateShare returns the rate before the run as a share of the mean rates. It is below 1 if the run has a
// temporary peak, because the rate curves have the level of that peak.
func (s *Spec) PriorRateShare() float64 {
	if s.Traffic == nil || s.Traffic.For == 0 {
		return 1
	}
	return 1 / max(1, s.Traffic.Factor)
}

// PriorWriteRatesByTopic returns, for each topic, the bytes per second that have filled one partition of a full log.
func (s *Spec) PriorWriteRatesByTopic() []float64 {
	rates := s.PartitionWriteRatesByTopic(0)
	for i := range rates {
		rates[i] *= s.PriorRateShare()
	}
	return rates
}

// RateCurves returns pointers to the rates of all producers and callers.
func (s *Spec) RateCurves() (rates []*RateCurve) {
	for i := range s.Producers {
		rates = append(rates, &s.Producers[i].Rate)
	}
	for i := range s.Requests {
		rates = append(rates, &s.Requests[i].Rate)
	}
	return rates
}
