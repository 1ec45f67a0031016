package consumers

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/batching"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/sharegroup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// estimateBatchRecords returns the mean size of the batch that a record of the group is written in:
// what one producer instance collects for a partition within linger.ms, up to batch.size.
func estimateBatchRecords(spec *scenario.Spec, g *group) float64 {
	sum, totalRate := 0.0, backlog.Epsilon
	for k := range g.streams {
		s := &g.streams[k]
		p, rate := &spec.Producers[s.ProducerIndex], s.unabortedRecordsBetween(0, sim.Time(spec.Duration))/spec.Duration.Seconds()
		openBatches := float64(max(1, p.Instances))
		if p.Keys.Count > 0 {
			openBatches *= float64(spec.Topics[s.TopicIndex].Partitions)
		}
		full := float64(s.Config.BatchSize) / max(1, float64(s.MeanRecordBytes))
		sum += float64(rate * min(1+rate*s.Config.Linger.Seconds()/openBatches, full))
		totalRate += rate
	}
	return max(1, sum/totalRate)
}

// A stalledBatch is the size of the batches of the records that were produced during a write stall. These
// batches keep filling while they wait, and a member acquires a whole batch even if it exceeds max.poll.records.
type stalledBatch struct {
	timespan.Span
	records float64
}

// addStalledBatches estimates the batches of each write stall of a share group's partitions. A record shares
// its batch with the rest of its instance's run for that partition, and with the instance's other runs.
func (st *Stage) addStalledBatches(g *group) {
	for _, stall := range st.Effects.WriteStalls() {
		s := &st.Streams[stall.StreamIndex]
		if !slices.Contains(g.spec.Topics, s.TopicIndex) {
			continue
		}
		p := g.partitionIndexOf(s.TopicIndex, stall.PartitionNumber)
		perChoice, perRecord := batching.SecondsPerChoice(st.Spec, s, stall.From)
		if p < 0 || perChoice == 0 || stall.RecordFraction == 0 {
			continue
		}
		producer, share := &st.Spec.Producers[s.ProducerIndex], s.RecordFractionOfPartition(stall.PartitionNumber)
		sent := min(stall.To.Sub(stall.From), s.Config.DeliveryTimeout).Seconds() / perRecord // by one instance, to all partitions
		// The batches that the instance can still send keep their usual size.
		if stall.KeepsLeader {
			sent -= float64(float64(s.Config.MaxInFlight) * g.share.batchRecords)
		}
		records := min(sent, float64(sent*share)+perChoice/perRecord, setup.RecordsPerFullBatch(producer))
		g.share.stalledBatches[p] = append(g.share.stalledBatches[p], stalledBatch{stall.Span, records})
	}
}

// nextBatchRecords returns the size of the oldest batch that waits in a partition.
func (s *shareGroup) nextBatchRecords(p int32) float64 {
	records, oldest := s.batchRecords, backlog.OldestTimestamp(s.partitions[p].backlog, s.partitions[p].blockedSince)
	for _, b := range s.stalledBatches[p] {
		if b.Contains(oldest) {
			records = max(records, b.records)
		}
	}
	return records
}

// fetchSize returns how many records one fetch acquires from a partition: a batch while the group
// keeps up, and up to max.poll.records of a backlog.
func (s *shareGroup) fetchSize(p int32) float64 {
	config, x := &s.spec.Config.Share, &s.capacity.Partitions[p]
	limit := min(s.maxPollRecords(), float64(config.MaxRecordLocks))
	batch := s.nextBatchRecords(p)
	if !config.RecordLimit {
		limit = math.Ceil(limit/batch) * batch
	}
	return min(limit, max(batch, x.Backlog))
}

// redeliveryWait returns how long a released record waits until the next batch or the timeout
// completes a fetch of its partition (docs/kafka.md C.7).
func (s *shareGroup) redeliveryWait() time.Duration {
	batches := s.recordsBetween(0, s.timeline.loadEnd) / s.batchRecords / float64(len(s.partitions))
	return min(s.spec.Config.FetchMaxWait, timespan.Scale(s.timeline.loadEnd.Sub(0), 1/max(1, batches)))
}

// concurrentFetches returns the number of brokers from which a member can hold records at once.
func (s *shareGroup) concurrentFetches() int {
	if s.spec.Config.Share.RecordLimit {
		return 1
	}
	return s.brokerCount
}

