package explain

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// MetricLag names the metric of consumer lag, measured as time.
const MetricLag = "lag.time"

// A recordWait is the period from a record's append until a group finished processing it, or until
// the end of the run.
type recordWait struct {
	record, partition, member int32 // member is negative if the record was never processed
	from, to                  time.Duration
}

// explainLag explains the record that waited longest for its consumer. It returns false if no wait
// was long enough to report.
func (t *explainer) explainLag() bool {
	w := t.longestWait()
	if t.explainThrottledRecord(w.to - w.from) {
		return true
	}
	if w.to-w.from < MinReportedDelay {
		return false
	}
	group := t.waitingGroup(&w)
	g, name := &t.Spec.Groups[group], t.Partitions[w.partition].Name
	t.explanation.Title = fmt.Sprintf("Group %s lagged most at %s: the record of %s waited for %s.", g.Name, name, formatSeconds(t.Records[w.record].At), formatDuration(w.to-w.from))
	t.explanation.Group, t.explanation.delay = g.Name, w.to-w.from
	t.addStep(w.from, "%s stands in %s", t.recordName(w.record), name)
	if w.member >= 0 {
		t.addStep(w.to, "%s has processed it", t.MemberName(w.member))
	} else {
		t.addStep(w.to, "the run ends, and %s has not processed it", g.Name)
	}
	t.addGroupSteps(group, w.partition, w.from-time.Second, w.to)
	t.addClusterSteps(w.partition, w.from-t.lookbackDuration(w.partition, w.from), w.to, -1)
	t.explanation.Class = t.blameLag(&w, group)
	t.addLagRule()
	t.suggestLagFixes(g, w.partition)
	return true
}

// longestWait returns the longest wait of any record for any group.
func (t *explainer) longestWait() recordWait {
	longest := recordWait{member: eventlog.None}
	done := map[[2]int32]bool{} // keyed by record and group
	consider := func(w recordWait) {
		if w.to-w.from > longest.to-longest.from {
			longest = w
		}
	}
	appended := t.appendTimes()
	for i := range t.ProcessedRecords {
		r := &t.ProcessedRecords[i]
		group := t.Members[r.Member].Group
		done[[2]int32{r.Record, group}] = true
		if t.Partitions[r.Partition].Internal || t.wasSentToRetryTopic(r.Record, group) {
			continue
		}
		if !r.IsDuplicate && t.Records[r.Record].At >= t.Spec.Warmup {
			consider(recordWait{r.Record, r.Partition, r.Member, appended[t.Records[r.Record].Batch], r.At})
		}
	}
	for id := range t.Records {
		r := &t.Records[id]
		at, isAppended := appended[r.Batch]
		if r.Outcome != eventlog.InFlight || !isAppended || t.End-at <= longest.to-longest.from {
			continue
		}
		p := t.Batches[r.Batch].Partition
		for g := range t.Spec.Groups {
			if t.groupReadsPartition(g, p) && !done[[2]int32{int32(id), int32(g)}] && !t.wasSentToRetryTopic(int32(id), int32(g)) {
				consider(recordWait{int32(id), p, eventlog.None, at, t.End})
				break
			}
		}
	}
	return longest
}

// appendTimes returns the time at which each batch was first appended to a log.
func (t *explainer) appendTimes() map[int32]time.Duration {
	first := map[int32]time.Duration{}
	for i := range t.Appends {
		if a := &t.Appends[i]; a.Batch >= 0 {
			if _, ok := first[a.Batch]; !ok {
				first[a.Batch] = a.At
			}
		}
	}
	return first
}

// groupReadsPartition reports whether a group subscribes to a partition's topic.
func (t *explainer) groupReadsPartition(group int, p int32) bool {
	for _, topic := range t.Spec.Groups[group].Topics {
		if int32(topic) == t.Partitions[p].Topic {
			return true
		}
	}
	return false
}

// waitingGroup returns the group for which a record waited.
func (t *explainer) waitingGroup(w *recordWait) int32 {
	if w.member >= 0 {
		return t.Members[w.member].Group
	}
	group, _ := t.groupMissingRecord(w.record)
	return group
}

