package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// notConnected is the peer incarnation of a closed connection.
const notConnected incarnation = -1

// onRecord is an application sending its next record. One that waits for its answers ends with its process.
func (w *producers) onRecord(now sim.Time, i producerID, life int64) {
	p := &w.producer[i]
	switch {
	case w.waitsForAnswers(i):
		if p.down || p.lives != life {
			return
		}
	case !w.stopping:
		w.nextRecord(i)
	}
	if p.down {
		w.offer(now, i, producer.AnyPartition, 0)
		return
	}
	w.offer(now, i, p.partition(), p.sizes.Next(&p.sizeStream))
}

// partition is the one that the next record's key decides, if it has one.
func (p *producerState) partition() int32 {
	if p.keys == nil {
		return producer.AnyPartition
	}
	return workload.PartitionOfKey(p.keys.Next(&p.keyStream), p.spread)
}

// offer gives a producer a record.
func (w *producers) offer(now sim.Time, i producerID, partition int32, size unit.Bytes) {
	p := &w.producer[i]
	id := recordID(len(w.records))
	w.records = append(w.records, record{at: now, next: -1})
	w.noteGenerated(i)
	w.tellGenerated(now, i)
	if p.down {
		w.noteDropped(i, id, producer.OutcomeCrashed)
		return
	}
	w.keepSize(id, size)
	r := producer.Record{ID: int32(id), Partition: partition, Size: size}
	if !p.config.Transactional || w.mayWrite(now, i, r) {
		w.hand(now, i, r)
	}
}

// hand passes a record on to the client.
func (w *producers) hand(now sim.Time, i producerID, r producer.Record) {
	placed, batch, previous, effects := w.producer[i].machine.Record(now, r, w.effects[:0])
	if placed == producer.RecordAppended {
		w.chain(now, i, batch, recordID(r.ID), recordID(previous))
	}
	w.act(now, i, effects)
}

// nextRecord schedules an instance's next record, if it comes before the load
// ends.
func (w *producers) nextRecord(i producerID) {
	at := w.producer[i].arrivals.Next()
	if w.waitsForAnswers(i) {
		at = max(at, w.engine.Now()-sim.Time(prologue))
	}
	if at < sim.Time(w.plan.spec.Duration) {
		w.engine.Schedule(at.Add(prologue), evRecord, sim.Entity(i), w.producer[i].lives)
	}
}

// waitsForAnswers says whether an instance sends its next record when the last one has ended, and not before.
func (w *producers) waitsForAnswers(i producerID) bool {
	return w.plan.spec.Producers[w.plan.producers[i].producer].Arrivals == scenarios.AfterAck
}

// answered lets an application go on that waits for the end of each record.
func (w *producers) answered(i producerID) {
	if w.waitsForAnswers(i) {
		w.nextRecord(i)
	}
}

// chain puts a record behind another one of a batch.
func (w *producers) chain(now sim.Time, i producerID, local producer.BatchID, id recordID, previous recordID) {
	g := w.globalBatch(i, local)
	if previous != producer.NoRecord {
		w.records[previous].next = id
	}
	w.buffered(now, id)
	w.noteWaiting(now, w.batches[g].partition, 1)
}

// act carries out what a producer asks for.
func (w *producers) act(now sim.Time, i producerID, effects []producer.Effect) {
	w.effects = effects // keep what grew
	for k := range effects {
		e := &effects[k]
		switch e.Kind {
		case producer.SendProduce:
			w.sendProduce(now, i, e)
		case producer.RequestMetadata:
			w.requestMetadata(now, w.producerNode(i), e.Broker)
		case producer.WakeAt:
			w.wakeProducer(now, i, e.At)
		case producer.BatchCut:
			w.cutBatch(now, i, e.Batch)
		case producer.BatchDone:
			w.batchDone(now, i, e)
		case producer.RecordAdmitted:
			w.chain(now, i, e.Batch, recordID(e.Record), recordID(e.Previous))
		case producer.RecordDropped:
			w.noteDropped(i, recordID(e.Record), e.Outcome)
			w.answerPublisher(now, recordID(e.Record), false)
			w.tellWriter(now, i, noBatch, e.Outcome)
			if e.Outcome != producer.OutcomeCrashed {
				w.flushed(now, i)
				w.answered(i)
			}
		case producer.ConnectTo:
			w.connect(now, w.producerNode(i), nodeID(e.Broker)-1, e.Timeout)
		case producer.DisconnectFrom:
			w.dropConnection(i, nodeID(e.Broker)-1)
			w.tellDisconnect(now, i, nodeID(e.Broker)-1, true)
		}
	}
}

