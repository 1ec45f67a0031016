package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// invariantState holds the data that the invariant checks keep between calls.
type invariantState struct {
	// per partition: the latest leader epoch and the broker that leads in it
	latestLeaderByPartition []leaderOfEpoch
	// per replica: the high watermark seen at the last invariant check while it was leader
	highWatermarks []highWatermarkSample
	// per partition: counts the replicas that lost data in a machine or disk failure
	replicaLosses []replicaLossCounter
	// number of full invariant checks so far; used to vary which log position is compared
	fullCheckCount int64
	// per partition of a group: the latest ownershipCheckNumber at which a consumer owned it; detects two owners
	lastOwnedCheckByPartition []int64
	ownershipCheckNumber      int64 // number of the current partition ownership check
	// per message: whether an event or queue still refers to it at the end of the run
	referencedMessages []bool

	// These fields describe the latest full check.
	fullCheckAt        sim.Time
	metadataOffset     int64
	changingPartitions []kafka.PartitionID // the partitions that have not been found stable since
}

// An leaderOfEpoch is a leader epoch and the broker that was leader in it.
type leaderOfEpoch struct {
	epoch  kafka.LeaderEpoch
	broker nodeID
}

// A highWatermarkSample is a leader's high watermark within one leader epoch and one incarnation of
// its broker.
type highWatermarkSample struct {
	incarnation   incarnation
	epoch         kafka.LeaderEpoch
	highWatermark kafka.Offset
}

// A replicaLossCounter counts the replicas of a partition that lost data through a machine or disk
// failure.
type replicaLossCounter struct {
	// number of replicas that lost data since the partition was last fully replicated
	lostReplicaCount                int
	mayHaveLostCommittedRecords     bool // whether so many replicas lost data that committed records may be gone
	mayEverHaveLostCommittedRecords bool // mayHaveLostCommittedRecords was true at some point in the run
}

// maxTimeBetweenFullChecks is how long a stable partition may go unchecked. Only appends and commits change
// it, and checkHWAdvance asserts each commit.
const maxTimeBetweenFullChecks = time.Second

// checkInvariantsAtTick runs whenever metrics are sampled, or as rarely as once per simulated second in long
// runs. It checks all partitions after every change of the metadata, and then each one until it is stable.
func (w *world) checkInvariantsAtTick(now sim.Time) {
	state := &w.cluster.metrics.invariantCheckState
	if w.cluster.controlPlane.committedOffsetSum() != state.metadataOffset ||
		now.Sub(state.fullCheckAt) >= maxTimeBetweenFullChecks {
		w.checkInvariants()
		return
	}
	w.checkChangingPartitions()
	w.checkGroupInvariants()
}

// committedOffsetSum returns a number that grows whenever any cluster commits metadata.
func (c *controlPlane) committedOffsetSum() (sum int64) {
	for i := range c.controllers {
		sum += c.controllers[i].committedOffset
	}
	return sum
}

// checkInvariants asserts the invariants that require a scan of the whole state. Invariants of
// individual state transitions are asserted where those transitions happen.
func (w *world) checkInvariants() {
	state := &w.cluster.metrics.invariantCheckState
	state.fullCheckAt = w.engine.Now()
	state.metadataOffset = w.cluster.controlPlane.committedOffsetSum()
	state.fullCheckCount++
	state.changingPartitions = state.changingPartitions[:0]
	for p := range w.cluster.controlPlane.committedPartitionStates {
		state.changingPartitions = append(state.changingPartitions, kafka.PartitionID(p))
	}
	w.checkChangingPartitions()
	w.checkGroupInvariants()
}

func (w *world) checkChangingPartitions() {
	state := &w.cluster.metrics.invariantCheckState
	state.changingPartitions = slices.DeleteFunc(state.changingPartitions, func(p kafka.PartitionID) bool {
		w.checkPartitionInvariants(p)
		return w.isStable(p)
	})
}

// isStable reports whether the members of a partition's ISR are serving and have applied its committed state,
// and its other replicas are down.
func (w *world) isStable(p kafka.PartitionID) bool {
	s := &w.cluster.controlPlane.committedPartitionStates[p]
	base := w.topology.partitions[p].firstReplica
	for i := range w.cluster.replicaAssignments[p] {
		switch rep, index := &w.cluster.replicas[base+i], kafka.ReplicaIndex(i); {
		case s.ISR.Has(index):
			if !w.cluster.isServingWithRegisteredEpoch(rep.broker) || rep.leaderEpoch != s.LeaderEpoch ||
				w.cluster.partitionStateOn(rep.broker, p).PartitionEpoch != s.PartitionEpoch {
				return false
			}
		case !s.AbsentReplicas.Has(index) && w.net.processes[rep.broker].up:
			return false
		}
	}
	return true
}

