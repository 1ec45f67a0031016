package explain

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A wayRow explains one way in which records are lost or duplicated, or requests fail.
type wayRow struct {
	sentence      func(situation) string
	rules         []rule
	follows       []string     // the metrics of the waits that lead to it
	endsInOutage  bool         // the lag that leads to it continues after the loss, because the cluster is gone
	sameAs        []wait.Event // the events that have the same cause
	isInSample    bool         // whether the flow model takes it from a sampled incident, which has an event log
	needsSmallISR bool         // a second in-sync replica would usually have prevented it
	hasLeadUp     bool         // the models measure what the producer was waiting for at the time
}

func how(sentence func(situation) string, rules ...rule) wayRow {
	return wayRow{sentence: sentence, rules: rules}
}

func (r wayRow) afterStall() wayRow {
	r.follows = []string{metricname.ProduceStall, metricname.ProduceLatency}
	return r
}

func (r wayRow) afterQueueing() wayRow {
	r.hasLeadUp = true
	return r.afterStall()
}

func (r wayRow) afterShrink() wayRow {
	r.needsSmallISR = true
	return r
}

func (r wayRow) afterLag() wayRow {
	r.follows = []string{metricname.LagTime}
	return r
}

func (r wayRow) afterBacklog() wayRow {
	r.endsInOutage = true
	return r.afterLag()
}

func (r wayRow) like(events ...wait.Event) wayRow {
	r.sameAs = events
	return r
}

// describeWays describes the largest way of the subject. It continues with the wait that led to it, or else with
// the second way if that is large.
func (s situation) describeWays() description {
	ways := s.subject.Ways
	table := wayTable()
	d := description{kind: s.way.Way.String(), startsWithName: true}
	d.add(table[s.way.Way].sentence(s), s.forClients(table[s.way.Way].rules...))
	d.append(s.describeForwarding())
	if table[s.way.Way].needsSmallISR {
		d.append(s.describeLoneLeader())
	}
	if s.wait != nil && table[s.way.Way].endsInOutage {
		s.wait = beforeOutage(s.spec, s.wait)
	}
	if s.wait != nil && !s.omitsChain {
		chain := s.atOrigin().describeWait(nil, false)
		if table[s.way.Way].endsInOutage {
			chain = chain.asBacklogOf(s.spec, s.subject.Wait)
		}
		d.append(chain)
		return d
	}
	// Each group that switches has a fault of its own.
	i := slices.IndexFunc(ways, func(x way.Count) bool {
		return x.Way != s.way.Way || (x.Way.IsSwitch() && x.Where != s.way.Where)
	})
	if i >= 0 && ways[i].Records >= minSecondShare*ways.Total() {
		row := table[ways[i].Way]
		other := s.withWay(ways[i])
		d.add("for another "+format.WholePercent(ways[i].Records/ways.Total())+", "+row.sentence(other),
			other.forClients(row.rules...))
		d.append(other.describeForwarding())
	}
	return d
}

// DescribeLoss returns the sentence for the way of a loss that remains in a changed scenario. set is the result
// of the original scenario.
func DescribeLoss(changed *scenario.Spec, set *result.Set, loss *result.RemainingLoss) string {
	subject := result.Subject{Metric: loss.Metric, Objective: -1, Run: 1, Ways: way.Of(loss.Way, 1, 0)}
	if len(loss.Topics) > 0 {
		subject.Metric += metricname.OfTopic(loss.Topics[0])
	}
	for i := range slices.Backward(changed.Groups) {
		if name := changed.Groups[i].Name; parseLabels(subject.Metric).covers(changed, labels{group: name}) {
			subject.Ways[0].Where = name
		}
	}
	i := slices.IndexFunc(set.Ways(subject.Metric), func(x result.WaySummary) bool { return x.Way == loss.Way })
	if i >= 0 {
		subject.Ways[0].Where = set.Ways(subject.Metric)[i].Where
	}
	return Explain(changed, set, subject).Why
}

// wayTable returns the row of every way.
func wayTable() map[way.Way]wayRow {
	all := logWays()
	for w, row := range all { // order: each row is changed on its own
		row.isInSample = true
		all[w] = row
	}
	for _, more := range []map[way.Way]wayRow{
		clusterLossWays, producerWays(), skipWays, redeliveryWays(), requestWays(),
	} {
		maps.Copy(all, more)
	}
	return all
}

// withAcks returns a sentence that starts with the producer's acks, unless those are all.
func withAcks(text string) func(situation) string {
	return func(s situation) string {
		acks := s.producer.Config.Acks
		isWeak := acks == scenario.AcksNone || acks == scenario.AcksLeader
		return s.fullDiskFirst() + textIf(isWeak, "with "+s.producer.Vocabulary().Cite(acks.Setting())+", ") + text
	}
}

