package batch

import (
	"cmp"

	"github.com/kafkasim/kafkasim/models/kafka"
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
	s := &m.fetchSources[b]
	if m.down || msg.requestNumber != s.requestID || !s.inFlight {
		cl.net.freeMessage(id)
		return
	}
	s.inFlight = false
	s.conn.lastUsedAt = now
	m.java.onResponse(b)
	if msg.throttleTime > 0 {
		s.retryAt = now.Add(msg.throttleTime)
		cl.engine.Schedule(s.retryAt, evConsumerFetchRetry, m.node, int64(b))
	}
	msg.pendingParts = 1 // hold a reference while the response is being read
	var summary fetchSummary
	for k := range msg.parts {
		p := &msg.parts[k]
		at := m.ownedIndex[p.groupPartition]
		if at < 0 || m.owned[at].assignmentID != p.pid {
			continue
		}
		o := &m.owned[at]
		if o.fetchingFrom != b {
			continue // leadership moved, and the fetch went to another broker
		}
		o.fetchingFrom = -1
		summary.partitionCount++
		cl.handleFetchedPartition(now, id, int32(k), o, &summary)
	}
	cl.freeChunk(fetchedChunk{message: id})
	if summary.needsMetadata {
		cl.refreshMetadata(now, i, refreshNow)
	}
	// An error affects only its own partition. The consumer fetches from the broker again at once,
	// including that partition, until metadata shows another leader
	// (FetchCollector.handleInitializeErrors). franz-go backs off only if every partition in the
	// response failed (source.go fetch, allErrsStripped).
	if m.isFranzGo() && summary.errorCount > 0 && summary.errorCount == summary.partitionCount {
		cl.backOffFetches(now, i, b)
	} else {
		m.fetchSources[b].failures = 0
	}
	if summary.hasData && m.polling {
		cl.completePoll(now, i)
		return
	}
	cl.maybeFetch(now, i)
}

// A fetchSummary summarizes one fetch response over all of its partitions.
type fetchSummary struct {
	partitionCount, errorCount int  // partitions in the response, and how many of them failed
	hasData                    bool // the response contains records
	needsMetadata              bool // an error calls for a metadata refresh
}

// handleFetchedPartition handles the result for one owned partition in a fetch response.
func (cl *clients) handleFetchedPartition(now sim.Time, id msgID, k int32, o *ownedPartition, summary *fetchSummary) {
	i := cl.memberOf(cl.net.messages[id].to)
	m := &cl.cluster.consumers.members[i]
	p := &cl.net.messages[id].parts[k]
	if p.errorCode == fetchOK {
		cl.partitionMeter.onFetchResponse(m.group, o.flatPartition, now, cl.cluster.metrics.warmupEnd)
	}
	switch {
	case p.errorCode == fetchOK && p.to == 1 && p.endEntry == p.firstEntry:
		cl.onPositionResolved(now, i, o, p)
	case p.errorCode == fetchOK:
		if p.endEntry > p.firstEntry {
			cl.bufferFetchedData(now, i, o, id, k)
			summary.hasData = true
		}
	case p.errorCode == fetchDiverging:
		cl.onLogTruncated(now, i, o, p)
	case p.errorCode == fetchOutOfRange:
		cl.onOffsetOutOfRange(now, i, o, p)
	case p.from < 0: // the position has not been resolved to an offset yet
		cl.retryPositionLookup(now, i, o)
		summary.needsMetadata = true
	default:
		m.handleFetchError(o, p, summary)
	}
}

// bufferFetchedData adds one partition's records from a fetch response to the consumer's fetch
// buffer.
func (cl *clients) bufferFetchedData(now sim.Time, i memberID, o *ownedPartition, id msgID, k int32) {
	m := &cl.cluster.consumers.members[i]
	msg := &cl.net.messages[id]
	p := &msg.parts[k]
	cl.recordFetch(now, i, msg.from, p)
	msg.pendingParts++
	m.fetchBuffer = append(m.fetchBuffer, fetchedChunk{message: id, partIndex: k, entryIndex: p.firstEntry, nextRecord: -1, flatPartition: o.flatPartition, assignmentID: o.assignmentID})
	o.bufferedChunks++
	o.positionHint = p.position
	o.fetchedEpoch = msg.entries[p.endEntry-1].leaderEpoch
	o.fetchOffset = p.to
	g := &cl.cluster.consumers.groups[m.group]
	if since := g.stoppedAt[o.flatPartition]; since != sim.Never {
		cl.cluster.trackRebalancePause(m.group, since, now)
		g.stoppedAt[o.flatPartition] = sim.Never
	}
}

