package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/forwarding"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/progress"
)

// These constants bound the length of a group's simulation step, together with setup.ShortestGroupStep.
const (
	// longestGroupStep is the polling interval of an autoscaler.
	longestGroupStep = 15 * time.Second
	// timeSlicesPerStep is the number of parts into which a step is divided. maxStepWithUniformBacklog limits
	// the length of such a step. Both apply only while every lagging member's backlog is spread over all of
	// its partitions.
	timeSlicesPerStep         = 4
	maxStepWithUniformBacklog = 5 * time.Second
	// maxGroupSteps limits the number of steps for a group that always lags slightly. In a one-year run
	// it gives steps of 3 s.
	maxGroupSteps = 10_000_000
)

// advanceTo simulates the group up to the given time, or until it must yield to other groups.
func (g *group) advanceTo(end sim.Time) {
	if g.spec.IsShareGroup() && !g.failedToForm {
		g.advanceShareGroup(end)
		return
	}
	if g.isAbsent() && g.now < end {
		g.skipAbsence(end)
	}
	for g.now < end && !g.remoteReads.MustYield() && !g.isCanceled {
		even := g.drawn.evenUntil(g, end)
		if at := g.lagFreeUntil(g.retries.limitToNextFailure(g, even)); at > g.now {
			g.skipLagFreePeriod(at)
			continue
		}
		if at := g.idleUntil(even); at > g.now {
			for _, p := range g.blockedPartitions {
				g.partitions[p].blockedSince = max(g.partitions[p].blockedSince, at)
			}
			g.waits.chargeIdlePeriod(g, at)
			g.skipLagFreePeriod(at)
			continue
		}
		step, slice := g.nextStepLength()
		length := g.limitStepToPolls(g.combineSteadySteps(step))
		next := min(end, g.now.Add(length), g.nextMeasurementAroundUnblock())
		g.runStep(next, max(g.now, next.Add(-step)), slice)
	}
}

// skipLagFreePeriod advances the group over a period in which no backlog builds up.
func (g *group) skipLagFreePeriod(until sim.Time) {
	g.rebalanceProgressAt = sim.Never
	g.retries.skipSuccessfulRecords(g, until)
	g.metrics.recordLagFreePeriod(g, until)
	g.membership.RunUntil(until)
	g.now = until
}

// nextStepLength returns the length of the next step and of a time slice within it. Records that
// arrive during a slice are treated as available at its start.
func (g *group) nextStepLength() (step, slice time.Duration) {
	if g.failedToForm { // Use long steps, because the backlog is never consumed and does not drive autoscaling.
		step = min(max(g.oldestRecordAge()/setup.LagAgeToStepRatio, longestGroupStep), setup.BaselineSampleInterval)
		return step, step
	}
	// Use short steps, because the backlog of an unblocked partition may clear quickly.
	if g.hasJustUnblockedPartition {
		return 2 * setup.ShortestGroupStep, 2 * setup.ShortestGroupStep
	}
	if !g.membership.IsQuiescentUntilPoll() {
		slice = g.timeSliceUpTo(g.longestRebalanceStep())
		return slice, slice
	}
	slice = g.timeSliceUpTo(longestGroupStep)
	g.rebalanceProgressAt = sim.Never
	if g.isAwaitingRareRecords() {
		step = g.stepLengthAwaitingRecords(slice)
		return step, step
	}
	step = g.retries.stepLength(g, slice)
	if step > 0 {
		return step, step
	}
	if g.drawn.isActive {
		step = g.drawn.stepLength(g, slice)
		return step, step
	}
	step = g.stepLengthDuringOutage()
	if step > slice {
		return step, step
	}
	if len(g.blockedPartitions) > 0 ||
		slices.ContainsFunc(g.distinctLaggingMembers(), func(i int32) bool {
			return !g.members[i].hasUniformBacklog()
		}) {
		return slice, slice
	}
	step = max(slice, min(timeSlicesPerStep*slice, maxStepWithUniformBacklog), g.minStepLength)
	return step, step / timeSlicesPerStep
}

// timeSliceUpTo returns the time slice that suits the age of the backlog, at most limit.
func (g *group) timeSliceUpTo(limit time.Duration) time.Duration {
	return min(max(g.oldestRecordAt(g.now, limit*setup.LagAgeToStepRatio).age/setup.LagAgeToStepRatio,
		setup.ShortestGroupStep), limit)
}

// longestRebalanceStep limits the step during a rebalance, because ownership changes take effect at
// the end of a step. The limit grows while the rebalance waits for a member's next poll.
func (g *group) longestRebalanceStep() time.Duration {
	if g.rebalanceProgressAt == sim.Never || g.timeToAwaitedPoll() == scenario.Forever {
		g.rebalanceProgressAt = g.now
	}
	return min(max(g.now.Sub(g.rebalanceProgressAt)/setup.LagAgeToStepRatio, 4*setup.ShortestGroupStep),
		longestGroupStep)
}

