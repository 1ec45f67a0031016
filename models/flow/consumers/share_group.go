package consumers

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/rebalance"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/sharegroup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A shareGroup holds what a share group needs beyond its group. Its backlog belongs to
// partitions, not to members: a partition with a backlog is listed in BlockedPartitions, where lag,
// retention and autoscalers find it, and each step drains it with the capacity of its members. No
// member is ever marked as lagging, and a partition's ownerIndex is any one of its members.
type shareGroup struct {
	*group
	capacity     sharegroup.Capacity
	locks        sharegroup.Locks
	brokerCount  int
	batchRecords float64 // records per producer batch
	shortestStep time.Duration
	pollTime     time.Duration // longest poll of the last step
	outOfOrder   float64
	// interruptedPolls counts, by topic, the polls without a backlog whose acknowledgement was lost.
	// Their size is known only from the baselines.
	interruptedPolls []float64
	latencies        latencyRun
	collapse         sharegroup.CollapseTimer
	stalledBatches   [][]stalledBatch  // indexed like partitions
	openPolls        []openPolls       // indexed like partitions
	failingWrites    [][]timespan.Span // when the writes of each partition's state use up their attempts
	expiryDurations  []time.Duration   // how long each partition's polls have been too long for their locks
	// firstRecordTime draws when a partition receives its next record. It is the current time unless
	// records are rare.
	firstRecordTime func(p int32) sim.Time
	// drawArrivalRate draws the rate per second at which a partition receives its next record.
	drawArrivalRate func(p int32) float64
}

// A share group's step is an eighth of the age of its backlog, because a fluid queue changes
// linearly between events. The shortest step is 1 s in a simulated day.
const (
	shareLagAgeToStepRatio = 8
	maxShareSteps          = 86_400
)

// newShareGroup returns nil for a consumer group.
func newShareGroup(spec *scenario.Spec, g *group) *shareGroup {
	if !g.spec.IsShareGroup() {
		return nil
	}
	return &shareGroup{
		group: g, capacity: sharegroup.NewCapacity(g.spec, len(g.partitions)),
		interruptedPolls: make([]float64, len(g.spec.Topics)), expiryDurations: make([]time.Duration, len(g.partitions)),
		stalledBatches: make([][]stalledBatch, len(g.partitions)), openPolls: make([]openPolls, len(g.partitions)),
		failingWrites:   make([][]timespan.Span, len(g.partitions)),
		firstRecordTime: func(int32) sim.Time { return g.now },
		brokerCount:     len(spec.Clusters[g.spec.Cluster].Brokers), batchRecords: estimateBatchRecords(spec, g),
		shortestStep: min(max(2*setup.ShortestGroupStep, spec.Duration/maxShareSteps), longestGroupStep),
	}
}

// prepareShareGroup adds the stalls and backlogs that only a share group has.
func (st *Stage) prepareShareGroup(g *group) {
	s := g.share
	if s == nil {
		return
	}
	state := sharegroup.FindStateOutages(st.Run, st.Incidents, st.Faults.BrokerFaults(), g.index, s.utilizationBefore)
	g.timeline.addReadOutages(state.ReadOutages...)
	sample := sharegroup.NewCollapseSampler(st.Run, g.index, st.Producers.PeakPartitionRate)
	s.failingWrites, s.collapse = state.FailingWrites, sharegroup.NewCollapseTimer(st.Seed, g.spec.Name, len(g.partitions), sample)
	st.addStalledBatches(g)
	s.firstRecordTime = func(p int32) sim.Time {
		x := effects.ReadOutage{From: g.now, RecordsVisibleAt: g.now.Add(g.spec.Config.Share.LockDuration)}
		st.Incidents.StartAtFirstRecord(&x, g.spec.Topics[g.partitions[p].topicIndex], g.partitions[p].partitionNumber, 0)
		return x.From
	}
	s.drawArrivalRate = func(p int32) (rate float64) {
		x := &g.partitions[p]
		for _, i := range st.StreamIndexesByTopic[g.spec.Topics[x.topicIndex]] {
			rate += st.drawArrivalRate(&st.Streams[i], x.partitionNumber, g.now, &g.random)
		}
		return rate
	}
}

