package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// explainLoss explains the first record with the given loss outcome. It returns false if there is
// none.
func (ex *explainer) explainLoss(outcome eventlog.RecordOutcome) bool {
	id, n := ex.firstRecordWithOutcome(outcome)
	if id < 0 {
		return false
	}
	subject := format.Capitalize(ex.recordName(id))
	title := func(what string) {
		ex.explanation.Title = fmt.Sprintf("%s %s: %s.", subject, what, formatRecordCountPhrase(n)+" lost in this way")
	}
	ex.addTimelineStep(ex.Records[id].At, "the application produces %s", ex.recordName(id))
	if copied := ex.Records[id].LostForwardedCopyID; copied > 0 {
		subject, id = "The copy of "+ex.recordName(id), copied
		ex.addTimelineStep(ex.Records[id].At, "a consumer forwards it to another topic as %s", ex.recordName(id))
	}
	switch outcome {
	case eventlog.LostAcked:
		title("was acknowledged, but later disappeared from the log")
		ex.explainAckedRecordLoss(id)
	case eventlog.LostToFullBuffer:
		if drop, found := ex.findRecordDrop(id); found && drop.Reason == eventlog.NoMetadata {
			title("was dropped because its producer had no metadata")
		} else {
			title("was dropped because the producer's buffer was full")
		}
		ex.explainBufferLoss(id)
	case eventlog.LostExpired:
		if r := &ex.Records[id]; ex.wasAbortedByApplication(r) {
			title("was in a transaction that was aborted after a batch failed")
			ex.explainFailedTransaction(r)
			break
		}
		if r := &ex.Records[id]; r.Batch >= 0 && ex.Batches[r.Batch].TransactionTimedOut {
			title("was in a transaction that timed out")
			ex.explainTransactionTimeout(r)
			break
		}
		title("failed in its producer and is not in the log")
		ex.explainExpiredRecord(id)
	case eventlog.LostUnconfirmed:
		title("was sent with acks=0 and is not in the log")
		ex.explainAcksZeroLoss(id)
	case eventlog.LostToClientCrash:
		if ex.wasAborted(&ex.Records[id]) {
			title("was in the open transaction of a producer that crashed")
		} else {
			title("was in the buffer of a producer that crashed")
		}
		ex.explainProducerCrashLoss(id)
	case eventlog.LostToRetention:
		title("was deleted by retention before a group had read it")
		ex.explainRetentionLoss(id)
	case eventlog.LostSkipped:
		title("was skipped by a group without being processed")
		ex.explainSkippedRecord(id)
	case eventlog.OutcomeUndetermined, eventlog.Delivered, eventlog.InFlight:
	}
	return true
}

// explainAckedRecordLoss explains how an acknowledged record was lost.
func (ex *explainer) explainAckedRecordLoss(id int32) {
	r := &ex.Records[id]
	producer := ex.producerOf(id)
	end, _ := ex.findBatchCompletion(r.Batch)
	ex.addSendSteps(r.Batch, end.At)
	appends := ex.leaderAppendsOfBatch(r.Batch)
	ex.addAppendSteps(appends, r.IndexInBatch)
	ex.addAckStep(r.Batch, producer.Config.Acks)
	ex.explainLossFromLog(id, appends, producer)
}

// explainLossFromLog explains how a record that was appended disappeared from the log.
func (ex *explainer) explainLossFromLog(id int32, appends []eventlog.LeaderAppend, producer *scenario.Producer) {
	r := &ex.Records[id]
	p := ex.Batches[r.Batch].Partition
	if len(appends) == 0 {
		ex.blameFalseDuplicate(id, producer)
		return
	}
	first := appends[0]
	changes := ex.trackBatchReplicas(r.Batch)
	role, change := ex.findLeaderWithoutBatch(p, &first, changes)
	until := ex.lastBatchLossTime(changes, first.At)
	if role != nil {
		until = max(until, role.At)
	}
	ex.addClusterSteps(p, first.At-ex.timelineLookbackDuration(p, first.At), until, first.BaseOffset+int64(r.IndexInBatch))
	ex.addFollowerProgressSteps(p, &first, changes, until, role)
	switch {
	case role == nil:
		ex.blameLossWithoutNewLeader(p, producer, changes)
	case change != nil && change.ElectionKind == eventlog.UncleanElection:
		ex.blameUncleanElection(p, role, change, changes)
	case change != nil && change.ElectionKind == eventlog.LastKnownLeaderElection:
		ex.blameLastKnownLeader(producer, ex.wasLostWithMachine(changes, role.At))
	case ex.wasLostWithMachine(changes, role.At):
		ex.blameMachineLoss(producer)
	case change != nil && ex.isPlannedLeaderChange(change):
		ex.blamePlannedLeaderChange(&first, role, change, producer)
	case change != nil && (first.At > change.At || ex.isAliveOrPaused(first.Broker, change.At)):
		ex.blameZombieLeader(&first, role, change, producer)
	default:
		ex.blameUnreplicatedTail(role, changes, &first, producer)
	}
}

