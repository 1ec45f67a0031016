package standard

import (
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// faultIndependentObjectives returns the scenario's objectives on lost, duplicated or reordered
// records, quoted for a YAML list. They should hold under any fault. Objectives that expect a loss
// are left out, because they refer to the scenario's own faults.
func faultIndependentObjectives(spec *scenario.Spec) []string {
	var kept []string
	for i := range spec.Objectives {
		o := &spec.Objectives[i]
		name, _ := result.SplitName(o.Metric)
		m, known := scenario.MetricByName(name)
		if known && isRecordIntegrityMetric(name) && limitsWorseSide(o, m.Direction) {
			kept = append(kept, strconv.Quote(o.Expression))
		}
	}
	return kept
}

func isRecordIntegrityMetric(metric string) bool {
	for _, prefix := range []string{"records.lost.", "records.truncated", "records.duplicated.", "records.out_of_order", "durability.", "loss."} {
		if strings.HasPrefix(metric, prefix) {
			return true
		}
	}
	return false
}

// limitsWorseSide reports whether an objective limits how bad a metric may get.
func limitsWorseSide(o *scenario.Objective, better scenario.Direction) bool {
	if o.Aggregate != scenario.AggregateProbability {
		return keepsOnBetterSide(o.Op, better)
	}
	likely := scenario.LessIsBetter // assume that the objective gives the probability of a bad event
	if keepsOnBetterSide(o.InnerOp, better) {
		likely = scenario.MoreIsBetter
	}
	return keepsOnBetterSide(o.Op, likely)
}

// keepsOnBetterSide reports whether a comparison requires a value to stay on the better side of its
// limit.
func keepsOnBetterSide(op scenario.Op, better scenario.Direction) bool {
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
