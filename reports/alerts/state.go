package alerts

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/template"

	"github.com/kafkasim/kafkasim/models/result"
)

// alertsName is the series that has a 1 for each alert that is pending or firing.
const alertsName = "ALERTS"

var errTwice = errors.New("two series have the same labels once the rule has set its own")

// A state is that of an alerting rule.
type state struct {
	named   map[string]*alert // by their labels
	active  []*alert
	streams []*stream
	byName  map[string]*stream
}

// An alert is one set of labels of a rule.
type alert struct {
	labels labels.Labels
	// identity matches it with an alert of another run: its labels, except those that print a number
	// which changes between evaluations.
	identity string
	episode  int           // its latest one in its stream, from 1
	sample   promql.Sample // that the expression last returned for it
	stream   *stream
	seen     int // the evaluation of that, from 1
	// While it is active: since which evaluation, and which was the first to miss it, from 1; 0: the last one has not.
	active, firing bool
	since, missed  int
}

// A stream is the alerts of a rule for one cluster, topic or group, which Alertmanager would send as one.
type stream struct {
	name     string
	labels   map[string]string // that all of them share that have fired
	episodes []episode         // in the order of their start
}

// An episode is a time in which an alert fired. It has evaluations, with both ends.
type episode struct {
	alert             *alert
	pending, from, to int
	value             float64 // when it began to fire
}

// step takes what the expression has returned at evaluation k. known has the alerts of the answer's series, as far
// as they are the same at each evaluation.
func (w *work) step(ctx context.Context, k int, m promql.Matrix, known []*alert, present []int, values []float64) error {
	found := make([]*alert, len(present))
	for i, s := range present {
		sample := promql.Sample{Metric: m[s].Metric, T: w.instants.at(k), F: values[i]}
		if found[i] = known[s]; found[i] == nil {
			var lasting bool
			if found[i], lasting = w.alertOf(ctx, sample); lasting {
				known[s] = found[i]
			}
		}
		if found[i].seen == k+1 {
			return errTwice
		}
		found[i].seen, found[i].sample = k+1, sample
	}
	for _, a := range found {
		if a.missed = 0; !a.active {
			a.active, a.since, w.active = true, k, append(w.active, a)
		}
	}
	w.active = slices.DeleteFunc(w.active, func(a *alert) bool { return w.resolves(a, k) })
	if n := len(w.active); w.limit > 0 && n > w.limit {
		for _, a := range w.active {
			a.active, a.firing = false, false
		}
		w.active = nil
		return fmt.Errorf("%d alerts are more than the group's limit of %d", n, w.limit)
	}
	for _, a := range w.active {
		w.hold(a, k)
	}
	return nil
}

// lasted is the time from one evaluation to another.
func (w *work) lasted(from, to int) model.Duration {
	return model.Duration(time.Duration(int64(to-from)*w.instants.step) * time.Millisecond)
}

// resolves ends an alert that the expression has not returned, unless keep_firing_for keeps it.
func (w *work) resolves(a *alert, k int) bool {
	if a.seen == k+1 {
		return false
	}
	if a.missed == 0 {
		a.missed = k + 1
	}
	if !a.firing || w.lasted(a.missed-1, k) >= w.KeepFiringFor {
		a.active, a.firing = false, false
	}
	return !a.active
}

// hold lets an active alert be pending or fire at an evaluation.
func (w *work) hold(a *alert, k int) {
	word, s := "pending", a.stream
	if w.lasted(a.since, k) >= w.For {
		if !a.firing {
			if a.firing = true; s.labels == nil {
				s.labels = a.labels.Map()
			}
			s.labels = result.SharedLabels(s.labels, a.labels.Map())
			s.episodes = append(s.episodes, episode{alert: a, pending: a.since, from: k, value: a.sample.F})
			a.episode = len(s.episodes)
		}
		word, s.episodes[a.episode-1].to = "firing", k
	}
	if w.pen != nil {
		w.pen.write(labels.NewBuilder(a.labels).Set(model.MetricNameLabel, alertsName).Set("alertstate", word).Labels(), k, 1)
	}
}

// alertOf finds the alert of a sample, and reports whether all samples of its series have that one.
func (w *work) alertOf(ctx context.Context, sample promql.Sample) (a *alert, lasting bool) {
	b := labels.NewBuilder(sample.Metric).Del(model.MetricNameLabel)
	lasting = true
	var numbers []string               // labels
	for name, text := range w.Labels { // order: numbers is a set
		value := w.expand(ctx, text, sample)
		b.Set(name, value)
		if isVolatile(text) {
			if lasting = false; strings.ContainsAny(value, "0123456789") {
				numbers = append(numbers, name)
			}
		}
	}
	all := b.Set(model.AlertNameLabel, w.Alert).Labels()
	key := string(all.Bytes(nil))
	if w.named == nil {
		w.named, w.byName = map[string]*alert{}, map[string]*stream{}
	}
	if w.named[key] == nil {
		w.named[key] = &alert{labels: all, identity: key, stream: w.streamOf(all)}
		if len(numbers) > 0 {
			w.named[key].identity = string(b.Del(numbers...).Labels().Bytes(nil))
		}
	}
	return w.named[key], lasting
}

// isVolatile reports whether a label's template may give another value at each evaluation.
func isVolatile(text string) bool {
	return strings.Contains(text, "{{") &&
		slices.ContainsFunc([]string{"$value", ".Value", "query", "now"}, func(word string) bool { return strings.Contains(text, word) })
}

func (w *work) streamOf(all labels.Labels) *stream {
	var parts []string
	for _, name := range w.streamLabels {
		if v := all.Get(name); v != "" {
			parts = append(parts, name+"="+v)
		}
	}
	name := strings.Join(parts, ",")
	if w.byName[name] == nil {
		w.byName[name] = &stream{name: name}
		w.streams = append(w.streams, w.byName[name])
	}
	return w.byName[name]
}

func (w *work) annotate(ctx context.Context, sample promql.Sample) map[string]string {
	all := map[string]string{}
	for name, text := range w.Annotations {
		all[name] = w.expand(ctx, text, sample)
	}
	return all
}

// expand fills in a template, with the variables of Prometheus' manual ("Template reference").
func (w *work) expand(ctx context.Context, text string, sample promql.Sample) string {
	if !strings.Contains(text, "{{") {
		return text
	}
	const variables = "{{$value := .Value}}{{$labels := .Labels}}{{$externalURL := .ExternalURL}}{{$externalLabels := .ExternalLabels}}"
	data := template.AlertTemplateData(sample.Metric.Map(), nil, "", sample)
	expanded, err := template.NewTemplateExpander(ctx, variables+text, w.Alert, data, model.Time(sample.T), w.instant, &url.URL{}, nil).Expand()
	if err != nil {
		return fmt.Sprintf("<error expanding template: %v>", err)
	}
	return expanded
}
