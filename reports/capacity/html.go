package capacity

import (
	"io"
	"strings"

	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/reports/render"
)

// WriteHTML writes the capacity plan as an HTML page, with charts from the simulation of the best
// cluster if it was simulated. The recommendation must contain at least one cluster.
func (p *Planner) WriteHTML(w io.Writer, version string) error {
	best := &p.Recommendation.Plans[0]
	page := render.CapacityPlanPage{
		Headline: p.headline(), SubtitleItems: []string{"prices of " + p.InstanceCatalogue.PriceDate + ", " + p.InstanceCatalogue.Region, "kafkasim " + version},
		ScenarioYAML: p.ScenarioYAML(best),
	}
	sections := p.sections()
	if len(p.SimulationOutcomes) > 0 {
		b := best.BrokerCapacity()
		page.SimulationResults = p.SimulationOutcomes[0].Results
		page.BrokerLimits = []plot.ResourceLimit{
			{Name: "in", Title: "Received by a broker", SeriesNames: []string{"network.in"}, LoadPerBytePerSecond: 1, Capacity: float64(b.NetworkRate), Unit: "bytes/s"},
			{Name: "out", Title: "Sent by a broker", SeriesNames: []string{"network.out"}, LoadPerBytePerSecond: 1, Capacity: float64(b.NetworkRate), Unit: "bytes/s"},
			{Name: "disk", Title: "Written by a broker", SeriesNames: []string{"disk.write"}, LoadPerBytePerSecond: 1, Capacity: float64(b.DiskWriteRate), Unit: "bytes/s"},
			{
				Name: "cpu", Title: "Processors of a broker, by what it moves", SeriesNames: []string{"network.in", "network.out"},
				IdleLoad: b.BaselineCores, LoadPerBytePerSecond: b.CPUPerMB.Seconds() / 1e6, Capacity: float64(b.Cores), Unit: "cores",
			},
		}
	}
	if len(p.SimulationOutcomes) > 0 || p.NotSimulatedReason != "" {
		sections = append(sections[:1:1], append([]reportSection{p.simulationSection()}, sections[1:]...)...)
	}
	if len(p.DurabilityObjectives) > 0 {
		sections = append(sections[:1:1], append([]reportSection{p.durabilitySection()}, sections[1:]...)...)
	}
	page.Sections = toHTMLSections(sections)
	return render.WriteCapacityPlanHTML(w, &page)
}

func toHTMLSections(sections []reportSection) []render.CapacityPlanSection {
	var all []render.CapacityPlanSection
	for _, source := range sections {
		if len(source.sentences) == 0 && len(source.tableRows) <= 1 {
			continue
		}
		section := render.CapacityPlanSection{Title: strings.ToUpper(source.title[:1]) + source.title[1:], Paragraphs: source.sentences}
		if len(source.tableRows) > 1 {
			section.TableHeaders, section.TableRows = source.tableRows[0][1:], source.tableRows[1:]
		}
		all = append(all, section)
	}
	return all
}
