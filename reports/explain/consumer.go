package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// recordOffset returns a record's offset in the last append of its batch, or -1 if it was never
// appended.
func (t *explainer) recordOffset(id int32) int64 {
	r := &t.Records[id]
	appends := t.appendsOf(r.Batch)
	if len(appends) == 0 {
		return -1
	}
	return appends[len(appends)-1].BaseOffset + int64(r.Index)
}

// groupMissingRecord returns the first group that reads the record's topic and has not processed
// the record.
func (t *explainer) groupMissingRecord(id int32) (group int32, found bool) {
	done := map[int32]bool{}
	for i := range t.ProcessedRecords {
		if t.ProcessedRecords[i].Record == id {
			done[t.Members[t.ProcessedRecords[i].Member].Group] = true
		}
	}
	partition := &t.Partitions[t.Batches[t.Records[id].Batch].Partition]
	for g := range t.Spec.Groups {
		spec := &t.Spec.Groups[g]
		retries := partition.RetrySourceTopic != nil && spec.Name == t.producerOf(id).Name // a group reads its own retry topic
		if retries || slices.Contains(spec.Topics, int(partition.Topic)) && !done[int32(g)] {
			return int32(g), true
		}
	}
	return 0, false
}

// addGroupSteps adds the events between from and to that concern a group's members and state, and
// its assignment and position for a partition.
func (t *explainer) addGroupSteps(group, p int32, from, to time.Duration) {
	w := timeWindow{max(from, 0), to} // excludes the initial start of the members
	t.addMemberSteps(group, w)
	for i := range t.Groups {
		if g := &t.Groups[i]; w.contains(g.At) && g.Group == group {
			t.addContextStep(g.At, "group %s is %s (generation %d)", t.Spec.Groups[group].Name, g.State, g.Generation)
		}
	}
	for i := range t.OwnershipChanges {
		if o := &t.OwnershipChanges[i]; w.contains(o.At) && o.Partition == p && t.Members[o.Member].Group == group {
			verb := "gives up"
			if o.Owns {
				verb = "is assigned"
			}
			t.addContextStep(o.At, "%s %s %s", t.MemberName(o.Member), verb, t.Partitions[p].Name)
		}
	}
	for i := range t.PositionChanges {
		if x := &t.PositionChanges[i]; w.contains(x.At) && x.Partition == p && t.Members[x.Member].Group == group {
			t.addContextStep(x.At, "%s begins to read %s at offset %s: %s", t.MemberName(x.Member), t.Partitions[p].Name, formatCount(x.Offset), describePositionSource(x.Source))
		}
	}
}

// addMemberSteps adds the process events and processing slowdowns of a group's members.
func (t *explainer) addMemberSteps(group int32, w timeWindow) {
	first := t.MemberNode(0)
	isMember := func(node int32) bool { return node >= first && t.Members[node-first].Group == group }
	for i := range t.ProcessEvents {
		if l := &t.ProcessEvents[i]; w.contains(l.At) && isMember(l.Node) {
			t.addContextStep(l.At, "%s", t.describeProcessEvent(l))
		}
	}
	for i := range t.Faults {
		f := &t.Faults[i]
		spec := &t.Spec.Faults[f.Index]
		switch {
		case !w.contains(f.At) || !isMember(f.Node) || spec.Kind != scenario.SlowDownstream:
		case f.IsStart:
			t.addContextStep(f.At, "%s: processing takes %s %g times as long", t.faultName(f.Index), t.NodeName(f.Node), spec.Factor)
		default:
			t.addContextStep(f.At, "%s: %s works at its own pace again", t.faultName(f.Index), t.NodeName(f.Node))
		}
	}
}

func describePositionSource(why eventlog.PositionSource) string {
	switch why {
	case eventlog.FromCommit:
		return "the group's committed offset"
	case eventlog.FromEarliest:
		return "auto.offset.reset=earliest, there being no valid offset"
	case eventlog.FromLatest, eventlog.FromReset:
		return "auto.offset.reset=latest, there being no valid offset"
	case eventlog.FromTruncation:
		return "the log has been cut there"
	case eventlog.FromLogStart:
		return "retention had overtaken it, and franz-go continues with what is left"
	case eventlog.FromDuration:
		return "auto.offset.reset=by_duration, there being no valid offset"
	case eventlog.FromRewind:
		return "franz-go cannot tell what the log has lost, and goes back one minute"
	}
	return "it was told so"
}

