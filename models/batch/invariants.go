package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// checks is what the invariants remember between two looks.
type checks struct {
	leaders []leaderSeen // by partition: who led the latest epoch
	marks   []markSeen   // by replica: the HW of a leader at the last look
	copies  []copyLoss   // by partition
	turn    int64        // of the position that is compared beside the last one
	claimed []int64      // by a group's flat partition: the last look that found it with a consumer
	look    int64        // number of the look at a group's members
	used    []bool       // messages that something refers to, at the end of a run
}

// A leaderSeen is a leader epoch and who led it.
type leaderSeen struct {
	epoch  kafka.LeaderEpoch
	broker nodeID
}

// A markSeen is the HW of a leader in one epoch and one life of its process.
type markSeen struct {
	inc   incarnation
	epoch kafka.LeaderEpoch
	hw    kafka.Offset
}

// A copyLoss counts the copies of a partition that were lost: replicas whose log
// a machine or a disk took something of.
type copyLoss struct {
	lost int  // since the ISR was last whole
	gone bool // at some time so many were that committed records may be gone
	ever bool // the same, at any time of the run
}

// checkWorld asserts the invariants that need a look at everything; it runs at
// every sample, or each second of a long run. Those of single steps are asserted where the step is done.
func (w *world) checkWorld() {
	w.cluster.observed.checks.turn++
	for p := range w.cluster.control.image {
		w.checkPartition(kafka.PartitionID(p))
	}
	w.checkGroups()
}

// checkPartition asserts the control plane's and the logs' invariants of one
// partition.
func (w *world) checkPartition(p kafka.PartitionID) {
	w.checkMembers(p)
	base := w.plan.partitions[p].replica
	for i := range w.cluster.assigned[p] {
		a := &w.cluster.replicas[base+i]
		if a.hw > a.log.end {
			w.violate("%s: broker %d has high watermark %d beyond its log end %d", w.partitionName(p), a.broker+1, a.hw, a.log.end)
		}
		if a.role == roleLeader {
			w.checkMark(replicaID(base+i), a)
			w.checkAgreement(p, a)
		}
	}
	w.checkCommitted(p)
}

// checkMembers asserts what holds for the committed registration: the leader is in
// the ISR (TLA+: LeaderInIsr), ISR and ELR share nobody, and a partition with a
// leader has no fenced member (a fenced broker leaves every ISR with the record
// that fences it, but as the last member, and then nobody leads).
func (w *world) checkMembers(p kafka.PartitionID) {
	s := &w.cluster.control.image[p]
	if (s.ISR|s.ELR)&^kafka.AllReplicas(len(w.cluster.assigned[p])) != 0 || s.ISR&s.ELR != 0 || (s.ISR|s.ELR)&s.Absent != 0 {
		w.violate("%s: ISR %b and ELR %b overlap or name no replica", w.partitionName(p), s.ISR, s.ELR)
	}
	if s.Leader == kafka.NoReplica {
		return
	}
	if !s.ISR.Has(s.Leader) {
		w.violate("%s: the leader is not in the ISR", w.partitionName(p))
	}
	whole := true
	for i, id := range w.cluster.assigned[p] {
		in := s.ISR.Has(kafka.ReplicaIndex(i))
		if in && w.cluster.control.peers[id-1].fenced && !w.electsFenced() {
			w.violate("%s: broker %d is fenced and in the ISR", w.partitionName(p), id)
		}
		whole = whole && (s.Absent.Has(kafka.ReplicaIndex(i)) || in && w.cluster.current(nodeID(id)-1))
	}
	if whole { // every replica has everything that is committed
		c := &w.cluster.observed.checks.copies[p]
		if c.gone {
			w.cluster.observed.partitions[p].confirmed = noBatch
		}
		c.lost, c.gone = 0, false
	}
}

// electsFenced says whether this version may elect a fenced last-known leader: 4.0
// did so (KAFKA-19522).
func (w *world) electsFenced() bool {
	return w.plan.cluster.Version == scenario.V40 && w.plan.cluster.ELR
}

// checkMark asserts that the HW of a leader does not fall within its epoch, in one
// life of its process: a restarted one begins with its last checkpoint.
func (w *world) checkMark(r replicaID, lead *replica) {
	m := &w.cluster.observed.checks.marks[r]
	inc := w.net.processes[lead.broker].inc
	if m.inc == inc && m.epoch == lead.epoch && lead.hw < m.hw {
		w.violate("the high watermark of %s fell from %d to %d in leader epoch %d", w.partitionName(lead.partition), m.hw, lead.hw, lead.epoch)
	}
	*m = markSeen{inc, lead.epoch, lead.hw}
}

// checkAgreement asserts of the registered leader and its ISR: the leader's maximal
// ISR holds the registered one (TLA+: ReplicationQuorumSuperset), every member has
// all below the HW (StrongIsr), and their logs agree there (LogMatching). The batch
// below the HW is compared, and another one in turn; checkLogs compares all.
func (w *world) checkAgreement(p kafka.PartitionID, lead *replica) {
	s := &w.cluster.control.image[p]
	if lead.epoch != s.LeaderEpoch || lead.index != s.Leader || !w.cluster.current(lead.broker) {
		return
	}
	if s.ISR&^lead.leader.ISR.Maximal() != 0 {
		w.violate("%s: the ISR %b is not within the leader's maximal ISR %b", w.partitionName(p), s.ISR, lead.leader.ISR.Maximal())
	}
	below := lead.log.position(lead.hw, lead.log.endPosition()) // where the first batch stands that is not below the HW
	turn := w.cluster.observed.checks.turn
	base := w.plan.partitions[p].replica
	for i := range w.cluster.assigned[p] {
		other := &w.cluster.replicas[base+i]
		if other == lead || !s.ISR.Has(other.index) || other.epoch != lead.epoch || other.role != roleFollower || (w.cluster.lossy[other.broker] && !w.cluster.current(other.broker)) {
			continue
		}
		if other.log.end < lead.hw {
			w.violate("%s: broker %d is in the ISR and ends at %d, below the high watermark %d", w.partitionName(p), other.broker+1, other.log.end, lead.hw)
			continue
		}
		first := max(lead.log.first, other.log.first)
		if first < below {
			w.compare(lead, other, below-1)
			w.compare(lead, other, first+turn*7919%(below-first))
		}
	}
}

