package capacity

import (
	"io"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/reports/render"
)

// WriteHTML writes the capacity plan as an HTML page, with charts from the simulation of the best
// cluster if it was simulated. The recommendation must contain at least one cluster.
func (p *Planner) WriteHTML(w io.Writer, version string) error {
	best := &p.Recommendation.Plans[0]
	page := render.CapacityPlanPage{
		Headline: p.headline(), SubtitleItems: []string{"prices of " + p.InstanceCatalogue.PriceDate + ", " + p.InstanceCatalogue.Region, "kafkasim " + version},
		ScenarioYAML: p.ScenarioYAML(best), KeyFigures: p.keyFigures(), Chart: utilizationChart(best.ResourceUsages),
	}
	sections := p.sections()
	if len(p.SimulationOutcomes) > 0 {
		b := best.BrokerCapacity()
		page.SimulationResults = p.SimulationOutcomes[0].Results
		page.BrokerLimits = []plot.ResourceLimit{
			{Name: "in", Title: "Network in per broker", SeriesNames: []string{"network.in"}, LoadPerBytePerSecond: 1, Capacity: float64(b.NetworkRate), Unit: "bytes/s"},
			{Name: "out", Title: "Network out per broker", SeriesNames: []string{"network.out"}, LoadPerBytePerSecond: 1, Capacity: float64(b.NetworkRate), Unit: "bytes/s"},
			{Name: "disk", Title: "Disk writes per broker", SeriesNames: []string{"disk.write"}, LoadPerBytePerSecond: 1, Capacity: float64(b.DiskWriteRate), Unit: "bytes/s"},
			{
				Name: "cpu", Title: "CPU per broker, estimated from its traffic", SeriesNames: []string{"network.in", "network.out"},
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
	page.Sections, page.Caveats = toHTMLSections(sections)
	return render.WriteCapacityPlanHTML(w, &page)
}

// keyFigures returns the size, price and capacity of the best cluster.
func (p *Planner) keyFigures() []render.CapacityPlanFigure {
	best, peak := &p.Recommendation.Plans[0], p.peakDemand()
	return []render.CapacityPlanFigure{
		{Label: "Brokers", Value: strconv.Itoa(best.Brokers), Note: best.Machine.Name},
		{Label: "Cost per month", Value: p.formatPrice(best.Cost.Total()), Note: "list prices"},
		{Label: "Planned peak load", Value: result.FormatQuantity(float64(peak.PeakIngress), "bytes/s")},
		{Label: "Disk per broker", Value: best.Disk.String()},
	}
}

// clusterKeyFigures returns the load and capacity of an existing cluster with the given usages.
func clusterKeyFigures(d *plan.Demand, brokers int, usages []plan.ResourceUsage) []render.CapacityPlanFigure {
	bottleneck := plan.FirstToExceedMaxUtilization(usages)
	rate := func(factor float64) string {
		return result.FormatQuantity(result.RoundSignificant(float64(d.PeakIngress)*factor, 3), "bytes/s")
	}
	return []render.CapacityPlanFigure{
		{Label: "Brokers", Value: strconv.Itoa(brokers)},
		{Label: "Peak load", Value: rate(1)},
		{Label: "Capacity", Value: rate(bottleneck.SafeGrowthFactor()), Note: "with the planned headroom"},
		{Label: "Bottleneck", Value: bottleneck.Resource.String(), Note: formatWholePercent(bottleneck.Utilization()) + " used"},
	}
}

// utilizationChart shows the same values as utilizationSection: a broker's utilization by cluster
// state and resource.
func utilizationChart(usages []plan.ResourceUsage) *plot.BarChart {
	chart, column := &plot.BarChart{Title: "Utilization of a broker at the peak"}, 0
	for _, u := range usages {
		if u.Resource > plan.CPU {
			continue
		}
		if n := len(chart.Rows); n == 0 || chart.Rows[n-1].Name != clusterStateLabel(u.State) {
			chart.Rows, column = append(chart.Rows, plot.BarRow{Name: clusterStateLabel(u.State)}), 0
		}
		if len(chart.Rows) == 1 {
			chart.Columns = append(chart.Columns, plot.BarColumn{Title: u.Resource.String(), FullScale: 1})
		}
		chart.Columns[column].Bars = append(chart.Columns[column].Bars, plot.Bar{Value: u.Utilization(), Label: formatWholePercent(u.Utilization())})
		column++
	}
	return chart
}

// toHTMLSections converts the sections for a page. It returns the warnings about the input
// separately, because a page announces them above its headline.
func toHTMLSections(sections []reportSection) (all []render.CapacityPlanSection, caveats []string) {
	const maxExpandedRows = 15
	for _, source := range sections {
		if source.isInputWarning {
			caveats = source.sentences
			continue
		}
		if len(source.sentences) == 0 && len(source.tableRows) <= 1 {
			continue
		}
		section := render.CapacityPlanSection{Title: strings.ToUpper(source.title[:1]) + source.title[1:], Paragraphs: source.sentences, IsCollapsed: len(source.tableRows) > maxExpandedRows+1}
		if len(source.tableRows) > 1 {
			section.TableHeaders, section.TableRows = source.tableRows[0][1:], source.tableRows[1:]
		}
		all = append(all, section)
	}
	return all, caveats
}
