package timelapse

import (
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/work"
)

// A continuousSimulation covers a part of the day in which the services are simulated call by call
// instead of extrapolated, such as a fault or an overload.
type continuousSimulation struct {
	*daySimulation
	testbed       *serviceTestbed
	speedupStages []speedupStage
	appliedFaults []*scenario.Fault
	requestStats  []requestOutcomeStats
	// estimated requests started per request source: the simulated count times the speedup
	startedCountByRequestSource []float64
	arrivalsInCurrentStage      float64  // number of requests and records simulated since the speedup last changed
	lastDisruptionAt            sim.Time // testbed time of the last backlog, fault change or produce stall
	// negative of the wrong results that requests without a response in this tick would have had
	wrongResultsCorrection float64
	hasBacklog             bool
	// whether the oldest queued request has waited twice as long as any request takes to time out
	backlogFarExceedsTimeouts bool
	speedupHalvingCount       int   // times the speedup has been halved since the backlog began
	speedupForNewBacklog      int64 // speedup factor to drop to when the next backlog begins
}

// A speedupStage is a period of a continuous simulation in which one simulated second represents
// speedup seconds of the day.
type speedupStage struct {
	// start time of the stage on the accelerated testbed clock, and in the simulated day
	testbedStart, dayStart sim.Time
	speedupFactor          int64
}

const (
	// minQueuedTicksForBacklog is the number of consecutive queue checks at which a service
	// instance must have waiting calls to count as having a backlog.
	minQueuedTicksForBacklog = 5
	// These constants set the minimum length of a period at one speedup, before the speedup is
	// doubled. The period must simulate minArrivalsPerSpeedupStage requests and records. It must
	// also last minSettleTimesPerSpeedupStage times the services' settling time. As a result, most
	// incidents end before any speedup, and only a small share of calls is in flight when the
	// speedup changes.
	minArrivalsPerSpeedupStage    = 2 * targetArrivalsPerSteadyState
	minSettleTimesPerSpeedupStage = 4
	// maxSpeedupHalvings limits how often the speedup is halved during one backlog. The limit is
	// high enough to return to real time from any speedup. It prevents a backlog whose wait stays
	// near the request timeouts for hours from being simulated in full detail.
	maxSpeedupHalvings = 16
	// minTicksPerDay is the fewest simulation steps into which the scenario's duration may be
	// divided. It limits the speedup.
	minTicksPerDay = 288
)

// simulateUntilSettled simulates the services call by call until they have settled and keep up with
// the load, or the day is over.
func (ds *daySimulation) simulateUntilSettled(ctx context.Context) error {
	cs := &continuousSimulation{
		daySimulation:               ds,
		requestStats:                make([]requestOutcomeStats, len(ds.requestRateCurves)),
		startedCountByRequestSource: make([]float64, len(ds.requestRateCurves)),
		speedupForNewBacklog:        1,
	}
	cs.warmUp()
	from := ds.now
	loadEnds := sim.Time(ds.spec.Duration)
	last := sim.Time(ds.spec.Duration + ds.spec.Drain)
	for ds.now < loadEnds || (ds.now < last && !cs.testbed.serviceRun.IsIdle()) {
		if err := ctx.Err(); err != nil {
			return err
		}
		cs.simulateNextTick(last)
		if ds.now >= loadEnds || cs.testbed.now.Sub(cs.lastDisruptionAt) < ds.settleTime || ds.isDisruptionNow() {
			continue
		}
		steady, err := ds.currentSteadyState()
		if err != nil {
			return err
		}
		if steady.keepsUpWithLoad {
			break
		}
	}
	work.Charge(ctx, work.Units(cs.testbed.engine.FiredCount()))
	for caller := range cs.requestStats {
		n := ds.routedBetween(caller, from, ds.now)
		ended := &cs.requestStats[caller]
		if ds.now >= last && cs.startedCountByRequestSource[caller] > ended.total() {
			open := n * (1 - ended.total()/cs.startedCountByRequestSource[caller])
			ds.outcome.unfinishedCountByRequestSource[caller] = open
			n -= open
		}
		ds.outcome.requestStats[caller].addScaled(ended, n, 0)
	}
	return nil
}

