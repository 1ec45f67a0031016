package tally

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Operations records the maintenance tasks that ran on a cluster and its disk usage. Times are
// relative to the start of the run.
type Operations struct {
	Reassignments, Restarts []Task
	MaxDiskUsage            float64       // highest fraction of any disk that was in use
	DiskFullAt              time.Duration // when the first disk became full; valid only if MaxDiskUsage is 1
}

// A Task is a partition reassignment or a rolling restart.
type Task struct {
	Name     string        // name for warnings, such as "the reassign of line 12"
	From, To time.Duration // To is scenarios.Forever if the task did not finish
}

// NewFaultTask returns the unfinished task that a fault starts.
func NewFaultTask(f *scenario.Fault) Task {
	return Task{fmt.Sprintf("the %s of line %d", f.Kind, f.Line), f.At, scenario.Forever}
}

// NewReplacementTask returns the unfinished task for a broker replacement that the operator starts
// at the given time.
func NewReplacementTask(at time.Duration) Task {
	return Task{"the operator's replacement of a broker", at, scenario.Forever}
}

// RecordDiskUsage records the fraction of a disk that is in use at a given time, and reports
// whether the disk is full.
func (o *Operations) RecordDiskUsage(at time.Duration, share float64) bool {
	if share >= 1 && o.MaxDiskUsage < 1 {
		o.DiskFullAt = at
	}
	o.MaxDiskUsage = max(o.MaxDiskUsage, min(share, 1))
	return share >= 1
}

// addOperationMetrics adds the reassignment, restart and disk metrics that apply to the scenario.
func (c *Counts) addOperationMetrics(l *observationList) {
	o := &c.Operations
	if c.Spec.HasReplicaMoves() {
		c.addLongestTask(l, "reassign.time", o.Reassignments)
	}
	if slices.ContainsFunc(c.Spec.Clusters, func(cluster scenario.Cluster) bool { return cluster.Operator != nil }) {
		c.addLongestTask(l, "restart.time", o.Restarts)
	}
	if c.Spec.HasDiskCapacityLimit() {
		l.addValue("disk.used", "", o.MaxDiskUsage)
		l.addOptional("disk.full.after", "", o.DiskFullAt.Seconds(), o.MaxDiskUsage >= 1)
	}
}

// addLongestTask adds the duration of the longest task. The metric has a value only if all tasks
// finished during the load phase, because tasks finish sooner without load.
func (c *Counts) addLongestTask(l *observationList, metric string, tasks []Task) {
	longest, ended := time.Duration(0), len(tasks) > 0
	for _, t := range tasks {
		if ended = ended && t.To <= c.Spec.Duration; ended {
			longest = max(longest, t.To-t.From)
		}
	}
	l.addOptional(metric, "", longest.Seconds(), ended)
	for _, t := range tasks {
		l.markUnfinished(max(0, c.Spec.Duration-t.From), t.To > c.Spec.Duration)
	}
}

// markUnfinished records, if inProgress is true, that the activity timed by the most recently added
// observation had not finished after the elapsed time.
func (l *observationList) markUnfinished(elapsed time.Duration, inProgress bool) {
	if o := &l.items[len(l.items)-1]; inProgress {
		o.Unfinished, o.Elapsed = true, max(o.Elapsed, elapsed.Seconds())
	}
}

// operationWarnings returns a warning for each unfinished task, one if replicas were still out of
// sync, and one if a disk was full.
func (c *Counts) operationWarnings() (warnings []string) {
	o := &c.Operations
	for i, t := range slices.Concat(o.Reassignments, o.Restarts) {
		metric := "reassign.time"
		if i >= len(o.Reassignments) {
			metric = "restart.time"
		}
		if text := t.Name + " had not finished when the load ended, so " + metric + " has no value"; t.To > c.Spec.Duration && !slices.Contains(warnings, text) {
			warnings = append(warnings, text)
		}
	}
	if slices.ContainsFunc(c.Topics, func(t Topic) bool { return t.Recovering }) {
		warnings = append(warnings, "some replicas were still out of sync when the run ended, so under_replicated.time is only a lower bound")
	}
	if o.MaxDiskUsage >= 1 {
		warnings = append(warnings, "a disk was full, and its broker stopped; disk.full.after says when")
	}
	return warnings
}
