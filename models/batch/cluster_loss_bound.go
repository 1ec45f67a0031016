package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/bounds/lossbound"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// An electionLossWindow is a time span in which a leader may have acknowledged acks=1 records that
// its successor does not have.
type electionLossWindow struct {
	from, to         sim.Time
	oldLeaderReplica replicaID // replica that may still accept writes; -1 once the window is closed
	// leader epoch of the new leader; the old leader stops accepting writes when it learns of this epoch
	successorEpoch kafka.LeaderEpoch
}

// An unboundedFollowerLagPeriod is a period in which replica.lag.time.max.ms does not limit how far a newly
// elected leader can be behind the old one. That is the case while no controller is active. It is
// also the case while a partition's committed ISR is below min ISR, because its high watermark
// cannot advance (KAFKA-15583). The period still affects elections after it ends, until the
// leader's ISR check has examined the replicas that rejoined.
type unboundedFollowerLagPeriod struct {
	startedAt sim.Time // start of the period of unbounded follower lag; Never if it has not begun
	endedAt   sim.Time // end of the period of unbounded follower lag; Never while it is ongoing
}

func noUnboundedFollowerLagPeriod() unboundedFollowerLagPeriod {
	return unboundedFollowerLagPeriod{sim.Never, sim.Never}
}

// startOrEnd starts the period of unbounded follower lag if degraded is true, and ends it
// otherwise. If a period starts within slack after the previous one ended, the two are merged.
func (p *unboundedFollowerLagPeriod) startOrEnd(now sim.Time, degraded bool, slack time.Duration) {
	ongoing := p.startedAt != sim.Never && p.endedAt == sim.Never
	switch {
	case degraded && !ongoing:
		if !p.affectsElection(now, slack) {
			p.startedAt = now
		}
		p.endedAt = sim.Never
	case !degraded && ongoing:
		p.endedAt = now
	}
}

// affectsElection reports whether the period of unbounded follower lag is ongoing at now or ended
// at most slack ago. If so, the winner of an election may have only the records that were committed
// before the period began.
func (p *unboundedFollowerLagPeriod) affectsElection(now sim.Time, slack time.Duration) bool {
	return p.startedAt != sim.Never && (p.endedAt == sim.Never || now.Sub(p.endedAt) <= slack)
}

// startIfAffectsElection returns the start of the period of unbounded follower lag if the period is
// ongoing or ended at most slack ago. Otherwise it returns Never.
func (p *unboundedFollowerLagPeriod) startIfAffectsElection(now sim.Time, slack time.Duration) sim.Time {
	if p.affectsElection(now, slack) {
		return p.startedAt
	}
	return sim.Never
}

// A lossTimeRange is a range of append times whose records may have been lost.
type lossTimeRange struct{ from, to sim.Time }

// emptyLossTimeRange returns a time range that contains no instant.
func emptyLossTimeRange() lossTimeRange { return lossTimeRange{from: sim.Never, to: -1} }

// mayContain reports whether a batch may have been appended within the time range. A batch is
// resent if it was truncated or its response was lost. Such a batch may have been appended at any
// time between its first and last append.
func (r lossTimeRange) mayContain(b *batchState) bool {
	return r.from <= b.lastAppendAt && b.firstAppendAt <= r.to
}

// extend widens the time range to include [from, to].
func (r *lossTimeRange) extend(from, to sim.Time) { r.from, r.to = min(r.from, from), max(r.to, to) }

