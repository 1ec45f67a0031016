package tally

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// ClusterOperations records the maintenance tasks that ran on a cluster and its disk usage. Times are
// relative to the start of the run.
type ClusterOperations struct {
	Reassignments, RollingRestarts []MaintenanceTask
	MaxDiskUsedFraction            float64 // highest fraction of any disk that was in use
	// when the first disk became full; valid only if MaxDiskUsedFraction is 1
	DiskFullAt time.Duration
}

// A MaintenanceTask is a partition reassignment or a rolling restart.
type MaintenanceTask struct {
	// name of the task as it appears in warnings, such as "the reassign of line 12"
	Name string
	// start and end of the task; FinishedAt is scenario.Forever if it did not finish
	StartedAt, FinishedAt time.Duration
	Details               *result.ReassignmentDetails // set only by the flow model, once it has copied data
}

// NewTaskForFault returns a task, not yet finished, for an entry in the scenario's fault list that
// starts a reassignment or a restart.
func NewTaskForFault(f *scenario.Fault) MaintenanceTask {
	return MaintenanceTask{Name: f.Reference(), StartedAt: f.At, FinishedAt: scenario.Forever}
}

// NewBrokerReplacementTask returns the unfinished task for a broker replacement that the operator starts
// at the given time.
func NewBrokerReplacementTask(at time.Duration) MaintenanceTask {
	return MaintenanceTask{Name: "the operator's replacement of a broker", StartedAt: at, FinishedAt: scenario.Forever}
}

// LongestReassignment returns the details of the reassignment that determines reassign.time: the
// earliest unfinished one, or else the longest. It returns nil if there are none.
func (o *ClusterOperations) LongestReassignment() *result.ReassignmentDetails {
	if len(o.Reassignments) == 0 {
		return nil
	}
	return slices.MaxFunc(o.Reassignments, func(a, b MaintenanceTask) int {
		return cmp.Compare(a.FinishedAt-a.StartedAt, b.FinishedAt-b.StartedAt)
	}).Details
}

// RecordDiskUsage records the fraction of a disk that is in use at a given time, and reports
// whether the disk is full.
func (o *ClusterOperations) RecordDiskUsage(at time.Duration, usedFraction float64) bool {
	if usedFraction >= 1 && o.MaxDiskUsedFraction < 1 {
		o.DiskFullAt = at
	}
	o.MaxDiskUsedFraction = max(o.MaxDiskUsedFraction, min(usedFraction, 1))
	return usedFraction >= 1
}

// addMaintenanceAndDiskMetrics adds the reassignment, restart and disk metrics that apply to the scenario.
func (c *Counts) addMaintenanceAndDiskMetrics(l *metricValueList) {
	o := &c.ClusterOperations
	if c.Spec.HasReplicaMoves() {
		c.addLongestTaskDuration(l, metricname.ReassignTime, o.Reassignments)
	}
	if slices.ContainsFunc(c.Spec.Clusters, func(cluster scenario.Cluster) bool { return cluster.Operator != nil }) {
		c.addLongestTaskDuration(l, metricname.RestartTime, o.RollingRestarts)
	}
	if c.Spec.HasDiskCapacityLimit() {
		l.addValue(metricname.DiskUsed, "", o.MaxDiskUsedFraction)
		l.addOptionalValue(metricname.DiskFullAfter, "", o.DiskFullAt.Seconds(), o.MaxDiskUsedFraction >= 1)
	}
}

// addLongestTaskDuration adds a metric with the duration of the longest reassignment or restart.
// The metric has a value only if all tasks finished while the producers were still generating load.
// A task that continues without load speeds up, so its duration would be misleading.
func (c *Counts) addLongestTaskDuration(l *metricValueList, metric string, tasks []MaintenanceTask) {
	longest := time.Duration(0)
	ended := len(tasks) > 0
	for _, t := range tasks {
		ended = ended && t.FinishedAt <= c.Spec.Duration
		if ended {
			longest = max(longest, t.FinishedAt-t.StartedAt)
		}
	}
	l.addOptionalValue(metric, "", longest.Seconds(), ended)
	for _, t := range tasks {
		l.markLastUnfinished(max(0, c.Spec.Duration-t.StartedAt), t.FinishedAt > c.Spec.Duration)
	}
}

// markLastUnfinished marks the most recently added observation as unfinished if inProgress is true.
// elapsed is how long the measured activity, such as a reassignment, had lasted by the end of the
// run.
func (l *metricValueList) markLastUnfinished(elapsed time.Duration, inProgress bool) {
	o := &l.items[len(l.items)-1]
	if inProgress {
		o.Unfinished = true
		o.Elapsed = max(o.Elapsed, elapsed.Seconds())
	}
}

// maintenanceAndDiskWarnings returns a warning for each unfinished task, one if replicas were still out of
// sync, and one if a disk was full.
func (c *Counts) maintenanceAndDiskWarnings() (warnings []diag.Warning) {
	o := &c.ClusterOperations
	for i, t := range slices.Concat(o.Reassignments, o.RollingRestarts) {
		kind := diag.ReassignmentUnfinished
		metric := metricname.ReassignTime
		if i >= len(o.Reassignments) {
			kind = diag.RestartUnfinished
			metric = metricname.RestartTime
		}
		warning := kind.Warningf("%s had not finished when the load ended, so %s has no value", t.Name, metric)
		if t.FinishedAt > c.Spec.Duration && !slices.Contains(warnings, warning) {
			warnings = append(warnings, warning)
		}
	}
	if slices.ContainsFunc(c.Topics, func(t Topic) bool { return t.HasRecoveringReplica }) {
		warnings = append(warnings, diag.ReplicasOutOfSync.Warning(
			"some replicas were still out of sync when the run ended, so under_replicated.time is only a lower bound"))
	}
	if o.MaxDiskUsedFraction >= 1 {
		warnings = append(warnings, diag.DiskFull.Warning("a broker stopped because its disk was full"))
	}
	return warnings
}
