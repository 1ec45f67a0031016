package render

import (
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/verify"
)

// WriteVerification writes a text comparison of simulated predictions with measurements of real
// Kafka. Each scenario gets a table of the metrics that count towards its verdict, and a list of
// mispredictions. If there are several scenarios, a table of accuracy by metric follows. The
// overall verdict comes last, and other details appear only in the JSON. No line exceeds
// options.Width. It fails only if writing to w fails.
func WriteVerification(w io.Writer, v *verify.Verification, options TerminalOptions) error {
	width := options.Width
	if width == 0 {
		width = defaultWidth
	}
	p := printer{terminalWidth: min(max(width, minWidth), maxWidth), useColour: options.UseColour}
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

// writeVerifiedScenario writes how well one scenario's prediction matches its measurement on real
// Kafka: the verdict, the metrics that count towards the verdict, and any mispredictions.
func (p *printer) writeVerifiedScenario(s *verify.ScenarioResult) {
	p.writeParagraph(string(s.Verdict)+spaces(spacesBetweenColumns), verificationVerdictStyle(s.Verdict), sanitizeLine(s.Name))
	for _, line := range joinAndWrap(verifiedScenarioMetadata(s), " · ", p.terminalWidth) {
		p.writeLine(line)
	}
	for _, warning := range s.InputAmbiguities {
		p.writeParagraph("warning: ", styleWarning, sanitizeLine(warning))
	}
	if s.Partial {
		p.writeParagraph("partial: ", styleWarning, "it was cut; this is what was done")
	}
	if t := predictedVsMeasuredTable(s); len(t.rows) > 0 {
		p.writeTable(t)
		p.writeParagraph("together: ", styleBold, describeAccuracy(&s.Summary))
	}
	for _, line := range describeUnscoredMetrics(s) {
		p.writeParagraph("= ", styleFaint, line)
	}
	p.writeVerificationFindings(s)
}

// verifiedScenarioMetadata returns the model, the numbers of predicted and measured runs, and the
// spec hash of a verified scenario.
func verifiedScenarioMetadata(s *verify.ScenarioResult) []string {
	replications := result.FormatCount(s.SimulatedRuns, "run")
	if s.HardwareProfileCount > 1 {
		replications += fmt.Sprintf(" on %d draws of the profile", s.HardwareProfileCount)
	}
	parts := []string{"predicted: " + s.ModelName + ", " + replications, "measured: " + result.FormatCount(s.MeasuredRuns, "repetition")}
	if s.SpecSHA256 != "" {
		parts = append(parts, "spec "+s.SpecSHA256[:min(len(s.SpecSHA256), 12)])
	}
	return parts
}

// predictedVsMeasuredTable returns a table of predicted and measured values for the metrics that count
// towards a scenario's verification verdict.
func predictedVsMeasuredTable(s *verify.ScenarioResult) *table {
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
		if !r.CountsInVerdict {
			continue
		}
		t.rows = append(t.rows, tableRow{name: sanitizeLine(r.Title()), cells: []string{
			r.FormatInterval(), formatMeasuredRange(r), fmt.Sprintf("%d of %d", r.ValuesInsideInterval, r.MeasuredValueCount),
			formatPercent(float64(r.RelativeError)), formatRatio(float64(r.IntervalWidthToSpreadRatio)), formatRatio(float64(r.IntervalScore / r.ReferenceIntervalScore)),
		}, style: scoredMetricStyle(r.Verdict)})
	}
	return t
}

// formatMeasuredRange formats the range from the lowest to the highest measured value of a row.
func formatMeasuredRange(r *verify.MetricRow) string {
	low, high := math.Inf(1), math.Inf(-1)
	for _, v := range r.Measured {
		if v := float64(v); !math.IsNaN(v) {
			low, high = min(low, v), max(high, v)
		}
	}
	if low > high {
		return missingValuePlaceholder
	}
	return result.FormatRange(low, high, r.Unit)
}

// formatPercent formats a fraction, such as a relative error, as a percentage with about two
// significant digits.
func formatPercent(fraction float64) string {
	if math.IsNaN(fraction) {
		return missingValuePlaceholder
	}
	return formatTwoSignificantDigits(100*fraction) + " %"
}

