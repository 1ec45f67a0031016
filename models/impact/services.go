package impact

import (
	"context"
	"time"

	"github.com/kafkasim/kafkasim/models/services/timelapse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Steady is how the day's services fare in a state. Acks are those of timelapse.Day.
func (m *Market) Steady(ctx context.Context, plan *timelapse.Plan, state *timelapse.State, acks [][]time.Duration) (*timelapse.Steady, error) {
	return m.steady.get(ctx, m.spec.SHA256+state.Key(acks), func(ctx context.Context) (*timelapse.Steady, error) {
		defer m.bureau.enter("services at the load of an hour")()
		return plan.Steady(state, acks), ctx.Err()
	})
}

// servicesOf are the day's services for a slice in which a group calls them. None of those that it reaches publishes.
func (m *Market) servicesOf(g *scenario.Group) (all []scenario.Service) {
	if len(g.Processing.Calls) == 0 {
		return nil
	}
	for _, s := range m.spec.Services {
		s.Publishes = nil
		all = append(all, s)
	}
	return all
}
