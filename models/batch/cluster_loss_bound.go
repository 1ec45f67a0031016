package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// A lossWindow is a span of time in which a leader may have acknowledged with
// acks=1 what its successor does not have.
type lossWindow struct {
	from, to sim.Time
	leader   replicaID         // replica that still takes records, or will; -1: to is final
	next     kafka.LeaderEpoch // its successor's; when it hears of that, it takes no more
}

// A freeze is a span in which the lag rule does not say who may win an election: while a
// partition's registered ISR is below min ISR, so that its high watermark stands
// (KAFKA-15583: nothing is committed any more), or while no controller is active; and then
// until the rule has had the time to find the members that came back.
type freeze struct {
	from   sim.Time // when it began; Never: it did not
	filled sim.Time // since when it is over; Never: it is not
}

func neverFrozen() freeze { return freeze{sim.Never, sim.Never} }

// note takes over whether it is so now. What begins within slack of the last one's end
// belongs to the same freeze.
func (f *freeze) note(now sim.Time, under bool, slack time.Duration) {
	standing := f.from != sim.Never && f.filled == sim.Never
	switch {
	case under && !standing:
		if !f.matters(now, slack) {
			f.from = now
		}
		f.filled = sim.Never
	case !under && standing:
		f.filled = now
	}
}

// matters says whether an election now may be won by a replica that has no more
// than what was committed when the freeze began.
func (f *freeze) matters(now sim.Time, slack time.Duration) bool {
	return f.from != sim.Never && (f.filled == sim.Never || now.Sub(f.filled) <= slack)
}

// since is when the freeze began that matters now; Never: none does.
func (f *freeze) since(now sim.Time, slack time.Duration) sim.Time {
	if f.matters(now, slack) {
		return f.from
	}
	return sim.Never
}

// A lossSpan is when records were appended that something other than a clean
// election may have cost.
type lossSpan struct{ from, to sim.Time }

// nothingLost is a span that holds no instant.
func nothingLost() lossSpan { return lossSpan{from: sim.Never, to: -1} }

// holds says whether a batch may have been appended within: one that was sent again,
// because its first copy had been cut off or its answer was lost, any time from the
// first append to the last.
func (s lossSpan) holds(b *batchState) bool { return s.from <= b.again && b.at <= s.to }

// cover widens the span.
func (s *lossSpan) cover(from, to sim.Time) { s.from, s.to = min(s.from, from), max(s.to, to) }

// lossSlack is how long before an election its winner was caught up at the latest.
func (c *cluster) lossSlack() time.Duration { return guarantee.Behind(&c.plan.cluster.Config) }

// openLossWindow begins a window at an election, lossSlack before it. Below min ISR
// the lag rule says nothing of who may win:
//
//   - the ELR keeps who left the ISR, however long ago, for all that is committed
//     (KIP-966; PartitionChangeBuilder.isValidNewLeader),
//   - a follower joins the ISR as soon as it has what lies below the high watermark
//     and not the whole log (Partition.isFollowerInSync), again and again, though the
//     next check strikes it out again (KAFKA-19996).
//
// Both have what was committed when the ISR fell below min ISR, and so by the lag
// rule of then all that was appended lossSlack earlier: the window begins there. A
// member that is back, and has been for lossSlack, is under the lag rule again.
//
// Nor does the lag rule say anything while the leader waits for the controllers'
// answer to another ISR: the member that it wants to strike out may win until that is
// committed, and nobody looks for others (Partition.maybeShrinkIsr passes over a
// partition with a change in flight). The window then begins lossSlack before the
// leader asked. Nor while no controller is active, and for lossSlack after that: then it
// begins lossSlack before the controller was lost.
//
// The window ends when the old leader stops, or hears that it is one no more. Until
// then it may also begin to take records, where two elections follow each other and it
// has not even heard of its own.
func (c *cluster) openLossWindow(now sim.Time, p kafka.PartitionID, before, after *kafka.PartitionState) {
	if before.Leader == kafka.NoReplica || before.Leader == after.Leader {
		return
	}
	v := &c.observed.partitions[p]
	slack := c.lossSlack()
	from := min(now, v.freeze.since(now, slack), c.uncontrolled.since(now, slack), v.asked)
	v.asked = sim.Never
	old := replicaID(c.plan.partitions[p].replica + int(before.Leader))
	window := lossWindow{from: from - sim.Time(slack), to: now, leader: old, next: after.LeaderEpoch}
	if !c.net.processes[c.replicas[old].broker].up {
		window.leader = -1
	}
	v.windows = append(v.windows, window)
}

