package study

import (
	"cmp"
	"context"

	"github.com/kafkasim/kafkasim/internal/study/fixes"
	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/internal/study/windows"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/sim/progress"
	"github.com/kafkasim/kafkasim/sim/work"
)

// windowsPart simulates the windows. Unless they were requested, their failure is only a warning.
func (r *Result) windowsPart(ctx context.Context) (part, error) {
	o := &r.options
	options := windows.Options{IsRequested: o.Effort == budget.Thorough, Guard: o.MemoryGuard, Model: o.Model}
	windows, check, err := windows.Compare(ctx, r.Spec, r.Set, options)
	store := func(to *Result) {
		to.Set.Exact = windows
		to.Set.BatchCheck = check
	}

	switch {
	case err == nil:
		return store, nil
	case options.IsRequested || ctx.Err() != nil:
		return store, cmp.Or(ctx.Err(), err)
	}
	return func(to *Result) {
		store(to)
		to.noteUnfinished(ctx, Windows)
	}, nil
}

// searchInWindows adds fixes to the causes that only a window shows, from the work that the windows have left.
func (r *Result) searchInWindows(ctx context.Context, cause *result.Cause, causes []*explain.Explanation) error {
	var spent work.Units
	for i, e := range causes {
		subject := e.Subject
		if subject.Window == nil || (i > 0 && subject.Objective < 0) || !r.needsFix() {
			continue
		}

		allowance := budget.Windows - r.Set.BatchCheck.Work
		if r.Set.BatchCheck.IsRequested {
			allowance = budget.Search
		}
		rerunner, set := rerun.NewInWindow(r.Spec, r.Set, subject.Window, allowance-spent)
		rerunner.JudgeAnalyses = NewRerunner(r.Spec, r.Set, r.options).JudgeAnalyses

		// The limit of the whole run is the goal only if the window alone exceeds it.
		subject.Run = 1
		subject.IsWithinLimit = false
		if limit, hasLimit := rerun.FailedLimit(r.Spec, &subject); hasLimit {
			subject.IsWithinLimit = !(limit.Shortfall(rerun.Run{Set: set}) > limit.Bound)
		}

		outcome, err := fixes.Search(progress.BeginSearch(ctx, "searching for a fix"), rerunner, r.Spec, set, &subject)
		if err != nil {
			return err
		}
		spent += rerunner.Spent()
		if i == 0 {
			cause.Cures = outcome.Cures
			cause.NoFix = outcome.NoFix
		} else {
			cause.Others[i-1].Cures = outcome.Cures
			cause.Others[i-1].NoFix = outcome.NoFix
		}
	}
	return nil
}
