package tally

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// brokerLabels returns the label of every broker, cluster by cluster.
func brokerLabels(spec *scenario.Spec) []string {
	var labels []string
	for i := range spec.Clusters {
		c := &spec.Clusters[i]
		for b := range c.Brokers {
			label := metricname.OfBroker(c.Brokers[b].ID)
			if len(spec.Clusters) > 1 {
				label = metricname.InCluster(c.Name, label)
			}
			labels = append(labels, label)
		}
	}
	return labels
}

// TopicLabels returns the label of every topic. It includes the cluster if several clusters have a
// topic with the same name.
func TopicLabels(spec *scenario.Spec) []string {
	nameCounts := make(map[string]int, len(spec.Topics))
	for i := range spec.Topics {
		nameCounts[spec.Topics[i].Name]++
	}
	labels := make([]string, len(spec.Topics))
	for i := range spec.Topics {
		t := &spec.Topics[i]
		labels[i] = metricname.OfTopic(t.Name)
		if nameCounts[t.Name] > 1 {
			labels[i] = metricname.InCluster(spec.Clusters[t.Cluster].Name, labels[i])
		}
	}
	return labels
}

// RelatedLabels returns the given labels of topics, producers or groups, and those that describe the same records: the
// topics of each client, the producers of a group's topics, and the groups that read what a producer writes.
func RelatedLabels(spec *scenario.Spec, labels ...string) []string {
	isGiven := map[string]bool{}
	for _, label := range labels {
		isGiven[label] = true
	}
	topicLabels := TopicLabels(spec)
	isWritten := topicsWrittenBy(spec, isGiven)
	isRead := make([]bool, len(spec.Topics)) // by a given group
	related := slices.Clone(labels)
	for i := range spec.Groups {
		label := metricname.OfGroup(spec.Groups[i].Name)
		for _, t := range spec.Groups[i].Topics {
			isRead[t] = isRead[t] || isGiven[label]
			if isWritten[t] || isGiven[topicLabels[t]] {
				related = append(related, label)
			}
		}
	}
	for i := range spec.Producers {
		if slices.ContainsFunc(spec.Producers[i].TopicIndexes(), func(t int) bool {
			return isRead[t] || isGiven[topicLabels[t]]
		}) {
			related = append(related, metricname.OfProducer(spec.Producers[i].Name))
		}
	}
	for t, label := range topicLabels {
		if isWritten[t] || isRead[t] {
			related = append(related, label)
		}
	}
	slices.Sort(related)
	return slices.Compact(related)
}

// topicsWrittenBy reports for each topic whether one of the producers with the given labels writes to it.
func topicsWrittenBy(spec *scenario.Spec, isGiven map[string]bool) []bool {
	isWritten := make([]bool, len(spec.Topics))
	for i := range spec.Producers {
		for _, t := range spec.Producers[i].TopicIndexes() {
			isWritten[t] = isWritten[t] || isGiven[metricname.OfProducer(spec.Producers[i].Name)]
		}
	}
	return isWritten
}
