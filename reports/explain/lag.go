package explain

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// MetricLag names the metric of consumer lag, measured as time.
const MetricLag = metricname.LagTime

// A recordWait is the period from a record's append until a group finished processing it, or until
// the end of the run.
type recordWait struct {
	recordID, partitionIndex, memberIndex int32 // the waiting record, its partition, and the consumer that processed it (negative if none did)
	from, to                              time.Duration
}

// explainLag explains the record that waited longest for its consumer. It returns false if no wait
// was long enough to report.
func (ex *explainer) explainLag() bool {
	w := ex.longestRecordWait()
	if ex.explainThrottledRecord(w.to - w.from) {
		return true
	}
	if w.to-w.from < MinReportedDelay {
		return false
	}
	group := ex.laggingGroupOf(&w)
	g, name := &ex.Spec.Groups[group], ex.Partitions[w.partitionIndex].Name
	ex.explanation.Title = fmt.Sprintf("Group %s lagged most on %s: a record produced at %s waited for %s.", g.Name, name, format.DurationInSeconds(ex.Records[w.recordID].At, 3), format.RoundedDuration(w.to-w.from))
	ex.explanation.Group, ex.explanation.stallOrLagDuration = g.Name, w.to-w.from
	ex.addTimelineStep(w.from, "%s is written to %s", ex.recordName(w.recordID), name)
	if w.memberIndex >= 0 {
		ex.addTimelineStep(w.to, "%s processes it", ex.MemberName(w.memberIndex))
	} else {
		ex.addTimelineStep(w.to, "the %s ends, and %s has not processed it", ex.runNoun(), g.Name)
	}
	ex.addConsumerGroupSteps(group, w.partitionIndex, w.from-time.Second, w.to)
	ex.addClusterSteps(w.partitionIndex, w.from-ex.timelineLookbackDuration(w.partitionIndex, w.from), w.to, -1)
	ex.explanation.FailureMode = ex.blameLag(&w, group)
	ex.addLagRule()
	ex.suggestLagFixes(g, w.partitionIndex)
	return true
}

// longestRecordWait returns the longest time that any record waited between being appended and
// being processed by a consumer group.
func (ex *explainer) longestRecordWait() recordWait {
	longest := recordWait{memberIndex: eventlog.NoIndex}
	done := map[[2]int32]bool{} // set of (record ID, group index) pairs that have been processed
	consider := func(w recordWait) {
		if w.to-w.from > longest.to-longest.from {
			longest = w
		}
	}
	appended := ex.firstAppendTimeByBatch()
	for i := range ex.ProcessedRecords {
		r := &ex.ProcessedRecords[i]
		group := ex.Members[r.Member].Group
		done[[2]int32{r.Record, group}] = true
		if ex.Partitions[r.Partition].IsInternalTopic || ex.wasSentToRetryTopic(r.Record, group) {
			continue
		}
		if !r.IsDuplicate && ex.Records[r.Record].At >= ex.Spec.Warmup {
			consider(recordWait{r.Record, r.Partition, r.Member, appended[ex.Records[r.Record].Batch], r.At})
		}
	}
	for id := range ex.Records {
		r := &ex.Records[id]
		at, isAppended := appended[r.Batch]
		if r.Outcome != eventlog.InFlight || !isAppended || ex.EndTime-at <= longest.to-longest.from {
			continue
		}
		p := ex.Batches[r.Batch].Partition
		for g := range ex.Spec.Groups {
			if ex.groupReadsPartition(g, p) && !done[[2]int32{int32(id), int32(g)}] && !ex.wasSentToRetryTopic(int32(id), int32(g)) {
				consider(recordWait{int32(id), p, eventlog.NoIndex, at, ex.EndTime})
				break
			}
		}
	}
	return longest
}

// firstAppendTimeByBatch returns the time at which each batch was first appended to a log.
func (ex *explainer) firstAppendTimeByBatch() map[int32]time.Duration {
	first := map[int32]time.Duration{}
	for i := range ex.LeaderAppends {
		if a := &ex.LeaderAppends[i]; a.Batch >= 0 {
			if _, ok := first[a.Batch]; !ok {
				first[a.Batch] = a.At
			}
		}
	}
	return first
}

// groupReadsPartition reports whether a group subscribes to a partition's topic.
func (ex *explainer) groupReadsPartition(group int, p int32) bool {
	for _, topic := range ex.Spec.Groups[group].Topics {
		if int32(topic) == ex.Partitions[p].Topic {
			return true
		}
	}
	return false
}

