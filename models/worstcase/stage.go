package worstcase

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"runtime"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/trials"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/progress"
	"github.com/kafkasim/kafkasim/sim/work"
)

// losses are numbers of records at the user's size.
type losses [result.LossMeasureCount]float64

func countLosses(valueOf func(metric string) float64) (l losses) {
	for m := range result.LossMeasureCount {
		for _, metric := range m.CountedMetrics() {
			l[m] += valueOf(metric)
		}
	}
	return l
}

// A trial is a sequence that was simulated.
type trial struct {
	sequence
	losses losses
	older  losses // the part of losses that was written before the run
	// lostMetrics are the kinds of loss that occurred. It is set only in a small copy.
	lostMetrics []string
	spec        *scenario.Spec
	set         *result.Set // nil unless the stage is at full size
}

// A stage simulates sequences at one level of detail, each at most once.
type stage struct {
	*search
	simulate     func(context.Context, sequence) (trial, error)
	batchSize    int // It does not depend on the number of cores, because the results must not.
	isAtFullSize bool
	isOfAllDisks bool

	trials  []trial
	isTried map[string]bool
	budget  work.Units // what is left of it
}

// run simulates all candidates, even if that exceeds the budget.
func (s *stage) run(ctx context.Context, candidates []sequence) {
	s.runWhile(ctx, candidates, func() bool { return true })
}

func (s *stage) hasBudget() bool { return s.budget > 0 }

// accepts reports whether a sequence is new to the stage, and allowed in it.
func (s *stage) accepts(q sequence) bool { return q.isAllowed(s.isOfAllDisks) && !s.isTried[q.key()] }

// runWhile simulates batches of the new candidates, in order, as long as a condition holds.
func (s *stage) runWhile(ctx context.Context, candidates []sequence, condition func() bool) {
	if s.isTried == nil {
		s.isTried = map[string]bool{}
	}
	for len(candidates) > 0 && s.err == nil && condition() {
		var batch []sequence
		for ; len(candidates) > 0 && len(batch) < s.batchSize; candidates = candidates[1:] {
			if q := candidates[0]; s.accepts(q) {
				s.isTried[q.key()] = true
				batch = append(batch, q)
			}
		}
		s.runBatch(ctx, batch)
	}
}

func (s *stage) runBatch(ctx context.Context, batch []sequence) {
	done := make([]trial, len(batch))
	jobs := make([]trials.Trial, len(batch))
	for i, q := range batch {
		share := 0.0 // Short runs count only when they have finished.
		if s.isAtFullSize {
			share = s.shareOf(s.workOfSequence(q))
		}
		jobs[i].Simulate = func() (_ *result.Set, err error) {
			done[i], err = s.simulate(progress.Part(ctx, share), q)
			return done[i].set, err
		}
	}
	var outcomes []trials.Outcome
	for atOnce := range slices.Chunk(jobs, s.runsAtOnce()) {
		outcomes = append(outcomes, new(trials.Runner).Run(atOnce...)...)
	}
	for i, o := range outcomes {
		if o.Err != nil {
			s.err = cmp.Or(ctx.Err(), fmt.Errorf("%s: %w", strings.Join(batch[i].story(), "; "), o.Err))
			return
		}
		s.budget -= s.record(ctx, &done[i])
		if !s.isAtFullSize {
			done[i].set = nil
		}
		s.trials = append(s.trials, done[i])
	}
}

// runsAtOnce returns how many runs are handed to the cores together.
func (s *stage) runsAtOnce() int {
	if s.Workers > 0 && s.Workers < runtime.GOMAXPROCS(0) {
		return s.Workers
	}
	return s.batchSize
}

func largestLoss(all []trial, m result.LossMeasure) (most float64) {
	for i := range all {
		most = max(most, all[i].losses[m])
	}
	return most
}

// rank returns the trials of up to n faults that lose records, the worst first. Losses within 5 % of the largest one's
// simulated records count as equal, and the simplest of those sequences leads.
func rank(all []trial, m result.LossMeasure, n int) []trial {
	const tolerance = 0.95
	all = slices.DeleteFunc(slices.Clone(all), func(t trial) bool { return len(t.steps) > n || t.losses[m] == 0 })
	if len(all) == 0 {
		return nil
	}

	worst := slices.MaxFunc(all, func(a, b trial) int { return cmp.Compare(a.losses[m], b.losses[m]) })
	least := worst.older[m] + float64(tolerance*(worst.losses[m]-worst.older[m]))
	complexity := func(t *trial) int {
		if t.losses[m] < least {
			return math.MaxInt
		}
		return t.complexity()
	}
	slices.SortStableFunc(all, func(a, b trial) int {
		return cmp.Or(cmp.Compare(complexity(&a), complexity(&b)), cmp.Compare(b.losses[m], a.losses[m]))
	})
	return all
}

// worstShapes returns, for each measure in turn, the worst sequences of up to count different shapes.
func worstShapes(all []trial, n, count int) []sequence {
	var lists [result.LossMeasureCount][]sequence
	for m := range result.LossMeasureCount {
		hasShape := map[string]bool{}
		for _, t := range rank(all, m, n) {
			if len(lists[m]) < count && !hasShape[t.shape()] {
				hasShape[t.shape()] = true
				lists[m] = append(lists[m], t.sequence)
			}
		}
	}
	return interleave(lists[:]...)
}

// improve simulates the variations of the worst sequences, and starts over after each batch because another sequence
// may lead then. It ends when all are tried, or when the condition no longer holds.
func (s *stage) improve(ctx context.Context, n int, vary func(sequence) []sequence, condition func() bool) {
	for before := -1; len(s.trials) > before; {
		before = len(s.trials)
		var lists [][]sequence
		for _, q := range worstShapes(s.trials, n, 1) {
			lists = append(lists, vary(q))
		}
		s.runWhile(ctx, interleave(lists...), func() bool { return len(s.trials) == before && condition() })
	}
}

// explore improves the worst sequences within the budget, and then varies those that led in the previous stage. A loss
// can depend on a race, such as which broker registers first, so one run without it does not rule it out.
func (s *stage) explore(ctx context.Context, n int, vary func(sequence) []sequence, formerLeaders []sequence) {
	s.improve(ctx, n, vary, s.hasBudget)
	for _, q := range formerLeaders {
		s.runWhile(ctx, vary(q), s.hasBudget)
		s.improve(ctx, n, vary, s.hasBudget)
	}
}
