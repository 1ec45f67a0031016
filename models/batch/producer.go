package batch

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// notConnected is the broker incarnation that marks a connection as closed.
const notConnected incarnation = -1

// closedByBroker marks a connection that the broker has closed, and to which a producer with acks=0 still writes.
// No process has this incarnation, so the next request is answered with a reset.
const closedByBroker incarnation = math.MaxInt32

// onGenerateRecord generates an application's next record. For a synchronous producer, the event is ignored
// if the process has died since it was scheduled.
func (cl *clients) onGenerateRecord(now sim.Time, i producerID, generation int64) {
	p := &cl.cluster.producers[i]
	switch {
	case p.drawsRanges():
		cl.onArrivalDue(now, i)
		return
	case cl.isSynchronousProducer(i):
		if p.down || p.generation != generation {
			return
		}
	case !cl.producerLoadEnded:
		cl.scheduleNextRecord(i)
	}
	i = cl.cluster.activeInstance(i)
	if cl.cluster.producers[i].down {
		i = cl.replacementProducer(now, i)
	}
	p = &cl.cluster.producers[i]
	if p.down && p.relay == nil {
		cl.produceRecord(now, i, producer.AnyPartition, 0)
		return
	}
	cl.produceRecord(now, i, p.nextPartition(), p.recordSizeSampler.Next(&p.recordSizeRNG))
}

// nextPartition draws the next record's key and returns its partition, or AnyPartition for records
// without a key.
func (p *producerState) nextPartition() int32 {
	if p.keySampler == nil {
		return producer.AnyPartition
	}
	p.nextKey = p.keySampler.Next(&p.keyRNG)
	return workload.PartitionOfKey(p.config.KeyHash(), p.nextKey, p.knownPartitionCount)
}

// produceRecord creates a record and submits it to producer i.
func (cl *clients) produceRecord(now sim.Time, i producerID, partition int32, size unit.Bytes) {
	p := &cl.cluster.producers[i]
	id := cl.cluster.generateRecords(i, singleTime(now))
	if c := cl.cluster.compaction; c != nil && cl.topology.topics[p.topicIndex].tracksRecords {
		c.keyByRecord = storeAt(c.keyByRecord, id, p.nextKey)
	}
	if cl.cluster.windows != nil {
		partition = cl.cluster.assignToSession(now, i, id, partition)
	}
	if p.down && p.relay == nil {
		cl.cluster.countDroppedRecords(i, id, producer.OutcomeCrashed, singleTime(now))
		return
	}
	if cl.cluster.keepsRecordSizesOf(i) {
		cl.cluster.recordSizes = storeAt(cl.cluster.recordSizes, id, size)
	}
	r := producer.Record{ID: int32(id), Partition: partition, Size: size}
	if p.relay != nil {
		cl.addToOutbox(now, i, r)
		return
	}
	cl.submitRecord(now, i, r)
}

// submitRecord passes a record to the producer's client library, unless a commit holds it back.
func (cl *clients) submitRecord(now sim.Time, i producerID, r producer.Record) {
	if !cl.cluster.producers[i].config.Transactional || cl.tryAddRecordToTxn(now, i, r) {
		cl.passRecordToClientLibrary(now, i, r)
	}
}

// passRecordToClientLibrary passes a record to the producer's client library for batching.
func (cl *clients) passRecordToClientLibrary(now sim.Time, i producerID, r producer.Record) {
	placed, batch, previous, effects := cl.cluster.producers[i].stateMachine.SendRecord(now, r,
		cl.producerEffectBuffer[:0])
	if placed == producer.RecordAppended {
		cl.linkRecordToBatch(now, i, batch, recordID(r.ID), recordID(previous))
	}
	cl.applyProducerEffects(now, i, effects)
}

// scheduleNextRecord schedules a producer instance's next record, unless it would arrive after the
// load ends.
func (cl *clients) scheduleNextRecord(i producerID) {
	at := cl.cluster.producers[i].arrivals.Next()
	if cl.isSynchronousProducer(i) {
		at = max(at, cl.engine.Now()-sim.Time(prologueDuration))
	}
	if at < sim.Time(cl.topology.spec.Duration) {
		cl.engine.Schedule(at.Add(prologueDuration), evGenerateRecord, sim.Entity(i),
			cl.cluster.producers[i].generation)
	}
}

