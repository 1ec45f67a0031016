package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
)

// A partitionTrace holds what kept one partition from accepting or committing records.
type partitionTrace struct {
	outages spanLog // periods without a leader, below min.insync.replicas or with a silent in-sync replica
	// replication holds, for each moment, the delay of the follower that held back the high watermark.
	replication      spanLog
	replicationUntil sim.Time // the followers' delays have been noted up to this time
	leaderSince      sim.Time
	latestWriter     producerID // the instance that last created a batch or held back a record
	// missingReplicas holds the brokers that were down or out of sync when the partition last began to have too few.
	missingReplicas []int
	leaderAlone     *wait.Mix // the waits of the followers since the ISR shrank to the leader; nil while it is larger
}

// traceOutage updates the reason, if any, for which a partition cannot accept or commit records.
func (c *cluster) traceOutage(now sim.Time, p kafka.PartitionID) {
	stage, broker := c.outageOf(p)
	t := &c.writes.partitions[p]
	if stage != t.outages.open.stage && tooFewReplicasStages.has(stage) {
		t.missingReplicas = c.missingReplicasOf(p)
	}
	t.outages.enter(now, stage, broker)
}

// currentOutage returns the reason for which a partition cannot accept or commit records, or stageNone.
func (c *cluster) currentOutage(p kafka.PartitionID) waitStage {
	stage := c.writes.partitions[p].outages.open.stage
	if _, hasLeader := c.leaderOf(p); !hasLeader && !noLeaderStages.has(stage) {
		return c.leaderlessStage(p)
	}
	return stage
}

// traceControllerChange updates the outages after the cluster has gained or lost its active controller.
func (c *cluster) traceControllerChange(now sim.Time) {
	for p := range c.writes.partitions {
		c.traceOutage(now, kafka.PartitionID(p))
	}
}

// outageOf returns the first reason for which a partition is unavailable, and the broker that it waits for.
func (c *cluster) outageOf(p kafka.PartitionID) (waitStage, nodeID) {
	v := &c.metrics.partitions[p]
	leader, hasLeader := c.leaderOf(p)
	switch {
	case !hasLeader:
		return c.leaderlessStage(p), noNode
	case v.Leaderless || !c.net.isServing(leader.broker):
		return c.leaderlessStage(p), leader.broker
	case v.UnderMinISR && c.hasReplicaOnFullDisk(p):
		return stageReplicaDiskFull, noNode
	case v.UnderMinISR:
		return stageTooFewReplicas, noNode
	case !c.isUpAndNotPaused(leader.broker), // The partition keeps a silent leader until the controller fences it.
		v.leaderFailedAt != sim.Never && !c.net.canProducersReach(c.topology.partitions[p].topicIndex, leader.broker):
		return stageDeadConnection, leader.broker
	}
	for i, id := range c.replicaAssignments[p] {
		b := nodeID(id) - 1
		isInSync := c.controlPlane.committedPartitionStates[p].ISR.Has(kafka.ReplicaIndex(i))
		if isInSync && b != leader.broker && (!c.isRunning(b) || !c.net.canReach(b, leader.broker)) {
			return c.unlessISRIsFrozen(p, stageSilentFollower), b
		}
	}
	return stageNone, noNode
}

// unlessISRIsFrozen returns a stage that a change of a partition's ISR would end, or stageFrozenISR if no controller
// can make that change.
func (c *cluster) unlessISRIsFrozen(p kafka.PartitionID, stage waitStage) waitStage {
	if c.controllersOfPartition(p).activeController < 0 {
		return stageFrozenISR
	}
	return stage
}

func (c *cluster) isRunning(b nodeID) bool { return c.isUpAndNotPaused(b) && c.net.isServing(b) }

// leaderlessStage returns what keeps a partition from getting a new leader.
func (c *cluster) leaderlessStage(p kafka.PartitionID) waitStage {
	s := &c.controlPlane.committedPartitionStates[p]
	hasCandidate := false
	isUnclean := c.topicConfig[c.topology.partitions[p].topicIndex].UncleanElection
	for i, id := range c.replicaAssignments[p] {
		r := kafka.ReplicaIndex(i)
		isEligible := (s.ISR | s.ELR).Has(r) || (isUnclean && !s.AbsentReplicas.Has(r))
		hasCandidate = hasCandidate || (r != s.Leader && isEligible && c.isRunning(nodeID(id)-1))
	}
	switch {
	case !hasCandidate && c.hasReplicaOnFullDisk(p):
		return stageLeaderDiskFull
	case !hasCandidate:
		return stageNoReplica
	case c.controllersOfPartition(p).activeController < 0:
		return stageNoQuorum
	}
	return stageFailover
}

func (c *cluster) hasReplicaOnFullDisk(p kafka.PartitionID) bool {
	return slices.ContainsFunc(c.replicaAssignments[p], func(id kafka.BrokerID) bool {
		return c.net.brokers[id-1].hasFullDisk
	})
}

