package render

import (
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/reports/compare"
	"github.com/kafkasim/kafkasim/models/result"
)

// Comparison writes what came of holding result B against result A: what they are, what broke, and
// what people ask first, or what else differs where nothing of that does; with Full, how they were
// compared and a table a group of rows. What must be known before believing it comes last. No line
// is longer than the width. The only errors are w's.
func Comparison(w io.Writer, c *compare.Comparison, options TerminalOptions) error {
	width := options.Width
	if width == 0 {
		width = defaultWidth
	}
	p := page{width: min(max(width, leastWidth), mostWidth), colour: options.Colour, full: options.Full}
	p.side("A", &c.A)
	p.side("B", &c.B)
	p.doubts(c.Doubts)
	if words := comparisonInWords(c); len(words) > 0 {
		p.line("")
		p.paragraph("", bold, clean(strings.Join(words, " ")))
	}
	first := answers(c)
	if !p.full && len(first.rows) == 0 {
		first = others(c)
	}
	p.add(first)
	p.add(alertsOfBoth(c.A.Alerts, c.B.Alerts))
	if p.full {
		p.line("")
		p.paragraph("", normal, clean(strings.Join(c.Design, " ")))
		for _, group := range groups(c) {
			p.add(comparisonTable(c, group))
		}
		p.unchanged(c)
	} else if len(first.rows) == 0 {
		p.line("")
		p.paragraph("", normal, fmt.Sprintf("Nothing surely differs by %g %% or more in %s.", 100*worthSaying, design(c)))
	} else {
		p.paragraph("", faint, design(c)+"; what hardly or not surely differs is left out")
	}
	p.warnings(c.Warnings)
	if g := c.Gate; g != nil {
		p.line("")
		p.paragraph(string(g.Verdict)+pad(columnGap), gateStyle(g.Verdict), clean(g.Words))
	}
	if !p.full && options.More != "" {
		p.line("")
		p.paragraph("", faint, options.More)
	}
	if _, err := io.WriteString(w, p.out.String()); err != nil {
		return fmt.Errorf("writing the table: %w", err)
	}
	return nil
}

// side says what one of the results is.
func (p *page) side(letter string, s *compare.Side) {
	p.paragraph(letter+pad(columnGap), bold, clean(sideName(s)))
	if !p.full {
		return
	}
	for _, line := range joined(sideParts(s), ", ", p.width-3) {
		p.line(pad(3) + line)
	}
}

// sideName is the scenario's name and what was changed of it.
func sideName(s *compare.Side) string {
	if len(s.Changes) == 0 {
		return s.Scenario
	}
	return s.Scenario + " with " + strings.Join(s.Changes, ", ")
}

// sideParts are what was run.
func sideParts(s *compare.Side) []string {
	parts := []string{s.Origin, s.Plane, result.Counted(s.Replications, "run"), fmt.Sprintf("seed %d", s.Seed)}
	if s.Partial {
		parts = append(parts, "partial")
	}
	if s.SpecSHA256 != "" {
		parts = append(parts, "spec "+s.SpecSHA256[:min(len(s.SpecSHA256), 12)])
	}
	if s.Version != "" {
		parts = append(parts, "kafkasim "+s.Version)
	}
	return parts
}

// groups lists the headings of the rows in their order.
func groups(c *compare.Comparison) []string {
	var out []string
	seen := map[string]bool{}
	for i := range c.Rows {
		if g := c.Rows[i].Group; !seen[g] {
			seen[g] = true
			out = append(out, g)
		}
	}
	return out
}

