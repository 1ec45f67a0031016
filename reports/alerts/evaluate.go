package alerts

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/scrape"
)

// Evaluate reports what the alerting rules did in a run and which firings the run's faults caused.
// It returns an error only if ctx is canceled or the control run without faults fails. The error of
// a rule that cannot be evaluated is stored in its Alert.
func (r *Rules) Evaluate(ctx context.Context, run *scrape.Run) ([]result.Alert, error) {
	e := r.newEvaluation(newStore(run, scrape.Epoch, scrape.HistoryLength))
	if err := e.run(ctx); err != nil {
		return nil, err
	}
	t, err := e.newAttribution(ctx)
	if err != nil {
		return nil, err
	}
	return e.buildAlerts(ctx, t), nil
}

// An evaluation holds the state of all rules during one run.
type evaluation struct {
	*Rules
	*queryEngine
	evaluators []*ruleEvaluator // in the same order as Rules.all

	sourceVisibility map[*ruleSource]*sourceVisibility
	similarSeries    map[string][]string // suggestions, keyed by the text of a selector that matches no series
}

// A ruleEvaluator evaluates one rule over a run.
type ruleEvaluator struct {
	*rule
	*queryEngine
	evalTimes timeGrid // query timestamps; the first corresponds to the first scrape of the load
	nextEval  int
	writer    *seriesWriter // nil if no rule reads this rule's output
	errorText string
	// streamLabels are the labels that split the rule's alerts into streams. They include the
	// labels that objectives refer to.
	streamLabels []string
	alertingState
}

func (r *Rules) newEvaluation(s *store) *evaluation {
	e := &evaluation{Rules: r, queryEngine: newQueryEngine(s), sourceVisibility: map[*ruleSource]*sourceVisibility{}, similarSeries: map[string][]string{}}
	s.recorded = r.recording.rules
	defaultLabels, objectiveLabels := scrape.StreamLabels(s.exposition.Spec), map[string][]string{}
	for _, o := range s.exposition.Spec.Objectives {
		for i := 0; o.Alert != nil && i < len(o.Alert.Labels); i++ {
			if name := o.Alert.Labels[i].Name; !slices.Contains(defaultLabels, name) && !slices.Contains(objectiveLabels[o.Alert.Rule], name) {
				objectiveLabels[o.Alert.Rule] = append(objectiveLabels[o.Alert.Rule], name)
			}
		}
	}
	for _, x := range r.all {
		w := &ruleEvaluator{rule: x, queryEngine: e.queryEngine, evalTimes: timeGrid{s.scrapes.timeAt(1) - x.queryOffset.Milliseconds(), s.scrapes.step}}
		w.streamLabels = append(slices.Clip(defaultLabels), objectiveLabels[x.Alert]...)
		if x.interval > 0 {
			w.evalTimes.step = x.interval.Milliseconds()
		}
		if x.hasReaders {
			w.writer = &seriesWriter{store: s, timeGrid: w.evalTimes, byLabels: map[string]*series{}}
		}
		e.evaluators = append(e.evaluators, w)
	}
	return e
}

// run advances the rules in turn, one window at a time, until the load ends.
func (e *evaluation) run(ctx context.Context) error {
	stride := evalsPerQuery * e.scrapes.step
	for i := 0; e.needsLockstep && i < len(e.evaluators); i++ {
		stride = min(stride, e.evaluators[i].evalTimes.step)
	}
	first := e.scrapes.timeAt(1)
	end := e.scrapes.zero + (e.exposition.Spec.Duration - e.exposition.Start).Milliseconds()
	for until := first; until < end; {
		until = min(until+stride, end)
		for _, w := range e.evaluators {
			if w.Alert != "" || w.hasReaders {
				w.advanceTo(ctx, w.evalTimes.indexAtOrAfter(until-w.queryOffset.Milliseconds()))
			}
			if e.needsLockstep || e.cachedSamples > maxCachedSamples {
				e.clearCache()
			}
		}
		e.clearCache()
		if err := ctx.Err(); err != nil {
			return err
		}
	}
	return nil
}

// advanceTo runs the evaluations before index to. As in Prometheus, a failed evaluation does not
// affect the others. A rule that exceeds a sample limit is not evaluated again.
func (w *ruleEvaluator) advanceTo(ctx context.Context, to int) {
	if w.nextEval < to-1 && !w.usesStartOrEnd && (w.trySkipTo(ctx, to) || w.evaluate(ctx, to) == nil) {
		return
	}
	for w.nextEval < to && ctx.Err() == nil {
		if err := w.evaluate(ctx, w.nextEval+1); err != nil {
			w.recordError(err)
			if w.nextEval++; errors.Is(err, errSampleLimit) {
				w.nextEval, w.active, w.errorText = math.MaxInt, nil, err.Error()
			}
		}
		w.clearCache()
	}
}