// formatRatio formats a ratio with about two significant digits.
func formatRatio(v float64) string {
	if math.IsNaN(v) || math.IsInf(v, 0) {
		return missingValuePlaceholder
	}
	return formatTwoSignificantDigits(v)
}

// formatTwoSignificantDigits formats v with at most 2 significant digits if it is below 100, and otherwise as
// an integer.
func formatTwoSignificantDigits(v float64) string {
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

// describeAccuracy returns one line on prediction accuracy: how many measured values lie inside
// their predicted intervals, and the medians of the relative error, the relative interval width and
// the interval score.
func describeAccuracy(s *verify.Summary) string {
	parts := []string{fmt.Sprintf("%s of %s inside", result.FormatNumber(float64(s.ValuesInsideInterval)), result.FormatNumber(float64(s.MeasuredValueCount)))}
	if !math.IsNaN(float64(s.IntervalCoverage)) {
		parts[0] += " (" + result.FormatPercent(float64(s.IntervalCoverage)) + ")"
	}
	for _, figure := range []struct{ text, label string }{
		{formatPercent(float64(s.RelativeError)), "median error "},
		{formatRatio(float64(s.IntervalWidthToSpreadRatio)), "median width "},
		{formatRatio(float64(s.MedianIntervalScoreRatio)), "median score "},
	} {
		if figure.text != missingValuePlaceholder {
			parts = append(parts, figure.label+figure.text)
		}
	}
	return strings.Join(parts, ", ")
}

// describeUnscoredMetrics lists metrics that are ignored when a prediction is scored against real
// Kafka. There are two kinds: metrics that have the same constant value in the prediction and the
// measurement, and metrics that are missing from one of the two.
func describeUnscoredMetrics(s *verify.ScenarioResult) (lines []string) {
	var same []string
	for i := range s.Rows {
		r := &s.Rows[i]
		if _, labels := result.SplitMetricName(r.Metric); r.NotCountedReason == "certain" && labels == "" {
			same = append(same, sanitizeLine(r.Title())+" "+result.FormatQuantity(float64(r.PredictedMedian), r.Unit))
		}
	}
	if len(same) > 0 {
		lines = append(lines, "always, on both sides: "+strings.Join(same, ", "))
	}
	for _, side := range []struct{ name, label string }{
		{"measured", "not observed when measured: "},
		{"predicted", "not observed when predicted: "},
	} {
		var names []string
		for _, a := range s.UnobservedMetrics {
			if _, labels := result.SplitMetricName(a.Metric); a.MissingFrom == side.name && labels == "" {
				names = append(names, sanitizeLine(a.Metric))
			}
		}
		if len(names) > 0 {
			lines = append(lines, side.label+strings.Join(names, ", "))
		}
	}
	return lines
}

// maxListedMispredictions is the number of mispredictions that terminal output lists for each verified
// scenario.
const maxListedMispredictions = 12

// writeVerificationFindings writes a verified scenario's mispredictions, notes and warnings. It
// also lists the measured runs that were disturbed, for example by a late load generator.
func (p *printer) writeVerificationFindings(s *verify.ScenarioResult) {
	if len(s.Explanation)+len(s.Notes)+len(s.DisturbedRepetitions)+len(s.Warnings) > 0 {
		p.writeLine("")
	}
	for i, finding := range s.Explanation {
		if i == maxListedMispredictions {
			p.writeParagraph("- ", styleNormal, fmt.Sprintf("and %d more, in the JSON.", len(s.Explanation)-i))
			break
		}
		p.writeParagraph("- ", verificationFindingStyle(finding), sanitizeLine(finding))
	}
	for _, finding := range s.Notes {
		p.writeParagraph("- ", styleWarning, sanitizeLine(finding))
	}
	for _, d := range s.DisturbedRepetitions {
		p.writeParagraph("! ", styleWarning, sanitizeLine(describeDisturbedMeasurement(d)))
	}
	for _, w := range s.Warnings {
		if !strings.Contains(w, " was disturbed: ") {
			p.writeParagraph("! ", styleWarning, sanitizeLine(w))
		}
	}
}

// verificationFindingStyle returns the error style if a verification finding reports a metric that was
// predicted far from its measured value, and otherwise the normal style.
func verificationFindingStyle(finding string) style {
	if strings.HasPrefix(finding, verify.FailedPredictionPrefix) {
		return styleError
	}
	return styleNormal
}

func describeDisturbedMeasurement(d verify.DisturbedRepetition) string {
	return fmt.Sprintf("repetition %d was disturbed, and counts all the same: %s", d.Repetition, d.Reason)
}

// writeAccuracyByMetric writes the accuracy of each metric over all scenarios, if there are at
// least two scenarios.
func (p *printer) writeAccuracyByMetric(v *verify.Verification) {
	if len(v.Scenarios) < 2 {
		return
	}
	p.writeTable(accuracyByMetricTable(v))
	p.writeParagraph("together: ", styleBold, describeAccuracy(&v.OverallSummary))
}

func accuracyByMetricTable(v *verify.Verification) *table {
	t := &table{
		title:   "all scenarios, by metric",
		headers: []columnHeader{{"inside", 0}, {"share", 1}, {"error", 0}, {"width", 2}, {"score", 3}},
	}
	for i := range v.Metrics {
		m := &v.Metrics[i]
		t.rows = append(t.rows, tableRow{name: sanitizeLine(m.Name), cells: []string{
			fmt.Sprintf("%d of %d", m.ValuesInsideInterval, m.MeasuredValueCount), result.FormatPercent(float64(m.IntervalCoverage)),
			formatPercent(float64(m.RelativeError)), formatRatio(float64(m.IntervalWidthToSpreadRatio)), formatRatio(float64(m.MedianIntervalScoreRatio)),
		}})
	}
	return t
}

// writeAccuracyGoals writes each accuracy goal and whether it was met.
func (p *printer) writeAccuracyGoals(v *verify.Verification) {
	if v.OverallSummary.MeasuredValueCount == 0 {
		return
	}
	p.writeLine("")
	p.writeLine(p.colourize(styleBold, "accuracy goals"))
	for _, g := range v.AccuracyGoals {
		status, style := "met     ", styleSuccess
		if !g.Met {
			status, style = "missed  ", styleWarning
		}
		p.writeParagraph(status, style, sanitizeLine(describeAccuracyGoal(&g)))
	}
}

func describeAccuracyGoal(g *verify.AccuracyGoal) string {
	return formatAccuracyGoalLimit(g) + ": " + formatAccuracyGoalObservedValue(g)
}

func formatAccuracyGoalLimit(g *verify.AccuracyGoal) string {
	return g.Name + " " + result.FormatNumber(float64(g.Limit))
}

func formatAccuracyGoalObservedValue(g *verify.AccuracyGoal) string {
	if math.IsNaN(float64(g.Observed)) {
		return "no value"
	}
	return result.FormatNumber(float64(g.Observed))
}

// writeVerificationMetadata writes the source of the calibration profile (the machine timings used
// for the prediction), and the Kafka version and container image that were measured.
func (p *printer) writeVerificationMetadata(v *verify.Verification) {
	parts := verificationMetadata(v)
	if len(parts) == 0 {
		return
	}
	p.writeLine("")
	for _, line := range joinAndWrap(parts, " · ", p.terminalWidth) {
		p.writeLine(line)
	}
}

func verificationMetadata(v *verify.Verification) (parts []string) {
	if c := v.Calibration; c != nil && c.Profile != "" {
		parts = append(parts, strings.TrimSuffix("profile "+c.Profile+", "+c.Source, ", "))
	}
	if e := v.Environment; e != nil {
		if len(e.KafkaVersions) > 0 {
			parts = append(parts, "Kafka "+strings.Join(e.KafkaVersions, ", "))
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
	p.writeParagraph(string(v.Verdict)+spaces(spacesBetweenColumns), verificationVerdictStyle(v.Verdict), sanitizeLine(strings.Join(v.Explanation, " ")))
	for _, w := range v.Warnings {
		p.writeParagraph("! ", styleWarning, sanitizeLine(w))
	}
}

func verificationVerdictStyle(v verify.Verdict) style {
	switch v {
	case verify.Pass:
		return styleSuccess
	case verify.Fail:
		return styleError
	case verify.Inconclusive, verify.NoData:
	}
	return styleWarning
}

// scoredMetricStyle returns a style that highlights a verification row unless it passed.
func scoredMetricStyle(v verify.Verdict) style {
	if v == verify.Pass {
		return styleNormal
	}
	return verificationVerdictStyle(v)
}
