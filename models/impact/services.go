package impact

import (
	"context"
	"time"

	"github.com/kafkasim/kafkasim/models/services/timelapse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// SteadyState returns how the scenario's services perform in the given state. The acks argument has
// the same meaning as in timelapse.Day.
func (s *Sampler) SteadyState(ctx context.Context, plan *timelapse.Plan, state *timelapse.State, acks [][]time.Duration) (*timelapse.SteadyState, error) {
	return s.steadyStates.get(ctx, s.spec.SHA256+state.CacheKey(acks), func(ctx context.Context) (*timelapse.SteadyState, error) {
		defer s.pool.acquire("services at the load of an hour")()
		return plan.SimulateSteadyState(state, acks), ctx.Err()
	})
}

// servicesCalledBy returns the scenario's services for a reduced scenario, or nil if g calls none.
// Publishing is removed, since no service that a group reaches publishes records.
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
