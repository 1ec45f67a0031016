package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// An attemptResult is the outcome of one attempt to process a polled record.
type attemptResult uint8

const (
	attemptSucceeded        attemptResult = iota
	attemptRetryInPlace                   // failed; blocks its partition until it is retried
	attemptNeedsRetryTopic                // failed; must still be written to the retry topic
	attemptSentToRetryTopic               // failed; has been passed to the retry topic's producer
	attemptSkipped                        // failed; the consumer continues without it
	attemptDeadLettered                   // failed; counted as a dead letter
	attemptPostponed                      // not attempted, because the consumer thread is backing off for an earlier record
)

// attemptResultOf returns the result of a failed attempt under the given failure policy.
func attemptResultOf(then scenario.OnFailure) attemptResult {
	switch then {
	case scenario.Skip:
		return attemptSkipped
	case scenario.DeadLetter:
		return attemptDeadLettered
	case scenario.RetryTopic:
		return attemptNeedsRetryTopic
	case scenario.Block:
	}
	return attemptRetryInPlace
}

// blocksPartition reports whether a record with this result keeps its partition's position from
// advancing.
func (t attemptResult) blocksPartition() bool {
	return t == attemptRetryInPlace || t == attemptNeedsRetryTopic || t == attemptPostponed
}

// A retryState tracks a record that a group has failed to process at least once.
type retryState struct {
	original       polledRecord // the record as polled from its source topic, not from a retry topic
	firstFailureAt sim.Time     // time of the first failed attempt
	failureCount   int
	// failuresByNode counts each consumer's failed attempts when the consumer thread itself backs
	// off. The count lives in the thread's memory, so the partition's next owner starts again from
	// zero.
	failuresByNode map[nodeID]int
}

// failuresFor returns the number of failed attempts that determines a consumer's next backoff.
func (x retryState) failuresFor(m *memberState) int {
	if x.failuresByNode == nil {
		return x.failureCount
	}
	return max(1, x.failuresByNode[m.node])
}

// originalRecord follows a chain of forwarded copies back to its source record. It follows only
// copies made by the given group, or by any group if group is -1. A record that is not a copy is
// its own source.
func (cl *clients) originalRecord(r recordID, group int32) recordID {
	for int(r) < len(cl.cluster.originals.sources) {
		from := &cl.cluster.originals.sources[r]
		if from.record < 0 || group >= 0 && from.group != group {
			break
		}
		r = from.record
	}
	return r
}

// isFailingRecord reports whether the group's first attempt to process a record fails. The result
// depends only on the record, not on which consumer reads it or how often.
func (cl *clients) isFailingRecord(g *scenario.Group, r recordID) bool {
	draw := rng.New(rng.DeriveSeed(cl.seed, uint64(cl.cluster.records[cl.originalRecord(r, -1)].createdAt)), "group/"+g.Name, "failures")
	return draw.Bernoulli(g.Processing.Failing.Share)
}

// decideAttemptResults determines the outcome of processing each record in a poll. Records behind
// one that blocks its partition are left for later, as are retry topic records that are not due
// yet.
func (cl *clients) decideAttemptResults(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	waiting, kept := cl.waitingPartitions[:0], m.polledRecords[:0]
	for _, r := range m.polledRecords {
		if len(waiting) > 0 && m.config.Processing.Failing.BackoffBlocksConsumer() {
			r.result, r.baseDuration = attemptPostponed, 0
			kept = append(kept, r)
			continue
		}
		if slices.Contains(waiting, r.flatPartition) {
			continue
		}
		if due := cl.retryDueAt(m, &r); due > now {
			waiting = append(waiting, r.flatPartition)
			if m.stillOwns(&r) {
				cl.seek(now, i, &m.owned[m.ownedIndex[r.flatPartition]], r.offset, due)
			}
			continue
		}
		if r.result = cl.attemptRecord(now, i, &r); r.result == attemptRetryInPlace {
			waiting = append(waiting, r.flatPartition)
		}
		kept = append(kept, r)
	}
	m.polledRecords, cl.waitingPartitions = kept, waiting
}

