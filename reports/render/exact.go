package render

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// exactSection shows the figures of the flow and batch models side by side, for each window. Without
// `run --exact`, it is folded.
func exactSection(set *result.Set) Section {
	s := Section{ID: "exact", Title: "Detailed runs around each fault"}
	isAutomatic := set.BatchCheck != nil && !set.BatchCheck.IsRequested
	if set.Exact == nil || (len(set.Exact) == 0 && isAutomatic) {
		return s
	}
	if isAutomatic {
		s.MarkAsDetail()
	}
	var windows [][]result.ExactWindow // the entries of the faults that share each window
	for i := range set.Exact {
		if w := &set.Exact[i]; i == 0 || w.From != set.Exact[i-1].From || w.To != set.Exact[i-1].To {
			windows = append(windows, nil)
		}
		windows[len(windows)-1] = append(windows[len(windows)-1], set.Exact[i])
	}
	conclusion := describeExactConclusion(windows)
	if len(set.About.Random) > 0 {
		conclusion += " Random faults get no detailed runs; to compare one, schedule it with the key at."
	}
	s.Blocks = append(s.Blocks, PlainParagraph(conclusion))
	for _, entries := range windows {
		s.Blocks = append(s.Blocks, Section{Blocks: exactWindowBlocks(set, entries)})
	}
	if slices.ContainsFunc(set.Exact, func(w result.ExactWindow) bool { return w.Skipped == nil }) {
		s.Blocks = append(s.Blocks, Section{Blocks: []Block{FaintParagraph("Similar figures are within a factor of " +
			format.Number(result.ExactFactor) + ", or apart by a trivial amount, such as less than a second of lag. " +
			"Noise is a difference within two standard errors.")}})
	}
	return s
}

// describeExtrapolation returns a sentence if a count was scaled up from a few seconds at the peak, or else "".
func describeExtrapolation(set *result.Set, metric string) string {
	isScaled := func(f result.BatchFigure) bool { return f.AtPeak > 0 && result.BaseName(f.Metric) == metric }
	if set.BatchCheck == nil || !slices.ContainsFunc(set.BatchCheck.Figures, isScaled) {
		return ""
	}
	return "The count is extrapolated for the peak hours only."
}

// exactMetricsWith returns the metrics of a window that have an outcome, in the order of the catalogue.
func exactMetricsWith(w *result.ExactWindow, outcome result.ExactOutcome) (names []string) {
	for i := range scenario.Metrics {
		if w.Metrics[scenario.Metrics[i].Name].Outcome == outcome {
			names = append(names, scenario.Metrics[i].Name)
		}
	}
	return names
}

// describeExactConclusion states in which figures the models differ, and how many windows have no figures.
func describeExactConclusion(windows [][]result.ExactWindow) string {
	var differing []string
	skipped := 0
	hasNoise := false
	hasAgreement := false
	for _, entries := range windows {
		w := &entries[0]
		if w.Skipped != nil {
			skipped++
		}
		hasNoise = hasNoise || len(exactMetricsWith(w, result.ExactWithinNoise)) > 0
		hasAgreement = hasAgreement || len(exactMetricsWith(w, result.ExactAgrees)) > 0
		differing = append(differing, exactMetricsWith(w, result.ExactDiffers)...)
	}
	slices.Sort(differing)
	factor := "a factor of " + format.Number(result.ExactFactor)
	text := "The detailed runs confirm the first estimate wherever they could be compared."
	switch {
	case len(windows) == 0:
		return "The scenario has no scheduled fault, so there is nothing to compare."
	case skipped == len(windows):
		return "No fault could be simulated in detail."
	case len(differing) > 0:
		text = "The detailed runs differ from the first estimate by more than " + factor + " in " +
			format.List(slices.Compact(differing)) + ". They are more exact, so prefer their figures."
	case hasNoise:
		text = "Some figures differ by more than " + factor + ", but by no more than they vary between runs."
	case !hasAgreement:
		text = "No figure could be compared."
	}
	if skipped > 0 {
		text += fmt.Sprintf(" %d of %d periods could not be simulated.", skipped, len(windows))
	}
	return text
}

