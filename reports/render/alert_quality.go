package render

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/alerts/quality"
)

// WriteAlertQuality writes an assessment of alert rules as text: a summary, a list of failures, and
// a table of detection times by rule and failure. It fails only if writing to w fails.
func WriteAlertQuality(w io.Writer, q *quality.Quality, options TerminalOptions) error {
	p := printer{terminalWidth: min(max(options.Width, minWidth), maxWidth), useColour: options.UseColour}
	p.writeParagraph("", styleBold, sanitizeLine(q.Scenario+": "+SummarizeAlertQuality(q)))
	p.writeSimulatedFailures(q)
	p.writeDetectionMatrix(q)
	p.writeLine("")
	writeNote := func(label string, s style, text string) {
		if text != "" {
			p.writeParagraph(label+spaces(len("Not simulated")+spacesBetweenColumns-displayWidth(label)), s, sanitizeLine(text))
		}
	}
	var undetected, neverFired []string
	for i := range q.Failures {
		if f := &q.Failures[i]; f.IsSignificant && !f.DetectedInTime {
			undetected = append(undetected, f.Name)
		}
	}
	writeNote("Unnoticed", styleError, strings.Join(undetected, "; "))
	for _, text := range q.Limitations {
		writeNote("Why", styleWarning, text)
	}
	for _, names := range q.RedundantRules {
		writeNote("Say the same", styleNormal, joinWithLimit(names, math.MaxInt))
	}
	var rules []result.Alert
	for i, r := range q.Rules {
		if rules = append(rules, result.Alert{Rule: r.Name, Unknown: r.UnknownSelectors, Nearest: r.SimilarSeries, Blind: r.LacksSeries, Error: r.Error}); !r.LacksSeries && r.Error == "" && !q.DetectsAnyFailure(i) && r.FalseAlarmsPerMonth == 0 && r.ReportedProblem == "" {
			neverFired = append(neverFired, r.Name)
		}
		if r.ReportedProblem != "" {
			writeNote("Real trouble", styleWarning, r.Name+" "+r.ReportedProblem)
		}
	}
	writeNote("Never fire", styleNormal, joinWithLimit(neverFired, math.MaxInt))
	sentences := summarizeUnevaluatedRules(rules)
	if options.ShowAllTables {
		sentences = describeUnevaluatedRules(rules)
	}
	for _, text := range sentences {
		writeNote("Warning", styleWarning, text)
	}
	for _, text := range q.SkippedFailures {
		writeNote("Not simulated", styleWarning, text)
	}
	writeNote("Healthy days", styleFaint, q.HealthyDayDescription)
	if _, err := io.WriteString(w, p.out.String()); err != nil {
		return fmt.Errorf("writing the table: %w", err)
	}
	return nil
}

// SummarizeAlertQuality returns one sentence on how many significant failures the alert rules
// detect and how many false alarms they raise.
func SummarizeAlertQuality(q *quality.Quality) string {
	significant, detected := 0, 0
	for i := range q.Failures {
		if f := &q.Failures[i]; f.IsSignificant {
			if significant++; f.DetectedInTime {
				detected++
			}
		}
	}
	falseAlarmText := "no false alarm in " + result.FormatCount(q.HealthyDayCount, "healthy day")
	if n := q.FalseAlarmsPerMonth(); n > 0 {
		falseAlarmText = fmt.Sprintf("%s a month, by %s", result.FormatCount(int(math.Ceil(n)), "false alarm"), result.FormatCount(q.HealthyDayCount, "healthy day"))
	}
	return fmt.Sprintf("the rules detect %d of %s that last or do harm within %s, with %s.", detected, result.FormatCount(significant, "failure"), formatMinutesSeconds(q.DetectionDeadline), falseAlarmText)
}

// failureColumnLetter returns the letter (A, B, ...) that identifies the simulated failure with the
// given index in the table of alert detection times.
func failureColumnLetter(failure int) string { return string(rune('A' + failure)) }

// writeSimulatedFailures lists each simulated failure with its impact and the first alert that detected it.
func (p *printer) writeSimulatedFailures(q *quality.Quality) {
	p.writeLine("")
	for i := range q.Failures {
		f := &q.Failures[i]
		text, s := "no alert", styleNormal
		if f.EarliestDetection.FiredRunCount > 0 {
			text = f.EarliestDetection.Rule + " after " + formatMinutesSeconds(float64(f.EarliestDetection.TimeToFire.P50))
		}
		if f.EarliestDetection.FiredRunCount > 0 && f.EarliestDetection.FiredRunCount < f.RunCount {
			text += fmt.Sprintf(", in %d of %d runs", f.EarliestDetection.FiredRunCount, f.RunCount)
		}
		switch {
		case !f.IsSignificant:
			text, s = "no harm; "+text, styleFaint
		case !f.DetectedInTime:
			s = styleError
		}
		p.writeParagraph(failureColumnLetter(i)+spaces(spacesBetweenColumns), s, sanitizeLine(f.Name+": "+strings.TrimPrefix(f.Impact+"; "+text, "; ")))
	}
}

// writeDetectionMatrix writes a table of alert detection times, with a row for each alert rule that
// ever fires and a column for each detected failure. The table is split if it exceeds the terminal
// width.
func (p *printer) writeDetectionMatrix(q *quality.Quality) {
	matrix := &table{title: "fires after min:s", headers: []columnHeader{{"false a\u00a0month", 0}}}
	var detected []*quality.Failure
	for i := range q.Failures {
		if f := &q.Failures[i]; f.EarliestDetection.FiredRunCount > 0 {
			detected, matrix.headers = append(detected, f), append(matrix.headers, columnHeader{failureColumnLetter(i), 0})
		}
	}
	hasPartialDetection := false
	for i, r := range q.Rules {
		x := tableRow{name: sanitizeLine(r.Name), cells: []string{result.FormatNumber(math.Ceil(r.FalseAlarmsPerMonth))}}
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
	p.writeSplitTable(matrix)
	if hasPartialDetection {
		p.writeParagraph("", styleFaint, "~ in some runs only")
	}
}

// writeSplitTable writes a wide table as several narrower tables. Each narrower table has as many
// columns as fit in the terminal, and only the rows that have a value in those columns.
func (p *printer) writeSplitTable(wideTable *table) {
	for from := 0; from < len(wideTable.headers); {
		t := &table{title: wideTable.title, hasTwoLineHeaders: from == 0}
		wideTable.hasTwoLineHeaders = t.hasTwoLineHeaders
		to, width := from, min(wideTable.rowNameColumnWidth(), p.terminalWidth*9/20)
		for ; to < len(wideTable.headers); to++ {
			if width += spacesBetweenColumns + wideTable.columnWidths([]int{to})[0]; width > p.terminalWidth && to > from {
				break
			}
		}
		t.headers = wideTable.headers[from:to]
		for _, r := range wideTable.rows {
			if r.cells = r.cells[from:to]; slices.ContainsFunc(r.cells, func(text string) bool { return text != missingValuePlaceholder }) {
				t.rows = append(t.rows, r)
			}
		}
		p.writeTable(t)
		from = to
	}
}

func formatDetectionTime(t *quality.Detection, runs int) string {
	if t.FiredRunCount == 0 {
		return missingValuePlaceholder
	}
	s := int(math.Round(float64(t.TimeToFire.P50)))
	text := fmt.Sprintf("%d:%02d", s/60, s%60)
	if t.FiredRunCount < runs {
		return "~" + text
	}
	return text
}