// handleFetchError handles a partition error in a fetch response. After FENCED_LEADER_EPOCH,
// franz-go refreshes its metadata and validates the position before it fetches again (source.go
// handleReqResp). It adopts the leader hint only with NOT_LEADER_OR_FOLLOWER, which consumers never
// receive in this model. Java always adopts the hint (Metadata.updatePartitionLeadership).
func (m *memberState) handleFetchError(o *ownedPartition, p *partitionData, summary *fetchSummary) {
	switch {
	case !m.isFranzGo():
		if p.leader > 0 && p.leaderEpoch > m.leaderEpochs[p.groupPartition] {
			m.leaders[p.groupPartition], m.leaderEpochs[p.groupPartition] = nodeID(p.leader)-1, p.leaderEpoch
		}
		summary.needsMetadata = summary.needsMetadata || p.errorCode != fetchUnknownEpoch
		return
	case p.errorCode == fetchFencedEpoch:
		o.requireValidation()
	default:
		summary.errorCount++
	}
	summary.needsMetadata = true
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
		m.sleep(&cl.engine)
		return
	}
	m.processing = false
	m.polling = true
	cl.stepMember(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.OnPoll(now, out)
	})
	if m = &cl.cluster.consumers.members[i]; m.processing { // a revocation with nothing to commit has already resumed polling
		return
	}
	cl.maybeAutoCommit(now, i)
	if m.bufferHead < len(m.fetchBuffer) {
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
	if m.config.Commit != scenario.CommitAfterProcessing || m.config.Client != scenario.Java || now < m.autoCommitDueAt() || m.coordinator < 0 {
		return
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
		return
	}
	m.polledRecords = m.polledRecords[:0]
	limit := m.config.Config.MaxPollRecords
	for m.bufferHead < len(m.fetchBuffer) && int64(len(m.polledRecords)) < limit {
		c := &m.fetchBuffer[m.bufferHead]
		at := m.ownedIndex[c.flatPartition]
		if at < 0 || m.owned[at].assignmentID != c.assignmentID || m.owned[at].stopped {
			cl.freeChunk(*c)
			m.bufferHead++
			continue
		}
		if cl.takeRecords(m, c, &m.owned[at], limit) {
			m.owned[at].bufferedChunks--
			cl.freeChunk(*c)
			m.bufferHead++
		}
	}
	if m.bufferHead == len(m.fetchBuffer) {
		m.fetchBuffer, m.bufferHead = m.fetchBuffer[:0], 0
	} else if m.bufferHead > 64 && m.bufferHead > len(m.fetchBuffer)/2 {
		n := copy(m.fetchBuffer, m.fetchBuffer[m.bufferHead:])
		m.fetchBuffer, m.bufferHead = m.fetchBuffer[:n], 0
	}
	if len(m.polledRecords) == 0 {
		cl.maybeFetch(now, i)
		return
	}
	cl.recordPoll(now, i)
	m.polling, m.processing = false, true
	commitFirst := m.config.Delivery == scenario.AtMostOnce
	if m.processingStart = sim.Never; !commitFirst {
		cl.startProcessing(now, i)
	}
	cl.stepMember(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.OnProcessing(now, out)
	})
	if m = &cl.cluster.consumers.members[i]; commitFirst {
		cl.commitBeforeProcessing(now, i)
	} else if m.config.Commit == scenario.CommitBeforeProcessing {
		cl.commitPositions(now, i, false)
	}
	cl.cluster.consumers.members[i].isReturningRecords = true
	cl.maybeFetch(now, i)
	cl.cluster.consumers.members[i].isReturningRecords = false
}

