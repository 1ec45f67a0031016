package result

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// SplitMetricName splits a metric name into its base name and its labels: lag.records{group=g} becomes
// "lag.records" and "{group=g}". labels is empty if the name has none.
func SplitMetricName(name string) (base, labels string) {
	if i := strings.IndexByte(name, '{'); i >= 0 {
		return name[:i], name[i:]
	}
	return name, ""
}

// BaseName returns the name of a metric without its labels.
func BaseName(name string) string {
	base, _ := SplitMetricName(name)
	return base
}

// FirstLabelKey returns the key of the first label in a metric's name, such as "topic" for {topic=events}, or "".
func FirstLabelKey(name string) string {
	_, labels, _ := strings.Cut(name, "{")
	key, _, _ := strings.Cut(labels, "=")
	return key
}

// HasPrefix reports whether a name starts with one of the prefixes.
func HasPrefix(name string, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

// ninesMetricSuffix turns the name of a durability into the name of its value in nines.
const ninesMetricSuffix = ".nines"

// LostRecordMetricNames lists the names of the metrics that count lost records, one for each kind of loss.
var LostRecordMetricNames = MetricNamesWithPrefix("records.lost.")

// FailedSendMetricNames lists the kinds of loss for which a producer reports an error.
var FailedSendMetricNames = []string{metricname.RecordsLostBuffer, metricname.RecordsLostExpired}

// RecordCountMetricNames lists the names of the record counts that every run reports, in display
// order. Generated records and their outcomes come first. Counts that overlap with the outcomes,
// such as duplicates, come last.
var RecordCountMetricNames = slices.DeleteFunc(MetricNamesWithPrefix("records."), func(name string) bool {
	// Only groups with windows drop late records.
	return name == metricname.RecordsLate || slices.Contains(ProcessingFailureMetricNames, name)
})

// ProcessingFailureMetricNames lists the names of the metrics that count records whose processing
// failed. They have values only in runs where processing can fail.
var ProcessingFailureMetricNames = []string{metricname.RecordsRetried, metricname.RecordsDeadLettered}

// MetricNamesWithPrefix returns the names of the metrics in the catalogue that have one of the prefixes.
func MetricNamesWithPrefix(prefixes ...string) (names []string) {
	for _, m := range scenario.Metrics {
		if HasPrefix(m.Name, prefixes...) {
			names = append(names, m.Name)
		}
	}
	return names
}

// IsPartitionTime reports whether a metric without labels adds up the time that each partition spends in a state.
func IsPartitionTime(name string) bool {
	return name == metricname.LeaderlessTime || name == metricname.UnderReplicatedTime ||
		name == metricname.UnderMinISRTime
}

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
