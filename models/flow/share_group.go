package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/rebalance"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A shareGroup holds what a share group needs beyond its consumerGroup. Its backlog belongs to
// partitions, not to members: a partition with a backlog is listed in blockedPartitions, where lag,
// retention and autoscalers find it, and each step drains it with the capacity of its members. No
// member is ever marked as lagging, and a partition's ownerIndex is any one of its members.
type shareGroup struct {
	*consumerGroup
	shared       []sharedPartition // indexed like partitions
	sharers      []shareMember     // indexed like members
	heldLocks    []heldLock
	brokerCount  int
	batchRecords float64 // records per producer batch
	shortestStep time.Duration
	pollTime     time.Duration // longest poll of the last step
	outOfOrder   float64
	// interruptedPolls counts, by topic, the polls without a backlog whose acknowledgement was lost.
	// Their size is known only from the baselines.
	interruptedPolls []float64
	latencies        latencyRun
	collapse         collapseTimer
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

type sharedPartition struct {
	members []int32
	// The remaining fields describe the current step, in records.
	backlog, arrivals, wanted, delivered float64
	pollRecords                          float64 // size of a fetch
	workers                              float64 // members that process the partition at the same time
	deliveriesPerRecord                  float64
	hasStalledBatch                      bool // the next fetch is a batch that grew beyond a poll during a write stall
}

type shareMember struct {
	partitions   []int32
	rate         float64 // records per second
	spare, offer float64 // unused capacity in the current step, and the part of it offered to each partition
}

// A share group's step is an eighth of the age of its backlog, because a fluid queue changes
// linearly between events. The shortest step is 1 s in a simulated day.
const (
	shareLagAgeToStepRatio = 8
	maxShareSteps          = 86_400
)

// newShareGroup returns nil for a consumer group.
func newShareGroup(spec *scenario.Spec, g *consumerGroup) *shareGroup {
	if !g.spec.IsShareGroup() {
		return nil
	}
	return &shareGroup{
		consumerGroup: g, shared: make([]sharedPartition, len(g.partitions)), sharers: make([]shareMember, len(g.members)),
		interruptedPolls: make([]float64, len(g.spec.Topics)), expiryDurations: make([]time.Duration, len(g.partitions)),
		stalledBatches: make([][]stalledBatch, len(g.partitions)), openPolls: make([]openPolls, len(g.partitions)),
		failingWrites:   make([][]timespan.Span, len(g.partitions)),
		firstRecordTime: func(int32) sim.Time { return g.now },
		brokerCount:     len(spec.Clusters[g.spec.Cluster].Brokers), batchRecords: estimateBatchRecords(spec, g),
		shortestStep: min(max(2*shortestGroupStep, spec.Duration/maxShareSteps), longestGroupStep),
	}
}

// prepareShareGroup adds the stalls and backlogs that only a share group has.
func (sm *simulation) prepareShareGroup(group int, g *consumerGroup) {
	if g.share != nil {
		sm.blockOnShareState(group, g)
		sm.attachCollapseTimer(group, g)
		sm.addStalledBatches(g)
		g.share.firstRecordTime = func(p int32) sim.Time {
			x := readOutage{from: g.now, recordsVisibleAt: g.now.Add(g.spec.Config.Share.LockDuration)}
			sm.startAtFirstRecord(&x, g.spec.Topics[g.partitions[p].topicIndex], g.partitions[p].partitionNumber, 0)
			return x.from
		}
		g.share.drawArrivalRate = func(p int32) (rate float64) {
			x := &g.partitions[p]
			for _, i := range sm.streamIndexesByTopic[g.spec.Topics[x.topicIndex]] {
				rate += sm.drawArrivalRate(&sm.streams[i], x.partitionNumber, g.now, &g.random)
			}
			return rate
		}
	}
}

// stallPartition blocks a partition that no member serves. Its lag begins with its next record.
func (s *shareGroup) stallPartition(p int32) {
	if x := &s.partitions[p]; x.blockedSince == sim.Never {
		s.blockPartition(&readOutage{partition: p})
		x.blockedSince = s.firstRecordTime(p)
	}
}

// trackAssignment updates the members of a partition and the partitions of a member.
func (s *shareGroup) trackAssignment(v *rebalance.OwnershipChange) {
	x, m := &s.shared[v.Partition], &s.sharers[v.Member]
	x.members = slices.DeleteFunc(x.members, func(i int32) bool { return i == v.Member })
	m.partitions = slices.DeleteFunc(m.partitions, func(p int32) bool { return p == v.Partition })
	if v.IsAssignment {
		x.members, m.partitions = append(x.members, v.Member), append(m.partitions, v.Partition)
	}
}

// applyAssignment applies a change of the assignment, which does not interrupt the partition's other members.
func (s *shareGroup) applyAssignment(v *rebalance.OwnershipChange) {
	s.trackAssignment(v)
	x, members := &s.partitions[v.Partition], s.shared[v.Partition].members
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
		if at > s.now-sim.Time(shortestGroupStep) { // The step after a stall is short too, to observe the peak of the lag.
			end = min(end, max(at, s.now.Add(shortestGroupStep)))
		}
	}
	for _, h := range s.heldLocks {
		stopAt(h.expiresAt)
	}
	for _, p := range s.blockedPartitions {
		stopAt(s.partitions[p].consumableAt)
		stopAt(s.partitions[p].recordsVisibleAt)
	}
	return end
}

