package verifypage

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/harness/verify"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/sim/format"
)

// verifiedScenarioMetadata returns the model, the numbers of predicted and measured runs, and the
// spec hash of a verified scenario.
func verifiedScenarioMetadata(s *verify.ScenarioResult) []string {
	replications := format.Count(s.SimulatedRuns, "run")
	if s.HardwareProfileCount > 1 {
		replications += fmt.Sprintf(" on %d sampled hardware profiles", s.HardwareProfileCount)
	}
	return []string{
		"predicted: " + render.ModelName(s.ModelName) + ", " + replications,
		"measured: " + format.Count(s.MeasuredRuns, "repetition"),
		render.ShortSpecHash(s.SpecSHA256),
	}
}

// predictedVsMeasuredTable returns a table of predicted and measured values for the metrics that count
// towards a scenario's verification verdict.
func predictedVsMeasuredTable(s *verify.ScenarioResult) *render.Table {
	t := &render.Table{
		Title:   "metric",
		Headers: []string{"predicted, 95 %", "measured", "inside", "error", "width", "score"},
	}
	for i := range s.Rows {
		r := &s.Rows[i]
		if !r.CountsInVerdict {
			continue
		}
		t.Rows = append(t.Rows, render.TableRow{Name: r.Title(), Cells: []string{
			r.FormatInterval(),
			formatMeasuredRange(r),
			fmt.Sprintf("%d of %d", r.ValuesInsideInterval, r.MeasuredValueCount),
			format.CoarsePercent(float64(r.RelativeError)),
			format.CoarseNumber(float64(r.IntervalWidthToSpreadRatio)),
			format.CoarseNumber(float64(r.IntervalScore / r.ReferenceIntervalScore)),
		}, Style: scoredMetricStyle(r)})
	}
	return t
}

// verifiedPathTables returns a table for each path, with the steps that lost or duplicated records on either side.
func verifiedPathTables(s *verify.ScenarioResult) (tables []render.Block) {
	for _, path := range s.Paths {
		t := &render.Table{
			Title:   "path from " + path.From + " to " + path.To,
			Headers: []string{"predicted mean", "measured mean"},
		}
		addRow := func(name string, counts verify.MeanCounts) {
			row := render.TableRow{
				Name:  name,
				Cells: []string{render.FormatPathCount(counts.Predicted), render.FormatPathCount(counts.Measured)},
			}
			if counts.IsUnpredicted() {
				row.Style = render.StyleWarning
			}
			if counts.HasRecords() {
				t.Rows = append(t.Rows, row)
			}
		}
		for _, step := range path.Steps {
			addRow("lost in "+step.Name, step.Lost)
			addRow("duplicated in "+step.Name, step.Duplicated)
		}
		if len(t.Rows) > 0 {
			tables = append(tables, t)
		}
	}
	return tables
}

// formatMeasuredRange formats the range from the lowest to the highest measured value of a row.
func formatMeasuredRange(r *verify.MetricRow) string {
	values := result.DropNaN(toFloats(r.Measured))
	if len(values) == 0 {
		return format.Missing
	}
	return format.Range(slices.Min(values), slices.Max(values), r.Unit)
}

// describeScenarioAccuracy is like describeAccuracy, but counts the rows of a scenario that has no verdict.
func describeScenarioAccuracy(s *verify.ScenarioResult) string {
	if s.Verdict != verify.NoData {
		return describeAccuracy(&s.Summary)
	}
	var count verify.CoverageCount
	for i := range s.Rows {
		if r := &s.Rows[i]; r.CountsInVerdict {
			count.MeasuredValueCount += r.MeasuredValueCount
			count.ValuesInsideInterval += r.ValuesInsideInterval
		}
	}
	return describeCoverageCount(count) + " inside"
}

