// Package result defines the result type that simulations and measurements of real Kafka share. A
// result holds what was run, what each replication observed, and the statistics over all
// replications.
package result

import (
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A Replication holds the observations of one simulated run or of one repetition of a measurement.
// All replications in a Set list the same observations in the same order.
type Replication struct {
	Index        int
	Fingerprint  uint64 // hash of all simulated events; 0 for a measured run
	Observations []Observation
	Series       []Series
	Warnings     []string
	Decisions    []Decision       // decisions of all autoscalers, in chronological order
	Operator     []operator.Entry // log of the cluster's Kubernetes operator
	Alerts       []Alert          // same form as Set.Alerts for a single run
}

// An Observation is the value of one metric in one replication. The metric's kind in the catalogue
// (scenarios.Metrics) determines which fields are used.
type Observation struct {
	Name string // metric name with labels, such as lag.records{group=viewing-history}
	// Observed is false if the replication had nothing to measure, for example because no failover
	// happened. The sample is then null in JSON.
	Observed     bool
	Value        float64       // value of a count or gauge, in base units (seconds, bytes, records)
	Numerator    float64       // used for ratios only
	Denominator  float64       // used for ratios only
	Distribution *stats.Sketch // used for distributions only; durations are in ns, other values in whole units
	// Unfinished is true if the activity that the metric times was still in progress when the run
	// ended. Elapsed is how many seconds it had lasted by then.
	Unfinished bool
	Elapsed    float64
}

// A Series is a time series of one replication, sampled on the Set's Grid.
type Series struct {
	Name   string    // series name with labels
	Values []float64 // one value per grid point; NaN where there is no data
}
