package batch

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A relay is the outbox of one producer instance, and the loop that passes its records to the
// client library. A record stays in the outbox until it is acknowledged and a checkpoint or a
// commit has stored that. The relay sends it again after a failure or a crash. If the first send
// may be in a log, the second is a copy in the record's lineage.
type relay struct {
	queue   []recordID // records that are ready to be sent, oldest first
	failed  []recordID // records that join the front of the queue at retryAt
	retryAt sim.Time
	wakeAt  sim.Time // of the pending evRelayRecords, or Never
	latest  recordID // the record that was last passed to the client

	unconfirmed  []batchID // acknowledged since the last checkpoint or commit
	checkpoints  workload.CheckpointTimer
	checkpointAt time.Duration   // the latest checkpoint that unconfirmed reflects
	openRequests map[batchID]int // for each pending batch, the number of its requests without a response
	// one for each batch in failed, which still counts in its partition's produce.stall
	stalls []kafka.PartitionID

	ackedAgain int64   // records that were acknowledged in more than one send
	downtime   spanLog // for the accounting of waits
}

// An outboxEntry holds what a relay needs to send a record.
type outboxEntry struct {
	size      unit.Bytes
	partition int32
	wasAcked  bool // an earlier send of the record was acknowledged
}

// relayRetryDelay is how long a relay waits before it sends failed records again. Relays differ, so
// this is a choice: the longest pause between a client's own retries by default
// (retry.backoff.max.ms).
const relayRetryDelay = time.Second

// newRelay returns nil for a producer without an outbox.
func newRelay(spec *scenario.Producer, instance int, seed uint64) *relay {
	if !spec.HasOutbox {
		return nil
	}
	return &relay{
		wakeAt:       sim.Never,
		checkpoints:  workload.NewCheckpointTimer(spec, instance, seed),
		openRequests: map[batchID]int{},
	}
}

// clientConfigOf returns the settings with which a producer's client runs. A relay repeats a call of send that has
// timed out, so it waits for buffer space without a limit.
func clientConfigOf(spec *scenario.Producer) scenario.ProducerConfig {
	config := spec.Config
	if spec.HasOutbox {
		config.MaxBlock = scenario.Forever
	}
	return config
}

// addToOutbox stores a new record, and passes it on at once unless others are ahead of it.
func (cl *clients) addToOutbox(now sim.Time, i producerID, r producer.Record) {
	p := &cl.cluster.producers[i]
	id := recordID(r.ID)
	cl.cluster.outboxEntries = storeAt(cl.cluster.outboxEntries, id, outboxEntry{size: r.Size, partition: r.Partition})
	if p.down || len(p.relay.queue) > 0 || p.stateMachine.WaitingRecordCount() > 0 {
		p.relay.queue = append(p.relay.queue, id)
		return
	}
	cl.relayRecord(now, i, id)
}

func (cl *clients) relayRecord(now sim.Time, i producerID, id recordID) {
	entry := cl.cluster.outboxEntries[id]
	cl.cluster.producers[i].relay.latest = id
	cl.submitRecord(now, i, producer.Record{ID: int32(id), Partition: entry.partition, Size: entry.size})
}

// canRelay reports whether the relay of an instance can pass a record to its client without blocking.
func (p *producerState) canRelay() bool {
	return !p.down && p.txnProgress.stage == txnWriting && p.stateMachine.WaitingRecordCount() == 0
}

// wakeRelay schedules the relay of an instance, if it has one, for when it can send stored records. It must be called
// after every input to the instance.
func (cl *clients) wakeRelay(now sim.Time, i producerID) {
	p := &cl.cluster.producers[i]
	if !p.relay.hasRecords() || !p.canRelay() {
		return
	}
	at := now
	if len(p.relay.queue) == 0 {
		at = max(now, p.relay.retryAt)
	}
	if at < p.relay.wakeAt {
		p.relay.wakeAt = at
		cl.engine.Schedule(at, evRelayRecords, sim.Entity(i), 0)
	}
}

// hasRecords reports whether an outbox, which may be nil, has records that are not in the client.
func (r *relay) hasRecords() bool { return r != nil && len(r.queue)+len(r.failed) > 0 }

// onRelayDue passes stored records to the client until its buffer is full.
func (cl *clients) onRelayDue(now sim.Time, i producerID) {
	c := cl.cluster
	p := &cl.cluster.producers[i]
	r := p.relay
	if now != r.wakeAt {
		return
	}
	var stalls []kafka.PartitionID
	if now >= r.retryAt && len(r.failed) > 0 {
		slices.SortFunc(r.failed, func(a, b recordID) int {
			return cmp.Compare(c.records[a].number, c.records[b].number)
		})
		r.queue = append(r.failed, r.queue...)
		r.failed = nil
		stalls = r.stalls
		r.stalls = nil
	}
	for len(r.queue) > 0 && p.canRelay() {
		id := r.queue[0]
		r.queue = r.queue[1:]
		cl.relayRecord(now, i, id)
	}
	c.endStalls(now, stalls)
	r.wakeAt = sim.Never
	cl.wakeRelay(now, i)
}

