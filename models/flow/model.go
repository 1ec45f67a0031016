package flow

import (
	"time"

	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/models/flow/limitations"
	"github.com/kafkasim/kafkasim/models/flow/quota"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/services/timelapse"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A Model runs one scenario in the flow model, any number of times with different seeds. It is
// immutable, so several runners may share it.
type Model struct{ precomputed precomputedScenario }

// A precomputedScenario holds the data that all runs of a scenario share.
type precomputedScenario struct {
	spec                   *scenario.Spec
	streams                []recordstream.Stream
	streamIndexesByTopic   [][]int            // indexes of the record streams that write to each topic
	groupSimulationOrder   []int              // group indexes; each group comes after the groups that forward records to it
	groupQuotas            []*quota.Allowance // quota limits of each consumer group; nil if the group has no quota
	quotaWarnings          []diag.Warning     // warnings about effects of quotas that the flow model ignores
	jointlySimulatedGroups [][]int            // sets of consumer groups that are simulated together, in simulation order
	producers              []producerState    // producer clients: one per Spec.Producers entry, then one per extra cluster written to
	partitionShareCache    *workload.PartitionFractionCache
	timeGrid               result.Grid
	seriesLayout           tally.TimeSeriesLayout // position of each time series in the results
	keysByTopic            []*compaction.Keys     // nil for a topic that is not cleaned, and altogether if none is
	priorUptime            time.Duration          // how long the clusters ran before the start of the run
	hasTieredStorage       bool
	uploadDiskReadShares   []float64        // by topic; nil without tiered storage
	clusterLifetime        time.Duration    // upper bound on the random cluster age at the start of the run; 0 for new clusters
	networkDelayByCluster  []time.Duration  // one-way latency between a client and each cluster, including request handling
	serviceModel           *timelapse.Model // model of the services around Kafka; nil if the scenario has none
	publishingGroups       publishingGroups
	activityByGroup        [][]timelapse.GroupActivity // how the groups called services in the previous pass; nil in the first
	racks                  rackLayout
	scenarioOmissions      []result.Omission // what no run computes

	busyConnectionsByCluster   []busyConnections
	producersLimitedByRequests []*scenario.Producer
}

// targetSeriesPointCount is the approximate number of time series points during the load.
const targetSeriesPointCount = 288

// New returns the flow model for a scenario.
func New(spec *scenario.Spec) *Model {
	return NewWithKeyDistributionCache(spec, new(workload.PartitionFractionCache))
}

// NewWithKeyDistributionCache is like New but reuses cached key distributions, which is faster for many
// scenarios with the same keys.
func NewWithKeyDistributionCache(spec *scenario.Spec, keyShares *workload.PartitionFractionCache) *Model {
	p := &Model{precomputedScenario{spec: spec, partitionShareCache: keyShares, seriesLayout: tally.NewTimeSeriesLayout(spec), racks: newRackLayout(spec)}}
	step := max((spec.Duration/targetSeriesPointCount + time.Second - 1).Truncate(time.Second), time.Second)
	p.precomputed.timeGrid = result.Grid{Step: step, Count: result.MaxSeriesLength(spec, step)}
	if len(spec.Services) > 0 {
		p.precomputed.serviceModel = timelapse.NewModel(spec)
	}
	for i := range spec.Producers {
		p.precomputed.producers = append(p.precomputed.producers, producerState{
			spec: &spec.Producers[i], producerIndex: i, clusterIndex: spec.Topics[spec.Producers[i].Topic].Cluster,
			rateCurve: p.precomputed.offeredRateCurveOf(i),
		})
	}
	for i := range spec.Producers {
		topics := spec.Producers[i].TopicIndexes()
		for _, t := range topics {
			p.precomputed.addProducerStreams(i, t, 1/float64(len(topics)))
		}
	}
	p.precomputed.groupSimulationOrder = topologicalGroupOrder(spec)
	p.precomputed.jointlySimulatedGroups = groupsToSimulateTogether(spec, p.precomputed.groupSimulationOrder)
	p.precomputed.addForwardedStreams()
	p.precomputed.streamIndexesByTopic = make([][]int, len(spec.Topics))
	for i := range p.precomputed.streams {
		t := p.precomputed.streams[i].TopicIndex
		p.precomputed.streamIndexesByTopic[t] = append(p.precomputed.streamIndexesByTopic[t], i)
	}
	p.precomputed.addRecordsPublishedForGroups()
	p.precomputed.keysByTopic = keysOfCleanedTopics(spec)
	p.precomputed.addQuotas()
	p.precomputed.hasTieredStorage = spec.HasTieredStorage()
	p.precomputed.busyConnectionsByCluster = p.precomputed.estimateBusyConnections()
	p.precomputed.findProducersLimitedByRequests()
	p.precomputed.estimateUploadDiskReads()
	p.precomputed.configureServiceModel()
	p.precomputed.scenarioOmissions = limitations.Omissions(spec, false)
	for i := range spec.Clusters {
		h := spec.Clusters[i].Brokers[0].Hardware
		p.precomputed.networkDelayByCluster = append(p.precomputed.networkDelayByCluster, h.RTTCrossRack.Median/2+h.CPUPerRequest+h.ClientDelay.Median+h.Wakeup.Median)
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

// TimeGrid returns the time grid that all time series share.
func (m *Model) TimeGrid() result.Grid { return m.precomputed.timeGrid }

// loadAndRunEnd returns the end of the load and the latest possible end of the run.
func (p *precomputedScenario) loadAndRunEnd() (load, last sim.Time) {
	load = sim.Time(p.spec.Duration)
	return load, load.Add(p.spec.Drain)
}

// newStream returns the record stream of a fraction of a producer's records, whose total rate is curve.
func (p *precomputedScenario) newStream(producer, topic int, fraction float64, curve *workload.Curve) recordstream.Stream {
	return recordstream.New(p.spec, producer, topic, fraction, curve, p.partitionShareCache)
}
