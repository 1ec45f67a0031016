package impact

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Parameters of the filler topic, which exists only to create reassignment traffic while the
// produce latency of another topic is measured.
const (
	fillerRecordSize = 500 * unit.KiB
	// fillerPartitionsPerFetcher is enough partitions to fill a fetch response of the default
	// replica.fetch.response.max.bytes.
	fillerPartitionsPerFetcher = 10
	// reassignmentMeasurementTime is long enough to cover one 11 s cycle of a replication throttle's bursts.
	reassignmentMeasurementTime = 12 * time.Second
)

// BriefCopyTime replaces reassignmentMeasurementTime for a brief copy.
const BriefCopyTime = reassignmentMeasurementTime / 3

// MaxMeasurableProduceLatency is the highest produce latency that LatencyDuringReassignment can
// measure. At higher latencies, its simulation ends before the request queue stops growing.
const MaxMeasurableProduceLatency = reassignmentMeasurementTime * 2 / 3

// ReassignmentTraffic describes how fast a broker copies reassigned replicas, and with how many
// peers.
type ReassignmentTraffic struct {
	Rate                 unit.ByteRate
	PeerBrokerCount      int
	FetchersPerPeer      int  // number of replica fetchers that copy data from each peer broker
	PartitionCount       int  // total number of partitions being copied
	SharesReplicaFetcher bool // whether the reassignment uses the same fetcher as newly produced records
	Throttled            bool // whether the replication throttle limits the rate, which makes the traffic bursty
	// IsBrief is true if the copy ends within BriefCopyTime, so that queues have less time to grow.
	IsBrief bool
}

// rounded returns t with rounded values, so that similar traffic shares one cached simulation.
func (t ReassignmentTraffic) rounded() ReassignmentTraffic {
	roundLog := func(v, perDoubling float64) float64 {
		return math.Exp2(math.Round(perDoubling*math.Log2(max(v, 1))) / perDoubling)
	}
	t.Rate = unit.ByteRate(roundLog(float64(t.Rate), 4)) // Round the rate to four steps per doubling, about 19 % apart.
	t.PeerBrokerCount = min(int(math.Round(roundLog(float64(t.PeerBrokerCount), 2))), minReducedBrokers-1)
	t.FetchersPerPeer = max(1, t.FetchersPerPeer)
	perFetcher := math.Round(roundLog(float64(t.PartitionCount)/float64(t.PeerBrokerCount*t.FetchersPerPeer), 2))
	t.PartitionCount = min(int(perFetcher), fillerPartitionsPerFetcher) * t.PeerBrokerCount * t.FetchersPerPeer
	return t
}

