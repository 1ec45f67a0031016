package load

import (
	"context"
	"net"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const (
	// unavailabilityTimeoutNanos is how long a broker or partition may go without a response before the
	// partitioner treats it as unavailable. It matches the simulation model
	// (models/kafka/producer/partitioner.go).
	unavailabilityTimeoutNanos = int64(500 * time.Millisecond)
	// metadataCacheUpdateDelay is how long to wait after a metadata response for kgo to cache it.
	metadataCacheUpdateDelay = 5 * time.Millisecond
	// unlimitedMetadataAge makes kgo return its cached metadata regardless of age.
	unlimitedMetadataAge = 10000 * time.Hour
)

// A partitionHealthTracker observes a kgo client through its hooks. It tracks which brokers respond, which
// partitions make progress, and the ISR state in the latest metadata.
type partitionHealthTracker struct {
	topic         string
	client        *kgo.Client
	isAcksZero    bool  // true if the producer uses acks=0, so that its produce requests get no response
	maxStallNanos int64 // time without progress after which a partition with pending records counts as unavailable

	mutex             sync.Mutex // guards the fields below
	partitions        []partitionHealth
	brokers           map[int32]*brokerHealth
	isrRefreshPending bool // true while a call to refreshISRState is scheduled or running
}

type partitionHealth struct {
	hasFullISR         bool
	leaderEpoch        int32
	pendingRecordCount int   // number of the partition's records that are not yet acknowledged or failed
	pendingBytes       int64 // total value size of the pending records
	lastProgressAt     int64 // when a record last completed or the partition stopped being idle, in Unix nanoseconds
}

type brokerHealth struct {
	// true if the connection to the broker has failed and has not been re-established
	disconnected      bool
	inFlightSendTimes []int64 // send time of each unanswered produce request, in Unix nanoseconds
	// number of produce responses that kgo reported before it called OnBrokerWrite for their requests
	responsesSeenBeforeWriteHook int
}

func (b *brokerHealth) clearInFlight() {
	b.inFlightSendTimes = b.inFlightSendTimes[:0]
	b.responsesSeenBeforeWriteHook = 0
}

func newHealthTracker(topic string, partitions int, c *scenario.ProducerConfig) *partitionHealthTracker {
	h := &partitionHealthTracker{
		topic:         topic,
		isAcksZero:    c.Acks == scenario.AcksNone,
		maxStallNanos: unavailabilityTimeoutNanos + int64(c.Linger),
		partitions:    make([]partitionHealth, partitions),
		brokers:       map[int32]*brokerHealth{},
	}
	for p := range h.partitions {
		h.partitions[p].hasFullISR = true
	}
	return h
}

// partitionStatus returns the health of partition p. The caller must hold the mutex. The results
// are:
//   - usable: the kgo client has a leader for the partition;
//   - available: a record sent now would probably be acknowledged soon;
//   - inSync: all replicas are in the ISR;
//   - bytes: the total value size of the pending records.
func (h *partitionHealthTracker) partitionStatus(at int64, p int) (usable, available, inSync bool, bytes int64) {
	leader, _, err := h.client.PartitionLeader(h.topic, int32(p))
	usable = leader >= 0 && err == nil
	if !usable || p >= len(h.partitions) {
		return usable, usable, true, 0
	}
	q := &h.partitions[p]
	// Treat a stalled partition as unavailable, because the client is probably retrying its records.
	available = q.pendingRecordCount == 0 || at-q.lastProgressAt <= h.maxStallNanos
	if b := h.brokers[leader]; b != nil {
		available = available && !b.disconnected &&
			(len(b.inFlightSendTimes) == 0 || at-b.inFlightSendTimes[0] <= unavailabilityTimeoutNanos)
	}
	return usable, available, q.hasFullISR, q.pendingBytes
}

func (h *partitionHealthTracker) brokerHealthFor(id int32) *brokerHealth {
	b := h.brokers[id]
	if b == nil {
		b = &brokerHealth{}
		h.brokers[id] = b
	}
	return b
}

// OnNewClient is a kgo hook that stores the client.
func (h *partitionHealthTracker) OnNewClient(client *kgo.Client) { h.client = client }

// OnBrokerConnect is a kgo hook that records whether a connection attempt succeeded.
func (h *partitionHealthTracker) OnBrokerConnect(meta kgo.BrokerMetadata, _ time.Duration, _ net.Conn, err error) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	b := h.brokerHealthFor(meta.NodeID)
	b.disconnected = err != nil
	b.clearInFlight()
}