// nearWake divides a producer's wake-ups into near ones (linger, back-off) and
// far ones (timeouts): each kind has one event at a time, so that a near one does
// not leave a far one behind in the queue every time.
const nearWake = 100 * time.Millisecond

// goTimer is the grain of a Go timer in a process that waits for its network: the
// runtime passes whole milliseconds to epoll, 1 for what is less (runtime.netpoll,
// netpoll_epoll.go), so that kgo's linger, a time.AfterFunc, ends up to so much late.
// Journals of kgo with linger.ms 5 on quiet brokers: half of the batches were
// acknowledged 0.4 to 0.5 ms later than 5 ms and the round trip, a tenth within 0.1 ms
// (franz-go 1.22, Linux).
const goTimer = time.Millisecond

// wakeProducer makes at the wake-up of a producer. An event that is due no later
// is there already as a rule, and will find out then that it came too early.
func (w *producers) wakeProducer(now sim.Time, i producerID, at sim.Time) {
	p := &w.producer[i]
	p.wakeAt = max(now, at)
	far := 0
	if p.wakeAt.Sub(now) > nearWake {
		far = 1
	}
	if p.wakeAt >= p.wakeEvents[far] {
		return
	}
	due := p.wakeAt
	if due > now && w.plan.spec.Producers[w.plan.producers[i].producer].Client == scenarios.FranzGo {
		due = due.Add(p.timers.UniformDuration(0, goTimer))
		if due >= p.wakeEvents[far] {
			return
		}
	}
	p.wakeEvents[far] = due
	w.engine.Schedule(due, evProducerWake, sim.Entity(i), int64(far))
}

// onProducerWake is a producer's wake-up, or an event that stands for a later one.
func (w *producers) onProducerWake(now sim.Time, i producerID, far int64) {
	p := &w.producer[i]
	if now != p.wakeEvents[far] {
		return
	}
	p.wakeEvents[far] = sim.Never
	switch {
	case p.down:
	case p.wakeAt <= now:
		p.wakeAt = sim.Never
		w.act(now, i, p.machine.OnWake(now, w.effects[:0]))
	case p.wakeAt != sim.Never:
		w.wakeProducer(now, i, p.wakeAt)
	}
}

// globalBatch is the world's batch of a producer's, made when it is first sent
// or ends.
func (w *producers) globalBatch(i producerID, local producer.BatchID) batchID {
	p := &w.producer[i]
	for int(local) >= len(p.global) {
		p.global = append(p.global, noBatch)
	}
	b := p.machine.Batch(local)
	id := p.global[local]
	if id == noBatch {
		id = batchID(len(w.batches))
		w.batches = append(w.batches, batchState{producer: i, partition: p.first + kafka.PartitionID(b.Partition), commit: -1, txn: p.stint.epoch})
		p.global[local] = id
	}
	g := &w.batches[id]
	g.first, g.last, g.count, g.bytes = recordID(b.First), b.Last, b.Count, int32(b.Bytes)
	g.sequence, g.epoch, g.pid = b.Sequence, b.Epoch, b.ProducerID
	return id
}

// sendProduce puts a produce request on the wire.
func (w *producers) sendProduce(now sim.Time, i producerID, e *producer.Effect) {
	p := &w.producer[i]
	node := w.producerNode(i)
	broker := nodeID(e.Broker) - 1
	id := w.newMessage(msgProduce, node, broker)
	for local := e.Batch; local != producer.NoBatch; local = p.machine.Batch(local).Next {
		g := w.globalBatch(i, local)
		b := &w.batches[g]
		q := part{partition: b.partition, batch: g, local: int32(local), sequence: -1, pid: -1}
		if p.config.Idempotence {
			q.sequence, q.pid, q.pepoch = b.sequence, b.pid, b.epoch
		}
		w.messages[id].parts = append(w.messages[id].parts, q)
		w.tellSend(now, i, broker, g)
	}
	w.board(id, w.connection(node, broker))
	m := &w.messages[id]
	m.acks = uint8(p.config.Acks)
	m.number = int64(e.Request)
	m.bytes = int64(e.Bytes)
	m.toInc = p.connected[broker]
	m.timeout = e.Timeout
	w.send(id, now)
}

