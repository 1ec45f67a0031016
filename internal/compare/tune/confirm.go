package tune

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/progress"
)

// A recommended setting must pass with several other seeds, because a group that is fully loaded at the peak passes its
// window only by chance. Six runs decide a maximum.
const freshSeeds, freshRuns = 3, 6

// The reasons not to recommend a setting that may meet the objectives as they are written.
const (
	failsWithMoreTraffic = "does not pass with 10 % more traffic"
	failsWithOtherSeeds  = "may not pass with other seeds"
	isUnconfirmed        = "is too close to the limit to be confirmed"
	isUnchecked          = "was not checked in detail, because the search preferred another setting"
)

// confirm reports whether a trial passes with more traffic, with fresh seeds, and in the whole scenario.
func (s *search) confirm(ctx context.Context, t *trial) bool {
	const shareOfCheck = 1.0 / (freshSeeds + 2)
	skip := study.FurtherAnalyses()
	heavy := s.judge(progress.Merge(ctx, shareOfCheck), s.checks, s.withMoreTraffic(t), skip)
	if heavy == nil {
		return false
	}
	t.heavy = usagesIn(heavy, s.limits)
	if s.rejects(t, heavy.Objectives, failsWithMoreTraffic) {
		return false
	}

	skip[study.Windows] = hasExpensiveWindows(heavy)
	t.usual = t.usual[:1] // The others are among the runs of the first fresh seed.
	t.peaks = t.peaks[:1]
	for seed := range uint64(freshSeeds) {
		reseeded := s.withFreshSeed(t, seed)
		fresh := s.judge(progress.Merge(ctx, shareOfCheck), s.checks, reseeded, skip)
		if fresh == nil {
			return false
		}
		verdicts := fresh.Objectives
		if fresh.BatchCheck == nil {
			verdicts = objectives.EvaluateBeforeWindows(fresh, reseeded)
		}
		t.addUsualRuns(fresh, s.limits)
		if s.rejects(t, verdicts, failsWithOtherSeeds) {
			return false
		}
	}

	whole := s.judgeWhole(progress.Merge(ctx, shareOfCheck), t, study.Steps{})
	t.isConfirmed = whole != nil && !s.rejects(t, s.verdictsOnGroup(whole), isUnconfirmed)
	if t.isConfirmed {
		t.hours = s.hoursIn(whole)
	}
	return t.isConfirmed
}

// hasExpensiveWindows reports whether repeating the windows of a result would take most of the search's time.
func hasExpensiveWindows(set *result.Set) bool {
	return set.BatchCheck != nil && set.BatchCheck.Work > budget.SettledWindows
}

// keepsUp reports whether a trial has no backlog with more traffic that would miss a limit after the end of the run.
func (s *search) keepsUp(ctx context.Context, t *trial) bool {
	o := study.Options{Effort: budget.Screening, Model: s.model}
	r, err := study.Judge(progress.Silence(ctx), s.withMoreTraffic(t), o)
	if s.err = cmp.Or(s.err, err); s.err == nil && result.IsAnyBeyondLimit(r.Set.Objectives) {
		t.objection = failsWithMoreTraffic
	}
	return t.objection == ""
}

// rejects reports whether a trial's runs or verdicts rule it out.
func (s *search) rejects(t *trial, verdicts []result.ObjectiveResult, objection string) bool {
	if !slices.ContainsFunc(verdicts, isUnmet) {
		return !s.passes(t)
	}

	if s.passes(t) {
		s.avoidSettingsLike(t)
	}
	t.objection = objection
	return true
}

// A caution keeps the search from settings like those that passed their single runs, but not their verdicts.
type caution struct {
	allowedUsage float64           // of the tightest limit
	leastHours   map[*kind]float64 // 0 for a kind without such a rejection
}

func noCaution() caution { return caution{1, map[*kind]float64{}} }

// avoidSettingsLike is for a trial that was rejected for an effect that single runs lack, such as that of a window.
//
// Near a limit, a small effect explains that, and all settings need more room. Far from it, the cause is how
// this kind scales, such as too few pods at the peak. A lower lag is then no remedy, but more pods are.
func (s *search) avoidSettingsLike(t *trial) {
	const (
		usageStep = 0.85
		nearLimit = usageStep * usageStep * usageStep // This covers the flow model's margin for the lag during a fault.
		costStep  = 1.04                              // It compounds, so that a few attempts reach any cost.
	)
	if t.usage() >= nearLimit {
		s.allowedUsage = min(s.allowedUsage, usageStep*t.usage())
		return
	}

	rejected := lists.Filter(s.trialsOf(t.kind), func(other *trial) bool { return other.objection != "" })
	s.leastHours[t.kind] = t.hours * math.Pow(costStep, float64(1+len(rejected)))
}

// isUnmet reports whether a verdict speaks against a setting. No setting can replace a guessed rate or add runs.
func isUnmet(o result.ObjectiveResult) bool {
	lacksInput := o.RestsOnGuesses() || o.Needs > 0
	return o.Verdict != result.Pass && (!lacksInput || o.IsBeyondLimit() || o.Withheld == result.Fail)
}

// verdictsOnGroup returns the verdicts of a whole scenario, without those that are also unmet today and may have
// another cause.
func (s *search) verdictsOnGroup(whole *result.Set) (verdicts []result.ObjectiveResult) {
	for i, o := range whole.Objectives {
		_, hasGroup := result.LabelValue(o.Metric, "group")
		isOfGroup := dependsOn(s.spec, s.group, &s.spec.Objectives[i]) && (hasGroup || len(s.spec.Groups) == 1)
		if isOfGroup || !isUnmet(s.todaysSet.Objectives[i]) {
			verdicts = append(verdicts, o)
		}
	}
	return verdicts
}

// judge returns the result of study.Judge, or nil after it has set s.err.
func (s *search) judge(ctx context.Context, o study.Options, spec *scenario.Spec, skip study.Steps) *result.Set {
	skip[study.Windows] = skip[study.Windows] || o.Skip[study.Windows]
	o.Skip = skip

	r, err := study.Judge(ctx, spec, o)
	if s.err = cmp.Or(s.err, err); s.err != nil {
		return nil
	}
	return r.Set
}

// judgeWhole returns the result of the whole scenario with a setting, or nil after an error. It has today's year and
// worst case, unless an objective asks them about consumers.
func (s *search) judgeWhole(ctx context.Context, t *trial, skip study.Steps) *result.Set {
	asksAboutGroup := func(o scenario.Objective) bool {
		analysis, metric := scenario.AnalysisOf(o.Metric)
		o.Metric = metric
		return analysis != scenario.OwnRuns && dependsOn(s.spec, s.group, &o)
	}

	switch {
	case t.judged != nil:
	case slices.ContainsFunc(s.spec.Objectives, asksAboutGroup):
		t.judged = s.judge(ctx, s.options, t.spec, skip)
	default:
		shared := study.FurtherAnalyses()
		shared[study.Windows] = skip[study.Windows]
		t.judged = s.judge(ctx, s.options, t.spec, shared).WithoutWindows()
		if t.judged != nil {
			t.judged.ShareAnalysesOf(s.todaysSet)
			objectives.Evaluate(t.judged, t.spec)
			t.judged.MergeWindows()
		}
	}
	return t.judged
}
