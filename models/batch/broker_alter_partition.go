package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/sim"
)

// sendAlterPartition sends a broker's queued ISR proposals to the controller in one request.
func (s *servers) sendAlterPartition(now sim.Time, b nodeID) {
	br := &s.net.brokers[b]
	q := &br.alterPartitionQueue
	q.sendScheduled = false
	if q.inFlight || len(q.proposals) == 0 {
		return
	}
	if s.controllerFor(b, alterPartitionChannel) < 0 {
		s.scheduleAlterPartition(now.Add(alterPartitionBackoff), b)
		return
	}
	id := s.newControllerRequest(b, controllerRequestAlterPartition)
	m := &s.net.messages[id]
	m.rngIndex = int32(b)
	for _, r := range q.proposals {
		rep := &s.cluster.replicas[r]
		rep.alterPartitionQueued = false
		if rep.role != roleLeader || !rep.leaderState.ISR.HasPendingChange {
			continue
		}
		p := partitionData{
			partition:        rep.partition,
			replica:          r,
			lastFetchedEpoch: rep.leaderEpoch,
			fromOffset:       kafka.Offset(rep.leaderState.ISR.Pending),
			toOffset:         kafka.Offset(rep.leaderState.ISR.PartitionEpoch),
			firstEntryIndex:  int32(len(m.logEntries)),
			// The response overwrites fromOffset and toOffset, so the proposed ISR and partition
			// epoch are also kept in highWatermark and logPosition.
			highWatermark: kafka.Offset(rep.leaderState.ISR.Pending),
			logPosition:   int64(rep.leaderState.ISR.PartitionEpoch),
		}
		for i := range rep.leaderState.Followers {
			epoch := rep.leaderState.Followers[i].BrokerEpochAtISRProposal
			if kafka.ReplicaIndex(i) == rep.indexInAssignment {
				epoch = br.epoch
			}
			m.logEntries = append(m.logEntries, logEntry{baseOffset: kafka.Offset(max(epoch, kafka.NoBrokerEpoch))})
		}
		p.endEntryIndex = int32(len(m.logEntries))
		m.partitions = append(m.partitions, p)
	}
	q.proposals = q.proposals[:0]
	if len(m.partitions) == 0 {
		s.net.freeMessage(id)
		return
	}
	q.inFlight = true
	q.requestNumber++
	m.requestNumber = q.requestNumber
	s.engine.Schedule(now.Add(controllerSocketTimeout), evControllerTimeout, b, -q.requestNumber)
	s.net.send(id, now)
}

// alterPartitionBackoff is the delay before a retry after a top-level error (AlterPartitionManager,
// 50 ms).
const alterPartitionBackoff = 50 * time.Millisecond

// retryAlterPartition abandons the AlterPartition request in flight and resubmits all pending
// proposals after a backoff.
func (s *servers) retryAlterPartition(now sim.Time, b nodeID) {
	s.net.brokers[b].alterPartitionQueue.inFlight = false
	s.scheduleAlterPartition(now.Add(alterPartitionBackoff), b)
	for _, r := range s.cluster.replicasByBroker[b] {
		if rep := &s.cluster.replicas[r]; rep.role == roleLeader && rep.leaderState.ISR.HasPendingChange {
			s.queueAlterPartition(now, r)
		}
	}
}

// onAlterPartitionResponse handles the controller's response to an AlterPartition request.
func (s *servers) onAlterPartitionResponse(now sim.Time, b nodeID, m *message) {
	br := &s.net.brokers[b]
	if q := &br.alterPartitionQueue; !q.inFlight || m.requestNumber != q.requestNumber {
		return
	}
	br.controllerChannelFailed[alterPartitionChannel] = false
	if m.errorCode == controllerResponseNotController {
		s.switchChannelToActiveController(b, alterPartitionChannel)
	}
	if m.errorCode == controllerResponseNotController ||
		controller.AlterPartitionError(m.partitions[0].errorCode) == controller.AlterStaleBrokerEpoch {
		s.retryAlterPartition(now, b)
		return
	}
	br.alterPartitionQueue.inFlight = false
	for i := range m.partitions {
		s.onISRProposalResult(now, m.partitions[i].replica, &m.partitions[i])
	}
	if len(br.alterPartitionQueue.proposals) > 0 {
		s.scheduleAlterPartition(now.Add(alterPartitionHandoffDelay), b)
	}
}

// onControllerRequestLost frees a controller request that will never be answered and makes its
// broker retry.
func (s *servers) onControllerRequestLost(id msgID) {
	m := &s.net.messages[id]
	now := s.engine.Now()
	b := m.from
	if m.kind == msgControllerReply {
		b = m.to
	}
	br := &s.net.brokers[b]
	inc := m.fromIncarnation
	if m.kind == msgControllerReply {
		inc = m.toIncarnation
	}
	if s.net.processes[b].up && s.net.processes[b].incarnation == inc {
		switch m.requestSubtype {
		case controllerRequestAlterPartition:
			if q := &br.alterPartitionQueue; q.inFlight && m.requestNumber == q.requestNumber {
				s.switchChannelToActiveController(b, alterPartitionChannel)
				s.retryAlterPartition(now, b)
			}
		case controllerRequestRegistration, controllerRequestHeartbeat:
			if br.heartbeatInFlight && m.requestNumber == int64(br.heartbeatNumber) {
				s.onHeartbeatFailed(now, b)
			}
		}
	}
	s.net.freeMessage(id)
}
