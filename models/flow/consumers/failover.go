package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/rebalance"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/mirror"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A group that fails over is simulated as two groups. The original one stops its members and leaves its positions in
// a departure. The standby group (failover_arrival.go) is simulated afterwards, and takes over from there.

// A residence is the part of a run that one of the two groups covers. For any other group, it is the whole run.
type residence struct {
	measured timespan.Span // outside it, the group is absent: it has neither lag nor members
	running  timespan.Span // no member starts outside it
}

func wholeRun() residence {
	always := timespan.Span{To: sim.Never}
	return residence{always, always}
}

func (g *group) isAbsent() bool { return !g.residence.measured.Contains(g.now) }

// skipAbsence advances an absent group. Records arrive in its blocked partitions without counting as lag.
func (g *group) skipAbsence(until sim.Time) {
	defer g.sampleForwardBacklog(g.now)
	g.metrics.appendTimeSeriesPoints(g, until, 0, 0)
	g.membership.RunUntil(until)
	g.now = until
}

// A departure is the state that a group leaves behind when it fails over.
type departure struct {
	*scenario.StandbyGroup
	group *group
	// positions holds one entry for each partition. Offsets differ between clusters, so a position is the time at
	// which its record reached the group's topic.
	positions      []position
	unreadByStream []float64 // records that the group never processed in its own cluster
	skippedStreams []int     // positions of the streams whose unread records the group skips
}

type position struct {
	processedUntil, translatedUntil sim.Time
	translatedOffset                kafka.Offset // -1 if no checkpoint has reached the standby
	checkpointAt                    sim.Time
}

// scheduleDeparture schedules the end of a group in its own cluster, and the checkpoints of its offsets until then.
func (st *Stage) scheduleDeparture(g *group, x *scenario.StandbyGroup) {
	d := &departure{
		StandbyGroup: x, group: g, positions: slices.Repeat([]position{{translatedOffset: -1}}, len(g.partitions)),
	}
	g.departure = d
	g.residence.running.To = sim.Time(x.StopAt)
	g.scheduleAction(sim.Time(x.StopAt), d.stopMembers)
	for k, t := range g.spec.Topics {
		m := st.Spec.MirrorOf(t, x.Cluster)
		if m < 0 || x.Switch.Offsets != scenario.TranslatedOffsets || x.ResumeAt == scenario.Forever {
			continue
		}
		for _, at := range mirror.CheckpointTimes(st.Seed, g.spec.Name, x.Switch.Every, x.ResumeAt,
			st.newCheckpointFilter(m, x)) {
			g.scheduleAction(sim.Time(at), func() { d.translateOffsets(k) })
		}
	}
}

// newCheckpointFilter returns the test of whether a checkpoint of a mirror reaches the standby.
func (st *Stage) newCheckpointFilter(mirrorGroup int, x *scenario.StandbyGroup) func(mirror.Checkpoint) bool {
	withoutSource, down := st.Faults.PeriodsWithoutCheckpoints(mirrorGroup)
	for _, stall := range st.Effects.ForwardingStallsOf(mirrorGroup) {
		if stall.To.Sub(stall.From) > x.Switch.Every { // A shorter stall only delays the checkpoint.
			down = append(down, stall.Span)
		}
	}
	down = timespan.Union(down)
	isIn := func(periods []timespan.Span, at time.Duration) bool {
		return slices.ContainsFunc(periods, func(p timespan.Span) bool { return p.Contains(sim.Time(at)) })
	}
	return func(c mirror.Checkpoint) bool {
		return !isIn(withoutSource, c.ReadAt) && !isIn(down, c.ReadAt) && !isIn(down, c.WrittenAt)
	}
}

// translateOffsets simulates one checkpoint of a topic's mirror.
func (d *departure) translateOffsets(topic int) {
	g := d.group
	for p := range g.partitions {
		if g.partitions[p].topicIndex != topic {
			continue
		}
		at := &d.positions[p]
		offset := g.translatedOffset(p)
		if offset >= 0 {
			at.translatedOffset = max(at.translatedOffset, offset)
			at.checkpointAt = g.now
		}
	}
}

// stopMembers closes the members, and kills those that cannot close before the group resumes on the standby. It is
// repeated until none is left.
func (d *departure) stopMembers() {
	g := d.group
	isRunning := false
	for i := range int32(len(g.members)) {
		m := &g.membership.Members[i]
		switch {
		case m.Up && (m.Paused || g.now >= sim.Time(d.ResumeAt)):
			g.applyEvent(&memberEvent{at: g.now, member: i, kind: memberCrashes})
		case m.Up && (!m.Leaving || m.RestartPending):
			g.applyEvent(&memberEvent{at: g.now, member: i, kind: memberLeaves})
		}
		isRunning = isRunning || m.Up
	}
	if isRunning && g.now < sim.Time(d.ResumeAt) {
		g.scheduleAction(min(g.nextCheckOfClosingMembers(sim.Time(d.StopAt)), sim.Time(d.ResumeAt)), d.stopMembers)
		return
	}
	d.leave()
}

