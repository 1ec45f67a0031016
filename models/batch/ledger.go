package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// outcomeCounts holds the number of a producer's records with each final outcome.
type outcomeCounts struct {
	recordsByOutcome                                                           [eventlog.LostSkipped + 1]int64
	ackedRecords, truncatedRecords, failedButWrittenRecords, duplicatedRecords int64
	ways                                                                       tally.RecordWays
}

// add counts n records. loss holds their way if the outcome is a loss.
func (c *outcomeCounts) add(n int32, outcome eventlog.RecordOutcome, loss way.Count) {
	c.recordsByOutcome[outcome] += int64(n)
	switch outcome {
	case eventlog.LostAcked:
		c.ways.LostAcked.Add(loss)
	case eventlog.LostExpired:
		c.ways.LostExpired.Add(loss)
	case eventlog.LostUnconfirmed:
		c.ways.LostUnconfirmed.Add(loss)
	case eventlog.LostToClientCrash:
		c.ways.LostToClientCrash.Add(loss)
	case eventlog.LostToRetention:
		c.ways.LostToRetention.Add(loss)
	case eventlog.LostSkipped:
		c.ways.LostSkipped.Add(loss)
	case eventlog.OutcomeUndetermined, eventlog.Delivered, eventlog.InFlight, eventlog.LostToFullBuffer:
	}
}

// A finalPlace is where a range of records is at the end of a run.
type finalPlace struct {
	record    recordID
	batch     batchID // noBatch if the record has entered none
	partition kafka.PartitionID
	offset    kafka.Offset // in the partition's final log, or -1
}

func (x *finalPlace) isInLog() bool { return x.offset >= 0 }

// A verdict is the final outcome of a range of records. The other fields describe a loss.
type verdict struct {
	outcome eventlog.RecordOutcome
	mishap
	group int // scenarioIndex of the group that has not read the records, or noGroup
}

func (v *verdict) isLoss() bool { return v.outcome >= eventlog.LostAcked }

func (w *world) countOutcome(c *outcomeCounts, n int32, v *verdict) {
	if !v.isLoss() {
		c.recordsByOutcome[v.outcome] += int64(n)
		return
	}
	c.add(n, v.outcome, v.countOf(n, w.topology.nameOfGroup(v.group)))
}

// settle determines the outcome of a range in its own topic, and counts it. A record with a family is counted later,
// once all of its copies are placed.
func (w *world) settle(c *outcomeCounts, x *finalPlace) {
	r := &w.cluster.records[x.record]
	v := w.verdictInTopic(x)
	w.logRecordOutcome(x.record, v.outcome, v.way)
	if w.isLastSendDestroyed(x, &v) {
		w.countTruncated(c, r.count, &v)
	}
	if v.outcome == eventlog.InFlight && w.cluster.windows != nil {
		w.cluster.windows.markPending(x.record)
	}
	switch producer := w.topology.producers[w.cluster.batches[x.batch].producer].specIndex; {
	case w.cluster.lineage.hasFamily(x.record):
		w.finalPlaces[x.record] = *x
	case w.preparedScenario.routes.hasPath(producer):
		w.settleOnRoutes(c, producer, x)
	default:
		w.countOutcome(c, r.count, &v)
	}
}

// isDestroyed reports whether a range with the given verdict in its own topic was lost with its cluster. Of a destroyed
// cluster's log, only such records count as truncated, unless they are written again. Other truncations count by batch.
func (w *world) isDestroyed(x *finalPlace, v *verdict) bool {
	return v.outcome == eventlog.LostAcked &&
		(x.isInLog() || (w.cluster.isLostWithCluster(x.batch) && !w.cluster.isMirrored(x, v.way)))
}

func (w *world) isLastSendDestroyed(x *finalPlace, v *verdict) bool {
	return w.isDestroyed(x, v) && !w.cluster.lineage.isSentAgain(x.record)
}

// isRemovedEarly reports whether a batch was sent and appended, but left its log before retention deleted it. It is
// valid after determineOutcomesInLog.
func (b *batchState) isRemovedEarly() bool {
	return b.outcome == batchAcked && b.appendCount > 0 && b.occurrencesInFinalLog == 0 && !b.deletedByRetention
}

