package gate

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/compare"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// compareKeyMetrics compares the key metrics of the current and baseline scenarios, in their own runs and in each
// further analysis. It adds findings for regressions and improvements.
func (c *ScenarioReport) compareKeyMetrics(in *Input) error {
	hasNoEffect := len(in.Current.Set.Alerts)+len(in.Baseline.Set.Alerts) == 0 &&
		len(in.WeakenedGuarantees)+len(in.StrengthenedGuarantees)+len(in.Calculated) == 0
	for _, analysis := range in.Analyses() {
		areEqual, err := c.compareAnalysis(in, analysis)
		if err != nil {
			return fmt.Errorf("comparing %s with the baseline: %w", in.Current.Spec.Name, err)
		}
		hasNoEffect = hasNoEffect && areEqual
	}
	hasSameWorstCases := c.compareWorstCases(in)
	c.addUnsettledLosses(in)
	if hasNoEffect && hasSameWorstCases {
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
	before, after := in.resultsOf(analysis)
	if before == nil || after == nil {
		c.addFinding(SeverityInconclusive,
			"figures with "+analysis.Label("")+" were not compared, because one version has none")
		return false, nil
	}
	comparison, err := in.compareRows(analysis, before, after)
	c.addLossChanges(in, analysis, comparison)
	if in.ComparisonScope == ScopePerTopic &&
		(errors.Is(err, compare.ErrNoMetric) || (err == nil && len(comparison.Rows) == 0)) {
		c.addFinding(SeverityNotice, "figures were not compared, because the baseline's totals cover other topics")
		return false, nil
	}
	if err != nil {
		return false, err
	}
	isDifferent := func(r compare.Row) bool { return r.Verdict != compare.Equal && r.Verdict != compare.NoData }
	areEqual = totalLoss.meanIn(before, "") == totalLoss.meanIn(after, "") && len(comparison.Rows) > 0 &&
		len(comparison.UnlikeMetrics) == 0 && !slices.ContainsFunc(comparison.Rows, isDifferent)
	c.addDifferences(in, comparison, analysis)
	return areEqual, nil
}

// resultsOf returns the results of an analysis in both versions.
func (in *Input) resultsOf(analysis scenario.Analysis) (before, after *result.Set) {
	return in.Baseline.Set.OfAnalysis(analysis), in.Current.Set.OfAnalysis(analysis)
}

// compareRows tests the key metrics and the selected metrics of an analysis.
func (in *Input) compareRows(analysis scenario.Analysis, before, after *result.Set) (*compare.Comparison, error) {
	metrics := append(keyRowPatterns(""), in.partRowPatterns(analysis)...)
	if in.ComparisonScope == ScopePerTopic {
		metrics = keyRowPatterns(anyTopic)
	}
	if before.Years != nil && after.Years != nil {
		metrics = slices.DeleteFunc(metrics, isCoveredByYearlyDurability)
	}
	for _, o := range in.objectivesOf(analysis) {
		if in.ComparisonScope != ScopePerTopic || strings.Contains(o.Metric, "topic=") {
			metrics = append(metrics, rowTitlesOf(&o, before, after)...)
		}
	}

	return compare.Compare(
		compare.Input{Set: before.WithOmittedCountsAsZero()},
		compare.Input{Set: after.WithOmittedCountsAsZero()},
		compare.Options{
			SignificanceLevel: in.SignificanceLevel,
			MetricPatterns:    append(metrics, in.comparedPatterns(analysis)...),
			FailOnRegression:  true,
			TolerancePercent:  regressionTolerancePercent,
			OnlyOwnRuns:       true,
		},
	)
}

// rowTitlesOf returns the rows that compare the figure of an objective. Losses have their own tests, unless they come
// from windows.
func rowTitlesOf(o *scenario.Objective, before, after *result.Set) (titles []string) {
	name, labels := result.SplitMetricName(o.Metric)
	metric, found := scenario.MetricByName(name)
	if kind := lossKindOf(name); !found || (kind != nil && !kind.isFromWindows(labels, before, after)) {
		return nil
	}
	for _, statistic := range objectives.ClosestStatistics(o, metric.Kind) {
		titles = append(titles, (&compare.Row{Metric: o.Metric, Statistic: statistic}).Title())
	}
	return titles
}

// addLossChanges adds the losses that are worse, and the nines that are better. It omits what would only repeat
// another loss, or a failing row of the comparison, which may be nil.
func (c *ScenarioReport) addLossChanges(in *Input, analysis scenario.Analysis, comparison *compare.Comparison) {
	before, after := in.resultsOf(analysis)
	isYear := haveIncidents(before, after)
	fails := func(r compare.Row) bool {
		if lossKindOf(r.Metric) == nil || !r.IsRegression || isNegligibleDurabilityDrop(&r) {
			return false
		}
		ruled, _ := in.ruleOn(analysis, &r, comparison.Rows)
		return ruled == isRegression && in.isRowSelected(analysis, &r, comparison.Rows)
	}
	if !isYear && comparison != nil && slices.ContainsFunc(comparison.Rows, fails) {
		return
	}
	changes := in.compareLosses(analysis)
	for _, change := range changes {
		message := in.describeLossChange(analysis, change)
		switch {
		case in.isRepetition(analysis, change, changes):
		case change.verdict == lossWorse:
			c.Findings = append(c.Findings, Finding{
				Severity: SeverityFailure, Message: "worse: " + message, Detail: change.explainIncrease(before, after),
			})
		case change.verdict == lossBetter && isYear:
			c.addFinding(SeverityInfo, "better: "+message)
		}
	}
}

// addUnsettledLosses makes the check inconclusive if a loss is unsettled, unless it fails anyway.
func (c *ScenarioReport) addUnsettledLosses(in *Input) {
	if c.State() == StateRegressed {
		return
	}
	for _, analysis := range in.Analyses() {
		changes := in.compareLosses(analysis)
		for _, change := range changes {
			if change.verdict == lossUnsettled && !in.isRepetition(analysis, change, changes) {
				c.Findings = append(c.Findings, Finding{
					Severity: SeverityInconclusive,
					Message:  "possibly worse: " + in.describeLossChange(analysis, change),
					Detail:   in.withTimeAdvice("the samples do not rule out twice the loss"),
				})
			}
		}
	}
}

func (in *Input) withTimeAdvice(detail string) string {
	if in.IsOutOfTime {
		return detail + "; a longer --max-time may settle it"
	}
	return detail
}

// isRepetition reports whether no objective names a durability, and an earlier one has the same verdict.
func (in *Input) isRepetition(analysis scenario.Analysis, c lossChange, changes []lossChange) bool {
	if (c.kind != ackedLoss && c.kind != totalLoss) || in.hasObjectiveOn(analysis, c.kind.metric+c.labels) {
		return false
	}
	return slices.ContainsFunc(changes[:slices.Index(changes, c)], func(o lossChange) bool {
		return o.labels == c.labels && o.verdict == c.verdict
	})
}

func (in *Input) describeLossChange(analysis scenario.Analysis, c lossChange) string {
	before, after := in.resultsOf(analysis)
	if haveIncidents(before, after) && result.DurabilityOf(c.kind.metric) != nil {
		return analysis.Label(c.kind.metric+c.labels) + " " + c.describeNines(before, after)
	}
	was, now := c.kind.meanIn(before, c.labels), c.kind.meanIn(after, c.labels)
	return analysis.Label(c.kind.title+c.labels) + " " + formatChange(was, now, "records")
}

// describeRow returns the figure of a row and its change.
func describeRow(r *compare.Row) string {
	return r.Label() + " " + formatChange(float64(r.EstimateA.Value), float64(r.EstimateB.Value), r.Unit)
}

func formatChange(before, after float64, unit string) string {
	was, now := format.DistinctQuantities(before, after, unit)
	return was + " → " + now
}

// minReportedImprovement is the relative change below which an improvement is not worth a line.
const minReportedImprovement = 0.001

// isWorthReporting reports whether an improvement is large enough for a line. A ratio has no relative change, so the
// digits that would be shown decide.
func isWorthReporting(r *compare.Row) bool {
	was, now := format.DistinctQuantities(float64(r.EstimateA.Value), float64(r.EstimateB.Value), r.Unit)
	isTiny := math.Abs(float64(r.RelativeChange)) < minReportedImprovement
	return was != now && !isTiny
}

// addDifferences adds a finding for each regression in a comparison. The improvements share one, and so do the
// changes that are accepted for the same reason.
func (c *ScenarioReport) addDifferences(in *Input, comparison *compare.Comparison, analysis scenario.Analysis) {
	before, after := in.resultsOf(analysis)
	describe := func(r compare.Row) string {
		r.Metric = analysis.Label(r.Metric)
		return describeRow(&r)
	}

	var better, cheaper []string
	accepted := map[ruling][]string{}
	for _, r := range comparison.Rows {
		if haveIncidents(before, after) && lossKindOf(r.Metric) != nil {
			continue
		}
		isWorse := r.IsRegression && !isNegligibleDurabilityDrop(&r)
		switch {
		case isWorse || !in.isImprovement(analysis, &r, comparison):
		case result.BaseName(r.Metric) == metricname.ConsumersTime:
			cheaper = append(cheaper, describe(r))
		default:
			better = append(better, describe(r))
		}
		if !isWorse && !r.IsUndecided {
			continue
		}

		ruled, decisive := in.ruleOn(analysis, &r, comparison.Rows)
		worse := in.findingIfWorse(analysis, &r, comparison)
		switch {
		case ruled < restsOnGuess && isWorse && !in.isExplainedBySample(analysis, &r, comparison):
			accepted[ruled] = append(accepted[ruled], describe(decisive))
			continue
		case ruled < restsOnGuess, !isWorse && worse.Severity != SeverityFailure:
			continue
		case !isWorse:
			worse = Finding{
				Severity: SeverityInconclusive,
				Message:  "possibly worse: ",
				Detail:   compare.UndecidedReason,
			}
		case ruled == restsOnGuess && worse.Severity == SeverityFailure:
			worse = Finding{Severity: SeverityInconclusive, Message: "possibly worse: ", Detail: guessedFigure}
		}
		worse.Message += describe(decisive)
		c.Findings = append(c.Findings, worse)
	}

	c.addAcceptedChanges(accepted)
	if len(better) > 0 {
		c.addFinding(SeverityInfo, "better: "+strings.Join(better, "; "))
	}
	if len(cheaper) > 0 {
		c.addFinding(SeverityInfo, "lower cost: "+strings.Join(cheaper, "; "))
	}
	c.addUncomparedFigures(in, comparison, analysis)
}

// isImprovement reports whether a row is better, and not merely because fewer records get through. Without writes,
// for example, there is no lag.
func (in *Input) isImprovement(analysis scenario.Analysis, r *compare.Row, comparison *compare.Comparison) bool {
	before, after := in.resultsOf(analysis)
	keptShare := func(set *result.Set) float64 {
		return 1 - totalLoss.meanIn(set, "")/max(1, set.MeanOrZero(totalLoss.total))
	}
	isSideEffect := keptShare(before) > toleratedRatio*keptShare(after) && !isLossOrNines(result.BaseName(r.Metric))

	return r.Verdict == compare.Better && r.DuplicateOf == "" && isWorthReporting(r) && !isSideEffect &&
		!in.isExplainedBySample(analysis, r, comparison)
}

func (c *ScenarioReport) addAcceptedChanges(accepted map[ruling][]string) {
	for _, a := range acceptedRulings {
		if changes := accepted[a.ruling]; len(changes) > 0 {
			changes = format.Abbreviate(changes, maxListedNames, maxListedNames)
			c.addFinding(SeverityNotice, a.prefix+strings.Join(changes, "; "))
		}
	}
}

// addUncomparedFigures makes the check inconclusive if the runs cannot show a regression.
func (c *ScenarioReport) addUncomparedFigures(in *Input, comparison *compare.Comparison, analysis scenario.Analysis) {
	for _, metric := range comparison.UnlikeMetrics {
		if in.selectsAnyStatistic(analysis, metric) && !in.isLeftToObjectives(analysis, metric) &&
			!in.isTooFewToFail(analysis, metric) {
			c.Findings = append(c.Findings, Finding{
				Severity: SeverityInconclusive,
				Message:  metric + " may be worse, but only one version was simulated in enough detail to show it",
				Detail:   "compare both with `kafkasim run --exact`",
			})
		}
	}
	g := comparison.RegressionCheck
	if g.Verdict == compare.RegressionCheckNoData && !g.HasEnoughRuns && comparison.HardwareGuess == nil {
		c.addFinding(SeverityInconclusive, "too few runs to compare the figures with the baseline's")
	}
}

const guessedFigure = "it rests on a guessed rate or processing time; supply those to get a verdict"

// findingIfWorse returns the finding for a regression in a row, with only the start of its message.
func (in *Input) findingIfWorse(analysis scenario.Analysis, r *compare.Row, comparison *compare.Comparison) Finding {
	const unconfirmed = "the difference may be chance, because few incidents were simulated"
	f := Finding{
		Severity: SeverityFailure, Message: "worse: ", Detail: describePairedRuns(in.Current.Set.OfAnalysis(analysis)),
	}
	if in.isExplainedBySample(analysis, r, comparison) {
		f = Finding{Severity: SeverityNotice, Message: "possibly worse: ", Detail: unconfirmed}
		if hasDoubled(r) {
			f.Severity = SeverityInconclusive
			f.Detail = in.withTimeAdvice(unconfirmed)
		}
	}
	if !in.isRowSelected(analysis, r, comparison.Rows) {
		f.Severity = SeverityNotice
		f.Detail = notSelected
	}
	return f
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
	if r.Unit == "nines" {
		return r.EstimateA.Value-r.EstimateB.Value < ninesTolerance
	}
	// A durability in nines is −log10 of the fraction of records lost.
	return math.Log10(1-float64(r.EstimateB.Value))-math.Log10(1-float64(r.EstimateA.Value)) < ninesTolerance
}
