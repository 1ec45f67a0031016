package check

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/internal/check/gate"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/worstcase"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// minPairedRuns is the minimum number of runs used to compare two versions of a scenario with the
// same random seeds. The significance level is divided among all comparisons. With ten scenarios
// and twenty metrics, fewer runs could never show a significant difference.
const minPairedRuns = 16

// errMaxTimeExceeded reports that --max-time expired before a scenario's first run finished.
var errMaxTimeExceeded = errors.New("the time limit expired before the first run finished")

// simulateCurrentAndBaseline simulates a scenario and stores the results in the in parameter. If
// the scenario's version in the baseline file differs, that version is also simulated, with the
// same number of runs. An update accepts every change, so it needs only the current version.
func (ck *scenarioChecker) simulateCurrentAndBaseline(ctx context.Context, b *Scenario, in *gate.Input) error {
	paired := b.baselineSpec != nil && !in.IsUnchanged && !ck.opts.UpdatesBaseline
	ck.modelName = ck.chooseModel(b, paired)
	ck.analyses = b.Spec.FurtherAnalyses()
	ck.distrustsBounds = paired && (study.LimitsWorstTotal(b.Spec) || study.LimitsWorstTotal(b.baselineSpec))
	ck.worstCaseUse = chooseWorstCaseUse(b, paired)

	start := ck.opts.Now()
	// Give this scenario an equal share of the time that is left for all remaining simulations.
	share := ck.deadline.Sub(start) / time.Duration(ck.remainingEvaluationCount)
	set, first, err := ck.simulateUntilConclusive(ctx, b.Spec, paired, share)
	if err != nil {
		return err
	}
	in.Current.Set, in.CurrentKeyMetrics = set, gate.KeyMetricValues(first)

	if !paired && !in.IsUnchanged {
		return nil
	}
	aligned, renamed := b.changeFromBaseline.ApplyRenames(b.baselineSpec, b.Spec)
	before := set
	if paired {
		if before, err = ck.simulateBaseline(ctx, b, aligned, renamed, set); err != nil {
			return err
		}
	}

	if !set.Partial && !before.Partial && mixesSearches(set, before) {
		if set, before, err = ck.searchInFull(ctx, b.Spec, aligned, set, before); err != nil {
			return err
		}
	}

	sets, err := result.AlignRetentions(ctx, set, before)
	if err != nil {
		return err
	}
	in.Current.Set = sets[0]
	in.Baseline = &gate.ScenarioResult{Spec: aligned, Set: withVerdicts(sets[1], aligned)}
	return nil
}

// chooseWorstCaseUse asks for the full search if a change can alter which sequences are the worst.
func chooseWorstCaseUse(b *Scenario, isPaired bool) study.WorstCaseUse {
	if !isPaired || b.Spec.SearchedFaults() == 0 {
		return study.ForVerdicts
	}
	before := *b.baselineSpec
	before.Seed = b.Spec.Seed
	if worstcase.HaveSameSmallCopies(b.Spec, &before) {
		return study.ForVerdicts
	}
	return study.ForComparison
}

// mixesSearches reports whether a worst loss comes from the full search in one version and from the short list in the
// other, which could hide a regression.
func mixesSearches(current, baseline *result.Set) bool {
	for i := range min(len(current.WorstCases), len(baseline.WorstCases)) {
		for _, now := range current.WorstCases[i].Scopes() {
			was := baseline.WorstCases[i].ScopeOf(now.Labels())
			if was != nil && was.Total.IsLowerBound != now.Total.IsLowerBound {
				return true
			}
		}
	}
	return false
}

// searchInFull returns the results of both versions with the worst cases of the full search. If one search does not
// finish, both keep their worst cases and verdicts, and the baseline is partial, so that the comparison is inconclusive.
func (ck *scenarioChecker) searchInFull(
	ctx context.Context, spec, baselineSpec *scenario.Spec, current, baseline *result.Set,
) (newCurrent, newBaseline *result.Set, err error) {
	requests := []Simulation{
		ck.pairedSimulation(*spec, spec, spec.Replications),
		ck.baselineSimulation(*baselineSpec, spec, current),
	}
	requests[0].LaterCount = 1

	searched := []*result.Set{current, baseline}
	for i, request := range requests {
		request.Options.Runs = new(*searched[i].WithoutWindows()) // It includes the parts of the skipped steps.
		request.Options.Skip = study.Steps{study.Windows: true, study.Year: true, study.AssumedELR: true}
		request.Options.WorstCaseUse = study.ForComparison
		if searched[i], err = ck.simulate(ctx, request); err != nil {
			return nil, nil, err
		}
		if searched[i].Partial {
			unfinished := *baseline
			unfinished.Partial = true
			return current, &unfinished, nil
		}
	}
	return searched[0], searched[1], nil
}

// simulateBaseline simulates the baseline's version of a scenario with the current seed and the
// current topic and client names. Random numbers are derived from the seed and these names, so both
// versions get the same random numbers.
func (ck *scenarioChecker) simulateBaseline(
	ctx context.Context,
	b *Scenario,
	aligned *scenario.Spec,
	renamed bool,
	current *result.Set,
) (*result.Set, error) {
	run := func(spec scenario.Spec) (*result.Set, error) {
		return ck.simulate(ctx, ck.baselineSimulation(spec, b.Spec, current))
	}

	if !renamed || len(aligned.Alerts) == 0 {
		return run(*aligned)
	}

	// The baseline's alert rules select time series by the old topic and group names. Evaluate the
	// rules in a separate simulation that keeps the old names.
	original, err := run(*b.baselineSpec)
	if err != nil {
		return nil, err
	}

	withoutRules := *aligned
	withoutRules.Alerts = nil
	set, err := run(withoutRules)
	if err == nil {
		set.Alerts = original.Alerts
		set.Partial = set.Partial || original.Partial
	}
	return set, err
}

