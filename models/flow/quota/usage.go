package quota

import (
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A usage describes one client's use of one quota. Each broker enforces quotas independently,
// so the broker that receives the most of the client's records determines the limit.
type usage struct {
	key                    quotaKey
	streamIndexes          []int   // record streams that the client writes or reads
	maxRecordsPerSecond    float64 // records/s allowed if no other client shares the quota
	requestPercentageLimit float64 // value of a request_percentage quota, in percent of one thread
}

// A quotaKey identifies a quota by its entity, its Kafka setting name and its cluster.
type quotaKey struct {
	entity, settingName string
	cluster             int
}

// A throttledRequestShape describes the size and distribution of a client's requests while the
// client is throttled.
type throttledRequestShape struct {
	streamIndexes           []int
	cluster                 int
	usesAdaptivePartitioner bool       // the producer prefers brokers that are not throttling it
	bytesPerPartition       unit.Bytes // bytes per partition in one request
	maxRequestBytes         unit.Bytes // size limit of one request
	clientCount             int        // number of clients that divide a broker's partitions among themselves
}

// producerQuotaUsages returns the quotas that apply to a producer in one cluster. The function
// belongs selects the record streams that the producer writes there.
func (r *Registry) producerQuotaUsages(
	x *scenario.Producer, cluster int, belongs func(*recordstream.Stream) bool,
) []usage {
	return r.newQuotaUsages(&x.Config.Quota, "producer_byte_rate", x.Config.Quota.Produce, throttledRequestShape{
		streamIndexes: recordstream.Indexes(r.streams, belongs), cluster: cluster,
		usesAdaptivePartitioner: x.Keys.Count == 0 && x.Config.AdaptivePartitioner,
		bytesPerPartition:       x.Config.BatchSize, maxRequestBytes: x.Config.MaxRequestSize, clientCount: 1,
	})
}

// groupQuotaUsages returns the quotas that a consumer group uses. For a forwarding group they
// include its producer quota, because the group cannot read faster than it writes.
func (r *Registry) groupQuotaUsages(group int) (all []usage) {
	g := &r.spec.Groups[group]
	if g.Config.Quota.LimitsConsumers() {
		h := throttledRequestShape{
			cluster: g.Cluster, bytesPerPartition: g.Config.PartitionFetchMax, maxRequestBytes: g.Config.FetchMaxBytes,
			clientCount: max(1, g.Members),
		}
		for _, t := range g.Topics {
			h.streamIndexes = append(h.streamIndexes,
				recordstream.Indexes(r.streams, func(s *recordstream.Stream) bool { return s.TopicIndex == t })...)
		}
		all = r.newQuotaUsages(&g.Config.Quota, "consumer_byte_rate", g.Config.Quota.Fetch, h)
	}
	if g.Writer != nil && g.Writer.Config.Quota.LimitsProducers() {
		all = append(all,
			r.producerQuotaUsages(g.Writer, r.spec.Topics[g.Writer.Topic].Cluster, func(s *recordstream.Stream) bool {
				return s.ForwardingGroupIndex == group
			})...)
	}
	return all
}

// newQuotaUsages returns a client's usages of its byte rate quota and its request time quota.
// Throttled requests grow to their maximum size, so the request time quota also limits bytes.
func (r *Registry) newQuotaUsages(
	q *scenario.Quota, name string, bytes unit.ByteRate, h throttledRequestShape,
) (all []usage) {
	busiest, partitions := r.busiestBrokerLoad(&h)
	if busiest == 0 {
		return nil
	}
	if bytes > 0 {
		all = append(all, usage{quotaKey{q.Of, name, h.cluster}, h.streamIndexes, float64(bytes) / busiest, 0})
	}
	if q.Request > 0 {
		size := max(r.streams[h.streamIndexes[0]].MeanRecordBytes,
			min(h.maxRequestBytes, h.bytesPerPartition*unit.Bytes(max(1, partitions/h.clientCount))))
		requests := q.Request / 100 / host.RequestThreadTime(r.spec.Clusters[h.cluster].Brokers[0].Hardware,
			size).Seconds()
		all = append(all, usage{
			quotaKey{q.Of, requestPercentageQuota, h.cluster},
			h.streamIndexes, requests * float64(size) / busiest,
			q.Request,
		})
	}
	return all
}

// busiestBrokerLoad returns the mean bytes per client record that go to the most loaded leader, and
// the number of the client's partitions per leader. Kafka assigns leaders round-robin, starting at
// a random broker (StripedReplicaPlacer).
func (r *Registry) busiestBrokerLoad(h *throttledRequestShape) (bytes float64, partitions int) {
	led := make([]float64, len(r.spec.Clusters[h.cluster].InitialBrokers()))
	records := 0.0
	first := map[int]int{} // round-robin position of each topic's first partition
	for _, i := range h.streamIndexes {
		s := &r.streams[i]
		t := &r.spec.Topics[r.streams[i].TopicIndex]
		if _, seen := first[s.TopicIndex]; !seen {
			first[s.TopicIndex] = partitions
			partitions += t.Partitions
		}
		n := s.FractionOfProducerRate * s.RateCurve().Integral(s.RateCurve().End())
		records += n
		for k := range t.Partitions {
			leader := (first[s.TopicIndex] + k) % len(led)
			if t.Assignment != nil {
				leader = t.Assignment[k][0] - 1
			}
			led[leader] += n * s.RecordFractionOfPartition(k) * float64(s.MeanRecordBytes)
		}
	}
	sum := 0.0
	leaders := 0
	for _, n := range led {
		if n > 0 {
			bytes = max(bytes, n)
			sum += n
			leaders++
		}
	}
	if leaders == 0 {
		return 0, 0
	}
	if h.usesAdaptivePartitioner {
		bytes = sum / float64(leaders)
	}
	return bytes / records, (partitions + leaders - 1) / leaders
}
