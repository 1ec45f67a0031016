package timeline

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// addConsumerGroupSteps adds a consumer group's events between from and to to the timeline: member
// failures and restarts, a failover, group state changes, and changes of the owner and the read position of
// partition p.
func (tl *builder) addConsumerGroupSteps(group, p int32, from, to time.Duration) {
	// Start the window no earlier than 0, so that the members' initial startup at time 0 is left out.
	w := timeWindow{max(from, 0), to}
	tl.addFailoverSteps(group, w)
	tl.addGroupMemberSteps(group, w)
	for i := range tl.GroupStateChanges {
		if g := &tl.GroupStateChanges[i]; w.contains(g.At) && tl.isSameGroup(g.Group, group) {
			tl.addBackgroundStep(g.At, "group %s is %s (generation %d)",
				tl.Spec.Groups[group].Name, g.State, g.Generation)
		}
	}
	for i := range tl.AssignmentChanges {
		if o := &tl.AssignmentChanges[i]; w.contains(o.At) && o.Partition == p && tl.isMemberOf(o.Member, group) {
			verb := "releases"
			if o.IsAssigned {
				verb = "is assigned"
			}
			tl.addBackgroundStep(o.At, "%s %s %s", tl.MemberName(o.Member), verb, tl.Partitions[p].Name)
		}
	}
	for i := range tl.ConsumerPositionChanges {
		x := &tl.ConsumerPositionChanges[i]
		if w.contains(x.At) && x.Partition == p && tl.isMemberOf(x.Member, group) {
			tl.addBackgroundStep(x.At, "%s starts reading %s at offset %s: %s", tl.MemberName(x.Member),
				tl.Partitions[p].Name, format.Int(x.Offset),
				tl.Spec.Groups[group].Vocabulary().Fill(describePositionSource(x.Source)))
		}
	}
}

// addGroupMemberSteps adds the process events and processing slowdowns of a group's members.
func (tl *builder) addGroupMemberSteps(group int32, w timeWindow) {
	first := tl.MemberNode(0)
	isMember := func(node int32) bool { return node >= first && tl.isMemberOf(node-first, group) }
	for i := range tl.ProcessEvents {
		if l := &tl.ProcessEvents[i]; w.contains(l.At) && isMember(l.Node) {
			tl.addBackgroundStep(l.At, "%s", tl.describeProcessEvent(l))
		}
	}
	for i := range tl.Faults {
		f := &tl.Faults[i]
		spec := &tl.Spec.Faults[f.ScenarioFaultIndex]
		switch {
		case !w.contains(f.At) || !isMember(f.Node) || (spec.Kind != scenario.SlowDownstream &&
			spec.Kind != scenario.ConsumerHang):
		case f.IsStart && spec.Kind == scenario.ConsumerHang:
			tl.addBackgroundStep(f.At, "%s: %s hangs; its client keeps sending heartbeats",
				tl.faultName(f.ScenarioFaultIndex), tl.NodeName(f.Node))
		case f.IsStart:
			tl.addBackgroundStep(f.At, "%s: %s takes %g times as long to process a record",
				tl.faultName(f.ScenarioFaultIndex), tl.NodeName(f.Node), spec.Factor)
		default:
			tl.addBackgroundStep(f.At, "%s: %s is back to normal speed", tl.faultName(f.ScenarioFaultIndex),
				tl.NodeName(f.Node))
		}
	}
}

// describePositionSource returns a template for kafkaconfig.Vocabulary.Fill.
func describePositionSource(why eventlog.StartOffsetSource) string {
	switch why {
	case eventlog.FromCommittedOffset:
		return "the group's committed offset"
	case eventlog.FromEarliest:
		return "no valid offset, and <auto.offset.reset=earliest>"
	case eventlog.FromLatest, eventlog.FromAutoOffsetReset:
		return "no valid offset, and <auto.offset.reset=latest>"
	case eventlog.FromTruncationOffset:
		return "the log was truncated at that offset"
	case eventlog.FromLogStart:
		return "retention deleted its position, so franz-go resumes at the log start"
	case eventlog.FromResetByDuration:
		return "no valid offset, and auto.offset.reset=by_duration"
	case eventlog.FromOneMinuteRewind:
		return "franz-go cannot locate the truncation point, so it rewinds by one minute"
	}
	return "an explicit seek"
}

// addOffsetCommitSteps adds a group's last successful commit for a partition up to the given time, and up
// to two failed commits after it.
func (tl *builder) addOffsetCommitSteps(group, p int32, until time.Duration) {
	var last *eventlog.OffsetCommit
	for i := range tl.OffsetCommits {
		c := &tl.OffsetCommits[i]
		if c.Group == group && c.Partition == p && c.At <= until && c.Error == "" {
			last = c
		}
	}
	if last != nil {
		tl.addStep(last.At, "%[3]s commits offset %[2]s of %[1]s", tl.Partitions[p].Name, format.Int(last.Offset),
			tl.MemberName(last.Member))
	}
	failed := 0
	for i := range tl.OffsetCommits {
		c := &tl.OffsetCommits[i]
		if c.Group == group && c.Partition == p && c.At <= until && (last == nil || c.At > last.At) && c.Error != "" {
			failed++
			if failed <= 2 {
				tl.addStep(c.At, "a commit of offset %s fails: %s", format.Int(c.Offset), c.Error)
			}
		}
	}
}

func (tl *builder) groupReadsPartition(group int, p int32) bool {
	return slices.Contains(tl.Spec.Groups[group].Topics, int(tl.Partitions[p].Topic))
}

// findProcessingFailure returns a group's failure to process a record, or nil if there was none.
func (tl *builder) findProcessingFailure(record, group int32) *eventlog.ProcessingFailure {
	for i := range tl.ProcessingFailures {
		if f := &tl.ProcessingFailures[i]; f.Record == record && tl.Members[f.Member].Group == group {
			return f
		}
	}
	return nil
}

// addProcessingFailureSteps adds the first and the last failed attempt to process a record.
func (tl *builder) addProcessingFailureSteps(f *eventlog.ProcessingFailure) {
	tl.addStep(f.FirstAttemptAt, "%s fails to process %s, offset %s of %s", tl.MemberName(f.Member),
		tl.recordName(f.Record), format.Int(f.Offset), tl.Partitions[f.Partition].Name)
	if f.Attempts > 1 {
		tl.addStep(f.LastAttemptAt, "the last of %s attempts fails", format.Int(f.Attempts))
	}
}
