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
)

// A Day holds the load, faults and Kafka behaviour that the services face in one replication.
type Day struct {
	*Plan
	Faults        []scenario.Fault // faults of all kinds, including randomly drawn ones
	Seed          uint64
	AckLatencies  [][]time.Duration // equally likely ack latencies per service; empty if it awaits no acks
	ProduceStalls []ProduceStall
	// RecordsForGroup returns the number of records that arrive for a consumer group between two
	// times, and PeakGroupRate returns the group's highest rate per second.
	RecordsForGroup func(group int, from, to sim.Time) float64
	PeakGroupRate   func(group int) float64
	// CachedSteadyState returns the result of Plan.SimulateSteadyState. The caller supplies it so
	// that results can be cached.
	CachedSteadyState func(*State) (*SteadyState, error)
}

// A ProduceStall is a period in which Kafka delays the acknowledgement of a share of a service's
// records.
type ProduceStall struct {
	Service     int
	From, Until sim.Time // records published in this interval wait until ResumeAt
	ResumeAt    sim.Time
	Share       float64
	Timeout     time.Duration // a record that would wait longer than this fails
}

// An Interval holds the results for a short part of a day.
type Interval struct {
	From, To          sim.Time
	Answered          float64   // number of requests answered
	BusyThreadSeconds []float64 // per service
	Published         []float64 // number of records published, per service
}

// An Outcome holds the results of one simulated day.
type Outcome struct {
	Intervals            []Interval // consecutive, in time order
	Requests             []tally.RequestCounts
	MeanTimeToPublish    []time.Duration // mean time from a request to its published record, per service
	DeviatesFromBaseline bool            // the published rates may differ from Plan.BaselinePublishRate
	Backlogs             []Backlog

	requestStats     []outcomeStats
	unfinished       []float64 // requests still in flight at the end, per caller
	timeToPublishSum []float64
}

// A Backlog is a period in which a service did not keep up with its load.
type Backlog struct {
	Service  int
	From, To sim.Time
}

// Simulate runs the services through the day.
func (d *Day) Simulate(ctx context.Context) (*Outcome, error) {
	out := &Outcome{requestStats: make([]outcomeStats, len(d.curves)), unfinished: make([]float64, len(d.curves)), timeToPublishSum: make([]float64, len(d.spec.Services))}
	w := dayRun{Day: d, out: out, disruptions: d.disruptionTimes(), peakLoad: d.peakRates()}
	w.boundaries = slices.Compact(slices.Sorted(slices.Values(slices.Concat(d.boundaries, w.disruptions))))
	for w.now < sim.Time(d.spec.Duration) {
		steady, err := w.currentSteadyState()
		if err == nil && (!steady.keepsUp || w.isDisruptionNow()) {
			err = w.runEpisode(ctx)
		} else if err == nil {
			w.advanceSteadily(steady)
		}
		if err != nil {
			return nil, err
		}
	}
	for _, x := range w.steadyTotals {
		for caller, n := range x.requests {
			out.requestStats[caller].addScaled(&x.steady.requestStats[caller], n)
		}
	}
	d.finalizeOutcome(out)
	return out, nil
}

// PublishRate returns the rate at which a service published records in outcome o.
func (d *Day) PublishRate(o *Outcome, service int) *workload.Curve {
	return d.stepCurve(o.Intervals, func(x *Interval) float64 { return x.Published[service] })
}

// disruptionTimes returns the sorted times at which service faults start or end and produce stalls
// start.
func (d *Day) disruptionTimes() (at []sim.Time) {
	for i := range d.Faults {
		if f := &d.Faults[i]; f.Kind.Traits().Scope == scenario.AffectsServices {
			at = append(at, sim.Time(f.At), sim.Time(f.At).Add(f.Duration))
		}
	}
	for _, x := range d.ProduceStalls {
		at = append(at, x.From)
	}
	slices.Sort(at)
	return slices.Compact(at)
}

// peakRates returns the highest rate of each request source, followed by that of each consumer
// group that calls services.
func (d *Day) peakRates() (all []float64) {
	for _, c := range d.curves {
		all = append(all, float64(c.MaxRate(0, c.End())))
	}
	for g, members := range d.maxCallingConsumers {
		if all = append(all, 0); members > 0 {
			all[len(all)-1] = d.PeakGroupRate(g)
		}
	}
	return all
}

// meanRates returns the mean rate of each request source and consumer group between two times, in
// the order of peakRates.
func (d *Day) meanRates(from, to sim.Time) (all []float64) {
	for caller := range d.curves {
		all = append(all, d.RequestsBetween(caller, from, to)/to.Sub(from).Seconds())
	}
	for g, members := range d.maxCallingConsumers {
		if all = append(all, 0); members > 0 {
			all[len(all)-1] = d.RecordsForGroup(g, from, to) / to.Sub(from).Seconds()
		}
	}
	return all
}

// stateBetween returns the State for an interval in which no fault starts or ends.
func (d *Day) stateBetween(from, to sim.Time, peaks []float64) *State {
	s := &State{load: d.meanRates(from, to), faults: d.activeFaults(from)}
	for i := range s.load {
		s.load[i] = roundUpToLoadStep(s.load[i], peaks[i])
	}
	return s
}

// activeFaults returns the service faults that are active at the given time.
func (d *Day) activeFaults(at sim.Time) (all []*scenario.Fault) {
	for i := range d.Faults {
		if f := &d.Faults[i]; sim.Time(f.At) <= at && at < sim.Time(f.At).Add(f.Duration) && f.Kind.Traits().Scope == scenario.AffectsServices {
			all = append(all, f)
		}
	}
	return all
}

