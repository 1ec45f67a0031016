// Package result defines the result types that are shared by simulations and by measurements of
// real Kafka. A result holds the scenario that was run, the observations of each run, and the
// statistics over all runs.
package result

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A Replication holds the observations of one simulated run or of one repetition of a measurement.
// All replications in a Set list the same observations in the same order.
type Replication struct {
	Index         int
	Fingerprint   uint64 // hash of all simulated events; 0 for a measured run
	Observations  []Observation
	Series        []Series
	TypedWarnings []diag.Warning
	Overloads     []Overload // reported by the flow and yearly models
	Omissions     []Omission
	Decisions     []Decision           // decisions of all autoscalers in this run, in chronological order
	Operator      []operator.Entry     // log of the cluster's Kubernetes operator
	Reassignment  *ReassignmentDetails // the longest reassignment; nil if there is none or the model reports no details
	Alerts        []Alert              // outcome of the alerting rules in this run
	// where the time of its lags, stalls and latencies went
	Waits   []wait.Wait
	Choices Choices // the targets and samples that its faults selected

	Ways []way.Breakdown // how its losses and duplicates happened

	Activity     Activity
	CommitOutage CommitOutage // the longest

	Wiped []TopicPartition // the partitions whose log was lost with a disk

	Paths []PathCounts // indexed like Spec.Paths; nil if they were not counted
}

// A TopicPartition is a partition of the topic with an index in Spec.Topics.
type TopicPartition struct{ Topic, Number int }

// AddWarnings appends warnings to the run.
func (r *Replication) AddWarnings(warnings ...diag.Warning) {
	r.TypedWarnings = append(r.TypedWarnings, warnings...)
}

// WarnAboutWipedLogs warns if the run has destroyed records from before its start, which it does not count.
func (r *Replication) WarnAboutWipedLogs(spec *scenario.Spec) {
	isFull := func(p TopicPartition) bool {
		return p.Topic < len(spec.Topics) && spec.Clusters[spec.Topics[p.Topic].Cluster].FullLogs
	}
	if slices.ContainsFunc(r.Wiped, isFull) {
		r.AddWarnings(diag.WipeUnderstated.Warning(
			"a partition loses its whole log, and only the records of this run are counted; " +
				"loss.worst.* and the nines per year include the older ones"))
	}
}

// An Observation is the value of one metric in one run. The metric's kind in the catalogue
// (scenario.Metrics) determines which fields are used.
type Observation struct {
	Name string // metric name with labels, such as lag.records{group=viewing-history}
	// Observed is false if the run had nothing to measure, for example because no failover
	// happened. The value is then null in JSON.
	Observed     bool
	Value        float64       // value of a count or gauge, in base units (seconds, bytes, records)
	Numerator    float64       // numerator of a ratio metric; unused for other kinds
	Denominator  float64       // denominator of a ratio metric; unused for other kinds
	Distribution *stats.Sketch // observations of a distribution metric, as integers; durations are in nanoseconds
	// Unfinished is true if the metric is the duration of an activity, such as a reassignment, that
	// was still in progress when the run ended. Elapsed is how many seconds the activity had lasted
	// by then.
	Unfinished bool
	Elapsed    float64
}

// A Series is a time series of one run, sampled at the evenly spaced times of Header.Grid.
type Series struct {
	Name   string    // name of the time series, including labels, such as lag.records{group=g}
	Values []float64 // one value per sample time; NaN where there is no data
}

// ReassignmentDetails describes a reassignment or a broker replacement in the flow model.
type ReassignmentDetails struct {
	// fraction of the data that the new replicas had when the load ended
	CopiedFraction float64 `json:"copied"`
	LimitedBy      string  `json:"limited_by,omitempty"` // what limited the copy rate for the longest time, as a phrase
	// ProjectedSeconds extrapolates the total duration of an unfinished copy. It is 0 if unknown.
	ProjectedSeconds float64 `json:"projected_seconds,omitempty"`
}
