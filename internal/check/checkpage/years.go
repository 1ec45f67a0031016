package checkpage

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/check/gate"
	"github.com/kafkasim/kafkasim/internal/compare"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// checkedYears returns the nines of the checked scenarios, worst first. It omits unchanged scenarios beside others.
func checkedYears(r *gate.Report) (sections []render.Section) {
	const maxScenarios = 10
	for _, c := range r.ScenariosWorstFirst() {
		if c.Year == nil || (c.IsUnchanged && len(r.Scenarios) > 1) || len(sections) == maxScenarios {
			continue
		}
		var lines render.SummaryList
		if len(r.Scenarios) > 1 {
			lines = append(lines, render.SummaryLine{Label: "Scenario", Text: c.Name})
		}
		for _, line := range SummarizeCheckedYear(c.Year) {
			lines = append(lines, render.SummaryLine{Label: line.Label, Text: line.Text})
		}
		sections = append(sections, render.NewSection("", lines))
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

	topicLabel := ""
	if y.Topic != "" {
		topicLabel = "{topic=" + y.Topic + "}"
	}
	storedNines := metricname.DurabilityStoredNines + topicLabel
	ackedNines := metricname.DurabilityAckedNines + topicLabel
	allNines := metricname.DurabilityEndToEndNines + topicLabel

	period := y.After.Years.DescribePeriod()
	stored := describeNinesChange(y, storedNines, (*result.Set).Metric)
	lines := listNinesChange(y, storedNines, "for stored records")
	lines[0].Label = "Nines"
	if y.Topic != "" {
		lines = slices.Insert(lines, 0, gate.YearLine{
			Label: "Topic", Text: y.Topic + ", the least durable of the topics that both versions have",
		})
	}
	for _, labels := range y.NamedLabels {
		lines = append(lines, listNinesChange(y, metricname.DurabilityStoredNines+labels, "for "+labels)...)
	}
	if acked := describeNinesChange(y, ackedNines, (*result.Set).Metric); acked != stored {
		lines = append(lines, listNinesChange(y, ackedNines, render.BeforeBeingRead)...)
	}
	lines = append(lines, gate.YearLine{
		Label: "Lost", Text: both(describeYearlyLoss, storedNines) + " stored records " + period,
	})
	if y.Before != nil && compare.DifferInRetention(y.Before, y.After, metricname.RecordsTruncated+topicLabel) {
		lines = append(
			lines,
			gate.YearLine{
				Label: "Retention",
				Text: "a longer one puts more records at risk, which objectives count. " +
					"Regressions are judged at the shorter one",
			},
		)
	}

	if all := describeNinesChange(y, allNines, (*result.Set).Metric); all != stored {
		lines = append(
			lines,
			gate.YearLine{Label: "End to end", Text: all + " nines, counting failed sends and every other loss"},
		)
		undelivered := both(describeYearlyLoss, allNines)
		lines = append(lines, gate.YearLine{Text: undelivered + " records " + period + " never reach a consumer"})
	}
	if len(y.ChangedSettings) > 0 {
		lines = append(lines, gate.YearLine{Label: "Changed", Text: listSettingChanges(y.ChangedSettings)})
	}
	return append(lines, summarizeTrade(y)...)
}

// listNinesChange returns the line on a durability. A second line has the figures with or without the human error,
// whichever the first lacks, because either can fail the check.
func listNinesChange(y *gate.YearSummary, metric, scope string) []gate.YearLine {
	change := describeNinesChange(y, metric, (*result.Set).Metric)
	lines := []gate.YearLine{{Text: change + " " + scope}}
	effect := y.After.Years.HumanError
	if effect == nil {
		return lines
	}

	findOther := func(set *result.Set, name string) (*result.Metric, bool) {
		return set.NinesByHumanError(name, effect.IsExcluded)
	}
	_, hasOther := findOther(y.After, metric)
	if other := describeNinesChange(y, metric, findOther); hasOther && other != change {
		text := other + " " + scope + ", " + compare.HumanErrorStatistic(effect.IsExcluded) + " (wiped disks)"
		lines = append(lines, gate.YearLine{Text: text})
	}
	return lines
}

// summarizeTrade returns the lines on what a change gains and costs. It omits differences that are too small to show.
func summarizeTrade(y *gate.YearSummary) (lines []gate.YearLine) {
	isHidden := func(metric string) bool {
		return describeYearlyFigure(y.Before, metric) == describeYearlyFigure(y.After, metric)
	}
	gains := slices.DeleteFunc(slices.Clone(y.Gains), isHidden)
	costs := slices.DeleteFunc(slices.Clone(y.Costs), isHidden)
	isOnlyRepetition := len(gains) == 0 && slices.Equal(costs, result.StoredDurability.Losses)
	if len(costs) == 0 || isOnlyRepetition {
		return nil
	}

	list := func(metrics []string) string {
		var parts []string
		for _, metric := range metrics {
			change := describeChange(describeYearlyFigure(y.Before, metric), describeYearlyFigure(y.After, metric))
			parts = append(parts, tradedFigureTitles[metric]+" "+change)
		}
		return strings.Join(parts, "; ") + " " + y.After.Years.DescribePeriod()
	}
	if len(gains) > 0 {
		lines = append(lines, gate.YearLine{Label: "Better", Text: list(gains)})
	}
	return append(lines, gate.YearLine{Label: "Worse", Text: list(costs)})
}

var tradedFigureTitles = map[string]string{
	metricname.RecordsTruncated:       "records removed from the log",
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
	return objectives.FormatNines(nines, isLowerBound) + render.NinesIntervalSuffix(m.CI95, isLowerBound)
}

// describeYearlyLoss returns the lost records behind a metric of nines. It adds their interval if that is wide, because
// each check samples as many incidents as it needs, so two checks can have different estimates of one baseline.
func describeYearlyLoss(set *result.Set, ninesMetric string) string {
	const minShownRatio = 2 // between the ends of the interval
	d := result.DurabilityOf(ninesMetric)
	_, labels := result.SplitMetricName(ninesMetric)
	lost := set.SumOfMeans(d.Losses, labels)

	nines, found := set.Metric(ninesMetric)
	if !found || nines.Bound || nines.Mean > result.MaxMeaningfulNines {
		return render.FormatMeanLoss(lost)
	}
	recordsAt := func(end float64) float64 {
		if math.IsNaN(end) { // The interval includes no loss at all.
			return 0
		}
		return set.MeanOrZero(d.Total+labels) * math.Pow(10, -end)
	}

	low, high := recordsAt(nines.CI95.High), recordsAt(nines.CI95.Low)
	if high <= minShownRatio*low || high < render.MinShownRecords {
		return render.FormatMeanLoss(lost)
	}
	return fmt.Sprintf("%s (%s … %s)", render.FormatMeanLoss(lost), render.FormatMeanLoss(low),
		render.FormatMeanLoss(high))
}

func describeYearlyFigure(set *result.Set, metric string) string {
	mean := set.MeanOrZero(metric)
	switch metric {
	case metricname.ProduceAvailability:
		return format.ApproximateQuantity(render.UnavailableSeconds(set, mean), "s")
	case metricname.ProduceStall:
		return format.ApproximateQuantity(mean, "s")
	}
	return render.FormatMeanLoss(mean)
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
