package load

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// requestCores returns, for each cluster, the cores per broker that requests and their partitions use at
// the given bytes/s of each record stream, if the brokers have enough cores. Profiles without a cost per
// partition count only bytes.
func (st *Stage) requestCores(bytesPerSecond []float64) []float64 {
	spec := st.Spec
	cores := make([]float64, len(spec.Clusters))
	followerWakeups := make([]float64, len(spec.Clusters))
	requestsByTopic := make([]float64, len(spec.Topics))
	for i := range st.Streams {
		s := &st.Streams[i]
		topic := &spec.Topics[s.TopicIndex]
		brokers := spec.Clusters[topic.Cluster].Brokers
		requests, batches := produceRequestRates(spec, s, bytesPerSecond[i], len(brokers))
		cores[topic.Cluster] += float64(requests*brokers[0].Hardware.CPUPerRequest.Seconds()) +
			float64(batches*brokers[0].Hardware.CPUPerPartition.Seconds())
		followerWakeups[topic.Cluster] += float64(requests * float64(topic.ReplicationFactor-1))
		requestsByTopic[s.TopicIndex] += requests
	}
	for i := range spec.Groups {
		g := &spec.Groups[i]
		partitions := 0
		requests := 0.0
		for _, t := range g.Topics {
			partitions += spec.Topics[t].Partitions
			requests += requestsByTopic[t]
		}
		c := &spec.Clusters[g.Cluster]
		sessions := float64(max(1, min(partitions, g.Members*len(c.Brokers))))
		cores[g.Cluster] += fetchSessions{
			sessions, float64(partitions) / sessions, 1, g.Config.FetchMaxWait,
		}.cores(c, requests)
	}
	for i := range spec.Clusters {
		c := &spec.Clusters[i]
		sessions, partitions := spec.FollowerSessions(i)
		cores[i] += fetchSessions{sessions, partitions, 2, c.Config.ReplicaFetchWaitMax}.cores(c, followerWakeups[i])
		cores[i] /= float64(len(c.Brokers))
		if c.Brokers[0].Hardware.CPUPerPartition == 0 {
			cores[i] = 0
		}
	}
	return cores
}

// produceRequestRates returns the requests and batches per second of a stream. A request carries one
// record and those that follow within linger.ms. They are for all partitions of a broker, unless the producer
// has a sticky partitioner or its library sends one partition per request.
func produceRequestRates(
	spec *scenario.Spec,
	s *recordstream.Stream,
	bytesPerSecond float64,
	brokers int,
) (requests, batches float64) {
	p := spec.Producers[s.ProducerIndex]
	if s.ForwardingGroupIndex != recordstream.NoIndex {
		p.Client = spec.Groups[s.ForwardingGroupIndex].Writer.Client
	}
	rules := clientrules.ProducerOf(p.Client)
	records := bytesPerSecond / float64(s.MeanRecordBytes)
	queues := float64(max(1, p.Instances))
	partitions := 1.0
	if clientrules.FillsBatchPerPartition(&p) {
		destinations := float64(min(brokers, s.PartitionCount()))
		if rules.OnePartitionPerRequest {
			destinations = float64(s.PartitionCount())
		}
		queues = queues * destinations
		partitions = float64(s.PartitionCount()) / destinations
	}
	maxBytes, maxRecords := producer.BatchCapacity(&rules, s.Config)
	perBatch := float64(max(1, min(int64(maxBytes/s.MeanRecordBytes), maxRecords)))
	perRequest := min(1+float64(records/queues*s.Config.Linger.Seconds()), partitions*perBatch)
	return records / perRequest, records / perRequest * min(perRequest, partitions)
}

// fetchSessions describes the fetch sessions of one consumer group, or of all followers of a cluster.
type fetchSessions struct {
	count, partitionsEach float64
	brokersPerFetch       float64 // 2 for followers, whose end of the connection is also a broker
	maxWait               time.Duration
}

// cores returns the cores that the sessions use in the whole cluster if new records reach one of them
// wakeups times per second. A session has one fetch in flight. With Poisson arrivals at rate λ, a fetch
// that takes time t finds no records with probability exp(−λt), and then waits 1/λ.
func (f fetchSessions) cores(c *scenario.Cluster, wakeups float64) float64 {
	h := c.Brokers[0].Hardware
	cpu := float64(f.brokersPerFetch*h.CPUPerRequest.Seconds()) + float64(f.partitionsEach*h.CPUPerPartition.Seconds())
	if f.count == 0 || cpu == 0 {
		return 0
	}
	rtt := h.RTTSameRack
	if c.Brokers[0].Rack != c.Brokers[len(c.Brokers)/2].Rack || c.Brokers[0].Rack != c.Brokers[len(c.Brokers)-1].Rack {
		rtt = h.RTTCrossRack
	}
	busy := cpu + rtt.Median.Seconds()
	rate := wakeups / f.count
	return f.count * cpu / (busy + min(f.maxWait.Seconds(), math.Exp(-rate*busy)/rate))
}

// WithRequestCPU adds the utilization that requests would cause on idle cores to the utilization by
// bytes. Requests cannot overload the CPU, because they get larger and fewer as it gets busier. The
// hyperbolic tangent interpolates between their full cost and the spare capacity.
func WithRequestCPU(utilization, requests float64) float64 {
	spare := 1 - utilization
	if spare <= 0 || requests == 0 {
		return utilization
	}
	return utilization + float64(spare*math.Tanh(requests/spare))
}
