package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/forwarding"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// These constants bound the length of a group's simulation step, together with setup.ShortestGroupStep.
const (
	// longestGroupStep is the polling interval of an autoscaler.
	longestGroupStep = 15 * time.Second
	// TimeSlicesPerStep is the number of parts into which a step is divided. maxStepWithUniformBacklog limits
	// the length of such a step. Both apply only while every lagging member's backlog is spread over all of
	// its partitions.
	TimeSlicesPerStep         = 4
	maxStepWithUniformBacklog = 5 * time.Second
	// maxGroupSteps limits the number of steps for a group that always lags slightly. In a one-year run
	// it gives steps of 3 s.
	maxGroupSteps = 10_000_000
)

// advanceTo simulates the group up to the given time, or until it must yield to other groups.
func (g *Group) advanceTo(end sim.Time) {
	if g.Share != nil && !g.failedToForm {
		g.Share.advance(end)
		return
	}
	for g.Now < end && !g.RemoteReads.MustYield() {
		even := g.drawn.evenUntil(g, end)
		if at := g.lagFreeUntil(g.retries.limitToNextFailure(g, even)); at > g.Now {
			g.skipLagFreePeriod(at)
			continue
		}
		if at := g.idleUntil(even); at > g.Now {
			for _, p := range g.BlockedPartitions {
				g.Partitions[p].BlockedSince = max(g.Partitions[p].BlockedSince, at)
			}
			g.skipLagFreePeriod(at)
			continue
		}
		step, slice := g.nextStepLength()
		g.runStep(min(end, g.Now.Add(g.limitStepToPolls(step)), g.nextMeasurementAroundUnblock()), slice)
	}
}

// skipLagFreePeriod advances the group over a period in which no backlog builds up.
func (g *Group) skipLagFreePeriod(until sim.Time) {
	g.RebalanceProgressAt = sim.Never
	g.retries.skipSuccessfulRecords(g, until)
	g.Metrics.recordLagFreePeriod(g, until)
	g.Membership.RunUntil(until)
	g.Now = until
}

// nextStepLength returns the length of the next step and of a time slice within it. Records that
// arrive during a slice are treated as available at its start.
func (g *Group) nextStepLength() (step, slice time.Duration) {
	if g.failedToForm { // Use long steps, because the backlog is never consumed and does not drive autoscaling.
		step = min(max(g.oldestRecordAge()/setup.LagAgeToStepRatio, longestGroupStep), setup.BaselineSampleInterval)
		return step, step
	}
	if g.hasJustUnblockedPartition { // Use short steps, because the backlog of an unblocked partition may clear quickly.
		return 2 * setup.ShortestGroupStep, 2 * setup.ShortestGroupStep
	}
	if !g.Membership.IsQuiescentUntilPoll() {
		slice = g.timeSliceUpTo(g.longestRebalanceStep())
		return slice, slice
	}
	slice, g.RebalanceProgressAt = g.timeSliceUpTo(longestGroupStep), sim.Never
	if step = g.retries.stepLength(g, slice); step > 0 {
		return step, step
	}
	if g.drawn.isActive {
		step = g.drawn.stepLength(g, slice)
		return step, step
	}
	if step = g.stepLengthDuringOutage(); step > slice {
		return step, step
	}
	if len(g.BlockedPartitions) > 0 ||
		slices.ContainsFunc(g.distinctLaggingMembers(), func(i int32) bool { return !g.Members[i].hasUniformBacklog() }) {
		return slice, slice
	}
	step = max(slice, min(TimeSlicesPerStep*slice, maxStepWithUniformBacklog), g.minStepLength)
	return step, step / TimeSlicesPerStep
}

// timeSliceUpTo returns the time slice that suits the age of the backlog, at most limit.
func (g *Group) timeSliceUpTo(limit time.Duration) time.Duration {
	return min(max(g.oldestRecordAgeUpTo(limit*setup.LagAgeToStepRatio)/setup.LagAgeToStepRatio, setup.ShortestGroupStep), limit)
}

// longestRebalanceStep limits the step during a rebalance, because ownership changes take effect at
// the end of a step. The limit grows while the rebalance waits for a member's next poll.
func (g *Group) longestRebalanceStep() time.Duration {
	if g.RebalanceProgressAt == sim.Never || g.timeToAwaitedPoll() == scenario.Forever {
		g.RebalanceProgressAt = g.Now
	}
	return min(max(g.Now.Sub(g.RebalanceProgressAt)/setup.LagAgeToStepRatio, 4*setup.ShortestGroupStep), longestGroupStep)
}

