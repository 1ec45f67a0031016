package results

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim"
)

// timeSeries returns all time series of the run, on the scenario's shared time grid.
func (st *Stage) timeSeries() []result.Series {
	layout := &st.SeriesLayout
	groups := st.DeclaredSpec().Groups
	series := make([]result.Series, len(layout.Names))
	count := st.seriesPointCount()
	for i, name := range layout.Names {
		series[i] = result.Series{Name: name, Values: make([]float64, count)}
	}
	start, _ := st.stepBefore(0)
	unackedBefore := st.unacknowledgedRecords(start)
	for k := range count {
		before, now := st.stepBefore(k)
		generated := 0.0
		offered := 0.0
		for i := range st.Spec.Producers {
			p := st.Producers.Outcome(i)
			generated += p.GeneratedRecords(before, now)
			offered += p.OfferedRecords(before, now)
		}
		seconds := st.TimeGrid.Step.Seconds()
		series[tally.GeneratedRateSeriesIndex].Values[k] = generated / seconds
		unacked := st.unacknowledgedRecords(now)
		series[tally.AckedRateSeriesIndex].Values[k] = max(0, offered-unacked+unackedBefore) / seconds
		unackedBefore = unacked
		for _, x := range st.Effects.UnhealthyPeriods() {
			if x.From <= now && now < x.To {
				series[x.SeriesIndex].Values[k] += float64(x.PartitionCount)
			}
		}
	}
	for g := range groups {
		points := st.lagSeriesOf(g)
		sizeIndex, _ := layout.GroupSizeSeriesIndex(g)
		for k := range count {
			lag := math.NaN()
			age := math.NaN()
			members := math.NaN()
			if k < len(points) {
				x := &points[k]
				lag = x.LagRecords
				age = x.OldestRecordAge.Seconds()
				members = float64(x.MemberCount)
			}
			series[sizeIndex].Values[k] = members
			series[layout.GroupSeriesIndex(g, tally.SeriesLagRecords)].Values[k] = lag
			series[layout.GroupSeriesIndex(g, tally.SeriesLagTime)].Values[k] = age
		}
	}
	for g := range st.Spec.Groups {
		st.fillCommittedLagSeries(g, series)
	}
	st.fillDeliveredSeries(series[layout.DeliveredSeriesIndex()].Values)
	st.fillBrokerSeries(series)
	st.fillServiceSeries(series)
	return series
}

// stepBefore returns the step of the time grid that ends at point k. It does not begin before the run.
func (st *Stage) stepBefore(k int) (from, to sim.Time) {
	to = sim.Time(st.TimeGrid.Start).Add(time.Duration(k) * st.TimeGrid.Step)
	return max(to.Add(-st.TimeGrid.Step), 0), to
}

// lagSeriesOf returns the lag of a declared group, including that after a failover.
func (st *Stage) lagSeriesOf(group int) []consumers.LagPoint {
	points := st.Latency.OfGroup(group).LagSeries
	x := st.StandbyGroups.Replacing(group)
	if x == nil {
		return points
	}
	later := st.Latency.OfGroup(x.Index).LagSeries
	all := make([]consumers.LagPoint, max(len(points), len(later)))
	copy(all, points)
	for k, p := range later {
		all[k] = consumers.LagPoint{
			LagRecords:      max(all[k].LagRecords, p.LagRecords),
			OldestRecordAge: max(all[k].OldestRecordAge, p.OldestRecordAge),
			MemberCount:     all[k].MemberCount + p.MemberCount,
		}
	}
	return all
}

// lagSecondsOf returns the age of the oldest record at each point of lagSeriesOf.
func (st *Stage) lagSecondsOf(group int) []float64 {
	points := st.lagSeriesOf(group)
	seconds := make([]float64, len(points))
	for k := range points {
		seconds[k] = points[k].OldestRecordAge.Seconds()
	}
	return seconds
}

// fillCommittedLagSeries fills in the series for the lag of a group's committed offsets. A standby group continues the
// series of the topics that it has left.
func (st *Stage) fillCommittedLagSeries(group int, series []result.Series) {
	g := st.Consumers.Outcome(group)
	declared := st.StandbyGroups.DeclaredIndex(group)
	points := len(g.LagSeries())
	for lag := range g.CommittedLags() {
		if x := st.StandbyGroups.WithIndex(group); x != nil {
			lag.Topic = st.Spec.Groups[declared].Topics[slices.Index(x.Topics, lag.Topic)]
			lag.Partition %= st.Spec.Topics[lag.Topic].Partitions
		}
		line, has := st.SeriesLayout.CommittedLagSeriesIndex(declared, lag.Topic, lag.Partition)
		for k := 0; has && k < len(series[line].Values); k++ {
			switch _, now := st.stepBefore(k); {
			case !g.IsPresentAt(now):
			case k < points:
				tally.AddToSeries(&series[line], k, rounding.ToInt(max(0, lag.At(k))))
			default:
				series[line].Values[k] = math.NaN()
			}
		}
	}
}

