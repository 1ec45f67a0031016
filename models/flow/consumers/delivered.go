package consumers

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/retry"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// deliveryProgress counts the distinct records that a group has processed, for the
// records.delivered series. All counts are cumulative and per topic of the group. As in the batch
// model, they exclude records forwarded by another group.
type deliveryProgress struct {
	countsByPointAndTopic []float64 // for each time series point, one cumulative record count per topic
	latestCountsByTopic   []float64 // cumulative record counts at the latest time series point
	latestPointAt         sim.Time
	maxRunningMembers     int // maximum number of running consumers since the latest time series point
	expiryPeriods         []expiryPeriod
}

// An expiryPeriod is a period in which some of the produced records never reach the log, because
// they expire in the producer.
type expiryPeriod struct {
	timespan.Span
	expiredFractionByStream []float64 // fraction of the records that expire, for each producer and topic
}

// recordExpired notes that the records sent to a partition during the given period expire in the
// producer and never reach the log.
func (g *group) recordExpired(x *groupPartition, during timespan.Span) {
	p := &g.metrics.deliveryProgress
	i := slices.IndexFunc(p.expiryPeriods, func(e expiryPeriod) bool { return e.Span == during })
	if i < 0 {
		i = len(p.expiryPeriods)
		p.expiryPeriods = append(p.expiryPeriods, expiryPeriod{during, make([]float64, len(g.streams))})
	}
	for k := range g.streams {
		if s := &g.streams[k]; s.groupTopicIndex == x.topicIndex {
			p.expiryPeriods[i].expiredFractionByStream[k] += s.currentFractionOfPartition(x.partitionNumber)
		}
	}
}

// writtenRecords returns how many records of stream k reach the log between two times. It leaves out those that have
// expired in their producers during the outages that the group has seen.
func (g *group) writtenRecords(k int, from, to sim.Time) float64 {
	s := &g.streams[k]
	records := s.unabortedRecordsBetween(from, to)
	for _, e := range g.metrics.deliveryProgress.expiryPeriods {
		if a, b := max(from, e.From), min(to, e.To); a < b {
			records -= float64(e.expiredFractionByStream[k] * s.unabortedRecordsBetween(a, b))
		}
	}
	return records
}

// appendTimeSeriesPoint appends the processed record counts for one point of the time series. The group has
// already been simulated up to now, which may be later than the point, so the counts are
// interpolated.
func (p *deliveryProgress) appendTimeSeriesPoint(g *group, point, now sim.Time) {
	// Without a backlog, count the records at the point itself instead of interpolating.
	if len(g.laggingMembers) == 0 && len(g.blockedPartitions) == 0 {
		now = point
	}
	counts := g.processedByTopic(now)
	if p.latestCountsByTopic == nil {
		p.latestCountsByTopic = make([]float64, len(counts))
	}
	part := 1.0
	if now > p.latestPointAt {
		part = point.Sub(p.latestPointAt).Seconds() / now.Sub(p.latestPointAt).Seconds()
	}
	total := 0.0
	for t := range counts {
		counts[t] = part * max(0, counts[t]-p.latestCountsByTopic[t])
		total += counts[t]
	}
	// A member that loses its partitions completes its current poll at once. Spread those records
	// over the time that the consumers would need to process them.
	scale := 1.0
	work := total *
		(g.processingCost.workSecondsPerRecord/g.processingCost.threadCount +
			g.processingCost.clientOverheadSecondsPerRecord)
	available := float64(min(p.maxRunningMembers, len(g.partitions))) * point.Sub(p.latestPointAt).Seconds()
	if work > available {
		scale = available / work
	}
	for t, n := range counts {
		p.latestCountsByTopic[t] += scale * n
	}
	p.countsByPointAndTopic = append(p.countsByPointAndTopic, p.latestCountsByTopic...)
	p.latestPointAt = point
	p.maxRunningMembers = g.metrics.runningMemberCount
}

// processedByTopic counts the records of each topic that the group has processed by now: all that
// have arrived, except those that are waiting, were skipped or were deleted.
func (g *group) processedByTopic(now sim.Time) []float64 {
	done := make([]float64, len(g.streams))
	for k := range g.streams {
		s := &g.streams[k]
		done[k] = s.unabortedRecordsBetween(0, now) - g.unprocessedCountsByStream[k].Skipped -
			g.unprocessedCountsByStream[k].Deleted
		for _, e := range g.metrics.deliveryProgress.expiryPeriods {
			if e.From < now && e.expiredFractionByStream[k] > 0 {
				done[k] -= e.expiredFractionByStream[k] * s.unabortedRecordsBetween(e.From, min(e.To, now))
			}
		}
	}
	g.subtractBacklog(done, now)
	counts := make([]float64, len(g.spec.Topics))
	for k, n := range done {
		if s := &g.streams[k]; s.ForwardingGroupIndex == setup.NoIndex {
			counts[s.groupTopicIndex] += float64(n * (1 - retry.AbandonedFraction(g.spec, scenario.SkipRecord)))
		}
	}
	return counts
}

// subtractBacklog subtracts the group's backlog from the processed record count of each record
// stream. The backlog is divided among the streams in proportion to their arrivals while it built
// up.
func (g *group) subtractBacklog(processed []float64, now sim.Time) {
	if len(g.laggingMembers) == 0 && len(g.blockedPartitions) == 0 {
		return
	}
	recent := make([]float64, len(processed))
	weights := make([]float64, len(processed))
	for k := range g.streams {
		recent[k] = g.streams[k].unabortedRecordsBetween(max(0, g.now.Add(-g.oldestRecordAge())), now) + backlog.Epsilon
	}
	subtract := func(unprocessed float64, share func(k int) float64) {
		sum := 0.0
		for k := range weights {
			weights[k] = share(k) * recent[k]
			sum += weights[k]
		}
		for k := 0; k < len(processed) && sum > 0; k++ {
			processed[k] -= unprocessed * weights[k] / sum
		}
	}
	for _, i := range g.laggingMembers {
		m := &g.members[i]
		unprocessed := countUnprocessed(m.brokerBacklog.Ranges()) + countUnprocessed(m.fetchBuffer.Ranges()) +
			countUnprocessed(m.currentPollRecords)*(1-m.pollFractionDone(now, g.membership.Members[i].Paused))
		subtract(unprocessed, func(k int) float64 { return m.recordFractionByStream[k] + backlog.Epsilon })
	}
	for _, p := range g.blockedPartitions {
		x := &g.partitions[p]
		subtract(countUnprocessed(x.backlog)+x.neverVisibleRecords+g.arrivedWhileBlocked(p, now), func(k int) float64 {
			if g.streams[k].groupTopicIndex != x.topicIndex {
				return 0
			}
			return g.streams[k].currentFractionOfPartition(x.partitionNumber)
		})
	}
}

// countUnprocessed counts the records in the ranges, excluding redeliveries.
func countUnprocessed(ranges []backlog.Range) (n float64) {
	for i := range ranges {
		if !ranges[i].Redelivered {
			n += ranges[i].Count
		}
	}
	return n
}

// pollFractionDone returns the fraction of the current poll that the member has processed.
func (m *member) pollFractionDone(now sim.Time, paused bool) float64 {
	if paused {
		now = m.pausedAt
	}
	if m.pollEnd <= m.pollStart {
		return 1
	}
	return min(1, max(0, now.Sub(m.pollStart).Seconds()/m.pollEnd.Sub(m.pollStart).Seconds()))
}
