package alerts

import (
	"cmp"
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

var errDuplicateLabels = errors.New("two series have the same labels after the rule's labels are applied")

type alertingRuleState struct {
	alertsByLabels    map[string]*alert // all alerts of the rule, keyed by their encoded label set
	activeAlerts      []*alert
	alertGroups       []*alertGroup
	alertGroupsByName map[string]*alertGroup
}

// An alert is one instance of an alerting rule, identified by its labels.
type alert struct {
	labels labels.Labels
	// crossRunID identifies the same alert in different runs. It consists of the alert's labels,
	// except labels that contain a number that changes between evaluations.
	crossRunID         string
	firingPeriodNumber int           // 1-based index of the alert's latest entry in alertGroup.firingPeriods
	sample             promql.Sample // latest sample that the expression returned for the alert
	alertGroup         *alertGroup
	lastSeenEval       int // 1-based index of the last evaluation that returned the alert
	// An active alert is pending or firing. activeSinceEval is the index of the evaluation at which
	// the alert became active. firstMissedEval is the 1-based index of the first evaluation whose
	// result no longer contained the alert, or 0 if the latest result contained it.
	active, firing                   bool
	activeSinceEval, firstMissedEval int
}

// An alertGroup holds a rule's alerts for one cluster, topic or consumer group, which Alertmanager
// would combine into one notification.
type alertGroup struct {
	name          string
	commonLabels  map[string]string // labels common to all of this group's alerts that have fired
	firingPeriods []firingPeriod    // periods in which the group's alerts fired, ordered by start time
}

// A firingPeriod is a period during which an alert fired. Its bounds are the indexes of rule
// evaluations, and both are inclusive.
type firingPeriod struct {
	alert                                 *alert
	pendingSinceEval, firstEval, lastEval int
	value                                 float64 // value of the rule's expression when the alert started firing
}

// updateAlerts applies the query result of evaluation k to the rule's alerts. known caches the
// alert for each result series, provided that the alert's labels are the same at every evaluation.
func (ev *ruleEvaluator) updateAlerts(
	ctx context.Context,
	k int,
	m promql.Matrix,
	known []*alert,
	present []int,
	values []float64,
) error {
	found := make([]*alert, len(present))
	for i, s := range present {
		sample := promql.Sample{Metric: m[s].Metric, T: ev.evalTimes.timeAt(k), F: values[i]}
		found[i] = known[s]
		if found[i] == nil {
			var isStable bool
			if found[i], isStable = ev.alertOf(ctx, sample); isStable {
				known[s] = found[i]
			}
		}
		if found[i].lastSeenEval == k+1 {
			return errDuplicateLabels
		}
		found[i].lastSeenEval = k + 1
		found[i].sample = sample
	}
	for _, a := range found {
		a.firstMissedEval = 0
		if !a.active {
			a.active = true
			a.activeSinceEval = k
			ev.activeAlerts = append(ev.activeAlerts, a)
		}
	}
	ev.activeAlerts = slices.DeleteFunc(ev.activeAlerts, func(a *alert) bool { return ev.tryResolve(a, k) })
	if n := len(ev.activeAlerts); ev.maxSeriesOrAlerts > 0 && n > ev.maxSeriesOrAlerts {
		for _, a := range ev.activeAlerts {
			a.active = false
			a.firing = false
		}
		ev.activeAlerts = nil
		return fmt.Errorf("%d alerts exceed the rule group's limit of %d", n, ev.maxSeriesOrAlerts)
	}
	for _, a := range ev.activeAlerts {
		ev.updateActiveAlert(a, k)
	}
	return nil
}

func (ev *ruleEvaluator) timeBetweenEvals(from, to int) model.Duration {
	return model.Duration(time.Duration(int64(to-from)*ev.evalTimes.stepMillis) * time.Millisecond)
}

// tryResolve resolves an alert that evaluation k did not return, unless keep_firing_for keeps it
// firing. It reports whether the alert was resolved.
func (ev *ruleEvaluator) tryResolve(a *alert, k int) bool {
	if a.lastSeenEval == k+1 {
		return false
	}
	a.firstMissedEval = cmp.Or(a.firstMissedEval, k+1)
	if !a.firing || ev.timeBetweenEvals(a.firstMissedEval-1, k) >= ev.KeepFiringFor {
		a.active = false
		a.firing = false
	}
	return !a.active
}

// updateActiveAlert sets an active alert to pending or firing at evaluation k. If the alert is
// firing, it starts or extends the alert's firing period.
func (ev *ruleEvaluator) updateActiveAlert(a *alert, k int) {
	alertState := "pending"
	s := a.alertGroup
	if ev.timeBetweenEvals(a.activeSinceEval, k) >= ev.For {
		if !a.firing {
			a.firing = true
			if s.commonLabels == nil {
				s.commonLabels = a.labels.Map()
			}
			s.commonLabels = result.SharedLabels(s.commonLabels, a.labels.Map())
			s.firingPeriods = append(s.firingPeriods, firingPeriod{
				alert: a, pendingSinceEval: a.activeSinceEval, firstEval: k, value: a.sample.F,
			})
			a.firingPeriodNumber = len(s.firingPeriods)
		}
		alertState = "firing"
		s.firingPeriods[a.firingPeriodNumber-1].lastEval = k
	}
	if ev.outputWriter != nil {
		ev.outputWriter.write(
			labels.NewBuilder(a.labels).Set(model.MetricNameLabel,
				alertsMetricName).Set("alertstate", alertState).Labels(), k, 1,
		)
	}
}

// alertOf returns the alert for a sample and reports whether all samples of that series map to the
// same alert.
func (ev *ruleEvaluator) alertOf(ctx context.Context, sample promql.Sample) (a *alert, isStable bool) {
	b := labels.NewBuilder(sample.Metric).Del(model.MetricNameLabel)
	isStable = true
	// names of the alert's labels whose values contain a number that may change between evaluations
	var numericLabels []string
	for name, text := range ev.Labels { // order: numericLabels is used as a set
		value := ev.expandTemplate(ctx, text, sample)
		b.Set(name, value)
		if isVolatileTemplate(text) {
			isStable = false
			if strings.ContainsAny(value, "0123456789") {
				numericLabels = append(numericLabels, name)
			}
		}
	}
	all := b.Set(model.AlertNameLabel, ev.Alert).Labels()
	key := string(all.Bytes(nil))
	if ev.alertsByLabels == nil {
		ev.alertsByLabels = map[string]*alert{}
		ev.alertGroupsByName = map[string]*alertGroup{}
	}
	if ev.alertsByLabels[key] == nil {
		ev.alertsByLabels[key] = &alert{labels: all, crossRunID: key, alertGroup: ev.alertGroupOf(all)}
		if len(numericLabels) > 0 {
			ev.alertsByLabels[key].crossRunID = string(b.Del(numericLabels...).Labels().Bytes(nil))
		}
	}
	return ev.alertsByLabels[key], isStable
}

// isVolatileTemplate reports whether a label's template may yield a different value at each evaluation.
func isVolatileTemplate(text string) bool {
	return strings.Contains(text, "{{") &&
		slices.ContainsFunc([]string{"$value", ".Value", "query", "now"}, func(word string) bool {
			return strings.Contains(text, word)
		})
}

func (ev *ruleEvaluator) alertGroupOf(all labels.Labels) *alertGroup {
	var parts []string
	for _, name := range ev.groupingLabels {
		if v := all.Get(name); v != "" {
			parts = append(parts, name+"="+v)
		}
	}
	name := strings.Join(parts, ",")
	if ev.alertGroupsByName[name] == nil {
		ev.alertGroupsByName[name] = &alertGroup{name: name}
		ev.alertGroups = append(ev.alertGroups, ev.alertGroupsByName[name])
	}
	return ev.alertGroupsByName[name]
}

func (ev *ruleEvaluator) expandAnnotations(ctx context.Context, sample promql.Sample) map[string]string {
	all := map[string]string{}
	for name, text := range ev.Annotations {
		all[name] = ev.expandTemplate(ctx, text, sample)
	}
	return all
}

// expandTemplate expands a label or annotation template, with the variables listed under "Template
// reference" in the Prometheus manual.
func (ev *ruleEvaluator) expandTemplate(ctx context.Context, text string, sample promql.Sample) string {
	if !strings.Contains(text, "{{") {
		return text
	}
	const variables = "{{$value := .Value}}{{$labels := .Labels}}{{$externalURL := .ExternalURL}}{{$externalLabels " +
		":= .ExternalLabels}}"
	data := template.AlertTemplateData(sample.Metric.Map(), nil, "", sample)
	expanded, err := template.NewTemplateExpander(ctx, variables+text, ev.Alert, data, model.Time(sample.T),
		ev.queryInstant, &url.URL{}, nil).Expand()
	if err != nil {
		return fmt.Sprintf("<error expanding template: %v>", err)
	}
	return expanded
}
