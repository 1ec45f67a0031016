package result

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// An Approximation is the margin of some of the flow model's figures in a scenario. It may have only a Reason.
type Approximation struct {
	Metrics []string `json:"metrics"` // names of the approximate metrics, without labels
	// affected statistics of a distribution, such as "max"; empty means all
	Statistics []string `json:"statistics,omitempty"`
	Bias       Bias     `json:"bias,omitempty"`
	// Factor is the largest known ratio between the real and the reported figure, in the direction of
	// Bias. It is above 1, or 0 if objectives need no margin.
	Factor float64 `json:"factor,omitempty"`
	// Addend is the largest known difference that Factor does not cover, in the unit of the metrics.
	Addend float64 `json:"addend,omitempty"`
	// FactorLimit is the most that Factor adds, in the same unit, or 0 without a limit.
	FactorLimit float64 `json:"factor_limit,omitempty"`
	// IsZeroExact is true if a count of 0 needs no Addend, because the batch model has shown it.
	IsZeroExact bool `json:"zero_is_exact,omitempty"`
	// IsOfFaults is true if the margin does not apply to the time without faults.
	IsOfFaults bool   `json:"of_faults,omitempty"`
	Reason     string `json:"reason"` // sentences that describe when and why the metrics are inaccurate
}

// Bias is the direction in which an approximate metric can be wrong.
type Bias string

// The values of Bias.
const (
	TooHighOrLow Bias = ""
	TooHigh      Bias = "high"
	TooLow       Bias = "low"
)

// Highest returns the highest real value for a figure that the model reports.
func (a *Approximation) Highest(figure float64) float64 {
	if a.Bias == TooHigh || (figure == 0 && a.IsZeroExact) {
		return figure
	}
	scaled := figure * a.Factor
	if a.FactorLimit > 0 {
		scaled = min(scaled, figure+a.FactorLimit)
	}
	return max(scaled, figure+a.Addend)
}

// HighestRealFigure applies the margins to a statistic of a metric, such as "max" or "value". A topic or client has its
// share of a margin in records.
func (s *Set) HighestRealFigure(metric, statistic string, figure float64, withFaults bool) float64 {
	name, label := SplitMetricName(metric)
	share := 1.0
	if definition, _ := scenario.MetricByName(name); definition.Unit == "records" && label != "" {
		own := cmp.Or(s.MeanOrZero(metricname.RecordsGenerated+label), s.MeanOrZero(metricname.RecordsDelivered+label))
		if own > 0 {
			share = min(1, own/s.MeanOrZero(metricname.RecordsGenerated))
		}
	}
	highest := figure
	for _, a := range s.Approximations {
		hasStatistic := len(a.Statistics) == 0 || slices.Contains(a.Statistics, statistic)
		if hasStatistic && slices.Contains(a.Metrics, name) && (withFaults || !a.IsOfFaults) {
			a.Addend *= share
			highest = max(highest, a.Highest(figure))
		}
	}
	return highest
}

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
	var sizes []string
	if a.Factor > 1 {
		sizes = append(sizes, fmt.Sprintf("a factor of %g", a.Factor))
	}
	if a.Addend > 0 && len(a.Metrics) > 0 {
		definition, _ := scenario.MetricByName(a.Metrics[0])
		sizes = append(sizes, format.ApproximateQuantity(a.Addend, definition.Unit))
	}
	if len(sizes) > 0 {
		bias += ", by up to " + strings.Join(sizes, " or by ")
	}
	return subject + " may be too " + bias + ". " + a.Reason
}
