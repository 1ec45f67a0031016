package flow

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// These constants mirror the partitioners in models/kafka/producer.
const (
	kgoBytesPerStickyPartition = 64 * unit.KiB
	// customPartitionerReactionTime is how long a request goes unanswered before a custom partitioner
	// avoids its broker.
	customPartitionerReactionTime = 500 * time.Millisecond
)

// avoidStalledPartitions reduces the records that join the given stalls of one incident if their
// producers have no keys. In a network partition or without a controller quorum, a stalled partition
// keeps its leader for a long time, so only the length of its queue steers records away from it.
func (sm *simulation) avoidStalledPartitions(stalls []streamStall) {
	factors := make([]float64, len(stalls))
	for i, x := range stalls {
		s := &sm.streams[x.streamIndex]
		if factors[i] = 1; sm.spec.Producers[s.producerIndex].Keys.Count > 0 || x.stallsNewRecordsUntil <= x.from {
			continue
		}
		stalledFraction, middle := 0.0, x.from+(x.stallsNewRecordsUntil-x.from)/2
		for _, other := range stalls {
			if other.streamIndex == x.streamIndex && other.contains(middle) {
				stalledFraction += other.recordFraction
			}
		}
		p := &sm.spec.Producers[s.producerIndex]
		seconds := x.stallsNewRecordsUntil.Sub(x.from).Seconds()
		evenShare := s.offeredRecords(x.from, x.stallsNewRecordsUntil) / float64(p.Instances*s.partitionCount)
		if evenShare > 0 && stalledFraction < allRecordsFractionThreshold {
			factors[i] = min(1, recordsSentToStalledPartition(p, s, evenShare/seconds, seconds, 1-stalledFraction)/evenShare)
		}
	}
	for i := range stalls {
		stalls[i].recordFraction *= factors[i]
	}
}

// recordsSentToStalledPartition returns how many records without a key one producer instance sends to
// a partition that stalls for the given seconds. evenRate is the records/s per partition without a
// stall, and healthy is the fraction of the partitions that do not stall.
//
// Both default partitioners pick a partition with q waiting records 1 + q/u times less often than an
// empty one. u is one batch for Java (BuiltInPartitioner.nextPartition) and one record for kgo
// (PartitionByBackup). The queue therefore grows as
//
//	dq/dt = evenRate / (1 + healthy × q/u)
//
// until its records start to expire. It then holds the records of one delivery timeout.
func recordsSentToStalledPartition(p *scenario.Producer, s *recordStream, evenRate, seconds, healthy float64) float64 {
	perWeight, perPick := 1.0, float64(kgoBytesPerStickyPartition)/float64(max(1, p.RecordSize.Mean))
	switch {
	case p.Partitioner != scenario.DefaultPartitioner:
		return evenRate * customPartitionerReactionTime.Seconds()
	case p.Client == scenario.Java && !s.config.AdaptivePartitioner:
		return evenRate * seconds
	case p.Client == scenario.Java:
		perWeight = max(1, float64(s.config.BatchSize)/float64(s.meanRecordBytes))
		perPick = perWeight
	}
	a, timeout := healthy/perWeight, min(seconds, s.config.DeliveryTimeout.Seconds())
	grown := (math.Sqrt(1+float64(2*a*evenRate*timeout)) - 1) / a
	steady := (math.Sqrt(1+float64(4*a*evenRate*timeout)) - 1) / (2 * a)
	return max(perPick, grown) + float64(max(perPick, steady)*(seconds/timeout-1))
}
