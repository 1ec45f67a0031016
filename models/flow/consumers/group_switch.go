package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/cleaners"
	"github.com/kafkasim/kafkasim/models/flow/disks"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/mirror"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A groupSwitch is a group_switch fault that is no failover (failover.go): the members stop, and then
// restart at the offsets that they find in a mirror of their topics. As in the batch model, the mirror
// has every record, so the group's own topics stand for it.
type groupSwitch struct {
	run            *setup.Run
	cleaners       *cleaners.Stage
	disks          *disks.Stage
	group          *group
	fault          *scenario.Fault
	stoppedMembers []int32
	// by partition, the highest offset that MirrorMaker 2 has translated; -1 if there is none
	translatedOffsets []kafka.Offset
}

func (st *Stage) newGroupSwitch(g *group, f *scenario.Fault) groupSwitch {
	return groupSwitch{
		run: st.Run, cleaners: st.Cleaners, disks: st.Disks, group: g, fault: f,
		translatedOffsets: slices.Repeat([]kafka.Offset{-1}, len(g.partitions)),
	}
}

// scheduleGroupSwitches schedules the group_switch faults of a group.
func (st *Stage) scheduleGroupSwitches(g *group) {
	for i := range st.Spec.Faults {
		f := &st.Spec.Faults[i]
		if f.Kind != scenario.GroupSwitchToMirror || f.Target.Group != g.index {
			continue
		}
		if x := st.StandbyGroups.Replacing(g.index); x != nil && x.Switch == f.Switch {
			st.scheduleDeparture(g, x)
			continue
		}
		s := new(st.newGroupSwitch(g, f))
		g.scheduleAction(sim.Time(f.At), func() {
			if !s.stopMembers() {
				st.Warn(faults.SkippedFaultWarning(i, f))
			}
		})
		if f.Switch.Offsets != scenario.TranslatedOffsets || f.Duration == scenario.Forever {
			continue
		}
		for _, at := range mirror.CheckpointTimes(st.Seed, g.spec.Name, f.Switch.Every, f.At+f.Duration,
			func(mirror.Checkpoint) bool { return true }) {
			g.scheduleAction(sim.Time(at), s.translateOffsets)
		}
	}
}

// stopMembers closes the running members, and reports whether there were any.
func (s *groupSwitch) stopMembers() bool {
	g := s.group
	for i := range g.membership.Members {
		if m := &g.membership.Members[i]; m.Up && !m.Paused && !m.Leaving {
			s.stoppedMembers = append(s.stoppedMembers, int32(i))
			g.applyEvent(&memberEvent{at: g.now, member: int32(i), kind: memberLeaves})
		}
	}
	if len(s.stoppedMembers) > 0 {
		g.scheduleAction(g.now.Add(s.fault.Duration), s.finish)
	}
	return len(s.stoppedMembers) > 0
}

// translateOffsets simulates one checkpoint of MirrorMaker 2, which never moves an offset backward.
func (s *groupSwitch) translateOffsets() {
	for p := range s.group.partitions {
		s.translatedOffsets[p] = max(s.translatedOffsets[p], s.group.translatedOffset(p))
	}
}

// translatedOffset returns the offset to which MirrorMaker 2 translates a partition's committed offset now, or -1 if
// the group has committed nothing.
func (g *group) translatedOffset(p int) kafka.Offset {
	end := g.logEndOffset(p, g.now)
	uncommitted, hasBacklog := g.partitionBacklog(int32(p), g.now)
	if !hasBacklog {
		uncommitted = end - g.logEndOffset(p, max(0, g.members[g.partitions[p].ownerIndex].lastCommitTime(g, g.now)))
	}
	if committed := kafka.Offset(end - uncommitted); committed > 0 {
		return mirror.TranslateOffset(committed, kafka.Offset(end))
	}
	return -1
}

// nextCheckOfClosingMembers returns when to check again whether all members have stopped. The checks become rarer as
// the wait grows, because a member that retries a record may never stop.
func (g *group) nextCheckOfClosingMembers(since sim.Time) sim.Time {
	return g.now.Add(min(max(g.now.Sub(since)/setup.LagAgeToStepRatio, setup.ShortestGroupStep), longestGroupStep))
}

// finish moves the group's offsets and restarts the members, as soon as they have all stopped.
func (s *groupSwitch) finish() {
	g := s.group
	if slices.ContainsFunc(s.stoppedMembers, func(i int32) bool {
		return g.membership.Members[i].Up && g.membership.Members[i].Leaving
	}) {
		g.scheduleAction(g.nextCheckOfClosingMembers(sim.Time(s.fault.At+s.fault.Duration)), s.finish)
		return
	}
	g.applyOwnershipChanges()
	for topic := range g.retentionByTopic {
		g.retentionByTopic[topic].CatchUp(g.now)
	}
	for _, p := range g.blockedPartitions {
		if g.partitions[p].ownerIndex == noOwner {
			s.moveOffset(p)
		}
	}
	for _, i := range s.stoppedMembers {
		g.scheduleEvent(memberEvent{at: g.now.Add(g.spec.Startup), member: i, kind: memberStarts})
	}
}

