package render

import (
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/verify"
)

// WriteVerification writes a text comparison of predictions with measurements: for each scenario a
// table of the scored rows and the mispredictions, a table by metric if there are several
// scenarios, and the overall verdict. Other details appear only in the JSON. No line exceeds the
// width. It fails only if writing to w fails.
func WriteVerification(w io.Writer, v *verify.Verification, options TerminalOptions) error {
	width := options.Width
	if width == 0 {
		width = defaultWidth
	}
	p := printer{width: min(max(width, minWidth), maxWidth), colour: options.Colour}
	for i := range v.Scenarios {
		if i > 0 {
			p.writeLine("")
		}
		p.writeVerifiedScenario(&v.Scenarios[i])
	}
	p.writeAccuracyByMetric(v)
	p.writeAccuracyGoals(v)
	p.writeVerificationMetadata(v)
	p.writeOverallVerdict(v)
	if _, err := io.WriteString(w, p.out.String()); err != nil {
		return fmt.Errorf("writing the table: %w", err)
	}
	return nil
}

// writeVerifiedScenario writes the verdict, scored rows and findings of one scenario in a
// verification.
func (p *printer) writeVerifiedScenario(s *verify.Scenario) {
	p.writeParagraph(string(s.Verdict)+spaces(columnGap), verificationStyle(s.Verdict), sanitizeLine(s.Name))
	for _, line := range joinWrapped(verifiedScenarioMetadata(s), " · ", p.width) {
		p.writeLine(line)
	}
	for _, warning := range s.Ambiguities {
		p.writeParagraph("warning: ", styleWarning, sanitizeLine(warning))
	}
	if s.Partial {
		p.writeParagraph("partial: ", styleWarning, "it was cut; this is what was done")
	}
	if t := scoredRowsTable(s); len(t.rows) > 0 {
		p.writeTable(t)
		p.writeParagraph("together: ", styleBold, describeAccuracy(&s.Summary))
	}
	for _, line := range describeUnscoredMetrics(s) {
		p.writeParagraph("= ", styleFaint, line)
	}
	p.writeFindings(s)
}

// verifiedScenarioMetadata returns the model, the numbers of predicted and measured runs, and the
// spec hash of a verified scenario.
func verifiedScenarioMetadata(s *verify.Scenario) []string {
	replications := result.Plural(s.Replications, "run")
	if s.ProfileDraws > 1 {
		replications += fmt.Sprintf(" on %d draws of the profile", s.ProfileDraws)
	}
	parts := []string{"predicted: " + s.Plane + ", " + replications, "measured: " + result.Plural(s.Repetitions, "repetition")}
	if s.SpecSHA256 != "" {
		parts = append(parts, "spec "+s.SpecSHA256[:min(len(s.SpecSHA256), 12)])
	}
	return parts
}

// scoredRowsTable returns a table of the rows that count towards a scenario's verification verdict.
func scoredRowsTable(s *verify.Scenario) *table {
	t := &table{
		title: "what counts",
		headers: []columnHeader{
			{"95 % interval", 0},
			{"measured", 1},
			{"inside", 0},
			{"error", 2},
			{"width", 3},
			{"score", 4},
		},
	}
	for i := range s.Rows {
		r := &s.Rows[i]
		if !r.Counted {
			continue
		}
		t.rows = append(t.rows, tableRow{name: sanitizeLine(r.Title()), cells: []string{
			r.FormatInterval(), formatMeasuredRange(r), fmt.Sprintf("%d of %d", r.Covered, r.Values),
			formatPercent(float64(r.RelativeError)), formatRatio(float64(r.WidthRatio)), formatRatio(float64(r.Score / r.ReferenceScore)),
		}, style: scoredRowStyle(r.Verdict)})
	}
	return t
}

// formatMeasuredRange formats the range from the lowest to the highest measured value of a row.
func formatMeasuredRange(r *verify.Row) string {
	low, high := math.Inf(1), math.Inf(-1)
	for _, v := range r.Measured {
		if v := float64(v); !math.IsNaN(v) {
			low, high = min(low, v), max(high, v)
		}
	}
	if low > high {
		return noValue
	}
	return result.FormatRange(low, high, r.Unit)
}

// formatPercent formats a fraction, such as a relative error, as a percentage with about two
// significant digits.
func formatPercent(share float64) string {
	if math.IsNaN(share) {
		return noValue
	}
	return formatTwoDigits(100*share) + " %"
}

