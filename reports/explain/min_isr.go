package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// classMinISR is a partition with fewer in-sync replicas than min.insync.replicas.
const classMinISR = "too small an ISR"

// isUnreplicated reports whether a topic has no follower that could replace a leader.
func isUnreplicated(topic *scenario.Topic) bool {
	return topic != nil && topic.ReplicationFactor == 1
}

// noSpareReplicaWords explains the outage of a topic that lacks a spare replica.
func noSpareReplicaWords(topic *scenario.Topic, effect string) string {
	relation := "equals min.insync.replicas"
	if least := topic.Config.MinInsyncReplicas; least > topic.ReplicationFactor {
		relation = fmt.Sprintf("is below min.insync.replicas (%d)", least)
	}
	return fmt.Sprintf("the replication factor of %s (%d) %s, so %s while any replica is out of sync", topic.Name, topic.ReplicationFactor, relation, effect)
}

// The effects of an ISR below the minimum.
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

// belowMinISR explains failed writes by an ISR below the minimum, if that lasted for much of the longest stall.
func (e *evidence) belowMinISR(metric string) *Telling {
	topic := e.worstTopic(metric)
	if topic == nil || metric == eventlog.LostUnconfirmed.Metric() || !e.waitsForReplicas(topic) {
		return nil
	}
	stall := e.duration(e.ofTopic(Stall, topic))
	if stall < WorthTelling || 4*e.timeBelowMinISR(topic) < stall {
		return nil
	}
	return e.blameMinISR(metric, topic, writesRejected)
}

// waitsForReplicas reports whether any client writes to a topic with acks=all.
func (e *evidence) waitsForReplicas(topic *scenario.Topic) bool {
	is := func(t int) bool { return &e.spec.Topics[t] == topic }
	return slices.ContainsFunc(e.spec.Producers, func(p scenario.Producer) bool {
		return p.Config.Acks == scenario.AcksAll && slices.ContainsFunc(p.Writes(), is)
	}) || slices.ContainsFunc(e.spec.Groups, func(g scenario.Group) bool {
		return g.Writer != nil && g.Forward != nil && g.Writer.Config.Acks == scenario.AcksAll && is(*g.Forward)
	})
}

// timeBelowMinISR estimates for how long an affected partition of a topic had a leader but too few in-sync
// replicas. It is 0 if the partitions were mostly without a leader.
func (e *evidence) timeBelowMinISR(topic *scenario.Topic) time.Duration {
	below, leaderless := e.value(e.ofTopic("under_min_isr.time", topic)), e.value(e.ofTopic("leaderless.time", topic))
	if below <= 2*leaderless && !topic.LacksSpareReplica() || below <= 1.1*leaderless {
		return 0
	}
	// A partition falls below the minimum after this many of its replicas have left the ISR.
	shrinksEach := float64(topic.ReplicationFactor - topic.EffectiveMinISR() + 1)
	affected := min(float64(topic.Partitions), e.value(e.ofTopic("isr.shrinks", topic))/shrinksEach)
	return fromSeconds(below / max(1, affected))
}

// blameMinISR explains a metric by a topic's ISRs being below the minimum.
func (e *evidence) blameMinISR(metric string, topic *scenario.Topic, effect string) *Telling {
	t := &teller{Story: &eventlog.Story{Spec: e.spec}, told: Telling{Title: e.title(metric), Class: classMinISR, Rules: []Rule{minISRRule()}}}
	if topic.LacksSpareReplica() {
		t.told.Why = noSpareReplicaWords(topic, effect)
	} else {
		t.told.Why = fmt.Sprintf("several replicas of %s were down at once, and %s with fewer than min.insync.replicas (%d) in sync", topic.Name, effect, topic.EffectiveMinISR())
	}
	for _, f := range e.brokerFaults() {
		if f.Process == nil && f.Target.Cluster == topic.Cluster {
			t.around(f.At, "%s", faultWords(e.spec, f))
		}
	}
	t.cureReplica(topic)
	t.order()
	return &t.told
}
