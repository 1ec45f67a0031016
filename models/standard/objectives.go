package standard

import (
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// objectives are those of a scenario that any fault is to leave alone: on records that are lost,
// there twice or out of order, as a list has them. One that wants to see a loss speaks of the scenario's own faults.
func objectives(spec *scenario.Spec) []string {
	var kept []string
	for i := range spec.Objectives {
		o := &spec.Objectives[i]
		name, _ := result.SplitName(o.Metric)
		m, known := scenario.MetricByName(name)
		if known && aboutRecords(name) && wantsBetter(o, m.Better) {
			kept = append(kept, strconv.Quote(o.Expression))
		}
	}
	return kept
}

func aboutRecords(metric string) bool {
	for _, of := range []string{"records.lost.", "records.truncated", "records.duplicated.", "records.out_of_order", "durability.", "loss."} {
		if strings.HasPrefix(metric, of) {
			return true
		}
	}
	return false
}

// wantsBetter reports whether an objective bounds a metric on its worse side.
func wantsBetter(o *scenario.Objective, better scenario.Direction) bool {
	if o.Aggregate != scenario.AggregateProbability {
		return bounds(o.Op, better)
	}
	likely := scenario.LessIsBetter // what it gives a probability of is bad
	if bounds(o.InnerOp, better) {
		likely = scenario.MoreIsBetter
	}
	return bounds(o.Op, likely)
}

// bounds reports whether a comparison keeps a value on its better side.
func bounds(op scenario.Op, better scenario.Direction) bool {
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
