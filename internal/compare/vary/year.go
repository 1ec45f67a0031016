package vary

import (
	"context"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/internal/compare"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// valueInYear returns a function that takes a value from the year that was added to a run. Without one, it gives NaN.
func valueInYear(valueOf func(*VariantRun) float64) func(*VariantRun) float64 {
	return func(run *VariantRun) float64 {
		if run.Set.Yearly == nil {
			return math.NaN()
		}
		return valueOf(&VariantRun{Spec: run.Spec, Set: run.Set.Yearly})
	}
}

// columnInYear returns the same column for the year that was added to a run.
func columnInYear(c Column) Column {
	c.Name = scenario.OneYear.Label(c.Name)
	c.Metric = scenario.OneYear.Label(c.Metric)
	c.valueOf = valueInYear(c.valueOf)
	return c
}

// isSameMetric reports whether two names refer to one metric of a result. They can differ if the result is itself a
// year.
func isSameMetric(set *result.Set, a, b string) bool {
	sourceA, nameA := set.Source(a)
	sourceB, nameB := set.Source(b)
	return a == b || (sourceA == sourceB && nameA == nameB)
}

// unreadInYearColumn is titled unlike its counterpart, because the nines beside it also count records that were read.
func unreadInYearColumn() Column {
	c := columnInYear(silentlyLostColumn)
	c.Title = "lost unread"
	return c
}

var storedNinesColumn = ninesColumn(
	metricname.DurabilityStoredNines,
	"nines",
	newMeanColumn(metricname.DurabilityStoredNines, "").valueOf,
)

func ninesColumn(name, title string, valueOf func(*VariantRun) float64) Column {
	return Column{Name: name, Title: title, Metric: name, Unit: "nines", isFreeOfLimit: true, valueOf: valueOf}
}

// humanErrorColumn returns the stored nines with or without the human error. It has no values if the objectives
// judge those nines, because storedNinesColumn shows them.
func humanErrorColumn(hasHumanError bool) Column {
	title := "nines " + compare.HumanErrorStatistic(hasHumanError)
	return ninesColumn(strings.ReplaceAll(title, " ", "_"), title, func(run *VariantRun) float64 {
		m, found := run.Set.NinesByHumanError(metricname.DurabilityStoredNines, hasHumanError)
		if !found || run.Set.Years.HumanError.IsExcluded != hasHumanError || !HasCompleteLossCounts(run) {
			return math.NaN()
		}
		return m.Mean
	})
}

// storedLossCriterion ranks options by the records that their year removes from the log, with or without the human error.
// After AlignRetentions, keeping less is no advantage.
func storedLossCriterion(hasHumanError bool) rankingCriterion {
	c := silentLossCriterion
	c.valueFormat = "loses %s from the log"
	if !hasHumanError {
		c.valueFormat += " without human error"
	}
	// Stored records are traded only for money, and only in the view that the objective judges.
	c.isAcceptable = func(run *VariantRun, isCheaper bool) bool {
		y := run.Set.YearlyBreakdown()
		return isCheaper && (y == nil || y.HumanError == nil || y.HumanError.IsExcluded != hasHumanError)
	}
	c.farWorsePhrase = "lose far more stored records"
	c.objectiveMetricPrefixes = []string{metricname.RecordsTruncated, metricname.DurabilityStored}
	c.valueOf = func(run *VariantRun) float64 {
		own := run.Set.Years
		if own == nil || own.Sample == nil || !HasCompleteLossCounts(run) {
			return math.NaN()
		}
		if effect := own.HumanError; (effect == nil && !hasHumanError) ||
			(effect != nil && effect.IsExcluded && hasHumanError) {
			return math.NaN()
		}

		lost := own.Sample.ComparableHarm(metricname.RecordsTruncated, hasHumanError).Mean
		if lost < run.Set.MeanOrZero(metricname.RecordsAcked)*result.MinMeaningfulLoss {
			return 0
		}
		return format.RoundSignificant(lost, 2) // Further digits are noise, which must not decide a tie.
	}
	return c
}

// AlignRetentions lets NewTable rank the runs at each topic's shortest retention in any of them.
func AlignRetentions(ctx context.Context, runs []VariantRun) error {
	sets := make([]*result.Set, len(runs))
	for i := range runs {
		sets[i] = runs[i].Set
	}

	aligned, err := result.AlignRetentions(ctx, sets...)
	for i, set := range aligned {
		runs[i].Set = set
	}
	return err
}
