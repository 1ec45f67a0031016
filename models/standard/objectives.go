package standard

import (
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// faultIndependentObjectives returns the scenario's objectives on lost, duplicated or reordered
// records, quoted for a YAML list. They should hold under any fault. Objectives that expect a loss
// are left out, because they refer to the scenario's own faults.
func faultIndependentObjectives(spec *scenario.Spec) []string {
	var kept []string
	for i := range spec.Objectives {
		o := &spec.Objectives[i]
		name, _ := result.SplitMetricName(o.Metric)
		m, known := scenario.MetricByName(name)
		if known && scenario.IsOfOwnRuns(o.Metric) && isRecordIntegrityMetric(name) &&
			objectiveRequiresGoodOutcome(o, m.Direction) {
			kept = append(kept, strconv.Quote(o.Expression))
		}
	}
	return kept
}

func isRecordIntegrityMetric(metric string) bool {
	for _, prefix := range []string{
		"records.lost.", metricname.RecordsTruncated, "records.duplicated.",
		metricname.RecordsOutOfOrder, "durability.", "loss.",
	} {
		if strings.HasPrefix(metric, prefix) {
			return true
		}
	}
	return false
}

// objectiveRequiresGoodOutcome reports whether an objective demands a good value of its metric, as
// "records.lost.acked < 1" does. It returns false for an objective that expects a bad value, such
// as "records.lost.acked > 10".
func objectiveRequiresGoodOutcome(o *scenario.Objective, better scenario.MetricDirection) bool {
	if o.Aggregate != scenario.AggregateProbability {
		return requiresBetterThanLimit(o.Op, better)
	}
	// By default the objective's inner condition is a bad event, so a lower probability is better.
	likely := scenario.LessIsBetter
	if requiresBetterThanLimit(o.InnerOp, better) {
		likely = scenario.MoreIsBetter
	}
	return requiresBetterThanLimit(o.Op, likely)
}

// requiresBetterThanLimit reports whether the comparison op requires a value to be at least as good
// as its limit, such as "<" for a metric for which less is better.
func requiresBetterThanLimit(op scenario.ComparisonOp, better scenario.MetricDirection) bool {
	switch op {
	case scenario.OpLess, scenario.OpLessEqual:
		return better == scenario.LessIsBetter
	case scenario.OpGreater, scenario.OpGreaterEqual:
		return better == scenario.MoreIsBetter
	case scenario.OpEqual:
		return true
	case scenario.OpNotEqual:
	}
	return false
}
