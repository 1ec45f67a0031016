package render

import (
	"io"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
)

// A CapacityPlanPage is the content of a capacity plan's HTML report.
type CapacityPlanPage struct {
	Headline          string   // the recommendation in one sentence
	SubtitleItems     []string // details shown at the end of the page, such as the date of the prices and the kafkasim version
	KeyFigures        []CapacityPlanFigure
	Chart             *plot.BarChart // the chart on the first screen; may be nil
	Caveats           []string       // warnings that the plan may not apply, such as unread settings
	Sections          []CapacityPlanSection
	SimulationResults *result.Set          // result of simulating the recommended cluster; nil if it was not simulated
	BrokerLimits      []plot.ResourceLimit // network, disk and CPU limits of each broker in the recommended cluster
	ScenarioYAML      string               // the planned cluster as scenario YAML
}

// A CapacityPlanFigure is a prominent number on the first screen of a capacity plan.
type CapacityPlanFigure struct{ Label, Value, Note string }

// A CapacityPlanSection is a section of a capacity plan with a table, sentences, or both. Each table row
// holds a name followed by one cell per header.
type CapacityPlanSection struct {
	Title        string
	TableHeaders []string
	TableRows    [][]string // table rows; a row whose first cell starts with a space is indented under the row above
	Paragraphs   []string
	IsCollapsed  bool // whether the page shows only the title until the user expands it
}

// WriteCapacityPlanHTML writes a capacity plan as an HTML page.
func WriteCapacityPlanHTML(w io.Writer, p *CapacityPlanPage) error { return p.document().writeHTML(w) }

func (p *CapacityPlanPage) document() *document {
	d := &document{title: "Capacity plan", metadata: p.SubtitleItems, verdict: verdictFromText(p.Headline, styleNormal)}
	for _, f := range p.KeyFigures {
		d.keyFigures = append(d.keyFigures, keyFigure{label: f.Label, value: f.Value, note: f.Note})
	}
	if p.Chart != nil {
		d.chart = p.Chart.Figure
	}
	d.setCaveats(p.Caveats)
	for i := range p.Sections {
		s := &p.Sections[i]
		d.sections = append(d.sections, section{id: "part-" + strconv.Itoa(i+1), title: s.Title, isCollapsed: s.IsCollapsed, blocks: s.blocks()})
	}
	if p.SimulationResults != nil {
		d.sections = append(d.sections, section{id: "time", title: "Simulated load and capacity of a broker", blocks: []block{
			chartGrid{build: func() []*plot.Figure { return plot.ResourceLimitFigures(p.SimulationResults, p.BrokerLimits) }},
		}})
	}
	d.sections = append(d.sections, scenarioTextSection(sourceText(p.ScenarioYAML)))
	return d
}

func (s *CapacityPlanSection) blocks() []block {
	t := &table{}
	for _, text := range s.TableHeaders {
		t.headers = append(t.headers, columnHeader{text, 0})
	}
	for _, cells := range s.TableRows {
		r := tableRow{name: strings.TrimLeft(cells[0], " "), cells: cells[1:]}
		if r.name != cells[0] {
			r.indentWidth = 1
		}
		t.rows = append(t.rows, r)
	}
	return []block{t, bullets(styleNormal, s.Paragraphs...)}
}
