package render

import (
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// A printer builds terminal output in memory. It also provides the tables and blocks that HTML and
// Markdown reports use.
type printer struct {
	results        *result.Set
	terminalWidth  int
	useColour      bool
	showFullOutput bool
	out            strings.Builder
}

func (p *printer) writeLine(text string) {
	p.out.WriteString(strings.TrimRight(text, " "))
	p.out.WriteByte('\n')
}

// writeParagraph writes label followed by text, wrapped to the terminal width. Continuation lines
// are indented by the width of the label.
func (p *printer) writeParagraph(label string, labelStyle style, text string) {
	indent := displayWidth(label)
	for i, line := range wrapText(text, p.terminalWidth-indent) {
		if i == 0 {
			p.writeLine(p.colourize(labelStyle, label) + line)
		} else {
			p.writeLine(spaces(indent) + line)
		}
	}
}

// writeHeader writes the scenario name and the run's metadata.
func (p *printer) writeHeader() {
	for _, line := range wrapText(sanitizeLine(p.results.Scenario), p.terminalWidth) {
		p.writeLine(p.colourize(styleBold, line))
	}
	for _, line := range joinAndWrap(runMetadata(p.results), " · ", p.terminalWidth) {
		p.writeLine(line)
	}
	if p.results.Partial {
		p.writeParagraph("partial: ", styleWarning, describePartialResult(p.results))
	}
}

// writeSummary writes the summary lines that open a report, with labels in the left column.
func (p *printer) writeSummary() {
	lines := buildSummary(p.results)
	if len(lines) == 0 {
		return
	}
	widest := 0
	for _, s := range lines {
		widest = max(widest, displayWidth(s.label))
	}
	p.writeLine("")
	last := ""
	for _, s := range lines {
		label := s.label
		if label == last && label != warningLabel { // Omit a repeated label, except on warnings, which would otherwise run together.
			label = ""
		}
		last = s.label
		label = "  " + label + spaces(widest-displayWidth(label)+spacesBetweenColumns)
		if s.label == suggestedFlagLabel { // Print a suggested flag without wrapping, because a line break would end the pasted shell command.
			p.writeLine(p.colourize(s.style, label) + sanitizeLine(s.text))
			continue
		}
		p.writeParagraph(label, s.style, sanitizeLine(s.text))
	}
}

// writeSampledIncidents lists the incidents that were simulated in detail with the batch model. The
// flow model uses them to estimate the timing of injected faults.
func (p *printer) writeSampledIncidents() {
	if len(p.results.Incidents) == 0 {
		return
	}
	p.writeLine("")
	p.writeLine(p.colourize(styleBold, "incidents"))
	for _, text := range p.results.Incidents {
		p.writeParagraph("  ", styleFaint, sanitizeLine(text))
	}
}

// runMetadata returns the origin (simulated or measured), model, run count, seed, scenario hash and
// kafkasim version of a result.
func runMetadata(s *result.Set) []string {
	parts := []string{
		string(s.Origin), s.Plane, result.FormatCount(s.Replications, "run"), fmt.Sprintf("seed %d", s.Seed),
	}
	if hash := s.SpecSHA256; hash != "" {
		parts = append(parts, "spec "+hash[:min(len(hash), 12)])
	}
	if s.Version != "" {
		parts = append(parts, "kafkasim "+s.Version)
	}
	return parts
}

// describePartialResult returns a note that the simulation was stopped early, with the number of
// finished runs.
func describePartialResult(s *result.Set) string {
	return "the run was cut; this is what " + result.FormatCount(s.Replications, "run") + " saw"
}

// joinAndWrap joins the strings in parts with separator, into as few lines of the given width as
// possible. It splits one of the strings only if that string is longer than a line.
func joinAndWrap(parts []string, separator string, width int) []string {
	var lines []string
	line := ""
	for _, part := range parts {
		if part = sanitizeLine(part); part == "" {
			continue
		}
		if line != "" && displayWidth(line)+displayWidth(separator)+displayWidth(part) <= width {
			line += separator + part
			continue
		}
		if line != "" {
			lines = append(lines, line)
		}
		pieces := wrapText(part, width)
		if len(pieces) == 0 {
			line = ""
			continue
		}
		lines = append(lines, pieces[:len(pieces)-1]...)
		line = pieces[len(pieces)-1]
	}
	if line != "" {
		lines = append(lines, line)
	}
	return lines
}

// minWidthForTwoColumns is the smallest terminal width at which a verdict and its objective share a
// line.
const minWidthForTwoColumns = 60

// writeObjectives writes each objective with its verdict and the evidence for it.
func (p *printer) writeObjectives() {
	if len(p.results.Objectives) == 0 {
		return
	}
	p.writeLine("")
	p.writeLine(p.colourize(styleBold, "objectives"))
	widest := 0
	for i := range p.results.Objectives {
		widest = max(widest, displayWidth(p.results.Objectives[i].Verdict.String()))
	}
	for i := range p.results.Objectives {
		o := &p.results.Objectives[i]
		verdict := o.Verdict.String()
		if p.terminalWidth < minWidthForTwoColumns {
			p.writeLine(p.colourize(verdictStyle(o.Verdict), verdict))
			p.writeParagraph("  ", styleNormal, sanitizeLine(o.Expression))
			p.writeParagraph("  ", styleNormal, p.objectiveEvidence(o))
			continue
		}
		label := verdict + spaces(widest-displayWidth(verdict)+spacesBetweenColumns)
		p.writeParagraph(label, verdictStyle(o.Verdict), sanitizeLine(o.Expression))
		p.writeParagraph(spaces(displayWidth(label)), styleNormal, p.objectiveEvidence(o))
	}
}

func verdictStyle(v result.Verdict) style {
	switch v {
	case result.Pass:
		return styleSuccess
	case result.Fail:
		return styleError
	case result.NoData, result.Inconclusive:
	}
	return styleWarning
}

// objectiveEvidence returns the observed value, confidence interval and explanation behind an
// objective's verdict. Without --full, the interval is omitted if there is an explanation.
func (p *printer) objectiveEvidence(o *result.ObjectiveResult) string {
	if p.showFullOutput || o.Words == "" {
		return describeEvidence(o)
	}
	short := *o
	short.CI95 = result.UnknownInterval()
	return describeEvidence(&short)
}

// describeEvidence returns the observed value, confidence interval and explanation of an
// objective's verdict.
func describeEvidence(o *result.ObjectiveResult) string {
	var parts []string
	if text := result.FormatQuantity(o.Observed, o.Unit); text != missingValuePlaceholder {
		parts = append(parts, "observed "+text)
	}
	if text := result.FormatInterval(o.CI95, o.Unit); text != "" {
		parts = append(parts, "95 % interval "+text)
	}
	if o.Words != "" {
		parts = append(parts, sanitizeLine(o.Words))
	}
	return strings.Join(parts, "; ")
}

// writeWarnings writes the warnings section, unless there are no warnings.
func (p *printer) writeWarnings(warnings []string) {
	if len(warnings) == 0 {
		return
	}
	p.writeLine("")
	p.writeLine(p.colourize(styleBold, "warnings"))
	for _, w := range warnings {
		p.writeParagraph("! ", styleWarning, sanitizeLine(w))
	}
}

// missingValuePlaceholder is the placeholder that result.FormatQuantity returns for a missing value.
const missingValuePlaceholder = "–"

// metricsToShow returns the overall metric with the given name, followed by its breakdowns by
// label, such as one metric per topic. A breakdown is included only if it adds information and is
// short enough to read.
func (p *printer) metricsToShow(base string) []*result.Metric {
	const maxLabelValues = 8
	var shown []*result.Metric
	labelled := p.results.LabelledMetrics(base)
	total, found := p.results.Metric(base)
	if !found {
		for i := range labelled[:min(len(labelled), maxLabelValues)] {
			shown = append(shown, &labelled[i])
		}
		return shown
	}
	countByLabel := map[string]int{} // number of labelled metrics for each label name, such as "topic"
	for i := range labelled {
		countByLabel[firstLabelNameOfMetric(&labelled[i])]++
	}
	shown = append(shown, total)
	for i := range labelled {
		m := &labelled[i]
		// Skip a label that has only one value, because that metric would repeat the total. Also
		// skip per-broker metrics and labels with many values; they appear only in the JSON.
		if key := firstLabelNameOfMetric(m); countByLabel[key] > 1 && countByLabel[key] <= maxLabelValues && key != "broker" {
			shown = append(shown, m)
		}
	}
	return shown
}

// firstLabelNameOfMetric returns the name of a metric's first label, such as "topic" for {topic=events}.
func firstLabelNameOfMetric(m *result.Metric) string {
	_, labels := result.SplitMetricName(m.Name)
	key, _, _ := strings.Cut(strings.Trim(labels, "{}"), "=")
	return key
}

// metricRowLabel returns the row name and indentation for a metric. A labelled metric that follows
// another with the same base name is indented and shows only its labels.
func metricRowLabel(m *result.Metric, first *result.Metric) (name string, indent int) {
	base, labels := result.SplitMetricName(m.Name)
	if m == first || labels == "" {
		return sanitizeLine(m.Name), 0
	}
	if firstBase, _ := result.SplitMetricName(first.Name); firstBase != base {
		return sanitizeLine(m.Name), 0
	}
	return sanitizeLine(strings.Trim(labels, "{}")), 2
}
