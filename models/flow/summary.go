package flow

import (
	"context"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A Summary holds the records that a replication lost and the time that its partitions and groups
// were stalled.
type Summary struct {
	Sheet   *tally.Counts // omits latencies and broker load
	Outages []Outage      // sorted by time
}

// An Outage is a period in which brokers were out of sync: first down, then catching up.
type Outage struct {
	Brokers  []kafka.BrokerID
	From, To sim.Time // To is Never if the brokers did not return
}

// Summarize is a much faster form of Run that computes only losses and stall times. The first
// incident of each replication uses the sampled incidents in rotation, so consecutive replications
// cover every sample once.
func (r *Runner) Summarize(ctx context.Context, number int) (Summary, error) {
	d, err := r.simulate(ctx, number, 1+number)
	if err != nil {
		return Summary{}, err
	}
	return Summary{Sheet: d.buildSheet(), Outages: d.outages()}, nil
}

// Tally is like Summarize, but uses exactly the sampled incidents that Run uses.
func (r *Runner) Tally(ctx context.Context, number int) (*tally.Counts, error) {
	d, err := r.simulate(ctx, number, 0)
	if err != nil {
		return nil, err
	}
	return d.buildSheet(), nil
}

// Outages returns the broker outages of a replication. It samples no incident and simulates no
// client, so it is much faster than Runner.Summarize.
func (p *Model) Outages(ctx context.Context, number int) []Outage {
	d := p.plan.newSimulation(ctx, nil, rng.DeriveSeed(p.plan.spec.Seed, uint64(number)))
	d.resolveFaults()
	return d.outages()
}

func (d *simulation) outages() (all []Outage) {
	for i := range d.brokerFaults {
		b := &d.brokerFaults[i]
		all = append(all, Outage{Brokers: b.brokers, From: b.at, To: b.inSyncAt()})
	}
	return all
}

// Placement returns the replicas of every partition in a replication, topic by topic, with the
// preferred leader first. Brokers are numbered consecutively across all clusters.
func (p *Model) Placement(number int) [][]kafka.BrokerID {
	return placeReplicas(p.plan.spec, rng.DeriveSeed(p.plan.spec.Seed, uint64(number))).replicas
}
