package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/sim"
)

// A teller is what all parts tell the recorder. Each of these is a look at a pointer when there
// is none, and is compiled into its caller. What writes something down is not
// (go:noinline): the frames of the caller would grow with it.
type teller struct{ recorder *recorder } // nil: nothing is written down

// tellLog tells what a leader has appended.
func (t teller) tellLog(now sim.Time, r replicaID) {
	if t.recorder != nil {
		t.recorder.log(now, r)
	}
}

// tellServices tells which services have no free thread.
func (t teller) tellServices(now sim.Time) {
	if t.recorder != nil && t.recorder.world.clients.services != nil {
		t.recorder.jams(now)
	}
}

// tellGap tells, before a leader decides on a batch, that it knows nothing of the
// batch's producer although that is not the producer's first one.
func (t teller) tellGap(now sim.Time, rep *replica, p *part) {
	if t.recorder != nil && p.pid >= 0 && p.sequence != 0 && rep.producers.Of(p.pid).Epoch() == replication.NoProducerEpoch {
		t.recorder.gap(now, rep, p.batch)
	}
}

// tellMark tells a leader's high watermark.
func (t teller) tellMark(now sim.Time, rep *replica) {
	if t.recorder != nil {
		t.recorder.mark(now, rep)
	}
}

// tellRole tells that a replica leads or follows.
func (t teller) tellRole(now sim.Time, r replicaID) {
	if t.recorder != nil {
		t.recorder.role(now, r)
	}
}

// tellCopy tells what a follower has appended, from an offset on.
func (t teller) tellCopy(now sim.Time, rep *replica, from kafka.Offset) {
	if t.recorder != nil {
		t.recorder.copied(now, rep, from)
	}
}

// tellCut tells that a log lost what it had up to end.
func (t teller) tellCut(r replicaID, end kafka.Offset, why eventlog.CutKind) {
	if t.recorder != nil {
		t.recorder.cut(r, t.recorder.world.cluster.replicas[r].log.end, end, why)
	}
}

// tellRemoval tells that retention deleted what a log had from an offset on.
func (t teller) tellRemoval(rep *replica, from kafka.Offset) {
	if t.recorder != nil {
		t.recorder.removal(rep, from)
	}
}

// tellGenerated tells of an application's next record.
func (t teller) tellGenerated(now sim.Time, i producerID) {
	if t.recorder != nil {
		t.recorder.generated(now, i)
	}
}

// tellSend tells that a producer has sent a batch.
func (t teller) tellSend(now sim.Time, i producerID, broker nodeID, b batchID) {
	if t.recorder != nil {
		t.recorder.sent(now, i, broker, b)
	}
}

// tellAnswer tells what a producer has been answered.
func (t teller) tellAnswer(now sim.Time, i producerID, broker nodeID, b batchID, code producer.ProduceError) {
	if t.recorder != nil {
		t.recorder.answered(now, i, broker, b, code)
	}
}

// tellBatchEnd tells how a batch ended for its producer.
func (t teller) tellBatchEnd(now sim.Time, b batchID, why producer.Outcome) {
	if t.recorder != nil {
		t.recorder.batchEnd(now, b, why)
	}
}

// tellDisconnect tells that a producer's connection is closed; silent: by itself.
func (t teller) tellDisconnect(now sim.Time, i producerID, broker nodeID, silent bool) {
	if t.recorder != nil {
		t.recorder.disconnect(now, i, broker, silent)
	}
}

// tellThrottle tells that a broker holds a client back for its quota.
func (t teller) tellThrottle(now sim.Time, quota string, throttle time.Duration) {
	if t.recorder != nil && throttle > 0 {
		t.recorder.Throttles = append(t.recorder.Throttles, eventlog.Throttle{At: sinceStart(now), For: throttle, Quota: quota})
	}
}

// tellDrop tells of a record that is lost outside of any batch.
func (t teller) tellDrop(i producerID, id recordID, why producer.Outcome) {
	if t.recorder != nil {
		t.recorder.drop(i, id, why)
	}
}

// tellEnd tells how a record ended.
func (t teller) tellEnd(id recordID, end eventlog.End) {
	if t.recorder != nil {
		t.recorder.Records[id].End = end
	}
}

