package batch

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// seriesPoints is the approximate number of time series points during a scenario's load.
const seriesPoints = 120

// A seriesGrid is the time grid shared by all time series of a scenario, from the start of the load
// to the end of the longest possible drain. A series ends when its run does.
type seriesGrid struct {
	step      time.Duration
	maxPoints int // a run that ends early has fewer points
}

func newSeriesGrid(spec *scenario.Spec) seriesGrid {
	// Round the step up to a multiple of the sampling interval.
	step := max((spec.Duration/seriesPoints + sampleInterval - 1).Truncate(sampleInterval), sampleInterval)
	return seriesGrid{step: step, maxPoints: result.MaxGridCount(spec, step)}
}

// timeSeries holds the time series of one replication. Each point describes the step that ends at
// it: rates are averaged over the step, and other values are sampled at its end.
type timeSeries struct {
	grid              *seriesGrid
	layout            tally.SeriesLayout
	pointCount        int // number of points sampled so far
	lines             []result.Series
	previousTotals    recordTotals    // totals at the last point
	previousTraffic   []brokerTraffic // totals at the last point, for each broker that has series
	committedLagLines [][]int32       // index of the committed lag series by group and flat partition, or -1

	lastSampleAt sim.Time // time of the last point
	delivered    int64    // records processed since the last point
}

// recordTotals holds cumulative counts of records and service requests.
type recordTotals struct{ generated, acked, requests, answered int64 }

// brokerTraffic holds the cumulative bytes that a broker has received, sent and written.
type brokerTraffic struct{ in, out, written int64 }

func newSeries(grid *seriesGrid, w *world) timeSeries {
	s := timeSeries{grid: grid, layout: tally.NewSeriesLayout(w.topology.originalSpec)}
	for _, name := range s.layout.Names {
		s.lines = append(s.lines, result.Series{Name: name, Values: make([]float64, 0, min(grid.maxPoints, 2*seriesPoints))})
	}
	s.previousTraffic = make([]brokerTraffic, s.layout.BrokerCount())
	for g := range w.topology.groups {
		read := w.topology.groups[g].partitions[:w.topology.groups[g].sourcePartitions]
		lines := make([]int32, len(read))
		for flat := range read {
			p := &w.topology.partitions[read[flat].partition]
			lines[flat] = -1
			if line, has := s.layout.CommittedLagIndex(g, p.topic, p.number); has {
				lines[flat] = int32(line)
			}
		}
		s.committedLagLines = append(s.committedLagLines, lines)
	}
	return s
}

// countDelivered counts a record that was processed at time at. Records are reported when their
// poll ends, so that time may belong to a point that has already been sampled.
func (s *timeSeries) countDelivered(at sim.Time) {
	if at > s.lastSampleAt {
		s.delivered++
		return
	}
	point := max(0, (at.Sub(sim.Time(prologueDuration))+s.grid.step-1)/s.grid.step)
	s.lines[s.layout.DeliveredIndex()].Values[point] += 1 / s.grid.step.Seconds()
}

// sampleCommittedLag adds the lag of a group's committed offsets to the current point.
func (w *world) sampleCommittedLag(group int) {
	s := &w.cluster.metrics.series
	for flat, line := range s.committedLagLines[group] {
		if line >= 0 {
			tally.AddToSeries(&s.lines[line], s.pointCount, w.cluster.committedLag(group, flat))
		}
	}
}

// sampleSeries appends the next point to all time series if it is due.
func (w *world) sampleSeries(now sim.Time) {
	s := &w.cluster.metrics.series
	if s.pointCount >= s.grid.maxPoints || now < sim.Time(prologueDuration).Add(time.Duration(s.pointCount)*s.grid.step) {
		return
	}
	for i := range s.lines {
		s.lines[i].Values = append(s.lines[i].Values, math.NaN())
	}
	w.sampleRates()
	w.samplePartitions()
	for g := range w.cluster.consumers.groups {
		lag, age := w.cluster.currentLag(now, g)
		s.lines[s.layout.GroupIndex(g, tally.SeriesLagRecords)].Values[s.pointCount] = float64(lag)
		s.lines[s.layout.GroupIndex(g, tally.SeriesLagTime)].Values[s.pointCount] = age.Seconds()
		w.sampleCommittedLag(g)
	}
	for i := range w.topology.spec.Services {
		s.lines[s.layout.ServiceIndex(i)].Values[s.pointCount] = w.clients.services.BusyFraction(i)
	}
	s.lastSampleAt = sim.Time(prologueDuration).Add(time.Duration(s.pointCount) * s.grid.step)
	s.pointCount++
}