// isSynchronousProducer reports whether a producer instance waits for each record to succeed or fail before
// it sends the next one.
func (cl *clients) isSynchronousProducer(i producerID) bool {
	return cl.topology.spec.Producers[cl.topology.producers[i].specIndex].Arrivals == scenario.SendAfterAck
}

// resumeSynchronousProducer schedules a synchronous producer's next record. It does nothing for
// other producers.
func (cl *clients) resumeSynchronousProducer(i producerID) {
	if cl.isSynchronousProducer(i) {
		cl.scheduleNextRecord(i)
	}
}

// linkRecordToBatch appends a range of records to the linked list of its batch.
func (cl *clients) linkRecordToBatch(
	now sim.Time,
	i producerID,
	local producer.BatchID,
	id recordID,
	previous recordID,
) {
	g := cl.globalBatchID(i, local)
	b := &cl.cluster.batches[g]
	b.maxTimestamp = cl.cluster.records[id].last
	if previous != producer.NoRecord {
		cl.cluster.records[previous].nextInBatch = id
	}
	cl.onRecordBuffered(now, id)
	cl.cluster.addUnackedRecords(now, b.partition, int64(cl.cluster.records[id].count))
}

// applyProducerEffects carries out the effects returned by a producer's state machine.
func (cl *clients) applyProducerEffects(now sim.Time, i producerID, effects []producer.Effect) {
	cl.producerEffectBuffer = effects // Keep the slice so that the next call can reuse its capacity.
	for k := range effects {
		e := &effects[k]
		switch e.Kind {
		case producer.SendProduce:
			cl.sendProduce(now, i, e)
		case producer.RequestMetadata:
			cl.writeHeldRequests(now, i, nodeID(e.Broker)-1)
			cl.requestMetadata(now, cl.producerNode(i), e.Broker)
		case producer.ScheduleWakeUp:
			cl.scheduleProducerWake(now, i, e.WakeAt)
		case producer.SplitBatchCreated:
			cl.onBatchSplit(now, i, e.Batch)
		case producer.BatchDone:
			cl.onBatchDone(now, i, e)
		case producer.RecordAdmitted:
			cl.linkRecordToBatch(now, i, e.Batch, recordID(e.RecordID), recordID(e.PreviousRecordID))
		case producer.RecordDropped:
			cl.cluster.countDroppedRecords(i, recordID(e.RecordID), e.Outcome, singleTime(now))
			cl.notifyPublisher(now, recordID(e.RecordID), false)
			cl.notifyForwardingConsumer(now, i, noBatch, e.Outcome)
			if e.Outcome != producer.OutcomeCrashed {
				cl.endTxnIfFlushed(now, i)
				cl.resumeSynchronousProducer(i)
			}
		case producer.ConnectTo:
			cl.connectProducerToBroker(now, cl.producerNode(i), nodeID(e.Broker)-1, e.Timeout)
		case producer.DisconnectFrom:
			cl.closeProducerConnection(i, nodeID(e.Broker)-1)
			cl.logProducerDisconnect(now, i, nodeID(e.Broker)-1, true)
		case producer.BatchOpened:
			cl.onBatchOpened(now, i, e.Batch)
		case producer.RangeCreated:
			cl.onRangeCreated(now, i, e)
		case producer.BatchMoved:
			cl.onBatchMoved(now, i, e.Batch)
		}
	}
	if cl.cluster.producers[i].drawsRanges() {
		cl.scheduleArrival(now, i)
	}
	cl.wakeRelay(now, i)
}

// shortTimerThreshold divides a producer's timers into short ones (linger, backoff) and long ones
// (timeouts). Each of the two kinds has one pending event at a time, so that frequent short timers
// do not fill the event queue with obsolete long ones.
const shortTimerThreshold = 100 * time.Millisecond

// goTimerResolution is the resolution of a Go timer in a process that is waiting for the network.
// The runtime passes whole milliseconds to epoll and rounds shorter waits up to 1 ms
// (runtime.netpoll, netpoll_epoll.go), so franz-go's linger, a time.AfterFunc, fires up to 1 ms
// late. librdkafka also rounds its waits up to whole milliseconds (rd_timeout_ms).
//
// Measured with franz-go 1.22 on Linux, linger.ms=5 and idle brokers: the median batch was
// acknowledged 0.4 to 0.5 ms later than 5 ms plus the round trip, and a tenth of the batches within
// 0.1 ms.
const goTimerResolution = time.Millisecond

