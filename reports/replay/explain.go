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
	subjects, missing := q.happened(r.Set)
	var text bytes.Buffer
	for _, x := range subjects {
		if err := r.tell(ctx, &text, x, width); err != nil {
			return nil, err
		}
	}
	if err := r.tellScaling(ctx, &text, q, width); err != nil {
		return nil, err
	}
	q.tellOthers(&text, subjects, r.Set)
	tellMissing(&text, missing, q.Run, r.Set)
	return text.Bytes(), nil
}

// diagnose finds the cause of a metric in one run, exactly as the summary does.
func (r *Replayer) diagnose(ctx context.Context, x subject) (*explain.Telling, error) {
	return explain.Diagnose(r.Set, r.Spec, x.metric, x.replication, func() (*eventlog.Story, error) { return r.lab().Look(ctx, x.replication) })
}

// tell writes the explanation of one metric.
func (r *Replayer) tell(ctx context.Context, text *bytes.Buffer, x subject, width int) error {
	telling, err := r.diagnose(ctx, x)
	if err != nil {
		return err
	}
	fmt.Fprintf(text, "\n%s, run %d of %d", x.metric, x.replication+1, r.Set.Replications)
	switch {
	case telling == nil && x.metric == explain.Lag:
		_, err := fmt.Fprintln(text, "\nNo record waited a full second for its consumer.")
		return err
	case telling == nil:
		return bug.Errorf("run %d counts %s, but its trace has no explanation for it", x.replication+1, x.metric)
	case telling.OfIncident:
		text.WriteString(": the incident that it took its times from, on a few brokers")
	}
	text.WriteString("\n")
	return explain.Write(text, telling, width)
}

// tellScaling tells what an autoscaler decided around the worst lag of a replication: the first one,
// whose decisions the result has, or the one that was asked for.
func (r *Replayer) tellScaling(ctx context.Context, text *bytes.Buffer, q Request, width int) error {
	spec, set := r.Spec, r.Set
	words := strings.Split(q.Metrics, ",")
	asked := slices.Contains(words, explain.Autoscaler)
	switch {
	case !asked && q.Metrics != First && !slices.Contains(words, all):
		return nil
	case len(set.Decisions) == 0:
		if asked {
			fmt.Fprintf(text, "\nNo autoscaler of %s decided anything.\n", spec.Name)
		}
		return nil
	}
	n := max(1, q.Run)
	one, err := models.Again(ctx, spec, models.Options{Plane: set.Plane, Stock: r.Cache}, n-1) // the time lines of all are means
	if err != nil {
		return err
	}
	var lag *explain.Telling
	if run := explain.Where(set, explain.Lag, q.Run); run >= 0 {
		if lag, err = r.diagnose(ctx, subject{explain.Lag, run}); err != nil {
			return err
		}
	}
	telling, found := explain.Scaling(one, lag)
	if !found {
		return nil
	}
	fmt.Fprintf(text, "\n%s, run %d of %d\n", explain.Autoscaler, n, set.Replications)
	return explain.Write(text, &telling, width)
}

// tellOthers says what else happened of a group of which only the worst is explained.
func (q Request) tellOthers(text *bytes.Buffer, told []subject, set *result.Set) {
	if q.Metrics != First {
		return
	}
	groups, _ := q.subjects()
	for _, x := range told {
		for _, group := range groups {
			for k := slices.Index(group, x.metric) + 1; k > 0 && k < len(group); k++ {
				if n := explain.Where(set, group[k], q.Run); n >= 0 && !slices.Contains(told, subject{group[k], n}) {
					fmt.Fprintf(text, "\n%s happened too, first in run %d: --explain=%s tells of it.\n", group[k], n+1, strings.TrimPrefix(group[k], "records."))
				}
			}
		}
	}
}

// tellMissing says what did not happen.
func tellMissing(text *bytes.Buffer, missing [][]string, replication int, set *result.Set) {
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
		case slices.Equal(group, explain.Losses()):
			fmt.Fprintf(text, "No record was lost in %s%s.\n", where, set.TruncationClause())
		case slices.Equal(group, explain.Duplicates()):
			fmt.Fprintf(text, "No record was written or processed twice in %s.\n", where)
		case slices.Contains(group, explain.Stall):
			fmt.Fprintf(text, "No partition stalled for a second or more in %s.\n", where)
		default:
			fmt.Fprintf(text, "%s: none in %s.\n", strings.Join(group, ", "), where)
		}
	}
}
