package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/result/playback"
)

// A batchHistory holds the events of a batch that determine when its records were lost.
type batchHistory struct {
	lastAppend  eventlog.LeaderAppend
	completedAt time.Duration
}

// compactTraffic updates the batch histories and discards the event log's high-volume events, which
// would otherwise take hundreds of megabytes.
func (s *sceneRecorder) compactTraffic() {
	s.batchHistories = append(s.batchHistories, make([]batchHistory, len(s.Batches)-len(s.batchHistories))...)
	for _, e := range s.LeaderAppends {
		s.batchHistories[e.Batch].lastAppend = e
	}
	for _, e := range s.BatchCompletions {
		s.batchHistories[e.Batch].completedAt = e.At
	}
	s.LeaderAppends, s.BatchCompletions, s.BatchSends, s.ProduceResponses = s.LeaderAppends[:0], s.BatchCompletions[:0], s.BatchSends[:0], s.ProduceResponses[:0]
	s.FollowerAppends, s.Fetches, s.Polls = s.FollowerAppends[:0], s.Fetches[:0], s.Polls[:0]
	s.PollProcessingEnds, s.ProcessedRecords, s.OffsetCommits = s.PollProcessingEnds[:0], s.ProcessedRecords[:0], s.OffsetCommits[:0]
	s.remainingEventCapacity = maxHighVolumeEvents
}

// A lossDater finds the time at which a record was lost. The ledger determines only whether it was.
type lossDater struct {
	*sceneRecorder
	droppedAt, lastFailedAt map[int32]time.Duration // by record ID
	eventsByPartition       []partitionEvents
}

// partitionEvents are the events that can lose the records of one partition.
type partitionEvents struct {
	roles       []eventlog.ReplicaRoleChange
	truncations []eventlog.Truncation
	deletions   []eventlog.RetentionDeletion
	positions   []eventlog.ConsumerPositionChange
}

func (s *sceneRecorder) newLossDater() *lossDater {
	events := make([]partitionEvents, len(s.Partitions))
	d := &lossDater{s, map[int32]time.Duration{}, map[int32]time.Duration{}, events}
	for _, e := range s.DroppedRecords {
		d.droppedAt[e.Record] = e.At
	}
	for _, e := range s.ProcessingFailures {
		d.lastFailedAt[e.Record] = e.LastAttemptAt
	}
	for _, e := range s.ReplicaRoleChanges {
		events[e.Partition].roles = append(events[e.Partition].roles, e)
	}
	for _, e := range s.Truncations {
		events[e.Partition].truncations = append(events[e.Partition].truncations, e)
	}
	for _, e := range s.RetentionDeletions {
		events[e.Partition].deletions = append(events[e.Partition].deletions, e)
	}
	for _, e := range s.ConsumerPositionChanges {
		events[e.Partition].positions = append(events[e.Partition].positions, e)
	}
	return d
}

// addLosses adds every lost record to the scene, at the time of its loss.
func (s *sceneRecorder) addLosses() {
	s.compactTraffic()
	dater := s.newLossDater()
	var byOutcome [eventlog.LostSkipped + 1]playback.Increments
	byPartition := make([]playback.Increments, len(s.Partitions))
	for id := range int32(len(s.Records)) {
		r := &s.Records[id]
		if r.Outcome < eventlog.LostAcked || s.Producers[r.Producer].IsForwarder {
			continue
		}
		lostID := id
		if r.LostForwardedCopyID > 0 {
			lostID = r.LostForwardedCopyID
		}
		at := playback.MillisOf(min(dater.timeOfLoss(lostID, r.Outcome), s.EndTime))
		byOutcome[r.Outcome].Add(at, float64(r.Count))
		if batch := s.Records[lostID].Batch; batch >= 0 {
			byPartition[s.Batches[batch].Partition].Add(at, float64(r.Count))
		}
	}
	for _, outcome := range eventlog.LossOutcomes() {
		if lost := byOutcome[outcome]; len(lost) > 0 {
			s.scene.Losses = append(s.scene.Losses, playback.Loss{Metric: outcome.MetricName(), Records: lost.Accumulate()})
		}
	}
	for p := range s.scene.Partitions {
		s.scene.Partitions[p].Lost = byPartition[p].Accumulate()
	}
}

func (d *lossDater) timeOfLoss(id int32, outcome eventlog.RecordOutcome) time.Duration {
	r := &d.Records[id]
	if r.Batch < 0 {
		return max(r.LastAt, d.droppedAt[id])
	}
	batch, history := &d.Batches[r.Batch], &d.batchHistories[r.Batch]
	events, offset := &d.eventsByPartition[batch.Partition], history.lastAppend.BaseOffset+int64(r.IndexInBatch)
	at := time.Duration(0)
	switch {
	case batch.Aborted:
		at = d.abortTime(r)
	case outcome == eventlog.LostToRetention:
		at = events.deletionTime(offset)
	case outcome == eventlog.LostSkipped:
		at = d.skipTime(id, events, offset)
	case batch.Acked && batch.AppendCount > 0:
		at = events.removalTime(&history.lastAppend)
	}
	return max(at, r.LastAt, history.completedAt)
}

// abortTime returns when a record's transaction timed out or its producer died, or 0 if neither happened.
func (d *lossDater) abortTime(r *eventlog.Record) time.Duration {
	batch := &d.Batches[r.Batch]
	for _, e := range d.TransactionTimeouts {
		if batch.TransactionTimedOut && e.Producer == r.Producer && e.ProducerEpoch == batch.TransactionEpoch {
			return e.At
		}
	}
	for _, e := range d.ProcessEvents {
		if !batch.TransactionTimedOut && e.Node == d.ProducerNode(r.Producer) && e.At >= r.At {
			return e.At
		}
	}
	return 0
}

// skipTime returns when a group gave up on a record or resumed after it, or 0 if neither is logged.
func (d *lossDater) skipTime(id int32, events *partitionEvents, offset int64) time.Duration {
	if at, hasFailed := d.lastFailedAt[id]; hasFailed {
		return at
	}
	for _, e := range events.positions {
		bit := d.world.topology.groups[d.Members[e.Member].Group].processedByBitIndex
		if e.Offset > offset && d.groupMasks[id]>>bit&1 == 0 {
			return e.At
		}
	}
	return 0
}

// deletionTime returns when retention first deleted an offset, or 0 if it did not.
func (p *partitionEvents) deletionTime(offset int64) time.Duration {
	for _, e := range p.deletions {
		if offset < e.ToOffset {
			return e.At
		}
	}
	return 0
}

// removalTime returns when an appended batch ceased to be part of its partition: when a leader took
// over without it, or when its last replica lost it, whichever came first.
func (p *partitionEvents) removalTime(appended *eventlog.LeaderAppend) (at time.Duration) {
	for _, e := range p.truncations {
		if e.At >= appended.At && e.FromOffset <= appended.BaseOffset && appended.BaseOffset < e.ToOffset {
			at = e.At
		}
	}
	for _, e := range p.roles {
		isSuccessor := e.IsLeader && (e.LeaderEpoch > appended.LeaderEpoch || e.At > appended.At)
		if isSuccessor && e.LogEndOffset <= appended.BaseOffset && (at == 0 || e.At < at) {
			return e.At
		}
	}
	return at
}
