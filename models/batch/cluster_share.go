package batch

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/models/kafka/share"
	"github.com/kafkasim/kafkasim/sim"
)

// A sharePartition is a share group's state for one partition, and the leader that serves it.
type sharePartition struct {
	share.Partition
	group          int
	index          groupPartitionID
	statePartition kafka.PartitionID // partition of __share_group_state
	leader         replicaID
	leaderEpoch    kafka.LeaderEpoch
	isLoaded       bool     // the leader has read the stored state
	hasStarted     bool     // share.auto.offset.reset has been applied
	lockTimerAt    sim.Time // time of the pending evShareLockExpiry, or Never
	completions    []completion

	lastFailedWriteAt sim.Time // when acknowledgements last could not be stored, or 0
}

// A completion is the first processing of a range of records. Members report theirs at the end of each poll,
// so the order within a partition is known only when the polls that overlap have ended too.
type completion struct {
	at           sim.Time
	number       int64 // see recordRange
	count        int32
	producerPair int32 // index into groupState.lastNumberByProducerPartition
}

// newSharePartitions returns nil for a consumer group.
func (p *topology) newSharePartitions(group int) []sharePartition {
	if !p.spec.Groups[group].IsShareGroup() {
		return nil
	}
	all := make([]sharePartition, len(p.groups[group].partitions))
	for k := range all {
		all[k] = sharePartition{
			Partition: share.NewPartition(&p.spec.Groups[group].Config.Share), group: group, index: groupPartitionID(k),
			statePartition: p.groups[group].partitions[k].shareStatePartition, leaderEpoch: replication.NoEpoch,
		}
	}
	return all
}

// updateShareOffsets expresses a share partition's progress as the offsets from which lag is computed.
func (g *groupState) updateShareOffsets(k groupPartitionID) {
	g.processedOffsets[k], _ = g.sharePartitions[k].Progress()
	g.committedOffsets[k] = kafka.Offset(g.sharePartitions[k].FinishedCount())
}

// processedOutOfTurn returns the number of records beyond a partition's processed offset that do
// not count as lag.
func (g *groupState) processedOutOfTurn(k int) (count int64) {
	if g.sharePartitions != nil {
		_, count = g.sharePartitions[k].Progress()
	}
	return count
}

// oldestSharePoll returns the start of the oldest poll that a member of a share group is processing,
// or Never.
func (c *cluster) oldestSharePoll(group int) sim.Time {
	oldest := sim.Never
	gp := &c.topology.groups[group]
	for i := gp.firstMember; i < gp.firstMember+gp.maxMembers && c.consumers.members[i].share != nil; i++ {
		if m := &c.consumers.members[i]; m.isProcessing {
			oldest = min(oldest, m.processingStart)
		}
	}
	return oldest
}

// hasUnfinishedShareRecords reports whether a share group may still process a record again.
func (c *cluster) hasUnfinishedShareRecords() bool {
	for group := range c.consumers.groups {
		g := &c.consumers.groups[group]
		for k := range g.sharePartitions {
			if g.sharePartitions[k].StartOffset() < g.processedOffsets[k] {
				return true
			}
		}
		if c.oldestSharePoll(group) != sim.Never {
			return true
		}
	}
	return false
}

// checkShareOrder counts the records that share groups processed out of order. Unless the run has
// ended, it leaves out the completions that a poll in progress may precede.
func (c *cluster) checkShareOrder(hasRunEnded bool) {
	for group := range c.consumers.groups {
		until := c.oldestSharePoll(group)
		partitions := c.consumers.groups[group].sharePartitions
		for k := range partitions {
			x := &partitions[k]
			n := 0
			if !hasRunEnded && (len(x.completions) == 0 || x.completions[0].at >= until) {
				continue
			}
			slices.SortFunc(x.completions, func(a, b completion) int {
				return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.number, b.number))
			})
			for ; n < len(x.completions) && (hasRunEnded || x.completions[n].at < until); n++ {
				c.checkRecordOrder(group, x.index, x.completions[n])
			}
			x.completions = slices.Delete(x.completions, 0, n)
		}
	}
}
