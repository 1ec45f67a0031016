package impact

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Parameters of the ballast topic, which is reassigned while the produce latency of the live topic
// is measured.
const (
	ballastRecordSize           = 500 * unit.KiB
	ballastPartitionsPerFetcher = 10               // enough to fill the default replica.fetch.response.max.bytes
	reassignmentSampleTime      = 12 * time.Second // covers the 11 s period of a throttle's bursts
)

// SaturatedLatency is the produce latency above which a DuringReassignment sample is too short to
// show where the queue stops growing.
const SaturatedLatency = reassignmentSampleTime * 2 / 3

// ReassignmentTraffic describes how fast a broker copies reassigned replicas, and with how many
// peers.
type ReassignmentTraffic struct {
	Rate          unit.ByteRate
	Peers         int
	Fetchers      int  // replica fetchers per peer that carry the data
	Partitions    int  // partitions being copied, over all peers
	SharesFetcher bool // live records use the same replica fetcher
	Throttled     bool // a throttle, not a disk or network, limits the rate, so data passes in bursts
}

// rounded returns the traffic that is simulated in place of c, so that similar values share a
// sample.
func (c ReassignmentTraffic) rounded() ReassignmentTraffic {
	roundLog := func(v, perDoubling float64) float64 {
		return math.Exp2(math.Round(perDoubling*math.Log2(max(v, 1))) / perDoubling)
	}
	c.Rate = unit.ByteRate(roundLog(float64(c.Rate), 4)) // round to steps of 19 %
	c.Peers, c.Fetchers = min(int(math.Round(roundLog(float64(c.Peers), 2))), minReducedBrokers-1), max(1, c.Fetchers)
	perFetcher := math.Round(roundLog(float64(c.Partitions)/float64(c.Peers*c.Fetchers), 2))
	c.Partitions = min(int(perFetcher), ballastPartitionsPerFetcher) * c.Peers * c.Fetchers
	return c
}

// addBallastReassignment adds a throttled reassignment of a ballast topic to a fault-free reduced
// scenario. Broker 1 leads and broker 2 follows all partitions of the live topic. Broker 2 copies
// the ballast topic from broker 1 and from further peers. If live records have their own fetcher,
// the two brokers swap roles in the reassignment.
func addBallastReassignment(spec *scenario.Spec, traffic ReassignmentTraffic) {
	c, live := &spec.Clusters[0], &spec.Topics[0]
	if len(c.Brokers) == 1 {
		c.Brokers = append(c.Brokers, scenario.Broker{ID: 2, Rack: c.Brokers[0].Rack, Hardware: c.Brokers[0].Hardware})
	}
	replicas := make([]int, live.ReplicationFactor)
	for i := range replicas {
		replicas[i] = i + 1
	}
	live.Assignment = slices.Repeat([][]int{replicas}, live.Partitions)
	topic := *live
	sources, destination := [][]int{{2}}, 1
	if traffic.SharesFetcher {
		sources, destination = [][]int{{1}}, 2
	}
	for b := 3; b <= len(c.Brokers) && len(sources) < traffic.Peers; b++ {
		sources = append(sources, []int{b})
	}
	topic.Name, topic.ReplicationFactor, topic.Assignment = "ballast", 1, nil
	for _, source := range sources { // consecutive partitions use consecutive fetchers
		topic.Assignment = append(topic.Assignment, slices.Repeat([][]int{source}, traffic.Partitions/traffic.Peers)...)
	}
	c.Config.ReplicaFetchers = traffic.Fetchers
	topic.Partitions = len(topic.Assignment)
	topic.Config.MaxMessageBytes, topic.Config.FlushMessages = 2*ballastRecordSize, scenario.Unbounded
	h := c.Brokers[0].Hardware
	writeRate := min(h.NetworkBase, h.DiskWrite) / 2 // half the capacity, so that no backlog builds up
	rate, fillTime := unit.Rate(writeRate)/unit.Rate(ballastRecordSize), writeRate.TimeFor(unit.Bytes(1.25*float64(traffic.Rate)*reassignmentSampleTime.Seconds())+unit.Bytes(topic.Partitions)*ballastRecordSize)
	producer := scenario.Producer{
		Name: "ballast", Topic: 1, Instances: 1, Arrivals: scenario.EvenlySpaced, Client: scenario.Java, Partitioner: scenario.DefaultPartitioner,
		RecordSize: scenario.RecordSize{Mean: ballastRecordSize, P99: ballastRecordSize, Fixed: true}, Keys: scenario.KeyDistribution{Count: evenSpreadKeyCount},
		Rate:   scenario.RateCurve{Shape: scenario.StepRate, Weekend: 1, Points: []scenario.RatePoint{{Rate: rate}, {At: fillTime}}},
		Config: kafkaconfig.DefaultJavaProducerConfig(),
	}
	spec.Topics, spec.Producers = append(spec.Topics, topic), append(spec.Producers, producer)
	throttle := traffic.Rate
	if traffic.SharesFetcher && !traffic.Throttled {
		// Any bottleneck of the reassignment makes each fetch take longer. A disk only becomes the
		// bottleneck once the page cache is full of dirty pages, which takes longer than a sample,
		// so the follower's network is limited instead.
		follower := *h
		follower.NetworkBase = min(h.NetworkBurst, traffic.Rate+liveByteRate(spec))
		follower.NetworkBurst = follower.NetworkBase
		c.Brokers[1].Hardware, throttle = &follower, scenario.Unthrottled
	}
	start := max(fillTime+time.Second, baselineWarmup)
	spec.Faults = []scenario.Fault{{
		At: start, Kind: scenario.Reassign, Duration: scenario.Forever, Topic: -1,
		Move: &scenario.ReplicaMove{Throttle: throttle, Topics: []int{1}, Onto: []int{destination}},
	}}
	spec.Warmup = start + c.Config.ReplicaFetchBackoff // a follower that fetches before its leader knows of it backs off
	spec.Duration = spec.Warmup + reassignmentSampleTime
}

// liveByteRate returns the compressed traffic of the producers whose latency is sampled.
func liveByteRate(spec *scenario.Spec) (sum unit.ByteRate) {
	for i := range spec.Producers {
		if p := &spec.Producers[i]; p.Topic == 0 {
			sum += unit.ByteRate(float64(p.Rate.Peak) * float64(p.RecordSize.Mean) * p.Config.CompressionRatio)
		}
	}
	return sum
}
