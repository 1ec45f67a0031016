package timeline

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim/format"
)

// addLoss adds the timeline of the first record that was lost with the given outcome. It skips the copies that
// a group forwards or retries, because the metrics count only the original record.
func (tl *builder) addLoss(outcome eventlog.RecordOutcome) bool {
	id, count := tl.firstRecord(func(r *eventlog.Record) bool {
		return r.Outcome == outcome && tl.matchesWay(r.Way) && !tl.Producers[r.Producer].IsForwarder
	})
	if count == 0 {
		return false
	}
	subject := format.Capitalize(tl.recordName(id))
	tl.addStep(tl.Records[id].At, "the application produces %s", tl.recordName(id))
	if copied := tl.Records[id].LostForwardedCopyID; copied > 0 {
		subject = "The copy of " + tl.recordName(id)
		id = copied
		tl.addStep(tl.Records[id].At, "a consumer forwards it to another topic as %s", tl.recordName(id))
	}
	unconfirmed := "was sent with <acks=0> and is not in the log"
	if outcome == eventlog.LostUnconfirmed {
		unconfirmed = tl.producerOf(id).Vocabulary().Fill(unconfirmed)
	}
	kind := map[eventlog.RecordOutcome]struct {
		fate     string
		addSteps func(id int32)
	}{
		eventlog.LostAcked:         {"was acknowledged, but later disappeared from the log", tl.addLogLossSteps},
		eventlog.LostUnconfirmed:   {unconfirmed, tl.addLogLossSteps},
		eventlog.LostToFullBuffer:  {"was dropped by its producer", tl.addDropSteps},
		eventlog.LostExpired:       {"failed in its producer and was not delivered", tl.addFailedSendSteps},
		eventlog.LostToClientCrash: {"was lost when its producer crashed", tl.addProducerCrashSteps},
		eventlog.LostToRetention:   {"was deleted by retention before a group had read it", tl.addRetentionSteps},
		eventlog.LostSkipped:       {"was skipped by a group without being processed", tl.addSkipSteps},
	}[outcome]
	tl.Title = fmt.Sprintf("%s %s: %s lost in this way.", subject, kind.fate, formatRecordCountPhrase(count))
	kind.addSteps(id)
	return true
}

// addWriteSteps adds the attempts to send a record up to the given time, and its appends.
func (tl *builder) addWriteSteps(r *eventlog.Record, until time.Duration) (attempts int) {
	attempts = tl.addSendSteps(r.Batch, until)
	isLater := func(a eventlog.LeaderAppend) bool { return a.At > until }
	tl.addAppendSteps(slices.DeleteFunc(tl.leaderAppendsOfBatch(r.Batch), isLater), r.IndexInBatch)
	return attempts
}

// addLogLossSteps follows a record that its producer counts as sent, but that is not in the log.
func (tl *builder) addLogLossSteps(id int32) {
	r := &tl.Records[id]
	p := tl.Batches[r.Batch].Partition
	appends := tl.leaderAppendsOfBatch(r.Batch)
	end, _ := tl.findBatchCompletion(r.Batch)
	tl.addSendSteps(r.Batch, end.At)
	tl.addAppendSteps(appends, r.IndexInBatch)
	tl.addAckStep(r.Batch, tl.producerOf(id))
	if len(appends) == 0 {
		text := "the leader of %s never appends it, and the producer gets no error"
		if r.Way == way.FalseDuplicate {
			text = "the leader of %s discards it as a duplicate, because an expired batch had used its sequence numbers"
		}
		tl.addStep(end.At, text, tl.Partitions[p].Name)
		tl.addClusterSteps(p, end.At, end.At+tl.clusterOf(p).Config.SessionTimeout, -1)
		return
	}
	first := &appends[0]
	changes := tl.trackBatchReplicas(r.Batch)
	successor := tl.findLeaderWithoutBatch(first, changes)
	until := first.At
	for _, c := range changes {
		if !c.wasAppended {
			until = max(until, c.at)
		}
	}
	// A replica may still have had it when the cluster was destroyed.
	if r.Way == way.NotMirrored || r.Way == way.UnreadInLostCluster {
		until = tl.EndTime
	}
	decidedAt := until
	if successor != nil {
		decidedAt = successor.At
		until = max(until, successor.At)
		if first.At > successor.At {
			tl.addStep(first.At, "broker %d has already been the leader for %s, but broker %d has stale metadata",
				tl.ServerID(successor.Broker), format.Duration(first.At-successor.At), tl.ServerID(first.Broker))
		}
	}
	tl.addClusterSteps(p, first.At, until, first.BaseOffset+int64(r.IndexInBatch))
	for _, b := range tl.Partitions[p].Replicas {
		if b == first.Broker {
			continue
		}
		tl.addFollowerStep(b, first, changes, decidedAt)
		if successor != nil && brokerHadBatch(changes, b, decidedAt) && r.Way != way.UncleanElection {
			tl.addStep(decidedAt, "broker %d has the record, but the controller elects by replica order, not by "+
				"log length", tl.ServerID(b))
		}
	}
}

