package batch

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// onConsumerFetchReply handles a fetch response at a consumer.
func (cl *clients) onConsumerFetchReply(now sim.Time, id msgID) {
	msg := &cl.net.messages[id]
	i := cl.memberOf(msg.to)
	b := msg.from
	m := &cl.cluster.consumers.members[i]
	s := &m.fetchStateByBroker[b]
	if m.down || msg.requestNumber != s.requestID || !s.inFlight {
		cl.net.freeMessage(id)
		return
	}
	cl.endFetch(now, m, b)
	s.conn.lastUsedAt = now
	m.java.onResponse(b)
	cl.noteFetchResponse(now, msg)
	if msg.throttleTime > 0 {
		s.nextFetchAt = now.Add(msg.throttleTime)
		cl.engine.Schedule(s.nextFetchAt, evConsumerFetchRetry, m.node, int64(b))
	}
	if m.share != nil {
		cl.onShareResponse(now, i, id)
		return
	}
	msg.pendingPartitionCount = 1 // Hold one reference so that the response is not freed while it is being read.
	summary := cl.readFetchedPartitions(now, i, id)
	cl.releaseFetchResponse(id)
	if summary.needsMetadataRefresh {
		cl.refreshMetadata(now, i, refreshMetadataNow)
		if m.rules.RejoinsAfterLeaderChange {
			cl.rejoinAfterLeaderChange(now, i)
		}
	}
	// An error affects only its own partition. The consumer fetches from the broker again at once,
	// including that partition, until metadata shows another leader
	// (FetchCollector.handleInitializeErrors). franz-go backs off only if every partition in the
	// response failed (source.go fetch, allErrsStripped).
	if m.rules.BacksOffFailedFetch && summary.errorCount > 0 && summary.errorCount == summary.partitionCount {
		cl.net.fetchPathOf(m.node, b).enter(now, stageStaleMetadata)
		cl.backOffFetches(now, i, b)
	} else {
		m.fetchStateByBroker[b].consecutiveFailures = 0
	}
	if summary.hasData && m.isWaitingInPoll {
		cl.completePoll(now, i)
		if !m.rules.Prefetches {
			return
		}
	}
	cl.maybeFetch(now, i)
}

// readFetchedPartitions handles the partitions of a fetch response for which member i is still waiting.
func (cl *clients) readFetchedPartitions(now sim.Time, i memberID, id msgID) fetchSummary {
	msg := &cl.net.messages[id]
	m := &cl.cluster.consumers.members[i]
	b := msg.from
	var summary fetchSummary
	for k := range msg.partitions {
		p := &msg.partitions[k]
		at := m.ownedIndexByPartition[p.groupPartition]
		if at < 0 || m.ownedPartitions[at].assignmentID != p.kafkaProducerID {
			continue
		}
		o := &m.ownedPartitions[at]
		if o.pendingFetchBroker != b {
			continue // Ignore stale data: the partition's pending fetch was cancelled or went to a new leader.
		}
		o.pendingFetchBroker = -1
		if m.fetchLoop.isStopped {
			continue
		}
		if o.lastFetchEndsAt > 0 {
			cl.onLastFetchReply(now, i, o, id, int32(k))
			continue
		}
		summary.partitionCount++
		cl.handleFetchedPartition(now, id, int32(k), o, &summary)
	}
	return summary
}

// A fetchSummary summarizes one fetch response over all of its partitions.
type fetchSummary struct {
	partitionCount, errorCount int  // number of partitions in the response, and number of those with an error
	hasData                    bool // whether the response contains records
	needsMetadataRefresh       bool // whether an error in the response requires a metadata refresh
}

