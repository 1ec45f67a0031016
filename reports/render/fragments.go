package render

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
)

// SummaryHTML returns the verdict, the tables and the waits of a result, for a page that uses Stylesheet.
// If previous is not nil, each figure that has changed also shows its previous value.
func SummaryHTML(set, previous *result.Set) string {
	d := resultReport(set)
	d.Chart = nil
	d.moreCharts = nil
	d.Lead = nil
	d.overview = overviewSections(set, previous)
	h := &htmlWriter{headingLevel: 1}
	d.writeFirstScreen(h)
	return h.String()
}

// FixHTML returns the summary's lines on the steps of SuggestedFix and on their cause. It omits the flags, because the
// page has a button for them.
func FixHTML(set *result.Set, steps []result.Fix) string {
	c := newOwnCause(set, set.Cause)
	lines := SummaryList(slices.Concat(c.lines, c.summarizeFixes(steps, false)))
	h := &htmlWriter{}
	slices.DeleteFunc(lines, func(line SummaryLine) bool { return line.Label == SuggestedFlagLabel }).writeHTML(h)
	return h.String()
}

// DetailsHTML returns the parts of the report that SummaryHTML omits, except for the replay and the
// text of the scenario. comparison follows the explanation, and may be empty.
func DetailsHTML(set *result.Set, comparison Section) string {
	d := resultReport(set)
	sections := []Section{d.caveatSection(), {ID: "explanation", Title: "What happened", Blocks: d.Lead}, comparison}
	h := &htmlWriter{headingLevel: 1}
	for _, s := range append(sections, d.Sections...) {
		if s.ID != "replay" && s.ID != "worst-replay" && s.ID != "scenario" {
			s.writeHTML(h)
		}
	}
	h.writeElement("footer", "faint", JoinNonEmpty(d.Metadata, " · "))
	return h.String()
}
