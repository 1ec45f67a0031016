package consumers

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/baseline"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/eventtime"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// groupMetrics accumulates the measurements of one consumer group during a run.
type groupMetrics struct {
	warmupEnd            sim.Time // end of the warm-up; latency and lag before this time are not measured
	omitsDistributions   bool     // see flow.Model.WithoutDistributions
	lagFreeLoadHistogram baseline.LoadHistogram
	LagAndLatencyDistributions
	pendingLatencies backlog.UniformBuffer // reach DeliveryLatencyByTopic at the end of the run
	// backlog sizes, by the fraction of the load read without lag: 0, 1/4, ..., 1
	backlogSizesByLagFreeFraction [5]stats.Sketch
	uncommittedByLagFreeFraction  [5]stats.Sketch // the same, plus the records of processedWithoutCommit
	lagPeak                       tally.LagPeakTracker
	duplicatesByTopic             []float64 // records processed twice, by topic
	duplicateWaysByTopic          []effects.History
	keepsTimes                    bool                 // see effects.History.Note
	rewoundAt                     map[way.Way]sim.Time // when records were last returned for redelivery in each way
	// committed records that a group_switch or an expiry of offsets makes the group process again, by topic
	rewoundByTopic []float64
	// number of identical members that the member being simulated stands for
	identicalMemberCount  float64
	longestRebalancePause time.Duration
	hadRebalancePause     bool

	// These hold when the records that the group drops or processes again were written. They are nil
	// unless the scenario has windows.
	droppedRecords, replayedRecords *eventtime.Histogram

	random   rng.Stream
	observer Observer // nil if the group is not observed

	initialRebalanceCount int

	timeSeriesInterval   time.Duration // interval between time series points
	lagSeries            []LagPoint    // lag and member count at each time series point, starting at time 0
	committedLags        []float64     // uncommitted records at each time series point, by partition or by topic
	tracksLagByPartition bool          // committedLags has one value per partition
	maxLagSinceLastPoint LagPoint      // highest lag since the previous time series point
	previousStepLag      LagPoint      // lag at the end of the previous step, or a higher one measured since

	unreadAtFailovers []unreadSample
	heldBehindLink    []heldRecords
	deliveryProgress  deliveryProgress
	callActivity      callActivity

	memberCountDistribution stats.Sketch
	totalMemberUptime       time.Duration
	runningMemberCount      int        // number of running members, without those that are closing
	closingTimes            []sim.Time // when the closing members finish their last poll, in ascending order
	memberCountChangedAt    sim.Time
}

// LagAndLatencyDistributions holds a group's lag distributions, weighted by time, and its latency
// distributions, weighted by records.
type LagAndLatencyDistributions struct {
	LagRecords, LagTime, CommittedLag stats.Sketch
	DeliveryLatencyByTopic            []stats.Sketch // delivery latency by topic
}

// Compact frees most of the memory of the distributions, until they change again.
func (d *LagAndLatencyDistributions) Compact() {
	d.LagRecords.Compact()
	d.LagTime.Compact()
	d.CommittedLag.Compact()
	for k := range d.DeliveryLatencyByTopic {
		d.DeliveryLatencyByTopic[k].Compact()
	}
}

// A LagPoint is one point of a consumer group's time series. It holds the maximum lag since the
// previous point, and the number of members.
type LagPoint struct {
	LagRecords      float64
	OldestRecordAge time.Duration
	MemberCount     int
}

func (p *LagPoint) raiseTo(records float64, age time.Duration) {
	p.LagRecords = max(p.LagRecords, records)
	p.OldestRecordAge = max(p.OldestRecordAge, age)
}

// nextTimeSeriesPoint returns when the next point is due, or Never if the run has no time series.
func (gm *groupMetrics) nextTimeSeriesPoint() sim.Time {
	if gm.timeSeriesInterval == 0 {
		return sim.Never
	}
	return sim.Time(time.Duration(len(gm.lagSeries)) * gm.timeSeriesInterval)
}

