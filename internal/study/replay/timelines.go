package replay

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/study/fixes"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// Timelines describes, step by step, the events that caused the requested outcomes, such as lost
// records or stalled writes.
func (r *Replayer) Timelines(ctx context.Context, q ExplainRequest) ([]explain.Entry, error) {
	if r.Set.Plane == modelname.Yearly {
		return r.explainYearlyResult(ctx, q)
	}

	set := r.Set
	skippedRuns := 0
	if q.RunNumber > 0 { // A result keeps the waits and ways only of its worst runs.
		var err error
		if set, err = r.resultOfRun(ctx, q.RunNumber-1); err != nil {
			return nil, err
		}
		skippedRuns = q.RunNumber - 1
	}

	subjects, missing := q.selectSubjects(r.Spec, set)
	var entries []explain.Entry
	for _, subject := range subjects {
		e := explain.Explain(r.Spec, set, subject)
		run := skippedRuns + subject.Run
		if err := r.AddTimeline(ctx, e, run-1); err != nil {
			return nil, err
		}
		e.Fixes = r.fixesOf(set, &subject)
		heading := fmt.Sprintf("%s, run %d of %d", result.BaseName(subject.Metric), run, r.Set.Replications)
		entries = append(entries, newEntry(e, heading))
	}
	if r.errTooLarge != nil {
		entries = append(entries, remark(fmt.Sprintf("Note: %v.", r.errTooLarge)))
	}

	scaling, err := r.explainScaling(ctx, q)
	if err != nil {
		return nil, err
	}
	entries = append(entries, scaling...)

	if q.MetricNames == SelectWorstMetrics {
		entries = append(entries, unexplainedMetricHints(subjects, set, skippedRuns)...)
	}
	return append(entries, metricsThatDidNotOccur(missing, q.RunNumber, r.Set)...), nil
}

// remark returns an entry without an explanation.
func remark(lines ...string) explain.Entry { return explain.Entry{Lines: lines} }

func newEntry(e *explain.Explanation, heading ...string) explain.Entry {
	return explain.Entry{Lines: heading, Explanation: e}
}

// resultOfRun returns a result that has only the run with the given index. A result of several runs is
// simulated again, and its objectives are not evaluated.
func (r *Replayer) resultOfRun(ctx context.Context, n int) (*result.Set, error) {
	if r.Set.Replications == 1 {
		return r.Set, nil
	}
	return models.Rerun(ctx, r.Spec, r.options(), n)
}

// fixesOf returns the tested fixes of the subject's cause, followed by untested suggestions for other
// settings.
func (r *Replayer) fixesOf(set *result.Set, subject *result.Subject) []result.Fix {
	var tested []result.Fix
	if r.Set.Cause != nil {
		all := r.Set.Cause.WithOthers()
		if i := slices.IndexFunc(all, func(c *result.Cause) bool { return c.Subject == subject.Metric }); i >= 0 {
			tested = all[i].Cures
		}
	}
	if subject.Window != nil {
		return tested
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

// explainScaling explains an autoscaler's decisions around the time of peak consumer lag. It uses the
// requested run, or else the first, whose decisions the result stores.
func (r *Replayer) explainScaling(ctx context.Context, q ExplainRequest) ([]explain.Entry, error) {
	names := strings.Split(q.MetricNames, ",")
	requested := slices.Contains(names, explain.AutoscalerPseudoMetric)
	switch {
	case !requested && q.MetricNames != SelectWorstMetrics && !slices.Contains(names, selectAllMetrics):
		return nil, nil
	case len(r.Set.Decisions) == 0:
		if requested {
			return []explain.Entry{remark(fmt.Sprintf("The autoscalers of %s made no decisions.", r.Spec.Name))}, nil
		}
		return nil, nil
	}

	n := max(1, q.RunNumber)
	set, err := r.resultOfRun(ctx, n-1)
	if err != nil {
		return nil, err
	}
	e := explain.AutoscalerDecisions(r.Spec, set)
	if e == nil {
		return nil, nil
	}

	if requested && e.Why != "" {
		e.Fixes = r.fixesOf(set, &e.Subject)
	}
	heading := fmt.Sprintf("%s, run %d of %d", explain.AutoscalerPseudoMetric, n, r.Set.Replications)
	return []explain.Entry{newEntry(e, heading)}, nil
}

// unexplainedMetricHints lists the losses and duplicates that also occurred, with the flag that explains each.
func unexplainedMetricHints(explained []result.Subject, set *result.Set, skippedRuns int) (hints []explain.Entry) {
	for _, metric := range slices.Concat(explain.LossMetrics, explain.DuplicateMetrics) {
		n := slices.IndexFunc(explain.ValuesByRun(set, metric), func(v float64) bool { return v > 0 })
		if n >= 0 && !slices.ContainsFunc(explained, isAbout(metric)) {
			hint := fmt.Sprintf("%s also occurred, first in run %d. Use --explain=%s to see why.",
				metric, skippedRuns+n+1, strings.TrimPrefix(metric, "records."))
			hints = append(hints, remark(hint))
		}
	}
	return hints
}

// metricsThatDidNotOccur returns a line such as "No record was lost" for each requested
// category of metrics that stayed at zero.
func metricsThatDidNotOccur(missing [][]string, replication int, set *result.Set) []explain.Entry {
	if len(missing) == 0 {
		return nil
	}

	where := fmt.Sprintf("any of the %d runs", set.Replications)
	if set.Replications == 1 {
		where = "the only run"
	}
	if replication != 0 {
		where = fmt.Sprintf("run %d", replication)
	}

	var lines []string
	for _, group := range missing {
		switch {
		case slices.Equal(group, explain.WindowMetrics):
			if set.MeanOrZero(metricname.WindowsTotal) > 0 {
				lines = append(lines, fmt.Sprintf("No window result was wrong or missing in %s.", where))
			}
		case slices.Equal(group, explain.LossMetrics):
			lines = append(lines, fmt.Sprintf("No record was lost in %s%s.", where, set.DescribeTruncatedRecords()))
		case slices.Equal(group, explain.DuplicateMetrics):
			lines = append(lines, fmt.Sprintf("No record was written or processed twice in %s.", where))
		case slices.Contains(group, metricname.ProduceStall):
			lines = append(lines, fmt.Sprintf("No partition stalled for a second or more in %s.", where))
		default:
			lines = append(lines, fmt.Sprintf("%s: none in %s.", strings.Join(group, ", "), where))
		}
	}
	return []explain.Entry{remark(lines...)}
}