// comparisonTable has a group's rows that are not the same throughout.
func comparisonTable(c *compare.Comparison, group string) *table {
	t := &table{
		title: group,
		heads: []head{{"A", 1}, {"±", 3}, {"B", 1}, {"±", 3}, {"change", 0}, {"in a pair, 95 %", 5}, {"p", 2}, {"n", 4}},
	}
	for i := range c.Rows {
		r := &c.Rows[i]
		if r.Group != group || r.Verdict == compare.Equal || !shown(r) {
			continue
		}
		t.rows = append(t.rows, row{name: clean(rowName(r)), figures: []string{
			centre(&r.A, r.Unit), plusMinus(&r.A, r.Unit), centre(&r.B, r.Unit), plusMinus(&r.B, r.Unit),
			change(r), pairInterval(r), pValue(float64(r.AdjustedP)), sizes(r),
		}, style: comparisonStyle(r)})
	}
	for _, m := range c.Means {
		if m.Group == group && len(t.rows) > 0 {
			t.rows = append(t.rows, row{name: fmt.Sprintf("geomean of %d rows", m.Rows), figures: []string{
				"", "", "", "", relative(float64(m.Ratio) - 1), "", "", "",
			}, style: bold})
		}
	}
	return t
}

// shown reports whether a row says what no other one says: one that is the same
// number as an earlier row is left to the JSON, but nines, which read differently.
func shown(r *compare.Row) bool { return r.SameAs == "" || r.Unit == "nines" }

// rowName is the row's title, with what its centre is where that is not the median.
func rowName(r *compare.Row) string {
	name := strings.TrimPrefix(r.Title(), "records.")
	if r.Centre == "mean" {
		name += " (mean)"
	}
	return name
}

func centre(v *compare.Value, unit string) string {
	if v.Bound {
		return "≥ " + result.Quantity(float64(v.Value), unit)
	}
	return result.Quantity(float64(v.Value), unit)
}

// plusMinus is the farther end of the interval: as a share of the value, as
// benchstat has it; in points where the value is a share; the end itself where the
// value is 0.
func plusMinus(v *compare.Value, unit string) string {
	value, low, high := float64(v.Value), float64(v.Low), float64(v.High)
	if v.Bound || math.IsNaN(value) {
		return ""
	}
	if math.IsNaN(low) || math.IsNaN(high) {
		return "±∞"
	}
	off := max(value-low, high-value)
	switch {
	case unit == "ratio":
		return "±" + twoDigits(100*off) + " pp"
	case unit == "nines":
		return "±" + twoDigits(off)
	case value == 0 && off > 0:
		return "… " + result.Quantity(high, unit)
	case value == 0:
		return "±0 %"
	}
	return "±" + coarse(100*off/math.Abs(value)) + " %"
}

// coarse writes a percentage with one decimal below 10, none above.
func coarse(v float64) string {
	if v < 9.95 {
		return result.Number(math.Round(10*v) / 10)
	}
	return result.Number(math.Round(v))
}

// points writes a difference of shares in percentage points.
func points(share float64) string { return shortNumber(100*share) + " pp" }

// shortNumber writes at most 3 significant digits, so that a small difference of
// large shares keeps some.
func shortNumber(v float64) string {
	if a := math.Abs(v); a > 0 && a < 1e-4 {
		return fmt.Sprintf("%.0e", v)
	}
	return result.Number(result.Round(v, 3))
}

// change is by how much B's centre lies above A's and what that means; as benchstat
// has it, nothing of a difference of which nothing can be said.
func change(r *compare.Row) string {
	if r.Verdict == compare.Nothing || r.Verdict == compare.NoData {
		return string(r.Verdict)
	}
	return difference(r) + " " + mark(r)
}

// difference is by how much B's centre lies above A's.
func difference(r *compare.Row) string {
	d := float64(r.Difference)
	switch {
	case math.IsNaN(d):
		return noValue
	case d == 0:
		return "0 %"
	case !math.IsNaN(float64(r.Relative)):
		return relative(float64(r.Relative))
	case r.Unit == "ratio":
		return sign(d) + points(math.Abs(d))
	}
	return sign(d) + result.Quantity(math.Abs(d), r.Unit)
}