// openElectionLossWindow opens a loss window when a partition's leader changes. Normally the window starts
// maxFollowerLag before the election. Below min ISR, however, replica.lag.time.max.ms does not
// bound the winner's lag:
//
//   - The ELR keeps replicas that left the ISR, however long ago, because they have all committed
//     records (KIP-966; PartitionChangeBuilder.isValidNewLeader).
//   - A follower rejoins the ISR as soon as it reaches the high watermark rather than the log end
//     (Partition.isFollowerInSync). It can do so repeatedly, even though the next check removes it
//     again (KAFKA-19996).
//
// Such replicas have everything that was committed when the ISR fell below min ISR, and therefore
// everything appended maxFollowerLag before that, which is where the window starts. The lag limit
// applies again once a member has been back for maxFollowerLag.
//
// The limit also does not apply while the leader waits for the response to an ISR proposal. The
// member that it wants to remove can be elected until the change is committed, and other members
// are not checked (Partition.maybeShrinkIsr skips a partition with a change in flight). The window
// then starts maxFollowerLag before the proposal. Likewise, while no controller is active and for
// maxFollowerLag afterwards, the window starts maxFollowerLag before the controller was lost.
//
// The window closes when the old leader stops or learns that it has been replaced. If two elections
// follow in quick succession, the old leader may only start accepting writes during the window,
// because it had not yet learned of its own election.
func (c *cluster) openElectionLossWindow(now sim.Time, p kafka.PartitionID, before, after *kafka.PartitionState) {
	if before.Leader == kafka.NoReplica || before.Leader == after.Leader {
		return
	}
	v := &c.metrics.partitions[p]
	controllers := c.controllersOfPartition(p)
	slack := controllers.maxFollowerLag()
	from := min(now, v.underMinISRPeriod.startIfAffectsElection(now, slack),
		controllers.outage.startIfAffectsElection(now, slack), v.isrProposedAt)
	v.isrProposedAt = sim.Never
	old := replicaID(c.topology.partitions[p].firstReplica + int(before.Leader))
	window := electionLossWindow{
		from: from - sim.Time(slack), to: now, oldLeaderReplica: old, successorEpoch: after.LeaderEpoch,
	}
	if !c.net.processes[c.replicas[old].broker].up {
		window.oldLeaderReplica = -1
	}
	v.electionLossWindows = append(v.electionLossWindows, window)
}

// trackISRProposal stores the time since which a partition's current leader has been proposing an
// ISR change.
func (c *cluster) trackISRProposal(now sim.Time, rep *replica) {
	v := &c.metrics.partitions[rep.partition]
	if c.controlPlane.committedPartitionStates[rep.partition].Leader == rep.indexInAssignment {
		v.isrProposedAt = min(v.isrProposedAt, now)
		v.outOfSyncSince = min(v.outOfSyncSince, now)
	}
}

// trackUncleanElection widens the range of append times whose records a partition may have lost in
// unclean elections. The new leader may lack anything appended since replicas first fell out of
// sync. Until then all replicas were in the ISR, so each was at most maxFollowerLag behind. Data
// lost with a machine or disk is covered by trackReplicaDataLoss.
func (c *cluster) trackUncleanElection(now sim.Time, p kafka.PartitionID) {
	v := &c.metrics.partitions[p]
	c.hadUncleanElection[p] = true
	controllers := c.controllersOfPartition(p)
	slack := controllers.maxFollowerLag()
	v.uncleanElectionLossRange.extend(min(v.outOfSyncSince, controllers.outage.startIfAffectsElection(now, slack), now)-
		sim.Time(slack), now)
}

// trackReplicaDataLoss notes that a replica has lost the records appended between from and now.
// This loss does not put later records at risk. The leader knows that the replica lacks them, and
// an election that the replica wins opens its own loss window.
func (c *cluster) trackReplicaDataLoss(p kafka.PartitionID, from, now sim.Time) {
	v := &c.metrics.partitions[p]
	v.replicaDataLossRanges = append(v.replicaDataLossRanges, lossTimeRange{from, now})
}

// mayBeLostWithReplica reports whether a batch may be among the records that a replica lost with
// its machine or disk, judging by the batch's append times.
func (v *partitionMetrics) mayBeLostWithReplica(b *batchState) bool {
	return slices.ContainsFunc(v.replicaDataLossRanges, func(s lossTimeRange) bool { return s.mayContain(b) })
}

