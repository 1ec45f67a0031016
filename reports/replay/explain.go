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
	"github.com/kafkasim/kafkasim/sim/bug"
)

// Explain describes step by step how the requested metrics came about, in lines of at most width columns.
func (r *Replayer) Explain(ctx context.Context, q Request, width int) ([]byte, error) {
	if r.Set.Plane == "years" {
		return r.explainYears(ctx, q, width)
	}
	occurrences, missing := q.findOccurrences(r.Set)
	var text bytes.Buffer
	for _, x := range occurrences {
		if err := r.writeExplanation(ctx, &text, x, width); err != nil {
			return nil, err
		}
	}
	if err := r.writeScalingExplanation(ctx, &text, q, width); err != nil {
		return nil, err
	}
	q.writeOtherMetricHints(&text, occurrences, r.Set)
	writeMissingMetrics(&text, missing, q.Run, r.Set)
	return text.Bytes(), nil
}

// diagnose finds the cause of a metric in one run, exactly as the summary does.
func (r *Replayer) diagnose(ctx context.Context, x occurrence) (*explain.Explanation, error) {
	return explain.Diagnose(r.Set, r.Spec, x.metric, x.replication, func() (*eventlog.Log, error) { return r.newRerunner().Replay(ctx, x.replication) })
}

// writeExplanation writes the step-by-step explanation of one metric in one run.
func (r *Replayer) writeExplanation(ctx context.Context, text *bytes.Buffer, x occurrence, width int) error {
	explanation, err := r.diagnose(ctx, x)
	if err != nil {
		return err
	}
	fmt.Fprintf(text, "\n%s, run %d of %d", x.metric, x.replication+1, r.Set.Replications)
	switch {
	case explanation == nil && x.metric == explain.MetricLag:
		_, err := fmt.Fprintln(text, "\nNo record waited a full second for its consumer.")
		return err
	case explanation == nil:
		return bug.Errorf("run %d counts %s, but its trace has no explanation for it", x.replication+1, x.metric)
	case explanation.IsSampledIncident:
		text.WriteString(": the incident that it took its times from, on a few brokers")
	}
	text.WriteString("\n")
	return explain.Write(text, explanation, width)
}

// writeScalingExplanation explains an autoscaler's decisions around the peak lag of one run. That
// is the requested run, or else the first run, whose decisions the result contains.
func (r *Replayer) writeScalingExplanation(ctx context.Context, text *bytes.Buffer, q Request, width int) error {
	spec, set := r.Spec, r.Set
	names := strings.Split(q.Metrics, ",")
	requested := slices.Contains(names, explain.AutoscalerSubject)
	switch {
	case !requested && q.Metrics != WorstMetrics && !slices.Contains(names, allMetrics):
		return nil
	case len(set.Decisions) == 0:
		if requested {
			fmt.Fprintf(text, "\nNo autoscaler of %s decided anything.\n", spec.Name)
		}
		return nil
	}
	n := max(1, q.Run)
	singleRun, err := models.Rerun(ctx, spec, models.Options{Plane: set.Plane, Cache: r.Cache}, n-1) // rerun, because the time series in Set are means over all runs
	if err != nil {
		return err
	}
	var lag *explain.Explanation
	if run := explain.SelectRun(set, explain.MetricLag, q.Run); run >= 0 {
		if lag, err = r.diagnose(ctx, occurrence{explain.MetricLag, run}); err != nil {
			return err
		}
	}
	explanation, found := explain.ExplainScaling(singleRun, lag)
	if !found {
		return nil
	}
	fmt.Fprintf(text, "\n%s, run %d of %d\n", explain.AutoscalerSubject, n, set.Replications)
	return explain.Write(text, &explanation, width)
}

// writeOtherMetricHints mentions the metrics that occurred but were not explained, because only the
// worst metric of each group is.
func (q Request) writeOtherMetricHints(text *bytes.Buffer, explained []occurrence, set *result.Set) {
	if q.Metrics != WorstMetrics {
		return
	}
	groups, _ := q.metricGroups()
	for _, x := range explained {
		for _, group := range groups {
			for k := slices.Index(group, x.metric) + 1; k > 0 && k < len(group); k++ {
				if n := explain.SelectRun(set, group[k], q.Run); n >= 0 && !slices.Contains(explained, occurrence{group[k], n}) {
					fmt.Fprintf(text, "\n%s happened too, first in run %d: --explain=%s tells of it.\n", group[k], n+1, strings.TrimPrefix(group[k], "records."))
				}
			}
		}
	}
}

// writeMissingMetrics writes a line for each requested group of metrics that did not occur.
func writeMissingMetrics(text *bytes.Buffer, missing [][]string, replication int, set *result.Set) {
	where := fmt.Sprintf("any of the %d runs", set.Replications)
	if set.Replications == 1 {
		where = "the one run"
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
			fmt.Fprintf(text, "No record was lost in %s%s.\n", where, set.TruncationClause())
		case slices.Equal(group, explain.DuplicateMetrics()):
			fmt.Fprintf(text, "No record was written or processed twice in %s.\n", where)
		case slices.Contains(group, explain.MetricStall):
			fmt.Fprintf(text, "No partition stalled for a second or more in %s.\n", where)
		default:
			fmt.Fprintf(text, "%s: none in %s.\n", strings.Join(group, ", "), where)
		}
	}
}
