// Package replay completes a result with its root cause, and simulates the extra runs that this takes: a run with
// an event log for the timeline, and the reruns that test faults and fixes. It also writes the output of --explain
// and selects the run of a trace.
package replay

import (
	"context"
	"errors"

	"github.com/kafkasim/kafkasim/internal/study/exact"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/worstcase"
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
	Spec          *scenario.Spec
	Results       *result.Set              // the result of simulating Spec
	ModelName     string                   // model that produced Results: "auto", "batch", "flow" or "years"
	IncidentCache *models.Cache            // incident simulations that were cached while producing Results
	SkipSearch    bool                     // FindRootCause neither leaves out faults nor searches for fixes
	Windows       exact.Options            // a fix is confirmed with the same windows as Results
	WorstRuns     map[string]worstcase.Run // those behind Results.WorstCases

	lastEventLog *eventlog.Log
	// of a run that was too large for an event log, after which no other run is tried
	errTooLarge          error
	yearlyIncidents      *models.YearlyStudy // incidents that the yearly model simulated; nil for results of other models
	incidentsOfAddedYear *models.YearlyStudy // those behind Results.Yearly
}

// SetIncidentsOfAddedYear is like SetYearlyIncidents, for the year that is added to the result.
func (r *Replayer) SetIncidentsOfAddedYear(study *models.YearlyStudy) { r.incidentsOfAddedYear = study }

// SetYearlyIncidents stores the incidents of the yearly model so that they can be replayed. Pass it as
// models.Options.OnYearlyStudy.
func (r *Replayer) SetYearlyIncidents(study *models.YearlyStudy) { r.yearlyIncidents = study }

// ErrFingerprintMismatch reports that a replay did not reproduce the original run: its fingerprint
// (a hash of the run) differs from the fingerprint stored in the result.
var ErrFingerprintMismatch = errors.New("gave a different result when it was replayed")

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
	log, replication, err := models.RecordEventLog(ctx, r.Spec,
		models.Options{Plane: r.ModelName, Cache: r.IncidentCache}, n)
	if errors.Is(err, batch.ErrEventLogTooLarge) {
		r.errTooLarge = err
	}
	if err != nil {
		return nil, err
	}
	if n < len(r.Results.Fingerprints) && replication.Fingerprint != r.Results.Fingerprints[n] {
		return nil, errors.Join(ErrFingerprintMismatch,
			bug.Errorf("run %d of %s %v", n+1, r.Spec.Name, ErrFingerprintMismatch))
	}
	r.lastEventLog = log
	return log, nil
}

// EventLogForTrace returns the event log from which a trace file is written. It replays the run
// that q selects or, by default, the first run that Explain describes. For the yearly model it
// returns the log of one incident, or nil if no incident affects the requested metrics.
func (r *Replayer) EventLogForTrace(ctx context.Context, q ExplainRequest) (*eventlog.Log, error) {
	if r.Results.Plane == modelname.Yearly {
		return r.firstIncidentLog(ctx, q)
	}
	n := max(0, q.RunNumber-1)
	if subjects, _ := q.selectSubjects(r.Spec, r.Results); q.RunNumber == 0 && len(subjects) > 0 {
		n = subjects[0].Run - 1
	}
	return r.replayRun(ctx, n)
}
