package ledger

import "github.com/kafkasim/kafkasim/models/result"

// replayTimeline steps through the run at SampleInterval and samples consumer lag, consumer group
// sizes and the time series. Events from before the scenario starts are applied before the first
// sample.
func (a *runAnalyzer) replayTimeline() []result.Series {
	series := a.newSeries()
	a.collectWatermarkSamples()
	point := 0
	last := max(a.lastCompletionTime(), a.serviceHistory.idleSince)
	for now := scenarioTime(0); now <= a.runEnd; now += SampleInterval {
		a.advanceStateTo(now)
		for g := range a.groupLedgers {
			a.sampleConsumerGroup(&a.groupLedgers[g], now)
		}
		if point < a.runObservations.TimeSeriesGrid.Count && now >= a.seriesPointTime(point) {
			a.sampleSeries(series, point, now)
			point++
		}
		if now >= max(a.loadEnd, last) && a.drainedAt == a.runEnd && a.isFullyConsumed(now) {
			a.drainedAt = now
		}
	}
	a.advanceStateTo(a.runEnd)
	for g := range a.groupLedgers {
		b := &a.groupLedgers[g]
		if b.share != nil {
			a.warnAboutUnobservedArchiving(b)
		}
		for partitionIndex := range b.partitionStates {
			a.countCommittedRecords(b, &b.partitionStates[partitionIndex],
				b.finalCommittedOffsets[b.partitions[partitionIndex]], a.runEnd)
			// As in the models, a pause that outlasts the run counts.
			if b.isReading(partitionIndex, a.runEnd) && !a.hasReachedLogEnd(b, partitionIndex) {
				b.markResumed(&b.partitionStates[partitionIndex], a.runEnd)
			}
		}
	}
	a.fillRateSeries(series, point)
	a.fillServiceSeries(series, point)
	return series
}

// lastCompletionTime returns when the last send completed, or the end of the run if any record is
// still pending.
func (a *runAnalyzer) lastCompletionTime() (last scenarioTime) {
	a.forEachRecord(func(_ int, r *trackedRecord) {
		if r.status == sendPending {
			last = a.runEnd
		} else if r.sent {
			last = max(last, r.completedAt)
		}
	})
	return last
}

// hasReachedLogEnd reports whether a group's position in a partition is at the end of the final log.
func (a *runAnalyzer) hasReachedLogEnd(b *groupLedger, partitionIndex int) bool {
	at := b.partitions[partitionIndex]
	return a.partitionLedgerOf(at).log.skipTransactionMarkers(b.partitionStates[partitionIndex].position) >=
		a.runObservations.LogEndOffsets[at]
}

// isFullyConsumed reports whether every partition has a leader and every group has consumed its
// partitions to the log end offset. The partitions of a lost region are exempt, because they never
// return. A group that fails over must have arrived in its standby.
func (a *runAnalyzer) isFullyConsumed(now scenarioTime) bool {
	all := true
	a.forEachPartition(func(_ Partition, b *partitionLedger) { all = all && (b.hasLeader(now) || b.isDestroyed) })
	for g := range a.groupLedgers {
		b := &a.groupLedgers[g]
		for partitionIndex, at := range b.partitions {
			p := a.partitionLedgerOf(at)
			s := &b.partitionStates[partitionIndex]
			if !b.isReading(partitionIndex, a.runEnd) || (p.isDestroyed && !p.hasLeader(now)) {
				continue
			}
			hasArrived := s.standby == nil || s.standby.assignedAt <= now
			all = all && hasArrived && a.hasReachedLogEnd(b, partitionIndex)
		}
	}
	return all
}

func (a *runAnalyzer) advanceStateTo(now scenarioTime) {
	a.updateLagSamples(now)
	a.forEachPartition(func(_ Partition, b *partitionLedger) { b.advanceWatermark(now) })
	for g := range a.groupLedgers {
		a.applyGroupEventsUntil(&a.groupLedgers[g], now)
	}
}

// sampleConsumerGroup adds one sampling interval to the total uptime of the group's consumers.
// After the warm-up it also samples the group's size and lag.
func (a *runAnalyzer) sampleConsumerGroup(b *groupLedger, now scenarioTime) {
	running := b.runningMemberCount(now)
	b.totalConsumerUptime += scenarioTime(running) * SampleInterval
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
	b.committedOffsetLag.Add(committedLag, uint64(SampleInterval))
	b.peakLag.Observe(now, lag, now < a.warmupEnd+SampleInterval)
}

// committedLag returns the number of records between the group's committed offset and the
// partition's high watermark.
func (a *runAnalyzer) committedLag(b *groupLedger, partitionIndex int, now scenarioTime) int64 {
	if !b.isReading(partitionIndex, now) {
		return 0
	}
	s := a.lagSampleAt(b, partitionIndex, now)
	if a.partitionLedgerOf(b.partitions[partitionIndex]).hasLeader(now) && s.highWatermark > s.committedOffset {
		return a.partitionLedgerOf(b.partitions[partitionIndex]).log.countRecords(s.committedOffset, s.highWatermark) -
			b.partitionStates[partitionIndex].share.acknowledged.countFinished(s.committedOffset, s.highWatermark, s.at)
	}
	return 0
}

// hasLeader reports whether the partition has a registered leader at time now. A lost cluster has no
// controller that could remove its leaders.
func (p *partitionLedger) hasLeader(now scenarioTime) bool {
	s := p.stateIntervalAt(now)
	return s.leader >= 0 && (!p.isDestroyed || !s.Leaderless)
}

// groupLag returns a group's lag in records (high watermark minus position, summed over its
// partitions) and the age of the oldest unprocessed record below the high watermark.
func (a *runAnalyzer) groupLag(b *groupLedger, now scenarioTime) (lag int64, oldest scenarioTime) {
	for partitionIndex := range b.partitions {
		p := a.partitionLedgerOf(b.partitions[partitionIndex])
		s := a.lagSampleAt(b, partitionIndex, now)
		if !b.isReading(partitionIndex, now) || !p.hasLeader(now) || s.highWatermark <= s.position {
			continue
		}
		lag += p.log.countRecords(s.position, s.highWatermark) -
			b.partitionStates[partitionIndex].share.handled.countFinished(s.position, s.highWatermark, s.at)
		if r := p.log.oldestRecord(max(s.position, p.log.startOffset), s.highWatermark, s.at); r != nil {
			oldest = max(oldest, s.at-r.scheduledAt)
		}
	}
	return lag, oldest
}
