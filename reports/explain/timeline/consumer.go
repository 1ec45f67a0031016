package timeline

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// recordOffset returns a record's offset in the last append of its batch, or -1 if it was never
// appended.
func (tl *builder) recordOffset(id int32) int64 {
	r := &tl.Records[id]
	appends := tl.leaderAppendsOfBatch(r.Batch)
	if len(appends) == 0 {
		return -1
	}
	return appends[len(appends)-1].BaseOffset + int64(r.IndexInBatch)
}

// findGroupThatMissedRecord returns the first matching group that reads the record's topic and has not processed
// the record or a copy of it.
func (tl *builder) findGroupThatMissedRecord(id int32) (group int32, found bool) {
	var done []int32
	for i := range tl.ProcessedRecords {
		if r := &tl.ProcessedRecords[i]; tl.OriginalOf(r.Record) == tl.OriginalOf(id) {
			done = append(done, r.Member)
		}
	}
	partition := &tl.Partitions[tl.Batches[tl.Records[id].Batch].Partition]
	for g := range tl.Spec.Groups {
		spec := &tl.Spec.Groups[g]
		// true if this is the group's own retry topic, which the group always reads
		retries := partition.RetrySourceTopic != nil && spec.Name == tl.producerOf(id).Name
		isDone := slices.ContainsFunc(done, func(member int32) bool { return tl.isMemberOf(member, int32(g)) })
		if retries || (tl.matchesGroup(int32(g)) && slices.Contains(spec.Topics, int(partition.Topic)) && !isDone) {
			return int32(g), true
		}
	}
	return 0, false
}

// addRetentionSteps follows a record that retention deleted before a group had read it.
func (tl *builder) addRetentionSteps(id int32) {
	const groupLookback = 30 * time.Second
	r := &tl.Records[id]
	p := tl.Batches[r.Batch].Partition
	at := r.At
	tl.addAppendSteps(tl.leaderAppendsOfBatch(r.Batch), r.IndexInBatch)
	tl.addAckStep(r.Batch, tl.producerOf(id))
	for _, c := range tl.trackBatchReplicas(r.Batch) {
		if !c.wasAppended && c.truncationReason == 0 {
			at = c.at
			tl.addStep(at, "broker %d deletes the segment that holds it", tl.ServerID(c.broker))
			break
		}
	}
	if group, found := tl.findGroupThatMissedRecord(id); found {
		tl.addStep(at, "group %s has not read it: it is at offset %s of %s, and the record is at %s",
			tl.Spec.Groups[group].Name,
			format.Int(tl.consumerPositionAt(group, p, at)), tl.Partitions[p].Name, format.Int(tl.recordOffset(id)))
		tl.addConsumerGroupSteps(group, p, r.At-groupLookback, at)
	}
	tl.addClusterSteps(p, r.At, at, -1)
}

// consumerPositionAt returns the offset after the last record of a partition that a group had processed by
// the given time.
func (tl *builder) consumerPositionAt(group, p int32, at time.Duration) int64 {
	next := int64(0)
	for i := range tl.ProcessedRecords {
		if r := &tl.ProcessedRecords[i]; r.At <= at && r.Partition == p && tl.Members[r.Member].Group == group {
			next = max(next, r.Offset+int64(r.CountBefore(at+1)))
		}
	}
	return next
}

