package worstcase

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/work"
)

// markProven notes the configurations whose bound for n faults is 0. An objective on the total loss needs the whole
// search, because failed sends are never ruled out.
func (s *search) markProven(n int) {
	limitsTotal := slices.ContainsFunc(s.original.Objectives, func(o scenario.Objective) bool {
		base, _ := result.SplitMetricName(o.Metric)
		return base == result.TotalLoss.Metric()
	})
	if !s.TrustsBounds || limitsTotal {
		return
	}

	_, safe := s.calculateBounds(s.peak, &result.WorstCase{Faults: n})
	isAtRisk := func(x stream) bool { return !slices.Contains(safe, s.peak.Topics[x.topicIndex].Name) }
	for _, c := range s.copies {
		if !slices.ContainsFunc(c.streams, isAtRisk) {
			c.provenFaults = n
		}
	}
}

func (s *search) unprovenCount(n int) (count int) {
	for _, c := range s.copies {
		if n > c.provenFaults {
			count++
		}
	}
	return count
}

// findFailedSends simulates the few sequences of n faults that decide the total loss if acknowledged records are safe.
// Sends fail while a leader keeps its partitions but cannot serve them, while too few replicas are left, and in a
// crashed producer.
func (c *copySearch) findFailedSends(ctx context.Context, n int) {
	var candidates []sequence
	for _, e := range c.events {
		blocksWrites := e == cut(producers) || e == cut(otherBrokers) || e == event{kind: scenario.BrokerCrash} ||
			(c.fencesSeveralBrokers(e) && e.spared <= 1)
		if !blocksWrites && e.role != producer && e.role != zone {
			continue
		}

		steps := make([]step, n)
		for i := range steps {
			steps[i] = step{event: e, target: i}
		}
		candidates = append(candidates, c.newSequence(steps...))
	}

	// The worst single fault can also strike again.
	if singles := rank(c.extension.trials, result.TotalLoss, 1); len(singles) > 0 {
		again := singles[0].steps[0]
		again.start = afterRecovery
		candidates = append(candidates, c.newSequence(slices.Repeat([]step{again}, n)...))
	}
	c.extension.run(ctx, candidates)
}

// modelFor returns the model for a sequence at full size. It is the one that `kafkasim run` chooses, unless that is slow
// and only sends can fail: their number over minutes is a matter of rates.
func (s *search) modelFor(q sequence, spec *scenario.Spec) string {
	isSlow := batch.EstimateWork(spec) > float64(work.PerCPUSecond)
	if _, err := models.ChooseModel(spec, modelname.Flow); err == nil && isSlow && s.unprovenCount(len(q.steps)) == 0 {
		return modelname.Flow
	}
	return modelname.Auto
}
