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

// report has for each alerting rule an alert without a stream, and one for each stream that fired or was about to.
func (e *evaluation) report(ctx context.Context, t *attribution) (all []result.Alert) {
	_, faulted := e.exposition.FirstFault()
	for _, w := range e.works {
		if w.Alert == "" {
			continue
		}
		s := sight{evaluation: e, failure: w.failure}
		blind := s.blind(w.expr)
		rule := result.Alert{
			Rule: w.Alert, Number: w.number, Labels: maps.Clone(w.Labels), Runs: 1, Faulted: int(scrape.Flag(faulted)), For: result.Figure(time.Duration(w.For).Seconds()),
			Unknown: s.unknown, Nearest: s.suggestions(), Blind: blind, Groups: s.groups, Error: s.failure, Times: []float64{math.NaN()}, Due: []float64{math.NaN()},
		}
		maps.DeleteFunc(rule.Labels, func(_, v string) bool { return strings.Contains(v, "{{") })
		own := len(all)
		all = append(all, rule)
		pending := map[*stream][]*alert{}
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
				all[own] = a
			case a.Fired > 0 || !math.IsNaN(a.Due[0]):
				all = append(all, a)
			}
		}
	}
	return all
}

// reportFirings fills in the first firing of a stream that a fault caused, and its false alarms.
// False alarms that overlap count as one, as Alertmanager would send them together.
func (w *work) reportFirings(ctx context.Context, a *result.Alert, s *stream, t *attribution) {
	if len(s.episodes) == 0 {
		return
	}
	first, _ := w.exposition.FirstFault()
	shown, falseUntil := s.episodes[0], -2 // the last evaluation of the false alarms so far
	for _, x := range s.episodes {
		cause, trouble := t.classify(w, x)
		if !slices.ContainsFunc(a.Instances, func(i result.AlertInstance) bool { return i.Cause == cause }) {
			instance := w.instance(x.alert, cause)
			instance.Trouble = trouble
			a.Instances = append(a.Instances, instance)
		}
		switch {
		case cause.IsFalseAlarm():
			if x.from > falseUntil+1 {
				a.False++
			}
			if x.to > falseUntil {
				a.FalseTime += result.Figure(time.Duration(w.lasted(max(x.from, falseUntil+1), x.to+1)).Seconds())
				falseUntil = x.to
			}
		case cause == result.CausedByFault && math.IsNaN(a.Times[0]):
			a.Times[0], shown = (w.since(x.from) - first).Seconds(), x
		}
	}
	a.Fired, a.Labels = 1, s.labels
	a.Annotations = w.annotate(ctx, promql.Sample{Metric: shown.alert.sample.Metric, T: w.instants.at(shown.from), F: shown.value})
}

// reportPending fills in the first alert of a stream that a fault had made pending when the load ended.
func (w *work) reportPending(a *result.Alert, pending []*alert, t *attribution) {
	first, _ := w.exposition.FirstFault()
	for _, x := range pending { // in the order in which they became pending
		if due := x.since + w.holds(); t.cause(w, x, x.since, due) == result.CausedByFault {
			a.Due[0], a.Instances = (w.since(due) - first).Seconds(), append(a.Instances, w.instance(x, result.PendingAfterFault))
			if a.Fired == 0 {
				a.Labels = x.labels.Map()
			}
			return
		}
	}
}

// A sight is what a rule sees of a run, through the rules whose series it reads too.
type sight struct {
	*evaluation
	unknown []string
	groups  bool
	failure string
	inRate  bool // the current selector is the argument of a function for counters
}

// A feedSight is what the rules of a feed see.
type feedSight struct {
	sight
	sees  bool // one of them is not blind
	wrote bool // one of them has recorded a series
}

// blind reports whether an expression says nothing about the cluster, for lack of series.
func (s *sight) blind(node parser.Node) bool {
	switch n := node.(type) {
	case *parser.VectorSelector:
		return s.blindSelector(n)
	case *parser.Call:
		s.inRate = slices.Contains([]string{"rate", "irate", "increase"}, n.Func.Name)
		defer func() { s.inRate = false }()
	}
	var blind []bool
	for _, child := range parser.Children(node) {
		blind = append(blind, s.blind(child))
	}
	if b, is := node.(*parser.BinaryExpr); is && b.Op == parser.LOR {
		return blind[0] && (blind[1] || len(parser.ExtractSelectors(b.RHS)) == 0) // x or vector(0)
	} else if is && b.Op == parser.LUNLESS {
		return blind[0]
	}
	return slices.Contains(blind, true)
}

func (s *sight) blindSelector(v *parser.VectorSelector) bool {
	s.groups = s.groups || slices.ContainsFunc(s.familiesNamed(v.Name), func(f *scrape.Family) bool { return f.Groups })
	if f := s.feeds[v]; len(f.writers) > 0 {
		through := s.lookThrough(f)
		s.groups, s.failure = s.groups || through.groups, cmp.Or(s.failure, through.failure)
		s.addUnknown(through.unknown...)
		if !through.sees || !through.wrote {
			return !through.sees // blind for what the rules that record it lack
		}
	}
	// A rule that compares this counter with a threshold was written for the fraction of the same name.
	isMisread := strings.EqualFold(v.Name, scrape.IdleTimeCounter) && !s.inRate && len(s.feeds[v].writers) == 0
	if !isMisread && len(s.find(v.LabelMatchers)) > 0 {
		return false
	}
	text := (&parser.VectorSelector{Name: v.Name, LabelMatchers: v.LabelMatchers}).String()
	if _, known := s.nearest[text]; isMisread {
		s.nearest[text] = []string{"kafka_server_KafkaRequestHandlerPool_RequestHandlerAvgIdlePercent_OneMinuteRate"}
	} else if !known && len(s.nearest) < maxSelectorsSuggested {
		s.nearest[text] = s.nearestSeries(v.LabelMatchers)
	}
	s.addUnknown(text)
	return true
}

// lookThrough examines the rules of a feed, once for all rules that read it.
func (e *evaluation) lookThrough(f *feed) *feedSight {
	if known := e.feedSights[f]; known != nil {
		return known
	}
	e.feedSights[f] = &feedSight{sees: true} // for rules that read their own output
	through := &feedSight{sight: sight{evaluation: e}}
	for _, x := range f.writers {
		w := e.works[x.index]
		if w.Alert != "" {
			through.sees = true
			continue
		}
		through.failure, through.wrote = cmp.Or(through.failure, w.failure), through.wrote || len(w.pen.all) > 0
		through.sees = !through.blind(w.expr) || through.sees
	}
	e.feedSights[f] = through
	return through
}

func (s *sight) addUnknown(selectors ...string) {
	for _, text := range selectors {
		if !slices.Contains(s.unknown, text) {
			s.unknown = append(s.unknown, text)
		}
	}
}

// suggestions returns the nearest series of the unknown selectors that have any.
func (s *sight) suggestions() (all map[string][]string) {
	for _, text := range s.unknown {
		if len(s.nearest[text]) > 0 {
			if all == nil {
				all = map[string][]string{}
			}
			all[text] = s.nearest[text]
		}
	}
	return all
}
