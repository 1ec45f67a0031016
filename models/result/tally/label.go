package tally

import (
	"strconv"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// FormatLabel formats a label as it appears in a metric name: {key=value}.
func FormatLabel(key, value string) string { return "{" + key + "=" + value + "}" }

// formatLabelWithCluster formats a label together with a cluster label, for names that are not unique across
// clusters, such as broker 1.
func formatLabelWithCluster(cluster, key, value string) string {
	return "{cluster=" + cluster + "," + key + "=" + value + "}"
}

// brokerLabels returns the label of every broker, cluster by cluster.
func brokerLabels(spec *scenario.Spec) []string {
	var labels []string
	for i := range spec.Clusters {
		c := &spec.Clusters[i]
		for b := range c.Brokers {
			number := strconv.Itoa(c.Brokers[b].ID)
			if len(spec.Clusters) == 1 {
				labels = append(labels, FormatLabel("broker", number))
				continue
			}
			labels = append(labels, formatLabelWithCluster(c.Name, "broker", number))
		}
	}
	return labels
}

// topicLabels returns the label of every topic. It includes the cluster if several clusters have a
// topic with the same name.
func topicLabels(spec *scenario.Spec) []string {
	nameCounts := make(map[string]int, len(spec.Topics))
	for i := range spec.Topics {
		nameCounts[spec.Topics[i].Name]++
	}
	labels := make([]string, len(spec.Topics))
	for i := range spec.Topics {
		t := &spec.Topics[i]
		labels[i] = FormatLabel("topic", t.Name)
		if nameCounts[t.Name] > 1 {
			labels[i] = formatLabelWithCluster(spec.Clusters[t.Cluster].Name, "topic", t.Name)
		}
	}
	return labels
}
