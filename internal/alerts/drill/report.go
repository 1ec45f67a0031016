package drill

import (
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/internal/alerts/quality"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// WriteAlertQuality writes an assessment of alert rules as text: the verdict, the problems of the
// rules, a list of failures, and a table of detection times by rule and failure. It fails only if
// writing to w fails.
func WriteAlertQuality(w io.Writer, q *quality.Quality, options render.TerminalOptions) error {
	d := &render.Document{
		Title:   q.Scenario,
		Verdict: render.Verdict{Headline: format.Capitalize(SummarizeAlertQuality(q)), Style: render.StyleSuccess},
	}
	var undetected []string
	for i := range q.Failures {
		if f := &q.Failures[i]; f.IsSignificant && !f.DetectedInTime {
			undetected = append(undetected, f.Name)
		}
	}
	if len(undetected) > 0 {
		d.Verdict.Details = "Not detected in time: " + strings.Join(undetected, "; ") + "."
		d.Verdict.Style = render.StyleError
	} else if q.FalseAlarmsPerMonth() > 0 {
		d.Verdict.Style = render.StyleWarning
	}
	d.Sections = []render.Section{
		{Title: "Failures", Blocks: simulatedFailureBlocks(q)},
		{Title: "Time to detect, in min:s", Blocks: detectionMatrixBlocks(q)},
		render.NewSection("Details", summarizeAlertRules(q, options.ShowAllTables)),
	}
	return d.WriteTerminal(w, options)
}

// summarizeAlertRules returns lines on the rules that are redundant, silent or cannot be evaluated,
// and on the limits of the assessment.
func summarizeAlertRules(q *quality.Quality, showsEachRule bool) (lines render.SummaryList) {
	add := func(label string, s render.Style, texts ...string) {
		for _, text := range texts {
			lines = append(lines, render.SummaryLine{Label: label, Text: text, Style: s})
		}
	}
	add("Why", render.StyleWarning, q.Limitations...)
	for _, names := range q.RedundantRules {
		add("Redundant", render.StyleNormal, format.List(names))
	}
	var rules []result.Alert
	var neverFired []string
	for i, r := range q.Rules {
		rules = append(rules, result.Alert{
			Rule: r.Name, Unknown: r.UnknownSelectors, Nearest: r.SimilarSeries, Blind: r.LacksSeries, Error: r.Error,
		})
		if r.ReportedProblem != "" {
			add("Real problem", render.StyleWarning, r.Name+" "+r.ReportedProblem)
		} else if !r.LacksSeries && r.Error == "" && !q.DetectsAnyFailure(i) && r.FalseAlarmsPerMonth == 0 {
			neverFired = append(neverFired, r.Name)
		}
	}
	add("Never fired", render.StyleNormal, format.List(neverFired))
	if showsEachRule {
		add("Warning", render.StyleWarning, render.DescribeUnevaluatedRules(rules)...)
	} else {
		add("Warning", render.StyleWarning, render.SummarizeUnevaluatedRules(rules)...)
	}
	add("Not simulated", render.StyleWarning, q.SkippedFailures...)
	add("Healthy days", render.StyleFaint, q.HealthyDayDescription)
	return lines
}

// SummarizeAlertQuality returns one sentence on how many significant failures the alert rules
// detect and how many false alarms they raise.
func SummarizeAlertQuality(q *quality.Quality) string {
	significant := stats.CountFunc(q.Failures, func(f quality.Failure) bool { return f.IsSignificant })
	detected := stats.CountFunc(q.Failures, func(f quality.Failure) bool { return f.IsSignificant && f.DetectedInTime })
	falseAlarmText := "no false alarms in " + format.Count(q.HealthyDayCount, "healthy day")
	if n := q.FalseAlarmsPerMonth(); n > 0 {
		falseAlarmText = fmt.Sprintf("%s per month (estimated from %s)",
			format.Count(int(math.Ceil(n)), "false alarm"), format.Count(q.HealthyDayCount, "healthy day"))
	}
	return fmt.Sprintf("the rules detect %d of %s within %s, with %s.",
		detected, format.Count(significant, "serious failure"), format.RoundedSeconds(q.DetectionDeadline),
		falseAlarmText)
}

// failureColumnLetter returns the letter (A, B, ...) that identifies the simulated failure with the
// given index in the table of alert detection times.
func failureColumnLetter(failure int) string { return string(rune('A' + failure)) }

// simulatedFailureBlocks lists each simulated failure with its impact and the first alert that detected it.
func simulatedFailureBlocks(q *quality.Quality) (blocks []render.Block) {
	for i := range q.Failures {
		f := &q.Failures[i]
		text := "no alert"
		s := render.StyleNormal
		if f.EarliestDetection.FiredRunCount > 0 {
			text = f.EarliestDetection.Rule + " after " +
				format.RoundedSeconds(float64(f.EarliestDetection.TimeToFire.P50))
		}
		if f.EarliestDetection.FiredRunCount > 0 && f.EarliestDetection.FiredRunCount < f.RunCount {
			text += fmt.Sprintf(", in %d of %d runs", f.EarliestDetection.FiredRunCount, f.RunCount)
		}
		switch {
		case !f.IsSignificant:
			text = "no impact; " + text
			s = render.StyleFaint
		case !f.DetectedInTime:
			s = render.StyleError
		}
		blocks = append(blocks, render.Paragraph{
			Label: failureColumnLetter(i) + "  ",
			Style: s,
			Text:  f.Name + ": " + strings.TrimPrefix(f.Impact+"; "+text, "; "),
		})
	}
	return blocks
}

// detectionMatrixBlocks returns a table of alert detection times, with a row for each alert rule that
// ever fires and a column for each detected failure. The table is split if it exceeds the terminal
// width.
func detectionMatrixBlocks(q *quality.Quality) []render.Block {
	matrix := &render.Table{
		Title: "rule", Headers: []string{"false alarms per\u00a0month"},
	}
	var detected []*quality.Failure
	for i := range q.Failures {
		if f := &q.Failures[i]; f.EarliestDetection.FiredRunCount > 0 {
			detected = append(detected, f)
			matrix.Headers = append(matrix.Headers, failureColumnLetter(i))
		}
	}
	hasPartialDetection := false
	for i, r := range q.Rules {
		x := render.TableRow{Name: r.Name, Cells: []string{format.Number(math.Ceil(r.FalseAlarmsPerMonth))}}
		if r.AlwaysFires {
			x.Cells[0] = "always"
		}
		for _, f := range detected {
			x.Cells = append(x.Cells, formatDetectionTime(&f.DetectionsByRule[i], f.RunCount))
			hasPartialDetection = hasPartialDetection || f.DetectionsByRule[i].FiredRunCount%f.RunCount > 0
		}
		if !r.LacksSeries && (r.FalseAlarmsPerMonth > 0 || q.DetectsAnyFailure(i)) {
			matrix.Rows = append(matrix.Rows, x)
		}
	}
	if hasPartialDetection {
		return []render.Block{matrix, render.FaintParagraph("~ The rule fired in some runs only.")}
	}
	return []render.Block{matrix}
}

func formatDetectionTime(t *quality.Detection, runs int) string {
	if t.FiredRunCount == 0 {
		return format.Missing
	}
	s := int(math.Round(float64(t.TimeToFire.P50)))
	text := fmt.Sprintf("%d:%02d", s/60, s%60)
	if t.FiredRunCount < runs {
		return "~" + text
	}
	return text
}
