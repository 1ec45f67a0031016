package batch

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// This file notes how batches fail, are written twice or leave the log. Whether their records count as lost
// is known only at the end of the run, so the ledger looks up these notes then.

// A mishap is how and when records were lost or duplicated.
type mishap struct {
	way way.Way
	at  sim.Time
}

// countOf returns the mishap as the count of some records. where names their consumer group, if any.
func (m mishap) countOf(records int32, where string) way.Count {
	return way.Count{Way: m.way, Where: where, Records: float64(records), First: max(0, timeSinceScenarioStart(m.at))}
}

// noteLoss notes how a batch failed. An abort or a deletion takes precedence, as it does in the ledger.
func (b *batchState) noteLoss(now sim.Time, how way.Way) {
	if !b.aborted && !b.deletedByRetention {
		b.lossWay = how
		b.lossSeconds = float32(now.Seconds())
	}
}

// notedLoss returns the latest note of noteLoss or abort.
func (b *batchState) notedLoss() mishap {
	return mishap{b.lossWay, sim.Time(float64(b.lossSeconds) * float64(time.Second))}
}

// abort marks a batch as part of an aborted transaction.
func (b *batchState) abort(now sim.Time, how way.Way) {
	isProducerRunning := how != way.AbandonedTransaction
	if !b.aborted || b.txnTimedOut != isProducerRunning {
		b.lossWay = how
		b.lossSeconds = float32(now.Seconds())
	}
	b.aborted = true
	b.txnTimedOut = isProducerRunning
}

// failureWay returns the way of a batch or record that its producer gives up on.
func failureWay(outcome producer.DeliveryOutcome) way.Way {
	switch outcome {
	case producer.OutcomeExpired:
		return way.DeliveryTimeout
	case producer.OutcomeRetriesExhausted:
		return way.RetriesExhausted
	case producer.OutcomeNoLeader:
		return way.NoLeader
	case producer.OutcomeFatal, producer.OutcomeSplit:
		return way.NonRetriableError
	case producer.OutcomeBufferFull:
		return way.FullBuffer
	case producer.OutcomeNoMetadata:
		return way.NoMetadata
	case producer.OutcomeTooLarge:
		return way.RecordTooLarge
	case producer.OutcomeCrashed:
		return way.ProducerCrash
	case producer.OutcomeAcked:
	}
	return way.None
}

// isOversized reports whether a batch, or a record that has none, failed because of its size.
func (c *cluster) isOversized(id batchID, outcome producer.DeliveryOutcome) bool {
	return outcome == producer.OutcomeTooLarge || (id != noBatch && c.batches[id].lossWay == way.BatchTooLarge)
}

// noteBatchDone notes how a batch failed, if it did.
func (b *batchState) noteBatchDone(now sim.Time, e *producer.Effect) {
	switch {
	case e.Outcome == producer.OutcomeAcked:
	case e.Outcome == producer.OutcomeExpired && b.lastError == producer.ProduceOutOfOrderSequence:
		b.noteLoss(now, way.OutOfOrderSequence)
	case e.Outcome == producer.OutcomeFatal && e.Error == producer.ProduceMessageTooLarge:
		b.noteLoss(now, way.BatchTooLarge)
	default:
		b.noteLoss(now, failureWay(e.Outcome))
	}
}

// noteResend notes why a leader appends a batch that was appended before.
func (c *cluster) noteResend(b *batchState, epoch kafka.LeaderEpoch) {
	switch {
	case b.producer >= 0 && c.producers[b.producer].config.Idempotence:
		b.resendWay = way.SentAgainDespiteIdempotence
	case epoch != b.newestLeaderEpoch:
		b.resendWay = way.SentAgainToNewLeader
	default:
		b.resendWay = way.SentAgain
	}
}

// resend returns how a batch came to be appended more than once.
func (b *batchState) resend() mishap { return mishap{b.resendWay, b.lastAppendAt} }

// retentionWay returns which limit deletes the first n batches of a log.
func (s *servers) retentionWay(rep *replica, n int) way.Way {
	c := &s.topicConfig[rep.topicIndex]
	if n == 0 || c.RetentionBytes == scenario.Unbounded ||
		s.engine.Now().Sub(s.cluster.batches[rep.log.entries[n-1].batch].maxTimestamp) > c.RetentionTime {
		return way.RetentionTime
	}
	return way.RetentionSize
}

// A logEnd identifies the last batch of a log at some time. That of an empty log contains no batch.
type logEnd struct {
	epoch      kafka.LeaderEpoch
	batch      batchID
	appendedAt sim.Time
}

func (c *cluster) endOfLog(l *replicaLog) logEnd {
	end := logEnd{epoch: l.lastBatchEpoch(), batch: noBatch}
	if n := len(l.entries); n > 0 {
		end.batch = l.entries[n-1].batch
		end.appendedAt = c.batches[end.batch].newestLeaderAppendAt
	}
	return end
}

// reaches reports whether the log extended to the latest append of a batch.
func (e logEnd) reaches(id batchID, b *batchState) bool {
	return id == e.batch || b.newestLeaderEpoch < e.epoch ||
		(b.newestLeaderEpoch == e.epoch && b.newestLeaderAppendAt < e.appendedAt)
}

// A logEvent is an election, or the loss of a replica's data.
type logEvent struct {
	mishap
	replica replicaID
	end     logEnd // the replica's log just before the event

	epoch         kafka.LeaderEpoch // epoch of an elected leader
	dataLossCount int               // number of the partition's data losses before an election
}

