package timelapse

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A State is a constant load and a set of active faults that the services face for a while.
type State struct {
	load   []float64 // rates per second: requests per caller, then records per group
	faults []*scenario.Fault
	// If backloggedConsumers is positive, the state measures how fast that many consumers of the
	// group process a backlog.
	group, backloggedConsumers int
}

// CacheKey returns a string that is equal for equal states with the same acknowledgement latencies.
func (s *State) CacheKey(acks [][]time.Duration) string {
	parts := []any{s.load, s.group, s.backloggedConsumers}
	for _, times := range acks {
		if len(times) > 0 {
			parts = append(parts, times[0], times[len(times)-1])
		}
	}
	for _, f := range s.faults {
		parts = append(parts, f.Target.Service, f.Target.Node, services.InstanceFaultOf(f))
	}
	return fmt.Sprint(parts...)
}

// A SteadyState describes how the services perform in a State. It is shared and must not be
// modified.
type SteadyState struct {
	keepsUp                 bool // if false, the other fields are not valid
	requestStats            []outcomeStats
	threadSecondsPerArrival []float64 // per service, for each request or record of the load
	publishedPerCall        []float64 // records published per expected call, per service
	meanTimeToPublish       []float64 // seconds from a request to its published record, per service
	secondsPerRecord        float64   // processing time of a consumer with a backlog, if the State measures it
}

// outcomeStats holds the outcome counts and latencies of one caller's requests.
type outcomeStats struct {
	count   [services.Dropped + 1]float64
	latency stats.Sketch
}

func (e *outcomeStats) total() float64 { return sum(e.count[:]) }

// addScaled adds the outcomes in o, scaled so that they represent the given number of requests.
func (e *outcomeStats) addScaled(o *outcomeStats, requests float64) {
	if o.total() == 0 {
		e.count[services.Answered] += requests // the rate is so low that no request was simulated
		return
	}
	for outcome, n := range o.count {
		e.count[outcome] += n * requests / o.total()
	}
	e.latency.MergeScaled(&o.latency, 1, o.count[services.Answered]*requests/o.total())
}

const (
	// warmupSamples is the number of samples that are discarded because the services start idle.
	warmupSamples = 5
	// targetArrivals is the number of requests and records to simulate per state, unless that takes
	// more than maxSamples. A failure rate of 1 in 10,000 is then observed five times.
	targetArrivals = 50_000
	maxSamples     = 3600
	// maxSecondsPerRecord is the processing time that is reported for consumers that make no
	// progress.
	maxSecondsPerRecord = 3600
)

// SimulateSteadyState simulates the services in state s. acks has the same form as
// Day.AckLatencies.
func (p *Plan) SimulateSteadyState(s *State, acks [][]time.Duration) *SteadyState {
	out := &SteadyState{requestStats: make([]outcomeStats, len(p.curves))}
	members := slices.Clone(p.maxCallingConsumers)
	if s.backloggedConsumers > 0 {
		members[s.group] = s.backloggedConsumers
	}
	isCounting, seed := false, rng.New(p.spec.Seed, "services", s.CacheKey(nil)) // seed by state, so that similar loads get independent draws
	r := p.newTestbed(members, seed.Uint64(), func(now, since sim.Time, caller int, outcome services.RequestOutcome) {
		if isCounting {
			out.requestStats[caller].record(outcome, now.Sub(since), 1)
		}
	})
	r.publishOutcome = func(_ sim.Time, service int) (time.Duration, bool) { return pickRandom(acks[service], &r.random), true }
	for _, f := range s.faults {
		r.setFault(f, true)
	}
	if s.backloggedConsumers > 0 {
		out.secondsPerRecord = p.measureSecondsPerRecord(r, s)
		return out
	}
	r.runSample(s.load, warmupSamples*p.sampleInterval)
	r.resetCounters()
	isCounting, out.threadSecondsPerArrival = true, make([]float64, len(r.busyThreadSeconds))
	queued, samples := make([]int, len(r.samplesWithQueue)), 0
	for ; samples < minSamples || samples < maxSamples && sum(s.load)*(time.Duration(samples)*p.sampleInterval).Seconds() < targetArrivals; samples++ {
		for i, busy := range r.runSample(s.load, p.sampleInterval) {
			out.threadSecondsPerArrival[i] += busy
		}
		for i, inARow := range r.samplesWithQueue {
			queued[i] += min(1, inARow)
		}
		if slices.Max(r.samplesWithQueue) > 2*minSamples {
			return out
		}
	}
	// An overloaded instance has a queue in nearly every sample, however slowly the queue grows.
	out.keepsUp = 4*slices.Max(queued) < 3*samples && !p.hasLagOnSharedService(r)
	p.normalizeCounts(out, r, sum(s.load)*(time.Duration(samples)*p.sampleInterval).Seconds())
	return out
}