// laggingGroupOf returns the index of the consumer group that was slow to process the record in w.
func (ex *explainer) laggingGroupOf(w *recordWait) int32 {
	if w.memberIndex >= 0 {
		return ex.Members[w.memberIndex].Group
	}
	group, _ := ex.findGroupThatMissedRecord(w.recordID)
	return group
}

// blameLag determines why a record waited so long for its consumer group, and returns the failure
// mode.
func (ex *explainer) blameLag(w *recordWait, group int32) string {
	g := &ex.Spec.Groups[group]
	owners, unowned := ex.partitionOwners(w, group)
	causes := ex.measureStallCauses(w.partitionIndex, w.from, w.to)
	leaderOutage := max(causes.timeLeaderless, causes.timeLeaderCrashed, causes.timeLeaderPaused, causes.timeLeaderUnreachable)
	owner, downOwner, ownerDowntime := ex.lastOwners(w, owners)
	const busyThreshold, negligibleDivisor = 0.8, 4
	if ex.blameHungConsumer(w, owners, g) {
		return failureModeHungConsumer
	}
	if failureMode := ex.blameProcessingFailures(w, group); failureMode != "" {
		return failureMode
	}
	busy := ex.consumerBusyFraction(w, owners, g)
	longest := max(leaderOutage, unowned, ownerDowntime, causes.timeBelowMinISR, causes.timeFollowerStalled())
	if failureMode := ex.blameBlockedForwarding(w, g, longest); failureMode != "" {
		return failureMode
	}
	if ex.blameReadReplica(w, g, owner, busy, max(leaderOutage, unowned, ownerDowntime, causes.timeBelowMinISR)) {
		return failureModeReadReplica
	}
	if failureMode := ex.blameConsumerNetworkFault(w, owners, longest, busy); failureMode != "" {
		return failureMode
	}
	if busy <= busyThreshold && longest < (w.to-w.from)/2 && owner >= 0 && ex.blameOpenTransaction(w, g) {
		return failureModeOpenTransaction
	}
	switch {
	case owner < 0 && len(ex.partitionsPerMember(group, w.to)) == 0:
		ex.explanation.RootCause = fmt.Sprintf("%s had no consumers for %s", g.Name, format.RoundedDuration(unowned))
		return "no member"
	case busy <= busyThreshold && longest < (w.to-w.from)/2 && ex.wasThrottled(&g.Config.Quota, w.from, w.to):
		return ex.blameQuota("group "+g.Name, &g.Config.Quota)
	case busy > busyThreshold, busy > busyThreshold/2 && longest < (w.to-w.from)/2, longest < (w.to-w.from)/negligibleDivisor:
		return ex.blameSlowConsumer(w, group, owner, busy)
	case ex.coordinatorDowntime(w, group) > longest/negligibleDivisor && unowned > 0:
		return ex.blameCoordinatorOutage(w, group)
	case longest == causes.timeBelowMinISR:
		return ex.blameStuckHighWatermark(w, &causes)
	case longest == leaderOutage:
		ex.explanation.RootCause = fmt.Sprintf("%s had no responsive leader for %s, so consumers could not fetch from it", ex.Partitions[w.partitionIndex].Name, format.RoundedDuration(leaderOutage))
		return "no leader to read from"
	case longest == causes.timeFollowerStalled():
		ex.explanation.RootCause = fmt.Sprintf("an in-sync replica of %s did not respond for %s, which held back the high watermark", ex.Partitions[w.partitionIndex].Name, format.RoundedDuration(causes.timeFollowerStalled()))
		return "silent replica"
	case longest == ownerDowntime:
		ex.explanation.RootCause = fmt.Sprintf("%s went down or was paused, and its records waited %s. Its partitions are reassigned only after session.timeout.ms (%s)",
			ex.MemberName(downOwner), format.RoundedDuration(ownerDowntime), format.Duration(g.Config.SessionTimeout))
		return "silent member"
	}
	ex.explanation.RootCause = fmt.Sprintf("%s had no consumer in %s for %s while the group rebalanced", ex.Partitions[w.partitionIndex].Name, g.Name, format.RoundedDuration(unowned))
	return "rebalance"
}

