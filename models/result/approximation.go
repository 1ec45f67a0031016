package result

import (
	"fmt"
	"strings"
)

// An Approximation lists metrics that a simulation model is known to estimate only roughly in this
// scenario, and explains why. Flow model metrics that are not listed are within the tolerances
// given in models/agreement/README.md.
type Approximation struct {
	Metrics []string `json:"metrics"` // names of the approximate metrics, without labels
	// affected statistics of a distribution, such as "max"; empty means all
	Statistics []string `json:"statistics,omitempty"`
	Bias       Bias     `json:"bias,omitempty"`
	// Factor is the largest known ratio between the real and the reported figure, in the direction of
	// Bias. It is above 1, or 0 if objectives need no margin. For a ratio in which 1 is best, such as a
	// durability, it applies to the shortfall from 1.
	Factor float64 `json:"factor,omitempty"`
	Reason string  `json:"reason"` // sentences that describe when and why the metrics are inaccurate
}

// Bias is the direction in which an approximate metric can be wrong.
type Bias string

// The values of Bias.
const (
	TooHighOrLow Bias = ""
	TooHigh      Bias = "high"
	TooLow       Bias = "low"
)

// String describes the approximation, as in "lag.records may be too high. A producer has no keys…".
func (a *Approximation) String() string {
	subject := strings.Join(a.Metrics, ", ")
	bias := string(a.Bias)
	if len(a.Statistics) > 0 {
		subject += " (" + strings.Join(a.Statistics, ", ") + ")"
	}
	if a.Bias == TooHighOrLow {
		bias = "high or too low"
	}
	if a.Factor > 1 {
		bias += fmt.Sprintf(", by up to a factor of %g", a.Factor)
	}
	return subject + " may be too " + bias + ". " + a.Reason
}
