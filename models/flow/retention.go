package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A logStart is where the log of a topic's partitions begins, as far as a group that reads
// it is behind. Partitions with as many records have logs alike; where keys make them
// differ, the mean partition stands for them.
type logStart struct {
	config *scenario.TopicConfig
	checks time.Duration // between two looks at old segments
	phase  sim.Time      // since the last look when the day begins: brokers look from their own starts on
	begins sim.Time      // everything that was generated before is deleted
}

// newLogs are the logs of the group's topics, which begin with the day.
func (g *readers) newLogs(spec *scenario.Spec, seed uint64) []logStart {
	logs := make([]logStart, 0, len(g.spec.Topics))
	checks := spec.Clusters[g.spec.Cluster].Config.RetentionCheckInterval
	for _, t := range g.spec.Topics {
		draws := rng.New(seed, "topic/"+spec.Topics[t].Name, "looks at old segments")
		logs = append(logs, logStart{config: &spec.Topics[t].Config, checks: checks, phase: sim.Time(draws.UniformDuration(0, checks))})
	}
	return logs
}

// nextLook is when brokers look for old segments again.
func (l *logStart) nextLook(now sim.Time) sim.Time {
	return now.Add(l.checks - (now+l.phase).Sub(0)%l.checks)
}

// retain deletes old segments between two times, as brokers do at intervals, where somebody
// has not read them yet (UnifiedLog.deleteOldSegments).
func (g *readers) retain(from, to sim.Time) {
	for topic := range g.logs {
		l := &g.logs[topic]
		if (from+l.phase)/sim.Time(l.checks) == (to+l.phase)/sim.Time(l.checks) {
			continue
		}
		oldest := g.now.Add(-g.age())
		if oldest >= to { // nothing waits
			continue
		}
		for {
			end := g.segmentEnd(topic, l.begins, to)
			large := l.config.RetentionBytes != scenario.Unbounded && g.bytes(topic, end, to) >= float64(l.config.RetentionBytes)
			if !large && !g.expired(topic, l.begins, end, to) {
				break
			}
			if l.begins = end; end >= to {
				break
			}
		}
		if l.begins > oldest {
			g.deleteBefore(topic, l.begins)
		}
	}
}

// expired reports whether all of a segment is older than retention.ms. The active one is once
// nothing has come for so long (UnifiedLog.deletableSegments), unless it waits to be written.
func (g *readers) expired(topic int, begins, end, now sim.Time) bool {
	limit := g.logs[topic].config.RetentionTime
	switch {
	case limit == scenario.Forever:
		return false
	case end < now:
		return now.Sub(end) > limit
	}
	return now.Sub(begins) > limit && g.bytes(topic, now.Add(-limit), now) < 1 &&
		!slices.ContainsFunc(g.shut, func(p int32) bool { return g.parts[p].topic == topic && g.parts[p].hidden > now })
}

// bytes is what a partition of a topic gets between two times, on average.
func (g *readers) bytes(topic int, from, to sim.Time) float64 {
	sum := 0.0
	for k := range g.streams {
		if s := &g.streams[k]; s.topic == topic {
			sum += s.stream.records(from, to) * float64(s.size) / float64(s.partitions)
		}
	}
	return sum
}

// segmentEnd is when a segment that begins at a time ends: when it is full or old enough
// (LogSegment.shouldRoll); not before now, if it is the active one.
func (g *readers) segmentEnd(topic int, begins, now sim.Time) sim.Time {
	config := g.logs[topic].config
	latest := now
	if config.SegmentTime < now.Sub(begins) {
		latest = begins.Add(config.SegmentTime)
	}
	if g.bytes(topic, begins, latest) <= float64(config.SegmentBytes) {
		return latest
	}
	low, high := begins, latest
	for high.Sub(low) > time.Millisecond {
		if middle := low + (high-low)/2; g.bytes(topic, begins, middle) < float64(config.SegmentBytes) {
			low = middle
		} else {
			high = middle
		}
	}
	return high
}

// deleteBefore takes away what a topic's readers had still to read. They go on behind it, or
// behind all that is there: a Java client with auto.offset.reset=latest (kafka.md B.3, position lost).
func (g *readers) deleteBefore(topic int, begins sim.Time) {
	jumps := g.spec.Client == scenario.Java && !g.spec.Config.ResetEarliest
	g.apart = true
	for _, i := range g.busy {
		m := &g.members[i]
		q := &m.queue
		kept := q.layers[:0]
		before := q.total
		for _, l := range q.layers[q.head:] {
			if l = g.cutBefore(topic, begins, l, m); l.amount > 0 {
				kept = append(kept, l)
			}
		}
		q.restore(kept)
		if jumps && q.total < before {
			for k := range q.layers {
				g.end(&q.layers[k], m, topic, passOver)
				q.layers[k].amount *= 1 - g.partOf(&q.layers[k], m, topic)
			}
			q.restore(q.layers)
		}
	}
	for _, p := range g.shut {
		if g.parts[p].topic == topic {
			g.deleteUnread(p, topic, begins, jumps)
		}
	}
}

// deleteUnread does so in a partition that nobody reads now.
func (g *readers) deleteUnread(p int32, topic int, begins sim.Time, jumps bool) {
	x := &g.parts[p]
	for k := range x.left {
		x.jumps = x.jumps || jumps && x.left[k].from < begins
		x.left[k] = g.cutBefore(topic, begins, x.left[k], nil)
	}
	if x.since < begins {
		x.jumps = x.jumps || jumps
		gone := layer{amount: g.waits(p, begins), from: x.since, to: begins, partition: p}
		g.end(&gone, nil, topic, deleteOld)
		x.since = begins
	}
}

// cutBefore is what is left of a layer when what a topic brought to it before a time is
// deleted.
func (g *readers) cutBefore(topic int, begins sim.Time, l layer, m *reader) layer {
	if l.from >= begins || l.amount <= 0 {
		return l
	}
	old, rest := l, layer{}
	if l.to > begins {
		old, rest = l.cut(l.amount * float64(begins.Sub(l.from)) / float64(l.to.Sub(l.from)))
	}
	part := g.partOf(&l, m, topic)
	if part == 0 {
		return l
	}
	old.amount *= part
	g.end(&old, m, topic, deleteOld)
	if part < 1 { // records of other topics stay
		l.amount -= old.amount
		return l
	}
	return rest
}
