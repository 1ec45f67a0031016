package result

import "strings"

// An Approximation lists metrics that a simulation model is known to estimate only roughly in this
// scenario, and explains why. Flow model metrics that are not listed are within the tolerances
// given in docs/accuracy.md.
type Approximation struct {
	Metrics    []string `json:"metrics"`              // names of the approximate metrics, without labels
	Statistics []string `json:"statistics,omitempty"` // affected statistics of a distribution, such as "max"; empty means all
	Bias       Bias     `json:"bias,omitempty"`
	Reason     string   `json:"reason"` // sentences that describe when and why the metrics are inaccurate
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
	subject, bias := strings.Join(a.Metrics, ", "), string(a.Bias)
	if len(a.Statistics) > 0 {
		subject += " (" + strings.Join(a.Statistics, ", ") + ")"
	}
	if a.Bias == TooHighOrLow {
		bias = "high or too low"
	}
	return subject + " may be too " + bias + ". " + a.Reason
}
