package ledger

import "github.com/kafkasim/kafkasim/models/result"

// replay steps through the run at SampleInterval and samples consumer lag, group sizes and the time
// series. All events before time 0 are applied before the first sample.
func (a *runAnalyzer) replay() []result.Series {
	series := a.newSeries()
	a.collectWatermarkSamples()
	point, last := 0, max(a.lastCompletionTime(), a.services.idleSince)
	for now := runTime(0); now <= a.end; now += SampleInterval {
		a.advanceAll(now)
		for g := range a.groups {
			a.sampleGroup(&a.groups[g], now)
		}
		if point < a.observed.Grid.Count && now >= a.observed.Grid.Start+runTime(point)*a.observed.Grid.Step {
			a.sampleSeries(series, point, now)
			point++
		}
		if now >= max(a.loadEnd, last) && a.drainedAt == a.end && a.isFullyConsumed(now) {
			a.drainedAt = now
		}
	}
	a.advanceAll(a.end)
	for g := range a.groups {
		b := &a.groups[g]
		for partitionIndex := range b.partitionStates {
			a.countCommittedRecords(b, &b.partitionStates[partitionIndex], b.committed[b.partitions[partitionIndex]], a.end)
		}
	}
	a.fillRateSeries(series, point)
	a.fillServiceSeries(series, point)
	return series
}

// lastCompletionTime returns when the last send completed, or the end of the run if any record is
// still pending.
func (a *runAnalyzer) lastCompletionTime() (last runTime) {
	a.eachRecord(func(_ int, r *record) {
		if r.status == sendPending {
			last = a.end
		} else if r.sent {
			last = max(last, r.completedAt)
		}
	})
	return last
}

// isFullyConsumed reports whether every partition has a leader and every group has consumed its
// partitions to the log end offset.
func (a *runAnalyzer) isFullyConsumed(now runTime) bool {
	all := true
	a.eachPartition(func(_ Partition, b *partitionLedger) { all = all && b.hasLeader(now) })
	for g := range a.groups {
		b := &a.groups[g]
		for partitionIndex, at := range b.partitions {
			all = all && a.partition(at).log.skipMarkers(b.partitionStates[partitionIndex].position) >= a.observed.LogEnd[at]
		}
	}
	return all
}

func (a *runAnalyzer) advanceAll(now runTime) {
	a.updateLagSamples(now)
	a.eachPartition(func(_ Partition, b *partitionLedger) { b.advanceWatermark(now) })
	for g := range a.groups {
		a.advanceGroup(&a.groups[g], now)
	}
}

// sampleGroup accumulates a group's consumer running time. After the warm-up it also samples the
// group's size and lag.
func (a *runAnalyzer) sampleGroup(b *groupLedger, now runTime) {
	running := int64(0)
	for m := range b.members {
		if b.members[m].isRunning(now) {
			running++
		}
	}
	b.memberTime += runTime(running) * SampleInterval
	if now < a.warmupEnd {
		return
	}
	b.memberCount.Add(running, uint64(SampleInterval))
	committedLag := int64(0)
	for partitionIndex := range b.partitions {
		committedLag += a.committedLag(b, partitionIndex, now)
	}
	lag, age := a.groupLag(b, now)
	b.lagRecords.Add(lag, uint64(SampleInterval))
	b.lagTime.Add(int64(age), uint64(SampleInterval))
	b.lagCommitted.Add(committedLag, uint64(SampleInterval))
	b.peakLag.Observe(now, lag, now < a.warmupEnd+SampleInterval)
}

// committedLag returns the number of records between the group's committed offset and the
// partition's high watermark.
func (a *runAnalyzer) committedLag(b *groupLedger, partitionIndex int, now runTime) int64 {
	if s := a.lagSampleAt(b, partitionIndex, now); a.partition(b.partitions[partitionIndex]).hasLeader(now) && s.hw > s.committed {
		return a.partition(b.partitions[partitionIndex]).log.countRecords(s.committed, s.hw)
	}
	return 0
}

// hasLeader reports whether the partition has a registered leader at time now.
func (b *partitionLedger) hasLeader(now runTime) bool { return b.intervalAt(now).leader >= 0 }

// groupLag returns a group's lag in records (high watermark minus position, summed over its
// partitions) and the age of the oldest unprocessed record below the high watermark.
func (a *runAnalyzer) groupLag(b *groupLedger, now runTime) (lag int64, oldest runTime) {
	for partitionIndex := range b.partitions {
		p := a.partition(b.partitions[partitionIndex])
		s := a.lagSampleAt(b, partitionIndex, now)
		if !p.hasLeader(now) || s.hw <= s.position {
			continue
		}
		lag += p.log.countRecords(s.position, s.hw)
		if r := p.log.oldestRecord(max(s.position, p.log.start), s.hw, s.at); r != nil {
			oldest = max(oldest, s.at-r.scheduledAt)
		}
	}
	return lag, oldest
}
