package brokerload

import (
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// PartitionsWrittenAtOnce returns for how many partitions of its first topic a producer instance
// fills batches at a time.
func PartitionsWrittenAtOnce(spec *scenario.Spec, p *scenario.Producer) int {
	switch partitions := spec.Topics[p.Topic].Partitions; {
	case p.Keys.Count > 0 && p.Keys.Hash != kafkaconfig.NoKeyHash:
		return min(p.Keys.Count, partitions)
	case clientrules.ProducerOf(p.Client).Keyless.IsPerRecord():
		return partitions
	}
	return 1
}

// ReservedBatchCount returns for how many open batches a producer instance reserves batch.size, however few records
// they hold. It is 0 if the library takes memory for each record instead.
func ReservedBatchCount(spec *scenario.Spec, p *scenario.Producer) int {
	if !clientrules.ProducerOf(p.Client).AllocatesBatches {
		return 0
	}
	return PartitionsWrittenAtOnce(spec, p) * len(p.TopicIndexes())
}

// CanOpenBatchesFillBuffer reports whether the open batches of a producer instance need more than its buffer.
func CanOpenBatchesFillBuffer(spec *scenario.Spec, p *scenario.Producer) bool {
	return int64(ReservedBatchCount(spec, p))*int64(p.Config.BatchSize) > p.Config.BufferMemory
}