// utilizationBefore returns the load of the second before the given time, relative to the members' capacity.
func (s *shareGroup) utilizationBefore(at sim.Time) float64 {
	return s.recordsBetween(max(0, at.Add(-time.Second)), at) / s.usualThroughput() / float64(max(1, s.spec.Members))
}

// stallPartition blocks a partition that no member serves. Its lag begins with its next record.
func (s *shareGroup) stallPartition(p int32) {
	if x := &s.partitions[p]; x.blockedSince == sim.Never {
		s.blockPartition(&effects.ReadOutage{Partition: p})
		x.blockedSince = s.firstRecordTime(p)
	}
}

// applyAssignment applies a change of the assignment, which does not interrupt the partition's other members.
func (s *shareGroup) applyAssignment(v *rebalance.OwnershipChange) {
	s.capacity.Assign(v)
	x, members := &s.partitions[v.Partition], s.capacity.Partitions[v.Partition].Members
	if len(members) == 0 {
		s.stallPartition(v.Partition)
		x.ownerIndex = noOwner
		return
	}
	if x.blockedSince == sim.Never {
		s.adjustMemberShares(v.Partition, x.ownerIndex, -1)
		s.adjustMemberShares(v.Partition, members[0], 1)
	}
	x.ownerIndex = members[0]
	s.applyOffsetReset(v.Partition)
}

// advance simulates the group up to the given time.
func (s *shareGroup) advance(end sim.Time) {
	for s.now < end {
		until := min(end, s.checkForCollapses())
		if deadline := s.membership.NextDeadline(); deadline > s.now { // A session can expire without any lag.
			until = min(until, deadline)
		}
		if at := s.lagFreeUntil(until); at > s.now && s.holdsNoLocks() {
			s.skipLagFreePeriod(at)
			s.applyOwnershipChanges()
			continue
		}
		s.runShareStep(min(until, s.stepEnd()))
	}
}

// stepEnd returns the end of the next step, which is no later than the end of a stall.
func (s *shareGroup) stepEnd() sim.Time {
	end := s.now.Add(s.shortestStep)
	if s.membership.IsQuiescentUntilPoll() {
		end = max(end, s.now.Add(min(s.oldestRecordAge()/shareLagAgeToStepRatio, longestGroupStep)))
	}
	stopAt := func(at sim.Time) {
		if at > s.now-sim.Time(setup.ShortestGroupStep) { // The step after a stall is short too, to observe the peak of the lag.
			end = min(end, max(at, s.now.Add(setup.ShortestGroupStep)))
		}
	}
	for _, h := range s.locks {
		stopAt(h.ExpiresAt)
	}
	for _, p := range s.blockedPartitions {
		stopAt(s.partitions[p].consumableAt)
		stopAt(s.partitions[p].recordsVisibleAt)
	}
	return end
}

