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

// targetPointsPerSeries is the approximate number of time series points during a scenario's load.
const targetPointsPerSeries = 120

// A timeSeriesGrid is the time grid shared by all time series of a scenario. It extends from the
// start of the load to the end of the longest possible drain period, in which clients finish their
// remaining records. A series ends when its run does.
type timeSeriesGrid struct {
	step      time.Duration
	maxPoints int // maximum number of points in a series; a run that ends early has fewer
}

func newSeriesGrid(spec *scenario.Spec) timeSeriesGrid {
	// Round the step up to a multiple of the sampling interval.
	step := max((spec.Duration/targetPointsPerSeries + metricSampleInterval - 1).Truncate(metricSampleInterval),
		metricSampleInterval)
	return timeSeriesGrid{step: step, maxPoints: result.MaxSeriesLength(spec, step)}
}

// timeSeries holds the time series of one simulation run. Each data point describes the time step
// that ends at it: rates are averaged over the step, and other values are sampled at its end.
type timeSeries struct {
	grid           *timeSeriesGrid
	layout         tally.TimeSeriesLayout
	pointCount     int // number of points sampled so far
	series         []result.Series
	previousTotals recordAndRequestTotals // cumulative record and request counts at the previous data point
	// cumulative bytes at the previous data point, for each broker that has time series
	previousTraffic []brokerTraffic
	// index of each partition's committed-lag time series, or -1, by consumer group and groupPartitionID
	committedLagSeriesIndexes [][]int32

	lastSampleAt            sim.Time // time of the previous data point
	deliveredSinceLastPoint int64    // records processed since the previous data point
}

// recordAndRequestTotals holds cumulative counts of records and service requests.
type recordAndRequestTotals struct{ generatedRecords, ackedRecords, serviceRequests, answeredRequests, wrongResults int64 }

// brokerTraffic holds the cumulative bytes that a broker has received, sent and written.
type brokerTraffic struct{ bytesIn, bytesOut, bytesWritten int64 }

func newTimeSeries(grid *timeSeriesGrid, w *world) timeSeries {
	s := timeSeries{grid: grid, layout: tally.NewTimeSeriesLayout(w.topology.originalSpec)}
	for _, name := range s.layout.Names {
		s.series = append(s.series, result.Series{
			Name: name, Values: make([]float64, 0, min(grid.maxPoints, 2*targetPointsPerSeries)),
		})
	}
	s.previousTraffic = make([]brokerTraffic, s.layout.BrokerCount())
	for g := range w.topology.groups {
		read := w.topology.groups[g].partitions[:w.topology.groups[g].nonRetryPartitionCount]
		lines := make([]int32, len(read))
		for groupPartition := range read {
			p := &w.topology.partitions[read[groupPartition].partition]
			lines[groupPartition] = -1
			topic := w.topology.declaredTopic(g, p.topicIndex)
			number := p.numberInTopic % w.topology.topics[topic].partitionCount
			if line, has := s.layout.CommittedLagSeriesIndex(w.topology.groups[g].scenarioIndex, topic, number); has {
				lines[groupPartition] = int32(line)
			}
		}
		s.committedLagSeriesIndexes = append(s.committedLagSeriesIndexes, lines)
	}
	return s
}

// countDeliveredRecords counts records that were processed at the given times. Records are counted only when their
// poll ends, so a time may fall into a data point that has already been sampled.
func (s *timeSeries) countDeliveredRecords(times evenTimes) {
	sampled := times.countBefore(s.lastSampleAt + 1)
	s.deliveredSinceLastPoint += int64(times.count - sampled)
	if sampled == 0 {
		return
	}
	pointOf := func(at sim.Time) int { return int(max(0, (timeSinceScenarioStart(at)+s.grid.step-1)/s.grid.step)) }
	for point, n := range times.head(sampled).countByBin(pointOf) {
		s.series[s.layout.DeliveredSeriesIndex()].Values[point] += float64(n) / s.grid.step.Seconds()
	}
}

// sampleCommittedLag adds the lag of a consumer group's committed offsets to the current data point
// of the time series.
func (w *world) sampleCommittedLag(group int) {
	s := &w.cluster.metrics.timeSeries
	for groupPartition, line := range s.committedLagSeriesIndexes[group] {
		if line >= 0 {
			tally.AddToSeries(&s.series[line], s.pointCount, w.cluster.committedLag(group, groupPartition))
		}
	}
}

// sampleTimeSeries appends the next point to all time series if it is due.
func (w *world) sampleTimeSeries(now sim.Time) {
	s := &w.cluster.metrics.timeSeries
	if s.pointCount >= s.grid.maxPoints ||
		now < sim.Time(prologueDuration).Add(time.Duration(s.pointCount)*s.grid.step) {
		return
	}
	for i := range s.series {
		s.series[i].Values = append(s.series[i].Values, math.NaN())
	}
	w.sampleThroughputRates()
	w.samplePartitionHealth()
	for g := range w.topology.originalSpec.Groups {
		lag, age := w.cluster.currentLag(now, w.cluster.presentGroup(g))
		s.series[s.layout.GroupSeriesIndex(g, tally.SeriesLagRecords)].Values[s.pointCount] = float64(lag)
		s.series[s.layout.GroupSeriesIndex(g, tally.SeriesLagTime)].Values[s.pointCount] = age.Seconds()
		w.sampleCommittedLag(w.cluster.presentGroup(g))
		if i, found := s.layout.GroupSizeSeriesIndex(g); found {
			s.series[i].Values[s.pointCount] = float64(w.cluster.runningMemberCount(w.cluster.presentGroup(g)))
		}
	}
	for i := range w.topology.spec.Services {
		s.series[s.layout.ServiceBusySeriesIndex(i)].Values[s.pointCount] = w.clients.services.BusyThreadFraction(i)
	}
	s.lastSampleAt = sim.Time(prologueDuration).Add(time.Duration(s.pointCount) * s.grid.step)
	s.pointCount++
}

