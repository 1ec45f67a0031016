package consumers

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/batching"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/sharegroup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

func (s *shareGroup) holdsNoLocks() bool { return s == nil || !s.locks.AnyHeld(s.now) }

// fetchedPartitions returns one partition for each fetch that a member can have at a time.
func (s *shareGroup) fetchedPartitions(member int32) []int32 {
	own := s.capacity.Members[member].Partitions
	return own[:min(len(own), s.concurrentFetches())]
}

// holdLocks locks the records that a member has acquired when it stops, and those that its pending fetches
// still acquire. A member that hangs keeps fetching until it has records. holder is NoMember if the locks can
// only expire.
func (s *shareGroup) holdLocks(member, holder int32, hangs bool) {
	for _, p := range s.fetchedPartitions(member) {
		if hangs && s.recordsBetween(s.now, s.now.Add(time.Second)) > 0 || s.drawIsProcessing(member, p) ||
			s.drawFetchSuccess(member, p) {
			s.addLock(holder, p, backlog.OldestTimestamp(s.partitions[p].backlog, s.now), sim.Never)
		}
	}
}

// holdLocksOfCutOffMembers locks the records of the members that lose a leader now. Such a member finishes its
// poll but cannot acknowledge it, or never receives the response to its pending fetch. The locks do not matter
// if no other member can reach the leader.
func (s *shareGroup) holdLocksOfCutOffMembers() {
	for i := range s.connectivity.cuts {
		for member := range int32(len(s.members)) {
			for _, p := range s.fetchedPartitions(member) {
				s.holdLocksDuring(s.connectivity.cuts[i].StallOf(member, p), member, p)
			}
		}
	}
}

// holdLocksDuring locks a member's records of one partition, if the member's stall begins now.
func (s *shareGroup) holdLocksDuring(stall timespan.Span, member, p int32) {
	canFetch := func(other int32) bool { return s.connectivity.canFetchDuring(other, p, stall) }
	if stall.From != s.now || stall.To <= s.now || !s.isWorking(member) ||
		!slices.ContainsFunc(s.capacity.Partitions[p].Members, canFetch) {
		return
	}
	if s.drawIsProcessing(member, p) {
		if s.addLock(sharegroup.NoMember, p, sim.Never, stall.To); stall.To.Sub(s.now) > s.spec.Config.Share.LockDuration {
			s.redeliverPolls(p, 1)
		}
	} else if s.drawFetchSuccess(member, p) {
		s.addLock(sharegroup.NoMember, p, s.now, stall.To)
	}
}

// addLock locks one fetch of a partition until it is released or expires.
func (s *shareGroup) addLock(holder, p int32, createdAt, releasedAt sim.Time) {
	config := &s.spec.Config.Share
	s.locks = append(s.locks, sharegroup.Lock{
		Member: holder, Partition: p, Records: s.fetchSize(p), Room: float64(config.MaxRecordLocks),
		CreatedAt: createdAt, ExpiresAt: min(releasedAt, s.now.Add(config.LockDuration)),
	})
}

// drawIsProcessing reports whether a member is processing the fetch that contains a partition.
func (s *shareGroup) drawIsProcessing(member, p int32) bool {
	if s.capacity.Partitions[p].Backlog > 0 {
		return true
	}
	capacity := s.maxThroughput(&s.members[member]) * float64(max(1, s.metrics.runningMemberCount))
	busyFraction := s.recordsBetween(s.now, s.now.Add(time.Second)) / capacity
	return s.random.Float64()*float64(len(s.fetchedPartitions(member))) < busyFraction
}

// drawFetchSuccess reports whether a member's pending fetch acquires records before fetch.max.wait.ms ends it.
// If x records arrive per wait as a Poisson process, a fetch times out with probability e^−x, and lasts
// (1 − e^−x) / x waits on average. The member therefore spends x / (e^x − 1) of its idle time in such fetches.
func (s *shareGroup) drawFetchSuccess(member, p int32) bool {
	partitionsPerFetch := float64(len(s.capacity.Members[member].Partitions)) / float64(len(s.fetchedPartitions(member)))
	x := s.drawArrivalRate(p) * partitionsPerFetch * s.spec.Config.FetchMaxWait.Seconds()
	return x > 0 && s.random.Float64() >= x/math.Expm1(x)
}

// drawArrivalRate returns the rate per second at which the next record of a stream reaches a partition. Without
// keys, it depends on whether an instance is writing to the partition or has yet to choose it.
func (st *Stage) drawArrivalRate(s *recordstream.Stream, partition int, at sim.Time, random *rng.Stream) float64 {
	perChoice, perRecord := batching.SecondsPerChoice(st.Spec, s, at)
	instances, share := float64(st.Spec.Producers[s.ProducerIndex].Instances), s.RecordFractionOfPartition(partition)
	if perChoice <= perRecord {
		return s.RateAt(at) * share
	}
	rate := instances * share / perChoice
	if !random.Bernoulli(math.Pow(1-share, instances)) {
		rate += 1 / perRecord
	}
	return rate
}

// releaseLocks ends a member's locks. A member that resumes processes its records even if their
// locks have expired and another member has processed them.
func (s *shareGroup) releaseLocks(member int32, resumes bool) {
	var expired sharegroup.Locks
	if s.locks, expired = s.locks.Release(member, s.now); resumes {
		for _, l := range expired {
			s.metrics.addDuplicates(s.partitions[l.Partition].topicIndex, l.Records)
		}
	}
}
