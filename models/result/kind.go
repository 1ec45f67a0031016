package result

import "github.com/kafkasim/kafkasim/scenarios/scenario"

// Kind is the type of a metric, as defined in the metric catalogue.
type Kind = scenario.MetricKind

// The kinds of metrics. The zero Kind is invalid.
const (
	Count = scenario.CountMetric // a metric with one integer per run
	Gauge = scenario.GaugeMetric // a metric with one real number per run
	// Ratio is a metric with one numerator and denominator per run; the quotient is in [0, 1].
	Ratio        = scenario.RatioMetric
	Distribution = scenario.DistributionMetric // a metric with many values per run, such as a latency
)
