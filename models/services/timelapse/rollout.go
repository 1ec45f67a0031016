package timelapse

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A sourceResults tracks the wrong results and the rollout of one request source during a day.
//
// Wrong results can be far too rare to appear in the few simulated seconds, so they are computed
// from the faults' shares. Independent thinning of Poisson arrivals gives a Poisson process, so the
// mismatches are drawn by inverting their cumulative rate (Çinlar, Introduction to Stochastic
// Processes, 1975, ch. 4). At a constant rate, the time to the k-th one has an Erlang distribution.
type sourceResults struct {
	validatedUntil    sim.Time
	gapToNextMismatch float64 // expected number of mismatches until the next one occurs
	wrongOnOldPath    float64 // expected number of wrong results
	wrongByStep       []float64
	unansweredByStep  []float64
}

// startRollouts gives the day its own copy of the model, whose routes follow the day's rollbacks.
func (ds *daySimulation) startRollouts() {
	if !ds.spec.CountsWrongResults() {
		return
	}
	m := *ds.Model
	m.validators = make([]*services.Validator, len(m.spec.Requests))
	ds.results = make([]sourceResults, len(m.spec.Requests))
	for i := range m.spec.Requests {
		if q := &m.spec.Requests[i]; q.Rollout != nil {
			m.validators[i] = services.NewValidator(q, ds.Seed)
			steps := len(q.Rollout.Steps)
			ds.results[i] = sourceResults{
				gapToNextMismatch: m.validators[i].Random.Exp(),
				wrongByStep:       make([]float64, steps),
				unansweredByStep:  make([]float64, steps),
			}
		}
	}
	ds.Model = &m
}

// wrongFraction returns the probability that the response to a request on a route is wrong. One
// wrong call anywhere on the route is enough.
func (d *DayInput) wrongFraction(route int, at sim.Time) float64 {
	correctByInstance := make([][]float64, len(d.spec.Services))
	for i := range d.Faults {
		f := &d.Faults[i]
		if f.Kind != scenario.ServiceWrong || !isActiveAt(f, at) {
			continue
		}
		s := f.Target.Service
		if correctByInstance[s] == nil {
			correctByInstance[s] = slices.Repeat([]float64{1}, d.spec.Services[s].Instances)
		}
		for n := range correctByInstance[s] {
			if f.Target.Node == 0 || f.Target.Node == n+1 {
				correctByInstance[s][n] *= 1 - f.Share
			}
		}
	}
	correct := 1.0
	for s, instances := range correctByInstance {
		if instances != nil {
			correct *= math.Pow(stats.Sum(instances)/float64(len(instances)), d.callsPerArrival[route][s])
		}
	}
	return 1 - correct
}

// unansweredFraction returns the fraction of a route's requests that get no response in a steady
// state. It is 0 without a state, because a continuous simulation reports each such request.
func unansweredFraction(s *SteadyState, route int) float64 {
	if s == nil {
		return 0
	}
	e := &s.requestStats[route]
	return (e.total() - e.countByOutcome[services.Answered]) / max(1, e.total())
}

// validateUntil advances the validators to the given time. No fault or step may start or end
// between the current time and that time.
func (ds *daySimulation) validateUntil(to sim.Time, s *SteadyState) {
	for route, r := range ds.routes {
		if r.Path != services.ShadowPath {
			continue
		}
		v := ds.validators[r.Source]
		x := &ds.results[r.Source]
		from := x.validatedUntil
		if !v.IsWatching() || to <= from {
			continue
		}
		equal := (1 - unansweredFraction(s, route)) * (1 - ds.wrongFraction(route, from)) *
			(1 - ds.wrongFraction(r.Source, from))
		expected := float64(ds.routedBetween(route, from, to) * ds.spec.Requests[r.Source].Rollout.Validator.Sample *
			(1 - equal))
		for ; x.gapToNextMismatch < expected && v.IsWatching(); x.gapToNextMismatch += v.Random.Exp() {
			v.AddMismatches(from.Sub(0)+1+time.Duration(x.gapToNextMismatch/expected*float64(to-from-1)), 1)
		}
		x.gapToNextMismatch -= expected
		x.validatedUntil = to
		ds.scheduleRollback(v)
	}
}

