package render

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// exactSection shows the figures of the flow and batch models side by side, for each window of `run --exact`.
func exactSection(set *result.Set) section {
	s := section{id: "exact", title: "Flow and batch models around each fault"}
	if set.Exact == nil {
		return s
	}
	if hasAutomaticWindows(set) {
		s.visibility = inFullOutputAndPages
		s.isCollapsed = true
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
		conclusion += " Random faults have no windows of their own; to compare one, schedule it with the key at."
	}
	s.blocks = append(s.blocks, plainParagraph(conclusion))
	for _, entries := range windows {
		s.blocks = append(s.blocks, section{blocks: exactWindowBlocks(set, entries)})
	}
	if slices.ContainsFunc(set.Exact, func(w result.ExactWindow) bool { return w.Skipped == nil }) {
		s.blocks = append(s.blocks, section{blocks: []block{faintParagraph("Similar figures are within a factor of " +
			format.Number(result.ExactFactor) + ", or apart by a trivial amount, such as less than a second of lag. " +
			"Noise is a difference within two standard errors.")}})
	}
	return s
}

// hasAutomaticWindows reports whether a result has windows without --exact.
func hasAutomaticWindows(set *result.Set) bool {
	return set.BatchCheck != nil && !set.BatchCheck.IsRequested
}

// summarizeBatchModel returns a line with the figures of the lines above it that are far higher in the batch model.
func summarizeBatchModel(set *result.Set) []summaryLine {
	var clauses []string
	for _, name := range append([]string{
		metricname.ProduceStall,
		metricname.LagTime,
		metricname.RecordsDuplicatedProduced,
		metricname.RecordsDuplicatedConsumed,
	}, result.LostRecordMetricNames...) {
		f := worstExactFigures(set, name)
		isDifferent := f.Outcome == result.ExactDiffers || !(f.Flow > 0)
		// A lower figure contradicts nothing, because the peak may be outside the windows.
		if isDifferent && float64(f.BatchMax) > result.ExactFactor*set.MaxOrZero(name) {
			m, _ := scenario.MetricByName(name)
			clauses = append(clauses,
				name+" is up to "+format.ApproximateQuantity(float64(f.BatchMax), m.Unit))
		}
	}
	if len(clauses) == 0 {
		return nil
	}
	text := "around one fault, " + format.List(clauses) + " in the batch model, which is more exact"
	return []summaryLine{{label: "But", text: text, style: styleWarning}}
}

// worstExactFigures returns the figures of the window in which a metric is highest in the batch model.
func worstExactFigures(set *result.Set, metric string) (worst result.ExactFigures) {
	for i := range set.Exact {
		if f := set.Exact[i].Metrics[metric]; f.Outcome != "" && f.Batch >= worst.Batch {
			worst = f
		}
	}
	return worst
}

func losesRecordsInWindow(set *result.Set) bool {
	return slices.ContainsFunc(result.LostRecordMetricNames, func(name string) bool {
		return worstExactFigures(set, name).Batch > 0
	})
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
	text := "Both models give similar figures wherever they could be compared."
	switch {
	case len(windows) == 0:
		return "The scenario has no scheduled fault, so there is nothing to compare."
	case skipped == len(windows):
		return "No fault could be simulated in the batch model."
	case len(differing) > 0:
		text = "The models differ by more than " + factor + " in " + format.List(slices.Compact(differing)) +
			". The batch model simulates every request, so prefer its figures."
	case hasNoise:
		text = "Some figures differ by more than " + factor + ", but by no more than they vary between runs."
	case !hasAgreement:
		text = "No figure could be compared."
	}
	if skipped > 0 {
		text += fmt.Sprintf(" %d of %d windows could not be simulated.", skipped, len(windows))
	}
	return text
}

// exactWindowBlocks returns the faults, figures and notes of one window.
func exactWindowBlocks(set *result.Set, entries []result.ExactWindow) (blocks []block) {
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
		blocks = append(blocks, paragraph{label, styleBold, e.Words})
	}
	w := &entries[0]
	from, to := w.Span()
	period := formatTimestamp(from, set.About.Clock()) + " to " + formatTimestamp(to, set.About.Clock())
	if w.Skipped != nil {
		return append(blocks, paragraph{"Not simulated: ", styleWarning, period + ". " + w.Skipped.Words})
	}
	t := &table{title: period, headers: []columnHeader{{"flow", 0}, {"batch", 0}, {"batch is", 0}}}
	for i := range scenario.Metrics {
		m := &scenario.Metrics[i]
		f, found := w.Metrics[m.Name]
		isZero := m.Kind == scenario.CountMetric && !(f.Flow > 0) && !(f.Batch > 0) &&
			f.Outcome != result.ExactNotReproduced
		if found && (!isZero || m.Name == metricname.RecordsLostAcked) {
			t.rows = append(t.rows, exactRow(m, f))
		}
	}
	return append(blocks, t, faintParagraph(describeExactNotes(w)))
}

func exactRow(m *scenario.Metric, f result.ExactFigures) tableRow {
	row := tableRow{name: m.Name + prefixIfAny(" ", f.Statistic)}
	comparison := ""
	switch f.Outcome {
	case result.ExactAgrees:
		comparison = "similar"
	case result.ExactDiffers:
		comparison = describeExactRatio(f)
		row.style = styleWarning
	case result.ExactWithinNoise:
		comparison = describeExactRatio(f) + " (noise)"
	case result.ExactNotReproduced:
		comparison = "not reproduced"
	case result.ExactNotComputed:
	}
	row.cells = []string{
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
	text := "Means of " + format.Count(w.FlowRuns, "flow run") + " and " + format.Count(w.BatchRuns, "batch run") + "."
	switch {
	case w.FlowRuns == 1:
		text = "One run of each model, so a difference may be chance."
	case w.BatchRuns == 1:
		text += " With one batch run, a difference may be chance."
	}
	if w.OmittedRuns > 0 {
		text += " The means leave out " + format.Count(w.OmittedRuns, "run") +
			" whose state could not be reproduced and whose figures may be worse."
	}
	if w.IsUnfinished {
		text += " The effects may continue after this window."
	}
	if len(exactMetricsWith(w, result.ExactNotReproduced)) > 0 {
		text += " A figure that is not reproduced depends on the time before this window."
	}
	return text
}