// timelineLookbackDuration returns how long before the given time an explanation should start, so that it
// includes the process events and elections of the partition in the preceding minute.
func (ex *explainer) timelineLookbackDuration(p int32, at time.Duration) time.Duration {
	const maxLookback = 60 * time.Second
	from := at
	for i := range ex.ProcessEvents {
		if l := &ex.ProcessEvents[i]; l.At <= at && at-l.At <= maxLookback && ex.isReplicaOrController(p, l.Node) {
			from = min(from, l.At-1)
		}
	}
	for i := range ex.PartitionChanges {
		if e := &ex.PartitionChanges[i]; e.Partition == p && e.At <= at && at-e.At <= maxLookback {
			from = min(from, e.At-1)
		}
	}
	return at - max(from, 0)
}

// findLeaderWithoutBatch looks for a broker that became the partition's leader in a later epoch
// than the append a, although it did not have the appended batch. It returns the first such role
// change and the partition change that elected the broker.
func (ex *explainer) findLeaderWithoutBatch(p int32, a *eventlog.LeaderAppend, changes []batchReplicaChange) (*eventlog.ReplicaRoleChange, *eventlog.PartitionChange) {
	for i := range ex.ReplicaRoleChanges {
		r := &ex.ReplicaRoleChanges[i]
		if r.Partition != p || !r.IsLeader || r.LeaderEpoch <= a.LeaderEpoch || r.At < a.At && r.LeaderEpoch <= a.LeaderEpoch || brokerHadBatch(changes, r.Broker, r.At) {
			continue
		}
		for k := range ex.PartitionChanges {
			if e := &ex.PartitionChanges[k]; e.Partition == p && e.After.LeaderEpoch == r.LeaderEpoch && e.After.Leader == r.Broker {
				return r, e
			}
		}
		return r, nil
	}
	return nil, nil
}

// lastBatchLossTime returns the time at which the last replica lost a batch from its log. The
// result is never earlier than the argument at.
func (ex *explainer) lastBatchLossTime(changes []batchReplicaChange, at time.Duration) time.Duration {
	for _, h := range changes {
		if !h.wasAppended {
			at = max(at, h.at)
		}
	}
	return at
}

// wasLostWithMachine reports whether a replica lost the batch together with its machine or disks by
// the given time.
func (ex *explainer) wasLostWithMachine(changes []batchReplicaChange, before time.Duration) bool {
	for _, h := range changes {
		if !h.wasAppended && h.at <= before && (h.truncationReason == eventlog.UnsyncedDataLost || h.truncationReason == eventlog.DisksLost) {
			return true
		}
	}
	return false
}

// addFollowerProgressSteps adds how far each follower had replicated when the new leader took over or the
// batch was lost.
func (ex *explainer) addFollowerProgressSteps(p int32, a *eventlog.LeaderAppend, changes []batchReplicaChange, until time.Duration, role *eventlog.ReplicaRoleChange) {
	decided := until
	if role != nil {
		decided = role.At
	}
	for _, b := range ex.Partitions[p].Replicas {
		if b == a.Broker {
			continue
		}
		copied := slices.IndexFunc(changes, func(h batchReplicaChange) bool { return h.broker == b && h.wasAppended })
		if copied >= 0 {
			ex.addTimelineStep(changes[copied].at, "broker %d replicates it", b+1)
		} else if last := ex.lastFollowerFetch(p, b, decided); last != nil && last.EndOffset <= a.BaseOffset {
			ex.addTimelineStep(last.At, "broker %d replicates %s up to offset %s, its last fetch before this record", b+1, ex.Partitions[p].Name, format.Int(last.EndOffset))
		}
	}
}

// lastFollowerFetch returns a follower's last replication event for a partition up to the given
// time, or nil.
func (ex *explainer) lastFollowerFetch(p, broker int32, until time.Duration) *eventlog.FollowerAppend {
	var last *eventlog.FollowerAppend
	for i := range ex.FollowerAppends {
		if k := &ex.FollowerAppends[i]; k.Partition == p && k.Broker == broker && k.At <= until {
			last = k
		}
	}
	return last
}