func (s *shareGroup) runShareStep(next sim.Time) {
	defer s.sampleForwardBacklog(s.now)
	for k := range s.streams {
		s.arrivalsByStream[k] = s.streams[k].unabortedRecordsBetween(s.now, next)
	}
	s.keepsUpUntil = 0
	s.beginRemoteReads()
	s.allocateCapacity(next.Sub(s.now).Seconds())
	s.applyRateLimit(next)
	for p := range int32(len(s.partitions)) {
		if x := &s.capacity.Partitions[p]; x.IsStalled() {
			s.stallPartition(p)
		} else if x.HasFallenBehind() {
			s.blockPartition(&effects.ReadOutage{Partition: p})
		}
	}
	s.locks.Charge(&s.capacity)
	for _, p := range s.blockedPartitions {
		if s.isRemote(p) {
			s.remoteReads.Record(next, s.capacity.Partitions[p].Delivered, s.capacity.Partitions[p].Arrivals)
		}
		s.countFailedAcknowledgements(p, next)
		s.drainBacklog(p, next)
		s.advancePolls(p)
	}
	s.latencies.flush()
	start := s.now
	s.now = next
	age := s.oldestRecordAge()
	s.now = start
	s.metrics.recordStep(s.group, next, 0, age)
	s.applyRetention(s.now, next)
	s.blockedPartitions = slices.DeleteFunc(s.blockedPartitions, s.resumeIfDrained)
	s.now = next
	s.mergeOldBacklog()
	s.membership.RunUntil(next)
	s.applyOwnershipChanges()
	s.releaseStalledRecords()
}

// hasJustResumed reports whether a partition's write stall has just ended while its members were waiting.
func (s *shareGroup) hasJustResumed(p int32) bool {
	if s == nil || !s.isServed(p) {
		return false
	}
	x := &s.partitions[p]
	return x.blockedSince < x.recordsVisibleAt && s.now.Sub(x.recordsVisibleAt) <= setup.ShortestGroupStep
}

// releaseStalledRecords moves the records of the write stalls that have just ended to their partitions'
// backlogs. They count as lag only if the members have not processed them by the next measurement.
func (s *shareGroup) releaseStalledRecords() {
	hasReleased, flushTime := false, time.Duration(0)
	for _, p := range s.blockedPartitions {
		if s.hasJustResumed(p) {
			arrived := s.moveArrivalsToBacklog(p, s.now)
			hasReleased = true
			flushTime = max(flushTime, timespan.Scale(time.Second, arrived*s.partitions[p].flushSecondsPerRecord))
		}
	}
	if hasReleased {
		s.metrics.recordLagAfterUnblock(s.group, flushTime)
	}
}

// moveArrivalsToBacklog appends the records that a blocked partition has received by the given time to its
// backlog, and returns their number.
func (s *shareGroup) moveArrivalsToBacklog(p int32, until sim.Time) float64 {
	x, arrived := &s.partitions[p], s.arrivedWhileBlocked(p, until)
	x.backlog = backlog.Extend(x.backlog, x.aboveHighWatermark)
	x.backlog = backlog.Extend(x.backlog, backlog.Range{
		Count: arrived, From: max(x.blockedSince, x.earliestAppendTime), To: until, Partition: p,
	})
	x.blockedSince, x.baselineInFlightRecords, x.aboveHighWatermark = max(x.blockedSince, until), 0, backlog.Range{}
	return arrived
}

// isServed reports whether a partition has members and a leader that delivers records.
func (s *shareGroup) isServed(p int32) bool {
	x := &s.partitions[p]
	return x.ownerIndex != noOwner && max(x.consumableAt, x.recordsVisibleAt) <= s.now
}

// drainBacklog adds a step's arrivals to a partition's backlog and removes the delivered records.
func (s *shareGroup) drainBacklog(p int32, next sim.Time) {
	x, step := &s.partitions[p], &s.capacity.Partitions[p]
	if !s.isServed(p) || step.IsStalled() && !s.isReadableAt(p, s.now) {
		return
	}
	s.moveArrivalsToBacklog(p, next)
	at, left, ranges := s.now, step.Delivered, x.backlog
	for len(ranges) > 0 && (left > backlog.Epsilon || ranges[0].Count <= backlog.Epsilon) {
		done := ranges[0]
		switch {
		case s.compacted != nil && done.Count > backlog.Epsilon:
			done, ranges[0] = s.compacted.read(done, nil, left)
		case done.Count > left+backlog.Epsilon:
			done, ranges[0] = done.Split(left)
		default:
			ranges = ranges[1:]
		}
		end := at.Add(timespan.Scale(next.Sub(s.now), done.Count/max(step.Delivered, backlog.Epsilon)))
		if work := s.spec.Processing.Time; done.To > s.metrics.warmupEnd {
			s.latencies.add(&s.metrics.DeliveryLatencyByTopic[x.topicIndex], max(0, at.Sub(done.From))+work,
				max(0, end.Sub(done.To))+work, done.Count)
		}
		at, left = end, left-done.Count
	}
	x.backlog = append(x.backlog[:0], ranges...)
	s.countExpiredLocks(p, next.Sub(s.now))
	// Only the member with the newest fetch is in order, apart from the last record of each fetch.
	s.outOfOrder += float64(step.Delivered * (1 - 1/max(1, step.Workers)) * (1 - 1/step.PollRecords))
}

