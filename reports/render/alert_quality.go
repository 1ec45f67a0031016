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
	p := printer{width: min(max(options.Width, minWidth), maxWidth), colour: options.Colour}
	p.writeParagraph("", styleBold, sanitizeLine(q.Scenario+": "+SummarizeAlertQuality(q)))
	p.writeFailures(q)
	p.writeDetectionMatrix(q)
	p.writeLine("")
	note := func(label string, s style, text string) {
		if text != "" {
			p.writeParagraph(label+spaces(len("Not simulated")+columnGap-displayWidth(label)), s, sanitizeLine(text))
		}
	}
	var undetected, neverFired []string
	for i := range q.Failures {
		if f := &q.Failures[i]; f.IsSignificant && !f.Detected {
			undetected = append(undetected, f.Name)
		}
	}
	note("Unnoticed", styleError, strings.Join(undetected, "; "))
	for _, text := range q.Limitations {
		note("Why", styleWarning, text)
	}
	for _, names := range q.RedundantRules {
		note("Say the same", styleNormal, joinAtMost(names, math.MaxInt))
	}
	var rules []result.Alert
	for i, r := range q.Rules {
		if rules = append(rules, result.Alert{Rule: r.Name, Unknown: r.UnknownSelectors, Nearest: r.SimilarSeries, Blind: r.LacksSeries, Error: r.Error}); !r.LacksSeries && r.Error == "" && !q.DetectsAnyFailure(i) && r.FalseAlarmsPerMonth == 0 && r.ReportedProblem == "" {
			neverFired = append(neverFired, r.Name)
		}
		if r.ReportedProblem != "" {
			note("Real trouble", styleWarning, r.Name+" "+r.ReportedProblem)
		}
	}
	note("Never fire", styleNormal, joinAtMost(neverFired, math.MaxInt))
	sentences := summarizeUnevaluatedRules(rules)
	if options.Full {
		sentences = describeUnevaluatedRules(rules)
	}
	for _, text := range sentences {
		note("Warning", styleWarning, text)
	}
	for _, text := range q.Skipped {
		note("Not simulated", styleWarning, text)
	}
	note("Healthy days", styleFaint, q.HealthyDayDescription)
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
			if significant++; f.Detected {
				detected++
			}
		}
	}
	noise := "no false alarm in " + result.Plural(q.HealthyDays, "healthy day")
	if n := q.FalseAlarmsPerMonth(); n > 0 {
		noise = fmt.Sprintf("%s a month, by %s", result.Plural(int(math.Ceil(n)), "false alarm"), result.Plural(q.HealthyDays, "healthy day"))
	}
	return fmt.Sprintf("the rules detect %d of %s that last or do harm within %s, with %s.", detected, result.Plural(significant, "failure"), formatMinutesSeconds(q.DetectionDeadline), noise)
}

// failureLetter returns the letter that identifies a failure in the detection table.
func failureLetter(failure int) string { return string(rune('A' + failure)) }

// writeFailures lists each simulated failure with its impact and the first alert that detected it.
func (p *printer) writeFailures(q *quality.Quality) {
	p.writeLine("")
	for i := range q.Failures {
		f := &q.Failures[i]
		text, s := "no alert", styleNormal
		if f.First.FiredRuns > 0 {
			text = f.First.Rule + " after " + formatMinutesSeconds(float64(f.First.TimeToFire.P50))
		}
		if f.First.FiredRuns > 0 && f.First.FiredRuns < f.Runs {
			text += fmt.Sprintf(", in %d of %d runs", f.First.FiredRuns, f.Runs)
		}
		switch {
		case !f.IsSignificant:
			text, s = "no harm; "+text, styleFaint
		case !f.Detected:
			s = styleError
		}
		p.writeParagraph(failureLetter(i)+spaces(columnGap), s, sanitizeLine(f.Name+": "+strings.TrimPrefix(f.Impact+"; "+text, "; ")))
	}
}

// writeDetectionMatrix writes a table with a row for each rule that ever fires and a column for
// each detected failure. The table is split if it exceeds the terminal width.
func (p *printer) writeDetectionMatrix(q *quality.Quality) {
	whole := &table{title: "fires after min:s", headers: []columnHeader{{"false a\u00a0month", 0}}}
	var detected []*quality.Failure
	for i := range q.Failures {
		if f := &q.Failures[i]; f.First.FiredRuns > 0 {
			detected, whole.headers = append(detected, f), append(whole.headers, columnHeader{failureLetter(i), 0})
		}
	}
	hasPartialDetection := false
	for i, r := range q.Rules {
		x := tableRow{name: sanitizeLine(r.Name), cells: []string{result.FormatNumber(math.Ceil(r.FalseAlarmsPerMonth))}}
		if r.AlwaysFires {
			x.cells[0] = "always"
		}
		for _, f := range detected {
			x.cells = append(x.cells, formatDetectionTime(&f.Alerts[i], f.Runs))
			hasPartialDetection = hasPartialDetection || f.Alerts[i].FiredRuns%f.Runs > 0
		}
		if !r.LacksSeries && (r.FalseAlarmsPerMonth > 0 || q.DetectsAnyFailure(i)) {
			whole.rows = append(whole.rows, x)
		}
	}
	p.writeSplitTable(whole)
	if hasPartialDetection {
		p.writeParagraph("", styleFaint, "~ in some runs only")
	}
}

// writeSplitTable writes a wide table as several tables. Each has as many columns as fit, and only
// the rows that have a value in those columns.
func (p *printer) writeSplitTable(whole *table) {
	for from := 0; from < len(whole.headers); {
		t := &table{title: whole.title, twoLineHeaders: from == 0}
		whole.twoLineHeaders = t.twoLineHeaders
		to, width := from, min(whole.nameWidth(), p.width*9/20)
		for ; to < len(whole.headers); to++ {
			if width += columnGap + whole.columnWidths([]int{to})[0]; width > p.width && to > from {
				break
			}
		}
		t.headers = whole.headers[from:to]
		for _, r := range whole.rows {
			if r.cells = r.cells[from:to]; slices.ContainsFunc(r.cells, func(text string) bool { return text != noValue }) {
				t.rows = append(t.rows, r)
			}
		}
		p.writeTable(t)
		from = to
	}
}

func formatDetectionTime(t *quality.Detection, runs int) string {
	if t.FiredRuns == 0 {
		return noValue
	}
	s := int(math.Round(float64(t.TimeToFire.P50)))
	text := fmt.Sprintf("%d:%02d", s/60, s%60)
	if t.FiredRuns < runs {
		return "~" + text
	}
	return text
}
