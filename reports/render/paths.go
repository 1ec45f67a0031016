package render

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

const (
	maxPathsInReport = 50 // A scenario can have thousands of paths, which only the JSON lists.
	maxSimilarTopics = 3  // More topics in the same position of a path share one row.
)

// listPaths shows where the records of the worst path were lost or duplicated, and where they can be. The second
// section has the other paths.
func listPaths(set *result.Set) (worst, more Section) {
	paths := shownPaths(set)
	if len(paths) == 0 {
		return worst, more
	}

	worst = NewAnchoredSection(
		"paths",
		"Where records can be lost or duplicated",
		pathView{mergeSimilarTopics(paths[0])},
	)
	if paths[0].IsCounted() {
		worst.Title = "Where records are lost or duplicated"
		worst.Blocks = append(worst.Blocks, FaintParagraph(explainUnknownCounts(&paths[0])))
	}
	assumptions := Section{Visibility: InFullOutputAndPages, Blocks: []Block{
		FaintParagraph("\"No\" follows from the settings. " + guarantee.PathAssumptions),
	}}
	worst.Blocks = append(worst.Blocks, FaintParagraph(referTo(morePathsTitle, len(paths)-1)), assumptions)

	more = foldedSection("more-paths", morePathsTitle)
	listed, unlisted := splitAt(paths[1:], maxPathsInReport)
	for i := range listed {
		more.Blocks = append(more.Blocks, NewSection("", pathView{mergeSimilarTopics(listed[i])}))
	}
	if len(unlisted) > 0 {
		more.Blocks = append(
			more.Blocks,
			FaintParagraph("The JSON result has "+format.Count(len(unlisted), "more path")+"."),
		)
	}
	return worst, more
}

// explainUnknownCounts returns a sentence if a step has a count that is unknown, and otherwise "".
func explainUnknownCounts(p *result.Path) string {
	if !slices.ContainsFunc(p.Steps, func(s result.PathStep) bool { return !s.Lost.Known() || !s.Duplicated.Known() }) {
		return ""
	}
	return "\"No data\" means that none were counted, but not every way in which they can occur is simulated."
}

// shownPaths returns the paths of a report, the worst first.
func shownPaths(set *result.Set) []result.Path {
	if set.Replications == 0 {
		return nil
	}
	return slices.SortedStableFunc(slices.Values(set.Paths), func(a, b result.Path) int {
		return slices.Compare(severityOf(&b), severityOf(&a))
	})
}

// severityOf returns the keys by which paths are ranked: their losses, their duplicates, and then the risks of each.
func severityOf(p *result.Path) []float64 {
	orZero := func(count result.Figure) float64 {
		if !count.Known() {
			return 0
		}
		return float64(count)
	}
	risk := func(isPossible bool, count result.Figure) float64 {
		switch {
		case !isPossible:
			return 0
		case count.Known():
			return 1
		}
		return 2 // It may have happened without being counted.
	}
	return []float64{orZero(p.Lost), orZero(p.Duplicated), risk(p.CanLose, p.Lost), risk(p.CanDuplicate, p.Duplicated)}
}

// mergeSimilarTopics replaces each long series of topics that differ only in their names and counts with one step.
func mergeSimilarTopics(p result.Path) result.Path {
	steps := p.Steps
	newIndexes := make([]int, len(p.Steps))
	p.Steps = nil
	for from := 0; from < len(steps); {
		merged := steps[from]
		to := from + 1
		for ; to < len(steps) && areSimilarTopics(&merged, &steps[to]); to++ {
			merged.Lost += steps[to].Lost
		}
		merged.Name = prefixOfCluster(merged.Cluster) + format.Count(to-from, "topic")
		if to-from <= maxSimilarTopics {
			merged = steps[from]
			to = from + 1
		}
		for ; from < to; from++ {
			newIndexes[from] = len(p.Steps)
		}
		p.Steps = append(p.Steps, merged)
	}
	for i := range p.Steps {
		after := editCopy(p.Steps[i].After, func(index *int) { *index = newIndexes[*index] })
		p.Steps[i].After = slices.Compact(after)
	}
	return p
}

func prefixOfCluster(name string) string {
	if name == "" {
		return ""
	}
	return name + ": "
}

func areSimilarTopics(a, b *result.PathStep) bool {
	return a.Kind == scenario.TopicStep && b.Kind == scenario.TopicStep && a.Cluster == b.Cluster &&
		a.LossReason == b.LossReason && a.Lost.Known() == b.Lost.Known() && slices.Equal(a.After, b.After)
}

