package flow

import (
	"context"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// Drawn is an incident that a day took its times from: the truth model can be asked to
// simulate it again (impact.Market.Replay).
type Drawn struct {
	Incident impact.Incident
	Draw     int
}

// Drawn is the first incident of replication number (from 0); nil where no broker breaks.
func (r *Runner) Drawn(ctx context.Context, number int) (*Drawn, error) {
	return r.drawn(ctx, number, 0)
}

// Counted is the first incident that Count takes its times from.
func (r *Runner) Counted(ctx context.Context, number int) (*Drawn, error) {
	return r.drawn(ctx, number, 1+number)
}

func (r *Runner) drawn(ctx context.Context, number, turn int) (*Drawn, error) {
	d := r.plane.plan.newDay(ctx, r.market, rng.Derive(r.plane.plan.spec.Seed, uint64(number)))
	d.price = turn
	err := d.breakBrokers()
	return d.first, err
}
