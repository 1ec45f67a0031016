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

// A Model runs one scenario in the flow model, any number of times with different seeds. It is
// immutable, so several runners may share it.
type Model struct{ precomputed precomputedScenario }

// A precomputedScenario holds the data that all runs of a scenario share.
type precomputedScenario struct {
	spec                   *scenario.Spec
	streams                []recordStream
	streamIndexesByTopic   [][]int           // indexes of the record streams that write to each topic
	groupOrder             []int             // group indexes; each group comes after the groups that forward records to it
	groupQuotas            []*quotaAllowance // by group; nil if the group has no quota
	quotaWarnings          []string          // effects of quotas that the model ignores
	jointlySimulatedGroups [][]int           // sets of consumer groups that are simulated together, in simulation order
	producers              []producerState   // one per Spec.Producers entry, then one per extra cluster that a producer writes to
	partitionShareCache    *workload.PartitionFractionCache
	timeGrid               result.Grid
	seriesLayout           tally.SeriesLayout // index of each time series
	priorUptime            time.Duration      // how long the clusters ran before the start of the run
	clusterLifetime        time.Duration      // the run starts at a random cluster age up to this value; 0 for new clusters
	oneWayDelays           []time.Duration    // by cluster: client-to-broker latency, including request handling
	services               *timelapse.Model   // nil if the scenario has no services
}

// targetSeriesPointCount is the approximate number of time series points during the load.
const targetSeriesPointCount = 288

// New returns the flow model for a scenario.
func New(spec *scenario.Spec) *Model {
	return NewWithKeyShares(spec, new(workload.PartitionFractionCache))
}

// NewWithKeyShares is like New but reuses cached key distributions, which is faster for many
// scenarios with the same keys.
func NewWithKeyShares(spec *scenario.Spec, keyShares *workload.PartitionFractionCache) *Model {
	p := &Model{precomputedScenario{spec: spec, partitionShareCache: keyShares, seriesLayout: tally.NewSeriesLayout(spec)}}
	step := max((spec.Duration/targetSeriesPointCount + time.Second - 1).Truncate(time.Second), time.Second)
	p.precomputed.timeGrid = result.Grid{Step: step, Count: result.MaxSeriesLength(spec, step)}
	if len(spec.Services) > 0 {
		p.precomputed.services = timelapse.NewModel(spec)
	}
	for i := range spec.Producers {
		p.precomputed.producers = append(p.precomputed.producers, producerState{
			spec: &spec.Producers[i], producerIndex: i, clusterIndex: spec.Topics[spec.Producers[i].Topic].Cluster,
			rateCurve: p.precomputed.offeredRateOf(i),
		})
	}
	for i := range spec.Producers {
		topics := spec.Producers[i].TopicIndexes()
		for _, t := range topics {
			p.precomputed.addProducerStreams(i, t, 1/float64(len(topics)))
		}
	}
	p.precomputed.groupOrder = topologicalGroupOrder(spec)
	p.precomputed.jointlySimulatedGroups = groupsToSimulateTogether(spec, p.precomputed.groupOrder)
	p.precomputed.addForwardedStreams()
	p.precomputed.streamIndexesByTopic = make([][]int, len(spec.Topics))
	for i := range p.precomputed.streams {
		t := p.precomputed.streams[i].topicIndex
		p.precomputed.streamIndexesByTopic[t] = append(p.precomputed.streamIndexesByTopic[t], i)
	}
	p.precomputed.addQuotas()
	for i := range spec.Clusters {
		h := spec.Clusters[i].Brokers[0].Hardware
		p.precomputed.oneWayDelays = append(p.precomputed.oneWayDelays, h.RTTCrossRack.Median/2+h.CPUPerRequest+h.ClientDelay.Median+h.Wakeup.Median)
	}
	return p
}

// WithHistory returns a model whose clusters are not new. They have already carried their mean load
// for the duration past, so their logs hold data when the run starts. Losses of this data are
// counted although the run did not produce it. The run starts at a random cluster age between 0 and
// age.
func (m *Model) WithHistory(past, age time.Duration) *Model {
	later := *m
	later.precomputed.priorUptime, later.precomputed.clusterLifetime = past, age
	return &later
}

// Grid returns the time grid that all time series share.
func (m *Model) Grid() result.Grid { return m.precomputed.timeGrid }

// loadAndRunEnd returns the end of the load and the latest possible end of the run.
func (p *precomputedScenario) loadAndRunEnd() (load, last sim.Time) {
	load = sim.Time(p.spec.Duration)
	return load, load.Add(p.spec.Drain)
}