// lastOwners returns a partition's last owner, and which of its last two owners was down the longest
// during a wait. A member that does not exist is eventlog.NoIndex.
func (ex *explainer) lastOwners(w *recordWait, owners []partitionOwnershipPeriod) (last, down int32, downtime time.Duration) {
	last, down = eventlog.NoIndex, eventlog.NoIndex
	for _, o := range owners[max(0, len(owners)-2):] {
		last = o.memberIndex
		if d := ex.memberDowntime(last, w.from, w.to); d > downtime {
			down, downtime = last, d
		}
	}
	return last, down, downtime
}

// blameCoordinatorOutage attributes a record's wait for its consumer to an outage of the group
// coordinator, and returns the failure mode.
func (ex *explainer) blameCoordinatorOutage(w *recordWait, group int32) string {
	g := &ex.Spec.Groups[group]
	consequence := "the group had to rejoin at a new coordinator"
	if ex.Spec.Clusters[g.Cluster].Config.OffsetsReplicationFactor == 1 {
		consequence = "no other broker had a replica of its offsets"
	}
	ex.explanation.RootCause = fmt.Sprintf("the coordinator of %s was down for %s, and %s", g.Name, format.RoundedDuration(ex.coordinatorDowntime(w, group)), consequence)
	return "no coordinator"
}

// blameStuckHighWatermark attributes a record's wait for its consumer to an ISR that was too small
// for the high watermark to advance, and returns the failure mode.
func (ex *explainer) blameStuckHighWatermark(w *recordWait, causes *stallCauseDurations) string {
	if topic := ex.topicOf(w.partitionIndex); topic.NeedsAllReplicasForMinISR() {
		ex.explanation.RootCause = describeNoSpareReplica(topic, readsBlockedText)
		return failureModeUnderMinISR
	}
	ex.explanation.RootCause = fmt.Sprintf("the ISR of %s was below min.insync.replicas for %s, which held back the high watermark", ex.Partitions[w.partitionIndex].Name, format.RoundedDuration(causes.timeBelowMinISR))
	return failureModeUnderMinISR
}

// addLagRule adds to a lag explanation the Kafka rule that matches its failure mode.
func (ex *explainer) addLagRule() {
	switch ex.explanation.FailureMode {
	case "no coordinator":
		ex.addKafkaRule("A group's coordinator is the leader of its __consumer_offsets partition. While that partition has no leader, the group cannot commit or rebalance.",
			"group-coordinator/.../GroupCoordinatorService.java, partitionFor")
	case "no leader to read from", "silent replica":
		ex.addKafkaRule("Consumers fetch from the leader, and only up to the high watermark, which waits for the whole ISR.", "core/.../server/ReplicaManager.scala, fetchMessages")
	case failureModeUnderMinISR:
		ex.addKafkaRule("Consumers read only up to the high watermark. It does not advance while the ISR is smaller than min.insync.replicas, regardless of acks.",
			"core/.../cluster/Partition.scala, maybeIncrementLeaderHW; KAFKA-15583")
	case failureModeReadReplica:
		ex.addKafkaRule("A follower serves consumers up to its own high watermark, even after it has left the ISR.", "KIP-392; clients/.../consumer/internals/AbstractFetch.java, selectReadReplica")
	case "failing record":
		ex.addKafkaRule("A consumer has one position per partition. To retry a record, it seeks back to it, which blocks all later records in that partition.",
			"clients/.../consumer/KafkaConsumer.java, seek")
	case "silent member", "rebalance":
		ex.addKafkaRule("When a consumer leaves or exceeds session.timeout.ms, its partitions have no owner until all members have rejoined and received their assignments.",
			"clients/.../consumer/internals/AbstractCoordinator.java")
	case "never written", "not written":
		ex.addKafkaRule("A consumer that forwards records commits them only after they are written. It stops reading while its producer is blocked, and fails on a record that can never be written.",
			"connect/.../runtime/AbstractWorkerSourceTask.java, sendRecords")
	case failureModeAutoscalerAtMax:
		ex.addKafkaRule("An autoscaler never scales beyond its maximum, no matter how large the lag is.", "maxReplicaCount in KEDA, maxReplicas in an HPA")
	case failureModeTooFewMembers, failureModeTooFewPartitions, failureModeUnevenAssignment, failureModeHotPartition:
		ex.addKafkaRule("Each partition is assigned to one consumer of a group, so consumers beyond the partition count stay idle.", "clients/.../consumer/KafkaConsumer.java, Consumer Groups")
	}
}

