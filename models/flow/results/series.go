package results

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim"
)

// TimeSeries returns all time series of the run, on the scenario's shared time grid.
func (st *Stage) TimeSeries(intervals []load.SteadyInterval) []result.Series {
	layout := &st.SeriesLayout
	names := slices.Clip(layout.Names) // Clip the shared slice, because a member count series is appended for each group.
	for g := range st.Spec.Groups {
		names = append(names, metricname.ConsumersMembers+metricname.OfGroup(st.Spec.Groups[g].Name))
	}
	series, count := make([]result.Series, len(names)), st.seriesPointCount()
	for i, name := range names {
		series[i] = result.Series{Name: name, Values: make([]float64, count)}
	}
	loadEnd, _ := st.LoadAndRunEnd()
	for k := range count {
		now := sim.Time(st.TimeGrid.Start).Add(time.Duration(k) * st.TimeGrid.Step)
		before := max(now.Add(-st.TimeGrid.Step), 0)
		generated, offered := 0.0, 0.0
		for i := range st.Producers.All() {
			generated = generated + st.Producers.All()[i].GeneratedRecords(before, now)
			offered = offered + st.Producers.All()[i].OfferedRecords(before, now)
		}
		seconds := st.TimeGrid.Step.Seconds()
		series[tally.GeneratedRateSeriesIndex].Values[k] = generated / seconds
		series[tally.AckedRateSeriesIndex].Values[k] = max(0,
			offered-st.unacknowledgedRecords(now)+st.unacknowledgedRecords(before)) / seconds
		for _, x := range st.Effects.UnhealthyPeriods() {
			if x.From <= now && now < x.To {
				series[x.SeriesIndex].Values[k] += float64(x.PartitionCount)
			}
		}
	}
	for g, group := range st.Consumers.Groups() {
		for k := range count {
			lag, age, members := math.NaN(), math.NaN(), math.NaN()
			if k < len(group.Metrics.LagSeries) {
				x := &group.Metrics.LagSeries[k]
				lag, age, members = x.LagRecords, x.OldestRecordAge.Seconds(), float64(x.MemberCount)
			}
			series[len(layout.Names)+g].Values[k] = members
			series[layout.GroupSeriesIndex(g, tally.SeriesLagRecords)].Values[k] = lag
			series[layout.GroupSeriesIndex(g, tally.SeriesLagTime)].Values[k] = age
		}
		st.fillCommittedLagSeries(g, series)
	}
	st.fillDeliveredSeries(series[layout.DeliveredSeriesIndex()].Values)
	st.fillBrokerSeries(intervals, series, loadEnd)
	st.fillServiceSeries(series)
	return series
}

// fillCommittedLagSeries fills in the series for the lag of a group's committed offsets.
func (st *Stage) fillCommittedLagSeries(group int, series []result.Series) {
	metrics := &st.Consumers.Groups()[group].Metrics
	valuesPerPoint := len(metrics.CommittedLags) / max(1, len(metrics.LagSeries))
	add := func(topic, partition, i int) {
		line, has := st.SeriesLayout.CommittedLagSeriesIndex(group, topic, partition)
		for k := 0; has && k < len(series[line].Values); k++ {
			if k < len(metrics.LagSeries) {
				tally.AddToSeries(&series[line], k, rounding.ToInt(max(0, metrics.CommittedLags[k*valuesPerPoint+i])))
			} else {
				series[line].Values[k] = math.NaN()
			}
		}
	}
	g := st.Consumers.Groups()[group]
	if !g.Metrics.TracksLagByPartition {
		for i, topic := range g.Spec.Topics {
			add(topic, 0, i)
		}
		return
	}
	for i := range g.Partitions {
		add(g.Spec.Topics[g.Partitions[i].TopicIndex], g.Partitions[i].PartitionNumber, i)
	}
}

// seriesPointCount returns the number of points in each series, enough to cover the load and the last
// group to finish.
func (st *Stage) seriesPointCount() int {
	loadEnd, _ := st.LoadAndRunEnd()
	count := int(loadEnd.Sub(0)/st.TimeGrid.Step) + 1
	for _, g := range st.Consumers.Groups() {
		count = max(count, len(g.Metrics.LagSeries))
	}
	return min(count, st.TimeGrid.Count)
}