// checkPartitionInvariants asserts the metadata and log invariants of one partition.
func (w *world) checkPartitionInvariants(p kafka.PartitionID) {
	w.checkISRMembership(p)
	base := w.topology.partitions[p].firstReplica
	for i := range w.cluster.replicaAssignments[p] {
		a := &w.cluster.replicas[base+i]
		if a.highWatermark > a.log.endOffset {
			w.failInvariant("%s: broker %d has high watermark %d beyond its log end %d",
				w.partitionName(p), w.topology.serverID(a.broker), a.highWatermark, a.log.endOffset)
		}
		if a.role == roleLeader {
			w.checkHWIsMonotonic(replicaID(base+i), a)
			w.checkISRMatchesLeader(p, a)
		}
	}
	w.checkAckedBatchIsDurable(p)
}

// checkISRMembership asserts that in a partition's committed state the leader is in the ISR (TLA+:
// LeaderInIsr), the ISR and ELR are disjoint, and no ISR member is fenced while there is a leader.
// Fencing removes a broker from every ISR unless it is the last member, in which case the partition
// has no leader.
func (w *world) checkISRMembership(p kafka.PartitionID) {
	s := &w.cluster.controlPlane.committedPartitionStates[p]
	if (s.ISR|s.ELR)&^kafka.AllReplicas(len(w.cluster.replicaAssignments[p])) != 0 || s.ISR&s.ELR != 0 ||
		(s.ISR|s.ELR)&s.AbsentReplicas != 0 {
		w.failInvariant("%s: ISR %b and ELR %b overlap or name no replica", w.partitionName(p), s.ISR, s.ELR)
	}
	if s.Leader == kafka.NoReplica {
		return
	}
	if !s.ISR.Has(s.Leader) {
		w.failInvariant("%s: the leader is not in the ISR", w.partitionName(p))
	}
	fullyReplicated := true
	for i, id := range w.cluster.replicaAssignments[p] {
		inISR := s.ISR.Has(kafka.ReplicaIndex(i))
		if inISR && w.cluster.controlPlane.brokerRegistrations[id-1].fenced && !w.canElectFencedLeader(p) {
			w.failInvariant("%s: broker %d is fenced and in the ISR",
				w.partitionName(p), w.topology.serverID(nodeID(id)-1))
		}
		fullyReplicated = fullyReplicated && (s.AbsentReplicas.Has(kafka.ReplicaIndex(i)) ||
			(inISR && w.cluster.isServingWithRegisteredEpoch(nodeID(id)-1)))
	}
	if fullyReplicated { // Reset the count of lost replicas, because every replica now has all committed records.
		c := &w.cluster.metrics.invariantCheckState.replicaLosses[p]
		if c.mayHaveLostCommittedRecords {
			w.cluster.metrics.partitions[p].lastAckedBatch = noBatch
		}
		c.lostReplicaCount = 0
		c.mayHaveLostCommittedRecords = false
	}
}

// canElectFencedLeader reports whether a partition's Kafka version can elect a fenced last known leader, as
// 4.0 does (KAFKA-19522).
func (w *world) canElectFencedLeader(p kafka.PartitionID) bool {
	c := w.topology.clusterOfPartition(p)
	return c.Version == scenario.V40 && c.ELR
}

// checkHWIsMonotonic asserts that a leader's high watermark does not decrease within one leader
// epoch and one incarnation. A restarted broker starts from its last checkpoint.
func (w *world) checkHWIsMonotonic(r replicaID, leader *replica) {
	m := &w.cluster.metrics.invariantCheckState.highWatermarks[r]
	inc := w.net.processes[leader.broker].incarnation
	if m.incarnation == inc && m.epoch == leader.leaderEpoch && leader.highWatermark < m.highWatermark {
		w.failInvariant("the high watermark of %s fell from %d to %d in leader epoch %d",
			w.partitionName(leader.partition), m.highWatermark, leader.highWatermark, leader.leaderEpoch)
	}
	*m = highWatermarkSample{inc, leader.leaderEpoch, leader.highWatermark}
}