// scheduleRollback makes a validator's rollback a disruption, if it has raised its alarm.
func (ds *daySimulation) scheduleRollback(v *services.Validator) {
	if v.RollbackAt >= ds.spec.Duration {
		return
	}
	for _, times := range []*[]sim.Time{&ds.sortedDisruptionTimes, &ds.intervalBoundaryTimes} {
		if i, found := slices.BinarySearch(*times, sim.Time(v.RollbackAt)); !found {
			*times = slices.Insert(*times, i, sim.Time(v.RollbackAt))
		}
	}
}

// countBadResults adds the wrong and the unanswered requests of an interval. It returns the
// expected number of wrong results that reach users.
func (ds *daySimulation) countBadResults(from, to sim.Time, s *SteadyState) (wrong float64) {
	for route := 0; ds.results != nil && route < len(ds.routes); route++ {
		n := ds.routedBetween(route, from, to)
		unanswered := float64(n * unansweredFraction(s, route))
		wrong += ds.addBadResults(route, from, n-unanswered, unanswered)
	}
	return wrong
}

// addBadResults adds requests that started on a route at the given time. It returns the expected
// number of wrong results that reach users.
func (ds *daySimulation) addBadResults(route int, at sim.Time, answered, unanswered float64) float64 {
	r := &ds.routes[route]
	x := &ds.results[r.Source]
	wrong := float64(answered * ds.wrongFraction(route, at))
	switch r.Path {
	case services.OldPath:
		x.wrongOnOldPath += wrong
	case services.NewPath:
		if step := ds.spec.Requests[r.Source].Rollout.StepAt(at.Sub(0)); step >= 0 {
			x.wrongByStep[step] += wrong
			x.unansweredByStep[step] += unanswered
		}
	case services.ShadowPath:
		return 0
	}
	return wrong
}

// onUnansweredRequests handles n requests that got no response in a continuous simulation. They
// started and ended at the given times of day. countBadResults counts them as answered, so that is
// reversed here.
func (cs *continuousSimulation) onUnansweredRequests(route int, started, ended sim.Time, n float64) {
	cs.wrongResultsCorrection += cs.addBadResults(route, started, -n, n)
	if r := &cs.routes[route]; r.Path == services.ShadowPath && cs.validators[r.Source].IsWatching() {
		cs.validateUntil(ended, nil)
		cs.validators[r.Source].SampleDifferences(ended.Sub(0), n)
		cs.scheduleRollback(cs.validators[r.Source])
	}
}

// fillRolloutCounts draws the day's wrong results, and adds them and the rollouts to the counts of
// each route.
func (ds *daySimulation) fillRolloutCounts(counts []services.RouteCounts) {
	if ds.results == nil {
		return
	}
	for route, r := range ds.routes {
		x := &ds.results[r.Source]
		c := &counts[route]
		random := rng.New(rng.DeriveSeed(ds.Seed, uint64(r.Path)), "requests/"+ds.spec.Requests[r.Source].Name,
			"wrong results")
		switch r.Path {
		case services.OldPath:
			c.Wrong = min(c.Answered, drawCount(&random, x.wrongOnOldPath))
		case services.NewPath:
			rollout := ds.validators[r.Source].Counts
			for step := range rollout.Steps {
				rollout.Steps[step].Wrong = min(c.Answered-c.Wrong, drawCount(&random, x.wrongByStep[step]))
				rollout.Steps[step].Unanswered = int64(math.Round(x.unansweredByStep[step]))
				c.Wrong += rollout.Steps[step].Wrong
			}
			counts[r.Source].Rollout = rollout
		case services.ShadowPath:
		}
	}
}

// drawCount draws from a Poisson distribution: by counting exponential gaps for a small mean, and
// otherwise from its normal approximation.
func drawCount(random *rng.Stream, mean float64) (n int64) {
	const maxExactMean = 1000
	if mean > maxExactMean {
		return int64(math.Round(mean + float64(math.Sqrt(mean)*random.Norm())))
	}
	for mean -= random.Exp(); mean > 0; mean -= random.Exp() {
		n++
	}
	return n
}