// appendTimeSeriesPoints appends all time series points that are due by until.
func (gm *groupMetrics) appendTimeSeriesPoints(g *group, until sim.Time, lag float64, age time.Duration) {
	gm.maxLagSinceLastPoint.raiseTo(lag, age)
	for at := gm.nextTimeSeriesPoint(); at <= until; at = gm.nextTimeSeriesPoint() {
		gm.maxLagSinceLastPoint.MemberCount = gm.memberCountAt(at)
		gm.lagSeries = append(gm.lagSeries, gm.maxLagSinceLastPoint)
		gm.deliveryProgress.appendTimeSeriesPoint(g, at, until)
		gm.committedLags = g.appendCommittedLag(gm.committedLags, at, lag)
		gm.maxLagSinceLastPoint = LagPoint{LagRecords: lag, OldestRecordAge: age}
	}
	gm.previousStepLag = LagPoint{LagRecords: lag, OldestRecordAge: age}
	if gm.observer != nil {
		gm.observer.ObserveUntil(until, age)
	}
}

// memberCountAt returns the number of members at a time since the last recordMemberCount. As in the
// batch model, it includes the closing members that have not finished their last poll.
func (gm *groupMetrics) memberCountAt(at sim.Time) int {
	closed, _ := slices.BinarySearch(gm.closingTimes, at+1)
	return gm.runningMemberCount + len(gm.closingTimes) - closed
}

// addMemberUptime records a period in which the number of members is constant.
func (gm *groupMetrics) addMemberUptime(until sim.Time) {
	count := gm.memberCountAt(gm.memberCountChangedAt)
	gm.totalMemberUptime += time.Duration(count) * until.Sub(gm.memberCountChangedAt)
	if from := max(gm.memberCountChangedAt, gm.warmupEnd); until > from {
		gm.memberCountDistribution.Add(int64(count), uint64(until.Sub(from)))
	}
	gm.memberCountChangedAt = until
}

// recordMemberCount records the number of members that are running from now on.
func (gm *groupMetrics) recordMemberCount(g *group) {
	if g.isAbsent() {
		return
	}
	for _, at := range gm.closingTimes {
		gm.addMemberUptime(min(at, g.now))
	}
	gm.addMemberUptime(g.now)
	gm.runningMemberCount = 0
	gm.closingTimes = gm.closingTimes[:0]
	for i := range g.membership.Members {
		if m := &g.membership.Members[i]; m.Up && (!m.Leaving || m.RestartPending) {
			gm.runningMemberCount++
		} else if m.Up && m.ClosesAt > g.now {
			gm.closingTimes = append(gm.closingTimes, m.ClosesAt)
		}
	}
	slices.Sort(gm.closingTimes)
	gm.deliveryProgress.maxRunningMembers = max(gm.deliveryProgress.maxRunningMembers, gm.runningMemberCount)
	g.services.updateWait(g)
	g.waits.noteReassignment(g)
}

// recordLagFreePeriod records that all members keep up from now until the given time.
func (gm *groupMetrics) recordLagFreePeriod(g *group, until sim.Time) {
	gm.previousStepLag = LagPoint{} // The queue calls the observer, which reads it.
	for at := max(g.now, gm.warmupEnd); at < until; {
		next := min(at.Add(setup.BaselineSampleInterval), until)
		records := 0.0
		for k := range g.streams {
			records += g.streams[k].unabortedRecordsBetween(at, next)
		}
		level := gm.lagFreeLoadHistogram.Add(records/next.Sub(at).Seconds(), next.Sub(at), records)
		g.queue.draw(g, timespan.Span{From: at, To: next}, level)
		at = next
	}
	gm.recordCommitStalls(g, until)
	gm.callActivity.record(g, 0, true)
	gm.lagPeak.Observe(time.Duration(g.now), 0, g.now <= gm.warmupEnd) // The lag is gone when the period begins.
	gm.appendTimeSeriesPoints(g, until, 0, 0)
}

