package objectives

import (
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// FormatNines formats a durability without its unit, as in "6.35", "≥ 8.6" or "over 12".
func FormatNines(value float64, isLowerBound bool) string {
	switch {
	case value > result.MaxMeaningfulNines:
		return "over " + format.Number(result.MaxMeaningfulNines)
	case isLowerBound && !math.IsNaN(value):
		return "≥ " + format.RoundedQuantity(value, "")
	}
	return format.RoundedQuantity(value, "")
}

// FormatRoundedNines is like FormatNines, with at most one decimal.
func FormatRoundedNines(value float64, isLowerBound bool) string {
	switch {
	case value > result.MaxMeaningfulNines:
	case isLowerBound:
		value = math.Floor(10*value) / 10
	default:
		value = math.Round(10*value) / 10
	}
	return FormatNines(value, isLowerBound)
}

// FormatNinesInterval formats the interval of a durability. It returns "" if all of it is over 12 nines.
func FormatNinesInterval(ci result.Interval) string {
	switch {
	case ci.Low > result.MaxMeaningfulNines:
		return ""
	case ci.High > result.MaxMeaningfulNines:
		return FormatNines(ci.Low, false) + " … " + FormatNines(ci.High, false)
	}
	return format.RoundedInterval(ci.Low, ci.High, "")
}

// LeadingDurability returns the durability that output shows first. The stored one is optional.
func LeadingDurability(set *result.Set) *result.Durability {
	if _, found := set.Metric(metricname.DurabilityStoredNines); found {
		return result.StoredDurability
	}
	return result.AckedDurability
}

// addStoredNinesCaveat marks a pass on durability.acked if durability.stored misses the same limit.
func (ev *objectiveEvaluator) addStoredNinesCaveat(r *result.ObjectiveResult, o *scenario.Objective) {
	if r.Verdict != result.Pass || result.DurabilityOf(o.Metric) != result.AckedDurability {
		return
	}
	_, labels := result.SplitMetricName(o.Metric)
	nines, found := ev.results.Metric(metricname.DurabilityStoredNines + labels)
	if !found || nines.Bound {
		return
	}

	onStored := *o
	onStored.Metric = strings.Replace(o.Metric, metricname.DurabilityAcked, metricname.DurabilityStored, 1)
	stored := ev.evaluate(&onStored)
	if !stored.IsBeyondLimit() {
		return
	}
	value := nines.Mean
	if stored.Unit == "nines" { // The objective may have an aggregate, such as min().
		value = stored.Observed
	}
	addCaveat(r, "only "+FormatRoundedNines(value, false)+" nines if records that are lost after being read count too")
}

func addCaveat(r *result.ObjectiveResult, caveat string) {
	r.Caveat = strings.TrimPrefix(r.Caveat+"; "+caveat, "; ")
}
