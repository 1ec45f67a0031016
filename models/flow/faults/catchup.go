package faults

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A PartitionCatchUp records how long the returning replicas of one partition need to get back in
// sync.
type PartitionCatchUp struct {
	Partition int32
	Duration  time.Duration // time to catch up; extends past the end of the run if the replicas never do
}

// NeedsCatchUp reports whether the brokers return and then have to fetch the data that they missed.
// A network partition has its own catch-up job.
func (b *BrokerFault) NeedsCatchUp() bool {
	return b.Downtime != scenario.Forever && b.Partition == nil &&
		(b.Kind != scenario.BrokerPause || b.Downtime >= minPauseForCatchUp || b.ReplacementFault != nil)
}

// LosesLogs reports whether the brokers return with empty disks.
func (b *BrokerFault) LosesLogs() bool {
	return b.ReplacementFault != nil || b.Kind == scenario.DiskLoss
}

// catchUpsFromPartition returns the catch-up times of partition p and all later partitions.
func (b *BrokerFault) catchUpsFromPartition(p int32) []PartitionCatchUp {
	i, _ := slices.BinarySearchFunc(b.PartitionCatchUps, p, func(c PartitionCatchUp, p int32) int {
		return cmp.Compare(c.Partition, p)
	})
	return b.PartitionCatchUps[i:]
}

// OutOfSyncTimeOfPartitions returns the time from the fault until all replicas of partitions first to end-1
// are in sync again.
func (b *BrokerFault) OutOfSyncTimeOfPartitions(first, end int32) time.Duration {
	if b.Downtime == scenario.Forever {
		return scenario.Forever
	}
	longest := time.Duration(0)
	for _, c := range b.catchUpsFromPartition(first) {
		if c.Partition >= end {
			break
		}
		longest = max(longest, c.Duration)
	}
	return b.outOfSyncTimeWith(longest)
}

// MinCatchUpTime is the shortest catch-up or log recovery time that is added to a broker's
// outage. Shorter times are ignored, because the batch model's simulation of the fault already
// includes about this much.
const MinCatchUpTime = time.Second

// minPauseForCatchUp is the shortest broker_pause fault after which the broker's catch-up is
// simulated. The impact of a shorter pause depends on its exact length, so no catch-up time may
// be added to that length.
const minPauseForCatchUp = 2 * time.Minute

// MinRejoinTime is the minimum time from a broker's return until its replicas are in sync. It
// covers startup and rejoining the ISR.
const MinRejoinTime = 20 * time.Second
