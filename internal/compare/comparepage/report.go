package comparepage

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/compare"
	"github.com/kafkasim/kafkasim/internal/compare/options"
	"github.com/kafkasim/kafkasim/internal/compare/vary"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// Report returns the page of a comparison: the choice, what it changes, and the table of the options.
func Report(t *options.Table) *render.Document { return report(t, t.Verdict(), t.Summary()) }

func report(t *options.Table, verdict render.Verdict, summary render.SummaryList) *render.Document {
	sets := t.Sets()
	guesses := lists.FlatMap(sets, func(s *result.Set) []scenario.LoadGuess { return s.About.Guesses })
	d := &render.Document{
		Title:   t.Scenario + ": comparing " + format.Count(len(t.Rows), "option"),
		Verdict: verdict,
		Guesses: render.DescribeGuesses(guesses),
		Basis:   render.DescribeOrigin(sets[0]),
		Chart:   func() *plot.Figure { return tradeOffFigure(t) },
		Lead:    []render.Block{summary},
		Metadata: []string{
			string(sets[0].Origin), describeRunCounts(sets), fmt.Sprintf("seed %d", t.Seed),
			render.PrefixIfAny("kafkasim ", t.Version),
		},
	}
	if len(t.Keys) > 0 {
		d.Title = t.Scenario + ": comparing " + format.List(vary.ShortKeyNames(t.Keys))
	}

	d.SetCaveats(t.Caveats, slices.ContainsFunc(sets, (*result.Set).HasModelCaveat))
	d.AddHardwareGuess(t.HardwareGuess)
	if n := t.SkippedCount; n > 0 {
		notice := fmt.Sprintf("Partial result: interrupted after %d of %d options. A better option may be missing. ",
			len(t.Rows), len(t.Rows)+n)
		d.Verdict.Notice = strings.TrimSpace(notice + d.Verdict.Notice)
	}

	notes := slices.Concat(t.Notes, t.DescribeCoverage())
	d.Sections = []render.Section{
		render.NewAnchoredSection("options", "Options", slices.Concat(optionBlocks(t),
			[]render.Block{render.NewSection("", render.Paragraphs(render.FaintParagraph, notes...)...)})...),
		render.WarningSection(t.Warnings, t.Caveats),
		render.NewAnchoredSection("time", "Over time",
			render.ChartGrid{Build: func() []*plot.Figure { return timeFigures(t) }}),
		objectivesSection(t),
		render.NewAnchoredSection("assumptions", "", render.MissingEvidenceFootnote(result.ListUnmeasured(sets...))),
		scenariosSection(t),
	}
	return d
}

// PreviousRunSection compares a run in the playground with the one before it.
func PreviousRunSection(t *options.Table, changes []compare.SettingChange) render.Section {
	v := t.Verdict()
	summary := []render.Block{
		render.PlainParagraph(v.Headline + " " + v.Details), slices.Concat(summarizeChanges(changes), t.Summary()),
	}
	blocks := slices.Concat(summary, optionBlocks(t))
	if t.HasUnlikeFigures() {
		blocks = append(blocks, render.FaintParagraph(options.UnlikeNote))
	}
	return render.NewAnchoredSection("comparison", "Compared with the previous run", blocks...)
}

func describeRunCounts(sets []*result.Set) string {
	counts := lists.Map(sets, func(s *result.Set) int { return s.Replications })
	if slices.Min(counts) == slices.Max(counts) {
		return format.Count(counts[0], "run") + " each"
	}
	return format.Int(slices.Min(counts)) + " to " + format.Count(slices.Max(counts), "run")
}

// optionBlocks returns the table, which continues below itself if there are many options, and the figures that it omits.
func optionBlocks(t *options.Table) (blocks []render.Block) {
	const maxSideBySide = 8
	for rows := range slices.Chunk(lists.Indexes(len(t.Rows)), maxSideBySide) {
		blocks = append(blocks, optionTable(t, rows))
	}
	return append(blocks, render.FaintParagraph(t.DescribeSameFigures()))
}

