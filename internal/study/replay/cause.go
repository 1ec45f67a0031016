package replay

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/internal/study/fixes"
	"github.com/kafkasim/kafkasim/internal/study/leaveout"
	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/progress"
)

// FindRootCause explains the failed objectives of the result, or else its worst problem. It stores the causes in
// r.Results.Cause, with the faults that matter and the changes that fix them, and their waits in
// r.Results.Waits. It does nothing if the result was measured on real Kafka or is partial.
func (r *Replayer) FindRootCause(ctx context.Context) error {
	set := r.Results
	if set.Origin != result.Simulated || set.Partial {
		return nil
	}
	if err := r.explainAddedYear(ctx); err != nil {
		return err
	}
	if set.Plane == modelname.Yearly {
		return r.findYearlyRootCause(progress.BeginPhase(ctx, replayPhase))
	}
	if err := r.measureMissingCauses(ctx); err != nil {
		return err
	}
	causes := explain.Causes(r.Spec, set)
	set.Waits = explain.Waits(set, causes)
	if len(causes) == 0 {
		return nil
	}
	first, mayRerun := causes[0], isWorthExtraRuns(r.Spec, set)
	if mayRerun && explain.IsQuickToReplay(set) {
		if err := r.addTimeline(ctx, first, first.Subject.Run-1); err != nil {
			return err
		}
	}
	set.Cause = first.Cause()
	for _, other := range causes[1:] {
		set.Cause.Others = append(set.Cause.Others, other.OtherCause())
	}
	switch {
	case r.SkipSearch, !canTestChanges(causes):
		return nil
	case !mayRerun:
		set.Cause.NoFix = &result.NoFix{IsSkipped: true}
		return nil
	}
	err := r.findFaultsAndFixes(ctx, causes)
	if errors.Is(err, rerun.ErrNotRepeatable) {
		return fmt.Errorf("a run of %s %w", r.Spec.Name, ErrFingerprintMismatch)
	}
	return err
}

// canTestChanges reports whether extra runs can show an effect on the first cause, or on another failed objective.
func canTestChanges(causes []*explain.Explanation) bool {
	return slices.ContainsFunc(causes, func(e *explain.Explanation) bool {
		return (e == causes[0] || e.Subject.Objective >= 0) && !explain.IsBypassedGroup(&e.Subject)
	})
}

// The CPU seconds of a run of the batch model up to which a minor problem gets extra runs.
const (
	// maxSecondsOfQuickRun lets a search of about eight runs finish within 2 s.
	maxSecondsOfQuickRun = 0.25
	// A small scenario may take longer, so that examples at low rates, such as the built-in ones, show their fixes.
	maxSecondsOfSmallRun = 1.25
	maxRecordsOfSmallRun = 1_000_000
)

// isWorthExtraRuns reports whether a result gets a timeline and tests of its faults and fixes. It does if an objective
// fails, if anything is lost, or if its runs are quick. Their time is estimated, because a result that was merged from
// parts has no record of its work and must get the same answer.
func isWorthExtraRuns(spec *scenario.Spec, set *result.Set) bool {
	isFailed := func(o result.ObjectiveResult) bool { return o.IsMissed() || o.IsBeyondLimit() }
	losses := slices.Concat(result.LostRecordMetricNames, explain.UnansweredRequestMetrics)
	if set.Plane != modelname.Batch || slices.ContainsFunc(set.Objectives, isFailed) ||
		explain.MetricWithLargestMean(set, losses) != "" {
		return true
	}
	if set.MaxOrZero(metricname.RecordsGenerated) <= maxRecordsOfSmallRun {
		return batch.EstimateTime(spec) <= maxSecondsOfSmallRun
	}
	return batch.EstimateTime(spec) <= maxSecondsOfQuickRun
}

// measureMissingCauses simulates the worst runs again if they were merged from the parts of an earlier release, which
// have no waits and ways.
func (r *Replayer) measureMissingCauses(ctx context.Context) error {
	const maxRuns = 3
	set, runs := r.Results, explain.WorstRuns(r.Results)
	for _, run := range runs[:min(len(runs), maxRuns)] {
		if !set.LacksCausesOfRun(run) {
			continue
		}
		repeated, err := models.Rerun(progress.BeginPhase(ctx, replayPhase), r.Spec,
			models.Options{Plane: set.Plane, Cache: r.IncidentCache}, run-1)
		if err != nil {
			return err
		}
		if run <= len(set.Fingerprints) && !slices.Equal(repeated.Fingerprints, set.Fingerprints[run-1:run]) {
			return fmt.Errorf("run %d of %s %w", run, r.Spec.Name, ErrFingerprintMismatch)
		}
		set.AddCausesOfRun(run, repeated)
	}
	return nil
}

