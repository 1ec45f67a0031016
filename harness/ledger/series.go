package ledger

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
)

// newSeries returns the same time series as the batch model produces, with every value set to NaN.
func (a *runAnalyzer) newSeries() (series []result.Series) {
	a.seriesLayout = tally.NewSeriesLayout(a.spec)
	for _, name := range a.seriesLayout.Names {
		values := make([]float64, a.observed.Grid.Count)
		for i := range values {
			values[i] = math.NaN()
		}
		series = append(series, result.Series{Name: name, Values: values})
	}
	return series
}

// sampleSeries fills in one point of every time series except the rates.
func (a *runAnalyzer) sampleSeries(series []result.Series, point int, now runTime) {
	leaderless, underReplicated, underMinISR := 0, 0, 0
	for b := range a.seriesLayout.BrokerCount() {
		series[a.seriesLayout.BrokerIndex(b, tally.SeriesLeaders)].Values[point] = 0
	}
	a.eachPartition(func(_ Partition, b *partitionLedger) {
		s := b.intervalAt(now)
		if s.UnderReplicated {
			underReplicated++
		}
		if s.UnderMinISR {
			underMinISR++
		}
		if s.Leaderless {
			leaderless++
		} else if leader := int(s.leader) - 1; leader < a.seriesLayout.BrokerCount() {
			series[a.seriesLayout.BrokerIndex(leader, tally.SeriesLeaders)].Values[point]++
		}
	})
	series[tally.SeriesLeaderless].Values[point] = float64(leaderless)
	series[tally.SeriesUnderReplicated].Values[point] = float64(underReplicated)
	series[a.seriesLayout.UnderMinISRIndex()].Values[point] = float64(underMinISR)
	for g := range a.groups {
		lag, age := a.groupLag(&a.groups[g], now)
		series[a.seriesLayout.GroupIndex(g, tally.SeriesLagRecords)].Values[point] = float64(lag)
		series[a.seriesLayout.GroupIndex(g, tally.SeriesLagTime)].Values[point] = age.Seconds()
		a.sampleCommittedLag(series, point, g, now)
	}
}

// sampleCommittedLag adds the lag of a group's committed offsets to one point of the committed-lag
// series.
func (a *runAnalyzer) sampleCommittedLag(series []result.Series, point, group int, now runTime) {
	b := &a.groups[group]
	for partitionIndex, p := range b.partitions {
		if line, has := a.seriesLayout.CommittedLagIndex(group, int(p.Topic), int(p.Partition)); has {
			tally.AddToSeries(&series[line], point, a.committedLag(b, partitionIndex, now))
		}
	}
}

// fillRateSeries fills in the given number of leading points of the rate series: generated,
// acknowledged and delivered records, and each broker's network and disk bytes. Each rate covers
// the grid step before its point.
func (a *runAnalyzer) fillRateSeries(series []result.Series, points int) {
	generatedTimes, ackTimes, deliveryTimes := a.recordTimes()
	for _, l := range []struct {
		line  int
		times []runTime
	}{{tally.SeriesGenerated, generatedTimes}, {tally.SeriesAcked, ackTimes}, {a.seriesLayout.DeliveredIndex(), deliveryTimes}} {
		a.fillEventRates(series[l.line].Values[:points], l.times)
	}
	for b := range a.seriesLayout.BrokerCount() {
		samples := a.usageSamples(b + 1)
		for _, l := range []struct {
			line      int
			byteCount func(s *UsageSample) int64
		}{
			{tally.SeriesNetworkIn, func(s *UsageSample) int64 { return s.ClientIn + s.InternalIn }},
			{tally.SeriesNetworkOut, func(s *UsageSample) int64 { return s.ClientOut + s.InternalOut }},
			{tally.SeriesDiskWrite, func(s *UsageSample) int64 { return s.DiskWritten }},
		} {
			a.fillByteRates(series[a.seriesLayout.BrokerIndex(b, l.line)].Values[:points], samples, l.byteCount)
		}
	}
}

// fillEventRates sets each value to the number of events per second in the grid step before its
// point. times must be sorted in ascending order.
func (a *runAnalyzer) fillEventRates(values []float64, times []runTime) {
	n, before := 0, 0
	for point := range values {
		for n < len(times) && times[n] <= a.gridTime(point) {
			n++
		}
		values[point], before = float64(n-before)/a.observed.Grid.Step.Seconds(), n
	}
}

func (a *runAnalyzer) gridTime(point int) runTime {
	return a.observed.Grid.Start + runTime(point)*a.observed.Grid.Step
}

// fillByteRates sets each value to the byte rate between the two usage samples that surround the
// middle of the preceding grid step. Samples are about a second apart, so shorter bursts are
// averaged out. If they are much farther apart, the broker was down and the value stays NaN. The
// first point has no rate, as in the batch model.
func (a *runAnalyzer) fillByteRates(values []float64, samples []UsageSample, byteCount func(*UsageSample) int64) {
	const maxSampleGap = 2500 * time.Millisecond
	for point := range values {
		middle := a.gridTime(point) - a.observed.Grid.Step/2
		next, _ := slices.BinarySearchFunc(samples, middle, func(s UsageSample, t runTime) int { return compareTimes(a.toRunTime(s.At), t) })
		if point == 0 || next == 0 || next == len(samples) {
			continue
		}
		x, y := &samples[next-1], &samples[next]
		if length := y.At.Sub(x.At); length > 0 && length <= maxSampleGap {
			values[point] = float64(counterIncrease(byteCount(x), byteCount(y))) / length.Seconds()
		}
	}
}
