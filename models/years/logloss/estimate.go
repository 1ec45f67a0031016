package logloss

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/cache"
)

// A Loss is what one combination of faults costs a partition, either by wiping its log or by losing its tail.
type Loss struct {
	Faults        []int // indexes into Spec.Faults, in ascending order
	IsHumanError  bool
	PerYear       float64
	Mean          Outcome
	RelativeError float64 // the standard error of the integration, which all losses of a category share
	Example       []Outage
}

// Losses fall into categories of very different sizes, each of which must be precise: tails, wipes, and the wipes that
// involve a human error.
const (
	tails = iota
	wipes
	humanWipes
	categoryCount
)

const (
	firstRoundFailures     = 8192
	targetRelativeError    = 0.007
	maxFailuresPerSequence = 8192
	maxSequenceTime        = 100 * scenario.Year // far from an overflow
	// maxFollowedFailures keeps the cost of a long sequence linear. Beyond it, failures that are over are forgotten.
	maxFollowedFailures = 8
)

// Estimate returns the losses of a partition, by importance sampling of the sequences of overlapping failures (Nicola
// et al., Fast simulation of highly dependable systems with general failure and repair processes, IEEE Transactions on
// Computers 42, 1993).
//
// Each round doubles the number of drawn failures, up to maxFailures, and prefers those that contributed most to
// the last (Rubinstein and Kroese, The Cross-Entropy Method, 2004). Only the last round counts. The result is invalid if ctx ends.
func (p *Partition) Estimate(ctx context.Context, all []Failure, seed uint64, maxFailures int) []Loss {
	if !p.canLoseRecords(all) {
		return nil
	}

	// The function returns no error. A canceled estimate is not stored.
	losses, _ := cache.Get(ctx, []any{p, all, seed, maxFailures}, func(ctx context.Context) ([]Loss, error) {
		return p.sampleLosses(ctx, all, seed, maxFailures), nil
	})
	return losses
}

func (p *Partition) sampleLosses(ctx context.Context, all []Failure, seed uint64, maxFailures int) []Loss {
	s := newSampler(p, all, seed)
	for n := firstRoundFailures; ; n *= 2 {
		r := newRound()
		for r.failures < n && ctx.Err() == nil {
			s.addSequence(r)
		}
		if 2*n > maxFailures || (n > firstRoundFailures && r.isPrecise()) {
			return r.finish(s.perYear)
		}
		s.adaptTo(r)
	}
}

// canLoseRecords reports false if the guarantees exclude a loss: with acks=all and clean elections, only the loss of a
// replica's data can remove acknowledged records.
func (p *Partition) canLoseRecords(all []Failure) bool {
	return slices.ContainsFunc(all, func(f Failure) bool {
		return !p.HasAcksAll || p.AllowsUncleanElection || f.kind.Traits().DestroysData || f.emptied > 0
	})
}