func logWays() map[way.Way]wayRow {
	return map[way.Way]wayRow{
		way.UnreplicatedTail: how(withAcks("the leader died before its successor had fetched the last records"),
			acksRule, electionRule, truncationRule),
		way.LaggingFollower: how(withAcks("the leader died while its successor was far behind, but still in the ISR"),
			acksRule, electionRule, truncationRule),
		way.ShrunkenISR: how(withAcks("min.insync.replicas did not stop writes after the followers had left the ISR. "+
			"The leader then died, and its successor was elected from the ELR without those records"),
			acksRule, electionRule, truncationRule).afterShrink(),
		way.PlannedLeaderChange: how(withAcks("the old leader briefly kept accepting records after a planned "+
			"leader change, and then truncated them"),
			acksRule, leaderChangeRule, truncationRule),
		way.ZombieLeader: how(withAcks("a paused or isolated leader kept accepting records, and truncated them "+
			"when it became a follower"),
			acksRule, zombieRule, truncationRule),
		way.UncleanElection: how(fixed("with unclean.leader.election.enable=true, a replica outside the ISR "+
			"became the leader without the newest records"),
			uncleanElectionRule, truncationRule).afterShrink(),
		way.LastKnownLeader: how(fixed("the ISR was empty, and the last known leader came back with an incomplete log"),
			lastKnownLeaderRule, pageCacheRule).afterShrink(),
		way.MachineLoss: how(fixed("a broker's host failed while acknowledged records were only in its page cache"),
			pageCacheRule, electionRule).afterShrink(),
		way.DiskLoss: how(func(s situation) string {
			lacksELR := s.topic.ReplicationFactor > 1 && !s.spec.Clusters[s.topic.Cluster].ELR
			return fmt.Sprintf("a broker lost its disks, and no other in-sync replica had the records "+
				"(replication factor %d%s)", s.topic.ReplicationFactor, textIf(lacksELR, ", no eligible leader replicas"))
		}, pageCacheRule, electionRule).afterShrink(),
		way.FalseDuplicate: how(fixed("the leader discarded a batch as a duplicate, because an expired batch had "+
			"used its sequence numbers"), sequenceRule),
		way.NeverAppended: how(withAcks("the producer kept sending to a broker that was down, unreachable or no "+
			"longer the leader"), acksRule),
		way.NeverWritten: how(withAcks("this release of kafka-python reported the records as sent, but never wrote "+
			"them to its socket"), acksRule),
		way.SentAgain: how(func(s situation) string {
			// Another producer has written the records, such as that of a retry topic.
			if s.producer.Config.Idempotence {
				return "a producer got no response, and retried a batch that the leader had already written"
			}
			return s.describeResend()
		}, retryRule),
		way.SentAgainToNewLeader: how(func(s situation) string {
			v := s.producer.Vocabulary()
			text := "after a leader change, " + s.client() + " retried a batch that the new leader already had, and "
			if v.Lacks("enable.idempotence") {
				return text + "its library has no idempotence"
			}
			return text + v.Name("enable.idempotence") + " is off"
		}, retryRule),
		way.SentAgainDespiteIdempotence: how(func(s situation) string {
			return s.client() + " retried a batch that was already written, and the leader no longer recognized " +
				"its sequence numbers"
		}, retryRule, sequenceRule),
		way.SeveralRoutes: how(fixed("forwarding groups deliver the same records on more than one route"),
			sequenceRule),
	}
}

var clusterLossWays = map[way.Way]wayRow{
	way.NotMirrored: how(situation.describeUnmirrored, mirrorRule).afterBacklog(),
	way.UnreadInLostCluster: how(func(s situation) string {
		return "all brokers lost their data before " + cmp.Or(s.group.Name, "a lagging group") +
			" had read the records"
	}, pageCacheRule).afterBacklog(),
	way.RetentionTime: how(func(s situation) string {
		return setting("retention.ms", duration(s.topic.Config.RetentionTime)) + " deleted unread records of " +
			s.topic.Name
	}, retentionRule).afterLag(),
	way.RetentionSize: how(func(s situation) string {
		return setting("retention.bytes", size(s.topic.Config.RetentionBytes)+" per partition") +
			" deleted unread records of " + s.topic.Name
	}, retentionRule).afterLag(),
}

