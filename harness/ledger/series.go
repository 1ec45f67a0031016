package ledger

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
)

// newSeries returns the same time series as the batch model produces, with every value set to NaN.
func (a *runAnalyzer) newSeries() (series []result.Series) {
	a.seriesLayout = tally.NewTimeSeriesLayout(a.spec)
	for _, name := range a.seriesLayout.Names {
		values := slices.Repeat([]float64{math.NaN()}, a.runObservations.TimeSeriesGrid.Count)
		series = append(series, result.Series{Name: name, Values: values})
	}
	return series
}

// sampleSeries fills in one point of every time series except the rates.
func (a *runAnalyzer) sampleSeries(series []result.Series, point int, now scenarioTime) {
	leaderless := 0
	underReplicated := 0
	underMinISR := 0
	for b := range a.seriesLayout.BrokerCount() {
		series[a.seriesLayout.BrokerSeriesIndex(b, tally.SeriesLeaderCount)].Values[point] = 0
	}
	a.forEachPartition(func(_ Partition, b *partitionLedger) {
		s := b.stateIntervalAt(now)
		if s.UnderReplicated {
			underReplicated++
		}
		if s.UnderMinISR {
			underMinISR++
		}
		if s.Leaderless {
			leaderless++
		} else if leader := int(s.leader) - 1; leader < a.seriesLayout.BrokerCount() {
			series[a.seriesLayout.BrokerSeriesIndex(leader, tally.SeriesLeaderCount)].Values[point]++
		}
	})
	series[tally.LeaderlessSeriesIndex].Values[point] = float64(leaderless)
	series[tally.UnderReplicatedSeriesIndex].Values[point] = float64(underReplicated)
	series[a.seriesLayout.UnderMinISRSeriesIndex()].Values[point] = float64(underMinISR)
	for g := range a.groupLedgers {
		lag, age := a.groupLag(&a.groupLedgers[g], now)
		series[a.seriesLayout.GroupSeriesIndex(g, tally.SeriesLagRecords)].Values[point] = float64(lag)
		series[a.seriesLayout.GroupSeriesIndex(g, tally.SeriesLagTime)].Values[point] = age.Seconds()
		a.sampleCommittedLag(series, point, g, now)
		if i, found := a.seriesLayout.GroupSizeSeriesIndex(g); found {
			series[i].Values[point] = float64(a.groupLedgers[g].runningMemberCount(now))
		}
	}
}

// sampleCommittedLag adds the lag of a group's committed offsets to one point of the committed-lag
// series.
func (a *runAnalyzer) sampleCommittedLag(series []result.Series, point, group int, now scenarioTime) {
	b := &a.groupLedgers[group]
	for partitionIndex, p := range b.partitions {
		seriesIndex, has := a.seriesLayout.CommittedLagSeriesIndex(group, b.primaryTopic(int(p.Topic)),
			int(p.Partition))
		if has {
			tally.AddToSeries(&series[seriesIndex], point, a.committedLag(b, partitionIndex, now))
		}
	}
}

// fillRateSeries fills in the rate series: generated, acknowledged and delivered records, and each
// broker's network and disk bytes. The parameter points is the number of values to fill in each
// series. Each value is the average rate over the preceding time step.
func (a *runAnalyzer) fillRateSeries(series []result.Series, points int) {
	generatedTimes, ackTimes, deliveryTimes := a.sortedRecordEventTimes()
	a.fillEventRates(series[tally.GeneratedRateSeriesIndex].Values[:points], generatedTimes)
	a.fillEventRates(series[tally.AckedRateSeriesIndex].Values[:points], ackTimes)
	a.fillEventRates(series[a.seriesLayout.DeliveredSeriesIndex()].Values[:points], deliveryTimes)
	for b := range a.seriesLayout.BrokerCount() {
		samples := a.resourceUsageSamplesOfNode(b + 1)
		fill := func(kind int, byteCount func(*ResourceUsageSample) int64) {
			a.fillByteRates(series[a.seriesLayout.BrokerSeriesIndex(b, kind)].Values[:points], samples, byteCount)
		}
		fill(tally.SeriesNetworkIn, func(s *ResourceUsageSample) int64 { return s.ClientBytesIn + s.InternalBytesIn })
		fill(tally.SeriesNetworkOut, func(s *ResourceUsageSample) int64 {
			return s.ClientBytesOut + s.InternalBytesOut
		})
		fill(tally.SeriesDiskWrite, func(s *ResourceUsageSample) int64 { return s.DiskBytesWritten })
	}
}

// fillEventRates sets each element of values to the number of events per second in the preceding
// time step of the series. times must be sorted in ascending order.
func (a *runAnalyzer) fillEventRates(values []float64, times []scenarioTime) {
	n := 0
	before := 0
	for point := range values {
		for n < len(times) && times[n] <= a.seriesPointTime(point) {
			n++
		}
		values[point] = float64(n-before) / a.runObservations.TimeSeriesGrid.Step.Seconds()
		before = n
	}
}

func (a *runAnalyzer) seriesPointTime(point int) scenarioTime {
	return a.runObservations.TimeSeriesGrid.Start + scenarioTime(point)*a.runObservations.TimeSeriesGrid.Step
}

// fillByteRates sets each element of values to a rate in bytes per second. It uses the two usage
// samples that surround the middle of the preceding time step. Samples are about a second apart, so
// shorter bursts are averaged out. If two samples are much farther apart, the broker was down and
// the value stays NaN. The first element has no rate, as in the batch model.
func (a *runAnalyzer) fillByteRates(
	values []float64,
	samples []ResourceUsageSample,
	byteCount func(*ResourceUsageSample) int64,
) {
	const maxSampleGap = 2500 * time.Millisecond
	for point := range values {
		middle := a.seriesPointTime(point) - a.runObservations.TimeSeriesGrid.Step/2
		next, _ := slices.BinarySearchFunc(samples, middle, func(s ResourceUsageSample, t scenarioTime) int {
			return cmp.Compare(a.toScenarioTime(s.At), t)
		})
		if point == 0 || next == 0 || next == len(samples) {
			continue
		}
		x, y := &samples[next-1], &samples[next]
		if length := y.At.Sub(x.At); length > 0 && length <= maxSampleGap {
			values[point] = float64(counterIncrease(byteCount(x), byteCount(y))) / length.Seconds()
		}
	}
}
