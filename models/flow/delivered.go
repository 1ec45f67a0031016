package flow

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/sim"
)

// progress counts the distinct records that a group has processed, for the records.delivered series.
// All counts are cumulative and by topic of the group. As in the batch model, they leave out the copies
// that another group forwards.
type progress struct {
	points  []float64 // at each point of the series, one count for each topic
	last    []float64 // at the latest point
	lastAt  sim.Time
	mostUp  int // the most consumers that have run since the latest point
	expired []expiredSpan
}

// An expiredSpan is a time in which part of each stream never reaches the log, because its producer
// gives up on the records.
type expiredSpan struct {
	span
	shares []float64 // by stream
}

// noteExpired records that a partition does not get the records offered in a span.
func (g *readers) noteExpired(x *readPart, during span) {
	p := &g.seen.progress
	i := slices.IndexFunc(p.expired, func(e expiredSpan) bool { return e.span == during })
	if i < 0 {
		i, p.expired = len(p.expired), append(p.expired, expiredSpan{during, make([]float64, len(g.streams))})
	}
	for k := range g.streams {
		if s := &g.streams[k]; s.topic == x.topic {
			p.expired[i].shares[k] += s.share(x.number)
		}
	}
}

// mark appends the counts at a point of the series. The group's state is that of the time now, which is
// at or after the point, so the counts are interpolated.
func (p *progress) mark(g *readers, point, now sim.Time) {
	if len(g.busy) == 0 && len(g.shut) == 0 { // nothing is waiting, so the state holds at the point too
		now = point
	}
	counts := g.processed(now)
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
	// A member that loses its partitions settles its current poll at once. Those records are spread over
	// the time that the consumers need for them.
	scale, work := 1.0, total*(g.pace.work/g.pace.threads+g.pace.client)
	if available := float64(min(p.mostUp, len(g.parts))) * point.Sub(p.lastAt).Seconds(); work > available {
		scale = available / work
	}
	for t, n := range counts {
		p.last[t] += scale * n
	}
	p.points, p.lastAt, p.mostUp = append(p.points, p.last...), point, g.seen.up
}

// processed counts the records of each topic that the group has processed by now: all that have arrived,
// except for those that are waiting, were skipped or were deleted.
func (g *readers) processed(now sim.Time) []float64 {
	done := make([]float64, len(g.streams))
	for k := range g.streams {
		s := &g.streams[k]
		done[k] = s.records(0, now) - g.ends[k].skipped - g.ends[k].deleted
		for _, e := range g.seen.progress.expired {
			if e.from < now && e.shares[k] > 0 {
				done[k] -= e.shares[k] * s.records(e.from, min(e.to, now))
			}
		}
	}
	g.subtractBacklog(done, now)
	counts := make([]float64, len(g.spec.Topics))
	for k, n := range done {
		if s := &g.streams[k]; s.router == nobody {
			counts[s.topic] += n
		}
	}
	return counts
}

// subtractBacklog subtracts the records that have never been processed from each stream's count. A
// backlog is divided among the streams by what they have brought while it built up.
func (g *readers) subtractBacklog(done []float64, now sim.Time) {
	if len(g.busy) == 0 && len(g.shut) == 0 {
		return
	}
	recent, weights := make([]float64, len(done)), make([]float64, len(done))
	for k := range g.streams {
		recent[k] = g.streams[k].records(max(0, g.now.Add(-g.age())), now) + smallest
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
	for _, i := range g.busy {
		m := &g.members[i]
		backlog := unprocessed(m.queue.layers[m.queue.head:]) + unprocessed(m.buffer.layers[m.buffer.head:]) +
			unprocessed(m.hand)*(1-m.pollProgress(now, g.crew.Members[i].Frozen))
		subtract(backlog, func(k int) float64 { return m.weights[k] + smallest })
	}
	for _, p := range g.shut {
		x := &g.parts[p]
		subtract(unprocessed(x.left)+g.waits(p, now), func(k int) float64 {
			if g.streams[k].topic != x.topic {
				return 0
			}
			return g.streams[k].share(x.number)
		})
	}
}

// unprocessed counts the records in layers that have not been processed before.
func unprocessed(layers []layer) (n float64) {
	for i := range layers {
		if !layers[i].again {
			n += layers[i].amount
		}
	}
	return n
}

// pollProgress is the fraction of the current poll that a member has processed.
func (m *reader) pollProgress(now sim.Time, frozen bool) float64 {
	if frozen {
		now = m.asleep.since
	}
	if m.until <= m.begun {
		return 1
	}
	return min(1, max(0, now.Sub(m.begun).Seconds()/m.until.Sub(m.begun).Seconds()))
}

// deliveredLine fills in the rate at which records are processed by the slowest of the groups that read
// them. Records of a topic without a group are not counted.
func (d *day) deliveredLine(values []float64) {
	slowest := make([][]float64, len(d.spec.Topics)) // cumulative, by topic and point
	for _, g := range d.groups {
		points, topics := g.seen.progress.points, len(g.spec.Topics)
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
