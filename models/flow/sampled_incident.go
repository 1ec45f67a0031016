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
func (r *Runner) FirstIncidentOfSummarizedRun(ctx context.Context, number int) (*SampledIncident, error) {
	return r.firstIncident(ctx, number, 1+number)
}

func (r *Runner) firstIncident(ctx context.Context, number, forcedSample int) (*SampledIncident, error) {
	d := newSimulation(ctx, &r.model.precomputed, r.sampler, number)
	d.incidents.ForceFirstSample(forcedSample)
	err := d.simulateBrokerFaults()
	if d.incidents.FirstIncident() != nil {
		x := &d.incidents.FirstIncident().Incident
		x.FullDiskBrokers = d.incidents.FullDiskBrokers(x)
		x.IsObjectStoreDown = d.ClusterLifetime > 0 && len(x.FullDiskBrokers) > 0 // Nothing else fills a disk in the yearly model.
	}
	return d.incidents.FirstIncident(), err
}