// addCommitSteps adds a group's last successful commit for a partition up to the given time, and up
// to two failed commits after it. It returns the committed offset.
func (t *explainer) addCommitSteps(group, p int32, until time.Duration) (offset int64, found bool) {
	var last *eventlog.Commit
	for i := range t.Commits {
		c := &t.Commits[i]
		if c.Group == group && c.Partition == p && c.At <= until && c.Error == "" {
			last = c
		}
	}
	if last != nil {
		t.addStep(last.At, "the group's offset of %s is committed as %s, by %s", t.Partitions[p].Name, formatCount(last.Offset), t.MemberName(last.Member))
		offset, found = last.Offset, true
	}
	failed := 0
	for i := range t.Commits {
		c := &t.Commits[i]
		if c.Group == group && c.Partition == p && c.At <= until && (last == nil || c.At > last.At) && c.Error != "" {
			failed++
			if failed <= 2 {
				t.addStep(c.At, "a commit of offset %s fails: %s", formatCount(c.Offset), c.Error)
			}
		}
	}
	return offset, found
}

// explainRetentionLoss explains a record that retention deleted before a group had read it.
func (t *explainer) explainRetentionLoss(id int32) {
	r := &t.Records[id]
	p := t.Batches[r.Batch].Partition
	appends := t.appendsOf(r.Batch)
	t.addAppendSteps(appends, r.Index)
	end, _ := t.findBatchEnd(r.Batch)
	t.addAckStep(r.Batch, t.producerOf(id).Config.Acks)
	var deletion *batchLocationChange
	for _, h := range t.trackBatchLocations(r.Batch) {
		if !h.isGain && h.lossKind == 0 {
			deletion = &h
			break
		}
	}
	at := end.At
	topic := t.topicOf(p)
	retention := describeRetention(&topic.Config)
	if deletion != nil {
		at = deletion.at
		t.addStep(deletion.at, "broker %d deletes the segment that holds it (%s)", deletion.broker+1, retention)
	}
	if group, found := t.groupMissingRecord(id); found {
		spec := &t.Spec.Groups[group]
		t.explanation.Group = spec.Name
		position := t.positionAt(group, p, at)
		t.addStep(at, "group %s has not read it: it is at offset %s of %s, and the record is at %s", spec.Name, formatCount(position), t.Partitions[p].Name, formatCount(t.recordOffset(id)))
		t.addGroupSteps(group, p, r.At-30*time.Second, at)
	}
	t.addClusterSteps(p, r.At-t.lookbackDuration(p, r.At), at, -1)
	t.explanation.Class = "retention"
	t.addRule("Retention deletes whole segments that are old or too much, read or not: it knows of no group. The leader deletes below its high watermark, and followers by themselves.",
		"storage/.../log/UnifiedLog.java, deleteOldSegments; core/.../log/LogManager.scala, cleanupLogs")
	t.addFix(fmt.Sprintf("a longer retention than %s: longer than the longest outage of a consumer and the time to catch up", retention),
		"disk: the inbound bytes of that time, times the replication_factor", longerRetentionOverrides(topic)...)
	if group, found := t.groupMissingRecord(id); found {
		spec := &t.Spec.Groups[group]
		if sizes := newGroupDemand(t.Spec, spec).largerPodCounts(spec.InitialPods()); len(sizes) > 0 {
			t.addFix("more members, or faster processing, so that the group keeps up", "machines; and no more members than partitions are of use",
				newFixContext(t.Spec, spec).groupOverrides("members", spec.MembersValue(sizes[0]))...)
		}
	}
}

// longerRetentionOverrides returns the overrides that multiply a topic's retention limits by ten.
func longerRetentionOverrides(topic *scenario.Topic) []scenario.Override {
	var overrides []scenario.Override
	const growthFactor = 10
	if c := &topic.Config; c.RetentionTime != scenario.Forever {
		overrides = append(overrides, topicSetting(topic, "retention.ms", growthFactor*c.RetentionTime))
	}
	if c := &topic.Config; c.RetentionBytes != scenario.Unbounded {
		overrides = append(overrides, topicSetting(topic, "retention.bytes", growthFactor*c.RetentionBytes))
	}
	return overrides
}

