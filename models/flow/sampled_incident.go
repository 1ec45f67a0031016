package flow

import (
	"context"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// SampledIncident identifies the batch model run from which the flow model took the impact of an
// incident. impact.Sampler.Replay can repeat that run.
type SampledIncident struct {
	Incident impact.Incident
	Draw     int
}

// FirstIncident returns the first incident that Run samples for replication number (from 0), or nil
// if no broker fails.
func (r *Runner) FirstIncident(ctx context.Context, number int) (*SampledIncident, error) {
	return r.firstIncident(ctx, number, 0)
}

// FirstSummaryIncident returns the first incident that Summarize samples for replication number, or
// nil if no broker fails.
func (r *Runner) FirstSummaryIncident(ctx context.Context, number int) (*SampledIncident, error) {
	return r.firstIncident(ctx, number, 1+number)
}

func (r *Runner) firstIncident(ctx context.Context, number, forcedSample int) (*SampledIncident, error) {
	d := r.model.precomputed.newSimulation(ctx, r.sampler, rng.DeriveSeed(r.model.precomputed.spec.Seed, uint64(number)))
	d.forcedFirstSampleNumber = forcedSample
	err := d.simulateBrokerFaults()
	return d.firstIncident, err
}
