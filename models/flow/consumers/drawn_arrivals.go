package consumers

import (
	"math"
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// drawnArrivals replaces a group's even flow of records with random arrivals where the difference
// decides the lag. If records are rare or take long, a member is either idle or busy with a whole
// record, and a rebalance waits for the busy ones.
//
// Arrivals are drawn around the faults of members, and throughout a short run if their queues can affect events.
// Meanwhile every member counts as lagging, so that its polls are simulated.
type drawnArrivals struct {
	sources        []arrivalSource // one per consumed stream; nil if the group's arrivals are never drawn
	hasEvictions   bool            // a slowdown makes a full poll exceed max.poll.interval.ms
	isPermanent    bool
	isActive       bool
	activeUntil    sim.Time
	settlingTime   time.Duration // how long before and after a fault arrivals are drawn
	shortestStep   time.Duration // outside a rebalance
	remainingSteps int
	maxRanges      int               // of a member that receives drawn records
	rangesByMember [][]backlog.Range // arrivals of the current step, in time order
	threadTimes    []time.Duration   // scratch buffer of drawPollTime
	random         rng.Stream
}

// These limits select the groups whose arrivals are drawn, and bound the cost.
const (
	maxRareRecordRate     = 2         // records/s per member; gaps of up to a few seconds are common below it
	maxLongJobRate        = 20        // records/s per member, which several threads can reach
	maxEvictedRecordRate  = 50        // records/s per member; limits the cost of drawing them around evictions
	maxStickyInstances    = 16        // the runs of more instances add up to an even flow
	maxDrawnMemberSteps   = 1_000_000 // steps multiplied by members, which take about 0.2 s
	maxDrawnRanges        = 256       // chance hardly affects a longer backlog, which grows evenly instead
	maxDrawnRuns          = 8         // the same for a backlog of runs, in which each record is a range
	maxDrawnPollRecords   = 1000
	settlingJobCount      = 30 // a queue at a utilization of 60 % forgets its start after about 25 records
	minSettlingTime       = 10 * time.Second
	shortestDrawnStepTime = 500 * time.Millisecond

	// minNoticeableWait is the peak wait from which arrivals are drawn without a fault too. The
	// sample of the fault-free lag (impact.GroupBaseline) lasts 6 s, so it contains a shorter backlog
	// twice, but may cut off a longer one.
	minNoticeableWait = 3 * time.Second
	// stepsPerJob is the number of steps per processing time. Lag is observed once per step, so its error
	// is at most a tenth of that time.
	stepsPerJob = 10
)

// prepare decides whether and when the group's arrivals are drawn. Blocking retries draw
// their own records, and a share group draws them only for its randomQueue.
func (d *drawnArrivals) prepare(g *group, spec *scenario.Spec, seed uint64) {
	d.hasEvictions = classify.IsEvictedBySlowdown(spec, g.spec)
	if classify.BlocksOnFailingRecords(g.spec) || g.failedToForm || g.merger != nil || g.compacted != nil ||
		len(g.spec.Processing.Calls) > 0 || len(g.streams) == 0 {
		return
	}
	job := g.spec.Processing.Time
	rate := 0.0
	loadEnd := g.timeline.loadEnd
	for k := range g.streams {
		rate += g.streams[k].peakRate(0, loadEnd) / g.activeMemberCount()
	}
	hasLongJobs := job >= classify.LongJob && rate <= maxLongJobRate
	d.random = rng.New(seed, "group/"+g.spec.Name, "drawn arrivals")
	sources := newArrivalSources(g, &d.random)
	longestWait := time.Duration(0)
	for k := range sources {
		longestWait = max(longestWait, sources[k].waitAfterRun)
	}
	peakWait := max(longestWait, g.estimatePeakWait(sources))
	hasQueues := hasLongJobs || peakWait >= minNoticeableWait
	if hasQueues {
		g.queue.prepare(g, seed, peakWait)
	}
	// An autoscaler changes the group too often to draw arrivals around each change, unless records are few.
	if g.spec.IsShareGroup() || (g.autoscaler != nil && !hasLongJobs) {
		return
	}
	// Each poll of a slowed member is a multiple of the previous one, so chance in the first small polls decides
	// when it is evicted. With an even flow, all members would leave and rejoin together.
	if !hasLongJobs && rate > maxRareRecordRate && (rate > maxEvictedRecordRate || !d.hasEvictions) {
		return
	}

	d.sources = sources
	d.maxRanges = maxDrawnRanges
	for k := range sources {
		d.maxRanges = max(d.maxRanges, int(maxDrawnRuns*min(sources[k].runLength, maxDrawnPollRecords)))
	}
	d.rangesByMember = make([][]backlog.Range, len(g.members))
	d.settlingTime = max(minSettlingTime, settlingJobCount*min(job, time.Hour), longestWait)
	d.shortestStep = min(max(job/stepsPerJob, longestWait/stepsPerJob/2, shortestDrawnStepTime), longestGroupStep)
	d.remainingSteps = maxDrawnMemberSteps / max(1, len(g.members))
	// The randomQueue is faster and more exact, but neither adds to the backlog of a fault nor evicts a member.
	meetsEvents := hasLongJobs || len(g.faults) > 0 || min(peakWait, g.spec.FullPollTime()) >= g.processingLimit
	d.isPermanent = hasQueues && meetsEvents && loadEnd.Sub(0)/d.shortestStep <= time.Duration(d.remainingSteps/2)
}

// isEnabled reports whether the group's arrivals are drawn at any time.
func (d *drawnArrivals) isEnabled() bool { return d.sources != nil }

func (g *group) activeMemberCount() float64 {
	return float64(max(1, g.spec.ActiveMembers(len(g.members), len(g.partitions))))
}

// estimatePeakWait returns roughly the longest wait of a record behind the runs that meet at one member by
// chance. Runs are the jobs of an M/G/1 queue. Its waits are about exponential (Kingman's heavy-traffic
// approximation), so the longest of n waits is ln n times their mean.
func (g *group) estimatePeakWait(sources []arrivalSource) time.Duration {
	const maxLoad = 0.95 // Nearer to an overload, the even flow's own backlog dominates.
	job := g.secondsPerRecord(&member{slowdownFactor: 1})
	rate := 0.0
	typicalRate := 0.0
	runLength := 0.0
	peakRates := make([]float64, len(sources))
	for k := range sources {
		peakRates[k] = g.streams[k].peakRate(0, g.timeline.loadEnd)
		rate += peakRates[k]
		typicalRate += g.streams[k].TypicalRate
		runLength += float64(sources[k].runLength * peakRates[k])
	}
	if !(rate*job > 0) || typicalRate*job >= g.activeMemberCount() { // The backlog of an overload is not random.
		return 0
	}
	runLength /= rate
	runs := g.recordsBetween(0, g.timeline.loadEnd) / runLength
	load := rate * job / g.activeMemberCount()
	if g.autoscaler != nil {
		load = max(load, min(rate*job, impact.AutoscaledUtilization))
	} else {
		load = max(load, g.highestMemberRate(peakRates)*job)
	}
	load = min(load, maxLoad)
	if rate*job < 1 { // No member receives a run faster than it processes it.
		runLength = 1
	}
	if g.spec.Processing.Distribution != scenario.FixedDistribution { // An exponential time doubles the variance.
		runLength++
	}
	meanWait := runLength * job * load / (2 * (1 - load))
	return timespan.Scale(time.Second, min(meanWait*math.Log(max(1, runs)), time.Hour.Seconds()))
}

// highestMemberRate returns the records per second of the busiest member, given those of each stream.
func (g *group) highestMemberRate(ratesByStream []float64) (highest float64) {
	for i := range g.members {
		rate := 0.0
		for k, fraction := range g.members[i].recordFractionByStream {
			rate += float64(fraction * ratesByStream[k])
		}
		highest = max(highest, rate)
	}
	return highest
}

// evenUntil returns the time, at most end, from which arrivals must be drawn.
func (d *drawnArrivals) evenUntil(g *group, end sim.Time) sim.Time {
	switch {
	case !d.isEnabled() || d.remainingSteps <= 0 || g.now >= g.timeline.loadEnd:
		return end
	case d.isPermanent || g.now < d.activeUntil:
		return g.now
	}
	for i := 0; i < len(g.pendingEvents) && g.pendingEvents[i].at < end.Add(d.settlingTime); i++ {
		if e := &g.pendingEvents[i]; e.action == nil && e.kind != connectivityChanges && e.kind != clusterGoesDown {
			return max(g.now, e.at.Add(-d.settlingTime))
		}
	}
	return end
}

// drawsHealthyLag reports whether the drawn arrivals of this step account for the lag of members that keep up. The
// lag of short jobs falls between the ends of the steps.
func (d *drawnArrivals) drawsHealthyLag(g *group) bool {
	return d.isActive && (d.isPermanent || g.spec.Processing.Time >= setup.ShortestGroupStep)
}

// isDisturbed reports whether the group rebalances, or has a member that is slow or unresponsive.
func (g *group) isDisturbed() bool {
	return !g.membership.IsQuiescent() || g.membership.NextDeadline() != sim.Never || g.slowedMemberCount > 0 ||
		slices.ContainsFunc(g.laggingMembers, func(i int32) bool {
			return g.isHung(i) || g.membership.Members[i].Paused
		})
}

// stepLength returns the length of a step outside a rebalance while arrivals are drawn. Polls are
// timed exactly within such a step, so it can be long unless a partition or a session is due.
func (d *drawnArrivals) stepLength(g *group, slice time.Duration) time.Duration {
	until := min(g.now.Add(max(slice, d.shortestStep)), g.membership.NextDeadline())
	for _, p := range g.blockedPartitions {
		if x := &g.partitions[p]; x.ownerIndex != noOwner && max(x.consumableAt, x.recordsVisibleAt) > g.now {
			until = min(until, max(x.consumableAt, x.recordsVisibleAt))
		}
	}
	return max(until.Sub(g.now), setup.ShortestGroupStep)
}

// beginStep draws the arrivals of the step that ends at next, if they are drawn at this time.
func (d *drawnArrivals) beginStep(g *group, next sim.Time) {
	if !d.isEnabled() {
		return
	}
	if g.isDisturbed() {
		d.activeUntil = next.Add(d.settlingTime)
	}
	d.isActive = d.evenUntil(g, next) < next
	if !d.isActive {
		return
	}
	d.remainingSteps--
	for i := range g.members {
		d.rangesByMember[i] = d.rangesByMember[i][:0]
		if g.membership.Members[i].Up || g.recordsArrivingFor(&g.members[i]) > 0 {
			g.markLagging(int32(i))
		}
	}
	step := timespan.Span{From: g.now, To: next}
	for k := range d.sources {
		d.sources[k].drawRecords(g, step, g.arrivalsByStream[k], func(l backlog.Range) { d.deliver(g, l) })
	}
	for _, ranges := range d.rangesByMember {
		slices.SortStableFunc(ranges, func(a, b backlog.Range) int { return int(a.From - b.From) })
	}
	for _, p := range g.blockedPartitions {
		if x := &g.partitions[p]; d.fillsBacklogOf(g, x) {
			x.blockedSince = next
		}
	}
}

// deliver passes drawn records to the owner or the backlog of their partition. It drops them if
// an even flow of records arrives there instead.
func (d *drawnArrivals) deliver(g *group, l backlog.Range) {
	switch x := &g.partitions[l.Partition]; {
	case x.blockedSince == sim.Never:
		d.rangesByMember[x.ownerIndex] = append(d.rangesByMember[x.ownerIndex], l)
	case d.fillsBacklogOf(g, x):
		x.backlog = backlog.Extend(x.backlog, l)
	}
}

// fillsBacklogOf reports whether the backlog of a blocked partition receives the drawn records of
// this step. A partition that a broker outage blocks does not.
func (d *drawnArrivals) fillsBacklogOf(g *group, x *groupPartition) bool {
	return x.blockedSince == g.now && max(x.recordsVisibleAt, x.earliestAppendTime) <= g.now &&
		len(x.backlog) < maxDrawnRanges
}

// isReceivedBy reports whether a member gets the drawn records of this step.
func (d *drawnArrivals) isReceivedBy(m *member) bool {
	return d.isActive &&
		len(m.brokerBacklog.Ranges())+len(m.fetchBuffer.Ranges()) < d.maxRanges
}

// round rounds an expected number of records to a whole number with the same mean, while
// arrivals are drawn.
func (d *drawnArrivals) round(records float64) float64 {
	if d.isActive && records > 0 {
		return math.Floor(records + d.random.Float64())
	}
	return records
}

// advanceMember is group.advanceMember for a member whose arrivals are drawn.
func (d *drawnArrivals) advanceMember(g *group, i int32, next sim.Time) {
	m := &g.members[i]
	c := &g.membership.Members[i]
	arrivals := d.rangesByMember[i]
	receive := func(until sim.Time) {
		n := sort.Search(len(arrivals), func(k int) bool { return arrivals[k].From > until })
		for _, l := range arrivals[:n] {
			m.brokerBacklog.Add(l)
		}
		arrivals = arrivals[n:]
	}
	defer receive(next)
	for at := g.now; c.Up && !c.Paused && at < next; {
		receive(at)
		if m.pollRecordCount == 0 {
			if at >= m.nextCommitAt && at >= m.busy.To && g.membership.CanCommit(i) && !g.commitTracker.isStalled(at) {
				g.commit(m, at)
			}
			if !g.tryPoll(i, at, next) {
				if len(arrivals) == 0 {
					return
				}
				at = arrivals[0].From
				continue
			}
		}
		at = m.pollEnd
		if at > next || !g.endPoll(i) {
			return
		}
	}
}

// drawPollTime returns how long a member's threads need for whole records with random processing
// times. As in the batch model, a record takes the speed that the member has when it begins.
func (d *drawnArrivals) drawPollTime(
	g *group, m *member, at sim.Time, records float64, random *rng.Stream,
) time.Duration {
	c := &g.processingCost
	d.threadTimes = append(d.threadTimes[:0], make([]time.Duration, int(min(c.threadCount, math.Ceil(records))))...)
	worker := member{slowdownFactor: m.slowdownFactor}
	events := g.pendingEvents
	for ; records > backlog.Epsilon; records-- {
		free := &d.threadTimes[slices.Index(d.threadTimes, slices.Min(d.threadTimes))]
		for ; len(events) > 0 && events[0].at <= at.Add(*free); events = events[1:] {
			g.applySpeedChange(&events[0], m, &worker)
		}
		work := float64(workload.DrawProcessingTime(random, &g.spec.Processing).Seconds()*worker.slowdownFactor) +
			c.clientOverheadSecondsPerRecord
		*free += timespan.Scale(time.Second, min(work*c.attemptsPerRecord*min(1, records), scenario.Year.Seconds()/10))
	}
	return slices.Max(d.threadTimes)
}