func describeRetention(c *scenario.TopicConfig) string {
	switch {
	case c.RetentionTime != scenario.Forever && c.RetentionBytes != scenario.Unbounded:
		return fmt.Sprintf("retention.ms %s, retention.bytes %s", formatDuration(c.RetentionTime), result.FormatQuantity(float64(c.RetentionBytes), "bytes"))
	case c.RetentionBytes != scenario.Unbounded:
		return "retention.bytes " + result.FormatQuantity(float64(c.RetentionBytes), "bytes")
	case c.RetentionTime != scenario.Forever:
		return "retention.ms " + formatDuration(c.RetentionTime)
	}
	return "no limit"
}

// positionAt returns the offset after the last record of a partition that a group had processed by
// the given time.
func (t *explainer) positionAt(group, p int32, at time.Duration) int64 {
	next := int64(0)
	for i := range t.ProcessedRecords {
		if r := &t.ProcessedRecords[i]; r.At <= at && r.Partition == p && t.Members[r.Member].Group == group {
			next = max(next, r.Offset+1)
		}
	}
	return next
}

// explainSkippedRecord explains a record that a group skipped without processing it.
func (t *explainer) explainSkippedRecord(id int32) {
	r := &t.Records[id]
	p := t.Batches[r.Batch].Partition
	appends := t.appendsOf(r.Batch)
	t.addAppendSteps(appends, r.Index)
	t.addAckStep(r.Batch, t.producerOf(id).Config.Acks)
	group, found := t.groupMissingRecord(id)
	if !found {
		return
	}
	if f := t.findProcessingFailure(id, group); f != nil {
		t.explainSkippedAfterFailure(f)
		return
	}
	spec := &t.Spec.Groups[group]
	offset := t.recordOffset(id)
	delivery, to := t.findFirstDelivery(group, p, offset, r.At)
	from := r.At
	if delivery != nil {
		from = delivery.At
		t.addStep(delivery.At, "handed to %s, which begins to work on it", t.MemberName(delivery.Member))
	}
	skip := t.findPositionPastOffset(group, p, offset, from)
	until := to
	if skip != nil {
		until = max(until, skip.At)
	}
	if early := t.findCommitPastOffset(group, p, offset, until); early != nil {
		t.addStep(early.At, "the group's offset of %s is committed as %s, past the record, by %s", t.Partitions[p].Name, formatCount(early.Offset), t.MemberName(early.Member))
	}
	t.addGroupSteps(group, p, from-time.Second, until)
	if delivery == nil {
		t.explainUndeliveredRecord(id, group, until, skip)
		return
	}
	t.explanation.Class = "committed before it was processed"
	t.addRule("The group resumes at the committed offset. What was committed when the records were handed out, and was not processed when the member stopped, nobody processes: the next owner begins behind it.",
		"clients/.../consumer/internals/ConsumerCoordinator.java (positions are committed, not results)")
	tradeOff := "records are processed again after a crash or a move of their partition, those since the last commit"
	if spec.Commit == scenario.CommitAfterProcessing || spec.Commit == scenario.CommitAfterEachPoll {
		t.addManualFix("an application that commits what it has processed: the offsets were past that", tradeOff)
		return
	}
	t.addFix("committing after processing or after each poll, not before: the application commits what is done", tradeOff,
		scenario.Override{Path: "consumers." + spec.Name + ".commit", Value: "after_processing"})
}

// findFirstDelivery returns the first poll that delivered an offset to a member of a group, and the
// time of that member's next process event or else the end of the run.
func (t *explainer) findFirstDelivery(group, p int32, offset int64, after time.Duration) (*eventlog.Poll, time.Duration) {
	for i := range t.Polls {
		x := &t.Polls[i]
		if x.At < after || x.Partition != p || offset < x.From || offset >= x.To || t.Members[x.Member].Group != group {
			continue
		}
		for k := range t.ProcessEvents {
			if l := &t.ProcessEvents[k]; l.At >= x.At && l.Node == t.MemberNode(x.Member) {
				return x, l.At
			}
		}
		return x, t.End
	}
	return nil, after
}