// checkISRMatchesLeader asserts that the leader's maximal ISR contains the committed ISR (TLA+:
// ReplicationQuorumSuperset), that every member has all records below the high watermark
// (StrongIsr), and that their logs match there (LogMatching). It compares the last batch below the
// high watermark and one other batch that varies between calls; checkAllBatchesMatch compares them
// all.
func (w *world) checkISRMatchesLeader(p kafka.PartitionID, leader *replica) {
	s := &w.cluster.controlPlane.committedPartitionStates[p]
	if leader.leaderEpoch != s.LeaderEpoch || leader.indexInAssignment != s.Leader ||
		!w.cluster.isServingWithRegisteredEpoch(leader.broker) {
		return
	}
	if s.ISR&^leader.leaderState.ISR.Maximal() != 0 {
		w.failInvariant("%s: the ISR %b is not within the leader's maximal ISR %b",
			w.partitionName(p), s.ISR, leader.leaderState.ISR.Maximal())
	}
	// position of the first batch that is not below the high watermark
	hwPosition := leader.log.positionOf(leader.highWatermark, leader.log.endPosition())
	checkCount := w.cluster.metrics.invariantCheckState.fullCheckCount
	base := w.topology.partitions[p].firstReplica
	for i := range w.cluster.replicaAssignments[p] {
		other := &w.cluster.replicas[base+i]
		if other == leader || !s.ISR.Has(other.indexInAssignment) || other.leaderEpoch != leader.leaderEpoch ||
			other.role != roleFollower ||
			(w.cluster.lostDataByBroker[other.broker] && !w.cluster.isServingWithRegisteredEpoch(other.broker)) {
			continue
		}
		if other.log.endOffset < leader.highWatermark {
			w.failInvariant("%s: broker %d is in the ISR and ends at %d, below the high watermark %d",
				w.partitionName(p), w.topology.serverID(other.broker), other.log.endOffset, leader.highWatermark)
			continue
		}
		first := firstSharedPosition(leader, other)
		if first < hwPosition {
			w.checkSameBatch(leader, other, hwPosition-1)
			w.checkSameBatch(leader, other, first+checkCount*7919%(hwPosition-first))
		}
	}
}

// firstSharedPosition returns the first position of a leader's log that another replica has not deleted.
func firstSharedPosition(leader, other *replica) int64 {
	if other.log.startOffset <= leader.log.startOffset {
		return 0
	}
	return leader.log.positionOf(other.log.startOffset-1, 0) + 1
}

// checkSameBatch asserts that replica b holds the batch that replica a has at a log position.
func (w *world) checkSameBatch(a, b *replica, at int64) {
	x := a.log.entryAt(at)
	if x.baseOffset >= b.log.endOffset {
		w.failInvariant("%s: the log of broker %d ends at %d, below the high watermark %d",
			w.partitionName(a.partition), w.topology.serverID(b.broker),
			b.log.endOffset, a.highWatermark)
		return
	}
	y := b.log.entryAt(b.log.positionOf(x.baseOffset, at))
	if x.baseOffset != y.baseOffset || x.batch != y.batch || x.leaderEpoch != y.leaderEpoch {
		w.failInvariant("%s: the logs of brokers %d and %d differ at %d, below the high watermark %d",
			w.partitionName(a.partition), w.topology.serverID(a.broker), w.topology.serverID(b.broker), x.baseOffset,
			a.highWatermark)
	}
}

// checkAckedBatchIsDurable asserts that the last batch acknowledged with acks=all is in the log of
// every replica that is leader or could win a clean election (TLA+: LeaderCompleteness,
// LeaderCandidateCompleteness), as long as fewer than min ISR replicas have lost data
// (NoCommittedRecordLostGlobally). After an unclean election the winner's log is authoritative, and
// earlier acknowledgements are no longer checked (trackPartitionChange).
func (w *world) checkAckedBatchIsDurable(p kafka.PartitionID) {
	v := &w.cluster.metrics.partitions[p]
	if v.lastAckedBatch == noBatch ||
		w.cluster.metrics.invariantCheckState.replicaLosses[p].mayHaveLostCommittedRecords {
		return
	}
	if leader, hasLeader := w.cluster.leaderOf(p); hasLeader && v.lastAckedEndOffset <= leader.log.startOffset {
		// Skip the check, because retention has deleted the batch on the leader; followers delete
		// it after their next fetch.
		return
	}
	s := &w.cluster.controlPlane.committedPartitionStates[p]
	base := w.topology.partitions[p].firstReplica
	for i := range w.cluster.replicaAssignments[p] {
		if (s.ISR | s.ELR).Has(kafka.ReplicaIndex(i)) {
			w.checkHasLastAckedBatch(&w.cluster.replicas[base+i], v)
		}
	}
}

