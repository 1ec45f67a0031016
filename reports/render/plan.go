package render

import (
	"io"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
)

// A PlanPage is the content of a capacity plan's HTML report.
type PlanPage struct {
	Headline     string   // the recommendation in one sentence
	Metadata     []string // source of the prices and the kafkasim version
	Sections     []PlanSection
	Simulation   *result.Set          // simulated day of the best plan; nil if it was not simulated
	BrokerLimits []plot.ResourceLimit // resource limits of the best plan's brokers
	Scenario     string               // the planned cluster as scenario YAML
}

// A PlanSection is a section of a capacity plan with a table, sentences, or both. Each table row
// holds a name followed by one cell per header.
type PlanSection struct {
	Title   string
	Headers []string
	Rows    [][]string // a row whose name starts with a space is indented under the row above
	Lines   []string
}

// maxExpandedPlanRows is the number of rows above which a table in a capacity plan is collapsed.
const maxExpandedPlanRows = 15

// WritePlanHTML writes a capacity plan as an HTML page.
func WritePlanHTML(w io.Writer, p *PlanPage) error { return p.document().writeHTML(w) }

func (p *PlanPage) document() *document {
	d := &document{title: "Capacity plan", metadata: p.Metadata, description: p.Headline}
	for i := range p.Sections {
		d.addSection(section{"part-" + strconv.Itoa(i+1), p.Sections[i].Title, p.Sections[i].blocks()})
	}
	if p.Simulation != nil {
		d.addSection(section{"time", "The day, and what a broker sustains", []block{{figures: plot.ResourceLimitFigures(p.Simulation, p.BrokerLimits)}}})
	}
	d.addSection(section{"scenario", "The planned cluster as a scenario", []block{{sourceText: p.Scenario}}})
	return d
}

func (s *PlanSection) blocks() []block {
	t := &table{}
	for _, text := range s.Headers {
		t.headers = append(t.headers, columnHeader{text, 0})
	}
	for _, cells := range s.Rows {
		r := tableRow{name: strings.TrimLeft(cells[0], " "), cells: cells[1:]}
		if r.name != cells[0] {
			r.indent = 1
		}
		t.rows = append(t.rows, r)
	}
	blocks := []block{{table: t}}
	if len(s.Rows) > maxExpandedPlanRows {
		blocks = []block{{collapsed: []section{{title: strconv.Itoa(len(s.Rows)) + " rows", blocks: blocks}}}}
	}
	for _, line := range s.Lines {
		blocks = append(blocks, paragraphBlock(line))
	}
	return blocks
}
