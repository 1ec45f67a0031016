// Package replay repeats single runs of a result in detail: for timelines, traces and the player of the HTML report.
package replay

import (
	"context"
	"errors"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/worstcase"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/bug"
	"github.com/kafkasim/kafkasim/sim/progress"
)

// replayPhase is the name under which the repetition of a run reports its progress.
const replayPhase = "replaying a run"

// A Replayer replays the runs of one result. It keeps only the latest event log, because logs are
// large. It is not safe for concurrent use.
type Replayer struct {
	Spec      *scenario.Spec
	Set       *result.Set              // the result of Spec
	Cache     *models.Cache            // holds the samples of Set
	WorstRuns map[string]worstcase.Run // those behind Set.WorstCases

	lastEventLog *eventlog.Log
	errTooLarge  error // of a run that was too large for an event log, after which no other run is tried
}

func (r *Replayer) options() models.Options {
	return models.Options{Plane: r.Set.Plane, Cache: r.Cache}
}

// replayRun simulates run n, counted from 0, again and returns its event log. If the most recent
// event log is from the same run, it returns that log instead.
func (r *Replayer) replayRun(ctx context.Context, n int) (*eventlog.Log, error) {
	if r.lastEventLog != nil && r.lastEventLog.RunIndex == n {
		return r.lastEventLog, nil
	}
	if r.errTooLarge != nil {
		return nil, r.errTooLarge
	}

	r.lastEventLog = nil
	ctx = progress.BeginPhase(ctx, replayPhase)
	log, replication, err := models.RecordEventLog(ctx, r.Spec, r.options(), n)
	if errors.Is(err, batch.ErrEventLogTooLarge) {
		r.errTooLarge = err
	}
	if err != nil {
		return nil, err
	}
	if n < len(r.Set.Fingerprints) && replication.Fingerprint != r.Set.Fingerprints[n] {
		return nil, errors.Join(rerun.ErrNotRepeatable,
			bug.Errorf("run %d of %s is not repeatable", n+1, r.Spec.Name))
	}

	r.lastEventLog = log
	return log, nil
}

// EventLogForTrace returns the event log from which a trace file is written. It replays the run
// that q selects or, by default, the first run that Timelines describes. For the yearly model it
// returns the log of one incident, or nil if no incident affects the requested metrics.
func (r *Replayer) EventLogForTrace(ctx context.Context, q ExplainRequest) (*eventlog.Log, error) {
	if r.Set.Plane == modelname.Yearly {
		return r.firstIncidentLog(ctx, q)
	}
	n := max(0, q.RunNumber-1)
	if subjects, _ := q.selectSubjects(r.Spec, r.Set); q.RunNumber == 0 && len(subjects) > 0 {
		n = subjects[0].Run - 1
	}
	return r.replayRun(ctx, n)
}

// AddTimeline adds the events of the run with the given index to an explanation, if it can have any.
func (r *Replayer) AddTimeline(ctx context.Context, e *explain.Explanation, run int) error {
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
