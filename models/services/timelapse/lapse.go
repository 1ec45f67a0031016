// Package timelapse takes services through a day. They are those of package services, call by call, but only for
// some of its seconds:
//
//   - A State is a load, in steps from trough to peak, with the faults that stand. Where services keep up with it, some
//     seconds of it stand for all its hours (Steady).
//   - From where a fault begins or ends, Kafka lets a service wait, or services do not keep up, an episode follows them
//     until they have calmed down. If that takes long it goes on in time lapse: a second stands for two, then four, and
//     half of each backlog is taken away; the other way round when it ends. A backlog grows and shrinks with the difference of two rates, so that this leaves
//     its course the same (the fluid limit of a queue: Chen and Yao, Fundamentals of Queueing Networks, 2001, ch. 6), while
//     service times and timeouts stay as they are.
//
// Kafka is no part of it. Who runs the day says how long acknowledgements take and what groups get to read, and hears
// what is published and how fast members can work.
package timelapse

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A Plan is what all days of a scenario share. It is read-only.
type Plan struct {
	spec     *scenario.Spec
	curves   []*workload.Curve // of the requests
	paths    [][]float64       // by caller and service: the calls that a request leads to
	members  []int             // by group: how many call services at most
	beside   []bool            // by group: others call a service that it calls
	look     time.Duration     // after which services are looked at
	patience time.Duration     // the longest that a request takes until it fails, of those that ever do
	settle   time.Duration     // for which they remember a trouble
	cuts     []sim.Time        // ascending from 0 to the end of the load: between two, rates hardly change
}

const (
	// pieces is into how many the load is cut: minutes of a day.
	pieces = 1440
	// loadSteps is how many loads are told apart up to the peak. Each is simulated at its upper end.
	loadSteps = 32
	// leastLooks is how many it takes to tell a backlog from a queue that comes and goes.
	leastLooks = 10
)

// NewPlan prepares a scenario that has services.
func NewPlan(spec *scenario.Spec) *Plan {
	p := &Plan{spec: spec, cuts: []sim.Time{sim.Time(spec.Duration)}}
	for i := range spec.Services {
		p.look += 4 * (spec.Services[i].Time.Time + 2*spec.Services[i].Network) // a call is short beside it
	}
	p.look = max(p.look, time.Second)
	for at := time.Duration(0); at < spec.Duration; at += max(spec.Duration/pieces, p.look) {
		p.cuts = append(p.cuts, sim.Time(at))
	}
	for i := range spec.Requests {
		q := &spec.Requests[i]
		p.curves, p.paths = append(p.curves, workload.NewCurve(q.Rate, spec.Duration)), append(p.paths, spec.CallsBehind(q.To))
		p.cuts = append(p.cuts, p.curves[i].Breaks()...)
		try := q.Backoff.Seconds()
		if q.Timeout != scenario.Forever {
			try += q.Timeout.Seconds()
		}
		p.patience = max(p.patience, time.Duration(min(try*float64(q.Retries+1), spec.Duration.Seconds())*float64(time.Second)))
	}
	p.settle = max(p.patience, leastLooks*p.look)
	slices.Sort(p.cuts)
	p.cuts = slices.Compact(p.cuts)
	callers := slices.Clone(p.paths)
	for g := range spec.Groups {
		p.members = append(p.members, membersOf(spec, &spec.Groups[g]))
		callers = append(callers, spec.CallsBehind(spec.Groups[g].Processing.Calls...))
	}
	for own := len(p.paths); own < len(callers); own++ {
		p.beside = append(p.beside, sharesAService(callers, own))
	}
	return p
}

// membersOf is how many members of a group can call services at a time: one without a partition has nothing to do.
func membersOf(spec *scenario.Spec, g *scenario.Group) int {
	if len(g.Processing.Calls) == 0 {
		return 0
	}
	partitions := 0
	for _, t := range g.Topics {
		partitions += spec.Topics[t].Partitions
	}
	return min(g.MostMembers(), partitions)
}

// sharesAService says whether a service that one calls is called by another one too.
func sharesAService(callers [][]float64, one int) bool {
	for other := range callers {
		for s, calls := range callers[other] {
			if other != one && calls > 0 && callers[one][s] > 0 {
				return true
			}
		}
	}
	return false
}

// Members is how many members of a group call services at most.
func (p *Plan) Members(group int) int { return p.members[group] }

// Requested is how many requests a caller makes from one time to another.
func (p *Plan) Requested(caller int, from, to sim.Time) float64 {
	return p.curves[caller].Integral(to) - p.curves[caller].Integral(from)
}

// Calls is how many of a service's calls come from a caller between two times, if none fails.
func (p *Plan) Calls(caller, service int, from, to sim.Time) float64 {
	return p.paths[caller][service] * p.Requested(caller, from, to)
}

func (p *Plan) calls(service int, from, to sim.Time) (sum float64) {
	for caller := range p.curves {
		sum += p.Calls(caller, service, from, to)
	}
	return sum
}

// Usual is the rate at which a service publishes if no call fails.
func (p *Plan) Usual(service int) *workload.Curve {
	var all []Piece
	for i := 1; i < len(p.cuts); i++ {
		all = append(all, Piece{From: p.cuts[i-1], To: p.cuts[i]})
	}
	return p.curveOf(all, func(x *Piece) float64 { return p.calls(service, x.From, x.To) })
}

// curveOf has a step for each piece, with so many records in it.
func (p *Plan) curveOf(all []Piece, records func(*Piece) float64) *workload.Curve {
	c := scenario.Curve{Shape: scenario.StepRate, Weekend: 1}
	for i := range all {
		x := &all[i]
		c.Points = append(c.Points, scenario.RatePoint{At: time.Duration(x.From), Rate: rateOf(records(x), x.To.Sub(x.From))})
	}
	return workload.NewCurve(c, p.spec.Duration)
}

// stepOf is the upper end of the step in which a rate lies.
func stepOf(rate, peak float64) float64 {
	if peak <= 0 {
		return 0
	}
	const rounding = 1e-6 // of a sum that is the peak
	return math.Ceil(rate/peak*loadSteps-rounding) * peak / loadSteps
}
