package clientrules

import "time"

// Total returns the sum of the waits before a number of retries, in seconds and without jitter. limit caps each wait
// of a growing backoff.
func (p BackoffPolicy) Total(retries int64, initial, limit time.Duration) (seconds float64) {
	wait := initial
	for n := int64(1); n <= retries; n++ {
		if p == ConstantBackoff || wait == 0 || wait >= limit { // All remaining waits are equal.
			return seconds + float64(float64(retries-n+1)*wait.Seconds())
		}
		seconds += wait.Seconds()
		if p == QuadraticBackoff {
			wait = min(initial*time.Duration((n+1)*(n+1)), limit)
		} else {
			wait = min(2*wait, limit)
		}
	}
	return seconds
}