func (s *shareGroup) resumeIfDrained(p int32) bool {
	x := &s.partitions[p]
	if !s.isServed(p) || len(x.backlog) > 0 || s.capacity.Partitions[p].IsStalled() {
		return false
	}
	x.blockedSince, s.expiryDurations[p] = sim.Never, 0
	s.capacity.ClearBacklog(p)
	s.openPolls[p] = openPolls{}
	s.adjustMemberShares(p, x.ownerIndex, 1)
	return true
}

// openPolls describes the polls in progress of a partition with a backlog. The fluid queue has served their
// processed records, but a record lags until its poll ends. The members begin together when a backlog appears.
type openPolls struct{ records, processedRecords float64 }

// advancePolls adds the deliveries of a step to a partition's polls, and ends those that are complete.
func (s *shareGroup) advancePolls(p int32) {
	polls, step := &s.openPolls[p], &s.capacity.Partitions[p]
	if polls.processedRecords == 0 {
		polls.records = min(step.PollRecords*s.concurrentPolls(p), step.Backlog)
		if polls.records <= s.evenThroughput(p)*s.shortestStep.Seconds() { // Steps cannot time polls this short.
			return
		}
	}
	isRepeated := step.DeliveriesPerRecord > 1 // The fluid queue then serves a record after its first poll has ended.
	if polls.processedRecords += step.Delivered; polls.processedRecords >= polls.records || step.Delivered == 0 || isRepeated {
		polls.processedRecords = 0
	}
}

// concurrentPolls returns the mean number of polls that process a partition's backlog at the same time.
func (s *shareGroup) concurrentPolls(p int32) (polls float64) {
	for _, i := range s.capacity.Partitions[p].Members {
		if s.isWorking(i) {
			polls += 1 / float64(len(s.capacity.Members[i].Partitions))
		}
	}
	return min(polls, float64(s.spec.Config.Share.MaxRecordLocks)/s.fetchSize(p))
}

// nextPollTime returns how long a poll that begins now takes. It speeds up when a slowdown ends.
func (s *shareGroup) nextPollTime() time.Duration {
	for i := 0; s.slowedMemberCount > 0 && i < len(s.pendingEvents) && s.pendingEvents[i].at < s.now.Add(s.pollTime); i++ {
		if e := &s.pendingEvents[i]; e.kind == memberSlowdownEnds {
			slow := max(0, e.at.Sub(s.now))
			return slow + timespan.Scale(s.pollTime-slow, 1/e.slowdownFactor)
		}
	}
	return s.pollTime
}

// oldestAgeWithLocks extends the age of the backlog by the records that members hold. A record lags
// until its poll ends, which is up to one poll after the fluid queue has served it, or until its lock
// expires and another member takes it.
func (s *shareGroup) oldestAgeWithLocks(backlogAge time.Duration) time.Duration {
	age := min(backlogAge+min(backlogAge, s.nextPollTime(), s.spec.Config.Share.LockDuration), max(backlogAge, s.now.Sub(0)))
	return max(age, s.locks.OldestAge(s.now))
}