// stepLengthDuringOutage returns the longest step for a group whose only backlog is in partitions
// that a broker outage blocks. The result is a multiple of ShortestGroupStep, because partitions
// are unblocked at the end of a step. It is ShortestGroupStep if a longer step would change any
// result.
func (g *group) stepLengthDuringOutage() time.Duration {
	const roundingError = 1e-3 // records; the lag is a difference of counts that reach billions in a long outage
	hasWork := len(g.laggingMembers) > 0 && len(g.blockedPartitions) < len(g.partitions)
	if hasWork || len(g.blockedPartitions) == 0 ||
		g.metrics.previousStepLag.LagRecords > roundingError ||
		g.metrics.previousStepLag.OldestRecordAge > 0 {
		return setup.ShortestGroupStep
	}
	until := min(g.now.Add(setup.BaselineSampleInterval), g.membership.NextDeadline())
	if g.spec.Forward != nil {
		until = min(until, g.now.Add(forwarding.SampleInterval))
	}
	if g.now < g.metrics.warmupEnd {
		until = min(until, g.metrics.warmupEnd)
	}
	for _, p := range g.blockedPartitions {
		x := &g.partitions[p]
		if backlog.OldestTimestamp(x.backlog, sim.Never) != sim.Never {
			return setup.ShortestGroupStep
		}
		until = min(until, x.recordsVisibleAt)
	}
	for i := range g.retentionByTopic {
		until = min(until, g.retentionByTopic[i].NextCheck(g.now))
	}
	if step := (until.Sub(g.now) - 1).Truncate(setup.ShortestGroupStep); step > setup.ShortestGroupStep &&
		g.canKeepUpUntil(g.now.Add(step)) {
		return step
	}
	return setup.ShortestGroupStep
}

// keepUpLookahead is how far ahead lagFreeUntil checks that a consumer group keeps up with its
// load. The result is cached, because an autoscaler causes frequent calls.
const keepUpLookahead = 10 * time.Minute

// lagFreeUntil returns the time, at most end, until which all members process records as they
// arrive. It returns the current time if any member does not.
func (g *group) lagFreeUntil(end sim.Time) sim.Time {
	if len(g.laggingMembers) > 0 || len(g.blockedPartitions) > 0 || !g.membership.IsQuiescent() {
		return g.now
	}
	if end <= g.keepsUpUntil || g.isAssumedToKeepUp() {
		return end
	}
	if ahead := g.now.Add(keepUpLookahead); end < ahead && g.canKeepUpUntil(ahead) {
		g.keepsUpUntil = ahead
		return end
	}
	for span := end.Sub(g.now); ; span /= 4 {
		if span < longestGroupStep {
			span = min(longestGroupStep, end.Sub(g.now))
		}
		if g.canKeepUpUntil(g.now.Add(span)) {
			return g.now.Add(span)
		}
		if span <= longestGroupStep {
			return g.now
		}
	}
}

// idleUntil returns the time, at most end, until which no records arrive for a group that has no
// backlog and no active work. It returns the current time if the group is not idle.
func (g *group) idleUntil(end sim.Time) sim.Time {
	if len(g.laggingMembers) > 0 || !g.membership.IsQuiescent() ||
		slices.ContainsFunc(g.blockedPartitions, func(p int32) bool {
			x := &g.partitions[p]
			return x.ownerIndex != noOwner || len(x.backlog) > 0 || g.arrivedWhileBlocked(p, g.now) > 0
		}) {
		return g.now
	}
	for span := end.Sub(g.now); span > 0; span /= 4 {
		if !slices.ContainsFunc(g.streams, func(s consumedStream) bool {
			return s.peakRate(g.now, g.now.Add(span)) > 0
		}) {
			return g.now.Add(span)
		}
	}
	return g.now
}

// canKeepUpUntil reports whether every member can process its records as they arrive until end.
func (g *group) canKeepUpUntil(end sim.Time) bool {
	for k := range g.streams {
		g.arrivalsByStream[k] = g.streams[k].peakRate(g.now, end)
	}
	isOverloaded := g.hasOverloadedMember
	if g.spec.IsShareGroup() {
		isOverloaded = g.share.IsOverloaded
	}
	return !isOverloaded(1) && !g.quota.isExceededBefore(g, end) && !g.fetchLimits.isExceededBefore(g, end)
}

// hasOverloadedMember reports whether any member that has no lag yet receives more records from
// g.arrivalsByStream than it can process in the given seconds.
func (g *group) hasOverloadedMember(seconds float64) bool {
	usual := g.usualThroughput()
	if g.slowedMemberCount == 0 && g.areAllArrivalsBelow(usual*seconds) {
		return false
	}
	for i := range g.members {
		m := &g.members[i]
		throughput := usual
		if m.slowdownFactor != 1 {
			throughput = g.maxThroughput(m)
		}
		if !m.isLagging && g.recordsArrivingFor(m) >= throughput*seconds {
			return true
		}
	}
	return false
}

