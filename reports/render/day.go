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
	return withoutNil(plot.DayChart(set, reportedLagLabel(set)), plot.IncidentChart(set), weakestTopicChart(set))
}

func withoutNil(charts ...*plot.Figure) []*plot.Figure {
	return slices.DeleteFunc(charts, func(f *plot.Figure) bool { return f == nil })
}