// OnBrokerWrite is a kgo hook that records when a produce request was sent.
func (h *partitionHealthTracker) OnBrokerWrite(
	meta kgo.BrokerMetadata,
	key int16,
	_ int,
	_, _ time.Duration,
	err error,
) {
	if key != int16(kmsg.Produce) || err != nil || h.isAcksZero {
		return
	}
	h.mutex.Lock()
	defer h.mutex.Unlock()
	b := h.brokerHealthFor(meta.NodeID)
	if b.responsesSeenBeforeWriteHook > 0 {
		b.responsesSeenBeforeWriteHook--
		return
	}
	b.inFlightSendTimes = append(b.inFlightSendTimes, nowNanos())
}

// OnBrokerE2E is a kgo hook that runs when a request completes or fails. Responses arrive in
// request order.
func (h *partitionHealthTracker) OnBrokerE2E(meta kgo.BrokerMetadata, key int16, e2e kgo.BrokerE2E) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	switch key {
	case int16(kmsg.Produce):
		b := h.brokerHealthFor(meta.NodeID)
		switch {
		case e2e.Err() != nil:
			// Discard all in-flight requests, because one failure also fails the connection's other requests.
			b.disconnected = true
			b.clearInFlight()
		case len(b.inFlightSendTimes) > 0:
			b.inFlightSendTimes = b.inFlightSendTimes[1:]
		default:
			b.responsesSeenBeforeWriteHook++
		}
	case int16(kmsg.Metadata):
		if e2e.Err() == nil && !h.isrRefreshPending {
			h.isrRefreshPending = true
			time.AfterFunc(metadataCacheUpdateDelay, h.refreshISRState)
		}
	}
}

// OnProduceRecordPartitioned is a kgo hook that counts a record as pending on its partition.
func (h *partitionHealthTracker) OnProduceRecordPartitioned(r *kgo.Record, _ int32) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	if q := h.partitionHealthFor(r); q != nil {
		if q.pendingRecordCount == 0 {
			q.lastProgressAt = nowNanos()
		}
		q.pendingRecordCount++
		q.pendingBytes += int64(len(r.Value))
	}
}

// OnProduceRecordUnbuffered is a kgo hook that removes a completed record from its partition's
// pending count.
func (h *partitionHealthTracker) OnProduceRecordUnbuffered(r *kgo.Record, _ error) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	if q := h.partitionHealthFor(r); q != nil && q.pendingRecordCount > 0 {
		q.lastProgressAt = nowNanos()
		q.pendingRecordCount--
		q.pendingBytes -= int64(len(r.Value))
	}
}

// partitionHealthFor returns the state of a record's partition, or nil if the record has no valid
// partition.
func (h *partitionHealthTracker) partitionHealthFor(r *kgo.Record) *partitionHealth {
	if r.Partition < 0 || int(r.Partition) >= len(h.partitions) {
		return nil
	}
	return &h.partitions[r.Partition]
}

// refreshISRState updates each partition's in-sync flag from the client's cached metadata. It sends
// no request unless kgo considers its cache invalid.
func (h *partitionHealthTracker) refreshISRState() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	request := kmsg.NewPtrMetadataRequest()
	topic := kmsg.NewMetadataRequestTopic()
	topic.Topic = new(h.topic)
	request.Topics = append(request.Topics, topic)
	response, err := h.client.RequestCachedMetadata(ctx, request, unlimitedMetadataAge)
	h.mutex.Lock()
	defer h.mutex.Unlock()
	h.isrRefreshPending = false
	if err != nil {
		return
	}
	for _, t := range response.Topics {
		for i := range t.Partitions {
			if p := &t.Partitions[i]; int(p.Partition) < len(h.partitions) {
				h.applyPartitionMetadata(p)
			}
		}
	}
}

// applyPartitionMetadata notes the ISR of a partition. A failed broker is tried again once it has won an election,
// because kgo reconnects only to send. The caller must hold the mutex.
func (h *partitionHealthTracker) applyPartitionMetadata(p *kmsg.MetadataResponseTopicPartition) {
	q := &h.partitions[p.Partition]
	q.hasFullISR = len(p.ISR) >= len(p.Replicas)
	if p.LeaderEpoch > q.leaderEpoch {
		q.leaderEpoch = p.LeaderEpoch
		h.brokerHealthFor(p.Leader).disconnected = false
	}
}
