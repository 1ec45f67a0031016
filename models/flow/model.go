package flow

import (
	"sync"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/calls"
	"github.com/kafkasim/kafkasim/models/flow/degradation"
	"github.com/kafkasim/kafkasim/models/flow/forwarding"
	"github.com/kafkasim/kafkasim/models/flow/limitations"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Model runs one scenario in the flow model, any number of times with different seeds. It is
// immutable, so several runners may share it.
type Model struct {
	precomputed setup.Scenario
	spec        *scenario.Spec
}

// New returns the flow model for a scenario.
func New(spec *scenario.Spec) *Model {
	return NewWithKeyDistributionCache(spec, new(workload.PartitionFractionCache))
}

// NewWithKeyDistributionCache is like New but reuses cached key distributions, which is faster for many
// scenarios with the same keys.
func NewWithKeyDistributionCache(spec *scenario.Spec, keyShares *workload.PartitionFractionCache) *Model {
	p := setup.New(spec, keyShares, calls.OfferedRateCurveOf)
	forwarding.AddPublishedRecords(p)
	producers.AddQuotas(p)
	p.BusyConnectionsByCluster = degradation.EstimateBusyConnections(p)
	producers.FindProducersLimitedByRequests(p)
	calls.ConfigureServiceModel(p)
	p.ScenarioOmissions = sync.OnceValue(func() []result.Omission { return limitations.Omissions(spec, false) })
	return &Model{*p, spec}
}

// WithHistory returns a model whose clusters are not new. They have already carried their mean load
// for the duration past, so their logs hold data when the run starts. Losses of this data are
// counted although the run did not produce it. The run starts at a random cluster age between 0 and
// age.
func (m *Model) WithHistory(past, age time.Duration) *Model {
	later := *m
	later.precomputed.PriorUptime = past
	later.precomputed.ClusterLifetime = age
	return &later
}

// WithScaledPeriods returns a model in which some autoscaled groups, by index, keep their size and have no lag outside
// a period. A backlog that remains at its end is still simulated.
func (m *Model) WithScaledPeriods(periods map[int]timespan.Span) *Model {
	limited := *m
	limited.precomputed.ScaledPeriodByGroup = periods
	return &limited
}

// WithoutDistributions returns a model whose groups record only the peak of their lag, and no delivery latency. It
// is for Runner.Summarize, whose counts and times remain the same.
func (m *Model) WithoutDistributions() *Model {
	faster := *m
	faster.precomputed.OmitsDistributions = true
	return &faster
}

// TimeGrid returns the time grid that all time series share.
func (m *Model) TimeGrid() result.Grid { return m.precomputed.TimeGrid }
