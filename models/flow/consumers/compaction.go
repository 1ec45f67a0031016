package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/cleaners"
	"github.com/kafkasim/kafkasim/models/flow/setup"
)

// A compactedReader removes superseded records from a group's backlog when the group reaches them.
// Until then they count as lag, because compaction preserves offsets. It is nil for a group that
// reads no cleaned topic.
type compactedReader struct {
	scenario *setup.Scenario
	cleaners *cleaners.Stage
	group    *group
	parts    []rangePart // scratch space
}

// A rangePart is the part of a backlog range that belongs to one topic and has been compacted.
type rangePart struct {
	topic      int // index into the group's topics
	log        *compaction.Log
	checkpoint float64
	fraction   float64 // of the range's records
	keyDensity float64 // keys per record of the range's partitions, relative to the whole topic
}

// attachCompactedLogs lets a group read compacted topics.
func (st *Stage) attachCompactedLogs(g *group) {
	if slices.ContainsFunc(g.spec.Topics, st.IsCleaned) {
		st.Cleaners.DiscardIfOutdated()
		g.compacted = &compactedReader{scenario: st.Scenario, cleaners: st.Cleaners, group: g}
	}
}

// compactedParts returns the parts of a range whose first records have been compacted. For a range
// of all partitions of member m, the first partition of each topic represents the others.
func (r *compactedReader) compactedParts(l *backlog.Range, m *member) []rangePart {
	g := r.group
	r.parts = r.parts[:0]
	if l.From < 0 || l.To <= l.From || l.Count <= 0 { // A range from before the run contains only surviving records.
		return nil
	}
	for k, topic := range g.spec.Topics {
		if !r.scenario.IsCleaned(topic) ||
			(l.Partition != backlog.AllPartitions && g.partitions[l.Partition].topicIndex != k) {
			continue
		}
		if part := r.partOfTopic(l, m, k); part.keyDensity > 0 {
			part.fraction = g.topicFraction(l, m, k)
			r.parts = append(r.parts, part)
		}
	}
	return r.parts
}

// partOfTopic returns the zero value unless the range starts with compacted records of the topic.
func (r *compactedReader) partOfTopic(l *backlog.Range, m *member, topic int) (part rangePart) {
	g := r.group
	keys := 0.0
	records := 0.0
	candidates := g.partitions
	if l.Partition != backlog.AllPartitions {
		candidates = candidates[l.Partition:][:1]
	}
	for p := range candidates {
		x := &candidates[p]
		if x.topicIndex != topic ||
			(l.Partition == backlog.AllPartitions && (x.ownerIndex == noOwner || &g.members[x.ownerIndex] != m)) {
			continue
		}
		log := r.cleaners.CleanedLog(g.spec.Topics[topic], x.partitionNumber)
		if log == nil || log.Bytes.Total() == 0 {
			continue
		}
		if part.log == nil {
			part = rangePart{topic: topic, log: log, checkpoint: log.Checkpoint(g.now.Seconds())}
		}
		if part.checkpoint <= l.From.Add(time.Microsecond).Seconds() {
			return rangePart{}
		}
		keys += log.KeyShare
		records += log.Bytes.Total() / log.Keys.RecordBytes / log.TopicRecords.Total()
		part.keyDensity = keys / records
	}
	return part
}

// superseded returns how many of the first offsets of a range hold a removed record of the part's topic.
func (p *rangePart) superseded(l *backlog.Range, offsets float64) float64 {
	from := l.From.Seconds()
	seconds := l.To.Sub(l.From).Seconds()
	to := min(p.checkpoint, from+seconds*offsets/l.Count)
	removed := max(0, 1-float64(p.keyDensity*p.log.Survival(from, to, p.checkpoint)))
	return float64(l.Count * (to - from) / seconds * p.fraction * removed)
}