// seriesPointCount returns the number of points in each series, enough to cover the load and the last
// group to finish.
func (st *Stage) seriesPointCount() int {
	loadEnd, _ := st.LoadAndRunEnd()
	count := int(loadEnd.Sub(0)/st.TimeGrid.Step) + 1
	for _, g := range st.Consumers.Outcomes() {
		count = max(count, len(g.LagSeries()))
	}
	return min(count, st.TimeGrid.Count)
}

// unacknowledgedRecords returns how many of the records offered so far have not been acknowledged, whether
// they are still pending or lost.
func (st *Stage) unacknowledgedRecords(now sim.Time) float64 {
	sum := 0.0
	for i := range st.Spec.Producers {
		sum += st.Producers.Outcome(i).UnacknowledgedRecords(now)
	}
	return sum
}

// addExtraLoadToSeries adds the extra load of each broker to its traffic series, averaged over each
// step.
func (st *Stage) addExtraLoadToSeries(series []result.Series) {
	for i := range st.Load.Extra() {
		s := &st.Load.Extra()[i]
		for k := range series[0].Values {
			_, now := st.stepBefore(k)
			share := min(now, s.To).Sub(max(now.Add(-st.TimeGrid.Step), s.From)).Seconds() / st.TimeGrid.Step.Seconds()
			if share <= 0 {
				continue
			}
			for n, b := range s.Brokers {
				t := s.TrafficOf(n)
				series[st.SeriesLayout.BrokerSeriesIndex(int(b)-1, tally.SeriesNetworkIn)].Values[k] += share *
					t.NetworkIn
				series[st.SeriesLayout.BrokerSeriesIndex(int(b)-1, tally.SeriesNetworkOut)].Values[k] += share *
					t.NetworkOut
				series[st.SeriesLayout.BrokerSeriesIndex(int(b)-1, tally.SeriesDiskWrite)].Values[k] += share *
					t.DiskWrite
			}
		}
	}
}

// fillBrokerSeries fills in the load of each broker, if the brokers are few enough to have
// individual series.
func (st *Stage) fillBrokerSeries(series []result.Series) {
	layout := &st.SeriesLayout
	if layout.BrokerCount() == 0 {
		return
	}
	loadEnd, _ := st.LoadAndRunEnd()
	bytes := make([]float64, len(st.Streams))
	for _, w := range st.intervals {
		for k := range series[0].Values {
			_, now := st.stepBefore(k)
			if now < w.From || (now >= w.To && w.To < loadEnd) {
				continue
			}
			for i := range st.Streams {
				bytes[i] = st.Streams[i].RateAt(now) * float64(st.Streams[i].MeanRecordBytes)
			}
			for b := range layout.BrokerCount() {
				var t brokerload.Traffic
				w.ReadRegularTraffic(&t, b, bytes)
				index := layout.BrokerSeriesIndex(b, tally.SeriesLeaderCount)
				series[index].Values[k] = float64(w.LeaderCountsByBroker[b])
				series[layout.BrokerSeriesIndex(b, tally.SeriesNetworkIn)].Values[k] = t.NetworkIn
				series[layout.BrokerSeriesIndex(b, tally.SeriesNetworkOut)].Values[k] = t.NetworkOut
				series[layout.BrokerSeriesIndex(b, tally.SeriesDiskWrite)].Values[k] = t.DiskWrite
			}
		}
	}
	st.addExtraLoadToSeries(series)
	st.clampTrafficSeries(series)
}

// clampTrafficSeries raises negative traffic to 0. The extra load is negative while replicas fall behind, and its mean
// over a step can outweigh the regular traffic at the end of that step, as when the load ends.
func (st *Stage) clampTrafficSeries(series []result.Series) {
	layout := &st.SeriesLayout
	for b := range layout.BrokerCount() {
		for _, index := range []int{
			layout.BrokerSeriesIndex(b, tally.SeriesNetworkIn),
			layout.BrokerSeriesIndex(b, tally.SeriesNetworkOut),
			layout.BrokerSeriesIndex(b, tally.SeriesDiskWrite),
		} {
			for k, v := range series[index].Values {
				series[index].Values[k] = max(0, v)
			}
		}
	}
}

// fillDeliveredSeries fills in the rate at which records are processed by the slowest group that
// consumes them. Records of a topic without a group are not counted.
func (st *Stage) fillDeliveredSeries(values []float64) {
	// cumulative records processed by the slowest group, by topic and time series point
	slowest := make([][]float64, len(st.Spec.Topics))
	for _, g := range st.Consumers.Outcomes() {
		for i, t := range g.Spec.Topics {
			if slowest[t] == nil {
				slowest[t] = slices.Repeat([]float64{math.Inf(1)}, len(values))
			}
			for k := range values {
				if _, now := st.stepBefore(k); g.IsPresentAt(now) {
					slowest[t][k] = min(slowest[t][k], g.ProcessedRecords(i, k))
				}
			}
		}
	}
	for _, counts := range slowest {
		for k := 1; k < len(counts); k++ {
			if counts[k] > counts[k-1] && !math.IsInf(counts[k], 1) { // A failover can leave a topic without a group.
				values[k] += (counts[k] - counts[k-1]) / st.TimeGrid.Step.Seconds()
			}
		}
	}
}