// findCommitPastOffset returns a group's last successful commit beyond an offset up to the time
// until, or else the first one after it. It returns nil if there is none.
func (t *explainer) findCommitPastOffset(group, p int32, offset int64, until time.Duration) *eventlog.Commit {
	var last *eventlog.Commit
	for i := range t.Commits {
		if c := &t.Commits[i]; c.Group == group && c.Partition == p && c.Error == "" && c.Offset > offset && (last == nil || c.At <= until) {
			last = c
		}
	}
	return last
}

// findPositionPastOffset returns the first event after the given time in which a group member
// started reading a partition beyond an offset, or nil.
func (t *explainer) findPositionPastOffset(group, p int32, offset int64, after time.Duration) *eventlog.PositionChange {
	for i := range t.PositionChanges {
		if x := &t.PositionChanges[i]; x.At >= after && x.Partition == p && x.Offset > offset && t.Members[x.Member].Group == group {
			return x
		}
	}
	return nil
}

// explainUndeliveredRecord explains a skipped record that was never delivered to any member of the
// group.
func (t *explainer) explainUndeliveredRecord(id, group int32, until time.Duration, skip *eventlog.PositionChange) {
	p, from := t.Batches[t.Records[id].Batch].Partition, t.Records[id].At
	spec, producer := &t.Spec.Groups[group], t.producerOf(id)
	t.explanation.Class = "position past it"
	t.addClusterSteps(p, from-t.lookbackDuration(p, from), until, -1)
	if skip != nil && t.blameClusterSwitch(spec, from, skip.At) {
		return
	}
	if skip != nil && skip.Source != eventlog.FromCommit && skip.Source != eventlog.FromTruncation && skip.Source != eventlog.FromLogStart {
		t.addRule("A member begins where the group's committed offset says, and where there is none, or it is out of range, where auto.offset.reset says: with latest all that is there is passed over.",
			"clients/.../consumer/internals/SubscriptionState.java; ConsumerCoordinator.java, refreshCommittedOffsetsIfNeeded")
		t.addFix("auto.offset.reset=earliest", "records may be read again from the log's start; processing must bear it",
			groupSetting(spec, "auto.offset.reset", "earliest"))
		return
	}
	t.addRule("A group's committed offset is a number. When the log has been cut below it, and grown again, new records stand at offsets that the group has behind it; "+
		"an offset that was committed without its leader epoch cannot be told from a good one.",
		"clients/.../consumer/internals/SubscriptionState.java, maybeCompleteValidation; KIP-320; KAFKA-20507")
	t.addFix("acks=all with min.insync.replicas of 2 or more, and unclean.leader.election.enable=false: they keep the log from being cut",
		"acknowledgements wait for all of the ISR, and a partition without a member of its ISR waits for one",
		append(t.acksAllOverrides(producer), topicSetting(t.topicOf(p), "unclean.leader.election.enable", false))...)
	t.addManualFix("a group that is set back by hand after a log was cut (kafka-consumer-groups --reset-offsets)", "records are read again; processing must bear it")
}