// noteProposed remembers since when a partition's registered leader has been asking
// for another ISR.
func (c *cluster) noteProposed(now sim.Time, rep *replica) {
	if v := &c.observed.partitions[rep.partition]; c.control.image[rep.partition].Leader == rep.index {
		v.asked = min(v.asked, now)
		v.broken = min(v.broken, now)
	}
}

// noteUnclean notes an unclean election: its winner may lack whatever was appended
// since replicas first fell out of step. Until then all were in an ISR of all, so
// that by the lag rule each had what was appended lossSlack earlier; what a machine
// or a disk took of them is in the span of lost copies.
func (c *cluster) noteUnclean(now sim.Time, p kafka.PartitionID) {
	v := &c.observed.partitions[p]
	c.everUnclean[p] = true
	v.unclean.cover(min(v.broken, c.uncontrolled.since(now, c.lossSlack()), now)-sim.Time(c.lossSlack()), now)
}

// noteCopySpan notes that a copy lost records which were first appended from an
// instant on. Nothing that came after the loss can be gone for it: the copy is known
// not to have that, and wins no election but one with a window of its own.
func (c *cluster) noteCopySpan(p kafka.PartitionID, from, now sim.Time) {
	v := &c.observed.partitions[p]
	v.copies = append(v.copies, lossSpan{from, now})
}

// lostWithCopy says whether a batch may have been appended in a span of a lost copy.
func (v *partitionWatch) lostWithCopy(b *batchState) bool {
	return slices.ContainsFunc(v.copies, func(s lossSpan) bool { return s.holds(b) })
}

// noteInSync notes that the registered leader asks for nothing and has found all
// members of the ISR in sync.
func (c *cluster) noteInSync(rep *replica) {
	if c.control.image[rep.partition].Leader == rep.index {
		c.observed.partitions[rep.partition].asked = sim.Never
	}
}

// closeLossWindows ends the windows of a former leader whose broker has heard of an
// epoch: those of its successors up to that one.
func (c *cluster) closeLossWindows(now sim.Time, r replicaID, heard kafka.LeaderEpoch) {
	v := &c.observed.partitions[c.replicas[r].partition]
	for i := range v.windows {
		if window := &v.windows[i]; window.leader == r && window.next <= heard {
			window.to, window.leader = now, -1
		}
	}
}

// lossBound is the most acknowledged records of each producer that the faults of
// this replication can have cost (loss.bound.acked).
func (c *cluster) lossBound() []int64 {
	bound := make([]int64, len(c.plan.spec.Producers))
	now := c.engine.Now()
	for i := range c.batches {
		b := &c.batches[i]
		if b.fate != fateAcked || c.producer[b.producer].config.Acks == acksNone {
			continue
		}
		if c.mayBeLost(now, b) {
			c.plan.charge(bound, c.plan.producers[b.producer].producer, int64(b.count))
		}
	}
	return bound
}

// checkGone asserts of an acknowledged batch that is not in the final log what
// boundSheet does of the sums: that a fault of the replication can have cost it.
func (c *cluster) checkGone(b *batchState) {
	if !c.mayBeLost(c.engine.Now(), b) {
		c.violate("%d acknowledged records of %s, appended at %s, are gone, and no fault of the replication can have cost them",
			b.count, c.partitionName(b.partition), b.at.Sub(sim.Time(prologue)))
	}
}

// mayBeLost says whether a fault of this replication can have cost a batch.
func (c *cluster) mayBeLost(now sim.Time, b *batchState) bool {
	if b.appended == 0 {
		// Never appended, and yet acknowledged: taken for a duplicate of a batch
		// that the client had given up (kgo uses its sequence again).
		return true
	}
	v, unclean := &c.observed.partitions[b.partition], c.everUnclean[b.partition]
	fate := guarantee.Fate{
		Unclean: v.unclean.holds(b), Replica: v.lostWithCopy(b), Replicas: c.observed.checks.copies[b.partition].ever || unclean,
		Replaced: c.replacedWith(now, b), Trusted: !unclean,
	}
	return fate.Loses(c.producer[b.producer].config.Acks)
}

// replacedWith says whether a batch may have been appended within a window of an election.
func (c *cluster) replacedWith(now sim.Time, b *batchState) bool {
	return slices.ContainsFunc(c.observed.partitions[b.partition].windows, func(window lossWindow) bool {
		to := window.to
		if window.leader >= 0 {
			to = c.stillTakes(now, window.leader)
		}
		return lossSpan{window.from, to}.holds(b)
	})
}

// stillTakes is until when a leader that has not heard of its successor has taken
// records: until now, or until it was frozen.
func (c *cluster) stillTakes(now sim.Time, r replicaID) sim.Time {
	if p := &c.net.processes[c.replicas[r].broker]; p.paused {
		return p.pausedAt
	}
	return now
}
