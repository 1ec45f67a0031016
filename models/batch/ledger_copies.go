package batch

import (
	"cmp"
	"slices"
)

// An extraCopyFinder finds the copies of a record that were written although another one existed.
// It reports each where it was created, and not again where a group has passed it on. A copy whose
// predecessor never reached a log is not extra.
type extraCopyFinder struct {
	*world
	route  *route // nil for the producer's metric, which covers all topics
	report func(id recordID, n int32, cause duplicateCause)

	written []recordID // the records of the family that count
	entries []topicEntry
}

// A topicEntry is a way by which the copies of a send have entered a topic.
type topicEntry struct {
	inflow
	send   recordID
	output int32 // the topic, or -1 for all outputs of the route's final group
}

// countFamily counts the extra copies of an original for its producer and on each of its paths.
func (f *extraCopyFinder) countFamily(c *outcomeCounts, original recordID) {
	l := &f.cluster.lineage
	if !f.mayHaveExtraCopies(original) {
		return
	}
	f.route, f.report = nil, func(id recordID, n int32, cause duplicateCause) {
		c.duplicatedRecords += int64(n)
		c.ways.Duplicated.Add(cause.countOf(n, f.topology.nameOfGroup(cause.group)))
		f.logExtraCopy(id, cause.way)
	}
	f.find(original)
	for r, counts := range f.cluster.pathsOf(int(l.links[original].producer)) {
		f.route = r
		f.report = func(_ recordID, n int32, cause duplicateCause) {
			counts.Steps[r.stepOf(cause.group, cause.way)].Duplicated += float64(n)
		}
		f.find(original)
		var output int32
		for _, id := range f.written {
			if int(l.links[id].group) == r.Group {
				output += f.appearances(id)
			}
		}
		counts.Duplicated += float64(max(0, output-1))
	}
}

// mayHaveExtraCopies is false for the usual family, which is a chain of copies that were each appended once.
func (f *extraCopyFinder) mayHaveExtraCopies(original recordID) bool {
	l := &f.cluster.lineage
	for id := original; id != noRecord; id = l.links[id].newestCopy {
		batch := f.finalPlaces[id].batch
		if l.links[id].olderCopy != noRecord || (id != original && l.links[id].group == noGroup) ||
			(batch != noBatch && f.cluster.batches[batch].occurrencesInFinalLog > 1) {
			return true
		}
	}
	return false
}

// appearances returns how often a record counts as written. One that has left its log counts if a
// group has read it or retention has deleted it. An uncommitted one counts only if it has had an
// effect: a group on the route has read it, or for the producer's metric, a forwarding group.
func (f *extraCopyFinder) appearances(id recordID) int32 {
	link := &f.cluster.lineage.links[id]
	batch := f.finalPlaces[id].batch
	topic := int(link.topic)
	group := int(link.group)
	if batch == noBatch || f.topology.isRetryTopic(topic) ||
		(f.route != nil && (!f.route.hasTopic(topic) || (group != noGroup && !f.route.hasGroup(group)))) {
		return 0
	}
	b := &f.cluster.batches[batch]
	readBy := f.cluster.records[id].processedByGroupMask
	switch {
	case (b.aborted || f.cluster.isInOpenTransaction(batch)) && readBy&f.topology.readersOf(topic, f.passesOn) == 0:
		return 0
	case readBy != 0 || b.deletedByRetention:
		return max(1, int32(b.occurrencesInFinalLog))
	}
	return int32(b.occurrencesInFinalLog)
}

func (f *extraCopyFinder) passesOn(scenarioGroup int) bool {
	if f.route == nil {
		return f.topology.spec.Groups[scenarioGroup].Writer != nil
	}
	return f.route.hasGroup(scenarioGroup)
}

// find reports the extra copies in a family. The retries of the scenario's producers are counted with their logs.
func (f *extraCopyFinder) find(original recordID) {
	l := &f.cluster.lineage
	f.written = f.written[:0]
	f.entries = f.entries[:0]
	for id := range l.family(original) {
		n := f.appearances(id)
		if n > 0 {
			f.written = append(f.written, id)
		}
		if n > 1 && l.links[id].group != noGroup {
			f.report(id, n-1, f.cluster.resendOf(id, f.finalPlaces[id].batch))
		}
	}
	slices.SortFunc(f.written, func(a, b recordID) int { return cmp.Or(f.compareOrigins(a, b), cmp.Compare(a, b)) })
	for from, to := 0, 0; from < len(f.written); from = to {
		for to < len(f.written) && f.compareOrigins(f.written[from], f.written[to]) == 0 {
			to++
		}
		f.reportRepetitions(f.written[from:to])
		f.reportJoin(f.written[from])
	}
}

// compareOrigins orders records by their source and writer. All sends are equal, and come first.
func (f *extraCopyFinder) compareOrigins(a, b recordID) int {
	x, y := &f.cluster.lineage.links[a], &f.cluster.lineage.links[b]
	if x.group == noGroup || y.group == noGroup {
		return cmp.Compare(x.group, y.group)
	}
	return cmp.Or(cmp.Compare(x.source, y.source), cmp.Compare(x.group, y.group))
}

// reportRepetitions reports the extra ones among the copies that one writer has made of one source. A
// group that does not deduplicate makes one for each time that the source is in its log.
func (f *extraCopyFinder) reportRepetitions(copies []recordID) {
	l := &f.cluster.lineage
	group := int(l.links[copies[0]].group)
	extra := int32(len(copies) - 1)
	if group != noGroup && !f.topology.spec.Groups[group].IgnoresUpstreamDuplicates() {
		extra -= max(0, f.appearances(l.links[copies[0]].source)-1)
	}
	for _, isOwn := range [...]bool{true, false} {
		for _, id := range copies[1:] {
			if cause := l.causes[id]; extra > 0 && (cause.group == group) == isOwn {
				f.report(id, 1, duplicateCause{cause.mishap, group})
				extra--
			}
		}
	}
}

// reportJoin reports a forwarded copy if it is the first that enters its topic in a second way.
func (f *extraCopyFinder) reportJoin(id recordID) {
	l := &f.cluster.lineage
	if l.links[id].group == noGroup {
		return
	}
	entry := topicEntry{l.inflowOf(id), l.sendOf(id), l.links[id].topic}
	if f.route != nil && entry.group == f.route.Group {
		entry.output = -1
	}
	if slices.Contains(f.entries, entry) {
		return
	}
	i := slices.IndexFunc(f.entries, func(e topicEntry) bool {
		return e.send == entry.send && e.output == entry.output
	})
	if i >= 0 {
		f.report(id, 1, f.topology.causeOfJoin(f.cluster.records[id].first, f.entries[i].inflow, entry.inflow))
	}
	f.entries = append(f.entries, entry)
}

// countResentBatch counts the records of a batch that is in a topic's final log once more. Those of forwarding groups
// are counted with their families.
func (w *world) countResentBatch(c *outcomeCounts, topic int, b *batchState) {
	c.duplicatedRecords += int64(b.recordCount)
	c.ways.Duplicated.Add(b.resend().countOf(b.recordCount, ""))
	for r, counts := range w.cluster.pathsOf(w.topology.producers[b.producer].specIndex) {
		isRead := w.cluster.records[b.firstRecord].processedByGroupMask&w.topology.readersOf(topic, r.hasGroup) != 0
		if r.hasTopic(topic) && (!b.aborted || isRead) {
			counts.Steps[0].Duplicated += float64(b.recordCount)
		}
	}
}
