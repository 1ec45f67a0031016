package replay

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/reports/fixes"
	"github.com/kafkasim/kafkasim/reports/leaveout"
	"github.com/kafkasim/kafkasim/reports/rerun"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/progress"
)

// FindRootCause explains the failed objectives of the result, or else its worst problem. It stores the causes in
// r.Results.Cause, with the faults that matter and the changes that fix the first, and their waits in
// r.Results.Waits. It does nothing if the result was measured on real Kafka or is partial.
func (r *Replayer) FindRootCause(ctx context.Context) error {
	set := r.Results
	switch {
	case set.Origin != result.Simulated || set.Partial:
		return nil
	case set.Plane == modelname.Yearly:
		return r.findYearlyRootCause(progress.BeginPhase(ctx, replayPhase))
	}
	if err := r.measureMissingCauses(ctx); err != nil {
		return err
	}
	causes := explain.Causes(r.Spec, set)
	if set.Waits = explain.Waits(set, causes); len(causes) == 0 {
		return nil
	}
	first := causes[0]
	if explain.IsQuickToReplay(set) {
		if err := r.addTimeline(ctx, first, first.Subject.Run-1); err != nil {
			return err
		}
	}
	set.Cause = first.Cause()
	for _, other := range causes[1:] {
		set.Cause.Others = append(set.Cause.Others, other.OtherCause())
	}
	return r.findFaultsAndFixes(ctx, &first.Subject)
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
		repeated, err := models.Rerun(progress.BeginPhase(ctx, replayPhase), r.Spec, models.Options{Plane: set.Plane, Cache: r.IncidentCache}, run-1)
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

// findFaultsAndFixes completes the root cause with the faults that matter and with tested fixes.
func (r *Replayer) findFaultsAndFixes(ctx context.Context, subject *result.Subject) error {
	cause, rerunner := r.Results.Cause, rerun.New(r.Spec, r.Results, r.IncidentCache)
	finding, err := leaveout.Find(progress.BeginSearch(ctx, "leaving out faults"), rerunner, r.Spec, r.Results, subject)
	if err != nil {
		return err
	}
	cause.Faults, cause.Without = finding.Faults, finding.Without
	if cause.Without != nil {
		cause.Without.Scheduled = scheduledIndexes(r.Spec, cause.Faults)
	}
	outcome, err := fixes.Search(progress.BeginSearch(ctx, "searching for a fix"), rerunner, r.Spec, r.Results, subject)
	cause.Cures, cause.NoFix = outcome.Cures, outcome.NoFix
	for i := range cause.Cures {
		r.explainRemainingLosses(&cause.Cures[i])
	}
	return err
}

// scheduledIndexes converts the numbers of faults in file order to their indexes among the scheduled faults. It leaves
// out random faults.
func scheduledIndexes(spec *scenario.Spec, numbers []int) (indexes []int) {
	entries, scheduled := rerun.FaultEntries(spec), 0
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

// explainRemainingLosses describes how records are still lost with a fix, unless the root cause has that way.
func (r *Replayer) explainRemainingLosses(fix *result.Fix) {
	if fix.Effect == nil || len(fix.Effect.RemainingLosses) == 0 {
		return
	}
	changed := fixes.Apply(r.Spec, fix)
	for i := range fix.Effect.RemainingLosses {
		if loss := &fix.Effect.RemainingLosses[i]; changed != nil && loss.Way != way.None &&
			loss.Way.String() != r.Results.Cause.Kind {
			loss.Cause = explain.DescribeLoss(changed, r.Results, loss)
		}
	}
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
	case !errors.Is(err, models.ErrNoIncident):
		return err
	}
	return nil
}
