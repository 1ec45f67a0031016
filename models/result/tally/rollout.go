package tally

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// RolloutCounts holds the outcome of one request source's rollout.
type RolloutCounts struct {
	HasAlarm       bool
	AlarmAt        time.Duration // since the start of the load
	Steps          []RolloutStepCounts
	ShadowRequests int64
	ShadowOverhead float64 // thread time for shadow requests while shadowing runs, relative to that for the old path
}

// RolloutStepCounts counts the users' requests that the new path mishandled during one step.
type RolloutStepCounts struct{ Wrong, Unanswered int64 }

// addRolloutMetrics adds requests.wrong and the rollout metrics, if the scenario has them.
func (c *Counts) addRolloutMetrics(l *metricValueList) {
	if !c.Spec.CountsWrongResults() {
		return
	}
	var all []int
	for i := range c.RequestCountsByCaller {
		all = append(all, i)
	}
	c.addRolloutTotals(l, "", all)
	for i := range all {
		c.addRolloutTotals(l, metricname.OfCaller(c.Spec.Requests[i].Name), all[i:i+1])
	}
	for step := 0; ; step++ {
		callers := slices.DeleteFunc(slices.Clone(all), func(i int) bool {
			return c.Spec.Requests[i].Rollout == nil || step >= len(c.Spec.Requests[i].Rollout.Steps)
		})
		if len(callers) == 0 {
			return
		}
		c.addRolloutStep(l, step, callers)
	}
}

func (c *Counts) addRolloutTotals(l *metricValueList, label string, callers []int) {
	var wrong, alarms, shadowRequests int64
	var detection, share, users, overhead float64
	hasRollout := false
	for _, i := range callers {
		q := &c.Spec.Requests[i]
		r := &c.RequestCountsByCaller[i].Rollout
		wrong += c.RequestCountsByCaller[i].Wrong
		if q.Rollout == nil {
			continue
		}
		hasRollout = true
		if r.HasAlarm {
			alarms++
			detection = max(detection, c.detectionTime(q, r.AlarmAt).Seconds())
		}
		for _, step := range q.Rollout.Steps {
			if r.hasReached(q.Rollout, step) {
				share = max(share, step.Share)
			}
		}
		users += affectedUsers(q.Rollout.Users, q.Rollout.Steps, r.Steps)
		shadowRequests += r.ShadowRequests
		overhead = max(overhead, r.ShadowOverhead)
	}
	l.addOptionalValue(metricname.RequestsWrong, label, float64(wrong), len(callers) > 0)
	if !hasRollout {
		return
	}
	l.addOptionalValue(metricname.RolloutDetectionTime, label, detection, alarms > 0)
	l.addCount(metricname.RolloutAlarms, label, alarms)
	l.addValue(metricname.RolloutShare, label, share)
	l.addValue(metricname.RolloutUsersAffected, label, users)
	l.addCount(metricname.RolloutShadowRequests, label, shadowRequests)
	l.addValue(metricname.RolloutShadowOverhead, label, overhead)
}

// addRolloutStep adds the metrics of one step, summed over the callers. rollout.share has no value
// if the rollback came before the step.
func (c *Counts) addRolloutStep(l *metricValueList, step int, callers []int) {
	var wrong int64
	var share, users float64
	isReached := false
	for _, i := range callers {
		plan := c.Spec.Requests[i].Rollout
		r := &c.RequestCountsByCaller[i].Rollout
		if r.hasReached(plan, plan.Steps[step]) {
			isReached = true
			share = max(share, plan.Steps[step].Share)
		}
		wrong += r.Steps[step].Wrong
		users += affectedUsers(plan.Users, plan.Steps[step:step+1], r.Steps[step:step+1])
	}
	label := metricname.OfStep(step + 1)
	l.addCount(metricname.RequestsWrong, label, wrong)
	l.addOptionalValue(metricname.RolloutShare, label, share, isReached)
	l.addValue(metricname.RolloutUsersAffected, label, users)
}

func (r *RolloutCounts) hasReached(plan *scenario.Rollout, step scenario.RolloutStep) bool {
	return !r.HasAlarm || step.At-r.AlarmAt < plan.RollbackAfter
}

// detectionTime returns the time to an alarm from the fault that caused it or, without one, from
// the start of the current step.
func (c *Counts) detectionTime(q *scenario.RequestSource, alarm time.Duration) time.Duration {
	if f := c.Spec.FaultBehindAlarm(q, alarm); f != nil {
		return alarm - f.At
	}
	if step := q.Rollout.StepAt(alarm); step >= 0 {
		return alarm - q.Rollout.Steps[step].At
	}
	return alarm
}

// affectedUsers returns the expected number of distinct users among the mishandled requests of the
// steps. If b requests come from n equally active users, each user is missed with probability
// (1 − 1/n)^b (the occupancy problem: Feller, An Introduction to Probability Theory and Its
// Applications, vol. 1, ch. IV.2). The users of a share also belong to every larger share, so the
// users between two consecutive shares are exposed to all steps with the larger one or more.
func affectedUsers(users int, steps []scenario.RolloutStep, counts []RolloutStepCounts) float64 {
	type cohort struct{ share, requests float64 }
	cohorts := []cohort{{}}
	requests := 0.0
	for i, step := range steps {
		cohorts = append(cohorts, cohort{step.Share, float64(counts[i].Wrong + counts[i].Unanswered)})
		requests += cohorts[i+1].requests
	}
	if users == scenario.Unbounded {
		return requests
	}
	slices.SortStableFunc(cohorts, func(a, b cohort) int { return cmp.Compare(b.share, a.share) })
	affected := 0.0
	logMissed := 0.0
	for i, c := range cohorts[:len(cohorts)-1] {
		if c.requests > 0 {
			logMissed += float64(c.requests * math.Log1p(-1/max(1, c.share*float64(users))))
		}
		affected -= float64((c.share - cohorts[i+1].share) * float64(users) * math.Expm1(logMissed))
	}
	return max(math.Round(affected), min(1, requests))
}

// rolloutWarnings returns a warning for each validator that missed a problem which users saw.
func (c *Counts) rolloutWarnings() (warnings []diag.Warning) {
	for i := range c.RequestCountsByCaller {
		q := &c.Spec.Requests[i]
		r := &c.RequestCountsByCaller[i].Rollout
		if q.Rollout != nil && q.Rollout.Validator != nil && !r.HasAlarm &&
			slices.ContainsFunc(r.Steps, func(s RolloutStepCounts) bool { return s.Wrong > 0 }) {
			warnings = append(warnings, diag.ValidatorMissedErrors.Warning(
				"the validator of the rollout to "+c.Spec.Services[q.Rollout.To].Name+" raised no alarm "+
					"although users got wrong results, so such runs have no value for rollout.detection_time"))
		}
	}
	return warnings
}
