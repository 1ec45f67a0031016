package autoscale

import "math"

// kedaLagReader models KEDA's Kafka scaler, which computes lag from a group's offsets
// (pkg/scalers/kafka_scaler.go).
type kedaLagReader struct {
	lagThreshold    float64 // KEDA's lagThreshold: the target lag per member, in records
	resetToEarliest bool    // whether KEDA's offsetResetPolicy is earliest
	// whether a partition without a committed offset counts lag from its log start offset (KEDA 2.21 and later)
	countsLagFromLogStart bool
	// KEDA's scaleToZeroOnInvalidOffset: a partition without a committed offset has no lag
	scaleToZeroOnInvalidOffset bool
	excludePersistentLag       bool // ignore partitions whose committed offset has not moved
	allowIdleConsumers         bool // allow more members than partitions
	limitToLaggingPartitions   bool // KEDA's limitToPartitionsWithLag: at most one member per partition with lag
	// KEDA's ensureEvenDistributionOfPartitions: the group size must divide the partition count
	ensureEvenDistribution   bool
	previousCommittedOffsets []int64 // committed offsets at the last read by the operator or the HPA
}

// A kedaReading holds the values that a KEDA trigger reports for a group.
type kedaReading struct {
	reportedValue   float64 // metric value that KEDA reports to the HPA
	uncappedValue   float64 // metric value before it is capped according to the partition count
	activationValue float64 // value that the operator compares with the activation threshold
	hasFailed       bool    // the trigger returned an error instead of these values
}

// read computes the lag that KEDA reports for the given offsets. One missing offset fails the whole
// reading (getConsumerAndProducerOffsets).
func (k *kedaLagReader) read(state *GroupState) kedaReading {
	if state.HasMissingOffsets {
		return kedaReading{hasFailed: true}
	}
	partitions := state.Partitions
	if !k.excludePersistentLag && !k.limitToLaggingPartitions {
		total := k.totalLag(partitions)
		return k.capLagAtPartitionCount(total, total, partitionCount(partitions), 0)
	}
	for len(k.previousCommittedOffsets) < len(partitions) {
		k.previousCommittedOffsets = append(k.previousCommittedOffsets, NotCommitted)
	}
	var total, activationLag int64
	lagging := 0
	for i := range partitions {
		p := &partitions[i]
		lag := k.partitionLag(p)
		countedLag := lag
		if k.excludePersistentLag && p.Committed != NotCommitted && k.previousCommittedOffsets[i] == p.Committed {
			countedLag = 0
		}
		k.previousCommittedOffsets[i] = p.Committed
		total += countedLag
		activationLag += lag
		if countedLag > 0 {
			lagging++
		}
	}
	return k.capLagAtPartitionCount(float64(max(0, total)), float64(activationLag), len(partitions), lagging)
}

// totalLag returns the sum of the lag of all partitions.
func (k *kedaLagReader) totalLag(partitions []PartitionOffsets) float64 {
	var total int64
	for i := range partitions {
		if p := &partitions[i]; p.Committed != NotCommitted {
			total += p.LogEnd - p.Committed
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
		return p.LogEnd - p.Committed
	case k.scaleToZeroOnInvalidOffset:
		return 0
	case !k.resetToEarliest:
		return 1
	case k.countsLagFromLogStart:
		return p.LogEnd - p.LogStart
	}
	return p.LogEnd
}

// capLagAtPartitionCount caps the reported lag so that the HPA does not request more members than
// there are partitions. Like KEDA, it applies the cap only if lag/threshold, rounded down, exceeds
// the partition count. The HPA rounds lag/threshold up, so it can still request one member too
// many.
func (k *kedaLagReader) capLagAtPartitionCount(total, activationLag float64, partitions, lagging int) kedaReading {
	reading := kedaReading{reportedValue: total, uncappedValue: total, activationValue: activationLag}
	if k.allowIdleConsumers && !k.limitToLaggingPartitions && !k.ensureEvenDistribution {
		return reading
	}
	if k.ensureEvenDistribution {
		reading.reportedValue = k.lagThreshold * float64(groupSizeForEvenDistribution(partitions, total/k.lagThreshold))
	}
	bound := partitions
	if k.limitToLaggingPartitions {
		bound = lagging
	}
	if math.Floor(reading.reportedValue/k.lagThreshold) > float64(bound) {
		reading.reportedValue = float64(bound) * k.lagThreshold
	}
	return reading
}

// groupSizeForEvenDistribution returns the smallest divisor of the partition count that is not less
// than the needed number of members. It returns the partition count if there is no such divisor.
func groupSizeForEvenDistribution(partitions int, needed float64) int {
	for n := 1; n < partitions; n++ {
		if partitions%n == 0 && float64(n) >= needed {
			return n
		}
	}
	return partitions
}

// IsLagCapped reports whether KEDA capped a reported lag at the partition count. In that case the
// desired size, which follows from the full lag, is larger than the reported lag calls for.
func (c *Config) IsLagCapped(reportedLag float64, desiredMembers int) bool {
	return c.Kind == "keda" && c.Metric == "lag" && c.Words["metric_type"] != "value" &&
		reportedLag > 0 && float64(desiredMembers) > math.Ceil(reportedLag/c.Parameters["lag_threshold"])
}
