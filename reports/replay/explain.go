package replay

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/reports/fixes"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// Explain describes, step by step, the events that caused the requested outcomes, such as lost
// records or stalled writes. Lines are at most width columns wide.
func (r *Replayer) Explain(ctx context.Context, q ExplainRequest, width int) ([]byte, error) {
	if r.Results.Plane == modelname.Yearly {
		return r.explainYearlyResult(ctx, q, width)
	}
	set := r.Results
	skippedRuns := 0
	if q.RunNumber > 0 { // A result keeps the waits and ways only of its worst runs.
		var err error
		if set, err = r.resultOfRun(ctx, q.RunNumber-1); err != nil {
			return nil, err
		}
		skippedRuns = q.RunNumber - 1
	}
	subjects, missing := q.selectSubjects(r.Spec, set)
	var text bytes.Buffer
	for _, subject := range subjects {
		e := explain.Explain(r.Spec, set, subject)
		run := skippedRuns + subject.Run
		if err := r.addTimeline(ctx, e, run-1); err != nil {
			return nil, err
		}
		e.Fixes = r.fixesOf(set, &subject)
		fmt.Fprintf(&text, "\n%s, run %d of %d\n", baseName(subject.Metric), run, r.Results.Replications)
		if err := r.writeExplanation(&text, e, width); err != nil {
			return nil, err
		}
	}
	if r.errTooLarge != nil {
		fmt.Fprintf(&text, "\nNote: %v.\n", r.errTooLarge)
	}
	if err := r.writeScalingExplanation(ctx, &text, q, width); err != nil {
		return nil, err
	}
	if q.MetricNames == SelectWorstMetrics {
		r.writeUnexplainedMetricHints(&text, subjects, set, skippedRuns)
	}
	writeMetricsThatDidNotOccur(&text, missing, q.RunNumber, r.Results)
	return text.Bytes(), nil
}

// writeExplanation writes an explanation in the same terms as the report. It modifies e.
func (r *Replayer) writeExplanation(text *bytes.Buffer, e *explain.Explanation, width int) error {
	wording := r.Results.About.CauseWording()
	e.Why = wording.Text(e.Why)
	e.Fixes = wording.Fixes(e.Fixes)
	for i := range e.Steps {
		e.Steps[i].Description = wording.Text(e.Steps[i].Description)
	}
	return explain.Write(text, e, width)
}

// resultOfRun returns a result that has only the run with the given index. A result of several runs is
// simulated again, and its objectives are not evaluated.
func (r *Replayer) resultOfRun(ctx context.Context, n int) (*result.Set, error) {
	if r.Results.Replications == 1 {
		return r.Results, nil
	}
	return models.Rerun(ctx, r.Spec, models.Options{Plane: r.Results.Plane, Cache: r.IncidentCache}, n)
}

// fixesOf returns the tested fixes of the subject's cause, followed by untested suggestions for other
// settings.
func (r *Replayer) fixesOf(set *result.Set, subject *result.Subject) []result.Fix {
	var tested []result.Fix
	if r.Results.Cause != nil {
		all := r.Results.Cause.WithOthers()
		if i := slices.IndexFunc(all, func(c *result.Cause) bool { return c.Subject == subject.Metric }); i >= 0 {
			tested = all[i].Cures
		}
	}
	return slices.Concat(tested, slices.DeleteFunc(fixes.Suggest(r.Spec, set, subject), func(f result.Fix) bool {
		return len(f.Overrides) > 0 &&
			slices.ContainsFunc(tested, func(t result.Fix) bool { return setsSamePath(&t, f.Overrides[0]) })
	}))
}

// setsSamePath reports whether a fix sets the path of an override in the form PATH=VALUE.
func setsSamePath(fix *result.Fix, override string) bool {
	path, _, _ := strings.Cut(override, "=")
	return slices.ContainsFunc(fix.Overrides, func(o string) bool { return strings.HasPrefix(o, path+"=") })
}

// writeScalingExplanation explains an autoscaler's decisions around the time of peak consumer lag. It uses the
// requested run, or else the first, whose decisions the result stores.
func (r *Replayer) writeScalingExplanation(ctx context.Context, text *bytes.Buffer, q ExplainRequest, width int) error {
	names := strings.Split(q.MetricNames, ",")
	requested := slices.Contains(names, explain.AutoscalerPseudoMetric)
	switch {
	case !requested && q.MetricNames != SelectWorstMetrics && !slices.Contains(names, selectAllMetrics):
		return nil
	case len(r.Results.Decisions) == 0:
		if requested {
			fmt.Fprintf(text, "\nThe autoscalers of %s made no decisions.\n", r.Spec.Name)
		}
		return nil
	}
	n := max(1, q.RunNumber)
	set, err := r.resultOfRun(ctx, n-1)
	if err != nil {
		return err
	}
	e := explain.AutoscalerDecisions(r.Spec, set)
	if e == nil {
		return nil
	}
	if requested && e.Why != "" {
		e.Fixes = r.fixesOf(set, &e.Subject)
	}
	fmt.Fprintf(text, "\n%s, run %d of %d\n", explain.AutoscalerPseudoMetric, n, r.Results.Replications)
	return r.writeExplanation(text, e, width)
}

// writeUnexplainedMetricHints lists the losses and duplicates that also occurred, with the flag that explains each.
func (r *Replayer) writeUnexplainedMetricHints(
	text *bytes.Buffer,
	explained []result.Subject,
	set *result.Set,
	skippedRuns int,
) {
	for _, metric := range slices.Concat(explain.LossMetrics, explain.DuplicateMetrics) {
		isExplained := slices.ContainsFunc(explained, func(s result.Subject) bool {
			return baseName(s.Metric) == metric
		})
		if n := slices.IndexFunc(explain.ValuesByRun(set, metric), func(v float64) bool { return v > 0 }); n >= 0 &&
			!isExplained {
			fmt.Fprintf(text, "\n%s also occurred, first in run %d. Use --explain=%s to see why.\n",
				metric, skippedRuns+n+1, strings.TrimPrefix(metric, "records."))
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
		case slices.Equal(group, explain.WindowMetrics):
			if set.MeanOrZero(metricname.WindowsTotal) > 0 {
				fmt.Fprintf(text, "No window result was wrong or missing in %s.\n", where)
			}
		case slices.Equal(group, explain.LossMetrics):
			fmt.Fprintf(text, "No record was lost in %s%s.\n", where, set.DescribeTruncatedRecords())
		case slices.Equal(group, explain.DuplicateMetrics):
			fmt.Fprintf(text, "No record was written or processed twice in %s.\n", where)
		case slices.Contains(group, metricname.ProduceStall):
			fmt.Fprintf(text, "No partition stalled for a second or more in %s.\n", where)
		default:
			fmt.Fprintf(text, "%s: none in %s.\n", strings.Join(group, ", "), where)
		}
	}
}
