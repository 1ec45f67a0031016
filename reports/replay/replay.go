// Package replay simulates single runs of a result again, this time with an event log. It uses the
// log to find the root cause, to explain a run step by step, and for traces.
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
	Set   *result.Set   // the result of Spec
	Plane string        // as in the models.Options that produced Set
	Cache *models.Stock // the incidents that were sampled for Set

	last  *eventlog.Story
	study *models.YearStudy // nil unless Set is from the yearly model
}

// KeepStudy keeps the incidents of the yearly model for replays. Pass it as models.Options.Studied.
func (r *Replayer) KeepStudy(study *models.YearStudy) { r.study = study }

// ErrMismatch reports that the fingerprint of a replayed run differs from the one in the result.
var ErrMismatch = errors.New("gave a different result when it was replayed")

// look is the story of a replication, from 0.
func (r *Replayer) look(ctx context.Context, n int) (*eventlog.Story, error) {
	if r.last != nil && r.last.Replication == n {
		return r.last, nil
	}
	r.last = nil
	followed, replication, err := models.Follow(ctx, r.Spec, models.Options{Plane: r.Plane, Stock: r.Cache}, n)
	if err != nil {
		return nil, err
	}
	if n < len(r.Set.Fingerprints) && replication.Fingerprint != r.Set.Fingerprints[n] {
		return nil, errors.Join(ErrMismatch, bug.Errorf("run %d of %s %v", n+1, r.Spec.Name, ErrMismatch))
	}
	r.last = followed
	return followed, nil
}

// EventLog returns the log of the run that a trace shows: the run that q selects, or else the first
// one that Explain describes. For the yearly model it is the log of one incident, or nil if no
// incident affects the requested metrics.
func (r *Replayer) EventLog(ctx context.Context, q Request) (*eventlog.Story, error) {
	if r.Set.Plane == "years" {
		return r.firstIncident(ctx, q)
	}
	n := max(0, q.Run-1)
	if subjects, _ := q.happened(r.Set); len(subjects) > 0 {
		n = subjects[0].replication
	}
	return r.look(ctx, n)
}