// finalizeOutcome rounds the request counts to integers that add up to the total, and computes the
// mean times to publish.
func (d *Day) finalizeOutcome(o *Outcome) {
	round := func(v float64) int64 { return int64(v + 0.5) }
	for caller := range o.requestStats {
		e := &o.requestStats[caller]
		r := tally.RequestCounts{Total: round(d.RequestsBetween(caller, 0, sim.Time(d.spec.Duration))), Latency: e.latency}
		r.Failed = min(round(e.count[services.Failed]), r.Total)
		r.Dropped = min(round(e.count[services.Dropped]), r.Total-r.Failed)
		r.InFlight = min(round(o.unfinished[caller]), r.Total-r.Failed-r.Dropped)
		r.Answered = r.Total - r.Failed - r.Dropped - r.InFlight
		o.Requests = append(o.Requests, r)
	}
	for i, seconds := range o.timeToPublishSum {
		records := 0.0
		for k := range o.Intervals {
			records += o.Intervals[k].Published[i]
		}
		o.MeanTimeToPublish = append(o.MeanTimeToPublish, time.Duration(seconds/max(1, records)*float64(time.Second)))
	}
}

// A dayRun is the simulation of a Day in progress.
type dayRun struct {
	*Day
	out          *Outcome
	now          sim.Time
	disruptions  []sim.Time
	boundaries   []sim.Time // the plan's interval boundaries plus the disruption times
	peakLoad     []float64
	steadyTotals []steadyTotal
}

// A steadyTotal counts, per caller, the requests that arrived during one steady state in which the
// services keep up.
type steadyTotal struct {
	steady   *SteadyState
	requests []float64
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
func (w *dayRun) isDisruptionNow() bool { return firstAfter(w.disruptions, w.now-1) == w.now }

// currentSteadyState returns how the services would perform from now to the next boundary, ignoring
// any earlier backlog.
func (w *dayRun) currentSteadyState() (*SteadyState, error) {
	return w.CachedSteadyState(w.stateBetween(w.now, firstAfter(w.boundaries, w.now), w.peakLoad))
}

// advanceSteadily advances to the next boundary by extrapolating steady state s.
func (w *dayRun) advanceSteadily(s *SteadyState) {
	x := Interval{From: w.now, To: firstAfter(w.boundaries, w.now)}
	at := slices.IndexFunc(w.steadyTotals, func(r steadyTotal) bool { return r.steady == s })
	if at < 0 {
		at, w.steadyTotals = len(w.steadyTotals), append(w.steadyTotals, steadyTotal{s, make([]float64, len(w.curves))})
	}
	for caller := range w.curves {
		n, e := w.RequestsBetween(caller, x.From, x.To), &s.requestStats[caller]
		w.steadyTotals[at].requests[caller] += n
		x.Answered += n * (1 - (e.total()-e.count[services.Answered])/max(1, e.total()))
	}
	arrivals := sum(w.meanRates(x.From, x.To)) * x.To.Sub(x.From).Seconds()
	for i := range w.spec.Services {
		records := 0.0
		if w.spec.Services[i].Publishes != nil {
			records = s.publishedPerCall[i] * w.totalCallsBetween(i, x.From, x.To)
			w.out.DeviatesFromBaseline = w.out.DeviatesFromBaseline || s.publishedPerCall[i] != 1
		}
		x.BusyThreadSeconds, x.Published = append(x.BusyThreadSeconds, s.threadSecondsPerArrival[i]*arrivals), append(x.Published, records)
		w.out.timeToPublishSum[i] += s.meanTimeToPublish[i] * records
	}
	w.out.Intervals, w.now = append(w.out.Intervals, x), x.To
}

// A ProcessingTime holds the seconds that a consumer with a backlog needs per record, from time
// From on. SecondsAlone applies if it is the only such consumer, and SecondsWithAll if all
// Plan.MaxCallingConsumers consumers have a backlog.
type ProcessingTime struct {
	From                         sim.Time
	SecondsAlone, SecondsWithAll float64
}

// ProcessingTimes returns the processing times of a group that calls services, in time order and
// starting at time 0.
func (d *Day) ProcessingTimes(group int) ([]ProcessingTime, error) {
	boundaries, peaks := append(d.disruptionTimes(), 0), d.peakRates()
	if d.sharesService[group] {
		boundaries = append(boundaries, d.boundaries...)
	} else {
		clear(peaks) // no service is shared, so other callers' load is irrelevant
	}
	peaks[len(d.curves)+group] = 0
	slices.Sort(boundaries)
	var all []ProcessingTime
	for _, at := range slices.Compact(boundaries) {
		if at >= sim.Time(d.spec.Duration+d.spec.Drain) {
			break
		}
		s, x := d.stateBetween(at, min(firstAfter(d.boundaries, at), at.Add(d.spec.Duration)), peaks), ProcessingTime{From: at}
		for _, query := range []struct {
			members          int
			secondsPerRecord *float64
		}{{1, &x.SecondsAlone}, {d.maxCallingConsumers[group], &x.SecondsWithAll}} {
			s.group, s.backloggedConsumers = group, query.members
			steady, err := d.CachedSteadyState(s)
			if err != nil {
				return nil, err
			}
			*query.secondsPerRecord = steady.secondsPerRecord
		}
		if n := len(all); n == 0 || all[n-1].SecondsAlone != x.SecondsAlone || all[n-1].SecondsWithAll != x.SecondsWithAll {
			all = append(all, x)
		}
	}
	return all, nil
}
