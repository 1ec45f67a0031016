package objectives

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// These constants bound by how much the latencies of published benchmarks exceed their predictions
// (docs/benchmarks.md). A test of reports/studies/benchmarks checks that they cover every p99.
const (
	medianSpread = 2  // factor for the median and lower quantiles
	tailSpread   = 30 // factor for the statistics that stalls dominate
	// Stalls add to a latency, so a short tail can grow by more than the factor, and a long one by less.
	minTailSpreadSeconds = 0.3
	maxSpreadSeconds     = 2
	// busyUtilization is the mean utilization of a broker resource from which published tails reach the
	// maximum spread, however short the predicted ones are.
	busyUtilization = 0.45
)

// HighestRealLatency returns the latency in seconds that a real cluster may have if a result predicts
// the given one. isTail is false for the median and lower quantiles.
func HighestRealLatency(set *result.Set, predicted float64, isTail bool) float64 {
	if isTail && set.MeanOrZero(metricname.BrokerUtilization) >= busyUtilization {
		return predicted + maxSpreadSeconds
	}
	if isTail {
		return min(max(predicted*tailSpread, predicted+minTailSpreadSeconds), predicted+maxSpreadSeconds)
	}
	return min(predicted*medianSpread, predicted+maxSpreadSeconds)
}

// addLatencyCaveat marks a latency objective that passes by less than real clusters differ from the
// model. Measurements and calibrated hardware need no caveat.
func addLatencyCaveat(r *result.ObjectiveResult, o *scenario.Objective, set *result.Set, spec *scenario.Spec) {
	name, _, _ := strings.Cut(o.Metric, "{")
	isLatencyLimit := (name == metricname.ProduceLatency || name == metricname.DeliveryLatency) && isUpperLimit(o.Op)
	if !isLatencyLimit || r.Verdict != result.Pass || set.Origin == result.Measured ||
		!slices.ContainsFunc(spec.Clusters, hasUncalibratedBroker) {
		return
	}
	isTypical := slices.Contains(ClosestStatistics(o, result.Distribution), "p50")
	if highest := HighestRealLatency(set, r.Observed, !isTypical); highest > o.Value {
		r.Caveat = "a real cluster may reach " + format.Seconds(format.RoundUpSignificant(highest, 2)) +
			". Measure yours with kafkasim calibrate --perf-test"
	}
}

func hasUncalibratedBroker(c scenario.Cluster) bool {
	return slices.ContainsFunc(c.Brokers, func(b scenario.Broker) bool { return !b.Hardware.IsCalibrated })
}