// blameLag determines the main cause of a record's wait and returns its class.
func (t *explainer) blameLag(w *recordWait, group int32) string {
	g := &t.Spec.Groups[group]
	owners, unowned := t.partitionOwners(w, group)
	b := t.measureStallCauses(w.partition, w.from, w.to)
	leaderOutage, ownerDowntime, owner, downOwner := max(b.leaderless, b.leaderCrashed, b.leaderPaused, b.leaderUnreachable), time.Duration(0), eventlog.None, eventlog.None
	for _, o := range owners[max(0, len(owners)-2):] { // the last owner and its predecessor
		owner = o.member
		if downtime := t.memberDowntime(owner, w.from, w.to); downtime > ownerDowntime {
			ownerDowntime, downOwner = downtime, owner
		}
	}
	const busyThreshold, negligibleDivisor = 0.8, 4
	if class := t.blameProcessingFailures(w, group); class != "" {
		return class
	}
	busy := t.busyFraction(w, owners, g)
	longest := max(leaderOutage, unowned, ownerDowntime, b.belowMinISR, b.followerStall())
	if class := t.blameForwarding(w, g, longest); class != "" {
		return class
	}
	if class := t.blameConsumerLinks(w, owners, longest, busy); class != "" {
		return class
	}
	if busy <= busyThreshold && longest < (w.to-w.from)/2 && owner >= 0 && t.blameOpenTransaction(w, g) {
		return classOpenTransaction
	}
	switch {
	case owner < 0 && len(t.partitionsPerMember(group, w.to)) == 0:
		t.explanation.RootCause = fmt.Sprintf("%s had no member for %s", g.Name, formatDuration(unowned))
		return "no member"
	case busy <= busyThreshold && longest < (w.to-w.from)/2 && t.wasThrottled(&g.Config.Quota, w.from, w.to):
		return t.blameQuota("group "+g.Name, &g.Config.Quota)
	case busy > busyThreshold, busy > busyThreshold/2 && longest < (w.to-w.from)/2, longest < (w.to-w.from)/negligibleDivisor:
		return t.blameSlowConsumer(w, group, owner, busy)
	case t.coordinatorDowntime(w, group) > longest/negligibleDivisor && unowned > 0:
		return t.blameCoordinator(w, group)
	case longest == b.belowMinISR:
		return t.blameStuckHighWatermark(w, &b)
	case longest == leaderOutage:
		t.explanation.RootCause = fmt.Sprintf("%s had no leader that answered for %s, and nobody could read it", t.Partitions[w.partition].Name, formatDuration(leaderOutage))
		return "no leader to read from"
	case longest == b.followerStall():
		t.explanation.RootCause = fmt.Sprintf("a replica of %s that counted as in sync did not respond for %s, and consumers read only what all of those have", t.Partitions[w.partition].Name, formatDuration(b.followerStall()))
		return "silent replica"
	case longest == ownerDowntime:
		t.explanation.RootCause = fmt.Sprintf("%s was down or paused for %s, and others get its partitions only after session.timeout.ms (%s)",
			t.MemberName(downOwner), formatDuration(ownerDowntime), formatDuration(g.Config.SessionTimeout))
		return "silent member"
	}
	t.explanation.RootCause = fmt.Sprintf("%s belonged to no member of %s for %s, while the group rebalanced", t.Partitions[w.partition].Name, g.Name, formatDuration(unowned))
	return "rebalance"
}

// blameCoordinator explains a wait during which a group had no coordinator.
func (t *explainer) blameCoordinator(w *recordWait, group int32) string {
	g := &t.Spec.Groups[group]
	consequence := "the group had to form again with another one"
	if t.Spec.Clusters[g.Cluster].Config.OffsetsReplicationFactor == 1 {
		consequence = "no other broker had a replica of its offsets"
	}
	t.explanation.RootCause = fmt.Sprintf("the coordinator of %s was down for %s, and %s", g.Name, formatDuration(t.coordinatorDowntime(w, group)), consequence)
	return "no coordinator"
}

// blameStuckHighWatermark explains a wait during which the ISR was too small for the high watermark
// to advance.
func (t *explainer) blameStuckHighWatermark(w *recordWait, b *stallCauses) string {
	if topic := t.topicOf(w.partition); topic.LacksSpareReplica() {
		t.explanation.RootCause = describeNoSpareReplica(topic, readsBlocked)
		return classMinISR
	}
	t.explanation.RootCause = fmt.Sprintf("%s had fewer replicas in sync than min.insync.replicas for %s, and consumers read only what so many have", t.Partitions[w.partition].Name, formatDuration(b.belowMinISR))
	return classMinISR
}

