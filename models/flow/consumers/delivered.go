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

// DeliveryProgress counts the distinct records that a group has processed, for the
// records.delivered series. All counts are cumulative and per topic of the group. As in the batch
// model, they exclude records forwarded by another group.
type DeliveryProgress struct {
	CountsByPointAndTopic []float64 // for each time series point, one cumulative record count per topic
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
func (g *Group) recordExpired(x *GroupPartition, during timespan.Span) {
	p := &g.Metrics.DeliveryProgress
	i := slices.IndexFunc(p.expiryPeriods, func(e expiryPeriod) bool { return e.Span == during })
	if i < 0 {
		i, p.expiryPeriods = len(p.expiryPeriods), append(p.expiryPeriods, expiryPeriod{during, make([]float64, len(g.Streams))})
	}
	for k := range g.Streams {
		if s := &g.Streams[k]; s.GroupTopicIndex == x.TopicIndex {
			p.expiryPeriods[i].expiredFractionByStream[k] += s.CurrentFractionOfPartition(x.PartitionNumber)
		}
	}
}

// appendTimeSeriesPoint appends the processed record counts for one point of the time series. The group has
// already been simulated up to now, which may be later than the point, so the counts are
// interpolated.
func (p *DeliveryProgress) appendTimeSeriesPoint(g *Group, point, now sim.Time) {
	// Without a backlog, count the records at the point itself instead of interpolating.
	if len(g.LaggingMembers) == 0 && len(g.BlockedPartitions) == 0 {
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
		(g.processingCost.workSecondsPerRecord/g.processingCost.threadCount + g.processingCost.clientOverheadSecondsPerRecord)
	if available := float64(min(p.maxRunningMembers, len(g.Partitions))) * point.Sub(p.latestPointAt).Seconds(); work > available {
		scale = available / work
	}
	for t, n := range counts {
		p.latestCountsByTopic[t] += scale * n
	}
	p.CountsByPointAndTopic = append(p.CountsByPointAndTopic, p.latestCountsByTopic...)
	p.latestPointAt, p.maxRunningMembers = point, g.Metrics.runningMemberCount
}

// processedByTopic counts the records of each topic that the group has processed by now: all that
// have arrived, except those that are waiting, were skipped or were deleted.
func (g *Group) processedByTopic(now sim.Time) []float64 {
	done := make([]float64, len(g.Streams))
	for k := range g.Streams {
		s := &g.Streams[k]
		done[k] = s.UnabortedRecordsBetween(0, now) - g.UnprocessedCountsByStream[k].Skipped -
			g.UnprocessedCountsByStream[k].Deleted
		for _, e := range g.Metrics.DeliveryProgress.expiryPeriods {
			if e.From < now && e.expiredFractionByStream[k] > 0 {
				done[k] -= e.expiredFractionByStream[k] * s.UnabortedRecordsBetween(e.From, min(e.To, now))
			}
		}
	}
	g.subtractBacklog(done, now)
	counts := make([]float64, len(g.Spec.Topics))
	for k, n := range done {
		if s := &g.Streams[k]; s.ForwardingGroupIndex == setup.NoIndex {
			counts[s.GroupTopicIndex] += float64(n * (1 - retry.AbandonedFraction(g.Spec, scenario.SkipRecord)))
		}
	}
	return counts
}

// subtractBacklog subtracts the group's backlog from the processed record count of each record
// stream. The backlog is divided among the streams in proportion to their arrivals while it built
// up.
func (g *Group) subtractBacklog(processed []float64, now sim.Time) {
	if len(g.LaggingMembers) == 0 && len(g.BlockedPartitions) == 0 {
		return
	}
	recent, weights := make([]float64, len(processed)), make([]float64, len(processed))
	for k := range g.Streams {
		recent[k] = g.Streams[k].UnabortedRecordsBetween(max(0, g.Now.Add(-g.oldestRecordAge())), now) + backlog.Epsilon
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
	for _, i := range g.LaggingMembers {
		m := &g.Members[i]
		unprocessed := countUnprocessed(m.brokerBacklog.Ranges()) + countUnprocessed(m.fetchBuffer.Ranges()) +
			countUnprocessed(m.currentPollRecords)*(1-m.pollFractionDone(now, g.Membership.Members[i].Paused))
		subtract(unprocessed, func(k int) float64 { return m.recordFractionByStream[k] + backlog.Epsilon })
	}
	for _, p := range g.BlockedPartitions {
		x := &g.Partitions[p]
		subtract(countUnprocessed(x.backlog)+x.neverVisibleRecords+g.arrivedWhileBlocked(p, now), func(k int) float64 {
			if g.Streams[k].GroupTopicIndex != x.TopicIndex {
				return 0
			}
			return g.Streams[k].CurrentFractionOfPartition(x.PartitionNumber)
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
func (m *Member) pollFractionDone(now sim.Time, paused bool) float64 {
	if paused {
		now = m.pause.since
	}
	if m.pollEnd <= m.pollStart {
		return 1
	}
	return min(1, max(0, now.Sub(m.pollStart).Seconds()/m.pollEnd.Sub(m.pollStart).Seconds()))
}
