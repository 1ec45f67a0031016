package comparepage

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/compare"
	"github.com/kafkasim/kafkasim/internal/compare/options"
	"github.com/kafkasim/kafkasim/internal/compare/vary"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// PairReport is the Report of two results, A and B. It adds how they differ, the significance tests of all metrics and
// the outcome of --fail-on-regression.
func PairReport(t *options.Table, c *compare.Comparison) *render.Document {
	shown := *t
	shown.Warnings = slices.Concat(t.Warnings, c.Warnings)
	shown.Caveats = t.ScenarioWarnings
	if c.RunsNeeded > 0 && c.RegressionCheck == nil { // It concerns only the tests, whose section has it.
		shown.Warnings = lists.Filter(shown.Warnings, func(w string) bool { return w != c.TooFewRunsWarning() })
	}

	verdict := t.Verdict()
	isText := func(l render.SummaryLine) bool { return l.Label != render.SuggestedFlagLabel }
	summary := lists.Filter(t.Summary(), isText)
	if g := c.RegressionCheck; g != nil {
		shown.Recommended = nil
		verdict = render.Verdict{
			Label: string(g.Verdict), Style: regressionCheckStyles[g.Verdict],
			Headline: g.Message, Details: strings.Join(shown.DescribeLargestDifferences(), " "),
		}
		summary = summarizeRegressions(c)
	}
	d := report(&shown, verdict, slices.Concat(summary, summarizeSides(c), summarizeChanges(c.ChangedSettings)))

	nameA, nameB := distinctName(&c.A, &c.B), distinctName(&c.B, &c.A)
	d.Title = nameA + " vs. " + nameB
	if nameA == nameB {
		d.Title = nameA + ": A vs. B"
	}
	if c.A.Origin != c.B.Origin {
		d.Basis = "A was " + c.A.Origin + ", and B was " + c.B.Origin + "."
	}

	details := []render.Section{statisticsSection(c)}
	for i := range t.Rows {
		r := &t.Rows[i]
		details = append(details, render.Section{
			ID: "cause-" + strings.ToLower(r.Heading), Title: "Root cause in " + r.Heading,
			Visibility: render.InPagesOnly, IsCollapsed: true, Blocks: render.RootCauseBlocks(r.Set),
		})
	}
	last := slices.IndexFunc(d.Sections, func(s render.Section) bool { return s.ID == "assumptions" })
	d.Sections = slices.Insert(d.Sections, last, details...)
	return d
}

// summarizeRegressions returns the figures that fail --fail-on-regression, which the table of the options may lack.
func summarizeRegressions(c *compare.Comparison) (lines render.SummaryList) {
	for i := range c.Rows {
		if r := &c.Rows[i]; r.IsRegression {
			change := formatEstimate(&r.EstimateA, r.Unit) + " → " + formatEstimate(&r.EstimateB, r.Unit)
			lines = append(lines, render.SummaryLine{Label: "Regression", Text: r.Label() + " " + change})
		}
	}
	return lines
}

var regressionCheckStyles = map[compare.RegressionVerdict]render.Style{
	compare.RegressionCheckPass:   render.StyleSuccess,
	compare.RegressionCheckFail:   render.StyleError,
	compare.RegressionCheckNoData: render.StyleWarning,
}

// PairNames returns names such as "A" and "B (acks=all)" that tell two results apart.
func PairNames(c *compare.Comparison) []string {
	const maxLength = 40
	name := func(letter string, s, other *compare.ResultDescription) string {
		var parts []string
		if own := distinctName(s, other); own != distinctName(other, s) {
			parts = append(parts, own)
		}
		for _, override := range s.Overrides {
			key, value, _ := strings.Cut(override, "=")
			if !slices.Contains(other.Overrides, override) {
				parts = append(parts, vary.ShortKeyName(key)+"="+value)
			}
		}
		if text := strings.Join(parts, ", "); text != "" && len(text) <= maxLength {
			return letter + " (" + text + ")"
		}
		return letter
	}
	return []string{name("A", &c.A, &c.B), name("B", &c.B, &c.A)}
}

// distinctName returns the name of a result's scenario, or that of its file if only the files differ.
func distinctName(s, other *compare.ResultDescription) string {
	if s.Scenario == other.Scenario && slices.Equal(s.Overrides, other.Overrides) && s.Source != other.Source &&
		s.Source != "" && other.Source != "" {
		return s.Source
	}
	return s.Scenario
}

// summarizeSides returns the names of the two results, their traffic and their faults.
func summarizeSides(c *compare.Comparison) render.SummaryList {
	name := func(s, other *compare.ResultDescription) string {
		return distinctName(s, other) + render.PrefixIfAny(" with ", strings.Join(s.Overrides, ", "))
	}
	lines := render.SummaryList{{Label: "A", Text: name(&c.A, &c.B)}, {Label: "B", Text: name(&c.B, &c.A)}}
	if traffic := render.SummarizeTraffic(c.A.About); slices.Equal(traffic, render.SummarizeTraffic(c.B.About)) {
		lines = append(lines, traffic...)
	}

	switch inA, inB := render.DescribeFaults(c.A.About), render.DescribeFaults(c.B.About); {
	case inA != inB:
		return append(lines, render.SummaryLine{Label: "Fault in A", Text: cmp.Or(inA, "none")},
			render.SummaryLine{Label: "Fault in B", Text: cmp.Or(inB, "none")})
	case inA != "":
		return append(lines, render.SummaryLine{Label: "Fault", Text: inA})
	}
	return lines
}

// summarizeChanges returns a line for each changed setting, or only their number and first names if there are many.
func summarizeChanges(changes []compare.SettingChange) render.SummaryList {
	const maxLines, maxNames = 8, 3
	if len(changes) > maxLines {
		nameOf := func(s compare.SettingChange) string { return vary.ShortKeyName(s.Name) }
		names := lists.Distinct(lists.Map(changes, nameOf))
		first := format.List(names[:min(len(names), maxNames)])
		text := format.Count(len(changes), "setting") + " differ, including " + first
		return render.SummaryList{{Label: "Changes", Text: text}}
	}

	return lists.Map(changes, func(s compare.SettingChange) render.SummaryLine {
		text := s.Name + ": " + cmp.Or(s.A, "not set") + " → " + cmp.Or(s.B, "not set")
		return render.SummaryLine{Label: "Changes", Text: text}
	})
}
