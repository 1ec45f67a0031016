package producer

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// RecordsPerStickyPartition returns how many records without a key a client writes to one partition
// before it picks the next, if each record has the given size and a batch of its own
// (updateStickyPartition and stickyPartitionKgo).
func RecordsPerStickyPartition(client scenario.Client, c *scenario.ProducerConfig, size unit.Bytes) float64 {
	switch clientrules.ProducerOf(client).Keyless {
	case clientrules.RandomPerRecord, clientrules.RoundRobin:
		return 1
	case clientrules.StickyByTime: // Each record lingers and then takes about a millisecond.
		return max(1, math.Ceil(float64(c.Librdkafka.StickyLinger)/float64(c.Linger+time.Millisecond)))
	case clientrules.StickyByBytes:
		return math.Ceil(float64(KgoBytesPerStickyPartition) / float64(size))
	case clientrules.StickyByBatch:
	}
	return max(1,
		math.Ceil(float64(c.BatchSize)/(float64(JavaBatchOverhead)+EstimatedCompressedSize(c, float64(size)))))
}

// StickyRunAtRate is RecordsPerStickyPartition for an instance that sends the given records per second
// without waiting for acknowledgements. size is the size after compression.
func StickyRunAtRate(client scenario.Client, c *scenario.ProducerConfig, size unit.Bytes, rate float64) float64 {
	bytes := c.BatchSize
	switch clientrules.ProducerOf(client).Keyless {
	case clientrules.RandomPerRecord, clientrules.RoundRobin:
		return 1
	case clientrules.StickyByTime:
		return 1 + float64(rate*c.Librdkafka.StickyLinger.Seconds())
	case clientrules.StickyByBytes:
		bytes = KgoBytesPerStickyPartition
	case clientrules.StickyByBatch:
	}
	return math.Ceil(float64(bytes) / float64(max(1, size)))
}
