package flow

import (
	"context"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A Summary holds the records that a run lost and the time that its partitions and groups were
// stalled.
type Summary struct {
	Counts    *tally.Counts // record counts and stall times of the run, without latencies and broker load
	Outages   []Outage      // broker outages of the run, sorted by time
	Overloads []result.Overload
	Decisions []result.Decision
	// LagSeriesByGroup has the lag that backlogs cause, at the points of TimeGrid.
	LagSeriesByGroup [][]consumers.LagPoint
	TimeGrid         result.Grid
	// RecordsPerAveragedLoss is the size of the occasional losses that Counts has as their mean, or 0 if there are none.
	RecordsPerAveragedLoss float64
	LossWays               [][]way.Writes // not rounded; indexed like Counts.Producers and their ByTopic
	// TransitTimes samples, by group, the lag that links and forwarding cause. Call it before the Runner runs again.
	TransitTimes func() ([]time.Duration, error)
}

// An Outage is a period in which brokers were out of sync: first down, then catching up.
type Outage struct {
	Brokers  []kafka.BrokerID
	From, To sim.Time // start and end of the outage; To is Never if the brokers did not return
}

// Summarize is a much faster form of Run that computes only losses and stall times. The batch model
// provides several sample runs of each incident. The first incident uses the given one, counting from 0.
func (r *Runner) Summarize(ctx context.Context, number, sample int) (Summary, error) {
	s, err := r.simulate(ctx, number, 1+sample)
	if err != nil {
		return Summary{}, err
	}
	s.latency.Collect()

	var lags [][]consumers.LagPoint
	for _, g := range s.consumers.Outcomes() {
		lags = append(lags, g.LagSeries())
	}
	return Summary{
		Counts: s.results.SummaryCounts(), Outages: s.outages(), Overloads: s.overload.Overloads(),
		RecordsPerAveragedLoss: s.incidents.RecordsPerAveragedLoss(),
		Decisions:              s.consumers.ScalingDecisions(),
		LagSeriesByGroup:       lags,
		TimeGrid:               s.TimeGrid,
		LossWays:               s.effects.LossWays(),
		TransitTimes:           s.regions.TransitTimes,
	}, nil
}

// SimulateRecordCounts runs one replication and returns only its record counts and stall times, as
// Summarize does. Unlike Summarize, it samples each incident exactly as Run does.
func (r *Runner) SimulateRecordCounts(ctx context.Context, number int) (*tally.Counts, error) {
	s, err := r.simulate(ctx, number, 0)
	if err != nil {
		return nil, err
	}
	s.latency.Collect()
	return s.results.RecordCounts(), nil
}

// Outages returns the broker outages of a run. It samples no incident and simulates no client, so
// it is much faster than Runner.Summarize.
func (m *Model) Outages(ctx context.Context, number int) []Outage {
	s := newSimulation(ctx, &m.precomputed, nil, number)
	s.resolveFaults()
	return s.outages()
}

// DiskUsage returns the peak used fraction of the fullest disk in a run without broker faults. If the
// fraction is 1, fullAt is when the first disk is full. Like Outages, it simulates no client.
func (m *Model) DiskUsage(ctx context.Context, number int) (used float64, fullAt time.Duration) {
	s := newSimulation(ctx, &m.precomputed, nil, number)
	s.uploads.Simulate(s.disks.LogSizes)
	s.disks.SimulateDiskUsage()
	return s.disks.PeakDiskUsage()
}

func (s *simulation) outages() (all []Outage) {
	for i := range s.faults.BrokerFaults() {
		b := &s.faults.BrokerFaults()[i]
		all = append(all, Outage{Brokers: b.Brokers, From: b.At, To: b.InSyncAt()})
	}
	return all
}

// ReplicaPlacement returns the replicas of every partition in a replication, topic by topic, with the
// preferred leader first. Brokers are numbered consecutively across all clusters.
func ReplicaPlacement(spec *scenario.Spec, number int) [][]kafka.BrokerID {
	initial := topology.New(spec, rng.DeriveSeed(spec.Seed, uint64(number)))
	return initial.Placement()
}
