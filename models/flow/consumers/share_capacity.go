package consumers

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/batching"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka/share"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// estimateBatchRecords returns the mean size of the batch that a record of the group is written in:
// what one producer instance collects for a partition within linger.ms, up to batch.size.
func estimateBatchRecords(spec *scenario.Spec, g *Group) float64 {
	sum, totalRate := 0.0, backlog.Epsilon
	for k := range g.Streams {
		s := &g.Streams[k]
		p, rate := &spec.Producers[s.ProducerIndex], s.UnabortedRecordsBetween(0, sim.Time(spec.Duration))/spec.Duration.Seconds()
		openBatches := float64(max(1, p.Instances))
		if p.Keys.Count > 0 {
			openBatches *= float64(spec.Topics[s.TopicIndex].Partitions)
		}
		sum += float64(rate * min(1+rate*s.Config.Linger.Seconds()/openBatches,
			float64(s.Config.BatchSize)/max(1, float64(s.MeanRecordBytes))))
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
func (st *Stage) addStalledBatches(g *Group) {
	for _, stall := range st.Effects.WriteStalls() {
		s := &st.Streams[stall.StreamIndex]
		if !slices.Contains(g.Spec.Topics, s.TopicIndex) {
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
			sent -= float64(float64(s.Config.MaxInFlight) * g.Share.batchRecords)
		}
		records := min(sent, float64(sent*share)+perChoice/perRecord, setup.RecordsPerFullBatch(producer))
		g.Share.stalledBatches[p] = append(g.Share.stalledBatches[p], stalledBatch{stall.Span, records})
	}
}

// nextBatchRecords returns the size of the oldest batch that waits in a partition.
func (s *ShareGroup) nextBatchRecords(p int32) float64 {
	records, oldest := s.batchRecords, backlog.OldestTimestamp(s.Partitions[p].backlog, s.Partitions[p].BlockedSince)
	for _, b := range s.stalledBatches[p] {
		if b.Contains(oldest) {
			records = max(records, b.records)
		}
	}
	return records
}

// fetchSize returns how many records one fetch acquires from a partition: a batch while the group
// keeps up, and up to max.poll.records of a backlog.
func (s *ShareGroup) fetchSize(p int32) float64 {
	config, x := &s.Spec.Config.Share, &s.shared[p]
	limit := min(s.maxPollRecords(), float64(config.MaxRecordLocks))
	batch := s.nextBatchRecords(p)
	if !config.RecordLimit {
		limit = math.Ceil(limit/batch) * batch
	}
	return min(limit, max(batch, x.backlog))
}

// redeliveryWait returns how long a released record waits until the next batch or the timeout
// completes a fetch of its partition (docs/kafka.md C.7).
func (s *ShareGroup) redeliveryWait() time.Duration {
	batches := s.recordsBetween(0, s.Timeline.LoadEnd) / s.batchRecords / float64(len(s.shared))
	return min(s.Spec.Config.FetchMaxWait, timespan.Scale(s.Timeline.LoadEnd.Sub(0), 1/max(1, batches)))
}

// concurrentFetches returns the number of brokers from which a member can hold records at once.
func (s *ShareGroup) concurrentFetches() int {
	if s.Spec.Config.Share.RecordLimit {
		return 1
	}
	return s.brokerCount
}

// evenThroughput returns the records per second that a partition gets if its members divide their time
// evenly among their partitions.
func (s *ShareGroup) evenThroughput(p int32) (rate float64) {
	for _, i := range s.shared[p].members {
		if s.isWorking(i) {
			rate += s.maxThroughput(&s.Members[i]) / float64(len(s.sharers[i].partitions))
		}
	}
	return rate
}

// isOverloaded reports whether some of g.arrivalsByStream cannot be processed in the given seconds.
func (s *ShareGroup) isOverloaded(seconds float64) bool {
	s.allocateCapacity(seconds)
	return slices.ContainsFunc(s.shared, sharedPartition.hasFallenBehind)
}

// hasFallenBehind reports whether the step's arrivals were not all processed at their first delivery.
func (x sharedPartition) hasFallenBehind() bool {
	return x.delivered < x.arrivals-backlog.Epsilon || x.arrivals > 0 && x.deliveriesPerRecord > 1
}

// isStalled reports whether records arrive in the step, but none is delivered.
func (x sharedPartition) isStalled() bool { return x.arrivals > 0 && x.delivered == 0 }

// allocateCapacity determines how many records each partition delivers in a step. Members with one
// partition go first, because a member with several spends its time where records are waiting.
func (s *ShareGroup) allocateCapacity(seconds float64) {
	isCutOff := s.isCutOffFromSource()
	for i := range s.sharers {
		m := &s.sharers[i]
		if m.rate = 0; s.isWorking(int32(i)) && !isCutOff {
			m.rate = s.maxThroughput(&s.Members[i])
		}
		m.spare = m.rate * seconds
	}
	s.pollTime = 0
	for p := range int32(len(s.shared)) {
		s.setDemand(p, seconds)
	}
	for _, h := range s.heldLocks {
		if x := &s.shared[h.partition]; s.isLockHeld(h) {
			x.wanted = min(x.wanted, max(0, h.room))
		}
	}
	const maxRounds = 10 // each round satisfies a partition of a member or uses up the member's capacity
	s.offerCapacity(1)
	for range maxRounds {
		if !s.offerCapacity(len(s.shared)) {
			break
		}
	}
}

// setDemand determines how many deliveries a partition can use in a step. Its in-flight window has
// room for a limited number of fetches, and any further members are idle.
func (s *ShareGroup) setDemand(p int32, seconds float64) {
	x, at := &s.shared[p], &s.Partitions[p]
	*x = sharedPartition{members: x.members, deliveriesPerRecord: 1, pollRecords: 1}
	if !s.isServed(p) {
		return
	}
	for k, n := range s.arrivalsByStream {
		if s.Streams[k].GroupTopicIndex == at.TopicIndex {
			x.arrivals += float64(n * s.Streams[k].CurrentFractionOfPartition(at.PartitionNumber))
		}
	}
	if at.BlockedSince != sim.Never {
		x.backlog = s.blockedBacklog(p, s.Now) + at.aboveHighWatermark.Count
	}
	members, rate, slowest, fetches := 0.0, 0.0, math.Inf(1), 0.0
	for _, i := range x.members {
		if m := &s.sharers[i]; m.rate > 0 {
			members, rate, slowest = members+1, rate+m.rate, min(slowest, m.rate)
			fetches += float64(min(len(m.partitions), s.concurrentFetches(), max(1, len(s.BlockedPartitions))))
		}
	}
	if members == 0 {
		return
	}
	config := &s.Spec.Config.Share
	x.pollRecords, x.hasStalledBatch = s.fetchSize(p), s.nextBatchRecords(p) > max(s.maxPollRecords(), s.batchRecords)
	fetchesInWindow, pollSeconds := max(1, float64(config.MaxRecordLocks)/x.pollRecords), x.pollRecords*members/rate
	x.workers = min(members, fetchesInWindow)
	x.deliveriesPerRecord = share.ExpectedDeliveries(config, x.pollRecords, members/rate, fetches/members)
	// The window moves on when its oldest fetch is acknowledged, or the lock of a slow member expires.
	windowSeconds := max(pollSeconds, min(x.pollRecords/slowest, config.LockDuration.Seconds()+pollSeconds))
	x.wanted = min((x.backlog+x.arrivals)*x.deliveriesPerRecord,
		min(fetchesInWindow*x.pollRecords/windowSeconds, s.fetchRateLimit(p), s.remoteFetchRate(p))*seconds)
	if x.backlog > 0 {
		s.pollTime = max(s.pollTime, timespan.Scale(time.Second, min(pollSeconds, time.Hour.Seconds())))
	}
}

// fetchRateLimit returns the records per second that a slow broker or network delivers for a partition.
func (s *ShareGroup) fetchRateLimit(p int32) float64 {
	x := &s.Partitions[p]
	for k := range s.fetchLimits {
		if l := &s.fetchLimits[k]; l.Contains(s.Now) && x.PartitionNumber < len(l.replicasByTopic[x.TopicIndex]) {
			if rate, ok := l.reads.FetchLimit(int(x.OwnerIndex)+1, l.replicasByTopic[x.TopicIndex][x.PartitionNumber][0]); ok {
				return rate
			}
		}
	}
	return math.Inf(1)
}

// offerCapacity lets each member with at most maxPartitions divide its spare capacity evenly among
// those of them that want more. It reports whether any member had something to offer.
func (s *ShareGroup) offerCapacity(maxPartitions int) (hasOffers bool) {
	for i := range s.sharers {
		m, wanting := &s.sharers[i], 0.0
		if m.offer = 0; m.spare <= backlog.Epsilon || len(m.partitions) > maxPartitions {
			continue
		}
		for _, p := range m.partitions {
			if s.shared[p].wanted > 0 && s.connectivity.canFetch(int32(i), p, s.Now) {
				wanting++
			}
		}
		if wanting > 0 {
			m.offer, hasOffers = m.spare/wanting, true
		}
	}
	for p := 0; hasOffers && p < len(s.shared); p++ {
		s.takeOffers(int32(p))
	}
	return hasOffers
}

func (s *ShareGroup) takeOffers(p int32) {
	x, offered := &s.shared[p], 0.0
	for _, i := range x.members {
		if s.connectivity.canFetch(i, p, s.Now) {
			offered += s.sharers[i].offer
		}
	}
	taken := min(offered, x.wanted)
	if taken <= 0 {
		return
	}
	x.wanted, x.delivered = x.wanted-taken, x.delivered+taken/x.deliveriesPerRecord
	for _, i := range x.members {
		if s.connectivity.canFetch(i, p, s.Now) {
			s.sharers[i].spare -= s.sharers[i].offer * taken / offered
		}
	}
}

// applyRateLimit scales a step's deliveries down to the group's quota, link or forwarding limit.
func (s *ShareGroup) applyRateLimit(next sim.Time) {
	rate, isQuota := s.quota.maxRate(s.Now, next)
	allowed, total := rate*next.Sub(s.Now).Seconds(), 0.0
	for p := range s.shared {
		total += s.shared[p].delivered
	}
	if total <= allowed {
		return
	}
	for p := range s.shared {
		s.shared[p].delivered *= allowed / total
	}
	if isQuota {
		s.quota.throttledTime += next.Sub(s.Now)
	}
}

// isRemote reports whether the oldest waiting record of a partition is only in the object store.
func (s *ShareGroup) isRemote(p int32) bool {
	x := &s.Partitions[p]
	return s.RemoteReads.IsEnabled() &&
		s.RemoteReads.IsRemote(x.TopicIndex, min(x.BlockedSince, backlog.OldestTimestamp(x.backlog, s.Now)))
}

// remoteFetchRate returns the records per second that a partition can get from the object store.
func (s *ShareGroup) remoteFetchRate(p int32) float64 {
	if !s.isRemote(p) {
		return math.Inf(1)
	}
	partitions := math.Ceil(float64(len(s.sharers[s.Partitions[p].OwnerIndex].partitions)) / float64(s.brokerCount))
	return s.RemoteReads.ShareFetchRate(partitions, s.fetchSize(p))
}
