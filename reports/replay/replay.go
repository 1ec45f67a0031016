// Package replay simulates individual runs of a result again with event logging enabled. The event
// log is used to find the root cause, to explain a run step by step, and to write traces.
package replay

import (
	"context"
	"errors"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/bug"
)

// A Replayer replays the runs of one result. It keeps only the latest event log, because logs are
// large. It is not safe for concurrent use.
type Replayer struct {
	Spec  *scenario.Spec
	Set   *result.Set   // the result of simulating Spec
	Model string        // the model selection that produced Set, as in models.Options
	Cache *models.Cache // the incidents that were sampled for Set

	lastLog *eventlog.Log
	study   *models.YearStudy // nil unless Set is from the yearly model
}

// SetYearStudy stores the incidents of the yearly model so that they can be replayed. Pass it as
// models.Options.OnYearStudy.
func (r *Replayer) SetYearStudy(study *models.YearStudy) { r.study = study }

// ErrFingerprintMismatch reports that the fingerprint of a replayed run differs from the one in the
// result.
var ErrFingerprintMismatch = errors.New("gave a different result when it was replayed")

// replayRun replays replication n, counted from 0, and returns its event log. It reuses the cached
// log if that is from the same replication.
func (r *Replayer) replayRun(ctx context.Context, n int) (*eventlog.Log, error) {
	if r.lastLog != nil && r.lastLog.Replication == n {
		return r.lastLog, nil
	}
	r.lastLog = nil
	log, replication, err := models.RecordEvents(ctx, r.Spec, models.Options{Plane: r.Model, Cache: r.Cache}, n)
	if err != nil {
		return nil, err
	}
	if n < len(r.Set.Fingerprints) && replication.Fingerprint != r.Set.Fingerprints[n] {
		return nil, errors.Join(ErrFingerprintMismatch, bug.Errorf("run %d of %s %v", n+1, r.Spec.Name, ErrFingerprintMismatch))
	}
	r.lastLog = log
	return log, nil
}

// EventLog returns the log of the run that a trace shows: the run that q selects, or else the first
// one that Explain describes. For the yearly model it is the log of one incident, or nil if no
// incident affects the requested metrics.
func (r *Replayer) EventLog(ctx context.Context, q Request) (*eventlog.Log, error) {
	if r.Set.Plane == "years" {
		return r.firstIncidentLog(ctx, q)
	}
	n := max(0, q.Run-1)
	if subjects, _ := q.findOccurrences(r.Set); len(subjects) > 0 {
		n = subjects[0].replication
	}
	return r.replayRun(ctx, n)
}