// isAliveOrPaused reports whether a broker's process still existed at the given time. A leader that
// is replaced in this state was cut off or paused, not dead.
func (ex *explainer) isAliveOrPaused(broker int32, at time.Duration) bool {
	outage, isDown := ex.outageAt(broker, at)
	return !isDown || outage.Kind == eventlog.Paused
}

// blameUnreplicatedTail attributes a loss to a leader that died before its successor had fetched
// the last records.
func (ex *explainer) blameUnreplicatedTail(role *eventlog.ReplicaRoleChange, changes []batchReplicaChange, a *eventlog.LeaderAppend, producer *scenario.Producer) {
	ex.explanation.FailureMode = "crash tail"
	if last := ex.lastAppendTime(a); last-a.At > time.Second {
		ex.explanation.FailureMode = "lagging follower"
		ex.addTimelineStep(last, "broker %d makes its last append; broker %d is still in the ISR, but is %s behind", a.Broker+1, role.Broker+1, format.Duration(last-a.At))
	}
	for _, b := range ex.Partitions[a.Partition].Replicas {
		if b != a.Broker && b != role.Broker && brokerHadBatch(changes, b, role.At) {
			ex.addTimelineStep(role.At, "broker %d has the record, but the controller elects by replica order, not by log length", b+1)
		}
	}
	ex.addAcksOneRule(producer.Config.Acks)
	ex.addElectionRule()
	ex.addTruncationRule()
	ex.suggestAckedLossFixes(producer)
}

// blamePlannedLeaderChange attributes a loss to the replacement of a healthy leader by a controlled
// shutdown or a preferred election.
func (ex *explainer) blamePlannedLeaderChange(a *eventlog.LeaderAppend, role *eventlog.ReplicaRoleChange, change *eventlog.PartitionChange, producer *scenario.Producer) {
	ex.explanation.FailureMode = "planned move"
	ex.addStaleLeaderStep(a, role, change)
	ex.addAcksOneRule(producer.Config.Acks)
	ex.addKafkaRule("Brokers learn of a leader change tens of milliseconds apart. Records that the old leader accepts after the new leader has "+
		"stopped fetching are truncated. Neither a controlled shutdown nor a preferred election waits for followers to catch up.",
		"core/.../server/metadata/BrokerMetadataPublisher.scala; KAFKA-20554")
	ex.addTruncationRule()
	ex.suggestAckedLossFixes(producer)
}

// addStaleLeaderStep adds a timeline event if the old leader appended the batch after its successor
// had been elected.
func (ex *explainer) addStaleLeaderStep(a *eventlog.LeaderAppend, role *eventlog.ReplicaRoleChange, change *eventlog.PartitionChange) {
	if a.At > change.At {
		ex.addTimelineStep(a.At, "broker %d has already been the leader for %s, but broker %d has stale metadata", role.Broker+1, format.Duration(a.At-change.At), a.Broker+1)
	}
}

// isPlannedLeaderChange reports whether a partition change was a preferred election or part of a
// controlled shutdown.
func (ex *explainer) isPlannedLeaderChange(e *eventlog.PartitionChange) bool {
	if e.ElectionKind == eventlog.PreferredElection {
		return true
	}
	for i := range ex.BrokerRegistrationChanges {
		if b := &ex.BrokerRegistrationChanges[i]; b.Kind == eventlog.InControlledShutdown && b.Broker == e.Before.Leader && b.At == e.At {
			return true
		}
	}
	return false
}

// lastAppendTime returns the time of the last append to the partition by the same leader in the
// same epoch as a.
func (ex *explainer) lastAppendTime(a *eventlog.LeaderAppend) time.Duration {
	last := a.At
	for i := range ex.LeaderAppends {
		if x := &ex.LeaderAppends[i]; x.Partition == a.Partition && x.Broker == a.Broker && x.LeaderEpoch == a.LeaderEpoch {
			last = x.At
		}
	}
	return last
}

