package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// replicaOn is the id of a partition's replica on a broker (from 0), or -1.
func (c *cluster) replicaOn(p kafka.PartitionID, b int) replicaID {
	for i, id := range c.assigned[p] {
		if int(id) == b+1 {
			return replicaID(c.plan.partitions[p].replica + i)
		}
	}
	return -1
}

// known is a partition's registration as a broker knows it.
func (c *cluster) known(b nodeID, p kafka.PartitionID) *kafka.PartitionState {
	return &c.state[int(b)*len(c.plan.partitions)+int(p)]
}

// current says whether a broker's process is the incarnation that the controller
// has registered, and serves. One that has died, or is starting, is a member of
// ISRs in name only until its registration strikes it out.
func (c *cluster) current(b nodeID) bool {
	return c.net.processes[b].up && c.net.serving(b) && c.net.brokers[b].epoch == c.control.peers[b].epoch
}

// trueMember says whether a leader's knowledge of a follower is of the copy that
// this one has now: a copy that lost bytes with its machine is known to its leader
// as what it was, until the leader has heard of the broker's registration.
func (c *cluster) trueMember(lead, other *replica) bool {
	b := other.broker
	return !c.lossy[b] || (c.current(b) && c.peers[int(lead.broker)*c.plan.brokers+int(b)].epoch == c.net.brokers[b].epoch &&
		lead.leader.ISR.PartitionEpoch >= c.control.image[lead.partition].PartitionEpoch)
}

// answers says whether a broker's process runs and is not frozen.
func (c *cluster) answers(b nodeID) bool { return c.net.processes[b].up && !c.net.processes[b].paused }

// highWatermark is the HW of a partition's registered leader.
func (c *cluster) highWatermark(p kafka.PartitionID) (*replica, bool) {
	s := &c.control.image[p]
	if s.Leader == kafka.NoReplica {
		return nil, false
	}
	return &c.replicas[c.plan.partitions[p].replica+int(s.Leader)], true
}

// visible is how far a leader lets a consumer read.
func (c *cluster) visible(rep *replica, config *scenario.ConsumerConfig) kafka.Offset {
	if config.ReadCommitted {
		return c.transactions.stable(rep.partition, rep.leader.HW)
	}
	return rep.leader.HW
}

// stateOf is a registration in the story's words.
func (c *cluster) stateOf(p kafka.PartitionID, s *kafka.PartitionState) eventlog.State {
	out := eventlog.State{Leader: eventlog.Nobody, Epoch: int32(s.LeaderEpoch), ISR: uint32(s.ISR), ELR: uint32(s.ELR)}
	if s.Leader != kafka.NoReplica {
		out.Leader = int32(c.assigned[p][s.Leader]) - 1
	}
	return out
}

// leadsNext says whether a broker would lead a partition if its leader died: the first of the
// other replicas in the ISR.
func (c *cluster) leadsNext(p kafka.PartitionID, broker nodeID) bool {
	s := &c.control.image[p]
	for i, id := range c.assigned[p] {
		if r := kafka.ReplicaIndex(i); r != s.Leader && s.ISR.Has(r) {
			return nodeID(id)-1 == broker
		}
	}
	return false
}

// upMembers counts a group's running members.
func (c *cluster) upMembers(g int) int {
	gp := &c.plan.groups[g]
	up := 0
	for i := gp.first; i < gp.first+gp.count; i++ {
		if !c.consumers.members[i].down {
			up++
		}
	}
	return up
}

// processedUpTo is a group's position in a partition: its owner's, or what it
// would begin with.
func (c *cluster) processedUpTo(g *groupState, flat int32) kafka.Offset {
	return max(g.processed[flat], 0)
}

// committedLag is a partition's high watermark minus the group's committed offset.
func (c *cluster) committedLag(group, flat int) int64 {
	rep, led := c.highWatermark(c.plan.groups[group].partitions[flat].partition)
	if committed := max(c.consumers.groups[group].committed[flat], 0); led && rep.hw > committed {
		return int64(rep.hw - committed)
	}
	return 0
}

// lagNow is a group's lag without its retry topic: high watermark − position, summed over its partitions,
// and the age of the oldest record below the HW that is not processed.
func (c *cluster) lagNow(now sim.Time, group int) (lag int64, oldest time.Duration) {
	g := &c.consumers.groups[group]
	for flat := range c.plan.groups[group].given {
		rep, led := c.highWatermark(c.plan.groups[group].partitions[flat].partition)
		if !led {
			continue
		}
		if at := c.processedUpTo(g, int32(flat)); rep.hw > at {
			lag += int64(rep.hw - at)
			oldest = max(oldest, c.ageOf(now, rep, at))
		}
	}
	return lag, oldest
}

// ageOf is how long ago the record at an offset was made.
func (c *cluster) ageOf(now sim.Time, rep *replica, offset kafka.Offset) time.Duration {
	offset = max(offset, rep.log.start)
	if offset >= rep.log.end {
		return 0
	}
	at := rep.log.position(offset, rep.readHint)
	rep.readHint = at
	e := rep.log.at(at)
	r := c.batches[e.batch].first
	for n := offset - e.base; n > 0 && r >= 0; n-- {
		r = c.records[r].next
	}
	if r < 0 {
		return 0
	}
	return now.Sub(c.records[r].at)
}
