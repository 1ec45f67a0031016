package explain

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// This file has the clauses about producers, and about the path between a client and a broker.

func (s situation) describeOpenTransaction() string {
	reads := s.group.Name + " reads only committed records, and "
	writers := slices.DeleteFunc(s.producersOfTopic(""), func(p *scenario.Producer) bool {
		return !p.Config.Transactional
	})
	if len(writers) != 1 { // The models do not record whose transaction is open.
		return reads + "a transaction on topic " + s.topic.Name + " is still open"
	}
	p := writers[0]
	if s.wait.Parts.Of(wait.Transaction) <= 2*p.CommitEvery.Seconds() {
		return reads + p.Name + " keeps each transaction open for " + duration(p.CommitEvery)
	}
	return reads + "an unfinished transaction of " + p.Name + " stays open for up to " +
		setting(p.Vocabulary().Name("transaction.timeout.ms"), duration(p.Config.TransactionTimeout))
}

func (s situation) describeRequestQueue() string {
	const text = "a broker handles one request per connection at a time"
	if s.linkRoundTrip() > 0 {
		return s.describeRoundTrip()
	}
	if s.isConsumerSide() || s.producer.Instances == 0 {
		return text
	}
	return text + ", and " + s.describeBatching()
}

// describeBatching names the settings that govern the number of a producer's requests. The models do not record which
// of them ends a batch.
func (s situation) describeBatching() string {
	c := &s.producer.Config
	if s.producerRules().SendsEachRecord {
		return s.client() + " sends one request per record"
	}
	return fmt.Sprintf("%s and %s determine how many requests %s sends",
		s.producerSetting("linger.ms", duration(c.Linger)),
		s.batchLimit(), s.client())
}

// describeQueueForReplication returns the end of a clause about a write that has queued behind earlier requests, and
// has waited for replication for many round trips. It returns "" for any other wait.
func (s situation) describeQueueForReplication() string {
	const manyRoundTrips = 20
	if s.isConsumerSide() || s.wait.Parts.Of(wait.Connection) == 0 ||
		s.wait.Parts.Of(wait.Replication) < manyRoundTrips*s.replicaRoundTrip().Seconds() {
		return ""
	}
	return ". The requests of a connection are replicated one at a time, and " + s.describeBatching()
}

// linkRoundTrip returns the round-trip time between the client's region and its cluster, or 0 if they are the same.
func (s situation) linkRoundTrip() time.Duration {
	if s.isConsumerSide() {
		return s.spec.RoundTripTime(s.group.Location, s.group.Cluster)
	}
	return s.spec.RoundTripTime(s.producer.Location, s.topic.Cluster)
}

// clientRoundTrip returns the round-trip time between the client and its broker.
func (s situation) clientRoundTrip() time.Duration {
	return cmp.Or(s.linkRoundTrip(), s.cluster().MedianRTT()) + 2*s.linkFault().Delay
}

// replicaRoundTrip returns the round-trip time between the leader and its follower.
func (s situation) replicaRoundTrip() time.Duration {
	return s.cluster().MedianRTT() + 2*s.pathFaults().Replicas.Delay
}

// roundTrip returns a clause with the duration of the client's round trip.
func (s situation) roundTrip() string {
	peer := "a broker"
	if s.linkRoundTrip() > 0 {
		peer = "cluster " + s.cluster().Name
	}
	return fmt.Sprintf("a round trip%s to %s takes %s", textIf(s.client() != "it", " from "+s.client()), peer,
		format.RoundedDuration(s.clientRoundTrip()))
}

// minQueuedRoundTrips is the length of a wait, in round trips, from which records must have queued for the link.
const minQueuedRoundTrips = 5