func producerWays() map[way.Way]wayRow {
	timeout := func(s situation) string {
		return s.producerSetting("delivery.timeout.ms", duration(s.producer.Config.DeliveryTimeout))
	}
	return map[way.Way]wayRow{
		way.FullBuffer: how(situation.describeFilledBuffer, bufferRule).afterQueueing(),
		way.NoMetadata: how(func(s situation) string {
			return s.client() + " got no metadata for its topic within " +
				s.producerSetting("max.block.ms", duration(s.producer.Config.MaxBlock))
		}, noMetadataRule),
		way.DeliveryTimeout: how(func(s situation) string { return s.client() + " gave up after " + timeout(s) },
			expiryRule).afterQueueing(),
		way.OutOfOrderSequence: how(func(s situation) string {
			return "a new leader accepted a later batch first, and rejected the earlier ones as out of order until " +
				timeout(s) + " expired (KAFKA-14359)"
		}, outOfOrderRule).like(wait.OutOfOrderBatches),
		way.RetriesExhausted: how(func(s situation) string {
			return s.minISRFirst() + s.describeExhaustedRetries()
		}, retryRule).afterStall(),
		way.NoLeader: how(situation.describeLeaderlessFailure, noLeaderFailureRule).afterStall(),
		way.RecordTooLarge: how(func(s situation) string {
			name, limit := s.producer.SendSizeLimit()
			return s.client() + " rejects records that are larger than " + setting(name, size(limit)) + " or its buffer"
		}, recordSizeRule),
		way.BatchTooLarge: how(func(s situation) string {
			return "brokers reject batches that are larger than " +
				setting("max.message.bytes", size(s.topic.Config.MaxMessageBytes)) + " of topic " + s.topic.Name
		}, batchSizeRule),
		way.NonRetriableError: how(func(s situation) string {
			return "the leader rejected a batch with an error that " + s.client() + " does not retry"
		}, retryRule),
		way.TransactionTimeout: how(func(s situation) string {
			p := s.producer
			return textIf(p.CommitEvery >= p.Config.TransactionTimeout,
				s.client()+" commits every "+duration(p.CommitEvery)+", but ") +
				"the coordinator aborts a transaction after " +
				s.producerSetting("transaction.timeout.ms", duration(p.Config.TransactionTimeout))
		}, transactionTimeoutRule),
		way.FailedTransaction: how(func(s situation) string {
			return s.client() + " had to abort a transaction, because one of its batches failed"
		}, failedTransactionRule).afterStall(),
		way.ProducerCrash: how(func(s situation) string {
			return s.client() + " crashed with unacknowledged records in its buffer"
		}, producerMemoryRule),
		way.RelayedAgain: how(func(s situation) string {
			if every := s.producer.CheckpointInterval; every > 0 {
				return s.client() + " sent records from its outbox again, because it stores its position only every " +
					duration(every)
			}
			return s.client() + " sent records from its outbox again, because a crash or a failed send had kept it " +
				"from marking them as sent"
		}, outboxRule),
		way.ProducerDown: how(func(s situation) string {
			return s.client() + " was down, and nothing stored the records that were generated in the meantime"
		}, producerMemoryRule),
		way.AbandonedTransaction: how(func(s situation) string {
			return s.client() + " crashed during a transaction, which was then aborted"
		}, lastStableOffsetRule),
	}
}

// minISRFirst returns the start of a sentence about retries that min.insync.replicas caused, or "". It puts the
// setting into the first sentence of a cause.
func (s situation) minISRFirst() string {
	if s.wait == nil || largestEvent(s.wait) != wait.TooFewReplicas || s.waitsForTransactionState() {
		return ""
	}
	return "brokers rejected writes because of " +
		setting("min.insync.replicas", format.Int(s.topic.Config.MinInsyncReplicas)) + ", and "
}

func (s situation) groupName() string { return cmp.Or(s.group.Name, "the group") }

// describeResetAfterRetention starts with the limit that deleted the most records.
func (s situation) describeResetAfterRetention() string {
	deletion := way.RetentionTime
	ways := s.set.Ways(metricname.RecordsLostRetention + strings.TrimPrefix(s.subject.Metric, s.baseMetric()))
	if len(ways) > 0 && ways[0].Way == way.RetentionSize {
		deletion = way.RetentionSize
	}
	return clusterLossWays[deletion].sentence(s) + ofGroup(", and $reset then made $group skip the remaining ones")(s)
}

func (s situation) describeExpiredOffsets() string {
	retention := setting("offsets.retention.minutes", duration(s.spec.OffsetsRetentionOf(s.group)))
	return ofGroup("$group had no consumers for longer than " + retention +
		", so its committed offsets expired and $reset decided where it resumed")(s)
}

// ofGroup returns a sentence in which $group stands for the group, and $reset for its auto.offset.reset.
func ofGroup(text string) func(situation) string {
	return func(s situation) string {
		return strings.NewReplacer("$group", s.groupName(), "$reset", s.describeReset()).Replace(text)
	}
}

