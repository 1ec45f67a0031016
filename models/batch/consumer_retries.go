package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// An attemptResult is the outcome of one attempt to process a polled record.
type attemptResult uint8

const (
	attemptSucceeded attemptResult = iota
	// attemptRetryInPlace means that processing failed, and the record blocks its partition until it is
	// retried; a share consumer releases it.
	attemptRetryInPlace
	attemptNeedsRetryTopic // processing failed, and the record must still be written to the retry topic
	// attemptSentToRetryTopic means that processing failed, and the record has been passed to the retry
	// topic's producer.
	attemptSentToRetryTopic
	attemptSkipped      // processing failed, and the consumer skips the record
	attemptDeadLettered // processing failed, and the record counts as a dead letter
	// attemptPostponed means that processing was not attempted, because the consumer is backing off after
	// an earlier failure.
	attemptPostponed
)

// attemptResultOf returns the result of a failed attempt under the given failure policy.
func attemptResultOf(policy scenario.FailureAction) attemptResult {
	switch policy {
	case scenario.SkipRecord:
		return attemptSkipped
	case scenario.DeadLetter:
		return attemptDeadLettered
	case scenario.RetryTopic:
		return attemptNeedsRetryTopic
	case scenario.BlockAndRetry:
	}
	return attemptRetryInPlace
}

// blocksPartition reports whether a record with this result keeps its partition's position from
// advancing.
func (a attemptResult) blocksPartition() bool {
	return a == attemptRetryInPlace || a == attemptNeedsRetryTopic || a == attemptPostponed
}

// A failedRecordState tracks a record that a group has failed to process at least once.
type failedRecordState struct {
	originalRecord polledRecord // the record as polled from its source topic, not from a retry topic
	firstFailureAt sim.Time     // time of the first failed attempt
	failureCount   int
	isDeadLettered bool
	// failuresByNode counts each consumer's failed attempts to process this record. It is used only
	// if the retry backoff blocks the consumer thread. Such a thread keeps the count in memory, so
	// the partition's next owner starts again from zero.
	failuresByNode map[nodeID]int
}

// failureCountFor returns how many failed attempts on the record count toward the next backoff of
// consumer m. This is m's own count if failures are counted per consumer, and otherwise the whole
// group's count.
func (x failedRecordState) failureCountFor(m *memberState) int {
	if x.failuresByNode == nil {
		return x.failureCount
	}
	return max(1, x.failuresByNode[m.node])
}

// failureKey returns the key in failedRecords of a record that a group has polled, perhaps from its retry topic.
func (cl *clients) failureKey(r recordID, group int) recordID {
	return cl.cluster.lineage.beforeRetries(r, cl.topology.groups[group].scenarioIndex)
}

// failsOnFirstAttempt reports whether the group's first attempt to process a record fails. The result
// depends only on the record, not on which consumer reads it or how often.
func (cl *clients) failsOnFirstAttempt(g *scenario.Group, r recordID) bool {
	draw := rng.New(rng.DeriveSeed(cl.seed, uint64(cl.cluster.records[cl.cluster.lineage.originalOf(r)].first)),
		"group/"+g.Name, "failures")
	return draw.Bernoulli(g.Processing.Failing.Share)
}

// decideAttemptResults determines the outcome of processing each record in a poll. If a failed
// record blocks its partition, the following records of that partition are left for later. Records
// from a retry topic are also left for later if their retry delay has not elapsed.
func (cl *clients) decideAttemptResults(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	waiting := cl.waitingPartitions[:0]
	kept := m.polledRecords[:0]
	for _, r := range m.polledRecords {
		if len(waiting) > 0 && m.config.Processing.Failing.BackoffBlocksConsumer() {
			r.result = attemptPostponed
			r.baseProcessingTime = 0
			kept = append(kept, r)
			continue
		}
		if slices.Contains(waiting, r.groupPartitionIndex) {
			continue
		}
		if due := cl.retryDueAt(m, &r); due > now {
			waiting = append(waiting, r.groupPartitionIndex)
			if m.stillOwnsPartitionOf(&r) {
				cl.seek(now, i, &m.ownedPartitions[m.ownedIndexByPartition[r.groupPartitionIndex]], r.offset, due)
			}
			continue
		}
		r.result = cl.attemptProcessing(now, i, &r)
		if r.result == attemptRetryInPlace && m.share == nil {
			waiting = append(waiting, r.groupPartitionIndex)
		}
		kept = append(kept, r)
	}
	m.polledRecords = kept
	cl.waitingPartitions = waiting
}

// attemptProcessing returns the result of one attempt to process a record.
func (cl *clients) attemptProcessing(now sim.Time, i memberID, r *polledRecord) attemptResult {
	m := &cl.cluster.consumers.members[i]
	if !cl.failsOnFirstAttempt(m.config, r.record) {
		return attemptSucceeded
	}
	x, failedBefore := cl.cluster.consumers.groups[m.groupIndex].failedRecords[cl.failureKey(r.record, m.groupIndex)]
	if failedBefore && now.Sub(x.firstFailureAt) >= m.config.Processing.Failing.Lasts {
		return attemptSucceeded
	}
	return cl.countFailedAttempt(now, i, r)
}

