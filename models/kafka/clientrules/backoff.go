package clientrules

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// compoundingJitter is the largest relative deviation of a CompoundingBackoff (factor in KafkaJS's retry/defaults.js).
const compoundingJitter = 0.2

// Next returns the wait before a retry, counted from 1. previous is the wait before the last retry, and limit caps a
// growing backoff. uniform draws a number from [0, 1), and is called only if the policy has jitter.
func (p BackoffPolicy) Next(retry int64, initial, previous, limit time.Duration, uniform func() float64) time.Duration {
	switch p {
	case QuadraticBackoff:
		return time.Duration(min(float64(initial)*float64(retry)*float64(retry), float64(limit)))
	case CompoundingBackoff:
		factor := 1 + float64(compoundingJitter*(float64(2*uniform())-1))
		if retry == 1 {
			return time.Duration(float64(initial) * factor)
		}
		return time.Duration(min(2*float64(previous)*factor, float64(limit)))
	case ConstantBackoff:
	}
	return initial
}

// Total returns the sum of the waits before a number of retries, in seconds and without jitter.
func (p BackoffPolicy) Total(retries int64, initial, limit time.Duration) (seconds float64) {
	var previous time.Duration
	for n := int64(1); n <= retries; n++ {
		wait := p.Next(n, initial, previous, limit, func() float64 { return 0.5 })
		if wait == previous { // All remaining waits are equal.
			return seconds + float64(float64(retries-n+1)*wait.Seconds())
		}
		seconds += wait.Seconds()
		previous = wait
	}
	return seconds
}

// BackoffSeconds returns the mean time that a producer waits in total before a number of retries.
func BackoffSeconds(p *scenario.Producer, retries int64) float64 {
	initial := max(p.Config.RetryBackoff, time.Millisecond)
	policy := CompoundingBackoff // the mean of producer.ExponentialBackoff
	if rules := ProducerOf(p.Client); rules.Steps == CommonSteps {
		policy = rules.Backoff
	}
	return policy.Total(retries, initial, max(initial, p.Config.RetryBackoffMax))
}
