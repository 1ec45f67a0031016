package result

import "github.com/kafkasim/kafkasim/scenarios/scenario"

// Kind is the type of a metric, as defined in the metric catalogue.
type Kind = scenario.MetricKind

// The kinds of metrics. The zero Kind is invalid.
const (
	Count        = scenario.CountMetric        // one integer per replication
	Gauge        = scenario.GaugeMetric        // one value per replication
	Ratio        = scenario.RatioMetric        // one numerator and denominator per replication; the quotient is in [0, 1]
	Distribution = scenario.DistributionMetric // many values per replication
)
