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
	SubtitleItems     []string // details shown below the title, such as the date of the prices and the kafkasim version
	Sections          []CapacityPlanSection
	SimulationResults *result.Set          // result of simulating the recommended cluster; nil if it was not simulated
	BrokerLimits      []plot.ResourceLimit // network, disk and CPU limits of each broker in the recommended cluster
	ScenarioYAML      string               // the planned cluster as scenario YAML
}

// A CapacityPlanSection is a section of a capacity plan with a table, sentences, or both. Each table row
// holds a name followed by one cell per header.
type CapacityPlanSection struct {
	Title        string
	TableHeaders []string
	TableRows    [][]string // table rows; a row whose first cell starts with a space is indented under the row above
	Paragraphs   []string
}

// maxRowsBeforeCollapsing is the number of rows above which a table in a capacity plan is collapsed.
const maxRowsBeforeCollapsing = 15

// WriteCapacityPlanHTML writes a capacity plan as an HTML page.
func WriteCapacityPlanHTML(w io.Writer, p *CapacityPlanPage) error { return p.document().writeHTML(w) }

func (p *CapacityPlanPage) document() *document {
	d := &document{title: "Capacity plan", subtitleItems: p.SubtitleItems, description: p.Headline}
	for i := range p.Sections {
		d.addSection(section{"part-" + strconv.Itoa(i+1), p.Sections[i].Title, p.Sections[i].blocks()})
	}
	if p.SimulationResults != nil {
		d.addSection(section{"time", "The day, and what a broker sustains", []contentBlock{{figures: plot.ResourceLimitFigures(p.SimulationResults, p.BrokerLimits)}}})
	}
	d.addSection(section{"scenario", "The planned cluster as a scenario", []contentBlock{{preformattedText: p.ScenarioYAML}}})
	return d
}

func (s *CapacityPlanSection) blocks() []contentBlock {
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
	blocks := []contentBlock{{table: t}}
	if len(s.TableRows) > maxRowsBeforeCollapsing {
		blocks = []contentBlock{{collapsedSections: []section{{title: strconv.Itoa(len(s.TableRows)) + " rows", blocks: blocks}}}}
	}
	for _, line := range s.Paragraphs {
		blocks = append(blocks, paragraphBlock(line))
	}
	return blocks
}
