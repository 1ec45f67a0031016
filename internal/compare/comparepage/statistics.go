package comparepage

import (
	"fmt"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/internal/compare"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// statisticsSection has the method and the outcome of the significance test of each metric of two results.
func statisticsSection(c *compare.Comparison) render.Section {
	method := strings.Join(c.Methodology, " ")
	if c.RunsNeeded > 0 {
		method += " " + format.Sentence(c.TooFewRunsWarning())
	}

	blocks := []render.Block{render.SummaryList{
		{Label: "A", Text: render.JoinNonEmpty(comparedResultMetadata(&c.A), ", ")},
		{Label: "B", Text: render.JoinNonEmpty(comparedResultMetadata(&c.B), ", ")},
	}, render.PlainParagraph(method)}
	for _, group := range compare.Categories(c.Rows) {
		blocks = append(blocks, metricGroupComparisonTable(c, group))
	}
	omitted := render.Bullets(render.StyleFaint, describeOmittedRows(c)...)
	blocks = append(blocks, render.NewSection("", omitted))

	return render.Section{
		ID: "metrics", Title: "All metrics", Visibility: render.InFullOutputAndPages, IsCollapsed: true, Blocks: blocks,
	}
}

// comparedResultMetadata returns the origin (simulated or measured), run count, seed,
// scenario hash and kafkasim version of one of the two compared results.
func comparedResultMetadata(s *compare.ResultDescription) []string {
	parts := []string{s.Origin, format.Count(s.Replications, "run"), fmt.Sprintf("seed %d", s.Seed)}
	if s.Partial {
		parts = append(parts, "partial")
	}
	return append(parts, render.ShortSpecHash(s.SpecSHA256), render.PrefixIfAny("kafkasim ", s.Version))
}

// metricGroupComparisonTable returns a table that compares the metrics of one metric group. It
// omits the metrics on which both results are equal in every run.
func metricGroupComparisonTable(c *compare.Comparison, group string) *render.Table {
	t := &render.Table{Title: group, Headers: []string{"A", "±", "B", "±", "change", "p"}}
	for i := range c.Rows {
		r := &c.Rows[i]
		if r.CategoryHeading != group || r.Verdict == compare.Equal || !isComparisonRowShown(r) {
			continue
		}
		t.Rows = append(t.Rows, render.TableRow{Name: comparisonRowTitle(r), Cells: []string{
			formatEstimate(&r.EstimateA, r.Unit), formatErrorMargin(&r.EstimateA, r.Unit),
			formatEstimate(&r.EstimateB, r.Unit), formatErrorMargin(&r.EstimateB, r.Unit),
			formatChangeWithVerdict(r), format.PValue(float64(r.AdjustedPValue)),
		}, Style: rowStyles[r.Verdict]})
	}
	for _, m := range c.GeometricMeans {
		if m.Category == group && len(t.Rows) > 0 {
			t.Rows = append(t.Rows, render.TableRow{
				Name: fmt.Sprintf("geomean of %d rows", m.IncludedRowCount), Cells: []string{
					"", "", "", "", format.RelativeChange(float64(m.Ratio) - 1), "",
				}, Style: render.StyleBold,
			})
		}
	}
	return t
}

// isComparisonRowShown reports whether a comparison table should include the row. A row that
// duplicates an earlier row is hidden and appears only in the JSON. The exception is a row measured
// in nines (99.9 % is 3 nines), because it shows the value in a different form.
func isComparisonRowShown(r *compare.Row) bool { return r.DuplicateOf == "" || r.Unit == "nines" }

func comparisonRowTitle(r *compare.Row) string { return strings.TrimPrefix(r.Label(), "records.") }

func formatEstimate(v *compare.Estimate, unit string) string {
	if unit == "nines" && v.Value > result.MaxMeaningfulNines {
		return objectives.FormatNines(float64(v.Value), v.IsOneSidedBound)
	}
	if v.IsOneSidedBound {
		return "≥ " + format.Quantity(float64(v.Value), unit)
	}
	return format.Quantity(float64(v.Value), unit)
}

// formatErrorMargin formats the distance from a value to the farther end of its confidence
// interval. The margin is normally a percentage of the value, as in benchstat. For a ratio it is in
// percentage points, and for a value of 0 the upper end of the interval is shown instead.
func formatErrorMargin(v *compare.Estimate, unit string) string {
	value := float64(v.Value)
	low := float64(v.Low)
	high := float64(v.High)
	if v.IsOneSidedBound || math.IsNaN(value+low+high) || (unit == "nines" && value > result.MaxMeaningfulNines) {
		return ""
	}
	margin := max(value-low, high-value)
	switch {
	case unit == "ratio":
		return "±" + format.CoarseNumber(100*margin) + " pp"
	case unit == "nines":
		return "±" + format.CoarseNumber(margin)
	case value == 0 && margin > 0:
		return "… " + format.Quantity(high, unit)
	case value == 0:
		return "±0 %"
	}
	percent := math.Round(1000*margin/math.Abs(value)) / 10 // Further decimals would only widen the column.
	return "±" + format.Significant(percent, 2) + " %"
}

// formatChangeWithVerdict formats the difference between results B and A, followed by a verdict
// such as "better". Like benchstat, it omits a difference that is not statistically significant.
func formatChangeWithVerdict(r *compare.Row) string {
	switch {
	case r.Verdict == compare.NotSignificant || r.Verdict == compare.NoData:
		return string(r.Verdict)
	case r.IsRegression:
		return formatDifference(r) + " (regression)"
	}
	return formatDifference(r) + " (" + string(r.Verdict) + ")"
}

// formatDifference formats the value of result B minus that of result A, as a relative change where
// possible.
func formatDifference(r *compare.Row) string {
	d := float64(r.Difference)
	switch {
	case math.IsNaN(d):
		return format.Missing
	case d == 0:
		return "0 %"
	case !math.IsNaN(float64(r.RelativeChange)):
		return format.RelativeChange(float64(r.RelativeChange))
	case r.Unit == "ratio":
		return format.Sign(d) + format.Significant(100*math.Abs(d), 3) + " pp"
	}
	return format.Sign(d) + format.Quantity(math.Abs(d), r.Unit)
}

// rowStyles has the style of a row by its verdict. Other verdicts have the normal style.
var rowStyles = map[compare.Verdict]render.Style{
	compare.Better:         render.StyleSuccess,
	compare.Worse:          render.StyleError,
	compare.NotSignificant: render.StyleFaint,
	compare.NoData:         render.StyleFaint,
}

// describeOmittedRows returns up to four labelled lists of the metrics that appear in no comparison
// table:
//   - metrics that are 0 in every run;
//   - other metrics that are equal in both results, with their value;
//   - metrics that duplicate another row;
//   - metrics that could not be compared, with the reason.
func describeOmittedRows(c *compare.Comparison) []string {
	var zero, same, duplicates, absent []string
	for i := range c.Rows {
		r := &c.Rows[i]
		switch {
		case r.Verdict != compare.Equal && !isComparisonRowShown(r):
			duplicates = append(duplicates,
				comparisonRowTitle(r)+" (as "+strings.TrimPrefix(r.DuplicateOf, "records.")+")")
		case r.Verdict != compare.Equal:
		case r.EstimateA.Value == 0:
			zero = append(zero, comparisonRowTitle(r))
		case r.IsAtShorterRetention:
			same = append(same, comparisonRowTitle(r)+" at the shorter retention")
		default:
			same = append(same, comparisonRowTitle(r)+" "+formatEstimate(&r.EstimateA, r.Unit))
		}
	}
	reasons := lists.Map(c.SkippedMetrics, func(m compare.SkippedMetric) string { return m.Reason })
	for _, reason := range lists.Distinct(reasons) {
		skipped := lists.Filter(c.SkippedMetrics, func(m compare.SkippedMetric) bool { return m.Reason == reason })
		names := lists.Map(skipped, func(m compare.SkippedMetric) string { return m.Metric })
		absent = append(absent, strings.Join(names, ", ")+" ("+reason+")")
	}

	var out []string
	add := func(label string, names []string) {
		if len(names) > 0 {
			out = append(out, label+": "+strings.Join(names, ", "))
		}
	}
	add("always 0", zero)
	add("equal in A and B in every run", same)
	add("equal to another row", duplicates)
	add("not compared", absent)
	return out
}
