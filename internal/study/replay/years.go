package replay

import (
	"context"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/progress"
)

// explainYearlyResult explains a result of the yearly model. In each requested group of related
// metrics, such as all kinds of record loss, it picks the largest metric. It then replays one
// incident of the type that contributes most to that metric.
func (r *Replayer) explainYearlyResult(ctx context.Context, q ExplainRequest) ([]explain.Entry, error) {
	groups, err := q.yearlyMetricGroups(r.Set)
	if err != nil {
		return nil, err
	}

	var entries []explain.Entry
	var missing [][]string
	for _, group := range groups {
		metric := explain.MetricWithLargestMean(r.Set, group)
		if metric == "" {
			missing = append(missing, group)
			continue
		}

		incident, err := models.StudyOf(r.Set).RecordTypicalIncident(ctx, metric)
		switch {
		case err != nil:
			return nil, err
		case incident == nil:
			missing = append(missing, group)
			continue
		}
		entries = append(entries, r.explainIncident(incident, metric))
	}
	return append(entries, metricsThatDidNotOccur(missing, 0, r.Set)...), nil
}

// firstIncidentLog returns the event log of the first incident that explainYearlyResult describes, or nil.
func (r *Replayer) firstIncidentLog(ctx context.Context, q ExplainRequest) (*eventlog.Log, error) {
	groups, err := q.yearlyMetricGroups(r.Set)
	for _, group := range groups {
		if metric := explain.MetricWithLargestMean(r.Set, group); metric != "" {
			incident, err := models.StudyOf(r.Set).RecordTypicalIncident(ctx, metric)
			if err != nil {
				return nil, err
			}
			if incident != nil {
				return incident.Log, nil
			}
		}
	}
	return nil, err
}

// yearlyMetricGroups returns the requested groups of metrics, or the loss metrics if q names none.
func (q ExplainRequest) yearlyMetricGroups(set *result.Set) ([][]string, error) {
	groups, err := q.metricGroups()
	if err == nil && len(groups) == 0 {
		groups = [][]string{explain.LossMetrics}
	}
	return withFailedObjectivesFirst(set, groups), err
}

// withFailedObjectivesFirst puts the metrics that fail an objective ahead of the groups, each in a
// group of its own. A group remains if its largest metric is a different one. Truncation overlaps the
// losses, so it accompanies them only if it fails an objective.
func withFailedObjectivesFirst(set *result.Set, groups [][]string) [][]string {
	var first, rest [][]string
	for _, group := range groups {
		if slices.Equal(group, explain.LossMetrics) && failsObjective(set, metricname.RecordsTruncated) {
			first = append(first, []string{metricname.RecordsTruncated})
		}
		failing := explain.MetricWithLargestMean(set, slices.DeleteFunc(slices.Clone(group), func(metric string) bool {
			return !failsObjective(set, metric)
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

func failsObjective(set *result.Set, metric string) bool {
	return slices.ContainsFunc(set.Objectives, func(o result.ObjectiveResult) bool {
		source, name := set.Source(o.Metric)
		return source == set && o.IsBeyondLimit() && explain.AffectsObjective(metric, name)
	})
}

func (r *Replayer) explainIncident(x *models.RecordedIncident, metric string) explain.Entry {
	cause := metric + ", main cause: " + result.RenameRandomFault(x.Cause.Description, r.Set.About.RackNoun())
	intro := "One such incident (" + format.Number(x.Cause.ExpectedCountPerRun) + " expected per run):"
	e := explain.SampledIncident(x.Log, x.Results, metric)
	if e == nil {
		return remark(cause, intro, "It did not occur in this incident, because it is rare or takes longer to develop.")
	}
	return newEntry(e, cause, intro)
}

// YearlyCause explains the worst outcome of the yearly model and each one that fails an objective, by one
// incident of the kind that contributes most to it. It suggests no fixes, because a change that prevents this
// incident may make other incidents worse.
func YearlyCause(ctx context.Context, year *result.Set, verdicts []result.ObjectiveResult) (*result.Cause, error) {
	ctx = progress.BeginPhase(ctx, replayPhase)
	set := new(*year)
	set.Objectives = verdicts

	groups := [][]string{
		explain.LossMetrics, {metricname.ProduceStall}, explain.DuplicateMetrics, {metricname.LagTime},
	}
	for _, group := range withFailedObjectivesFirst(set, groups) {
		metric := explain.MetricWithLargestMean(set, group)
		if metric == "" || models.StudyOf(set) == nil || (!failsObjective(set, metric) &&
			(set.Cause != nil || metric == metricname.LagTime)) {
			continue
		}

		sample, err := models.StudyOf(set).RecordTypicalIncident(ctx, metric)
		if err != nil {
			return set.Cause, err
		}
		if sample != nil {
			addYearlyCause(set, sample, metric)
		}
	}
	return set.Cause, nil
}

// addYearlyCause adds the cause of a metric in an incident. If the incident does not show the problem, the cause of
// a failed objective is the kind of incident.
func addYearlyCause(set *result.Set, sample *models.RecordedIncident, metric string) {
	incident := result.RenameRandomFault(scenario.FailureCauseTitle(sample.Cause.Name), set.About.RackNoun())
	cause := &result.Cause{
		Metric:  metric,
		Subject: metric,
		Run:     1,
		Title:   "It did not occur in this incident.",
		Why:     "the main cause is “" + incident + "”, but only some of these incidents have that effect",
	}
	if e := explain.SampledIncident(sample.Log, sample.Results, metric); e != nil {
		cause = e.Cause()
	} else if !failsObjective(set, metric) {
		return
	}

	switch {
	case set.Cause == nil:
		cause.Where = fmt.Sprintf("The main cause of %s is “%s” (%s per run). One such incident, simulated separately",
			metric, incident, format.Number(sample.Cause.ExpectedCountPerRun))
		set.Cause = cause
	case cause.Subject != set.Cause.Subject || cause.Kind != set.Cause.Kind:
		set.Cause.Others = append(set.Cause.Others,
			result.OtherCause{Metric: cause.Metric, Why: cause.Why, Kind: cause.Kind, Subject: cause.Subject})
	}
}
