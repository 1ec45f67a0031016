package producer

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// RecordsPerStickyPartition returns how many records without a key a client writes to one partition
// before it picks the next, if each record has the given size and a batch of its own
// (updateStickyPartition and stickyPartitionKgo).
func RecordsPerStickyPartition(client scenario.Client, c *scenario.ProducerConfig, size unit.Bytes) float64 {
	if client == scenario.Librdkafka { // Each record lingers and then takes about a millisecond.
		return max(1, math.Ceil(float64(c.Librdkafka.StickyLinger)/float64(c.Linger+time.Millisecond)))
	}
	if client != scenario.Java {
		return math.Ceil(float64(KgoBytesPerStickyPartition) / float64(size))
	}
	return max(1, math.Ceil(float64(c.BatchSize)/(float64(JavaBatchOverhead)+EstimatedCompressedSize(c, float64(size)))))
}

// StickyRunAtRate is RecordsPerStickyPartition for an instance that sends the given records per second
// without waiting for acknowledgements. size is the size after compression.
func StickyRunAtRate(client scenario.Client, c *scenario.ProducerConfig, size unit.Bytes, rate float64) float64 {
	bytes := c.BatchSize
	switch client {
	case scenario.Librdkafka:
		return 1 + float64(rate*c.Librdkafka.StickyLinger.Seconds())
	case scenario.FranzGo:
		bytes = KgoBytesPerStickyPartition
	case scenario.Java:
	}
	return math.Ceil(float64(bytes) / float64(max(1, size)))
}
