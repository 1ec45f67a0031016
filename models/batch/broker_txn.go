package batch

import (
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A transactionTable holds the brokers' view of open transactions: the coordinators' decisions, and
// how far read_committed consumers may read. Such consumers stop at the first record of any open
// transaction, even if later records come from other producers (kafka.md A.13).
//
// Transactional requests between brokers are not simulated as messages, because that would cost as
// much as simulating the records. Instead, the model derives from the state of the brokers whether
// a coordinator is available, can log its decision and can write a marker. Request durations are
// drawn from the machine and network models. Markers occupy no offsets in the logs.
type transactionTable struct {
	// transaction state of each producer instance; empty if no producer is transactional
	byProducer []transaction
	// per partition: first offsets of open transactions, in ascending order
	openTxnStartsByPartition [][]txnFirstOffset
	// per partition: leader epoch of the log that openTxnStartsByPartition refers to
	leaderEpochs        []kafka.LeaderEpoch
	releasesByPartition [][]txnRelease // per partition: the advances of the last stable offset, in order
}

// A transaction is the coordinator's state of one transactional producer instance.
type transaction struct {
	// producerEpoch is the only producer epoch that brokers accept. Every commit and abort
	// increments it (KIP-890), so an epoch identifies a transaction.
	producerEpoch int32
	epochAtBegin  int32 // producer epoch in which the open transaction began
	// time at which the transaction's first partition was added; Never if none is open
	startedAt       sim.Time
	markersPending  bool      // whether the transaction is committed or aborted but still has markers to write
	batches         []batchID // batches appended in the open transaction
	partitions      []kafka.PartitionID
	consumerOffsets []partitionOffset // consumer offsets to be committed with the transaction
	// whether the coordinator decided to commit the transaction rather than abort it
	isCommitDecision bool
	// position in __consumer_offsets at which the transaction's consumer offsets were written
	offsetsLocation         txnOffsetsLocation
	unresponsiveCoordinator nodeID   // coordinator with an unanswered request, or -1
	unresponsiveSince       sim.Time // when the unanswered request was sent
}

// begin opens a transaction unless one is open. Its timeout runs from the moment the coordinator adds the first
// partition, before anything is appended (TransactionMetadata.prepareAddPartitions).
func (t *transaction) begin(now sim.Time) {
	if t.startedAt == sim.Never {
		t.startedAt = now
		t.epochAtBegin = t.producerEpoch
		t.batches = t.batches[:0]
	}
}

// A txnOffsetsLocation is the place in a __consumer_offsets log where a transaction's offsets were
// written.
type txnOffsetsLocation struct {
	leaderEpoch kafka.LeaderEpoch
	endOffset   kafka.Offset // log end offset after the consumer offsets were written; 0 until then
}

// A txnFirstOffset is the first offset of a producer's open transaction in a partition.
type txnFirstOffset struct {
	producer producerID
	offset   kafka.Offset
}

// addPartition stores the first offset of a producer's open transaction in a partition, which holds
// back the last stable offset. Later batches of the same transaction have no effect.
func (t *transactionTable) addPartition(producer producerID, p kafka.PartitionID, offset kafka.Offset) {
	open := &t.byProducer[producer]
	for _, s := range t.openTxnStartsByPartition[p] {
		if s.producer == producer {
			return
		}
	}
	t.openTxnStartsByPartition[p] = append(t.openTxnStartsByPartition[p], txnFirstOffset{producer, offset})
	open.partitions = append(open.partitions, p)
}

// addPartitionOfRejectedBatch makes a transaction need a marker in the partition of a batch that
// was not appended. The leader adds the partition before it checks min.insync.replicas.
func (t *transactionTable) addPartitionOfRejectedBatch(b *batchState) {
	if !t.containsBatch(b) {
		return
	}
	if open := &t.byProducer[b.producer]; !open.markersPending && !slices.Contains(open.partitions, b.partition) {
		open.partitions = append(open.partitions, b.partition)
	}
}

// isOpen reports whether a producer has a transaction that is undecided or whose markers are not
// all written.
func (t *transactionTable) isOpen(producer producerID) bool {
	return len(t.byProducer) > 0 && t.byProducer[producer].startedAt != sim.Never
}

// containsBatch reports whether a batch belongs to its producer's open transaction.
func (t *transactionTable) containsBatch(b *batchState) bool {
	if b.outcome == batchFromGroupCoordinator || len(t.byProducer) == 0 {
		return false
	}
	open := &t.byProducer[b.producer]
	return open.startedAt != sim.Never && b.txnEpoch == open.epochAtBegin
}

// removePartition removes a producer's transaction from a partition, which lets the last stable
// offset advance.
func (t *transactionTable) removePartition(now sim.Time, producer producerID, p kafka.PartitionID) {
	starts := t.openTxnStartsByPartition[p]
	for i := range starts {
		if starts[i].producer == producer {
			if i == 0 {
				t.releasesByPartition[p] = append(t.releasesByPartition[p], txnRelease{starts[0].offset, now})
			}
			t.openTxnStartsByPartition[p] = append(starts[:i], starts[i+1:]...)
			return
		}
	}
}

// A txnRelease is the end of a partition's earliest open transaction.
type txnRelease struct {
	firstOffset kafka.Offset
	at          sim.Time
}

// stableAt returns when the last transaction that held back an offset ended: 0 if there was none, and
// Never if it is still open.
func (t *transactionTable) stableAt(p kafka.PartitionID, offset kafka.Offset) sim.Time {
	if len(t.releasesByPartition) == 0 {
		return 0
	}
	if t.lastStableOffset(p, offset+1) <= offset {
		return sim.Never
	}
	releases := t.releasesByPartition[p]
	if n := sort.Search(len(releases), func(i int) bool { return releases[i].firstOffset > offset }); n > 0 {
		return releases[n-1].at
	}
	return 0
}

// lastStableOffset returns the lower of a partition's high watermark and the first offset of its
// earliest open transaction (UnifiedLog.lastStableOffset).
func (t *transactionTable) lastStableOffset(p kafka.PartitionID, hw kafka.Offset) kafka.Offset {
	if len(t.openTxnStartsByPartition) == 0 || len(t.openTxnStartsByPartition[p]) == 0 {
		return hw
	}
	return min(hw, t.openTxnStartsByPartition[p][0].offset)
}

// Timeouts and sizes of transactional requests between brokers. While the markers of a producer's
// previous transaction are pending, adding a partition is retried every concurrentTxnRetryBackoff for up
// to concurrentTxnTimeout (add.partitions.to.txn.retry.backoff.ms and its maximum).
// txnRequestTimeout is request.timeout.ms, and txnRetryBackoff is the delay before a failed marker
// is retried.
const (
	concurrentTxnRetryBackoff = 20 * time.Millisecond
	concurrentTxnTimeout      = 100 * time.Millisecond
	txnRequestTimeout         = 30 * time.Second
	txnRetryBackoff           = 100 * time.Millisecond
	txnRequestBytes           = 150
)

// resetTransactions initializes the transaction table and schedules the coordinators' periodic
// timeout checks. Each check has a random phase, because its coordinator started long ago.
func (s *servers) resetTransactions() {
	for i := range s.cluster.producers {
		if !s.cluster.producers[i].config.Transactional {
			continue
		}
		if len(s.cluster.transactions.byProducer) == 0 {
			partitions := len(s.topology.partitions)
			s.cluster.transactions = transactionTable{
				make([]transaction, len(s.cluster.producers)),
				make([][]txnFirstOffset, partitions),
				make([]kafka.LeaderEpoch, partitions),
				make([][]txnRelease, partitions),
			}
			for k := range s.cluster.transactions.byProducer {
				s.cluster.transactions.byProducer[k].startedAt = sim.Never
				s.cluster.transactions.byProducer[k].unresponsiveCoordinator = -1
			}
		}
		pp := &s.topology.producers[i]
		phases := rng.New(s.seed,
			entityName("producer/"+s.topology.spec.Producers[pp.specIndex].Name, pp.instanceIndex),
			"transaction timeouts")
		s.engine.Schedule(sim.Time(0).Add(phases.UniformDuration(0,
			s.topology.clusterOf(s.producerNode(producerID(i))).Config.TransactionCheckInterval)), evTxnTimeoutCheck,
			sim.Entity(i), 0)
	}
}

// A txnCoordinatorStatus describes whether a transaction coordinator can handle a request.
type txnCoordinatorStatus uint8

const (
	txnCoordinatorReady txnCoordinatorStatus = iota
	// txnCoordinatorUnavailable means that there is no transaction coordinator, or __transaction_state is
	// below min ISR.
	txnCoordinatorUnavailable
	txnCoordinatorUnresponsive // the coordinator or one of its in-sync followers does not respond
)

// txnCoordinator returns the transaction coordinator of a producer instance and its status. The
// coordinator is the leader of the producer's __transaction_state partition. After contacting an
// unresponsive broker, the caller tries no other broker until txnRequestTimeout expires. from is
// the requesting node, or noNode if the coordinator acts on its own.
func (s *servers) txnCoordinator(now sim.Time, i producerID, from nodeID) (*replica, txnCoordinatorStatus) {
	t := &s.cluster.transactions.byProducer[i]
	if t.unresponsiveCoordinator >= 0 && s.isUnresponsiveTo(t.unresponsiveCoordinator, from) &&
		now < t.unresponsiveSince.Add(txnRequestTimeout) {
		return nil, txnCoordinatorUnresponsive
	}
	t.unresponsiveCoordinator = -1
	leader, hasLeader := s.cluster.leaderOf(s.topology.producers[i].txnStatePartition)
	switch {
	case !hasLeader:
		return nil, txnCoordinatorUnavailable
	case s.isUnresponsiveTo(leader.broker, from):
		t.unresponsiveCoordinator = leader.broker
		t.unresponsiveSince = now
		return nil, txnCoordinatorUnresponsive
	case !s.canCommitWrites(leader):
		return nil, txnCoordinatorUnavailable
	case s.hasUnresponsiveFollower(leader):
		return nil, txnCoordinatorUnresponsive
	}
	return leader, txnCoordinatorReady
}

// hasUnresponsiveFollower reports whether a leader's writes wait for an in-sync follower that is down,
// paused, cut off or still starting. A restarted broker fetches nothing until it has registered and
// received its partitions (BrokerServer.startup).
func (s *servers) hasUnresponsiveFollower(leader *replica) bool {
	base := int(leader.firstReplica)
	for k := range leader.leaderState.Followers {
		other := &s.cluster.replicas[base+k]
		if other != leader &&
			leader.leaderState.ISR.Committed.Has(other.indexInAssignment) &&
			(!s.cluster.isUpAndNotPaused(other.broker) || !s.net.isServing(other.broker) ||
				!s.net.canReach(leader.broker, other.broker)) {
			return true
		}
	}
	return false
}

// isUnresponsiveTo reports whether requests from a node to broker b get neither a response nor a
// reset, so that the node waits.
func (s *servers) isUnresponsiveTo(b, from nodeID) bool {
	p := &s.net.processes[b]
	return !p.hostUp || p.paused || (from != noNode && !s.net.canReach(from, b))
}

// canCommitWrites reports whether a leader is running, serving and has enough in-sync replicas to
// commit writes.
func (s *servers) canCommitWrites(leader *replica) bool {
	return s.cluster.isUpAndNotPaused(leader.broker) && s.net.isServing(leader.broker) && leader.role == roleLeader &&
		leader.leaderState.HasMinISR()
}

// drawRequestRoundTrip draws the time for a small request to reach a broker, pass through its
// threads and return.
func (s *servers) drawRequestRoundTrip(now sim.Time, from, to nodeID) time.Duration {
	stream := int32(from)
	wake := s.net.drawDelayFromTable(s.preparedScenario.threadWakeupDelayByBroker[to], stream)
	// Add three wake-up delays in total, one for each broker thread that the request passes through.
	d := s.net.machines.SpendCPUHandlingResponse(int(to), now, txnRequestBytes, 0, wake).Sub(now) + 2*wake
	d += s.net.drawOneWayDelay(from, to, stream) + s.net.drawOneWayDelay(to, from, stream) +
		s.net.drawRoundTripFaultDelay(from, to, stream)
	if s.net.isClient(from) {
		d += s.net.drawClientDelay(to, stream) + s.net.drawClientDelay(to, stream)
	}
	return d
}

// drawReplicationDelay draws the time to commit a small record: until every in-sync follower has
// received it and sent its next fetch.
func (s *servers) drawReplicationDelay(leader *replica) time.Duration {
	longest := time.Duration(0)
	base := int(leader.firstReplica)
	for k := range leader.leaderState.Followers {
		f := &s.cluster.replicas[base+k]
		if f == leader || !leader.leaderState.ISR.Committed.Has(f.indexInAssignment) {
			continue
		}
		stream := int32(f.broker)
		d := s.net.drawOneWayDelay(leader.broker, f.broker, stream) +
			s.net.drawOneWayDelay(f.broker, leader.broker, stream) +
			s.net.drawRoundTripFaultDelay(f.broker, leader.broker, stream) +
			s.net.drawDelayFromTable(s.preparedScenario.replicaFetcherDelayByBroker[f.broker], stream) +
			s.net.drawDelayFromTable(s.preparedScenario.threadWakeupDelayByBroker[f.broker], stream) +
			3*s.net.drawDelayFromTable(s.preparedScenario.threadWakeupDelayByBroker[leader.broker], stream)
		longest = max(longest, d)
	}
	return longest
}

// addPartitionsToTxn makes the coordinator add the partitions of a produce request to the
// producer's transaction before anything is appended. It returns true if the produce request must
// wait for the coordinator or was rejected (transaction version 2, KIP-890:
// AddPartitionsToTxnManager, ReplicaManager.handleProduceAppend).
//
// In Kafka 3.x, the producer adds the partitions itself and retries without a limit. The leader then
// verifies them with the coordinator. The model lets the request wait at the leader for both round trips.
func (s *servers) addPartitionsToTxn(now sim.Time, id msgID) bool {
	m := &s.net.messages[id]
	i := s.producerOf(m.from)
	if !s.cluster.producers[i].config.Transactional || m.addedToTxn || s.arePartitionsInTxn(i, m) ||
		s.hasStaleTxnEpoch(&s.cluster.batches[m.partitions[0].batch]) {
		return false
	}
	leader, status := s.txnCoordinator(now, i, m.to)
	wait := txnRetryBackoff
	switch {
	case status == txnCoordinatorUnresponsive:
	case status == txnCoordinatorUnavailable,
		s.cluster.transactions.byProducer[i].markersPending && m.deadline > 0 && now >= m.deadline:
		for k := range m.partitions {
			m.partitions[k].errorCode = uint8(producer.ProduceNotEnoughReplicas)
		}
		s.sendProduceResponse(id, now)
		return true
	case s.cluster.transactions.byProducer[i].markersPending:
		// Wait and retry, because the previous transaction is still completing (CONCURRENT_TRANSACTIONS).
		wait = concurrentTxnRetryBackoff
		if m.deadline == 0 && !s.topology.clusterOf(m.to).Version.IsKafka3() {
			m.deadline = now.Add(concurrentTxnTimeout)
		}
	default:
		m.addedToTxn = true
		s.cluster.transactions.byProducer[i].begin(now)
		wait = s.drawRequestRoundTrip(now, m.to, leader.broker) + s.drawReplicationDelay(leader)
		if s.topology.clusterOf(m.to).Version.IsKafka3() {
			wait += s.drawRequestRoundTrip(now, m.from, leader.broker)
		}
	}
	s.net.traceDelay(m, now, now.Add(wait), s.cluster.coordinatorStage(i), m.to)
	s.engine.Schedule(now.Add(wait), evHandleMessage, m.to, int64(id))
	return true
}

// arePartitionsInTxn reports whether all partitions of a request are already part of the producer's
// transaction.
func (s *servers) arePartitionsInTxn(i producerID, m *message) bool {
	if s.cluster.transactions.byProducer[i].markersPending {
		return false
	}
	for k := range m.partitions {
		found := false
		for _, first := range s.cluster.transactions.openTxnStartsByPartition[m.partitions[k].partition] {
			found = found || first.producer == i
		}
		if !found {
			return false
		}
	}
	return true
}

// addBatchToTxn adds a batch that a leader appends at offset to its producer's transaction. An
// append by a leader that has already been replaced does not affect the last stable offset.
func (s *servers) addBatchToTxn(rep *replica, id batchID, offset kafka.Offset) {
	b := &s.cluster.batches[id]
	t := &s.cluster.transactions
	if !s.cluster.producers[b.producer].config.Transactional {
		return
	}
	if !t.containsBatch(b) {
		s.failInvariant("%s: a transactional batch is appended outside its transaction", s.partitionName(rep.partition))
	}
	t.byProducer[b.producer].batches = append(t.byProducer[b.producer].batches, id)
	if rep.leaderEpoch >= t.leaderEpochs[rep.partition] {
		t.addPartition(b.producer, rep.partition, offset)
	}
}

// hasStaleTxnEpoch reports whether the transaction in which a batch was sent has ended. Brokers
// reject such a batch with INVALID_PRODUCER_EPOCH (ProducerAppendInfo.checkProducerEpoch).
func (s *servers) hasStaleTxnEpoch(b *batchState) bool {
	return s.cluster.producers[b.producer].config.Transactional &&
		b.txnEpoch != s.cluster.transactions.byProducer[b.producer].producerEpoch
}

// isAbandonedTxnBatch reports whether a transactional producer has given up on a batch, which
// brokers then no longer append.
func (s *servers) isAbandonedTxnBatch(b *batchState) bool {
	return s.cluster.producers[b.producer].config.Transactional && b.outcome == batchFailed
}

// commitTransaction handles a producer's request to commit. The coordinator responds once the
// decision is committed to its log, and then writes the markers
// (TransactionCoordinator.endTransaction). ok is false if no coordinator can accept the request
// yet.
func (s *servers) commitTransaction(now sim.Time, i producerID) (respondAt sim.Time, ok bool) {
	leader, status := s.txnCoordinator(now, i, s.producerNode(i))
	if status != txnCoordinatorReady || s.cluster.transactions.byProducer[i].markersPending {
		return 0, false
	}
	respondAt = now.Add(s.drawRequestRoundTrip(now, s.producerNode(i), leader.broker) + s.drawReplicationDelay(leader))
	s.beginWritingMarkers(now, respondAt, i, true)
	return respondAt, true
}

// beginWritingMarkers commits or aborts a transaction and schedules the writing of its markers,
// which starts at the time from. Consumers see the outcome once the last marker is committed.
func (s *servers) beginWritingMarkers(now, from sim.Time, i producerID, commit bool) {
	t := &s.cluster.transactions.byProducer[i]
	t.markersPending = true
	t.isCommitDecision = commit
	t.producerEpoch++
	longest := time.Duration(0)
	if coordinator, known := s.cluster.leaderOf(s.topology.producers[i].txnStatePartition); known {
		for _, p := range t.partitions {
			if leader, hasLeader := s.cluster.leaderOf(p); hasLeader {
				longest = max(longest,
					s.drawRequestRoundTrip(now, coordinator.broker, leader.broker)+s.drawReplicationDelay(leader))
			}
		}
	}
	s.engine.Schedule(from.Add(longest), evWriteTxnMarkers, sim.Entity(i), 0)
}

// onTxnMarkers ends a transaction in each partition that can accept its marker, and retries the
// others. An unavailable partition or coordinator blocks read_committed consumers in the meantime
// (TransactionMarkerChannelManager).
func (s *servers) onTxnMarkers(now sim.Time, i producerID) {
	t := &s.cluster.transactions.byProducer[i]
	_, status := s.txnCoordinator(now, i, noNode)
	rest := t.partitions[:0]
	for _, p := range t.partitions {
		leader, hasLeader := s.cluster.leaderOf(p)
		if status != txnCoordinatorReady || !hasLeader || !s.canCommitWrites(leader) ||
			s.hasUnresponsiveFollower(leader) {
			rest = append(rest, p)
			continue
		}
		s.cluster.transactions.removePartition(now, i, p)
		s.completeConsumerFetches(now, replicaID(s.topology.partitions[p].firstReplica+int(leader.indexInAssignment)))
		s.completeFollowerReads(now, p)
	}
	t.partitions = rest
	retryDelay := txnRetryBackoff
	if len(t.consumerOffsets) > 0 && status == txnCoordinatorReady {
		retryDelay = s.completeTxnOffsets(now, i)
	}
	if len(rest)+len(t.consumerOffsets) > 0 {
		s.engine.Schedule(now.Add(retryDelay), evWriteTxnMarkers, sim.Entity(i), 0)
		return
	}
	t.startedAt = sim.Never
	t.markersPending = false
}

// onTxnTimeoutCheck aborts a producer's transaction if it is older than transaction.timeout.ms
// (TransactionCoordinator.abortTimedOutTransactions).
func (s *servers) onTxnTimeoutCheck(now sim.Time, i producerID) {
	s.engine.Schedule(now.Add(s.topology.clusterOf(s.producerNode(i)).Config.TransactionCheckInterval),
		evTxnTimeoutCheck, sim.Entity(i), 0)
	t := &s.cluster.transactions.byProducer[i]
	if t.startedAt == sim.Never || t.markersPending ||
		t.startedAt.Add(s.cluster.producers[i].config.TransactionTimeout) >= now {
		return
	}
	if _, status := s.txnCoordinator(now, i, noNode); status == txnCoordinatorReady {
		s.warnIfPollOutlastsTxn(i)
		if r := s.recorder; r != nil {
			r.TransactionTimeouts = append(r.TransactionTimeouts, eventlog.TransactionTimeout{
				At:            timeSinceScenarioStart(now),
				Producer:      int32(i),
				ProducerEpoch: s.cluster.transactions.byProducer[i].epochAtBegin,
			})
		}
		s.abortTransaction(now, i, way.TransactionTimeout)
	}
}

// warnIfPollOutlastsTxn warns if a transaction times out because its consumer, which commits
// between polls, is still processing.
func (s *servers) warnIfPollOutlastsTxn(i producerID) {
	member := s.exactlyOnceMemberOf(i)
	if member < 0 {
		return
	}
	m := &s.cluster.consumers.members[member]
	if m.isTxnCommitDue && m.isProcessing && !s.net.processes[m.node].paused {
		s.addWarning(diag.TransactionTimedOut.Warning(
			"group " + m.config.Name +
				" took longer than transaction.timeout.ms to process a poll, so its transaction was aborted " +
				"and the records were processed again; lower max.poll.records or raise transaction.timeout.ms"))
	}
}

// abortTransaction aborts a producer's open transaction, whose records read_committed consumers
// then skip. A producer that is still running is fenced, and finds out with its next request.
func (s *servers) abortTransaction(now sim.Time, i producerID, how way.Way) {
	if !s.cluster.transactions.isOpen(i) || s.cluster.transactions.byProducer[i].markersPending {
		return
	}
	if s.cluster.producers[i].down {
		how = way.AbandonedTransaction
	}
	for _, id := range s.cluster.transactions.byProducer[i].batches {
		s.cluster.batches[id].abort(now, how)
	}
	s.beginWritingMarkers(now, now, i, false)
}

// exactlyOnceMemberOf returns the consumer whose offsets and output a producer's transactions cover
// (delivery: exactly_once), or -1 if there is none.
func (s *servers) exactlyOnceMemberOf(i producerID) memberID {
	m := s.topology.producers[i].member
	if m < 0 || s.topology.spec.Groups[s.topology.members[m].groupIndex].Delivery != scenario.ExactlyOnce {
		return -1
	}
	return m
}

// skipUndeliverableRecords makes a consumer skip aborted or compacted records up to end. Its processed position
// advances immediately if no earlier record is still being processed.
func (s *servers) skipUndeliverableRecords(m *memberState, o *ownedPartition, end kafka.Offset) {
	if o.processedOffset == o.polledOffset {
		o.processedOffset = max(o.processedOffset, end)
		processed := &s.cluster.consumers.groups[m.groupIndex].processedOffsets[o.groupPartitionIndex]
		*processed = max(*processed, end)
	}
	o.polledOffset = max(o.polledOffset, end)
}

// addTransactionStateTopic adds the partitions of a cluster's __transaction_state that its producer instances
// use. Its replication factor is capped at the number of brokers.
func (p *topology) addTransactionStateTopic(c *clusterInfo) {
	config := &c.Config
	var usedPartitions []int
	for i := range p.producers {
		pp := &p.producers[i]
		if spec := &p.spec.Producers[pp.writerIndex]; spec.Config.Transactional && p.topics[spec.Topic].cluster == c {
			pp.txnStatePartition = kafka.PartitionID(len(p.partitions) + addUsedPartition(&usedPartitions,
				CoordinatorPartitionFor(entityName(spec.Name, pp.instanceIndex), config.TransactionsPartitions)))
		}
	}
	if len(usedPartitions) == 0 {
		return
	}
	p.addStateTopic(c, "__transaction_state", usedPartitions, config.TransactionsPartitions,
		config.TransactionsReplicated, config.TransactionsMinISR)
}

// addStateTopic adds the used partitions of a coordinator's internal topic.
func (p *topology) addStateTopic(
	c *clusterInfo,
	name string,
	usedPartitions []int,
	partitions, replicationFactor, minISR int,
) {
	p.addTopic(topicInfo{
		name:                     name,
		cluster:                  c,
		internal:                 true,
		partitionCount:           len(usedPartitions),
		initialPartitionCount:    len(usedPartitions),
		replicationFactor:        min(replicationFactor, len(c.InitialBrokers())),
		usedInternalPartitions:   usedPartitions,
		configuredPartitionCount: partitions,
		config: scenario.TopicConfig{
			MinInsyncReplicas: minISR,
			RetentionTime:     scenario.Forever,
			RetentionBytes:    scenario.Unbounded,
			SegmentBytes:      100 << 20,
			SegmentTime:       scenario.Forever,
			FlushMessages:     scenario.Unbounded,
			FlushTime:         scenario.Forever,
		},
	})
}

// addUsedPartition returns the index of a partition number in the list of an internal topic's
// simulated partitions, appending it if necessary.
func addUsedPartition(usedPartitions *[]int, number int) int {
	for at, n := range *usedPartitions {
		if n == number {
			return at
		}
	}
	*usedPartitions = append(*usedPartitions, number)
	return len(*usedPartitions) - 1
}
