package replay

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// explainYearlyResult explains a result of the yearly model. In each requested group of related
// metrics, such as all kinds of record loss, it picks the largest metric. It then replays one
// incident of the type that contributes most to that metric.
func (r *Replayer) explainYearlyResult(ctx context.Context, q ExplainRequest, width int) ([]byte, error) {
	groups, err := q.yearlyMetricGroups(r.Results)
	if err != nil {
		return nil, err
	}
	var text bytes.Buffer
	var missing [][]string
	for _, group := range groups {
		metric := explain.MetricWithLargestMean(r.Results, group)
		if metric == "" {
			missing = append(missing, group)
			continue
		}
		log, cause, err := r.yearlyIncidents.RecordTypicalIncident(ctx, metric)
		switch {
		case err != nil:
			return nil, err
		case log == nil:
			missing = append(missing, group)
			continue
		}
		if err := writeIncidentExplanation(&text, log, cause, metric, width); err != nil {
			return nil, err
		}
	}
	writeMetricsThatDidNotOccur(&text, missing, 0, r.Results)
	return text.Bytes(), nil
}

// firstIncidentLog returns the event log of the first incident that explainYearlyResult describes, or nil.
func (r *Replayer) firstIncidentLog(ctx context.Context, q ExplainRequest) (first *eventlog.Log, err error) {
	groups, err := q.yearlyMetricGroups(r.Results)
	for _, group := range groups {
		if metric := explain.MetricWithLargestMean(r.Results, group); metric != "" {
			if first, _, err = r.yearlyIncidents.RecordTypicalIncident(ctx, metric); first != nil || err != nil {
				break
			}
		}
	}
	return first, err
}

// yearlyMetricGroups returns the requested groups of metrics, or the loss metrics if q names none.
func (q ExplainRequest) yearlyMetricGroups(set *result.Set) ([][]string, error) {
	groups, err := q.metricGroups()
	if err == nil && len(groups) == 0 {
		groups = [][]string{explain.LossMetrics()}
	}
	return withFailedObjectivesFirst(set, groups), err
}

// withFailedObjectivesFirst puts the metrics that fail an objective ahead of the groups, each in a
// group of its own. A group remains if its largest metric is a different one.
func withFailedObjectivesFirst(set *result.Set, groups [][]string) [][]string {
	var first, rest [][]string
	for _, group := range groups {
		failing := explain.MetricWithLargestMean(set, slices.DeleteFunc(slices.Clone(group), func(metric string) bool {
			return !slices.ContainsFunc(set.Objectives, func(o result.ObjectiveResult) bool {
				return o.Verdict == result.Fail && explain.AffectsObjective(metric, o.Metric)
			})
		}))
		if failing != "" {
			first = append(first, []string{failing})
		}
		if failing == "" || failing != explain.MetricWithLargestMean(set, group) {
			rest = append(rest, group)
		}
	}
	return append(first, rest...)
}

func writeIncidentExplanation(text *bytes.Buffer, log *eventlog.Log, cause models.IncidentCause, metric string, width int) error {
	fmt.Fprintf(text, "\n%s, main cause: %s\nOne such incident (%s expected per run):\n", metric, cause.Description, format.Number(cause.ExpectedCountPerRun))
	explanation, found := explain.Explain(log, metricInReplay(log, metric))
	if !found {
		_, err := fmt.Fprintln(text, "It did not occur in this incident, because it is rare or takes longer to develop.")
		return err
	}
	return explain.Write(text, &explanation, width)
}

// metricInReplay returns the metric to explain in the replay of a yearly incident. If the replay is too
// short for producers to drop records, that is the stall which leads to the loss.
func metricInReplay(log *eventlog.Log, metric string) string {
	if (metric == metricname.RecordsLostBuffer || metric == metricname.RecordsLostExpired) &&
		explain.Cause(log, metric) == nil {
		return explain.MetricStall
	}
	return metric
}
