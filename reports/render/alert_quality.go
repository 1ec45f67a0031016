package render

import (
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/alerts/quality"
	"github.com/kafkasim/kafkasim/sim/format"
)

// WriteAlertQuality writes an assessment of alert rules as text: the verdict, the problems of the
// rules, a list of failures, and a table of detection times by rule and failure. It fails only if
// writing to w fails.
func WriteAlertQuality(w io.Writer, q *quality.Quality, options TerminalOptions) error {
	d := &document{
		title: q.Scenario, verdict: verdict{headline: format.Capitalize(SummarizeAlertQuality(q)), style: styleSuccess},
	}
	var undetected []string
	for i := range q.Failures {
		if f := &q.Failures[i]; f.IsSignificant && !f.DetectedInTime {
			undetected = append(undetected, f.Name)
		}
	}
	if len(undetected) > 0 {
		d.verdict.details = "Not detected in time: " + strings.Join(undetected, "; ") + "."
		d.verdict.style = styleError
	} else if q.FalseAlarmsPerMonth() > 0 {
		d.verdict.style = styleWarning
	}
	d.sections = []section{
		{title: "Failures", blocks: simulatedFailureBlocks(q)},
		{title: "Time to detect, in min:s", blocks: detectionMatrixBlocks(q)},
		{title: "Details", blocks: []block{summarizeAlertRules(q, options.ShowAllTables)}},
	}
	return d.writeTerminal(w, options)
}

// summarizeAlertRules returns lines on the rules that are redundant, silent or cannot be evaluated,
// and on the limits of the assessment.
func summarizeAlertRules(q *quality.Quality, showsEachRule bool) (lines summaryList) {
	add := func(label string, s style, texts ...string) {
		for _, text := range texts {
			lines = append(lines, summaryLine{label, text, s})
		}
	}
	add("Why", styleWarning, q.Limitations...)
	for _, names := range q.RedundantRules {
		add("Redundant", styleNormal, format.List(names))
	}
	var rules []result.Alert
	var neverFired []string
	for i, r := range q.Rules {
		rules = append(rules, result.Alert{
			Rule: r.Name, Unknown: r.UnknownSelectors, Nearest: r.SimilarSeries, Blind: r.LacksSeries, Error: r.Error,
		})
		if r.ReportedProblem != "" {
			add("Real problem", styleWarning, r.Name+" "+r.ReportedProblem)
		} else if !r.LacksSeries && r.Error == "" && !q.DetectsAnyFailure(i) && r.FalseAlarmsPerMonth == 0 {
			neverFired = append(neverFired, r.Name)
		}
	}
	add("Never fired", styleNormal, format.List(neverFired))
	if showsEachRule {
		add("Warning", styleWarning, describeUnevaluatedRules(rules)...)
	} else {
		add("Warning", styleWarning, summarizeUnevaluatedRules(rules)...)
	}
	add("Not simulated", styleWarning, q.SkippedFailures...)
	add("Healthy days", styleFaint, q.HealthyDayDescription)
	return lines
}

// SummarizeAlertQuality returns one sentence on how many significant failures the alert rules
// detect and how many false alarms they raise.
func SummarizeAlertQuality(q *quality.Quality) string {
	significant := 0
	detected := 0
	for i := range q.Failures {
		if f := &q.Failures[i]; f.IsSignificant {
			significant++
			if f.DetectedInTime {
				detected++
			}
		}
	}
	falseAlarmText := "no false alarms in " + format.Count(q.HealthyDayCount, "healthy day")
	if n := q.FalseAlarmsPerMonth(); n > 0 {
		falseAlarmText = fmt.Sprintf("%s per month (estimated from %s)",
			format.Count(int(math.Ceil(n)), "false alarm"), format.Count(q.HealthyDayCount, "healthy day"))
	}
	return fmt.Sprintf("the rules detect %d of %s within %s, with %s.",
		detected, format.Count(significant, "serious failure"), format.MinutesAndSeconds(q.DetectionDeadline),
		falseAlarmText)
}

// failureColumnLetter returns the letter (A, B, ...) that identifies the simulated failure with the
// given index in the table of alert detection times.
func failureColumnLetter(failure int) string { return string(rune('A' + failure)) }

// simulatedFailureBlocks lists each simulated failure with its impact and the first alert that detected it.
func simulatedFailureBlocks(q *quality.Quality) (blocks []block) {
	for i := range q.Failures {
		f := &q.Failures[i]
		text := "no alert"
		s := styleNormal
		if f.EarliestDetection.FiredRunCount > 0 {
			text = f.EarliestDetection.Rule + " after " +
				format.MinutesAndSeconds(float64(f.EarliestDetection.TimeToFire.P50))
		}
		if f.EarliestDetection.FiredRunCount > 0 && f.EarliestDetection.FiredRunCount < f.RunCount {
			text += fmt.Sprintf(", in %d of %d runs", f.EarliestDetection.FiredRunCount, f.RunCount)
		}
		switch {
		case !f.IsSignificant:
			text = "no impact; " + text
			s = styleFaint
		case !f.DetectedInTime:
			s = styleError
		}
		blocks = append(blocks, paragraph{
			failureColumnLetter(i) + spaces(spacesBetweenColumns),
			s,
			f.Name + ": " + strings.TrimPrefix(f.Impact+"; "+text, "; "),
		})
	}
	return blocks
}

// detectionMatrixBlocks returns a table of alert detection times, with a row for each alert rule that
// ever fires and a column for each detected failure. The table is split if it exceeds the terminal
// width.
func detectionMatrixBlocks(q *quality.Quality) []block {
	matrix := &table{title: "rule", headers: []columnHeader{{"false alarms per\u00a0month", 0}}, isSplitToFit: true}
	var detected []*quality.Failure
	for i := range q.Failures {
		if f := &q.Failures[i]; f.EarliestDetection.FiredRunCount > 0 {
			detected = append(detected, f)
			matrix.headers = append(matrix.headers, columnHeader{failureColumnLetter(i), 0})
		}
	}
	hasPartialDetection := false
	for i, r := range q.Rules {
		x := tableRow{name: r.Name, cells: []string{format.Number(math.Ceil(r.FalseAlarmsPerMonth))}}
		if r.AlwaysFires {
			x.cells[0] = "always"
		}
		for _, f := range detected {
			x.cells = append(x.cells, formatDetectionTime(&f.DetectionsByRule[i], f.RunCount))
			hasPartialDetection = hasPartialDetection || f.DetectionsByRule[i].FiredRunCount%f.RunCount > 0
		}
		if !r.LacksSeries && (r.FalseAlarmsPerMonth > 0 || q.DetectsAnyFailure(i)) {
			matrix.rows = append(matrix.rows, x)
		}
	}
	if hasPartialDetection {
		return []block{matrix, faintParagraph("~ The rule fired in some runs only.")}
	}
	return []block{matrix}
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
