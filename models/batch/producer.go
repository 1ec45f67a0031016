package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// notConnected is the peer incarnation of a closed connection.
const notConnected incarnation = -1

// onRecord is an application sending its next record. One that waits for its answers ends with its process.
func (cl *clients) onRecord(now sim.Time, i producerID, life int64) {
	p := &cl.cluster.producer[i]
	switch {
	case cl.waitsForAnswers(i):
		if p.down || p.lives != life {
			return
		}
	case !cl.stopping:
		cl.nextRecord(i)
	}
	if p.down {
		cl.offer(now, i, producer.AnyPartition, 0)
		return
	}
	cl.offer(now, i, p.partition(), p.sizes.Next(&p.sizeStream))
}

// partition is the one that the next record's key decides, if it has one.
func (p *producerState) partition() int32 {
	if p.keys == nil {
		return producer.AnyPartition
	}
	return workload.PartitionOfKey(p.keys.Next(&p.keyStream), p.spread)
}

// offer gives a producer a record.
func (cl *clients) offer(now sim.Time, i producerID, partition int32, size unit.Bytes) {
	p := &cl.cluster.producer[i]
	id := recordID(len(cl.cluster.records))
	cl.cluster.records = append(cl.cluster.records, record{at: now, next: -1})
	cl.cluster.noteGenerated(i)
	cl.tellGenerated(now, i)
	if p.down {
		cl.cluster.noteDropped(i, id, producer.OutcomeCrashed)
		return
	}
	cl.servers.keepSize(id, size)
	r := producer.Record{ID: int32(id), Partition: partition, Size: size}
	if !p.config.Transactional || cl.mayWrite(now, i, r) {
		cl.hand(now, i, r)
	}
}

// hand passes a record on to the client.
func (cl *clients) hand(now sim.Time, i producerID, r producer.Record) {
	placed, batch, previous, effects := cl.cluster.producer[i].machine.Record(now, r, cl.effects[:0])
	if placed == producer.RecordAppended {
		cl.chain(now, i, batch, recordID(r.ID), recordID(previous))
	}
	cl.act(now, i, effects)
}

// nextRecord schedules an instance's next record, if it comes before the load
// ends.
func (cl *clients) nextRecord(i producerID) {
	at := cl.cluster.producer[i].arrivals.Next()
	if cl.waitsForAnswers(i) {
		at = max(at, cl.engine.Now()-sim.Time(prologue))
	}
	if at < sim.Time(cl.plan.spec.Duration) {
		cl.engine.Schedule(at.Add(prologue), evRecord, sim.Entity(i), cl.cluster.producer[i].lives)
	}
}

// waitsForAnswers says whether an instance sends its next record when the last one has ended, and not before.
func (cl *clients) waitsForAnswers(i producerID) bool {
	return cl.plan.spec.Producers[cl.plan.producers[i].producer].Arrivals == scenario.AfterAck
}

// answered lets an application go on that waits for the end of each record.
func (cl *clients) answered(i producerID) {
	if cl.waitsForAnswers(i) {
		cl.nextRecord(i)
	}
}

// chain puts a record behind another one of a batch.
func (cl *clients) chain(now sim.Time, i producerID, local producer.BatchID, id recordID, previous recordID) {
	g := cl.globalBatch(i, local)
	if previous != producer.NoRecord {
		cl.cluster.records[previous].next = id
	}
	cl.buffered(now, id)
	cl.cluster.noteWaiting(now, cl.cluster.batches[g].partition, 1)
}

