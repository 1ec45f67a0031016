package producer

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// clientRules holds the steps of producing in which the client libraries differ.
type clientRules struct {
	// appendRecord adds r to a batch and returns the batch and its previous last record. It returns
	// NoBatch if the buffer is full.
	appendRecord func(p *Producer, now sim.Time, r Record) (BatchID, int32)
	// drainBatches collects the batches for one request to a broker.
	drainBatches      func(p *Producer, now sim.Time, id kafka.BrokerID, out []Effect) (drainedBatches, []Effect)
	handleResponse    func(p *Producer, now sim.Time, id kafka.BrokerID, first BatchID, results []BatchResult, out []Effect) []Effect
	handleLostRequest func(p *Producer, now sim.Time, id kafka.BrokerID, first BatchID, code ProduceError, out []Effect) []Effect
	applyMetadata     func(p *Producer, now sim.Time, partitions []PartitionMetadata, out []Effect) []Effect
	// runLimit returns how many further records of the load an open batch can take at once.
	runLimit func(p *Producer, b *Batch) runLimit
	// queuesWithoutMetadata is true if records enter the buffer before the first metadata response.
	queuesWithoutMetadata bool
	// reservesMemoryPerBatch is true if a new batch takes buffer memory, and a record in an open batch takes none.
	reservesMemoryPerBatch bool
}

func rulesOf(client scenario.Client) clientRules {
	switch client {
	case scenario.FranzGo:
		return clientRules{
			(*Producer).appendRecordToBufferKgo, (*Producer).drainBatchesKgo, (*Producer).handleResponseKgo,
			(*Producer).handleLostRequestKgo, (*Producer).applyMetadataKgo, (*Producer).runLimitKgo, false, false,
		}
	case scenario.Librdkafka:
		return clientRules{
			(*Producer).appendRecordLibrdkafka, (*Producer).drainBatchesLibrdkafka, (*Producer).handleResponseLibrdkafka,
			(*Producer).handleLostRequestLibrdkafka, (*Producer).applyMetadataLibrdkafka, (*Producer).runLimitLibrdkafka, true, false,
		}
	case scenario.Java:
	}
	return clientRules{
		(*Producer).appendRecordToBufferJava, (*Producer).drainBatchesJava, (*Producer).handleResponseJava,
		(*Producer).handleLostRequestJava, (*Producer).applyMetadataJava, (*Producer).runLimitJava, false, true,
	}
}