// attemptRecord returns the result of one attempt to process a record.
func (cl *clients) attemptRecord(now sim.Time, i memberID, r *polledRecord) attemptResult {
	m := &cl.cluster.consumers.members[i]
	if !cl.isFailingRecord(m.config, r.record) {
		return attemptSucceeded
	}
	x, failedBefore := cl.cluster.consumers.groups[m.group].failedRecords[cl.originalRecord(r.record, int32(m.group))]
	if failedBefore && now.Sub(x.firstFailureAt) >= m.config.Processing.Failing.Lasts {
		return attemptSucceeded
	}
	return cl.countFailedAttempt(now, i, r)
}

// onServiceCallFailed handles a failed service call for a record that would otherwise have
// succeeded. If the same thread retries the record in place, it returns the time of the retry, and
// otherwise Never. Spring ends the poll instead of retrying within it.
func (cl *clients) onServiceCallFailed(now sim.Time, i memberID, r *polledRecord) sim.Time {
	if r.result != attemptSucceeded {
		return sim.Never
	}
	m := &cl.cluster.consumers.members[i]
	if outcome := cl.countFailedAttempt(now, i, r); outcome != attemptRetryInPlace {
		r.result = outcome
		return sim.Never
	}
	if m.config.Processing.Failing.Backoff != scenario.SleepBetweenPolls {
		return cl.nextAttemptAt(now, m, r)
	}
	r.result = attemptRetryInPlace
	for k := m.nextCallIndex; k < m.callLimit; k++ {
		m.polledRecords[k].result, m.polledRecords[k].finishDelay = attemptPostponed, 0
	}
	m.unfinishedCalls, m.callLimit = m.unfinishedCalls-(m.callLimit-m.nextCallIndex), m.nextCallIndex
	return sim.Never
}

// countFailedAttempt counts a failed attempt and returns what happens to the record next.
func (cl *clients) countFailedAttempt(now sim.Time, i memberID, r *polledRecord) attemptResult {
	m := &cl.cluster.consumers.members[i]
	rule, known, id := m.config.Processing.Failing, cl.cluster.consumers.groups[m.group].failedRecords, cl.originalRecord(r.record, int32(m.group))
	x, failedBefore := known[id]
	if !failedBefore {
		x.original, x.firstFailureAt = *r, now
	}
	x.failureCount++
	if rule.BackoffBlocksConsumer() {
		if x.failuresByNode == nil {
			x.failuresByNode = map[nodeID]int{}
		}
		x.failuresByNode[m.node]++
	}
	known[id] = x
	cl.recordProcessingFailure(now, i, &x.original)
	outcome := attemptResultOf(rule.Then)
	if len(rule.Pauses) > 0 && x.failuresFor(m) > len(rule.Pauses) {
		outcome = attemptResultOf(rule.Last)
	}
	if !outcome.blocksPartition() {
		delete(x.failuresByNode, m.node)
	}
	if outcome.blocksPartition() && x.failureCount == 1 {
		cl.readCountsOf(m, r).retried++
	}
	return outcome
}

// readCountsOf returns the counters for the group and topic of a polled record, which must not come
// from a retry topic.
func (cl *clients) readCountsOf(m *memberState, r *polledRecord) *consumptionCounts {
	return &cl.cluster.metrics.consumption[cl.topology.groups[m.group].partitions[r.flatPartition].subscription]
}

// retryDueAt returns the earliest time at which a record may be processed. A record in a retry
// topic is due after the delay that belongs to its partition. All other records are due
// immediately.
func (cl *clients) retryDueAt(m *memberState, r *polledRecord) sim.Time {
	gp := &cl.topology.groups[m.group]
	if int(r.flatPartition) < gp.sourcePartitions {
		return 0
	}
	pauses := m.config.Processing.Failing.Pauses
	return cl.cluster.records[r.record].createdAt.Add(pauses[(int(r.flatPartition)-gp.sourcePartitions)/((len(gp.partitions)-gp.sourcePartitions)/len(pauses))])
}

