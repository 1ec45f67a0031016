package result

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/models/result/way"
)

// A WaySummary is the part of a count of losses, duplicates or failed requests that happened in one way.
type WaySummary struct {
	Way     way.Way
	Where   string  // the consumer group or service at which it happened, if any
	Records float64 // mean number of records or requests per run
	Run     int     // the first run in which it happened, from 1
	At      float64 // when it first happened in that run, in seconds
}

// A StoredWay is a WaySummary in a Cause. It holds the name of the way, which may be that of a later release.
type StoredWay struct {
	Way     string  `json:"way"`
	Where   string  `json:"where,omitempty"`
	Records float64 `json:"records"`
	Run     int     `json:"run"`
	At      float64 `json:"at"`
}

// Stored returns the form in which a Cause holds the summary.
func (s *WaySummary) Stored() StoredWay {
	return StoredWay{s.Way.String(), s.Where, s.Records, s.Run, s.At}
}

// A wayCollector sums the ways of each metric over the runs.
type wayCollector struct{ totalsByMetric map[string][]WaySummary }

// add adds the ways of the run with the given number, from 1.
func (c *wayCollector) add(run int, all []way.Breakdown) {
	for _, b := range all {
		if c.totalsByMetric == nil {
			c.totalsByMetric = map[string][]WaySummary{}
		}
		totals := c.totalsByMetric[b.Metric]
		for _, x := range b.Counts {
			i := slices.IndexFunc(totals, func(s WaySummary) bool { return s.Way == x.Way && s.Where == x.Where })
			if i < 0 {
				i = len(totals)
				totals = append(totals, WaySummary{Way: x.Way, Where: x.Where, Run: run, At: x.First.Seconds()})
			}
			totals[i].Records += x.Records
		}
		if len(totals) > 0 {
			c.totalsByMetric[b.Metric] = totals
		}
	}
}

// means returns the ways of each metric as means over the given number of runs, largest first.
func (c *wayCollector) means(runs int) map[string][]WaySummary {
	if c.totalsByMetric == nil {
		return nil
	}
	byMetric := make(map[string][]WaySummary, len(c.totalsByMetric))
	for metric, totals := range c.totalsByMetric { // order: each metric is averaged on its own.
		means := slices.Clone(totals)
		for i := range means {
			means[i].Records /= float64(runs)
		}
		slices.SortStableFunc(means, func(a, b WaySummary) int { return cmp.Compare(b.Records, a.Records) })
		byMetric[metric] = means
	}
	return byMetric
}

// Ways returns how the records of a metric were lost or duplicated, or how its requests failed, largest
// first. The metric may have labels. A way is listed once for each group or service at which it happened,
// and the entries add up to the metric's mean. There are none if the metric is 0, or if the result was
// measured, comes from the yearly model or was read from a file.
func (s *Set) Ways(metric string) []WaySummary { return slices.Clone(s.waysByMetric[metric]) }
