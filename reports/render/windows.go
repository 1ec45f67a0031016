package render

import (
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A wrongResultCause is a metric that counts wrong window results, and the cause in words.
type wrongResultCause struct{ metric, text string }

var wrongResultCauses = []wrongResultCause{
	{metricname.WindowsWrongLost, "a record never reached the group"},
	{metricname.WindowsWrongLate, "a record was dropped as late"},
	{metricname.WindowsWrongDuplicated, "a record was counted twice"},
	{metricname.WindowsWrongTimeout, "the stop event never arrived"},
	{metricname.WindowsWrongSplit, "the session was split"},
}

func hasWindowResults(set *result.Set) bool {
	return set.MeanOrZero(metricname.WindowsTotal)+set.MeanOrZero(metricname.WindowsMissing) > 0
}

// windowFindings reports whether the window results are correct. It returns nil without windows.
func windowFindings(set *result.Set) []finding {
	if !hasWindowResults(set) {
		return nil
	}
	total := set.MeanOrZero(metricname.WindowsTotal)
	wrong := set.MeanOrZero(metricname.WindowsWrong)
	missing := set.MeanOrZero(metricname.WindowsMissing)
	f := finding{clause: "all window results are correct", style: StyleSuccess, isAboutWindows: true}
	note := "of " + format.ApproximateQuantity(total, "records") + perRunSuffix(set)
	if wrong+missing == 0 && set.FindOmission(metricname.WindowsWrong) != nil {
		return []finding{
			{clause: "it is unknown whether the window results are correct", style: StyleWarning, isAboutWindows: true},
		}
	}
	if wrong+missing == 0 {
		f.figures = []KeyFigure{{"Wrong results", "0", note, StyleNormal}}
		return []finding{f}
	}
	f.style = StyleError
	f.isAboutLoss = true
	f.metrics = []string{
		metricname.WindowsWrong,
		metricname.WindowsMissing,
	}
	f.chart = plot.WritesLeadChart
	if set.MaxOrZero(metricname.ProduceStall) < minNoticeableSeconds {
		f.chart = lagChart(mostLaggingGroupLabel(set))
	}
	for _, c := range wrongResultCauses {
		f.metrics = append(f.metrics, c.metric)
	}
	f.clause = "about " + format.ApproximateQuantity(missing, "records") + " window results are missing"
	if wrong > 0 {
		f.clause = "about " + format.ApproximateQuantity(wrong, "records") + " window results (" +
			format.ApproximateQuantity(wrong/total, "ratio") + ") are wrong"
		f.figures = []KeyFigure{{"Wrong results", format.ApproximateQuantity(wrong, "records"), note, StyleNormal}}
	}
	if missing > 0 {
		f.figures = append(f.figures, KeyFigure{
			"Missing results", format.ApproximateQuantity(missing, "records"), "never emitted", StyleNormal,
		})
	}
	if wrong > 0 && missing > 0 {
		f.clause += ", and another " + format.ApproximateQuantity(missing, "records") + " are missing"
	}
	return []finding{f}
}

// summarizeWindows returns the summary lines on window results: how many are wrong and why, the
// size of the state, and the delay.
func summarizeWindows(set *result.Set) []SummaryLine {
	if !hasWindowResults(set) {
		return nil
	}
	count := func(metric string) string { return format.RoundedQuantity(set.MeanOrZero(metric), "records") }
	lines := []SummaryLine{
		{Label: "Windows", Text: count(metricname.WindowsTotal) + " results" + perRunSuffix(set) + ", none wrong"},
	}
	if o := set.FindOmission(metricname.WindowsWrong); o != nil {
		lines[0].Text = count(metricname.WindowsTotal) + " results" + perRunSuffix(set) +
			"; some may be wrong, because " + o.Reason
	}
	if set.MeanOrZero(metricname.WindowsWrong) > 0 {
		var causes []string
		for _, c := range wrongResultCauses {
			if set.MeanOrZero(c.metric) > 0 {
				causes = append(causes, count(c.metric)+" because "+c.text)
			}
		}
		lines[0].Text = count(metricname.WindowsWrong) + " of " + count(metricname.WindowsTotal) + " results" +
			perRunSuffix(set) + " were wrong" + PrefixIfAny(": ", strings.Join(causes, ", "))
		lines[0].Style = StyleError
	}
	for _, l := range []struct{ label, metric, text string }{
		{
			"Missing",
			metricname.WindowsMissing,
			" results" + perRunSuffix(set) + " were never emitted, because all their records were lost or late",
		},
		{"Late", metricname.RecordsLate, " records" + perRunSuffix(set) + " were dropped after the grace period"},
		{
			"No stop",
			metricname.WindowsNoStop,
			" sessions" + perRunSuffix(set) + " sent no stop event and ended by their timeout",
		},
	} {
		if set.MeanOrZero(l.metric) > 0 {
			lines = append(lines, SummaryLine{Label: l.label, Text: count(l.metric) + l.text})
		}
	}
	return append(lines, summarizeWindowCosts(set)...)
}

func summarizeWindowCosts(set *result.Set) []SummaryLine {
	state := set.MeanOrZero(metricname.WindowsState)
	if state == 0 {
		return nil
	}
	size := "up to " + format.RoundedBytes(state) + " of open windows"
	if ids := set.MeanOrZero(metricname.WindowsStateDeduplication); ids > 0 {
		size += ", of which deduplication takes " + format.RoundedBytes(ids)
	}
	delay := "no window closed before the run ended; a longer duration shows when results are final"
	if m, found := set.Metric(metricname.WindowsDelay); found && len(m.PerRunValues("p50")) > 0 &&
		!math.IsNaN(m.PerRunValues("p50")[0]) {
		delay = "a result is typically final " + format.RoundedQuantity(m.PerRunValues("p50")[0],
			"s") + " after its window ends, and at most " +
			format.RoundedQuantity(set.MaxOrZero(metricname.WindowsDelay), "s") + " after"
	}
	return []SummaryLine{{Label: "State", Text: size}, {Label: "Delay", Text: delay}}
}

// describeWindowVerdict returns the verdict on a result with windows in which no objective fails. It
// starts with the window results, because they are what such a scenario asks about.
func describeWindowVerdict(set *result.Set, findings []finding) ([]string, Style) {
	first := &findings[0]
	s := findings[0].style
	sentences := sentencesAfterHeadline(format.Capitalize(first.clause)+faultClause(set, first), findings)
	return colourByObjectives(set, sentences, s)
}
