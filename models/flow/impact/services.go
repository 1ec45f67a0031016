package impact

import (
	"context"
	"time"

	"github.com/kafkasim/kafkasim/models/services/timelapse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/progress"
	"github.com/kafkasim/kafkasim/sim/work"
)

// SteadyState returns how the scenario's services perform at the constant load described by state.
// The acks argument holds the latencies of Kafka's produce acknowledgements, as in
// timelapse.DayInput.
func (s *Sampler) SteadyState(
	ctx context.Context,
	plan *timelapse.Model,
	state *timelapse.LoadState,
	acks [][]time.Duration,
) (*timelapse.SteadyState, error) {
	return s.steadyStates.get(ctx, plan.CacheKey()+state.CacheKey(acks),
		func(ctx context.Context) (*timelapse.SteadyState, error) {
			defer s.pool.acquire("services at a constant load")()
			steady := plan.SimulateSteadyState(state, acks)
			work.Charge(ctx, steady.Work)
			progress.Finish(progress.NextPart(ctx))
			return steady, ctx.Err()
		})
}

// servicesCalledBy returns a copy of all the scenario's services, or nil if the consumer group g
// calls none. The copies publish no records, because the scaled-down scenario has only the topic
// that the group reads.
func (s *Sampler) servicesCalledBy(g *scenario.Group) (all []scenario.Service) {
	if len(g.Processing.Calls) == 0 {
		return nil
	}
	for _, service := range s.spec.Services {
		service.Publishes = nil
		all = append(all, service)
	}
	return all
}