// onProduceReply takes a produce response to its client.
func (w *producers) onProduceReply(now sim.Time, id msgID) {
	m := &w.messages[id]
	i := w.producerOf(m.to)
	p := &w.producer[i]
	broker := m.from
	if p.down || p.connected[broker] != m.fromInc {
		w.free(id)
		return
	}
	w.results = w.results[:0]
	for k := range m.parts {
		q := &m.parts[k]
		r := producer.BatchResult{Error: producer.ProduceError(q.code), Offset: q.from, Leader: kafka.NoBroker}
		if r.Error == producer.ProduceNotLeader {
			r.Leader, r.Epoch = q.leader, q.epoch
		}
		if b := &w.batches[q.batch]; r.Error == producer.ProduceMessageTooLarge && b.count > 1 && w.plan.splits {
			r.Records = w.recordsOf(b)
		}
		w.results = append(w.results, r)
		w.tellAnswer(now, i, broker, q.batch, r.Error)
	}
	if m.throttle > 0 {
		p.machine.OnThrottle(now, kafka.BrokerID(broker+1), m.throttle)
	}
	number := producer.ProduceRequestID(m.number)
	w.free(id)
	w.act(now, i, p.machine.OnProduceResponse(now, number, w.results, w.effects[:0]))
}

// batchDone ends a batch for its producer.
func (w *producers) batchDone(now sim.Time, i producerID, e *producer.Effect) {
	g := w.globalBatch(i, e.Batch)
	p := &w.producer[i]
	p.global[e.Batch] = noBatch
	b := &w.batches[g]
	w.tellBatchEnd(now, g, e.Outcome)
	switch e.Outcome {
	case producer.OutcomeAcked:
		b.fate = fateAcked
		w.noteAcked(now, i, g)
	case producer.OutcomeCrashed:
		b.fate = fateCrashed
	case producer.OutcomeExpired, producer.OutcomeRetriesExhausted, producer.OutcomeFatal, producer.OutcomeBufferFull,
		producer.OutcomeNoMetadata, producer.OutcomeTooLarge, producer.OutcomeSplit:
		b.fate = fateFailed
		// One response can fail several batches, and the application may have recovered after the first.
		if e.Outcome != producer.OutcomeSplit && (w.isFenced(i) || e.Error == producer.ProduceInvalidProducerEpoch && w.isStale(b)) {
			w.onFenced(now, i, b)
		}
	}
	w.noteSettled(now, g)
	w.tellWriter(now, i, g, e.Outcome)
	w.answerPublishers(now, b, e.Outcome)
	switch e.Outcome { //nolint:exhaustive // what follows from the others is all done
	case producer.OutcomeSplit:
		b.first, b.last, b.count = -1, -1, 0 // its records are in its pieces
	case producer.OutcomeCrashed:
	default:
		w.flushed(now, i)
		w.answered(i)
	}
}

// tellWriter tells the member whose copies a producer writes how they ended.
func (w *producers) tellWriter(now sim.Time, i producerID, id batchID, how producer.Outcome) {
	member := w.plan.producers[i].member
	switch {
	case member < 0 || how == producer.OutcomeCrashed || how == producer.OutcomeSplit:
	case how == producer.OutcomeAcked, id != noBatch && w.batches[id].timedOut:
		w.up.copiesArrived(now, member, id)
	default:
		w.up.copyRefused(member)
	}
}

// connect begins a connection attempt to a broker; its handshake includes the
// client's ApiVersions request, so a frozen process does not complete it.
func (w *producers) connect(now sim.Time, node, broker nodeID, timeout time.Duration) {
	id := w.newMessage(msgConnect, node, broker)
	m := &w.messages[id]
	m.bytes = 80
	m.stream = int32(node)
	attempt := w.newAttempt(node, broker)
	m.number = attempt
	m.dial = timeout
	w.engine.Schedule(now.Add(timeout), evConnect, node, int64(broker)<<32|attempt)
	w.send(id, now)
}

// newAttempt numbers a connection attempt; answers to older ones are stale.
func (w *producers) newAttempt(node, broker nodeID) int64 {
	p := &w.producer[w.producerOf(node)]
	p.connecting[broker]++
	return int64(p.connecting[broker])
}

// dropConnection is the end of a producer's connection at its own end.
func (w *producers) dropConnection(i producerID, broker nodeID) {
	w.producer[i].connected[broker] = notConnected
	w.hangUp(w.producerNode(i), broker)
}