// isTruncated reports whether a batch that a broker acknowledged was truncated or wiped while its cluster existed.
func (c *cluster) isTruncated(id batchID) bool {
	b := &c.batches[id]
	return b.isRemovedEarly() && c.producers[b.producer].config.Acks != scenario.AcksNone && !c.isLostWithCluster(id)
}

func (c *cluster) truncationOf(id batchID) verdict {
	return verdict{eventlog.LostAcked, c.removalOf(id), noGroup}
}

func (w *world) countTruncated(c *outcomeCounts, n int32, v *verdict) {
	c.truncatedRecords += int64(n)
	c.ways.Truncated.Add(v.countOf(n, w.topology.nameOfGroup(v.group)))
}

// verdictInTopic returns the outcome of a range for all groups that read its topic.
func (w *world) verdictInTopic(x *finalPlace) verdict {
	readers := w.topology.topics[w.topology.partitions[x.partition].topicIndex].subscriberGroupMask
	return w.verdictOf(x, readers, readers&^w.cluster.records[x.record].processedByGroupMask)
}

// verdictOf returns the outcome of a range for a bit mask of the groups that must read it, of which the missing ones
// have not.
func (w *world) verdictOf(x *finalPlace, readers, missing uint32) verdict {
	b := &w.cluster.batches[x.batch]
	switch {
	case readers != 0 && missing == 0, readers == 0 && !x.isInLog() && b.deletedByRetention:
		return verdict{outcome: eventlog.Delivered}
	case b.aborted && b.txnTimedOut: // The application got an error.
		return verdict{eventlog.LostExpired, b.notedLoss(), noGroup}
	case b.aborted:
		return verdict{eventlog.LostToClientCrash, b.notedLoss(), noGroup}
	case !x.isInLog():
		return w.verdictOutsideLog(x, missing)
	case readers == 0:
		return w.verdictUnlessDestroyed(x, 0, verdict{outcome: eventlog.Delivered})
	case w.isSkippedByAllGroups(x.partition, x.offset, missing):
		skip, group := w.skipOf(x.record, x.partition, x.offset, missing)
		return verdict{eventlog.LostSkipped, skip, w.topology.groups[group].scenarioIndex}
	}
	return w.verdictUnlessDestroyed(x, missing, verdict{outcome: eventlog.InFlight})
}

// verdictOutsideLog returns the outcome of undelivered records that are not in the final log.
func (w *world) verdictOutsideLog(x *finalPlace, missing uint32) verdict {
	switch b := &w.cluster.batches[x.batch]; {
	case b.deletedByRetention:
		group, _ := w.cluster.firstGroupIn(missing, x.partition)
		return verdict{eventlog.LostToRetention, b.notedLoss(), w.topology.groups[group].scenarioIndex}
	case b.outcome == batchPending, b.isInSocket:
		return verdict{outcome: eventlog.InFlight}
	case b.outcome == batchFailed:
		return verdict{eventlog.LostExpired, b.notedLoss(), noGroup}
	case b.outcome == batchProducerCrashed:
		return verdict{eventlog.LostToClientCrash, b.notedLoss(), noGroup}
	case w.cluster.producers[b.producer].config.Acks != scenario.AcksNone:
		return w.verdictUnlessDestroyed(x, missing, w.cluster.truncationOf(x.batch))
	}
	return w.verdictUnlessDestroyed(x, missing, verdict{
		eventlog.LostUnconfirmed, w.cluster.removalOf(x.batch), noGroup,
	})
}

// finalLog returns the authoritative log of a partition at the end of a run, which is normally the
// registered leader's.
//
// If there is no leader or its process is not serving, finalLog returns the longest of the logs
// that end in the newest leader epoch. That log contains all committed records, whichever replica
// leads next (the election order of the Raft paper, section 5.4.1). A longer log that ends in an
// older epoch belongs to a former leader that kept appending after its successor was elected.
func (w *world) finalLog(p kafka.PartitionID) *replicaLog {
	base := w.topology.partitions[p].firstReplica
	if s := &w.cluster.controlPlane.committedPartitionStates[p]; s.Leader != kafka.NoReplica {
		lead := &w.cluster.replicas[base+int(s.Leader)]
		if w.net.processes[lead.broker].up && w.net.isServing(lead.broker) {
			return &lead.log
		}
	}
	best := &w.cluster.replicas[base].log
	for i := range w.cluster.replicaAssignments[p] {
		if log := &w.cluster.replicas[base+i].log; log.isMoreRecentThan(best) {
			best = log
		}
	}
	return best
}

