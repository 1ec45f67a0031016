package setup

import (
	"time"

	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/models/flow/quota"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/services/timelapse"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A Scenario holds the data that all runs of a scenario share. It is read-only once flow.New has returned.
type Scenario struct {
	// New fills these fields.

	Spec                   *scenario.Spec // includes the StandbyGroups; results use DeclaredSpec
	StandbyGroups          scenario.StandbyGroups
	Clients                []Client // one per Spec.Producers entry, then one per extra cluster written to
	Streams                []recordstream.Stream
	StreamIndexesByTopic   [][]int // indexes of the record streams that write to each topic
	groupSimulationOrder   []int   // group indexes; each group comes after the groups that forward records to it
	JointlySimulatedGroups [][]int // sets of consumer groups that are simulated together, in simulation order
	Paths                  []scenario.Path
	PipelineEnds           []scenario.PipelineEnd
	PartitionShareCache    *workload.PartitionFractionCache
	TimeGrid               result.Grid
	SeriesLayout           tally.TimeSeriesLayout // position of each time series in the results
	KeysByTopic            []*compaction.Keys     // nil for a topic that is not cleaned, and altogether if none is
	HasTieredStorage       bool
	UploadDiskReadShares   []float64 // by topic; nil without tiered storage
	// one-way latency between a client and each cluster, including request handling
	NetworkDelayByCluster []time.Duration
	ServiceModel          *timelapse.Model // model of the services around Kafka; nil if the scenario has none
	Racks                 RackLayout

	groupIndexesByTopic     [][]int // indexes of the groups that consume each topic
	producerIndexesInTopics []int   // by producer; see Run.ProducerIndexInTopic

	configuredProducers []scenario.Producer // unlike those of Spec, its relays have their timeouts

	// flow.New fills these fields after New, with the help of later stages.

	PublishingGroups           PublishingGroups
	GroupQuotas                []*quota.Allowance // quota limits of each consumer group; nil if the group has no quota
	QuotaWarnings              []diag.Warning     // warnings about effects of quotas that the flow model ignores
	BusyConnectionsByCluster   []BusyConnections
	ProducersLimitedByRequests []*scenario.Producer
	ScenarioOmissions          func() []result.Omission // what no run computes; summaries do not need it

	// These fields are set only in copies: by Model.WithHistory, and for the second pass of a run.

	PriorUptime time.Duration // how long the clusters ran before the start of the run
	// upper bound on the random cluster age at the start of the run; 0 for new clusters
	ClusterLifetime time.Duration
	// ScaledPeriodByGroup, if not nil, has the only period in which each autoscaled group is simulated.
	ScaledPeriodByGroup map[int]timespan.Span
	OmitsDistributions  bool                        // of the groups' lag and delivery latency
	ActivityByGroup     [][]timelapse.GroupActivity // how the groups called services in the previous pass; nil in the first
}

// targetSeriesPointCount is the approximate number of time series points during the load.
const targetSeriesPointCount = 288

// New returns the clients and record streams of a scenario. offeredRate returns the rate of a producer's
// records, and may use the spec and the service model.
func New(
	spec *scenario.Spec,
	keyShares *workload.PartitionFractionCache,
	offeredRate func(p *Scenario, producer int) *workload.Curve,
) *Scenario {
	configured := spec.Producers
	spec = withoutRelayTimeouts(spec)
	step := max((spec.Duration/targetSeriesPointCount + time.Second - 1).Truncate(time.Second), time.Second)
	layout := tally.NewTimeSeriesLayout(spec)
	layout.AddGroupSizes(spec)
	paths := spec.Paths()
	ends := spec.PipelineEnds()
	spec, standbyGroups := spec.WithStandbyGroups()
	p := &Scenario{
		Spec:                spec,
		StandbyGroups:       standbyGroups,
		PartitionShareCache: keyShares,
		SeriesLayout:        layout,
		Racks:               newRackLayout(spec),
		TimeGrid:            result.Grid{Step: step, Count: result.MaxSeriesLength(spec, step)},
		Paths:               paths,
		PipelineEnds:        ends,
		configuredProducers: configured,
	}
	if len(spec.Services) > 0 {
		p.ServiceModel = timelapse.NewModel(spec)
	}
	for i := range spec.Producers {
		p.Clients = append(p.Clients, Client{
			Spec: &spec.Producers[i], ProducerIndex: i, ClusterIndex: spec.Topics[spec.Producers[i].Topic].Cluster,
			RateCurve: offeredRate(p, i),
		})
	}
	for i := range spec.Producers {
		topics := spec.Producers[i].TopicIndexes()
		for _, t := range topics {
			p.addProducerStreams(i, t, 1/float64(len(topics)))
		}
	}
	p.groupSimulationOrder = topologicalGroupOrder(spec, standbyGroups)
	p.JointlySimulatedGroups = p.groupsToSimulateTogether()
	p.addForwardedStreams()
	p.StreamIndexesByTopic = make([][]int, len(spec.Topics))
	for i := range p.Streams {
		t := p.Streams[i].TopicIndex
		p.StreamIndexesByTopic[t] = append(p.StreamIndexesByTopic[t], i)
	}
	p.indexClientsByTopic()
	p.KeysByTopic = keysOfCleanedTopics(spec)
	p.HasTieredStorage = spec.HasTieredStorage()
	p.UploadDiskReadShares = uploadDiskReadShares(spec)
	for i := range spec.Clusters {
		h := spec.Clusters[i].Brokers[0].Hardware
		p.NetworkDelayByCluster = append(p.NetworkDelayByCluster,
			h.RTTCrossRack.Median/2+h.CPUPerRequest+h.ClientDelay.Median+h.Wakeup.Median)
	}
	return p
}

// LoadAndRunEnd returns the end of the load and the latest possible end of the run.
func (p *Scenario) LoadAndRunEnd() (load, last sim.Time) {
	load = sim.Time(p.Spec.Duration)
	return load, load.Add(p.Spec.Drain)
}

// NewStream returns the record stream of a fraction of a producer's records, whose total rate is curve.
func (p *Scenario) NewStream(producer, topic int, fraction float64, curve *workload.Curve) recordstream.Stream {
	return recordstream.New(p.Spec, producer, topic, fraction, curve, p.PartitionShareCache)
}

// NoIndex is the value of a producer or group index that refers to nothing.
const NoIndex = recordstream.NoIndex

// BusyConnections describes the busiest connections of a cluster without faults.
type BusyConnections struct {
	Produce, Replication, Fetch float64 // estimated utilizations
	FetcherLimit                float64 // bytes/s, by its window or by the spare capacity of the network
	// AreSlow is set if the cluster is sampled with any placement and at any cost. The baseline's
	// few partitions do not reproduce the queues of a stretched cluster, whatever its buffers.
	AreSlow           bool
	HasQueuedRequests bool // some producer's requests queue up enough to sample the cluster
}

// Utilization adds up the two transfers of a write, because a connection's next request waits for both.
func (b BusyConnections) Utilization() float64 { return max(b.Produce+b.Replication, b.Fetch) }
