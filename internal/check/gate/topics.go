package gate

// This file has the rules for new topics, partition counts and the topic of the committed offsets.

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// findUnsafeNewTopics reports the new topics that lose acknowledged records with one broker. That fails the check,
// unless the cluster has only one broker, or the topic lacks only a min.insync.replicas that no earlier topic had.
func findUnsafeNewTopics(to *scenarioNode) (findings []Finding) {
	hadMinISR := slices.ContainsFunc(to.links, func(l *scenarioLink) bool {
		return slices.ContainsFunc(l.baseline.spec.Topics, func(t scenario.Topic) bool {
			return scenario.EffectiveMinISR(t.Config.MinInsyncReplicas, t.ReplicationFactor) > 1
		})
	})

	var subjects [][]string
	for _, index := range to.unpairedTopicIndexes() {
		g, acks := to.guaranteeSetup.FewestAckedReplicas(index)
		if g.Level > 1 {
			continue
		}

		t := &to.spec.Topics[index]
		if t.ReplicationFactor == 1 {
			g.Settings = []string{"replication_factor=1"}
		}
		f := newFailure(g.Words + " (" + g.DescribeSettings() + ")")
		f.settingNames = (&guarantee.Change{Settings: g.Settings}).SettingNames()
		isUsual := t.ReplicationFactor > 1 && acks == scenario.AcksAll && !hadMinISR
		if isUsual || len(to.spec.Clusters[t.Cluster].Brokers) == 1 {
			f.Severity = SeverityNotice
		}

		i := slices.IndexFunc(
			findings,
			func(o Finding) bool { return o.Message == f.Message && o.Severity == f.Severity },
		)
		if i < 0 {
			i = len(findings)
			findings = append(findings, f)
			subjects = append(subjects, nil)
		}
		subjects[i] = append(subjects[i], "topic "+to.guaranteeSetup.TopicName(index)+" (new)")
	}

	for i := range findings {
		findings[i].Message = format.CommaList(subjects[i], maxListedNames, maxListedNames) + ": " + findings[i].Message
	}
	return findings
}

// findPartitionChanges fails the topics that have fewer partitions, and reports the keyed ones that have more. A renamed
// topic is created anew, so it may have any number.
//
// Source: "Modifying topics" in Kafka's documentation.
func findPartitionChanges(l *scenarioLink) (findings []Finding) {
	var fewer, more []string
	for _, pair := range l.topicPairs {
		was, now := &l.baseline.spec.Topics[pair.OldIndex], &l.current.spec.Topics[pair.NewIndex]
		if was.Partitions == now.Partitions || was.Name != now.Name ||
			hasGuessedPartitions(l.baseline.spec, was) || hasGuessedPartitions(l.current.spec, now) {
			continue
		}

		change := fmt.Sprintf("topic %s (%d → %d)", l.current.guaranteeSetup.TopicName(pair.NewIndex),
			was.Partitions, now.Partitions)
		if now.Partitions < was.Partitions {
			fewer = append(fewer, change)
		} else if isKeyed(l.current.spec, pair.NewIndex) {
			more = append(more, change)
		}
	}

	add := func(severity Severity, topics []string, message string) {
		if len(topics) > 0 {
			message = format.CommaList(lists.Distinct(topics), maxListedNames, maxListedNames) + ": " + message
			findings = append(findings, Finding{Severity: severity, Message: message})
		}
	}
	add(SeverityFailure, fewer, "fewer partitions, which Kafka allows only by deleting the topic with its records")
	add(SeverityNotice, more, "more partitions move keys to other partitions, so the records of a key may be "+
		"read out of order once")
	return findings
}

func hasGuessedPartitions(spec *scenario.Spec, t *scenario.Topic) bool {
	_, isGuess := spec.FindGuess("topics." + t.Name + ".partitions")
	return isGuess
}

func isKeyed(spec *scenario.Spec, topic int) bool {
	return spec.Topics[topic].Config.IsCompacted() ||
		slices.ContainsFunc(spec.TopicInflows(topic), func(in scenario.TopicInflow) bool {
			return in.Producer.Keys.Count > 0
		})
}

// findWeakerOffsetsTopics fails the clusters whose __consumer_offsets gets fewer replicas than before, and fewer than
// both Kafka's default and the number of brokers.
func findWeakerOffsetsTopics(l *scenarioLink) (findings []Finding) {
	const setting, defaultReplicas = "offsets.topic.replication.factor", 3
	clusterNamed := func(spec *scenario.Spec, name string) *scenario.Cluster {
		return &spec.Clusters[slices.Index(entityNamesOf(spec, "cluster"), name)]
	}

	for _, pair := range l.renames["cluster"].pairs {
		cluster := clusterNamed(l.current.spec, pair.newName)
		was := clusterNamed(l.baseline.spec, pair.oldName).Config.OffsetsReplicationFactor
		now := cluster.Config.OffsetsReplicationFactor
		if now >= min(was, defaultReplicas, len(cluster.InitialBrokers())) {
			continue
		}

		effect := "committed offsets survive the loss of fewer brokers"
		if now == scenario.EffectiveMinISR(cluster.Config.OffsetsMinInsyncReplicas, now) {
			effect = "groups cannot commit or rebalance while a broker is down"
		}
		f := newFailure(fmt.Sprintf("topic __consumer_offsets: %s (%s=%d); before: %s",
			effect, setting, now, format.Count(was, "replica")))
		if len(l.current.spec.Clusters) > 1 {
			f.Message = "cluster " + cluster.Name + ", " + f.Message
		}
		f.Detail = "Kafka applies the setting when it creates the topic"
		f.settingNames = []string{setting}
		findings = append(findings, f)
	}
	return findings
}

// findUnsafeTopics covers the topics that a guarantee.Diff lacks.
func findUnsafeTopics(to *scenarioNode) []Finding {
	return slices.Concat(findUnsafeNewTopics(to), lists.FlatMap(to.links, findWeakerOffsetsTopics))
}

// calculateFindings returns the findings on a current scenario's topics and capacity.
func calculateFindings(to *scenarioNode) []Finding {
	return slices.Concat(findUnsafeTopics(to), lists.FlatMap(to.links, findPartitionChanges), findOverloads(to))
}

// CheckNewScenario returns the findings that need no simulation for a scenario that a change adds to a baseline.
func CheckNewScenario(spec *scenario.Spec) []Finding {
	return calculateFindings(&scenarioNode{spec: spec, guaranteeSetup: newSetup(spec)})
}
