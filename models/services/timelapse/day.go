package timelapse

import (
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A DayInput holds the load, injected faults and Kafka behaviour that the services face in one
// simulated day.
type DayInput struct {
	*Model
	Faults []scenario.Fault // injected faults of all kinds, including the randomly timed ones
	Seed   uint64
	// sample of Kafka ack latencies per service; empty for a service that does not wait for acks
	AckLatenciesByService [][]time.Duration
	ProduceStalls         []ProduceStall
	PublishSlowdowns      []PublishSlowdown
	ActivityByGroup       [][]GroupActivity // each in time order; nil for groups that always run at their largest size
	// RecordsForGroup returns the number of records that arrive for a consumer group between two
	// times, and PeakGroupRate returns the group's highest rate per second.
	RecordsForGroup func(group int, from, to sim.Time) float64
	PeakGroupRate   func(group int) float64
	// CachedSteadyState returns the result of SimulateSteadyState. The caller supplies it so that
	// results can be cached.
	CachedSteadyState func(*LoadState) (*SteadyState, error)
}

// A ProduceStall is a period in which Kafka delays the acknowledgement of a fraction of a service's
// records.
type ProduceStall struct {
	ServiceIndex    int
	From, Until     sim.Time // start and end of the period in which published records are delayed until ResumeAt
	ResumeAt        sim.Time
	StalledFraction float64
	Timeout         time.Duration // longest that a record waits for its acknowledgement before it fails
}

// An IntervalResult holds the services' results for a short part of a day.
type IntervalResult struct {
	From, To                   sim.Time
	AnsweredRequests           float64   // number of requests answered
	WrongResults               float64   // expected number of wrong results that reached users
	BusyThreadSecondsByService []float64 // thread time that each service used
	PublishedRecordsByService  []float64 // number of records published, per service
}

// A DayOutcome holds the services' results for one simulated day.
type DayOutcome struct {
	Intervals         []IntervalResult // results of consecutive intervals of the day, in time order
	RequestCounts     []tally.RequestCounts
	MeanTimeToPublish []time.Duration // mean time from a request to its published record, per service
	// whether the publish rates may differ from those of a day without failed calls
	PublishRatesMayDifferFromBaseline bool
	BacklogPeriods                    []BacklogPeriod

	requestStats                   []requestOutcomeStats
	unfinishedCountByRequestSource []float64 // requests still in flight at the end, per request source
	totalSecondsToPublishByService []float64
	threadSecondsByRoute           []float64
}

// A BacklogPeriod is a period in which a service did not keep up with its load.
type BacklogPeriod struct {
	ServiceIndex int
	From, To     sim.Time
}

// Simulate runs the services through the day.
func (d *DayInput) Simulate(ctx context.Context) (*DayOutcome, error) {
	out := &DayOutcome{
		requestStats:                   make([]requestOutcomeStats, len(d.requestRateCurves)),
		unfinishedCountByRequestSource: make([]float64, len(d.requestRateCurves)),
		totalSecondsToPublishByService: make([]float64, len(d.spec.Services)),
	}
	out.threadSecondsByRoute = make([]float64, len(d.routes))
	ds := daySimulation{
		DayInput:                  d,
		outcome:                   out,
		sortedDisruptionTimes:     d.disruptionTimes(),
		peakRequestAndRecordRates: d.peakArrivalRates(),
	}
	ds.sortedActivityChangeTimes = d.activityChangeTimes()
	ds.startRollouts()
	ds.intervalBoundaryTimes = slices.Compact(slices.Sorted(
		slices.Values(slices.Concat(d.intervalBoundaries, ds.sortedDisruptionTimes, ds.sortedActivityChangeTimes)),
	))
	for ds.now < sim.Time(d.spec.Duration) {
		steady, err := ds.currentSteadyState()
		if err == nil && (!steady.keepsUpWithLoad || ds.isDisruptionNow()) {
			err = ds.simulateUntilSettled(ctx)
		} else if err == nil {
			ds.extrapolateSteadyState(steady)
		}
		if err != nil {
			return nil, err
		}
	}
	for _, x := range ds.requestCountsBySteadyState {
		for caller, n := range x.countByRequestSource {
			out.requestStats[caller].addScaled(&x.steadyState.requestStats[caller], n, x.firstAt)
		}
	}
	ds.finalizeOutcome(out)
	return out, nil
}

// PublishRate returns the rate at which a service published records during the simulated day o.
func (d *DayInput) PublishRate(o *DayOutcome, service int) *workload.Curve {
	return d.stepCurveFromIntervals(o.Intervals, func(x *IntervalResult) float64 {
		return x.PublishedRecordsByService[service]
	})
}

// disruptionTimes returns the sorted times at which service faults and publish slowdowns start or
// end, produce stalls start, and rollouts change their share.
func (d *DayInput) disruptionTimes() (at []sim.Time) {
	for i := range d.Faults {
		if f := &d.Faults[i]; f.Kind.Traits().Scope == scenario.AffectsServices {
			at = append(at, sim.Time(f.At), sim.Time(f.At).Add(f.Duration))
		}
	}
	for i := range d.PublishSlowdowns {
		at = append(at, d.PublishSlowdowns[i].From, d.PublishSlowdowns[i].To)
	}
	for _, x := range d.ProduceStalls {
		at = append(at, x.From)
	}
	at = slices.Concat(at, d.stepTimes(), d.rollbackTimes())
	slices.Sort(at)
	return slices.Compact(at)
}

// peakArrivalRates returns the highest rate of each request source, followed by that of each consumer
// group that calls services.
func (d *DayInput) peakArrivalRates() (all []float64) {
	for _, c := range d.requestRateCurves {
		all = append(all, float64(c.MaxRate(0, c.End())))
	}
	for g, members := range d.maxCallingConsumersByGroup {
		all = append(all, 0)
		if members > 0 {
			all[len(all)-1] = d.PeakGroupRate(g)
		}
	}
	return all
}

// meanArrivalRates returns the mean arrival rates between two times: the request rate of each
// request source, followed by the record rate of each consumer group.
func (d *DayInput) meanArrivalRates(from, to sim.Time) (all []float64) {
	for caller := range d.requestRateCurves {
		all = append(all, d.routedBetween(caller, from, to)/to.Sub(from).Seconds())
	}
	for g, members := range d.maxCallingConsumersByGroup {
		all = append(all, 0)
		if members > 0 {
			x := d.activityAt(g, from)
			all[len(all)-1] = x.ArrivalFraction*d.RecordsForGroup(g, from, to)/to.Sub(from).Seconds() + x.BacklogRate
		}
	}
	return all
}

// loadAndFaultsBetween returns the rounded load and the active faults for an interval in which no
// injected fault starts or ends.
func (d *DayInput) loadAndFaultsBetween(from, to sim.Time, peaks []float64) *LoadState {
	s := &LoadState{
		requestAndRecordRates: d.meanArrivalRates(from, to),
		faults:                d.activeFaults(from),
		slowdowns:             d.activeSlowdowns(from),
	}
	s.consumersByGroup = d.pacedConsumersAt(from)
	for i := range s.requestAndRecordRates {
		if i < len(d.routes) { // Round the rate of the whole source, so that a small share stays exact.
			s.requestAndRecordRates[i] = roundUpToLoadLevel(d.RequestsBetween(i, from, to)/to.Sub(from).Seconds(),
				peaks[i]) * d.routeFraction(i, from)
			continue
		}
		s.requestAndRecordRates[i] = roundUpToLoadLevel(s.requestAndRecordRates[i], peaks[i])
	}
	return s
}

// activeFaults returns the service faults that are active at the given time, except for
// service_wrong, which does not change the timing of any call.
func (d *DayInput) activeFaults(at sim.Time) (all []*scenario.Fault) {
	for i := range d.Faults {
		f := &d.Faults[i]
		if isActiveAt(f, at) && f.Kind.Traits().Scope == scenario.AffectsServices && f.Kind != scenario.ServiceWrong {
			all = append(all, f)
		}
	}
	return all
}

func isActiveAt(f *scenario.Fault, at sim.Time) bool {
	return sim.Time(f.At) <= at && at < sim.Time(f.At).Add(f.Duration)
}

// finalizeOutcome rounds the request counts to integers that add up to the total, and computes the
// mean times to publish.
func (ds *daySimulation) finalizeOutcome(o *DayOutcome) {
	var counts []services.RouteCounts
	round := func(v float64) int64 { return int64(v + 0.5) }
	for caller := range o.requestStats {
		e := &o.requestStats[caller]
		r := tally.RequestCounts{
			Total: round(ds.routedBetween(caller, 0, sim.Time(ds.spec.Duration))), Latency: e.latency,
		}
		r.Failed = min(round(e.countByOutcome[services.Failed]), r.Total)
		r.Dropped = min(round(e.countByOutcome[services.Dropped]), r.Total-r.Failed)
		r.InFlight = min(round(o.unfinishedCountByRequestSource[caller]), r.Total-r.Failed-r.Dropped)
		r.FailedWays = e.waysByOutcome[services.Failed].RoundedTo(r.Failed)
		r.DroppedWays = e.waysByOutcome[services.Dropped].RoundedTo(r.Dropped)
		r.Answered = r.Total - r.Failed - r.Dropped - r.InFlight
		counts = append(counts, services.RouteCounts{RequestCounts: r, ThreadSeconds: o.threadSecondsByRoute[caller]})
	}
	ds.fillRolloutCounts(counts)
	o.RequestCounts = services.SumBySource(ds.spec.Services, ds.spec.Requests, counts)
	for i, seconds := range o.totalSecondsToPublishByService {
		records := 0.0
		for k := range o.Intervals {
			records += o.Intervals[k].PublishedRecordsByService[i]
		}
		o.MeanTimeToPublish = append(o.MeanTimeToPublish, time.Duration(seconds/max(1, records)*float64(time.Second)))
	}
}

// A daySimulation holds the state of a day's simulation while it is in progress.
type daySimulation struct {
	*DayInput
	outcome                    *DayOutcome
	now                        sim.Time
	sortedDisruptionTimes      []sim.Time
	sortedActivityChangeTimes  []sim.Time
	intervalBoundaryTimes      []sim.Time // precomputed interval boundaries, plus fault and stall times
	peakRequestAndRecordRates  []float64
	requestCountsBySteadyState []steadyStateRequestCounts
	// per request source; nil if the scenario has no rollout and no wrong results
	results []sourceResults
}

// A steadyStateRequestCounts counts the requests that arrived while the services were in one steady
// state. The counts are kept per request source and are later used to scale that state's results.
type steadyStateRequestCounts struct {
	steadyState          *SteadyState
	countByRequestSource []float64
	firstAt              sim.Time
}

// firstAfter returns the first of the sorted times that is later than at, or sim.Never if there is
// none.
func firstAfter(all []sim.Time, at sim.Time) sim.Time {
	if i, _ := slices.BinarySearch(all, at+1); i < len(all) {
		return all[i]
	}
	return sim.Never
}

// isDisruptionNow reports whether a fault starts or ends, or a produce stall starts, at the current
// time.
func (ds *daySimulation) isDisruptionNow() bool {
	return firstAfter(ds.sortedDisruptionTimes, ds.now-1) == ds.now
}

// currentSteadyState returns how the services would perform from now to the end of the current
// interval, ignoring any earlier backlog. There is no steady state while consumers work off a backlog.
func (ds *daySimulation) currentSteadyState() (*SteadyState, error) {
	if ds.hasBackloggedConsumersAt(ds.now) {
		return &SteadyState{keepsUpWithLoad: false}, nil
	}
	return ds.CachedSteadyState(ds.loadAndFaultsBetween(ds.now, firstAfter(ds.intervalBoundaryTimes, ds.now),
		ds.peakRequestAndRecordRates))
}

// extrapolateSteadyState advances to the end of the current interval without simulating calls. It
// scales the results of steady state s to the requests of the interval.
func (ds *daySimulation) extrapolateSteadyState(s *SteadyState) {
	ds.validateUntil(firstAfter(ds.intervalBoundaryTimes, ds.now), s) // A rollback may end the interval early.
	x := IntervalResult{From: ds.now, To: firstAfter(ds.intervalBoundaryTimes, ds.now)}
	x.WrongResults = ds.countBadResults(x.From, x.To, s)
	at := slices.IndexFunc(ds.requestCountsBySteadyState, func(r steadyStateRequestCounts) bool {
		return r.steadyState == s
	})
	if at < 0 {
		at = len(ds.requestCountsBySteadyState)
		ds.requestCountsBySteadyState = append(ds.requestCountsBySteadyState, steadyStateRequestCounts{
			s, make([]float64, len(ds.requestRateCurves)), x.From,
		})
	}
	for caller := range ds.requestRateCurves {
		n := ds.routedBetween(caller, x.From, x.To)
		ds.requestCountsBySteadyState[at].countByRequestSource[caller] += n
		ds.outcome.threadSecondsByRoute[caller] += float64(n * s.threadSecondsPerRequest[caller])
		if ds.routes[caller].Path != services.ShadowPath {
			x.AnsweredRequests += n * (1 - unansweredFraction(s, caller))
		}
	}
	arrivals := stats.Sum(ds.meanArrivalRates(x.From, x.To)) * x.To.Sub(x.From).Seconds()
	for i := range ds.spec.Services {
		records := 0.0
		if ds.spec.Services[i].Publishes != nil {
			records = s.publishedRecordsPerCall[i] * ds.totalCallsBetween(i, x.From, x.To)
			ds.outcome.PublishRatesMayDifferFromBaseline = ds.outcome.PublishRatesMayDifferFromBaseline ||
				s.publishedRecordsPerCall[i] != 1
		}
		x.BusyThreadSecondsByService = append(x.BusyThreadSecondsByService, s.threadSecondsPerArrival[i]*arrivals)
		x.PublishedRecordsByService = append(x.PublishedRecordsByService, records)
		ds.outcome.totalSecondsToPublishByService[i] += s.meanSecondsToPublish[i] * records
	}
	ds.outcome.Intervals = append(ds.outcome.Intervals, x)
	ds.now = x.To
}

// A ProcessingTime holds the seconds that a consumer with a backlog needs per record, from time
// From on. The first value applies if only one consumer of the group has a backlog. The second
// applies if all of them do, so that they compete for the services that they call.
type ProcessingTime struct {
	From                                                 sim.Time
	SecondsPerRecordAlone, SecondsPerRecordAllBacklogged float64
	// fraction of attempts that fail; 0 if the group repeats each call until it succeeds
	FailedFraction float64
	// index of the service that the calls wait for longest if all consumers have a backlog
	SlowestService int
}

// ProcessingTimes returns the processing times of a group that calls services, in time order and
// starting at time 0. They do not depend on ActivityByGroup, which is derived from them.
func (d *DayInput) ProcessingTimes(group int) ([]ProcessingTime, error) {
	withoutActivity := *d
	withoutActivity.ActivityByGroup = nil
	d = &withoutActivity
	boundaries := append(d.disruptionTimes(), 0)
	peaks := d.peakArrivalRates()
	if d.sharesServiceByGroup[group] {
		boundaries = append(boundaries, d.intervalBoundaries...)
	} else {
		clear(peaks) // Ignore all other load, because only this consumer group calls these services.
	}
	peaks[len(d.requestRateCurves)+group] = 0
	slices.Sort(boundaries)
	var all []ProcessingTime
	for _, at := range slices.Compact(boundaries) {
		if at >= sim.Time(d.spec.Duration+d.spec.Drain) {
			break
		}
		s := d.loadAndFaultsBetween(at, min(firstAfter(d.intervalBoundaries, at), at.Add(d.spec.Duration)), peaks)
		x := ProcessingTime{From: at}
		for _, query := range []struct {
			members          int
			secondsPerRecord *float64
		}{{1, &x.SecondsPerRecordAlone}, {d.maxCallingConsumersByGroup[group], &x.SecondsPerRecordAllBacklogged}} {
			s.backloggedGroupIndex = group
			s.backloggedConsumers = query.members
			steady, err := d.CachedSteadyState(s)
			if err != nil {
				return nil, err
			}
			x.SlowestService = steady.slowestService
			*query.secondsPerRecord = steady.secondsPerRecord
			if query.members == 1 {
				x.FailedFraction = steady.failedFraction
			}
		}
		n := len(all)
		if n == 0 || all[n-1].FailedFraction != x.FailedFraction ||
			all[n-1].SecondsPerRecordAlone != x.SecondsPerRecordAlone ||
			all[n-1].SecondsPerRecordAllBacklogged != x.SecondsPerRecordAllBacklogged {
			all = append(all, x)
		}
	}
	return all, nil
}
