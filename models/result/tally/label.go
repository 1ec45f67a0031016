package tally

import (
	"strconv"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Label is a label as a metric's name has it.
func Label(key, value string) string { return "{" + key + "=" + value + "}" }

// within is a label of what several clusters may have alike, such as their broker 1.
func within(cluster, key, value string) string {
	return "{cluster=" + cluster + "," + key + "=" + value + "}"
}

// brokerLabels are those of all brokers, one cluster after the other.
func brokerLabels(spec *scenario.Spec) []string {
	var labels []string
	for i := range spec.Clusters {
		c := &spec.Clusters[i]
		for b := range c.Brokers {
			number := strconv.Itoa(c.Brokers[b].ID)
			if len(spec.Clusters) == 1 {
				labels = append(labels, Label("broker", number))
				continue
			}
			labels = append(labels, within(c.Name, "broker", number))
		}
	}
	return labels
}

// topicLabels are those of all topics: a name that several clusters have is told with its
// cluster.
func topicLabels(spec *scenario.Spec) []string {
	named := make(map[string]int, len(spec.Topics))
	for i := range spec.Topics {
		named[spec.Topics[i].Name]++
	}
	labels := make([]string, len(spec.Topics))
	for i := range spec.Topics {
		t := &spec.Topics[i]
		labels[i] = Label("topic", t.Name)
		if named[t.Name] > 1 {
			labels[i] = within(spec.Clusters[t.Cluster].Name, "topic", t.Name)
		}
	}
	return labels
}
