package explain

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// hasNoSpareReplica reports whether the loss of any one replica stops a partition of the topic.
func hasNoSpareReplica(topic *scenario.Topic) bool {
	return topic != nil && (isUnreplicated(topic) || topic.NeedsAllReplicasForMinISR())
}

// DescribeTopicsWithSameCause returns a sentence to append to the root cause of a stall in a topic
// whose replication factor equals min.insync.replicas. It names the other such topics that stall at
// least half as long. It returns "" for any other cause, or if there are no such topics.
func (e *Explanation) DescribeTopicsWithSameCause(spec *scenario.Spec, set *result.Set) string {
	isDiagnosed := func(t scenario.Topic) bool { return e.RootCause == describeNoSpareReplica(&t, writesRejectedText) }
	if e.Metric != MetricStall || !slices.ContainsFunc(spec.Topics, isDiagnosed) {
		return ""
	}
	var same, unreplicated []string
	stalled := set.StalledTopics()
	for i := range spec.Topics {
		switch t := &spec.Topics[i]; {
		case isDiagnosed(*t) || !slices.Contains(stalled, t.Name):
		case t.NeedsAllReplicasForMinISR():
			same = append(same, fmt.Sprintf("%s (%d)", t.Name, t.ReplicationFactor))
		case t.ReplicationFactor == 1:
			unreplicated = append(unreplicated, t.Name)
		}
	}
	text := ""
	if len(same) > 0 {
		text = ". The same is true of " + format.Names(resourceKindTopic, same)
	}
	if len(unreplicated) > 0 {
		text += ". There is only one replica of " + format.Names(resourceKindTopic, unreplicated)
	}
	return text
}

// proposeSpareReplicas returns one fix for all affected topics that have no spare replica, because
// fixing only some of them does not shorten the longest stall. It raises a replication factor below 3,
// and otherwise lowers min.insync.replicas by 1: a fourth replica would share one of three zones with
// another. It returns nil unless the diagnosis blames such a topic and a min.insync.replicas must be
// lowered. The diagnosed fixes cover the other cases.
func (e *fixExtender) proposeSpareReplicas(diagnosed []result.Fix) []FixProposal {
	if !slices.ContainsFunc(diagnosed, func(f result.Fix) bool {
		if len(f.Overrides) == 0 {
			return false
		}
		topic, key := findResourceForFlag(f.Overrides[0], "topics", e.topicsByName)
		return key == "replication_factor" && hasNoSpareReplica(topic)
	}) {
		return nil
	}
	var raised, lowered, flags []string
	for _, name := range slices.Sorted(slices.Values(e.affectedResources.Topics)) {
		switch t := e.topicsByName[name]; {
		case !hasNoSpareReplica(t):
		case t.ReplicationFactor >= safeReplicationFactor:
			lowered, flags = append(lowered, name), append(flags, topicConfigOverride(t, "min.insync.replicas", t.ReplicationFactor-1).String())
		case t.Assignment == nil:
			raised, flags = append(raised, name), append(flags, fmt.Sprintf("topics.%s.replication_factor=%d", name, safeReplicationFactor))
		}
	}
	if len(lowered) == 0 {
		return nil
	}
	steps := []string{"lower min.insync.replicas of " + format.Names(resourceKindTopic, lowered) + " by 1"}
	tradeOff := "writes to " + format.Names(resourceKindTopic, lowered) + " can be acknowledged with fewer replicas, so they are less durable"
	if len(raised) > 0 {
		steps = slices.Insert(steps, 0, fmt.Sprintf("raise replication_factor of %s to %d", format.Names(resourceKindTopic, raised), safeReplicationFactor))
		tradeOff += "; each extra replica adds a full copy of the topic's traffic and disk usage"
	}
	return []FixProposal{{
		originalFix:     result.Fix{Setting: strings.Join(steps, ", and "), TradeOff: tradeOff, Overrides: flags},
		FlagsByResource: []ResourceFlags{{Flags: flags}}, LowersMinISR: true,
	}}
}
