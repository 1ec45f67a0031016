package render

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// minOfflineSeconds is the time without a leader from which a partition counts as offline. A normal
// leader failover is shorter.
const minOfflineSeconds = 60

func topicMetricName(metric, topic string) string { return metric + metricname.OfTopic(topic) }

// longestFailover returns the longest time in seconds that a partition of a topic waited for a leader. It includes
// a partition that was still waiting when a run ended, for which leader.failover has no value.
func longestFailover(set *result.Set, topic string) float64 {
	name := topicMetricName(metricname.LeaderFailover, topic)
	if m, found := set.Metric(name); found {
		return max(set.MaxOrZero(name), m.Unfinished.MinElapsedSeconds)
	}
	return 0
}

// offlineBound returns the words before the time for which topics were offline. Of an outage that outlasts a run, only
// a lower bound is known.
func offlineBound(set *result.Set, topics []string) string {
	if slices.ContainsFunc(topics, func(topic string) bool {
		return isOperationUnfinished(set, topicMetricName(metricname.LeaderFailover, topic))
	}) {
		return "at least "
	}
	return "up to "
}

// offlineTopics returns the topics of which a partition was offline, and the longest such time.
func offlineTopics(set *result.Set) (topics []string, longestSeconds float64) {
	for _, topic := range result.TopicsWithNonzeroMetric(metricname.LeaderlessTime, set) {
		seconds := min(longestFailover(set, topic),
			set.MaxOrZero(topicMetricName(metricname.LeaderlessTime, topic)))
		if seconds >= minOfflineSeconds {
			topics = append(topics, topic)
			longestSeconds = max(longestSeconds, seconds)
		}
	}
	return topics, longestSeconds
}

// offlineFindings reports offline topics that no write stall reveals, such as those without producers.
func offlineFindings(set *result.Set) []finding {
	topics, seconds := offlineTopics(set)
	topics = slices.DeleteFunc(topics, func(topic string) bool {
		return 2*set.MaxOrZero(topicMetricName(metricname.ProduceStall,
			topic)) >= longestFailover(set, topic)
	})
	if len(topics) == 0 {
		return nil
	}
	longest := 0.0
	for _, topic := range topics {
		longest = max(longest, min(seconds, longestFailover(set, topic)))
	}
	return []finding{{
		label: "Leaders",
		clause: "partitions of " + format.Names("topic", topics) + " are offline for " + offlineBound(set, topics) +
			formatDelay(longest),
		metrics: []string{metricname.LeaderlessTime, metricname.LeaderFailover},
		style:   StyleWarning,
	}}
}

// summarizeUncleanElections counts the unclean elections, and explains those that occur although no topic enables them.
//
// Source: docs/kafka.md A.9 (PartitionChangeBuilder.canElectLastKnownLeader).
func summarizeUncleanElections(set *result.Set) []SummaryLine {
	const kind = "clean_leaders"
	m, found := set.Metric(metricname.ElectionsUnclean)
	if !found || !(m.Mean > 0) || set.Years != nil {
		return nil
	}

	text := "up to " + format.Count(int(math.Ceil(set.MaxOrZero(m.Name))), "unclean election") +
		PrefixIfAny(" in ", formatTopicNames(set, set.TopicsWithLoss(m.Name)))
	if n := countNonZeroRuns(m); n < set.Replications {
		text += ", in " + format.Int(n) + " of " + format.Count(set.Replications, "run")
	}

	isKnown := slices.ContainsFunc(set.Guarantees, func(g result.Guarantee) bool { return g.Kind == kind })
	isEnabled := slices.ContainsFunc(
		set.Guarantees,
		func(g result.Guarantee) bool { return g.Kind == kind && g.Level == 0 },
	) ||
		slices.ContainsFunc(set.About.Faults, func(f result.Fault) bool { return f.SetsUncleanElection })
	if isKnown && !isEnabled {
		text += ". If a partition's last in-sync replica crashes, Kafka may re-elect the last known leader and count " +
			"that as unclean, even with unclean.leader.election.enable=false"
	}
	return lineIfAny("Elections", text)
}
