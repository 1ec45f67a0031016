package consumers

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/baseline"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/sharegroup"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A latencyRun merges consecutive equal latency ranges, which most partitions of a step have, so
// that they are added to their sketch only once.
type latencyRun struct {
	sketch      *stats.Sketch
	first, last time.Duration
	records     float64
}

func (r *latencyRun) add(sketch *stats.Sketch, first, last time.Duration, records float64) {
	if sketch != r.sketch || (first-r.first).Abs()+(last-r.last).Abs() > first/100 { // 1 % is the precision of a sketch.
		r.flush()
		*r = latencyRun{sketch, first, last, 0}
	}
	r.records += records
}

func (r *latencyRun) flush() {
	if r.records > 0 {
		backlog.AddUniformDistribution(r.sketch, r.first, r.last, r.records)
	}
	r.records = 0
}

// countBaselineRecords adds the records that were processed out of order or twice while the group
// kept up on average.
func (s *shareGroup) countBaselineRecords(baselines []baseline.Weighted) {
	duplicates, held, duration := 0.0, 0.0, backlog.Epsilon
	for _, b := range baselines {
		s.outOfOrder += float64(b.RecordCount * b.Baseline.OutOfOrderFraction)
		duplicates += float64(b.RecordCount * b.Baseline.DuplicateFraction)
		lag := b.Baseline.LagRecords // Without a backlog, the lag consists mostly of the polls in progress.
		held = held + b.DurationNanos*lag.Sum()/max(1, float64(lag.Count()))/b.Baseline.MemberCount
		duration = duration + b.DurationNanos
	}
	for topic, polls := range s.interruptedPolls {
		s.metrics.duplicatesByTopic[topic] += duplicates/float64(len(s.interruptedPolls)) +
			float64(polls*min(held/duration, max(s.batchRecords, s.maxPollRecords())))
	}
}

// addResults adds the reordered records to the group's results. A share group has no rebalance pauses.
func (s *shareGroup) addResults(out *tally.Group) {
	out.LongestRebalancePause, out.HasRebalancePause = 0, false
	all := max(s.recordsBetween(0, s.now), backlog.Epsilon)
	for k := range s.streams {
		out.ConsumptionByTopic[s.streams[k].groupTopicIndex].OutOfOrderRecords += rounding.ToInt(
			s.outOfOrder * s.streams[k].unabortedRecordsBetween(0, s.now) / all)
	}
}

// countExpiredLocks counts the duplicates of a step. No lock expires until polls have been too long for a
// whole lock duration, but the batch of a write stall is repeated in full.
func (s *shareGroup) countExpiredLocks(p int32, length time.Duration) {
	step, duration := &s.capacity.Partitions[p], &s.expiryDurations[p]
	if *duration += length; step.DeliveriesPerRecord <= 1 {
		*duration = 0
	}
	fraction := min(1, max(0, float64(*duration-s.spec.Config.Share.LockDuration)/float64(length)))
	if step.HasStalledBatch {
		fraction = 1
	}
	s.metrics.duplicatesByTopic[s.partitions[p].topicIndex] += float64(fraction * step.Delivered * (step.DeliveriesPerRecord - 1))
}

// countRestOfExpiredPolls counts the records with expired locks that a member still holds when it regains
// its speed. If it needs c seconds for its fetches, it is at a random point of them, and holds
// (c − lock duration)² / 2c seconds of such records on average.
func (s *shareGroup) countRestOfExpiredPolls(member int32) {
	m, lock, held := &s.capacity.Members[member], s.spec.Config.Share.LockDuration, 0.0
	for _, p := range s.fetchedPartitions(member) {
		if s.expiryDurations[p] >= lock {
			held += s.capacity.Partitions[p].PollRecords
		}
	}
	if late := held - float64(m.Rate*lock.Seconds()); late > 0 {
		s.metrics.duplicatesByTopic[s.partitions[m.Partitions[0]].topicIndex] += late * late / (2 * held)
	}
}

// countFailedAcknowledgements counts a step's duplicates in a partition whose state cannot be written. A member
// waits until its acknowledgement fails, and then acquires the oldest available records. Each record is therefore
// processed once for each delivery that the limit allows (completeShareStateRequest in models/batch).
func (s *shareGroup) countFailedAcknowledgements(p int32, next sim.Time) {
	x, failing := &s.partitions[p], time.Duration(0)
	for _, w := range s.failingWrites[p] {
		failing = max(failing, min(w.To, next).Sub(max(w.From, s.now)))
	}
	if failing == 0 || x.recordsVisibleAt > s.now {
		return
	}
	polls := s.concurrentPolls(p)
	if polls == 0 {
		return
	}
	config := &s.spec.Config.Share
	held := min(polls*s.maxPollRecords(), float64(config.MaxRecordLocks), s.blockedBacklog(p, s.now))
	cycleSeconds := sharegroup.StateRetryTime().Seconds() + held/s.evenThroughput(p)
	s.metrics.duplicatesByTopic[x.topicIndex] += float64(
		held * failing.Seconds() / cycleSeconds * (1 - 1/float64(config.DeliveryLimit)))
}
