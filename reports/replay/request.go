package replay

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
)

// An ExplainRequest selects the metrics to explain, and the run to explain or trace.
type ExplainRequest struct {
	MetricNames string // comma-separated metrics to explain, from --explain; empty if only a trace is requested
	RunNumber   int    // run to replay, counted from 1; 0 selects the first run in which the metric is non-zero
}

// These special values of ExplainRequest.MetricNames select several metrics at once.
const (
	// SelectWorstMetrics selects the most severe kind of record loss, the most severe kind of
	// duplicate, and the longest write stall.
	SelectWorstMetrics = "first"
	selectAllMetrics   = "all"
)

// Validate returns an error if q names a metric that cannot be explained.
func (q ExplainRequest) Validate() error {
	_, err := q.metricGroups()
	return err
}

// metricGroups parses q.MetricNames into groups of related metrics, such as all kinds of record
// loss. Only the first non-zero metric of each group is explained.
func (q ExplainRequest) metricGroups() ([][]string, error) {
	switch q.MetricNames {
	case "":
		return nil, nil
	case SelectWorstMetrics:
		return [][]string{explain.WindowMetrics(), explain.LossMetrics(), explain.DuplicateMetrics(), {explain.MetricStall}}, nil
	}
	var groups [][]string
	for name := range strings.SplitSeq(q.MetricNames, ",") { // name: a word of --explain
		switch name {
		case selectAllMetrics:
			for _, metric := range explain.ExplainableMetrics() {
				groups = append(groups, []string{metric})
			}
			continue
		case "loss":
			groups = append(groups, explain.LossMetrics())
			continue
		case "duplicate":
			groups = append(groups, explain.DuplicateMetrics())
			continue
		case "requests":
			groups = append(groups, explain.UnansweredRequestMetrics())
			continue
		case "stall":
			name = explain.MetricStall
		case "lag":
			name = explain.MetricLag
		case explain.AutoscalerPseudoMetric:
			continue // Skip "autoscaler", which is not a metric; writeScalingExplanation handles it.
		}
		metric := name
		if !slices.Contains(explain.ExplainableMetrics(), metric) {
			metric = "records." + name
		}
		if !slices.Contains(explain.ExplainableMetrics(), metric) {
			return nil, fmt.Errorf("--explain=%s is not recognized; use all, loss, duplicate, stall, lag, requests, autoscaler or one of %s", name, strings.Join(explain.ExplainableMetrics(), ", "))
		}
		groups = append(groups, []string{metric})
	}
	return groups, nil
}

// A metricOccurrence is a metric to explain, such as lost records, and a run in which that metric
// is non-zero.
type metricOccurrence struct {
	metric   string
	runIndex int // index of the run, counted from 0
}

// findMetricOccurrences returns, for each group of related metrics, the first metric that is
// non-zero in the requested run. If no run was requested, it searches all runs. It also returns the
// groups in which all metrics are zero.
func (q ExplainRequest) findMetricOccurrences(set *result.Set) (found []metricOccurrence, missing [][]string) {
	groups, _ := q.metricGroups()
	if q.MetricNames == "" { // Without --explain, use its default metrics to choose the run to trace.
		groups, _ = ExplainRequest{MetricNames: SelectWorstMetrics}.metricGroups()
	}
	for _, group := range groups {
		occurred := false
		for _, metric := range group {
			if n := explain.SelectRun(set, metric, q.RunNumber); n >= 0 {
				found, occurred = append(found, metricOccurrence{metric, n}), true
				break
			}
		}
		if !occurred {
			missing = append(missing, group)
		}
	}
	if c := set.Cause; c != nil && q.MetricNames == SelectWorstMetrics { // Move the metric of the root cause to the front, because the report's summary names that cause.
		if n := explain.SelectRun(set, c.Metric, q.RunNumber); n >= 0 {
			found = slices.Insert(slices.DeleteFunc(found, func(x metricOccurrence) bool { return x.metric == c.Metric }), 0, metricOccurrence{c.Metric, n})
		}
	}
	return found, missing
}