// handleFetchedPartition handles the result for one owned partition in a fetch response.
func (cl *clients) handleFetchedPartition(now sim.Time, id msgID, k int32, o *ownedPartition, summary *fetchSummary) {
	i := cl.memberOf(cl.net.messages[id].to)
	m := &cl.cluster.consumers.members[i]
	p := &cl.net.messages[id].partitions[k]
	if p.errorCode == fetchOK {
		o.failedFetchCount = 0
		cl.partitionMeter.onFetchResponse(m.groupIndex, o.groupPartitionIndex, now, cl.cluster.metrics.warmupEnd)
	}
	switch {
	case m.fetchesFromFollowers && cl.updateReadReplica(now, i, o, p):
	case p.errorCode == fetchOK && p.toOffset == 1 && p.endEntryIndex == p.firstEntryIndex:
		cl.onPositionResolved(now, i, o, p)
	case p.errorCode == fetchOK:
		cl.endRebalancePause(now, m, o, &cl.net.messages[id], p)
		if p.endEntryIndex > p.firstEntryIndex {
			cl.bufferFetchedData(now, i, o, id, k)
			summary.hasData = true
		}
	case o.bufferedChunkCount > 0 && (p.errorCode == fetchDiverging || p.errorCode == fetchOutOfRange):
		// Move the position only after the application has taken librdkafka's prefetched records.
		cl.delayFetch(now, m, o, m.config.Config.RetryBackoff)
	case p.errorCode == fetchDiverging:
		cl.onLogTruncated(now, i, o, p)
	case p.errorCode == fetchOutOfRange:
		cl.onOffsetOutOfRange(now, i, o, p)
	case m.rules.FetchRetry == clientrules.RetryPartition:
		cl.backOffPartition(now, m, o)
	case p.fromOffset < 0:
		// The leader failed to resolve a position such as "earliest" to an offset, so retry the lookup.
		cl.retryPositionLookup(now, i, o)
		summary.needsMetadataRefresh = true
	default:
		epoch := m.leaderEpochs[p.groupPartition]
		m.handleFetchError(o, p, summary)
		if m.rules.Prefetches && m.leaderEpochs[p.groupPartition] == epoch { // rd_kafka_toppar_fetch_backoff
			cl.delayFetch(now, m, o, m.config.Config.Librdkafka.FetchErrorBackoff)
		}
	}
}

// bufferFetchedData adds one partition's records from a fetch response to the consumer's fetch
// buffer.
func (cl *clients) bufferFetchedData(now sim.Time, i memberID, o *ownedPartition, id msgID, k int32) {
	m := &cl.cluster.consumers.members[i]
	msg := &cl.net.messages[id]
	p := &msg.partitions[k]
	cl.logConsumerFetch(now, i, msg.from, p)
	msg.pendingPartitionCount++
	c := appendZero(&m.fetchBuffer)
	c.fetchResponseID = id
	c.partitionDataIndex = k
	c.logEntryIndex = p.firstEntryIndex
	c.nextRecord = -1
	c.groupPartitionIndex = o.groupPartitionIndex
	c.assignmentID = o.assignmentID
	o.bufferedChunkCount++
	g := &cl.cluster.consumers.groups[m.groupIndex]
	if g.ownerByPartition[o.groupPartitionIndex] == i && !o.isConsumptionStopped {
		g.waits.setStatus(now, o.groupPartitionIndex, g.waits.readStatus(i, o, msg.from))
	}
	o.positionHint = p.logPosition + int64(p.endEntryIndex-p.firstEntryIndex)
	o.fetchedEpoch = msg.logEntries[p.endEntryIndex-1].leaderEpoch
	o.fetchOffset = p.toOffset
	if m.rules.Prefetches {
		cl.trackPrefetchedSize(m, &cl.cluster.batches[msg.logEntries[p.firstEntryIndex].batch])
	}
}