// addLagRule adds the Kafka rule for the explanation's class of lag.
func (t *explainer) addLagRule() {
	switch t.explanation.Class {
	case "no coordinator":
		t.addRule("A group's coordinator is the leader of its partition of __consumer_offsets. While that has none the group can neither commit nor share out partitions.",
			"group-coordinator/.../GroupCoordinatorService.java, partitionFor")
	case "no leader to read from", "silent replica":
		t.addRule("Consumers read from a partition's leader, and only what all of the ISR have.", "core/.../server/ReplicaManager.scala, fetchMessages")
	case classMinISR:
		t.addRule("The high watermark does not move while the ISR is smaller than min.insync.replicas, whatever the producers' acks, and consumers read up to it.",
			"core/.../cluster/Partition.scala, maybeIncrementLeaderHW; KAFKA-15583")
	case "failing record":
		t.addRule("A group's position in a partition is one number. A member that does a record again seeks back to it, and reads nothing behind it before that is done.",
			"clients/.../consumer/KafkaConsumer.java, seek")
	case "silent member", "rebalance":
		t.addRule("A partition has no owner from the moment its member leaves, or is removed after session.timeout.ms, until all members have joined again and the new owner has its share.",
			"clients/.../consumer/internals/AbstractCoordinator.java")
	case "never written", "not written":
		t.addRule("Who copies records commits only what the other topic has, reads on only while its producer takes records, and fails at one that can never be written.",
			"connect/.../runtime/AbstractWorkerSourceTask.java, sendRecords")
	case classAutoscalerAtMax:
		t.addRule("An autoscaler never exceeds its maximum, however far the group lags.", "the autoscaler's max (maxReplicaCount, maxReplicas)")
	case classFewMembers, classFewPartitions, classUnevenAssignment, classHotPartition:
		t.addRule("A partition belongs to one member of a group at a time: more members than partitions are of no use.", "clients/.../consumer/KafkaConsumer.java, Consumer Groups")
	}
}

// suggestLagFixes adds the fixes for the explanation's class of lag.
func (t *explainer) suggestLagFixes(g *scenario.Group, p int32) {
	suggesters := []func(*fixContext) []Fix{suggestMoreMembers, suggestAutoscalerChanges}
	switch t.explanation.Class {
	case "no coordinator":
		suggesters = []func(*fixContext) []Fix{suggestReplicatedOffsetsTopic, suggestShorterBrokerSession, suggestShorterConsumerSession}
	case "no leader to read from", "silent replica":
		suggesters = []func(*fixContext) []Fix{suggestRestartPause, suggestShorterBrokerSession}
	case classFetchWait:
		suggesters = []func(*fixContext) []Fix{suggestShorterFetchWait}
	case "new leader":
		suggesters = []func(*fixContext) []Fix{suggestShorterMetadataAge, suggestRestartPause}
	case "failing record":
		suggesters = []func(*fixContext) []Fix{suggestDeadLetterTopic, suggestRetryTopic}
	case "retries":
		suggesters = []func(*fixContext) []Fix{suggestFewerRetries, suggestMoreMembers, suggestAutoscalerChanges}
	case classUnknown:
		return
	case "not written", classQuota, classConsumerNetwork, classOpenTransaction, classReReplication:
		suggesters = nil
	case "never written":
		suggesters = nil
		t.addManualFix("a larger max.request.size in producers: [{name: "+g.Name+", config: {…}}], and max.message.bytes of topic "+t.Spec.Topics[*g.Forward].Name,
			"readers of the copy need memory for such records")
	case "silent member":
		suggesters = []func(*fixContext) []Fix{suggestShorterConsumerSession}
	case "rebalance":
		suggesters = []func(*fixContext) []Fix{suggestLeaveGroupOnClose, suggestCooperativeRebalancing, suggestShorterConsumerSession}
	case classMinISR:
		suggesters = nil
		t.suggestExtraReplica(t.topicOf(p))
	case classFewPartitions, classHotPartition, classAutoscalerAtMax:
		suggesters = []func(*fixContext) []Fix{func(s *fixContext) []Fix { return suggestCapacityFixes(s, t.explanation.Class) }}
	}
	t.addCommonFixes(g, append(suggesters, suggestSpareNodes)...)
}