// formatRatio formats a ratio with about two significant digits.
func formatRatio(v float64) string {
	if math.IsNaN(v) || math.IsInf(v, 0) {
		return noValue
	}
	return formatTwoDigits(v)
}

// formatTwoDigits formats v with at most 2 significant digits if it is below 100, and otherwise as
// an integer.
func formatTwoDigits(v float64) string {
	switch {
	case v >= 99.5:
		return result.FormatNumber(math.Round(v))
	case v >= 9.95:
		return fmt.Sprintf("%.0f", v)
	case v >= 0.95:
		return fmt.Sprintf("%.1f", v)
	case v >= 0.005:
		return fmt.Sprintf("%.2f", v)
	case v > 0:
		return "<0.01"
	}
	return "0"
}

// describeAccuracy returns one line with a verification's interval coverage and its median error,
// interval width and score.
func describeAccuracy(s *verify.Summary) string {
	parts := []string{fmt.Sprintf("%s of %s inside", result.FormatNumber(float64(s.Covered)), result.FormatNumber(float64(s.Values)))}
	if !math.IsNaN(float64(s.Coverage)) {
		parts[0] += " (" + result.FormatPercent(float64(s.Coverage)) + ")"
	}
	for _, figure := range []struct{ text, words string }{
		{formatPercent(float64(s.RelativeError)), "median error "},
		{formatRatio(float64(s.WidthRatio)), "median width "},
		{formatRatio(float64(s.ScoreMedian)), "median score "},
	} {
		if figure.text != noValue {
			parts = append(parts, figure.words+figure.text)
		}
	}
	return strings.Join(parts, ", ")
}

// describeUnscoredMetrics lists the metrics that had the same constant value in prediction and
// measurement, and those that one side did not observe.
func describeUnscoredMetrics(s *verify.Scenario) (lines []string) {
	var same []string
	for i := range s.Rows {
		r := &s.Rows[i]
		if _, labels := result.SplitName(r.Metric); r.Reason == "certain" && labels == "" {
			same = append(same, sanitizeLine(r.Title())+" "+result.FormatQuantity(float64(r.Median), r.Unit))
		}
	}
	if len(same) > 0 {
		lines = append(lines, "always, on both sides: "+strings.Join(same, ", "))
	}
	for _, side := range []struct{ name, words string }{
		{"measured", "not observed when measured: "},
		{"predicted", "not observed when predicted: "},
	} {
		var names []string
		for _, a := range s.NotObserved {
			if _, labels := result.SplitName(a.Metric); a.Side == side.name && labels == "" {
				names = append(names, sanitizeLine(a.Metric))
			}
		}
		if len(names) > 0 {
			lines = append(lines, side.words+strings.Join(names, ", "))
		}
	}
	return lines
}

// maxFindings is the number of mispredictions that terminal output lists for each verified
// scenario.
const maxFindings = 12

// writeFindings writes a verified scenario's mispredictions, notes, disturbed repetitions and
// warnings.
func (p *printer) writeFindings(s *verify.Scenario) {
	if len(s.Explanation)+len(s.Notes)+len(s.Disturbed)+len(s.Warnings) > 0 {
		p.writeLine("")
	}
	for i, finding := range s.Explanation {
		if i == maxFindings {
			p.writeParagraph("- ", styleNormal, fmt.Sprintf("and %d more, in the JSON.", len(s.Explanation)-i))
			break
		}
		p.writeParagraph("- ", findingStyle(finding), sanitizeLine(finding))
	}
	for _, finding := range s.Notes {
		p.writeParagraph("- ", styleWarning, sanitizeLine(finding))
	}
	for _, d := range s.Disturbed {
		p.writeParagraph("! ", styleWarning, sanitizeLine(describeDisturbance(d)))
	}
	for _, w := range s.Warnings {
		if !strings.Contains(w, " was disturbed: ") {
			p.writeParagraph("! ", styleWarning, sanitizeLine(w))
		}
	}
}

// findingStyle returns the error style for a finding about a grossly mispredicted row, and
// otherwise the normal style.
func findingStyle(finding string) style {
	if strings.HasPrefix(finding, verify.GrossMissPrefix) {
		return styleError
	}
	return styleNormal
}

