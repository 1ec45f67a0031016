package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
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
	return fmt.Sprintf("%s to %s", formatDuration(max(0, low)), formatDuration(high))
}

// addAcksOneRule adds to the explanation the Kafka rule that describes acks=1, if the producer uses
// that setting.
func (ex *explainer) addAcksOneRule(acks scenario.Acks) {
	if acks != scenario.AcksLeader {
		return
	}
	ex.addKafkaRule("With acks=1 the leader answers as soon as the batch is in its own log, that is in its page cache; no follower needs to have it.",
		"core/.../cluster/Partition.scala, appendRecordsToLeader; server/.../purgatory/DelayedProduce.java")
}

// addElectionRule adds the rule by which the controller chooses a leader.
func (ex *explainer) addElectionRule() {
	ex.addKafkaRule("The controller elects the first broker of the assignment that is in the ISR (or, if that is empty, in the ELR), unfenced and not shutting down. "+
		"It never asks whose log is the longest, and a member of the ISR may be replica.lag.time.max.ms behind ("+formatDuration(ex.brokerConfig().ReplicaLagTimeMax)+").",
		"metadata/.../controller/PartitionChangeBuilder.java, electAnyLeader; core/.../cluster/Partition.scala, getOutOfSyncReplicas")
}

// addTruncationRule adds the rule that followers truncate the records that a new leader lacks.
func (ex *explainer) addTruncationRule() {
	ex.addKafkaRule("A follower cuts its own log to where the leader's differs, whatever had been acknowledged: what the elected leader lacks is gone, on the old leader's disk too.",
		"core/.../server/AbstractFetcherThread.scala, getOffsetTruncationState; KIP-101, KIP-279")
}

// addFencingRule adds the rule by which the controller detects a dead broker.
func (ex *explainer) addFencingRule() {
	ex.addKafkaRule("Nobody but the controller notices that a broker is gone, and only by its silence: it is fenced when no heartbeat has come for "+
		"broker.session.timeout.ms, which is looked at eight times a session; that is "+ex.formatFencingDelay()+" after the loss.",
		"metadata/.../controller/QuorumController.java, maybeFenceStaleBroker; server/.../BrokerLifecycleManager.java")
}

// addAcksAllRule adds the rule that acks=all waits for the entire ISR.
func (ex *explainer) addAcksAllRule() {
	ex.addKafkaRule("acks=all waits for every member of the ISR, and not for min.insync.replicas of them: one that does not respond holds every commit up until it is fenced, "+
		"or has been behind for replica.lag.time.max.ms.",
		"core/.../cluster/Partition.scala, maybeIncrementLeaderHW and maybeShrinkIsr")
}

// suggestAcksAllWithLatency suggests acks=all, and quotes the replication delay measured in this
// run as its trade-off.
func (ex *explainer) suggestAcksAllWithLatency(producer *scenario.Producer) {
	tradeOff := "each acknowledgement waits until the slowest of the ISR has fetched the batch"
	if median, p99, ok := ex.replicationDelay(); ok {
		tradeOff += fmt.Sprintf(" (here %s more in the median, %s at the 99th percentile, before anything broke)", formatDuration(median), formatDuration(p99))
	}
	tradeOff += "; while a member of the ISR does not respond nothing is acknowledged, for " + ex.formatFencingDelay()
	if ex.Spec.Topics[producer.Topic].ReplicationFactor < safeReplicationFactor {
		ex.addFix("acks=all with min.insync.replicas of 2, and a replication_factor of 3: then a record is acknowledged when all of the ISR have it, and one broker may be down",
			tradeOff, ex.acksAllOverrides(producer)...)
		return
	}
	ex.addFix("acks=all with min.insync.replicas of 2 or more: then a record is acknowledged when all of the ISR have it", tradeOff, ex.acksAllOverrides(producer)...)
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
		ex.addManualFix(fmt.Sprintf("no shorter broker.session.timeout.ms than %s: brokers send a heartbeat every %s, and one that is late would cost them their leaders",
			formatDuration(ex.brokerConfig().SessionTimeout), formatDuration(ex.brokerConfig().HeartbeatInterval)), "nothing: no more is to be won there")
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
	return formatDuration(d)
}