// recordCommitStalls records the committed lag that builds up until the given time, although all members keep up.
func (gm *groupMetrics) recordCommitStalls(g *group, until sim.Time) {
	measured := []timespan.Span{{From: max(g.now, gm.warmupEnd), To: until}}
	for _, s := range timespan.Intersect(g.commitTracker.stalls, measured) {
		var first, last float64
		for k := range g.streams {
			first += g.commitTracker.uncommittedRecords(g, k, s.From)
			last += g.commitTracker.uncommittedRecords(g, k, s.To)
		}
		backlog.AddUniformDistribution(&gm.CommittedLag, time.Duration(first), time.Duration(last), float64(s.Length()))
	}
}

// recordStep records the lag at the end of a step in which lagging members received laggingArrivals
// records.
func (gm *groupMetrics) recordStep(g *group, next sim.Time, laggingArrivals float64, oldest waitingRecord) {
	_, lag := g.totalLag(next)
	gm.callActivity.record(g, lag, false)
	gm.lagPeak.Observe(time.Duration(next), int64(lag+0.5), next <= gm.warmupEnd)
	// Lag counts from the high watermarks of leaders, so it ends with the cluster. The group has not caught up, though.
	if g.now >= g.clusterLostAt {
		lag = 0
		oldest = waitingRecord{at: g.now, partition: backlog.AllPartitions}
	}
	age := oldest.age
	before := gm.previousStepLag
	gm.appendTimeSeriesPoints(g, next, lag, age)
	if peak := int64(max(age, before.OldestRecordAge)); gm.omitsDistributions && peak > gm.LagTime.Max() {
		gm.LagTime.Add(peak, peakWeight) // It decides whether a group misses a tombstone.
	}
	if next <= gm.warmupEnd || gm.omitsDistributions {
		g.waits.noteOldest(g, oldest)
		return
	}
	readable := 0.0
	all := 0.0
	for k, n := range g.arrivalsByStream {
		readable += g.readableFractionByStream[k] * n
		all += n
	}
	usual := readable - laggingArrivals
	if usual <= backlog.Epsilon { // A rounding error must not cause a baseline to be sampled.
		usual = 0
	}
	d := next.Sub(g.now)
	part := min(1, usual/max(all, backlog.Epsilon))
	lagFree := time.Duration(0)
	if max(lag, before.LagRecords, (age+before.OldestRecordAge).Seconds()) <= backlog.Epsilon &&
		readable > backlog.Epsilon && !g.drawn.drawsHealthyLag(g) {
		// The step shows no lag, so the readable partitions have the lag of the baseline.
		part = 0
		lagFree = timespan.Scale(d, min(1, readable/all))
		gm.recordCommitStalls(g, g.now.Add(lagFree))
	}
	gm.lagFreeLoadHistogram.Add(all/d.Seconds(), lagFree, usual)
	d -= lagFree
	if d < time.Microsecond { // The rest is a rounding error.
		g.waits.noteOldest(g, oldest)
		return
	}
	bucket := int(part*float64(len(gm.backlogSizesByLagFreeFraction)-1) + 0.5)
	uncommitted := max(lag, before.LagRecords) + g.processedWithoutCommit(next, part)
	gm.uncommittedByLagFreeFraction[bucket].Add(rounding.ToInt(uncommitted), uint64(d))
	sizes := &gm.backlogSizesByLagFreeFraction[bucket]
	backlog.AddUniformDistribution(sizes, time.Duration(before.LagRecords+0.5), time.Duration(lag+0.5), float64(d))
	backlog.AddUniformDistribution(&gm.LagTime, before.OldestRecordAge, age, float64(d))
	if before.LagRecords > lag {
		sizes.Add(int64(before.LagRecords+0.5), peakWeight)
	}
	if before.OldestRecordAge > age {
		gm.LagTime.Add(int64(before.OldestRecordAge), peakWeight)
	}
	g.waits.recordLag(g, before.OldestRecordAge, oldest, d)
}

