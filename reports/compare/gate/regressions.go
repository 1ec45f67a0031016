package gate

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// compareKeyMetrics compares the key metrics of the current and baseline scenarios, in their own runs and in each
// further analysis. It adds findings for regressions and improvements.
func (c *ScenarioReport) compareKeyMetrics(in *Input) error {
	hasNoEffect := len(in.Current.Set.Alerts)+len(in.Baseline.Set.Alerts) == 0 &&
		len(in.WeakenedGuarantees)+len(in.StrengthenedGuarantees) == 0
	for _, analysis := range slices.Insert(in.Current.Spec.FurtherAnalyses(), 0, scenario.OwnRuns) {
		areEqual, err := c.compareAnalysis(in, analysis)
		if err != nil {
			return fmt.Errorf("comparing %s with the baseline: %w", in.Current.Spec.Name, err)
		}
		hasNoEffect = hasNoEffect && areEqual
	}
	if hasNoEffect {
		c.Findings = append(c.Findings, Finding{
			Severity: SeverityInfo,
			Message:  "the change has no effect on any figure",
			Detail:   describePairedRuns(in.Current.Set),
		})
	}
	return nil
}

// compareAnalysis compares the results of one analysis in paired runs, and reports whether all figures are equal.
func (c *ScenarioReport) compareAnalysis(in *Input, analysis scenario.Analysis) (areEqual bool, err error) {
	before, after := in.Baseline.Set.OfAnalysis(analysis), in.Current.Set.OfAnalysis(analysis)
	if before == nil || after == nil {
		c.Findings = append(c.Findings, Finding{
			Severity: SeverityInconclusive,
			Message:  "figures with " + analysis.Label("") + " were not compared, because one version has none",
		})
		return false, nil
	}
	metrics := comparedRowTitles()
	findingCount := len(c.Findings)
	if in.ComparisonScope == ScopePerTopic {
		metrics = perTopicRowPatterns()
	}
	if before.Years != nil && after.Years != nil {
		for _, labels := range comparedLabels(after, in.ComparisonScope) {
			c.compareYearlyDurability(before, after, labels, analysis)
		}
		metrics = slices.DeleteFunc(metrics, isCoveredByYearlyDurability)
	}
	comparison, err := compare.Compare(
		compare.Input{Set: before.WithOmittedCountsAsZero()},
		compare.Input{Set: after.WithOmittedCountsAsZero()},
		compare.Options{
			SignificanceLevel: in.SignificanceLevel,
			MetricPatterns:    metrics,
			FailOnRegression:  true,
			TolerancePercent:  regressionTolerancePercent,
			OnlyOwnRuns:       true,
		},
	)
	if in.ComparisonScope == ScopePerTopic &&
		(errors.Is(err, compare.ErrNoMetric) || (err == nil && len(comparison.Rows) == 0)) {
		c.Findings = append(c.Findings, Finding{
			Severity: SeverityNotice,
			Message:  "figures were not compared, because the baseline's totals cover other topics",
		})
		return false, nil
	}
	if err != nil {
		return false, err
	}
	isDifferent := func(r compare.Row) bool { return r.Verdict != compare.Equal && r.Verdict != compare.NoData }
	areEqual = len(c.Findings) == findingCount && len(comparison.Rows) > 0 &&
		!slices.ContainsFunc(comparison.Rows, isDifferent)
	c.addDifferences(comparison, analysis, describePairedRuns(after))
	return areEqual, nil
}

// minReportedImprovement is the relative change below which an improvement is not worth a line.
const minReportedImprovement = 0.001

// addDifferences adds a finding for each regression in a comparison, and one for all improvements.
func (c *ScenarioReport) addDifferences(comparison *compare.Comparison, analysis scenario.Analysis, evidence string) {
	var better []string
	for _, r := range comparison.Rows {
		r.Metric = analysis.Label(r.Metric)
		message := fmt.Sprintf("%s %s → %s", r.Title(),
			format.Quantity(float64(r.EstimateA.Value), r.Unit), format.Quantity(float64(r.EstimateB.Value), r.Unit))
		isTiny := math.Abs(float64(r.RelativeChange)) < minReportedImprovement
		switch {
		case r.IsRegression && !isNegligibleDurabilityDrop(&r):
			c.Findings = append(c.Findings, Finding{
				Severity: SeverityFailure, Message: "worse: " + message, Detail: evidence,
			})
		case r.Verdict == compare.Better && r.DuplicateOf == "" && !isTiny:
			better = append(better, message)
		}
	}
	if len(better) > 0 {
		c.Findings = append(c.Findings, Finding{
			Severity: SeverityInfo, Message: "better: " + strings.Join(better, "; "),
		})
	}
	if comparison.RegressionCheck.Verdict == compare.RegressionCheckNoData && comparison.HardwareGuess == nil {
		c.Findings = append(c.Findings, Finding{
			Severity: SeverityInconclusive, Message: "too few runs to compare the figures with the baseline's",
		})
	}
}

func describePairedRuns(set *result.Set) string {
	return fmt.Sprintf("%d runs of each, with the same random numbers", set.Replications)
}

// ninesTolerance is the drop in durability, in nines, below which a change is ignored.
const ninesTolerance = 0.1

// isNegligibleDurabilityDrop reports whether r is a durability row that fell by less than
// ninesTolerance.
func isNegligibleDurabilityDrop(r *compare.Row) bool {
	if !strings.HasPrefix(r.Metric, "durability.") {
		return false
	}
	// A durability in nines is −log10 of the fraction of records lost.
	return math.Log10(1-float64(r.EstimateB.Value))-math.Log10(1-float64(r.EstimateA.Value)) < ninesTolerance
}