// normalizeCounts converts a testbed's totals into averages per arrival, per call and per record.
func (p *Plan) normalizeCounts(out *SteadyState, r *testbed, arrivals float64) {
	for i := range out.threadSecondsPerArrival {
		calls := 0.0
		for caller, n := range r.requestsMade {
			calls += n * p.callsPerRequest[caller][i]
		}
		share := r.published[i] / max(1, calls)
		if calls == 0 || share > 0.99 && share < 1.01 { // the difference is calls in flight at the start or end
			share = 1
		}
		out.threadSecondsPerArrival[i] /= max(1, arrivals)
		out.publishedPerCall, out.meanTimeToPublish = append(out.publishedPerCall, share), append(out.meanTimeToPublish, r.timeToPublishSum[i]/max(1, r.published[i]))
	}
}

// measureSecondsPerRecord returns the seconds that a consumer with a backlog needs per record.
func (p *Plan) measureSecondsPerRecord(r *testbed, s *State) float64 {
	const polls = 5 // per consumer, because threads are idle only at the end of a poll
	g, poll := &r.groups[s.group], float64(s.backloggedConsumers*pollSize(&p.spec.Groups[s.group]))
	r.giveUnlimitedBacklog(s.group)
	r.runSample(s.load, p.sampleInterval)
	from, samples := g.processedRecords, 0
	for ; samples < maxSamples/minSamples && g.processedRecords-from < max(polls*poll, targetArrivals/minSamples); samples++ {
		r.runSample(s.load, p.sampleInterval)
	}
	return min(maxSecondsPerRecord, float64(s.backloggedConsumers*samples)*p.sampleInterval.Seconds()/(g.processedRecords-from))
}

// hasLagOnSharedService reports whether a group has a backlog that makes it take more than its
// usual share of a service that others call too.
func (p *Plan) hasLagOnSharedService(r *testbed) bool {
	return slices.ContainsFunc(r.consumers, func(m consumer) bool { return p.sharesService[m.group] && m.lag > pollSize(&p.spec.Groups[m.group]) })
}

func (e *outcomeStats) record(outcome services.RequestOutcome, took time.Duration, weight int64) {
	if e.count[outcome] += float64(weight); outcome == services.Answered {
		e.latency.Add(int64(took), uint64(weight))
	}
}

// resetCounters resets the testbed's request and publication counters.
func (r *testbed) resetCounters() {
	clear(r.requestsMade)
	clear(r.published)
	clear(r.timeToPublishSum)
}

// pickRandom returns a random element of choices, or 0 if it is empty.
func pickRandom(choices []time.Duration, draws *rng.Stream) time.Duration {
	if len(choices) == 0 {
		return 0
	}
	return choices[draws.IntN(len(choices))]
}

func sum(values []float64) (all float64) {
	for _, v := range values {
		all += v
	}
	return all
}

func rateOf(n float64, d time.Duration) unit.Rate { return unit.Rate(n / d.Seconds()) }