// baselineSimulation returns the request for the baseline's version, given the current version and its result.
func (ck *scenarioChecker) baselineSimulation(
	version scenario.Spec,
	spec *scenario.Spec,
	current *result.Set,
) Simulation {
	request := ck.pairedSimulation(version, spec, current.Replications)
	request.DisplayName += " (baseline)"
	request.Options.Analyses = ck.analyses
	return request
}

// withVerdicts returns a shallow copy of the simulation results in which the objectives of spec
// have been evaluated. The verdicts in the original results are not changed.
func withVerdicts(set *result.Set, spec *scenario.Spec) *result.Set {
	clone := *set
	objectives.Evaluate(&clone, spec)
	return &clone
}

// simulateUntilConclusive doubles the number of runs until more runs cannot change the verdicts or
// the scenario's time budget is spent. It returns two results: set covers all runs, and first
// covers only the number of runs that the scenario configures. A paired check stores no figures, so both are the same.
func (ck *scenarioChecker) simulateUntilConclusive(
	ctx context.Context,
	spec *scenario.Spec,
	paired bool,
	share time.Duration,
) (set, first *result.Set, err error) {
	start := ck.opts.Now()
	if ck.modelName == modelname.Flow {
		share /= 3 // The windows of each version get as much as the runs.
	}
	// The runs get as much of the time as each further analysis of each of the two versions.
	deadline := start.Add(share / time.Duration(1+2*len(ck.analyses)))

	nextRunCount := func(done *result.Set) int {
		objectives.Evaluate(done, spec)
		first = cmp.Or(first, done)

		n := done.Replications
		enough := !paired || n >= minPairedRuns
		if enough && areVerdictsFinal(objectives.EvaluateBeforeWindows(done, spec), n) {
			return n
		}

		// Estimate how long doubling the number of runs would take: as long as the runs so far. In
		// a comparison with the baseline, the baseline version must then do the doubled number of
		// runs too, so the total is three times the elapsed time.
		extraTime := ck.opts.Now().Sub(start)
		if paired {
			extraTime *= 3
		}
		if n >= minPairedRuns && ck.opts.Now().Add(extraTime).After(deadline) {
			return n
		}
		return 2 * n
	}

	request := ck.pairedSimulation(*spec, spec, spec.Replications)
	request.Options.Model.DesiredRunCount = nextRunCount
	if paired {
		request.LaterCount = 1
	}
	set, err = ck.simulate(ctx, request)
	if err != nil {
		return nil, nil, err
	}

	if paired || first == nil || first.Replications == set.Replications || set.Partial {
		return set, set, nil
	}

	first.ShareAnalysesOf(set) // They run once, after the last round.
	if set.BatchCheck == nil {
		return set, first, nil
	}

	// The windows depend on the runs, so the first runs need their own.
	request = ck.pairedSimulation(*spec, spec, spec.Replications)
	request.Options.Runs = first
	request.Options.Skip = study.FurtherAnalyses()
	if first, err = ck.simulate(ctx, request); err != nil {
		return nil, nil, err
	}
	set.Partial = first.Partial
	return set, first, nil
}

// areVerdictsFinal reports whether the verdicts are final after n runs, that is, whether no
// inconclusive objective needs more than n runs to be decided.
func areVerdictsFinal(objectives []result.ObjectiveResult, n int) bool {
	return !slices.ContainsFunc(objectives, func(o result.ObjectiveResult) bool {
		return o.Verdict == result.Inconclusive && o.Needs > n
	})
}

// pairedSimulation returns the request for a version of a scenario, with the random numbers of the current version.
func (ck *scenarioChecker) pairedSimulation(version scenario.Spec, current *scenario.Spec, runs int) Simulation {
	version.Seed = current.Seed
	request := Simulation{Spec: version.WithRuns(runs), DisplayName: current.Name, Deadline: ck.deadline}
	request.Options.Model.Plane = ck.modelName
	request.Options.Model.RefinesFailedSends = true // A rise is a regression, with or without an objective.
	request.Options.DistrustsBounds = ck.distrustsBounds
	request.Options.WorstCaseUse = ck.worstCaseUse
	request.Options.Skip[study.Windows] = study.IsModelFixed(ck.opts.ModelName)
	if runs > current.Replications { // The flow model has added samples with the runs.
		request.Options.Model.SamplesPerIncident = runs
	}
	return request
}

// simulate returns errMaxTimeExceeded if no run finishes before the request's deadline.
func (ck *scenarioChecker) simulate(ctx context.Context, request Simulation) (*result.Set, error) {
	set, err := ck.opts.Simulate(ctx, request)
	if err != nil || set == nil {
		return nil, cmp.Or(err, errMaxTimeExceeded)
	}
	return set, nil
}

// chooseModel returns the model for a scenario and its version in the baseline. A baseline keeps its model
// until it is updated, if that model supports the scenario.
func (ck *scenarioChecker) chooseModel(b *Scenario, isPaired bool) string {
	current := *b.Spec
	stored := ""
	specs := []*scenario.Spec{&current}
	if b.baselineSpec != nil && !ck.opts.UpdatesBaseline {
		stored = b.changeFromBaseline.Entry.Model
	}
	if isPaired {
		current.Replications = max(current.Replications, minPairedRuns)
		before := *b.baselineSpec
		before.Replications = current.Replications // as in simulateBaseline
		specs = append(specs, &before)
	}
	return models.ChooseCommonModel(specs, ck.opts.ModelName, stored)
}
