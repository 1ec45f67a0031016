package render

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// isDay reports whether a result covers hours of records, so that its report starts with durability, loss, lag and
// consumer-hours.
func isDay(set *result.Set) bool {
	return set.Years == nil && set.About.Duration >= result.MinLongRun &&
		set.MeanOrZero(metricname.RecordsGenerated) > 0
}

// dayCharts returns the overview of a day, the close-up of its main incident, and the causes of its yearly loss.
func dayCharts(set *result.Set) []*plot.Figure {
	if !isDay(set) {
		return nil
	}
	charts := []*plot.Figure{plot.DayChart(set, reportedLagLabel(set)), plot.IncidentChart(set), weakestTopicChart(set)}
	return slices.DeleteFunc(charts, func(f *plot.Figure) bool { return f == nil })
}

// styleOfObjectives returns the style of the worst verdict on a metric of source, which is set or its yearly result. It
// returns StyleNormal if the metric has no objective.
func styleOfObjectives(set, source *result.Set, metric string) Style {
	for _, o := range objectivesByUrgency(set.Objectives) {
		if from, name := set.Source(o.Metric); from == source && name == metric {
			return verdictStyle(o.Verdict)
		}
	}
	return StyleNormal
}
