package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// classMinISR is the class of a partition with fewer in-sync replicas than min.insync.replicas.
const classMinISR = "too small an ISR"

// isUnreplicated reports whether a topic has no follower that could replace a leader.
func isUnreplicated(topic *scenario.Topic) bool {
	return topic != nil && topic.ReplicationFactor == 1
}

// describeNoSpareReplica explains the outage of a topic that lacks a spare replica.
func describeNoSpareReplica(topic *scenario.Topic, effect string) string {
	relation := "equals min.insync.replicas"
	if minISR := topic.Config.MinInsyncReplicas; minISR > topic.ReplicationFactor {
		relation = fmt.Sprintf("is below min.insync.replicas (%d)", minISR)
	}
	return fmt.Sprintf("the replication factor of %s (%d) %s, so %s while any replica is out of sync", topic.Name, topic.ReplicationFactor, relation, effect)
}

// Clauses that describe the effects of an ISR that is smaller than min.insync.replicas.
const (
	writesRejected = "writes with acks=all are rejected"
	readsBlocked   = "consumers get no new records"
)

func minISRRule() Rule {
	return Rule{
		"With fewer than min.insync.replicas members in the ISR a write at acks=all is refused (NOT_ENOUGH_REPLICAS), and no high watermark moves, whatever the acks: " +
			"a request that waits already waits on, until its timeout.",
		"core/.../cluster/Partition.scala, appendRecordsToLeader and maybeIncrementLeaderHW; KAFKA-15583",
	}
}

// explainBelowMinISR attributes failed writes to an ISR below min.insync.replicas if that lasted
// for at least a quarter of the longest stall. It returns nil otherwise.
func (e *runEvidence) explainBelowMinISR(metric string) *Explanation {
	topic := e.worstTopic(metric)
	if topic == nil || metric == eventlog.LostUnconfirmed.Metric() || !e.hasAcksAllProducer(topic) {
		return nil
	}
	stall := e.metricDuration(e.topicMetricName(MetricStall, topic))
	if stall < MinReportedDelay || 4*e.timeBelowMinISR(topic) < stall {
		return nil
	}
	return e.blameMinISR(metric, topic, writesRejected)
}

// hasAcksAllProducer reports whether any client writes to a topic with acks=all.
func (e *runEvidence) hasAcksAllProducer(topic *scenario.Topic) bool {
	isTopic := func(t int) bool { return &e.spec.Topics[t] == topic }
	return slices.ContainsFunc(e.spec.Producers, func(p scenario.Producer) bool {
		return p.Config.Acks == scenario.AcksAll && slices.ContainsFunc(p.TopicIndexes(), isTopic)
	}) || slices.ContainsFunc(e.spec.Groups, func(g scenario.Group) bool {
		return g.Writer != nil && g.Forward != nil && g.Writer.Config.Acks == scenario.AcksAll && isTopic(*g.Forward)
	})
}

// timeBelowMinISR estimates for how long an affected partition of a topic had a leader but too few in-sync
// replicas. It is 0 if the partitions were mostly without a leader.
func (e *runEvidence) timeBelowMinISR(topic *scenario.Topic) time.Duration {
	below, leaderless := e.metricValue(e.topicMetricName("under_min_isr.time", topic)), e.metricValue(e.topicMetricName("leaderless.time", topic))
	if below <= 2*leaderless && !topic.LacksSpareReplica() || below <= 1.1*leaderless {
		return 0
	}
	// A partition falls below the minimum after this many of its replicas have left the ISR.
	shrinksEach := float64(topic.ReplicationFactor - topic.EffectiveMinISR() + 1)
	affected := min(float64(topic.Partitions), e.metricValue(e.topicMetricName("isr.shrinks", topic))/shrinksEach)
	return secondsToDuration(below / max(1, affected))
}

// blameMinISR attributes a metric to a topic whose ISRs were smaller than min.insync.replicas.
func (e *runEvidence) blameMinISR(metric string, topic *scenario.Topic, effect string) *Explanation {
	t := &explainer{Log: &eventlog.Log{Spec: e.spec}, explanation: Explanation{Title: e.title(metric), Class: classMinISR, Rules: []Rule{minISRRule()}}}
	if topic.LacksSpareReplica() {
		t.explanation.RootCause = describeNoSpareReplica(topic, effect)
	} else {
		t.explanation.RootCause = fmt.Sprintf("several replicas of %s were down at once, and %s with fewer than min.insync.replicas (%d) in sync", topic.Name, effect, topic.EffectiveMinISR())
	}
	for _, f := range e.brokerFaults() {
		if f.Process == nil && f.Target.Cluster == topic.Cluster {
			t.addContextStep(f.At, "%s", describeFault(e.spec, f))
		}
	}
	t.suggestExtraReplica(topic)
	t.sortAndTrimSteps()
	return &t.explanation
}