// evenThroughput returns the records per second that a partition gets if its members divide their time
// evenly among their partitions.
func (s *shareGroup) evenThroughput(p int32) (rate float64) {
	for _, i := range s.capacity.Partitions[p].Members {
		if s.isWorking(i) {
			rate += s.maxThroughput(&s.members[i]) / float64(len(s.capacity.Members[i].Partitions))
		}
	}
	return rate
}

// isOverloaded reports whether some of g.arrivalsByStream cannot be processed in the given seconds.
func (s *shareGroup) isOverloaded(seconds float64) bool {
	s.allocateCapacity(seconds)
	return slices.ContainsFunc(s.capacity.Partitions, sharegroup.Partition.HasFallenBehind)
}

// allocateCapacity determines how many records each partition delivers in a step.
func (s *shareGroup) allocateCapacity(seconds float64) {
	isCutOff := s.isCutOffFromSource()
	for i := range int32(len(s.members)) {
		rate := 0.0
		if s.isWorking(i) && !isCutOff {
			rate = s.maxThroughput(&s.members[i])
		}
		s.capacity.SetRate(i, rate, seconds)
	}
	s.pollTime = 0
	for p := range int32(len(s.partitions)) {
		s.setDemand(p, seconds)
	}
	var canFetch func(member, p int32) bool
	if len(s.connectivity.cuts) > 0 {
		canFetch = func(member, p int32) bool { return s.connectivity.canFetch(member, p, s.now) }
	}
	s.capacity.Allocate(s.locks, s.now, canFetch)
}

// setDemand determines how many deliveries a partition can use in a step.
func (s *shareGroup) setDemand(p int32, seconds float64) {
	x, waiting, arrivals := &s.partitions[p], 0.0, 0.0
	if !s.isServed(p) {
		s.capacity.SetDemand(p, 0, 0)
		return
	}
	for k, n := range s.arrivalsByStream {
		if s.streams[k].groupTopicIndex == x.topicIndex {
			arrivals += float64(n * s.streams[k].currentFractionOfPartition(x.partitionNumber))
		}
	}
	if x.blockedSince != sim.Never {
		waiting = s.blockedBacklog(p, s.now) + x.aboveHighWatermark.Count
	}
	if s.capacity.SetDemand(p, waiting, arrivals); !s.capacity.HasWorkers(p) {
		return
	}
	pollSeconds := s.capacity.Plan(p, sharegroup.Fetch{
		Records:        s.fetchSize(p),
		IsStalledBatch: s.nextBatchRecords(p) > max(s.maxPollRecords(), s.batchRecords),
		MaxPerMember:   min(s.concurrentFetches(), max(1, len(s.blockedPartitions))),
		MaxRate:        min(s.fetchLimits.rateFromLeader(x, s.now), s.remoteFetchRate(p)),
	}, seconds)
	if waiting > 0 {
		s.pollTime = max(s.pollTime, timespan.Scale(time.Second, min(pollSeconds, time.Hour.Seconds())))
	}
}

// applyRateLimit scales a step's deliveries down to the group's quota, link or forwarding limit.
func (s *shareGroup) applyRateLimit(next sim.Time) {
	rate, isQuota := s.quota.maxRate(s.now, next)
	if s.capacity.LimitTotal(rate*next.Sub(s.now).Seconds()) && isQuota {
		s.quota.addThrottledTime(next.Sub(s.now))
	}
}

// isRemote reports whether the oldest waiting record of a partition is only in the object store.
func (s *shareGroup) isRemote(p int32) bool {
	x := &s.partitions[p]
	return s.remoteReads.IsEnabled() &&
		s.remoteReads.IsRemote(x.topicIndex, min(x.blockedSince, backlog.OldestTimestamp(x.backlog, s.now)))
}

// remoteFetchRate returns the records per second that a partition can get from the object store.
func (s *shareGroup) remoteFetchRate(p int32) float64 {
	if !s.isRemote(p) {
		return math.Inf(1)
	}
	partitions := math.Ceil(float64(len(s.capacity.Members[s.partitions[p].ownerIndex].Partitions)) / float64(s.brokerCount))
	return s.remoteReads.ShareFetchRate(partitions, s.fetchSize(p))
}