// describeAccuracy returns one line on prediction accuracy: how many measured values lie inside
// their predicted intervals, and the medians of the relative error, the relative interval width and
// the interval score.
func describeAccuracy(s *verify.Summary) string {
	parts := []string{
		fmt.Sprintf("%s of %s inside",
			format.Number(float64(s.ValuesInsideInterval)), format.Number(float64(s.MeasuredValueCount))),
	}
	if !math.IsNaN(float64(s.IntervalCoverage)) {
		parts[0] += " (" + format.Percent(float64(s.IntervalCoverage)) + ")"
	}
	for _, figure := range []struct{ text, label string }{
		{format.CoarsePercent(float64(s.RelativeError)), "median error "},
		{format.CoarseNumber(float64(s.IntervalWidthToSpreadRatio)), "median width "},
		{format.CoarseNumber(float64(s.MedianIntervalScoreRatio)), "median score "},
	} {
		if figure.text != format.Missing {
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
		if _, labels := result.SplitMetricName(r.Metric); r.NotCountedReason == verify.ReasonCertain && labels == "" {
			same = append(same, r.Title()+" "+format.Quantity(float64(r.PredictedMedian), r.Unit))
		}
	}
	if len(same) > 0 {
		lines = append(lines, "constant and equal on both sides: "+strings.Join(same, ", "))
	}
	for _, side := range []struct{ name, label string }{
		{"measured", "missing from the measurement: "},
		{"predicted", "missing from the prediction: "},
	} {
		var names []string
		for _, a := range s.UnobservedMetrics {
			if _, labels := result.SplitMetricName(a.Metric); a.MissingFrom == side.name && labels == "" {
				names = append(names, a.Metric)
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

// verificationFindings returns a verified scenario's mispredictions, notes and warnings. It also
// lists the measured runs that were disturbed, for example by a late load generator.
func verificationFindings(s *verify.ScenarioResult) []render.Block {
	var mispredictions render.BulletList
	facts := s.Facts
	for i, text := range s.Explanation {
		b := render.Bullet{Text: text}
		if slices.Contains(facts.FailedPredictions, i) {
			b.Style = render.StyleError
		}
		mispredictions = append(mispredictions, b)
	}
	warnings := render.Bullets(render.StyleWarning, s.Notes...)
	for _, d := range s.DisturbedRepetitions {
		text := fmt.Sprintf("repetition %d was disturbed but is still counted: %s", d.Repetition, d.Reason)
		warnings = append(warnings, render.Bullet{Text: text, Style: render.StyleWarning})
	}
	for i, w := range s.Warnings {
		if !slices.Contains(facts.Disturbances, i) {
			warnings = append(warnings, render.Bullet{Text: w, Style: render.StyleWarning})
		}
	}
	if len(mispredictions) <= maxListedMispredictions {
		return []render.Block{append(mispredictions, warnings...)}
	}
	rest := render.Bullet{
		Text: fmt.Sprintf("and %d more, which the JSON lists.", len(mispredictions)-maxListedMispredictions),
	}
	return []render.Block{
		render.Section{
			Visibility: render.InShortOutputOnly,
			Blocks: []render.Block{
				slices.Concat(mispredictions[:maxListedMispredictions], render.BulletList{rest}, warnings),
			},
		},
		render.Section{
			Visibility: render.InFullOutputAndPages, Blocks: []render.Block{slices.Concat(mispredictions, warnings)},
		},
	}
}

func accuracyByMetricTable(v *verify.Verification) *render.Table {
	t := &render.Table{
		Title:   "metric",
		Headers: []string{"inside", "share", "error", "width", "score"},
	}
	for i := range v.Metrics {
		m := &v.Metrics[i]
		t.Rows = append(t.Rows, render.TableRow{Name: m.Name, Cells: []string{
			fmt.Sprintf("%d of %d", m.ValuesInsideInterval, m.MeasuredValueCount),
			format.Percent(float64(m.IntervalCoverage)),
			format.CoarsePercent(float64(m.RelativeError)),
			format.CoarseNumber(float64(m.IntervalWidthToSpreadRatio)),
			format.CoarseNumber(float64(m.MedianIntervalScoreRatio)),
		}})
	}
	return t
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

func verificationVerdictStyle(v verify.Verdict) render.Style {
	switch v {
	case verify.Pass:
		return render.StyleSuccess
	case verify.Fail:
		return render.StyleError
	case verify.Inconclusive, verify.NoData:
	}
	return render.StyleWarning
}

// scoredMetricStyle returns a style that highlights a verification row unless it passed. Without a
// verdict, it highlights the misses.
func scoredMetricStyle(r *verify.MetricRow) render.Style {
	isInside := r.ValuesInsideInterval == r.MeasuredValueCount
	if r.Verdict == verify.Pass || (r.Verdict == verify.NoData && isInside) {
		return render.StyleNormal
	}
	return verificationVerdictStyle(r.Verdict)
}
