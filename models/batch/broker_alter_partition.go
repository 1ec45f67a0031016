package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/sim"
)

// onAlterSend sends what has gathered of a broker's ISR proposals.
func (s *servers) onAlterSend(now sim.Time, b nodeID) {
	br := &s.net.brokers[b]
	q := &br.alters
	q.planned = false
	if q.inFlight || len(q.proposals) == 0 {
		return
	}
	if s.addressed(b, alterChannel) < 0 {
		s.planAlter(now.Add(alterRetry), b)
		return
	}
	id := s.newControl(b, controlAlter)
	m := &s.net.messages[id]
	m.stream = int32(b)
	for _, r := range q.proposals {
		rep := &s.cluster.replicas[r]
		rep.alter = false
		if rep.role != roleLeader || !rep.leader.ISR.InFlight {
			continue
		}
		p := part{
			partition: rep.partition, replica: r, lastEpoch: rep.epoch,
			from: kafka.Offset(rep.leader.ISR.Pending), to: kafka.Offset(rep.leader.ISR.PartitionEpoch), low: int32(len(m.entries)),
			// The answer takes the place of from and to.
			hw: kafka.Offset(rep.leader.ISR.Pending), position: int64(rep.leader.ISR.PartitionEpoch),
		}
		for i := range rep.leader.Followers {
			epoch := rep.leader.Followers[i].ProposedEpoch
			if kafka.ReplicaIndex(i) == rep.index {
				epoch = br.epoch
			}
			m.entries = append(m.entries, entry{base: kafka.Offset(max(epoch, kafka.NoBrokerEpoch))})
		}
		p.high = int32(len(m.entries))
		m.parts = append(m.parts, p)
	}
	q.proposals = q.proposals[:0]
	if len(m.parts) == 0 {
		s.net.free(id)
		return
	}
	q.inFlight = true
	q.number++
	m.number = q.number
	s.engine.Schedule(now.Add(controllerSocketTimeout), evControlTimeout, b, -q.number)
	s.net.send(id, now)
}

// alterRetry is the wait after a top-level error (AlterPartitionManager, 50 ms).
const alterRetry = 50 * time.Millisecond

// alterAgain gives up the AlterPartition request under way and asks again, for what is
// pending still, a little later.
func (s *servers) alterAgain(now sim.Time, b nodeID) {
	s.net.brokers[b].alters.inFlight = false
	s.planAlter(now.Add(alterRetry), b)
	for _, r := range s.cluster.hosts[b] {
		if rep := &s.cluster.replicas[r]; rep.role == roleLeader && rep.leader.ISR.InFlight {
			s.submitAlter(now, r)
		}
	}
}

// alterAnswered ends an AlterPartition request.
func (s *servers) alterAnswered(now sim.Time, b nodeID, m *message) {
	br := &s.net.brokers[b]
	if q := &br.alters; !q.inFlight || m.number != q.number {
		return
	}
	br.broken[alterChannel] = false
	if m.code == controlNotController {
		s.lookUp(b, alterChannel)
	}
	if m.code == controlNotController || controller.AlterError(m.parts[0].code) == controller.AlterStaleBrokerEpoch {
		s.alterAgain(now, b)
		return
	}
	br.alters.inFlight = false
	for i := range m.parts {
		s.onAlterReply(now, m.parts[i].replica, &m.parts[i])
	}
	if len(br.alters.proposals) > 0 {
		s.planAlter(now.Add(alterHandOver), b)
	}
}

// controlLost frees a request to a controller that will not answer it and lets
// its broker try again.
func (s *servers) controlLost(id msgID) {
	m := &s.net.messages[id]
	now := s.engine.Now()
	b := m.from
	if m.kind == msgControlReply {
		b = m.to
	}
	br := &s.net.brokers[b]
	inc := m.fromInc
	if m.kind == msgControlReply {
		inc = m.toInc
	}
	if s.net.processes[b].up && s.net.processes[b].inc == inc {
		switch m.sub {
		case controlAlter:
			if q := &br.alters; q.inFlight && m.number == q.number {
				s.lookUp(b, alterChannel)
				s.alterAgain(now, b)
			}
		case controlRegister, controlHeartbeat:
			if br.beatWait && m.number == int64(br.beat) {
				s.beatFailed(now, b)
			}
		}
	}
	s.net.free(id)
}
