package render

import (
	"cmp"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// leadChart returns the chart for the first screen of a page. That is the chart of the most urgent objective or
// finding. It returns nil if every chart would only repeat the scenario's load.
func leadChart(set *result.Set, findings []finding) *plot.Figure {
	var charts []chartBuilder
	for _, o := range objectivesByUrgency(set.Objectives) {
		for i := range findings {
			if findings[i].explains(o) {
				charts = append(charts, findings[i].chart)
			}
		}
		charts = append(charts, objectiveChart(o.Metric))
	}
	for i := range findings {
		charts = append(charts, findings[i].chart)
	}
	charts = append(charts, plot.RequestsLeadChart, plot.WritesLeadChart, objectiveChart(metricname.RequestsLatency),
		objectiveChart(metricname.LagTime), objectiveChart(metricname.ProduceLatency))
	for _, build := range charts {
		if build == nil {
			continue
		}
		if chart := build(set); chart != nil && !chart.ShowsOnlyInput {
			return chart
		}
	}
	return nil
}

// A chartBuilder returns a chart of a result, or nil if the result lacks the data.
type chartBuilder func(*result.Set) *plot.Figure

// objectiveChart returns the builder of the chart for an objective on the given metric.
func objectiveChart(metric string) chartBuilder {
	return func(set *result.Set) *plot.Figure {
		source, plain := set.Source(metric)
		name, labels := result.SplitMetricName(plain)
		switch {
		case source.Years != nil:
			return lossByCauseChart(source)
		case name == metricname.LagTime:
			return plot.LagLeadChart(source, cmp.Or(labels, mostLaggingGroupLabel(source)))
		}
		return plot.DistributionLeadChart(source, plain)
	}
}
