package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// medianAndP99 sorts delays and returns their median and 99th percentile. It returns false if there
// are fewer than 20.
func medianAndP99(delays []time.Duration) (median, p99 time.Duration, ok bool) {
	const minSamples = 20
	if len(delays) < minSamples {
		return 0, 0, false
	}
	slices.Sort(delays)
	return delays[len(delays)/2], delays[len(delays)*99/100], true
}

// formatFencingDelay formats the range of times that the controller needs to fence a dead broker.
// The minimum is the session timeout minus one heartbeat interval. The maximum is the session
// timeout plus an eighth, because the controller checks eight times per session timeout.
func (ex *explainer) formatFencingDelay() string {
	c := ex.brokerConfig()
	low, high := c.SessionTimeout-c.HeartbeatInterval, c.SessionTimeout+c.SessionTimeout/8
	return fmt.Sprintf("%s to %s", format.RoundedDuration(max(0, low)), format.RoundedDuration(high))
}

// addAcksOneRule adds to the explanation the Kafka rule that describes acks=1, if the producer uses
// that setting.
func (ex *explainer) addAcksOneRule(acks scenario.Acks) {
	if acks != scenario.AcksLeader {
		return
	}
	ex.addKafkaRule("With acks=1, the leader responds as soon as the batch is in its own page cache, without waiting for any follower.",
		"core/.../cluster/Partition.scala, appendRecordsToLeader; server/.../purgatory/DelayedProduce.java")
}

// addElectionRule adds the rule by which the controller chooses a leader.
func (ex *explainer) addElectionRule() {
	ex.addKafkaRule("The controller elects the first replica in the assignment that is in the ISR (or in the ELR, if the ISR is empty), unfenced and "+
		"not shutting down. It does not compare log lengths, and an ISR member can lag by up to replica.lag.time.max.ms ("+format.Duration(ex.brokerConfig().ReplicaLagTimeMax)+").",
		"metadata/.../controller/PartitionChangeBuilder.java, electAnyLeader; core/.../cluster/Partition.scala, getOutOfSyncReplicas")
}

// addTruncationRule adds the rule that followers truncate the records that a new leader lacks.
func (ex *explainer) addTruncationRule() {
	ex.addKafkaRule("A follower truncates its log where it diverges from the leader's. Records that the new leader lacks are deleted from every replica, even if they were acknowledged.",
		"core/.../server/AbstractFetcherThread.scala, getOffsetTruncationState; KIP-101, KIP-279")
}

// addFencingRule adds the rule by which the controller detects a dead broker.
func (ex *explainer) addFencingRule() {
	ex.addKafkaRule("The controller detects a dead broker only by its missing heartbeats. It fences the broker once broker.session.timeout.ms has expired, which is "+ex.formatFencingDelay()+" after the failure.",
		"metadata/.../controller/QuorumController.java, maybeFenceStaleBroker; server/.../BrokerLifecycleManager.java")
}

// addAcksAllRule adds the rule that acks=all waits for the entire ISR.
func (ex *explainer) addAcksAllRule() {
	ex.addKafkaRule("acks=all waits for the whole ISR, not just for min.insync.replicas. An unresponsive replica "+
		"blocks all writes until it is fenced or has lagged for replica.lag.time.max.ms.",
		"core/.../cluster/Partition.scala, maybeIncrementLeaderHW and maybeShrinkIsr")
}

// suggestAcksAllWithLatency suggests acks=all, and quotes the replication delay measured in this
// run as its trade-off.
func (ex *explainer) suggestAcksAllWithLatency(producer *scenario.Producer) {
	tradeOff := acksAllTradeOff(producer)
	if median, p99, ok := ex.replicationDelay(); ok {
		tradeOff += fmt.Sprintf(" (median +%s, p99 +%s)", format.RoundedDuration(median), format.RoundedDuration(p99))
	}
	tradeOff += ", and an unresponsive replica stalls writes for " + ex.formatFencingDelay()
	if ex.Spec.Topics[producer.Topic].ReplicationFactor < safeReplicationFactor {
		ex.addFix("use acks=all with min.insync.replicas=2 and a replication_factor of 3: records are replicated before they are acknowledged, and one broker can be down",
			tradeOff, ex.acksAllOverrides(producer)...)
		return
	}
	ex.addFix("use acks=all with min.insync.replicas=2 or more: records are replicated before they are acknowledged", tradeOff, ex.acksAllOverrides(producer)...)
}

// suggestAckedLossFixes adds the fixes that prevent the loss of acknowledged records.
func (ex *explainer) suggestAckedLossFixes(producer *scenario.Producer) {
	if producer.Config.Acks == scenario.AcksAll {
		ex.suggestDurabilityFixes(producer)
		return
	}
	ex.suggestAcksAllWithLatency(producer)
}

// suggestFasterFencing suggests a shorter broker.session.timeout.ms, or notes that shortening it
// would not be safe.
func (ex *explainer) suggestFasterFencing() {
	if _, isWorthwhile := shorterBrokerSessionTimeout(ex.brokerConfig()); !isWorthwhile {
		ex.addManualFix(fmt.Sprintf("keep broker.session.timeout.ms at %s: heartbeats are %s apart, so a shorter timeout would fence healthy brokers",
			format.Duration(ex.brokerConfig().SessionTimeout), format.Duration(ex.brokerConfig().HeartbeatInterval)), "failover does not get any faster")
	}
	ex.addCommonFixes(nil, suggestShorterBrokerSession)
}

// shorterBrokerSessionTimeout returns half of the broker session timeout, but at least two
// heartbeat intervals, and whether the reduction is worthwhile. With fewer than two heartbeats per
// session, a single late one would fence a healthy broker.
func shorterBrokerSessionTimeout(c *scenario.BrokerConfig) (shorter time.Duration, isWorthwhile bool) {
	shorter = max(c.SessionTimeout/2, 2*c.HeartbeatInterval)
	return shorter, shorter <= c.SessionTimeout*3/4
}

// formatTimeout formats a timeout, which may be unlimited.
func formatTimeout(d time.Duration) string {
	if d == scenario.Forever {
		return "no limit"
	}
	return format.Duration(d)
}
