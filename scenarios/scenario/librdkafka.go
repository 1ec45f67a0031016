package scenario

import "time"

// BatchCallTimeout is how long a simulated librdkafka application waits for a call such as
// consume(500) to fill up. The real library returns only when the batch is full or this timeout
// expires (rd_kafka_q_serve_rkmessages). The application chooses the value, so it is an assumption.
const BatchCallTimeout = 100 * time.Millisecond

// busyConnectionRequestRate is the number of requests per second from which they start to queue on
// one connection. A broker handles them one at a time, and each takes about a millisecond.
const busyConnectionRequestRate = 400

// HasQueuingRequests reports whether a librdkafka producer with keys sends so many requests at its
// peak rate, one per partition and linger.ms, that they may wait for each other.
func (s *Spec) HasQueuingRequests(p *Producer) bool {
	if p.Client != Librdkafka || p.Keys.Count == 0 || p.Arrivals == SendAfterAck {
		return false
	}
	rate := p.Rate.PeakWithoutBursts() / float64(p.Instances*len(p.TopicIndexes()))
	requests := 0.0
	for _, t := range p.TopicIndexes() {
		partitions := min(p.Keys.Count, s.Topics[t].Partitions)
		brokers := min(partitions, len(s.Clusters[s.Topics[t].Cluster].Brokers))
		requests += rate / float64(brokers) / (1 + rate/float64(partitions)*p.Config.Linger.Seconds())
	}
	return requests > busyConnectionRequestRate
}
