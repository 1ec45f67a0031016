package sharegroup

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
)

// Step simulates the time until next, at no more than maxRate records per second, and reports whether that rate
// was the limit. It blocks the partitions that fall behind, and drains the backlogs of all blocked partitions.
func (s *Group) Step(next sim.Time, maxRate float64) (isLimited bool) {
	seconds := next.Sub(s.core.Now()).Seconds()
	s.allocateCapacity(seconds)
	isLimited = s.capacity.limitTotal(maxRate * seconds)
	for p := range int32(len(s.partitions)) {
		if x := &s.capacity.partitions[p]; x.isStalled() {
			s.core.Stall(p)
		} else if x.hasFallenBehind() {
			s.core.Block(p)
		}
	}
	s.locks.charge(&s.capacity)
	for _, p := range s.core.BlockedPartitions() {
		s.countFailedAcknowledgements(p, next)
		s.deliver(p, next)
		s.advancePolls(p)
	}
	return isLimited
}

// deliver drains the backlog of a partition that can be read, and counts the repeated and reordered records.
func (s *Group) deliver(p int32, next sim.Time) {
	now := s.core.Now()
	x := s.core.PartitionState(p)
	step := &s.capacity.partitions[p]
	if !x.IsServed || (step.isStalled() && !s.core.CanFetch(x.Owner, p, now)) {
		return
	}
	s.core.Drain(p, next, step.arrivals, step.delivered)
	s.countExpiredLocks(p, next.Sub(now))
	// Only the member with the newest fetch is in order, apart from the last record of each fetch.
	s.outOfOrder += float64(step.delivered * (1 - 1/max(1, step.workers)) * (1 - 1/step.pollRecords))
}

// EndBacklog records that a partition with an empty backlog has caught up. It returns false, and does nothing, if
// the partition was stalled in the last step.
func (s *Group) EndBacklog(p int32) bool {
	if s.capacity.partitions[p].isStalled() {
		return false
	}
	s.capacity.clearBacklog(p)
	s.expiryDurations[p] = 0
	s.openPolls[p] = openPolls{}
	return true
}

// IsOverloaded reports whether some of the arrivals in View.Demand cannot be processed in the given seconds.
func (s *Group) IsOverloaded(seconds float64) bool {
	s.allocateCapacity(seconds)
	return slices.ContainsFunc(s.capacity.partitions, partitionPlan.hasFallenBehind)
}

// allocateCapacity determines how many records each partition delivers in a step.
func (s *Group) allocateCapacity(seconds float64) {
	isCutOff := s.core.IsCutOff()
	for i := range int32(len(s.capacity.members)) {
		rate := 0.0
		if s.core.IsWorking(i) && !isCutOff {
			rate = s.core.Throughput(i)
		}
		s.capacity.setRate(i, rate, seconds)
	}
	s.pollTime = 0
	for p := range int32(len(s.partitions)) {
		s.setDemand(p, seconds)
	}
	var canFetch func(member, p int32) bool
	now := s.core.Now()
	if len(s.core.Cuts()) > 0 {
		canFetch = func(member, p int32) bool { return s.core.CanFetch(member, p, now) }
	}
	s.capacity.allocate(s.locks, now, canFetch)
}

// setDemand determines how many deliveries a partition can use in a step.
func (s *Group) setDemand(p int32, seconds float64) {
	x := s.core.PartitionState(p)
	if !x.IsServed {
		s.capacity.setDemand(p, 0, 0)
		return
	}
	waiting, arrivals := s.core.Demand(p)
	s.capacity.setDemand(p, waiting, arrivals)
	if !s.capacity.hasWorkers(p) {
		return
	}
	records := s.fetchSize(p)
	partitionsPerFetch := math.Ceil(float64(len(s.capacity.members[x.Owner].partitions)) / float64(s.brokerCount))
	pollSeconds := s.capacity.plan(p, fetchPlan{
		records:        records,
		isStalledBatch: s.nextBatchRecords(p) > max(s.config.MaxPollRecords, s.config.BatchRecords),
		maxPerMember:   min(s.ConcurrentFetches(), max(1, len(s.core.BlockedPartitions()))),
		maxRate:        s.core.MaxFetchRate(p, partitionsPerFetch, records),
	}, seconds)
	if waiting > 0 {
		s.pollTime = max(s.pollTime, timespan.Scale(time.Second, min(pollSeconds, time.Hour.Seconds())))
	}
}

// EvenThroughput returns the records per second that a partition gets if its members divide their time
// evenly among their partitions.
func (s *Group) EvenThroughput(p int32) (rate float64) {
	for _, i := range s.capacity.partitions[p].members {
		if s.core.IsWorking(i) {
			rate += s.core.Throughput(i) / float64(len(s.capacity.members[i].partitions))
		}
	}
	return rate
}

// CheckForCollapses stalls the partitions that collapse now, and returns the time of the next check.
func (s *Group) CheckForCollapses() sim.Time {
	now := s.core.Now()
	next, isDue := s.collapse.nextCheck(now, s.config.LoadEnd)
	if !isDue {
		return next
	}
	rate := s.core.RecordsBetween(now, next) / next.Sub(now).Seconds()
	if !s.isSampleRelevant(rate) {
		return next
	}
	collapsed, stall := s.collapse.advance(now, rate, func(p int32) float64 {
		if !s.core.PartitionState(p).IsServed {
			return math.Inf(1)
		}
		return s.capacity.partitions[p].backlog
	})
	for _, p := range collapsed {
		s.core.BlockUntil(p, now.Add(stall))
	}
	return next
}

// maxSampledUtilization is the load, relative to the members' capacity, above which the fluid queue
// builds a backlog so quickly that a sample adds nothing.
const maxSampledUtilization = 1.1

// isSampleRelevant reports whether the batch model's sample describes the group at the given records per second.
func (s *Group) isSampleRelevant(rate float64) bool {
	members := s.core.RunningMemberCount()
	utilization := rate / s.core.UsualThroughput() / float64(max(1, members))
	if s.spec.Autoscaler != nil && members > s.spec.Members && utilization < impact.AutoscaledUtilization {
		return false // The sampled group has fewer members.
	}
	return rate > 0 && utilization <= maxSampledUtilization
}

// A Limit is what keeps a partition from delivering more records in a step.
type Limit uint8

// These are the limits.
const (
	MemberCapacity Limit = iota // the members are busy, or no record waits
	NoWorkers                   // no member of the partition can process records
	NoConnection                // its members cannot reach its leader
	InFlightWindow              // acquired records fill the partition's window
	FetchRate                   // see View.MaxFetchRate
)

// LimitOf returns the limit of a served partition in the last step, and the fraction of its deliveries that repeated
// records whose locks had expired.
func (s *Group) LimitOf(p int32) (limit Limit, repeatedFraction float64) {
	switch x := &s.capacity.partitions[p]; {
	case !s.capacity.hasWorkers(p):
		return NoWorkers, 0
	case x.isStalled() && !s.core.CanFetch(s.core.PartitionState(p).Owner, p, s.core.Now()):
		return NoConnection, 0
	case x.wanted > backlog.Epsilon: // The members have not used up what the other limits allow.
		return MemberCapacity, 1 - 1/x.deliveriesPerRecord
	default:
		return x.limit, 1 - 1/x.deliveriesPerRecord
	}
}