func describeDisturbance(d verify.Disturbance) string {
	return fmt.Sprintf("repetition %d was disturbed, and counts all the same: %s", d.Repetition, d.Reason)
}

// writeAccuracyByMetric writes the accuracy of each metric over all scenarios, if there are at
// least two scenarios.
func (p *printer) writeAccuracyByMetric(v *verify.Verification) {
	if len(v.Scenarios) < 2 {
		return
	}
	p.writeTable(accuracyByMetricTable(v))
	p.writeParagraph("together: ", styleBold, describeAccuracy(&v.Pooled))
}

func accuracyByMetricTable(v *verify.Verification) *table {
	t := &table{
		title:   "all scenarios, by metric",
		headers: []columnHeader{{"inside", 0}, {"share", 1}, {"error", 0}, {"width", 2}, {"score", 3}},
	}
	for i := range v.Metrics {
		m := &v.Metrics[i]
		t.rows = append(t.rows, tableRow{name: sanitizeLine(m.Name), cells: []string{
			fmt.Sprintf("%d of %d", m.Covered, m.Values), result.FormatPercent(float64(m.Coverage)),
			formatPercent(float64(m.RelativeError)), formatRatio(float64(m.WidthRatio)), formatRatio(float64(m.ScoreMedian)),
		}})
	}
	return t
}

// writeAccuracyGoals writes each accuracy goal and whether it was met.
func (p *printer) writeAccuracyGoals(v *verify.Verification) {
	if v.Pooled.Values == 0 {
		return
	}
	p.writeLine("")
	p.writeLine(p.colourize(styleBold, "accuracy goals"))
	for _, g := range v.Goals {
		status, style := "met     ", styleSuccess
		if !g.Met {
			status, style = "missed  ", styleWarning
		}
		p.writeParagraph(status, style, sanitizeLine(describeGoal(&g)))
	}
}

func describeGoal(g *verify.Goal) string { return formatGoalLimit(g) + ": " + formatGoalObserved(g) }

func formatGoalLimit(g *verify.Goal) string {
	return g.Name + " " + result.FormatNumber(float64(g.Limit))
}

func formatGoalObserved(g *verify.Goal) string {
	if math.IsNaN(float64(g.Observed)) {
		return "no value"
	}
	return result.FormatNumber(float64(g.Observed))
}

// writeVerificationMetadata writes the source of the calibration profile, and the Kafka version and
// image that were measured.
func (p *printer) writeVerificationMetadata(v *verify.Verification) {
	parts := verificationMetadata(v)
	if len(parts) == 0 {
		return
	}
	p.writeLine("")
	for _, line := range joinWrapped(parts, " · ", p.width) {
		p.writeLine(line)
	}
}

func verificationMetadata(v *verify.Verification) (parts []string) {
	if c := v.Calibration; c != nil && c.Profile != "" {
		parts = append(parts, strings.TrimSuffix("profile "+c.Profile+", "+c.Source, ", "))
	}
	if e := v.Environment; e != nil {
		if len(e.Kafka) > 0 {
			parts = append(parts, "Kafka "+strings.Join(e.Kafka, ", "))
		}
		if e.Image != "" {
			parts = append(parts, "image "+e.Image)
		}
	}
	if v.Version != "" {
		parts = append(parts, "kafkasim "+v.Version)
	}
	return parts
}

// writeOverallVerdict writes the verdict and the warnings of the whole verification.
func (p *printer) writeOverallVerdict(v *verify.Verification) {
	p.writeLine("")
	if v.Partial {
		p.writeParagraph("partial: ", styleWarning, "it was cut; the verdict is of what was done")
	}
	p.writeParagraph(string(v.Verdict)+spaces(columnGap), verificationStyle(v.Verdict), sanitizeLine(strings.Join(v.Explanation, " ")))
	for _, w := range v.Warnings {
		p.writeParagraph("! ", styleWarning, sanitizeLine(w))
	}
}

func verificationStyle(v verify.Verdict) style {
	switch v {
	case verify.Pass:
		return styleSuccess
	case verify.Fail:
		return styleError
	case verify.Inconclusive, verify.NoData:
	}
	return styleWarning
}

// scoredRowStyle returns a style that highlights a verification row unless it passed.
func scoredRowStyle(v verify.Verdict) style {
	if v == verify.Pass {
		return styleNormal
	}
	return verificationStyle(v)
}