// blameZombieLeader attributes a loss to a leader that kept accepting writes after its successor
// was elected.
func (ex *explainer) blameZombieLeader(a *eventlog.LeaderAppend, role *eventlog.ReplicaRoleChange, change *eventlog.PartitionChange, producer *scenario.Producer) {
	ex.explanation.FailureMode = "zombie leader"
	ex.addStaleLeaderStep(a, role, change)
	ex.addAcksOneRule(producer.Config.Acks)
	ex.addKafkaRule("A broker never fences itself. If it is paused or cut off from the controller, it keeps acknowledging writes with acks=1 until it receives the new leader epoch.",
		"server/.../BrokerLifecycleManager.java; core/.../cluster/Partition.scala, appendRecordsToLeader (it knows its own epoch only)")
	ex.addTruncationRule()
	ex.suggestAckedLossFixes(producer)
}

// blameUncleanElection attributes a loss to the election of a replica that was not in the ISR.
func (ex *explainer) blameUncleanElection(p int32, role *eventlog.ReplicaRoleChange, change *eventlog.PartitionChange, changes []batchReplicaChange) {
	ex.explanation.FailureMode = "unclean election"
	ex.addKafkaRule("With unclean.leader.election.enable=true, a partition whose whole ISR is down elects its first live "+
		"replica, however far behind it is. The other replicas then truncate their logs to match.",
		"metadata/.../controller/PartitionChangeBuilder.java, electAnyLeader; ConfigurationControlManager.java, uncleanLeaderElectionEnabledForTopic")
	ex.addTruncationRule()
	tradeOff := fmt.Sprintf("%s stays offline until a broker in its ISR (%s) returns; in this run, ", ex.Partitions[p].Name,
		ex.Partitions[p].FormatReplicaSet(change.Before.ISR))
	back := slices.IndexFunc(ex.ProcessEvents, func(l eventlog.ProcessEvent) bool {
		return l.At > role.At && l.Kind == eventlog.Serving && l.Node < ex.BrokerCount && ex.Partitions[p].ReplicaSetContains(change.Before.ISR, l.Node) && brokerHadBatch(changes, l.Node, role.At)
	})
	if back >= 0 {
		tradeOff += fmt.Sprintf("broker %d returned with the record %s later", ex.ProcessEvents[back].Node+1, format.Duration(ex.ProcessEvents[back].At-change.At))
	} else {
		tradeOff += "no broker with the record returned"
	}
	ex.addFix("set unclean.leader.election.enable=false", tradeOff, topicConfigOverride(ex.topicOf(p), "unclean.leader.election.enable", false))
}

// blameLastKnownLeader attributes a loss to the election of the last known leader when the ISR and
// ELR were empty.
func (ex *explainer) blameLastKnownLeader(producer *scenario.Producer, machineLost bool) {
	ex.explanation.FailureMode = "last known leader"
	ex.addKafkaRule("If both the ISR and the ELR are empty, the last known leader is elected when it returns, "+
		"even with unclean.leader.election.enable=false. It may have lost its page cache.", "metadata/.../controller/PartitionChangeBuilder.java; KIP-966, part 1")
	if machineLost {
		ex.addPageCacheRule()
	}
	ex.suggestDurabilityFixes(producer)
}

// blameMachineLoss attributes a loss to log data that was lost with its machine.
func (ex *explainer) blameMachineLoss(producer *scenario.Producer) {
	ex.explanation.FailureMode = "machine loss"
	ex.addPageCacheRule()
	ex.addElectionRule()
	ex.suggestDurabilityFixes(producer)
}

// addPageCacheRule adds to the explanation the Kafka rule that appends are acknowledged before they
// are synced to disk.
func (ex *explainer) addPageCacheRule() {
	ex.addKafkaRule("Kafka acknowledges a record once it is in the page cache, without an fsync. The record survives a process crash, but not the loss of the host or disk.",
		"storage/.../log/UnifiedLog.java; core/.../log/LogManager.scala; flush.messages is unset by default")
}

// suggestDurabilityFixes adds the fixes that let records survive the loss of machines.
func (ex *explainer) suggestDurabilityFixes(producer *scenario.Producer) {
	if producer.Config.Acks != scenario.AcksAll {
		ex.suggestAcksAllWithLatency(producer)
	}
	topic := &ex.Spec.Topics[producer.Topic]
	hardware := ex.Spec.Clusters[0].Brokers[0].Hardware
	ex.addFix("set flush.messages=1: every append is flushed to disk before it is acknowledged",
		fmt.Sprintf("an fsync per append on every replica, which takes %s (median) to %s (p99) on this hardware", format.Duration(hardware.Fsync.Median), format.Duration(hardware.Fsync.P99)),
		topicConfigOverride(topic, "flush.messages", 1))
	ex.addFix("raise replication_factor and min.insync.replicas, with replicas in separate racks: min.insync.replicas must exceed the number of brokers that can fail together",
		"each extra replica adds a full copy of the topic's traffic and disk usage", ex.durabilityOverrides(topic)...)
}