func (s *shareGroup) runShareStep(next sim.Time) {
	defer s.forwardBacklog.recordStep(s.consumerGroup, s.now)
	for k := range s.streams {
		s.arrivalsByStream[k] = s.streams[k].recordsBetween(s.now, next)
	}
	s.keepsUpUntil = 0
	s.remoteReads.beginStep(s.consumerGroup)
	s.allocateCapacity(next.Sub(s.now).Seconds())
	s.applyRateLimit(next)
	for p := range int32(len(s.shared)) {
		if x := &s.shared[p]; x.isStalled() {
			s.stallPartition(p)
		} else if x.hasFallenBehind() {
			s.blockPartition(&readOutage{partition: p})
		}
	}
	for k := range s.heldLocks {
		s.heldLocks[k].room -= s.shared[s.heldLocks[k].partition].delivered
	}
	for _, p := range s.blockedPartitions {
		if s.isRemote(p) {
			s.remoteReads.recordReads(s.consumerGroup, next, s.shared[p].delivered, s.shared[p].arrivals)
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
	s.metrics.recordStep(s.consumerGroup, next, 0, age)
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
	return x.blockedSince < x.recordsVisibleAt && s.now.Sub(x.recordsVisibleAt) <= shortestGroupStep
}

// releaseStalledRecords moves the records of the write stalls that have just ended to their partitions'
// backlogs. They count as lag only if the members have not processed them by the next measurement.
func (s *shareGroup) releaseStalledRecords() {
	hasReleased, flushTime := false, time.Duration(0)
	for _, p := range s.blockedPartitions {
		if s.hasJustResumed(p) {
			arrived := s.moveArrivalsToBacklog(p, s.now)
			hasReleased, flushTime = true, max(flushTime, timespan.Scale(time.Second, arrived*s.partitions[p].flushSecondsPerRecord))
		}
	}
	if hasReleased {
		s.metrics.recordLagAfterUnblock(s.consumerGroup, flushTime)
	}
}

// moveArrivalsToBacklog appends the records that a blocked partition has received by the given time to its
// backlog, and returns their number.
func (s *shareGroup) moveArrivalsToBacklog(p int32, until sim.Time) float64 {
	x, arrived := &s.partitions[p], s.arrivedWhileBlocked(p, until)
	x.backlog = backlog.Extend(x.backlog, x.aboveHighWatermark)
	x.backlog = backlog.Extend(x.backlog, backlog.Range{Count: arrived, From: max(x.blockedSince, x.earliestAppendTime), To: until, Partition: p})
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
	x, step := &s.partitions[p], &s.shared[p]
	if !s.isServed(p) || step.isStalled() && !s.isReadableAt(p, s.now) {
		return
	}
	s.moveArrivalsToBacklog(p, next)
	at, left, ranges := s.now, step.delivered, x.backlog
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
		end := at.Add(timespan.Scale(next.Sub(s.now), done.Count/max(step.delivered, backlog.Epsilon)))
		if work := s.spec.Processing.Time; done.To > s.metrics.warmupEnd {
			s.latencies.add(&s.metrics.deliveryLatencyByTopic[x.topicIndex], max(0, at.Sub(done.From))+work, max(0, end.Sub(done.To))+work, done.Count)
		}
		at, left = end, left-done.Count
	}
	x.backlog = append(x.backlog[:0], ranges...)
	s.countExpiredLocks(p, next.Sub(s.now))
	// Only the member with the newest fetch is in order, apart from the last record of each fetch.
	s.outOfOrder += float64(step.delivered * (1 - 1/max(1, step.workers)) * (1 - 1/step.pollRecords))
}

func (s *shareGroup) resumeIfDrained(p int32) bool {
	x := &s.partitions[p]
	if !s.isServed(p) || len(x.backlog) > 0 || s.shared[p].isStalled() {
		return false
	}
	x.blockedSince, s.shared[p].backlog, s.expiryDurations[p] = sim.Never, 0, 0
	s.openPolls[p] = openPolls{}
	s.adjustMemberShares(p, x.ownerIndex, 1)
	return true
}

// openPolls describes the polls in progress of a partition with a backlog. The fluid queue has served their
// processed records, but a record lags until its poll ends. The members begin together when a backlog appears.
type openPolls struct{ records, processedRecords float64 }

// advancePolls adds the deliveries of a step to a partition's polls, and ends those that are complete.
func (s *shareGroup) advancePolls(p int32) {
	polls, step := &s.openPolls[p], &s.shared[p]
	if polls.processedRecords == 0 {
		polls.records = min(step.pollRecords*s.concurrentPolls(p), step.backlog)
		if polls.records <= s.evenThroughput(p)*s.shortestStep.Seconds() { // Steps cannot time polls this short.
			return
		}
	}
	isRepeated := step.deliveriesPerRecord > 1 // The fluid queue then serves a record after its first poll has ended.
	if polls.processedRecords += step.delivered; polls.processedRecords >= polls.records || step.delivered == 0 || isRepeated {
		polls.processedRecords = 0
	}
}

// concurrentPolls returns the mean number of polls that process a partition's backlog at the same time.
func (s *shareGroup) concurrentPolls(p int32) (polls float64) {
	for _, i := range s.shared[p].members {
		if s.isWorking(i) {
			polls += 1 / float64(len(s.sharers[i].partitions))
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
	for _, h := range s.heldLocks {
		if s.now <= h.expiresAt {
			age = max(age, s.now.Sub(h.createdAt))
		}
	}
	return age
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
		if own := s.sharers[e.member].partitions; isWorking && len(own) > 0 { // The processed part of the poll was not acknowledged.
			s.redeliverPolls(own[0], s.random.Float64()*(1-1/max(s.batchRecords, s.maxPollRecords())))
		}
		if isWorking && (e.isHostLost || s.deployment.OutageOf(s.spec.PodOfConsumer(int(e.member)), s.now.Sub(0)) != nil) {
			s.holdLocks(e.member, noOwner, false)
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
	if topic := s.partitions[p].topicIndex; s.shared[p].backlog > 0 {
		s.metrics.duplicatesByTopic[topic] += float64(polls * s.fetchSize(p))
	} else {
		s.interruptedPolls[topic] += polls
	}
}

func (s *shareGroup) isWorking(i int32) bool {
	m := &s.membership.Members[i]
	return m.Up && !m.Paused && !m.Leaving && !s.isHung(i)
}
