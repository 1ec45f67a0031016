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
		ch := newTimeChart(&set.About, limit.Unit,
			chartLine{timeSeries: busiest, label: "busiest broker", colour: blue},
			chartLine{
				timeSeries:  busiest.constantLike(limit.Capacity),
				label:       "sustained capacity",
				colour:      orange,
				dashPattern: []vg.Length{3, 2},
			})
		if f := ch.toFigure("plan-"+limit.Name, limit.Title, set.Scenario); f != nil {
			figures = append(figures, f)
		}
	}
	return figures
}

// busiestBrokerLoad returns the highest load of any broker at each sample time, or nil if the
// result has no per-broker series.
func busiestBrokerLoad(set *result.Set, limit *ResourceLimit) *timeSeries {
	var busiest *timeSeries
	times := &timeChartBuilder{set: set}
	first := times.seriesWithLabel(limit.SeriesNames[0], "broker")
	for b := range first {
		line := seriesFromResult(set, first[b])
		load := make([]float64, len(line.meanValues))
		for _, metric := range limit.SeriesNames {
			for i, v := range seriesFromResult(set, times.seriesWithLabel(metric, "broker")[b]).meanValues {
				load[i] += limit.LoadPerBytePerSecond * v
			}
		}
		if busiest == nil {
			busiest = &timeSeries{
				timesSeconds: line.timesSeconds, meanValues: slices.Repeat([]float64{math.NaN()}, len(load)),
			}
			busiest.minValues = busiest.meanValues
			busiest.maxValues = busiest.meanValues
		}
		for i, v := range load {
			if math.IsNaN(busiest.meanValues[i]) || limit.IdleLoad+v > busiest.meanValues[i] {
				busiest.meanValues[i] = limit.IdleLoad + v
			}
		}
	}
	return busiest
}