// suggestLagFixes adds to a lag explanation the fixes that match its failure mode.
func (ex *explainer) suggestLagFixes(g *scenario.Group, p int32) {
	suggesters := []func(*fixContext) []Fix{suggestMoreGroupMembers, suggestAutoscalerChanges}
	switch ex.explanation.FailureMode {
	case "no coordinator":
		suggesters = []func(*fixContext) []Fix{suggestReplicatedOffsetsTopic, suggestShorterBrokerSession, suggestShorterConsumerSession}
	case "no leader to read from", "silent replica":
		suggesters = []func(*fixContext) []Fix{suggestRollingRestartPause, suggestShorterBrokerSession}
	case failureModeHungConsumer:
		suggesters = []func(*fixContext) []Fix{suggestShorterPollInterval}
	case failureModeReadReplica:
		suggesters = []func(*fixContext) []Fix{suggestLeavingFollowers}
	case failureModeFetchWait:
		suggesters = []func(*fixContext) []Fix{suggestShorterFetchWait}
	case "new leader":
		suggesters = []func(*fixContext) []Fix{suggestShorterMetadataAge, suggestRollingRestartPause}
	case "failing record":
		suggesters = []func(*fixContext) []Fix{suggestDeadLetterTopic, suggestRetryTopic}
	case "retries":
		suggesters = []func(*fixContext) []Fix{suggestFewerProcessingRetries, suggestMoreGroupMembers, suggestAutoscalerChanges}
	case failureModeUnknown:
		return
	case "not written", failureModeQuota, failureModeConsumerNetwork, failureModeOpenTransaction, failureModeReReplication:
		suggesters = nil
	case "never written":
		suggesters = nil
		ex.addManualFix("raise max.request.size in producers: [{name: "+g.Name+", config: {…}}], and max.message.bytes of topic "+ex.Spec.Topics[*g.Forward].Name,
			"downstream consumers need memory for records of that size")
	case "silent member":
		suggesters = []func(*fixContext) []Fix{suggestShorterConsumerSession}
	case "rebalance":
		suggesters = []func(*fixContext) []Fix{suggestLeaveGroupOnClose, suggestCooperativeRebalancing, suggestShorterConsumerSession}
	case failureModeUnderMinISR:
		suggesters = nil
		ex.suggestExtraReplica(ex.topicOf(p))
	case failureModeTooFewPartitions, failureModeHotPartition, failureModeAutoscalerAtMax:
		suggesters = []func(*fixContext) []Fix{func(s *fixContext) []Fix { return suggestCapacityFixes(s, ex.explanation.FailureMode) }}
	}
	ex.addCommonFixes(g, append(suggesters, suggestSpareNodes)...)
}

// consumerBusyFraction returns the fraction of a record's wait that the partition's consumers spent
// processing records.
func (ex *explainer) consumerBusyFraction(w *recordWait, owners []partitionOwnershipPeriod, g *scenario.Group) float64 {
	done := 0
	for i := range ex.ProcessedRecords {
		r := &ex.ProcessedRecords[i]
		if r.At > w.from && r.At <= w.to && slices.ContainsFunc(owners, func(o partitionOwnershipPeriod) bool {
			return r.Member == o.memberIndex && r.At > o.from && r.At <= o.to
		}) {
			done++
		}
	}
	return float64(done) * g.Processing.TotalTimePerRecord().Seconds() / float64(g.Processing.Threads) / (w.to - w.from).Seconds()
}

// An partitionOwnershipPeriod is a period in which a group member owned a partition.
type partitionOwnershipPeriod struct {
	memberIndex int32
	from, to    time.Duration
}

// partitionOwners returns, in chronological order, the group members that owned a waiting record's
// partition until the wait ended. It also returns how long the partition had no owner during the
// wait.
func (ex *explainer) partitionOwners(w *recordWait, group int32) (all []partitionOwnershipPeriod, unowned time.Duration) {
	since, owned := w.from, false
	for i := range ex.AssignmentChanges {
		o := &ex.AssignmentChanges[i]
		if o.Partition != w.partitionIndex || ex.Members[o.Member].Group != group || o.At >= w.to {
			continue
		}
		if !owned && o.IsAssigned {
			unowned += max(0, o.At-since)
		}
		if owned = o.IsAssigned; owned {
			all = append(all, partitionOwnershipPeriod{o.Member, o.At, w.to})
		} else {
			since = max(w.from, o.At)
			if len(all) > 0 {
				all[len(all)-1].to = o.At
			}
		}
	}
	if !owned {
		unowned += w.to - since
	}
	return all, unowned
}

