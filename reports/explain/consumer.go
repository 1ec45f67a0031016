package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// recordOffset returns a record's offset in the last append of its batch, or -1 if it was never
// appended.
func (ex *explainer) recordOffset(id int32) int64 {
	r := &ex.Records[id]
	appends := ex.leaderAppendsOfBatch(r.Batch)
	if len(appends) == 0 {
		return -1
	}
	return appends[len(appends)-1].BaseOffset + int64(r.IndexInBatch)
}

// findGroupThatMissedRecord returns the first group that reads the record's topic and has not processed
// the record.
func (ex *explainer) findGroupThatMissedRecord(id int32) (group int32, found bool) {
	done := map[int32]bool{}
	for i := range ex.ProcessedRecords {
		if ex.ProcessedRecords[i].Record == id {
			done[ex.Members[ex.ProcessedRecords[i].Member].Group] = true
		}
	}
	partition := &ex.Partitions[ex.Batches[ex.Records[id].Batch].Partition]
	for g := range ex.Spec.Groups {
		spec := &ex.Spec.Groups[g]
		retries := partition.RetrySourceTopic != nil && spec.Name == ex.producerOf(id).Name // true if this is the group's own retry topic, which the group always reads
		if retries || slices.Contains(spec.Topics, int(partition.Topic)) && !done[int32(g)] {
			return int32(g), true
		}
	}
	return 0, false
}

// addConsumerGroupSteps adds a consumer group's events between from and to to the timeline: member
// failures and restarts, group state changes, and changes of the owner and the read position of
// partition p.
func (ex *explainer) addConsumerGroupSteps(group, p int32, from, to time.Duration) {
	w := timeWindow{max(from, 0), to} // Start the window no earlier than 0, so that the members' initial startup at time 0 is left out.
	ex.addGroupMemberSteps(group, w)
	for i := range ex.GroupStateChanges {
		if g := &ex.GroupStateChanges[i]; w.contains(g.At) && g.Group == group {
			ex.addBackgroundStep(g.At, "group %s is %s (generation %d)", ex.Spec.Groups[group].Name, g.State, g.Generation)
		}
	}
	for i := range ex.AssignmentChanges {
		if o := &ex.AssignmentChanges[i]; w.contains(o.At) && o.Partition == p && ex.Members[o.Member].Group == group {
			verb := "releases"
			if o.IsAssigned {
				verb = "is assigned"
			}
			ex.addBackgroundStep(o.At, "%s %s %s", ex.MemberName(o.Member), verb, ex.Partitions[p].Name)
		}
	}
	for i := range ex.ConsumerPositionChanges {
		if x := &ex.ConsumerPositionChanges[i]; w.contains(x.At) && x.Partition == p && ex.Members[x.Member].Group == group {
			ex.addBackgroundStep(x.At, "%s starts reading %s at offset %s: %s", ex.MemberName(x.Member), ex.Partitions[p].Name, format.Int(x.Offset), describePositionSource(x.Source))
		}
	}
}

// addGroupMemberSteps adds the process events and processing slowdowns of a group's members.
func (ex *explainer) addGroupMemberSteps(group int32, w timeWindow) {
	first := ex.MemberNode(0)
	isMember := func(node int32) bool { return node >= first && ex.Members[node-first].Group == group }
	for i := range ex.ProcessEvents {
		if l := &ex.ProcessEvents[i]; w.contains(l.At) && isMember(l.Node) {
			ex.addBackgroundStep(l.At, "%s", ex.describeProcessEvent(l))
		}
	}
	for i := range ex.Faults {
		f := &ex.Faults[i]
		spec := &ex.Spec.Faults[f.ScenarioFaultIndex]
		switch {
		case !w.contains(f.At) || !isMember(f.Node) || spec.Kind != scenario.SlowDownstream && spec.Kind != scenario.ConsumerHang:
		case f.IsStart && spec.Kind == scenario.ConsumerHang:
			ex.addBackgroundStep(f.At, "%s: %s hangs; its client keeps sending heartbeats", ex.faultName(f.ScenarioFaultIndex), ex.NodeName(f.Node))
		case f.IsStart:
			ex.addBackgroundStep(f.At, "%s: %s takes %g times as long to process a record", ex.faultName(f.ScenarioFaultIndex), ex.NodeName(f.Node), spec.Factor)
		default:
			ex.addBackgroundStep(f.At, "%s: %s is back to normal speed", ex.faultName(f.ScenarioFaultIndex), ex.NodeName(f.Node))
		}
	}
}

