package batch

import (
	"iter"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A librdkafkaConsumer holds the state that a consumer needs for the rules in which librdkafka
// 2.15.0 differs from the Java client: prefetching, batch calls, background commits and timers.
type librdkafkaConsumer struct {
	scanTimer         producer.ScanTimer
	reconnectBackoffs []producer.ReconnectBackoff // indexed by broker
	meanRecordBytes   float64                     // uncompressed size of recently fetched records
	callEndsAt        sim.Time                    // when the application's batch call times out
	isCallTimerSet    bool
	isCommitDeferred  bool // whether a background commit waits for a coordinator
	// lastCommit and unansweredPositions hold the latest background commit until it is answered.
	lastCommit          groups.GroupRequest
	unansweredPositions []partitionData
}

// resetLibrdkafka initializes the client of a consumer whose process starts.
func (m *memberState) resetLibrdkafka() {
	if m.rules.Prefetches {
		m.librdkafka = librdkafkaConsumer{
			scanTimer:         producer.NewScanTimer(&m.backoffRandom),
			reconnectBackoffs: make([]producer.ReconnectBackoff, len(m.fetchStateByBroker)),
		}
	}
}

// responsiveBrokerConn returns a connection for a request that any broker can answer. librdkafka
// repeats such a request to other brokers without waiting for the response, so an unresponsive
// broker hardly delays it (rd_kafka_topic_scan_all, rd_kafka_connect_any). The model sends a single
// request to a broker that responds.
func (cl *clients) responsiveBrokerConn(now sim.Time, node nodeID, timeout time.Duration) (to brokerConn) {
	for range cl.topology.clusterOf(node).brokerCount() {
		to = cl.bootstrapConn(now, node, timeout)
		if !cl.net.processes[to.broker].paused && !cl.wouldDialTimeOut(node, to.broker) {
			return to
		}
	}
	to.requestTimeout = producer.ScanInterval
	return to
}

// prefetchedRecordCount returns the number of records in a consumer's prefetch queue.
func (m *memberState) prefetchedRecordCount() (records int64) {
	for k := range m.ownedPartitions {
		if o := &m.ownedPartitions[k]; o.bufferedChunkCount > 0 {
			records += int64(o.fetchOffset - o.polledOffset)
		}
	}
	return records
}

// trackPrefetchedSize updates the moving average from which the size of the prefetch queue follows.
func (cl *clients) trackPrefetchedSize(m *memberState, b *batchState) {
	const headerBytes, weight = 61, 1.0 / 16
	if b.firstRecord < 0 {
		return
	}
	size := float64(b.bytes-headerBytes) / float64(b.recordCount) /
		cl.cluster.producers[b.producer].config.CompressionRatio
	mean := &m.librdkafka.meanRecordBytes
	if *mean == 0 {
		*mean = size
	}
	*mean += float64(weight * (size - *mean))
}

// prefetch fetches from every idle broker, whatever the application is doing. If the queue is full,
// the broker's partitions pause for fetch.queue.backoff.ms, even if the queue drains sooner
// (rd_kafka_toppar_fetch_decide).
func (cl *clients) prefetch(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	c := &m.config.Config.Librdkafka
	queued := m.prefetchedRecordCount()
	if m.isWaitingInPoll { // A batch call has already taken these records from the queue.
		queued -= m.config.Config.MaxPollRecords
	}
	isFull := queued >= c.QueueRecords || float64(queued)*m.librdkafka.meanRecordBytes >= float64(c.QueueBytes)
	for k := range m.ownedPartitions {
		o := &m.ownedPartitions[k]
		b := m.fetchSource(o)
		if b < 0 {
			cl.refreshMetadata(now, i, refreshMetadataLater)
			continue
		}
		switch s := &m.fetchStateByBroker[b]; {
		case s.inFlight || s.nextFetchAt > now || b == o.pendingFetchBroker || !m.canFetch(now, o):
		case isFull:
			cl.net.fetchPathOf(m.node, b).enter(now, stagePrefetchBackoff)
			s.nextFetchAt = now.Add(max(c.QueueBackoff, minRequestInterval))
			cl.engine.Schedule(s.nextFetchAt, evConsumerFetchRetry, m.node, int64(b))
		default:
			cl.sendConsumerFetch(now, i, b)
		}
	}
}

// backOffPrefetch pauses fetching from broker b after a failed request (rd_kafka_broker_fetch_backoff).
// Only the loss of a working connection causes an immediate metadata refresh (rd_kafka_broker_fail).
func (cl *clients) backOffPrefetch(now sim.Time, i memberID, b nodeID) {
	m := &cl.cluster.consumers.members[i]
	c := &m.config.Config
	s := &m.fetchStateByBroker[b]
	reconnect := &m.librdkafka.reconnectBackoffs[b]
	urgency := refreshMetadataNow
	s.nextFetchAt = now.Add(max(c.Librdkafka.FetchErrorBackoff, minRequestInterval))
	s.consecutiveFailures++
	if s.consecutiveFailures > 1 {
		reconnect.Advance(s.sentAt, &m.backoffRandom, c.ReconnectBackoff, c.ReconnectBackoffMax)
		reconnect.Advance(now, &m.backoffRandom, c.ReconnectBackoff, c.ReconnectBackoffMax)
		s.nextFetchAt = reconnect.Until
		urgency = refreshMetadataLater
	}
	cl.engine.Schedule(s.nextFetchAt, evConsumerFetchRetry, m.node, int64(b))
	cl.refreshMetadata(now, i, urgency)
}

// refreshLibrdkafkaMetadata schedules a metadata request: at once after an error, and otherwise at
// the next scan.
func (cl *clients) refreshLibrdkafkaMetadata(now sim.Time, i memberID, urgency metadataRefreshUrgency) {
	m := &cl.cluster.consumers.members[i]
	s := &m.metadata
	at := s.earliestRequestAt(now, m.config.Config.RetryBackoff)
	if urgency != refreshMetadataNow {
		at = m.librdkafka.scanTimer.Next(at)
	}
	if !s.inFlight && (s.scheduledRequestID == 0 || at < s.scheduledAt) {
		cl.scheduleMetadataRequest(i, at)
	}
}

// updateLibrdkafkaLeaders is updateJavaLeaders for librdkafka, which also discards its state for brokers
// that the metadata no longer lists (rd_kafka_metadata_decommission_unavailable_brokers).
func updateLibrdkafkaLeaders(m *memberState, views iter.Seq2[int32, *producer.PartitionMetadata]) (incomplete bool) {
	var forgotten []int
	for b := range m.fetchStateByBroker {
		if !m.java.conns[b].isMissingFromMetadata {
			continue
		}
		m.librdkafka.reconnectBackoffs[b] = producer.ReconnectBackoff{}
		m.fetchStateByBroker[b].nextFetchAt = 0
		losesRace := producer.ForgetsNewLeader(&m.backoffRandom)
		for partition, leader := range m.leaderByPartition {
			if losesRace && leader == nodeID(b) {
				forgotten = append(forgotten, partition)
			}
		}
	}
	incomplete = updateJavaLeaders(m, views)
	for _, partition := range forgotten {
		m.leaderByPartition[partition] = -1
	}
	return incomplete || len(forgotten) > 0 || m.hasUnreachableLeader()
}

// takeNextPrefetchedRecord starts the next call without involving the group protocol, if a record is
// waiting and the protocol has nothing to do. It only saves time, and reports whether it applied.
func (cl *clients) takeNextPrefetchedRecord(now sim.Time, i memberID) bool {
	m := &cl.cluster.consumers.members[i]
	if !m.rules.Prefetches || m.fetchBufferHead == len(m.fetchBuffer) || !m.stateMachine.IsIdle() {
		return false
	}
	cl.completePoll(now, i)
	return !m.isWaitingInPoll
}

// hasUnreachableLeader reports whether the last fetch from the leader of an owned partition failed.
func (m *memberState) hasUnreachableLeader() bool {
	for k := range m.ownedPartitions {
		b := m.leaderByPartition[m.ownedPartitions[k].groupPartitionIndex]
		if b >= 0 && m.fetchStateByBroker[b].consecutiveFailures > 0 {
			return true
		}
	}
	return false
}

// startBatchCall starts the timeout of a call such as consume(500).
func (c *librdkafkaConsumer) startBatchCall(now sim.Time) {
	c.callEndsAt = now.Add(scenario.BatchCallTimeout)
	c.isCallTimerSet = false
}

// waitForFullBatch reports whether a batch call keeps waiting although records are available, and
// schedules its timeout if so (rd_kafka_q_serve_rkmessages).
func (cl *clients) waitForFullBatch(now sim.Time, m *memberState) bool {
	c := &m.librdkafka
	limit := m.config.Config.MaxPollRecords
	if limit == 1 || m.prefetchedRecordCount() >= limit {
		return false
	}
	if !c.isCallTimerSet {
		if late := now.Sub(c.callEndsAt); late > 0 { // Skip the calls that returned nothing.
			c.callEndsAt = now.Add(scenario.BatchCallTimeout - late%scenario.BatchCallTimeout)
		}
		c.isCallTimerSet = true
		cl.engine.Schedule(c.callEndsAt, evBatchCallTimeout, m.node, 0)
	}
	return now < c.callEndsAt
}

// onBatchCallTimeout returns an incomplete batch to the application.
func (cl *clients) onBatchCallTimeout(now sim.Time, i memberID, _ int64) {
	m := &cl.cluster.consumers.members[i]
	if m.isWaitingInPoll && m.librdkafka.isCallTimerSet && now >= m.librdkafka.callEndsAt {
		cl.completePoll(now, i)
		m.librdkafka.startBatchCall(now)
	}
}

// commitStoredOffsets is librdkafka's background commit, which does not wait for the application.
// It is skipped during a rebalance (rd_kafka_cgrp_offset_commit_tmr_cb), and deferred while there is
// no coordinator (rd_kafka_cgrp_defer_offset_commit).
func (cl *clients) commitStoredOffsets(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	m.librdkafka.isCommitDeferred = m.coordinator < 0
	if m.stateMachine.State() != groups.MemberStable {
		return
	}
	m.storeFinishedOffsets(now)
	unanswered := m.autoCommit.requestID
	m.autoCommit.requestID = cl.commitPositions(now, i, false)
	if m.autoCommit.requestID == 0 {
		m.autoCommit.requestID = unanswered
		return
	}
	m.librdkafka.lastCommit, _ = m.stateMachine.CommitRequest()
	m.librdkafka.unansweredPositions = append(m.librdkafka.unansweredPositions[:0],
		cl.cluster.consumers.commitPartitionsBuffer...)
}

// resumeBackgroundCommits sends the commits that a new coordinator has missed. A commit whose
// connection failed is resent with its original member id (rd_kafka_handle_OffsetCommit). If the
// consumer has given up that id meanwhile, the commit renews the old member's session, and the group
// waits another session timeout for it. On real Kafka 4.3, a consumer lost its partitions 42 s into a
// pause of its coordinator and got them back 48 s later.
func (cl *clients) resumeBackgroundCommits(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	c := &m.librdkafka
	if len(c.unansweredPositions) > 0 && m.rules.ResendsCommits {
		m.autoCommit.requestID = cl.sendCommit(now, i, &c.lastCommit, c.unansweredPositions)
	}
	if c.isCommitDeferred {
		cl.commitStoredOffsets(now, i)
	}
}

// storeFinishedOffsets advances the positions past the finished records of the batch in progress.
// An application that stores offsets itself is assumed to do so after each record.
func (m *memberState) storeFinishedOffsets(now sim.Time) {
	if !m.isProcessing || m.forwardingProducer >= 0 {
		return
	}
	for k := range m.polledRecords {
		r := &m.polledRecords[k]
		finished := r.finishedCount(now.Sub(m.processingStart))
		if r.result != attemptSucceeded || finished == 0 {
			return
		}
		if m.stillOwnsPartitionOf(r) {
			o := &m.ownedPartitions[m.ownedIndexByPartition[r.groupPartitionIndex]]
			o.processedOffset = min(max(o.processedOffset, r.offset+kafka.Offset(finished)), o.polledOffset)
		}
	}
}

// coordinatorLookupBackoff returns the wait before a consumer looks up its coordinator again.
// librdkafka waits 500 ms if none was named, and 1 s if it cannot connect (rd_kafka_cgrp_serve).
func (m *memberState) coordinatorLookupBackoff(wasNamed bool) time.Duration {
	switch {
	case m.rules.Metadata != clientrules.MetadataFromAnyResponsive:
		return max(coordinatorRetryBackoff, m.config.Config.RetryBackoff)
	case wasNamed:
		return time.Second
	}
	return 500 * time.Millisecond
}
