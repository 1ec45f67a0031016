package alerts

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/scrape"
)

// buildAlerts returns one entry without a stream for each alerting rule, plus one for each stream
// that fired or was about to fire.
func (e *evaluation) buildAlerts(ctx context.Context, t *attribution) (all []result.Alert) {
	_, faulted := e.exposition.FirstFault()
	for _, w := range e.evaluators {
		if w.Alert == "" {
			continue
		}
		s := visibility{evaluation: e, errorText: w.errorText}
		blind := s.lacksSeries(w.expr)
		rule := result.Alert{
			Rule: w.Alert, Number: w.number, Labels: maps.Clone(w.Labels), Runs: 1, Faulted: int(scrape.BoolToFloat(faulted)), For: result.Figure(time.Duration(w.For).Seconds()),
			Unknown: s.unknownSelectors, Nearest: s.suggestions(), Blind: blind, Groups: s.readsGroupMetrics, Error: s.errorText, Times: []float64{math.NaN()}, Due: []float64{math.NaN()},
		}
		maps.DeleteFunc(rule.Labels, func(_, v string) bool { return strings.Contains(v, "{{") })
		ruleIndex := len(all)
		all = append(all, rule)
		pending := map[*alertStream][]*alert{}
		for _, x := range w.active {
			if !x.firing {
				pending[x.stream] = append(pending[x.stream], x)
			}
		}
		for _, x := range w.streams {
			a := rule
			a.Stream, a.Times, a.Due = x.name, []float64{math.NaN()}, []float64{math.NaN()}
			w.reportFirings(ctx, &a, x, t)
			w.reportPending(&a, pending[x], t)
			a.Labels = maps.Clone(a.Labels)
			delete(a.Labels, model.AlertNameLabel)
			switch {
			case x.name == "":
				all[ruleIndex] = a
			case a.Fired > 0 || !math.IsNaN(a.Due[0]):
				all = append(all, a)
			}
		}
	}
	return all
}

// reportFirings records a stream's first firing caused by a fault, and its false alarms.
// Overlapping false alarms count as one, because Alertmanager would send them together.
func (w *ruleEvaluator) reportFirings(ctx context.Context, a *result.Alert, s *alertStream, t *attribution) {
	if len(s.episodes) == 0 {
		return
	}
	first, _ := w.exposition.FirstFault()
	shown, falseUntil := s.episodes[0], -2 // falseUntil is the last evaluation covered by a false alarm so far
	for _, x := range s.episodes {
		cause, trouble := t.classify(w, x)
		if !slices.ContainsFunc(a.Instances, func(i result.AlertInstance) bool { return i.Cause == cause }) {
			instance := w.alertInstance(x.alert, cause)
			instance.Trouble = trouble
			a.Instances = append(a.Instances, instance)
		}
		switch {
		case cause.IsFalseAlarm():
			if x.from > falseUntil+1 {
				a.False++
			}
			if x.to > falseUntil {
				a.FalseTime += result.Figure(time.Duration(w.timeBetween(max(x.from, falseUntil+1), x.to+1)).Seconds())
				falseUntil = x.to
			}
		case cause == result.CausedByFault && math.IsNaN(a.Times[0]):
			a.Times[0], shown = (w.elapsedAt(x.from) - first).Seconds(), x
		}
	}
	a.Fired, a.Labels = 1, s.labels
	a.Annotations = w.expandAnnotations(ctx, promql.Sample{Metric: shown.alert.sample.Metric, T: w.evalTimes.timeAt(shown.from), F: shown.value})
}

// reportPending records a stream's first alert that a fault had made pending when the load ended.
func (w *ruleEvaluator) reportPending(a *result.Alert, pending []*alert, t *attribution) {
	first, _ := w.exposition.FirstFault()
	for _, x := range pending { // in the order in which the alerts became pending
		if due := x.activeSince + w.pendingEvalCount(); t.cause(w, x, x.activeSince, due) == result.CausedByFault {
			a.Due[0], a.Instances = (w.elapsedAt(due) - first).Seconds(), append(a.Instances, w.alertInstance(x, result.PendingAfterFault))
			if a.Fired == 0 {
				a.Labels = x.labels.Map()
			}
			return
		}
	}
}

// A visibility records which of a rule's input series exist in a run, including the inputs of the
// recording rules that it reads.
type visibility struct {
	*evaluation
	unknownSelectors  []string
	readsGroupMetrics bool
	errorText         string
	inRateCall        bool // the current selector is the argument of rate, irate or increase
}

