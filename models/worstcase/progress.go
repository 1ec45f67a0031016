package worstcase

import (
	"time"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/work"
)

// ExpectedWork estimates the work of Search. It is 0 if the search cannot start.
func ExpectedWork(spec *scenario.Spec, o Options) work.Units {
	s, err := newSearch(spec, storedIn(spec, o.Lags), o)
	if err != nil {
		return 0
	}
	return s.expected
}

func (s *search) expectedWork() (total work.Units) {
	const perProvenCopy = work.PerCPUSecond / 4
	const requiredRuns = 3 // at full size, whatever the budget: one for each measure

	unproven := work.Units(s.unprovenCount())
	for n := 1; n <= s.Faults; n++ {
		total += (work.Units(len(s.copies)) - unproven) * perProvenCopy
		if b := s.budgetFor(n); unproven > 0 {
			total += unproven*(b.screening+b.extension) + max(b.fullSize, requiredRuns*s.workOfLongRun(n))
		}
	}
	return total
}

// workOfLongRun estimates one run of n faults at full size in the batch model, which can exceed the whole budget. It is
// 0 if the flow model simulates such a run.
func (s *search) workOfLongRun(n int) work.Units {
	spec := s.peak.WithRuns(1)
	spec.Duration = time.Duration(n) * s.limits.Duration
	if model, _ := models.ChooseModel(spec, s.modelFor(spec)); model != modelname.Batch {
		return 0
	}
	return work.Units(batch.EstimateWork(spec))
}

// shareOf converts work to a share of the search's progress.
func (s *search) shareOf(units work.Units) float64 {
	const shareOfStages = 0.95 // The tests of what prevents each loss follow.
	return shareOfStages * min(1, float64(units)/float64(max(1, s.expected)))
}