// leave notes how far the group has processed each partition, and ends its residence.
func (d *departure) leave() {
	g := d.group
	g.applyOwnershipChanges()
	g.metrics.recordMemberCount(g)
	g.residence.measured.To = g.now
	for p := range g.partitions {
		x := &g.partitions[p]
		if x.blockedSince == sim.Never { // The owner was killed, and its session has yet to expire.
			g.dropPartitionOfKilledOwner(int32(p))
		}
		unprocessed := countUnprocessed(x.backlog) + x.neverVisibleRecords + g.arrivedWhileBlocked(int32(p), g.now)
		d.positions[p].processedUntil = g.timeOfOffset(p, g.logEndOffset(p, g.now)-unprocessed)
		x.unownedSince = sim.Never // The standby group measures the pause.
	}
}

// dropPartitionOfKilledOwner moves the records of a partition from its owner to its backlog.
func (g *group) dropPartitionOfKilledOwner(p int32) {
	g.revokePartition(&rebalance.OwnershipChange{
		At: g.now, Partition: p, Member: g.partitions[p].ownerIndex, CommitAt: sim.Never,
	})
}

// timeOfOffset returns when one of the group's partitions had received the given number of records.
func (g *group) timeOfOffset(p int, offset float64) sim.Time {
	return firstTimeAt(offset, g.now, func(at sim.Time) float64 { return g.logEndOffset(p, at) })
}

// firstTimeAt returns when a growing number of records first reaches a target, or until.
func firstTimeAt(target float64, until sim.Time, records func(sim.Time) float64) sim.Time {
	const roundingError = 1e-3 // records; the counts reach billions
	if target <= roundingError {
		return 0
	}
	return rounding.FirstTimeAbove(0, until, target-roundingError, records)
}

// finishDeparture settles the records that a group has left behind, at the end of the run. The standby group and the
// mirror answer for those that are copied. Others are skipped, unless package regions counts them as destroyed.
func (st *Stage) finishDeparture(d *departure) {
	g := d.group
	if !g.isAbsent() {
		return
	}
	for p := range d.positions {
		at := &d.positions[p]
		at.translatedUntil = min(at.processedUntil, g.timeOfOffset(p, float64(at.translatedOffset)))
	}
	isStranded := sim.Time(d.ResumeAt) < g.now && !st.Faults.IsClusterDestroyed(g.spec.Cluster, g.timeline.runEnd)
	for k, stream := range st.StreamsOfGroup(g.index) {
		e := &g.unprocessedCountsByStream[k]
		d.unreadByStream = append(d.unreadByStream, e.Pending)
		switch {
		case st.CopyOnStandby(d.StandbyGroup, stream) != setup.NoIndex:
			e.elsewhere = e.Pending
			e.Pending = 0
		case isStranded:
			g.countDropped(e, g.countOf(way.ClusterSwitch, e.Pending, sim.Time(d.ResumeAt)))
			e.Pending = 0
			d.skippedStreams = append(d.skippedStreams, k)
		}
	}
}

// SkipRecordsInFlight adds the records that were on their way to a group when it failed over to
// those that it has skipped. The simulation of a group that keeps up processes each record at once,
// and the latency is known only afterwards.
func (o Outcome) SkipRecordsInFlight(inFlight func(*recordstream.Stream) float64) {
	g := o.group
	d := o.group.departure
	if d == nil {
		return
	}
	streams := o.Streams()
	for _, k := range d.skippedStreams {
		records := min(inFlight(streams[k].Stream), streams[k].Processed)
		g.countDropped(&g.unprocessedCountsByStream[k], g.countOf(way.ClusterSwitch, records, sim.Time(d.ResumeAt)))
	}
}

// UnreadAfterFailover returns how many records of each of Streams the group never processed in its own cluster. It is
// nil unless the group has left for a standby.
func (o Outcome) UnreadAfterFailover() []float64 {
	if o.group.departure == nil {
		return nil
	}
	return o.group.departure.unreadByStream
}

// IsPresentAt reports whether the group's measurements cover a time. Only a failover limits them.
func (o Outcome) IsPresentAt(at sim.Time) bool { return o.group.residence.measured.Contains(at) }

// IsAbsent reports whether the group has moved to a standby cluster, or has yet to arrive there.
func (v *View) IsAbsent() bool { return v.group.isAbsent() }
