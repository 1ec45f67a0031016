// Package timelapse simulates services over a whole day. It uses package services, which simulates
// every call, but runs it for only a small part of the day:
//
//   - A State is a load, quantized in steps from trough to peak, together with the active faults.
//     If the services keep up in a state, a few simulated seconds represent all the hours spent in
//     it (SteadyState).
//   - When a fault starts or ends, Kafka stalls a service, or the services fall behind, an episode
//     simulates them continuously until they have settled. A long episode is sped up: one second
//     represents two, then four, and each backlog is halved. The reverse happens as the backlog
//     ends. A backlog grows and shrinks with the difference of two rates, so this scaling preserves
//     its course (the fluid limit of a queue: Chen and Yao, Fundamentals of Queueing Networks,
//     2001, ch. 6), while service times and timeouts are unchanged.
//
// The package does not model Kafka. The caller supplies acknowledgement latencies and the records
// that groups receive, and gets back the published rates and the consumers' processing times.
package timelapse

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A Plan holds the precomputed data that all simulated days of a scenario share. It is read-only.
type Plan struct {
	spec                *scenario.Spec
	curves              []*workload.Curve // rate of each request source
	callsPerRequest     [][]float64       // calls that one request causes, indexed by caller and service
	maxCallingConsumers []int             // most consumers that call services at once, per group
	sharesService       []bool            // per group, whether other callers use a service that it calls
	sampleInterval      time.Duration     // time between samples of the services' state
	maxTimeToFail       time.Duration     // longest time until a request with a timeout finally fails
	settleTime          time.Duration     // how long the effects of a disruption persist
	boundaries          []sim.Time        // sorted times from 0 to the end of the load; rates barely change between them
}

const (
	// intervalsPerDay is the number of intervals into which the load period is divided: one per
	// minute of a day.
	intervalsPerDay = 1440
	// loadSteps is the number of load levels between zero and the peak. Each level is simulated at
	// its upper end.
	loadSteps = 32
	// minSamples is the number of samples needed to distinguish a backlog from a transient queue.
	minSamples = 10
)

// NewPlan returns the plan for a scenario that has services.
func NewPlan(spec *scenario.Spec) *Plan {
	p := &Plan{spec: spec, boundaries: []sim.Time{sim.Time(spec.Duration)}}
	for i := range spec.Services {
		p.sampleInterval += 4 * (spec.Services[i].Time.Time + 2*spec.Services[i].Network) // a sample interval must be long compared with a call
	}
	p.sampleInterval = max(p.sampleInterval, time.Second)
	for at := time.Duration(0); at < spec.Duration; at += max(spec.Duration/intervalsPerDay, p.sampleInterval) {
		p.boundaries = append(p.boundaries, sim.Time(at))
	}
	for i := range spec.Requests {
		q := &spec.Requests[i]
		p.curves, p.callsPerRequest = append(p.curves, workload.NewCurve(q.Rate, spec.Duration)), append(p.callsPerRequest, spec.CallFanOut(q.To))
		p.boundaries = append(p.boundaries, p.curves[i].Breakpoints()...)
		attemptSeconds := q.Backoff.Seconds()
		if q.Timeout != scenario.Forever {
			attemptSeconds += q.Timeout.Seconds()
		}
		p.maxTimeToFail = max(p.maxTimeToFail, time.Duration(min(attemptSeconds*float64(q.Retries+1), spec.Duration.Seconds())*float64(time.Second)))
	}
	p.settleTime = max(p.maxTimeToFail, minSamples*p.sampleInterval)
	slices.Sort(p.boundaries)
	p.boundaries = slices.Compact(p.boundaries)
	callers := slices.Clone(p.callsPerRequest)
	for g := range spec.Groups {
		p.maxCallingConsumers = append(p.maxCallingConsumers, countCallingConsumers(spec, &spec.Groups[g]))
		callers = append(callers, spec.CallFanOut(spec.Groups[g].Processing.Calls...))
	}
	for own := len(p.callsPerRequest); own < len(callers); own++ {
		p.sharesService = append(p.sharesService, hasSharedService(callers, own))
	}
	return p
}

// countCallingConsumers returns how many consumers of a group can call services at the same time.
// Consumers without a partition are idle and do not count.
func countCallingConsumers(spec *scenario.Spec, g *scenario.Group) int {
	if len(g.Processing.Calls) == 0 {
		return 0
	}
	partitions := 0
	for _, t := range g.Topics {
		partitions += spec.Topics[t].Partitions
	}
	return min(g.MaxMembers(), partitions)
}

// hasSharedService reports whether any service that callers[one] calls is also called by another
// caller.
func hasSharedService(callers [][]float64, one int) bool {
	for other := range callers {
		for s, calls := range callers[other] {
			if other != one && calls > 0 && callers[one][s] > 0 {
				return true
			}
		}
	}
	return false
}

// MaxCallingConsumers returns the most consumers of a group that call services at the same time.
func (p *Plan) MaxCallingConsumers(group int) int { return p.maxCallingConsumers[group] }

// RequestsBetween returns the number of requests that a caller makes between two times.
func (p *Plan) RequestsBetween(caller int, from, to sim.Time) float64 {
	return p.curves[caller].Integral(to) - p.curves[caller].Integral(from)
}

// CallsBetween returns the number of calls to a service that a caller causes between two times, if
// no call fails.
func (p *Plan) CallsBetween(caller, service int, from, to sim.Time) float64 {
	return p.callsPerRequest[caller][service] * p.RequestsBetween(caller, from, to)
}

func (p *Plan) totalCallsBetween(service int, from, to sim.Time) (sum float64) {
	for caller := range p.curves {
		sum += p.CallsBetween(caller, service, from, to)
	}
	return sum
}

// BaselinePublishRate returns the rate at which a service publishes records if no call fails.
func (p *Plan) BaselinePublishRate(service int) *workload.Curve {
	var all []Interval
	for i := 1; i < len(p.boundaries); i++ {
		all = append(all, Interval{From: p.boundaries[i-1], To: p.boundaries[i]})
	}
	return p.stepCurve(all, func(x *Interval) float64 { return p.totalCallsBetween(service, x.From, x.To) })
}

// stepCurve returns a rate curve with one step per interval, which contains the number of records
// that the records function returns.
func (p *Plan) stepCurve(all []Interval, records func(*Interval) float64) *workload.Curve {
	c := scenario.RateCurve{Shape: scenario.StepRate, Weekend: 1}
	for i := range all {
		x := &all[i]
		c.Points = append(c.Points, scenario.RatePoint{At: time.Duration(x.From), Rate: rateOf(records(x), x.To.Sub(x.From))})
	}
	return workload.NewCurve(c, p.spec.Duration)
}

// roundUpToLoadStep rounds a rate up to the next multiple of peak/loadSteps.
func roundUpToLoadStep(rate, peak float64) float64 {
	if peak <= 0 {
		return 0
	}
	const rounding = 1e-6 // tolerance for a sum of rates that equals the peak
	return math.Ceil(rate/peak*loadSteps-rounding) * peak / loadSteps
}