// warmUp creates the testbed and runs it briefly with the load and faults from just before the
// current time, so that the services do not start idle.
func (cs *continuousSimulation) warmUp() {
	cs.testbed = cs.newTestbed(cs.maxCallingConsumersByGroup, rng.DeriveSeed(cs.Seed, uint64(cs.now)), cs.onRequestEnd)
	cs.testbed.publishOutcome = cs.drawPublishOutcome
	if cs.now > 0 {
		cs.applyFaultsActiveAt(cs.now - 1)
		cs.applyActivityAt(cs.now - 1)
		cs.testbed.runAtLoad(cs.meanArrivalRates(max(0, cs.now.Add(-cs.tickInterval)), cs.now),
			warmupTicks*cs.tickInterval)
		cs.testbed.resetCounters()
	}
	cs.speedupStages = []speedupStage{{cs.testbed.now, cs.now, 1}}
	cs.lastDisruptionAt = cs.testbed.now
}

// applyFaultsActiveAt starts and ends faults on the testbed so that they match those active at the given
// time of day.
func (cs *continuousSimulation) applyFaultsActiveAt(at sim.Time) {
	active := cs.activeFaults(at)
	for _, f := range cs.appliedFaults {
		if !slices.Contains(active, f) {
			cs.testbed.setFaultActive(f, false)
		}
	}
	for _, f := range active {
		if !slices.Contains(cs.appliedFaults, f) {
			cs.testbed.setFaultActive(f, true)
		}
	}
	cs.appliedFaults = active
	cs.testbed.setSlowdowns(cs.activeSlowdowns(at))
}

// applyActivityAt gives the testbed's groups their activity at the given time of day.
func (cs *continuousSimulation) applyActivityAt(at sim.Time) {
	for g := range cs.ActivityByGroup {
		cs.testbed.setActivity(g, cs.activityAt(g, at))
	}
}

// simulateNextTick simulates the services for one step (a tick) and appends the results to the
// day's outcome. With a speedup of n, the step represents n ticks of the day.
func (cs *continuousSimulation) simulateNextTick(last sim.Time) {
	if cs.isDisruptionNow() {
		cs.lastDisruptionAt = cs.testbed.now
		if !cs.hasBacklog {
			cs.startSpeedupStage(1)
		}
	}
	cs.applyFaultsActiveAt(cs.now)
	cs.applyActivityAt(cs.now)
	speedup := cs.speedupStages[len(cs.speedupStages)-1].speedupFactor
	x := IntervalResult{
		From: cs.now,
		To: min(cs.now.Add(time.Duration(speedup)*cs.tickInterval), firstAfter(cs.sortedDisruptionTimes, cs.now),
			last),
	}
	x.To = min(x.To, firstAfter(cs.sortedActivityChangeTimes, cs.now))
	if loadEnds := sim.Time(cs.spec.Duration); cs.now < loadEnds {
		x.To = min(x.To, loadEnds)
	}
	load := cs.meanArrivalRates(x.From, x.To)
	took := x.To.Sub(x.From) / time.Duration(speedup)
	answered := cs.answeredRequestCount()
	x.BusyThreadSecondsByService = cs.testbed.runAtLoad(load, took)
	x.AnsweredRequests = (cs.answeredRequestCount() - answered) * cs.scaleFactor
	for i := range x.BusyThreadSecondsByService {
		x.BusyThreadSecondsByService[i] *= float64(speedup)
		x.PublishedRecordsByService = append(x.PublishedRecordsByService,
			cs.testbed.publishedRecordsByService[i]*float64(speedup)*cs.scaleFactor)
		cs.outcome.totalSecondsToPublishByService[i] += cs.testbed.totalSecondsToPublishByService[i] *
			float64(speedup) * cs.scaleFactor
	}
	for caller, n := range cs.testbed.startedCountByRequestSource {
		cs.startedCountByRequestSource[caller] += n * float64(speedup)
	}
	for route, seconds := range cs.testbed.routeThreadSeconds() {
		cs.outcome.threadSecondsByRoute[route] += float64(seconds * float64(speedup) * cs.scaleFactor)
	}
	cs.validateUntil(x.To, nil)
	x.WrongResults = max(0, cs.countBadResults(x.From, x.To, nil)+cs.wrongResultsCorrection)
	cs.wrongResultsCorrection = 0
	cs.arrivalsInCurrentStage += stats.Sum(load)*took.Seconds()/cs.scaleFactor + cs.testbed.polledBacklogRecords
	cs.testbed.resetCounters()
	cs.outcome.Intervals = append(cs.outcome.Intervals, x)
	cs.outcome.PublishRatesMayDifferFromBaseline = true
	cs.now = x.To
	cs.recordBacklogs(&x)
	cs.adjustSpeedup(speedup)
}

