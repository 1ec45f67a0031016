package retry

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Calls holds the expected values for one record whose service calls may fail.
type Calls struct {
	Retries, BackoffSeconds float64
	Retried, Abandoned      float64 // probabilities that the record is retried, and that the consumer gives up
}

// minCallSuccessProbability keeps the expected number of endless retries finite while a service is
// down.
const minCallSuccessProbability = 1e-6

// ExpectedForCalls returns the expected retries of a record. failureProbability returns the
// probability that an attempt fails, given its offset from the first attempt.
func ExpectedForCalls(f *scenario.ProcessingFailures, failureProbability func(time.Duration) float64) (r Calls) {
	stillFailing := failureProbability(0)
	elapsed := time.Duration(0)
	if GivesUp(f.Then) {
		return Calls{Abandoned: stillFailing}
	}
	r.Retried = stillFailing
	var backoff time.Duration
	for _, backoff = range f.Pauses {
		elapsed += backoff
		r.Retries += stillFailing
		r.BackoffSeconds += float64(stillFailing * backoff.Seconds())
		stillFailing *= failureProbability(elapsed)
	}
	if GivesUp(f.Last) {
		r.Abandoned = stillFailing
		return r
	}
	// mean of a geometric distribution
	repeats := stillFailing / max(1-failureProbability(elapsed), minCallSuccessProbability)
	r.Retries += repeats
	r.BackoffSeconds += float64(repeats * backoff.Seconds())
	return r
}
