package flow

import (
	"context"

	"github.com/kafkasim/kafkasim/models/flow/incidents"
)

// SampledIncident identifies the batch model run from which the flow model took the impact of an incident.
type SampledIncident = incidents.SampledIncident

// FirstIncident returns the first broker incident of a run, together with the batch model run that
// provides its impact in Run. number selects the run, counting from 0. The result is nil if no
// broker fails.
func (r *Runner) FirstIncident(ctx context.Context, number int) (*SampledIncident, error) {
	return r.firstIncident(ctx, number, 0)
}

// FirstIncidentOfSummarizedRun returns the first incident that Summarize samples for replication number, or
// nil if no broker fails.
func (r *Runner) FirstIncidentOfSummarizedRun(ctx context.Context, number, sample int) (*SampledIncident, error) {
	return r.firstIncident(ctx, number, 1+sample)
}

func (r *Runner) firstIncident(ctx context.Context, number, forcedSample int) (*SampledIncident, error) {
	s := r.startPass(ctx, &r.model.precomputed, number, forcedSample)
	s.incidents.StopsAfterFirstIncident = true
	err := s.simulateIncidents()
	return s.incidents.FirstIncident(), err
}
