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

// alertsMetricName is the metric that has the value 1 for each pending or firing alert.
const alertsMetricName = "ALERTS"

var errDuplicateLabels = errors.New("two series have the same labels once the rule has set its own")

// An alertingState holds the alerts of one alerting rule.
type alertingState struct {
	alertsByLabels map[string]*alert // keyed by the encoded label set
	active         []*alert
	streams        []*alertStream
	streamsByName  map[string]*alertStream
}

// An alert is one instance of an alerting rule, identified by its labels.
type alert struct {
	labels labels.Labels
	// identity matches the alert with the same alert in another run. It consists of the labels,
	// except those containing a number that changes between evaluations.
	identity      string
	episodeNumber int           // 1-based index of the alert's latest episode in its stream
	sample        promql.Sample // latest sample that the expression returned for the alert
	stream        *alertStream
	lastSeenEval  int // 1-based index of the last evaluation that returned the alert
	// An active alert is pending or firing. activeSince is the evaluation at which it became
	// active. firstMissedEval is the 1-based index of the first evaluation that stopped returning
	// it, or 0 if the latest one returned it.
	active, firing               bool
	activeSince, firstMissedEval int
}

// An alertStream holds a rule's alerts for one cluster, topic or group, which Alertmanager would
// group into one notification.
type alertStream struct {
	name     string
	labels   map[string]string // labels shared by all alerts of the stream that have fired
	episodes []firingEpisode   // ordered by start time
}

// A firingEpisode is a period during which an alert fired. Its bounds are inclusive evaluation
// indexes.
type firingEpisode struct {
	alert                  *alert
	pendingSince, from, to int
	value                  float64 // value of the expression when the alert started firing
}

// updateAlerts applies the result of evaluation k to the rule's alerts. known caches the alert of
// each result series whose labels are the same at every evaluation.
func (w *ruleEvaluator) updateAlerts(ctx context.Context, k int, m promql.Matrix, known []*alert, present []int, values []float64) error {
	found := make([]*alert, len(present))
	for i, s := range present {
		sample := promql.Sample{Metric: m[s].Metric, T: w.evalTimes.timeAt(k), F: values[i]}
		if found[i] = known[s]; found[i] == nil {
			var isStable bool
			if found[i], isStable = w.alertOf(ctx, sample); isStable {
				known[s] = found[i]
			}
		}
		if found[i].lastSeenEval == k+1 {
			return errDuplicateLabels
		}
		found[i].lastSeenEval, found[i].sample = k+1, sample
	}
	for _, a := range found {
		if a.firstMissedEval = 0; !a.active {
			a.active, a.activeSince, w.active = true, k, append(w.active, a)
		}
	}
	w.active = slices.DeleteFunc(w.active, func(a *alert) bool { return w.tryResolve(a, k) })
	if n := len(w.active); w.limit > 0 && n > w.limit {
		for _, a := range w.active {
			a.active, a.firing = false, false
		}
		w.active = nil
		return fmt.Errorf("%d alerts are more than the group's limit of %d", n, w.limit)
	}
	for _, a := range w.active {
		w.updateActiveAlert(a, k)
	}
	return nil
}

// timeBetween returns the time between two evaluations.
func (w *ruleEvaluator) timeBetween(from, to int) model.Duration {
	return model.Duration(time.Duration(int64(to-from)*w.evalTimes.step) * time.Millisecond)
}

// tryResolve resolves an alert that evaluation k did not return, unless keep_firing_for keeps it
// firing. It reports whether the alert was resolved.
func (w *ruleEvaluator) tryResolve(a *alert, k int) bool {
	if a.lastSeenEval == k+1 {
		return false
	}
	if a.firstMissedEval == 0 {
		a.firstMissedEval = k + 1
	}
	if !a.firing || w.timeBetween(a.firstMissedEval-1, k) >= w.KeepFiringFor {
		a.active, a.firing = false, false
	}
	return !a.active
}

