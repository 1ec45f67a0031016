package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/reports/trace"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/bug"
)

// followOptions are the flags of `kafkasim run` that look into one replication.
type followOptions struct {
	trace       string // file, or ""
	explain     string // what, or ""
	replication int    // from 1; 0: the first in which it happened
}

// explainFirst is --explain without a value: the worst kind of loss that there was, of
// duplicate, and the longest stall.
const explainFirst = "first"

// explainAll explains every kind that there was.
const explainAll = "all"

// flags adds them to a command.
func (o *followOptions) flags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&o.trace, "trace", "", "write what happens in one run to `FILE`, for ui.perfetto.dev or chrome://tracing")
	flags.StringVar(&o.explain, "explain", "", "explain step by step how the first record was lost or duplicated, the longest stall, lag, and autoscalers;\n"+
		"`WHAT` names what, as in --explain=lost.buffer or --explain=all")
	flags.Lookup("explain").NoOptDefVal = explainFirst
	flags.IntVar(&o.replication, "replication", 0, "look into this one with --trace and --explain, a `NUMBER` from 1, instead of the first in which it happened")
}

// wanted says whether anything is to be looked into.
func (o *followOptions) wanted() bool { return o.trace != "" || o.explain != "" }

// check refuses what makes no sense, before anything runs.
func (o *followOptions) check(names []string, json string) error {
	switch {
	case o.trace != "" && len(names) > 1:
		return usage(errors.New("--trace holds one run of one scenario; run them one at a time"))
	case o.explain != "" && json == "-":
		return usage(errors.New("--json - leaves no room for --explain on stdout; write the JSON to a file"))
	case o.trace == "-":
		return usage(errors.New("--trace - : a trace goes to a file, as in --trace run.trace.json"))
	case o.replication != 0 && !o.wanted():
		return usage(errors.New("--run says which one --trace or --explain looks into; neither is asked for"))
	case o.replication < 0:
		return usage(fmt.Errorf("--run %d: they are counted from 1", o.replication))
	}
	for _, name := range names {
		_, isNone := (&followOptions{explain: name}).subjects()
		if _, missing := os.Stat(name); isNone == nil && missing != nil && o.explain == explainFirst {
			return usage(fmt.Errorf("%s is what --explain can tell of, and no scenario; write --explain=%s", name, name))
		}
	}
	_, err := o.subjects()
	return err
}

// subjects are groups of metrics: of each group the first that happened is explained.
func (o *followOptions) subjects() ([][]string, error) {
	switch o.explain {
	case "":
		return nil, nil
	case explainFirst:
		return [][]string{explain.Losses(), explain.Duplicates(), {explain.Stall}}, nil
	}
	var groups [][]string
	for word := range strings.SplitSeq(o.explain, ",") {
		switch word {
		case explainAll:
			for _, metric := range explain.Subjects() {
				groups = append(groups, []string{metric})
			}
			continue
		case "loss":
			groups = append(groups, explain.Losses())
			continue
		case "duplicate":
			groups = append(groups, explain.Duplicates())
			continue
		case "requests":
			groups = append(groups, explain.Unanswered())
			continue
		case "stall":
			word = explain.Stall
		case "lag":
			word = explain.Lag
		case explain.Autoscaler:
			continue // its decisions are in the result
		}
		metric := word
		if !slices.Contains(explain.Subjects(), metric) {
			metric = "records." + word
		}
		if !slices.Contains(explain.Subjects(), metric) {
			return nil, usage(fmt.Errorf("--explain=%s: there are all, loss, duplicate, stall, lag, requests, autoscaler, and %s", word, strings.Join(explain.Subjects(), ", ")))
		}
		groups = append(groups, []string{metric})
	}
	return groups, nil
}

// A subject is something that happened, and the replication to look into.
type subject struct {
	metric      string
	replication int // from 0
}

// happened finds, of each group, the first metric that happened in any replication, or
// in the one that was asked for.
func (o *followOptions) happened(set *result.Set) (found []subject, missing [][]string) {
	groups, _ := o.subjects()
	if o.explain == "" { // a trace alone: of what --explain would tell of
		groups, _ = (&followOptions{explain: explainFirst}).subjects()
	}
	for _, group := range groups {
		some := false
		for _, metric := range group {
			if n := explain.Where(set, metric, o.replication); n >= 0 {
				found, some = append(found, subject{metric, n}), true
				break
			}
		}
		if !some {
			missing = append(missing, group)
		}
	}
	if c := set.Cause; c != nil && o.explain == explainFirst { // the summary's Why line comes first
		if n := explain.Where(set, c.Metric, o.replication); n >= 0 {
			found = slices.Insert(slices.DeleteFunc(found, func(x subject) bool { return x.metric == c.Metric }), 0, subject{c.Metric, n})
		}
	}
	return found, missing
}

// A looker runs replications of a run once more, by themselves, and writes down what
// happens in them: one is kept at a time, for they are large.
type looker struct {
	spec *scenario.Spec
	set  *result.Set
	run  runOptions
	from *models.Stock // what the run's days have simulated
	last *eventlog.Story
	// study is what years are made of.
	study *models.YearStudy
}

// studied keeps what years are made of.
func (l *looker) studied(study *models.YearStudy) { l.study = study }

