package standard

import (
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
)

// objectives are those of a scenario that any fault is to leave alone: on records that are lost,
// there twice or out of order, as a list has them. One that wants to see a loss speaks of the scenario's own faults.
func objectives(spec *scenarios.Spec) []string {
	var kept []string
	for i := range spec.Objectives {
		o := &spec.Objectives[i]
		name, _ := result.SplitName(o.Metric)
		m, known := scenarios.MetricByName(name)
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
func wantsBetter(o *scenarios.Objective, better scenarios.Direction) bool {
	if o.Aggregate != scenarios.AggregateProbability {
		return bounds(o.Op, better)
	}
	likely := scenarios.LessIsBetter // what it gives a probability of is bad
	if bounds(o.InnerOp, better) {
		likely = scenarios.MoreIsBetter
	}
	return bounds(o.Op, likely)
}

// bounds reports whether a comparison keeps a value on its better side.
func bounds(op scenarios.Op, better scenarios.Direction) bool {
	switch op {
	case scenarios.OpLess, scenarios.OpLessEqual:
		return better == scenarios.LessIsBetter
	case scenarios.OpGreater, scenarios.OpGreaterEqual:
		return better == scenarios.MoreIsBetter
	case scenarios.OpEqual:
		return true
	case scenarios.OpNotEqual:
	}
	return false
}