// A pathView is a block with the table of one path. HTML also draws the path.
type pathView struct {
	result.Path
}

// FormatPathCount formats a number of records in the path of a topic.
func FormatPathCount(count result.Figure) string {
	if !count.Known() {
		return "no data"
	}
	return formatCount(float64(count))
}

// styleOfCounts returns the style of a step or a path with the given counts.
func styleOfCounts(lost, duplicated result.Figure) Style {
	switch {
	case lost > 0:
		return StyleError
	case duplicated > 0:
		return StyleWarning
	}
	return StyleNormal
}

// table returns a row for each step, and one for the whole path. It has no counts if the model does not follow paths.
func (v pathView) table(withReasons bool) *Table {
	t := &Table{
		Title:   v.From + " → " + v.To,
		Headers: []string{"lost", "duplicated", "deduplicated", "can lose", "can duplicate"},

		HasTwoLineHeaders: true,
	}
	answer := func(isPossible bool, reason string) string {
		text := formatYesOrNo(isPossible)
		if withReasons {
			text += PrefixIfAny(": ", reason)
		}
		return text
	}
	for i := range v.Steps {
		s := &v.Steps[i]
		dropped := ""
		if s.Deduplicated > 0 {
			dropped = FormatPathCount(s.Deduplicated)
		}
		t.Rows = append(t.Rows, TableRow{
			Name:        s.Name,
			IndentWidth: spacesBetweenColumns,
			Style:       styleOfCounts(s.Lost, s.Duplicated),
			Cells: []string{
				FormatPathCount(s.Lost),
				FormatPathCount(s.Duplicated),
				dropped,
				answer(s.CanLose, s.LossReason),
				answer(s.CanDuplicate, s.DuplicateReason),
			},
		})
	}
	t.Rows = append(t.Rows, TableRow{Name: "end to end", Style: StyleBold, Cells: []string{
		FormatPathCount(v.Lost), FormatPathCount(v.Duplicated), "", answer(v.CanLose, ""), answer(v.CanDuplicate, ""),
	}})
	const deduplicatedColumn = 2 // the last of the counts
	switch {
	case !v.IsCounted():
		t.deleteColumns(0, deduplicatedColumn+1)
	case !slices.ContainsFunc(t.Rows, func(r TableRow) bool { return r.Cells[deduplicatedColumn] != "" }):
		t.deleteColumns(deduplicatedColumn, deduplicatedColumn+1)
	}
	return t
}

// deleteColumns removes the columns in the range [from, to).
func (t *Table) deleteColumns(from, to int) {
	t.Headers = slices.Delete(t.Headers, from, to)
	for i := range t.Rows {
		t.Rows[i].Cells = slices.Delete(t.Rows[i].Cells, from, to)
	}
}

// reasons lists why steps can lose or duplicate records, and why the others cannot.
func (v pathView) reasons() (lines SummaryList) {
	for i := range v.Steps {
		s := &v.Steps[i]
		add := func(isPossible bool, verb, reason string) {
			if isPossible {
				lines = append(lines, SummaryLine{Label: s.Name, Text: "can " + verb + ": " + reason})
			} else {
				lines = append(lines, SummaryLine{Label: s.Name, Text: "cannot " + verb + ": " + reason})
			}
		}
		add(s.CanLose, "lose", s.LossReason)
		if s.Kind != scenario.TopicStep || s.CanDuplicate {
			add(s.CanDuplicate, "duplicate", s.DuplicateReason)
		}
	}
	return lines
}

func (v pathView) writeTerminal(out *terminalWriter) {
	v.table(false).writeTerminal(out)
	if out.ShowAllTables {
		reasons := editCopy(v.reasons(), func(line *SummaryLine) {
			line.Label = elideMiddle(line.Label, out.Width/3)
		})
		Section{Blocks: []Block{reasons}}.writeTerminal(out)
	}
}

func (v pathView) writeMarkdown(m *markdownWriter) {
	v.table(false).writeMarkdown(m)
	v.reasons().writeMarkdown(m)
}

func (v pathView) writeHTML(h *htmlWriter) {
	h.writef("<div class=\"path\">\n")
	newPathDiagram(&v.Path).writeHTML(h)
	v.table(true).writeHTML(h)
	h.writef("</div>\n")
}

// editCopy returns a copy of list in which edit has been applied to each item.
func editCopy[S ~[]E, E any](list S, edit func(*E)) S {
	list = slices.Clone(list)
	for i := range list {
		edit(&list[i])
	}
	return list
}