func (c *cluster) endStalls(now sim.Time, stalls []kafka.PartitionID) {
	for _, p := range stalls {
		c.removeUnackedRecords(now, p, 1, noBatch)
	}
}

// countRequests changes the number of a batch's requests that have no response. r may be nil.
func (r *relay) countRequests(id batchID, change int) {
	if r == nil {
		return
	}
	r.openRequests[id] += change
	if r.openRequests[id] <= 0 {
		delete(r.openRequests, id)
	}
}

// completeBatch ends the wait of a batch that its client has finished. A relay keeps its records if
// it needs them again.
func (c *cluster) completeBatch(now sim.Time, id batchID, outcome producer.DeliveryOutcome) {
	b := &c.batches[id]
	r := c.producers[b.producer].relay
	if r == nil || outcome == producer.OutcomeSplit {
		c.trackBatchCompleted(now, id)
		return
	}
	mayBeInLog := b.appendCount > 0 || r.openRequests[id] > 0
	delete(r.openRequests, id)
	if outcome == producer.OutcomeAcked {
		c.trackBatchCompleted(now, id)
		c.awaitCheckpoint(now, id)
		return
	}
	if len(r.failed) == 0 {
		r.retryAt = now.Add(relayRetryDelay)
	}
	if b.lossWay != way.BatchTooLarge {
		r.stalls = append(r.stalls, b.partition)
		c.addUnackedRecords(now, b.partition, 1)
	}
	c.trackBatchCompleted(now, id)
	switch {
	case b.lossWay == way.BatchTooLarge:
		c.returnAllButOversized(b)
	case mayBeInLog:
		c.returnCopies(now, id)
	default:
		c.returnRecords(b, func(recordID) bool { return true })
	}
}

// awaitCheckpoint keeps an acknowledged batch in the outbox until the next checkpoint or commit.
func (c *cluster) awaitCheckpoint(now sim.Time, id batchID) {
	p := &c.producers[c.batches[id].producer]
	for x := c.batches[id].firstRecord; x >= 0; x = c.records[x].nextInBatch {
		if c.outboxEntries[x].wasAcked {
			p.relay.ackedAgain++
		}
	}
	p.storeCheckpoint(now)
	if p.config.Transactional || p.relay.checkpointAt < timeSinceScenarioStart(now) {
		p.relay.unconfirmed = append(p.relay.unconfirmed, id)
	}
}

// storeCheckpoint removes the batches that were acknowledged before the latest checkpoint from the outbox.
func (p *producerState) storeCheckpoint(now sim.Time) {
	at := p.relay.checkpoints.Latest(timeSinceScenarioStart(now))
	if at != p.relay.checkpointAt && !p.config.Transactional {
		p.relay.checkpointAt = at
		p.relay.confirmBatches()
	}
}

// confirmBatches removes all acknowledged records from an outbox, which may be nil.
func (r *relay) confirmBatches() {
	if r != nil {
		r.unconfirmed = r.unconfirmed[:0]
	}
}

// returnRecords moves the selected records of a batch that no leader will append back to the outbox.
func (c *cluster) returnRecords(b *batchState, isSelected func(recordID) bool) {
	r := c.producers[b.producer].relay
	for link := &b.firstRecord; *link >= 0; {
		id := *link
		next := &c.records[id].nextInBatch
		if isSelected(id) {
			*link = *next
			*next = -1
			r.failed = append(r.failed, id)
			b.recordCount--
		} else {
			link = next
		}
	}
}

// returnAllButOversized gives up the records of a rejected batch that exceed max.message.bytes on their own.
func (c *cluster) returnAllButOversized(b *batchState) {
	index := c.producers[b.producer].topicIndex
	topic := c.topology.spec.Topics[index]
	spec := &c.topology.spec.Producers[c.topology.producers[b.producer].specIndex]
	topic.Config = c.topicConfig[index]
	c.returnRecords(b, func(id recordID) bool { return !topic.IsRecordTooLarge(spec, c.outboxEntries[id].size) })
}

