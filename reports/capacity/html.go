package capacity

import (
	"io"
	"strings"

	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/reports/render"
)

// WriteHTML writes a page with the text of the report and charts of the best plan's simulated day.
// There must be at least one plan.
func (p *Planning) WriteHTML(w io.Writer, version string) error {
	best := &p.Answer.Plans[0]
	page := render.PlanPage{
		Answer: p.sentence(), Parts: []string{"prices of " + p.Catalogue.Priced + ", " + p.Catalogue.Region, "kafkasim " + version},
		Scenario: p.Scenario(best),
	}
	parts := p.parts()
	if len(p.Proofs) > 0 {
		b := best.Broker()
		page.Proven = p.Proofs[0].Set
		page.Limits = []plot.Limit{
			{Name: "in", Title: "Received by a broker", Metrics: []string{"network.in"}, Each: 1, Value: float64(b.Network), Unit: "bytes/s"},
			{Name: "out", Title: "Sent by a broker", Metrics: []string{"network.out"}, Each: 1, Value: float64(b.Network), Unit: "bytes/s"},
			{Name: "disk", Title: "Written by a broker", Metrics: []string{"disk.write"}, Each: 1, Value: float64(b.Write), Unit: "bytes/s"},
			{
				Name: "cpu", Title: "Processors of a broker, by what it moves", Metrics: []string{"network.in", "network.out"},
				Idle: b.Idle, Each: b.CPUPerMB.Seconds() / 1e6, Value: float64(b.Cores), Unit: "cores",
			},
		}
	}
	if len(p.Proofs) > 0 || p.NotSimulated != "" {
		parts = append(parts[:1:1], append([]planPart{p.proof()}, parts[1:]...)...)
	}
	if len(p.YearObjectives) > 0 {
		parts = append(parts[:1:1], append([]planPart{p.yearPart()}, parts[1:]...)...)
	}
	page.Sections = pageSections(parts)
	return render.PlanHTML(w, &page)
}

func pageSections(parts []planPart) []render.PlanSection {
	var all []render.PlanSection
	for _, part := range parts {
		if len(part.lines) == 0 && len(part.rows) <= 1 {
			continue
		}
		section := render.PlanSection{Title: strings.ToUpper(part.title[:1]) + part.title[1:], Lines: part.lines}
		if len(part.rows) > 1 {
			section.Heads, section.Rows = part.rows[0][1:], part.rows[1:]
		}
		all = append(all, section)
	}
	return all
}
