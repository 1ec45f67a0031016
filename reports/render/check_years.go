package render

import (
	"cmp"
	"fmt"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare"
	"github.com/kafkasim/kafkasim/reports/compare/gate"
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
		lines = append(lines, summarizeCheckedYear(c.Year)...)
		sections = append(sections, section{blocks: []block{lines}})
	}
	return sections
}

func summarizeCheckedYear(y *gate.YearSummary) []summaryLine {
	both := func(describe func(*result.Set, string) string, metric string) string {
		if y.Before == nil {
			return describe(y.After, metric)
		}
		return describe(y.Before, metric) + " → " + describe(y.After, metric)
	}
	period := y.After.Years.DescribePeriod()
	acked := both(describeNinesWithInterval, metricname.DurabilityAckedNines)
	lines := []summaryLine{
		{label: "Nines", text: acked + " for acknowledged records"},
		{
			label: "Lost",
			text:  both(describeYearlyFigure, metricname.RecordsLostAcked) + " acknowledged records " + period,
		},
	}
	if all := both(describeNinesWithInterval, metricname.DurabilityEndToEndNines); all != acked {
		lines = append(lines, summaryLine{label: "End to end", text: all + " nines for all records"})
		lines = append(lines, summaryLine{
			label: "Lost", text: both(describeTotalLoss, "") + " records in all " + period,
		})
	}
	if len(y.ChangedSettings) > 0 {
		lines = append(lines, summaryLine{label: "Changed", text: listSettingChanges(y.ChangedSettings)})
	}
	if len(y.Gains) == 0 || len(y.Costs) == 0 {
		return lines
	}
	list := func(metrics []string) string {
		var parts []string
		for _, metric := range metrics {
			parts = append(parts, tradedFigureTitles[metric]+" "+both(describeYearlyFigure, metric))
		}
		return strings.Join(parts, "; ") + " " + period
	}
	return append(lines, summaryLine{label: "Gain", text: list(y.Gains)}, summaryLine{
		label: "Cost", text: list(y.Costs),
	})
}

var tradedFigureTitles = map[string]string{
	metricname.RecordsLostAcked:       "silently lost records",
	metricname.RecordsLostBuffer:      "records rejected by full buffers",
	metricname.RecordsLostExpired:     "expired records",
	metricname.RecordsLostClientCrash: "records lost in producer crashes",
	metricname.ProduceAvailability:    "write downtime of an average partition",
	metricname.ProduceStall:           "longest write stall",
}

func describeNinesWithInterval(set *result.Set, metric string) string {
	m, found := set.Metric(metric)
	switch {
	case !found || math.IsNaN(m.Mean):
		return "unknown"
	case m.Bound:
		return "at least " + format.RoundedQuantity(m.Mean, "")
	}
	return format.RoundedQuantity(m.Mean, "") + " (" + format.RoundedInterval(m.CI95.Low, m.CI95.High, "") + ")"
}

func describeTotalLoss(set *result.Set, labels string) string {
	sum := 0.0
	for _, name := range result.LostRecordMetricNames {
		sum += set.MeanOrZero(name + labels)
	}
	return format.ApproximateQuantity(sum, "records")
}

func describeYearlyFigure(set *result.Set, metric string) string {
	mean := set.MeanOrZero(metric)
	switch metric {
	case metricname.ProduceAvailability:
		return format.ApproximateQuantity(unavailableSeconds(set, mean), "s")
	case metricname.ProduceStall:
		return format.ApproximateQuantity(mean, "s")
	}
	return format.ApproximateQuantity(mean, "records")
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