// compare asserts that two logs hold the same batch at a position that both have.
func (w *world) compare(a, b *replica, at int64) {
	if at >= b.log.endPosition() {
		w.violate("%s: broker %d has %d batches where broker %d has more in as many records", w.partitionName(a.partition), b.broker+1,
			b.log.endPosition(), a.broker+1)
		return
	}
	x, y := a.log.at(at), b.log.at(at)
	if x.base != y.base || x.batch != y.batch || x.epoch != y.epoch {
		w.violate("%s: the logs of brokers %d and %d differ at %d, below the high watermark %d", w.partitionName(a.partition), a.broker+1, b.broker+1, x.base, a.hw)
	}
}

// checkCommitted asserts that what was acknowledged with acks=all is in the log of
// everybody who leads or may be elected without a loss (TLA+: LeaderCompleteness,
// LeaderCandidateCompleteness), while fewer copies were lost than min ISR
// (NoCommittedRecordLostGlobally). An unclean election makes its winner's log the
// truth, and what was acknowledged before counts no more (noteCommitted).
func (w *world) checkCommitted(p kafka.PartitionID) {
	v := &w.cluster.observed.partitions[p]
	if v.confirmed == noBatch || w.cluster.observed.checks.copies[p].gone {
		return
	}
	if lead, led := w.cluster.highWatermark(p); led && v.confirmedEnd <= lead.log.start {
		return // retention has deleted it, and its followers hear of that with their next answer
	}
	s := &w.cluster.control.image[p]
	base := w.plan.partitions[p].replica
	for i := range w.cluster.assigned[p] {
		if (s.ISR | s.ELR).Has(kafka.ReplicaIndex(i)) {
			w.checkHolds(&w.cluster.replicas[base+i], v)
		}
	}
}

// checkHolds asserts that a replica has the last batch that acks=all acknowledged.
func (w *world) checkHolds(rep *replica, v *partitionWatch) {
	if w.cluster.lossy[rep.broker] && !w.cluster.current(rep.broker) {
		return // a member in name only
	}
	if rep.log.end < v.confirmedEnd {
		w.violate("%s: a batch acknowledged with acks=all ended at %d, and the log of broker %d, which may lead, ends at %d",
			w.partitionName(rep.partition), v.confirmedEnd, rep.broker+1, rep.log.end)
		return
	}
	if v.confirmedEnd <= rep.log.start {
		return
	}
	at := rep.log.position(v.confirmedEnd-1, rep.log.endPosition()-1)
	if rep.log.at(at).batch != v.confirmed {
		w.violate("%s: the batch acknowledged with acks=all at %d is not the one in the log of broker %d, which may lead",
			w.partitionName(rep.partition), v.confirmedEnd-1, rep.broker+1)
	}
}

// checkGroups asserts the invariants of every group.
func (w *world) checkGroups() {
	for g := range w.cluster.consumers.groups {
		w.checkOwners(g)
		w.checkCommits(g)
	}
}

// checkOwners asserts that a partition has one consumer at most among the members of
// a generation (groups.Group.Has: those that the coordinator knows). A franz-go member that has missed a rebalance is exempt
// until it has given up its old partitions.
func (w *world) checkOwners(group int) {
	gs := &w.cluster.consumers.groups[group]
	if gs.machine.State() != groups.GroupStable {
		return
	}
	gp := &w.plan.groups[group]
	c := &w.cluster.observed.checks
	c.look++
	for i := gp.first; i < gp.first+gp.count; i++ {
		m := &w.cluster.consumers.members[i]
		if m.down || len(m.owned) == 0 || m.machine.HasStaleAssignment() || m.machine.Generation() != gs.machine.Generation() || !gs.machine.Has(m.machine.Key()) {
			continue
		}
		for k := range m.owned {
			flat := m.owned[k].flat
			if c.claimed[flat] == c.look {
				w.violate("group %s: two members of generation %d consume %s", w.plan.spec.Groups[group].Name,
					gs.machine.Generation(), w.partitionName(gp.partitions[flat].partition))
			}
			c.claimed[flat] = c.look
		}
	}
}

// checkCommits asserts that a group has committed nothing beyond the log: consumers
// see what lies below the HW only, and a later leader has all of that, but after an
// unclean election or the loss of too many copies.
func (w *world) checkCommits(group int) {
	gs := &w.cluster.consumers.groups[group]
	for flat, committed := range gs.committed {
		if committed <= 0 {
			continue
		}
		p := w.plan.groups[group].partitions[flat].partition
		rep, led := w.cluster.highWatermark(p)
		if led && committed > rep.log.end && (!w.cluster.lossy[rep.broker] || w.cluster.current(rep.broker)) && !w.cluster.everUnclean[p] && !w.cluster.observed.checks.copies[p].ever {
			w.violate("group %s has committed %d of %s, whose log ends at %d", w.plan.spec.Groups[group].Name, committed, w.partitionName(p), rep.log.end)
		}
	}
}
