package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/sim"
)

// onProduce appends a produce request's batches (ReplicaManager.appendRecords)
// and answers it, or leaves it to wait for its commit.
func (w *requests) onProduce(now sim.Time, id msgID) {
	if len(w.transactions.of) > 0 && w.enrol(now, id) {
		return
	}
	m := &w.messages[id]
	b := int(m.to)
	all := scenarios.Acks(m.acks) == scenarios.AcksAll
	ready := now
	m.open = 0
	for i := range m.parts {
		ready = max(ready, w.appendPart(now, b, id, int32(i), all))
	}
	m = &w.messages[id]
	if scenarios.Acks(m.acks) == scenarios.AcksNone {
		limited := w.throttleProduce(m, ready)
		conn, failed, client, inc, throttle := m.conn, w.partFailed(m), m.from, m.fromInc, m.throttle
		w.free(id)
		if failed && w.processes[client].inc == inc {
			// acks=0: the broker closes the connection on an error
			// (KafkaApis.handleProduceRequest).
			w.up.closeClient(now, client, b)
			return
		}
		if i := w.producerOf(client); limited && !w.connections.all[conn].closed {
			w.up.act(now, i, w.producer[i].machine.OnRead(now, kafka.BrokerID(b+1), throttle, nil))
		}
		w.unmute(conn, ready)
		w.wakeFetchers(now)
		return
	}
	if m.open == 0 {
		w.answerProduce(id, ready)
	} else {
		m.written = ready
		w.awaitProduce(now, b, id)
	}
	w.wakeFetchers(now)
}

// partFailed says whether any batch of a request was refused.
func (w *requests) partFailed(m *message) bool {
	for i := range m.parts {
		if producer.ProduceError(m.parts[i].code) != producer.ProduceOK {
			return true
		}
	}
	return false
}

// appendPart appends one batch, or says why not, and returns when the append is
// done. The admission rules are those of Partition.appendRecordsToLeader.
func (w *requests) appendPart(now sim.Time, b int, id msgID, i int32, all bool) sim.Time {
	m := &w.messages[id]
	part := &m.parts[i]
	r := w.replicaOn(part.partition, b)
	if r < 0 || w.replicas[r].role != roleLeader {
		part.code = uint8(producer.ProduceNotLeader)
		w.hint(part, b)
		return now
	}
	rep := &w.replicas[r]
	part.epoch = rep.epoch
	if all && !rep.leader.Commits() {
		part.code = uint8(producer.ProduceNotEnoughReplicas)
		return now
	}
	batch := &w.batches[part.batch]
	if w.tooLarge(batch) {
		part.code = uint8(producer.ProduceMessageTooLarge)
		return now
	}
	if len(w.transactions.of) > 0 && w.isStale(batch) {
		part.code = uint8(producer.ProduceInvalidProducerEpoch)
		return now
	}
	base := rep.log.end
	w.tellGap(now, rep, part)
	if part.pid >= 0 && !rep.admit(part, batch.count) {
		if producer.ProduceError(part.code) == producer.ProduceOK {
			w.waitFor(rep, id, i, part.from+kafka.Offset(batch.count), all)
		}
		return now
	}
	if len(w.transactions.of) > 0 {
		if w.late(batch) {
			part.code = uint8(producer.ProduceInvalidProducerEpoch)
			return now
		}
		w.joinTransaction(rep, part.batch, base)
	}
	done := w.appendLeader(now, r, part.batch)
	part.code = uint8(producer.ProduceOK)
	part.from = base
	w.waitFor(&w.replicas[r], id, i, w.replicas[r].log.end, all)
	return done
}

// onProduceTimeout answers REQUEST_TIMED_OUT to requests whose time is over. The
// batches stay in the log.
func (w *requests) onProduceTimeout(now sim.Time, b int) {
	br := &w.brokers[b]
	if now < br.timeoutDue {
		return // an earlier one has come in between
	}
	br.timeoutDue = sim.Never
	for w.dropAnswered(br); br.timeoutHead < len(br.timeouts); w.dropAnswered(br) {
		t := br.timeouts[br.timeoutHead]
		if t.expires > now {
			w.lookForTimeouts(t.expires, b)
			return
		}
		w.failWaiting(now, t.message, producer.ProduceTimedOut)
	}
}

// failWaiting answers a waiting request: its parts that still wait get code.
func (w *requests) failWaiting(now sim.Time, id msgID, code producer.ProduceError) {
	m := &w.messages[id]
	b := int(m.to)
	for i := range m.parts {
		p := &m.parts[i]
		r := w.replicaOn(p.partition, b)
		if r < 0 {
			continue
		}
		rep := &w.replicas[r]
		for at := rep.waiting; at < len(rep.waits); at++ {
			if wait := &rep.waits[at]; wait.message == id && wait.part == int32(i) {
				wait.message = noMessage
				p.code = uint8(code)
			}
		}
	}
	m.open, m.ticket = 0, 0
	w.answer(id, now)
}
