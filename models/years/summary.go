package years

import (
	"context"

	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/cache"
)

// A cachedSummary is a flow.Summary without its references to the scenario and the simulation.
type cachedSummary struct {
	summary      flow.Summary
	observations []result.Observation // of its Counts
}

// summarize runs a flow model once, and returns the run's metric values, and its summary without Counts,
// TransitTimes and LagSeriesByGroup.
func (s *Study) summarize(
	ctx context.Context,
	model *flow.Model,
	number, sample int,
) (flow.Summary, metricValues, error) {
	runner := model.NewRunner(s.Sampler)
	c, err := cache.Get(ctx, []any{runner.Inputs(), number, sample}, func(ctx context.Context) (cachedSummary, error) {
		summary, err := runner.Summarize(ctx, number, sample)
		if err != nil {
			return cachedSummary{}, err
		}
		observations := summary.Counts.MetricObservations()
		summary.Counts = nil
		summary.TransitTimes = nil
		summary.LagSeriesByGroup = nil
		return cachedSummary{summary, observations}, nil
	})
	if err != nil {
		return flow.Summary{}, nil, err
	}
	return c.summary, s.metrics.valuesOf(c.observations), nil
}