// findLeaderWithoutBatch returns the first broker that became the leader in a later epoch than that of an
// append, although it did not have the batch. It returns nil if there is none.
func (tl *builder) findLeaderWithoutBatch(
	a *eventlog.LeaderAppend,
	changes []batchReplicaChange,
) *eventlog.ReplicaRoleChange {
	for i := range tl.ReplicaRoleChanges {
		r := &tl.ReplicaRoleChanges[i]
		if r.Partition == a.Partition && r.IsLeader && r.LeaderEpoch > a.LeaderEpoch &&
			!brokerHadBatch(changes, r.Broker, r.At) {
			return r
		}
	}
	return nil
}

// addFollowerStep adds the fetch with which a follower replicated a batch, or its last one up to the given time.
func (tl *builder) addFollowerStep(
	broker int32,
	a *eventlog.LeaderAppend,
	changes []batchReplicaChange,
	until time.Duration,
) {
	i := slices.IndexFunc(changes, func(c batchReplicaChange) bool { return c.broker == broker && c.wasAppended })
	if i >= 0 {
		tl.addStep(changes[i].at, "broker %d replicates it", tl.ServerID(broker))
	} else if last := tl.lastFollowerFetch(a.Partition, broker, until); last != nil && last.EndOffset <= a.BaseOffset {
		tl.addStep(last.At, "broker %d replicates %s up to offset %s, its last fetch before this record",
			tl.ServerID(broker), tl.Partitions[a.Partition].Name, format.Int(last.EndOffset))
	}
}

// lastFollowerFetch returns a follower's last replication event for a partition up to the given
// time, or nil.
func (tl *builder) lastFollowerFetch(p, broker int32, until time.Duration) *eventlog.FollowerAppend {
	var last *eventlog.FollowerAppend
	for i := range tl.FollowerAppends {
		if k := &tl.FollowerAppends[i]; k.Partition == p && k.Broker == broker && k.At <= until {
			last = k
		}
	}
	return last
}

// addDropSteps follows a record that never entered a batch, and the oldest record in the producer's buffer.
func (tl *builder) addDropSteps(id int32) {
	i := slices.IndexFunc(tl.DroppedRecords, func(d eventlog.DroppedRecord) bool { return d.Record == id })
	if i < 0 {
		return
	}
	drop := &tl.DroppedRecords[i]
	blocked := drop.At - tl.Records[id].At
	maxBlock := tl.producerOf(id).Vocabulary().Name("max.block.ms")
	held := fmt.Sprintf("the producer has buffered %s (%s)",
		format.Count(drop.BufferedRecords, "record"), format.Bytes(float64(drop.BufferedBytes)))
	switch {
	case drop.Reason == eventlog.RecordTooLarge:
		name, limit := tl.producerOf(id).SendSizeLimit()
		tl.addStep(drop.At, "rejected: it is larger than %s (%s) or the whole buffer",
			name, format.Bytes(float64(limit)))
		return
	case drop.Reason == eventlog.NoMetadata:
		tl.addStep(drop.At, "dropped: the producer received no metadata within %s (%s)",
			format.Duration(blocked), maxBlock)
	case blocked > 0:
		tl.addStep(drop.At, "dropped after the buffer stayed full for %s (%s); %s",
			format.Duration(blocked), maxBlock, held)
	default:
		tl.addStep(drop.At, "dropped immediately, because the buffer is full and the application does not block; %s",
			held)
	}
	oldest, count := tl.pendingRecords(drop.At, func(r *eventlog.Record) bool { return r.Producer == drop.Producer })
	if count == 0 {
		return
	}
	r := &tl.Records[oldest]
	p := tl.Batches[r.Batch].Partition
	tl.addStep(r.At,
		"the oldest record in the buffer is produced, for %s; it waits for a response while the buffer fills up",
		tl.Partitions[p].Name)
	tl.addClusterSteps(p, r.At, drop.At, -1)
	tl.addSendSteps(r.Batch, drop.At)
}

