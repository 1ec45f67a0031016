package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A publisher describes how a service publishes records to Kafka.
type publisher struct {
	firstProducer producerID // producer instance of the service's first instance
	waitsForAck   bool       // the service waits for the acknowledgement, not only for buffer space
}

// A recordSizeSampler draws the sizes of the records that services publish for one request load.
type recordSizeSampler struct {
	sizes  workload.SizeSampler
	stream rng.Stream
}

// A publishedRecord holds the extra state of a record that a service has published.
type publishedRecord struct {
	requestStartedAt sim.Time // when the originating request was first made, or 0 if there is none
	caller           int32    // index of the request load that made the request
	waiterID         int64    // identifies the call that waits for this record, or 0
	waitsForAck      bool     // the waiting call needs the acknowledgement, not only buffer space
}

// Publish sends a service's record through the producer of the service instance.
func (cl *clients) Publish(now sim.Time, p services.Publication) {
	pub := &cl.publishers[p.Service]
	i := pub.firstProducer + producerID(p.Instance)
	s := &cl.cluster.producers[i]
	sizes, random := &s.sizes, &s.sizeStream
	if p.Caller >= 0 {
		sizes, random = &cl.callerRecordSizes[p.Caller].sizes, &cl.callerRecordSizes[p.Caller].stream
	}
	id := recordID(len(cl.cluster.records))
	for len(cl.cluster.published) < int(id) {
		cl.cluster.published = append(cl.cluster.published, publishedRecord{})
	}
	cl.cluster.published = append(cl.cluster.published, publishedRecord{p.RequestStart, int32(max(0, p.Caller)), p.Ticket, pub.waitsForAck})
	cl.produceRecord(now, i, s.nextPartition(), sizes.Next(random))
	if cl.cluster.producers[i].down {
		cl.notifyPublisher(now, id, false)
	}
}

// onRecordBuffered unblocks a service that was waiting only for space in the producer's buffer.
func (cl *clients) onRecordBuffered(now sim.Time, id recordID) {
	if int(id) < len(cl.cluster.published) && !cl.cluster.published[id].waitsForAck {
		cl.notifyPublisher(now, id, true)
	}
}

// notifyBatchPublishers reports the outcome of a batch to the services that are waiting for its
// records.
func (cl *clients) notifyBatchPublishers(now sim.Time, b *batchState, outcome producer.Outcome) {
	if len(cl.cluster.published) == 0 || outcome == producer.OutcomeSplit {
		return
	}
	for r := b.firstRecord; r >= 0; r = cl.cluster.records[r].next {
		cl.notifyPublisher(now, r, outcome == producer.OutcomeAcked)
	}
}

// notifyPublisher reports a record's success or failure to the service that is waiting for it, if
// any.
func (cl *clients) notifyPublisher(now sim.Time, id recordID, ok bool) {
	if int(id) < len(cl.cluster.published) && cl.cluster.published[id].waiterID != 0 {
		cl.services.CompletePublish(now, cl.cluster.published[id].waiterID, ok)
		cl.cluster.published[id].waiterID = 0
	}
}
