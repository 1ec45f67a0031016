package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim/format"
)

// The most items that each list of the summary has. A section that follows the summary has the others.
const (
	maxTopicRows  = 8
	maxGroupRows  = 5
	maxFindings   = 6
	maxNotes      = 6
	maxObjectives = 8
	maxCauses     = 3
	maxWarnings   = 3
)

// The titles of the sections that continue the lists.
const (
	allRowsTitle       = "All topics and groups"
	moreFindingsTitle  = "More findings"
	allObjectivesTitle = "All objectives"
	moreCausesTitle    = "More causes and fixes"
	morePathsTitle     = "More paths"
	moreWarningsTitle  = "More warnings"
)

// splitAt returns the items of a list that the summary shows, and the rest.
func splitAt[S ~[]E, E any](list S, limit int) (shown, rest S) {
	n := min(len(list), limit)
	return list[:n:n], list[n:]
}

// isWholeTable reports whether the summary has a table with a row for each label.
func isWholeTable(labels []string, limit int) bool { return len(labels) > 0 && len(labels) <= limit }

// referTo states how many items a list leaves out, and which section has them. It returns "" if n is 0.
func referTo(title string, n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("%s more under %q (--full)", format.Int(n), title)
}

// foldedSection returns a section that a page collapses, and that the terminal shows only with --full.
func foldedSection(id, title string, blocks ...Block) Section {
	s := NewAnchoredSection(id, title, blocks...)
	s.MarkAsDetail()
	return s
}

// summarize returns the summary of a result, which is the same in every output, and the sections that continue its
// lists.
func summarize(set *result.Set, findings []finding) (d *Document, continued []Section) {
	verdict, unreported := resultVerdict(set, findings)
	d = &Document{
		Title:       set.Scenario,
		description: set.About.Description,
		Verdict:     verdict,
		Guesses:     DescribeGuesses(set.About.Guesses),
		Basis:       DescribeOrigin(set),
		Metadata:    runMetadata(set),
	}

	lines, notes, moreFindings := listFindings(set, unreported)
	outcomes, allObjectives := listObjectives(set)
	causes, moreCauses := listCauses(set)
	worstPath, morePaths := listPaths(set)
	warnings, moreWarnings := d.listWarnings(set)

	d.overview = overviewSections(set, nil)
	d.Lead = []Block{
		NewSection("", NewSection("", lines), NewSection("", summarizeAlerts(set)), NewSection("", outcomes)),
		causes,
		NewSection("", append(notes, summarizeAssumptions(set)...)),
	}
	d.Sections = []Section{worstPath, warnings, settingsSection(&set.About)}

	d.AddHardwareGuess(set.HardwareGuess)
	if set.Partial {
		partial := "Partial result: stopped after " + format.Count(set.Replications, "run") + ". "
		d.Verdict.Notice = strings.TrimSpace(partial + d.Verdict.Notice)
	}
	return d, []Section{moreWarnings, allObjectives, allRowsSection(set), moreFindings, moreCauses, morePaths}
}

// listFindings returns the lines on the faults and on what happened that neither the verdict nor the tables report, and
// the lines of the notes.
func listFindings(set *result.Set, findings []finding) (lines, notes SummaryList, more Section) {
	if set.Replications == 0 {
		return nil, nil, more
	}

	var rest SummaryList
	shorten := func(all SummaryList, limit int, uncut ...SummaryLine) SummaryList {
		first, others := splitAt(all, limit)
		rest = append(rest, others...)
		first = groupByLabel(append(first, uncut...))
		return append(first, lineIfAny("More", referTo(moreFindingsTitle, len(others)))...)
	}
	for i := range findings {
		if f := &findings[i]; !f.isInTable {
			lines = append(lines, f.summaryLine())
		}
	}
	lines = shorten(lines, maxFindings, summarizeGaps(set)...)
	notes = shorten(buildNotes(set), maxNotes)

	lines = slices.Concat(SummarizeTraffic(&set.About), summarizeFaults(set), lines)
	return lines, notes, foldedSection("more-findings", moreFindingsTitle, groupByLabel(rest))
}

// groupByLabel moves each line up to the earlier ones with its label, so that the label is printed once.
func groupByLabel(lines SummaryList) SummaryList {
	firstWithLabel := func(line SummaryLine) int {
		return slices.IndexFunc(lines, func(other SummaryLine) bool { return other.Label == line.Label })
	}
	return slices.SortedStableFunc(slices.Values(lines), func(a, b SummaryLine) int {
		return firstWithLabel(a) - firstWithLabel(b)
	})
}

// summarizeGaps returns the few lines on what the figures leave out. They qualify the answer, so no limit cuts them.
func summarizeGaps(set *result.Set) []SummaryLine {
	return slices.Concat(summarizeUnknownLoss(set), summarizeUncountedRecords(set), summarizeStrandedGroups(set))
}

// listWarnings sets the caveats of the summary, which may change the result, and returns the other warnings.
func (d *Document) listWarnings(set *result.Set) (shown, more Section) {
	headline := fullDiskWarning(set)
	caveats := slices.DeleteFunc(slices.Clone(set.About.Doubts), func(text string) bool { return text == headline })
	d.SetCaveats(caveats, set.HasModelCaveat())

	var rest []string
	shorten := func(all []string) []string {
		first, others := splitAt(all, maxWarnings)
		if len(others) == 0 {
			return all
		}
		rest = append(rest, others...)
		return append(first, referTo(moreWarningsTitle, len(others)))
	}
	d.caveats = shorten(d.caveats)
	warnings := shorten(slices.Concat(diag.Texts(set.WarningsWithoutCaveats()), yearlyWarnings(set)))

	return NewAnchoredSection("warnings", "Warnings", Bullets(StyleWarning, warnings...)),
		foldedSection("more-warnings", moreWarningsTitle, Bullets(StyleWarning, rest...))
}

// settingsSection states how the scenario's compression and imported settings were read.
func settingsSection(about *result.About) Section {
	settings := format.Sentence(PrefixIfAny("Settings: ", about.Settings))
	return NewSection("", Paragraphs(FaintParagraph, about.Compression, settings)...)
}

// runMetadata returns the origin (simulated or measured), run count, seed, scenario hash and
// kafkasim version of a result. Unknown items are empty.
func runMetadata(s *result.Set) []string {
	return []string{
		string(s.Origin), format.Count(s.Replications, "run"), fmt.Sprintf("seed %d", s.Seed),
		ShortSpecHash(s.SpecSHA256), PrefixIfAny("kafkasim ", s.Version),
		PrefixIfAny("judged by kafkasim ", s.JudgedBy),
	}
}
