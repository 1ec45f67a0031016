// Package reruntest simulates scenarios for the tests of the packages that use extra runs.
package reruntest

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/work"
)

// A Case is a simulated scenario whose objectives have been evaluated.
type Case struct {
	Spec     *scenario.Spec
	Set      *result.Set
	Rerunner *rerun.Rerunner

	cache *models.Cache
}

// Simulate runs a scenario with --set flags in a model, such as "batch" or "auto".
func Simulate(tb testing.TB, text, model string, flags ...string) *Case {
	tb.Helper()
	return simulate(tb, text, model, nil, flags, new(models.Cache))
}

// With simulates the case again with further flags.
func (c *Case) With(tb testing.TB, flags ...string) *Case {
	tb.Helper()
	return simulate(tb, c.Spec.Text, c.Set.Plane, slices.Clone(c.Spec.Overrides), flags, c.cache)
}

func simulate(
	tb testing.TB,
	text, model string,
	overrides []scenario.Override,
	flags []string,
	cache *models.Cache,
) *Case {
	tb.Helper()
	for _, flag := range flags {
		o, err := parse.OverrideFlag(flag)
		if err != nil {
			tb.Fatal(err)
		}
		overrides = append(overrides, o)
	}

	spec, problems := parse.Scenario("case.yaml", []byte(text), parse.Options{Overrides: overrides})
	if len(problems) > 0 {
		tb.Fatalf("the scenario is invalid: %v", problems)
	}

	set, err := models.Simulate(tb.Context(), spec, models.Options{Plane: model, Workers: 2, Cache: cache})
	if err != nil {
		tb.Fatal(err)
	}
	objectives.Evaluate(set, spec)

	options := study.Options{Skip: study.Steps{study.Windows: true}, Model: models.Options{Cache: cache}}
	rerunner := study.NewRerunner(spec, set, options)
	return &Case{Spec: spec, Set: set, Rerunner: rerunner, cache: cache}
}

// Subject returns a metric in its worst run as the subject of the first missed objective, if there is one. An empty
// metric stands for that of the objective.
func (c *Case) Subject(tb testing.TB, metric string) *result.Subject {
	tb.Helper()
	s := &result.Subject{Metric: metric, Statistic: wait.Max, Run: 1}
	s.Objective = slices.IndexFunc(c.Set.Objectives, func(o result.ObjectiveResult) bool { return o.IsMissed() })
	if s.Objective >= 0 {
		s.Statistic = wait.StatisticOf(&c.Spec.Objectives[s.Objective])
		if metric == "" {
			s.Metric = c.Spec.Objectives[s.Objective].Metric
		}
	}
	if s.Metric == "" {
		tb.Fatal("no objective is missed")
	}

	s.Wait = c.Set.MeasuredWait(s.Metric, s.Statistic)
	if s.Wait != nil {
		s.Metric = s.Wait.Metric
		s.Run = s.Wait.Run
		return s
	}

	m := rerun.MeasureOf(s.Metric, s.Statistic)
	for i := range c.Set.Replications {
		if m.In(rerun.Run{Set: c.Set, Index: i}) > m.In(rerun.Run{Set: c.Set, Index: s.Run - 1}) {
			s.Run = i + 1
		}
	}

	for _, w := range c.Set.Ways(s.Metric) {
		s.Ways.Add(way.Count{Way: w.Way, Where: w.Where, Records: w.Records})
	}
	return s
}

// SetRunCost makes each extra run report the given work. It returns a counter of these runs.
func (c *Case) SetRunCost(cost work.Units) *atomic.Int64 {
	runs := new(atomic.Int64)
	simulate := c.Rerunner.Simulate
	c.Rerunner.Simulate = func(ctx context.Context, job rerun.Job) (*result.Set, error) {
		runs.Add(1)
		set, err := simulate(ctx, job)
		if err == nil {
			ctx, set.Work = work.Open(ctx)
			work.Charge(ctx, cost)
		}
		return set, err
	}
	return runs
}