// offsetsHolding returns how many offsets at the start of a range hold the given number of surviving
// records, to within 1 %. The result is at most limit.
func offsetsHolding(l *backlog.Range, parts []rangePart, records, limit float64) float64 {
	const tolerance, maxSteps = 0.01, 40
	excess := func(offsets float64) float64 {
		n := offsets - records
		for i := range parts {
			n -= parts[i].superseded(l, offsets)
		}
		return n
	}
	low, high := min(records, limit), limit
	for range maxSteps {
		middle := min((low+high)/2, 4*low)
		switch e := excess(middle); {
		case e > tolerance*records:
			high = middle
		case e >= -tolerance*records:
			return middle
		case low == min(records, limit) && excess(limit) <= 0:
			return limit
		default:
			low = middle
		}
	}
	return high
}

// read is like Range.Split, but first holds up to count records that compaction has left. The
// records between them are counted as superseded.
func (r *compactedReader) read(l backlog.Range, m *member, count float64) (first, rest backlog.Range) {
	parts := r.compactedParts(&l, m)
	if len(parts) == 0 {
		return l.Split(min(count, l.Count))
	}
	offsets := offsetsHolding(&l, parts, count, l.Count)
	first, rest = l.Split(offsets)
	for i := range parts {
		first.Count -= r.countSuperseded(&l, m, &parts[i], offsets)
	}
	first.Count = min(count, max(0, first.Count))
	if first.Count > backlog.Epsilon && first.Count < offsets/2 {
		// Most survivors are near the end. Shorten the range so that its middle is their median.
		median, _ := l.Split(offsetsHolding(&l, parts, first.Count/2, offsets))
		first.From = max(first.From, median.To-(first.To-median.To))
	}
	return first, rest
}

func (r *compactedReader) countSuperseded(l *backlog.Range, m *member, p *rangePart, offsets float64) float64 {
	n := p.superseded(l, offsets)
	gone := *l
	gone.Count = n * r.group.metrics.identicalMemberCount
	r.group.attributeRecordsToStreams(&gone, m, p.topic, func(e *UnprocessedRecords, amount float64) {
		e.superseded += amount
	})
	return n
}

// removeSuperseded counts the superseded records of a topic, or of anyTopic, in a range that the group
// will never read, and returns their number.
func (r *compactedReader) removeSuperseded(l *backlog.Range, m *member, topic int) (n float64) {
	if r == nil {
		return 0
	}
	for _, p := range r.compactedParts(l, m) {
		if topic == anyTopic || p.topic == topic {
			n += r.countSuperseded(l, m, &p, l.Count)
		}
	}
	return n
}

// finish counts the superseded records in the group's final backlog, which are then no longer pending.
func (r *compactedReader) finish() {
	if r == nil {
		return
	}
	g := r.group
	before := slices.Clone(g.unprocessedCountsByStream)
	for _, i := range g.laggingMembers {
		ranges := g.members[i].brokerBacklog.Ranges()
		for k := range ranges {
			r.removeSuperseded(&ranges[k], &g.members[i], anyTopic)
		}
	}
	for _, p := range g.blockedPartitions {
		x := &g.partitions[p]
		for k := range x.backlog {
			r.removeSuperseded(&x.backlog[k], nil, anyTopic)
		}
		if x.recordsVisibleAt <= g.now {
			end := min(g.now, g.timeline.loadEnd)
			arrived := backlog.Range{
				Count: g.arrivedWhileBlocked(p, g.now), From: x.blockedSince, To: end, Partition: p,
			}
			r.removeSuperseded(&arrived, nil, anyTopic)
		}
	}
	for k := range before {
		e := &g.unprocessedCountsByStream[k]
		e.Pending = max(0, e.Pending-(e.superseded-before[k].superseded))
	}
}

// supersededRecords returns how many records of one of the group's topics were superseded.
func (g *group) supersededRecords(topic int) (n float64) {
	for k := range g.streams {
		if g.streams[k].groupTopicIndex == topic {
			n += g.unprocessedCountsByStream[k].superseded
		}
	}
	return n
}

// firstLogOf returns the first partition of one of the group's topics, or nil unless it is cleaned.
func (r *compactedReader) firstLogOf(topic int) *compaction.Log {
	if r == nil {
		return nil
	}
	return r.cleaners.CleanedLog(r.group.spec.Topics[topic], 0)
}