// A sourceVisibility is the combined visibility of the rules in a ruleSource.
type sourceVisibility struct {
	visibility
	hasInput  bool // at least one of the rules has the series that it needs
	hasOutput bool // at least one of the rules has recorded a series
}

// lacksSeries reports whether an expression cannot reflect the cluster's state because series that
// it needs do not exist.
func (s *visibility) lacksSeries(node parser.Node) bool {
	switch n := node.(type) {
	case *parser.VectorSelector:
		return s.selectorLacksSeries(n)
	case *parser.Call:
		s.inRateCall = slices.Contains([]string{"rate", "irate", "increase"}, n.Func.Name)
		defer func() { s.inRateCall = false }()
	}
	var blind []bool
	for _, child := range parser.Children(node) {
		blind = append(blind, s.lacksSeries(child))
	}
	if b, ok := node.(*parser.BinaryExpr); ok && b.Op == parser.LOR {
		return blind[0] && (blind[1] || len(parser.ExtractSelectors(b.RHS)) == 0) // a constant fallback, as in x or vector(0), does not count as data
	} else if ok && b.Op == parser.LUNLESS {
		return blind[0]
	}
	return slices.Contains(blind, true)
}

func (s *visibility) selectorLacksSeries(v *parser.VectorSelector) bool {
	s.readsGroupMetrics = s.readsGroupMetrics || slices.ContainsFunc(s.familiesNamed(v.Name), func(f *scrape.Family) bool { return f.Groups })
	if f := s.sources[v]; len(f.writers) > 0 {
		source := s.visibilityOf(f)
		s.readsGroupMetrics, s.errorText = s.readsGroupMetrics || source.readsGroupMetrics, cmp.Or(s.errorText, source.errorText)
		s.addUnknown(source.unknownSelectors...)
		if !source.hasInput || !source.hasOutput {
			return !source.hasInput // the recording rules' missing inputs are already listed
		}
	}
	// A rule that compares this counter with a threshold was written for the idle ratio of the same
	// name.
	isMisread := strings.EqualFold(v.Name, scrape.IdleTimeCounter) && !s.inRateCall && len(s.sources[v].writers) == 0
	if !isMisread && len(s.find(v.LabelMatchers)) > 0 {
		return false
	}
	text := (&parser.VectorSelector{Name: v.Name, LabelMatchers: v.LabelMatchers}).String()
	if _, known := s.similarSeries[text]; isMisread {
		s.similarSeries[text] = []string{"kafka_server_KafkaRequestHandlerPool_RequestHandlerAvgIdlePercent_OneMinuteRate"}
	} else if !known && len(s.similarSeries) < maxSelectorsSuggested {
		s.similarSeries[text] = s.nearestSeries(v.LabelMatchers)
	}
	s.addUnknown(text)
	return true
}

// visibilityOf returns the visibility of a ruleSource. The result is cached for all rules that read
// the source.
func (e *evaluation) visibilityOf(f *ruleSource) *sourceVisibility {
	if known := e.sourceVisibility[f]; known != nil {
		return known
	}
	e.sourceVisibility[f] = &sourceVisibility{hasInput: true} // ends the recursion for rules that read their own output
	source := &sourceVisibility{visibility: visibility{evaluation: e}}
	for _, x := range f.writers {
		w := e.evaluators[x.index]
		if w.Alert != "" {
			source.hasInput = true
			continue
		}
		source.errorText, source.hasOutput = cmp.Or(source.errorText, w.errorText), source.hasOutput || len(w.writer.all) > 0
		source.hasInput = !source.lacksSeries(w.expr) || source.hasInput
	}
	e.sourceVisibility[f] = source
	return source
}

func (s *visibility) addUnknown(selectors ...string) {
	for _, text := range selectors {
		if !slices.Contains(s.unknownSelectors, text) {
			s.unknownSelectors = append(s.unknownSelectors, text)
		}
	}
}

// suggestions returns similar existing series for each unknown selector that has any.
func (s *visibility) suggestions() (all map[string][]string) {
	for _, text := range s.unknownSelectors {
		if len(s.similarSeries[text]) > 0 {
			if all == nil {
				all = map[string][]string{}
			}
			all[text] = s.similarSeries[text]
		}
	}
	return all
}
