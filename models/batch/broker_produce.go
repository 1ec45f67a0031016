package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// onProduce appends a produce request's batches (ReplicaManager.appendRecords)
// and answers it, or leaves it to wait for its commit.
func (s *servers) onProduce(now sim.Time, id msgID) {
	if len(s.cluster.transactions.of) > 0 && s.enrol(now, id) {
		return
	}
	m := &s.net.messages[id]
	b := int(m.to)
	all := scenario.Acks(m.acks) == scenario.AcksAll
	ready := now
	m.open = 0
	for i := range m.parts {
		ready = max(ready, s.appendPart(now, b, id, int32(i), all))
	}
	m = &s.net.messages[id]
	if scenario.Acks(m.acks) == scenario.AcksNone {
		limited := s.cluster.throttleProduce(m, ready)
		conn, failed, client, inc, throttle := m.conn, s.partFailed(m), m.from, m.fromInc, m.throttle
		s.net.free(id)
		if failed && s.net.processes[client].inc == inc {
			// acks=0: the broker closes the connection on an error
			// (KafkaApis.handleProduceRequest).
			s.notifier.closeClient(now, client, b)
			return
		}
		if i := s.producerOf(client); limited && !s.net.connections.all[conn].closed {
			s.notifier.act(now, i, s.cluster.producer[i].machine.OnRead(now, kafka.BrokerID(b+1), throttle, nil))
		}
		s.net.unmute(conn, ready)
		s.wakeFetchers(now)
		return
	}
	if m.open == 0 {
		s.answerProduce(id, ready)
	} else {
		m.written = ready
		s.awaitProduce(now, b, id)
	}
	s.wakeFetchers(now)
}

// partFailed says whether any batch of a request was refused.
func (s *servers) partFailed(m *message) bool {
	for i := range m.parts {
		if producer.ProduceError(m.parts[i].code) != producer.ProduceOK {
			return true
		}
	}
	return false
}

// appendPart appends one batch, or says why not, and returns when the append is
// done. The admission rules are those of Partition.appendRecordsToLeader.
func (s *servers) appendPart(now sim.Time, b int, id msgID, i int32, all bool) sim.Time {
	m := &s.net.messages[id]
	part := &m.parts[i]
	r := s.cluster.replicaOn(part.partition, b)
	if r < 0 || s.cluster.replicas[r].role != roleLeader {
		part.code = uint8(producer.ProduceNotLeader)
		s.hint(part, b)
		return now
	}
	rep := &s.cluster.replicas[r]
	part.epoch = rep.epoch
	if all && !rep.leader.Commits() {
		part.code = uint8(producer.ProduceNotEnoughReplicas)
		return now
	}
	batch := &s.cluster.batches[part.batch]
	if s.tooLarge(batch) {
		part.code = uint8(producer.ProduceMessageTooLarge)
		return now
	}
	if len(s.cluster.transactions.of) > 0 && s.isStale(batch) {
		part.code = uint8(producer.ProduceInvalidProducerEpoch)
		return now
	}
	base := rep.log.end
	s.tellGap(now, rep, part)
	if part.pid >= 0 && !rep.admit(part, batch.count) {
		if producer.ProduceError(part.code) == producer.ProduceOK {
			s.waitFor(rep, id, i, part.from+kafka.Offset(batch.count), all)
		}
		return now
	}
	if len(s.cluster.transactions.of) > 0 {
		if s.late(batch) {
			part.code = uint8(producer.ProduceInvalidProducerEpoch)
			return now
		}
		s.joinTransaction(rep, part.batch, base)
	}
	done := s.appendLeader(now, r, part.batch)
	part.code = uint8(producer.ProduceOK)
	part.from = base
	s.waitFor(&s.cluster.replicas[r], id, i, s.cluster.replicas[r].log.end, all)
	return done
}

// onProduceTimeout answers REQUEST_TIMED_OUT to requests whose time is over. The
// batches stay in the log.
func (s *servers) onProduceTimeout(now sim.Time, b int) {
	br := &s.net.brokers[b]
	if now < br.timeoutDue {
		return // an earlier one has come in between
	}
	br.timeoutDue = sim.Never
	for s.dropAnswered(br); br.timeoutHead < len(br.timeouts); s.dropAnswered(br) {
		t := br.timeouts[br.timeoutHead]
		if t.expires > now {
			s.lookForTimeouts(t.expires, b)
			return
		}
		s.failWaiting(now, t.message, producer.ProduceTimedOut)
	}
}

// failWaiting answers a waiting request: its parts that still wait get code.
func (s *servers) failWaiting(now sim.Time, id msgID, code producer.ProduceError) {
	m := &s.net.messages[id]
	b := int(m.to)
	for i := range m.parts {
		p := &m.parts[i]
		r := s.cluster.replicaOn(p.partition, b)
		if r < 0 {
			continue
		}
		rep := &s.cluster.replicas[r]
		for at := rep.waiting; at < len(rep.waits); at++ {
			if wait := &rep.waits[at]; wait.message == id && wait.part == int32(i) {
				wait.message = noMessage
				p.code = uint8(code)
			}
		}
	}
	m.open, m.ticket = 0, 0
	s.answer(id, now)
}
