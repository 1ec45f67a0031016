package plot

import (
	"math"
	"slices"

	"gonum.org/v1/plot/vg"

	"github.com/kafkasim/kafkasim/models/result"
)

// A ResourceLimit describes one broker resource, such as network bandwidth, and its sustainable
// Capacity. The load on the resource is IdleLoad + LoadPerBytePerSecond × throughput. The
// throughput is the sum of the time series in SeriesNames, in bytes per second.
type ResourceLimit struct {
	Name, Title string
	// names of the time series whose throughput loads the resource, such as network.out
	SeriesNames                    []string
	IdleLoad, LoadPerBytePerSecond float64
	Capacity                       float64
	Unit                           string
}

// ResourceLimitFigures plots, for each resource, the load of the busiest broker over time against
// the capacity of its instance. Loads are averaged over replications.
func ResourceLimitFigures(set *result.Set, limits []ResourceLimit) []*Figure {
	var figures []*Figure
	for _, limit := range limits {
		busiest := busiestBrokerLoad(set, &limit)
		if busiest == nil {
			continue // Skip the chart, because a result with many brokers has no per-broker series.
		}
		ch := NewTimeChart(&set.About, limit.Unit,
			ChartLine{TimeSeries: busiest, Label: "busiest broker", Colour: Blue},
			ChartLine{
				TimeSeries:  busiest.constantLike(limit.Capacity),
				Label:       "sustained capacity",
				Colour:      Orange,
				DashPattern: []vg.Length{3, 2},
			})
		if f := ch.ToFigure("plan-"+limit.Name, limit.Title, set.Scenario); f != nil {
			figures = append(figures, f)
		}
	}
	return figures
}

// busiestBrokerLoad returns the highest load of any broker at each sample time, or nil if the
// result has no per-broker series.
func busiestBrokerLoad(set *result.Set, limit *ResourceLimit) *TimeSeries {
	var busiest *TimeSeries
	first := SeriesWithLabel(set, limit.SeriesNames[0], "broker")
	for b := range first {
		line := SeriesFromResult(set, first[b])
		load := make([]float64, len(line.MeanValues))
		for _, metric := range limit.SeriesNames {
			for i, v := range SeriesFromResult(set, SeriesWithLabel(set, metric, "broker")[b]).MeanValues {
				load[i] += limit.LoadPerBytePerSecond * v
			}
		}
		if busiest == nil {
			busiest = &TimeSeries{
				TimesSeconds: line.TimesSeconds, MeanValues: slices.Repeat([]float64{math.NaN()}, len(load)),
			}
			busiest.MinValues = busiest.MeanValues
			busiest.MaxValues = busiest.MeanValues
		}
		for i, v := range load {
			if math.IsNaN(busiest.MeanValues[i]) || limit.IdleLoad+v > busiest.MeanValues[i] {
				busiest.MeanValues[i] = limit.IdleLoad + v
			}
		}
	}
	return busiest
}
