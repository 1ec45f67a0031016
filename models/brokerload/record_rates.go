package brokerload

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// RecordRatesByTopic returns the mean records per second of each topic, including forwarded records.
func RecordRatesByTopic(spec *scenario.Spec) []float64 {
	oneByteEach := *spec
	oneByteEach.Producers = slices.Clone(spec.Producers)
	for i := range oneByteEach.Producers {
		oneByteEach.Producers[i].RecordSize.Mean = 1
		oneByteEach.Producers[i].Config.CompressionRatio = 1
	}

	rates := oneByteEach.PartitionWriteRatesByTopic(0)
	for t := range rates {
		rates[t] *= float64(spec.Topics[t].Partitions)
	}
	return rates
}