func (s situation) describeRoundTrip() string {
	rtt := s.clientRoundTrip()
	c := &s.producer.Config
	rules := s.producerRules()
	switch {
	case s.wait.Seconds < minQueuedRoundTrips*rtt.Seconds():
		return s.roundTrip()
	case s.isConsumerSide():
		return s.roundTrip() + ", and each fetches at most " +
			s.consumerSetting("max.partition.fetch.bytes", size(s.group.Config.PartitionFetchMax)) + " per partition" +
			s.describeLinkShortfall()
	case rules.SendsEachRecord:
		return s.roundTrip() + ", and " + s.describeBatching()
	case rules.FillsSocket: // Its limit on requests in flight is rarely reached.
		return s.roundTrip() + ", and a request holds one partition's batch of at most " + s.batchLimit()
	case rules.OneBatchInFlight:
		return s.roundTrip() + ", and each partition has only one batch of at most " + s.batchLimit() + " in flight"
	}
	return fmt.Sprintf("%s, with only %s in flight per connection and at most %s per partition", s.roundTrip(),
		format.Count(c.MaxInFlight, "request"), s.batchLimit())
}

// describeSocketBuffers names the buffers of the client's connection, of those between brokers, or both. The models
// charge both to one event, so it names each that is slow.
func (s situation) describeSocketBuffers() string {
	buffers := s.cluster().Windows().ProduceBuffers(s.producer)
	if s.isConsumerSide() {
		buffers = s.cluster().Windows().FetchBuffers(s.group)
	}
	ofClient := s.roundTrip() + ", and " + limitedBy(buffers, "in flight")
	replication := s.spec.ReplicationLoad(s.topic.Cluster)
	areReplicasSlow := replication.IsSlow() || s.pathFaults().Replicas.Delay > 0
	if s.isConsumerSide() || s.linkRoundTrip() > 0 || !areReplicasSlow {
		return ofClient + s.describeLinkShortfall()
	}
	isOwnAndSlow := func(l scenario.ConnectionLoad) bool { return l.Producer == s.producer && l.IsSlow() }
	if s.linkFault().Delay > 0 || slices.ContainsFunc(s.spec.ConnectionLoads(), isOwnAndSlow) {
		return ofClient + ". Between brokers, " + limitedBy(s.replicaBuffers(), "in flight")
	}
	return fmt.Sprintf("a round trip between brokers takes %s, and %s",
		format.RoundedDuration(s.replicaRoundTrip()), limitedBy(s.replicaBuffers(), "in flight"))
}

// describeLinkShortfall returns the end of a clause about a group whose connections across a link carry less than its
// topics receive, or "".
func (s situation) describeLinkShortfall() string {
	if !s.isConsumerSide() || s.linkRoundTrip() == 0 {
		return ""
	}
	offered := 0.0
	for _, i := range s.spec.ProducersReaching(s.group) {
		p := &s.spec.Producers[i]
		if p.Rate.Shape != 0 {
			offered += float64(p.Rate.MeanRate(0, s.spec.Duration) * float64(p.RecordSize.Mean) *
				p.Config.CompressionRatio)
		}
	}
	limit, _ := s.spec.FetchThroughputAcrossLink(s.group)
	return textIf(limit < offered,
		", so it can fetch only "+format.ByteRate(limit, 3)+" of "+format.ByteRate(offered, 3))
}

// requestTimeout returns the time after which the client closes a connection that does not respond, and its setting.
func (s situation) requestTimeout() (timeout time.Duration, text string) {
	const name = "request.timeout.ms"
	switch c, g := &s.producer.Config, &s.group.Config; {
	case s.isConsumerSide() && s.consumerRules().TimesOutAtMaxWait:
		return g.FetchMaxWait, s.consumerSetting("fetch.max.wait.ms", duration(g.FetchMaxWait))
	case s.isConsumerSide():
		return g.RequestTimeout, s.consumerSetting(name, duration(g.RequestTimeout))
	case c.Librdkafka.SocketTimeout > 0 || c.Library.ResponseTimeout > 0: // RequestTimeout is only the broker's limit.
		timeout = max(c.Librdkafka.SocketTimeout, c.Library.ResponseTimeout)
		return timeout, s.producerSetting(name, duration(timeout))
	default:
		return c.RequestTimeout + c.RequestOverhead, s.producerSetting(name, duration(c.RequestTimeout)) +
			textIf(c.RequestOverhead > 0, " and a further "+duration(c.RequestOverhead))
	}
}

