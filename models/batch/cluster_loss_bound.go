package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// A lossWindow is a time span in which a leader may have acknowledged acks=1 records that its
// successor does not have.
type lossWindow struct {
	from, to       sim.Time
	oldLeader      replicaID         // replica that may still accept writes; -1 once the window is closed
	successorEpoch kafka.LeaderEpoch // the old leader stops accepting writes when it learns of this epoch
}

// A degradedPeriod is a time span in which replica.lag.time.max.ms does not bound the lag of an
// election winner. It lasts while a partition's committed ISR is below min ISR, so that its high
// watermark cannot advance (KAFKA-15583), or while no controller is active. Its effect persists
// until the ISR check has had time to examine the members that rejoined.
type degradedPeriod struct {
	startedAt sim.Time // Never if the period has not begun
	endedAt   sim.Time // Never while the period is ongoing
}

func noDegradedPeriod() degradedPeriod { return degradedPeriod{sim.Never, sim.Never} }

// update starts or ends the period according to degraded. A period that starts within slack of the
// previous one's end is merged with it.
func (f *degradedPeriod) update(now sim.Time, degraded bool, slack time.Duration) {
	ongoing := f.startedAt != sim.Never && f.endedAt == sim.Never
	switch {
	case degraded && !ongoing:
		if !f.affectsElection(now, slack) {
			f.startedAt = now
		}
		f.endedAt = sim.Never
	case !degraded && ongoing:
		f.endedAt = now
	}
}

// affectsElection reports whether an election at now could be won by a replica that has only the
// records committed before the period began.
func (f *degradedPeriod) affectsElection(now sim.Time, slack time.Duration) bool {
	return f.startedAt != sim.Never && (f.endedAt == sim.Never || now.Sub(f.endedAt) <= slack)
}

// effectiveStart returns the start of the period if it still affects elections at now, and Never
// otherwise.
func (f *degradedPeriod) effectiveStart(now sim.Time, slack time.Duration) sim.Time {
	if f.affectsElection(now, slack) {
		return f.startedAt
	}
	return sim.Never
}

// A lossSpan is a range of append times whose records may have been lost.
type lossSpan struct{ from, to sim.Time }

// emptyLossSpan returns a span that contains no instant.
func emptyLossSpan() lossSpan { return lossSpan{from: sim.Never, to: -1} }

// mayContain reports whether a batch may have been appended within the span. A batch that was
// resent, because it was truncated or its response was lost, may have been appended at any time
// between its first and last append.
func (s lossSpan) mayContain(b *batchState) bool {
	return s.from <= b.lastAppendAt && b.firstAppendAt <= s.to
}

// extend widens the span to include [from, to].
func (s *lossSpan) extend(from, to sim.Time) { s.from, s.to = min(s.from, from), max(s.to, to) }

// maxFollowerLag returns the longest time by which the winner of a clean election can be behind the
// old leader.
func (c *cluster) maxFollowerLag() time.Duration {
	return guarantee.MaxFollowerLag(&c.topology.cluster.Config)
}

// openLossWindow opens a loss window when a partition's leader changes. Normally the window starts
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
func (c *cluster) openLossWindow(now sim.Time, p kafka.PartitionID, before, after *kafka.PartitionState) {
	if before.Leader == kafka.NoReplica || before.Leader == after.Leader {
		return
	}
	v := &c.metrics.partitions[p]
	slack := c.maxFollowerLag()
	from := min(now, v.underMinISRPeriod.effectiveStart(now, slack), c.controllerOutage.effectiveStart(now, slack), v.isrProposedAt)
	v.isrProposedAt = sim.Never
	old := replicaID(c.topology.partitions[p].firstReplica + int(before.Leader))
	window := lossWindow{from: from - sim.Time(slack), to: now, oldLeader: old, successorEpoch: after.LeaderEpoch}
	if !c.net.processes[c.replicas[old].broker].up {
		window.oldLeader = -1
	}
	v.lossWindows = append(v.lossWindows, window)
}

// trackISRProposal stores the time since which a partition's current leader has been proposing an
// ISR change.
func (c *cluster) trackISRProposal(now sim.Time, rep *replica) {
	if v := &c.metrics.partitions[rep.partition]; c.controlPlane.image[rep.partition].Leader == rep.index {
		v.isrProposedAt = min(v.isrProposedAt, now)
		v.outOfSyncSince = min(v.outOfSyncSince, now)
	}
}