// sampleRates records the record, request and byte rates since the last point. The first point has
// no byte rates, because it follows the prologue rather than a regular step.
func (w *world) sampleRates() {
	s := &w.cluster.metrics.series
	seconds := s.grid.step.Seconds()
	rate := func(line int, before, now int64) {
		s.lines[line].Values[s.pointCount] = float64(now-before) / seconds
	}
	n := w.currentTotals()
	rate(tally.SeriesGenerated, s.previousTotals.generated, n.generated)
	rate(tally.SeriesAcked, s.previousTotals.acked, n.acked)
	rate(s.layout.DeliveredIndex(), 0, s.delivered)
	if w.clients.services != nil {
		rate(s.layout.RequestsIndex(), s.previousTotals.requests, n.requests)
		rate(s.layout.RequestsIndex()+1, s.previousTotals.answered, n.answered)
	}
	s.previousTotals, s.delivered = n, 0
	for b := range s.previousTraffic {
		br := &w.net.brokers[b]
		if s.pointCount > 0 {
			rate(s.layout.BrokerIndex(b, tally.SeriesNetworkIn), s.previousTraffic[b].in, br.bytesIn)
			rate(s.layout.BrokerIndex(b, tally.SeriesNetworkOut), s.previousTraffic[b].out, br.bytesOut)
			// A machine loss discards unsynced bytes, so the total can decrease.
			rate(s.layout.BrokerIndex(b, tally.SeriesDiskWrite), min(s.previousTraffic[b].written, br.appendedBytes), br.appendedBytes)
		}
		s.previousTraffic[b] = brokerTraffic{br.bytesIn, br.bytesOut, br.appendedBytes}
	}
}

// samplePartitions counts leaderless, under-replicated and under-min-ISR partitions, and each
// broker's leaderships. A partition counts as leaderless if its registered leader's process is not
// running.
func (w *world) samplePartitions() {
	s := &w.cluster.metrics.series
	at := s.pointCount
	leaderless, under, underMin := 0, 0, 0
	for b := range s.previousTraffic {
		s.lines[s.layout.BrokerIndex(b, tally.SeriesLeaders)].Values[at] = 0
	}
	for t := range w.topology.topics {
		topic := &w.topology.topics[t]
		for p := topic.firstPartition; p < topic.firstPartition+kafka.PartitionID(w.visiblePartitions[t]) && !topic.internal; p++ {
			v := &w.cluster.metrics.partitions[p]
			if v.UnderReplicated {
				under++
			}
			if v.UnderMinISR {
				underMin++
			}
			if v.Leaderless {
				leaderless++
				continue
			}
			if b := int(w.cluster.assignments[p][w.cluster.controlPlane.image[p].Leader]) - 1; b < len(s.previousTraffic) {
				s.lines[s.layout.BrokerIndex(b, tally.SeriesLeaders)].Values[at]++
			}
		}
	}
	s.lines[tally.SeriesLeaderless].Values[at] = float64(leaderless)
	s.lines[tally.SeriesUnderReplicated].Values[at] = float64(under)
	s.lines[s.layout.UnderMinISRIndex()].Values[at] = float64(underMin)
}

// currentTotals returns the numbers of records generated and acknowledged, and of service requests
// made and answered, so far.
func (w *world) currentTotals() recordTotals {
	n := recordTotals{acked: w.cluster.metrics.ackedRecords}
	for i := range w.topology.scenarioProducers {
		n.generated += w.cluster.metrics.producers[i].generated
	}
	if w.clients.services != nil {
		n.requests, n.answered = w.clients.services.RequestTotals()
	}
	return n
}
