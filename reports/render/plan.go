package render

import (
	"io"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
)

// A CapacityReport is the content of a report on a planned or an existing cluster.
type CapacityReport struct {
	HardwareGuess    *result.HardwareGuess // nil unless the default hardware is too small for the load
	Title            string
	Verdict          result.Verdict // selects the colour of the headline
	Headline         string         // the answer in one sentence
	Details          string         // further sentences; may be empty
	Cause, Fix       string         // why the cluster is too small and what helps; each may be empty
	FailedSimulation *result.Set    // supplies the cause and the fixes instead; may be nil
	Decisions        []CapacityStep // shown next to the chart
	KeyFigures       []CapacityFigure
	Chart            interface{ Figure() *plot.Figure } // the chart on the first screen; may be nil
	// warnings that the report may not apply, such as unread settings
	Caveats      []string
	Sections     []CapacitySection
	ScenarioYAML string   // the cluster as a scenario; may be empty
	Metadata     []string // details shown at the end, such as the kafkasim version
}

// A CapacityFigure is a prominent number on the first screen of a CapacityReport.
type CapacityFigure struct{ Label, Value, Note string }

// A CapacitySection is a section of a CapacityReport. It is omitted if it has no content.
type CapacitySection struct {
	Title string
	// Table holds the column headers, followed by the rows. Each starts with the row's name, and a
	// name that starts with a space is indented. A narrow terminal omits the last columns.
	Table  [][]string
	IsWide bool // whether the terminal continues the table below instead of omitting columns
	Steps  []CapacityStep
	Notes  []string
	Charts func() []*plot.Figure // may be nil
	// whether an HTML page collapses the section, and the terminal shows it only with ShowAllTables
	IsDetail bool
}

// A CapacityStep is a labelled paragraph, such as what happens when the load reaches a level.
type CapacityStep struct{ Label, Text string }

// WriteTerminal writes the report as text.
func (r *CapacityReport) WriteTerminal(w io.Writer, options TerminalOptions) error {
	return r.document().writeTerminal(w, options)
}

// WriteMarkdown writes the report as GitHub Flavored Markdown, without charts.
func (r *CapacityReport) WriteMarkdown(w io.Writer) error { return r.document().writeMarkdown(w) }

// WriteHTML writes the report as a self-contained HTML page.
func (r *CapacityReport) WriteHTML(w io.Writer) error { return r.document().writeHTML(w) }

func (r *CapacityReport) document() *document {
	d := &document{
		title:    r.Title,
		metadata: r.Metadata,
		verdict:  verdict{headline: r.Headline, details: r.Details, style: verdictStyle(r.Verdict)},
	}
	for _, f := range r.KeyFigures {
		d.keyFigures = append(d.keyFigures, keyFigure{label: f.Label, value: f.Value, note: f.Note})
	}
	if r.Chart != nil {
		d.chart = r.Chart.Figure
	}
	var lead summaryList
	if r.FailedSimulation != nil {
		lead = buildSummary(r.FailedSimulation, []summaryLineBuilder{summarizeRootCause})
	}
	for _, line := range []summaryLine{{label: "Why", text: r.Cause}, {label: "Fix", text: r.Fix}} {
		if line.text != "" {
			lead = append(lead, line)
		}
	}
	for _, step := range r.Decisions {
		lead = append(lead, summaryLine{label: step.Label, text: step.Text})
	}
	if len(lead) > 0 {
		d.lead = []block{lead}
	}
	d.setCaveats(r.Caveats, false)
	d.leadWithHardwareGuess(r.HardwareGuess)
	for i := range r.Sections {
		d.sections = append(d.sections, r.Sections[i].section("part-"+strconv.Itoa(i+1)))
	}
	d.sections = append(d.sections, scenarioTextSection(sourceText(r.ScenarioYAML)))
	return d
}

func (s *CapacitySection) section(id string) section {
	var steps summaryList
	for _, step := range s.Steps {
		steps = append(steps, summaryLine{label: step.Label, text: step.Text})
	}
	built := section{
		id:          id,
		title:       s.Title,
		isCollapsed: s.IsDetail,
		blocks:      []block{s.table(), steps, bullets(styleNormal, s.Notes...)},
	}
	if s.Charts != nil {
		built.blocks = append(built.blocks, chartGrid{build: s.Charts})
	}
	if s.IsDetail {
		built.visibility = inFullOutputAndPages
	}
	return built
}

func (s *CapacitySection) table() *table {
	if len(s.Table) == 0 {
		return &table{}
	}
	t := &table{title: s.Table[0][0], isSplitToFit: s.IsWide}
	for i, text := range s.Table[0][1:] {
		t.headers = append(t.headers, columnHeader{text, i})
	}
	for _, cells := range s.Table[1:] {
		r := tableRow{name: strings.TrimLeft(cells[0], " "), cells: cells[1:]}
		if r.name != cells[0] {
			r.indentWidth = 2
		}
		t.rows = append(t.rows, r)
	}
	return t
}