// endRebalancePause ends the pause of a partition whose owner has fetched from it successfully. A fetch
// that had to wait for a new record ends the pause when it was sent, because the partition was being
// consumed from then on. A former leader that has not learned of its successor answers without the
// partition's new records, which does not end the pause.
func (cl *clients) endRebalancePause(
	now sim.Time,
	m *memberState,
	o *ownedPartition,
	reply *message,
	p *partitionData,
) {
	since := &cl.cluster.consumers.groups[m.groupIndex].consumptionStoppedAt[o.groupPartitionIndex]
	if *since == sim.Never || o.isConsumptionStopped {
		return
	}
	leader, hasLeader := cl.cluster.leaderOf(o.partition)
	knowsLeader := hasLeader && leader.broker == m.leaderByPartition[o.groupPartitionIndex]
	if p.endEntryIndex == p.firstEntryIndex && !knowsLeader {
		return
	}
	end := now
	sentAt := m.fetchStateByBroker[reply.from].sentAt
	hadBacklog := p.endEntryIndex > p.firstEntryIndex &&
		cl.cluster.batches[reply.logEntries[p.firstEntryIndex].batch].firstAppendAt <= sentAt
	if !hadBacklog && sentAt >= *since {
		end = sentAt
	}
	cl.cluster.trackRebalancePause(m.groupIndex, *since, end)
	*since = sim.Never
}

// handleFetchError handles a partition error in a fetch response. After FENCED_LEADER_EPOCH,
// franz-go refreshes its metadata and validates the position before it fetches again (source.go
// handleReqResp). It adopts the leader hint only with NOT_LEADER_OR_FOLLOWER, which consumers never
// receive in this model. Java always adopts the hint (Metadata.updatePartitionLeadership).
func (m *memberState) handleFetchError(o *ownedPartition, p *partitionData, summary *fetchSummary) {
	switch {
	case m.rules.Metadata != clientrules.MetadataAfterMinAge:
		if p.leader > 0 && p.leaderEpoch > m.leaderEpochs[p.groupPartition] {
			m.leaderByPartition[p.groupPartition] = nodeID(p.leader) - 1
			m.leaderEpochs[p.groupPartition] = p.leaderEpoch
		}
		summary.needsMetadataRefresh = summary.needsMetadataRefresh || p.errorCode != fetchUnknownEpoch
		return
	case p.errorCode == fetchFencedEpoch:
		o.requireValidation()
	default:
		summary.errorCount++
	}
	summary.needsMetadataRefresh = true
}

// enterPoll simulates the application calling poll.
func (cl *clients) enterPoll(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if m.down {
		return
	}
	if m.stopStage != notStopping {
		cl.closeMember(now, i)
		return
	}
	if m.needsBackoff(now) {
		cl.startBackoffSleep(now, m)
		return
	}
	m.isProcessing = false
	m.isWaitingInPoll = true
	cl.cluster.setActivity(now, m, polling)
	m.librdkafka.startBatchCall(now)
	if cl.takeNextPrefetchedRecord(now, i) || (m.fetchLoop.isRejected && cl.takeQueuedBatch(now, i)) {
		return
	}
	cl.stepMemberStateMachine(now, i, (*groups.Member).OnPoll)
	cl.updateHeartbeatHold(now, i)
	m = &cl.cluster.consumers.members[i]
	// Return if a partition revocation during OnPoll has already started the next poll's processing.
	if m.isProcessing {
		return
	}
	if m.share != nil {
		cl.pollShareRecords(now, i)
		return
	}
	cl.maybeAutoCommit(now, i)
	if m.isProcessing {
		return
	}
	if m.fetchBufferHead < len(m.fetchBuffer) {
		cl.completePoll(now, i)
		return
	}
	cl.maybeFetch(now, i)
}

// maybeAutoCommit sends a Java consumer's automatic commit during a poll, even an empty one, if the
// commit interval has elapsed (ConsumerCoordinator.maybeAutoCommitOffsetsAsync). Without a
// coordinator, poll returns before that step (ConsumerCoordinator.poll), so the commit stays due.
// franz-go uses a timer instead (see onAutoCommitDue).
func (cl *clients) maybeAutoCommit(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if m.commitTiming != scenario.CommitAfterProcessing || m.rules.AutoCommit != clientrules.CommitInPoll ||
		now < m.autoCommitDueAt() || m.coordinator < 0 {
		return
	}
	if m.flush.isEnabled {
		if _, err := m.stateMachine.CommitRequest(); err != groups.NoGroupError || cl.startTaskFlush(now, i) {
			return // Kafka Streams postpones a commit during a rebalance (TaskManager.commit).
		}
	}
	m.nextAutoCommitAt = now.Add(m.config.Config.AutoCommitInterval)
	unanswered := m.autoCommit.requestID
	m.autoCommit.requestID = cmp.Or(cl.commitPositions(now, i, false), unanswered)
}