// stepLengthDuringOutage returns the longest step for a group whose only backlog is in partitions
// that a broker outage blocks. The result is a multiple of ShortestGroupStep, because partitions
// are unblocked at the end of a step. It is ShortestGroupStep if a longer step would change any
// result.
func (g *Group) stepLengthDuringOutage() time.Duration {
	const roundingError = 1e-3 // records; the lag is a difference of counts that reach billions in a long outage
	if len(g.LaggingMembers) > 0 || len(g.BlockedPartitions) == 0 || g.Metrics.PreviousStepLag.LagRecords > roundingError ||
		g.Metrics.PreviousStepLag.OldestRecordAge > 0 {
		return setup.ShortestGroupStep
	}
	until := min(g.Now.Add(setup.BaselineSampleInterval), g.Membership.NextDeadline())
	if g.Spec.Forward != nil {
		until = min(until, g.Now.Add(forwarding.SampleInterval))
	}
	if g.Now < g.Metrics.warmupEnd {
		until = min(until, g.Metrics.warmupEnd)
	}
	for _, p := range g.BlockedPartitions {
		x := &g.Partitions[p]
		if backlog.OldestTimestamp(x.backlog, sim.Never) != sim.Never {
			return setup.ShortestGroupStep
		}
		until = min(until, x.recordsVisibleAt)
	}
	for i := range g.retentionByTopic {
		until = min(until, g.retentionByTopic[i].NextCheck(g.Now))
	}
	if step := (until.Sub(g.Now) - 1).Truncate(setup.ShortestGroupStep); step > setup.ShortestGroupStep &&
		g.canKeepUpUntil(g.Now.Add(step)) {
		return step
	}
	return setup.ShortestGroupStep
}

// keepUpLookahead is how far ahead lagFreeUntil checks that a consumer group keeps up with its
// load. The result is cached, because an autoscaler causes frequent calls.
const keepUpLookahead = 10 * time.Minute

// lagFreeUntil returns the time, at most end, until which all members process records as they
// arrive. It returns the current time if any member does not.
func (g *Group) lagFreeUntil(end sim.Time) sim.Time {
	if len(g.LaggingMembers) > 0 || len(g.BlockedPartitions) > 0 || !g.Membership.IsQuiescent() {
		return g.Now
	}
	if end <= g.keepsUpUntil {
		return end
	}
	if ahead := g.Now.Add(keepUpLookahead); end < ahead && g.canKeepUpUntil(ahead) {
		g.keepsUpUntil = ahead
		return end
	}
	for span := end.Sub(g.Now); ; span /= 4 {
		if span < longestGroupStep {
			span = min(longestGroupStep, end.Sub(g.Now))
		}
		if g.canKeepUpUntil(g.Now.Add(span)) {
			return g.Now.Add(span)
		}
		if span <= longestGroupStep {
			return g.Now
		}
	}
}

// idleUntil returns the time, at most end, until which no records arrive for a group that has no
// backlog and no active work. It returns the current time if the group is not idle.
func (g *Group) idleUntil(end sim.Time) sim.Time {
	if len(g.LaggingMembers) > 0 || !g.Membership.IsQuiescent() || slices.ContainsFunc(g.BlockedPartitions, func(p int32) bool {
		x := &g.Partitions[p]
		return x.OwnerIndex != noOwner || len(x.backlog) > 0 || g.arrivedWhileBlocked(p, g.Now) > 0
	}) {
		return g.Now
	}
	for span := end.Sub(g.Now); span > 0; span /= 4 {
		if !slices.ContainsFunc(g.Streams, func(s ConsumedStream) bool { return s.peakRate(g.Now, g.Now.Add(span)) > 0 }) {
			return g.Now.Add(span)
		}
	}
	return g.Now
}

// canKeepUpUntil reports whether every member can process its records as they arrive until end.
func (g *Group) canKeepUpUntil(end sim.Time) bool {
	for k := range g.Streams {
		g.arrivalsByStream[k] = g.Streams[k].peakRate(g.Now, end)
	}
	isOverloaded := g.hasOverloadedMember
	if g.Share != nil {
		isOverloaded = g.Share.isOverloaded
	}
	return !isOverloaded(1) && !g.quota.isExceededBefore(g, end) && !g.fetchLimits.isExceededBefore(g, end)
}