// blameLossWithoutNewLeader explains a record that disappeared from the log although every new
// leader of its partition, if there was any, had the record when it was elected.
func (ex *explainer) blameLossWithoutNewLeader(p int32, producer *scenario.Producer, changes []batchReplicaChange) {
	if ex.wasLostWithMachine(changes, ex.EndTime) {
		ex.blameMachineLoss(producer)
		return
	}
	ex.explanation.FailureMode = "no leader at the end"
	ex.addTimelineStep(ex.EndTime, "the %s ends, and the most recent log of %s does not contain the record", ex.runNoun(), ex.Partitions[p].Name)
	ex.addAcksOneRule(producer.Config.Acks)
	ex.addElectionRule()
	ex.addTruncationRule()
	ex.suggestAckedLossFixes(producer)
}

// blameFalseDuplicate explains a record that was acknowledged but never appended, because the
// leader mistook its batch for a duplicate.
func (ex *explainer) blameFalseDuplicate(id int32, producer *scenario.Producer) {
	ex.explanation.FailureMode = "taken for a duplicate"
	p := ex.Batches[ex.Records[id].Batch].Partition
	ex.addTimelineStep(ex.Records[id].At, "the leader of %s discards it as a duplicate, because an expired batch had used the same sequence numbers",
		ex.Partitions[p].Name)
	ex.addKafkaRule("A leader remembers the sequence numbers of an idempotent producer's last five batches. It acknowledges a batch with the same numbers without appending it.",
		"storage/.../log/ProducerStateEntry.java, NUM_BATCHES_TO_RETAIN")
	ex.addFix("remove the delivery timeout (delivery.timeout.ms, or record_delivery_timeout in franz-go): batches then never expire, so sequence numbers are not reused",
		"the producer's buffer must hold all records for the whole outage",
		deliveryTimeoutOverride(producer, maxKafkaTimeout))
}

// explainAcksZeroLoss explains a lost record that was sent with acks=0.
func (ex *explainer) explainAcksZeroLoss(id int32) {
	r := &ex.Records[id]
	producer := ex.producerOf(id)
	p := ex.Batches[r.Batch].Partition
	end, _ := ex.findBatchCompletion(r.Batch)
	ex.addSendSteps(r.Batch, end.At)
	ex.addAckStep(r.Batch, scenario.AcksNone)
	appends := ex.leaderAppendsOfBatch(r.Batch)
	ex.addAppendSteps(appends, r.IndexInBatch)
	if len(appends) > 0 {
		ex.explainLossFromLog(id, appends, producer)
		ex.explanation.Rules = append([]KafkaRule{ex.acksZeroRule()}, ex.explanation.Rules...)
	} else {
		ex.explanation.FailureMode = "never arrived"
		sent := end.At
		to := ex.PartitionStateAt(p, sent).Leader
		ex.addClusterSteps(p, sent-ex.timelineLookbackDuration(p, sent), sent+ex.maxFencingDelay(), -1)
		for i := range ex.BatchSends {
			if s := &ex.BatchSends[i]; s.Batch == r.Batch {
				to = s.Broker
			}
		}
		ex.addTimelineStep(sent, "broker %d never appends it, because it is down, unreachable or no longer the leader of %s; the producer gets no error", to+1, ex.Partitions[p].Name)
		ex.explanation.Rules = append(ex.explanation.Rules, ex.acksZeroRule())
	}
	ex.explanation.Fixes = nil
	ex.addFix("use acks=1: the producer then detects failures and retries",
		"each request waits for a response, and records are still lost if the leader dies before replicating them",
		producerConfigOverride(producer, "acks", 1))
	ex.suggestAcksAllWithLatency(producer)
}

// acksZeroRule returns the description of how Kafka behaves with acks=0, for use in an explanation.
func (ex *explainer) acksZeroRule() KafkaRule {
	return KafkaRule{
		"With acks=0, brokers send no response. The producer treats a batch as delivered once it is written to the socket, and a broker that cannot append it closes the connection.",
		"core/.../server/KafkaApis.scala, handleProduceRequest",
	}
}

// maxFencingDelay returns the longest time that the controller needs to fence a dead broker.
func (ex *explainer) maxFencingDelay() time.Duration {
	return ex.brokerConfig().SessionTimeout + ex.brokerConfig().SessionTimeout/8
}