func optionTable(t *options.Table, rows []int) *render.Table {
	const maxOnPhone = 4
	table := &render.Table{StaysTableOnPhone: len(rows) <= maxOnPhone}
	add := func(name string, indent int, cellOf func(row int) (string, render.Style)) {
		line := render.TableRow{Name: name, IndentWidth: indent}
		for _, i := range rows {
			text, style := cellOf(i)
			line.Cells = append(line.Cells, text)
			line.CellStyles = append(line.CellStyles, style)
		}
		table.Rows = append(table.Rows, line)
	}

	// The names of many combinations do not fit side by side, so each key then gets a line.
	headings := lists.Map(t.Rows, func(r options.Row) string { return r.Heading })
	if len(t.Keys) == 1 || (len(t.Keys) > 1 && len(t.Rows) > maxOnPhone) {
		for k, key := range vary.ShortKeyNames(t.Keys) {
			values := vary.ShortValueNames(lists.Map(t.Rows, func(r options.Row) string { return r.Values[k] }))
			if k == 0 {
				table.Title, headings = key, values
			} else {
				add(key, 0, func(row int) (string, render.Style) { return values[row], render.StyleFaint })
			}
		}
	}
	table.Headers = lists.Map(rows, func(i int) string { return headings[i] })

	if t.Recommended != nil {
		add("Choice", 0, func(row int) (string, render.Style) { return choiceCell(t, row) })
	}
	hasObjectives := false
	for _, c := range t.ShownColumns() {
		if !c.IsObjective {
			add(render.CapitalizeWords(c.Title), 0, func(row int) (string, render.Style) {
				return c.Cells[row].Text, render.StyleNormal
			})
			continue
		}
		if !hasObjectives {
			add("Objectives met", 0, func(row int) (string, render.Style) {
				return fmt.Sprintf("%d of %d", t.Rows[row].MetCount(), len(t.Rows[row].Objectives)), render.StyleNormal
			})
			hasObjectives = true
		}
		add(c.Title+" "+c.Limit, 2, func(row int) (string, render.Style) { return objectiveCell(&c.Cells[row]) })
	}

	for _, rule := range alertRules(t) {
		add("Alert "+rule+" fires after", 0, func(row int) (string, render.Style) {
			return formatAlertOutcome(t.Rows[row].Set, rule), render.StyleNormal
		})
	}
	return table
}

func choiceCell(t *options.Table, row int) (string, render.Style) {
	switch {
	case row == *t.Recommended:
		return "best", render.StyleSuccess
	case t.Rows[row].IsRuledOut():
		return "ruled out", render.StyleError
	}
	return "possible", render.StyleNormal
}

// objectiveCell marks a miss in words, because colours may be off.
func objectiveCell(c *options.Cell) (string, render.Style) {
	switch isMissing := c.Text == format.Missing; {
	case c.Verdict == nil:
		return c.Text, render.StyleNormal
	case isMissing && *c.Verdict == result.Fail:
		return "fails", render.StyleError
	case *c.Verdict == result.Fail:
		return "fails: " + c.Text, render.StyleError
	case *c.Verdict == result.Pass && isMissing:
		return "pass", render.StyleNormal
	case *c.Verdict == result.Pass:
		return c.Text, render.StyleNormal
	case isMissing:
		return "no data", render.StyleWarning
	}
	return "inconclusive: " + c.Text, render.StyleWarning
}

func alertRules(t *options.Table) (rules []string) {
	for _, set := range t.Sets() {
		for i := range set.Alerts {
			rules = lists.AppendNew(rules, set.Alerts[i].Rule)
		}
	}
	return rules
}

// formatAlertOutcome returns whether and when an alert fired.
func formatAlertOutcome(set *result.Set, rule string) string {
	a := lists.FindRef(result.MergeAlertsByName(set.Alerts), func(a result.Alert) bool { return a.Rule == rule })
	if a == nil {
		return "no such rule"
	}

	text := "never"
	switch n := a.RunsWithFaultDetected(); {
	case a.Blind:
		return "no series"
	case a.Error != "" && a.Fired == 0:
		return "error"
	case n > 0:
		text = format.RoundedSeconds(float64(a.After.P50))
		if n < a.Faulted {
			text += fmt.Sprintf(" in %d of %d", n, a.Faulted)
		}
	case a.DescribeProblemsWithoutFault() != "":
		text = "fires without a fault"
	case a.False > 0:
		return fmt.Sprintf("%d false", a.False)
	case len(result.DropNaN(a.Due)) > 0:
		text = "pending"
	}
	if a.False > 0 {
		text += fmt.Sprintf(", %d false", a.False)
	}
	return text
}

// objectivesSection has the evidence and the caveats of each option's verdicts.
func objectivesSection(t *options.Table) render.Section {
	s := render.Section{
		ID: "objectives", Title: "Objectives by option", Visibility: render.InFullOutputAndPages, IsCollapsed: true,
	}
	for i := range t.Rows {
		r := &t.Rows[i]
		outcomes := render.ObjectiveOutcomes(r.Set, r.Results())
		s.Blocks = append(s.Blocks, render.NewSection(r.Name+": "+r.Verdict, outcomes))
	}
	return s
}

// scenariosSection has the overrides of each option, and each distinct scenario.
func scenariosSection(t *options.Table) render.Section {
	var blocks []render.Block
	var texts []string
	for i := range t.Rows {
		r := &t.Rows[i]
		own := []render.Block{render.PlainParagraph(strings.Join(r.Set.About.Overrides, ", "))}
		if text := r.Set.About.Text; !slices.Contains(texts, text) {
			texts = append(texts, text)
			own = append(own, render.SourceText(text))
		}
		blocks = append(blocks, render.NewSection(r.Name, own...))
	}
	return render.ScenarioTextSection(blocks...)
}