// unacknowledgedRecords returns how many of the records offered so far have not been acknowledged, whether
// they are still pending or lost.
func (st *Stage) unacknowledgedRecords(now sim.Time) float64 {
	sum := 0.0
	for i := range st.Producers.All() {
		sum += st.Producers.All()[i].UnacknowledgedRecords(now)
	}
	return sum
}

// addExtraLoadToSeries adds the extra load of each broker to its traffic series, averaged over each
// step.
func (st *Stage) addExtraLoadToSeries(series []result.Series) {
	for i := range st.Load.Extra() {
		s := &st.Load.Extra()[i]
		for k := range series[0].Values {
			now := sim.Time(st.TimeGrid.Start).Add(time.Duration(k) * st.TimeGrid.Step)
			share := min(now, s.To).Sub(max(now.Add(-st.TimeGrid.Step), s.From)).Seconds() / st.TimeGrid.Step.Seconds()
			if share <= 0 {
				continue
			}
			for n, b := range s.Brokers {
				series[st.SeriesLayout.BrokerSeriesIndex(int(b)-1, tally.SeriesNetworkIn)].Values[k] += share *
					s.TrafficOf(n).NetworkIn
				series[st.SeriesLayout.BrokerSeriesIndex(int(b)-1, tally.SeriesNetworkOut)].Values[k] += share *
					s.TrafficOf(n).NetworkOut
				series[st.SeriesLayout.BrokerSeriesIndex(int(b)-1, tally.SeriesDiskWrite)].Values[k] += share *
					s.TrafficOf(n).DiskWrite
			}
		}
	}
}

// fillBrokerSeries fills in the load of each broker, if the brokers are few enough to have
// individual series.
func (st *Stage) fillBrokerSeries(intervals []load.SteadyInterval, series []result.Series, loadEnd sim.Time) {
	layout := &st.SeriesLayout
	if layout.BrokerCount() == 0 {
		return
	}
	bytes := make([]float64, len(st.Streams))
	for _, w := range intervals {
		for k := range series[0].Values {
			now := sim.Time(st.TimeGrid.Start).Add(time.Duration(k) * st.TimeGrid.Step)
			if now < w.From || now >= w.To && w.To < loadEnd {
				continue
			}
			for i := range st.Streams {
				bytes[i] = st.Streams[i].RateAt(now) * float64(st.Streams[i].MeanRecordBytes)
			}
			for b := range layout.BrokerCount() {
				var t load.Traffic
				t.SetRegular(&w, b, bytes)
				series[layout.BrokerSeriesIndex(b, tally.SeriesLeaderCount)].Values[k] = float64(w.LeaderCountsByBroker[b])
				series[layout.BrokerSeriesIndex(b, tally.SeriesNetworkIn)].Values[k] = t.NetworkIn
				series[layout.BrokerSeriesIndex(b, tally.SeriesNetworkOut)].Values[k] = t.NetworkOut
				series[layout.BrokerSeriesIndex(b, tally.SeriesDiskWrite)].Values[k] = t.DiskWrite
			}
		}
	}
	st.addExtraLoadToSeries(series)
}

// fillDeliveredSeries fills in the rate at which records are processed by the slowest group that
// consumes them. Records of a topic without a group are not counted.
func (st *Stage) fillDeliveredSeries(values []float64) {
	// cumulative records processed by the slowest group, by topic and time series point
	slowest := make([][]float64, len(st.Spec.Topics))
	for _, g := range st.Consumers.Groups() {
		points, topics := g.Metrics.DeliveryProgress.CountsByPointAndTopic, len(g.Spec.Topics)
		for i, t := range g.Spec.Topics {
			if slowest[t] == nil {
				slowest[t] = slices.Repeat([]float64{math.Inf(1)}, len(values))
			}
			for k := range values {
				slowest[t][k] = min(slowest[t][k], points[min(k, len(points)/topics-1)*topics+i])
			}
		}
	}
	for _, counts := range slowest {
		for k := 1; k < len(counts); k++ {
			values[k] += (counts[k] - counts[k-1]) / st.TimeGrid.Step.Seconds()
		}
	}
}