var skipWays = map[way.Way]wayRow{
	way.CommittedBeforeProcessing: how(situation.describeEarlyCommit, resumeRule),
	way.StoredBeforeProcessing:    how(situation.describeBackgroundCommit, offsetStoreRule, resumeRule),
	way.ProcessingFailed:          how(ofGroup("$group skips the records that it fails to process"), resumeRule),
	way.DeliveryLimit: how(func(s situation) string {
		return fmt.Sprintf("share group %s archives a record that is not accepted within %s deliveries",
			s.group.Name, setting("share.delivery.count.limit", format.Int(s.group.Config.Share.DeliveryLimit)))
	}, lockRule),
	way.NewPartitions: how(func(s situation) string {
		return fmt.Sprintf("producers wrote to the new partitions before %s discovered them, which takes up "+
			"to %s. It then skipped those records because of %s",
			s.group.Name, s.metadataMaxAge(), s.describeReset())
	}, newPartitionRule, offsetResetRule).like(wait.UnknownPartition),
	way.NoCommittedOffset: how(ofGroup("$group had no committed offset for a partition, so $reset decided "+
		"where it started"), offsetResetRule),
	way.OffsetsExpired: how(situation.describeExpiredOffsets, offsetExpiryRule, offsetResetRule),
	way.OffsetOutOfRange: how(ofGroup("the position of $group was no longer in the log, so $reset moved it"),
		offsetResetRule),
	way.ResetAfterRetention: how(situation.describeResetAfterRetention, retentionRule, offsetResetRule).afterLag(),
	way.OffsetsReused: how(ofGroup("after a log was truncated, new records got offsets that $group had "+
		"already passed"), reusedOffsetRule),
	way.ClusterSwitch: how(ofGroup("$group switched to another cluster, and resumed there at offsets that differ "+
		"from its position"),
		offsetTranslationRule),
	way.UntranslatedOffsets: how(ofGroup("$group switched to another cluster without translated offsets, and "+
		"started at one end of the log"),
		offsetTranslationRule, offsetResetRule),
}

func redeliveryWays() map[way.Way]wayRow {
	return map[way.Way]wayRow{
		way.ConsumerCrash: how(func(s situation) string {
			return "a consumer of " + s.group.Name + " crashed" + s.atTime() + ", and " + s.resumesAtCommit()
		}, resumeRule),
		way.GracePeriodExceeded: how(situation.describeKilledPod, resumeRule),
		way.PollIntervalExceeded: how(situation.describeLongPoll, pollIntervalRule, resumeRule).
			like(wait.RebalanceAfterEviction, wait.ReprocessingAfterEviction),
		way.SessionExpired: how(situation.describeExpiredSession, resumeRule),
		way.RebalanceTimeout: how(func(s situation) string {
			return fmt.Sprintf("a consumer of %s did not take part in a rebalance within %s, and %s", s.group.Name,
				s.rebalanceTimeout(), s.resumesAtCommit())
		}, rebalanceRule, resumeRule),
		way.CoordinatorLost: how(func(s situation) string {
			return "a consumer of " + s.group.Name +
				" lost its coordinator and dropped its partitions without a commit, and " +
				s.resumesAtCommit()
		}, coordinatorRule, resumeRule),
		way.Rebalance: how(func(s situation) string {
			return "a rebalance moved partitions of " + s.group.Name + ", and " + s.resumesAtCommit() +
				textIf(s.group.Protocol == scenario.Cooperative,
					". Cooperative consumers keep processing during a rebalance")
		}, resumeRule, cooperativeRule),
		way.RetryRewind: how(ofGroup("to retry a failed record, $group seeks back past records that its other "+
			"threads have finished"), seekRule),
		way.LockExpired: how(situation.describeExpiredLocks, lockRule).like(wait.ReprocessingAfterLockExpiry),
		way.ShareSessionClosed: how(ofGroup("a consumer of $group lost its connection to the leader, which "+
			"released its records while it was processing them"),
			lockRule),
		way.ShareLeaderChange: how(ofGroup("a partition got a new leader, which delivered the unacknowledged "+
			"records of $group again"), shareStateRule),
		way.AcknowledgementLost: how(ofGroup("the share coordinator could not store acknowledgements of $group"),
			shareStateRule),
	}
}

func requestWays() map[way.Way]wayRow {
	ofService := func(before, after string) wayRow {
		return how(func(s situation) string { return before + "service " + s.way.Where + after }, threadRule)
	}
	return map[way.Way]wayRow{
		way.ServiceError:     ofService("", " returned errors, and the callers ran out of retries"),
		way.ServiceDown:      ofService("an instance of ", " was down"),
		way.ThreadsExhausted: how(situation.describeExhaustedService, threadRule),
		way.SlowService: how(func(s situation) string {
			return "calls timed out in " + s.describeService(s.way.Where)
		}, threadRule),
		way.PublishTimeout: ofService("calls timed out while ", " waited for Kafka").afterStall(),
		way.PublishFailed:  ofService("", " failed to publish its records").afterStall(),
	}
}
