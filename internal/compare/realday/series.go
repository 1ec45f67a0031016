package realday

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// minSamplesForPeaks is the number of measured values needed to trust a measured peak. If a file
// has fewer values and they are widely spaced, the user is warned that the peak may have been
// missed.
const minSamplesForPeaks = 48

func (d *Comparison) compareColumnWithSimulation(set *result.Set, c *MeasuredColumn) SeriesComparison {
	series := SeriesComparison{Quantity: c.Quantity}
	if c.Quantity.isPerConsumerGroup() && len(ConsumerGroups(set)) > 1 {
		series.ConsumerGroup = cmp.Or(c.ConsumerGroup, "all groups")
	}
	all := findSeries(set, c.Quantity, c.ConsumerGroup)
	run := combineSeries(set, c.Quantity, all)
	series.SampleTimes = sampleTimes(set)
	series.MeasuredValues = lists.Map(series.SampleTimes, c.valueAt)
	spans := c.gapFreePeriods(d.OverlapStart, d.OverlapEnd)
	measured := c.summarize(spans)
	if run.times == nil {
		if m, found := set.Metric(metricname.ConsumersMembers); found && series.Quantity == ConsumerCount {
			series.SummaryRows = []SummaryRow{
				{Statistic: StatisticAverage, SimulatedValue: m.Mean, MeasuredValue: measured.mean},
			}
		}
		return series
	}
	series.SimulatedValues = run.values
	if len(all) == 1 && set.Replications > 1 && c.Quantity != ByteRate {
		series.SimulatedMin = all[0].Min[:len(series.SampleTimes)]
		series.SimulatedMax = all[0].Max[:len(series.SampleTimes)]
	}
	simulated := run.summarize(spans)
	// Sparse measurements miss peaks, so for fairness sample the simulated series at the same times.
	if c.sampleInterval > 4*set.Grid.Step {
		sampled := sampledSeries{times: c.times, values: lists.Map(c.times, run.valueAt)}
		total := simulated.integral
		simulated = sampled.summarize(spans)
		simulated.integral = total
		if len(c.times) < minSamplesForPeaks {
			d.addWarning(fmt.Sprintf(
				"The measurements are %s apart and may miss a peak. The simulation is sampled at the same times.",
				format.Duration(c.sampleInterval),
			))
		}
	}
	series.SummaryRows = series.buildSummaryRows(simulated, measured)
	return series
}

func sampleTimes(set *result.Set) []time.Duration {
	all := lists.Map(lists.Indexes(set.Grid.Count), set.Grid.At)
	return lists.Filter(all, func(at time.Duration) bool { return at <= set.About.Duration || set.About.Duration == 0 })
}

// findSeries returns the result's time series of the given quantity for one consumer group, or for
// all groups if group is empty.
func findSeries(set *result.Set, kind Quantity, group string) (all []*result.SeriesSummary) {
	wanted := kind.names().metricName
	if kind == ByteRate {
		wanted = RecordRate.names().metricName
	}
	for i := range set.Series {
		name := set.Series[i].Name
		own, _ := result.LabelValue(name, "group")
		_, isOfPartition := result.LabelValue(name, "partition")
		if result.BaseName(name) == wanted && isOfPartition == (kind == MaxPartitionLag) &&
			(group == "" || own == group) {
			all = append(all, &set.Series[i])
		}
	}
	return all
}

// ConsumerGroups returns the names of the consumer groups in a result.
func ConsumerGroups(set *result.Set) []string {
	return lists.Map(findSeries(set, TotalLagRecords, ""), func(s *result.SeriesSummary) string {
		name, _ := result.LabelValue(s.Name, "group")
		return name
	})
}

// combineSeries combines the mean values of several time series into one series, by sum or by
// maximum depending on the quantity. The result is empty if there is no data.
func combineSeries(set *result.Set, kind Quantity, series []*result.SeriesSummary) sampledSeries {
	factor := 1.0
	if kind == ByteRate {
		factor = set.About.RecordSize
	}
	if len(series) == 0 || factor == 0 || set.Grid.Count == 0 {
		return sampledSeries{}
	}
	c := sampledSeries{times: sampleTimes(set), isStepwise: !kind.isPerConsumerGroup()}
	for i := range c.times {
		value := 0.0
		for _, s := range series {
			if kind.aggregatesByMax() {
				value = math.Max(value, s.Mean[i])
			} else {
				value += s.Mean[i] * factor
			}
		}
		c.values = append(c.values, value)
	}
	switch {
	case kind == MaxPartitionLag && slices.Max(c.values) == 0:
		// Treat an all-zero series as missing, because the flow model does not track per-partition lag.
		return sampledSeries{}
	case c.isStepwise && len(c.times) > 1:
		// Copy the second rate to the first sample, which has no preceding interval to average over.
		c.values[0] = c.values[1]
	}
	return c
}

// buildSummaryRows returns the summary statistics (total, peak or average) that are compared for
// the series' quantity.
func (s *SeriesComparison) buildSummaryRows(simulated, measured seriesSummary) []SummaryRow {
	peak := SummaryRow{StatisticPeak, simulated.peak, measured.peak, simulated.peakTime, measured.peakTime}
	average := SummaryRow{Statistic: StatisticAverage, SimulatedValue: simulated.mean, MeasuredValue: measured.mean}
	switch {
	case !s.Quantity.isPerConsumerGroup():
		return []SummaryRow{
			{Statistic: StatisticTotal, SimulatedValue: simulated.integral, MeasuredValue: measured.integral}, peak,
		}
	case s.Quantity != ConsumerCount:
		return []SummaryRow{peak, average}
	case simulated.isSteady() && measured.isSteady():
		return []SummaryRow{average}
	}
	return []SummaryRow{average, peak}
}