// busyFraction returns the share of a wait that the partition's owners spent processing records.
func (t *explainer) busyFraction(w *recordWait, owners []ownershipPeriod, g *scenario.Group) float64 {
	done := 0
	for i := range t.ProcessedRecords {
		r := &t.ProcessedRecords[i]
		if r.At > w.from && r.At <= w.to && slices.ContainsFunc(owners, func(o ownershipPeriod) bool { return r.Member == o.member && r.At > o.from && r.At <= o.to }) {
			done++
		}
	}
	return float64(done) * g.Processing.TotalTime().Seconds() / float64(g.Processing.Threads) / (w.to - w.from).Seconds()
}

// An ownershipPeriod is a period in which a group member owned a partition.
type ownershipPeriod struct {
	member   int32
	from, to time.Duration
}

// partitionOwners returns the members that owned the partition up to the end of a wait, in
// chronological order, and how long it had no owner during the wait.
func (t *explainer) partitionOwners(w *recordWait, group int32) (all []ownershipPeriod, unowned time.Duration) {
	since, owned := w.from, false
	for i := range t.OwnershipChanges {
		o := &t.OwnershipChanges[i]
		if o.Partition != w.partition || t.Members[o.Member].Group != group || o.At >= w.to {
			continue
		}
		if !owned && o.Owns {
			unowned += max(0, o.At-since)
		}
		if owned = o.Owns; owned {
			all = append(all, ownershipPeriod{o.Member, o.At, w.to})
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
func (t *explainer) coordinatorDowntime(w *recordWait, group int32) time.Duration {
	lost := func(s eventlog.GroupState) bool {
		return s.Group == group && s.State == "Dead" && s.At < w.to
	}
	if !slices.ContainsFunc(t.Groups, lost) {
		return 0
	}
	longest := time.Duration(0)
	for p := range t.Partitions {
		if t.Partitions[p].Internal {
			b := t.measureStallCauses(int32(p), w.from, w.to)
			longest = max(longest, b.leaderless, b.leaderCrashed, b.leaderPaused)
		}
	}
	return longest
}

// memberDowntime returns how long a member was dead or paused without having left its group.
func (t *explainer) memberDowntime(member int32, from, to time.Duration) time.Duration {
	sum := time.Duration(0)
	t.forEachOutage(t.MemberNode(member), from, to, func(kind eventlog.ProcessEventKind, d time.Duration) {
		if kind != eventlog.Stopping && kind != eventlog.Exited {
			sum += d
		}
	})
	return sum
}

// blameSlowConsumer explains a wait that no outage accounts for, usually because the consumer could
// not keep up. It returns the class.
func (t *explainer) blameSlowConsumer(w *recordWait, group, owner int32, busy float64) string {
	g := &t.Spec.Groups[group]
	for i := range t.Faults {
		if f := &t.Faults[i]; f.IsStart && f.At < w.to && slowsProcessing(&t.Spec.Faults[f.Index], group) && !t.hasFaultEnded(i, w.from) {
			t.explanation.RootCause = fmt.Sprintf("from %s on %s took %s times as long to process a record", formatDuration(f.At), g.Name, result.FormatNumber(t.Spec.Faults[f.Index].Factor))
			return "slow processing"
		}
	}
	if class := t.blameServices(w, g); class != "" {
		return class
	}
	if busy < 0.8 && t.blameFetchWait(w, group) {
		return classFetchWait
	}
	if busy < 0.5 {
		return t.blameIdleWait(w, g)
	}
	return t.blameCapacity(w, group, owner)
}

// blameCapacity explains the lag of a consumer that was busy all the time, at its normal speed.
func (t *explainer) blameCapacity(w *recordWait, group, owner int32) string {
	g := &t.Spec.Groups[group]
	partitionCounts := t.partitionsPerMember(group, w.to)
	members, least := len(partitionCounts), len(t.Partitions)
	for _, n := range partitionCounts { // order: a least
		least = min(least, n)
	}
	d, owned := newGroupDemand(t.Spec, g), partitionCounts[owner]
	d.earliestOverloadEnd = w.from - (w.to - w.from)
	class, why := d.findBottleneck(members, w.to, w.to-w.from)
	hottest, factor := t.hottestPartitionOf(owner, w)
	switch {
	case class != "" && class != classUnevenAssignment && class != classHotPartition:
		t.explanation.RootCause = why
		return class
	case factor > 1.5 && factor-1 >= float64(owned-least), class == classHotPartition && factor > 1.1:
		t.explanation.RootCause = fmt.Sprintf("%s is a hot partition: it gets %.1f times as many records as the mean partition, too many for one member", t.Partitions[hottest].Name, factor)
		return classHotPartition
	case owned > least && owned > 1 && (g.Autoscaler == nil || class == classUnevenAssignment):
		t.explanation.RootCause = fmt.Sprintf("%s has %d of %d partitions, others have %d: it is too slow for so many", t.MemberName(owner), owned, d.partitions, least)
		if _, rates, _ := strings.Cut(why, "unevenly: "); class == classUnevenAssignment {
			t.explanation.RootCause = fmt.Sprintf("%s has %d of %d partitions, others have %d: %s", t.MemberName(owner), owned, d.partitions, least, rates)
		}
		return classUnevenAssignment
	}
	before := len(t.partitionsPerMember(group, w.from))
	if g.Autoscaler != nil && before < min(g.MaxMembers(), d.partitions) {
		t.explanation.RootCause = fmt.Sprintf("%s had %s, too few for the records that arrived, and its autoscaler added others too late", g.Name, g.FormatSize(g.PodsFor(before)))
		return classScaledLate
	}
	t.explanation.RootCause = fmt.Sprintf("%s was busy with a backlog: a record takes %s, and %s %s", g.Name, formatDuration(g.Processing.TotalTime()), formatConsumersHandle(members), formatRate(float64(members)*consumerThroughput(g)))
	if members >= d.partitions {
		return classFewPartitions
	}
	return classFewMembers
}

// hottestPartitionOf returns the busiest partition that a member owned when a wait ended, and its load relative to the mean.
func (t *explainer) hottestPartitionOf(member int32, w *recordWait) (hottest int32, factor float64) {
	owns := make([]bool, len(t.Partitions))
	for i := range t.OwnershipChanges {
		if o := &t.OwnershipChanges[i]; o.Member == member && o.At <= w.to {
			owns[o.Partition] = o.Owns
		}
	}
	owns[w.partition] = true
	records, topicRecords, partitions := make([]float64, len(t.Partitions)), map[int32]float64{}, map[int32]float64{}
	for i := range t.Records {
		if b := t.Records[i].Batch; b >= 0 {
			records[t.Batches[b].Partition]++
		}
	}
	for p := range t.Partitions {
		topicRecords[t.Partitions[p].Topic] += records[p]
		partitions[t.Partitions[p].Topic]++
	}
	for p := range t.Partitions {
		topic := t.Partitions[p].Topic
		if f := records[p] * partitions[topic] / max(topicRecords[topic], 1); owns[p] && f > factor {
			hottest, factor = int32(p), f
		}
	}
	return hottest, factor
}

// blameIdleWait explains a record that waited although its consumer was mostly idle. The
// partition's leader may have changed, or the high watermark may have waited for followers that
// were busy with a backlog.
func (t *explainer) blameIdleWait(w *recordWait, g *scenario.Group) string {
	moved := slices.ContainsFunc(t.PartitionChanges, func(e eventlog.PartitionChange) bool {
		return e.Partition == w.partition && e.After.Epoch != e.Before.Epoch && e.At > w.from-g.Config.MetadataMinAge && e.At < w.to
	})
	switch {
	case moved:
		t.explanation.RootCause = t.Partitions[w.partition].Name + " got a new leader, and its consumer had to find it"
		return "new leader"
	case t.hasSlowdownFault(w.partition, w.from, w.to):
		return "slow"
	case t.isReReplicating(w.from, w.to):
		return t.blameReplicationTraffic(w.from, w.to)
	}
	t.explanation.RootCause = formatUnknownCause(fmt.Sprintf("%s was mostly idle, and no fault, rebalance, quota or open transaction held up %s", g.Name, t.Partitions[w.partition].Name))
	return classUnknown
}

// slowsProcessing reports whether a fault slows down a group's processing.
func slowsProcessing(f *scenario.Fault, group int32) bool {
	return f.Kind == scenario.SlowDownstream && (f.Target.Kind != scenario.TargetMember || f.Target.Group == int(group))
}

// partitionsPerMember returns how many partitions each member of a group owned at the given time.
// Members without partitions are omitted.
func (t *explainer) partitionsPerMember(group int32, at time.Duration) map[int32]int {
	owns := map[[2]int32]bool{}
	for i := range t.OwnershipChanges {
		if o := &t.OwnershipChanges[i]; o.At <= at && t.Members[o.Member].Group == group {
			owns[[2]int32{o.Member, o.Partition}] = o.Owns
		}
	}
	counts := map[int32]int{}
	for m := range t.Members {
		if t.Members[m].Group != group {
			continue
		}
		n := 0
		for p := range t.Partitions {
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