// moveOffset sets the offset at which the next owner of a partition starts.
func (s *groupSwitch) moveOffset(p int32) {
	g := s.group
	x := &s.group.partitions[p]
	logStart := g.logEndOffset(int(p), max(0, g.retentionByTopic[x.topicIndex].Start()))
	switch translated := float64(s.translatedOffsets[p]); {
	case s.fault.Switch.Offsets == scenario.LatestOffsets:
		g.seekToEnd(p)
	case s.fault.Switch.Offsets == scenario.EarliestOffsets:
		g.rewind(p, logStart, way.ClusterSwitch)
		s.rewindBeforeRun(p)
		// With full logs, offsets were translated before the run.
	case translated >= logStart, logStart == 0 && g.retentionByTopic[x.topicIndex].PriorRate() > 0:
		g.rewind(p, max(0, translated), way.ClusterSwitch)
	case !resetsToLatest(&g.spec.Config): // Without a valid offset, the consumer follows auto.offset.reset.
		g.rewind(p, logStart, way.UntranslatedOffsets)
	default:
		x.resetToLatest = way.UntranslatedOffsets
	}
}

// rewindBeforeRun adds the records that a full log still holds from before the run to the front of
// a partition's backlog.
func (s *groupSwitch) rewindBeforeRun(p int32) {
	run := s.run
	g := s.group
	x := &s.group.partitions[p]
	topic := g.spec.Topics[x.topicIndex]
	log := &g.retentionByTopic[x.topicIndex]
	if log.PriorRate() == 0 || log.Start() > 0 || x.partitionNumber >= run.TopicAt(topic, -1).Partitions {
		return
	}
	bytes := run.SpecAt(g.now).RetainedBytes(topic, log.PriorRate(), g.now.Sub(0), setup.MeanRetentionExcess)
	bytes = s.disks.LimitByEarlierRetention(bytes, topic, log.PriorRate(), g.now, setup.MeanRetentionExcess)
	seconds := bytes/log.PriorRate() - g.now.Sub(0).Seconds()
	if l := s.cleaners.CleanedLog(topic, x.partitionNumber); l != nil && l.Bytes.PriorRate > 0 {
		seconds = (l.Size(g.now.Seconds()) - l.SizeSince(0, g.now.Seconds())) / l.Bytes.PriorRate
	}
	if seconds <= 0 {
		return
	}
	log.IncludePriorRecords(-sim.Time(timespan.Scale(time.Second, seconds)))
	old := backlog.Range{From: log.Start(), Partition: p, Redelivered: true}
	for k := range g.streams {
		if in := &g.streams[k]; in.groupTopicIndex == x.topicIndex {
			meanRate := in.unabortedRecordsBetween(0, sim.Time(run.Spec.Duration)) / run.Spec.Duration.Seconds()
			old.Count += float64(in.currentFractionOfPartition(x.partitionNumber) * meanRate * seconds)
		}
	}
	g.metrics.rewoundByTopic[x.topicIndex] += old.Count
	x.backlog = slices.Insert(x.backlog, 0, old)
	g.noteRewind(x, way.ClusterSwitch, g.now)
}

// logEndOffset returns how many of the run's records one of the group's partitions has received by
// the given time, without those that the group skips because they are aborted.
func (g *group) logEndOffset(p int, at sim.Time) (offset float64) {
	x := &g.partitions[p]
	for k := range g.streams {
		if s := &g.streams[k]; s.groupTopicIndex == x.topicIndex {
			offset += float64((1 - s.abortedFraction) * s.RecordsInPartition(x.partitionNumber, at))
		}
	}
	return offset
}

// seekToEnd makes the next owner of a blocked partition start at the current end of the log. Until
// then, the records before it still count as lag.
func (g *group) seekToEnd(p int32) {
	x := &g.partitions[p]
	if x.recordsVisibleAt <= g.now { // Otherwise the new records are still waiting in their producers.
		g.moveArrivalsToBacklog(p)
	}
	x.skipsUntil = g.now
	x.resetToLatest = way.None
}

// applySeek skips the part of a newly assigned partition's backlog that seekToEnd has passed.
func (g *group) applySeek(x *groupPartition) {
	if x.skipsUntil == 0 {
		return
	}
	kept := x.backlog[:0]
	for _, l := range x.backlog {
		if l.To <= x.skipsUntil {
			g.dropRecords(&l, nil, x.topicIndex, way.ClusterSwitch)
			continue
		}
		if l.From < x.skipsUntil { // Later arrivals have extended the range.
			var skipped backlog.Range
			skipped, l = l.Split(l.Count * float64(x.skipsUntil-l.From) / float64(l.To-l.From))
			g.dropRecords(&skipped, nil, x.topicIndex, way.ClusterSwitch)
		}
		kept = append(kept, l)
	}
	x.backlog = kept
	x.skipsUntil = 0
	x.baselineInFlightRecords = 0
}

// rewind moves the position in a blocked partition back to the given offset, so that the records
// from there on are processed again.
func (g *group) rewind(p int32, offset float64, how way.Way) {
	x := &g.partitions[p]
	x.skipsUntil = 0
	x.resetToLatest = way.None
	position := g.logEndOffset(int(p), g.now) - g.blockedBacklog(p, g.now)
	if position-offset <= backlog.Epsilon {
		return
	}
	g.metrics.rewoundByTopic[x.topicIndex] += position - offset
	timeOf := func(offset float64) sim.Time {
		return rounding.FirstTimeAbove(0, g.now, offset, func(at sim.Time) float64 {
			return g.logEndOffset(int(p), at)
		})
	}
	x.backlog = slices.Insert(x.backlog, 0, backlog.Range{
		Count:       position - offset,
		From:        timeOf(offset),
		To:          timeOf(max(offset, position-1)),
		Partition:   p,
		Redelivered: true,
	})
	g.noteRewind(x, how, g.now)
}

// resetsToLatest reports whether a group's consumers skip to the end of a partition for which they
// find no offset.
func resetsToLatest(c *scenario.ConsumerConfig) bool {
	return !c.ResetEarliest && !c.ResetNone && c.ResetDuration == 0
}
