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

// An attribution decides which firings the faults of a run have caused.
type attribution struct {
	broken []scrape.Span
	// What the alerts did in the same run without the faults, by their identity.
	fired map[string]bool
	due   map[string]time.Duration // of those pending at its end: when they would fire

	troubles *troubleFinder
	reported map[string]string // the trouble that an alert reports without the faults, by its identity
}

// attribute evaluates the rules on the run without faults. It simulates that run only if there is a
// fault and an alert to attribute to it.
func (e *evaluation) attribute(ctx context.Context) (*attribution, error) {
	t := &attribution{broken: e.exposition.Broken(), fired: map[string]bool{}, due: map[string]time.Duration{}}
	t.troubles, t.reported = newTroubleFinder(e), map[string]string{}
	active := map[string]bool{} // by rule name
	for _, w := range e.works {
		if len(w.active) > 0 || slices.ContainsFunc(w.streams, func(s *stream) bool { return len(s.episodes) > 0 }) {
			active[w.Alert] = true
		}
	}
	if len(active) == 0 {
		return t, nil
	}
	if _, faulted := e.exposition.FirstFault(); !faulted {
		t.troubles.all = findTroubles(e.exposition.Run)
		return t, nil
	}
	t.troubles.all = findDiskTroubles(e.exposition.Run) // a disk stays full after the recovery from a fault
	if e.exposition.WithoutFaults == nil {
		return t, nil
	}
	run, err := e.exposition.WithoutFaults(ctx)
	if err != nil {
		return nil, err
	}
	t.troubles.all = append(findTroubles(run), t.troubles.all...)
	control := e.begin(newStore(run, scrape.Epoch, scrape.Past))
	control.works = slices.DeleteFunc(control.works, func(w *work) bool { return !w.read && !active[w.Alert] })
	if err := control.run(ctx); err != nil {
		return nil, err
	}
	for _, w := range control.works {
		t.note(w)
	}
	return t, nil
}

// note records what a rule did without the faults.
func (t *attribution) note(w *work) {
	for _, s := range w.streams {
		for _, x := range s.episodes {
			t.fired[x.alert.identity] = true
			t.noteTrouble(w, x.alert, x.pending, x.to)
		}
	}
	for _, a := range w.active {
		due := w.since(a.since + w.holds())
		t.noteTrouble(w, a, a.since, a.since+w.holds())
		if earlier, ok := t.due[a.identity]; !ok || due < earlier {
			t.due[a.identity] = due
		}
	}
}

func (t *attribution) noteTrouble(w *work, a *alert, from, to int) {
	if t.reported[a.identity] == "" {
		t.reported[a.identity] = t.troubles.find(w, a, from, to)
	}
}

// classify returns the cause of an episode. A firing that the faults did not cause is a false
// alarm unless it reports other trouble.
func (t *attribution) classify(w *work, x episode) (cause result.AlertCause, trouble string) {
	if cause = t.cause(w, x.alert, x.pending, x.from); !cause.IsFalseAlarm() {
		return cause, ""
	}
	if trouble = cmp.Or(t.troubles.find(w, x.alert, x.pending, x.to), t.reported[x.alert.identity]); trouble != "" {
		return result.ScenarioTrouble, trouble
	}
	return cause, ""
}

// cause classifies an alert that became pending at one evaluation and fires at another. A fault caused
// it if it became pending between the fault's start and the recovery, however late it fires, and if
// it does not fire without the faults.
func (t *attribution) cause(w *work, a *alert, pending, fires int) result.AlertCause {
	interval := time.Duration(w.lasted(0, 1))
	// Chance can delay a firing without the faults by an evaluation, past the end of the run.
	if due, ok := t.due[a.identity]; t.fired[a.identity] || ok && due <= w.since(fires)+interval {
		return result.FiresWithoutFault
	}
	cause, observed := result.NothingBroken, w.since(pending)-w.delay
	for _, b := range t.broken {
		switch {
		case observed >= b.From && observed <= b.To+interval:
			return result.CausedByFault
		case observed < b.From && w.since(fires) >= b.From:
			cause = result.PendingBeforeFault
		}
	}
	return cause
}

// instance describes an alert for the result.
func (w *work) instance(a *alert, cause result.AlertCause) result.AlertInstance {
	own := labels.NewBuilder(a.labels).Del(model.AlertNameLabel).Labels()
	return result.AlertInstance{Labels: own.Map(), Name: w.shortName(own), Cause: cause, Runs: 1}
}

// shortName writes the labels that identify an alert. Of the labels of a scrape target it keeps one, and
// none if the target is an exporter and the series has labels of its own.
func (w *work) shortName(all labels.Labels) string {
	targets := []string{"pod", "kubernetes_pod_name", "instance"}
	target := slices.IndexFunc(targets, all.Has)
	isOfTarget := func(name string) bool {
		common := slices.Contains(targets, name) || name == "job" || name == "namespace" || name == "cluster" || strings.HasPrefix(name, "strimzi_io_")
		for _, l := range w.exposition.Spec.Scrape.Labels {
			common = common || l.Name == name
		}
		return common && w.Labels[name] == "" && !slices.Contains(w.streamLabels, name)
	}
	hasOwn := false
	all.Range(func(l labels.Label) {
		hasOwn = hasOwn || !isOfTarget(l.Name) && w.Labels[l.Name] == "" && l.Name != "cluster"
	})
	var parts []string
	all.Range(func(l labels.Label) {
		isExporter := l.Value == all.Get("strimzi_io_name")
		if target < 0 || !isOfTarget(l.Name) || l.Name == targets[target] && (!isExporter || !hasOwn) {
			parts = append(parts, l.Name+"="+l.Value)
		}
	})
	return strings.Join(parts, ",")
}
