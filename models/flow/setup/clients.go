package setup

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/flow/quota"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Client is the client with which a producer writes to one cluster.
type Client struct {
	Spec          *scenario.Producer
	ProducerIndex int
	ClusterIndex  int
	RateCurve     *workload.Curve    // the rate that the brokers accept under quotas and write limits
	Quota         *quota.Allowance   // nil if the producer has no quota
	Backlog       *sendqueue.Outcome // effect of quotas and write limits; nil if they never delay a record
}

// BufferCapacityRecords returns how many records fit into one client's buffer.
func (cl *Client) BufferCapacityRecords() float64 { return brokerload.BufferRecords(cl.Spec) }

// RecordsPerFullBatch returns how many records of the mean size fit into one batch of a producer.
func RecordsPerFullBatch(p *scenario.Producer) float64 {
	return producer.RecordsPerFullBatch(p.Client, &p.Config, max(1, p.RecordSize.Mean))
}

// SetProducerRate replaces the rate of a producer's clients and record streams. The scenario must not be shared yet.
func (p *Scenario) SetProducerRate(producer int, curve *workload.Curve) {
	for i := range p.Clients {
		p.Clients[i].SetRateOf(producer, curve)
	}
	SetStreamRates(p.Streams, producer, curve)
}

// SetRateOf replaces the rate of the client if it belongs to the producer, and discards any backlog that
// was computed for the previous rate.
func (cl *Client) SetRateOf(producer int, curve *workload.Curve) {
	if cl.ProducerIndex == producer {
		cl.RateCurve = curve
		cl.Backlog = nil
	}
}

// SetStreamRates replaces the rate of a producer's record streams.
func SetStreamRates(streams []recordstream.Stream, producer int, curve *workload.Curve) {
	for i := range streams {
		if streams[i].ProducerIndex == producer {
			streams[i].SetAcceptedRate(curve, nil)
		}
	}
}

// A record is counted under the topic to which the application sent it, even if it is later forwarded
// or goes to a standby cluster. Records are therefore conserved in each topic, as in the batch model.

// ProducerTopicOf returns the position, among its producer's topics, of the topic under which the
// records of a stream are counted.
func (p *Scenario) ProducerTopicOf(s *recordstream.Stream) int {
	topics := p.Spec.Producers[s.ProducerIndex].Topics
	if len(topics) <= 1 {
		return 0
	}
	for source := &p.Streams[s.SourceStreamIndex]; source != s; source = &p.Streams[s.SourceStreamIndex] {
		s = source
	}
	position, _ := slices.BinarySearch(topics, s.TopicIndex)
	return position
}

// A ByProducerTopic holds one value for each topic of each producer.
type ByProducerTopic[T any] [][]T

// NewByProducerTopic returns a zero value for each topic of each producer.
func NewByProducerTopic[T any](spec *scenario.Spec) ByProducerTopic[T] {
	all := make(ByProducerTopic[T], len(spec.Producers))
	for i := range all {
		all[i] = make([]T, len(spec.Producers[i].TopicIndexes()))
	}
	return all
}

// Of returns the value under which the records of a stream are counted.
func (b ByProducerTopic[T]) Of(p *Scenario, s *recordstream.Stream) *T {
	return &b[s.ProducerIndex][p.ProducerTopicOf(s)]
}

// GeneratedRate returns the rate at which the application generates records.
func (cl *Client) GeneratedRate() *workload.Curve {
	if cl.Backlog == nil {
		return cl.RateCurve
	}
	return cl.Backlog.OfferedRate
}

// MetadataRefreshDelay approximates how long a client needs to learn that the controller has fenced
// a partition's leader. It is short because a client refreshes its metadata as soon as a request
// fails.
const MetadataRefreshDelay = time.Second

// ProducerIndexInTopic returns a producer's position among the producers that write to its topic.
func (run *Run) ProducerIndexInTopic(producer int) int { return run.producerIndexesInTopics[producer] }

// indexClientsByTopic fills the tables that spare a run from searching all producers and groups for those of a topic.
func (p *Scenario) indexClientsByTopic() {
	producerCounts := make([]int, len(p.Spec.Topics))
	for i := range p.Spec.Producers {
		p.producerIndexesInTopics = append(p.producerIndexesInTopics, producerCounts[p.Spec.Producers[i].Topic])
		for _, t := range p.Spec.Producers[i].TopicIndexes() {
			producerCounts[t]++
		}
	}
	p.groupIndexesByTopic = make([][]int, len(p.Spec.Topics))
	for g := range p.Spec.Groups {
		for _, t := range p.Spec.Groups[g].Topics {
			p.groupIndexesByTopic[t] = append(p.groupIndexesByTopic[t], g)
		}
	}
}