// relative writes a share that was added, or as a factor what grew very much.
func relative(share float64) string {
	if share >= 10 {
		return "×" + shortNumber(1+share)
	}
	return sign(share) + percent(math.Abs(share))
}

func sign(v float64) string {
	if v < 0 {
		return "-"
	}
	return "+"
}

// pairInterval is the interval of the typical difference in a pair.
func pairInterval(r *compare.Row) string {
	if r.PairDifference == nil {
		return ""
	}
	low, high := float64(r.PairDifference.Low), float64(r.PairDifference.High)
	if math.IsNaN(low) || math.IsNaN(high) {
		return ""
	}
	if noise := 1e-9 * math.Abs(low); high-low <= noise { // of the last digits
		high = low
	}
	if r.Unit == "ratio" {
		return sign(low) + shortNumber(100*math.Abs(low)) + " … " + sign(high) + points(math.Abs(high))
	}
	return result.Span(low, high, r.Unit)
}

// pValue writes a probability in so many digits as it deserves.
func pValue(p float64) string {
	switch {
	case math.IsNaN(p):
		return ""
	case p < 0.001:
		return "<0.001"
	}
	return fmt.Sprintf("%.3f", p)
}

// sizes is how many pairs a row is of, or how many values of each side.
func sizes(r *compare.Row) string {
	if r.PairDifference == nil && r.A.Observed != r.B.Observed {
		return fmt.Sprintf("%d+%d", r.A.Observed, r.B.Observed)
	}
	return result.Number(float64(r.N))
}

// mark is the row's verdict.
func mark(r *compare.Row) string {
	if r.Regression {
		return "regression"
	}
	return string(r.Verdict)
}

func comparisonStyle(r *compare.Row) style {
	switch r.Verdict {
	case compare.Better:
		return good
	case compare.Worse:
		return bad
	case compare.Nothing, compare.NoData, compare.Equal:
		return faint
	case compare.Differs:
	}
	return normal
}

func gateStyle(v compare.GateVerdict) style {
	switch v {
	case compare.GatePass:
		return good
	case compare.GateFail:
		return bad
	case compare.GateNoData:
	}
	return unsure
}

// unchanged lists what is the same in every replication, and what could not be
// compared.
func (p *page) unchanged(c *compare.Comparison) {
	for i, list := range unchanged(c) {
		if i == 0 {
			p.line("")
		}
		p.paragraph("= ", faint, clean(list))
	}
}

// unchanged are lists of the rows that are in no table: those that are 0 in every
// replication, those that are otherwise the same, with their value, those that are
// the same number as another one, and what could not be compared, with the reason.
func unchanged(c *compare.Comparison) []string {
	var zero, same, twins, absent []string
	for i := range c.Rows {
		r := &c.Rows[i]
		switch {
		case r.Verdict != compare.Equal && !shown(r):
			twins = append(twins, rowName(r)+" (as "+strings.TrimPrefix(r.SameAs, "records.")+")")
		case r.Verdict != compare.Equal:
		case r.A.Value == 0: // of other zeros the centre is the mean
			zero = append(zero, rowName(r))
		default:
			same = append(same, rowName(r)+" "+centre(&r.A, r.Unit))
		}
	}
	byReason := map[string][]string{}
	var reasons []string
	for _, a := range c.Absent {
		if byReason[a.Reason] == nil {
			reasons = append(reasons, a.Reason)
		}
		byReason[a.Reason] = append(byReason[a.Reason], a.Metric)
	}
	for _, reason := range reasons {
		absent = append(absent, strings.Join(byReason[reason], ", ")+" ("+reason+")")
	}
	var out []string
	for _, list := range []struct {
		words string
		names []string
	}{
		{"all zero", zero},
		{"the same on both sides in each run", same},
		{"the same number as another row", twins},
		{"not compared", absent},
	} {
		if len(list.names) > 0 {
			out = append(out, list.words+": "+strings.Join(list.names, ", "))
		}
	}
	return out
}
