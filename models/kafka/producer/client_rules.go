package producer

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/sim"
)

// steps holds the functions that a value of clientrules.Steps stands for.
type steps struct {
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
}

func stepsOf(s clientrules.Steps) steps {
	switch s {
	case clientrules.JavaSteps:
		return steps{
			(*Producer).appendRecordToBufferJava, (*Producer).drainBatchesJava, (*Producer).handleResponseJava,
			(*Producer).handleLostRequestJava, (*Producer).applyMetadataJava, (*Producer).runLimitJava,
		}
	case clientrules.FranzGoSteps:
		return steps{
			(*Producer).appendRecordToBufferKgo, (*Producer).drainBatchesKgo, (*Producer).handleResponseKgo,
			(*Producer).handleLostRequestKgo, (*Producer).applyMetadataKgo, (*Producer).runLimitKgo,
		}
	case clientrules.LibrdkafkaSteps:
		return steps{
			(*Producer).appendRecordLibrdkafka,
			(*Producer).drainBatchesLibrdkafka,
			(*Producer).handleResponseLibrdkafka,
			(*Producer).handleLostRequestLibrdkafka,
			(*Producer).applyMetadataLibrdkafka,
			(*Producer).runLimitLibrdkafka,
		}
	case clientrules.CommonSteps:
	}
	return steps{
		(*Producer).appendRecordCommon, (*Producer).drainBatchesCommon, (*Producer).handleResponseCommon,
		(*Producer).handleLostRequestCommon, (*Producer).applyMetadataCommon, (*Producer).runLimitCommon,
	}
}
