package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// failureModeUnderMinISR is the failure mode in which a partition has fewer in-sync replicas than
// min.insync.replicas.
const failureModeUnderMinISR = "too small an ISR"

// isUnreplicated reports whether a topic has no follower that could replace a leader.
func isUnreplicated(topic *scenario.Topic) bool {
	return topic != nil && topic.ReplicationFactor == 1
}

// describeNoSpareReplica returns the root cause text for a topic whose replication factor does not
// exceed min.insync.replicas, so that losing any replica causes an outage. effect describes the
// outage.
func describeNoSpareReplica(topic *scenario.Topic, effect string) string {
	relation := "equals min.insync.replicas"
	if minISR := topic.Config.MinInsyncReplicas; minISR > topic.ReplicationFactor {
		relation = fmt.Sprintf("is below min.insync.replicas (%d)", minISR)
	}
	return fmt.Sprintf("the replication factor of %s (%d) %s, so %s while any replica is out of sync", topic.Name, topic.ReplicationFactor, relation, effect)
}

// Clauses that describe the effects of an ISR that is smaller than min.insync.replicas.
const (
	writesRejectedText = "writes with acks=all are rejected"
	readsBlockedText   = "consumers get no new records"
)

func minISRRule() KafkaRule {
	return KafkaRule{
		"While the ISR is smaller than min.insync.replicas, writes with acks=all are rejected " +
			"(NOT_ENOUGH_REPLICAS) and the high watermark does not advance. Requests that are already waiting time out.",
		"core/.../cluster/Partition.scala, appendRecordsToLeader and maybeIncrementLeaderHW; KAFKA-15583",
	}
}

// explainBelowMinISR attributes failed writes to an ISR below min.insync.replicas if that lasted
// for at least a quarter of the longest stall. It returns nil otherwise.
func (rd *runDiagnoser) explainBelowMinISR(metric string) *Explanation {
	topic := rd.topicWithLargestMetric(metric)
	if topic == nil || metric == eventlog.LostUnconfirmed.MetricName() || !rd.hasAcksAllProducer(topic) {
		return nil
	}
	stall := rd.metricDuration(rd.topicMetricName(MetricStall, topic))
	if stall < MinReportedDelay || 4*rd.timeBelowMinISR(topic) < stall {
		return nil
	}
	return rd.blameUnderMinISR(metric, topic, writesRejectedText)
}

// hasAcksAllProducer reports whether any client writes to a topic with acks=all.
func (rd *runDiagnoser) hasAcksAllProducer(topic *scenario.Topic) bool {
	isTopic := func(topicIndex int) bool { return &rd.spec.Topics[topicIndex] == topic }
	return slices.ContainsFunc(rd.spec.Producers, func(p scenario.Producer) bool {
		return p.Config.Acks == scenario.AcksAll && slices.ContainsFunc(p.TopicIndexes(), isTopic)
	}) || slices.ContainsFunc(rd.spec.Groups, func(g scenario.Group) bool {
		return g.Writer != nil && g.Forward != nil && g.Writer.Config.Acks == scenario.AcksAll && isTopic(*g.Forward)
	})
}

// timeBelowMinISR estimates how long a partition of a topic had a leader but fewer in-sync replicas
// than min.insync.replicas. It averages over the affected partitions, and returns 0 if they mostly
// had no leader at all.
func (rd *runDiagnoser) timeBelowMinISR(topic *scenario.Topic) time.Duration {
	below, leaderless := rd.metricValue(rd.topicMetricName(metricname.UnderMinISRTime,
		topic)), rd.metricValue(rd.topicMetricName(metricname.LeaderlessTime, topic))
	if below <= 2*leaderless && !topic.NeedsAllReplicasForMinISR() || below <= 1.1*leaderless {
		return 0
	}
	// shrinksEach is the number of ISR shrinks that take one partition below min.insync.replicas.
	shrinksEach := float64(topic.ReplicationFactor - topic.EffectiveMinISR() + 1)
	affected := min(float64(topic.Partitions), rd.metricValue(rd.topicMetricName(metricname.ISRShrinks, topic))/shrinksEach)
	return secondsToDuration(below / max(1, affected))
}

// blameUnderMinISR attributes a metric to a topic whose ISRs were smaller than min.insync.replicas.
func (rd *runDiagnoser) blameUnderMinISR(metric string, topic *scenario.Topic, effect string) *Explanation {
	ex := &explainer{Log: &eventlog.Log{Spec: rd.spec}, explanation: Explanation{Title: rd.titleForMetric(metric), FailureMode: failureModeUnderMinISR, Rules: []KafkaRule{minISRRule()}}}
	if topic.NeedsAllReplicasForMinISR() {
		ex.explanation.RootCause = describeNoSpareReplica(topic, effect)
	} else {
		ex.explanation.RootCause = fmt.Sprintf("several replicas of %s were %s at once. With fewer than min.insync.replicas (%d) in sync, %s", topic.Name, rd.describeMissingReplicas(topic), topic.EffectiveMinISR(), effect)
	}
	for _, f := range rd.brokerFaults() {
		if f.Process == nil && f.Target.Cluster == topic.Cluster {
			ex.addBackgroundStep(f.At, "%s", describeFault(rd.spec, f))
		}
	}
	ex.suggestExtraReplica(topic)
	ex.sortAndTrimTimeline()
	return &ex.explanation
}
