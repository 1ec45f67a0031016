package alerts

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/scrape"
)

// An attribution decides which alert firings were caused by a run's faults.
type attribution struct {
	faultSpans []scrape.Span
	// firedInControl holds the identities of the alerts that fired in the control run, which is the
	// same run without faults.
	firedInControl map[string]bool
	dueInControl   map[string]time.Duration // when each alert still pending at the end of the control run would fire

	problems         *problemMatcher
	problemInControl map[string]string // problem that each alert reports in the control run, by alert identity
}

// newAttribution evaluates the rules on the control run without faults. It simulates that run only
// if there is both a fault and an alert to attribute.
func (e *evaluation) newAttribution(ctx context.Context) (*attribution, error) {
	t := &attribution{faultSpans: e.exposition.DegradedSpans(), firedInControl: map[string]bool{}, dueInControl: map[string]time.Duration{}}
	t.problems, t.problemInControl = newProblemMatcher(e), map[string]string{}
	active := map[string]bool{} // keyed by rule name
	for _, w := range e.evaluators {
		if len(w.active) > 0 || slices.ContainsFunc(w.streams, func(s *alertStream) bool { return len(s.episodes) > 0 }) {
			active[w.Alert] = true
		}
	}
	if len(active) == 0 {
		return t, nil
	}
	if _, faulted := e.exposition.FirstFault(); !faulted {
		t.problems.problems = findProblems(e.exposition.Run)
		return t, nil
	}
	t.problems.problems = findDiskProblems(e.exposition.Run) // a disk stays full after the fault is over
	if e.exposition.WithoutFaults == nil {
		return t, nil
	}
	run, err := e.exposition.WithoutFaults(ctx)
	if err != nil {
		return nil, err
	}
	t.problems.problems = append(findProblems(run), t.problems.problems...)
	control := e.newEvaluation(newStore(run, scrape.Epoch, scrape.HistoryLength))
	control.evaluators = slices.DeleteFunc(control.evaluators, func(w *ruleEvaluator) bool { return !w.hasReaders && !active[w.Alert] })
	if err := control.run(ctx); err != nil {
		return nil, err
	}
	for _, w := range control.evaluators {
		t.recordControl(w)
	}
	return t, nil
}

// recordControl records a rule's firing and pending alerts in the control run.
func (t *attribution) recordControl(w *ruleEvaluator) {
	for _, s := range w.streams {
		for _, x := range s.episodes {
			t.firedInControl[x.alert.identity] = true
			t.recordProblem(w, x.alert, x.pendingSince, x.to)
		}
	}
	for _, a := range w.active {
		due := w.elapsedAt(a.activeSince + w.pendingEvalCount())
		t.recordProblem(w, a, a.activeSince, a.activeSince+w.pendingEvalCount())
		if earlier, ok := t.dueInControl[a.identity]; !ok || due < earlier {
			t.dueInControl[a.identity] = due
		}
	}
}

func (t *attribution) recordProblem(w *ruleEvaluator, a *alert, from, to int) {
	if t.problemInControl[a.identity] == "" {
		t.problemInControl[a.identity] = t.problems.find(w, a, from, to)
	}
}

// classify returns the cause of a firing episode. A firing that the faults did not cause is a false
// alarm unless it reports another real problem.
func (t *attribution) classify(w *ruleEvaluator, x firingEpisode) (cause result.AlertCause, trouble string) {
	if cause = t.cause(w, x.alert, x.pendingSince, x.from); !cause.IsFalseAlarm() {
		return cause, ""
	}
	if trouble = cmp.Or(t.problems.find(w, x.alert, x.pendingSince, x.to), t.problemInControl[x.alert.identity]); trouble != "" {
		return result.ScenarioTrouble, trouble
	}
	return cause, ""
}

// cause classifies an alert, given the evaluations at which it became pending and fires. A fault
// caused it if it became pending between the fault's start and the recovery, however late it fires,
// and if it does not fire without the faults.
func (t *attribution) cause(w *ruleEvaluator, a *alert, pending, fires int) result.AlertCause {
	interval := time.Duration(w.timeBetween(0, 1))
	// Random variation can delay a firing in the control run by one evaluation, past the end of the
	// run.
	if due, ok := t.dueInControl[a.identity]; t.firedInControl[a.identity] || ok && due <= w.elapsedAt(fires)+interval {
		return result.FiresWithoutFault
	}
	cause, observed := result.NothingBroken, w.elapsedAt(pending)-w.queryOffset
	for _, b := range t.faultSpans {
		switch {
		case observed >= b.From && observed <= b.To+interval:
			return result.CausedByFault
		case observed < b.From && w.elapsedAt(fires) >= b.From:
			cause = result.PendingBeforeFault
		}
	}
	return cause
}

// alertInstance converts an alert to its representation in the result.
func (w *ruleEvaluator) alertInstance(a *alert, cause result.AlertCause) result.AlertInstance {
	withoutName := labels.NewBuilder(a.labels).Del(model.AlertNameLabel).Labels()
	return result.AlertInstance{Labels: withoutName.Map(), Name: w.shortName(withoutName), Cause: cause, Runs: 1}
}

// shortName formats the labels that identify an alert. It keeps only one of the scrape target's
// labels, or none if the target is an exporter and the series has its own labels.
func (w *ruleEvaluator) shortName(all labels.Labels) string {
	targets := []string{"pod", "kubernetes_pod_name", "instance"}
	target := slices.IndexFunc(targets, all.Has)
	isTargetLabel := func(name string) bool {
		common := slices.Contains(targets, name) || name == "job" || name == "namespace" || name == "cluster" || strings.HasPrefix(name, "strimzi_io_")
		for _, l := range w.exposition.Spec.Scrape.Labels {
			common = common || l.Name == name
		}
		return common && w.Labels[name] == "" && !slices.Contains(w.streamLabels, name)
	}
	hasSeriesLabels := false
	all.Range(func(l labels.Label) {
		hasSeriesLabels = hasSeriesLabels || !isTargetLabel(l.Name) && w.Labels[l.Name] == "" && l.Name != "cluster"
	})
	var parts []string
	all.Range(func(l labels.Label) {
		isExporter := l.Value == all.Get("strimzi_io_name")
		if target < 0 || !isTargetLabel(l.Name) || l.Name == targets[target] && (!isExporter || !hasSeriesLabels) {
			parts = append(parts, l.Name+"="+l.Value)
		}
	})
	return strings.Join(parts, ",")
}