// autoCommitDueAt returns the end of a Java consumer's commit interval. Each rebalance restarts the
// interval (ConsumerCoordinator.onJoinComplete), so the members of a group commit at the same time.
func (m *memberState) autoCommitDueAt() sim.Time {
	if joined := m.stateMachine.JoinedAt(); joined > sim.Time(prologueDuration) {
		return max(m.nextAutoCommitAt, joined.Add(m.config.Config.AutoCommitInterval))
	}
	return m.nextAutoCommitAt
}

// completePoll returns up to max.poll.records buffered records to the application and starts
// processing them.
func (cl *clients) completePoll(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if cl.isBlockedByProducer(m) {
		cl.cluster.setActivity(now, m, blockedByProducer)
		return
	}
	cl.cluster.setActivity(now, m, polling)
	if m.rules.PollNeedsCoordinator && m.coordinator < 0 {
		return
	}
	if m.rules.WaitsForFullBatch && cl.waitForFullBatch(now, m) {
		cl.holdFetches(now, m)
		return
	}
	cl.releaseFetches(now, m)
	cl.takeBufferedRecords(m, min(cl.planCalls(now, m), m.recordsUntilCommit(now)))
	if len(m.polledRecords) == 0 {
		cl.maybeFetch(now, i)
		return
	}
	cl.logPolledRecords(now, i)
	m.isWaitingInPoll = false
	m.isProcessing = true
	m.planCommitWaits()
	commitFirst := m.commitTiming == scenario.CommitBeforeProcessing && m.awaitsCommitFirst() && !m.calls.impliesCommits
	m.processingStart = sim.Never
	if !commitFirst {
		cl.startProcessing(now, i)
	}
	cl.stepMemberStateMachine(now, i, (*groups.Member).OnProcessingStarted)
	cl.updateHeartbeatHold(now, i)
	m = &cl.cluster.consumers.members[i]
	if commitFirst {
		cl.commitBeforeProcessing(now, i)
	} else if m.commitTiming == scenario.CommitBeforeProcessing && !m.calls.impliesCommits {
		cl.commitPositions(now, i, false)
	}
	if m.rules.Prefetches { // Its fetches do not depend on polls.
		return
	}
	cl.cluster.consumers.members[i].isReturningRecords = true
	cl.maybeFetch(now, i)
	cl.cluster.consumers.members[i].isReturningRecords = false
}

// takeBufferedRecords fills the current poll with at most room records from the fetch buffer.
func (cl *clients) takeBufferedRecords(m *memberState, room int64) {
	m.polledRecords = m.polledRecords[:0]
	m.shared.polledPartitions = m.shared.polledPartitions[:0]
	for m.fetchBufferHead < len(m.fetchBuffer) && room > 0 {
		c := &m.fetchBuffer[m.fetchBufferHead]
		at := m.ownedIndexByPartition[c.groupPartitionIndex]
		if at < 0 || m.ownedPartitions[at].assignmentID != c.assignmentID ||
			m.ownedPartitions[at].isConsumptionStopped {
			cl.releaseFetchResponse(c.fetchResponseID)
			m.fetchBufferHead++
			continue
		}
		m.calls.broker = cl.net.messages[c.fetchResponseID].from
		m.shared.notePolled(c.groupPartitionIndex)
		limit := room
		if m.calls.areConcurrent {
			limit = 1
		}
		unused := limit
		m.calls.endsBatch = cl.moveChunkRecordsToPoll(m, c, &m.ownedPartitions[at], &unused)
		room -= limit - unused
		if m.calls.endsBatch {
			m.ownedPartitions[at].bufferedChunkCount--
			cl.releaseFetchResponse(c.fetchResponseID)
			m.fetchBufferHead++
		}
		if m.rules.InterleavesPartitions {
			m.moveChunksToBack(&m.ownedPartitions[at])
		}
		if len(m.polledRecords) > 0 && (m.calls.areCombined || m.rules.ProcessesFetchedBatches) {
			break
		}
	}
	m.fetchBuffer, m.fetchBufferHead = compactQueue(m.fetchBuffer, m.fetchBufferHead, 64)
}