// scheduleProducerWake sets a producer's next wake-up to time at. Usually an earlier event is
// already pending, in which case that event reschedules itself when it fires.
func (cl *clients) scheduleProducerWake(now sim.Time, i producerID, at sim.Time) {
	p := &cl.cluster.producers[i]
	p.nextWakeUpAt = max(now, at)
	timerSlot := 0
	if p.nextWakeUpAt.Sub(now) > shortTimerThreshold {
		timerSlot = 1
	}
	if p.nextWakeUpAt >= p.pendingWakeTimes[timerSlot] {
		return
	}
	due := p.nextWakeUpAt
	if due > now && !p.rules.HasSenderLoop {
		due = due.Add(p.timerJitterRNG.UniformDuration(0, goTimerResolution))
		if due >= p.pendingWakeTimes[timerSlot] {
			return
		}
	}
	p.pendingWakeTimes[timerSlot] = due
	cl.engine.Schedule(due, evProducerTimer, sim.Entity(i), int64(timerSlot))
}

// onProducerWake wakes a producer's state machine, or reschedules the event if it fired before the
// wake-up time.
func (cl *clients) onProducerWake(now sim.Time, i producerID, timerSlot int64) {
	p := &cl.cluster.producers[i]
	if now != p.pendingWakeTimes[timerSlot] {
		return
	}
	p.pendingWakeTimes[timerSlot] = sim.Never
	switch {
	case p.down:
	case p.nextWakeUpAt <= now:
		p.nextWakeUpAt = sim.Never
		cl.applyProducerEffects(now, i, p.stateMachine.OnWake(now, cl.producerEffectBuffer[:0]))
	case p.nextWakeUpAt != sim.Never:
		cl.scheduleProducerWake(now, i, p.nextWakeUpAt)
	}
	if p.drawsRanges() {
		cl.scheduleArrival(now, i)
	}
}

// globalBatchID returns the simulation-wide ID of a batch, given its ID within the producer. It
// creates the simulation's batch state on first use, and updates that state from the producer on
// every call.
func (cl *clients) globalBatchID(i producerID, local producer.BatchID) batchID {
	p := &cl.cluster.producers[i]
	for int(local) >= len(p.batchIDs) {
		p.batchIDs = append(p.batchIDs, noBatch)
	}
	b := p.stateMachine.Batch(local)
	id := p.batchIDs[local]
	if id == noBatch {
		id = cl.cluster.allocateBatch()
		cl.logBatchCreated(id)
		g := &cl.cluster.batches[id]
		g.firstRecord = -1
		g.producer = i
		g.partition = p.firstPartition + kafka.PartitionID(b.Partition)
		g.offsetCommitIndex = -1
		g.txnEpoch = p.txnProgress.producerEpoch
		p.batchIDs[local] = id
		cl.cluster.writes.partitions[g.partition].latestWriter = i
	}
	g := &cl.cluster.batches[id]
	if b.FirstRecordID != producer.NoRecord { // The client has no IDs for the ranges that it draws.
		g.firstRecord = recordID(b.FirstRecordID)
	}
	g.recordCount = b.RecordCount
	g.bytes = int32(b.Bytes)
	g.baseSequence = b.BaseSequence
	g.producerEpoch = b.ProducerEpoch
	g.kafkaProducerID = b.ProducerID
	return id
}

// sendProduce builds and sends a produce request.
func (cl *clients) sendProduce(now sim.Time, i producerID, e *producer.Effect) {
	p := &cl.cluster.producers[i]
	node := cl.producerNode(i)
	broker := nodeID(e.Broker) - 1
	id := cl.net.newMessage(msgProduce, node, broker)
	for local := e.Batch; local != producer.NoBatch; local = p.stateMachine.Batch(local).NextInRequest {
		g := cl.globalBatchID(i, local)
		b := &cl.cluster.batches[g]
		q := appendZero(&cl.net.messages[id].partitions)
		q.partition = b.partition
		q.batch = g
		q.baseSequence = -1
		q.kafkaProducerID = -1
		if p.config.Idempotence {
			q.baseSequence = b.baseSequence
			q.kafkaProducerID = b.kafkaProducerID
			q.producerEpoch = b.producerEpoch
		}
		b.lastError = producer.ProduceOK
		p.relay.countRequests(g, 1)
		cl.logBatchSent(now, i, broker, g)
		b.times.setProducerTimes(now, p.stateMachine.Batch(local))
		cl.cluster.updateRoute(now, i, int32(b.partition-p.firstPartition))
	}
	cl.net.attachToConnection(id, cl.net.connectionTo(node, broker))
	m := &cl.net.messages[id]
	m.acks = uint8(p.config.Acks)
	m.requestNumber = int64(e.RequestID)
	m.bytes = int64(e.RequestBytes)
	m.toIncarnation = p.connectedIncarnationByBroker[broker]
	m.produceTimeout = e.Timeout
	m.hasOwnConnection = p.rules.ConnectionPerRequest && p.config.Acks != scenario.AcksNone
	if p.unwrittenByBroker != nil {
		cl.holdRequest(now, i, id)
		return
	}
	cl.cluster.traceRequest(now, i, id)
	cl.net.send(id, p.interpreter.reserve(now, p.stateMachine, e.Batch))
}