func (s situation) describeQuota() string {
	q := &s.producer.Config.Quota
	name := "producer_byte_rate"
	rate := q.Produce
	if s.isConsumerSide() {
		q = &s.group.Config.Quota
		name = "consumer_byte_rate"
		rate = s.group.Config.Quota.Fetch
	}
	var limits []string
	if rate > 0 {
		limits = append(limits, setting(name, format.ByteRate(float64(rate), 3)+" per broker"))
	}
	if q.Request > 0 {
		limits = append(limits, setting("request_percentage", format.Number(q.Request)))
	}
	text := s.client() + " exceeds its quota" + textIf(len(limits) > 0, ", "+format.Alternatives(limits))
	if rate == 0 {
		return text
	}
	brokers := s.maxBrokersOfClient()
	return fmt.Sprintf(
		"%s. Its partitions are served by at most %s, so all its instances together get at most %s",
		text,
		format.Count(brokers, "broker"),
		format.ByteRate(float64(rate)*float64(brokers), 3),
	)
}

// maxBrokersOfClient returns the most brokers that the client can write to or read from at a time.
func (s situation) maxBrokersOfClient() int {
	topics := s.producer.TopicIndexes()
	switch {
	case s.isConsumerSide():
		topics = s.group.Topics
	case s.side == wait.Forwarder:
		topics = []int{s.topicIndex}
	}
	partitions := 0
	for _, t := range topics {
		partitions += s.spec.Topics[t].Partitions
	}
	return min(partitions, len(s.cluster().Brokers))
}

func (s situation) describeMetadataRefresh() string {
	c := &s.producer.Config
	rules := s.producerRules()
	names := s.producer.Vocabulary()
	policy := rules.Metadata
	minAge := c.MetadataMinAge
	backoff := c.RetryBackoff
	text := s.client() + " finds the new leader only by refreshing its metadata"
	switch g := &s.group.Config; {
	case s.isConsumerSide():
		names = s.group.Vocabulary()
		policy = s.consumerRules().Metadata
		minAge = g.MetadataMinAge
		backoff = g.RetryBackoff
	case rules.OnlyOnTimer:
		return text + ", on a timer of up to " + s.producerSetting("metadata.max.age.ms", duration(c.MetadataMaxAge))
	case rules.RefreshesAfterReconnect():
		return text + ", after an error or a reconnect backoff of up to " +
			s.producerSetting("reconnect.backoff.max.ms", duration(c.ReconnectBackoffMax))
	}
	if policy == clientrules.MetadataAfterMinAge {
		return text + ", at most once per " + setting("metadata_min_age", duration(minAge))
	}
	return text + ", after an error and " + setting(names.Cite("retry.backoff.ms"), duration(backoff))
}

func (s situation) describeFilledBuffer() string {
	text := s.client() + " filled " + s.bufferLimit()
	c := &s.producer.Config
	if !brokerload.CanOpenBatchesFillBuffer(s.spec, s.producer) {
		return text
	}
	return fmt.Sprintf("%s. Each open batch reserves %s, so the buffer has room for only %d of its %s", text,
		s.producerSetting("batch.size", size(c.BatchSize)), c.BufferMemory/int64(c.BatchSize),
		format.Count(brokerload.ReservedBatchCount(s.spec, s.producer), "partition"))
}

// bufferLimit formats the setting that limits the producer's buffer.
func (s situation) bufferLimit() string {
	c := &s.producer.Config
	each := textIf(s.producer.Instances > 1, " in each of "+format.Count(s.producer.Instances, "instance"))
	switch {
	case s.producer.Vocabulary().Lacks("buffer.memory"):
		return "its queue"
	case c.BufferMemory == scenario.Unbounded ||
		float64(c.BufferRecords)*float64(s.producer.RecordSize.Mean) < float64(c.BufferMemory):
		return s.producerSetting(kafkaconfig.BufferRecordsSetting, format.Int(c.BufferRecords)+each)
	}
	return s.producerSetting("buffer.memory", size(c.BufferMemory)+each)
}
