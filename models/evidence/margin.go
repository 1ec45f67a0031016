package evidence

import (
	_ "embed"
	"slices"
	"sync"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// MarginCoverage is the fraction of the values on real Kafka that a Margin should cover.
const MarginCoverage = 0.95

// A Margin is the factor by which real Kafka can exceed the upper end of a prediction, after both are raised by
// Negligible. A margin of 1.3 therefore allows 1.3 times the upper end, plus 0.3 s or 30 records.
type Margin float64

// Negligible returns an amount that rarely changes a decision: 1 s, or 100 records.
func Negligible(unit string) float64 {
	if unit == "s" {
		return 1
	}
	return 100
}

// Apply returns the highest value within the margin. A 0 stays 0, because the event behind it did not occur, and real
// Kafka nearly always confirmed that (docs/accuracy.md).
func (m Margin) Apply(upperEnd float64, unit string) float64 {
	if upperEnd == 0 {
		return 0
	}
	return upperEnd + float64(float64(m-1)*(upperEnd+Negligible(unit)))
}

// A fittedMargin is one model's entry in margins.json.
type fittedMargin struct {
	Factor     Margin `json:"factor"`
	ValueCount int    `json:"values"`
	// HeldOutCount is the number of values within a margin that was fitted without their scenario.
	HeldOutCount int `json:"covered_when_held_out"`
}

//go:embed margins.json
var marginsJSON []byte

var storedMargins = sync.OnceValue(func() map[string]fittedMargin { return decodeByModel[fittedMargin](marginsJSON) })

// MarginOf returns a model's margin. It is 1 for measurements, and for the yearly model, which cannot be measured.
func MarginOf(model string) Margin { return max(1, storedMargins()[model].Factor) }

// A MetricGroup lists metrics whose accuracy is reported together.
type MetricGroup struct {
	Name    string
	IsDelay bool // true for stalls and lags
	Metrics []string
}

// ScoredMetricGroups lists the metrics that a series on real Kafka scores, and to which the margins are fitted.
var ScoredMetricGroups = []MetricGroup{
	{"losses", false, result.LostRecordMetricNames},
	{"duplicates", false, []string{metricname.RecordsDuplicatedProduced, metricname.RecordsDuplicatedConsumed}},
	{"stalls", true, []string{metricname.ProduceStall, metricname.RebalancePause}},
	{"lags", true, []string{metricname.LagTime, metricname.LagRecords, metricname.LagCommitted}},
}

// hasMargin reports whether a margin applies to a metric, with or without labels. Truncated records are not scored, so
// their margin is an extrapolation.
func hasMargin(metric string) bool {
	name, _ := result.SplitMetricName(metric)
	return name == metricname.RecordsTruncated ||
		slices.ContainsFunc(ScoredMetricGroups, func(g MetricGroup) bool { return slices.Contains(g.Metrics, name) })
}

// HighestOnRealKafka applies a model's margin to a figure, if its metric has one.
func HighestOnRealKafka(model, metric string, figure float64) float64 {
	if !hasMargin(metric) {
		return figure
	}
	name, _ := result.SplitMetricName(metric)
	definition, _ := scenario.MetricByName(name)
	return MarginOf(model).Apply(figure, definition.Unit)
}
