package flow

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim"
)

// timeSeries returns all time series of the run, on the scenario's shared time grid.
func (sm *simulation) timeSeries(intervals []steadyInterval) []result.Series {
	layout := &sm.seriesLayout
	names := slices.Clip(layout.Names) // Clip the shared slice, because a member count series is appended for each group.
	for g := range sm.spec.Groups {
		names = append(names, metricname.ConsumersMembers+metricname.OfGroup(sm.spec.Groups[g].Name))
	}
	series, count := make([]result.Series, len(names)), sm.seriesPointCount()
	for i, name := range names {
		series[i] = result.Series{Name: name, Values: make([]float64, count)}
	}
	loadEnd, _ := sm.loadAndRunEnd()
	for k := range count {
		now := sim.Time(sm.timeGrid.Start).Add(time.Duration(k) * sm.timeGrid.Step)
		before := max(now.Add(-sm.timeGrid.Step), 0)
		generated, offered := 0.0, 0.0
		for i := range sm.producers {
			generated, offered = generated+sm.producers[i].generatedRecords(before, now), offered+sm.producers[i].offeredRecords(before, now)
		}
		seconds := sm.timeGrid.Step.Seconds()
		series[tally.GeneratedRateSeriesIndex].Values[k] = generated / seconds
		series[tally.AckedRateSeriesIndex].Values[k] = max(0, offered-sm.unacknowledgedRecords(now)+sm.unacknowledgedRecords(before)) / seconds
		for _, x := range sm.unhealthyPeriods {
			if x.from <= now && now < x.to {
				series[x.seriesIndex].Values[k] += float64(x.partitionCount)
			}
		}
	}
	for g, group := range sm.groups {
		for k := range count {
			lag, age, members := math.NaN(), math.NaN(), math.NaN()
			if k < len(group.metrics.lagSeries) {
				x := &group.metrics.lagSeries[k]
				lag, age, members = x.lagRecords, x.oldestRecordAge.Seconds(), float64(x.memberCount)
			}
			series[len(layout.Names)+g].Values[k] = members
			series[layout.GroupSeriesIndex(g, tally.SeriesLagRecords)].Values[k] = lag
			series[layout.GroupSeriesIndex(g, tally.SeriesLagTime)].Values[k] = age
		}
		sm.fillCommittedLagSeries(g, series)
	}
	sm.fillDeliveredSeries(series[layout.DeliveredSeriesIndex()].Values)
	sm.fillBrokerSeries(intervals, series, loadEnd)
	sm.fillServiceSeries(series)
	return series
}

// fillCommittedLagSeries fills in the series for the lag of a group's committed offsets.
func (sm *simulation) fillCommittedLagSeries(group int, series []result.Series) {
	metrics := &sm.groups[group].metrics
	valuesPerPoint := len(metrics.committedLags) / max(1, len(metrics.lagSeries))
	add := func(topic, partition, i int) {
		line, has := sm.seriesLayout.CommittedLagSeriesIndex(group, topic, partition)
		for k := 0; has && k < len(series[line].Values); k++ {
			if k < len(metrics.lagSeries) {
				tally.AddToSeries(&series[line], k, roundToInt(max(0, metrics.committedLags[k*valuesPerPoint+i])))
			} else {
				series[line].Values[k] = math.NaN()
			}
		}
	}
	g := sm.groups[group]
	if !g.metrics.tracksLagByPartition {
		for i, topic := range g.spec.Topics {
			add(topic, 0, i)
		}
		return
	}
	for i := range g.partitions {
		add(g.spec.Topics[g.partitions[i].topicIndex], g.partitions[i].partitionNumber, i)
	}
}

// seriesPointCount returns the number of points in each series, enough to cover the load and the last
// group to finish.
func (sm *simulation) seriesPointCount() int {
	loadEnd, _ := sm.loadAndRunEnd()
	count := int(loadEnd.Sub(0)/sm.timeGrid.Step) + 1
	for _, g := range sm.groups {
		count = max(count, len(g.metrics.lagSeries))
	}
	return min(count, sm.timeGrid.Count)
}