// explainDuplicateProcessing explains the first record that a group processed twice. It returns
// false if there is none.
func (t *explainer) explainDuplicateProcessing() bool {
	var reread *eventlog.ProcessedRecord
	n := 0
	for i := range t.ProcessedRecords {
		if r := &t.ProcessedRecords[i]; r.IsDuplicate {
			if reread == nil {
				reread = r
			}
			n++
		}
	}
	if reread == nil {
		return false
	}
	id, p := reread.Record, reread.Partition
	group := t.Members[reread.Member].Group
	spec := &t.Spec.Groups[group]
	var firstRead *eventlog.ProcessedRecord
	for i := range t.ProcessedRecords {
		if r := &t.ProcessedRecords[i]; r.Record == id && !r.IsDuplicate && t.Members[r.Member].Group == group {
			firstRead = r
			break
		}
	}
	if firstRead == nil {
		return false
	}
	t.explanation.Title = fmt.Sprintf("%s was processed twice by group %s: %s processed again in this run.", capitalize(t.recordName(id)), spec.Name, describeFirstOf(n))
	t.addStep(t.Records[id].At, "generated by the application: %s", t.recordName(id))
	t.addAppendSteps(t.appendsOf(t.Records[id].Batch), t.Records[id].Index)
	t.addStep(firstRead.At, "processed by %s: offset %s of %s", t.MemberName(firstRead.Member), formatCount(firstRead.Offset), t.Partitions[p].Name)
	from := firstRead.At - time.Second
	if overduePoll := t.findOverduePoll(firstRead, reread, &spec.Config); overduePoll != nil {
		from = min(from, overduePoll.At-time.Second)
		t.addStep(overduePoll.At, "%s is handed %s in a poll", t.MemberName(overduePoll.Member), pluralize(t.polledRecordCount(overduePoll), "record"))
		t.addStep(overduePoll.At+spec.Config.MaxPollInterval, "max.poll.interval.ms (%s) is over without another poll: %s leaves the group",
			formatDuration(spec.Config.MaxPollInterval), t.MemberName(overduePoll.Member))
	}
	begin := t.rereadStartTime(reread, firstRead.At)
	committed, hasCommit := t.addCommitSteps(group, p, begin)
	t.addStep(reread.At, "processed again, by %s, at offset %s", t.MemberName(reread.Member), formatCount(reread.Offset))
	t.addGroupSteps(group, p, from, reread.At)
	t.blameDuplicateProcessing(reread, firstRead, spec, committed, hasCommit)
	return true
}

// rereadStartTime returns when the member that reprocessed a record started reading the record's
// partition.
func (t *explainer) rereadStartTime(reread *eventlog.ProcessedRecord, after time.Duration) time.Duration {
	at := reread.At
	for i := range t.PositionChanges {
		if x := &t.PositionChanges[i]; x.Member == reread.Member && x.Partition == reread.Partition && x.At <= reread.At && x.At >= after {
			at = x.At
		}
	}
	return at
}

// blameDuplicateProcessing sets the class and adds the rule and the fixes for a record that was
// processed twice.
func (t *explainer) blameDuplicateProcessing(reread, firstRead *eventlog.ProcessedRecord, spec *scenario.Group, committed int64, hasCommit bool) {
	if reread.Offset != firstRead.Offset {
		t.explanation.Class = "written twice"
		t.addRule("The record stands in the log twice, and each copy is delivered.", "--explain=duplicated.produced tells how it was")
		t.suggestIdempotence(reread.Record)
		return
	}
	if overduePoll := t.findOverduePoll(firstRead, reread, &spec.Config); overduePoll != nil {
		t.explanation.Class = "too long a poll"
		t.blameOverduePoll(overduePoll, spec)
		return
	}
	if t.blameClusterSwitch(spec, firstRead.At, reread.At) {
		return
	}
	t.explanation.Class = "redelivered"
	t.blameRedelivery(firstRead, reread, spec)
	where := "no offset was committed yet"
	if hasCommit {
		where = "which was " + formatCount(committed)
	}
	t.addRule("A partition's new owner begins at the group's committed offset ("+where+"): all that was processed since that commit is delivered once more. "+
		"Kafka promises at least once, and not once.", "clients/.../consumer/internals/ConsumerCoordinator.java; group-coordinator/.../OffsetMetadataManager.java")
	switch spec.Commit {
	case scenario.CommitAfterProcessing:
		t.addFix(fmt.Sprintf("committing after each poll, or a shorter auto.commit.interval.ms than %s", formatDuration(spec.Config.AutoCommitInterval)),
			"more commits: each is a write at acks=all to __consumer_offsets, and after_each_poll waits for it",
			scenario.Override{Path: "consumers." + spec.Name + ".commit", Value: "after_each_poll"})
	case scenario.CommitAfterEachPoll:
		t.addFix(fmt.Sprintf("a smaller max.poll.records than %s", formatLimit(spec.Config.MaxPollRecords)), "more polls and commits for as many records",
			groupSetting(spec, "max.poll.records", max(1, min(spec.Config.MaxPollRecords, 500)/10)))
	case scenario.CommitBeforeProcessing: // the commit had not succeeded when the partition moved
	}
	t.addManualFix("processing that may be done twice (idempotent, or with the offset stored beside the result)", "work in the application, and nothing in Kafka")
}
