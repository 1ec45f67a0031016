package flow

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim"
)

// timeSeries returns the time series of the replication on the plan's grid.
func (d *simulation) timeSeries(intervals []steadyInterval) []result.Series {
	at := &d.seriesLayout
	names := slices.Clip(at.Names) // the flow model appends a member count series for each group
	for g := range d.spec.Groups {
		names = append(names, "consumers.members"+tally.Label("group", d.spec.Groups[g].Name))
	}
	series, count := make([]result.Series, len(names)), d.pointCount()
	for i, name := range names {
		series[i] = result.Series{Name: name, Values: make([]float64, count)}
	}
	loadEnd, _ := d.endTimes()
	for k := range count {
		now := sim.Time(d.grid.Start).Add(time.Duration(k) * d.grid.Step)
		before := max(now.Add(-d.grid.Step), 0)
		generated, offered := 0.0, 0.0
		for i := range d.producers {
			generated, offered = generated+d.producers[i].generated(before, now), offered+d.producers[i].offered(before, now)
		}
		seconds := d.grid.Step.Seconds()
		series[tally.SeriesGenerated].Values[k] = generated / seconds
		series[tally.SeriesAcked].Values[k] = max(0, offered-d.unacknowledged(now)+d.unacknowledged(before)) / seconds
		for _, x := range d.unhealthy {
			if x.from <= now && now < x.to {
				series[x.seriesIndex].Values[k] += float64(x.partitions)
			}
		}
	}
	for g, group := range d.groups {
		for k := range count {
			lag, age, members := math.NaN(), math.NaN(), math.NaN()
			if k < len(group.metrics.points) {
				x := &group.metrics.points[k]
				lag, age, members = x.lag, x.age.Seconds(), float64(x.members)
			}
			series[len(at.Names)+g].Values[k] = members
			series[at.GroupIndex(g, tally.SeriesLagRecords)].Values[k] = lag
			series[at.GroupIndex(g, tally.SeriesLagTime)].Values[k] = age
		}
		d.fillCommittedLagSeries(g, series)
	}
	d.fillDeliveredSeries(series[at.DeliveredIndex()].Values)
	d.fillBrokerSeries(intervals, series, loadEnd)
	d.fillServiceSeries(series)
	return series
}

// fillCommittedLagSeries fills in the series for the lag of a group's committed offsets.
func (d *simulation) fillCommittedLagSeries(group int, series []result.Series) {
	metrics := &d.groups[group].metrics
	each := len(metrics.committedLags) / max(1, len(metrics.points))
	add := func(topic, partition, i int) {
		line, has := d.seriesLayout.CommittedLagIndex(group, topic, partition)
		for k := 0; has && k < len(series[line].Values); k++ {
			if k < len(metrics.points) {
				tally.AddToSeries(&series[line], k, roundToInt(max(0, metrics.committedLags[k*each+i])))
			} else {
				series[line].Values[k] = math.NaN()
			}
		}
	}
	g := d.groups[group]
	if !g.metrics.lagByPartition {
		for i, topic := range g.spec.Topics {
			add(topic, 0, i)
		}
		return
	}
	for i := range g.partitions {
		add(g.spec.Topics[g.partitions[i].topic], g.partitions[i].number, i)
	}
}

// pointCount returns the number of points in each series, enough to cover the load and the last
// group to finish.
func (d *simulation) pointCount() int {
	loadEnd, _ := d.endTimes()
	count := int(loadEnd.Sub(0)/d.grid.Step) + 1
	for _, g := range d.groups {
		count = max(count, len(g.metrics.points))
	}
	return min(count, d.grid.Count)
}

// unacknowledged returns how many of the records offered so far have not been acknowledged, whether
// they are still pending or lost.
func (d *simulation) unacknowledged(now sim.Time) float64 {
	sum := 0.0
	for i := range d.producers {
		sum += d.producers[i].unacknowledged(now)
	}
	return sum
}

func (w *producerState) unacknowledged(now sim.Time) float64 {
	sum := 0.0
	for _, h := range w.dropSpans {
		if h.from < now {
			sum += w.offered(h.from, min(h.to, now))
		}
	}
	for _, x := range w.stalls {
		at := slices.IndexFunc(w.dropSpans, func(h span) bool { return h.from < x.to && x.from < h.to })
		full := span{}
		if at >= 0 {
			full = w.dropSpans[at]
		}
		if now >= x.to {
			sum += w.expiredRecords(&x, full)
			continue
		}
		if until := min(now, x.arrivalsEnd); x.from < until {
			n := w.offered(x.from, until)
			if from, to := max(full.from, x.from), min(full.to, until); from < to {
				n -= w.offered(from, to)
			}
			sum += x.share * n
		}
	}
	return sum
}

// unhealthyPartitions is a number of partitions that count toward a health series, such as
// leaderless partitions, for a period.
type unhealthyPartitions struct {
	seriesIndex int
	from, to    sim.Time
	partitions  int
}

// addExtraLoadToSeries adds the extra load of each broker to its traffic series, averaged over each
// step.
func (d *simulation) addExtraLoadToSeries(series []result.Series) {
	for i := range d.extraLoads {
		s := &d.extraLoads[i]
		for k := range series[0].Values {
			now := sim.Time(d.grid.Start).Add(time.Duration(k) * d.grid.Step)
			share := min(now, s.to).Sub(max(now.Add(-d.grid.Step), s.from)).Seconds() / d.grid.Step.Seconds()
			if share <= 0 {
				continue
			}
			for n, b := range s.brokers {
				series[d.seriesLayout.BrokerIndex(int(b)-1, tally.SeriesNetworkIn)].Values[k] += share * s.trafficOf(n).in
				series[d.seriesLayout.BrokerIndex(int(b)-1, tally.SeriesNetworkOut)].Values[k] += share * s.trafficOf(n).out
				series[d.seriesLayout.BrokerIndex(int(b)-1, tally.SeriesDiskWrite)].Values[k] += share * s.trafficOf(n).written
			}
		}
	}
}

// fillBrokerSeries fills in the load of each broker, if the brokers are few enough to have
// individual series.
func (d *simulation) fillBrokerSeries(intervals []steadyInterval, series []result.Series, loadEnd sim.Time) {
	at := &d.seriesLayout
	if at.BrokerCount() == 0 {
		return
	}
	bytes := make([]float64, len(d.streams))
	for _, w := range intervals {
		for k := range series[0].Values {
			now := sim.Time(d.grid.Start).Add(time.Duration(k) * d.grid.Step)
			if now < w.from || now >= w.to && w.to < loadEnd {
				continue
			}
			for i := range d.streams {
				bytes[i] = d.streams[i].rate(now) * float64(d.streams[i].recordBytes)
			}
			for b := range at.BrokerCount() {
				t := w.brokerTraffic(b, bytes)
				series[at.BrokerIndex(b, tally.SeriesLeaders)].Values[k] = float64(w.leaderCounts[b])
				series[at.BrokerIndex(b, tally.SeriesNetworkIn)].Values[k] = t.in
				series[at.BrokerIndex(b, tally.SeriesNetworkOut)].Values[k] = t.out
				series[at.BrokerIndex(b, tally.SeriesDiskWrite)].Values[k] = t.written
			}
		}
	}
	d.addExtraLoadToSeries(series)
}