// moveChunksToBack gives the other partitions a turn by moving a partition's chunks to the end of the fetch buffer.
func (m *memberState) moveChunksToBack(o *ownedPartition) {
	end := m.fetchBufferHead
	for left := o.bufferedChunkCount; left > 0; end++ {
		if c := m.fetchBuffer[end]; c.groupPartitionIndex == o.groupPartitionIndex {
			m.fetchBuffer = append(m.fetchBuffer, c)
			left--
		}
	}
	head := end
	for _, c := range slices.Backward(m.fetchBuffer[m.fetchBufferHead:end]) {
		if c.groupPartitionIndex != o.groupPartitionIndex {
			head--
			m.fetchBuffer[head] = c
		}
	}
	m.fetchBufferHead = head
}

// moveChunkRecordsToPoll moves records from a chunk of a fetch response into the current poll, and
// reports whether the chunk is exhausted. A fetch returns whole batches, so records before the
// consumer's position are skipped, as in real clients. room is the number of records that the poll can still take.
func (cl *clients) moveChunkRecordsToPoll(m *memberState, c *fetchedChunk, o *ownedPartition, room *int64) bool {
	msg := &cl.net.messages[c.fetchResponseID]
	p := &msg.partitions[c.partitionDataIndex]
	for c.logEntryIndex < p.endEntryIndex {
		e := &msg.logEntries[c.logEntryIndex]
		batch := &cl.cluster.batches[e.batch]
		if batch.aborted && m.config.Config.ReadCommitted {
			cl.servers.skipUndeliverableRecords(m, o, e.baseOffset+kafka.Offset(batch.recordCount))
			c.logEntryIndex++
			continue
		}
		if c.nextRecord < 0 {
			c.nextRecord = batch.firstRecord
			c.indexInBatch = 0
		}
		for c.indexInBatch < batch.recordCount && c.nextRecord >= 0 {
			offset := e.baseOffset + kafka.Offset(c.indexInBatch)
			n := cl.cluster.records[c.nextRecord].count
			switch {
			case offset < o.polledOffset:
				n = int32(min(kafka.Offset(n), o.polledOffset-offset))
			case *room == 0:
				return false
			case cl.cluster.isRemoved(e, offset):
				cl.cluster.countSupersededRecord(m.groupIndex, c.groupPartitionIndex, e.batch, c.nextRecord)
				cl.servers.skipUndeliverableRecords(m, o, offset+1)
				o.polledEpoch = e.leaderEpoch
			default:
				n = m.addToPoll(o, e, c, &cl.cluster.records[c.nextRecord], *room)
				*room -= int64(n)
			}
			c.nextRecord = cl.cluster.splitRange(c.nextRecord, n)
			c.indexInBatch += n
		}
		o.polledOffset = max(o.polledOffset, e.baseOffset+kafka.Offset(batch.recordCount))
		c.logEntryIndex++
		c.nextRecord = -1
	}
	return true
}

// addToPoll adds at most room records of the next range of a chunk to the current poll, and returns their number.
func (m *memberState) addToPoll(o *ownedPartition, e *logEntry, c *fetchedChunk, r *recordRange, room int64) int32 {
	n := int32(min(int64(r.count), room))
	offset := e.baseOffset + kafka.Offset(c.indexInBatch)
	if n > 1 && processesSingleRecords(&m.config.Processing) {
		n = 1
	}
	p := appendZero(&m.polledRecords)
	p.record = c.nextRecord
	p.count = n
	p.groupPartitionIndex = c.groupPartitionIndex
	p.batch = e.batch
	p.offset = offset
	p.createdAt = r.first
	p.assignmentID = o.assignmentID
	o.polledOffset = offset + kafka.Offset(n)
	o.polledEpoch = e.leaderEpoch
	o.polledTimestamp = r.at(n - 1)
	return n
}

