package planning

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/study/analyses"
	"github.com/kafkasim/kafkasim/internal/study/continuation"
	"github.com/kafkasim/kafkasim/internal/study/exact"
	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/plan/peak"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/capacity"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/work"
)

// maxWorkPerPeakTrial limits the runs of one simulation of `plan --traffic`. The first run is always simulated.
const maxWorkPerPeakTrial = 4 * work.PerCPUSecond

// NewPeakSearch returns a search that only calculates. The first catalogue is that of the cluster.
// parseWith parses the cluster's scenario with further overrides.
func NewPeakSearch(
	parseWith func(...scenario.Override) (*scenario.Spec, error),
	cluster *capacity.Cluster,
	catalogues []*plan.Catalogue,
	traffic scenario.Traffic,
) *peak.Search {
	search := &peak.Search{
		Traffic: traffic, Demand: cluster.PlanningRequest.Demand, Catalogue: catalogues[0], Others: catalogues[1:],
	}
	if size := cluster.BrokerCapacity.DiskSize; size != cluster.Spec.Clusters[0].Brokers[0].Hardware.Disk {
		search.Overrides = []scenario.Override{
			{Path: cluster.Spec.Clusters[0].OverridePath() + ".hardware.disk", Value: format.ExactBinaryBytes(size)},
		}
	}
	search.Overrides = append(search.Overrides, search.Demand.TieringOverrides(cluster.Spec)...)
	search.Parse = func(overrides ...scenario.Override) (*scenario.Spec, error) {
		spec, err := parseWith(overrides...)
		if err == nil { // The rewritten source may have lost its comments.
			spec.Guesses = slices.DeleteFunc(slices.Clone(cluster.Spec.Guesses), func(g scenario.Guess) bool {
				return capacity.IsOverridden(g, overrides)
			})
		}
		return spec, err
	}
	search.Limits = func(spec *scenario.Spec, b *plan.BrokerCapacity) []plan.Limit {
		return cluster.LimitsOf(spec, b, traffic.For)
	}
	return search
}

