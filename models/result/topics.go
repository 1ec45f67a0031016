package result

import (
	"cmp"
	"slices"
	"strings"
)

// LabelValue returns the value of a label in a metric's name, and whether the name has that label.
func LabelValue(name, key string) (string, bool) {
	_, labels := SplitMetricName(name)
	if value, found := strings.CutPrefix(labels, "{group="); found && key == "group" && !strings.Contains(value, "=") {
		return strings.TrimSuffix(value, "}"), true // The name of a group may contain commas and braces.
	}
	for pair := range strings.SplitSeq(strings.Trim(labels, "{}"), ",") {
		if value, found := strings.CutPrefix(pair, key+"="); found {
			return value, true
		}
	}
	return "", false
}

// TopicsWithNonzeroMetric returns the topics for which a count metric is above zero in any of the
// given results. The topic with the largest mean, summed over the results, comes first.
func TopicsWithNonzeroMetric(metric string, sets ...*Set) []string {
	var topics []string
	sums := map[string]float64{}
	for _, set := range sets {
		all := set.LabelledMetrics(metric)
		for i := range all {
			if topic, found := LabelValue(all[i].Name, "topic"); found && all[i].Mean > 0 {
				if sums[topic] == 0 {
					topics = append(topics, topic)
				}
				sums[topic] += all[i].Mean
			}
		}
	}
	slices.SortStableFunc(topics, func(a, b string) int { return cmp.Compare(sums[b], sums[a]) })
	return topics
}