// determineRecordOutcomes determines the final outcome of every record and returns the counts by producer.
func (w *world) determineRecordOutcomes() []outcomeCounts {
	counts := make([]outcomeCounts, len(w.topology.spec.Producers))
	copy(counts, w.cluster.merging.settledOutcomes)
	w.finalPlaces = slices.Repeat([]finalPlace{{batch: noBatch}}, len(w.cluster.lineage.links))
	for i := range w.cluster.producers {
		p := &w.cluster.producers[i]
		for local, id := range p.batchIDs {
			if id != noBatch {
				// Called for its side effect: it refreshes the batch's record count from the producer.
				w.clients.globalBatchID(producerID(i), producer.BatchID(local))
			}
		}
		waiting := int64(p.stateMachine.WaitingRecordCount()+len(p.txnProgress.heldRecords)) + p.load.waitingAtEnd
		counts[w.topology.producers[i].specIndex].recordsByOutcome[eventlog.InFlight] += waiting
	}
	for p := range w.topology.partitions {
		if !w.topology.topics[w.topology.partitions[p].topicIndex].internal {
			w.determineOutcomesInLog(counts, kafka.PartitionID(p))
		}
	}
	for _, id := range w.net.unreadAcksZeroBatches() {
		w.cluster.batches[id].isInSocket = true
	}
	for id := range w.cluster.batches {
		b := &w.cluster.batches[id]
		if b.producer >= 0 {
			w.determineBatchOutcomes(&counts[w.topology.producers[b.producer].specIndex], batchID(id))
		}
	}
	for i := range w.cluster.metrics.producers {
		o := &w.cluster.metrics.producers[i]
		counts[i].recordsByOutcome[eventlog.LostExpired] += o.tooLarge
		counts[i].recordsByOutcome[eventlog.LostToClientCrash] += o.lostInCrash
		counts[i].ways.LostToFullBuffer = o.droppedWays.LostToFullBuffer
		counts[i].ways.LostExpired.Merge(o.droppedWays.LostExpired)
		counts[i].ways.LostToClientCrash.Merge(o.droppedWays.LostToClientCrash)
		for _, path := range w.cluster.pathsOf(i) {
			path.Steps[0].Lost += float64(o.tooLarge + o.lostInCrash + o.droppedByBuffer)
		}
	}
	w.settleOutboxes(counts)
	w.settleFamilies(counts)
	return counts
}

// determineOutcomesInLog marks the batches that are in a partition's final log and determines the outcomes of
// their records.
func (w *world) determineOutcomesInLog(counts []outcomeCounts, p kafka.PartitionID) {
	log := w.finalLog(p)
	// Visiting each record is slow, and needless if all were delivered and their outcomes are only counted.
	topic := w.topology.partitions[p].topicIndex
	hasSubscribers := w.topology.topics[topic].subscriberGroupMask != 0
	isFollowed := w.topology.topics[topic].tracksRecords && w.preparedScenario.routes.byProducer != nil
	v := &w.cluster.metrics.partitions[p]
	isIntact := w.cluster.destroyedAt(p) == sim.Never
	isDelivered := ((!hasSubscribers && isIntact) ||
		(hasSubscribers && v.undeliveredRecords == 0 && !v.hasMovedBatches)) && w.trafficRecorder == nil && !isFollowed
	for _, e := range log.entries {
		b := &w.cluster.batches[e.batch]
		if b.outcome == batchFromGroupCoordinator {
			continue
		}
		c := &counts[w.topology.producers[b.producer].specIndex]
		if b.occurrencesInFinalLog < 255 {
			b.occurrencesInFinalLog++
		}
		if b.occurrencesInFinalLog > 1 {
			w.countResentBatch(c, topic, b)
			continue
		}
		if isDelivered && !b.aborted {
			c.recordsByOutcome[eventlog.Delivered] += int64(b.recordCount)
		} else {
			w.determineOutcomesInEntry(c, p, &e)
		}
		if b.outcome == batchFailed && !b.aborted {
			c.failedButWrittenRecords += int64(b.recordCount)
		}
	}
}