// addSkipSteps follows a record that a group never processed.
func (tl *builder) addSkipSteps(id int32) {
	r := &tl.Records[id]
	p := tl.Batches[r.Batch].Partition
	offset := tl.recordOffset(id)
	tl.addAppendSteps(tl.leaderAppendsOfBatch(r.Batch), r.IndexInBatch)
	tl.addAckStep(r.Batch, tl.producerOf(id))
	group, found := tl.findGroupThatMissedRecord(id)
	if !found {
		return
	}
	if f := tl.findProcessingFailure(id, group); f != nil {
		tl.addProcessingFailureSteps(f)
		return
	}
	from := r.At
	delivery, until := tl.findFirstDelivery(group, p, offset, r.At)
	if delivery != nil {
		from = delivery.At
		tl.addStep(from, "%s polls the record and starts processing it", tl.MemberName(delivery.Member))
	}
	if skip := tl.findPositionPastOffset(group, p, offset, from); skip != nil {
		until = max(until, skip.At)
	}
	if x := tl.failoverOf(group); x != nil && tl.Records[tl.OriginalOf(id)].Way.IsSwitch() {
		until = max(until, min(x.resumeAt, tl.EndTime))
	}
	if early := tl.findCommitPastOffset(group, p, offset, until); early != nil {
		tl.addStep(early.At, "%s commits offset %s of %s, which is past the record",
			tl.MemberName(early.Member), format.Int(early.Offset), tl.Partitions[p].Name)
	}
	tl.addConsumerGroupSteps(group, p, from-time.Second, until)
	if delivery == nil {
		tl.addClusterSteps(p, from, until, -1)
	}
}

// findFirstDelivery returns the first poll that delivered an offset to a member of a consumer
// group, or nil. It also returns when that member next changed state, for example by crashing, or
// the end of the run if it never did.
func (tl *builder) findFirstDelivery(
	group, p int32,
	offset int64,
	after time.Duration,
) (*eventlog.Poll, time.Duration) {
	for i := range tl.Polls {
		x := &tl.Polls[i]
		if x.At < after || x.Partition != p || offset < x.FromOffset || offset >= x.ToOffset ||
			tl.Members[x.Member].Group != group {
			continue
		}
		for k := range tl.ProcessEvents {
			if l := &tl.ProcessEvents[k]; l.At >= x.At && l.Node == tl.MemberNode(x.Member) {
				return x, l.At
			}
		}
		return x, tl.EndTime
	}
	return nil, after
}

// findCommitPastOffset returns a successful commit by a consumer group of an offset greater than
// the given one. It prefers the last such commit up to the time until, and otherwise returns the
// first later one. It returns nil if there is none.
func (tl *builder) findCommitPastOffset(group, p int32, offset int64, until time.Duration) *eventlog.OffsetCommit {
	var last *eventlog.OffsetCommit
	for i := range tl.OffsetCommits {
		if c := &tl.OffsetCommits[i]; c.Group == group && c.Partition == p && c.Error == "" && c.Offset > offset &&
			(last == nil || c.At <= until) {
			last = c
		}
	}
	return last
}

// findPositionPastOffset returns the first event after the given time in which a group member
// started reading a partition beyond an offset, or nil.
func (tl *builder) findPositionPastOffset(
	group, p int32,
	offset int64,
	after time.Duration,
) *eventlog.ConsumerPositionChange {
	for i := range tl.ConsumerPositionChanges {
		if x := &tl.ConsumerPositionChanges[i]; x.At >= after && x.Partition == p && x.Offset > offset &&
			tl.Members[x.Member].Group == group {
			return x
		}
	}
	return nil
}

