package result

import "github.com/kafkasim/kafkasim/scenarios/scenario"

// Kind says what a metric's values are, as the catalogue of metrics has it.
type Kind = scenario.MetricKind

// The kinds of a metric; the zero Kind is none of them.
const (
	Count        = scenario.Count            // whole things, one value a replication
	Gauge        = scenario.Gauge            // one value a replication
	Ratio        = scenario.Ratio            // 0..1, a numerator and a denominator a replication
	Distribution = scenario.DistributionKind // many values a replication
)
