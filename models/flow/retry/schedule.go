// Package retry calculates how often and for how long a consumer retries a record whose processing fails,
// and whether it gives up. Its functions read only a group's failure settings, and have no state.
package retry

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Schedule describes what happens to a record after its first attempt has failed. It follows
// countFailedAttempt and nextAttemptAt in models/batch.
type Schedule struct {
	Retries  float64                // number of further attempts
	Duration time.Duration          // time from the end of the first attempt to the end of the last; may be Forever
	Outcome  scenario.FailureAction // SkipRecord or DeadLetter if the consumer gives up; otherwise 0
	// LongestBackoff is the longest wait between two attempts, and LongestBackoffStart is its
	// offset from the first attempt.
	LongestBackoff, LongestBackoffStart time.Duration
}

// NewSchedule returns the schedule of a record that keeps failing for the time lasts. Each
// attempt takes attemptTime, which must be positive.
func NewSchedule(f *scenario.ProcessingFailures, lasts, attemptTime time.Duration) Schedule {
	if GivesUp(f.Then) {
		return Schedule{Outcome: f.Then}
	}
	var s Schedule
	period := attemptTime
	for _, backoff := range f.Pauses {
		if backoff > s.LongestBackoff {
			s.LongestBackoff = backoff
			s.LongestBackoffStart = s.Duration
		}
		period = backoff + attemptTime
		s.Retries++
		s.Duration += period
		if s.Duration >= lasts {
			return s
		}
	}
	switch {
	case len(f.Pauses) > 0 && GivesUp(f.Last):
		s.Outcome = f.Last
	case lasts == scenario.Forever:
		s.Duration = scenario.Forever
	default: // The consumer repeats the last backoff until the record succeeds.
		repeats := max(1, int64((lasts-s.Duration+period-1)/period))
		s.Retries += float64(repeats)
		s.Duration += time.Duration(repeats * int64(period))
	}
	return s
}

// ScheduleOf returns the schedule of a record that fails because of a group's
// processing.failures. A share group archives the record after its last delivery.
func ScheduleOf(g *scenario.Group, attemptTime time.Duration) Schedule {
	s := NewSchedule(g.Processing.Failing, g.Processing.Failing.Lasts, attemptTime)
	if retries := float64(g.Config.Share.DeliveryLimit - 1); g.IsShareGroup() &&
		(s.Retries > retries || s.Duration == scenario.Forever) {
		return Schedule{Retries: retries, Duration: timespan.Scale(attemptTime, retries), Outcome: scenario.SkipRecord}
	}
	return s
}

// GivesUp reports whether an action ends the attempts to process a record.
func GivesUp(a scenario.FailureAction) bool {
	return a == scenario.SkipRecord || a == scenario.DeadLetter
}

// AbandonedFraction returns the fraction of its records that a group gives up on with the given
// outcome, SkipRecord or DeadLetter, because of processing.failures.
func AbandonedFraction(g *scenario.Group, outcome scenario.FailureAction) float64 {
	if f := g.Processing.Failing; f != nil && ScheduleOf(g, max(g.Processing.Time, 1)).Outcome == outcome {
		return f.Share
	}
	return 0
}

// ForwardedFraction returns the fraction of its records that a forwarding group writes to its
// output topic.
func ForwardedFraction(g *scenario.Group) float64 {
	return 1 - AbandonedFraction(g, scenario.SkipRecord) - AbandonedFraction(g, scenario.DeadLetter)
}
