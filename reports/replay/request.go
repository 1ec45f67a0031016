package replay

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
)

// A Request selects what to explain or trace.
type Request struct {
	Metrics string // comma-separated value of --explain; empty if only a trace is requested
	Run     int    // counted from 1; 0 selects the first run in which a metric occurred
}

// Values of Request.Metrics that select several metrics.
const (
	// WorstMetrics selects the worst kind of loss, the worst kind of duplicate and the longest
	// stall.
	WorstMetrics = "first"
	allMetrics   = "all"
)

// Validate returns an error if q names a metric that cannot be explained.
func (q Request) Validate() error {
	_, err := q.metricGroups()
	return err
}

// metricGroups parses q.Metrics into groups of metrics. In each group, only the first metric that
// occurred is explained.
func (q Request) metricGroups() ([][]string, error) {
	switch q.Metrics {
	case "":
		return nil, nil
	case WorstMetrics:
		return [][]string{explain.LossMetrics(), explain.DuplicateMetrics(), {explain.MetricStall}}, nil
	}
	var groups [][]string
	for name := range strings.SplitSeq(q.Metrics, ",") {
		switch name {
		case allMetrics:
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
			groups = append(groups, explain.UnansweredMetrics())
			continue
		case "stall":
			name = explain.MetricStall
		case "lag":
			name = explain.MetricLag
		case explain.AutoscalerSubject:
			continue // autoscaler decisions are explained separately, from the result
		}
		metric := name
		if !slices.Contains(explain.ExplainableMetrics(), metric) {
			metric = "records." + name
		}
		if !slices.Contains(explain.ExplainableMetrics(), metric) {
			return nil, fmt.Errorf("--explain=%s: there are all, loss, duplicate, stall, lag, requests, autoscaler, and %s", name, strings.Join(explain.ExplainableMetrics(), ", "))
		}
		groups = append(groups, []string{metric})
	}
	return groups, nil
}

// An occurrence is a metric to explain and the replication in which it occurred.
type occurrence struct {
	metric      string
	replication int // counted from 0
}

// findOccurrences returns the first metric of each group that occurred in the requested
// replication, or in any replication if none was requested. It also returns the groups in which no
// metric occurred.
func (q Request) findOccurrences(set *result.Set) (found []occurrence, missing [][]string) {
	groups, _ := q.metricGroups()
	if q.Metrics == "" { // a trace without --explain uses the default metrics of --explain
		groups, _ = Request{Metrics: WorstMetrics}.metricGroups()
	}
	for _, group := range groups {
		occurred := false
		for _, metric := range group {
			if n := explain.SelectRun(set, metric, q.Run); n >= 0 {
				found, occurred = append(found, occurrence{metric, n}), true
				break
			}
		}
		if !occurred {
			missing = append(missing, group)
		}
	}
	if c := set.Cause; c != nil && q.Metrics == WorstMetrics { // explain the summary's root cause first
		if n := explain.SelectRun(set, c.Metric, q.Run); n >= 0 {
			found = slices.Insert(slices.DeleteFunc(found, func(x occurrence) bool { return x.metric == c.Metric }), 0, occurrence{c.Metric, n})
		}
	}
	return found, missing
}
