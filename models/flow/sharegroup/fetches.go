package sharegroup

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/batching"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
)

// A stalledBatch is the size of the batches of the records that were produced during a write stall. These
// batches keep filling while they wait, and a member acquires a whole batch even if it exceeds max.poll.records.
type stalledBatch struct {
	timespan.Span
	records float64
}

// addStalledBatches estimates the batches of each write stall of the group's partitions. A record shares
// its batch with the rest of its instance's run for that partition, and with the instance's other runs.
func (s *Group) addStalledBatches(stalls []effects.StreamStall) {
	run := s.config.Run
	for _, stall := range stalls {
		stream := &run.Streams[stall.StreamIndex]
		position := slices.Index(s.spec.Topics, stream.TopicIndex)
		if position < 0 {
			continue
		}
		p := slices.Index(s.partitions, topicPartition{stream.TopicIndex, stall.PartitionNumber, position})
		perChoice, perRecord := batching.SecondsPerChoice(run.Spec, stream, stall.From)
		if p < 0 || perChoice == 0 || stall.RecordFraction == 0 {
			continue
		}
		producer := &run.Spec.Producers[stream.ProducerIndex]
		share := stream.RecordFractionOfPartition(stall.PartitionNumber)
		// One instance sends these records to all partitions.
		sent := min(stall.To.Sub(stall.From), stream.Config.DeliveryTimeout).Seconds() / perRecord
		if stall.KeepsLeader { // The batches that the instance can still send keep their usual size.
			sent -= float64(float64(stream.Config.MaxInFlight) * s.config.BatchRecords)
		}
		records := min(sent, float64(sent*share)+perChoice/perRecord, setup.RecordsPerFullBatch(producer))
		s.stalledBatches[p] = append(s.stalledBatches[p], stalledBatch{stall.Span, records})
	}
}

// nextBatchRecords returns the size of the oldest batch that waits in a partition.
func (s *Group) nextBatchRecords(p int32) float64 {
	records := s.config.BatchRecords
	oldest := s.core.OldestRecord(p, s.core.PartitionState(p).BlockedSince)
	for _, b := range s.stalledBatches[p] {
		if b.Contains(oldest) {
			records = max(records, b.records)
		}
	}
	return records
}

// fetchSize returns how many records one fetch acquires from a partition: a batch while the group
// keeps up, and up to max.poll.records of a backlog.
func (s *Group) fetchSize(p int32) float64 {
	config := &s.spec.Config.Share
	x := &s.capacity.partitions[p]
	limit := min(s.config.MaxPollRecords, float64(config.MaxRecordLocks))
	batch := s.nextBatchRecords(p)
	if !config.RecordLimit {
		limit = math.Ceil(limit/batch) * batch
	}
	return min(limit, max(batch, x.backlog))
}

// RedeliveryWait returns how long a released record waits until the next batch or the timeout
// completes a fetch of its partition (docs/kafka.md C.7). It is 0 for a nil Group.
func (s *Group) RedeliveryWait() time.Duration {
	if s == nil {
		return 0
	}
	batches := s.core.RecordsBetween(0, s.config.LoadEnd) / s.config.BatchRecords / float64(len(s.partitions))
	return min(s.spec.Config.FetchMaxWait, timespan.Scale(s.config.LoadEnd.Sub(0), 1/max(1, batches)))
}

// ConcurrentFetches returns the number of brokers from which a member can hold records at once.
func (s *Group) ConcurrentFetches() int {
	if s.spec.Config.Share.RecordLimit {
		return 1
	}
	return s.brokerCount
}

// fetchedPartitions returns one partition for each fetch that a member can have at a time.
func (s *Group) fetchedPartitions(member int32) []int32 {
	own := s.capacity.members[member].partitions
	return own[:min(len(own), s.ConcurrentFetches())]
}

// openPolls describes the polls in progress of a partition with a backlog. The fluid queue has served their
// processed records, but a record lags until its poll ends. The members begin together when a backlog appears.
type openPolls struct{ records, processedRecords float64 }

// ProcessedInOpenPolls returns the records of a partition that have left its backlog but still lag, because their
// poll has not ended. It is 0 for a nil Group.
func (s *Group) ProcessedInOpenPolls(p int32) float64 {
	if s == nil {
		return 0
	}
	return s.openPolls[p].processedRecords
}

// advancePolls adds the deliveries of a step to a partition's polls, and ends those that are complete.
func (s *Group) advancePolls(p int32) {
	polls := &s.openPolls[p]
	step := &s.capacity.partitions[p]
	if polls.processedRecords == 0 {
		polls.records = min(step.pollRecords*s.concurrentPolls(p), step.backlog)
		if polls.records <= s.EvenThroughput(p)*s.config.ShortestStep.Seconds() { // Steps cannot time polls this short.
			return
		}
	}
	isRepeated := step.deliveriesPerRecord > 1 // The fluid queue then serves a record after its first poll has ended.
	polls.processedRecords += step.delivered
	if polls.processedRecords >= polls.records || step.delivered == 0 || isRepeated {
		polls.processedRecords = 0
	}
}

// concurrentPolls returns the mean number of polls that process a partition's backlog at the same time.
func (s *Group) concurrentPolls(p int32) (polls float64) {
	for _, i := range s.capacity.partitions[p].members {
		if s.core.IsWorking(i) {
			polls += 1 / float64(len(s.capacity.members[i].partitions))
		}
	}
	return min(polls, float64(s.spec.Config.Share.MaxRecordLocks)/s.fetchSize(p))
}

// nextPollTime returns how long a poll that begins now takes. It speeds up when a slowdown ends.
func (s *Group) nextPollTime(now sim.Time) time.Duration {
	if at, factor, found := s.core.SlowdownEndBefore(now.Add(s.pollTime)); found {
		slow := max(0, at.Sub(now))
		return slow + timespan.Scale(s.pollTime-slow, 1/factor)
	}
	return s.pollTime
}

// An OldestRecord is the oldest record of a group that has not been processed.
type OldestRecord struct {
	Age       time.Duration
	Partition int32
	LockedFor time.Duration // how long a stopped member has held the record; 0 if none does
	IsStuck   bool          // that member hangs
}

// OldestWithLocks extends the age of the oldest backlog, which is in partition p, by the records that members hold. A
// record lags until its poll ends, which is up to one poll after the fluid queue has served it, or until its lock
// expires and another member takes it.
func (s *Group) OldestWithLocks(backlogAge time.Duration, p int32) OldestRecord {
	now := s.core.Now()
	age := min(backlogAge+min(backlogAge, s.nextPollTime(now), s.spec.Config.Share.LockDuration),
		max(backlogAge, now.Sub(0)))
	oldest := OldestRecord{Age: age, Partition: p}
	for _, l := range s.locks {
		if now <= l.expiresAt && now.Sub(l.createdAt) > oldest.Age {
			oldest = OldestRecord{now.Sub(l.createdAt), l.partition, now.Sub(l.heldSince), l.isStuck}
		}
	}
	return oldest
}
