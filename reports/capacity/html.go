package capacity

import (
	"io"
	"strings"

	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/reports/render"
)

// WriteHTML writes a page with the text of the report and charts of the best plan's simulated day.
// There must be at least one plan.
func (p *Planner) WriteHTML(w io.Writer, version string) error {
	best := &p.Recommendation.Plans[0]
	page := render.PlanPage{
		Headline: p.headline(), Metadata: []string{"prices of " + p.Catalogue.PriceDate + ", " + p.Catalogue.Region, "kafkasim " + version},
		Scenario: p.Scenario(best),
	}
	sections := p.sections()
	if len(p.Proofs) > 0 {
		b := best.BrokerCapacity()
		page.Simulation = p.Proofs[0].Results
		page.BrokerLimits = []plot.ResourceLimit{
			{Name: "in", Title: "Received by a broker", Metrics: []string{"network.in"}, LoadPerByte: 1, Value: float64(b.NetworkRate), Unit: "bytes/s"},
			{Name: "out", Title: "Sent by a broker", Metrics: []string{"network.out"}, LoadPerByte: 1, Value: float64(b.NetworkRate), Unit: "bytes/s"},
			{Name: "disk", Title: "Written by a broker", Metrics: []string{"disk.write"}, LoadPerByte: 1, Value: float64(b.DiskWriteRate), Unit: "bytes/s"},
			{
				Name: "cpu", Title: "Processors of a broker, by what it moves", Metrics: []string{"network.in", "network.out"},
				IdleLoad: b.BaselineCores, LoadPerByte: b.CPUPerMB.Seconds() / 1e6, Value: float64(b.Cores), Unit: "cores",
			},
		}
	}
	if len(p.Proofs) > 0 || p.NotSimulatedReason != "" {
		sections = append(sections[:1:1], append([]reportSection{p.simulationSection()}, sections[1:]...)...)
	}
	if len(p.YearObjectives) > 0 {
		sections = append(sections[:1:1], append([]reportSection{p.durabilitySection()}, sections[1:]...)...)
	}
	page.Sections = toHTMLSections(sections)
	return render.WritePlanHTML(w, &page)
}

func toHTMLSections(parts []reportSection) []render.PlanSection {
	var all []render.PlanSection
	for _, part := range parts {
		if len(part.lines) == 0 && len(part.rows) <= 1 {
			continue
		}
		section := render.PlanSection{Title: strings.ToUpper(part.title[:1]) + part.title[1:], Lines: part.lines}
		if len(part.rows) > 1 {
			section.Headers, section.Rows = part.rows[0][1:], part.rows[1:]
		}
		all = append(all, section)
	}
	return all
}