// onProduceReply handles a produce response at a producer.
func (cl *clients) onProduceReply(now sim.Time, id msgID) {
	m := &cl.net.messages[id]
	i := cl.producerOf(m.to)
	p := &cl.cluster.producers[i]
	broker := m.from
	if p.down || p.connectedIncarnationByBroker[broker] != m.fromIncarnation {
		cl.net.freeMessage(id)
		return
	}
	cl.cluster.traceResponse(now, i, m)
	cl.batchResultBuffer = cl.batchResultBuffer[:0]
	for k := range m.partitions {
		q := &m.partitions[k]
		r := producer.BatchResult{
			Error: producer.ProduceError(q.errorCode), Offset: q.fromOffset, CurrentLeader: kafka.NoBroker,
		}
		if r.Error == producer.ProduceNotLeader {
			r.CurrentLeader = q.leader
			r.CurrentLeaderEpoch = q.leaderEpoch
		}
		b := &cl.cluster.batches[q.batch]
		if r.Error == producer.ProduceMessageTooLarge && b.recordCount > 1 && cl.cluster.keepsRecordSizesOf(i) {
			r.RecordsToSplit = cl.servers.recordsOf(b)
		}
		cl.batchResultBuffer = append(cl.batchResultBuffer, r)
		cl.cluster.batches[q.batch].lastError = r.Error
		p.relay.countRequests(q.batch, -1)
		cl.logProduceResponse(now, i, broker, q.batch, r.Error)
	}
	if m.throttleTime > 0 {
		p.stateMachine.OnThrottle(now, kafka.BrokerID(broker+1), m.throttleTime)
	}
	number := producer.ProduceRequestID(m.requestNumber)
	cl.net.freeMessage(id)
	cl.applyProducerEffects(now, i,
		p.stateMachine.OnProduceResponse(now, number, cl.batchResultBuffer, cl.producerEffectBuffer[:0]))
}

// onRequestRead makes room in the socket of a producer with acks=0.
func (cl *clients) onRequestRead(now sim.Time, node nodeID, b int, bytes int64) {
	i := cl.producerOf(node)
	effects := cl.cluster.producers[i].stateMachine.OnRequestRead(now, kafka.BrokerID(b+1), unit.Bytes(bytes),
		cl.producerEffectBuffer[:0])
	cl.applyProducerEffects(now, i, effects)
}

