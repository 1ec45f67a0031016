package sharegroup

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/baseline"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
)

// OnLeaderChange redelivers a partition's polls in progress, because locks exist only in the memory
// of the leader. It does nothing for a nil Group.
func (s *Group) OnLeaderChange(p int32) {
	if s != nil {
		s.redeliverPolls(p, s.concurrentPolls(p), way.ShareLeaderChange)
	}
}

// addDuplicates counts records of a partition that are processed again.
func (s *Group) addDuplicates(p int32, records float64, how way.Way) {
	s.core.AddDuplicates(s.partitions[p].topicPosition, way.Count{
		Way: how, Records: records, First: s.core.Now().Sub(0),
	})
}

// redeliverPolls counts a number of processed polls of a partition as duplicates.
func (s *Group) redeliverPolls(p int32, polls float64, how way.Way) {
	if s.capacity.partitions[p].backlog > 0 {
		s.addDuplicates(p, float64(polls*s.fetchSize(p)), how)
	} else {
		s.interruptedPolls[s.partitions[p].topicPosition].Merge(way.Of(how, polls, s.core.Now().Sub(0)))
	}
}

// CountBaselineRecords adds the records that were processed out of order or twice while the group
// kept up on average. It does nothing for a nil Group.
func (s *Group) CountBaselineRecords(baselines []baseline.Weighted) {
	if s == nil {
		return
	}
	duplicates := 0.0
	held := 0.0
	duration := backlog.Epsilon
	for _, b := range baselines {
		s.outOfOrder += float64(b.RecordCount * b.Baseline.OutOfOrderFraction)
		duplicates += float64(b.RecordCount * b.Baseline.DuplicateFraction)
		lag := b.Baseline.LagRecords // Without a backlog, the lag consists mostly of the polls in progress.
		held = held + b.DurationNanos*lag.Sum()/max(1, float64(lag.Count()))/b.Baseline.MemberCount
		duration = duration + b.DurationNanos
	}
	pollRecords := min(held/duration, max(s.config.BatchRecords, s.config.MaxPollRecords))
	for topic, polls := range s.interruptedPolls {
		// Without a fault, only an expired lock causes a duplicate.
		s.core.AddDuplicates(topic, way.Count{
			Way: way.LockExpired, Records: duplicates / float64(len(s.interruptedPolls)),
		})
		for _, count := range polls.ScaledTo(polls.Total() * pollRecords) {
			s.core.AddDuplicates(topic, count)
		}
	}
}

// countExpiredLocks counts the duplicates of a step. No lock expires until polls have been too long for a
// whole lock duration, but the batch of a write stall is repeated in full.
func (s *Group) countExpiredLocks(p int32, length time.Duration) {
	step := &s.capacity.partitions[p]
	duration := &s.expiryDurations[p]
	*duration += length
	if step.deliveriesPerRecord <= 1 {
		*duration = 0
	}
	fraction := min(1, max(0, float64(*duration-s.spec.Config.Share.LockDuration)/float64(length)))
	if step.hasStalledBatch {
		fraction = 1
	}
	s.addDuplicates(p, float64(fraction*step.delivered*(step.deliveriesPerRecord-1)), way.LockExpired)
}

// countRestOfExpiredPolls counts the records with expired locks that a member still holds when it regains
// its speed. If it needs c seconds for its fetches, it is at a random point of them, and holds
// (c − lock duration)² / 2c seconds of such records on average.
func (s *Group) countRestOfExpiredPolls(member int32) {
	m := &s.capacity.members[member]
	lock := s.spec.Config.Share.LockDuration
	held := 0.0
	for _, p := range s.fetchedPartitions(member) {
		if s.expiryDurations[p] >= lock {
			held += s.capacity.partitions[p].pollRecords
		}
	}
	if late := held - float64(m.rate*lock.Seconds()); late > 0 {
		s.addDuplicates(m.partitions[0], late*late/(2*held), way.LockExpired)
	}
}

// countFailedAcknowledgements counts a step's duplicates in a partition whose state cannot be written. A member
// waits until its acknowledgement fails, and then acquires the oldest available records. Each record is therefore
// processed once for each delivery that the limit allows (completeShareStateRequest in models/batch).
func (s *Group) countFailedAcknowledgements(p int32, next sim.Time) {
	now := s.core.Now()
	failing := time.Duration(0)
	for _, w := range s.failingWrites[p] {
		failing = max(failing, min(w.To, next).Sub(max(w.From, now)))
	}
	if failing == 0 || s.core.PartitionState(p).RecordsVisibleAt > now {
		return
	}
	polls := s.concurrentPolls(p)
	if polls == 0 {
		return
	}
	config := &s.spec.Config.Share
	held := min(polls*s.config.MaxPollRecords, float64(config.MaxRecordLocks), s.core.Backlog(p))
	cycleSeconds := stateRetryTime().Seconds() + held/s.EvenThroughput(p)
	repeated := float64(held * failing.Seconds() / cycleSeconds * (1 - 1/float64(config.DeliveryLimit)))
	s.addDuplicates(p, repeated, way.AcknowledgementLost)
}