// trackUncleanElection widens a partition's loss span for an unclean election, whose winner may
// lack anything appended since replicas first fell out of sync. Before that, all replicas were in
// the ISR, so each had everything appended maxFollowerLag earlier. Data lost with a machine or disk
// is covered by trackReplicaDataLoss.
func (c *cluster) trackUncleanElection(now sim.Time, p kafka.PartitionID) {
	v := &c.metrics.partitions[p]
	c.hadUncleanElection[p] = true
	v.uncleanLoss.extend(min(v.outOfSyncSince, c.controllerOutage.effectiveStart(now, c.maxFollowerLag()), now)-sim.Time(c.maxFollowerLag()), now)
}

// trackReplicaDataLoss stores that a replica lost records first appended between from and now.
// Later records are not at risk from this loss: the replica is known not to have them, and any
// election that it wins has its own loss window.
func (c *cluster) trackReplicaDataLoss(p kafka.PartitionID, from, now sim.Time) {
	v := &c.metrics.partitions[p]
	v.replicaLosses = append(v.replicaLosses, lossSpan{from, now})
}

// mayBeLostWithReplica reports whether a batch may have been appended during a span whose records a
// replica lost.
func (v *partitionMetrics) mayBeLostWithReplica(b *batchState) bool {
	return slices.ContainsFunc(v.replicaLosses, func(s lossSpan) bool { return s.mayContain(b) })
}

// trackISRInSync clears the pending proposal time of a partition whose current leader has no
// proposal in flight and has found all ISR members in sync.
func (c *cluster) trackISRInSync(rep *replica) {
	if c.controlPlane.image[rep.partition].Leader == rep.index {
		c.metrics.partitions[rep.partition].isrProposedAt = sim.Never
	}
}

// closeLossWindows closes the windows of former leader r whose successor epochs are at most
// knownEpoch, the leader epoch that its broker has just learned.
func (c *cluster) closeLossWindows(now sim.Time, r replicaID, knownEpoch kafka.LeaderEpoch) {
	v := &c.metrics.partitions[c.replicas[r].partition]
	for i := range v.lossWindows {
		if window := &v.lossWindows[i]; window.oldLeader == r && window.successorEpoch <= knownEpoch {
			window.to, window.oldLeader = now, -1
		}
	}
}

// lossBound returns, for each producer, the maximum number of acknowledged records that the faults
// in this replication could have lost (loss.bound.acked).
func (c *cluster) lossBound() []int64 {
	bound := make([]int64, len(c.topology.spec.Producers))
	now := c.engine.Now()
	for i := range c.batches {
		b := &c.batches[i]
		if b.outcome != batchAcked || c.producers[b.producer].config.Acks == acksNone {
			continue
		}
		if c.mayBeLost(now, b) {
			c.topology.attributeRecords(bound, c.topology.producers[b.producer].specIndex, int64(b.recordCount))
		}
	}
	return bound
}

// checkLossIsExplained asserts that a fault in this replication can explain why an acknowledged
// batch is missing from the final log. It is the per-batch form of the check that total losses stay
// within lossBound.
func (c *cluster) checkLossIsExplained(b *batchState) {
	if !c.mayBeLost(c.engine.Now(), b) {
		c.failInvariant("%d acknowledged records of %s, appended at %s, are gone, and no fault of the replication can have cost them",
			b.recordCount, c.partitionName(b.partition), b.firstAppendAt.Sub(sim.Time(prologueDuration)))
	}
}

// mayBeLost reports whether a fault in this replication could have caused the loss of a batch.
func (c *cluster) mayBeLost(now sim.Time, b *batchState) bool {
	if b.appendCount == 0 {
		// The batch was acknowledged without being appended: the broker mistook it for a duplicate
		// of a batch that the client had abandoned (kgo reuses the sequence number).
		return true
	}
	v, unclean := &c.metrics.partitions[b.partition], c.hadUncleanElection[b.partition]
	fate := guarantee.RecordHistory{
		UncleanElection: v.uncleanLoss.mayContain(b), ReplicaLost: v.mayBeLostWithReplica(b), AllCommittedReplicasLost: c.metrics.invariants.replicaLosses[b.partition].everExceededTolerance || unclean,
		LeaderReplaced: c.isInLossWindow(now, b), AllElectionsClean: !unclean,
	}
	return fate.CanLoseAcked(c.producers[b.producer].config.Acks)
}

// isInLossWindow reports whether a batch may have been appended within the loss window of an
// election.
func (c *cluster) isInLossWindow(now sim.Time, b *batchState) bool {
	return slices.ContainsFunc(c.metrics.partitions[b.partition].lossWindows, func(window lossWindow) bool {
		to := window.to
		if window.oldLeader >= 0 {
			to = c.acceptsWritesUntil(now, window.oldLeader)
		}
		return lossSpan{window.from, to}.mayContain(b)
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