// onBatchDone handles the final success or failure of a producer's batch.
func (cl *clients) onBatchDone(now sim.Time, i producerID, e *producer.Effect) {
	g := cl.globalBatchID(i, e.Batch)
	p := &cl.cluster.producers[i]
	p.batchIDs[e.Batch] = noBatch
	b := &cl.cluster.batches[g]
	b.times.setProducerTimes(now, p.stateMachine.Batch(e.Batch))
	cl.logBatchOutcome(now, g, e.Outcome)
	b.noteBatchDone(now, e)
	if e.Outcome == producer.OutcomeExpired {
		cl.cluster.observeExpiry(b)
	}
	cl.cluster.noteBatchForRouting(now, b, e.Outcome)
	switch e.Outcome {
	case producer.OutcomeAcked:
		b.outcome = batchAcked
		cl.cluster.countAckedBatch(now, i, g)
		cl.cluster.noteMirroredOffsets(b, e.Offset)
	case producer.OutcomeCrashed:
		b.outcome = batchProducerCrashed
	case producer.OutcomeExpired, producer.OutcomeRetriesExhausted, producer.OutcomeFatal, producer.OutcomeBufferFull,
		producer.OutcomeNoMetadata, producer.OutcomeTooLarge, producer.OutcomeSplit, producer.OutcomeNoLeader:
		b.outcome = batchFailed
		if e.Outcome == producer.OutcomeExpired || e.Outcome == producer.OutcomeRetriesExhausted ||
			e.Outcome == producer.OutcomeNoLeader {
			p.txnProgress.hasFailedBatch = true
		}
		// Mark the batch as aborted if its producer was fenced. Also check the batch's own epoch,
		// because one response can fail several batches and the application may have started a new
		// transaction after the first failure.
		if e.Outcome != producer.OutcomeSplit && (cl.isProducerFenced(i) ||
			(e.Error == producer.ProduceInvalidProducerEpoch && cl.servers.hasStaleTxnEpoch(b))) {
			cl.onProducerFenced(now, i, b)
		}
	}
	cl.cluster.completeBatch(now, g, e.Outcome)
	cl.notifyForwardingConsumer(now, i, g, e.Outcome)
	cl.notifyBatchPublishers(now, g, e.Outcome)
	switch e.Outcome { //nolint:exhaustive // other outcomes need no further handling
	case producer.OutcomeSplit:
		// Empty the original batch, because its records now belong to the smaller batches.
		b.firstRecord = -1
		b.maxTimestamp = 0
		b.recordCount = 0
	case producer.OutcomeCrashed:
	default:
		cl.endTxnIfFlushed(now, i)
		cl.resumeSynchronousProducer(i)
	}
}

// notifyForwardingConsumer reports the outcome of a batch to the consumer that forwards through
// producer i, if there is one.
func (cl *clients) notifyForwardingConsumer(now sim.Time, i producerID, id batchID, outcome producer.DeliveryOutcome) {
	member := cl.topology.producers[i].member
	switch {
	case member < 0 || outcome == producer.OutcomeCrashed || outcome == producer.OutcomeSplit:
	case outcome == producer.OutcomeAcked, id != noBatch && cl.cluster.batches[id].txnTimedOut:
		cl.onForwardAcked(now, member, id)
	default:
		cl.onForwardRejected(member, cl.cluster.isOversized(id, outcome))
	}
}

// connectProducerToBroker starts a producer's connection attempt to a broker. The handshake includes the
// ApiVersions request, so a paused broker does not complete it.
func (cl *clients) connectProducerToBroker(now sim.Time, node, broker nodeID, timeout time.Duration) {
	cl.cluster.traceConnectAttempt(now, cl.producerOf(node), broker)
	id := cl.net.newMessage(msgConnect, node, broker)
	m := &cl.net.messages[id]
	m.bytes = 80
	m.rngIndex = int32(node)
	attempt := cl.nextConnectAttemptID(node, broker)
	m.requestNumber = attempt
	m.connectTimeout = timeout
	cl.engine.Schedule(now.Add(timeout), evConnectTimeout, node, int64(broker)<<32|attempt)
	cl.net.send(id, now)
}

// nextConnectAttemptID returns the ID of a new connection attempt, which makes responses to older
// attempts stale.
func (cl *clients) nextConnectAttemptID(node, broker nodeID) int64 {
	p := &cl.cluster.producers[cl.producerOf(node)]
	p.connectAttemptByBroker[broker]++
	return int64(p.connectAttemptByBroker[broker])
}

// closeProducerConnection closes the producer's side of its connection to a broker.
func (cl *clients) closeProducerConnection(i producerID, broker nodeID) {
	cl.dropUnwrittenRequests(i, broker)
	cl.cluster.traceDisconnect(cl.engine.Now(), i, broker)
	cl.cluster.producers[i].connectedIncarnationByBroker[broker] = notConnected
	cl.net.closeConnection(cl.producerNode(i), broker)
}

// onConnectTimeout fails a producer's connection attempt when its setup timeout expires.
func (cl *clients) onConnectTimeout(now sim.Time, node nodeID, arg int64) {
	cl.onConnectFailed(now, node, nodeID(arg>>32), arg&(1<<32-1), producer.ConnectionTimedOut)
}

