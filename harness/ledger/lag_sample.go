package ledger

import (
	"cmp"
	"slices"
	"time"
)

// maxLagSampleAge is how long a lag sample is used as the current lag. High watermarks are polled
// every 50 ms, and the responses take some additional time.
const maxLagSampleAge = 80 * time.Millisecond

// A watermarkSample is a high watermark reported by the broker that the cluster metadata listed as
// the partition's leader at that time.
type watermarkSample struct {
	at            scenarioTime
	partition     Partition
	highWatermark int64
}

// A lagSample holds a partition's high watermark and a consumer group's offsets at the same point
// in time. They must be taken together: comparing a 50 ms old high watermark with the current
// position would show too little lag, or none.
type lagSample struct {
	valid                                    bool
	at                                       scenarioTime
	highWatermark, position, committedOffset int64
}

// collectWatermarkSamples gathers the high watermarks of all partitions in time order. It keeps
// only those reported by the broker that the cluster metadata listed as leader at the time.
func (a *runAnalyzer) collectWatermarkSamples() {
	a.forEachPartition(func(partition Partition, b *partitionLedger) {
		intervalIndex := 0
		for i := range b.watermarks {
			m := &b.watermarks[i]
			for intervalIndex+1 < len(b.stateIntervals) && b.stateIntervals[intervalIndex+1].startTime <= m.at {
				intervalIndex++
			}
			if !m.inferredFromPoll && m.leader == b.stateIntervals[intervalIndex].leader {
				a.watermarkSamples = append(a.watermarkSamples, watermarkSample{m.at, partition, m.highWatermark})
			}
		}
	})
	slices.SortStableFunc(a.watermarkSamples, func(x, y watermarkSample) int { return cmp.Compare(x.at, y.at) })
}

// updateLagSamples processes the watermark samples up to now, pairing each with the offsets that
// the consumer groups had at that time.
func (a *runAnalyzer) updateLagSamples(now scenarioTime) {
	for ; a.nextWatermarkSampleIndex < len(a.watermarkSamples) &&
		a.watermarkSamples[a.nextWatermarkSampleIndex].at <= now; a.nextWatermarkSampleIndex++ {
		l := &a.watermarkSamples[a.nextWatermarkSampleIndex]
		for g := range a.groupLedgers {
			b := &a.groupLedgers[g]
			if partitionIndex, subscribed := b.indexByPartition[l.partition]; subscribed {
				a.applyGroupEventsUntil(b, l.at)
				s := &b.partitionStates[partitionIndex]
				s.lastLagSample = lagSample{true, l.at, l.highWatermark, s.position, max(s.committedOffset, 0)}
				b.resumeIfNothingToRead(s, l)
			}
		}
	}
}

// lagSampleAt returns the latest lag sample of a group's partition. If that sample is too old, it
// returns the last known high watermark with the group's current offsets.
func (a *runAnalyzer) lagSampleAt(b *groupLedger, partitionIndex int, now scenarioTime) lagSample {
	s := &b.partitionStates[partitionIndex]
	if s.lastLagSample.valid && now-s.lastLagSample.at <= maxLagSampleAge {
		return s.lastLagSample
	}
	return lagSample{
		true,
		now,
		a.partitionLedgerOf(b.partitions[partitionIndex]).highWatermark,
		s.position,
		max(s.committedOffset, 0),
	}
}