// onConnectTimeout is the set-up timeout of a connection attempt.
func (w *producers) onConnectTimeout(now sim.Time, node nodeID, arg int64) {
	w.connectFailed(now, node, nodeID(arg>>32), arg&(1<<32-1), producer.ConnectionTimedOut)
}

// connectFailed ends an attempt that is still under way.
func (w *producers) connectFailed(now sim.Time, node, broker nodeID, attempt int64, why producer.ConnectFailure) {
	i := w.producerOf(node)
	p := &w.producer[i]
	if p.down || int64(p.connecting[broker]) != attempt || p.connected[broker] != notConnected {
		return
	}
	p.connecting[broker]++
	w.act(now, i, p.machine.OnConnectFailed(now, kafka.BrokerID(broker+1), why, w.effects[:0]))
}

// onConnected is the answer to a handshake.
func (w *producers) onConnected(now sim.Time, id msgID) {
	m := &w.messages[id]
	node, broker, inc, attempt := m.to, m.from, m.fromInc, m.number
	w.free(id)
	i := w.producerOf(node)
	p := &w.producer[i]
	if p.down || int64(p.connecting[broker]) != attempt {
		return
	}
	p.connecting[broker]++
	p.connected[broker] = inc
	w.act(now, i, p.machine.OnConnected(now, kafka.BrokerID(broker+1), w.effects[:0]))
}

// onClientReset is a broker's process closing a client's connection.
func (w *producers) onClientReset(now sim.Time, node, broker nodeID, inc incarnation) {
	if w.answerWaits(broker, node) {
		w.engine.Schedule(w.machines.host.Free(now, int(broker)), evClientReset, node, int64(broker)<<32|int64(inc))
		return
	}
	if int(node) >= w.plan.memberAt {
		w.up.memberReset(now, node, broker, inc)
		return
	}
	i := w.producerOf(node)
	p := &w.producer[i]
	if p.down || p.connected[broker] != inc {
		return
	}
	last := w.lastAnswer(w.connection(node, broker))
	if last > now {
		// An answer that came first is still being taken.
		w.engine.Schedule(last, evClientReset, node, int64(broker)<<32|int64(inc))
		return
	}
	if w.deaf(i, broker) {
		if due := last.Add(kgoIdle); due > now {
			w.engine.Schedule(due, evClientReset, node, int64(broker)<<32|int64(inc))
			return
		}
	}
	w.dropConnection(i, broker)
	w.tellDisconnect(now, i, broker, false)
	w.act(now, i, p.machine.OnDisconnected(now, kafka.BrokerID(broker+1), w.effects[:0]))
}

// deaf says whether a producer does not hear a broker close the connection: kgo reads
// from one only while it waits for an answer, or with acks=0. Its next request on it
// fails then, with a back-off; unless the connection has been idle for 30 s, or metadata
// without the broker has come (pkg/kgo/broker.go, sink.go handleReqClientErr).
func (w *producers) deaf(i producerID, broker nodeID) bool {
	p := &w.producer[i]
	return w.plan.spec.Producers[w.plan.producers[i].producer].Client == scenarios.FranzGo && p.config.Acks != scenarios.AcksNone &&
		!p.machine.Waits(kafka.BrokerID(broker+1))
}

// forgetBrokers closes a producer's idle connections to brokers that metadata no longer
// names (those of broker from), and whose end it has not heard (client.go updateBrokers).
func (w *producers) forgetBrokers(now sim.Time, i producerID, from nodeID) {
	for b := range nodeID(w.plan.brokers) {
		p := &w.producer[i]
		if inc := p.connected[b]; inc != notConnected && !w.names(from, b) && w.processes[b].diedInc >= inc && w.deaf(i, b) {
			w.dropConnection(i, b)
			w.tellDisconnect(now, i, b, false)
			w.act(now, i, p.machine.OnDisconnected(now, kafka.BrokerID(b+1), w.effects[:0]))
		}
	}
}

// closeClient closes a client's connection from the broker's side.
func (w *producers) closeClient(now sim.Time, node nodeID, b int) {
	inc := w.processes[b].inc
	w.engine.Schedule(now.Add(w.delayBetween(nodeID(b), node, int32(node))), evClientReset, node, int64(b)<<32|int64(inc))
	w.emptyConnection(now, &w.connections.all[w.connection(node, nodeID(b))])
}