// onServiceCallFailed handles a failed service call for a record that would otherwise have
// succeeded. If the same thread will retry the record within this poll, it returns the time of the
// retry. Otherwise it returns Never. With SleepBetweenPolls, as in Spring Kafka, the failure ends
// the poll and the record is retried in a later one.
func (cl *clients) onServiceCallFailed(now sim.Time, i memberID, r *polledRecord) sim.Time {
	if r.result != attemptSucceeded {
		return sim.Never
	}
	m := &cl.cluster.consumers.members[i]
	if outcome := cl.countFailedAttempt(now, i, r); outcome != attemptRetryInPlace || m.share != nil {
		r.result = outcome
		return sim.Never
	}
	if m.config.Processing.Failing.Backoff != scenario.SleepBetweenPolls {
		return cl.nextAttemptAt(now, m, r)
	}
	r.result = attemptRetryInPlace
	for k := m.nextServiceCallIndex; k < m.firstPostponedRecordIndex; k++ {
		m.polledRecords[k].result = attemptPostponed
		m.polledRecords[k].finishDelay = 0
	}
	m.unfinishedServiceCalls -= (m.firstPostponedRecordIndex - m.nextServiceCallIndex)
	m.firstPostponedRecordIndex = m.nextServiceCallIndex
	return sim.Never
}

// countFailedAttempt counts a failed attempt and returns what happens to the record next.
func (cl *clients) countFailedAttempt(now sim.Time, i memberID, r *polledRecord) attemptResult {
	m := &cl.cluster.consumers.members[i]
	rule := m.config.Processing.Failing
	failedRecords := cl.cluster.consumers.groups[m.groupIndex].failedRecords
	id := cl.failureKey(r.record, m.groupIndex)
	x, failedBefore := failedRecords[id]
	if !failedBefore {
		x.originalRecord = *r
		x.firstFailureAt = now
	}
	x.failureCount++
	if rule.BackoffBlocksConsumer() {
		if x.failuresByNode == nil {
			x.failuresByNode = map[nodeID]int{}
		}
		x.failuresByNode[m.node]++
	}
	failedRecords[id] = x
	cl.logProcessingFailure(now, i, &x.originalRecord)
	outcome := attemptResultOf(rule.Then)
	if len(rule.Pauses) > 0 && x.failureCountFor(m) > len(rule.Pauses) {
		outcome = attemptResultOf(rule.Last)
	}
	if !outcome.blocksPartition() {
		delete(x.failuresByNode, m.node)
	}
	if outcome.blocksPartition() && x.failureCount == 1 {
		cl.consumptionCountsOf(m, r).retried++
	}
	return outcome
}

// consumptionCountsOf returns the counters for the group and topic of a polled record, which must not come
// from a retry topic.
func (cl *clients) consumptionCountsOf(m *memberState, r *polledRecord) *consumptionCounts {
	return &cl.cluster.metrics.consumptionBySubscription[cl.topology.groups[m.groupIndex].partitions[r.groupPartitionIndex].subscriptionIndex]
}

// retryDueAt returns the earliest time at which a record may be processed. Each partition of a
// retry topic has a retry delay, and its records are due that long after they were created. All
// other records are due immediately.
func (cl *clients) retryDueAt(m *memberState, r *polledRecord) sim.Time {
	gp := &cl.topology.groups[m.groupIndex]
	if int(r.groupPartitionIndex) < gp.nonRetryPartitionCount {
		return 0
	}
	pauses := m.config.Processing.Failing.Pauses
	return r.createdAt.Add(
		pauses[(int(r.groupPartitionIndex)-gp.nonRetryPartitionCount)/
			((len(gp.partitions)-gp.nonRetryPartitionCount)/len(pauses))],
	)
}

// retryPartitionFor returns the partition of the retry topic to which a failed record is written.
func (cl *clients) retryPartitionFor(m *memberState, r *polledRecord) int32 {
	x := cl.cluster.consumers.groups[m.groupIndex].failedRecords[cl.failureKey(r.record, m.groupIndex)]
	gp := &cl.topology.groups[m.groupIndex]
	pauses := len(m.config.Processing.Failing.Pauses)
	partitionsPerStage := (len(gp.partitions) - gp.nonRetryPartitionCount) / pauses
	return int32((min(x.failureCount, pauses)-1)*
		partitionsPerStage +
		cl.topology.partitions[gp.partitions[x.originalRecord.groupPartitionIndex].partition].numberInTopic%
			partitionsPerStage)
}

// nextAttemptAt returns the time at which a consumer retries a record that blocks its partition.
func (cl *clients) nextAttemptAt(now sim.Time, m *memberState, r *polledRecord) sim.Time {
	pauses := m.config.Processing.Failing.Pauses
	if len(pauses) == 0 || r.result == attemptNeedsRetryTopic {
		return now
	}
	return now.Add(
		pauses[min(
			cl.cluster.consumers.groups[m.groupIndex].failedRecords[cl.failureKey(r.record,
				m.groupIndex)].failureCountFor(m), len(pauses),
		)-1],
	)
}

