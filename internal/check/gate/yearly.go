package gate

import (
	"cmp"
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

// A YearSummary holds the years of both versions of a scenario, with which the report starts.
type YearSummary struct {
	Before, After   *result.Set // Before is nil unless the versions were compared
	NamedLabels     []string    // of the topics and producers whose durability an objective limits
	ChangedSettings []compare.SettingChange
	// Topic is set if the versions have other topics, so that their totals are not comparable. It is the least durable
	// of the topics that both have, and the summary shows its figures instead.
	Topic string
	// Gains and Costs are the metrics of the year that are significantly better and worse.
	Gains, Costs []string

	StoredLines []YearLine // from the baseline file; if set, all other fields are empty
}

// summarizeYear returns nil if the scenario has no result of the yearly model.
func summarizeYear(in *Input) *YearSummary {
	if in.Current.Set.YearlyBreakdown() == nil {
		return nil
	}
	y := &YearSummary{After: cmp.Or(in.Current.Set.Yearly, in.Current.Set)}
	for _, o := range in.objectivesOf(scenario.OneYear) {
		_, labels := result.SplitMetricName(o.Metric)
		if labels != "" && result.DurabilityOf(o.Metric) != nil && !slices.Contains(y.NamedLabels, labels) {
			y.NamedLabels = append(y.NamedLabels, labels)
		}
	}

	if in.comparesFigures() && in.ComparisonScope != ScopePerTopic && in.Baseline.Set.YearlyBreakdown() != nil {
		y.Before = cmp.Or(in.Baseline.Set.Yearly, in.Baseline.Set)
		y.ChangedSettings = compare.SettingsChangedBetween(in.Baseline.Spec, in.Current.Spec)
		if in.hasOther("topic") {
			y.chooseTopic(entityNamesOf(in.Current.Spec, "topic"))
		}
		if y.Topic == "" {
			y.findTrade(in.SignificanceLevel)
		}
	}
	return y
}

// chooseTopic sets Topic to the one with the fewest stored nines among those that have a figure in both years.
func (y *YearSummary) chooseTopic(topics []string) {
	fewest := math.Inf(1)
	for _, topic := range topics {
		name := metricname.DurabilityStoredNines + "{topic=" + topic + "}"
		_, isOld := y.Before.Metric(name)
		if now, found := y.After.Metric(name); isOld && found && now.Mean < fewest {
			fewest = now.Mean
			y.Topic = topic
		}
	}
}

func (y *YearSummary) findTrade(level float64) {
	for _, metric := range []string{
		metricname.RecordsTruncated, metricname.RecordsLostBuffer, metricname.RecordsLostExpired,
		metricname.RecordsLostClientCrash, metricname.ProduceAvailability, metricname.ProduceStall,
	} {
		switch {
		case isWorseInIncidents(y.After, y.Before, metric, level):
			y.Costs = append(y.Costs, metric)
		case isWorseInIncidents(y.Before, y.After, metric, level):
			y.Gains = append(y.Gains, metric)
		}
	}
}

// isWorseInIncidents reports whether the incidents of year a do significantly more harm to a metric than those of b.
func isWorseInIncidents(a, b *result.Set, metric string, level float64) bool {
	if !haveIncidents(a, b) {
		return false
	}

	ratio := 1.0
	if metric == metricname.RecordsTruncated { // Its calculated part has no sampling error.
		ratio = math.Pow(10, ninesTolerance)
	}
	hasHumanError := judgesHumanError(a) && judgesHumanError(b)
	inA := a.Years.Sample.ComparableHarm(metric, hasHumanError)
	inB := b.Years.Sample.ComparableHarm(metric, hasHumanError)
	return exceeds(inA, ratio, inB, level)
}

// isExplainedBySample reports whether a difference between two years may come from their samples of incidents. The rank
// test of a row cannot detect that, because all runs of a year are drawn from one sample.
func (in *Input) isExplainedBySample(analysis scenario.Analysis, r *compare.Row, comparison *compare.Comparison) bool {
	before, after := in.resultsOf(analysis)
	if !haveIncidents(before, after) {
		return false
	}
	level := in.SignificanceLevel / float64(2*max(1, comparison.TestedRowCount))
	_, isSampled := after.Years.Sample.Harm(r.Metric)
	return isSampled && !isWorseInIncidents(after, before, r.Metric, level) &&
		!isWorseInIncidents(before, after, r.Metric, level)
}

// hasDoubled reports whether the harm in a row has at least doubled. That of a share is its distance from 100 %.
func hasDoubled(r *compare.Row) bool {
	was, now := r.EstimateA.Value, r.EstimateB.Value
	if r.BetterDirection == scenario.LessIsBetter.String() {
		return now >= maxPassingLossRatio*was
	}
	return was <= 1 && 1-now >= maxPassingLossRatio*(1-was)
}

// unconfirmedDoublings returns the metrics of a year, other than losses, that make the check inconclusive.
func (in *Input) unconfirmedDoublings(analysis scenario.Analysis) (metrics []string) {
	before, after := in.resultsOf(analysis)
	if before == nil || after == nil || !haveIncidents(before, after) {
		return nil
	}
	comparison, err := in.compareRows(analysis, before, after)
	if err != nil {
		return nil // Evaluate reports the error.
	}
	for _, r := range comparison.Rows {
		if !r.IsRegression || lossKindOf(r.Metric) != nil {
			continue
		}
		ruled, _ := in.ruleOn(analysis, &r, comparison.Rows)
		if ruled == isRegression && in.findingIfWorse(analysis, &r, comparison).Severity == SeverityInconclusive {
			metrics = append(metrics, r.Metric)
		}
	}
	return metrics
}

// describeNines returns the nines on which the verdict of a change rests, with the ways in which they differ from those
// of the results.
func (c *lossChange) describeNines(before, after *result.Set) string {
	hasHumanError := judgesHumanError(after) != c.hasOtherHumanError
	describe := func(year *result.Set) string {
		harm := year.Years.Sample.ComparableHarm(c.kind.metric+c.labels, hasHumanError)
		lost := cmp.Or(max(0, harm.Mean), harm.BoundBeyond(result.Harm{}))
		return objectives.FormatNines(max(0, math.Log10(year.MeanOrZero(c.kind.total+c.labels)/lost)), harm.Mean <= 0)
	}

	text := describe(before) + " → " + describe(after)
	if c.hasOtherHumanError {
		text += " " + compare.HumanErrorStatistic(hasHumanError)
	}
	if compare.DifferInRetention(before, after, c.kind.metric+c.labels) {
		text += ", at the shorter retention"
	}
	return text
}

// explainIncrease returns the details of a loss that is worse.
func (c *lossChange) explainIncrease(before, after *result.Set) string {
	if !haveIncidents(before, after) {
		return describePairedRuns(after)
	}

	var details []string
	isDueToExcludedError := c.hasOtherHumanError && !judgesHumanError(after)
	if c.labels == "" && !isDueToExcludedError { // The causes cover all topics, and omit an excluded human error.
		details = append(details, describeLargestLossIncrease(before.Years, after.Years, c.kind))
	}
	if c.kind == ackedLoss && !losesMoreStoredRecords(before, after, c.labels) {
		details = append(details, "no more stored records are lost, but the acknowledged nines count only "+
			"unread records, so they depend on consumer lag")
	}

	details = slices.DeleteFunc(details, func(text string) bool { return text == "" })
	return strings.Join(details, "; ")
}

// losesMoreStoredRecords reports whether a year loses more stored records than another, with or without the human error.
func losesMoreStoredRecords(before, after *result.Set, labels string) bool {
	return slices.ContainsFunc([]bool{false, true}, func(hasHumanError bool) bool {
		was := before.Years.Sample.ComparableHarm(storedLoss.metric+labels, hasHumanError)
		now := after.Years.Sample.ComparableHarm(storedLoss.metric+labels, hasHumanError)
		return now.Mean > toleratedRatio*was.Mean
	})
}

// describeLargestLossIncrease describes the cause whose expected losses grew most.
func describeLargestLossIncrease(before, now *result.YearlyResult, kind *lossKind) string {
	largest := 0.0
	message := ""
	earlier := slices.Concat(before.Parts, before.Truncations)
	for _, p := range slices.Concat(now.Parts, now.Truncations) {
		if !slices.Contains(kind.counts, "records."+p.Lost) {
			continue
		}
		was := 0.0
		for _, o := range earlier {
			if o.Cause == p.Cause && o.Lost == p.Lost {
				was = o.Records
			}
		}
		if increase := p.Records - was; increase > largest && p.Records > toleratedRatio*was {
			largest = increase
			message = fmt.Sprintf("the largest increase is from the incident %q: records.%s %s → %s %s",
				scenario.FailureCauseTitle(p.Cause), p.Lost, format.ApproximateQuantity(was, "records"),
				format.ApproximateQuantity(p.Records, "records"),
				now.DescribePeriod())
		}
	}
	return message
}

// isCoveredByYearlyDurability reports whether a key metric is a record count or a durability. A year compares its
// nines instead.
func isCoveredByYearlyDurability(figure string) bool {
	return strings.HasPrefix(figure, "records.") || strings.HasPrefix(figure, "durability.")
}
