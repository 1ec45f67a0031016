package gate

import (
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// compareYearlyDurability compares the durability, in nines, of two results of the yearly model.
// The yearly model computes expected losses, so it reveals losses that are too rare to appear in
// most runs. A regression is reported together with the cause whose losses grew most.
func (c *ScenarioReport) compareYearlyDurability(before, now *result.Set, labels string, analysis scenario.Analysis) {
	for _, x := range []struct{ name, lossPrefix string }{
		{metricname.DurabilityAckedNines + labels, "lost.acked"},
		{metricname.DurabilityEndToEndNines + labels, "lost."},
	} {
		was, _ := before.Metric(x.name)
		is, _ := now.Metric(x.name)
		if was == nil || is == nil {
			continue
		}
		message := fmt.Sprintf("%s %s → %s", analysis.Label(x.name), formatNines(was), formatNines(is))
		switch {
		case hasSignificantlyFewerNines(is, was):
			c.Findings = append(c.Findings, Finding{
				Severity: SeverityFailure,
				Message:  "worse: " + message,
				Detail:   describeLargestLossIncrease(before.Years, now.Years, x.lossPrefix),
			})
			return // Stop at the first finding, because the end-to-end durability would only repeat it.
		case hasSignificantlyFewerNines(was, is):
			c.Findings = append(c.Findings, Finding{Severity: SeverityInfo, Message: "better: " + message})
			return
		case is.Mean+ninesTolerance < was.Mean:
			c.Findings = append(c.Findings, Finding{
				Severity: SeverityInfo,
				Message:  "possibly worse: " + message,
				Detail:   describeLargestLossIncrease(before.Years, now.Years, x.lossPrefix),
			})
			return
		}
	}
}

// comparedLabels returns the labels of the durabilities that are compared: those of the topics, or none for the total.
func comparedLabels(set *result.Set, scope ComparisonScope) (all []string) {
	if scope != ScopePerTopic {
		return []string{""}
	}
	for _, m := range set.LabelledMetrics(metricname.DurabilityEndToEndNines) {
		if _, labels := result.SplitMetricName(m.Name); strings.Contains(labels, "topic=") {
			all = append(all, labels)
		}
	}
	return all
}

// hasSignificantlyFewerNines reports whether m has fewer nines than other: its confidence interval
// lies entirely below other's, and the means differ by more than ninesTolerance.
func hasSignificantlyFewerNines(m, other *result.Metric) bool {
	return m.CI95.IsBelow(other.CI95) && m.Mean+ninesTolerance < other.Mean
}

func formatNines(m *result.Metric) string {
	if m.Bound {
		return "≥ " + format.Quantity(m.Mean, "")
	}
	return format.Quantity(m.Mean, "")
}

// describeLargestLossIncrease describes the cause whose expected losses grew most, among the kinds of
// loss that start with lossPrefix.
func describeLargestLossIncrease(before, now *result.YearlyResult, lossPrefix string) string {
	largest := 0.0
	message := ""
	for i := range now.Parts {
		p := &now.Parts[i]
		if !strings.HasPrefix(p.Lost, lossPrefix) {
			continue
		}
		was := 0.0
		for j := range before.Parts {
			if o := &before.Parts[j]; o.Cause == p.Cause && o.Lost == p.Lost {
				was = o.Records
			}
		}
		if increase := p.Records - was; increase > largest {
			largest = increase
			message = fmt.Sprintf("%s: records.%s %s → %s %s",
				scenario.FailureCauseTitle(p.Cause), p.Lost, format.Quantity(was, ""), format.Quantity(p.Records, ""),
				now.DescribePeriod())
		}
	}
	return message
}

// isCoveredByYearlyDurability reports whether the named metric is a record count or a durability.
// compareYearlyDurability already checks these metrics for results of the yearly model.
func isCoveredByYearlyDurability(figure string) bool {
	return strings.HasPrefix(figure, "records.") || strings.HasPrefix(figure, "durability.")
}
