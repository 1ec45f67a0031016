package batch

import (
	"cmp"
	"time"

	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
)

// ticksPerArchive is the number of sampling ticks after which the waits of backlogs are archived. A
// record that was too young at one such tick is still within historyRetention at the next.
const ticksPerArchive = int64(historyRetention / 2 / metricSampleInterval)

// hasOldBacklog reports whether a group has yet to finish a record of a partition that was appended more
// than half of historyRetention ago.
func (c *cluster) hasOldBacklog(now sim.Time, group int, k groupPartitionID, leader *replica) bool {
	g := &c.consumers.groups[group]
	offset := c.processedOffset(g, k)
	if c.consumers.members[c.topology.groups[group].firstMember].isExactlyOnce() {
		offset = min(offset, g.committedOffsets[k])
	}
	offset = max(offset, leader.log.startOffset)
	if offset >= leader.log.endOffset {
		return false
	}
	e := leader.log.entryAt(leader.log.positionOf(offset, leader.lastLookupPosition))
	return now.Sub(c.batches[e.batch].firstAppendAt) > historyRetention/2
}

// archiveWaits adds the recent waits of a partition to its clock, before the histories drop them.
func (c *cluster) archiveWaits(now sim.Time, group int, k groupPartitionID) {
	p := &c.consumers.groups[group].waits.partitions[k]
	parts := &c.consumers.partsBuffer
	if p.backlog == nil {
		p.backlog = new(wait.Clock)
	}
	for piece, status := range p.statuses.during(period{max(0, p.archivedTo, now.Add(-historyRetention)), now}) {
		*parts = (*parts)[:0]
		c.addStatusWaits(parts, status, piece)
		p.backlog.Charge(piece.from.Sub(0), piece.to.Sub(0), *parts)
	}
	p.archivedTo = now
}

// chargeAbsence charges the time between the stop of a group and the hand-over to its standby group, whose partitions
// have not been scanned so far.
func (w *groupWaits) chargeAbsence(during period) {
	shares := wait.Parts{{State: wait.MembersDown.On(wait.Consumer), Seconds: 1}}
	for k := range groupPartitionID(len(w.partitions)) {
		p := &w.partitions[k]
		p.backlog = new(wait.Clock)
		p.archivedTo = during.to
		p.backlog.Charge(during.from.Sub(0), during.to.Sub(0), shares)
		w.setStatus(during.to, k, partitionStatus{blocker: wait.MembersDown})
	}
}

// A readPosition is a partition of a group. reader is the member of a share group that has received the
// record in question, or nil.
type readPosition struct {
	group     int
	partition groupPartitionID
	reader    *memberState
}

// addQueueWaits adds what a readable record of a partition waited for during a period.
func (c *cluster) addQueueWaits(parts *wait.Parts, at readPosition, during period) {
	g := &c.consumers.groups[at.group]
	p := &g.waits.partitions[at.partition]
	if horizon := c.engine.Now().Add(-historyRetention); during.from < horizon {
		old := period{during.from, max(during.from, min(during.to, max(horizon, p.archivedTo)))}
		c.addArchivedWaits(parts, at, old)
		during.from = old.to
	}
	for piece, status := range p.statuses.during(during) {
		if at.reader != nil {
			status.member = c.memberOf(at.reader.node)
			status.broker = max(0, at.reader.leaderByPartition[at.partition])
		}
		c.addStatusWaits(parts, status, piece)
	}
}

// addArchivedWaits adds the waits of a period that is older than the histories. The clock does not run
// while the group's position is past all old records, so in that time the record had been processed once.
// It is now either repeated, or it failed and has been in a retry topic. This is inferred, not measured: all time
// that the clock lacks counts as retry backoff if the group has retry topics, and otherwise as reprocessing.
func (c *cluster) addArchivedWaits(parts *wait.Parts, at readPosition, during period) {
	g := &c.consumers.groups[at.group]
	gp := &c.topology.groups[at.group]
	end := parts.Total() + during.seconds()
	if clock := g.waits.partitions[at.partition].backlog; clock != nil {
		clock.AddBetween(parts, during.from.Sub(0), during.to.Sub(0))
	}
	event := g.repeatEvent()
	if len(gp.partitions) > gp.nonRetryPartitionCount {
		event = wait.FailedRecord
	}
	if seconds := end - parts.Total(); seconds > time.Microsecond.Seconds() { // Less is a rounding error.
		parts.Add(event.On(wait.Consumer), seconds)
	}
}

// addStatusWaits adds the waits of a recent period in which a partition had one status.
func (c *cluster) addStatusWaits(parts *wait.Parts, status partitionStatus, during period) {
	if status.blocker != "" {
		side := wait.Consumer
		if status.blocker == wait.OversizedRecord || status.blocker == wait.FailedForwarding {
			side = wait.Forwarder
		}
		parts.Add(status.blocker.On(side), during.seconds())
		return
	}
	m := &c.consumers.members[status.member]
	path := c.net.fetchPathOf(m.node, status.broker)
	if path.summedPeriod != during || path.summedStatus != status {
		c.divideWork(c.engine.Now(), m)
		path.summedPeriod = during
		path.summedStatus = status
		path.summedParts = path.summedParts[:0]
		for piece, a := range m.waits.activities.during(during) {
			if status.isRetrying && a.kind == polling {
				a.kind = backingOff
			}
			c.addActivityWaits(&path.summedParts, m, path, a, piece)
		}
	}
	parts.AddAll(path.summedParts, 1)
}