// resolveFailedPolledRecords removes from a poll the records that this consumer will not process, such as
// skipped ones and those sent to the retry topic. It marks records that block their partition as
// unfinished.
func (cl *clients) resolveFailedPolledRecords(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	g := &cl.cluster.consumers.groups[m.groupIndex]
	m.polledRecords = slices.DeleteFunc(m.polledRecords, func(r polledRecord) bool {
		passed := r.result == attemptSentToRetryTopic ||
			(r.result == attemptSkipped && m.processingStart.Add(r.finishDelay) <= now)
		if passed && g.ownerByPartition[r.groupPartitionIndex] == i {
			g.processedOffsets[r.groupPartitionIndex] = max(g.processedOffsets[r.groupPartitionIndex], r.offset+1)
		}
		return passed || (r.result.blocksPartition() && !m.stillOwnsPartitionOf(&r))
	})
	for k := range m.polledRecords {
		r := &m.polledRecords[k]
		if r.result.blocksPartition() {
			if r.result != attemptPostponed {
				m.ownedPartitions[m.ownedIndexByPartition[r.groupPartitionIndex]].nextFetchAt = cl.nextAttemptAt(now, m,
					r)
			}
			r.finishDelay = maxProcessingTime
		} else if at := m.processingStart.Add(r.finishDelay); at <= now {
			cl.countRetryOrDeadLetterOutcome(at, i, r)
		}
	}
}

// countRetryOrDeadLetterOutcome updates the metrics for a record that was processed or
// dead-lettered. A record from a retry topic is counted in its source topic.
func (cl *clients) countRetryOrDeadLetterOutcome(at sim.Time, i memberID, r *polledRecord) {
	m := &cl.cluster.consumers.members[i]
	first := r
	if int(r.groupPartitionIndex) >= cl.topology.groups[m.groupIndex].nonRetryPartitionCount {
		x := cl.cluster.consumers.groups[m.groupIndex].failedRecords[cl.failureKey(r.record, m.groupIndex)]
		first = &x.originalRecord
		cl.cluster.consumers.deliveredRetry = deliveredRetry{
			r.groupPartitionIndex, x.firstFailureAt, min(at, cl.retryDueAt(m, r)),
		}
	}
	if r.result == attemptDeadLettered {
		cl.countDeadLetter(m, first)
	}
	if first != r {
		cl.cluster.countProcessedRecords(at, m, first)
		cl.cluster.consumers.deliveredRetry = deliveredRetry{}
	}
}

// countDeadLetter counts a record that a group has dead-lettered, unless the group has finished the
// record before. An exactly-once group dead-letters a record again after an aborted transaction.
func (cl *clients) countDeadLetter(m *memberState, r *polledRecord) {
	failedRecords := cl.cluster.consumers.groups[m.groupIndex].failedRecords
	x := failedRecords[r.record]
	if x.isDeadLettered {
		return
	}
	x.isDeadLettered = true
	failedRecords[r.record] = x
	if cl.cluster.records[r.record].processedByGroupMask>>cl.topology.groups[m.groupIndex].processedByBitIndex&1 == 0 {
		cl.consumptionCountsOf(m, r).deadLettered++
	}
	if m.config.Writer != nil {
		cl.cluster.noteUnforwarded(r.record, m.groupIndex, needsNoCopy)
	}
}

// seekToBlockedRecords rewinds each blocked partition to its first unprocessed record. The consumer
// continues to read its other partitions in the meantime.
func (cl *clients) seekToBlockedRecords(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	for k := range m.ownedPartitions {
		if o := &m.ownedPartitions[k]; o.processedOffset >= 0 && o.processedOffset != o.polledOffset {
			if len(m.config.Processing.Calls) > 0 { // Otherwise no record after the failed one was processed.
				h := &cl.cluster.consumers.groups[m.groupIndex].positionHistories[o.groupPartitionIndex]
				h.rewinds.add(mishap{way.RetryRewind, now}, o.processedOffset, o.polledOffset)
			}
			cl.seek(now, i, o, o.processedOffset, o.nextFetchAt)
		}
	}
}

// seek moves a consumer's position in a partition to the given offset, and delays the next fetch
// until time at.
func (cl *clients) seek(now sim.Time, i memberID, o *ownedPartition, to kafka.Offset, at sim.Time) {
	cl.dropBufferedData(i, o.groupPartitionIndex)
	// Abandon the fetch in flight, because it is for the old position.
	o.bufferedChunkCount = 0
	o.pendingFetchBroker = -1
	o.fetchOffset = to
	o.polledOffset = to
	o.fetchedEpoch = o.polledEpoch
	o.nextFetchAt = at
	cl.cluster.noteRetry(i, o, to, at)
	if at > now || cl.cluster.consumers.members[i].rules.Prefetches {
		cl.engine.Schedule(max(now, at), evConsumerFetchRetry, cl.cluster.consumers.members[i].node, 0)
	}
}
