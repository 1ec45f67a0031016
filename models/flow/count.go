package flow

import (
	"context"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A Count is what a replication lost, and for how long partitions and groups stood still.
type Count struct {
	Sheet   *tally.Sheet // without latencies and the load of brokers
	Outages []Outage     // in order of time
}

// An Outage is a time in which brokers did not have what the others have: they were away, and then
// copied what they had missed.
type Outage struct {
	Brokers  []kafka.BrokerID
	From, To sim.Time // Never: they did not come back
}

// Count is Run for who wants to know only that. It takes a fraction of its time. The first incidents of
// as many runs as a price has simulated ones each cost what another one of these did.
func (r *Runner) Count(ctx context.Context, number int) (Count, error) {
	d, err := r.live(ctx, number, 1+number)
	if err != nil {
		return Count{}, err
	}
	return Count{Sheet: d.sheet(), Outages: d.outages()}, nil
}

// Tally is like Count, but draws exactly the incidents that Run draws.
func (r *Runner) Tally(ctx context.Context, number int) (*tally.Sheet, error) {
	d, err := r.live(ctx, number, 0)
	if err != nil {
		return nil, err
	}
	return d.sheet(), nil
}

// Outages returns the outages of a replication. It samples no incident and simulates no client, so it
// is much faster than Count.
func (p *Plane) Outages(ctx context.Context, number int) []Outage {
	d := p.plan.newDay(ctx, nil, rng.Derive(p.plan.spec.Seed, uint64(number)))
	d.findTargets()
	return d.outages()
}

func (d *day) outages() (all []Outage) {
	for i := range d.broken {
		b := &d.broken[i]
		all = append(all, Outage{Brokers: b.brokers, From: b.at, To: b.inSync()})
	}
	return all
}

// Placement is where the partitions of a replication stand, those of one topic after those of the
// one before, preferred leader first. Brokers are numbered through all clusters.
func (p *Plane) Placement(number int) [][]kafka.BrokerID {
	return place(p.plan.spec, rng.Derive(p.plan.spec.Seed, uint64(number))).placed
}
