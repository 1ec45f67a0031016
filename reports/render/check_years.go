package render

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare"
	"github.com/kafkasim/kafkasim/reports/compare/gate"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// checkedYears returns the nines of the checked scenarios, worst first. It omits unchanged scenarios beside others.
func checkedYears(r *gate.Report) (sections []section) {
	const maxScenarios = 10
	for _, c := range r.ScenariosWorstFirst() {
		if c.Year == nil || (c.IsUnchanged && len(r.Scenarios) > 1) || len(sections) == maxScenarios {
			continue
		}
		var lines summaryList
		if len(r.Scenarios) > 1 {
			lines = append(lines, summaryLine{label: "Scenario", text: c.Name})
		}
		for _, line := range SummarizeCheckedYear(c.Year) {
			lines = append(lines, summaryLine{label: line.Label, text: line.Text})
		}
		sections = append(sections, section{blocks: []block{lines}})
	}
	return sections
}

// SummarizeCheckedYear returns the lines on a scenario's year in the report of `kafkasim check`.
func SummarizeCheckedYear(y *gate.YearSummary) []gate.YearLine {
	if len(y.StoredLines) > 0 {
		return y.StoredLines
	}

	both := func(describe func(*result.Set, string) string, metric string) string {
		if y.Before == nil {
			return describe(y.After, metric)
		}
		return describeChange(describe(y.Before, metric), describe(y.After, metric))
	}
	period := y.After.Years.DescribePeriod()
	stored := describeNinesChange(y, metricname.DurabilityStoredNines, (*result.Set).Metric)
	lines := []gate.YearLine{{Label: "Nines", Text: stored + " for stored records"}}
	if effect := y.After.Years.HumanError; effect != nil {
		other := func(set *result.Set, name string) (*result.Metric, bool) {
			return set.NinesByHumanError(name, effect.IsExcluded)
		}
		lines = append(lines, gate.YearLine{
			Text: describeNinesChange(y, metricname.DurabilityStoredNines, other) +
				" " + compare.HumanErrorStatistic(effect.IsExcluded),
		})
	}
	for _, labels := range y.NamedLabels {
		change := describeNinesChange(y, metricname.DurabilityStoredNines+labels, (*result.Set).Metric)
		lines = append(lines, gate.YearLine{Text: change + " for " + labels})
	}
	if acked := describeNinesChange(y, metricname.DurabilityAckedNines, (*result.Set).Metric); acked != stored {
		lines = append(lines, gate.YearLine{Text: acked + " before being read"})
	}
	lines = append(lines, gate.YearLine{
		Label: "Lost", Text: both(describeYearlyFigure, metricname.RecordsTruncated) + " stored records " + period,
	})
	if y.Before != nil && compare.DifferInRetention(y.Before, y.After, metricname.RecordsTruncated) {
		lines = append(
			lines,
			gate.YearLine{
				Label: "Retention",
				Text: "a longer one puts more records at risk, which objectives count. " +
					"Regressions are judged at the shorter one",
			},
		)
	}

	if all := describeNinesChange(y, metricname.DurabilityEndToEndNines, (*result.Set).Metric); all != stored {
		lines = append(lines, gate.YearLine{Label: "End to end", Text: all + " nines for delivery"})
		lines = append(
			lines,
			gate.YearLine{Label: "Undelivered", Text: both(describeTotalLoss, "") + " records " + period},
		)
	}
	if len(y.ChangedSettings) > 0 {
		lines = append(lines, gate.YearLine{Label: "Changed", Text: listSettingChanges(y.ChangedSettings)})
	}
	isOnlyRepetition := len(y.Gains) == 0 && slices.Equal(y.Costs, result.StoredDurability.Losses)
	if len(y.Costs) == 0 || isOnlyRepetition {
		return lines
	}
	list := func(metrics []string) string {
		var parts []string
		for _, metric := range metrics {
			parts = append(parts, tradedFigureTitles[metric]+" "+both(describeYearlyFigure, metric))
		}
		return strings.Join(parts, "; ") + " " + period
	}
	if len(y.Gains) > 0 {
		lines = append(lines, gate.YearLine{Label: "Gain", Text: list(y.Gains)})
	}
	return append(lines, gate.YearLine{Label: "Cost", Text: list(y.Costs)})
}

var tradedFigureTitles = map[string]string{
	metricname.RecordsTruncated:       "silently lost records",
	metricname.RecordsLostBuffer:      "failed sends (buffer full)",
	metricname.RecordsLostExpired:     "failed sends (timed out)",
	metricname.RecordsLostClientCrash: "records lost in producer crashes",
	metricname.ProduceAvailability:    "write downtime of an average partition",
	metricname.ProduceStall:           "longest write stall",
}

// describeNinesChange returns a durability of both versions. It omits a lower bound of the baseline that would make
// the new figure look like a gain.
func describeNinesChange(
	y *gate.YearSummary,
	name string,
	find func(*result.Set, string) (*result.Metric, bool),
) string {
	now, found := find(y.After, name)
	if !found || math.IsNaN(now.Mean) {
		return "unknown"
	}
	if y.Before == nil {
		return describeNinesWithInterval(now)
	}

	was, found := find(y.Before, name)
	if !found || math.IsNaN(was.Mean) || (was.Bound && was.Mean < now.Mean) {
		return describeNinesWithInterval(now) + " (no estimate in the baseline)"
	}
	return describeChange(describeNinesWithInterval(was), describeNinesWithInterval(now))
}

func describeChange(before, after string) string {
	if before == after {
		return "still " + after
	}
	return before + " → " + after
}

func describeNinesWithInterval(m *result.Metric) string {
	nines, isLowerBound := m.SingleValue()
	return objectives.FormatNines(nines, isLowerBound) + ninesIntervalSuffix(m.CI95, isLowerBound)
}

func describeTotalLoss(set *result.Set, labels string) string {
	sum := 0.0
	for _, name := range result.LostRecordMetricNames {
		sum += set.MeanOrZero(name + labels)
	}
	return FormatMeanLoss(sum)
}

func describeYearlyFigure(set *result.Set, metric string) string {
	mean := set.MeanOrZero(metric)
	switch metric {
	case metricname.ProduceAvailability:
		return format.ApproximateQuantity(unavailableSeconds(set, mean), "s")
	case metricname.ProduceStall:
		return format.ApproximateQuantity(mean, "s")
	}
	return FormatMeanLoss(mean)
}

func listSettingChanges(changes []compare.SettingChange) string {
	const maxShown = 4
	var parts []string
	for _, c := range changes[:min(len(changes), maxShown)] {
		parts = append(parts,
			fmt.Sprintf("%.120s: %.80s → %.80s", c.Name, cmp.Or(c.A, "not set"), cmp.Or(c.B, "not set")))
	}
	if len(changes) > maxShown {
		parts = append(parts, "and "+format.Count(len(changes)-maxShown, "more setting"))
	}
	return strings.Join(parts, "; ")
}