// adviceForWindow replaces a search, whose runs would use the flow model.
const adviceForWindow = "only the batch model shows this. To search for a fix, shorten the scenario to the minutes " +
	"around the fault, and use --plane batch"

// findFaultsAndFixes completes the root cause, and the causes of the other failed objectives, with the faults that
// matter and with tested fixes. The root cause has priority in their shared budget.
func (r *Replayer) findFaultsAndFixes(ctx context.Context, causes []*explain.Explanation) error {
	cause, first, rerunner := r.Results.Cause, &causes[0].Subject, rerun.New(r.Spec, r.Results, r.IncidentCache)
	rerunner.AddWindows = r.Windows.Add
	if first.Window != nil {
		cause.NoFix = &result.NoFix{Advice: adviceForWindow}
		return nil
	}
	var subjects []*result.Subject
	var others []*result.OtherCause
	for i, e := range causes[1:] {
		if e.Subject.Window != nil {
			cause.Others[i].NoFix = &result.NoFix{Advice: adviceForWindow}
		} else if e.Subject.Objective >= 0 {
			subjects = append(subjects, &e.Subject)
			others = append(others, &cause.Others[i])
		}
	}
	if len(others) > 0 {
		rerunner.KeepResults()
	}
	finding, err := leaveout.Find(progress.BeginSearch(ctx, "leaving out faults"), rerunner, r.Spec, r.Results, first)
	if err != nil {
		return err
	}
	cause.Faults = finding.Faults
	cause.Without = finding.Without
	if cause.Without != nil {
		cause.Without.Scheduled = scheduledIndexes(r.Spec, cause.Faults)
	}
	ctx = progress.BeginSearch(ctx, "searching for a fix")
	outcome, err := fixes.Search(ctx, rerunner, r.Spec, r.Results, first, subjects...)
	cause.Cures = r.explainRemainingLosses(outcome.Cures)
	cause.NoFix = outcome.NoFix
	for i := 0; i < len(others) && err == nil; i++ {
		o := others[i]
		o.Cures = r.explainRemainingLosses(outcome.Others[i].Cures)
		o.NoFix = outcome.Others[i].NoFix
		finding, err = leaveout.FindForOther(ctx, rerunner, r.Spec, r.Results, subjects[i], first.Run)
		o.Run = finding.Run
		o.Faults = finding.Faults
		o.Without = finding.Without
	}
	return err
}

// scheduledIndexes converts the numbers of faults in file order to their indexes among the scheduled faults. It leaves
// out random faults.
func scheduledIndexes(spec *scenario.Spec, numbers []int) (indexes []int) {
	entries := rerun.FaultEntries(spec)
	scheduled := 0
	for i := range spec.Faults {
		if spec.Faults[i].Process != nil {
			continue
		}
		if slices.ContainsFunc(numbers, func(n int) bool { return entries[n-1][0] == i }) {
			indexes = append(indexes, scheduled)
		}
		scheduled++
	}
	return indexes
}

// explainRemainingLosses describes how records are still lost with each fix, unless the root cause has that way. It
// returns the fixes.
func (r *Replayer) explainRemainingLosses(all []result.Fix) []result.Fix {
	for k := range all {
		e := all[k].Effect
		if e == nil || len(e.RemainingLosses) == 0 {
			continue
		}
		changed := fixes.Apply(r.Spec, &all[k])
		for i := range e.RemainingLosses {
			loss := &e.RemainingLosses[i]
			if changed != nil && loss.Way != way.None && loss.Way.String() != r.Results.Cause.Kind {
				loss.Cause = explain.DescribeLoss(changed, r.Results, loss)
			}
		}
	}
	return all
}

// addTimeline adds the events of the run with the given index to an explanation, if it can have any.
func (r *Replayer) addTimeline(ctx context.Context, e *explain.Explanation, run int) error {
	if !e.CanHaveTimeline() {
		return nil
	}
	log, err := r.replayRun(ctx, run)
	switch {
	case err == nil:
		e.AddTimeline(log)
	case !errors.Is(err, models.ErrNoIncident) && !errors.Is(err, batch.ErrEventLogTooLarge):
		return err
	}
	return nil
}
