package plan

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/internal/plan/peak"
	"github.com/kafkasim/kafkasim/internal/plan/planpage"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// newPeakSearch returns a search that only calculates.
func (c *ExistingCluster) newPeakSearch(traffic scenario.Traffic) *peak.Search {
	search := &peak.Search{
		Traffic: traffic, Demand: c.PlanningRequest.Demand, Catalogue: c.catalogues[0], Others: c.catalogues[1:],
	}
	if size := c.BrokerCapacity.DiskSize; size != c.Spec.Clusters[0].Brokers[0].Hardware.Disk {
		search.Overrides = []scenario.Override{
			{Path: c.Spec.Clusters[0].OverridePath() + ".hardware.disk", Value: format.ExactBinaryBytes(size)},
		}
	}
	search.Overrides = append(search.Overrides, search.Demand.TieringOverrides(c.Spec)...)

	search.Parse = func(overrides ...scenario.Override) (*scenario.Spec, error) {
		spec, err := c.workload.Source.ParseWith(overrides...)
		if err == nil { // The rewritten source may have lost its comments.
			spec.Guesses = slices.DeleteFunc(slices.Clone(c.Spec.Guesses), func(g scenario.Guess) bool {
				return planpage.IsOverridden(g, overrides)
			})
		}
		return spec, err
	}
	search.Limits = func(spec *scenario.Spec, b *sizing.BrokerCapacity) []sizing.Limit {
		return c.LimitsOf(spec, b, traffic.For)
	}
	return search
}

// AnswerPeak runs a search with simulations, and stores its answer in page.
func (r *Runner) AnswerPeak(ctx context.Context, search *peak.Search, page *planpage.PeakPage) (Status, error) {
	ctx, cancel := context.WithTimeout(ctx, r.MaxTime)
	defer cancel()

	if !r.SkipsSimulation {
		search.Judge = func(spec *scenario.Spec, effort budget.Effort) (*peak.Trial, error) {
			judged, err := r.Judge(ctx, spec, study.Options{Effort: effort})
			findFix := func() []scenario.Override { return r.findSafeFix(ctx, judged) }
			return &peak.Trial{Spec: spec, Results: judged.Set, FindFix: findFix}, cmp.Or(err, ctx.Err())
		}
	}

	answer, err := search.Run()
	if err != nil {
		return Status{}, err
	}
	page.Answer = answer

	switch {
	case errors.Is(ctx.Err(), context.Canceled):
		page.NotSimulatedReason = "the command was interrupted"
		return earlyStopStatus(ctx, "not all simulations have finished"), nil
	case ctx.Err() != nil && !r.SkipsSimulation:
		page.NotSimulatedReason = fmt.Sprintf("it takes longer than %v; allow more with --max-time %.0fm",
			r.MaxTime, math.Ceil(10*r.MaxTime.Minutes()))
	case answer.Err != nil:
		page.NotSimulatedReason = answer.Err.Error()
	}

	outcomes := map[result.Verdict]Outcome{result.Fail: Failed, result.Inconclusive: Inconclusive}
	return Status{Outcome: outcomes[page.Verdict()]}, nil
}

// findSafeFix returns the overrides of the first fix for a failed simulation that neither deletes data nor weakens a
// guarantee, with the later steps of its series. It returns nil if there is none.
func (r *Runner) findSafeFix(ctx context.Context, judged *study.Result) (overrides []scenario.Override) {
	if judged.Set.Plane == modelname.Yearly {
		return nil
	}
	set, err := r.Explain(ctx, judged)
	if err != nil || set.Cause == nil {
		return nil
	}

	var texts []string
	for _, fix := range set.Cause.Cures {
		if fix.Class != result.WeakeningFix && (texts == nil || fix.StepNumber > 1) {
			texts = fix.Overrides
		}
	}
	for _, text := range texts {
		if o, err := parse.OverrideFlag(text); err == nil {
			overrides = append(overrides, o)
		}
	}
	return overrides
}