// addDuplicateProcessing adds the timeline of the first record that a group processed twice.
func (tl *builder) addDuplicateProcessing() bool {
	var again *eventlog.ProcessedRecord
	count := 0
	for i := range slices.Backward(tl.ProcessedRecords) {
		r := &tl.ProcessedRecords[i]
		if r.IsDuplicate && tl.matchesWay(r.Way) && tl.matchesGroup(tl.Members[r.Member].Group) &&
			tl.matchesPartition(r.Partition) {
			again = r
			count += int(r.Count)
		}
	}
	if count == 0 {
		return false
	}
	id := tl.OriginalOf(again.Record)
	p := again.Partition
	group := tl.Members[again.Member].Group
	first := &tl.ProcessedRecords[slices.IndexFunc(tl.ProcessedRecords, func(r eventlog.ProcessedRecord) bool {
		return tl.OriginalOf(r.Record) == id && tl.isMemberOf(r.Member, group)
	})]
	tl.Title = fmt.Sprintf("%s was processed twice by group %s: %s processed again in this %s.",
		format.Capitalize(tl.recordName(id)), tl.Spec.Groups[group].Name, formatRecordCountPhrase(count), tl.runNoun())
	tl.addCopySteps(first.Record, again.Record)
	tl.addStep(first.At, "processed by %s: offset %s of %s", tl.MemberName(first.Member), format.Int(first.Offset),
		tl.Partitions[first.Partition].Name)
	if first.Record != again.Record {
		tl.addStep(again.At, "processed again, by %s: offset %s of %s",
			tl.MemberName(again.Member), format.Int(again.Offset),
			tl.Partitions[p].Name)
		if before := tl.Members[first.Member].Group; before != group { // The group has failed over in between.
			tl.addOffsetCommitSteps(before, first.Partition, again.At)
			tl.addConsumerGroupSteps(group, p, first.At, again.At)
		}
		return true
	}
	from := first.At
	config := &tl.Spec.Groups[group].Config
	if poll := tl.findOverduePoll(first, again, config); poll != nil {
		from = min(from, poll.At)
		tl.addStep(poll.At, "%s polls %s",
			tl.MemberName(poll.Member), format.Count(tl.polledRecordCount(poll), "record"))
		tl.addStep(poll.At+config.MaxPollInterval,
			"%s (%s) expires before the next poll, so %s leaves the group",
			tl.Spec.Groups[group].Vocabulary().Name("max.poll.interval.ms"), format.Duration(config.MaxPollInterval),
			tl.MemberName(poll.Member))
	}
	tl.addOffsetCommitSteps(group, p, tl.rereadStartTime(again, first.At))
	tl.addStep(again.At, "processed again, by %s, at offset %s", tl.MemberName(again.Member), format.Int(again.Offset))
	tl.addConsumerGroupSteps(group, p, from-time.Second, again.At)
	return true
}

// rereadStartTime returns when the member that reprocessed a record started reading the record's
// partition.
func (tl *builder) rereadStartTime(reread *eventlog.ProcessedRecord, after time.Duration) time.Duration {
	at := reread.At
	for i := range tl.ConsumerPositionChanges {
		if x := &tl.ConsumerPositionChanges[i]; x.Member == reread.Member && x.Partition == reread.Partition &&
			x.At <= reread.At && x.At >= after {
			at = x.At
		}
	}
	return at
}

// findPollThatDelivered returns the poll that delivered a processed record to its consumer, or nil.
func (tl *builder) findPollThatDelivered(read *eventlog.ProcessedRecord) *eventlog.Poll {
	var poll *eventlog.Poll
	for i := range tl.Polls {
		if x := &tl.Polls[i]; x.Member == read.Member && x.Partition == read.Partition && x.At <= read.At &&
			read.Offset >= x.FromOffset && read.Offset < x.ToOffset {
			poll = x
		}
	}
	return poll
}

// pollProcessingTime returns how long the application took to process the records of a poll.
func (tl *builder) pollProcessingTime(poll *eventlog.Poll) time.Duration {
	for i := range tl.PollProcessingEnds {
		if e := &tl.PollProcessingEnds[i]; e.Member == poll.Member && e.At > poll.At {
			return e.At - poll.At
		}
	}
	return tl.EndTime - poll.At
}

// findOverduePoll returns the poll whose processing exceeded max.poll.interval.ms and caused a
// record to be processed twice, or nil. It is the poll that delivered the record, or a later one
// before the record's offset was committed.
func (tl *builder) findOverduePoll(read, reread *eventlog.ProcessedRecord, c *scenario.ConsumerConfig) *eventlog.Poll {
	first := tl.findPollThatDelivered(read)
	if first == nil || c.MaxPollInterval == scenario.Forever {
		return nil
	}
	for i := range tl.Polls {
		if x := &tl.Polls[i]; x.Member == read.Member && x.At >= first.At && x.At+c.MaxPollInterval < reread.At &&
			tl.pollProcessingTime(x) > c.MaxPollInterval {
			return x
		}
	}
	return nil
}

// polledRecordCount returns how many records a poll returned, over all partitions.
func (tl *builder) polledRecordCount(poll *eventlog.Poll) int64 {
	n := int64(0)
	for i := range tl.Polls {
		if x := &tl.Polls[i]; x.Member == poll.Member && x.At == poll.At {
			n += x.ToOffset - x.FromOffset
		}
	}
	return n
}
