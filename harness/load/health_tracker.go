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
	// unavailableAfterNanos is how long a broker or partition may go without a response before the
	// partitioner treats it as unavailable. It matches the simulation model
	// (models/kafka/partitioner.go).
	unavailableAfterNanos = int64(500 * time.Millisecond)
	// metadataSettleDelay is how long to wait after a metadata response for kgo to cache it.
	metadataSettleDelay = 5 * time.Millisecond
	// unlimitedMetadataAge makes kgo return its cached metadata regardless of age.
	unlimitedMetadataAge = 10000 * time.Hour
)

// A healthTracker observes a kgo client through its hooks. It tracks which brokers respond, which
// partitions make progress, and the ISR state in the latest metadata.
type healthTracker struct {
	topic         string
	client        *kgo.Client
	isAcksZero    bool  // with acks=0, produce requests get no response
	maxStallNanos int64 // how long a partition with pending records may make no progress

	mutex          sync.Mutex // guards the fields below
	partitions     []partitionHealth
	brokers        map[int32]*brokerHealth
	refreshPending bool // a call to refreshISRState is scheduled or running
}

type partitionHealth struct {
	inSync         bool
	pendingRecords int   // records not yet acknowledged or failed
	pendingBytes   int64 // total value size of the pending records
	lastProgressAt int64 // Unix ns of the last completed record, or of the start of the wait
}

type brokerHealth struct {
	disconnected   bool    // the connection failed and has not been re-established
	inFlightSentAt []int64 // Unix ns at which each unanswered produce request was written
	earlyResponses int     // responses whose hook ran before the request's write hook
}

// clearInFlight discards the broker's in-flight requests.
func (b *brokerHealth) clearInFlight() { b.inFlightSentAt, b.earlyResponses = b.inFlightSentAt[:0], 0 }

func newHealthTracker(topic string, partitions int, c *scenario.ProducerConfig) *healthTracker {
	w := &healthTracker{
		topic: topic, isAcksZero: c.Acks == scenario.AcksNone, maxStallNanos: unavailableAfterNanos + int64(c.Linger),
		partitions: make([]partitionHealth, partitions), brokers: map[int32]*brokerHealth{},
	}
	for p := range w.partitions {
		w.partitions[p].inSync = true
	}
	return w
}

// partitionStatus reports whether kgo has a leader for partition p, whether a record would be
// acknowledged soon, whether all replicas are in sync, and how many bytes are pending. The caller
// must hold the mutex.
func (w *healthTracker) partitionStatus(at int64, p int) (usable, available, inSync bool, bytes int64) {
	leader, _, err := w.client.PartitionLeader(w.topic, int32(p))
	usable = leader >= 0 && err == nil
	if !usable || p >= len(w.partitions) {
		return usable, usable, true, 0
	}
	q := &w.partitions[p]
	available = q.pendingRecords == 0 || at-q.lastProgressAt <= w.maxStallNanos // a longer stall means that the client is retrying
	if b := w.brokers[leader]; b != nil {
		available = available && !b.disconnected && (len(b.inFlightSentAt) == 0 || at-b.inFlightSentAt[0] <= unavailableAfterNanos)
	}
	return usable, available, q.inSync, q.pendingBytes
}

func (w *healthTracker) brokerFor(id int32) *brokerHealth {
	b := w.brokers[id]
	if b == nil {
		b = &brokerHealth{}
		w.brokers[id] = b
	}
	return b
}

// OnNewClient is a kgo hook that stores the client.
func (w *healthTracker) OnNewClient(client *kgo.Client) { w.client = client }

// OnBrokerConnect is a kgo hook that records whether a connection attempt succeeded.
func (w *healthTracker) OnBrokerConnect(meta kgo.BrokerMetadata, _ time.Duration, _ net.Conn, err error) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	b := w.brokerFor(meta.NodeID)
	b.disconnected = err != nil
	b.clearInFlight()
}

// OnBrokerWrite is a kgo hook that records when a produce request was sent.
func (w *healthTracker) OnBrokerWrite(meta kgo.BrokerMetadata, key int16, _ int, _, _ time.Duration, err error) {
	if key != int16(kmsg.Produce) || err != nil || w.isAcksZero {
		return
	}
	w.mutex.Lock()
	defer w.mutex.Unlock()
	b := w.brokerFor(meta.NodeID)
	if b.earlyResponses > 0 {
		b.earlyResponses--
		return
	}
	b.inFlightSentAt = append(b.inFlightSentAt, nowNanos())
}

// OnBrokerE2E is a kgo hook that runs when a request completes or fails. Responses arrive in
// request order.
func (w *healthTracker) OnBrokerE2E(meta kgo.BrokerMetadata, key int16, e2e kgo.BrokerE2E) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	switch key {
	case int16(kmsg.Produce):
		b := w.brokerFor(meta.NodeID)
		switch {
		case e2e.Err() != nil: // one failure also fails the connection's other requests
			b.disconnected = true
			b.clearInFlight()
		case len(b.inFlightSentAt) > 0:
			b.inFlightSentAt = b.inFlightSentAt[1:]
		default:
			b.earlyResponses++
		}
	case int16(kmsg.Metadata):
		if e2e.Err() == nil && !w.refreshPending {
			w.refreshPending = true
			time.AfterFunc(metadataSettleDelay, w.refreshISRState)
		}
	}
}

// OnProduceRecordPartitioned is a kgo hook that counts a record as pending on its partition.
func (w *healthTracker) OnProduceRecordPartitioned(r *kgo.Record, _ int32) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if q := w.partitionFor(r); q != nil {
		if q.pendingRecords == 0 {
			q.lastProgressAt = nowNanos()
		}
		q.pendingRecords++
		q.pendingBytes += int64(len(r.Value))
	}
}

// OnProduceRecordUnbuffered is a kgo hook that removes a completed record from its partition's
// pending count.
func (w *healthTracker) OnProduceRecordUnbuffered(r *kgo.Record, _ error) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if q := w.partitionFor(r); q != nil && q.pendingRecords > 0 {
		q.lastProgressAt = nowNanos()
		q.pendingRecords--
		q.pendingBytes -= int64(len(r.Value))
	}
}

// partitionFor returns the state of a record's partition, or nil if the record has no valid
// partition.
func (w *healthTracker) partitionFor(r *kgo.Record) *partitionHealth {
	if r.Partition < 0 || int(r.Partition) >= len(w.partitions) {
		return nil
	}
	return &w.partitions[r.Partition]
}

// refreshISRState updates each partition's in-sync flag from the client's cached metadata. It sends
// no request unless kgo considers its cache invalid.
func (w *healthTracker) refreshISRState() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	request := kmsg.NewPtrMetadataRequest()
	topic := kmsg.NewMetadataRequestTopic()
	topic.Topic = new(w.topic)
	request.Topics = append(request.Topics, topic)
	response, err := w.client.RequestCachedMetadata(ctx, request, unlimitedMetadataAge)
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.refreshPending = false
	if err != nil {
		return
	}
	for _, t := range response.Topics {
		for i := range t.Partitions {
			if p := &t.Partitions[i]; int(p.Partition) < len(w.partitions) {
				w.partitions[p.Partition].inSync = len(p.ISR) >= len(p.Replicas)
			}
		}
	}
}