func (cs *continuousSimulation) answeredRequestCount() (n float64) {
	for i := range cs.requestStats {
		if cs.routes[i].Path != services.ShadowPath {
			n += cs.requestStats[i].countByOutcome[services.Answered]
		}
	}
	return n
}

// recordBacklogs records which services had a backlog during interval x.
func (cs *continuousSimulation) recordBacklogs(x *IntervalResult) {
	queued := cs.testbed.consecutiveQueuedTicksByInstance
	for i := range cs.spec.Services {
		n := cs.simulatedServices[i].Instances
		if slices.Max(queued[:n]) >= minQueuedTicksForBacklog {
			all := &cs.outcome.BacklogPeriods
			at := slices.IndexFunc(*all, func(b BacklogPeriod) bool { return b.ServiceIndex == i && b.To == x.From })
			if at >= 0 {
				(*all)[at].To = x.To
			} else {
				*all = append(*all, BacklogPeriod{i, x.From, x.To})
			}
		}
		queued = queued[n:]
	}
}

// adjustSpeedup chooses how many seconds of the day one simulated second represents in the next
// tick. The speedup is lowered at the start and end of a backlog, because timeouts decide the
// outcome there. Each new backlog lowers it less, because a service at its limit builds up backlogs
// repeatedly.
func (cs *continuousSimulation) adjustSpeedup(speedup int64) {
	was := cs.hasBacklog
	hadSettled := cs.testbed.now.Sub(cs.lastDisruptionAt) >= cs.settleTime
	isStalled := slices.ContainsFunc(cs.ProduceStalls, func(x ProduceStall) bool {
		return x.From <= cs.now && cs.now < x.ResumeAt
	})
	cs.hasBacklog = slices.Max(cs.testbed.consecutiveQueuedTicksByInstance) >= minQueuedTicksForBacklog ||
		cs.hasLagOnSharedService(cs.testbed)
	if cs.hasBacklog || isStalled {
		cs.lastDisruptionAt = cs.testbed.now
	}
	wasDeep := cs.backlogFarExceedsTimeouts
	cs.backlogFarExceedsTimeouts = cs.oldestQueuedRequestAge() >= 2*cs.maxTimeUntilRequestFails
	switch {
	case cs.hasBacklog && !was && hadSettled && speedup > cs.speedupForNewBacklog:
		cs.startSpeedupStage(cs.speedupForNewBacklog)
		cs.speedupForNewBacklog = 2 * cs.speedupForNewBacklog
		cs.speedupHalvingCount = 0
	case cs.hasBacklog && wasDeep && !cs.backlogFarExceedsTimeouts && speedup > 1 &&
		cs.speedupHalvingCount < maxSpeedupHalvings:
		cs.speedupHalvingCount++
		cs.changeSpeedupAndScaleBacklogs(speedup/2, cs.testbed.serviceRun.DoubleAbandonedBacklog)
	case cs.arrivalsInCurrentStage >= minArrivalsPerSpeedupStage &&
		cs.testbed.now.Sub(cs.speedupStages[len(cs.speedupStages)-1].testbedStart) >=
			cs.minSpeedupStageDuration(speedup) &&
		time.Duration(2*speedup)*cs.tickInterval <= cs.spec.Duration/minTicksPerDay:
		cs.changeSpeedupAndScaleBacklogs(2*speedup, cs.testbed.serviceRun.HalveBacklog)
	}
}

// oldestQueuedRequestAge returns the age of the oldest request whose call is waiting for a thread.
func (cs *continuousSimulation) oldestQueuedRequestAge() time.Duration {
	since := cs.testbed.now
	for i := range cs.testbed.consecutiveQueuedTicksByInstance {
		since = min(since, cs.testbed.serviceRun.OldestQueuedRequestStart(i))
	}
	return cs.testbed.now.Sub(since)
}