func describePositionSource(why eventlog.StartOffsetSource) string {
	switch why {
	case eventlog.FromCommittedOffset:
		return "the group's committed offset"
	case eventlog.FromEarliest:
		return "no valid offset, and auto.offset.reset=earliest"
	case eventlog.FromLatest, eventlog.FromAutoOffsetReset:
		return "no valid offset, and auto.offset.reset=latest"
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
// to two failed commits after it. It returns the committed offset.
func (ex *explainer) addOffsetCommitSteps(group, p int32, until time.Duration) (offset int64, found bool) {
	var last *eventlog.OffsetCommit
	for i := range ex.OffsetCommits {
		c := &ex.OffsetCommits[i]
		if c.Group == group && c.Partition == p && c.At <= until && c.Error == "" {
			last = c
		}
	}
	if last != nil {
		ex.addTimelineStep(last.At, "%[3]s commits offset %[2]s of %[1]s", ex.Partitions[p].Name, format.Int(last.Offset), ex.MemberName(last.Member))
		offset, found = last.Offset, true
	}
	failed := 0
	for i := range ex.OffsetCommits {
		c := &ex.OffsetCommits[i]
		if c.Group == group && c.Partition == p && c.At <= until && (last == nil || c.At > last.At) && c.Error != "" {
			failed++
			if failed <= 2 {
				ex.addTimelineStep(c.At, "a commit of offset %s fails: %s", format.Int(c.Offset), c.Error)
			}
		}
	}
	return offset, found
}

// explainRetentionLoss explains a record that retention deleted before a group had read it.
func (ex *explainer) explainRetentionLoss(id int32) {
	r := &ex.Records[id]
	p := ex.Batches[r.Batch].Partition
	appends := ex.leaderAppendsOfBatch(r.Batch)
	ex.addAppendSteps(appends, r.IndexInBatch)
	end, _ := ex.findBatchCompletion(r.Batch)
	ex.addAckStep(r.Batch, ex.producerOf(id).Config.Acks)
	var deletion *batchReplicaChange
	for _, h := range ex.trackBatchReplicas(r.Batch) {
		if !h.wasAppended && h.truncationReason == 0 {
			deletion = &h
			break
		}
	}
	at := end.At
	topic := ex.topicOf(p)
	retention := describeRetention(&topic.Config)
	if deletion != nil {
		at = deletion.at
		ex.addTimelineStep(deletion.at, "broker %d deletes the segment that holds it (%s)", deletion.broker+1, retention)
	}
	if group, found := ex.findGroupThatMissedRecord(id); found {
		spec := &ex.Spec.Groups[group]
		ex.explanation.Group = spec.Name
		position := ex.consumerPositionAt(group, p, at)
		ex.addTimelineStep(at, "group %s has not read it: it is at offset %s of %s, and the record is at %s", spec.Name, format.Int(position), ex.Partitions[p].Name, format.Int(ex.recordOffset(id)))
		ex.addConsumerGroupSteps(group, p, r.At-30*time.Second, at)
	}
	ex.addClusterSteps(p, r.At-ex.timelineLookbackDuration(p, r.At), at, -1)
	ex.explanation.FailureMode = "retention"
	ex.addKafkaRule("Retention deletes whole segments by age or size, whether or not any group has read them. Each replica deletes its own segments, and only below the high watermark.",
		"storage/.../log/UnifiedLog.java, deleteOldSegments; core/.../log/LogManager.scala, cleanupLogs")
	ex.addFix(fmt.Sprintf("increase retention (now %s): it must cover the longest consumer outage plus the time to catch up", retention),
		"more disk space on every replica", longerRetentionOverrides(topic)...)
	if group, found := ex.findGroupThatMissedRecord(id); found {
		spec := &ex.Spec.Groups[group]
		if sizes := newConsumerGroupLoad(ex.Spec, spec).largerPodCounts(spec.InitialPodCount()); len(sizes) > 0 {
			ex.addFix("add consumers or speed up processing, so that the group keeps up", "more consumers to run, and at most one per partition is useful",
				newFixContext(ex.Spec, spec).groupOverrides("members", spec.MembersKeyValueForPods(sizes[0]))...)
		}
	}
}

// longerRetentionOverrides returns the overrides that multiply a topic's retention limits by ten.
func longerRetentionOverrides(topic *scenario.Topic) []scenario.Override {
	var overrides []scenario.Override
	const growthFactor = 10
	if c := &topic.Config; c.RetentionTime != scenario.Forever {
		overrides = append(overrides, topicConfigOverride(topic, "retention.ms", growthFactor*c.RetentionTime))
	}
	if c := &topic.Config; c.RetentionBytes != scenario.Unbounded {
		overrides = append(overrides, topicConfigOverride(topic, "retention.bytes", growthFactor*c.RetentionBytes))
	}
	return overrides
}

func describeRetention(c *scenario.TopicConfig) string {
	switch {
	case c.RetentionTime != scenario.Forever && c.RetentionBytes != scenario.Unbounded:
		return fmt.Sprintf("retention.ms %s, retention.bytes %s", format.Duration(c.RetentionTime), format.Bytes(float64(c.RetentionBytes)))
	case c.RetentionBytes != scenario.Unbounded:
		return "retention.bytes " + format.Bytes(float64(c.RetentionBytes))
	case c.RetentionTime != scenario.Forever:
		return "retention.ms " + format.Duration(c.RetentionTime)
	}
	return "no limit"
}

// consumerPositionAt returns the offset after the last record of a partition that a group had processed by
// the given time.
func (ex *explainer) consumerPositionAt(group, p int32, at time.Duration) int64 {
	next := int64(0)
	for i := range ex.ProcessedRecords {
		if r := &ex.ProcessedRecords[i]; r.At <= at && r.Partition == p && ex.Members[r.Member].Group == group {
			next = max(next, r.Offset+1)
		}
	}
	return next
}

// explainSkippedRecord explains a record that a group skipped without processing it.
func (ex *explainer) explainSkippedRecord(id int32) {
	r := &ex.Records[id]
	p := ex.Batches[r.Batch].Partition
	appends := ex.leaderAppendsOfBatch(r.Batch)
	ex.addAppendSteps(appends, r.IndexInBatch)
	ex.addAckStep(r.Batch, ex.producerOf(id).Config.Acks)
	group, found := ex.findGroupThatMissedRecord(id)
	if !found {
		return
	}
	if f := ex.findProcessingFailure(id, group); f != nil {
		ex.explainSkippedAfterFailure(f)
		return
	}
	spec := &ex.Spec.Groups[group]
	offset := ex.recordOffset(id)
	delivery, to := ex.findFirstDelivery(group, p, offset, r.At)
	from := r.At
	if delivery != nil {
		from = delivery.At
		ex.addTimelineStep(delivery.At, "%s polls the record and starts processing it", ex.MemberName(delivery.Member))
	}
	skip := ex.findPositionPastOffset(group, p, offset, from)
	until := to
	if skip != nil {
		until = max(until, skip.At)
	}
	if early := ex.findCommitPastOffset(group, p, offset, until); early != nil {
		ex.addTimelineStep(early.At, "%[3]s commits offset %[2]s of %[1]s, which is past the record", ex.Partitions[p].Name, format.Int(early.Offset), ex.MemberName(early.Member))
	}
	ex.addConsumerGroupSteps(group, p, from-time.Second, until)
	if delivery == nil {
		ex.explainUndeliveredRecord(id, group, until, skip)
		return
	}
	if spec.StoresOffsetsBeforeProcessing() {
		ex.blameOffsetStore(spec)
		return
	}
	ex.explanation.FailureMode = "committed before it was processed"
	ex.addKafkaRule("A group resumes at its committed offset. If a consumer commits records and stops before processing them, the partition's next owner skips them.",
		"clients/.../consumer/internals/ConsumerCoordinator.java (positions are committed, not results)")
	tradeOff := "after a crash or rebalance, records since the last commit are processed again"
	if spec.Commit == scenario.CommitAfterProcessing || spec.Commit == scenario.CommitAfterEachPoll {
		ex.addManualFix("make the application commit only the offsets that it has processed", tradeOff)
		return
	}
	ex.addFix("commit offsets after processing instead of before", tradeOff,
		scenario.Override{Path: "consumers." + spec.Name + ".commit", Value: "after_processing"})
}

// findFirstDelivery returns the first poll that delivered an offset to a member of a consumer
// group, or nil. It also returns when that member next changed state, for example by crashing, or
// the end of the run if it never did.
func (ex *explainer) findFirstDelivery(group, p int32, offset int64, after time.Duration) (*eventlog.Poll, time.Duration) {
	for i := range ex.Polls {
		x := &ex.Polls[i]
		if x.At < after || x.Partition != p || offset < x.FromOffset || offset >= x.ToOffset || ex.Members[x.Member].Group != group {
			continue
		}
		for k := range ex.ProcessEvents {
			if l := &ex.ProcessEvents[k]; l.At >= x.At && l.Node == ex.MemberNode(x.Member) {
				return x, l.At
			}
		}
		return x, ex.EndTime
	}
	return nil, after
}

// findCommitPastOffset returns a successful commit by a consumer group of an offset greater than
// the given one. It prefers the last such commit up to the time until, and otherwise returns the
// first later one. It returns nil if there is none.
func (ex *explainer) findCommitPastOffset(group, p int32, offset int64, until time.Duration) *eventlog.OffsetCommit {
	var last *eventlog.OffsetCommit
	for i := range ex.OffsetCommits {
		if c := &ex.OffsetCommits[i]; c.Group == group && c.Partition == p && c.Error == "" && c.Offset > offset && (last == nil || c.At <= until) {
			last = c
		}
	}
	return last
}

// findPositionPastOffset returns the first event after the given time in which a group member
// started reading a partition beyond an offset, or nil.
func (ex *explainer) findPositionPastOffset(group, p int32, offset int64, after time.Duration) *eventlog.ConsumerPositionChange {
	for i := range ex.ConsumerPositionChanges {
		if x := &ex.ConsumerPositionChanges[i]; x.At >= after && x.Partition == p && x.Offset > offset && ex.Members[x.Member].Group == group {
			return x
		}
	}
	return nil
}

// explainUndeliveredRecord explains a skipped record that was never delivered to any member of the
// group.
func (ex *explainer) explainUndeliveredRecord(id, group int32, until time.Duration, skip *eventlog.ConsumerPositionChange) {
	p, from := ex.Batches[ex.Records[id].Batch].Partition, ex.Records[id].At
	spec, producer := &ex.Spec.Groups[group], ex.producerOf(id)
	ex.explanation.FailureMode = "position past it"
	ex.addClusterSteps(p, from-ex.timelineLookbackDuration(p, from), until, -1)
	if skip != nil && ex.blameClusterFailover(spec, from, skip.At) {
		return
	}
	if skip != nil && skip.Source != eventlog.FromCommittedOffset && skip.Source != eventlog.FromTruncationOffset && skip.Source != eventlog.FromLogStart {
		ex.addKafkaRule("If a group has no committed offset, or the offset is out of range, auto.offset.reset applies. With latest, the consumer skips all existing records.",
			"clients/.../consumer/internals/SubscriptionState.java; ConsumerCoordinator.java, refreshCommittedOffsetsIfNeeded")
		ex.addFix("set auto.offset.reset=earliest", "consumers may reread the log from the start, so processing must be idempotent",
			consumerConfigOverride(spec, "auto.offset.reset", "earliest"))
		return
	}
	ex.addKafkaRule("If a log is truncated below a group's committed offset and then grows again, new records get offsets that the group "+
		"has already passed. A consumer cannot detect this if the offset was committed without a leader epoch.",
		"clients/.../consumer/internals/SubscriptionState.java, maybeCompleteValidation; KIP-320; KAFKA-20507")
	ex.addFix("use acks=all, min.insync.replicas=2 or more and unclean.leader.election.enable=false: they prevent the truncation",
		"writes wait for the whole ISR, and a partition stays offline while its ISR is down",
		append(ex.acksAllOverrides(producer), topicConfigOverride(ex.topicOf(p), "unclean.leader.election.enable", false))...)
	ex.addManualFix("rewind the group after a truncation (kafka-consumer-groups --reset-offsets)", "records are read again, so processing must be idempotent")
}

// explainDuplicateProcessing explains the first record that a group processed twice. It returns
// false if there is none.
func (ex *explainer) explainDuplicateProcessing() bool {
	var reread *eventlog.ProcessedRecord
	n := 0
	for i := range ex.ProcessedRecords {
		if r := &ex.ProcessedRecords[i]; r.IsDuplicate {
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
	group := ex.Members[reread.Member].Group
	spec := &ex.Spec.Groups[group]
	var firstRead *eventlog.ProcessedRecord
	for i := range ex.ProcessedRecords {
		if r := &ex.ProcessedRecords[i]; r.Record == id && !r.IsDuplicate && ex.Members[r.Member].Group == group {
			firstRead = r
			break
		}
	}
	if firstRead == nil {
		return false
	}
	ex.explanation.Title = fmt.Sprintf("%s was processed twice by group %s: %s processed again in this %s.", format.Capitalize(ex.recordName(id)), spec.Name, formatRecordCountPhrase(n), ex.runNoun())
	ex.addTimelineStep(ex.Records[id].At, "the application produces %s", ex.recordName(id))
	ex.addAppendSteps(ex.leaderAppendsOfBatch(ex.Records[id].Batch), ex.Records[id].IndexInBatch)
	ex.addTimelineStep(firstRead.At, "processed by %s: offset %s of %s", ex.MemberName(firstRead.Member), format.Int(firstRead.Offset), ex.Partitions[p].Name)
	from := firstRead.At - time.Second
	if overduePoll := ex.findOverduePoll(firstRead, reread, &spec.Config); overduePoll != nil {
		from = min(from, overduePoll.At-time.Second)
		ex.addTimelineStep(overduePoll.At, "%s polls %s", ex.MemberName(overduePoll.Member), format.Count(ex.polledRecordCount(overduePoll), "record"))
		ex.addTimelineStep(overduePoll.At+spec.Config.MaxPollInterval, "max.poll.interval.ms (%s) expires before the next poll, so %s leaves the group",
			format.Duration(spec.Config.MaxPollInterval), ex.MemberName(overduePoll.Member))
	}
	begin := ex.rereadStartTime(reread, firstRead.At)
	committed, hasCommit := ex.addOffsetCommitSteps(group, p, begin)
	ex.addTimelineStep(reread.At, "processed again, by %s, at offset %s", ex.MemberName(reread.Member), format.Int(reread.Offset))
	ex.addConsumerGroupSteps(group, p, from, reread.At)
	ex.blameDuplicateProcessing(reread, firstRead, spec, committed, hasCommit)
	return true
}

// rereadStartTime returns when the member that reprocessed a record started reading the record's
// partition.
func (ex *explainer) rereadStartTime(reread *eventlog.ProcessedRecord, after time.Duration) time.Duration {
	at := reread.At
	for i := range ex.ConsumerPositionChanges {
		if x := &ex.ConsumerPositionChanges[i]; x.Member == reread.Member && x.Partition == reread.Partition && x.At <= reread.At && x.At >= after {
			at = x.At
		}
	}
	return at
}

// blameDuplicateProcessing determines why a record was processed twice. It sets the explanation's
// failure mode and adds the Kafka rule and the fixes.
func (ex *explainer) blameDuplicateProcessing(reread, firstRead *eventlog.ProcessedRecord, spec *scenario.Group, committed int64, hasCommit bool) {
	if reread.Offset != firstRead.Offset {
		ex.explanation.FailureMode = "written twice"
		ex.addKafkaRule("The record was written to the log twice, and consumers receive both copies.", "see --explain=duplicated.produced")
		ex.suggestIdempotence(reread.Record)
		return
	}
	if overduePoll := ex.findOverduePoll(firstRead, reread, &spec.Config); overduePoll != nil {
		ex.explanation.FailureMode = "too long a poll"
		ex.blameOverduePoll(overduePoll, spec)
		return
	}
	if ex.blameClusterFailover(spec, firstRead.At, reread.At) {
		return
	}
	ex.explanation.FailureMode = "redelivered"
	ex.blameRedelivery(firstRead, reread, spec)
	where := "none had been committed yet"
	if hasCommit {
		where = "here " + format.Int(committed)
	}
	ex.addKafkaRule("A partition's new owner resumes at the group's committed offset ("+where+"), so everything processed since that commit is delivered again. Kafka guarantees at-least-once delivery.", "clients/.../consumer/internals/ConsumerCoordinator.java; group-coordinator/.../OffsetMetadataManager.java")
	switch spec.Commit {
	case scenario.CommitAfterProcessing:
		ex.addFix(fmt.Sprintf("commit after each poll, or lower auto.commit.interval.ms from %s", format.Duration(spec.Config.AutoCommitInterval)),
			"more writes to __consumer_offsets, and after_each_poll waits for each commit",
			scenario.Override{Path: "consumers." + spec.Name + ".commit", Value: "after_each_poll"})
	case scenario.CommitAfterEachPoll:
		ex.addFix(fmt.Sprintf("lower %s from %s", consumerSettingName(spec, "max.poll.records"), formatLimit(spec.Config.MaxPollRecords)), "more polls and commits",
			consumerConfigOverride(spec, "max.poll.records", max(1, min(spec.Config.MaxPollRecords, 500)/10)))
	case scenario.CommitBeforeProcessing: // Suggest no setting, because this mode already commits as early as possible.
	}
	ex.addManualFix("make processing idempotent, or store the offset together with the result", "changes to the application")
}