// unacknowledgedRecords returns how many of the records offered so far have not been acknowledged, whether
// they are still pending or lost.
func (sm *simulation) unacknowledgedRecords(now sim.Time) float64 {
	sum := 0.0
	for i := range sm.producers {
		sum += sm.producers[i].unacknowledgedRecords(now)
	}
	return sum
}

func (ps *producerState) unacknowledgedRecords(now sim.Time) float64 {
	sum := ps.crashEffects.stalledRecordsLostBy(now) + ps.rejectedRecords(now)
	for _, c := range ps.limitedClients {
		sum += c.backlog.OfferedRate.Integral(now) - c.rateCurve.Integral(now)
	}
	for _, h := range ps.dropPeriods {
		if h.From < now {
			sum += ps.offeredRecords(h.From, min(h.To, now))
		}
	}
	drops := timespan.Union(ps.dropPeriods)
	for _, x := range ps.writeStalls {
		if now >= x.To {
			sum += ps.expiredRecords(&x, drops)
			continue
		}
		for _, admitted := range timespan.Subtract([]timespan.Span{{From: x.From, To: min(now, x.stallsNewRecordsUntil)}}, drops) {
			sum += float64(x.recordFraction * ps.offeredRecords(admitted.From, admitted.To))
		}
	}
	return sum
}

// An unhealthyPartitionPeriod is a period in which a number of partitions are leaderless,
// under-replicated or below min.insync.replicas. seriesIndex selects the time series that counts
// them.
type unhealthyPartitionPeriod struct {
	seriesIndex    int
	from, to       sim.Time
	partitionCount int
}

// addExtraLoadToSeries adds the extra load of each broker to its traffic series, averaged over each
// step.
func (sm *simulation) addExtraLoadToSeries(series []result.Series) {
	for i := range sm.extraLoads {
		s := &sm.extraLoads[i]
		for k := range series[0].Values {
			now := sim.Time(sm.timeGrid.Start).Add(time.Duration(k) * sm.timeGrid.Step)
			share := min(now, s.To).Sub(max(now.Add(-sm.timeGrid.Step), s.From)).Seconds() / sm.timeGrid.Step.Seconds()
			if share <= 0 {
				continue
			}
			for n, b := range s.brokers {
				series[sm.seriesLayout.BrokerSeriesIndex(int(b)-1, tally.SeriesNetworkIn)].Values[k] += share * s.trafficOf(n).networkIn
				series[sm.seriesLayout.BrokerSeriesIndex(int(b)-1, tally.SeriesNetworkOut)].Values[k] += share * s.trafficOf(n).networkOut
				series[sm.seriesLayout.BrokerSeriesIndex(int(b)-1, tally.SeriesDiskWrite)].Values[k] += share * s.trafficOf(n).diskWrite
			}
		}
	}
}

// fillBrokerSeries fills in the load of each broker, if the brokers are few enough to have
// individual series.
func (sm *simulation) fillBrokerSeries(intervals []steadyInterval, series []result.Series, loadEnd sim.Time) {
	layout := &sm.seriesLayout
	if layout.BrokerCount() == 0 {
		return
	}
	bytes := make([]float64, len(sm.streams))
	for _, w := range intervals {
		for k := range series[0].Values {
			now := sim.Time(sm.timeGrid.Start).Add(time.Duration(k) * sm.timeGrid.Step)
			if now < w.from || now >= w.to && w.to < loadEnd {
				continue
			}
			for i := range sm.streams {
				bytes[i] = sm.streams[i].RateAt(now) * float64(sm.streams[i].MeanRecordBytes)
			}
			for b := range layout.BrokerCount() {
				var t traffic
				t.setRegular(&w, b, bytes)
				series[layout.BrokerSeriesIndex(b, tally.SeriesLeaderCount)].Values[k] = float64(w.leaderCountsByBroker[b])
				series[layout.BrokerSeriesIndex(b, tally.SeriesNetworkIn)].Values[k] = t.networkIn
				series[layout.BrokerSeriesIndex(b, tally.SeriesNetworkOut)].Values[k] = t.networkOut
				series[layout.BrokerSeriesIndex(b, tally.SeriesDiskWrite)].Values[k] = t.diskWrite
			}
		}
	}
	sm.addExtraLoadToSeries(series)
}
