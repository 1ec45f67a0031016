// Package tune searches for the cheapest size and autoscaler of a consumer group that meet a scenario's objectives.
//
// kinds.go lists the settings and turns them into overrides. search.go explores them with single runs (trial.go) of the
// part of the scenario that the group affects (scope.go). confirm.go judges the best as `kafkasim run` would, and
// report.go hands them to package options.
package tune

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/progress"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/work"
)

// budgetFactor is the budget of a large scenario, as a multiple of the work of its own runs and its year.
const budgetFactor = 3

// Search returns the cheapest settings of a group that has passed Check. today is the result of study.Judge for spec.
func Search(
	ctx context.Context, spec *scenario.Spec, today *result.Set, group string, o study.Options,
) (*Result, error) {
	s := newSearch(spec, today, group, o)
	best := s.run(ctx)
	if s.err != nil {
		return nil, s.err
	}
	return s.report(progress.BeginPhase(ctx, "comparing the best of each kind"), best)
}

// Check returns an error if a group cannot be tuned. model is the value of --plane.
func Check(spec *scenario.Spec, group, model string) error {
	names := lists.Map(spec.Groups, func(g scenario.Group) string { return g.Name })
	switch similar := diag.Suggest(group, names); {
	case len(names) == 0:
		return fmt.Errorf("%s has no consumer group; add one under consumers", spec.Name)
	case slices.Contains(names, group):
	case similar != "":
		return fmt.Errorf("%s has no group %q; did you mean %s?", spec.Name, group, similar)
	default:
		return fmt.Errorf("%s has no group %q; use one of %s", spec.Name, group, format.CommaList(names, 10, 8))
	}

	if chosen, _ := models.ChooseModel(spec, model); chosen == modelname.Yearly {
		return errors.New("a yearly estimate cannot compare autoscalers; simulate a day, with --set duration=24h")
	}
	if addHeadroom(spec) == nil {
		return errors.New("the scenario is not valid with 10 % more traffic; `kafkasim run --traffic 1.1` shows why")
	}
	if !slices.ContainsFunc(limitsOf(narrow(spec, group)), isOnDelay) {
		return fmt.Errorf("no objective limits the lag of group %s, so one consumer would be the cheapest; "+
			"add an objective such as max(lag.time{group=%[1]s}) < 60 s", group)
	}
	return nil
}

// limitsOf returns the upper limits among the objectives of a scenario.
func limitsOf(spec *scenario.Spec) (limits []rerun.Limit) {
	for i := range spec.Objectives {
		limit, isLimit := rerun.LimitOf(&spec.Objectives[i])
		metrics, _ := objectives.HarmMetrics(&spec.Objectives[i])
		if isLimit && slices.Contains(metrics, limit.Metric) {
			limits = append(limits, limit)
		}
	}
	return limits
}

func isOnDelay(limit rerun.Limit) bool {
	return strings.HasPrefix(limit.Metric, "lag.") || limit.Name() == metricname.DeliveryLatency
}

func newSearch(spec *scenario.Spec, today *result.Set, group string, o study.Options) *search {
	todaysWork := today.Work.Total()
	if today.Yearly != nil {
		todaysWork += today.Yearly.Work.Total()
	}

	// The batch model may suit a few runs, but be too slow for all the checks of a setting.
	checks := o
	if today.Plane == modelname.Batch {
		isSlow := today.Work.Total()*freshSeeds*freshRuns > minBudget*work.Units(today.Replications)
		if isSlow && !o.Skip[study.Windows] { // --plane skips the windows, which the flow model would need.
			checks.Model.Plane = modelname.Flow
		}
		todaysWork = 0 // It says nothing about the time of the flow model, which explores the settings.
	}

	return &search{
		space:     newSpace(spec, &spec.Groups[spec.GroupIndex(group)]),
		todaysSet: today,
		options:   o,
		checks:    checks,
		model: models.Options{
			Plane: modelname.Flow, Workers: cmp.Or(o.Model.Workers, runtime.GOMAXPROCS(0)), Cache: o.Model.Cache,
		},
		limits:    limitsOf(narrow(spec, group)),
		random:    rng.New(spec.Seed, "tune", "mutations"),
		bySetting: map[setting]*trial{},
		caution:   noCaution(),
		budget:    max(minBudget, budgetFactor*todaysWork),
	}
}

// run returns the best trial that passes all checks, or nil.
func (s *search) run(ctx context.Context) *trial {
	s.explore(progress.BeginSearch(ctx, "trying settings"))
	return s.confirmBest(progress.BeginSearch(ctx, "confirming the best"))
}

// confirmBest returns the cheapest trial that is confirmed, or nil. It never costs more than today's, if that passes.
func (s *search) confirmBest(ctx context.Context) *trial {
	today := s.bySetting[s.today]
	today.judged = s.todaysSet
	best := s.confirmCheapest(ctx)

	// The rejections may have asked for more room than any setting has.
	s.caution = noCaution()
	today.hours = s.hoursIn(s.todaysSet)
	isConfirmed := func(t *trial) bool {
		return t != nil && s.err == nil && (t.isConfirmed || (s.passes(t) && s.confirm(progress.NextPart(ctx), t)))
	}
	if (best == nil || today.hours <= best.hours*nearlyEqual) && isConfirmed(today) {
		return today
	}
	if best == nil {
		best = s.closest(lists.Filter(s.trials, s.passes))
	}
	if isConfirmed(best) {
		return best
	}
	return nil
}

// confirmCheapest returns the first trial that is confirmed within a few attempts, starting at the cheapest, or nil.
func (s *search) confirmCheapest(ctx context.Context) *trial {
	const attempts = 6
	for range attempts {
		best := s.screen(progress.Silence(ctx), s.trials, screeningRuns)
		if best == nil || s.err != nil {
			break
		}
		if s.confirm(progress.NextPart(ctx), best) {
			return best
		}
		s.breed(progress.Silence(ctx), best.kind)
	}
	return nil
}
