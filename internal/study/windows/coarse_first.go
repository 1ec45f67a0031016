package windows

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/reports/objectives"
)

// simulateCoarseFirst simulates coarse copies of the chosen windows, and reports whether they replace those. If not,
// it discards them, and they take nothing from the budget of a verdict.
func (s *comparison) simulateCoarseFirst(ctx context.Context) (isEnough bool, err error) {
	if s.wantedRuns == 0 || s.dependenceOnCoarseness() == objectives.VerdictDepends {
		return false, nil
	}
	copies := s.coarseCopies()
	if copies == nil {
		return false, nil
	}

	chosen := s.windows
	spent := s.spent
	s.windows = copies
	for done := 0; ; {
		dependence := s.dependenceOnCoarseness()
		if dependence == objectives.VerdictDepends {
			break
		}

		runs := max(1, min(s.wantedRuns, s.maxRuns(), s.affordableRuns(done)))
		if runs <= done && dependence == objectives.NothingDepends {
			return true, nil
		}
		if runs <= done {
			s.coarseRuns = done
			break
		}

		if err := s.simulate(ctx, s.openWindows(), runs); err != nil {
			return true, err
		}
		done = runs
	}

	s.windows = chosen
	s.spent = spent
	s.evaluateObjectives()
	return false, nil
}

// neededRuns is wantedRuns, unless coarse copies have met the limits in that many runs and the first exact run agrees.
func (s *comparison) neededRuns() int {
	if s.wantedRuns <= s.coarseRuns && s.dependenceOnCoarseness() != objectives.VerdictDepends {
		return 0
	}
	return s.wantedRuns
}

// coarseCopies returns cheaper versions of the windows, or nil if they would save little.
func (s *comparison) coarseCopies() []*window {
	const minSavingFactor = 2

	before := batchWorkOf(s.openWindows())
	if before <= budget.SettledWindows {
		return nil
	}

	var copies []*window
	after := before
	for _, w := range s.windows {
		c := new(*w)
		if w.skip == nil && w.work > budget.CoarseWindow {
			s.chooseCoarseness(c, budget.CoarseWindow, true)
			c.skip = nil // If no copy fits, it has the cheapest one.
			after += c.work - w.work
		}
		copies = append(copies, c)
	}
	if minSavingFactor*after > before {
		return nil
	}
	return copies
}

func (s *comparison) dependenceOnCoarseness() objectives.Dependence {
	if s.wantedRuns > 0 && slices.ContainsFunc(s.windows, (*window).hasFasterGrowth) { // It needs an extension.
		return objectives.VerdictDepends
	}
	return objectives.DependenceOnCoarseness(s.resultSoFar(), s.spec)
}