// coordinatorStage returns what a request of producer instance i to its transaction coordinator waits for.
func (c *cluster) coordinatorStage(i producerID) waitStage {
	stage := c.currentOutage(c.topology.producers[i].txnStatePartition)
	if stage == stageNone {
		return stageTransaction
	}
	return stage
}

// traceFollowerProgress must be called before a leader learns that a follower has reached an offset. If only
// that follower held back the high watermark, the delays of its fetcher become those of the partition.
func (c *cluster) traceFollowerProgress(now sim.Time, leader, follower *replica, thread *fetcher, offset kafka.Offset) {
	l := &leader.leaderState
	if offset <= l.HW || thread.delays.end <= c.writes.partitions[leader.partition].replicationUntil {
		return
	}
	isr := l.ISR.Maximal()
	for i := range l.Followers {
		r := kafka.ReplicaIndex(i)
		if r != leader.indexInAssignment &&
			(isr.Has(r) && l.Followers[i].LogEnd <= l.HW) != (r == follower.indexInAssignment) {
			return
		}
	}
	c.noteFetcherDelays(now, leader, thread)
}

// traceSlowestFollower adds to a partition's history what has delayed its slowest in-sync follower until now.
func (c *cluster) traceSlowestFollower(now sim.Time, leader *replica) {
	l := &leader.leaderState
	first := int(leader.firstReplica)
	for i := range l.Followers {
		f := &c.replicas[first+i]
		if f.fetcher >= 0 && l.ISR.Maximal().Has(f.indexInAssignment) && l.Followers[i].LogEnd <= l.HW {
			c.net.tracePendingLoss(now, &c.net.fetchers[f.fetcher])
			c.noteFetcherDelays(now, leader, &c.net.fetchers[f.fetcher])
			return
		}
	}
}

// noteFetcherDelays adds to a partition's history the delays of a fetcher since the leader appended its oldest
// uncommitted batch.
func (c *cluster) noteFetcherDelays(now sim.Time, leader *replica, thread *fetcher) {
	t := &c.writes.partitions[leader.partition]
	log := &leader.log
	if at := log.positionOf(leader.leaderState.HW, log.endPosition()-1); at >= 0 && at < log.endPosition() {
		from := max(t.replicationUntil, c.batches[log.entryAt(at).batch].lastAppendAt)
		t.replication.add(from, min(now, thread.delays.end), stageFetcherDelays, nodeID(thread.id))
	}
	t.replicationUntil = now
}

// appendDelay appends a span to out. If the span refers to a fetcher, it appends that fetcher's delays instead, and
// calls fillGap, unless that is nil, for the time between them. A fetch has many short delays and serves many
// partitions and requests, so these hold references instead of copies.
func (n *network) appendDelay(out *spanList, s stageSpan, fillGap func(from, to sim.Time)) {
	if s.stage == stageFetcherDelays {
		n.fetchers[s.broker].delays.spans.copyBetween(out, s.from, s.to, allStages, fillGap)
	} else {
		out.add(s.from, s.to, s.stage, s.broker)
	}
}

// copyReplicationDelays appends to out what delayed the commit of a partition's records in a period.
func (c *cluster) copyReplicationDelays(out *spanList, p kafka.PartitionID, from, to sim.Time) {
	t := &c.writes.partitions[p]
	t.outages.copyBetween(out, from, to, allStages, func(from, to sim.Time) {
		t.replication.copyBetween(out, from, to, allStages, nil)
	})
}

// traceReplication notes the delays of a produce request that has waited until now for a partition to commit
// its batch. It ignores other requests.
func (c *cluster) traceReplication(now sim.Time, m *message, p kafka.PartitionID) {
	if m.trace == nil {
		return
	}
	deposedAt := now
	if leader, hasLeader := c.leaderOf(p); hasLeader && leader.broker != m.to {
		deposedAt = max(m.trace.appendedAt, c.writes.partitions[p].leaderSince)
	}
	t := &c.writes.partitions[p]
	from := m.trace.appendedAt
	if t.outages.hasSpansAfter(from) || t.replication.hasSpansAfter(from) {
		c.copyReplicationDelays(&m.trace.delays, p, from, deposedAt)
	}
	m.trace.delays.add(deposedAt, now, stageStaleMetadata, m.to)
}

// tracePendingReplication notes the delays of a produce request that is still waiting for a commit.
func (c *cluster) tracePendingReplication(now sim.Time, m *message) {
	if m.trace == nil {
		return
	}
	for k := range m.partitions {
		q := &m.partitions[k]
		r := c.replicaOnBroker(q.partition, int(m.to))
		if r < 0 || producer.ProduceError(q.errorCode) != producer.ProduceOK {
			continue
		}
		if rep := &c.replicas[r]; rep.highWatermark < q.fromOffset+kafka.Offset(c.batches[q.batch].recordCount) {
			c.traceSlowestFollower(now, rep)
			c.traceReplication(now, m, q.partition)
			return
		}
	}
}
