package ledger

import (
	"slices"
	"time"
)

// maxLagSampleAge is how long a lag sample is used as the current lag. High watermarks are polled
// every 50 ms, and the responses take some additional time.
const maxLagSampleAge = 80 * time.Millisecond

// A watermarkSample is a high watermark that a partition's registered leader reported at one point
// in time.
type watermarkSample struct {
	at        runTime
	partition Partition
	hw        int64
}

// A lagSample holds a partition's high watermark and a consumer group's offsets at the same point
// in time. They must be taken together: comparing a 50 ms old high watermark with the current
// position would show too little lag, or none.
type lagSample struct {
	valid                   bool
	at                      runTime
	hw, position, committed int64
}

// collectWatermarkSamples lists, in time order, the high watermarks that the registered leaders of
// all partitions reported.
func (a *runAnalyzer) collectWatermarkSamples() {
	a.eachPartition(func(partition Partition, b *partitionLedger) {
		span := 0
		for i := range b.watermarks {
			m := &b.watermarks[i]
			for span+1 < len(b.intervals) && b.intervals[span+1].from <= m.at {
				span++
			}
			if !m.inferred && m.leader == b.intervals[span].leader {
				a.watermarkSamples = append(a.watermarkSamples, watermarkSample{m.at, partition, m.hw})
			}
		}
	})
	slices.SortStableFunc(a.watermarkSamples, func(x, y watermarkSample) int { return compareTimes(x.at, y.at) })
}

// updateLagSamples processes the watermark samples up to now, pairing each with the offsets that
// the consumer groups had at that time.
func (a *runAnalyzer) updateLagSamples(now runTime) {
	for ; a.nextWatermarkSample < len(a.watermarkSamples) && a.watermarkSamples[a.nextWatermarkSample].at <= now; a.nextWatermarkSample++ {
		l := &a.watermarkSamples[a.nextWatermarkSample]
		for g := range a.groups {
			b := &a.groups[g]
			if partitionIndex, subscribed := b.partitionIndex[l.partition]; subscribed {
				a.advanceGroup(b, l.at)
				s := &b.partitionStates[partitionIndex]
				s.lastLagSample = lagSample{true, l.at, l.hw, s.position, max(s.committed, 0)}
			}
		}
	}
}

// lagSampleAt returns the latest lag sample of a group's partition. If that sample is too old, it
// returns the last known high watermark with the group's current offsets.
func (a *runAnalyzer) lagSampleAt(b *groupLedger, partitionIndex int, now runTime) lagSample {
	s := &b.partitionStates[partitionIndex]
	if s.lastLagSample.valid && now-s.lastLagSample.at <= maxLagSampleAge {
		return s.lastLagSample
	}
	return lagSample{true, now, a.partition(b.partitions[partitionIndex]).hw, s.position, max(s.committed, 0)}
}