// retryPartitionFor returns the partition of the retry topic to which a failed record is written.
func (cl *clients) retryPartitionFor(m *memberState, r *polledRecord) int32 {
	x := cl.cluster.consumers.groups[m.group].failedRecords[cl.originalRecord(r.record, int32(m.group))]
	gp := &cl.topology.groups[m.group]
	pauses := len(m.config.Processing.Failing.Pauses)
	partitionsPerStage := (len(gp.partitions) - gp.sourcePartitions) / pauses
	return int32((min(x.failureCount, pauses)-1)*partitionsPerStage + cl.topology.partitions[gp.partitions[x.original.flatPartition].partition].number%partitionsPerStage)
}

// nextAttemptAt returns the time at which a consumer retries a record that blocks its partition.
func (cl *clients) nextAttemptAt(now sim.Time, m *memberState, r *polledRecord) sim.Time {
	pauses := m.config.Processing.Failing.Pauses
	if len(pauses) == 0 || r.result == attemptNeedsRetryTopic {
		return now
	}
	return now.Add(pauses[min(cl.cluster.consumers.groups[m.group].failedRecords[cl.originalRecord(r.record, int32(m.group))].failuresFor(m), len(pauses))-1])
}

// settleFailedRecords removes from a poll the records that this consumer will not process, such as
// skipped ones and those sent to the retry topic. It marks records that block their partition as
// unfinished.
func (cl *clients) settleFailedRecords(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	g := &cl.cluster.consumers.groups[m.group]
	m.polledRecords = slices.DeleteFunc(m.polledRecords, func(r polledRecord) bool {
		passed := r.result == attemptSentToRetryTopic || r.result == attemptSkipped && m.processingStart.Add(r.finishDelay) <= now
		if passed && g.owners[r.flatPartition] == i {
			g.processedOffsets[r.flatPartition] = max(g.processedOffsets[r.flatPartition], r.offset+1)
		}
		return passed || r.result.blocksPartition() && !m.stillOwns(&r)
	})
	for k := range m.polledRecords {
		r := &m.polledRecords[k]
		if r.result.blocksPartition() {
			if r.result != attemptPostponed {
				m.owned[m.ownedIndex[r.flatPartition]].retryAt = cl.nextAttemptAt(now, m, r)
			}
			r.finishDelay = maxProcessingTime
		} else if at := m.processingStart.Add(r.finishDelay); at <= now {
			cl.finishRetries(at, i, r)
		}
	}
}

// finishRetries accounts for a record that was processed or dead-lettered. A record from a retry
// topic is counted in its source topic.
func (cl *clients) finishRetries(at sim.Time, i memberID, r *polledRecord) {
	m := &cl.cluster.consumers.members[i]
	first := r
	if int(r.flatPartition) >= cl.topology.groups[m.group].sourcePartitions {
		x := cl.cluster.consumers.groups[m.group].failedRecords[cl.originalRecord(r.record, int32(m.group))]
		first = &x.original
	}
	if r.result == attemptDeadLettered && cl.cluster.records[first.record].processedBy>>cl.topology.groups[m.group].bit&1 == 0 {
		cl.readCountsOf(m, first).deadLettered++
	}
	if first != r {
		cl.recordProcessed(at, i, first)
		cl.cluster.countProcessed(at, m.group, first)
	}
}

// seekToBlockedRecords rewinds each blocked partition to its first unprocessed record. The consumer
// continues to read its other partitions in the meantime.
func (cl *clients) seekToBlockedRecords(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	for k := range m.owned {
		if o := &m.owned[k]; o.processedOffset >= 0 && o.processedOffset != o.polledOffset {
			cl.seek(now, i, o, o.processedOffset, o.retryAt)
		}
	}
}

// seek moves a consumer's position in a partition to the given offset, and delays the next fetch
// until time at.
func (cl *clients) seek(now sim.Time, i memberID, o *ownedPartition, to kafka.Offset, at sim.Time) {
	cl.dropBufferedData(i, o.flatPartition)
	o.bufferedChunks, o.fetchingFrom = 0, -1 // the fetch in flight is for the old position
	o.fetchOffset, o.polledOffset, o.fetchedEpoch, o.retryAt = to, to, o.polledEpoch, at
	if at > now {
		cl.engine.Schedule(at, evConsumerFetchRetry, cl.cluster.consumers.members[i].node, 0)
	}
}