// hasOverloadedMember reports whether any member that has no lag yet receives more records from
// g.arrivalsByStream than it can process in the given seconds.
func (g *Group) hasOverloadedMember(seconds float64) bool {
	if g.isMaxMemberShareStale {
		g.isMaxMemberShareStale = false
		for k := range g.maxMemberShareByStream {
			g.maxMemberShareByStream[k] = 0
			for i := range g.Members {
				if m := &g.Members[i]; !m.isLagging {
					g.maxMemberShareByStream[k] = max(g.maxMemberShareByStream[k], m.recordFractionByStream[k])
				}
			}
		}
	}
	maxArrivals := 0.0 // upper bound on the records that any one member receives
	for k, n := range g.arrivalsByStream {
		maxArrivals += g.maxMemberShareByStream[k] * n
	}
	usual := g.usualThroughput()
	if g.slowedMemberCount == 0 && maxArrivals < usual*seconds {
		return false
	}
	for i := range g.Members {
		m, throughput := &g.Members[i], usual
		if m.slowdownFactor != 1 {
			throughput = g.maxThroughput(m)
		}
		if !m.isLagging && g.recordsArrivingFor(m) >= throughput*seconds {
			return true
		}
	}
	return false
}

// runStep simulates one step, which ends at next.
func (g *Group) runStep(next sim.Time, slice time.Duration) {
	g.keepsUpUntil = 0
	defer g.sampleForwardBacklog(g.Now)
	for k := range g.Streams {
		g.arrivalsByStream[k] = g.Streams[k].UnabortedRecordsBetween(g.Now, next)
	}
	g.drawn.beginStep(g, next)
	g.retries.beginStep(g, next)
	seconds := next.Sub(g.Now).Seconds()
	if g.hasOverloadedMember(seconds) {
		for i := range g.Members {
			if m := &g.Members[i]; g.recordsArrivingFor(m) >= g.maxThroughput(m)*seconds {
				g.markLagging(int32(i))
			}
		}
	}
	g.beginRemoteReads()
	g.applyDiskReads(next)
	g.quota.beginStep(g, next)
	g.fetchLimits.beginStep(g, next)
	g.limitRemoteReaders(next)
	g.Merger.beginStep(g, next)
	got := g.advanceLaggingMembers(next, slice)
	g.retries.endStep(g, next)
	g.quota.endStep(g, next)
	g.fetchLimits.endStep(g)
	g.Metrics.recordStep(g, next, got, g.oldestRecordAge())
	g.applyRetention(g.Now, next)
	g.Now = next
	g.mergeOldBacklog()
	g.runMembershipUntil(next)
	g.applyOwnershipChanges()
	g.unblockPartitions()
	g.LaggingMembers = slices.DeleteFunc(g.LaggingMembers, func(i int32) bool {
		m := &g.Members[i]
		hasRecords := m.queuedRecords() > backlog.Epsilon || m.pollRecordCount > 0
		m.isDrainingWriteStall = m.isDrainingWriteStall && hasRecords
		if g.drawn.isActive && g.Membership.Members[i].Up || hasRecords ||
			m.busy.To != 0 || g.Membership.Members[i].Paused || g.isHung(i) || m.commitReturnsAt > g.Now {
			return false
		}
		m.isLagging, g.identical.isStale = false, true
		for k, w := range m.recordFractionByStream {
			g.maxMemberShareByStream[k] = max(g.maxMemberShareByStream[k], w)
		}
		m.uncommittedPolls.Clear()
		m.hasFailedCommit = false
		return true
	})
}

// A backlog gains a range in each step in which the arrival rate changes, and a rebalance copies
// these ranges to every partition that it moves. Each step scans all ranges, so a group that is
// stuck for hours would take quadratic time unless its old ranges are merged.
const stepsBetweenMerges = 64

// mergeOldBacklog shortens the long backlogs of a group once every stepsBetweenMerges calls.
func (g *Group) mergeOldBacklog() {
	if g.stepCount++; g.stepCount%stepsBetweenMerges != 0 {
		return
	}
	for _, i := range g.LaggingMembers {
		for _, q := range []*backlog.Queue{&g.Members[i].brokerBacklog, &g.Members[i].fetchBuffer} {
			q.MergeOld(g.Now)
		}
	}
	for _, p := range g.BlockedPartitions {
		g.Partitions[p].backlog = backlog.MergeOld(g.Partitions[p].backlog, g.Now)
	}
}
