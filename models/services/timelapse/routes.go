package timelapse

import (
	"time"

	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// rollbackTime returns when the rollout of a request source is rolled back, or scenario.Forever.
func (m *Model) rollbackTime(source int) time.Duration {
	if m.validators == nil || m.validators[source] == nil {
		return scenario.Forever
	}
	return m.validators[source].RollbackAt
}

// routeFraction returns the number of requests on a route per request of its source.
func (m *Model) routeFraction(route int, at sim.Time) float64 {
	r := &m.routes[route]
	return r.Path.Fraction(m.spec.Requests[r.Source].Rollout, at.Sub(0), m.rollbackTime(r.Source))
}

// peakRouteFraction returns the highest planned fraction of a route.
func (m *Model) peakRouteFraction(route int) float64 {
	r := &m.routes[route]
	peak := m.routeFraction(route, 0)
	plan := m.spec.Requests[r.Source].Rollout
	if plan == nil || r.Path == services.OldPath { // A rollback returns all requests to the old path.
		return 1
	}
	for _, step := range plan.Steps {
		peak = max(peak, m.routeFraction(route, sim.Time(step.At)))
	}
	return peak
}

// routedBetween returns the number of requests on a route between two times.
func (m *Model) routedBetween(route int, from, to sim.Time) (n float64) {
	source := m.routes[route].Source
	plan := m.spec.Requests[source].Rollout
	if plan == nil {
		return m.RequestsBetween(source, from, to)
	}
	for from < to {
		until := to
		if next := plan.StepAt(from.Sub(0)) + 1; next < len(plan.Steps) {
			until = min(until, sim.Time(plan.Steps[next].At))
		}
		if rollback := sim.Time(m.rollbackTime(source)); rollback > from {
			until = min(until, rollback)
		}
		n += float64(m.routeFraction(route, from) * m.RequestsBetween(source, from, until))
		from = until
	}
	return n
}

// stepTimes returns the times after the start at which a rollout changes its share.
func (m *Model) stepTimes() (at []sim.Time) {
	for i := range m.spec.Requests {
		if plan := m.spec.Requests[i].Rollout; plan != nil {
			for _, step := range plan.Steps[plan.StepAt(0)+1:] {
				at = append(at, sim.Time(step.At))
			}
		}
	}
	return at
}

// rollbackTimes returns the times of the rollbacks that alarms have caused so far.
func (m *Model) rollbackTimes() (at []sim.Time) {
	for _, v := range m.validators {
		if v != nil && v.RollbackAt < m.spec.Duration {
			at = append(at, sim.Time(v.RollbackAt))
		}
	}
	return at
}
