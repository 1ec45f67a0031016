package consumers

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// An arrival starts a standby group. From the moment at which the original group has left, the records that it had
// not processed are the standby group's lag. The offsets move when the members start.
type arrival struct {
	*scenario.StandbyGroup
	groupSwitch
	source *group
	// sourceByStream holds the position in source.streams of the stream that each of the group's streams copies, or
	// setup.NoIndex if its records exist only on the standby.
	sourceByStream []int
	processedUntil []sim.Time // by partition, when the last record arrives that the original group has processed
	readsFrom      sim.Time   // when the oldest record arrived that the group processes
	readableAt     sim.Time   // when the members can first read all partitions, or Never
}

// scheduleArrival prepares a standby group, which has formed without members.
func (st *Stage) scheduleArrival(g *group, x *scenario.StandbyGroup) {
	a := &arrival{
		StandbyGroup:   x,
		groupSwitch:    st.newGroupSwitch(g, nil),
		source:         st.groups[x.Group],
		readsFrom:      sim.Time(x.ResumeAt),
		readableAt:     sim.Never,
		sourceByStream: slices.Repeat([]int{setup.NoIndex}, len(g.streams)),
		processedUntil: make([]sim.Time, len(g.partitions)),
	}
	g.arrival = a
	if a.source == nil || !a.source.isAbsent() {
		return
	}
	own := st.StreamsOfGroup(g.index)
	for k, stream := range st.StreamsOfGroup(x.Group) {
		if i := slices.Index(own, st.CopyOnStandby(x, stream)); i >= 0 {
			a.sourceByStream[i] = k
		}
	}
	g.residence.measured.From = a.source.residence.measured.To
	g.residence.running.From = sim.Time(x.ResumeAt)
	g.scheduleAction(g.residence.measured.From, a.takeOver)
	g.scheduleAction(sim.Time(x.ResumeAt), a.resume)
}

// sourcePosition returns the position of the original group in the partition whose records a stream copies to partition
// p. A mirror keeps partition numbers. If the topics differ in size, one partition stands for those that are mixed.
func (a *arrival) sourcePosition(p, stream int) *position {
	in := &a.source.streams[a.sourceByStream[stream]]
	first := slices.IndexFunc(a.source.partitions, func(x groupPartition) bool {
		return x.topicIndex == in.groupTopicIndex
	})
	return &a.source.departure.positions[first+a.group.partitions[p].partitionNumber%in.PartitionCount()]
}

// sumOverCopies sums a number of records over the copied streams of a partition, and returns the partition's share.
func (a *arrival) sumOverCopies(p int, records func(stream int) float64) (sum float64) {
	x := &a.group.partitions[p]
	for k, source := range a.sourceByStream {
		if s := &a.group.streams[k]; source != setup.NoIndex && s.groupTopicIndex == x.topicIndex {
			sum += float64(s.currentFractionOfPartition(x.partitionNumber) * records(k))
		}
	}
	return sum
}

// copiedRecords returns how many copies a partition has received by the given time.
func (a *arrival) copiedRecords(p int, at sim.Time) float64 {
	return a.sumOverCopies(p, func(k int) float64 { return a.group.streams[k].unabortedRecordsBetween(0, at) })
}

// processedRecords returns how many copies in a partition the original group has processed, even if they never arrive.
func (a *arrival) processedRecords(p int) float64 {
	return a.sumOverCopies(p, func(k int) float64 {
		return a.source.writtenRecords(a.sourceByStream[k], 0, a.sourcePosition(p, k).processedUntil)
	})
}

// timeOfCopy returns when a partition has received the given number of copies, or the last one before until.
func (a *arrival) timeOfCopy(p int, copies float64, until sim.Time) sim.Time {
	return firstTimeAt(min(copies, a.copiedRecords(p, until)), until, func(at sim.Time) float64 {
		return a.copiedRecords(p, at)
	})
}

// takeOver gives each partition the backlog that follows the records which the original group has processed.
func (a *arrival) takeOver() {
	g := a.group
	oldest := a.group.now
	g.metrics.memberCountChangedAt = g.now
	for p := range g.partitions {
		x := &g.partitions[p]
		a.processedUntil[p] = a.timeOfCopy(p, a.processedRecords(p), min(sim.Time(a.ResumeAt), g.timeline.runEnd))
		x.backlog = nil
		x.baselineInFlightRecords = 0
		x.aboveHighWatermark = backlog.Range{}
		x.unownedSince = sim.Time(a.StopAt)
		if x.blockedSince <= g.now { // Otherwise the standby is down, and its producers give up the records until then.
			x.blockedSince = a.nextArrival(p, a.processedUntil[p])
		}
		oldest = min(oldest, x.blockedSince)
	}
	if g.waits != nil {
		g.waits.unassigned.pause(timespan.Span{From: oldest, To: g.now}, only(wait.MembersDown.On(wait.Consumer)))
	}
}

// nextArrival returns when a partition next receives a record, so that an empty backlog has no age.
func (a *arrival) nextArrival(p int, after sim.Time) sim.Time {
	g := a.group
	return rounding.FirstTimeAbove(after, max(after, g.timeline.loadEnd), 0, func(at sim.Time) float64 {
		return g.partitionArrivals(&g.partitions[p], timespan.Span{From: after, To: at})
	})
}

