package services

import (
	"time"

	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A Validator counts the mismatches of one rollout in one run, and decides when it is rolled back.
// All times are measured from the start of the load.
type Validator struct {
	Counts     tally.RolloutCounts
	RollbackAt time.Duration // scenario.Forever until the alarm
	Random     rng.Stream
	plan       *scenario.Rollout
	mismatches int64
}

// NewValidator returns the validator of a request source that has a rollout. If the rollout has no
// validator, it never raises an alarm.
func NewValidator(q *scenario.RequestSource, seed uint64) *Validator {
	return &Validator{
		Counts:     tally.RolloutCounts{Steps: make([]tally.RolloutStepCounts, len(q.Rollout.Steps))},
		RollbackAt: scenario.Forever,
		Random:     rng.New(seed, "requests/"+q.Name, "validator"),
		plan:       q.Rollout,
	}
}

// IsWatching reports whether further mismatches can still raise the alarm.
func (v *Validator) IsWatching() bool { return v.plan.Validator != nil && !v.Counts.HasAlarm }

// AddMismatches counts n differences that the validator has seen.
func (v *Validator) AddMismatches(at time.Duration, n int64) {
	v.mismatches += n
	if v.IsWatching() && v.mismatches >= int64(v.plan.Validator.Mismatches) {
		v.Counts.HasAlarm = true
		v.Counts.AlarmAt = at
		v.RollbackAt = at + min(v.plan.RollbackAfter, scenario.Forever-at)
	}
}

// SampleDifferences counts the part of the given number of differing pairs that the validator
// compares. The result is rounded up or down at random, which preserves its mean.
func (v *Validator) SampleDifferences(at time.Duration, pairs float64) {
	if v.IsWatching() {
		v.AddMismatches(at, int64(float64(pairs*v.plan.Validator.Sample)+v.Random.Float64()))
	}
}

// A rollout routes the requests of one source in a Run that generates its own requests.
type rollout struct {
	*Validator
	newRoute int // the shadow route is the next one
	users    rng.Stream
}

// routeRequest starts a request of a source with a rollout. Its user's hash, which is uniform in
// [0, 1), selects the path.
func (r *Run) routeRequest(now sim.Time, source int) {
	x := r.requestSources[source].rollout
	at := now.Sub(r.opts.Start)
	hash := x.users.Float64()
	shadowDraw := x.users.Float64()
	if hash < NewPath.Fraction(x.plan, at, x.RollbackAt) {
		r.StartRequest(now, x.newRoute)
		return
	}
	r.StartRequest(now, source)
	if at < x.RollbackAt && shadowDraw < x.plan.Shadow {
		r.StartRequest(now, x.newRoute+1)
	}
}

// recordBadResults passes n requests of a route that were answered wrongly, or not at all, to the
// route's rollout.
func (r *Run) recordBadResults(now, since sim.Time, route int32, isWrong bool, n int64) {
	src := &r.requestSources[route]
	x := r.requestSources[src.Source].rollout
	if x == nil {
		return
	}
	at := now.Sub(r.opts.Start)
	step := x.plan.StepAt(since.Sub(r.opts.Start))
	switch {
	case src.Path == ShadowPath:
		x.SampleDifferences(at, float64(n))
	case src.Path == OldPath && isWrong:
		x.SampleDifferences(at, x.plan.Shadow)
	case src.Path == NewPath && isWrong:
		x.Counts.Steps[step].Wrong += n
	case src.Path == NewPath:
		x.Counts.Steps[step].Unanswered += n
	}
}