// errAnotherRun is that of a run that did not come out as the result has it.
var errAnotherRun = errors.New("gave a different result when it was replayed")

// look is the story of a replication, from 0.
func (l *looker) look(ctx context.Context, n int) (*eventlog.Story, error) {
	if l.last != nil && l.last.Replication == n {
		return l.last, nil
	}
	l.last = nil
	followed, replication, err := models.Follow(ctx, l.spec, models.Options{Plane: l.run.plane, Stock: l.from}, n)
	if err != nil {
		return nil, err
	}
	if n < len(l.set.Fingerprints) && replication.Fingerprint != l.set.Fingerprints[n] {
		return nil, errors.Join(errAnotherRun, bug.Errorf("run %d of %s %v", n+1, l.spec.Name, errAnotherRun))
	}
	l.last = followed
	return followed, nil
}

// follow looks into the replications of a run that were asked for.
func (s *session) follow(ctx context.Context, l *looker, file *file) error {
	if l.set.Plane == "years" {
		return s.followYears(ctx, l, file)
	}
	set, o := l.set, &l.run
	subjects, missing := o.follow.happened(set)
	if o.follow.explain != "" {
		var text bytes.Buffer
		for _, x := range subjects {
			if err := s.tell(ctx, &text, l, x); err != nil {
				return err
			}
		}
		if err := s.tellScaling(ctx, &text, l); err != nil {
			return err
		}
		o.follow.tellOthers(&text, subjects, set)
		tellMissing(&text, missing, o.follow.replication, set)
		if err := s.print(text.Bytes()); err != nil {
			return err
		}
	}
	if file == nil {
		return nil
	}
	n := max(0, o.follow.replication-1)
	if len(subjects) > 0 {
		n = subjects[0].replication
	}
	followed, err := l.look(ctx, n)
	if err != nil {
		return err
	}
	return s.writeTrace(followed, file, o.quiet)
}

// diagnose finds the cause of a metric in one run, exactly as the summary does.
func (l *looker) diagnose(ctx context.Context, x subject) (*explain.Telling, error) {
	return explain.Diagnose(l.set, l.spec, x.metric, x.replication, func() (*eventlog.Story, error) { return l.lab().Look(ctx, x.replication) })
}

// tell writes the explanation of one metric.
func (s *session) tell(ctx context.Context, text *bytes.Buffer, l *looker, x subject) error {
	telling, err := l.diagnose(ctx, x)
	if err != nil {
		return err
	}
	fmt.Fprintf(text, "\n%s, run %d of %d", x.metric, x.replication+1, l.set.Replications)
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
	return explain.Write(text, telling, s.width())
}

// tellScaling tells what an autoscaler decided around the worst lag of a replication: the first one,
// whose decisions the result has, or the one that was asked for.
func (s *session) tellScaling(ctx context.Context, text *bytes.Buffer, l *looker) error {
	spec, set, o := l.spec, l.set, &l.run
	words := strings.Split(o.follow.explain, ",")
	asked := slices.Contains(words, explain.Autoscaler)
	switch {
	case !asked && o.follow.explain != explainFirst && !slices.Contains(words, explainAll):
		return nil
	case len(set.Decisions) == 0:
		if asked {
			fmt.Fprintf(text, "\nNo autoscaler of %s decided anything.\n", spec.Name)
		}
		return nil
	}
	n := max(1, o.follow.replication)
	one, err := models.Again(ctx, spec, models.Options{Plane: set.Plane, Stock: &s.stock}, n-1) // the time lines of all are means
	if err != nil {
		return err
	}
	var lag *explain.Telling
	if run := explain.Where(set, explain.Lag, o.follow.replication); run >= 0 {
		if lag, err = l.diagnose(ctx, subject{explain.Lag, run}); err != nil {
			return err
		}
	}
	telling, found := explain.Scaling(one, lag)
	if !found {
		return nil
	}
	fmt.Fprintf(text, "\n%s, run %d of %d\n", explain.Autoscaler, n, set.Replications)
	return explain.Write(text, &telling, s.width())
}

// tellOthers says what else happened of a group of which only the worst is explained.
func (o *followOptions) tellOthers(text *bytes.Buffer, told []subject, set *result.Set) {
	if o.explain != explainFirst {
		return
	}
	groups, _ := o.subjects()
	for _, x := range told {
		for _, group := range groups {
			for k := slices.Index(group, x.metric) + 1; k > 0 && k < len(group); k++ {
				if n := explain.Where(set, group[k], o.replication); n >= 0 && !slices.Contains(told, subject{group[k], n}) {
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

// writeTrace writes a trace to its file, and says what it holds.
func (s *session) writeTrace(followed *eventlog.Story, file *file, quiet bool) error {
	var text bytes.Buffer
	events, err := trace.Write(&text, followed)
	if err != nil {
		return err
	}
	if err := file.commit(text.Bytes()); err != nil {
		return err
	}
	if !quiet {
		s.say("trace of run %d: %s events, %s in %s; open it at ui.perfetto.dev", followed.Replication+1,
			result.Number(float64(events)), result.Quantity(float64(text.Len()), "bytes"), file.name)
		if followed.Limited {
			s.say("the run had more events than were written down: the trace lacks the traffic of its end")
		}
	}
	return nil
}