// clearISRProposalTime clears the pending proposal time of a partition whose current leader has no
// proposal in flight and has found all ISR members in sync.
func (c *cluster) clearISRProposalTime(rep *replica) {
	if c.controlPlane.committedPartitionStates[rep.partition].Leader == rep.indexInAssignment {
		c.metrics.partitions[rep.partition].isrProposedAt = sim.Never
	}
}

// closeElectionLossWindows ends the periods in which former leader r could acknowledge records that its
// successor lacks. knownEpoch is the leader epoch that the broker of r has just learned. Only
// windows whose successor epoch is at most knownEpoch are closed.
func (c *cluster) closeElectionLossWindows(now sim.Time, r replicaID, knownEpoch kafka.LeaderEpoch) {
	v := &c.metrics.partitions[c.replicas[r].partition]
	for i := range v.electionLossWindows {
		if window := &v.electionLossWindows[i]; window.oldLeaderReplica == r && window.successorEpoch <= knownEpoch {
			window.to = now
			window.oldLeaderReplica = -1
		}
	}
}

// trackOutage notes a broker outage that the scenario's faults may not explain, for loss.bound.acked. The broker
// either is fenced for a moment while it is running, or stops permanently.
func (c *cluster) trackOutage(now sim.Time, b nodeID, isRunning bool) {
	o := lossbound.Outage{
		Cluster: c.topology.clusterOf(b).index, Broker: kafka.BrokerID(c.topology.serverID(b)),
		StartAt: timeSinceScenarioStart(now), RestartAt: scenario.Forever, IsRunning: isRunning,
	}
	if isRunning {
		o.RestartAt = o.StartAt
	}
	c.metrics.outages = append(c.metrics.outages, o)
}

// checkLossIsExplained asserts that an injected fault can explain why an acknowledged batch is
// missing from the final log.
func (c *cluster) checkLossIsExplained(b *batchState) {
	if !c.mayHaveLostBatch(c.engine.Now(), b) {
		c.failInvariant(
			"%d acknowledged records of %s, appended at %s, were lost, but no replication fault explains the loss",
			b.recordCount, c.partitionName(b.partition), b.firstAppendAt.Sub(sim.Time(prologueDuration)),
		)
	}
}

// mayHaveLostBatch reports whether a fault injected in this run could have caused the loss of a
// batch.
func (c *cluster) mayHaveLostBatch(now sim.Time, b *batchState) bool {
	v := &c.metrics.partitions[b.partition]
	unclean := c.hadUncleanElection[b.partition]
	fate := guarantee.RecordReplicaHistory{
		UncleanElection: v.uncleanElectionLossRange.mayContain(b),
		ReplicaLost:     v.mayBeLostWithReplica(b),
		AllCommittedReplicasLost: c.metrics.invariantCheckState.replicaLosses[b.partition].mayEverHaveLostCommittedRecords ||
			unclean,
		LeaderReplaced:    c.isInElectionLossWindow(now, b),
		AllElectionsClean: !unclean,
	}
	return fate.CanLoseAcked(c.producers[b.producer].config.Acks)
}

// isInElectionLossWindow reports whether a batch may have been appended so close to a leader election that
// the new leader could lack it.
func (c *cluster) isInElectionLossWindow(now sim.Time, b *batchState) bool {
	return slices.ContainsFunc(c.metrics.partitions[b.partition].electionLossWindows,
		func(window electionLossWindow) bool {
			to := window.to
			if window.oldLeaderReplica >= 0 {
				to = c.acceptsWritesUntil(now, window.oldLeaderReplica)
			}
			return lossTimeRange{window.from, to}.mayContain(b)
		})
}

// acceptsWritesUntil returns the last time at which a leader that is unaware of its successor could
// accept writes: now, or the time when it was paused.
func (c *cluster) acceptsWritesUntil(now sim.Time, r replicaID) sim.Time {
	if p := &c.net.processes[c.replicas[r].broker]; p.paused {
		return p.pausedAt
	}
	return now
}