// coordinatorDowntime returns the longest time during a wait for which a partition of
// __consumer_offsets had no working leader. It returns 0 if the group did not lose its coordinator.
func (ex *explainer) coordinatorDowntime(w *recordWait, group int32) time.Duration {
	lost := func(s eventlog.GroupStateChange) bool {
		return s.Group == group && s.State == "Dead" && s.At < w.to
	}
	if !slices.ContainsFunc(ex.GroupStateChanges, lost) {
		return 0
	}
	longest := time.Duration(0)
	for p := range ex.Partitions {
		if ex.Partitions[p].IsInternalTopic {
			b := ex.measureStallCauses(int32(p), w.from, w.to)
			longest = max(longest, b.timeLeaderless, b.timeLeaderCrashed, b.timeLeaderPaused)
		}
	}
	return longest
}

// memberDowntime returns how long a member was dead or paused without having left its group.
func (ex *explainer) memberDowntime(member int32, from, to time.Duration) time.Duration {
	sum := time.Duration(0)
	ex.forEachOutage(ex.MemberNode(member), from, to, func(kind eventlog.ProcessEventKind, d time.Duration) {
		if kind != eventlog.Stopping && kind != eventlog.Exited {
			sum += d
		}
	})
	return sum
}

// blameSlowConsumer explains a record's wait for its consumer when no outage accounts for it,
// usually because the consumer could not keep up. It returns the failure mode.
func (ex *explainer) blameSlowConsumer(w *recordWait, group, owner int32, busy float64) string {
	g := &ex.Spec.Groups[group]
	for i := range ex.Faults {
		if f := &ex.Faults[i]; f.IsStart && f.At < w.to && slowsProcessing(&ex.Spec.Faults[f.ScenarioFaultIndex], group) && !ex.hasFaultEnded(i, w.from) {
			ex.explanation.RootCause = fmt.Sprintf("starting at %s, %s took %s times as long to process a record", format.Duration(f.At), g.Name, format.Number(ex.Spec.Faults[f.ScenarioFaultIndex].Factor))
			return "slow processing"
		}
	}
	if failureMode := ex.blameCalledServices(w, g); failureMode != "" {
		return failureMode
	}
	if busy < 0.8 && ex.blameFetchWait(w, group) {
		return failureModeFetchWait
	}
	if busy < 0.5 {
		return ex.blameLagOfIdleConsumer(w, g)
	}
	return ex.blameConsumerCapacity(w, group, owner)
}

// blameConsumerCapacity attributes lag to a consumer that was busy, but not slowed by any fault,
// and still could not keep up. It returns the failure mode.
func (ex *explainer) blameConsumerCapacity(w *recordWait, group, owner int32) string {
	g := &ex.Spec.Groups[group]
	partitionCounts := ex.partitionsPerMember(group, w.to)
	members, least := len(partitionCounts), len(ex.Partitions)
	for _, n := range partitionCounts { // order: a minimum does not depend on the order
		least = min(least, n)
	}
	d, owned := newConsumerGroupLoad(ex.Spec, g), partitionCounts[owner]
	d.ignoreOverloadsBefore = w.from - (w.to - w.from)
	failureMode, why := d.findBottleneck(members, w.to, w.to-w.from)
	hottest, factor := ex.hottestPartitionOf(owner, w)
	switch {
	case failureMode != "" && failureMode != failureModeUnevenAssignment && failureMode != failureModeHotPartition:
		ex.explanation.RootCause = why
		return failureMode
	case factor > 1.5 && factor-1 >= float64(owned-least), failureMode == failureModeHotPartition && factor > maxEvenLoadFactor:
		ex.explanation.RootCause = fmt.Sprintf("%s is a hot partition: it receives %.1f times the average traffic, which is too much for one consumer", ex.Partitions[hottest].Name, factor)
		return failureModeHotPartition
	case owned > least && owned > 1 && (g.Autoscaler == nil || failureMode == failureModeUnevenAssignment):
		ex.explanation.RootCause = fmt.Sprintf("%s cannot keep up with %d of the %d partitions, while other consumers have %d", ex.MemberName(owner), owned, d.partitionCount, least)
		if _, rates, _ := strings.Cut(why, ". From "); failureMode == failureModeUnevenAssignment {
			ex.explanation.RootCause = fmt.Sprintf("%s has %d of %d partitions, while others have %d. From %s", ex.MemberName(owner), owned, d.partitionCount, least, rates)
		}
		return failureModeUnevenAssignment
	}
	before := len(ex.partitionsPerMember(group, w.from))
	if g.Autoscaler != nil && before < min(g.MaxMembers(), d.partitionCount) {
		ex.explanation.RootCause = fmt.Sprintf("%s had %s, too few for the load, and its autoscaler scaled up too late", g.Name, g.FormatPodCount(g.PodCountForConsumers(before)))
		return failureModeScaledLate
	}
	ex.explanation.RootCause = fmt.Sprintf("%s was busy with a backlog. A record takes %s, and %s %s", g.Name, format.Duration(g.Processing.TotalTimePerRecord()), formatConsumerCapacityPrefix(members), format.RoundedRate(float64(members)*consumerThroughput(g)))
	if members >= d.partitionCount {
		return failureModeTooFewPartitions
	}
	return failureModeTooFewMembers
}