// onPollProcessingDone handles the end of a poll's processing, or of a backoff sleep.
func (cl *clients) onPollProcessingDone(now sim.Time, i memberID, pollGeneration int64) {
	m := &cl.cluster.consumers.members[i]
	if m.down || m.pollGeneration != pollGeneration || !m.isProcessing {
		return
	}
	if m.share != nil {
		cl.finishSharePoll(now, i)
		return
	}
	if m.flush.pollGeneration == pollGeneration {
		cl.flushNextTask(now, i)
		return
	}
	if m.isSleeping() {
		if m.endBackoffSleep() {
			cl.logPolledRecords(now, i)
			cl.startProcessing(now, i)
			return
		}
	} else {
		cl.forwardPolledRecords(now, i)
		if m.config.Processing.Failing.BackoffBlocksConsumer() {
			cl.setRetryBackoff(now, i)
		}
		cl.markPolledRecordsProcessed(now, i)
	}
	if len(m.retryBackoffSleep.remainingRecords) > 0 && !m.hasForwardingFailed {
		cl.startBackoffSleep(now, m)
		return
	}
	if m.hasForwardingFailed {
		cl.rewindToFirstUnackedOffsets(m)
	} else if m.config.Processing.Failing != nil {
		cl.seekToBlockedRecords(now, i)
	}
	cl.commitAndPollAgain(now, i)
}

// commitAndPollAgain starts the commit that is due after a poll, or else the next poll.
func (cl *clients) commitAndPollAgain(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if m.isExactlyOnce() {
		if m.isTxnCommitDue || m.hasProcessedForCommitInterval(now) {
			cl.onTxnCommitDue(now, i)
			return
		}
	} else if !cl.applyImpliedCommits(i, true) && m.commitTiming == scenario.CommitAfterEachPoll && m.isCommitDue() {
		cl.startSyncCommit(now, i)
		return
	}
	cl.enterPoll(now, i)
}

// markPolledRecordsProcessed counts the polled records that have been processed by now and advances the
// positions past them. If the poll is not finished, each position stops at its partition's first
// unprocessed record.
func (cl *clients) markPolledRecordsProcessed(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	cl.cluster.setActivity(now, m, polling)
	if m.share != nil {
		cl.countProcessedShareRecords(now, i)
		return
	}
	m.workBeforeCurrentPoll = m.processingTotalsAt(now)
	cl.cluster.splitPollAt(m, now.Sub(m.processingStart))
	if m.config.Processing.Failing != nil {
		cl.resolveFailedPolledRecords(now, i)
	}
	for k := range m.ownedPartitions {
		o := &m.ownedPartitions[k]
		if o.processedOffset < o.polledOffset && o.processedOffset != positionUnknown {
			o.processedOffset = o.polledOffset
		}
	}
	for k := range m.polledRecords {
		r := &m.polledRecords[k]
		if at := m.processingStart.Add(r.finishDelay); at <= now {
			if !m.isExactlyOnce() {
				cl.cluster.countProcessedRecords(at, m, r)
			} else if m.stillOwnsPartitionOf(r) {
				m.txnRecords = append(m.txnRecords, *r)
				m.txnRecords[len(m.txnRecords)-1].finishDelay = at.Sub(0)
			}
		} else if at := m.ownedIndexByPartition[r.groupPartitionIndex]; at >= 0 {
			m.ownedPartitions[at].processedOffset = min(m.ownedPartitions[at].processedOffset, r.offset)
		}
	}
	g := &cl.cluster.consumers.groups[m.groupIndex]
	for k := range m.polledRecords {
		r := &m.polledRecords[k]
		at := m.ownedIndexByPartition[r.groupPartitionIndex]
		if at >= 0 && g.ownerByPartition[r.groupPartitionIndex] == i {
			g.processedOffsets[r.groupPartitionIndex] = max(g.processedOffsets[r.groupPartitionIndex],
				m.ownedPartitions[at].processedOffset)
		}
	}
	m.polledRecords = m.polledRecords[:0]
	m.isProcessing = false
	cl.logPollEnd(now, i)
}
