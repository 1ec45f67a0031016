// Package autoscale decides how many members a consumer group should have. The caller (the flow
// model, the batch model or the real Kafka harness) passes the state of the group to a Scaler, and
// starts and stops members according to its decisions. The package does not depend on a clock, on
// Kafka or on Kafka's clients.
package autoscale

import "time"

// A Scaler is the autoscaler of one consumer group. It is stateful and deterministic: the same
// sequence of group states yields the same decisions.
type Scaler interface {
	// Next returns the time of the next evaluation, measured from the start of the run.
	Next() time.Duration
	// Evaluate makes a scaling decision from the group's state at the time returned by Next. It
	// does not retain v.
	Evaluate(v *GroupState) Decision
}

// A GroupState holds what an autoscaler can observe about a consumer group.
type GroupState struct {
	Members            int                // members running or starting, as last requested
	ReadyMembers       int                // members that have started and joined the group
	Partitions         []PartitionOffsets // partitions of all consumed topics; see NeedsOffsets
	LagTime            time.Duration      // age of the oldest unprocessed record
	ProcessedPerSecond float64            // records/s of the whole group since the last evaluation
	Utilization        float64            // fraction of time that a ready member was busy since the last evaluation, 0 to 1
}

// PartitionOffsets holds a partition's log start and end offsets and the group's committed offset.
type PartitionOffsets struct {
	Start, End       int64
	Committed        int64 // NotCommitted if the group has never committed
	MergedPartitions int   // additional partitions summed into this entry; see NeedsPerPartitionOffsets
}

// partitionCount returns the number of partitions that the entries represent, including merged
// ones.
func partitionCount(partitions []PartitionOffsets) int {
	n := len(partitions)
	for i := range partitions {
		n += partitions[i].MergedPartitions
	}
	return n
}

// NotCommitted is the committed offset of a partition on which the group has never committed.
const NotCommitted int64 = -1

// A Decision is the outcome of one autoscaler evaluation.
type Decision struct {
	Members        int         // group size from now on
	MetricValue    float64     // in base units; per member or per group, depending on the kind
	MetricIndex    int         // index of the deciding metric in Config.Metrics
	DesiredMembers int         // group size computed from the metric alone
	LimitedBy      LimitReason // why Members differs from DesiredMembers, or NotLimited
}

// A LimitReason explains why an autoscaler did not scale to the size that its metric calls for.
type LimitReason uint8

// Values of LimitReason.
const (
	NotLimited         LimitReason = iota
	WithinTolerance                // the metric is close enough to its target
	CoolingDown                    // the last scaling action is too recent
	Stabilizing                    // an earlier recommendation is still in the stabilization window
	LimitedByPolicy                // a scaling policy limits the step size
	AtMinimum                      // the minimum group size is reached
	AtMaximum                      // the maximum group size is reached
	AtPartitionCount               // an additional member would get no partition
	NearPartitionCount             // within tolerance of the partition count, at which KEDA caps the group size
	Waiting                        // too few data points agree, or members are still starting
	MetricUnavailable              // the metric has no value
)

// String returns the name of the reason, or "" for NotLimited.
func (r LimitReason) String() string {
	switch r {
	case WithinTolerance:
		return "tolerance"
	case CoolingDown:
		return "cool-down"
	case Stabilizing:
		return "stabilization"
	case LimitedByPolicy:
		return "policy"
	case AtMinimum:
		return "minimum"
	case AtMaximum:
		return "maximum"
	case AtPartitionCount:
		return "partitions"
	case NearPartitionCount:
		return "tolerance of KEDA's HPA"
	case Waiting:
		return "waiting"
	case MetricUnavailable:
		return "no metric"
	case NotLimited:
	}
	return ""
}
