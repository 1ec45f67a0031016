package timeline

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim/format"
)

// addExtraCopy adds the timeline of the first record that a forwarding group or a relay wrote again.
func (tl *builder) addExtraCopy() bool {
	id, count := tl.firstRecord(func(r *eventlog.Record) bool {
		return r.DuplicateWay != way.None && tl.matchesWay(r.DuplicateWay)
	})
	if count == 0 {
		return false
	}
	original := tl.OriginalOf(id)
	tl.Title = fmt.Sprintf("%s was written again by %s: %s written more than once in this %s.",
		format.Capitalize(tl.recordName(original)), tl.ProducerName(tl.Records[id].Producer),
		formatRecordCountPhrase(count), tl.runNoun())
	tl.addCopySteps(tl.twinOf(id), id)
	return true
}

// twinOf returns the first other copy of a record that was appended to the same topic, or else the record's source.
func (tl *builder) twinOf(id int32) int32 {
	topicOf := func(r int32) int32 { return tl.Partitions[tl.Batches[tl.Records[r].Batch].Partition].Topic }
	original := tl.OriginalOf(id)
	for other := original; other < int32(len(tl.Records)); other++ {
		batch := tl.Records[other].Batch
		if other != id && batch != eventlog.NoIndex && tl.Batches[batch].AppendCount > 0 &&
			tl.OriginalOf(other) == original && topicOf(other) == topicOf(id) {
			return other
		}
	}
	return tl.Records[id].SourceID
}

// addCopySteps adds how a record was produced, and how two copies of it were written. They may be the same.
func (tl *builder) addCopySteps(first, second int32) {
	var written []int32
	for _, id := range [...]int32{first, second} {
		for ; tl.Records[id].IsCopy; id = tl.Records[id].SourceID {
			written = append(written, id)
		}
		written = append(written, id)
	}
	slices.Sort(written)
	written = slices.Compact(written)
	for i, id := range written {
		r := &tl.Records[id]
		sibling := slices.IndexFunc(written[:i], func(other int32) bool { return tl.isForwardedAgain(other, id) })
		switch {
		case !r.IsCopy:
			tl.addStep(r.At, "the application produces %s", tl.recordName(id))
		case !tl.Producers[r.Producer].IsForwarder:
			tl.addStep(r.At, "%s sends it again", tl.ProducerName(r.Producer))
		case sibling < 0:
			tl.addStep(r.At, "%s forwards it", tl.ProducerName(r.Producer))
		default:
			tl.addStep(r.At, "%s forwards it again", tl.ProducerName(r.Producer))
			tl.addRereadSteps(&tl.Records[written[sibling]], id)
		}
		if r.Batch != eventlog.NoIndex {
			tl.addAppendSteps(tl.leaderAppendsOfBatch(r.Batch), r.IndexInBatch)
		}
	}
}

// isForwardedAgain reports whether a group made the second of two copies because it read a record again. After a
// failover, it reads the mirror's copy, and writes with another producer.
func (tl *builder) isForwardedAgain(first, second int32) bool {
	a, b := tl.producerOf(first), tl.producerOf(second)
	return tl.Records[first].IsCopy && a.Name == b.Name &&
		(a != b || tl.Records[first].SourceID == tl.Records[second].SourceID)
}

// addRereadSteps adds what happened to a forwarding group between two of its copies of the same record.
func (tl *builder) addRereadSteps(first *eventlog.Record, second int32) {
	group := tl.groupNamed(tl.producerOf(second).Name)
	r := &tl.Records[second]
	if group >= 0 {
		tl.addConsumerGroupSteps(group, tl.Batches[tl.Records[r.SourceID].Batch].Partition, first.At-time.Second, r.At)
	}
}