// peakWeight is the weight, in nanoseconds, of the first value of a step in which the lag falls. The points of a uniform
// distribution exclude its ends, so a peak needs a sample of its own to reach the maximum.
const peakWeight = 1

// recordLagAfterUnblock records the lag of members whose partitions have just been unblocked, as
// the batch model's next periodic lag measurement would observe it. It allows for the round trips and
// the transfer of the fetches. flushTime is how long the producers take to write the backlog. Records are
// written and processed oldest first, so the slower side determines the age that is left.
func (gm *groupMetrics) recordLagAfterUnblock(g *group, flushTime time.Duration) {
	measuredAt := g.now.Add(timespan.Scale(setup.ShortestGroupStep, gm.random.Float64()))
	total := 0.0
	remaining := 0.0
	ageShare := 0.0
	if unsent := flushTime - measuredAt.Sub(g.now); unsent > 0 {
		ageShare = float64(unsent) / float64(flushTime)
	}
	fetchRecords := max(1, float64(g.spec.Config.PartitionFetchMax)/g.meanRecordBytes)
	pollRecords := min(g.maxPollRecords(), fetchRecords)
	fetchSecondsPerRecord := float64(g.meanRecordBytes*g.processingCost.fetchSecondsPerByte) +
		(2*g.oneWayNetworkDelay).Seconds()/fetchRecords
	add := func(records, recordsPerSecond float64, readyAt sim.Time) {
		work := max(0, measuredAt.Sub(max(g.now.Add(g.fetchRoundTrip()), readyAt)))
		done := work.Seconds() / (1/recordsPerSecond + fetchSecondsPerRecord)
		total += records
		if records-done > backlog.Epsilon { // A record lags until its whole poll is processed.
			remaining = remaining + records - done
			ageShare = max(ageShare, 1-(done-math.Mod(done, pollRecords))/records)
		}
	}
	for _, i := range g.laggingMembers {
		m := &g.members[i]
		add(m.unprocessedRecords(), g.maxThroughput(m), m.batchCallEndsAt)
	}
	for _, p := range g.blockedPartitions {
		if g.isServed(p) {
			add(g.blockedBacklog(p, g.now)-g.arrivedWhileBlocked(p, g.now), g.share.EvenThroughput(p), g.now)
		}
	}
	if ageShare == 0 {
		return
	}
	oldest := g.oldestRecord()
	gm.recordPeakAge(g, oldest, timespan.Scale(oldest.age, ageShare))
	_, lag := g.totalLag(g.now) // Include the partitions whose owners have not found their leaders yet.
	lag -= total - remaining
	gm.recordPeakBacklog(lag)
	gm.lagPeak.Observe(time.Duration(g.now), int64(lag+0.5), g.now <= gm.warmupEnd)
}

// recordPeakAge records the age of the oldest record at a measurement between two steps. The next step starts from it.
func (gm *groupMetrics) recordPeakAge(g *group, oldest waitingRecord, age time.Duration) {
	if age > gm.previousStepLag.OldestRecordAge {
		gm.previousStepLag.OldestRecordAge = age
		gm.maxLagSinceLastPoint.OldestRecordAge = max(gm.maxLagSinceLastPoint.OldestRecordAge, age)
		g.waits.noteOldest(g, oldest)
	}
}

// recordPeakBacklog is like recordPeakAge for the lag in records.
func (gm *groupMetrics) recordPeakBacklog(lag float64) {
	gm.previousStepLag.LagRecords = max(gm.previousStepLag.LagRecords, lag)
	gm.maxLagSinceLastPoint.LagRecords = max(gm.maxLagSinceLastPoint.LagRecords, lag)
}