// exactWindowBlocks returns the faults, figures and notes of one window.
func exactWindowBlocks(set *result.Set, entries []result.ExactWindow) (blocks []Block) {
	for i := range entries {
		e := &entries[i]
		label := fmt.Sprintf("Fault %d: ", e.Fault)
		isItsEnd := func(other result.ExactWindow) bool {
			return other.Fault == e.Fault && other.Covers == result.CoversEnd
		}
		if e.Covers == result.CoversEnd {
			label = fmt.Sprintf("End of fault %d: ", e.Fault)
		} else if slices.ContainsFunc(set.Exact, isItsEnd) {
			label = fmt.Sprintf("Start of fault %d: ", e.Fault)
		}
		blocks = append(blocks, Paragraph{label, StyleBold, e.Words})
	}
	w := &entries[0]
	from, to := w.Span()
	period := formatTimestamp(from, set.About.Clock()) + " to " + formatTimestamp(to, set.About.Clock())
	if w.Skipped != nil {
		return append(blocks, Paragraph{"Not simulated: ", StyleWarning, period + ". " + w.Skipped.Words})
	}
	t := &Table{Title: period, Headers: []string{"estimate", "detailed", "detailed is"}}
	for i := range scenario.Metrics {
		m := &scenario.Metrics[i]
		f, found := w.Metrics[m.Name]
		isZero := m.Kind == scenario.CountMetric && !(f.Flow > 0) && !(f.Batch > 0) &&
			f.Outcome != result.ExactNotReproduced
		if found && (!isZero || m.Name == metricname.RecordsLostAcked) {
			t.Rows = append(t.Rows, exactRow(m, f))
		}
	}
	if len(t.Rows) == 0 && w.IsCoarse {
		return append(blocks, PlainParagraph(period+": no delay reaches 5 s."))
	}
	return append(blocks, t, FaintParagraph(describeExactNotes(w)))
}

func exactRow(m *scenario.Metric, f result.ExactFigures) TableRow {
	row := TableRow{Name: m.Name + PrefixIfAny(" ", f.Statistic)}
	comparison := ""
	switch f.Outcome {
	case result.ExactAgrees:
		comparison = "similar"
	case result.ExactDiffers:
		comparison = describeExactRatio(f)
		row.Style = StyleWarning
	case result.ExactWithinNoise:
		comparison = describeExactRatio(f) + " (noise)"
	case result.ExactNotReproduced:
		comparison = "not reproduced"
	case result.ExactNotComputed:
	}
	row.Cells = []string{
		format.ApproximateQuantity(float64(f.Flow), m.Unit),
		format.ApproximateQuantity(float64(f.Batch), m.Unit),
		comparison,
	}
	return row
}

// describeExactRatio compares the batch figure with the flow figure, as in "2.3× higher".
func describeExactRatio(f result.ExactFigures) string {
	direction := "lower"
	if f.Batch > f.Flow {
		direction = "higher"
	}
	if low := min(f.Flow, f.Batch); low > 0 {
		return format.Significant(float64(max(f.Flow, f.Batch)/low), 2) + "× " + direction
	}
	return direction
}

// describeExactNotes states the number of runs behind a window's figures, and their limits.
func describeExactNotes(w *result.ExactWindow) string {
	text := "Means of " + format.Count(w.FlowRuns, "run") + " and " + format.Count(w.BatchRuns, "detailed run") + "."
	switch {
	case w.FlowRuns == 1:
		text = "One run of each kind, so a difference may be chance."
	case w.BatchRuns == 1:
		text += " With one detailed run, a difference may be chance."
	}
	if w.OmittedRuns > 0 {
		text += " The means leave out " + format.Count(w.OmittedRuns, "run") +
			" whose state could not be reproduced and whose figures may be worse."
	}
	if w.IsCoarse {
		text += " These runs were simplified to save time, and measure only delays of 5 s or more."
	}
	if w.IsUnfinished {
		text += " The effects may continue after this period."
	}
	if len(exactMetricsWith(w, result.ExactNotReproduced)) > 0 {
		text += " A figure that is not reproduced depends on the time before this period."
	}
	return text
}
