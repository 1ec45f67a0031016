package impact

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// What is moved while a topic's writers are timed.
const (
	ballastRecord     = 500 * unit.KiB
	ballastPartitions = 10               // of each fetcher: they fill replica.fetch.response.max.bytes by default
	copyingTime       = 12 * time.Second // a throttle's bursts come again after 11
)

// SaturatedLatency is the produce latency above which a sample of Copying is too short to show where the queue stops growing.
const SaturatedLatency = copyingTime * 2 / 3

// A Copy is how fast a broker copies, with how many others.
type Copy struct {
	Rate       unit.ByteRate
	Peers      int
	Fetchers   int  // that carry the data, for each peer
	Partitions int  // that are copied, from all peers
	Behind     bool // live records come with the same fetcher
	Throttled  bool // a throttle sets the rate, so the data passes in bursts; else a disk or a network does
}

// rounded returns the Copy that is simulated in place of c, so that similar ones share a sample.
func (c Copy) rounded() Copy {
	inSteps := func(v, perDoubling float64) float64 {
		return math.Exp2(math.Round(perDoubling*math.Log2(max(v, 1))) / perDoubling)
	}
	c.Rate = unit.ByteRate(inSteps(float64(c.Rate), 4)) // steps of 19 %
	c.Peers, c.Fetchers = min(int(math.Round(inSteps(float64(c.Peers), 2))), leastBrokers-1), max(1, c.Fetchers)
	each := math.Round(inSteps(float64(c.Partitions)/float64(c.Peers*c.Fetchers), 2))
	c.Partitions = min(int(each), ballastPartitions) * c.Peers * c.Fetchers
	return c
}

// ballast makes a quiet slice one in which broker 2, which follows all of the topic, copies another one under a throttle: from
// broker 1, which leads all of it, and from others. Where live records have a fetcher of their own, the two change places.
func ballast(spec *scenario.Spec, copied Copy) {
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
	sources, onto := [][]int{{2}}, 1
	if copied.Behind {
		sources, onto = [][]int{{1}}, 2
	}
	for b := 3; b <= len(c.Brokers) && len(sources) < copied.Peers; b++ {
		sources = append(sources, []int{b})
	}
	topic.Name, topic.ReplicationFactor, topic.Assignment = "ballast", 1, nil
	for _, source := range sources { // consecutive partitions use consecutive fetchers
		topic.Assignment = append(topic.Assignment, slices.Repeat([][]int{source}, copied.Partitions/copied.Peers)...)
	}
	c.Config.ReplicaFetchers = copied.Fetchers
	topic.Partitions = len(topic.Assignment)
	topic.Config.MaxMessageBytes, topic.Config.FlushMessages = 2*ballastRecord, scenario.Unbounded
	h := c.Brokers[0].Hardware
	written := min(h.NetworkBase, h.DiskWrite) / 2 // which leaves no backlog
	rate, takes := unit.Rate(written)/unit.Rate(ballastRecord), written.TimeFor(unit.Bytes(1.25*float64(copied.Rate)*copyingTime.Seconds())+unit.Bytes(topic.Partitions)*ballastRecord)
	writer := scenario.Producer{
		Name: "ballast", Topic: 1, Instances: 1, Arrivals: scenario.Even, Client: scenario.Java, Partitioner: scenario.DefaultPartitioner,
		RecordSize: scenario.RecordSize{Mean: ballastRecord, P99: ballastRecord, Fixed: true}, Keys: scenario.Keys{Count: manyKeys},
		Rate:   scenario.Curve{Shape: scenario.StepRate, Weekend: 1, Points: []scenario.RatePoint{{Rate: rate}, {At: takes}}},
		Config: kafkaconfig.UsualProducer(),
	}
	spec.Topics, spec.Producers = append(spec.Topics, topic), append(spec.Producers, writer)
	throttle := copied.Rate
	if copied.Behind && !copied.Throttled {
		// Whatever limits the copying stretches each fetch. A disk does so only once the page cache is full
		// of dirty pages, which takes longer than a sample, so the follower's network stands in for it.
		follower := *h
		follower.NetworkBase = min(h.NetworkBurst, copied.Rate+liveBytes(spec))
		follower.NetworkBurst = follower.NetworkBase
		c.Brokers[1].Hardware, throttle = &follower, scenario.Unthrottled
	}
	begins := max(takes+time.Second, settling)
	spec.Faults = []scenario.Fault{{
		At: begins, Kind: scenario.Reassign, Duration: scenario.Forever, Topic: -1,
		Move: &scenario.Move{Throttle: throttle, Topics: []int{1}, Onto: []int{onto}},
	}}
	spec.Warmup = begins + c.Config.ReplicaFetchBackoff // a follower that asks before its leader knows of it waits so long
	spec.Duration = spec.Warmup + copyingTime
}

// liveBytes is the traffic of the producers whose latency is sampled.
func liveBytes(spec *scenario.Spec) (sum unit.ByteRate) {
	for i := range spec.Producers {
		if p := &spec.Producers[i]; p.Topic == 0 {
			sum += unit.ByteRate(float64(p.Rate.Peak) * float64(p.RecordSize.Mean) * p.Config.CompressionRatio)
		}
	}
	return sum
}