// onMemberEvent accounts for the records that a member holds when it fails or recovers.
func (s *shareGroup) onMemberEvent(e *memberEvent) {
	isWorking := s.isWorking(e.member)
	switch e.kind { //nolint:exhaustive // other events do not affect locks
	case memberPauses, memberHangs:
		if isWorking {
			s.holdLocks(e.member, e.member, e.kind == memberHangs)
		}
	case connectivityChanges:
		s.holdLocksOfCutOffMembers()
	case memberSlowdownEnds:
		if isWorking {
			s.countRestOfExpiredPolls(e.member)
		}
	case memberResumes, memberHangEnds:
		s.releaseLocks(e.member, true)
	case memberCrashes:
		s.releaseLocks(e.member, false)
		// The processed part of the poll was not acknowledged.
		if own := s.capacity.Members[e.member].Partitions; isWorking && len(own) > 0 {
			s.redeliverPolls(own[0], s.random.Float64()*(1-1/max(s.batchRecords, s.maxPollRecords())))
		}
		if isWorking && (e.isHostLost || s.pods.deployment.OutageOf(s.spec.PodOfConsumer(int(e.member)), s.now.Sub(0)) != nil) {
			s.holdLocks(e.member, sharegroup.NoMember, false)
		}
	}
}

// onLeaderChange redelivers a partition's polls in progress, because locks exist only in the memory
// of the leader.
func (s *shareGroup) onLeaderChange(p int32) {
	s.redeliverPolls(p, s.concurrentPolls(p))
}

// redeliverPolls counts a number of processed polls of a partition as duplicates.
func (s *shareGroup) redeliverPolls(p int32, polls float64) {
	if topic := s.partitions[p].topicIndex; s.capacity.Partitions[p].Backlog > 0 {
		s.metrics.duplicatesByTopic[topic] += float64(polls * s.fetchSize(p))
	} else {
		s.interruptedPolls[topic] += polls
	}
}

func (s *shareGroup) isWorking(i int32) bool {
	m := &s.membership.Members[i]
	return m.Up && !m.Paused && !m.Leaving && !s.isHung(i)
}

func (s *shareGroup) hasSeveralMembers(p int32) bool {
	return len(s.capacity.Partitions[p].Members) > 1
}

// partitionsInUse returns the partitions from which a member is taking records.
func (s *shareGroup) partitionsInUse(member int32) []int32 {
	if !s.isWorking(member) {
		return nil
	}
	return s.capacity.Members[member].Partitions
}

// checkForCollapses stalls the partitions that collapse now, and returns the time of the next check.
func (s *shareGroup) checkForCollapses() sim.Time {
	next, isDue := s.collapse.NextCheck(s.now, s.timeline.loadEnd)
	if !isDue {
		return next
	}
	rate := s.recordsBetween(s.now, next) / next.Sub(s.now).Seconds()
	if !s.isSampleRelevant(rate) {
		return next
	}
	collapsed, stall := s.collapse.Advance(s.now, rate, func(p int32) float64 {
		if !s.isServed(p) {
			return math.Inf(1)
		}
		return s.capacity.Partitions[p].Backlog
	})
	for _, p := range collapsed {
		s.blockPartition(&effects.ReadOutage{Partition: p, MemberResumeTimes: []effects.ConsumerResumeTime{{At: s.now.Add(stall)}}})
	}
	return next
}

// maxSampledUtilization is the load, relative to the members' capacity, above which the fluid queue
// builds a backlog so quickly that a sample adds nothing.
const maxSampledUtilization = 1.1

// isSampleRelevant reports whether the batch model's sample describes the group at the given records per second.
func (s *shareGroup) isSampleRelevant(rate float64) bool {
	utilization := rate / s.usualThroughput() / float64(max(1, s.metrics.runningMemberCount))
	if s.autoscaler != nil && s.metrics.runningMemberCount > s.spec.Members && utilization < impact.AutoscaledUtilization {
		return false // The sampled group has fewer members.
	}
	return rate > 0 && utilization <= maxSampledUtilization
}
