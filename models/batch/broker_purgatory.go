package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// awaitHighWatermark makes partition i of an acks=all request wait until the high watermark reaches
// requiredHW. It does nothing for other acks settings.
func (s *servers) awaitHighWatermark(rep *replica, id msgID, i int32, requiredHW kafka.Offset, acksAll bool) {
	if !acksAll || rep.leaderState.HW >= requiredHW {
		return
	}
	s.net.messages[id].pendingParts++
	if n := len(rep.produceWaits); n > rep.produceWaitHead && rep.produceWaits[n-1].requiredHW > requiredHW {
		// A duplicate of an earlier batch waits for a lower offset, so insert it in order.
		at := n
		rep.produceWaits = append(rep.produceWaits, produceWait{})
		for at > rep.produceWaitHead && rep.produceWaits[at-1].requiredHW > requiredHW {
			rep.produceWaits[at] = rep.produceWaits[at-1]
			at--
		}
		rep.produceWaits[at] = produceWait{requiredHW, id, i}
		return
	}
	rep.produceWaits = append(rep.produceWaits, produceWait{requiredHW, id, i})
}

// A purgatoryEntry refers to a delayed request. Its ticket must match the message's, because the
// request may have been answered and its slot reused since the entry was added.
type purgatoryEntry struct {
	message  msgID
	ticket   int64
	deadline sim.Time
}

// addToPurgatory registers the timeout of a request that is waiting for replication. Each broker
// has a single timer, set to the earliest deadline.
func (s *servers) addToPurgatory(now sim.Time, b int, id msgID) {
	br := &s.net.brokers[b]
	m := &s.net.messages[id]
	s.net.lastTicket++
	m.ticket = s.net.lastTicket
	if m.kind == msgProduce {
		m.deadline = now.Add(m.timeout)
	}
	s.purgeCompleted(br)
	at := len(br.timeouts)
	for at > br.timeoutHead && br.timeouts[at-1].deadline > m.deadline {
		at--
	}
	br.timeouts = slices.Insert(br.timeouts, at, purgatoryEntry{id, m.ticket, m.deadline})
	if m.deadline < br.nextTimeoutAt {
		s.schedulePurgatoryTimer(m.deadline, b)
	}
}

// purgeCompleted removes completed requests from the front of a broker's purgatory. Nearly all
// requests complete long before their deadline.
func (s *servers) purgeCompleted(br *broker) {
	for br.timeoutHead < len(br.timeouts) && s.net.messages[br.timeouts[br.timeoutHead].message].ticket != br.timeouts[br.timeoutHead].ticket {
		br.timeoutHead++
	}
	if br.timeoutHead == len(br.timeouts) {
		br.timeouts, br.timeoutHead = br.timeouts[:0], 0
	} else if br.timeoutHead > 1024 && br.timeoutHead > len(br.timeouts)/2 {
		n := copy(br.timeouts, br.timeouts[br.timeoutHead:])
		br.timeouts, br.timeoutHead = br.timeouts[:n], 0
	}
}

// schedulePurgatoryTimer sets the timer that expires a broker's delayed requests.
func (s *servers) schedulePurgatoryTimer(at sim.Time, b int) {
	s.net.brokers[b].nextTimeoutAt = at
	s.engine.Schedule(at, evProduceTimeout, sim.Entity(b), int64(s.net.processes[b].incarnation))
}

// completeDelayedRequest sends the response to a request of any kind that was waiting for
// replication. It is sent no earlier than the end of the leader's own append and flush, even if the
// followers were faster, because Kafka starts waiting for them only then
// (ReplicaManager.appendRecords, DelayedProduce).
func (s *servers) completeDelayedRequest(id msgID, ready sim.Time) {
	ready = max(ready, s.net.messages[id].appendedAt)
	switch s.net.messages[id].kind { //nolint:exhaustive // no others wait
	case msgCommit, msgGroupRecord:
		s.completeOffsetsWrite(id, ready)
	case msgGroup:
		s.sendDelayedGroupResponse(id, ready)
	default:
		s.sendProduceResponse(id, ready)
	}
}

// sendProduceResponse sends the response to a produce request at ready.
func (s *servers) sendProduceResponse(id msgID, ready sim.Time) {
	m := &s.net.messages[id]
	if scenario.Acks(m.acks) == scenario.AcksAll {
		for i := range m.parts {
			if p := &m.parts[i]; producer.ProduceError(p.errorCode) == producer.ProduceOK {
				s.cluster.trackLastAckedBatch(p, p.leaderEpoch)
			}
		}
	}
	s.cluster.throttleProduce(m, ready)
	s.net.reply(id, msgProduceReply, 64+int64(len(m.parts))*16, ready)
}

// completeProduceWaits responds to the acks=all requests whose batches are now committed. A
// partition gets NOT_ENOUGH_REPLICAS_AFTER_APPEND if the high watermark reached its batch but the
// maximal ISR is below min ISR (Partition.checkEnoughReplicasReachOffset).
func (s *servers) completeProduceWaits(now sim.Time, rep *replica) {
	for rep.produceWaitHead < len(rep.produceWaits) {
		wait := rep.produceWaits[rep.produceWaitHead]
		if wait.requiredHW > rep.leaderState.HW {
			break
		}
		rep.produceWaitHead++
		if wait.message == noMessage {
			continue
		}
		m := &s.net.messages[wait.message]
		if rep.leaderState.ISR.Maximal().Len() < rep.leaderState.MinISR {
			m.parts[wait.partIndex].errorCode = uint8(producer.ProduceNotEnoughReplicasAfterAppend)
		}
		m.pendingParts--
		if m.pendingParts == 0 {
			m.ticket = 0
			s.completeDelayedRequest(wait.message, now)
		}
	}
	if rep.produceWaitHead == len(rep.produceWaits) {
		rep.produceWaits, rep.produceWaitHead = rep.produceWaits[:0], 0
	} else if rep.produceWaitHead > 256 && rep.produceWaitHead > len(rep.produceWaits)/2 {
		n := copy(rep.produceWaits, rep.produceWaits[rep.produceWaitHead:])
		rep.produceWaits, rep.produceWaitHead = rep.produceWaits[:n], 0
	}
}

// failProduceWaits fails the requests waiting on a replica that has lost leadership with
// NOT_LEADER_OR_FOLLOWER.
func (s *servers) failProduceWaits(now sim.Time, rep *replica) {
	for at := rep.produceWaitHead; at < len(rep.produceWaits); at++ {
		wait := rep.produceWaits[at]
		if wait.message == noMessage {
			continue
		}
		m := &s.net.messages[wait.message]
		p := &m.parts[wait.partIndex]
		p.errorCode = uint8(producer.ProduceNotLeader)
		s.setLeaderHint(p, int(rep.broker))
		m.pendingParts--
		if m.pendingParts == 0 {
			m.ticket = 0
			s.completeDelayedRequest(wait.message, now)
		}
	}
	rep.produceWaits, rep.produceWaitHead = rep.produceWaits[:0], 0
}

// setLeaderHint adds the partition's current leader and epoch, according to broker b, to a response
// (KIP-951).
func (s *servers) setLeaderHint(p *partitionData, b int) {
	state := &s.cluster.partitionStates[b*len(s.topology.partitions)+int(p.partition)]
	p.leader, p.leaderEpoch = kafka.NoBroker, state.LeaderEpoch
	if state.Leader != kafka.NoReplica {
		p.leader = s.cluster.assignments[p.partition][state.Leader]
	}
}
