package plot

import (
	"math"
	"slices"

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
			busiest.limitLine("sustained capacity", limit.Capacity))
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
	for b, first := range SeriesWithLabel(set, limit.SeriesNames[0], "broker") {
		load := slices.Repeat([]float64{limit.IdleLoad}, len(first.Mean))
		for _, metric := range limit.SeriesNames {
			for i, v := range SeriesWithLabel(set, metric, "broker")[b].Mean {
				load[i] += limit.LoadPerBytePerSecond * v
			}
		}
		if busiest == nil {
			busiest = SeriesFromResult(set, &result.SeriesSummary{Mean: load})
		}
		for i, v := range load {
			if math.IsNaN(busiest.MeanValues[i]) || v > busiest.MeanValues[i] {
				busiest.MeanValues[i] = v
			}
		}
	}
	return busiest
}