// tellFetch tells what a member has got of a partition.
func (t teller) tellFetch(now sim.Time, i memberID, broker nodeID, p *part) {
	if t.recorder != nil {
		t.recorder.fetched(now, i, broker, p)
	}
}

// tellPoll tells what a member's application is handed.
func (t teller) tellPoll(now sim.Time, i memberID) {
	if t.recorder != nil {
		t.recorder.polled(now, i)
	}
}

// tellPollEnd tells that a member's application is done with it.
func (t teller) tellPollEnd(now sim.Time, i memberID) {
	if t.recorder != nil {
		t.recorder.pollEnd(now, i)
	}
}

// tellFailure tells that the processing of a record fails.
func (t teller) tellFailure(now sim.Time, i memberID, r *polledRecord) {
	if t.recorder != nil {
		t.recorder.failure(now, i, r)
	}
}

// tellRead tells of a processed record.
func (t teller) tellRead(at sim.Time, i memberID, p *polledRecord) {
	if t.recorder != nil {
		t.recorder.read(at, i, p)
	}
}

// tellCommit tells what became of an OffsetCommit.
func (t teller) tellCommit(at sim.Time, m *message, code groups.GroupError) {
	if t.recorder != nil {
		t.recorder.commit(at, m, code)
	}
}

// tellPosition tells where a member begins to read a partition.
func (t teller) tellPosition(i memberID, o *ownedPartition, offset kafka.Offset, why eventlog.PositionKind) {
	if t.recorder != nil {
		t.recorder.position(i, o, offset, why)
	}
}

// tellOwner tells that a member gets a partition, or gives it up.
func (t teller) tellOwner(now sim.Time, i memberID, p kafka.PartitionID, owns bool) {
	if t.recorder != nil {
		t.recorder.owner(now, i, p, owns)
	}
}

// tellGroup tells the state of a group's coordinator.
func (t teller) tellGroup(now sim.Time, group int) {
	if t.recorder != nil {
		t.recorder.group(now, group)
	}
}

// tellFault tells that a fault begins or ends at a node.
func (t teller) tellFault(now sim.Time, index int32, node nodeID, begin bool) {
	if t.recorder != nil {
		t.recorder.fault(now, index, node, begin)
	}
}

// tellLinkFault records the start of a network fault and the nodes on its two sides.
func (t teller) tellLinkFault(now sim.Time, index int32, sides [2]linkSide) {
	if t.recorder == nil {
		return
	}
	t.tellFault(now, index, nodeID(eventlog.Nobody), true)
	f := &t.recorder.Faults[len(t.recorder.Faults)-1]
	for s := range sides {
		if sides[s].allClients {
			f.Sides[s] = append(f.Sides[s], eventlog.Clients)
		}
		for _, node := range sides[s].nodes {
			f.Sides[s] = append(f.Sides[s], int32(node))
		}
	}
}

// tellLife tells of a process.
func (t teller) tellLife(now sim.Time, node nodeID, what eventlog.LifeKind) {
	if t.recorder != nil {
		t.recorder.life(now, node, what)
	}
}

// tellBeat tells that the active controller has heard of a broker.
func (t teller) tellBeat(now sim.Time, b nodeID) {
	if t.recorder != nil {
		t.recorder.beats[b] = now
	}
}

// tellFenced tells that the controller has found a broker silent for too long.
func (t teller) tellFenced(now sim.Time, id kafka.BrokerID) {
	if t.recorder != nil {
		t.recorder.fenced(now, id)
	}
}

// tellController tells who is the active controller from now on.
func (t teller) tellController(now sim.Time) {
	r := t.recorder
	if r == nil {
		return
	}
	active := int32(r.world.cluster.control.active)
	if r.Controllers[len(r.Controllers)-1].Node == active {
		return
	}
	if active >= 0 {
		for b := range r.beats {
			r.beats[b] = now // each gets a session
		}
	}
	r.Controllers = append(r.Controllers, eventlog.Controller{At: sinceStart(now), Node: active})
}

// tellChange tells of a committed record of the metadata log.
func (t teller) tellChange(now sim.Time, change *kafka.Change, before *kafka.PartitionState) {
	switch {
	case t.recorder == nil:
	case change.Kind == kafka.PartitionChanged:
		t.recorder.registration(now, change, before)
	default:
		t.recorder.brokerChange(now, change)
	}
}