// AnswerPeak runs a search with simulations, and stores its answer in page.
func (r *Runner) AnswerPeak(ctx context.Context, search *peak.Search, page *capacity.PeakPage) (Status, error) {
	ctx, cancel := context.WithTimeout(ctx, r.MaxTime)
	defer cancel()
	if !r.SkipsSimulation {
		search.Simulate = func(spec *scenario.Spec) (*result.Set, error) { return r.simulatePeak(ctx, spec) }
		search.FindFix = func(spec *scenario.Spec, set *result.Set) []scenario.Override {
			return r.findSafeFix(ctx, spec, set)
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
	case answer.Err != nil && ctx.Err() != nil:
		page.NotSimulatedReason = fmt.Sprintf("it takes longer than %v; allow more with --max-time %.0fm",
			r.MaxTime, math.Ceil(10*r.MaxTime.Minutes()))
	case answer.Err != nil:
		page.NotSimulatedReason = answer.Err.Error()
	}
	outcomes := map[result.Verdict]Outcome{result.Fail: Failed, result.Inconclusive: Inconclusive}
	return Status{Outcome: outcomes[page.Verdict()]}, nil
}

// simulatePeak simulates a trial. It runs the further analyses, which take far longer, only if the scenario's own runs
// miss no objective.
func (r *Runner) simulatePeak(ctx context.Context, spec *scenario.Spec) (*result.Set, error) {
	set, err := r.simulateOwnRuns(ctx, spec)
	if err != nil || len(spec.FurtherAnalyses()) == 0 || missesObjective(set) {
		return set, err
	}
	own := set.Objectives
	err = analyses.Add(ctx, spec, set, analyses.Options{
		Simulator: models.Simulate, Model: models.Options{Workers: 1, Cache: r.Cache},
	})
	for i := range own { // Keep the verdicts of simulatePeakWithoutBaselines.
		if scenario.IsOfOwnRuns(own[i].Metric) {
			set.Objectives[i] = own[i]
		}
	}
	return set, err
}

func missesObjective(set *result.Set) bool {
	return slices.ContainsFunc(set.Objectives, func(o result.ObjectiveResult) bool { return o.IsBeyondLimit() })
}

// simulateOwnRuns simulates a scenario in the model that `kafkasim run` would choose, with as many of its runs as fit
// into maxWorkPerPeakTrial. It is safe for concurrent use.
func (r *Runner) simulateOwnRuns(ctx context.Context, spec *scenario.Spec) (*result.Set, error) {
	model, err := models.ChooseModel(spec, modelname.Auto)
	if err != nil {
		return nil, err
	}
	if model == modelname.Flow && canSkipBaselines(spec) {
		return r.simulatePeakWithoutBaselines(ctx, spec)
	}
	simulate := func(runs int) (*result.Set, error) {
		fewer := *spec
		fewer.Replications = runs
		set, err := r.Simulate(ctx, &fewer, Simulation{ModelName: model, HidesProgress: true, NeedsMargins: true})
		return set, cmp.Or(err, ctx.Err())
	}
	if model == modelname.Yearly {
		return simulate(spec.Replications)
	}
	set, err := simulate(1)
	if err != nil {
		return nil, err
	}
	perRun := set.Work.Total()
	if len(spec.Faults) == 0 { // Further runs need no new samples.
		perRun = set.Work.Own()
	}
	if runs := min(spec.Replications, int(maxWorkPerPeakTrial/max(1, perRun))); runs > 1 {
		set, err = simulate(runs)
	}
	if err != nil || missesObjective(set) {
		return set, err
	}
	err = exact.Options{Mode: exact.IfAffordable, Model: models.Options{Workers: 1, Cache: r.Cache}}.Add(ctx, spec, set)
	objectives.Evaluate(set, spec)
	return set, err
}

// canSkipBaselines reports whether the latency and lag of healthy clients cannot change the verdict of any objective.
// Sampling them takes nearly all the time of the flow model.
func canSkipBaselines(spec *scenario.Spec) bool {
	const minLagSeconds = 30 // A group that keeps up lags by far less than minLagSeconds.
	return !slices.ContainsFunc(spec.Objectives, func(o scenario.Objective) bool {
		if !scenario.IsOfOwnRuns(o.Metric) {
			return false
		}
		switch name, _ := result.SplitMetricName(o.Metric); name {
		case metricname.LagTime, metricname.ProduceStall:
			return o.Aggregate != scenario.AggregateMax || o.Value < minLagSeconds
		case metricname.DiskUsed, metricname.RecordsLostAcked:
			return o.Aggregate == scenario.AggregateProbability
		default: // After a fault, only a complete run detects producers that queue up behind recovering replicas.
			return len(spec.Faults) > 0 || !strings.HasPrefix(name, "records.lost.")
		}
	})
}

// simulatePeakWithoutBaselines returns the first run that misses an objective, or else the first run.
func (r *Runner) simulatePeakWithoutBaselines(
	ctx context.Context,
	spec *scenario.Spec,
) (first *result.Set, err error) {
	var meter work.Meter
	for run, spent := 0, work.Units(0); run < spec.Replications && spent < maxWorkPerPeakTrial; run++ {
		set, err := models.RerunCountsOnly(ctx, spec,
			models.Options{Plane: modelname.Flow, Workers: 1, Cache: r.Cache}, run)
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return nil, err
		}
		peak.MarkOmissions(set, spec)
		if err := continuation.AddForRun(ctx, spec, rerun.Run{Set: set}, run, r.Cache); err != nil {
			return nil, err
		}
		objectives.Evaluate(set, spec)
		for i := range set.Objectives { // Without baselines, only a group that falls behind has any lag.
			o := &set.Objectives[i]
			name, _ := result.SplitMetricName(o.Metric)
			if name == metricname.LagTime && o.Verdict == result.NoData && len(spec.Groups) > 0 &&
				set.FindOmission(o.Metric) == nil {
				o.Verdict = result.Pass
			}
		}
		if missesObjective(set) {
			return set, nil
		}
		first, spent = cmp.Or(first, set), spent+meter.Add(set.Work)
	}
	return first, nil
}

// findSafeFix returns the overrides of the first fix for a failed simulation that neither deletes data nor weakens a
// guarantee, with the later steps of its series. It returns nil if there is none.
func (r *Runner) findSafeFix(
	ctx context.Context,
	spec *scenario.Spec,
	set *result.Set,
) (overrides []scenario.Override) {
	if set.Plane == modelname.Yearly {
		return nil
	}
	fewer := *spec
	fewer.Replications = set.Replications
	set, err := r.Simulate(ctx, &fewer, Simulation{ModelName: set.Plane, HidesProgress: true, FindsRootCause: true})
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