// minSpeedupStageDuration returns how long to simulate at the given speedup before it may be
// doubled. At low speedups the duration is longer while a backlog is building up, so that the
// backlog can grow well beyond the request timeouts first.
func (cs *continuousSimulation) minSpeedupStageDuration(speedup int64) time.Duration {
	const longer, earlySpeedup = 8, 2
	if cs.hasBacklog && !cs.backlogFarExceedsTimeouts && speedup <= earlySpeedup {
		return longer * minSettleTimesPerSpeedupStage * cs.settleTime
	}
	return minSettleTimesPerSpeedupStage * cs.settleTime
}

// changeSpeedupAndScaleBacklogs switches to a new speedup. It resizes the queues and the consumer
// lag so that they represent the same amount of work as before.
func (cs *continuousSimulation) changeSpeedupAndScaleBacklogs(speedup int64, change func(instance int)) {
	before := cs.speedupStages[len(cs.speedupStages)-1].speedupFactor
	cs.startSpeedupStage(speedup)
	for i, samples := range cs.testbed.consecutiveQueuedTicksByInstance {
		if samples >= minQueuedTicksForBacklog {
			change(i)
		}
	}
	for i := range cs.testbed.consumers {
		cs.testbed.consumers[i].lag = cs.testbed.consumers[i].lag * int(before) / int(speedup)
	}
}

// startSpeedupStage makes one simulated second represent speedup seconds of the day from now on.
func (cs *continuousSimulation) startSpeedupStage(speedup int64) {
	cs.speedupStages = append(cs.speedupStages, speedupStage{cs.testbed.now, cs.now, speedup})
	cs.arrivalsInCurrentStage = 0
	cs.testbed.speedup = float64(speedup)
}

// toDayTime converts a time on the testbed's accelerated clock to the time of day, and returns the
// speedup that applied then. The speedup is 0 during the warm-up, which is not counted.
func (cs *continuousSimulation) toDayTime(at sim.Time) (speedup int64, day sim.Time) {
	for i := len(cs.speedupStages) - 1; i >= 0; i-- {
		if s := &cs.speedupStages[i]; s.testbedStart <= at {
			return s.speedupFactor, s.dayStart.Add(time.Duration(s.speedupFactor) * at.Sub(s.testbedStart))
		}
	}
	return 0, -1
}

// onRequestEnd counts a finished request. One simulated request represents several real ones, so it
// is weighted by the speedup factor at its start.
//
// A long-waiting request without a timeout is an exception. Its backlog may have been halved when
// the speedup rose, so it also represents the removed requests. It is weighted by the speedup at
// its end, and its latency is measured in time of day.
func (cs *continuousSimulation) onRequestEnd(
	now, since sim.Time,
	caller int,
	outcome services.RequestOutcome,
	failure way.Count,
) {
	weight, made := cs.toDayTime(since)
	took := now.Sub(since)
	if weight > 0 && cs.spec.Requests[cs.routes[caller].Source].Timeout == scenario.Forever && took > cs.tickInterval {
		var day sim.Time
		weight, day = cs.toDayTime(now)
		took = day.Sub(made)
	}
	if weight > 0 {
		failure.First = made.Sub(0) + took
		cs.requestStats[caller].addOutcome(outcome, took, weight, failure, answer{
			cs.testbed.serviceRun.AnsweredWait(), made.Add(took), now.Sub(since),
		})
	}
	if weight > 0 && outcome != services.Answered && cs.results != nil {
		_, ended := cs.toDayTime(now)
		cs.onUnansweredRequests(caller, made, ended, float64(weight)*cs.scaleFactor)
	}
}

// drawPublishOutcome returns the acknowledgement latency of a record that a service publishes, its cause,
// and whether publishing succeeds.
func (cs *continuousSimulation) drawPublishOutcome(now sim.Time, service int) (time.Duration, PublishDelay, bool) {
	speedup, day := cs.toDayTime(now)
	ackLatency := pickRandom(cs.AckLatenciesByService[service], &cs.testbed.random)
	draw := cs.testbed.random.Float64()
	for i := range cs.ProduceStalls {
		x := &cs.ProduceStalls[i]
		if x.ServiceIndex != service || day < x.From || day >= x.Until {
			continue
		}
		draw -= x.StalledFraction
		if draw < 0 {
			wait := min(x.ResumeAt, sim.Time(cs.spec.Duration+cs.spec.Drain).Add(cs.tickInterval)).Sub(day)
			if wait > x.Timeout {
				return x.Timeout, Stall, false
			}
			return ackLatency + max(0, wait)/time.Duration(speedup), Stall, true
		}
	}
	return ackLatency, UsualAck, true
}
