package render

import (
	"math"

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
	f := finding{
		label: "Windows", clause: "all " + formatCount(total) + " window results are correct", style: StyleSuccess,
		isAboutWindows: true,
	}
	if wrong+missing == 0 {
		if o := set.FindOmission(metricname.WindowsWrong); o != nil {
			f.clause = "it is unknown whether the window results are correct"
			f.details = "Some may be wrong, because " + o.Reason + "."
			f.style = StyleWarning
		}
		return []finding{f}
	}

	f.style = StyleError
	f.isAboutLoss = true
	f.chart = plot.WritesLeadChart
	if set.MaxOrZero(metricname.ProduceStall) < minNoticeableSeconds {
		f.chart = lagChart(mostLaggingGroupLabel(set))
	}

	f.metrics = []string{metricname.WindowsWrong, metricname.WindowsMissing}
	var causes []string
	for _, c := range wrongResultCauses {
		f.metrics = append(f.metrics, c.metric)
		if n := set.MeanOrZero(c.metric); n > 0 {
			causes = append(causes, formatCount(n)+" because "+c.text)
		}
	}

	f.clause = "about " + formatCount(
		missing,
	) + " window results are missing, because all their records are lost or late"
	if wrong > 0 {
		share := format.ApproximateQuantity(wrong/total, "ratio")
		f.clause = "about " + formatCount(wrong) + " window results (" + share + ") are wrong"
		f.details = format.Sentence(PrefixIfAny("they are wrong as follows: ", format.List(causes)))
	}
	if wrong > 0 && missing > 0 {
		f.clause += ", and another " + formatCount(missing) + " are missing"
	}
	return []finding{f}
}

// summarizeWindows returns the lines on the sessions without a stop event, the size of the state, and the delay.
func summarizeWindows(set *result.Set) (lines []SummaryLine) {
	if n := set.MeanOrZero(metricname.WindowsNoStop); n > 0 {
		lines = lineIfAny(
			"No stop",
			formatCount(n)+" sessions"+perRunSuffix(set)+" send no stop event and end by their timeout",
		)
	}
	state := set.MeanOrZero(metricname.WindowsState)
	if state == 0 || !hasWindowResults(set) {
		return lines
	}

	size := "up to " + format.RoundedBytes(state) + " of open windows"
	if ids := set.MeanOrZero(metricname.WindowsStateDeduplication); ids > 0 {
		size += ", of which deduplication takes " + format.RoundedBytes(ids)
	}
	delay := "no window closed before the run ended; a longer duration shows when results are final"
	if m, found := set.Metric(metricname.WindowsDelay); found && !math.IsNaN(m.StoredQuantile(0.5)) {
		delay = "a result is typically final " + format.RoundedQuantity(m.StoredQuantile(0.5), "s") +
			" after its window ends, and at most " + format.RoundedQuantity(set.MaxOrZero(m.Name), "s") + " after"
	}
	return append(lines, SummaryLine{Label: "State", Text: size}, SummaryLine{Label: "Delay", Text: delay})
}