// endRebalancePause ends a partition's rebalance pause, if the partition had no owner.
func (gm *groupMetrics) endRebalancePause(x *groupPartition, at sim.Time) {
	if x.unownedSince != sim.Never {
		gm.longestRebalancePause = max(gm.longestRebalancePause, at.Sub(x.unownedSince))
		gm.hadRebalancePause = true
		x.unownedSince = sim.Never
	}
}

// recordPoll records the delivery latency and the duplicates of the poll that a member starts to
// process.
func (gm *groupMetrics) recordPoll(g *group, member int32, at sim.Time) {
	m := &g.members[member]
	if m.pollRecordCount <= 0 {
		return
	}
	g.bursts.notePoll(g, m)
	took := m.pollEnd.Sub(at)
	for k := range m.currentPollRecords {
		l := &m.currentPollRecords[k]
		if l.Redelivered {
			g.divideAmongTopics(l, m, l.Count*gm.identicalMemberCount, func(topic int, records float64) {
				g.countRedelivered(topic, l.Way, records)
			})
			g.noteReplay(l, l.Count*gm.identicalMemberCount, g.merger.streamTime(g, l.Partition, at))
			continue
		}
		end := at.Add(time.Duration(float64(took) * l.Count / m.pollRecordCount))
		if g.drawn.isEnabled() && l.Count == 1 { // A whole record is delivered when its processing ends.
			at = end
		}
		processed := timespan.Span{From: at, To: end}
		switch {
		case gm.omitsDistributions:
		case l.From >= gm.warmupEnd:
			gm.addDeliveryLatency(g, l, member, processed, at.Sub(l.From), l.Count*gm.identicalMemberCount)
		case l.To > gm.warmupEnd: // Measure only the records that were created after the warm-up.
			share := float64(l.To-gm.warmupEnd) / float64(l.To-l.From)
			gm.addDeliveryLatency(g, l, member, processed, end.Sub(gm.warmupEnd)-timespan.Scale(end.Sub(at), share),
				share*l.Count*gm.identicalMemberCount)
		}
		at = end
	}
}

// addDeliveryLatency adds records of a range that a member processes during a period. Their latencies are
// spread evenly between first and that of the range's last record.
func (gm *groupMetrics) addDeliveryLatency(
	g *group, l *backlog.Range, member int32, processed timespan.Span, first time.Duration, records float64,
) {
	sum := 0.0
	last := processed.To.Sub(l.To)
	g.divideAmongTopics(l, &g.members[member], records, func(topic int, part float64) {
		if part < records { // Round the running total, so that parts of less than one record still add up.
			sum, part = sum+part, float64(rounding.ToInt(sum+part)-rounding.ToInt(sum))
		}
		gm.pendingLatencies.Add(&gm.DeliveryLatencyByTopic[topic], first, last, part)
		g.waits.recordDelivery(topic, waitingRecord{member: member, partition: l.Partition}, processed, first, last,
			part)
	})
}

// initialize prepares the metrics of a group for a run.
func (gm *groupMetrics) initialize(run *setup.Run, group int) {
	spec := &run.Spec.Groups[group]
	gm.random = rng.New(run.Seed, "group/"+spec.Name, "samples")
	gm.warmupEnd = sim.Time(run.Spec.Warmup)
	gm.omitsDistributions = run.OmitsDistributions
	gm.identicalMemberCount = 1
	gm.timeSeriesInterval = run.TimeGrid.Step
	gm.tracksLagByPartition = run.SeriesLayout.HasLagPerPartition()
	gm.droppedRecords = eventtime.NewHistogram(run.Spec)
	gm.replayedRecords = eventtime.NewHistogram(run.Spec)
	gm.rewoundByTopic = make([]float64, len(spec.Topics))
	gm.duplicatesByTopic = make([]float64, len(spec.Topics))
	gm.duplicateWaysByTopic = make([]effects.History, len(spec.Topics))
	gm.rewoundAt = map[way.Way]sim.Time{}
	gm.keepsTimes = len(run.StandbyGroups) > 0
	gm.DeliveryLatencyByTopic = make([]stats.Sketch, len(spec.Topics))
}
