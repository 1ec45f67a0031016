package plot

import (
	"math"
	"slices"

	"gonum.org/v1/plot/vg"

	"github.com/kafkasim/kafkasim/models/result"
)

// A Limit is what a broker's resource sustains. Its load is Idle, and Each for each byte/s of
// Metrics together.
type Limit struct {
	Name, Title string
	Metrics     []string // as network.out
	Idle, Each  float64
	Value       float64
	Unit        string
}

// Limits draws over the day what the busiest broker moves, on average over replications, with
// what its machine sustains.
func Limits(set *result.Set, limits []Limit) []*Figure {
	var figures []*Figure
	about := &set.About
	for _, limit := range limits {
		busiest := busiestBroker(set, &limit)
		if busiest == nil {
			continue // there are too many brokers for a line each
		}
		flat := slices.Repeat([]float64{limit.Value}, len(busiest.at))
		most := &timeLine{at: busiest.at, low: flat, mean: flat, high: flat}
		ch := &chart{
			unit: limit.Unit, faults: about.Faults, warmup: about.Warmup, load: about.Duration,
			lines: []chartLine{
				{timeLine: busiest, label: "the busiest broker", colour: blue()},
				{timeLine: most, label: "what it sustains", colour: orange(), dashes: []vg.Length{3, 2}},
			},
		}
		if f := ch.figure("plan-"+limit.Name, limit.Title, set.Scenario, timeHeight); f != nil {
			figures = append(figures, f)
		}
	}
	return figures
}

// busiestBroker is the highest load of all brokers at each instant; nil: there are none.
func busiestBroker(set *result.Set, limit *Limit) *timeLine {
	var most *timeLine
	times := &resultTimes{set: set}
	first := times.labelled(limit.Metrics[0], "broker")
	for b := range first {
		line := seriesLine(set, first[b])
		load := make([]float64, len(line.mean))
		for _, metric := range limit.Metrics {
			for i, v := range seriesLine(set, times.labelled(metric, "broker")[b]).mean {
				load[i] += limit.Each * v
			}
		}
		if most == nil {
			most = &timeLine{at: line.at, mean: slices.Repeat([]float64{math.NaN()}, len(load))}
			most.low, most.high = most.mean, most.mean
		}
		for i, v := range load {
			if math.IsNaN(most.mean[i]) || limit.Idle+v > most.mean[i] {
				most.mean[i] = limit.Idle + v
			}
		}
	}
	return most
}
