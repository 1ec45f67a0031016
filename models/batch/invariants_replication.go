package batch

import "github.com/kafkasim/kafkasim/models/kafka"

// resetChecks forgets everything.
func (c *cluster) resetChecks() {
	p := c.plan
	checked := &c.observed.checks
	checked.leaders = make([]leaderSeen, len(p.partitions))
	checked.marks = make([]markSeen, p.replicas)
	checked.copies = make([]copyLoss, len(p.partitions))
	longest := 0
	for g := range p.groups {
		longest = max(longest, len(p.groups[g].partitions))
	}
	checked.claimed = make([]int64, longest)
	for i := range checked.leaders {
		checked.leaders[i].epoch = -1
	}
}

// noteLostCopy counts a copy that a machine or a disk took something of. Committed
// records survive the loss of fewer copies than min ISR only where the ISR and the
// ELR together keep that many; without the ELR the ISR may have shrunk to the very
// copy that is lost, which stays its last member and leads again (KIP-966, "last
// replica standing").
func (c *cluster) noteLostCopy(r replicaID) {
	p := c.replicas[r].partition
	loss := &c.observed.checks.copies[p]
	loss.lost++
	survives := 1
	if c.plan.cluster.ELR && !c.plan.topics[c.plan.partitions[p].topic].minISRChanges {
		survives = c.control.machine.EffectiveMinISR(p)
	}
	if loss.lost >= survives {
		loss.gone, loss.ever = true, true
		c.observed.partitions[p].confirmed = noBatch
	}
}

// checkHW asserts what must hold whenever a leader's high watermark moves: it
// rises in a leader epoch, not while the ISR is smaller than min ISR (KAFKA-15583),
// and does not exceed the leader's log, nor what any member of the maximal ISR has
// (TLA+: WeakIsr, HW ≤ log end). Followers in a newer epoch are left out: they
// have another leader, and may have cut their logs to its.
func (c *cluster) checkHW(rep *replica, hw kafka.Offset) {
	if hw < rep.leader.HW {
		c.violate("the high watermark of %s falls from %d to %d in leader epoch %d", c.partitionName(rep.partition), rep.leader.HW, hw, rep.epoch)
	}
	if !rep.leader.Commits() {
		c.violate("the high watermark of %s goes to %d with %d in the ISR and a min ISR of %d", c.partitionName(rep.partition), hw, rep.leader.ISR.Committed.Len(), rep.leader.MinISR)
	}
	if hw > rep.log.end {
		c.violate("the high watermark %d of %s lies beyond the leader's log end %d", hw, c.partitionName(rep.partition), rep.log.end)
	}
	base := c.plan.partitions[rep.partition].replica
	maximal := rep.leader.ISR.Maximal()
	for i := range rep.leader.Followers {
		other := &c.replicas[base+i]
		if other == rep || !maximal.Has(other.index) || other.epoch > rep.epoch || other.log.end >= hw || !c.trueMember(rep, other) {
			continue
		}
		c.violate("%s: the high watermark goes to %d, but ISR member broker %d ends at %d",
			c.partitionName(rep.partition), hw, other.broker+1, other.log.end)
	}
}

// checkLeader asserts that an epoch of a partition has one leader at most.
func (c *cluster) checkLeader(rep *replica) {
	seen := &c.observed.checks.leaders[rep.partition]
	if rep.epoch == seen.epoch && rep.broker != seen.broker {
		c.violate("%s: brokers %d and %d both lead epoch %d", c.partitionName(rep.partition), seen.broker+1, rep.broker+1, rep.epoch)
	}
	if rep.epoch > seen.epoch {
		*seen = leaderSeen{rep.epoch, rep.broker}
	}
}

// checkRegistration asserts what holds from one committed registration of a
// partition to the next: its epochs do not fall, and who joins the ISR of a leader
// has all of that leader's log up to the start of its epoch (KIP-320).
func (c *cluster) checkRegistration(p kafka.PartitionID, before, after *kafka.PartitionState) {
	if after.LeaderEpoch < before.LeaderEpoch || after.PartitionEpoch <= before.PartitionEpoch {
		c.violate("%s: leader epoch %d and partition epoch %d follow on %d and %d", c.partitionName(p),
			after.LeaderEpoch, after.PartitionEpoch, before.LeaderEpoch, before.PartitionEpoch)
	}
	if after.Leader == kafka.NoReplica || after.LeaderEpoch != before.LeaderEpoch {
		return
	}
	base := c.plan.partitions[p].replica
	lead := &c.replicas[base+int(after.Leader)]
	if lead.role != roleLeader || lead.epoch != after.LeaderEpoch {
		return
	}
	for i := range lead.leader.Followers {
		joins := kafka.ReplicaIndex(i)
		other := &c.replicas[base+i]
		if other == lead || !after.ISR.Has(joins) || before.ISR.Has(joins) || other.log.end >= lead.leader.EpochStart || (c.lossy[other.broker] && !c.current(other.broker)) {
			continue
		}
		c.violate("%s: broker %d joins the ISR with a log that ends at %d, before the leader's epoch start %d", c.partitionName(p),
			other.broker+1, other.log.end, lead.leader.EpochStart)
	}
}