// areAllArrivalsBelow reports whether the bound on the members' shares shows that each member without lag receives
// fewer than the given records from g.arrivalsByStream. It visits the members only if a stale bound is too high.
func (g *group) areAllArrivalsBelow(records float64) bool {
	most := 0.0
	for k, n := range g.arrivalsByStream {
		most += g.maxMemberShareByStream[k] * n
	}
	if most < records || !g.isMaxMemberShareStale {
		return most < records
	}
	g.isMaxMemberShareStale = false
	for k := range g.maxMemberShareByStream {
		g.maxMemberShareByStream[k] = 0
		for i := range g.members {
			if m := &g.members[i]; !m.isLagging {
				g.maxMemberShareByStream[k] = max(g.maxMemberShareByStream[k], m.recordFractionByStream[k])
			}
		}
	}
	return g.areAllArrivalsBelow(records)
}

// runStep simulates one step, which ends at next. The age of the oldest record is measured at measuredAt, which is the
// start of the step, or of the last of the steps that it combines.
func (g *group) runStep(next, measuredAt sim.Time, slice time.Duration) {
	g.keepsUpUntil = 0
	defer g.sampleForwardBacklog(g.now)
	for k := range g.streams {
		g.arrivalsByStream[k] = g.streams[k].unabortedRecordsBetween(g.now, next)
	}
	g.drawn.beginStep(g, next)
	g.retries.beginStep(g, next)
	seconds := next.Sub(g.now).Seconds()
	if g.hasOverloadedMember(seconds) {
		for i := range g.members {
			if m := &g.members[i]; g.recordsArrivingFor(m) >= g.maxThroughput(m)*seconds {
				g.markLagging(int32(i))
			}
		}
	}
	g.beginRemoteReads()
	g.applyDiskReads(next)
	g.quota.beginStep(g, next)
	g.fetchLimits.beginStep(g, next)
	g.limitRemoteReaders(next)
	g.merger.beginStep(g, next)
	g.transactions.abortDuringRebalance(g, next)
	g.waits.chargeMembers(g, next)
	g.waits.chargeBlockedPartitions(g, wait.State{})
	got := g.advanceLaggingMembers(next, slice)
	g.retries.endStep(g, next)
	g.quota.endStep(g, next)
	g.fetchLimits.endStep(g)
	g.metrics.recordStep(g, next, got, g.withTimeInOutbox(g.oldestRecordAt(measuredAt, scenario.Forever)))
	g.applyRetention(g.now, next)
	g.now = next
	g.countStep()
	g.runMembershipUntil(next)
	g.applyOwnershipChanges()
	g.unblockPartitions()
	g.drawAwaitedRecords()
	g.laggingMembers = slices.DeleteFunc(g.laggingMembers, func(i int32) bool {
		m := &g.members[i]
		hasRecords := m.queuedRecords() > backlog.Epsilon || m.pollRecordCount > 0
		m.isDrainingWriteStall = m.isDrainingWriteStall && hasRecords
		if (g.drawn.isActive && g.membership.Members[i].Up) || hasRecords ||
			m.busy.To != 0 || g.membership.Members[i].Paused || g.isHung(i) || m.isInCommitOutage(g.now) {
			return false
		}
		m.isLagging = false
		g.identical.isStale = true
		for k, w := range m.recordFractionByStream {
			g.maxMemberShareByStream[k] = max(g.maxMemberShareByStream[k], w)
		}
		m.hasFailedCommit = false
		return true
	})
}

// A backlog gains a range in each step in which the arrival rate changes, and a rebalance copies
// these ranges to every partition that it moves. Each step scans all ranges, so a group that is
// stuck for hours would take quadratic time unless its old ranges are merged.
const stepsBetweenMerges = 64

// countStep counts a step. Once every stepsBetweenMerges steps, it also reports the progress, checks for
// cancellation and shortens long backlogs.
func (g *group) countStep() {
	g.stepCount++
	if g.stepCount%stepsBetweenMerges != 0 {
		return
	}
	progress.Report(g.ctx, float64(g.now)/float64(g.timeline.runEnd))
	g.isCanceled = g.ctx.Err() != nil
	for _, i := range g.laggingMembers {
		for _, q := range []*backlog.Queue{&g.members[i].brokerBacklog, &g.members[i].fetchBuffer} {
			q.MergeOld(g.now)
		}
	}
	for _, p := range g.blockedPartitions {
		g.partitions[p].backlog = backlog.MergeOld(g.partitions[p].backlog, g.now)
	}
}