// trySkipTo skips the evaluations before index to if no alert can fire in them, and reports whether
// it did. An alert fires only after matching for its whole "for" duration, so probing once per such
// run of evaluations is enough to detect it.
func (w *ruleEvaluator) trySkipTo(ctx context.Context, to int) bool {
	runLength := w.pendingEvalCount() + 1
	if runLength < 3 || w.hasReaders || len(w.active) > 0 {
		return false
	}
	probes := (to - w.nextEval + runLength - 1) / runLength
	sparse := timeGrid{w.evalTimes.timeAt(to - 1 - (probes-1)*runLength), int64(runLength) * w.evalTimes.step}
	a, err := w.queryRange(ctx, w.query, sparse, 0, probes)
	noMatches := err == nil
	a.forEachEval(sparse, 0, probes, func(_ int, present []int, _ []float64) { noMatches = noMatches && len(present) == 0 })
	if noMatches {
		w.nextEval = to
	}
	return noMatches
}

// pendingEvalCount returns how many further evaluations an alert must stay pending before it fires.
func (w *ruleEvaluator) pendingEvalCount() int {
	return int((time.Duration(w.For).Milliseconds() + w.evalTimes.step - 1) / w.evalTimes.step)
}

func (w *ruleEvaluator) recordError(err error) {
	if w.errorText == "" {
		w.errorText = err.Error()
	}
}

func (w *ruleEvaluator) evaluate(ctx context.Context, to int) error {
	if err := w.checkWriteLimit(); err != nil && w.writer != nil {
		return err
	}
	a, err := w.queryRange(ctx, w.query, w.evalTimes, w.nextEval, to)
	if err != nil {
		return err
	}
	known := make([]*alert, len(a.Matrix))
	a.forEachEval(w.evalTimes, w.nextEval, to, func(k int, present []int, values []float64) {
		var err error
		if w.Record != "" {
			err = w.record(k, a.Matrix, present, values)
		} else {
			err = w.updateAlerts(ctx, k, a.Matrix, known, present, values)
		}
		if err != nil {
			w.recordError(err)
		} else if w.writer != nil {
			w.writer.finishEval(k)
		}
	})
	w.nextEval = to
	return nil
}

// record writes the result of a recording rule at evaluation k.
func (w *ruleEvaluator) record(k int, m promql.Matrix, present []int, values []float64) error {
	found := make(promql.Vector, len(present))
	for i, s := range present {
		b := labels.NewBuilder(m[s].Metric).Set(model.MetricNameLabel, w.Record)
		for name, v := range w.Labels {
			b.Set(name, v)
		}
		found[i] = promql.Sample{Metric: b.Labels(), F: values[i]}
	}
	switch {
	case found.ContainsSameLabelset():
		return errDuplicateLabels
	case w.limit > 0 && len(found) > w.limit:
		return fmt.Errorf("%d series are more than the group's limit of %d", len(found), w.limit)
	}
	for i := range found {
		w.writer.write(found[i].Metric, k, found[i].F)
	}
	return nil
}

// elapsedAt returns the time from the start of the run to evaluation k.
func (w *ruleEvaluator) elapsedAt(k int) time.Duration {
	return time.Duration(w.evalTimes.timeAt(k)-w.scrapes.zero)*time.Millisecond + w.exposition.Start + w.queryOffset
}

// MaxValues returns the highest value of each expression at each scrape during a run's load, or NaN
// where the expression has no result.
func MaxValues(ctx context.Context, run *scrape.Run, expressions []string) ([][]float64, error) {
	p := newQueryEngine(newStore(run, scrape.Epoch, scrape.HistoryLength))
	all := make([][]float64, len(expressions))
	for from := 1; from < run.Count; from += evalsPerQuery {
		to := min(from+evalsPerQuery, run.Count)
		for i, text := range expressions {
			q, err := newQuery(text)
			var a queryResult
			if err == nil {
				a, err = p.queryRange(ctx, q, p.scrapes, from, to)
			}
			if err != nil {
				return nil, fmt.Errorf("%s: %w", text, err)
			}
			a.forEachEval(p.scrapes, from, to, func(_ int, _ []int, values []float64) {
				highest := math.NaN()
				if len(values) > 0 {
					highest = slices.Max(values)
				}
				all[i] = append(all[i], highest)
			})
		}
		p.clearCache()
	}
	return all, nil
}
