package result

import "strings"

// An Approximation reports that a model is known to estimate some metrics only roughly in this
// scenario, and why. The other metrics of the flow model are within the tolerances of docs/days.md.
type Approximation struct {
	Metrics    []string `json:"metrics"`              // without labels
	Statistics []string `json:"statistics,omitempty"` // of distributions, as in "max"; none means all
	Bias       Bias     `json:"bias,omitempty"`
	Reason     string   `json:"reason"` // the condition and its cause, as sentences
}

// Bias is the direction in which an approximate metric can be wrong.
type Bias string

// The directions of a bias.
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