// addFillerTopicReassignment adds a filler topic and its throttled reassignment to a scenario
// without faults. Broker 1 leads and broker 2 follows all partitions of the measured topic. Broker
// 2 copies the filler topic from broker 1 and from further peers. If the measured topic has its own
// replica fetcher, the two brokers swap roles in the reassignment.
func addFillerTopicReassignment(spec *scenario.Spec, traffic ReassignmentTraffic) {
	c := &spec.Clusters[0]
	live := &spec.Topics[0]
	if len(c.Brokers) == 1 {
		c.Brokers = append(c.Brokers, scenario.Broker{ID: 2, Rack: c.Brokers[0].Rack, Hardware: c.Brokers[0].Hardware})
	}
	replicas := make([]int, live.ReplicationFactor)
	for i := range replicas {
		replicas[i] = i + 1
	}
	live.Assignment = slices.Repeat([][]int{replicas}, live.Partitions)
	topic := *live
	sources := [][]int{{2}}
	destination := 1
	if traffic.SharesReplicaFetcher {
		sources = [][]int{{1}}
		destination = 2
	}
	for b := 3; b <= len(c.Brokers) && len(sources) < traffic.PeerBrokerCount; b++ {
		sources = append(sources, []int{b})
	}
	topic.Name = "ballast"
	topic.ReplicationFactor = 1
	topic.Assignment = nil
	// Give each source broker consecutive partitions, so that they spread over its fetchers.
	for _, source := range sources {
		topic.Assignment = append(topic.Assignment,
			slices.Repeat([][]int{source}, traffic.PartitionCount/traffic.PeerBrokerCount)...)
	}
	c.Config.ReplicaFetchers = traffic.FetchersPerPeer
	topic.Partitions = len(topic.Assignment)
	topic.Config.MaxMessageBytes = 2 * fillerRecordSize
	topic.Config.FlushMessages = scenario.Unbounded
	h := c.Brokers[0].Hardware
	// Fill the topic at half the broker's capacity, so that no backlog builds up.
	writeRate := min(h.NetworkBase, h.DiskWrite) / 2
	rate := unit.Rate(writeRate) / unit.Rate(fillerRecordSize)
	measured := reassignmentMeasurementTime
	if traffic.IsBrief {
		measured = BriefCopyTime
	}
	fillTime := writeRate.TransferTime(unit.Bytes(1.25*float64(traffic.Rate)*measured.Seconds()) +
		unit.Bytes(topic.Partitions)*fillerRecordSize)
	producer := scenario.Producer{
		Name:        "ballast",
		Topic:       1,
		Instances:   1,
		Arrivals:    scenario.EvenlySpacedArrivals,
		Client:      scenario.Java,
		Partitioner: scenario.DefaultPartitioner,
		RecordSize:  scenario.RecordSize{Mean: fillerRecordSize, P99: fillerRecordSize, Fixed: true},
		Keys:        scenario.KeyDistribution{Count: evenSpreadKeyCount},
		Rate: scenario.RateCurve{
			Shape: scenario.StepRate, Weekend: 1, Points: []scenario.RatePoint{{Rate: rate}, {At: fillTime}},
		},
		Config: kafkaconfig.DefaultJavaProducerConfig(),
	}
	spec.Topics = append(spec.Topics, topic)
	spec.Producers = append(spec.Producers, producer)
	throttle := traffic.Rate
	if traffic.SharesReplicaFetcher && !traffic.Throttled {
		// Any bottleneck of the reassignment makes each fetch take longer. A disk only becomes the
		// bottleneck once the page cache is full of dirty pages, and this simulation is too short
		// for that. The follower's network is therefore limited instead.
		follower := *h
		follower.NetworkBase = min(h.NetworkBurst, traffic.Rate+measuredTopicByteRate(spec))
		follower.NetworkBurst = follower.NetworkBase
		c.Brokers[1].Hardware = &follower
		throttle = scenario.Unthrottled
	}
	start := max(fillTime+time.Second, baselineWarmup)
	delayMeasuredProducers(spec, start-baselineWarmup)
	spec.Faults = []scenario.Fault{{
		At: start, Kind: scenario.Reassign, Duration: scenario.Forever, Topic: -1,
		Move: &scenario.ReplicaMove{Throttle: throttle, Topics: []int{1}, Onto: []int{destination}},
	}}
	// Delay measuring, because a follower may back off until the leader sees the reassignment.
	spec.Warmup = start + c.Config.ReplicaFetchBackoff
	spec.Duration = spec.Warmup + measured
}

// delayMeasuredProducers keeps the producers whose latency is measured idle until the given time.
// Filling the filler topic can take longer than the measurement, and their small records would cause
// most of the events in that time.
func delayMeasuredProducers(spec *scenario.Spec, until time.Duration) {
	for i := range spec.Producers {
		if p := &spec.Producers[i]; p.Topic == 0 && until > 0 {
			p.Rate = scenario.RateCurve{
				Shape: scenario.StepRate, Weekend: 1, Points: []scenario.RatePoint{{}, {At: until, Rate: p.Rate.Peak}},
			}
		}
	}
}

// measuredTopicByteRate returns the compressed traffic of the producers whose latency is measured.
func measuredTopicByteRate(spec *scenario.Spec) (sum unit.ByteRate) {
	for i := range spec.Producers {
		if p := &spec.Producers[i]; p.Topic == 0 {
			sum += unit.ByteRate(float64(p.Rate.Peak) * float64(p.RecordSize.Mean) * p.Config.CompressionRatio)
		}
	}
	return sum
}