// updateActiveAlert keeps an active alert pending or firing at evaluation k, and starts or extends
// its firing episode.
func (w *ruleEvaluator) updateActiveAlert(a *alert, k int) {
	alertState, s := "pending", a.stream
	if w.timeBetween(a.activeSince, k) >= w.For {
		if !a.firing {
			if a.firing = true; s.labels == nil {
				s.labels = a.labels.Map()
			}
			s.labels = result.SharedLabels(s.labels, a.labels.Map())
			s.episodes = append(s.episodes, firingEpisode{alert: a, pendingSince: a.activeSince, from: k, value: a.sample.F})
			a.episodeNumber = len(s.episodes)
		}
		alertState, s.episodes[a.episodeNumber-1].to = "firing", k
	}
	if w.writer != nil {
		w.writer.write(labels.NewBuilder(a.labels).Set(model.MetricNameLabel, alertsMetricName).Set("alertstate", alertState).Labels(), k, 1)
	}
}

// alertOf returns the alert for a sample and reports whether all samples of that series map to the
// same alert.
func (w *ruleEvaluator) alertOf(ctx context.Context, sample promql.Sample) (a *alert, isStable bool) {
	b := labels.NewBuilder(sample.Metric).Del(model.MetricNameLabel)
	isStable = true
	var numericLabels []string         // names of the labels whose values contain changing numbers
	for name, text := range w.Labels { // order: numbers is a set
		value := w.expandTemplate(ctx, text, sample)
		b.Set(name, value)
		if isVolatile(text) {
			if isStable = false; strings.ContainsAny(value, "0123456789") {
				numericLabels = append(numericLabels, name)
			}
		}
	}
	all := b.Set(model.AlertNameLabel, w.Alert).Labels()
	key := string(all.Bytes(nil))
	if w.alertsByLabels == nil {
		w.alertsByLabels, w.streamsByName = map[string]*alert{}, map[string]*alertStream{}
	}
	if w.alertsByLabels[key] == nil {
		w.alertsByLabels[key] = &alert{labels: all, identity: key, stream: w.streamOf(all)}
		if len(numericLabels) > 0 {
			w.alertsByLabels[key].identity = string(b.Del(numericLabels...).Labels().Bytes(nil))
		}
	}
	return w.alertsByLabels[key], isStable
}

// isVolatile reports whether a label's template may yield a different value at each evaluation.
func isVolatile(text string) bool {
	return strings.Contains(text, "{{") &&
		slices.ContainsFunc([]string{"$value", ".Value", "query", "now"}, func(word string) bool { return strings.Contains(text, word) })
}

func (w *ruleEvaluator) streamOf(all labels.Labels) *alertStream {
	var parts []string
	for _, name := range w.streamLabels {
		if v := all.Get(name); v != "" {
			parts = append(parts, name+"="+v)
		}
	}
	name := strings.Join(parts, ",")
	if w.streamsByName[name] == nil {
		w.streamsByName[name] = &alertStream{name: name}
		w.streams = append(w.streams, w.streamsByName[name])
	}
	return w.streamsByName[name]
}

func (w *ruleEvaluator) expandAnnotations(ctx context.Context, sample promql.Sample) map[string]string {
	all := map[string]string{}
	for name, text := range w.Annotations {
		all[name] = w.expandTemplate(ctx, text, sample)
	}
	return all
}

// expandTemplate expands a label or annotation template, with the variables listed under "Template
// reference" in the Prometheus manual.
func (w *ruleEvaluator) expandTemplate(ctx context.Context, text string, sample promql.Sample) string {
	if !strings.Contains(text, "{{") {
		return text
	}
	const variables = "{{$value := .Value}}{{$labels := .Labels}}{{$externalURL := .ExternalURL}}{{$externalLabels := .ExternalLabels}}"
	data := template.AlertTemplateData(sample.Metric.Map(), nil, "", sample)
	expanded, err := template.NewTemplateExpander(ctx, variables+text, w.Alert, data, model.Time(sample.T), w.queryInstant, &url.URL{}, nil).Expand()
	if err != nil {
		return fmt.Sprintf("<error expanding template: %v>", err)
	}
	return expanded
}
