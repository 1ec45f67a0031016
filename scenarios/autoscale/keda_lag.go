package autoscale

import "math"

// kedaLagReader models KEDA's Kafka scaler, which computes lag from a group's offsets
// (pkg/scalers/kafka_scaler.go).
type kedaLagReader struct {
	threshold                float64 // lagThreshold
	resetToEarliest          bool    // offsetResetPolicy is earliest
	countFromLogStart        bool    // KEDA 2.21 and later: without a commit, lag counts from the log start offset
	zeroOnInvalidOffset      bool    // scaleToZeroOnInvalidOffset
	excludePersistentLag     bool    // ignore partitions whose committed offset has not moved
	allowIdleConsumers       bool    // allow more members than partitions
	limitToLaggingPartitions bool    // limitToPartitionsWithLag
	evenDistribution         bool    // ensureEvenDistributionOfPartitions
	previousOffsets          []int64 // committed offsets at the last read by the operator or the HPA
}

// A kedaReading holds the values that a KEDA trigger reports for a group.
type kedaReading struct {
	total           float64 // value reported to the HPA
	uncapped        float64 // total before it is capped by the partition count
	activationValue float64 // value that the operator compares with the activation threshold
}

// read computes the lag that KEDA reports for the given offsets.
func (k *kedaLagReader) read(partitions []PartitionOffsets) kedaReading {
	if !k.excludePersistentLag && !k.limitToLaggingPartitions {
		total := k.totalLag(partitions)
		return k.capLag(total, total, partitionCount(partitions), 0)
	}
	for len(k.previousOffsets) < len(partitions) {
		k.previousOffsets = append(k.previousOffsets, NotCommitted)
	}
	var total, activationLag int64
	lagging := 0
	for i := range partitions {
		p := &partitions[i]
		lag := k.partitionLag(p)
		countedLag := lag
		if k.excludePersistentLag && p.Committed != NotCommitted && k.previousOffsets[i] == p.Committed {
			countedLag = 0
		}
		k.previousOffsets[i] = p.Committed
		total, activationLag = total+countedLag, activationLag+lag
		if countedLag > 0 {
			lagging++
		}
	}
	return k.capLag(float64(max(0, total)), float64(activationLag), len(partitions), lagging)
}

// totalLag returns the sum of the lag of all partitions.
func (k *kedaLagReader) totalLag(partitions []PartitionOffsets) float64 {
	var total int64
	for i := range partitions {
		if p := &partitions[i]; p.Committed != NotCommitted {
			total += p.End - p.Committed
		} else {
			total += k.partitionLag(p)
		}
	}
	return float64(max(0, total))
}

// partitionLag returns the lag that KEDA reports for a partition, including one without a committed
// offset.
func (k *kedaLagReader) partitionLag(p *PartitionOffsets) int64 {
	switch {
	case p.Committed != NotCommitted:
		return p.End - p.Committed
	case k.zeroOnInvalidOffset:
		return 0
	case !k.resetToEarliest:
		return 1
	case k.countFromLogStart:
		return p.End - p.Start
	}
	return p.End
}

// capLag keeps the HPA from requesting more members than there are partitions. Like KEDA, it caps
// the lag rather than the group size, so up to one extra threshold of lag gets through.
func (k *kedaLagReader) capLag(total, activationLag float64, partitions, lagging int) kedaReading {
	reading := kedaReading{total: total, uncapped: total, activationValue: activationLag}
	if k.allowIdleConsumers && !k.limitToLaggingPartitions && !k.evenDistribution {
		return reading
	}
	if k.evenDistribution {
		reading.total = k.threshold * float64(evenGroupSize(partitions, total/k.threshold))
	}
	bound := partitions
	if k.limitToLaggingPartitions {
		bound = lagging
	}
	if math.Floor(reading.total/k.threshold) > float64(bound) {
		reading.total = float64(bound) * k.threshold
	}
	return reading
}

// evenGroupSize returns the smallest divisor of the partition count that is at least needed, or the
// partition count if there is none.
func evenGroupSize(partitions int, needed float64) int {
	for n := 1; n < partitions; n++ {
		if partitions%n == 0 && float64(n) >= needed {
			return n
		}
	}
	return partitions
}
