package impact

import (
	"math"

	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
)

// partitionWeights returns the multiple of an even share that each real partition accepts from a writer. matches is the
// result of matchPartitions. It returns nil if the partitioner ignores slow partitions, or if chance explains the
// differences. Partitions of one class are averaged, because a short sample has few choices for each.
func (r *reducedDegradation) partitionWeights(writer int, topic *sampledTopic, matches []int) []float64 {
	w := &r.Writers[writer]
	acked := topic.ackedByWriter[writer]
	if !clientrules.AvoidsSlowPartitions(&w.Producer) || acked == nil {
		return nil
	}

	classes := r.simulatedPartitionClasses(w.Topic)
	records := map[role]float64{}
	counts := map[role]float64{}
	mean := 0.0
	for p, n := range acked {
		records[classes[p][0]] += n
		counts[classes[p][0]]++
		mean += n / float64(len(acked))
	}

	// The choices of a class are roughly a Poisson count. A choice covers up to two batches (updatePartitionInfo in
	// the Java client's BuiltInPartitioner).
	const standardErrors = 3
	recordsPerChoice := 2 * StickyBytes(&w.Producer) / compressedRecordBytes(&w.Producer)
	isSignificant := false
	weights := make([]float64, len(matches))
	for p, match := range matches {
		class := classes[match][0]
		even := float64(mean * counts[class])
		weights[p] = records[class] / even
		isSignificant = isSignificant || math.Abs(records[class]-even) > standardErrors*math.Sqrt(even*recordsPerChoice)
	}
	if !isSignificant {
		return nil
	}
	return weights
}
