package consumers

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/setup"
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
	rewinder
	fault          *scenario.Fault
	stoppedMembers []int32
	// by partition, the highest offset that MirrorMaker 2 has translated; -1 if there is none
	translatedOffsets []kafka.Offset
}

func (st *Stage) newGroupSwitch(g *group, f *scenario.Fault) groupSwitch {
	return groupSwitch{
		rewinder: st.newRewinder(g), fault: f,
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
	g.expiry.check(g.now)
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
	x.hasExpiredOffset = false
	logStart := g.logEndOffset(int(p), max(0, g.retentionByTopic[x.topicIndex].Start()))
	switch translated := float64(s.translatedOffsets[p]); {
	case s.fault.Switch.Offsets == scenario.LatestOffsets:
		g.seekToEnd(p)
	case s.fault.Switch.Offsets == scenario.EarliestOffsets:
		s.rewindToTime(p, startOfLog, way.ClusterSwitch)
		// With full logs, offsets were translated before the run.
	case translated >= logStart, logStart == 0 && g.retentionByTopic[x.topicIndex].PriorRate() > 0:
		g.rewind(p, max(0, translated), way.ClusterSwitch)
	case !resetsToLatest(&g.spec.Config): // Without a valid offset, the consumer follows auto.offset.reset.
		g.rewind(p, logStart, way.UntranslatedOffsets)
	default:
		x.resetToLatest = way.UntranslatedOffsets
	}
}
