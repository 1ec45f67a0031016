package flow

import (
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/services/timelapse"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A Model runs replications of one scenario in the flow model. It is immutable, so several runners
// may share it.
type Model struct{ plan plan }

// A plan holds the precomputed data that all replications of a scenario share.
type plan struct {
	spec            *scenario.Spec
	streams         []stream
	byTopic         [][]int           // indexes of the streams that write to each topic
	groupOrder      []int             // each group comes after the groups that forward to it
	groupQuotas     []*quotaAllowance // by group; nil if the group has no quota
	quotaWarnings   []string          // effects of quotas that the model ignores
	groupBatches    [][]int           // groups that are simulated together, in order
	producers       []producerState   // one per Spec.Producers entry, then extra clients for other clusters
	keyShares       *workload.PartitionShareCache
	grid            result.Grid
	seriesLayout    tally.SeriesLayout // index of each time series
	priorUptime     time.Duration      // how long the clusters ran before the start of the run
	clusterLifetime time.Duration      // the run starts at a random point of this lifetime; 0 for new clusters
	oneWayDelays    []time.Duration    // by cluster: client-to-broker latency, including request handling
	services        *timelapse.Plan    // nil if the scenario has no services
}

// gridPoints is the approximate number of time series points during the load.
const gridPoints = 288

// New returns the flow model for a scenario.
func New(spec *scenario.Spec) *Model {
	return NewWithKeyShares(spec, new(workload.PartitionShareCache))
}

// NewWithKeyShares is like New but reuses cached key distributions, which is faster for many
// scenarios with the same keys.
func NewWithKeyShares(spec *scenario.Spec, keyShares *workload.PartitionShareCache) *Model {
	p := &Model{plan{spec: spec, keyShares: keyShares, seriesLayout: tally.NewSeriesLayout(spec)}}
	step := max((spec.Duration/gridPoints + time.Second - 1).Truncate(time.Second), time.Second)
	p.plan.grid = result.Grid{Step: step, Count: result.MaxGridCount(spec, step)}
	if len(spec.Services) > 0 {
		p.plan.services = timelapse.NewPlan(spec)
	}
	for i := range spec.Producers {
		p.plan.producers = append(p.plan.producers, producerState{
			spec: &spec.Producers[i], producer: i, cluster: spec.Topics[spec.Producers[i].Topic].Cluster,
			curve: p.plan.offeredRateOf(i),
		})
	}
	for i := range spec.Producers {
		topics := spec.Producers[i].TopicIndexes()
		for _, t := range topics {
			p.plan.addStreams(i, t, 1/float64(len(topics)))
		}
	}
	p.plan.groupOrder = topologicalGroupOrder(spec)
	p.plan.groupBatches = groupBatches(spec, p.plan.groupOrder)
	p.plan.addForwardedStreams()
	p.plan.byTopic = make([][]int, len(spec.Topics))
	for i := range p.plan.streams {
		t := p.plan.streams[i].topic
		p.plan.byTopic[t] = append(p.plan.byTopic[t], i)
	}
	p.plan.addQuotas()
	for i := range spec.Clusters {
		h := spec.Clusters[i].Brokers[0].Hardware
		p.plan.oneWayDelays = append(p.plan.oneWayDelays, h.RTTCrossRack.Median/2+h.CPUPerRequest+h.ClientDelay.Median+h.Wakeup.Median)
	}
	return p
}

// WithHistory returns a model whose clusters have carried their mean load for the duration past
// before the run starts, so their logs already hold data. Losses of that data are counted although
// the run did not produce it. The run starts at a random point of a cluster lifetime of length age.
func (p *Model) WithHistory(past, age time.Duration) *Model {
	later := *p
	later.plan.priorUptime, later.plan.clusterLifetime = past, age
	return &later
}

// Grid returns the time grid that all time series share.
func (p *Model) Grid() result.Grid { return p.plan.grid }

// endTimes returns the end of the load and the latest possible end of the run.
func (p *plan) endTimes() (load, last sim.Time) {
	load = sim.Time(p.spec.Duration)
	return load, load.Add(p.spec.Drain)
}
