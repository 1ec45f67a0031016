package scenario

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// A Rollout moves the users of a request source to a new service in steps. The service that the
// source calls otherwise is the old path, and To is the new path.
type Rollout struct {
	To    int           // index into Spec.Services
	Steps []RolloutStep // in time order; before the first, the share is 0
	// Users is the number of equally active users behind the requests. If it is Unbounded, each
	// request counts as a different user.
	Users int
	// fraction of the old path's requests that are also sent to the new path
	Shadow        float64
	Validator     *Validator
	RollbackAfter time.Duration // time from the validator's alarm to the rollback
}

// A RolloutStep sets the fraction of users that the new path serves. Users are chosen by a hash of
// their ID, so a larger share contains every smaller one.
type RolloutStep struct {
	At    time.Duration
	Share float64
}

// A Validator compares the results of shadow requests with those of the old path.
type Validator struct {
	Sample     float64 // fraction of the pairs that are compared
	Mismatches int     // number of differences at which the alarm is raised
}

// StepAt returns the index of the step that is planned for the given time, or -1 before the first.
func (r *Rollout) StepAt(at time.Duration) int {
	step := len(r.Steps) - 1
	for step >= 0 && r.Steps[step].At > at {
		step--
	}
	return step
}

// ShareAt returns the fraction of users that are planned to be on the new path at the given time.
func (r *Rollout) ShareAt(at time.Duration) float64 {
	if step := r.StepAt(at); step >= 0 {
		return r.Steps[step].Share
	}
	return 0
}

// EntryServices returns the services that receive the source's requests: the old path, followed by
// the new path if there is a rollout.
func (q *RequestSource) EntryServices() []int {
	if q.Rollout == nil {
		return []int{q.To}
	}
	return []int{q.To, q.Rollout.To}
}

// HasRollout reports whether any request source has a rollout.
func (s *Spec) HasRollout() bool {
	return slices.ContainsFunc(s.Requests, func(q RequestSource) bool { return q.Rollout != nil })
}

// CountsWrongResults reports whether the scenario's results include requests.wrong.
func (s *Spec) CountsWrongResults() bool {
	return s.HasRollout() || slices.ContainsFunc(s.Faults, func(f Fault) bool { return f.Kind == ServiceWrong })
}

// FaultBehindAlarm returns the fault to which an alarm of q's validator is attributed, or nil if
// none had started. An active fault takes precedence over one that has ended, and a fault of a
// service on the new path over one that affects the path indirectly. Among equals, the earliest
// active or the latest ended fault is chosen.
func (s *Spec) FaultBehindAlarm(q *RequestSource, alarm time.Duration) *Fault {
	var best *Fault
	bestRank := 0
	for i := range s.Faults {
		f := &s.Faults[i]
		rank := s.faultRelevance(q, f)
		if rank == 0 || f.Process != nil || f.At > alarm {
			continue
		}
		grace := time.Duration(0) // A request that the fault delayed can time out after the fault has ended.
		if q.Timeout != Forever {
			grace = q.Timeout
		}
		isActive := alarm-f.At-grace <= f.Duration
		if isActive {
			rank += newPathRelevance
		}
		if rank > bestRank || (rank == bestRank && (f.At < best.At) == isActive) {
			best = f
			bestRank = rank
		}
	}
	return best
}

const (
	indirectRelevance = 1
	newPathRelevance  = 2
)

// faultRelevance ranks how directly a fault can cause a mismatch in q's rollout. It is 0 if the
// fault cannot.
func (s *Spec) faultRelevance(q *RequestSource, f *Fault) int {
	switch isServiceFault := f.Kind.Traits().Scope == AffectsServices; {
	case isServiceFault && s.CallFanOut(q.Rollout.To)[f.Target.Service] > 0:
		return newPathRelevance
	case f.Kind == ServiceWrong && s.CallFanOut(q.To)[f.Target.Service] > 0,
		!isServiceFault && len(s.ReachablePublishingServices(q.Rollout.To)) > 0:
		return indirectRelevance
	}
	return 0
}

// rolloutMetrics returns the metrics of scenarios with a rollout or a service_wrong fault.
func rolloutMetrics() []Metric {
	caller := []string{"caller"}
	step := []string{"caller", "step"}
	return []Metric{
		{
			metricname.RequestsWrong, "requests", CountMetric, step, LessIsBetter,
			RoleNotCompared,
			"answered requests whose wrong result reached a user; with a step, those of the new path during that step",
			nil,
		},
		{
			metricname.RolloutDetectionTime, "s", GaugeMetric, caller, LessIsBetter, RoleNotCompared,
			"time from the start of the fault (without one, of the current step) to the validator's alarm", nil,
		},
		{
			metricname.RolloutAlarms, "", CountMetric, caller, NoDirection, RoleNotCompared,
			"rollouts whose validator raised its alarm", nil,
		},
		{
			metricname.RolloutShare, "ratio", GaugeMetric, step, NoDirection, RoleNotCompared,
			"highest share of users that the new path served before any rollback", nil,
		},
		{
			metricname.RolloutUsersAffected, "", CountMetric, step, LessIsBetter, RoleNotCompared,
			"users who got a wrong result or no response from the new path", nil,
		},
		{
			metricname.RolloutShadowRequests, "requests", CountMetric, caller, NoDirection, RoleNotCompared,
			"copies of requests that were sent to the new path and whose results were discarded", nil,
		},
		{
			metricname.RolloutShadowOverhead, "ratio", GaugeMetric, caller, LessIsBetter, RoleNotCompared,
			"thread time that shadowing adds while it runs, relative to the thread time of the old path", nil,
		},
	}
}
