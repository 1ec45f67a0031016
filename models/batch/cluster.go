package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/sim"
)

// replicaOn is the id of a partition's replica on a broker (from 0), or -1.
func (w *cluster) replicaOn(p kafka.PartitionID, b int) replicaID {
	for i, id := range w.assigned[p] {
		if int(id) == b+1 {
			return replicaID(w.plan.partitions[p].replica + i)
		}
	}
	return -1
}

// known is a partition's registration as a broker knows it.
func (w *cluster) known(b nodeID, p kafka.PartitionID) *kafka.PartitionState {
	return &w.state[int(b)*len(w.plan.partitions)+int(p)]
}

// current says whether a broker's process is the incarnation that the controller
// has registered, and serves. One that has died, or is starting, is a member of
// ISRs in name only until its registration strikes it out.
func (w *cluster) current(b nodeID) bool {
	return w.processes[b].up && w.serving(b) && w.brokers[b].epoch == w.control.peers[b].epoch
}

// trueMember says whether a leader's knowledge of a follower is of the copy that
// this one has now: a copy that lost bytes with its machine is known to its leader
// as what it was, until the leader has heard of the broker's registration.
func (w *cluster) trueMember(lead, other *replica) bool {
	b := other.broker
	return !w.lossy[b] || (w.current(b) && w.peers[int(lead.broker)*w.plan.brokers+int(b)].epoch == w.brokers[b].epoch &&
		lead.leader.ISR.PartitionEpoch >= w.control.image[lead.partition].PartitionEpoch)
}

// answers says whether a broker's process runs and is not frozen.
func (w *cluster) answers(b nodeID) bool { return w.processes[b].up && !w.processes[b].paused }

// highWatermark is the HW of a partition's registered leader.
func (w *cluster) highWatermark(p kafka.PartitionID) (*replica, bool) {
	s := &w.control.image[p]
	if s.Leader == kafka.NoReplica {
		return nil, false
	}
	return &w.replicas[w.plan.partitions[p].replica+int(s.Leader)], true
}

// visible is how far a leader lets a consumer read.
func (w *cluster) visible(rep *replica, c *scenarios.ConsumerConfig) kafka.Offset {
	if c.ReadCommitted {
		return w.transactions.stable(rep.partition, rep.leader.HW)
	}
	return rep.leader.HW
}

// stateOf is a registration in the story's words.
func (w *cluster) stateOf(p kafka.PartitionID, s *kafka.PartitionState) eventlog.State {
	out := eventlog.State{Leader: eventlog.Nobody, Epoch: int32(s.LeaderEpoch), ISR: uint32(s.ISR), ELR: uint32(s.ELR)}
	if s.Leader != kafka.NoReplica {
		out.Leader = int32(w.assigned[p][s.Leader]) - 1
	}
	return out
}

// leadsNext says whether a broker would lead a partition if its leader died: the first of the
// other replicas in the ISR.
func (w *cluster) leadsNext(p kafka.PartitionID, broker nodeID) bool {
	s := &w.control.image[p]
	for i, id := range w.assigned[p] {
		if r := kafka.ReplicaIndex(i); r != s.Leader && s.ISR.Has(r) {
			return nodeID(id)-1 == broker
		}
	}
	return false
}

// upMembers counts a group's running members.
func (w *cluster) upMembers(g int) int {
	gp := &w.plan.groups[g]
	up := 0
	for i := gp.first; i < gp.first+gp.count; i++ {
		if !w.consumers.members[i].down {
			up++
		}
	}
	return up
}

// processedUpTo is a group's position in a partition: its owner's, or what it
// would begin with.
func (w *cluster) processedUpTo(g *groupState, flat int32) kafka.Offset {
	return max(g.processed[flat], 0)
}

// committedLag is a partition's high watermark minus the group's committed offset.
func (w *cluster) committedLag(group, flat int) int64 {
	rep, led := w.highWatermark(w.plan.groups[group].partitions[flat].partition)
	if committed := max(w.consumers.groups[group].committed[flat], 0); led && rep.hw > committed {
		return int64(rep.hw - committed)
	}
	return 0
}

// lagNow is a group's lag without its retry topic: high watermark − position, summed over its partitions,
// and the age of the oldest record below the HW that is not processed.
func (w *cluster) lagNow(now sim.Time, group int) (lag int64, oldest time.Duration) {
	g := &w.consumers.groups[group]
	for flat := range w.plan.groups[group].given {
		rep, led := w.highWatermark(w.plan.groups[group].partitions[flat].partition)
		if !led {
			continue
		}
		if at := w.processedUpTo(g, int32(flat)); rep.hw > at {
			lag += int64(rep.hw - at)
			oldest = max(oldest, w.ageOf(now, rep, at))
		}
	}
	return lag, oldest
}

// ageOf is how long ago the record at an offset was made.
func (w *cluster) ageOf(now sim.Time, rep *replica, offset kafka.Offset) time.Duration {
	offset = max(offset, rep.log.start)
	if offset >= rep.log.end {
		return 0
	}
	at := rep.log.position(offset, rep.readHint)
	rep.readHint = at
	e := rep.log.at(at)
	r := w.batches[e.batch].first
	for n := offset - e.base; n > 0 && r >= 0; n-- {
		r = w.records[r].next
	}
	if r < 0 {
		return 0
	}
	return now.Sub(w.records[r].at)
}