// onConnectFailed fails a producer's connection attempt, unless the attempt has already ended.
func (cl *clients) onConnectFailed(now sim.Time, node, broker nodeID, attempt int64, reason producer.ConnectFailure) {
	i := cl.producerOf(node)
	p := &cl.cluster.producers[i]
	if p.down || int64(p.connectAttemptByBroker[broker]) != attempt {
		return
	}
	p.connectAttemptByBroker[broker]++
	cl.cluster.traceDisconnect(now, i, broker)
	cl.applyProducerEffects(now, i,
		p.stateMachine.OnConnectFailed(now, kafka.BrokerID(broker+1), reason, cl.producerEffectBuffer[:0]))
}

// onConnected completes a producer's connection when the handshake response arrives.
func (cl *clients) onConnected(now sim.Time, id msgID) {
	m := &cl.net.messages[id]
	node := m.to
	broker := m.from
	inc := m.fromIncarnation
	attempt := m.requestNumber
	cl.net.freeMessage(id)
	i := cl.producerOf(node)
	p := &cl.cluster.producers[i]
	if p.down || int64(p.connectAttemptByBroker[broker]) != attempt {
		return
	}
	p.connectAttemptByBroker[broker]++
	p.connectedIncarnationByBroker[broker] = inc
	cl.cluster.writes.producers[i].connections[broker].delays.enter(now, stageNone, broker)
	cl.applyProducerEffects(now, i,
		p.stateMachine.OnConnected(now, kafka.BrokerID(broker+1), cl.producerEffectBuffer[:0]))
}

// onClientConnReset handles a broker closing its connection to a producer or consumer.
func (cl *clients) onClientConnReset(now sim.Time, node, broker nodeID, inc incarnation) {
	if cl.net.hasResponseWaitingForCPU(broker, node) {
		cl.net.deferResetUntilCPUAvailable(now, connectionReset{client: node, broker: broker, incarnation: inc})
		return
	}
	if int(node) >= cl.topology.firstMemberNode {
		cl.onMemberConnReset(now, node, broker, inc)
		return
	}
	i := cl.producerOf(node)
	p := &cl.cluster.producers[i]
	if p.down || p.connectedIncarnationByBroker[broker] != inc {
		return
	}
	last := cl.net.lastResponseArrival(cl.net.connectionTo(node, broker))
	if last > now {
		// An earlier response is still being received, so defer the reset.
		cl.net.scheduleClientReset(last, connectionReset{client: node, broker: broker, incarnation: inc})
		return
	}
	if inc != closedByBroker && cl.wouldMissDisconnect(i, broker) {
		if p.config.Acks == scenario.AcksNone { // It has had no response, and has just been writing.
			inc = closedByBroker
			last = now
			p.connectedIncarnationByBroker[broker] = inc
		}
		if p.rules.IdleTimeout == 0 {
			return
		}
		if due := last.Add(p.rules.IdleTimeout); due > now {
			cl.net.scheduleClientReset(due, connectionReset{client: node, broker: broker, incarnation: inc})
			return
		}
	}
	cl.closeProducerConnection(i, broker)
	cl.logProducerDisconnect(now, i, broker, false)
	cl.applyProducerEffects(now, i,
		p.stateMachine.OnDisconnected(now, kafka.BrokerID(broker+1), cl.producerEffectBuffer[:0]))
}

// wouldMissDisconnect reports whether a producer would fail to notice the broker closing their
// connection. franz-go reads from a connection only while it waits for a response, or with acks=0.
// Its next request then fails and backs off, unless the connection has reached its idle timeout or new
// metadata omits the broker (pkg/kgo/broker.go, sink.go handleReqClientErr).
func (cl *clients) wouldMissDisconnect(i producerID, broker nodeID) bool {
	p := &cl.cluster.producers[i]
	return p.rules.MissesIdleDisconnect && (p.config.Acks != scenario.AcksNone || p.rules.WritesToClosedConnection) &&
		!p.stateMachine.HasRequestsInFlight(kafka.BrokerID(broker+1))
}