// pendingRecords returns the oldest matching record whose batch had not completed before the given time, and
// the number of such records.
func (tl *builder) pendingRecords(at time.Duration, matches func(*eventlog.Record) bool) (oldest int32, count int) {
	hasCompleted := make([]bool, len(tl.Batches))
	for _, c := range tl.BatchCompletions {
		hasCompleted[c.Batch] = c.At < at
	}
	for i := range slices.Backward(tl.Records) {
		if r := &tl.Records[i]; r.At < at && r.Batch != eventlog.NoIndex && !hasCompleted[r.Batch] && matches(r) {
			if count == 0 || r.At <= tl.Records[oldest].At {
				oldest = int32(i)
			}
			count += int(r.CountBefore(at))
		}
	}
	return oldest, count
}

// addFailedSendSteps follows a record whose send failed or whose transaction was aborted.
func (tl *builder) addFailedSendSteps(id int32) {
	r := &tl.Records[id]
	if r.Batch == eventlog.NoIndex {
		tl.addDropSteps(id)
		return
	}
	at, text, p := tl.findFailure(r)
	if tl.addWriteSteps(r, at) == 0 {
		tl.addStep(r.At, "it waits in the producer and is never sent, because no leader is reachable or earlier "+
			"batches are stuck")
	}
	tl.addClusterSteps(p, r.At, at, -1)
	for _, gap := range tl.SequenceGaps {
		if gap.Partition == p && gap.At >= r.At && gap.At <= at && tl.Batches[gap.Batch].Producer == r.Producer {
			tl.addStep(gap.At, "broker %d has no state for the producer, and accepts a later batch first",
				tl.ServerID(gap.Broker))
		}
	}
	tl.addStep(at, "%s", text)
	tl.addBatchLossSteps(r.Batch)
}

// findFailure returns when and how a record failed, and the partition whose batch failed.
func (tl *builder) findFailure(r *eventlog.Record) (at time.Duration, text string, partition int32) {
	batch := &tl.Batches[r.Batch]
	for _, x := range tl.TransactionTimeouts {
		if batch.TransactionTimedOut && x.Producer == r.Producer && x.ProducerEpoch == batch.TransactionEpoch {
			names := tl.Spec.Producers[tl.Producers[r.Producer].ScenarioProducerIndex].Vocabulary()
			return x.At, names.Fill(
				"the coordinator aborts the transaction, because <transaction.timeout.ms> has expired",
			), batch.Partition
		}
	}
	for _, c := range tl.BatchCompletions {
		if b := &tl.Batches[c.Batch]; batch.TransactionTimedOut && c.Outcome != eventlog.Acked &&
			b.Producer == batch.Producer && b.TransactionEpoch == batch.TransactionEpoch {
			return c.At, "a batch for " + tl.Partitions[b.Partition].Name +
				" fails, so the application aborts the transaction", b.Partition
		}
	}
	end, found := tl.findBatchCompletion(r.Batch)
	switch {
	case !found:
		return tl.EndTime, "the " + tl.runNoun() + " ends", batch.Partition
	case end.Outcome == eventlog.DeliveryTimeoutExpired:
		return end.At, "it expires " + format.Duration(end.At-r.At) + " after it was produced", batch.Partition
	case end.Outcome == eventlog.RetriesExhausted && r.Way == way.NoLeader:
		return end.At, "the send fails, because the producer finds no leader", batch.Partition
	case end.Outcome == eventlog.RetriesExhausted:
		return end.At, "the send fails, because its retries are exhausted", batch.Partition
	}
	return end.At, "the send fails with a non-retriable error", batch.Partition
}

