package batch

import (
	"iter"

	"github.com/kafkasim/kafkasim/models/result"
)

// A lineage gives records their identity. A copy is a record that a group has forwarded or written
// to its retry topic, or that its producer has sent again. An original and the copies that descend
// from it form a family, and count as one record.
//
// A send is the original or a copy that its producer made. Every forwarded copy descends from one send.
type lineage struct {
	links  []recordLink                     // by recordID, up to the latest copy
	causes map[recordID]duplicateCause      // of the copies whose writer had already written the same record
	notes  map[recordInGroup]forwardingNote // why a group has no copy of a record that it has processed
	paths  []result.PathCounts              // indexed like Spec.Paths
}

const noRecord recordID = -1

// noGroup stands for the producer of the scenario that generated a record.
const noGroup = -1

// A recordLink is the place of a record in its family. The other fields are valid only if it has a source or a copy.
type recordLink struct {
	source     recordID
	newestCopy recordID
	olderCopy  recordID // the previous copy of source

	topic        int32
	producer     int32 // index into Spec.Producers of the original's producer
	group        int32 // scenarioIndex of the group that wrote the copy, or noGroup
	sourceOffset int32 // the low bits of the offset at which that group read source, which may be in its log twice
}

func unlinkedRecord() recordLink {
	return recordLink{source: noRecord, newestCopy: noRecord, olderCopy: noRecord, group: noGroup}
}

// A recordInGroup identifies a record, and the scenarioIndex of a group that reads it.
type recordInGroup struct {
	record recordID
	group  int
}

// A forwardingNote is a set of reasons why no copy of a record has reached a group's output.
type forwardingNote uint8

const (
	needsNoCopy        forwardingNote = 1 << iota // the record became a dead letter, or compaction removed it
	droppedAsDuplicate                            // the group has forwarded another copy
	heldByMember                                  // a running member has yet to write it
)

func newLineage(routes *routeTable) lineage {
	l := lineage{causes: map[recordID]duplicateCause{}, notes: map[recordInGroup]forwardingNote{}}
	for i := range routes.paths {
		l.paths = append(l.paths, result.PathCounts{Steps: make([]result.StepCounts, len(routes.paths[i].Steps))})
	}
	return l
}

// addCopy makes the next record that a producer instance generates a copy of source. Only a group needs to set more of
// source than its record and batch. cause is the zero value unless the writer has written the same record before. The
// topics of both records must track single records.
func (c *cluster) addCopy(writer producerID, source *polledRecord, cause duplicateCause) {
	l := &c.lineage
	id := recordID(len(c.records))
	for len(l.links) <= int(id) {
		l.links = append(l.links, unlinkedRecord())
	}
	from := &l.links[source.record]
	link := &l.links[id]
	if from.source == noRecord {
		first := c.batches[source.batch].producer
		from.topic = int32(c.producers[first].topicIndex)
		from.producer = int32(c.topology.producers[first].specIndex)
	}
	link.source = source.record
	link.sourceOffset = int32(source.offset)
	link.olderCopy = from.newestCopy
	from.newestCopy = id
	link.topic = int32(c.producers[writer].topicIndex)
	link.producer = from.producer
	if member := c.topology.producers[writer].member; member >= 0 {
		link.group = int32(c.topology.groups[c.topology.members[member].groupIndex].scenarioIndex)
	}
	if cause.exists() {
		l.causes[id] = cause
	}
}

// noteUnforwarded notes why a group has no copy of a record in its output.
func (c *cluster) noteUnforwarded(id recordID, group int, note forwardingNote) {
	c.lineage.notes[recordInGroup{id, c.topology.groups[group].scenarioIndex}] |= note
}

// linkOf accepts any record.
func (l *lineage) linkOf(id recordID) recordLink {
	if int(id) < len(l.links) {
		return l.links[id]
	}
	return unlinkedRecord()
}

// hasFamily reports whether a record is a copy or has one.
func (l *lineage) hasFamily(id recordID) bool {
	return int(id) < len(l.links) && (l.links[id].source != noRecord || l.links[id].newestCopy != noRecord)
}

// originalOf returns the record that the application generated.
func (l *lineage) originalOf(id recordID) recordID {
	for l.linkOf(id).source != noRecord {
		id = l.links[id].source
	}
	return id
}

// sendOf returns the send from which a record descends.
func (l *lineage) sendOf(id recordID) recordID {
	for l.linkOf(id).group != noGroup {
		id = l.links[id].source
	}
	return id
}

// beforeRetries returns the record that a group read before it wrote any copies to its retry topic.
func (l *lineage) beforeRetries(id recordID, scenarioGroup int) recordID {
	for int(l.linkOf(id).group) == scenarioGroup {
		id = l.links[id].source
	}
	return id
}

// family iterates over a record that hasFamily, its original and all other copies.
func (l *lineage) family(id recordID) iter.Seq[recordID] {
	return func(yield func(recordID) bool) {
		for r := l.originalOf(id); r != noRecord && yield(r); {
			r = l.nextInFamily(r)
		}
	}
}

// nextInFamily returns the next record in depth-first order, or noRecord.
func (l *lineage) nextInFamily(id recordID) recordID {
	next := l.links[id].newestCopy
	for ; next == noRecord && id != noRecord; id = l.links[id].source {
		next = l.links[id].olderCopy
	}
	return next
}

// copiesBy iterates over the copies that a group has made of a record, the newest first.
func (l *lineage) copiesBy(id recordID, scenarioGroup int) iter.Seq[recordID] {
	return func(yield func(recordID) bool) {
		for r := l.linkOf(id).newestCopy; r != noRecord; r = l.links[r].olderCopy {
			if int(l.links[r].group) == scenarioGroup && !yield(r) {
				return
			}
		}
	}
}

// hasOtherForwardedBy reports whether a group has forwarded another copy of the same original.
func (l *lineage) hasOtherForwardedBy(id recordID, scenarioGroup int) bool {
	if !l.hasFamily(id) {
		return false
	}
	for other := range l.family(id) {
		if other != id && l.hasCopyBy(other, scenarioGroup) {
			return true
		}
	}
	return false
}

func (l *lineage) hasCopyBy(id recordID, scenarioGroup int) bool {
	for range l.copiesBy(id, scenarioGroup) {
		return true
	}
	return false
}

// isSentAgain reports whether an outbox has sent a record again.
func (l *lineage) isSentAgain(id recordID) bool { return l.hasFamily(id) && l.hasCopyBy(id, noGroup) }

// producerOfOriginal returns the index in Spec.Producers of the producer that generated a polled
// record or its original.
func (c *cluster) producerOfOriginal(p *polledRecord) int {
	if c.lineage.hasFamily(p.record) {
		return int(c.lineage.links[p.record].producer)
	}
	return c.topology.producers[c.batches[p.batch].producer].specIndex
}