// returnCopies puts a copy of each record of a batch into the outbox.
func (c *cluster) returnCopies(now sim.Time, batch batchID) {
	b := &c.batches[batch]
	i := b.producer
	r := c.producers[b.producer].relay
	for source := b.firstRecord; source >= 0; source = c.records[source].nextInBatch {
		c.addCopy(i, &polledRecord{record: source, batch: batch}, duplicateCause{
			mishap{way.RelayedAgain, now}, noGroup,
		})
		id := c.allocateRecords(i, c.records[source].evenTimes, c.records[source].number)
		entry := c.outboxEntries[source]
		if c.compaction != nil {
			c.compaction.keyByRecord = storeAt(c.compaction.keyByRecord, id, c.compaction.keyByRecord[source])
		}
		if c.windows != nil {
			c.assignToSession(now, i, id, entry.partition)
		}
		if c.keepsRecordSizesOf(i) {
			c.recordSizes = storeAt(c.recordSizes, id, entry.size)
		}
		entry.wasAcked = entry.wasAcked || b.outcome == batchAcked
		c.outboxEntries = storeAt(c.outboxEntries, id, entry)
		r.failed = append(r.failed, id)
	}
}

// rewindRelay makes the relay of an instance, if it has one, continue from its last checkpoint or commit.
func (c *cluster) rewindRelay(now sim.Time, i producerID) {
	p := &c.producers[i]
	if p.relay == nil {
		return
	}
	p.storeCheckpoint(now)
	for _, id := range p.relay.unconfirmed {
		c.returnCopies(now, id)
	}
	p.relay.confirmBatches()
	p.relay.retryAt = now
}

// stopRelay handles the crash of an instance, whose client has already returned its records.
func (c *cluster) stopRelay(now sim.Time, i producerID) {
	if r := c.producers[i].relay; r != nil {
		c.rewindRelay(now, i)
		c.endStalls(now, r.stalls)
		r.stalls = nil
		r.downtime.enter(now, stageRelayDown, noNode)
	}
}

// restart handles the restart of an instance. r may be nil.
func (r *relay) restart(now sim.Time) {
	if r != nil {
		r.checkpoints.Restart(timeSinceScenarioStart(now))
		r.downtime.enter(now, stageNone, noNode)
	}
}

// handOverOutboxes passes the stored records of the instances of i's producer that are down with
// their zone to the running ones.
func (cl *clients) handOverOutboxes(now sim.Time, i producerID) {
	if p := &cl.cluster.producers[i]; p.relay == nil || p.deployment == nil {
		return
	}
	info := &cl.topology.producers[i]
	for n := range cl.topology.spec.Producers[info.specIndex].Instances {
		from := i + producerID(n-info.instanceIndex)
		if p := &cl.cluster.producers[from]; p.down {
			cl.handOverOutbox(now, from, func() producerID { return cl.replacementProducer(now, from) })
		}
	}
}

// handOverOutbox moves each stored record of an instance to the instance that next returns for it.
func (cl *clients) handOverOutbox(now sim.Time, from producerID, next func() producerID) {
	r := cl.cluster.producers[from].relay
	records := append(r.failed, r.queue...) //nolint:gocritic // both slices are emptied
	r.failed = nil
	r.queue = nil
	for _, id := range records {
		i := next()
		to := cl.cluster.producers[i].relay
		to.failed = append(to.failed, id)
		to.retryAt = now
		cl.wakeRelay(now, i)
	}
}

// isAckedAgain reports whether a record is the copy of one that was already acknowledged.
func (c *cluster) isAckedAgain(b *batchState, id recordID) bool {
	return c.producers[b.producer].relay != nil && c.outboxEntries[id].wasAcked
}

// settleOutboxes adds the stored records to the counts at the end of a run, and removes what these
// have for each send of a record. A copy counts with its original. A relay reports no failure to
// its application, so it has no phantom records.
func (w *world) settleOutboxes(counts []outcomeCounts) {
	c := &w.cluster
	isCopy := func(id recordID) bool { return c.lineage.linkOf(id).source != noRecord }
	for i := range c.producers {
		p := &c.producers[i]
		own := &counts[w.topology.producers[i].specIndex]
		if p.relay == nil {
			continue
		}
		own.ackedRecords -= p.relay.ackedAgain
		own.failedButWrittenRecords = 0
		if p.stateMachine.WaitingRecordCount() > 0 && isCopy(p.relay.latest) {
			own.recordsByOutcome[eventlog.InFlight]--
		}
		for _, id := range slices.Concat(p.relay.failed, p.relay.queue) {
			w.logRecordOutcome(id, eventlog.InFlight, way.None)
			if !isCopy(id) {
				own.recordsByOutcome[eventlog.InFlight]++
			}
			if c.windows != nil {
				c.windows.markPending(id)
			}
		}
	}
}
