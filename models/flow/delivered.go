package flow

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/sim"
)

// deliveryProgress counts the distinct records that a group has processed, for the
// records.delivered series. All counts are cumulative and per topic of the group. As in the batch
// model, they exclude records forwarded by another group.
type deliveryProgress struct {
	points     []float64 // at each point of the series, one count for each topic
	last       []float64 // counts at the latest point, by topic
	lastAt     sim.Time
	maxRunning int // maximum number of running consumers since the latest point
	expired    []expiredSpan
}

// An expiredSpan is a period in which a share of each stream never reaches the log because the
// records expire in the producer.
type expiredSpan struct {
	span
	shares []float64 // expired share, by stream
}

// recordExpired records that the records offered to a partition during a span never reach it.
func (g *consumerGroup) recordExpired(x *groupPartition, during span) {
	p := &g.metrics.progress
	i := slices.IndexFunc(p.expired, func(e expiredSpan) bool { return e.span == during })
	if i < 0 {
		i, p.expired = len(p.expired), append(p.expired, expiredSpan{during, make([]float64, len(g.streams))})
	}
	for k := range g.streams {
		if s := &g.streams[k]; s.topic == x.topic {
			p.expired[i].shares[k] += s.partitionShare(x.number)
		}
	}
}

// appendPoint appends the counts for one point of the series. The group's state is as of now, which
// is at or after the point, so the counts are interpolated.
func (p *deliveryProgress) appendPoint(g *consumerGroup, point, now sim.Time) {
	if len(g.laggingMembers) == 0 && len(g.blockedPartitions) == 0 { // without a backlog, the counts are exact at the point itself
		now = point
	}
	counts := g.processedByTopic(now)
	if p.last == nil {
		p.last = make([]float64, len(counts))
	}
	part := 1.0
	if now > p.lastAt {
		part = point.Sub(p.lastAt).Seconds() / now.Sub(p.lastAt).Seconds()
	}
	total := 0.0
	for t := range counts {
		counts[t] = part * max(0, counts[t]-p.last[t])
		total += counts[t]
	}
	// A member that loses its partitions completes its current poll at once. Spread those records
	// over the time that the consumers would need to process them.
	scale, work := 1.0, total*(g.cost.workSeconds/g.cost.threads+g.cost.clientSeconds)
	if available := float64(min(p.maxRunning, len(g.partitions))) * point.Sub(p.lastAt).Seconds(); work > available {
		scale = available / work
	}
	for t, n := range counts {
		p.last[t] += scale * n
	}
	p.points, p.lastAt, p.maxRunning = append(p.points, p.last...), point, g.metrics.running
}

// processedByTopic counts the records of each topic that the group has processed by now: all that
// have arrived, except those that are waiting, were skipped or were deleted.
func (g *consumerGroup) processedByTopic(now sim.Time) []float64 {
	done := make([]float64, len(g.streams))
	for k := range g.streams {
		s := &g.streams[k]
		done[k] = s.records(0, now) - g.unprocessed[k].skipped - g.unprocessed[k].deleted
		for _, e := range g.metrics.progress.expired {
			if e.from < now && e.shares[k] > 0 {
				done[k] -= e.shares[k] * s.records(e.from, min(e.to, now))
			}
		}
	}
	g.subtractBacklog(done, now)
	counts := make([]float64, len(g.spec.Topics))
	for k, n := range done {
		if s := &g.streams[k]; s.forwarder == noIndex {
			counts[s.topic] += n
		}
	}
	return counts
}

// subtractBacklog subtracts the records that have never been processed from each stream's count. A
// backlog is divided among the streams in proportion to their arrivals while it built up.
func (g *consumerGroup) subtractBacklog(done []float64, now sim.Time) {
	if len(g.laggingMembers) == 0 && len(g.blockedPartitions) == 0 {
		return
	}
	recent, weights := make([]float64, len(done)), make([]float64, len(done))
	for k := range g.streams {
		recent[k] = g.streams[k].records(max(0, g.now.Add(-g.lagAge())), now) + epsilon
	}
	subtract := func(backlog float64, share func(k int) float64) {
		sum := 0.0
		for k := range weights {
			weights[k] = share(k) * recent[k]
			sum += weights[k]
		}
		for k := 0; k < len(done) && sum > 0; k++ {
			done[k] -= backlog * weights[k] / sum
		}
	}
	for _, i := range g.laggingMembers {
		m := &g.members[i]
		backlog := countUnprocessed(m.queue.ranges[m.queue.head:]) + countUnprocessed(m.buffer.ranges[m.buffer.head:]) +
			countUnprocessed(m.pollRanges)*(1-m.pollProgress(now, g.membership.Members[i].Paused))
		subtract(backlog, func(k int) float64 { return m.weights[k] + epsilon })
	}
	for _, p := range g.blockedPartitions {
		x := &g.partitions[p]
		subtract(countUnprocessed(x.backlog)+g.arrivedWhileBlocked(p, now), func(k int) float64 {
			if g.streams[k].topic != x.topic {
				return 0
			}
			return g.streams[k].partitionShare(x.number)
		})
	}
}

// countUnprocessed counts the records in the ranges, excluding redeliveries.
func countUnprocessed(ranges []recordRange) (n float64) {
	for i := range ranges {
		if !ranges[i].redelivered {
			n += ranges[i].count
		}
	}
	return n
}

// pollProgress returns the fraction of the current poll that the member has processed.
func (m *consumer) pollProgress(now sim.Time, paused bool) float64 {
	if paused {
		now = m.pause.since
	}
	if m.pollEnd <= m.pollStart {
		return 1
	}
	return min(1, max(0, now.Sub(m.pollStart).Seconds()/m.pollEnd.Sub(m.pollStart).Seconds()))
}

// fillDeliveredSeries fills in the rate at which records are processed by the slowest group that
// consumes them. Records of a topic without a group are not counted.
func (d *simulation) fillDeliveredSeries(values []float64) {
	slowest := make([][]float64, len(d.spec.Topics)) // cumulative counts, by topic and point
	for _, g := range d.groups {
		points, topics := g.metrics.progress.points, len(g.spec.Topics)
		for i, t := range g.spec.Topics {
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
			values[k] += (counts[k] - counts[k-1]) / d.grid.Step.Seconds()
		}
	}
}
