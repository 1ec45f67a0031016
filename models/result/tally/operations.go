package tally

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Operations are the work that was done on a cluster, and how full its disks got. Times count from the start of the run.
type Operations struct {
	Moves, Restarts []Task
	Fullest         float64       // share of a disk
	Full            time.Duration // when the first one was, if Fullest is 1
}

// A Task is a move of data, or a rolling restart.
type Task struct {
	Name     string        // as a warning calls it: the reassign of line 12
	From, To time.Duration // To is Forever if it did not end
}

// TaskOf is that of a fault, not yet ended.
func TaskOf(f *scenario.Fault) Task {
	return Task{fmt.Sprintf("the %s of line %d", f.Kind, f.Line), f.At, scenario.Forever}
}

// Replacement is the task of an operator that replaces a broker at a time.
func Replacement(at time.Duration) Task {
	return Task{"the operator's replacement of a broker", at, scenario.Forever}
}

// Use notes that a share of a disk is in use at a time, and reports whether it is full.
func (o *Operations) Use(at time.Duration, share float64) bool {
	if share >= 1 && o.Fullest < 1 {
		o.Full = at
	}
	o.Fullest = max(o.Fullest, min(share, 1))
	return share >= 1
}

// operations lists those that the scenario has.
func (s *Sheet) operations(l *list) {
	o := &s.Operations
	if s.Spec.MovesData() {
		s.longest(l, "reassign.time", o.Moves)
	}
	if slices.ContainsFunc(s.Spec.Clusters, func(c scenario.Cluster) bool { return c.Operator != nil }) {
		s.longest(l, "restart.time", o.Restarts)
	}
	if s.Spec.DisksHaveSize() {
		l.value("disk.used", "", o.Fullest)
		l.maybe("disk.full.after", "", o.Full.Seconds(), o.Fullest >= 1)
	}
}

// longest lists the longest of tasks that all ended under load: without it they end sooner than they would.
func (s *Sheet) longest(l *list, metric string, tasks []Task) {
	longest, ended := time.Duration(0), len(tasks) > 0
	for _, t := range tasks {
		if ended = ended && t.To <= s.Spec.Duration; ended {
			longest = max(longest, t.To-t.From)
		}
	}
	l.maybe(metric, "", longest.Seconds(), ended)
	for _, t := range tasks {
		l.unfinished(max(0, s.Spec.Duration-t.From), t.To > s.Spec.Duration)
	}
}

// unfinished notes, if open is true, that what the latest observation times had lasted so long without ending.
func (l *list) unfinished(elapsed time.Duration, open bool) {
	if o := &l.items[len(l.items)-1]; open {
		o.Unfinished, o.Elapsed = true, max(o.Elapsed, elapsed.Seconds())
	}
}

// unfinished is a sentence for each task that had not ended, one for replicas that were still out of sync, and one for full disks.
func (s *Sheet) unfinished() (words []string) {
	o := &s.Operations
	for i, t := range slices.Concat(o.Moves, o.Restarts) {
		metric := "reassign.time"
		if i >= len(o.Moves) {
			metric = "restart.time"
		}
		if text := t.Name + " had not finished when the load ended, so " + metric + " has no value"; t.To > s.Spec.Duration && !slices.Contains(words, text) {
			words = append(words, text)
		}
	}
	if slices.ContainsFunc(s.Topics, func(t Topic) bool { return t.Recovering }) {
		words = append(words, "some replicas were still out of sync when the run ended, so under_replicated.time is only a lower bound")
	}
	if o.Fullest >= 1 {
		words = append(words, "a disk was full, and its broker stopped; disk.full.after says when")
	}
	return words
}