// hottestPartitionOf returns the busiest partition that a group member owned at the end of a
// record's wait, and the ratio of that partition's record count to the mean for its topic.
func (ex *explainer) hottestPartitionOf(member int32, w *recordWait) (hottest int32, factor float64) {
	owns := make([]bool, len(ex.Partitions))
	for i := range ex.AssignmentChanges {
		if o := &ex.AssignmentChanges[i]; o.Member == member && o.At <= w.to {
			owns[o.Partition] = o.IsAssigned
		}
	}
	owns[w.partitionIndex] = true
	records, topicRecords, partitions := make([]float64, len(ex.Partitions)), map[int32]float64{}, map[int32]float64{}
	for i := range ex.Records {
		if b := ex.Records[i].Batch; b >= 0 {
			records[ex.Batches[b].Partition]++
		}
	}
	for p := range ex.Partitions {
		topicRecords[ex.Partitions[p].Topic] += records[p]
		partitions[ex.Partitions[p].Topic]++
	}
	for p := range ex.Partitions {
		topic := ex.Partitions[p].Topic
		if f := records[p] * partitions[topic] / max(topicRecords[topic], 1); owns[p] && f > factor {
			hottest, factor = int32(p), f
		}
	}
	return hottest, factor
}

// blameLagOfIdleConsumer explains a record that waited although its consumer was mostly idle. The
// partition's leader may have changed, or the high watermark may have waited for followers that
// were busy with a backlog.
func (ex *explainer) blameLagOfIdleConsumer(w *recordWait, g *scenario.Group) string {
	moved := slices.ContainsFunc(ex.PartitionChanges, func(e eventlog.PartitionChange) bool {
		return e.Partition == w.partitionIndex && e.After.LeaderEpoch != e.Before.LeaderEpoch && e.At > w.from-g.Config.MetadataMinAge && e.At < w.to
	})
	switch {
	case moved:
		ex.explanation.RootCause = ex.Partitions[w.partitionIndex].Name + " got a new leader, which its consumer had to discover"
		return "new leader"
	case ex.hasSlowdownFault(w.partitionIndex, w.from, w.to):
		return "slow"
	case ex.isReReplicating(w.from, w.to):
		return ex.blameReplicationTraffic(w.from, w.to)
	}
	ex.explanation.RootCause = formatUnknownCause(fmt.Sprintf("%s was mostly idle, and no fault, rebalance, quota or open transaction held up %s", g.Name, ex.Partitions[w.partitionIndex].Name))
	return failureModeUnknown
}

// slowsProcessing reports whether a fault slows down a group's processing.
func slowsProcessing(f *scenario.Fault, group int32) bool {
	return f.Kind == scenario.SlowDownstream && (f.Target.Kind != scenario.TargetGroupMember || f.Target.Group == int(group))
}

// partitionsPerMember returns how many partitions each member of a group owned at the given time.
// Members without partitions are omitted.
func (ex *explainer) partitionsPerMember(group int32, at time.Duration) map[int32]int {
	owns := map[[2]int32]bool{}
	for i := range ex.AssignmentChanges {
		if o := &ex.AssignmentChanges[i]; o.At <= at && ex.Members[o.Member].Group == group {
			owns[[2]int32{o.Member, o.Partition}] = o.IsAssigned
		}
	}
	counts := map[int32]int{}
	for m := range ex.Members {
		if ex.Members[m].Group != group {
			continue
		}
		n := 0
		for p := range ex.Partitions {
			if owns[[2]int32{int32(m), int32(p)}] {
				n++
			}
		}
		if n > 0 {
			counts[int32(m)] = n
		}
	}
	return counts
}