// determineOutcomesInEntry determines the outcomes of the records of one batch in a partition's final log.
func (w *world) determineOutcomesInEntry(c *outcomeCounts, p kafka.PartitionID, e *logEntry) {
	b := &w.cluster.batches[e.batch]
	mask := w.topology.topics[w.topology.partitions[p].topicIndex].subscriberGroupMask
	offset := e.baseOffset
	for r := b.firstRecord; r >= 0; r = w.cluster.records[r].nextInBatch {
		missing := mask &^ w.cluster.records[r].processedByGroupMask
		if n := w.cluster.records[r].count; missing != 0 && n > 1 {
			w.cluster.splitRange(r, int32(w.nextPositionBoundary(p, offset, offset+kafka.Offset(n))-offset))
		}
		w.settle(c, &finalPlace{r, e.batch, p, offset})
		offset += kafka.Offset(w.cluster.records[r].count)
	}
}

// nextPositionBoundary returns the first offset of a partition after from at which a group's position is, or at which
// one of its skips begins or ends. It returns limit if there is none before that.
func (w *world) nextPositionBoundary(p kafka.PartitionID, from, limit kafka.Offset) kafka.Offset {
	consider := func(offset kafka.Offset) {
		if offset > from {
			limit = min(limit, offset)
		}
	}
	at := &w.topology.partitions[p]
	for _, s := range w.topology.topics[at.topicIndex].subscribers {
		k := s.firstPartitionIndexInGroup + int32(at.numberInTopic)
		consider(w.nextOffsetToProcess(s.groupIndex, k))
		for _, skip := range w.cluster.consumers.groups[s.groupIndex].positionHistories[k].skips {
			consider(skip.from)
			consider(skip.to)
		}
	}
	return limit
}

// isSkippedByAllGroups reports whether every group that has not processed the record at offset has
// permanently moved past it.
func (w *world) isSkippedByAllGroups(p kafka.PartitionID, offset kafka.Offset, missing uint32) bool {
	at := &w.topology.partitions[p]
	for _, r := range w.topology.topics[at.topicIndex].subscribers {
		bit := uint32(1) << w.topology.groups[r.groupIndex].processedByBitIndex
		if missing&bit != 0 &&
			w.nextOffsetToProcess(r.groupIndex, r.firstPartitionIndexInGroup+int32(at.numberInTopic)) <= offset {
			return false
		}
	}
	return true
}

// nextOffsetToProcess returns the offset that a group would process next in a partition: the owner's
// position, or else the committed offset.
func (w *world) nextOffsetToProcess(g int, groupPartition int32) kafka.Offset {
	gs := &w.cluster.consumers.groups[g]
	if gs.sharePartitions != nil {
		return gs.processedOffsets[groupPartition]
	}
	if i := gs.ownerByPartition[groupPartition]; i >= 0 && !w.cluster.consumers.members[i].isExactlyOnce() {
		m := &w.cluster.consumers.members[i]
		if at := m.ownedIndexByPartition[groupPartition]; at >= 0 {
			if done := m.ownedPartitions[at].processedOffset; done >= 0 {
				return done
			}
		}
	}
	return max(gs.lastCommittedOffset(groupPartition), 0)
}

// determineBatchOutcomes counts a batch's acknowledged records and, if the batch is not in the final log,
// determines the outcomes of its records.
func (w *world) determineBatchOutcomes(c *outcomeCounts, id batchID) {
	b := &w.cluster.batches[id]
	if b.outcome == batchAcked {
		c.ackedRecords += int64(b.recordCount)
	}
	if b.occurrencesInFinalLog > 0 {
		return
	}

	if b.isRemovedEarly() {
		removal := w.cluster.truncationOf(id)
		if removal.way == way.DiskLoss {
			w.cluster.metrics.partitions[b.partition].history.isWiped = true
		}
		if w.cluster.isTruncated(id) {
			w.countTruncated(c, b.recordCount, &removal)
		}
		if w.cluster.producers[b.producer].config.Acks != scenario.AcksNone {
			w.cluster.checkLossIsExplained(b)
		}
	}
	for r := b.firstRecord; r >= 0; r = w.cluster.records[r].nextInBatch {
		w.settle(c, &finalPlace{r, id, b.partition, -1})
	}
}