// act carries out what a producer asks for.
func (cl *clients) act(now sim.Time, i producerID, effects []producer.Effect) {
	cl.effects = effects // keep what grew
	for k := range effects {
		e := &effects[k]
		switch e.Kind {
		case producer.SendProduce:
			cl.sendProduce(now, i, e)
		case producer.RequestMetadata:
			cl.requestMetadata(now, cl.producerNode(i), e.Broker)
		case producer.WakeAt:
			cl.wakeProducer(now, i, e.At)
		case producer.BatchCut:
			cl.cutBatch(now, i, e.Batch)
		case producer.BatchDone:
			cl.batchDone(now, i, e)
		case producer.RecordAdmitted:
			cl.chain(now, i, e.Batch, recordID(e.Record), recordID(e.Previous))
		case producer.RecordDropped:
			cl.cluster.noteDropped(i, recordID(e.Record), e.Outcome)
			cl.answerPublisher(now, recordID(e.Record), false)
			cl.tellWriter(now, i, noBatch, e.Outcome)
			if e.Outcome != producer.OutcomeCrashed {
				cl.flushed(now, i)
				cl.answered(i)
			}
		case producer.ConnectTo:
			cl.connect(now, cl.producerNode(i), nodeID(e.Broker)-1, e.Timeout)
		case producer.DisconnectFrom:
			cl.dropConnection(i, nodeID(e.Broker)-1)
			cl.tellDisconnect(now, i, nodeID(e.Broker)-1, true)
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
func (cl *clients) wakeProducer(now sim.Time, i producerID, at sim.Time) {
	p := &cl.cluster.producer[i]
	p.wakeAt = max(now, at)
	far := 0
	if p.wakeAt.Sub(now) > nearWake {
		far = 1
	}
	if p.wakeAt >= p.wakeEvents[far] {
		return
	}
	due := p.wakeAt
	if due > now && cl.plan.spec.Producers[cl.plan.producers[i].producer].Client == scenario.FranzGo {
		due = due.Add(p.timers.UniformDuration(0, goTimer))
		if due >= p.wakeEvents[far] {
			return
		}
	}
	p.wakeEvents[far] = due
	cl.engine.Schedule(due, evProducerWake, sim.Entity(i), int64(far))
}

// onProducerWake is a producer's wake-up, or an event that stands for a later one.
func (cl *clients) onProducerWake(now sim.Time, i producerID, far int64) {
	p := &cl.cluster.producer[i]
	if now != p.wakeEvents[far] {
		return
	}
	p.wakeEvents[far] = sim.Never
	switch {
	case p.down:
	case p.wakeAt <= now:
		p.wakeAt = sim.Never
		cl.act(now, i, p.machine.OnWake(now, cl.effects[:0]))
	case p.wakeAt != sim.Never:
		cl.wakeProducer(now, i, p.wakeAt)
	}
}

// globalBatch is the world's batch of a producer's, made when it is first sent
// or ends.
func (cl *clients) globalBatch(i producerID, local producer.BatchID) batchID {
	p := &cl.cluster.producer[i]
	for int(local) >= len(p.global) {
		p.global = append(p.global, noBatch)
	}
	b := p.machine.Batch(local)
	id := p.global[local]
	if id == noBatch {
		id = batchID(len(cl.cluster.batches))
		cl.cluster.batches = append(cl.cluster.batches, batchState{producer: i, partition: p.first + kafka.PartitionID(b.Partition), commit: -1, txn: p.stint.epoch})
		p.global[local] = id
	}
	g := &cl.cluster.batches[id]
	g.first, g.last, g.count, g.bytes = recordID(b.First), b.Last, b.Count, int32(b.Bytes)
	g.sequence, g.epoch, g.pid = b.Sequence, b.Epoch, b.ProducerID
	return id
}

// sendProduce puts a produce request on the wire.
func (cl *clients) sendProduce(now sim.Time, i producerID, e *producer.Effect) {
	p := &cl.cluster.producer[i]
	node := cl.producerNode(i)
	broker := nodeID(e.Broker) - 1
	id := cl.net.newMessage(msgProduce, node, broker)
	for local := e.Batch; local != producer.NoBatch; local = p.machine.Batch(local).Next {
		g := cl.globalBatch(i, local)
		b := &cl.cluster.batches[g]
		q := part{partition: b.partition, batch: g, local: int32(local), sequence: -1, pid: -1}
		if p.config.Idempotence {
			q.sequence, q.pid, q.pepoch = b.sequence, b.pid, b.epoch
		}
		cl.net.messages[id].parts = append(cl.net.messages[id].parts, q)
		cl.tellSend(now, i, broker, g)
	}
	cl.net.board(id, cl.net.connection(node, broker))
	m := &cl.net.messages[id]
	m.acks = uint8(p.config.Acks)
	m.number = int64(e.Request)
	m.bytes = int64(e.Bytes)
	m.toInc = p.connected[broker]
	m.timeout = e.Timeout
	cl.net.send(id, now)
}

// onProduceReply takes a produce response to its client.
func (cl *clients) onProduceReply(now sim.Time, id msgID) {
	m := &cl.net.messages[id]
	i := cl.producerOf(m.to)
	p := &cl.cluster.producer[i]
	broker := m.from
	if p.down || p.connected[broker] != m.fromInc {
		cl.net.free(id)
		return
	}
	cl.results = cl.results[:0]
	for k := range m.parts {
		q := &m.parts[k]
		r := producer.BatchResult{Error: producer.ProduceError(q.code), Offset: q.from, Leader: kafka.NoBroker}
		if r.Error == producer.ProduceNotLeader {
			r.Leader, r.Epoch = q.leader, q.epoch
		}
		if b := &cl.cluster.batches[q.batch]; r.Error == producer.ProduceMessageTooLarge && b.count > 1 && cl.plan.splits {
			r.Records = cl.servers.recordsOf(b)
		}
		cl.results = append(cl.results, r)
		cl.tellAnswer(now, i, broker, q.batch, r.Error)
	}
	if m.throttle > 0 {
		p.machine.OnThrottle(now, kafka.BrokerID(broker+1), m.throttle)
	}
	number := producer.ProduceRequestID(m.number)
	cl.net.free(id)
	cl.act(now, i, p.machine.OnProduceResponse(now, number, cl.results, cl.effects[:0]))
}

// batchDone ends a batch for its producer.
func (cl *clients) batchDone(now sim.Time, i producerID, e *producer.Effect) {
	g := cl.globalBatch(i, e.Batch)
	p := &cl.cluster.producer[i]
	p.global[e.Batch] = noBatch
	b := &cl.cluster.batches[g]
	cl.tellBatchEnd(now, g, e.Outcome)
	switch e.Outcome {
	case producer.OutcomeAcked:
		b.fate = fateAcked
		cl.cluster.noteAcked(now, i, g)
	case producer.OutcomeCrashed:
		b.fate = fateCrashed
	case producer.OutcomeExpired, producer.OutcomeRetriesExhausted, producer.OutcomeFatal, producer.OutcomeBufferFull,
		producer.OutcomeNoMetadata, producer.OutcomeTooLarge, producer.OutcomeSplit:
		b.fate = fateFailed
		// One response can fail several batches, and the application may have recovered after the first.
		if e.Outcome != producer.OutcomeSplit && (cl.isFenced(i) || e.Error == producer.ProduceInvalidProducerEpoch && cl.servers.isStale(b)) {
			cl.onFenced(now, i, b)
		}
	}
	cl.cluster.noteSettled(now, g)
	cl.tellWriter(now, i, g, e.Outcome)
	cl.answerPublishers(now, b, e.Outcome)
	switch e.Outcome { //nolint:exhaustive // what follows from the others is all done
	case producer.OutcomeSplit:
		b.first, b.last, b.count = -1, -1, 0 // its records are in its pieces
	case producer.OutcomeCrashed:
	default:
		cl.flushed(now, i)
		cl.answered(i)
	}
}

// tellWriter tells the member whose copies a producer writes how they ended.
func (cl *clients) tellWriter(now sim.Time, i producerID, id batchID, how producer.Outcome) {
	member := cl.plan.producers[i].member
	switch {
	case member < 0 || how == producer.OutcomeCrashed || how == producer.OutcomeSplit:
	case how == producer.OutcomeAcked, id != noBatch && cl.cluster.batches[id].timedOut:
		cl.copiesArrived(now, member, id)
	default:
		cl.copyRefused(member)
	}
}

// connect begins a connection attempt to a broker; its handshake includes the
// client's ApiVersions request, so a frozen process does not complete it.
func (cl *clients) connect(now sim.Time, node, broker nodeID, timeout time.Duration) {
	id := cl.net.newMessage(msgConnect, node, broker)
	m := &cl.net.messages[id]
	m.bytes = 80
	m.stream = int32(node)
	attempt := cl.newAttempt(node, broker)
	m.number = attempt
	m.dial = timeout
	cl.engine.Schedule(now.Add(timeout), evConnect, node, int64(broker)<<32|attempt)
	cl.net.send(id, now)
}

// newAttempt numbers a connection attempt; answers to older ones are stale.
func (cl *clients) newAttempt(node, broker nodeID) int64 {
	p := &cl.cluster.producer[cl.producerOf(node)]
	p.connecting[broker]++
	return int64(p.connecting[broker])
}

// dropConnection is the end of a producer's connection at its own end.
func (cl *clients) dropConnection(i producerID, broker nodeID) {
	cl.cluster.producer[i].connected[broker] = notConnected
	cl.net.hangUp(cl.producerNode(i), broker)
}

// onConnectTimeout is the set-up timeout of a connection attempt.
func (cl *clients) onConnectTimeout(now sim.Time, node nodeID, arg int64) {
	cl.connectFailed(now, node, nodeID(arg>>32), arg&(1<<32-1), producer.ConnectionTimedOut)
}

// connectFailed ends an attempt that is still under way.
func (cl *clients) connectFailed(now sim.Time, node, broker nodeID, attempt int64, why producer.ConnectFailure) {
	i := cl.producerOf(node)
	p := &cl.cluster.producer[i]
	if p.down || int64(p.connecting[broker]) != attempt || p.connected[broker] != notConnected {
		return
	}
	p.connecting[broker]++
	cl.act(now, i, p.machine.OnConnectFailed(now, kafka.BrokerID(broker+1), why, cl.effects[:0]))
}

// onConnected is the answer to a handshake.
func (cl *clients) onConnected(now sim.Time, id msgID) {
	m := &cl.net.messages[id]
	node, broker, inc, attempt := m.to, m.from, m.fromInc, m.number
	cl.net.free(id)
	i := cl.producerOf(node)
	p := &cl.cluster.producer[i]
	if p.down || int64(p.connecting[broker]) != attempt {
		return
	}
	p.connecting[broker]++
	p.connected[broker] = inc
	cl.act(now, i, p.machine.OnConnected(now, kafka.BrokerID(broker+1), cl.effects[:0]))
}

// onClientReset is a broker's process closing a client's connection.
func (cl *clients) onClientReset(now sim.Time, node, broker nodeID, inc incarnation) {
	if cl.net.answerWaits(broker, node) {
		cl.engine.Schedule(cl.net.machines.host.Free(now, int(broker)), evClientReset, node, int64(broker)<<32|int64(inc))
		return
	}
	if int(node) >= cl.plan.memberAt {
		cl.memberReset(now, node, broker, inc)
		return
	}
	i := cl.producerOf(node)
	p := &cl.cluster.producer[i]
	if p.down || p.connected[broker] != inc {
		return
	}
	last := cl.net.lastAnswer(cl.net.connection(node, broker))
	if last > now {
		// An answer that came first is still being taken.
		cl.engine.Schedule(last, evClientReset, node, int64(broker)<<32|int64(inc))
		return
	}
	if cl.deaf(i, broker) {
		if due := last.Add(kgoIdle); due > now {
			cl.engine.Schedule(due, evClientReset, node, int64(broker)<<32|int64(inc))
			return
		}
	}
	cl.dropConnection(i, broker)
	cl.tellDisconnect(now, i, broker, false)
	cl.act(now, i, p.machine.OnDisconnected(now, kafka.BrokerID(broker+1), cl.effects[:0]))
}

// deaf says whether a producer does not hear a broker close the connection: kgo reads
// from one only while it waits for an answer, or with acks=0. Its next request on it
// fails then, with a back-off; unless the connection has been idle for 30 s, or metadata
// without the broker has come (pkg/kgo/broker.go, sink.go handleReqClientErr).
func (cl *clients) deaf(i producerID, broker nodeID) bool {
	p := &cl.cluster.producer[i]
	return cl.plan.spec.Producers[cl.plan.producers[i].producer].Client == scenario.FranzGo && p.config.Acks != scenario.AcksNone &&
		!p.machine.Waits(kafka.BrokerID(broker+1))
}

// forgetBrokers closes a producer's idle connections to brokers that metadata no longer
// names (those of broker from), and whose end it has not heard (client.go updateBrokers).
func (cl *clients) forgetBrokers(now sim.Time, i producerID, from nodeID) {
	for b := range nodeID(cl.plan.brokers) {
		p := &cl.cluster.producer[i]
		if inc := p.connected[b]; inc != notConnected && !cl.names(from, b) && cl.net.processes[b].diedInc >= inc && cl.deaf(i, b) {
			cl.dropConnection(i, b)
			cl.tellDisconnect(now, i, b, false)
			cl.act(now, i, p.machine.OnDisconnected(now, kafka.BrokerID(b+1), cl.effects[:0]))
		}
	}
}

// closeClient closes a client's connection from the broker's side.
func (cl *clients) closeClient(now sim.Time, node nodeID, b int) {
	inc := cl.net.processes[b].inc
	cl.engine.Schedule(now.Add(cl.net.delayBetween(nodeID(b), node, int32(node))), evClientReset, node, int64(b)<<32|int64(inc))
	cl.net.emptyConnection(now, &cl.net.connections.all[cl.net.connection(node, nodeID(b))])
}

// crashProducer kills a producer instance: what was in its memory is lost.
func (cl *clients) crashProducer(now sim.Time, i producerID) {
	p := &cl.cluster.producer[i]
	if p.down {
		return
	}
	node := cl.producerNode(i)
	cl.tellLife(now, node, eventlog.Died)
	cl.act(now, i, p.machine.Crash(now, cl.effects[:0]))
	cl.dropStint(i)
	p.down = true
	cl.net.die(now, node, false)
	for b := range p.connected {
		cl.dropConnection(i, nodeID(b))
		p.connecting[b]++
	}
	cl.metadataAsked[node]++
}

// restartProducer brings it back with a new producer id.
func (cl *clients) restartProducer(now sim.Time, i producerID) {
	p := &cl.cluster.producer[i]
	if !p.down {
		return
	}
	cl.initTransactions(now, i)
	cl.net.start(cl.producerNode(i))
	cl.tellLife(now, cl.producerNode(i), eventlog.Started)
	p.down = false
	p.lives++
	p.kgo.forget(cl.plan.brokers)
	id := int64(i) + p.lives*int64(len(cl.cluster.producer))
	cl.act(now, i, p.machine.Restart(now, id, cl.effects[:0]))
	cl.answered(i)
}

// metadataAge draws how old a client's metadata is when the scenario begins, beyond what
// it is. Clients were started long before on their own, and where partitions are added,
// what is never read is how much later a group looks than the producers. In other
// scenarios metadata is as old as the client, as it is in measured runs.
func (cl *clients) metadataAge(name string, grows bool, most time.Duration) time.Duration {
	if !grows || most == scenario.Forever || most <= 0 {
		return 0
	}
	stream := rng.New(cl.seed, name, "metadata age")
	return stream.UniformDuration(0, most)
}

// cutBatch makes a piece of a batch that a client splits a batch of its own.
func (cl *clients) cutBatch(now sim.Time, i producerID, local producer.BatchID) {
	b := &cl.cluster.batches[cl.globalBatch(i, local)]
	cl.cluster.records[b.last].next = -1
	cl.cluster.noteWaiting(now, b.partition, int64(b.count))
}

// resetProducers makes the producer instances.
func (cl *clients) resetProducers() {
	p := cl.plan
	cl.metadataAsked = make([]int64, p.nodes)
	cl.nextBroker = make([]nodeID, p.nodes)
	for i := range cl.nextBroker {
		cl.nextBroker[i] = nodeID(i % p.brokers)
	}
	cl.cluster.producer = make([]producerState, len(p.producers))
	for i := range p.producers {
		pp := &p.producers[i]
		spec := &p.spec.Producers[pp.producer]
		name := nameOf("producer/"+spec.Name, pp.instance)
		topic := &p.topics[spec.Topic]
		s := &cl.cluster.producer[i]
		*s = producerState{
			config: &spec.Config, topic: spec.Topic, first: topic.first,
			keys: cl.shared.keys[spec.Keys], spread: topic.created,
			sizes:      workload.NewSizes(spec.RecordSize),
			sizeStream: rng.New(cl.seed, name, "sizes"),
			keyStream:  rng.New(cl.seed, name, "keys"),
			timers:     rng.New(cl.seed, name, "timers"),
			arrivals: workload.NewArrivals(cl.shared.curves[pp.producer], spec.Arrivals, pp.instance, spec.Instances,
				rng.New(cl.seed, name, "arrivals")),
			machine: producer.New(producer.Options{
				Client: spec.Client, Partitioner: spec.Partitioner, Config: spec.Config,
				Partitions: topic.count, Known: topic.created, Brokers: p.brokers, ID: int64(i), Stream: rng.New(cl.seed, name, "client"),
				MetadataAge: cl.metadataAge(name, topic.grows(), spec.Config.MetadataMaxAge),
			}),
			wakeAt: sim.Never, wakeEvents: [2]sim.Time{sim.Never, sim.Never},
			connected: make([]incarnation, p.brokers), connecting: make([]int32, p.brokers),
		}
		for b := range s.connected {
			s.connected[b] = notConnected
		}
		s.kgo = kgoClient{
			rotation: rotation{draws: rng.New(cl.seed, name, "any broker")}, peers: make([]peer, p.brokers),
			backOff: spec.Config.RetryBackoff, backOffMax: spec.Config.RetryBackoffMax, patience: spec.Config.RequestOverhead,
			dial: spec.Config.ConnectTimeout,
		}
		s.kgo.forget(p.brokers)
	}
}
