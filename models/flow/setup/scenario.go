package setup

import (
	"iter"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/models/flow/quota"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/services/timelapse"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// ProducerIndexInTopic returns a producer's position among the producers that write to its topic.
func (run *Run) ProducerIndexInTopic(producer int) int {
	n := 0
	for i := range producer {
		if slices.Contains(run.Spec.Producers[i].TopicIndexes(), run.Spec.Producers[producer].Topic) {
			n++
		}
	}
	return n
}

// GroupCountsByTopic returns the number of groups that consume each topic.
func (run *Run) GroupCountsByTopic() []int {
	n := make([]int, len(run.Spec.Topics))
	for g := range run.Spec.Groups {
		if !run.Spec.Clusters[run.Spec.Groups[g].Cluster].CanCreateOffsetsTopic() {
			continue
		}
		for _, t := range run.Spec.Groups[g].Topics {
			n[t]++
		}
	}
	return n
}

// BusyConnections describes the busiest connections of a cluster without faults.
type BusyConnections struct {
	Produce, Replication, Fetch float64 // estimated utilizations
	FetcherLimit                float64 // bytes/s
	// AreSlow is set if the cluster is sampled with any placement and at any cost. The baseline's
	// few partitions do not reproduce the queues of a stretched cluster, whatever its buffers.
	AreSlow           bool
	HasQueuedRequests bool // see needsRequestSample
}

// Utilization adds up the two transfers of a write, because a connection's next request waits for both.
func (b BusyConnections) Utilization() float64 { return max(b.Produce+b.Replication, b.Fetch) }

// MeasuredPartOf returns the part of a period between the warm-up and the end of the load. It is
// empty or reversed if there is none.
func (run *Run) MeasuredPartOf(x timespan.Span) timespan.Span {
	loadEnd, _ := run.LoadAndRunEnd()
	return timespan.Span{From: max(x.From, sim.Time(run.Spec.Warmup)), To: min(x.To, loadEnd)}
}

// NoIndex is the value of a producer or group index that refers to nothing.
const NoIndex = recordstream.NoIndex

func (run *Run) GroupPartitionCount(group int) (n int) {
	for _, t := range run.Spec.Groups[group].Topics {
		n += run.Spec.Topics[t].Partitions
	}
	return n
}

// A Scenario holds the data that all runs of a scenario share.
type Scenario struct {
	Spec                   *scenario.Spec
	Streams                []recordstream.Stream
	StreamIndexesByTopic   [][]int            // indexes of the record streams that write to each topic
	groupSimulationOrder   []int              // group indexes; each group comes after the groups that forward records to it
	GroupQuotas            []*quota.Allowance // quota limits of each consumer group; nil if the group has no quota
	QuotaWarnings          []diag.Warning     // warnings about effects of quotas that the flow model ignores
	JointlySimulatedGroups [][]int            // sets of consumer groups that are simulated together, in simulation order
	Clients                []Client           // one per Spec.Producers entry, then one per extra cluster written to
	PartitionShareCache    *workload.PartitionFractionCache
	TimeGrid               result.Grid
	SeriesLayout           tally.TimeSeriesLayout // position of each time series in the results
	KeysByTopic            []*compaction.Keys     // nil for a topic that is not cleaned, and altogether if none is
	PriorUptime            time.Duration          // how long the clusters ran before the start of the run
	HasTieredStorage       bool
	UploadDiskReadShares   []float64        // by topic; nil without tiered storage
	ClusterLifetime        time.Duration    // upper bound on the random cluster age at the start of the run; 0 for new clusters
	NetworkDelayByCluster  []time.Duration  // one-way latency between a client and each cluster, including request handling
	ServiceModel           *timelapse.Model // model of the services around Kafka; nil if the scenario has none
	PublishingGroups       PublishingGroups
	ActivityByGroup        [][]timelapse.GroupActivity // how the groups called services in the previous pass; nil in the first
	Racks                  RackLayout
	ScenarioOmissions      []result.Omission // what no run computes

	BusyConnectionsByCluster   []BusyConnections
	ProducersLimitedByRequests []*scenario.Producer
}

// targetSeriesPointCount is the approximate number of time series points during the load.
const targetSeriesPointCount = 288

// New returns the clients and record streams of a scenario. offeredRate returns the rate of a producer's
// records, and may use the spec and the service model.
func New(
	spec *scenario.Spec, keyShares *workload.PartitionFractionCache, offeredRate func(p *Scenario, producer int) *workload.Curve,
) *Scenario {
	step := max((spec.Duration/targetSeriesPointCount + time.Second - 1).Truncate(time.Second), time.Second)
	p := &Scenario{
		Spec: spec, PartitionShareCache: keyShares, SeriesLayout: tally.NewTimeSeriesLayout(spec), Racks: newRackLayout(spec),
		TimeGrid: result.Grid{Step: step, Count: result.MaxSeriesLength(spec, step)},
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
	p.groupSimulationOrder = topologicalGroupOrder(spec)
	p.JointlySimulatedGroups = groupsToSimulateTogether(spec, p.groupSimulationOrder)
	p.addForwardedStreams()
	p.StreamIndexesByTopic = make([][]int, len(spec.Topics))
	for i := range p.Streams {
		t := p.Streams[i].TopicIndex
		p.StreamIndexesByTopic[t] = append(p.StreamIndexesByTopic[t], i)
	}
	p.KeysByTopic, p.HasTieredStorage = keysOfCleanedTopics(spec), spec.HasTieredStorage()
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

// GroupsConsuming yields each group that consumes a partition of a topic, and the index of the
// partition in that group's Group.partitions.
func (run *Run) GroupsConsuming(topic, partition int) iter.Seq2[int, int32] {
	return func(yield func(int, int32) bool) {
		for g := range run.Spec.Groups {
			topics, index := run.Spec.Groups[g].Topics, partition
			position := slices.Index(topics, topic)
			if position < 0 {
				continue
			}
			for _, t := range topics[:position] {
				index += run.Spec.Topics[t].Partitions
			}
			if !yield(g, int32(index)) {
				return
			}
		}
	}
}

// PublishingGroups describes the consumer groups whose calls make services publish records.
type PublishingGroups struct {
	ProcessedRateByGroup []*workload.Curve // records/s that each group processes; nil for other groups
	ChainLength          int               // most such groups that a record and its successors pass through
	HasLoop              bool              // some group reads records that its own calls cause
}

// ReadStallsForAllGroups returns one read stall with the given span for each group that consumes a
// topic.
func (run *Run) ReadStallsForAllGroups(topic int, span impact.TimeInterval) []impact.GroupOutcome {
	var reads []impact.GroupOutcome
	for g := range run.Spec.Groups {
		for _, t := range run.Spec.Groups[g].Topics {
			if t == topic {
				reads = append(reads, impact.GroupOutcome{DeliveryDelays: []impact.TimeInterval{span}})
			}
		}
	}
	return reads
}

// CallsPublishingService reports whether a service publishes records when a group processes one.
func CallsPublishingService(spec *scenario.Spec, g *scenario.Group) bool {
	return slices.ContainsFunc(g.Processing.Calls, func(to int) bool { return len(spec.ReachablePublishingServices(to)) > 0 })
}
