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
	s.net.messages[id].pendingPartitionCount++
	if n := len(rep.produceWaits); n > rep.firstPendingWaitIndex && rep.produceWaits[n-1].requiredHW > requiredHW {
		// A duplicate of an earlier batch waits for a lower offset than the latest request does.
		// Insert it so that the list stays sorted by offset.
		at := n
		rep.produceWaits = append(rep.produceWaits, produceWait{})
		for at > rep.firstPendingWaitIndex && rep.produceWaits[at-1].requiredHW > requiredHW {
			rep.produceWaits[at] = rep.produceWaits[at-1]
			at--
		}
		rep.produceWaits[at] = produceWait{requiredHW, id, i}
		return
	}
	rep.produceWaits = append(rep.produceWaits, produceWait{requiredHW, id, i})
}

// A purgatoryEntry refers to a delayed request. The entry is valid only if its purgatoryID matches
// the message's, because the request may have been answered and its message ID reused.
type purgatoryEntry struct {
	message     msgID
	purgatoryID int64
	deadline    sim.Time
}

// addToPurgatory registers the timeout of a request that is waiting for replication. Each broker
// has a single timer, set to the earliest deadline.
func (s *servers) addToPurgatory(now sim.Time, b int, id msgID) {
	br := &s.net.brokers[b]
	m := &s.net.messages[id]
	s.net.lastRequestID++
	m.purgatoryID = s.net.lastRequestID
	if m.kind == msgProduce {
		m.deadline = now.Add(m.produceTimeout)
	}
	s.purgeCompletedRequests(br)
	at := len(br.produceTimeoutQueue)
	for at > br.produceTimeoutHeadIndex && br.produceTimeoutQueue[at-1].deadline > m.deadline {
		at--
	}
	br.produceTimeoutQueue = slices.Insert(br.produceTimeoutQueue, at, purgatoryEntry{id, m.purgatoryID, m.deadline})
	if m.deadline < br.nextProduceTimeoutAt {
		s.schedulePurgatoryTimer(m.deadline, b)
	}
}

// purgeCompletedRequests removes completed requests from the front of a broker's purgatory. Nearly all
// requests complete long before their deadline.
func (s *servers) purgeCompletedRequests(br *broker) {
	for br.produceTimeoutHeadIndex < len(br.produceTimeoutQueue) &&
		s.net.messages[br.produceTimeoutQueue[br.produceTimeoutHeadIndex].message].purgatoryID !=
			br.produceTimeoutQueue[br.produceTimeoutHeadIndex].purgatoryID {
		br.produceTimeoutHeadIndex++
	}
	br.produceTimeoutQueue, br.produceTimeoutHeadIndex = compactQueue(
		br.produceTimeoutQueue, br.produceTimeoutHeadIndex, 1024)
}

// schedulePurgatoryTimer sets the timer that expires a broker's delayed requests.
func (s *servers) schedulePurgatoryTimer(at sim.Time, b int) {
	s.net.brokers[b].nextProduceTimeoutAt = at
	s.engine.Schedule(at, evProduceTimeout, sim.Entity(b), int64(s.net.processes[b].incarnation))
}

// completeDelayedRequest sends the response to a request of any kind that was waiting for
// replication. It is sent no earlier than the end of the leader's own append and flush, even if the
// followers were faster, because Kafka starts waiting for them only then
// (ReplicaManager.appendRecords, DelayedProduce).
func (s *servers) completeDelayedRequest(id msgID, ready sim.Time) {
	ready = max(ready, s.net.messages[id].appendedAt)
	switch s.net.messages[id].kind { //nolint:exhaustive // the only other delayed requests are produce requests
	case msgOffsetCommit, msgGroupMetadataWrite:
		s.completeOffsetsWrite(id, ready)
	case msgGroupRequest:
		s.sendDelayedGroupResponse(id, ready)
	default:
		s.sendProduceResponse(id, ready)
	}
}

// sendProduceResponse sends the response to a produce request, no earlier than the time ready.
func (s *servers) sendProduceResponse(id msgID, ready sim.Time) {
	m := &s.net.messages[id]
	if scenario.Acks(m.acks) == scenario.AcksAll {
		for i := range m.partitions {
			if p := &m.partitions[i]; producer.ProduceError(p.errorCode) == producer.ProduceOK {
				s.cluster.trackLastAckedBatch(p, p.leaderEpoch)
			}
		}
	}
	m.trace.committedAt = ready
	s.cluster.throttleProduce(m, ready)
	s.net.replyToRequest(id, msgProduceReply, 64+int64(len(m.partitions))*16, ready)
}

// completeDelayedProduces responds to the acks=all requests whose batches are now committed. A
// partition gets NOT_ENOUGH_REPLICAS_AFTER_APPEND if the high watermark reached its batch but the
// maximal ISR is below min ISR (Partition.checkEnoughReplicasReachOffset).
func (s *servers) completeDelayedProduces(now sim.Time, rep *replica) {
	for rep.firstPendingWaitIndex < len(rep.produceWaits) {
		wait := rep.produceWaits[rep.firstPendingWaitIndex]
		if wait.requiredHW > rep.leaderState.HW {
			break
		}
		rep.firstPendingWaitIndex++
		if wait.message == noMessage {
			continue
		}
		m := &s.net.messages[wait.message]
		if rep.leaderState.ISR.Maximal().Len() < rep.leaderState.MinISR {
			m.partitions[wait.partitionIndexInRequest].errorCode = uint8(producer.ProduceNotEnoughReplicasAfterAppend)
		}
		m.pendingPartitionCount--
		if m.pendingPartitionCount == 0 {
			m.purgatoryID = 0
			s.cluster.traceReplication(now, m, rep.partition)
			s.completeDelayedRequest(wait.message, now)
		}
	}
	rep.produceWaits, rep.firstPendingWaitIndex = compactQueue(rep.produceWaits, rep.firstPendingWaitIndex, 256)
}

// failDelayedProduces fails the requests waiting on a replica that has lost leadership with
// NOT_LEADER_OR_FOLLOWER.
func (s *servers) failDelayedProduces(now sim.Time, rep *replica) {
	for at := rep.firstPendingWaitIndex; at < len(rep.produceWaits); at++ {
		wait := rep.produceWaits[at]
		if wait.message == noMessage {
			continue
		}
		m := &s.net.messages[wait.message]
		p := &m.partitions[wait.partitionIndexInRequest]
		p.errorCode = uint8(producer.ProduceNotLeader)
		s.setLeaderHint(p, int(rep.broker))
		m.pendingPartitionCount--
		if m.pendingPartitionCount == 0 {
			m.purgatoryID = 0
			s.cluster.traceReplication(now, m, rep.partition)
			s.completeDelayedRequest(wait.message, now)
		}
	}
	rep.produceWaits = rep.produceWaits[:0]
	rep.firstPendingWaitIndex = 0
}

// setLeaderHint adds the partition's current leader and epoch, according to broker b, to a response
// (KIP-951).
func (s *servers) setLeaderHint(p *partitionData, b int) {
	state := &s.cluster.partitionStates[b*len(s.topology.partitions)+int(p.partition)]
	p.leader = kafka.NoBroker
	p.leaderEpoch = state.LeaderEpoch
	if state.Leader != kafka.NoReplica {
		p.leader = s.cluster.replicaAssignments[p.partition][state.Leader]
	}
}
