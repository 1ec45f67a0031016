package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// waitFor makes one part of an acks=all request wait until the HW reaches until.
func (s *servers) waitFor(rep *replica, id msgID, i int32, until kafka.Offset, all bool) {
	if !all || rep.leader.HW >= until {
		return
	}
	s.net.messages[id].open++
	if n := len(rep.waits); n > rep.waiting && rep.waits[n-1].until > until {
		// A duplicate of an earlier batch: keep the list in order.
		at := n
		rep.waits = append(rep.waits, produceWait{})
		for at > rep.waiting && rep.waits[at-1].until > until {
			rep.waits[at] = rep.waits[at-1]
			at--
		}
		rep.waits[at] = produceWait{until, id, i}
		return
	}
	rep.waits = append(rep.waits, produceWait{until, id, i})
}

// A ticket names a waiting request: the message may have been answered, and its
// slot used again, by the time the ticket is looked at.
type ticket struct {
	message msgID
	number  int64
	expires sim.Time
}

// awaitProduce puts a request that waits for a commit under its timeout. A broker has one
// timer, for the first that is due.
func (s *servers) awaitProduce(now sim.Time, b int, id msgID) {
	br := &s.net.brokers[b]
	m := &s.net.messages[id]
	s.net.tickets++
	m.ticket = s.net.tickets
	if m.kind == msgProduce {
		m.expires = now.Add(m.timeout)
	}
	s.dropAnswered(br)
	at := len(br.timeouts)
	for at > br.timeoutHead && br.timeouts[at-1].expires > m.expires {
		at--
	}
	br.timeouts = slices.Insert(br.timeouts, at, ticket{id, m.ticket, m.expires})
	if m.expires < br.timeoutDue {
		s.lookForTimeouts(m.expires, b)
	}
}

// dropAnswered leaves out the first tickets of requests that have their answer, as nearly all
// do long before they are due.
func (s *servers) dropAnswered(br *broker) {
	for br.timeoutHead < len(br.timeouts) && s.net.messages[br.timeouts[br.timeoutHead].message].ticket != br.timeouts[br.timeoutHead].number {
		br.timeoutHead++
	}
	if br.timeoutHead == len(br.timeouts) {
		br.timeouts, br.timeoutHead = br.timeouts[:0], 0
	} else if br.timeoutHead > 1024 && br.timeoutHead > len(br.timeouts)/2 {
		n := copy(br.timeouts, br.timeouts[br.timeoutHead:])
		br.timeouts, br.timeoutHead = br.timeouts[:n], 0
	}
}

// lookForTimeouts sets a broker's timer.
func (s *servers) lookForTimeouts(at sim.Time, b int) {
	s.net.brokers[b].timeoutDue = at
	s.engine.Schedule(at, evProduceTimeout, sim.Entity(b), int64(s.net.processes[b].inc))
}

// answer sends a completed request back, whatever its kind; not before its leader's own
// append and flush are done, though followers may have been faster: only then does Kafka
// begin to wait for them (ReplicaManager.appendRecords, DelayedProduce).
func (s *servers) answer(id msgID, ready sim.Time) {
	ready = max(ready, s.net.messages[id].written)
	switch s.net.messages[id].kind { //nolint:exhaustive // no others wait
	case msgCommit, msgStore:
		s.answerCommit(id, ready)
	case msgGroup:
		s.answerHeartbeat(id, ready)
	default:
		s.answerProduce(id, ready)
	}
}

// answerProduce sends a request's response at ready.
func (s *servers) answerProduce(id msgID, ready sim.Time) {
	m := &s.net.messages[id]
	if scenario.Acks(m.acks) == scenario.AcksAll {
		for i := range m.parts {
			if p := &m.parts[i]; producer.ProduceError(p.code) == producer.ProduceOK {
				s.cluster.noteConfirmed(p, p.epoch)
			}
		}
	}
	s.cluster.throttleProduce(m, ready)
	s.net.reply(id, msgProduceReply, 64+int64(len(m.parts))*16, ready)
}

// completeWaits answers the acks=all requests whose batches are committed now.
// NOT_ENOUGH_REPLICAS_AFTER_APPEND is told when the HW got there although the
// maximal ISR is too small (Partition.checkEnoughReplicasReachOffset).
func (s *servers) completeWaits(now sim.Time, rep *replica) {
	for rep.waiting < len(rep.waits) {
		wait := rep.waits[rep.waiting]
		if wait.until > rep.leader.HW {
			break
		}
		rep.waiting++
		if wait.message == noMessage {
			continue
		}
		m := &s.net.messages[wait.message]
		if rep.leader.ISR.Maximal().Len() < rep.leader.MinISR {
			m.parts[wait.part].code = uint8(producer.ProduceNotEnoughReplicasAfterAppend)
		}
		m.open--
		if m.open == 0 {
			m.ticket = 0
			s.answer(wait.message, now)
		}
	}
	if rep.waiting == len(rep.waits) {
		rep.waits, rep.waiting = rep.waits[:0], 0
	} else if rep.waiting > 256 && rep.waiting > len(rep.waits)/2 {
		n := copy(rep.waits, rep.waits[rep.waiting:])
		rep.waits, rep.waiting = rep.waits[:n], 0
	}
}

// failWaits answers NOT_LEADER_OR_FOLLOWER to what waits on a partition that
// this broker no longer leads.
func (s *servers) failWaits(now sim.Time, rep *replica) {
	for at := rep.waiting; at < len(rep.waits); at++ {
		wait := rep.waits[at]
		if wait.message == noMessage {
			continue
		}
		m := &s.net.messages[wait.message]
		p := &m.parts[wait.part]
		p.code = uint8(producer.ProduceNotLeader)
		s.hint(p, int(rep.broker))
		m.open--
		if m.open == 0 {
			m.ticket = 0
			s.answer(wait.message, now)
		}
	}
	rep.waits, rep.waiting = rep.waits[:0], 0
}

// hint fills in the leader that the answering broker knows (KIP-951).
func (s *servers) hint(p *part, b int) {
	state := &s.cluster.state[b*len(s.plan.partitions)+int(p.partition)]
	p.leader, p.epoch = kafka.NoBroker, state.LeaderEpoch
	if state.Leader != kafka.NoReplica {
		p.leader = s.cluster.assigned[p.partition][state.Leader]
	}
}