// addActivityWaits adds the waits of a period in which a consumer had one activity.
func (c *cluster) addActivityWaits(parts *wait.Parts, m *memberState, path *fetchPath, a activity, during period) {
	switch a.kind {
	case polling:
		for piece, stage := range path.stages.during(during) {
			parts.Add(cmp.Or(stage, stageFetchMinBytes).event().On(wait.Consumer), piece.seconds())
		}
	case processing:
		if a.mix != nil {
			a.mix.addTo(parts, during.seconds())
		} else {
			parts.Add(wait.ProcessingRecords.On(wait.Consumer), during.seconds())
		}
	case committing:
		parts.Add(wait.SyncCommit.On(wait.Consumer), during.seconds())
	case backingOff:
		parts.Add(wait.FailedRecord.On(wait.Consumer), during.seconds())
	case blockedByProducer:
		c.addBlockedWaits(parts, m.forwardingProducer, during)
	}
}

// addRecordWaits adds the waits of a record from its creation until the given time, at which it has not
// been processed yet or its processing ends.
func (c *cluster) addRecordWaits(parts *wait.Parts, at readPosition, r *polledRecord, until sim.Time) {
	from := min(until, max(c.batches[r.batch].committedAt(), r.createdAt))
	rewoundAt := min(from, c.rewindTimeOf(r))
	if rewoundAt > r.createdAt {
		times, _ := c.recordSpans(r.batch, r.createdAt, rewoundAt).timeByStage()
		parts.Add(wait.RelayDown.On(wait.Producer), times[stageRelayDown].Seconds())
		parts.Add(wait.RelayRepeat.On(wait.Producer), (rewoundAt.Sub(r.createdAt) - times[stageRelayDown]).Seconds())
	}
	c.addWriteWaits(parts, r.batch, max(r.createdAt, rewoundAt), from, wait.Producer)
	if c.topology.spec.Groups[at.group].Config.ReadCommitted {
		held := period{from, max(from, min(until, c.transactions.stableAt(c.batches[r.batch].partition, r.offset)))}
		others := &c.consumers.partsBuffer
		*others = (*others)[:0]
		c.addQueueWaits(others, at, held)
		addInsteadOf(parts, wait.OpenTransaction.On(wait.Producer), *others)
		from = held.to
	}
	c.addQueueWaits(parts, at, period{from, until})
}

// rewindTimeOf returns when a relay returned to its checkpoint, if the record repeats an acknowledged one for that
// reason, and otherwise 0. The oldest record of a lag has no ID, so the record is found by its time of creation.
func (c *cluster) rewindTimeOf(r *polledRecord) sim.Time {
	b := &c.batches[r.batch]
	if len(c.outboxEntries) == 0 || len(c.lineage.causes) == 0 || r.createdAt >= b.times.createdAt {
		return 0
	}
	id := b.firstRecord
	for id >= 0 && c.records[id].first != r.createdAt {
		id = c.records[id].nextInBatch
	}
	for ; id >= 0 && c.lineage.linkOf(id).source != noRecord; id = c.lineage.linkOf(id).source {
		if cause := c.lineage.causes[id]; cause.way == way.RelayedAgain && c.outboxEntries[id].wasAcked {
			return cause.at
		}
	}
	return 0
}

// addInsteadOf charges the time of other parts to a state, except for those whose events precede it.
func addInsteadOf(parts *wait.Parts, state wait.State, others wait.Parts) {
	for _, other := range others {
		if !other.Event.Precedes(state.Event) {
			other.State = state
		}
		parts.Add(other.State, other.Seconds)
	}
}

// addDeliveryWaits adds the waits of a record that counts as delivered at the given time.
func (c *cluster) addDeliveryWaits(parts *wait.Parts, m *memberState, r *polledRecord, at sim.Time) {
	position := readPosition{group: m.groupIndex, partition: r.groupPartitionIndex}
	processedAt := at
	if m.share != nil {
		position.reader = m
	}
	if m.isExactlyOnce() {
		processedAt = sim.Time(r.finishDelay)
		parts.Add(wait.OpenTransaction.On(wait.Forwarder), at.Sub(processedAt).Seconds())
	}
	if retry := c.consumers.deliveredRetry; retry.dueAt > 0 {
		position.partition = retry.partition
		c.addQueueWaits(parts, position, period{retry.dueAt, at})
		parts.Add(wait.FailedRecord.On(wait.Consumer), retry.dueAt.Sub(retry.firstFailureAt).Seconds())
		position.partition = r.groupPartitionIndex
		processedAt = retry.firstFailureAt
	}
	c.addRecordWaits(parts, position, r, processedAt)
}

// A deliveredRetry describes the copy in a retry topic through which a record is being delivered.
type deliveredRetry struct {
	partition             groupPartitionID
	firstFailureAt, dueAt sim.Time
}
