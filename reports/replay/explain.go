package replay

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/bug"
)

// Explain describes, step by step, the events that caused the requested outcomes, such as lost
// records or stalled writes. Lines are at most width columns wide.
func (r *Replayer) Explain(ctx context.Context, q ExplainRequest, width int) ([]byte, error) {
	if r.Results.Plane == modelname.Yearly {
		return r.explainYearlyResult(ctx, q, width)
	}
	occurrences, missing := q.findMetricOccurrences(r.Results)
	var text bytes.Buffer
	for _, x := range occurrences {
		if err := r.writeExplanation(ctx, &text, x, width); err != nil {
			return nil, err
		}
	}
	if err := r.writeScalingExplanation(ctx, &text, q, width); err != nil {
		return nil, err
	}
	q.writeUnexplainedMetricHints(&text, occurrences, r.Results)
	writeMetricsThatDidNotOccur(&text, missing, q.RunNumber, r.Results)
	return text.Bytes(), nil
}

// diagnoseOccurrence finds the root cause of one outcome, such as lost records, in one run. It uses the same
// analysis as the report's summary.
func (r *Replayer) diagnoseOccurrence(ctx context.Context, x metricOccurrence) (*explain.Explanation, error) {
	return explain.Diagnose(r.Results, r.Spec, x.metric, x.runIndex, func() (*eventlog.Log, error) { return r.newRerunner().ReplayWithEventLog(ctx, x.runIndex) })
}

// writeExplanation writes the step-by-step explanation of one metric in one run.
func (r *Replayer) writeExplanation(ctx context.Context, text *bytes.Buffer, x metricOccurrence, width int) error {
	explanation, err := r.diagnoseOccurrence(ctx, x)
	if err != nil {
		return err
	}
	fmt.Fprintf(text, "\n%s, run %d of %d", x.metric, x.runIndex+1, r.Results.Replications)
	switch {
	case explanation == nil && x.metric == explain.MetricLag:
		_, err := fmt.Fprintln(text, "\nNo record waited a full second for its consumer.")
		return err
	case explanation == nil:
		return bug.Errorf("run %d counts %s, but its trace has no explanation for it", x.runIndex+1, x.metric)
	}
	text.WriteString("\n")
	return explain.Write(text, explanation, width)
}

// writeScalingExplanation explains an autoscaler's decisions around the time of peak consumer lag.
// It uses the requested run. The default is the first run, because the result stores the decisions
// of that run.
func (r *Replayer) writeScalingExplanation(ctx context.Context, text *bytes.Buffer, q ExplainRequest, width int) error {
	spec, set := r.Spec, r.Results
	names := strings.Split(q.MetricNames, ",")
	requested := slices.Contains(names, explain.AutoscalerPseudoMetric)
	switch {
	case !requested && q.MetricNames != SelectWorstMetrics && !slices.Contains(names, selectAllMetrics):
		return nil
	case len(set.Decisions) == 0:
		if requested {
			fmt.Fprintf(text, "\nThe autoscalers of %s made no decisions.\n", spec.Name)
		}
		return nil
	}
	n := max(1, q.RunNumber)
	singleRun, err := models.Rerun(ctx, spec, models.Options{Plane: set.Plane, Cache: r.IncidentCache}, n-1) // Simulate the run again to get its own time series, because the result holds only statistics over all runs.
	if err != nil {
		return err
	}
	var lag *explain.Explanation
	if run := explain.SelectRun(set, explain.MetricLag, q.RunNumber); run >= 0 {
		if lag, err = r.diagnoseOccurrence(ctx, metricOccurrence{explain.MetricLag, run}); err != nil {
			return err
		}
	}
	explanation, found := explain.AutoscalerDecisions(singleRun, lag)
	if !found {
		return nil
	}
	fmt.Fprintf(text, "\n%s, run %d of %d\n", explain.AutoscalerPseudoMetric, n, set.Replications)
	return explain.Write(text, &explanation, width)
}

// writeUnexplainedMetricHints lists the metrics that were also non-zero but were not explained,
// with the flag that explains each. By default, only the most severe loss metric and the most
// severe duplicate metric are explained.
func (q ExplainRequest) writeUnexplainedMetricHints(text *bytes.Buffer, explained []metricOccurrence, set *result.Set) {
	if q.MetricNames != SelectWorstMetrics {
		return
	}
	groups, _ := q.metricGroups()
	for _, x := range explained {
		for _, group := range groups {
			for k := slices.Index(group, x.metric) + 1; k > 0 && k < len(group); k++ {
				if n := explain.SelectRun(set, group[k], q.RunNumber); n >= 0 && !slices.Contains(explained, metricOccurrence{group[k], n}) {
					fmt.Fprintf(text, "\n%s also occurred, first in run %d. Use --explain=%s to see why.\n", group[k], n+1, strings.TrimPrefix(group[k], "records."))
				}
			}
		}
	}
}

// writeMetricsThatDidNotOccur writes a line such as "No record was lost" for each requested
// category of metrics that stayed at zero.
func writeMetricsThatDidNotOccur(text *bytes.Buffer, missing [][]string, replication int, set *result.Set) {
	where := fmt.Sprintf("any of the %d runs", set.Replications)
	if set.Replications == 1 {
		where = "the only run"
	}
	if replication != 0 {
		where = fmt.Sprintf("run %d", replication)
	}
	if len(missing) == 0 {
		return
	}
	fmt.Fprintln(text)
	for _, group := range missing {
		switch {
		case slices.Equal(group, explain.LossMetrics()):
			fmt.Fprintf(text, "No record was lost in %s%s.\n", where, set.DescribeTruncatedRecords())
		case slices.Equal(group, explain.DuplicateMetrics()):
			fmt.Fprintf(text, "No record was written or processed twice in %s.\n", where)
		case slices.Contains(group, explain.MetricStall):
			fmt.Fprintf(text, "No partition stalled for a second or more in %s.\n", where)
		default:
			fmt.Fprintf(text, "%s: none in %s.\n", strings.Join(group, ", "), where)
		}
	}
}
