package host

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// normalQuantile99 is the 99 % quantile of the standard normal distribution.
const normalQuantile99 = 2.3263478740408408

// SampleDelay converts a standard normal draw z into a lognormal delay with the given median and
// 99th percentile: exp(ln median + z·ln(p99/median)/z99). It returns 0 if the latency has no
// median.
func SampleDelay(latency scenario.Latency, z float64) time.Duration {
	if latency.Median <= 0 {
		return 0
	}
	if latency.P99 <= latency.Median {
		return latency.Median
	}
	spread := math.Log(float64(latency.P99)/float64(latency.Median)) / normalQuantile99
	delay := float64(latency.Median) * math.Exp(spread*z)
	if delay > float64(maxSampledDelay) {
		return maxSampledDelay
	}
	return time.Duration(delay)
}

// maxSampledDelay caps sampled delays, so that the far tail of a wide distribution does not overflow
// simulated time.
const maxSampledDelay = time.Hour

// RTT returns the round-trip time between two machines: the slower of their two profiles' same-rack
// or cross-rack latencies.
func RTT(a, b *scenario.Hardware, sameRack bool) scenario.Latency {
	x, y := a.RTTCrossRack, b.RTTCrossRack
	if sameRack {
		x, y = a.RTTSameRack, b.RTTSameRack
	}
	if y.Median > x.Median {
		return y
	}
	return x
}
