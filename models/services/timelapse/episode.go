package timelapse

import (
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// An episode is a part of a day during which the services are simulated continuously.
type episode struct {
	*dayRun
	testbed        *testbed
	stages         []stage
	appliedFaults  []*scenario.Fault
	requestStats   []outcomeStats
	requestsMade   []float64 // requests started per caller, weighted by the speedup
	stageArrivals  float64   // requests and records simulated in the current stage
	stableSince    sim.Time  // testbed time of the last backlog or disruption
	hasBacklog     bool
	hasDeepBacklog bool  // half of the backlog would still outlast every timeout
	slowdownCount  int   // times the speedup has been halved since the backlog began
	minSpeedup     int64 // speedup to return to when a new backlog begins
}

// A stage is a part of an episode in which one simulated second represents speedup seconds of the
// day.
type stage struct {
	testbedStart, dayStart sim.Time // start of the stage on the testbed's clock and on the day's clock
	speedup                int64
}

const (
	// backlogSamples is the number of consecutive samples with a queue after which an instance
	// counts as having a backlog.
	backlogSamples = 5
	// A stage simulates at least minStageArrivals requests and records, and lasts at least
	// minStageSettleTimes times the settling time. Most incidents then end within the first stage,
	// and the calls in flight at the end of a stage are a small part of it.
	minStageArrivals    = 2 * targetArrivals
	minStageSettleTimes = 4
	// maxSlowdowns limits how often the speedup is halved. It is enough to return from any speedup,
	// but stops a backlog that stays near the timeouts for hours from being simulated at full
	// detail.
	maxSlowdowns = 16
	// minSamplesPerDay is the fewest samples that cover the load period, which limits the speedup.
	minSamplesPerDay = 288
)

// runEpisode simulates the services continuously until they have settled and keep up with the load,
// or the day is over.
func (w *dayRun) runEpisode(ctx context.Context) error {
	e := &episode{dayRun: w, requestStats: make([]outcomeStats, len(w.curves)), requestsMade: make([]float64, len(w.curves)), minSpeedup: 1}
	e.warmUp()
	from, loadEnds, last := w.now, sim.Time(w.spec.Duration), sim.Time(w.spec.Duration+w.spec.Drain)
	for w.now < loadEnds || w.now < last && !e.testbed.run.IsIdle() {
		if err := ctx.Err(); err != nil {
			return err
		}
		e.runSample(last)
		if w.now >= loadEnds || e.testbed.now.Sub(e.stableSince) < w.settleTime || w.isDisruptionNow() {
			continue
		}
		steady, err := w.currentSteadyState()
		if err != nil {
			return err
		}
		if steady.keepsUp {
			break
		}
	}
	for caller := range e.requestStats {
		n, ended := w.RequestsBetween(caller, from, w.now), &e.requestStats[caller]
		if w.now >= last && e.requestsMade[caller] > ended.total() {
			open := n * (1 - ended.total()/e.requestsMade[caller])
			w.out.unfinished[caller], n = open, n-open
		}
		w.out.requestStats[caller].addScaled(ended, n)
	}
	return nil
}

// warmUp creates the testbed and runs it briefly with the load and faults from just before the
// episode.
func (e *episode) warmUp() {
	e.testbed = e.newTestbed(e.maxCallingConsumers, rng.DeriveSeed(e.Seed, uint64(e.now)), e.onRequestEnd)
	e.testbed.publishOutcome = e.publishOutcome
	if e.now > 0 {
		e.syncFaults(e.now - 1)
		e.testbed.runSample(e.meanRates(max(0, e.now.Add(-e.sampleInterval)), e.now), warmupSamples*e.sampleInterval)
		e.testbed.resetCounters()
	}
	e.stages, e.stableSince = []stage{{e.testbed.now, e.now, 1}}, e.testbed.now
}

// syncFaults starts and ends faults on the testbed so that they match those active at the given
// time of day.
func (e *episode) syncFaults(at sim.Time) {
	active := e.activeFaults(at)
	for _, f := range e.appliedFaults {
		if !slices.Contains(active, f) {
			e.testbed.setFault(f, false)
		}
	}
	for _, f := range active {
		if !slices.Contains(e.appliedFaults, f) {
			e.testbed.setFault(f, true)
		}
	}
	e.appliedFaults = active
}

// runSample simulates one sample interval and appends its results to the outcome.
func (e *episode) runSample(last sim.Time) {
	if e.isDisruptionNow() {
		if e.stableSince = e.testbed.now; !e.hasBacklog {
			e.startStage(1)
		}
	}
	e.syncFaults(e.now)
	speedup := e.stages[len(e.stages)-1].speedup
	x := Interval{From: e.now, To: min(e.now.Add(time.Duration(speedup)*e.sampleInterval), firstAfter(e.disruptions, e.now), last)}
	if loadEnds := sim.Time(e.spec.Duration); e.now < loadEnds {
		x.To = min(x.To, loadEnds)
	}
	load, took, answered := e.meanRates(x.From, x.To), x.To.Sub(x.From)/time.Duration(speedup), e.answeredCount()
	x.BusyThreadSeconds = e.testbed.runSample(load, took)
	x.Answered = e.answeredCount() - answered
	for i := range x.BusyThreadSeconds {
		x.BusyThreadSeconds[i] *= float64(speedup)
		x.Published = append(x.Published, e.testbed.published[i]*float64(speedup))
		e.out.timeToPublishSum[i] += e.testbed.timeToPublishSum[i] * float64(speedup)
	}
	for caller, n := range e.testbed.requestsMade {
		e.requestsMade[caller] += n * float64(speedup)
	}
	e.testbed.resetCounters()
	e.stageArrivals += sum(load) * took.Seconds()
	e.out.Intervals, e.out.DeviatesFromBaseline, e.now = append(e.out.Intervals, x), true, x.To
	e.recordBacklogs(&x)
	e.adjustSpeedup(speedup)
}

func (e *episode) answeredCount() (n float64) {
	for i := range e.requestStats {
		n += e.requestStats[i].count[services.Answered]
	}
	return n
}

// recordBacklogs records which services had a backlog during interval x.
func (e *episode) recordBacklogs(x *Interval) {
	queued := e.testbed.samplesWithQueue
	for i := range e.spec.Services {
		n := e.spec.Services[i].Instances
		if slices.Max(queued[:n]) >= backlogSamples {
			all := &e.out.Backlogs
			if at := slices.IndexFunc(*all, func(b Backlog) bool { return b.Service == i && b.To == x.From }); at >= 0 {
				(*all)[at].To = x.To
			} else {
				*all = append(*all, Backlog{i, x.From, x.To})
			}
		}
		queued = queued[n:]
	}
}

// adjustSpeedup chooses the speedup for the next sample. The start and end of a backlog are
// simulated in more detail, because timeouts decide the outcome there. The detail decreases with
// each new backlog, because a service at its limit starts backlogs repeatedly.
func (e *episode) adjustSpeedup(speedup int64) {
	was, hadSettled := e.hasBacklog, e.testbed.now.Sub(e.stableSince) >= e.settleTime
	isStalled := slices.ContainsFunc(e.ProduceStalls, func(x ProduceStall) bool { return x.From <= e.now && e.now < x.ResumeAt })
	if e.hasBacklog = slices.Max(e.testbed.samplesWithQueue) >= backlogSamples || e.hasLagOnSharedService(e.testbed); e.hasBacklog || isStalled {
		e.stableSince = e.testbed.now
	}
	wasDeep := e.hasDeepBacklog
	e.hasDeepBacklog = e.oldestQueuedAge() >= 2*e.maxTimeToFail
	switch {
	case e.hasBacklog && !was && hadSettled && speedup > e.minSpeedup:
		e.startStage(e.minSpeedup)
		e.minSpeedup, e.slowdownCount = 2*e.minSpeedup, 0
	case e.hasBacklog && wasDeep && !e.hasDeepBacklog && speedup > 1 && e.slowdownCount < maxSlowdowns:
		e.slowdownCount++
		e.rescale(speedup/2, e.testbed.run.DoubleBacklog)
	case e.stageArrivals >= minStageArrivals && e.testbed.now.Sub(e.stages[len(e.stages)-1].testbedStart) >= e.minStageDuration(speedup) &&
		time.Duration(2*speedup)*e.sampleInterval <= e.spec.Duration/minSamplesPerDay:
		e.rescale(2*speedup, e.testbed.run.HalveBacklog)
	}
}

// oldestQueuedAge returns the age of the oldest request whose call is waiting for a thread.
func (e *episode) oldestQueuedAge() time.Duration {
	since := e.testbed.now
	for i := range e.testbed.samplesWithQueue {
		since = min(since, e.testbed.run.OldestQueuedSince(i))
	}
	return e.testbed.now.Sub(since)
}

// minStageDuration returns the minimum duration of a stage. The first stages last longer, to give a
// backlog time to become deep.
func (e *episode) minStageDuration(speedup int64) time.Duration {
	const longer, earlySpeedup = 8, 2
	if e.hasBacklog && !e.hasDeepBacklog && speedup <= earlySpeedup {
		return longer * minStageSettleTimes * e.settleTime
	}
	return minStageSettleTimes * e.settleTime
}

// rescale starts a stage with a new speedup, and resizes the backlogs so that they represent the
// same amount of work as before.
func (e *episode) rescale(speedup int64, change func(instance int)) {
	before := e.stages[len(e.stages)-1].speedup
	e.startStage(speedup)
	for i, samples := range e.testbed.samplesWithQueue {
		if samples >= backlogSamples {
			change(i)
		}
	}
	for i := range e.testbed.consumers {
		e.testbed.consumers[i].lag = e.testbed.consumers[i].lag * int(before) / int(speedup)
	}
}

// startStage starts a new stage with the given speedup.
func (e *episode) startStage(speedup int64) {
	e.stages, e.stageArrivals = append(e.stages, stage{e.testbed.now, e.now, speedup}), 0
}

// toDayTime converts a testbed time to the time of day, and returns the speedup of its stage. The
// speedup is 0 during the warm-up, which is not counted.
func (e *episode) toDayTime(at sim.Time) (speedup int64, day sim.Time) {
	for i := len(e.stages) - 1; i >= 0; i-- {
		if s := &e.stages[i]; s.testbedStart <= at {
			return s.speedup, s.dayStart.Add(time.Duration(s.speedup) * at.Sub(s.testbedStart))
		}
	}
	return 0, -1
}

// onRequestEnd counts a finished request, weighted by the speedup at its start. A request without a
// timeout may have waited in a backlog. It then also represents the requests that were removed from
// that backlog, and its latency is measured on the day's clock.
func (e *episode) onRequestEnd(now, since sim.Time, caller int, outcome services.RequestOutcome) {
	weight, made := e.toDayTime(since)
	took := now.Sub(since)
	if weight > 0 && e.spec.Requests[caller].Timeout == scenario.Forever && took > e.sampleInterval {
		var day sim.Time
		weight, day = e.toDayTime(now)
		took = day.Sub(made)
	}
	if weight > 0 {
		e.requestStats[caller].record(outcome, took, weight)
	}
}

// publishOutcome returns the acknowledgement latency of a record that a service publishes, and
// whether publishing succeeds.
func (e *episode) publishOutcome(now sim.Time, service int) (time.Duration, bool) {
	speedup, day := e.toDayTime(now)
	ackLatency, draw := pickRandom(e.AckLatencies[service], &e.testbed.random), e.testbed.random.Float64()
	for i := range e.ProduceStalls {
		x := &e.ProduceStalls[i]
		if x.Service != service || day < x.From || day >= x.Until {
			continue
		}
		if draw -= x.Share; draw < 0 {
			wait := min(x.ResumeAt, sim.Time(e.spec.Duration+e.spec.Drain).Add(e.sampleInterval)).Sub(day)
			if wait > x.Timeout {
				return x.Timeout, false
			}
			return ackLatency + max(0, wait)/time.Duration(speedup), true
		}
	}
	return ackLatency, true
}
