package explain

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// SelectRun returns the run (0-based) to explain for a metric: the one with the longest stall or
// lag, or for other metrics the first one with a positive value. It returns -1 if there is none. If
// onlyRun is not 0, only that run (1-based) is considered.
func SelectRun(set *result.Set, metric string, onlyRun int) int {
	m, ok := set.Metric(metric)
	if !ok {
		return -1
	}
	column, threshold := "value", 0.0
	switch metric {
	case MetricStall:
		threshold = MinReportedDelay.Seconds()
	case MetricProduceLatency:
		column = "max"
	case MetricLag:
		column, threshold = "max", MinReportedDelay.Seconds()
	}
	best, largestValue := -1, 0.0
	for i, v := range m.PerRunValues(column) {
		if (onlyRun == 0 || i == onlyRun-1) && v > 0 && v >= threshold && (best < 0 || threshold > 0 && v > largestValue) {
			best, largestValue = i, v
		}
	}
	return best
}

// SelectRunPreferring returns the preferred run (0-based) if the metric is worth explaining in it and
// has at least half the value of the run that SelectRun chooses. Otherwise it returns that run.
func SelectRunPreferring(set *result.Set, metric string, preferred int) int {
	value := func(run int) float64 { return (&runDiagnoser{results: set, runIndex: run}).metricValue(metric) }
	run := SelectRun(set, metric, 0)
	if SelectRun(set, metric, preferred+1) >= 0 && 2*value(preferred) >= value(run) {
		return preferred
	}
	return run
}

// MetricsByPriority returns the names of the metrics to explain, the most important first. Metrics
// that caused an objective to fail come first, followed by wrong window results, losses, stalls,
// duplicates and lag. Lag moves ahead of stalls if it is much longer. An outage that the cluster
// does not survive is the subject of the verdict, so its stall precedes problems of other topics.
func MetricsByPriority(set *result.Set) []string {
	var metrics []string
	for i := range set.Objectives {
		if o := &set.Objectives[i]; o.IsMissed() {
			metrics = append(metrics, underlyingMetrics(o.Metric)...)
		}
	}
	if largest := MetricWithLargestMean(set, WindowMetrics()); largest != "" {
		metrics = append(metrics, largest)
	}
	metrics = slices.Concat(metrics, LossMetrics(), UnansweredRequestMetrics())
	if maxOverRuns(set, MetricWrongResults) > 0 {
		metrics = append(metrics, MetricWrongResults)
	}
	if set.IsCleanerBehind() {
		metrics = append(metrics, MetricCleanerBacklog)
	}
	if result.HasTooManyRequestsInFlight(maxOverRuns(set, MetricOpenRequests), maxOverRuns(set, metricname.RequestsTotal)) {
		metrics = append(metrics, MetricOpenRequests)
	}
	if failedLatencyObjective(set) != nil {
		metrics = append(metrics, MetricProduceLatency)
	}
	if maxOverRuns(set, MetricLag) > minLagToStallRatio*maxOverRuns(set, MetricStall) {
		metrics = append(metrics, MetricLag)
	}
	metrics = append(append(append(metrics, MetricStall), DuplicateMetrics()...), MetricLag)
	first := slices.IndexFunc(metrics, func(metric string) bool { return SelectRun(set, metric, 0) >= 0 })
	if first >= 0 && set.UnsurvivedFault() != "" && affectsOnlyOtherTopics(set, metrics[first], set.StalledTopics()) {
		return slices.Insert(metrics, 0, MetricStall)
	}
	return metrics
}

// affectsOnlyOtherTopics reports whether a metric is positive for some topics, but for none of the given ones.
func affectsOnlyOtherTopics(set *result.Set, metric string, topics []string) bool {
	affected := result.TopicsWithNonzeroMetric(metric, set)
	return len(affected) > 0 && len(topics) > 0 && !slices.ContainsFunc(affected, func(topic string) bool { return slices.Contains(topics, topic) })
}

// minLagToStallRatio is the factor by which consumer lag must exceed the longest produce stall for
// the lag to be explained first. A leader failure causes both, so a lag of similar size is probably
// just a result of the stall.
const minLagToStallRatio = 3

// maxOverRuns returns the greatest value of a metric over all runs, or 0 if the metric is missing.
func maxOverRuns(set *result.Set, metric string) float64 {
	m, ok := set.Metric(metric)
	if !ok {
		return 0
	}
	return set.EstimateMax(m).Value
}

// AffectsObjective reports whether metric, such as a loss, stall or lag metric, contributes to
// objectiveMetric, the metric that an objective checks.
func AffectsObjective(metric, objectiveMetric string) bool {
	return slices.Contains(underlyingMetrics(objectiveMetric), metric)
}

// underlyingMetrics returns the loss, duplicate, stall, lag or request metrics that determine the
// given metric. For example, produce latency maps to the produce stall metric.
func underlyingMetrics(metric string) []string {
	name, _ := result.SplitMetricName(metric)
	switch family, _, _ := strings.Cut(name, "."); {
	case slices.Contains(ExplainableMetrics(), name):
		return []string{name}
	case name == metricname.DurabilityEndToEnd, name == metricname.DurabilityEndToEndNines:
		return LossMetrics()
	case name == MetricMissingWindows:
		return []string{name}
	case strings.HasPrefix(name, MetricWrongWindows), name == metricname.RecordsLate:
		return WindowMetrics()
	case name == metricname.RegionsLost:
		return LossMetrics()
	case name == metricname.WindowsDelay, family == "regions", family == "rpo":
		return []string{MetricLag}
	case family == "compaction", family == "cleaner":
		return []string{MetricCleanerBacklog}
	case name == MetricWrongResults, name == MetricSuperseded:
		return []string{name}
	case family == "rollout":
		return append([]string{MetricWrongResults}, UnansweredRequestMetrics()...)
	case family == "requests":
		return UnansweredRequestMetrics()
	case family == "durability", family == "loss":
		return []string{eventlog.LostAcked.MetricName(), MetricLossBound}
	case family == "lag", family == "rebalance", family == "tombstones", name == metricname.DeliveryLatency, name == metricname.ViewAge:
		return []string{MetricLag}
	case family == "produce", family == metricname.Leaderless, family == "leader", strings.HasPrefix(family, "under_"):
		return []string{MetricStall}
	}
	return nil
}

// MetricWithLargestMean returns the name in metrics whose mean over all runs is largest, or "" if
// no mean is positive.
func MetricWithLargestMean(set *result.Set, metrics []string) string {
	best, largestValue := "", 0.0
	for _, name := range metrics {
		if m, found := set.Metric(name); found && m.Mean > largestValue {
			best, largestValue = name, m.Mean
		}
	}
	return best
}
