package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A servicePublisher describes how a service publishes records to Kafka.
type servicePublisher struct {
	firstProducer producerID // producer that belongs to the first instance of the service
	waitsForAck   bool       // whether the service waits for the broker's acknowledgement, not only for buffer space
	reachesKafka  bool       // whether the service, or one that it calls, publishes
}

// A recordSizeSampler draws the sizes of the records that services publish while they handle one of
// the scenario's request workloads.
type recordSizeSampler struct {
	sizes  workload.SizeSampler
	random rng.Stream
}

// A publishedRecord holds the extra state of a record that a service has published.
type publishedRecord struct {
	requestStartedAt     sim.Time // start time of the service request that caused this record, or 0 if there is none
	requestWorkloadIndex int32    // index into Spec.Requests of the workload that made the request
	waitingServiceCallID int64    // ID of the service call that waits for this record to be published, or 0
	// whether the service call waits for the broker's acknowledgement, not only for buffer space
	waitsForAck bool
}

// Publish sends a service's record through the producer of the service instance, and returns its ID.
func (cl *clients) Publish(now sim.Time, p services.PublishedRecord) int32 {
	pub := &cl.servicePublishers[p.ServiceIndex]
	i := cl.cluster.activeInstance(pub.firstProducer + producerID(p.InstanceIndex))
	s := &cl.cluster.producers[i]
	sizes := &s.recordSizeSampler
	random := &s.recordSizeRNG
	if p.RequestSourceIndex >= 0 {
		sizes = &cl.callerRecordSizes[p.RequestSourceIndex].sizes
		random = &cl.callerRecordSizes[p.RequestSourceIndex].random
	}
	if p.IsShadow { // No user waits for this record, so it does not count in view.age.
		p.RequestStart = 0
	}
	id := recordID(len(cl.cluster.records))
	for len(cl.cluster.servicePublishedRecords) < int(id) {
		cl.cluster.servicePublishedRecords = append(cl.cluster.servicePublishedRecords, publishedRecord{})
	}
	cl.cluster.servicePublishedRecords = append(cl.cluster.servicePublishedRecords, publishedRecord{
		p.RequestStart, int32(max(0, p.RequestSourceIndex)), p.CompletionTicket, pub.waitsForAck,
	})
	cl.cluster.metrics.readWaits.tracePublish(id, i, p.Wait)
	cl.produceRecord(now, i, s.nextPartition(), sizes.Next(random))
	if cl.cluster.producers[i].down {
		cl.notifyPublisher(now, id, false)
	}
	return int32(id)
}

// onRecordBuffered unblocks a service that was waiting only for space in the producer's buffer.
func (cl *clients) onRecordBuffered(now sim.Time, id recordID) {
	if int(id) < len(cl.cluster.servicePublishedRecords) && !cl.cluster.servicePublishedRecords[id].waitsForAck {
		cl.notifyPublisher(now, id, true)
	}
}

// notifyBatchPublishers reports the outcome of a batch to the services that are waiting for its
// records.
func (cl *clients) notifyBatchPublishers(now sim.Time, id batchID, outcome producer.DeliveryOutcome) {
	if len(cl.cluster.servicePublishedRecords) == 0 || outcome == producer.OutcomeSplit {
		return
	}
	for r := cl.cluster.batches[id].firstRecord; r >= 0; r = cl.cluster.records[r].nextInBatch {
		if outcome == producer.OutcomeAcked {
			cl.cluster.tracePublishAck(now, r, id)
		}
		cl.notifyPublisher(now, r, outcome == producer.OutcomeAcked)
	}
}

// notifyPublisher reports a record's success or failure to the service that is waiting for it, if
// any.
func (cl *clients) notifyPublisher(now sim.Time, id recordID, ok bool) {
	if int(id) < len(cl.cluster.servicePublishedRecords) &&
		cl.cluster.servicePublishedRecords[id].waitingServiceCallID != 0 {
		cl.services.CompletePublish(now, cl.cluster.servicePublishedRecords[id].waitingServiceCallID, ok)
		cl.cluster.servicePublishedRecords[id].waitingServiceCallID = 0
	}
}