// A logHistory holds the events that can remove batches from one partition.
type logHistory struct {
	elections, dataLosses []logEvent
	departure             mishap    // how the previous leader lost its role
	formerLeader          replicaID // valid once departure is set
	isWiped               bool      // whether an acknowledged record was lost with a disk, and so all older ones
	// A broker that has died can be elected until it is fenced. It never leads, so its log replaces no other.
	hasElectedDeadBroker bool
}

// noteDataLoss notes that a replica is about to lose records with its machine or disks.
func (c *cluster) noteDataLoss(r replicaID, how way.Way) {
	rep := &c.replicas[r]
	h := &c.metrics.partitions[rep.partition].history
	h.dataLosses = append(h.dataLosses, logEvent{
		mishap: mishap{how, c.engine.Now()}, replica: r, end: c.endOfLog(&rep.log),
	})
}

// noteLeaderChange notes how a committed partition change loses the records that the new leader lacks.
func (c *cluster) noteLeaderChange(now sim.Time, change *kafka.MetadataChange, before *kafka.PartitionState) {
	h := &c.metrics.partitions[change.Partition].history
	first := c.topology.partitions[change.Partition].firstReplica
	after := &change.State
	if before.Leader == after.Leader {
		return
	}
	if before.Leader != kafka.NoReplica {
		if !h.hasElectedDeadBroker {
			h.formerLeader = replicaID(first + int(before.Leader))
			h.departure = c.departureOf(now, &c.replicas[h.formerLeader], change)
		}
		c.observeLeaderLoss(now, change.Partition)
	}
	if after.Leader == kafka.NoReplica {
		return
	}

	r := replicaID(first + int(after.Leader))
	h.hasElectedDeadBroker = !c.net.processes[c.replicas[r].broker].up
	if h.hasElectedDeadBroker {
		return
	}
	e := logEvent{h.departure, r, c.endOfLog(&c.replicas[r].log), after.LeaderEpoch, len(h.dataLosses)}
	e.way = cmp.Or(e.way, way.UnreplicatedTail)
	switch {
	case change.Election == kafka.UncleanElection:
		e.mishap = mishap{way.UncleanElection, now}
	case change.Election == kafka.LastKnownLeaderElection:
		e.mishap = mishap{way.LastKnownLeader, now}
	case e.way == way.UnreplicatedTail && r != h.formerLeader:
		followers := c.replicas[h.formerLeader].leaderState.Followers
		if int(after.Leader) < len(followers) &&
			e.at.Sub(followers[after.Leader].LastCaughtUpTime) > maxHealthyAckLatency {
			e.way = way.LaggingFollower
		}
	}
	if e.way == way.LaggingFollower && !before.ISR.Has(after.Leader) {
		e.way = way.ShrunkenISR
	}
	h.elections = append(h.elections, e)
	c.noteReusedOffsets(now, change.Partition, c.replicas[r].log.endOffset)
}

// departureOf returns how a leader loses its role in a partition change.
func (c *cluster) departureOf(now sim.Time, old *replica, change *kafka.MetadataChange) mishap {
	b := &c.net.brokers[old.broker]
	switch {
	case old.role == roleNone: // Its process has ended.
		return mishap{way.UnreplicatedTail, b.exitedAt}
	case change.Election == kafka.PreferredElection || b.wantsShutdown ||
		change.State.AbsentReplicas.Has(old.indexInAssignment):
		return mishap{way.PlannedLeaderChange, now}
	}
	return mishap{way.ZombieLeader, now}
}

// removalOf returns how a batch that counts as sent came to be missing from the final log.
func (c *cluster) removalOf(id batchID) mishap {
	b := &c.batches[id]
	switch {
	case b.appendCount > 0:
		m := c.metrics.partitions[b.partition].history.removalOf(id, b)
		// Records are lost from the start of the pause or isolation, long before the election.
		if m.way == way.ZombieLeader {
			m.at = min(m.at, b.maxTimestamp)
		}
		return m
	case b.lossWay != way.None:
		return b.notedLoss()
	case c.producers[b.producer].config.Acks == scenario.AcksNone:
		return mishap{way.NeverAppended, b.maxTimestamp}
	}
	return mishap{way.FalseDuplicate, b.maxTimestamp}
}

// removalOf returns the first election of a leader that lacked an appended batch, or the event in which that
// leader had lost it. Without such an election, every replica that had the batch has lost it.
func (h *logHistory) removalOf(id batchID, b *batchState) mishap {
	held := func(l logEvent) bool { return l.at >= b.newestLeaderAppendAt && l.end.reaches(id, b) }
	for _, e := range h.elections {
		if e.epoch <= b.newestLeaderEpoch || e.end.reaches(id, b) {
			continue
		}
		// Only the loss of a disk is beyond the help of a safer election.
		isClean := e.way != way.UncleanElection && e.way != way.LastKnownLeader
		for _, l := range h.dataLosses[:e.dataLossCount] {
			if l.replica == e.replica && held(l) && (isClean || l.way == way.DiskLoss) {
				return l.mishap
			}
		}
		return e.mishap
	}
	for _, l := range slices.Backward(h.dataLosses) {
		if held(l) {
			return l.mishap
		}
	}
	return mishap{cmp.Or(h.departure.way, way.UnreplicatedTail), max(h.departure.at, b.lastAppendAt)}
}

// wipedPartitions must be called after determineRecordOutcomes.
func (c *cluster) wipedPartitions() (wiped []result.TopicPartition) {
	for p, at := range c.topology.partitions {
		if c.metrics.partitions[p].history.isWiped {
			wiped = append(wiped, result.TopicPartition{Topic: at.topicIndex, Number: at.numberInTopic})
		}
	}
	return wiped
}