// checkHasLastAckedBatch asserts that a replica has the last batch that was acknowledged with
// acks=all.
func (w *world) checkHasLastAckedBatch(rep *replica, v *partitionMetrics) {
	if w.cluster.lostDataByBroker[rep.broker] && !w.cluster.isServingWithRegisteredEpoch(rep.broker) {
		return // Skip a broker that lost data, because it stays in the ISR or ELR only until it registers again.
	}
	if rep.log.endOffset < v.lastAckedEndOffset {
		w.failInvariant("%s: a batch acknowledged with acks=all ended at %d, and the log of broker %d, "+
			"which may lead, ends at %d",
			w.partitionName(rep.partition), v.lastAckedEndOffset, w.topology.serverID(rep.broker), rep.log.endOffset)
		return
	}
	if v.lastAckedEndOffset <= rep.log.startOffset {
		return
	}
	at := rep.log.positionOf(v.lastAckedEndOffset-1, rep.log.endPosition()-1)
	if rep.log.entryAt(at).batch != v.lastAckedBatch {
		w.failInvariant(
			"%s: the batch acknowledged with acks=all at %d is not the one in the log of broker %d, which may lead",
			w.partitionName(rep.partition), v.lastAckedEndOffset-1, w.topology.serverID(rep.broker),
		)
	}
}

// checkGroupInvariants asserts the invariants of every consumer group.
func (w *world) checkGroupInvariants() {
	for g := range w.cluster.consumers.groups {
		w.checkSingleOwnerPerPartition(g)
		w.checkCommittedOffsets(g)
	}
}

// checkSingleOwnerPerPartition asserts that at most one member of a group consumes each partition.
// It considers only members that are in the current generation and are known to the coordinator
// (groups.Group.HasMember). A franz-go member that has missed a rebalance is exempt until it has
// revoked its old partitions.
func (w *world) checkSingleOwnerPerPartition(group int) {
	gs := &w.cluster.consumers.groups[group]
	if gs.stateMachine.State() != groups.GroupStable || gs.sharePartitions != nil {
		return
	}
	gp := &w.topology.groups[group]
	c := &w.cluster.metrics.invariantCheckState
	c.ownershipCheckNumber++
	for i := gp.firstMember; i < gp.firstMember+gp.maxMembers; i++ {
		m := &w.cluster.consumers.members[i]
		if m.down || len(m.ownedPartitions) == 0 || m.stateMachine.HasStaleAssignment() ||
			m.stateMachine.Generation() != gs.stateMachine.Generation() ||
			!gs.stateMachine.HasMember(m.stateMachine.Key()) {
			continue
		}
		for k := range m.ownedPartitions {
			partitionIndex := m.ownedPartitions[k].groupPartitionIndex
			if c.lastOwnedCheckByPartition[partitionIndex] == c.ownershipCheckNumber {
				w.failInvariant("group %s: two members of generation %d consume %s", w.topology.spec.Groups[group].Name,
					gs.stateMachine.Generation(), w.partitionName(gp.partitions[partitionIndex].partition))
			}
			c.lastOwnedCheckByPartition[partitionIndex] = c.ownershipCheckNumber
		}
	}
}

// checkCommittedOffsets asserts that a group has committed no offset beyond the log end. Consumers
// see only records below the high watermark, and every later leader has those, except after an
// unclean election or the loss of too many replicas.
func (w *world) checkCommittedOffsets(group int) {
	gs := &w.cluster.consumers.groups[group]
	for partitionIndex, committed := range gs.committedOffsets {
		if committed <= 0 {
			continue
		}
		p := w.topology.groups[group].partitions[partitionIndex].partition
		rep, hasLeader := w.cluster.leaderOf(p)
		if hasLeader && committed > rep.log.endOffset &&
			(!w.cluster.lostDataByBroker[rep.broker] || w.cluster.isServingWithRegisteredEpoch(rep.broker)) &&
			!w.cluster.hadUncleanElection[p] &&
			!w.cluster.metrics.invariantCheckState.replicaLosses[p].mayEverHaveLostCommittedRecords {
			w.failInvariant("group %s has committed %d of %s, whose log ends at %d",
				w.topology.spec.Groups[group].Name, committed, w.partitionName(p), rep.log.endOffset)
		}
	}
}
