package alerts

import (
	"cmp"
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

// Evaluate evaluates the rules on a run's scrapes. It returns the alerts, and which of their
// firings were caused by injected faults. It returns an error only if ctx is canceled or the
// comparison run without faults fails. If a rule cannot be evaluated, its error is stored in its
// result.Alert.
func (r *Rules) Evaluate(ctx context.Context, run *scrape.Run) ([]result.Alert, error) {
	e := r.newEvaluation(newSeriesStore(run, scrape.RunStartUnixTime, scrape.HistoryBeforeRun))
	if err := e.run(ctx); err != nil {
		return nil, err
	}
	t, err := e.newFiringClassifier(ctx)
	if err != nil {
		return nil, err
	}
	return e.buildAlerts(ctx, t), nil
}

// A ruleSetEvaluation holds the state of all Prometheus rules while they are evaluated on one
// simulated run.
type ruleSetEvaluation struct {
	*Rules
	*queryEngine
	evaluators []*ruleEvaluator // one evaluator per rule, in the same order as Rules.orderedRules

	upstreamInputChecks map[*upstreamRules]*upstreamInputCheck
	// names of similar existing series, keyed by the text of a selector that matches nothing
	similarSeriesBySelector map[string][]string
}

// A ruleEvaluator evaluates one rule over a run.
type ruleEvaluator struct {
	*rule
	*queryEngine
	evalTimes     timeGrid // times at which the rule is evaluated, starting at the first scrape during the load
	nextEvalIndex int
	outputWriter  *seriesWriter // stores the rule's output series; nil if no rule reads them
	errorText     string
	// groupingLabels are the labels by which the rule's alerts are grouped, like group_by in
	// Alertmanager. They include the labels that the scenario's objectives refer to.
	groupingLabels []string
	alertingRuleState
}

func (r *Rules) newEvaluation(s *seriesStore) *ruleSetEvaluation {
	e := &ruleSetEvaluation{
		Rules:                   r,
		queryEngine:             newQueryEngine(s),
		upstreamInputChecks:     map[*upstreamRules]*upstreamInputCheck{},
		similarSeriesBySelector: map[string][]string{},
	}
	s.recordingRulesByMetric = r.recordingRules.rulesByName
	defaultLabels := scrape.ResourceLabelNames(s.exposition.Spec)
	objectiveLabels := map[string][]string{}
	for _, o := range s.exposition.Spec.Objectives {
		for i := 0; o.Alert != nil && i < len(o.Alert.Labels); i++ {
			name := o.Alert.Labels[i].Name
			if !slices.Contains(defaultLabels, name) && !slices.Contains(objectiveLabels[o.Alert.Rule], name) {
				objectiveLabels[o.Alert.Rule] = append(objectiveLabels[o.Alert.Rule], name)
			}
		}
	}
	for _, x := range r.orderedRules {
		ev := &ruleEvaluator{
			rule:        x,
			queryEngine: e.queryEngine,
			evalTimes:   timeGrid{s.scrapeTimes.timeAt(1) - x.queryOffset.Milliseconds(), s.scrapeTimes.stepMillis},
		}
		ev.groupingLabels = append(slices.Clip(defaultLabels), objectiveLabels[x.Alert]...)
		if x.evaluationInterval > 0 {
			ev.evalTimes.stepMillis = x.evaluationInterval.Milliseconds()
		}
		if x.isReadByRules {
			ev.outputWriter = &seriesWriter{store: s, timeGrid: ev.evalTimes, seriesByLabels: map[string]*series{}}
		}
		e.evaluators = append(e.evaluators, ev)
	}
	return e
}

// run evaluates all rules until the load ends. It splits the time into windows, and evaluates every
// rule over one window before it moves to the next.
func (e *ruleSetEvaluation) run(ctx context.Context) error {
	stride := evalsPerRangeQuery * e.scrapeTimes.stepMillis
	for i := 0; e.needsLockstepEvaluation && i < len(e.evaluators); i++ {
		stride = min(stride, e.evaluators[i].evalTimes.stepMillis)
	}
	first := e.scrapeTimes.timeAt(1)
	end := e.scrapeTimes.startMillis + (e.exposition.Spec.Duration - e.exposition.FirstScrapeAt).Milliseconds()
	for until := first; until < end; {
		until = min(until+stride, end)
		for _, ev := range e.evaluators {
			if ev.Alert != "" || ev.isReadByRules {
				ev.evaluateUpTo(ctx, ev.evalTimes.indexAtOrAfter(until-ev.queryOffset.Milliseconds()))
			}
			if e.needsLockstepEvaluation || e.cachedSampleCount > maxCachedSamples {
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

// evaluateUpTo evaluates the rule at each remaining evaluation time up to, but excluding, index to. As
// in Prometheus, a failed evaluation does not affect later ones. A rule that exceeds a sample limit
// is not evaluated again.
func (ev *ruleEvaluator) evaluateUpTo(ctx context.Context, to int) {
	if ev.nextEvalIndex < to-1 && !ev.usesStartOrEndModifier && (ev.trySkipTo(ctx, to) || ev.evaluate(ctx, to) == nil) {
		return
	}
	for ev.nextEvalIndex < to && ctx.Err() == nil {
		if err := ev.evaluate(ctx, ev.nextEvalIndex+1); err != nil {
			ev.recordError(err)
			ev.nextEvalIndex++
			if errors.Is(err, errSampleLimit) {
				ev.nextEvalIndex = math.MaxInt
				ev.activeAlerts = nil
				ev.errorText = err.Error()
			}
		}
		ev.clearCache()
	}
}

// trySkipTo skips the evaluations before index to if no alert can fire in them, and reports whether
// it did. An alert fires only after its expression has matched for the whole "for" duration, so one
// probe query per "for" duration is enough to rule out a firing.
func (ev *ruleEvaluator) trySkipTo(ctx context.Context, to int) bool {
	runLength := ev.evalsUntilFiring() + 1
	if runLength < 3 || ev.isReadByRules || len(ev.activeAlerts) > 0 {
		return false
	}
	probes := (to - ev.nextEvalIndex + runLength - 1) / runLength
	sparse := timeGrid{ev.evalTimes.timeAt(to - 1 - (probes-1)*runLength), int64(runLength) * ev.evalTimes.stepMillis}
	a, err := ev.queryRange(ctx, ev.query, sparse, 0, probes)
	noMatches := err == nil
	a.forEachEval(sparse, 0, probes, func(_ int, present []int, _ []float64) {
		noMatches = noMatches && len(present) == 0
	})
	if noMatches {
		ev.nextEvalIndex = to
	}
	return noMatches
}

// evalsUntilFiring returns how many further evaluations an alert must stay pending before it fires.
func (ev *ruleEvaluator) evalsUntilFiring() int {
	return int((time.Duration(ev.For).Milliseconds() + ev.evalTimes.stepMillis - 1) / ev.evalTimes.stepMillis)
}

func (ev *ruleEvaluator) recordError(err error) {
	ev.errorText = cmp.Or(ev.errorText, err.Error())
}

func (ev *ruleEvaluator) evaluate(ctx context.Context, to int) error {
	if err := ev.checkWriteLimit(); err != nil && ev.outputWriter != nil {
		return err
	}
	a, err := ev.queryRange(ctx, ev.query, ev.evalTimes, ev.nextEvalIndex, to)
	if err != nil {
		return err
	}
	known := make([]*alert, len(a.Matrix))
	a.forEachEval(ev.evalTimes, ev.nextEvalIndex, to, func(k int, present []int, values []float64) {
		var err error
		if ev.Record != "" {
			err = ev.writeRecordedSeries(k, a.Matrix, present, values)
		} else {
			err = ev.updateAlerts(ctx, k, a.Matrix, known, present, values)
		}
		if err != nil {
			ev.recordError(err)
		} else if ev.outputWriter != nil {
			ev.outputWriter.finishEval(k)
		}
	})
	ev.nextEvalIndex = to
	return nil
}

// writeRecordedSeries stores the result of a recording rule at evaluation index k.
func (ev *ruleEvaluator) writeRecordedSeries(k int, m promql.Matrix, present []int, values []float64) error {
	found := make(promql.Vector, len(present))
	for i, s := range present {
		b := labels.NewBuilder(m[s].Metric).Set(model.MetricNameLabel, ev.Record)
		for name, v := range ev.Labels {
			b.Set(name, v)
		}
		found[i] = promql.Sample{Metric: b.Labels(), F: values[i]}
	}
	switch {
	case found.ContainsSameLabelset():
		return errDuplicateLabels
	case ev.maxSeriesOrAlerts > 0 && len(found) > ev.maxSeriesOrAlerts:
		return fmt.Errorf("%d series exceed the rule group's limit of %d", len(found), ev.maxSeriesOrAlerts)
	}
	for i := range found {
		ev.outputWriter.write(found[i].Metric, k, found[i].F)
	}
	return nil
}

func (ev *ruleEvaluator) elapsedTimeAtEval(k int) time.Duration {
	return time.Duration(ev.evalTimes.timeAt(k)-ev.scrapeTimes.startMillis)*time.Millisecond +
		ev.exposition.FirstScrapeAt + ev.queryOffset
}

// MaxValuePerScrape returns the highest value of each expression at each scrape during a run's load, or NaN
// where the expression has no result.
func MaxValuePerScrape(ctx context.Context, run *scrape.Run, expressions []string) ([][]float64, error) {
	qe := newQueryEngine(newSeriesStore(run, scrape.RunStartUnixTime, scrape.HistoryBeforeRun))
	all := make([][]float64, len(expressions))
	for from := 1; from < run.ScrapeCount; from += evalsPerRangeQuery {
		to := min(from+evalsPerRangeQuery, run.ScrapeCount)
		for i, text := range expressions {
			q, err := newQuery(text)
			var a queryResult
			if err == nil {
				a, err = qe.queryRange(ctx, q, qe.scrapeTimes, from, to)
			}
			if err != nil {
				return nil, fmt.Errorf("%s: %w", text, err)
			}
			a.forEachEval(qe.scrapeTimes, from, to, func(_ int, _ []int, values []float64) {
				highest := math.NaN()
				if len(values) > 0 {
					highest = slices.Max(values)
				}
				all[i] = append(all[i], highest)
			})
		}
		qe.clearCache()
	}
	return all, nil
}
