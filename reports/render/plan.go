package render

import (
	"io"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/models/result"
)

// A PlanPage is a capacity plan to bring to a meeting.
type PlanPage struct {
	Answer   string   // in a sentence
	Parts    []string // where prices come from, and who says so
	Sections []PlanSection
	Proven   *result.Set  // the day of the best plan; nil: it was not run
	Limits   []plot.Limit // of its brokers
	Scenario string       // of the planned cluster
}

// A PlanSection is a table, of which each row has a name and a cell for each head, or
// sentences, or both.
type PlanSection struct {
	Title string
	Heads []string
	Rows  [][]string // a name that begins with a space belongs to the row above
	Lines []string
}

// longTable is how many rows a reader has to ask for.
const longTable = 15

// PlanHTML writes the page.
func PlanHTML(w io.Writer, p *PlanPage) error { return p.document().html(w) }

func (p *PlanPage) document() *document {
	d := &document{title: "Capacity plan", parts: p.Parts, lead: p.Answer}
	for i := range p.Sections {
		d.add(section{"part-" + strconv.Itoa(i+1), p.Sections[i].Title, p.Sections[i].blocks()})
	}
	if p.Proven != nil {
		d.add(section{"time", "The day, and what a broker sustains", []block{{figures: plot.Limits(p.Proven, p.Limits)}}})
	}
	d.add(section{"scenario", "The planned cluster as a scenario", []block{{source: p.Scenario}}})
	return d
}

func (s *PlanSection) blocks() []block {
	shown := &table{}
	for _, text := range s.Heads {
		shown.heads = append(shown.heads, head{text, 0})
	}
	for _, cells := range s.Rows {
		r := row{name: strings.TrimLeft(cells[0], " "), figures: cells[1:]}
		if r.name != cells[0] {
			r.indent = 1
		}
		shown.rows = append(shown.rows, r)
	}
	blocks := []block{{table: shown}}
	if len(s.Rows) > longTable {
		blocks = []block{{folded: []section{{title: strconv.Itoa(len(s.Rows)) + " rows", blocks: blocks}}}}
	}
	for _, line := range s.Lines {
		blocks = append(blocks, paragraph(line))
	}
	return blocks
}