// resume moves the offsets and starts the members.
func (a *arrival) resume() {
	g := a.group
	if g.waits != nil {
		g.waits.hasFailedOver = true
	}
	for topic := range g.retentionByTopic {
		g.retentionByTopic[topic].CatchUp(g.now)
	}
	for p := range g.partitions {
		a.moveOffset(p)
	}
	for k, unprocessed := range g.unprocessedByStream() {
		g.unprocessedCountsByStream[k].elsewhere = max(0, g.writtenRecords(k, 0, g.now)-unprocessed)
	}
	for i := range int32(g.desiredMemberCount()) {
		g.scheduleEvent(memberEvent{at: g.now.Add(g.spec.Startup), member: i, kind: memberStarts})
	}
	g.noteWhenReadable(g.now, g.timeline.loadEnd, func() { a.readableAt = g.now })
}

// moveOffset sets the offset at which the first owner of a partition starts.
func (a *arrival) moveOffset(p int) {
	g := a.group
	x := &a.group.partitions[p]
	log := &g.retentionByTopic[x.topicIndex]
	logStart := max(0, log.Start())
	how := way.ClusterSwitch
	switch translated, hasCheckpoint := a.translatedPosition(p); {
	case a.Switch.Offsets == scenario.LatestOffsets:
		a.skipUncopiedRecords(p, a.processedUntil[p], how)
		g.seekToEnd(int32(p))
	case a.Switch.Offsets == scenario.EarliestOffsets:
		a.skipUncopiedRecords(p, logStart, log.DeletionWay())
		a.rewindTo(p, logStart, how)
		if a.processedRecords(p) > 0 {
			a.rewindBeforeRun(int32(p), startOfLog, how)
		}
	case hasCheckpoint && translated >= logStart:
		a.skipUncopiedRecords(p, translated, how)
		a.rewindTo(p, translated, how)
	case resetsToLatest(&g.spec.Config):
		how = way.UntranslatedOffsets
		x.resetToLatest = way.UntranslatedOffsets
		a.skipUncopiedRecords(p, a.processedUntil[p], how)
	default:
		how = way.UntranslatedOffsets
		a.skipUncopiedRecords(p, logStart, log.DeletionWay())
		a.rewindTo(p, logStart, how)
	}
	// A mirror that is behind the original group delivers processed records later, whatever the offset.
	late := min(a.processedRecords(p), a.copiedRecords(p, g.timeline.runEnd)) - a.copiedRecords(p, g.now)
	if late >= 1 {
		g.metrics.rewoundByTopic[x.topicIndex] += late
		g.metrics.addDuplicates(x.topicIndex, g.countOf(how, late, g.now))
	}
}

// translatedPosition returns when the record at a partition's translated offset arrived. A checkpoint covers only
// the records that had been mirrored by then.
func (a *arrival) translatedPosition(p int) (at sim.Time, hasCheckpoint bool) {
	var checkpointAt sim.Time
	copies := a.sumOverCopies(p, func(k int) float64 {
		x := a.sourcePosition(p, k)
		hasCheckpoint = hasCheckpoint || x.translatedOffset >= 0
		checkpointAt = max(checkpointAt, x.checkpointAt)
		return a.source.writtenRecords(a.sourceByStream[k], 0, x.translatedUntil)
	})
	return a.timeOfCopy(p, copies, checkpointAt), hasCheckpoint
}

// skipUncopiedRecords drops the records that exist only on the standby, and that precede both the given time and the
// partition's backlog.
func (a *arrival) skipUncopiedRecords(p int, until sim.Time, how way.Way) {
	g := a.group
	x := &a.group.partitions[p]
	for k, source := range a.sourceByStream {
		if s := &g.streams[k]; source == setup.NoIndex && s.groupTopicIndex == x.topicIndex {
			records := s.currentFractionOfPartition(x.partitionNumber) *
				g.writtenRecords(k, 0, min(until, a.processedUntil[p]))
			g.countDropped(&g.unprocessedCountsByStream[k], g.countOf(how, records, g.now))
		}
	}
}

// rewindTo puts the records that have arrived since the given time in front of a partition's backlog. The copies among
// them are processed for the second time.
func (a *arrival) rewindTo(p int, from sim.Time, how way.Way) {
	g := a.group
	x := &a.group.partitions[p]
	to := a.processedUntil[p]
	a.readsFrom = min(a.readsFrom, from)
	if from >= to {
		return
	}
	copies := a.copiedRecords(p, to) - a.copiedRecords(p, from)
	from = min(a.nextArrival(p, from), to)
	x.backlog = slices.DeleteFunc(slices.Insert(x.backlog, 0,
		backlog.Range{Count: copies, From: from, To: to, Partition: int32(p), Redelivered: true},
		backlog.Range{
			Count:     g.partitionArrivals(x, timespan.Span{From: from, To: to}) - copies,
			From:      from,
			To:        to,
			Partition: int32(p),
		},
	), func(l backlog.Range) bool { return l.Count <= backlog.Epsilon })
	g.metrics.rewoundByTopic[x.topicIndex] += copies
	g.noteRewind(x, how, g.now)
}

// ReadableOnStandbyAt returns when a standby group could first read all its partitions, or Never.
func (o Outcome) ReadableOnStandbyAt() sim.Time { return o.group.arrival.readableAt }

// ReadsRecordsOf reports whether the group reads the records that reach its topics at the given time. Only a failover
// limits them.
func (o Outcome) ReadsRecordsOf(at sim.Time) bool {
	if a := o.group.arrival; a != nil {
		return at >= a.readsFrom
	}
	return at < o.group.residence.measured.To
}

// IsNewOnStandby reports whether a standby group reads records in Streams()[k] that the original
// group cannot have seen.
func (o Outcome) IsNewOnStandby(k int) bool {
	return o.group.arrival != nil && o.group.arrival.sourceByStream[k] == setup.NoIndex
}