// crashProducer kills a producer instance: what was in its memory is lost.
func (w *producers) crashProducer(now sim.Time, i producerID) {
	p := &w.producer[i]
	if p.down {
		return
	}
	node := w.producerNode(i)
	w.tellLife(now, node, eventlog.Died)
	w.act(now, i, p.machine.Crash(now, w.effects[:0]))
	w.dropStint(i)
	p.down = true
	w.die(now, node, false)
	for b := range p.connected {
		w.dropConnection(i, nodeID(b))
		p.connecting[b]++
	}
	w.metadataAsked[node]++
}

// restartProducer brings it back with a new producer id.
func (w *producers) restartProducer(now sim.Time, i producerID) {
	p := &w.producer[i]
	if !p.down {
		return
	}
	w.initTransactions(now, i)
	w.start(w.producerNode(i))
	w.tellLife(now, w.producerNode(i), eventlog.Started)
	p.down = false
	p.lives++
	p.kgo.forget(w.plan.brokers)
	id := int64(i) + p.lives*int64(len(w.producer))
	w.act(now, i, p.machine.Restart(now, id, w.effects[:0]))
	w.answered(i)
}

// metadataAge draws how old a client's metadata is when the scenario begins, beyond what
// it is. Clients were started long before on their own, and where partitions are added,
// what is never read is how much later a group looks than the producers. In other
// scenarios metadata is as old as the client, as it is in measured runs.
func (w *producers) metadataAge(name string, grows bool, most time.Duration) time.Duration {
	if !grows || most == scenarios.Forever || most <= 0 {
		return 0
	}
	stream := rng.New(w.seed, name, "metadata age")
	return stream.UniformDuration(0, most)
}

// cutBatch makes a piece of a batch that a client splits a batch of its own.
func (w *producers) cutBatch(now sim.Time, i producerID, local producer.BatchID) {
	b := &w.batches[w.globalBatch(i, local)]
	w.records[b.last].next = -1
	w.noteWaiting(now, b.partition, int64(b.count))
}

// resetProducers makes the producer instances.
func (w *producers) resetProducers() {
	p := w.plan
	w.metadataAsked = make([]int64, p.nodes)
	w.nextBroker = make([]nodeID, p.nodes)
	for i := range w.nextBroker {
		w.nextBroker[i] = nodeID(i % p.brokers)
	}
	w.producer = make([]producerState, len(p.producers))
	for i := range p.producers {
		pp := &p.producers[i]
		spec := &p.spec.Producers[pp.producer]
		name := nameOf("producer/"+spec.Name, pp.instance)
		topic := &p.topics[spec.Topic]
		s := &w.producer[i]
		*s = producerState{
			config: &spec.Config, topic: spec.Topic, first: topic.first,
			keys: w.shared.keys[spec.Keys], spread: topic.created,
			sizes:      workload.NewSizes(spec.RecordSize),
			sizeStream: rng.New(w.seed, name, "sizes"),
			keyStream:  rng.New(w.seed, name, "keys"),
			timers:     rng.New(w.seed, name, "timers"),
			arrivals: workload.NewArrivals(w.shared.curves[pp.producer], spec.Arrivals, pp.instance, spec.Instances,
				rng.New(w.seed, name, "arrivals")),
			machine: producer.New(producer.Options{
				Client: spec.Client, Partitioner: spec.Partitioner, Config: spec.Config,
				Partitions: topic.count, Known: topic.created, Brokers: p.brokers, ID: int64(i), Stream: rng.New(w.seed, name, "client"),
				MetadataAge: w.metadataAge(name, topic.grows(), spec.Config.MetadataMaxAge),
			}),
			wakeAt: sim.Never, wakeEvents: [2]sim.Time{sim.Never, sim.Never},
			connected: make([]incarnation, p.brokers), connecting: make([]int32, p.brokers),
		}
		for b := range s.connected {
			s.connected[b] = notConnected
		}
		s.kgo = kgoClient{
			rotation: rotation{draws: rng.New(w.seed, name, "any broker")}, peers: make([]peer, p.brokers),
			backOff: spec.Config.RetryBackoff, backOffMax: spec.Config.RetryBackoffMax, patience: spec.Config.RequestOverhead,
			dial: spec.Config.ConnectTimeout,
		}
		s.kgo.forget(p.brokers)
	}
}