// sampleThroughputRates records the record, request and byte rates since the previous data point. The first
// point has no byte rates, because it follows the setup period before the load rather than a
// regular time step.
func (w *world) sampleThroughputRates() {
	s := &w.cluster.metrics.timeSeries
	seconds := s.grid.step.Seconds()
	rate := func(line int, before, now int64) {
		s.series[line].Values[s.pointCount] = float64(now-before) / seconds
	}
	n := w.currentRecordAndRequestTotals()
	rate(tally.GeneratedRateSeriesIndex, s.previousTotals.generatedRecords, n.generatedRecords)
	rate(tally.AckedRateSeriesIndex, s.previousTotals.ackedRecords, n.ackedRecords)
	rate(s.layout.DeliveredSeriesIndex(), 0, s.deliveredSinceLastPoint)
	if w.clients.services != nil {
		rate(s.layout.RequestRateSeriesIndex(), s.previousTotals.serviceRequests, n.serviceRequests)
		rate(s.layout.RequestRateSeriesIndex()+1, s.previousTotals.answeredRequests, n.answeredRequests)
	}
	if i, found := s.layout.WrongResultsSeriesIndex(); found {
		rate(i, s.previousTotals.wrongResults, n.wrongResults)
	}
	s.previousTotals = n
	s.deliveredSinceLastPoint = 0
	for b := range s.previousTraffic {
		br := &w.net.brokers[b]
		if s.pointCount > 0 {
			rate(s.layout.BrokerSeriesIndex(b, tally.SeriesNetworkIn), s.previousTraffic[b].bytesIn, br.bytesIn)
			rate(s.layout.BrokerSeriesIndex(b, tally.SeriesNetworkOut), s.previousTraffic[b].bytesOut, br.bytesOut)
			// Clamp the disk write rate at zero, because a machine loss discards unsynced bytes and
			// lowers the total.
			rate(s.layout.BrokerSeriesIndex(b, tally.SeriesDiskWrite),
				min(s.previousTraffic[b].bytesWritten, br.appendedBytes), br.appendedBytes)
		}
		s.previousTraffic[b] = brokerTraffic{br.bytesIn, br.bytesOut, br.appendedBytes}
	}
}

// samplePartitionHealth counts leaderless, under-replicated and under-min-ISR partitions, and each
// broker's leaderships. A partition counts as leaderless if its registered leader's process is not
// running.
func (w *world) samplePartitionHealth() {
	s := &w.cluster.metrics.timeSeries
	at := s.pointCount
	leaderless := 0
	underMin := 0
	for b := range s.previousTraffic {
		s.series[s.layout.BrokerSeriesIndex(b, tally.SeriesLeaderCount)].Values[at] = 0
	}
	for t := range w.topology.topics {
		topic := &w.topology.topics[t]
		for p := topic.firstPartition; p < topic.firstPartition+kafka.PartitionID(w.createdPartitionCountByTopic[t]) &&
			!topic.internal; p++ {
			v := &w.cluster.metrics.partitions[p]
			if v.UnderMinISR {
				underMin++
			}
			if v.Leaderless {
				leaderless++
				continue
			}
			b := int(w.cluster.replicaAssignments[p][w.cluster.controlPlane.committedPartitionStates[p].Leader]) - 1
			if b < len(s.previousTraffic) {
				s.series[s.layout.BrokerSeriesIndex(b, tally.SeriesLeaderCount)].Values[at]++
			}
		}
	}
	s.series[tally.LeaderlessSeriesIndex].Values[at] = float64(leaderless)
	s.series[tally.UnderReplicatedSeriesIndex].Values[at] = float64(w.countUnderReplicated())
	s.series[s.layout.UnderMinISRSeriesIndex()].Values[at] = float64(underMin)
}

// currentRecordAndRequestTotals returns the numbers of records generated and acknowledged, and of service requests
// made and answered, so far.
func (w *world) currentRecordAndRequestTotals() recordAndRequestTotals {
	n := recordAndRequestTotals{
		ackedRecords:     w.cluster.metrics.ackedRecords,
		generatedRecords: w.clients.countUnreportedRecords(w.engine.Now()),
	}
	for i := range w.topology.scenarioProducerCount {
		n.generatedRecords += w.cluster.metrics.producers[i].generated
	}
	if w.clients.services != nil {
		n.serviceRequests, n.answeredRequests, n.wrongResults = w.clients.services.RequestTotals()
	}
	return n
}