// takeRecords moves records from a chunk into the current poll and reports whether the chunk is
// exhausted. A fetch returns whole batches, so records before the position are skipped, as in real
// clients.
func (cl *clients) takeRecords(m *memberState, c *fetchedChunk, o *ownedPartition, limit int64) bool {
	msg := &cl.net.messages[c.message]
	p := &msg.parts[c.partIndex]
	for c.entryIndex < p.endEntry {
		e := &msg.entries[c.entryIndex]
		batch := &cl.cluster.batches[e.batch]
		if batch.aborted && m.config.Config.ReadCommitted {
			cl.servers.skipAbortedRecords(m, o, e.baseOffset+kafka.Offset(batch.recordCount))
			c.entryIndex++
			continue
		}
		if c.nextRecord < 0 {
			c.nextRecord, c.indexInBatch = batch.firstRecord, 0
		}
		for c.indexInBatch < batch.recordCount && c.nextRecord >= 0 {
			offset := e.baseOffset + kafka.Offset(c.indexInBatch)
			if offset >= o.polledOffset {
				if int64(len(m.polledRecords)) >= limit {
					return false
				}
				m.polledRecords = append(m.polledRecords, polledRecord{record: c.nextRecord, flatPartition: c.flatPartition, offset: offset, batch: e.batch, assignmentID: o.assignmentID})
				o.polledOffset, o.polledEpoch, o.lastPolledRecord = offset+1, e.leaderEpoch, c.nextRecord
			}
			c.nextRecord = cl.cluster.records[c.nextRecord].next
			c.indexInBatch++
		}
		o.polledOffset = max(o.polledOffset, e.baseOffset+kafka.Offset(batch.recordCount))
		c.entryIndex++
		c.nextRecord = -1
	}
	return true
}

// onPollDone handles the end of a poll's processing, or of a backoff sleep.
func (cl *clients) onPollDone(now sim.Time, i memberID, polls int64) {
	m := &cl.cluster.consumers.members[i]
	if m.down || m.pollGeneration != polls || !m.processing {
		return
	}
	if m.isSleeping() {
		if m.wake() {
			cl.recordPoll(now, i)
			cl.startProcessing(now, i)
			return
		}
	} else {
		cl.forwardPolled(now, i)
		if m.config.Processing.Failing.BackoffBlocksConsumer() {
			cl.setRetryBackoff(now, i)
		}
		cl.settlePolledRecords(now, i)
	}
	if len(m.backoff.remainingRecords) > 0 && !m.hasFailed {
		m.sleep(&cl.engine)
		return
	}
	if m.hasFailed {
		cl.rewindToUnacked(m)
	} else if m.config.Processing.Failing != nil {
		cl.seekToBlockedRecords(now, i)
	}
	if m.isExactlyOnce() {
		if m.isCommitDue {
			cl.commitConsumerTxn(now, i)
			return
		}
	} else if m.config.Commit == scenario.CommitAfterEachPoll {
		if ticket := cl.commitPositions(now, i, true); ticket != 0 {
			m.syncCommitID = ticket
			return
		}
	}
	cl.enterPoll(now, i)
}

// settlePolledRecords counts the polled records that have been processed by now and advances the
// positions past them. If the poll is not finished, each position stops at its partition's first
// unprocessed record.
func (cl *clients) settlePolledRecords(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	m.priorWork = m.totalsAt(now)
	if m.config.Processing.Failing != nil {
		cl.settleFailedRecords(now, i)
	}
	for k := range m.owned {
		o := &m.owned[k]
		if o.processedOffset < o.polledOffset && o.processedOffset != positionUnknown {
			o.processedOffset = o.polledOffset
		}
	}
	for k := range m.polledRecords {
		r := &m.polledRecords[k]
		if at := m.processingStart.Add(r.finishDelay); at <= now {
			if !m.isExactlyOnce() {
				cl.recordProcessed(at, i, r)
				cl.cluster.countProcessed(at, m.group, r)
			} else if m.stillOwns(r) {
				m.txnRecords = append(m.txnRecords, *r)
			}
		} else if at := m.ownedIndex[r.flatPartition]; at >= 0 {
			m.owned[at].processedOffset = min(m.owned[at].processedOffset, r.offset)
		}
	}
	g := &cl.cluster.consumers.groups[m.group]
	for k := range m.polledRecords {
		r := &m.polledRecords[k]
		if at := m.ownedIndex[r.flatPartition]; at >= 0 && g.owners[r.flatPartition] == i {
			g.processedOffsets[r.flatPartition] = max(g.processedOffsets[r.flatPartition], m.owned[at].processedOffset)
		}
	}
	m.polledRecords = m.polledRecords[:0]
	m.processing = false
	cl.recordPollEnd(now, i)
}
