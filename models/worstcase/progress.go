package worstcase

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/progress"
	"github.com/kafkasim/kafkasim/sim/work"
)

// ExpectedWork estimates the work of Search. It is 0 if the search cannot start.
func ExpectedWork(spec *scenario.Spec, o Options) work.Units {
	o.Cache = cmp.Or(o.Cache, new(models.Cache))
	s, err := newSearch(spec, storedIn(spec, o), backlogs{}, o)
	if err != nil {
		return 0
	}
	return s.expected
}

func (s *search) expectedWork() (total work.Units) {
	const perShortList = work.PerCPUSecond / 4
	const requiredRuns = 3 // at full size, whatever the budget: one for each measure

	listed := s.shortListed()
	for n := 1; n <= s.Faults; n++ {
		b := s.budgetFor(n)
		var atFullSize work.Units
		for _, c := range s.copies {
			if c.needsFullSearch && !c.isProven {
				total += b.screening + b.extension
				atFullSize = b.fullSize
			} else if c.needsFullSearch || slices.Contains(listed, c) {
				total += perShortList
			}
		}
		if !s.isAllProven() {
			total += max(atFullSize, requiredRuns*s.workOfLongRun(n))
		}
	}
	return total
}

// workOfLongRun is workInBatchModel for n faults of the full duration.
func (s *search) workOfLongRun(n int) work.Units {
	spec := s.peak.WithRuns(1)
	spec.Duration = time.Duration(n) * s.limits.Duration
	return workInBatchModel(spec, s.isAllProven())
}

// workOfSequence is workInBatchModel for a sequence.
func (s *search) workOfSequence(q sequence) work.Units {
	spec, err := q.fullSize()
	if err != nil {
		return 0 // The run reports the error.
	}
	return workInBatchModel(spec, s.failsOnlySends(q))
}

// workOfUntried sums workOfSequence over the distinct candidates that the stage would simulate.
func (s *stage) workOfUntried(candidates []sequence) (total work.Units) {
	isCounted := map[string]bool{}
	for _, q := range candidates {
		if key := q.key(); !isCounted[key] && s.accepts(q) {
			isCounted[key] = true
			total += s.workOfSequence(q)
		}
	}
	return total
}

// workInBatchModel estimates one run at full size, which can exceed the whole budget. It is 0 if the flow model
// simulates the run.
func workInBatchModel(spec *scenario.Spec, onlySendsFail bool) work.Units {
	if model, _ := models.ChooseModel(spec, modelFor(spec, onlySendsFail)); model != modelname.Batch {
		return 0
	}
	return work.Units(batch.EstimateWork(spec))
}

// beginPhaseOfLongRuns starts a new phase for the rest of the search, if the required runs of n faults at full size may
// need much more than the expected work. That is known only now, because the duration of a sequence decides its model.
func (s *search) beginPhaseOfLongRuns(ctx context.Context, n int) context.Context {
	const minExcess = 5 * work.PerCPUSecond

	required := s.full.workOfUntried(slices.Concat(worstShapes(s.estimates(""), n, 1), s.otherRequiredSequences(n)))
	required += s.allDisks.workOfUntried(s.lossesOfAllDisks(n))
	left := s.expected - s.spent // It is negative if earlier runs have exceeded the estimate.
	if required == 0 || required < left+minExcess {
		return ctx
	}
	s.spent = 0
	s.expected = required + max(0, left)
	return progress.BeginSearch(ctx, "continuing the search for the worst faults")
}

// shareOf converts work to a share of the search's progress.
func (s *search) shareOf(units work.Units) float64 {
	const shareOfStages = 0.95 // The tests of what prevents each loss follow.
	return shareOfStages * min(1, float64(units)/float64(max(1, s.expected)))
}