// closeUnlistedProducerConns closes a producer's idle connections to dead brokers that are missing from the metadata
// sent by responder. franz-go also closes those to a running broker, which fails their requests in flight (client.go
// updateBrokers, stopForever).
func (cl *clients) closeUnlistedProducerConns(now sim.Time, i producerID, responder nodeID) {
	for b := range cl.topology.clusterOf(responder).brokerNodes() {
		p := &cl.cluster.producers[i]
		inc := p.connectedIncarnationByBroker[b]
		isDead := inc == closedByBroker || (inc != notConnected && cl.net.processes[b].lastDeadIncarnation >= inc)
		closesAny := inc != notConnected && cl.kgoClientOf(cl.producerNode(i)) != nil
		if !cl.isBrokerInMetadata(responder, b) && (closesAny || (isDead && cl.wouldMissDisconnect(i, b))) {
			cl.closeProducerConnection(i, b)
			cl.logProducerDisconnect(now, i, b, !isDead)
			cl.applyProducerEffects(now, i,
				p.stateMachine.OnDisconnected(now, kafka.BrokerID(b+1), cl.producerEffectBuffer[:0]))
		}
	}
}

// closeClientConnection closes a client's connection from the broker's side.
func (cl *clients) closeClientConnection(now sim.Time, node nodeID, b int) {
	reset := connectionReset{client: node, broker: nodeID(b), incarnation: cl.net.processes[b].incarnation}
	cl.net.scheduleClientReset(now.Add(cl.net.drawOneWayDelay(nodeID(b), node, int32(node))), reset)
	cl.net.dropQueuedRequests(now, &cl.net.connections.all[cl.net.connectionTo(node, nodeID(b))])
}

// crashProducer kills a producer instance, which loses all records in its memory.
func (cl *clients) crashProducer(now sim.Time, i producerID) {
	p := &cl.cluster.producers[i]
	if p.down {
		return
	}
	node := cl.producerNode(i)
	cl.logProcessEvent(now, node, eventlog.Killed)
	cl.applyProducerEffects(now, i, p.stateMachine.Crash(now, cl.producerEffectBuffer[:0]))
	cl.discardTxnOnCrash(now, i)
	p.down = true
	cl.cluster.stopRelay(now, i)
	cl.net.killProcess(now, node, false)
	for b := range p.connectedIncarnationByBroker {
		cl.closeProducerConnection(i, nodeID(b))
		p.connectAttemptByBroker[b]++
	}
	cl.metadataRequestNumbers[node]++
	cl.redirectLoad(now, i)
}

// restartProducer restarts a crashed producer instance with a new producer ID.
func (cl *clients) restartProducer(now sim.Time, i producerID) {
	p := &cl.cluster.producers[i]
	if !p.down || cl.postponeProducerStart(now, i) {
		return
	}
	cl.initTransactions(now, i)
	cl.net.startProcess(cl.producerNode(i))
	cl.logProcessEvent(now, cl.producerNode(i), eventlog.Started)
	cl.reportDroppedRanges(now, i)
	p.down = false
	p.generation++
	p.relay.restart(now)
	p.interpreter.busyUntil = now
	p.kgo.reset()
	id := int64(i) + p.generation*int64(len(cl.cluster.producers))
	cl.applyProducerEffects(now, i, p.stateMachine.Restart(now, id, cl.producerEffectBuffer[:0]))
	cl.resumeSynchronousProducer(i)
	cl.redirectLoad(now, i)
}

// onBatchMoved counts the records of a batch as waiting for the partition that its producer has picked instead.
func (cl *clients) onBatchMoved(now sim.Time, i producerID, local producer.BatchID) {
	p := &cl.cluster.producers[i]
	id := cl.globalBatchID(i, local)
	b := &cl.cluster.batches[id]
	from := b.partition
	to := p.firstPartition + kafka.PartitionID(p.stateMachine.Batch(local).Partition)
	cl.cluster.removeUnackedRecords(now, from, int64(b.recordCount), noBatch)
	if to != from {
		// Each partition has its own epochs.
		b.partition = to
		b.newestLeaderEpoch = -1
		cl.cluster.metrics.partitions[from].hasMovedBatches = true
		cl.cluster.metrics.partitions[to].hasMovedBatches = true
	}
	cl.cluster.writes.partitions[b.partition].latestWriter = i
	cl.cluster.addUnackedRecords(now, b.partition, int64(b.recordCount))
}

// onBatchSplit registers one part of a split batch as a separate batch.
func (cl *clients) onBatchSplit(now sim.Time, i producerID, local producer.BatchID) {
	g := cl.globalBatchID(i, local)
	b := &cl.cluster.batches[g]
	last := &cl.cluster.records[cl.cluster.producers[i].stateMachine.Batch(local).LastRecordID]
	last.nextInBatch = -1
	b.maxTimestamp = last.last
	cl.cluster.addUnackedRecords(now, b.partition, int64(b.recordCount))
}