// addBatchLossSteps adds a step for each replica that lost a batch from its log.
func (tl *builder) addBatchLossSteps(batch int32) {
	for _, c := range tl.trackBatchReplicas(batch) {
		if !c.wasAppended {
			tl.addStep(c.at, "broker %d loses it from its log of %s", tl.ServerID(c.broker),
				tl.Partitions[tl.Batches[batch].Partition].Name)
		}
	}
}

// crashTimeOf returns when a client crashed and whether it was down at the given time. If it was
// not down, the time is that of its next crash.
func (tl *builder) crashTimeOf(node int32, at time.Duration) (died time.Duration, down bool) {
	died = at
	for i := range tl.ProcessEvents {
		l := &tl.ProcessEvents[i]
		switch {
		case l.Node != node:
		case l.At <= at:
			down = l.Kind == eventlog.Killed
			if down {
				died = l.At
			}
		case l.Kind == eventlog.Killed && !down:
			return l.At, false
		}
	}
	return died, down
}

// addProducerCrashSteps follows a record that was in the memory or the open transaction of a crashed producer.
func (tl *builder) addProducerCrashSteps(id int32) {
	r := &tl.Records[id]
	node := tl.ProducerNode(r.Producer)
	died, down := tl.crashTimeOf(node, r.At)
	tl.addBackgroundStep(died, "%s", tl.describeProcessEvent(&eventlog.ProcessEvent{
		At: died, Node: node, Kind: eventlog.Killed,
	}))
	switch {
	case down:
		tl.addStep(r.At, "it cannot be sent, because %s has crashed", tl.ProducerName(r.Producer))
	case r.Batch == eventlog.NoIndex:
		tl.addStep(died, "the record was waiting for buffer space")
	case tl.Batches[r.Batch].Aborted:
		tl.addWriteSteps(r, died)
		tl.addStep(died, "its transaction is left open")
	default:
		p := tl.Batches[r.Batch].Partition
		tl.addWriteSteps(r, tl.EndTime)
		tl.addStep(died, "its batch for %s was still unacknowledged in the producer", tl.Partitions[p].Name)
		tl.addBatchLossSteps(r.Batch)
		tl.addClusterSteps(p, r.At, died, -1)
	}
}

// addDuplicateWrite adds the timeline of the first record that is in the final log more than once.
func (tl *builder) addDuplicateWrite() bool {
	id, count := tl.firstRecord(func(r *eventlog.Record) bool {
		return r.Batch != eventlog.NoIndex && tl.Batches[r.Batch].OccurrencesInFinalLog > 1 &&
			tl.matchesWay(tl.Batches[r.Batch].ResendWay)
	})
	if count == 0 {
		return tl.addExtraCopy()
	}
	r := &tl.Records[id]
	batch := &tl.Batches[r.Batch]
	until := r.At
	for _, a := range tl.leaderAppendsOfBatch(r.Batch) {
		until = a.At
	}
	tl.Title = fmt.Sprintf("%s appears in the log %d times: %s written more than once in this %s.",
		format.Capitalize(tl.recordName(id)), batch.OccurrencesInFinalLog, formatRecordCountPhrase(count), tl.runNoun())
	if r.IsCopy {
		tl.addStep(r.At, "%s is written as a copy of %s", tl.recordName(id), tl.recordName(tl.OriginalOf(id)))
	} else {
		tl.addStep(r.At, "the application produces %s", tl.recordName(id))
	}
	tl.addWriteSteps(r, tl.EndTime)
	tl.addAckStep(r.Batch, tl.producerOf(id))
	tl.addClusterSteps(batch.Partition, r.At, until, -1)
	return true
}
