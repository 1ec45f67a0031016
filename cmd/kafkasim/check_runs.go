package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare/gate"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// familywiseAlpha is the family-wise significance level of `kafkasim check`: the accepted
// probability of falsely reporting a regression in at least one metric of any checked scenario.
const familywiseAlpha = 0.05

// minPairedRuns is the minimum number of runs used to compare two versions of a scenario with the
// same random seeds. The significance level is divided among all comparisons. With ten scenarios
// and twenty metrics, fewer runs could never show a significant difference.
const minPairedRuns = 16

// errMaxTimeExceeded reports that --max-time expired before a scenario's first run finished.
var errMaxTimeExceeded = errors.New("the time limit expired before the first run finished")

// A scenarioChecker evaluates the scenarios of one `kafkasim check` invocation.
type scenarioChecker struct {
	*session
	opts              *checkOptions
	deadline          time.Time
	significanceLevel float64
	// simulations left that share the time limit (one per scenario or standard fault), including the current one
	remainingEvaluationCount int
	remainingScenarioCount   int // number of scenarios after the one being evaluated
	reportNotes              []string
	modelName                string // for both versions of the scenario being evaluated
}

// evaluateScenario evaluates a scenario and returns its check reports and the entry to store in the
// baseline file. The entry is empty if not all runs finished.
func (ck *scenarioChecker) evaluateScenario(
	ctx context.Context,
	b *checkedScenario,
) ([]gate.ScenarioReport, gate.BaselineEntry, error) {
	start := time.Now()
	in := gate.Input{
		ScenarioPath:       b.text.name,
		Current:            gate.ScenarioResult{Spec: b.spec},
		SignificanceLevel:  ck.significanceLevel,
		FailOnVersionDrift: ck.opts.failOnVersionDrift,
	}
	if b.baselineSpec != nil {
		in.WeakenedGuarantees = b.changeFromBaseline.WeakenedGuarantees
		in.StrengthenedGuarantees = b.changeFromBaseline.StrengthenedGuarantees
		in.Notes = b.changeFromBaseline.Notes
		in.ComparisonScope = b.changeFromBaseline.ComparisonScope
		in.IsUnchanged = gate.IsScenarioUnchanged(b.baselineSpec, b.spec)
		in.BaselineKeyMetrics = b.changeFromBaseline.Entry.KeyMetricsByName
		// Treat injected faults that are no longer tested as a regression, unless --faults standard
		// replaces them anyway.
		if ck.opts.faultSetName != "standard" {
			in.WeakenedGuarantees = slices.Concat(in.WeakenedGuarantees, b.changeFromBaseline.UntestedFaults)
		}
	}
	if ck.opts.guaranteesOnly {
		return []gate.ScenarioReport{gate.EvaluateWithoutRuns(&in)}, gate.BaselineEntry{}, nil
	}
	if ck.opts.faultSetName == "standard" {
		reports, err := ck.evaluateStandardFaults(ctx, b, &in)
		return reports, gate.BaselineEntry{}, err
	}
	if err := ck.simulateCurrentAndBaseline(ctx, b, &in); errors.Is(err, errMaxTimeExceeded) {
		return []gate.ScenarioReport{gate.EvaluateTimedOut(&in)}, gate.BaselineEntry{}, nil
	} else if err != nil {
		return nil, gate.BaselineEntry{}, err
	}
	c, err := gate.Evaluate(&in)
	c.ElapsedSeconds = time.Since(start).Seconds()
	// Return no baseline entry, because metrics from a partial set of runs are not reproducible.
	if in.Current.Set.Partial {
		return []gate.ScenarioReport{c}, gate.BaselineEntry{}, err
	}
	entry := gate.NewEntry(filepath.ToSlash(b.text.name), b.spec, gate.GuaranteeLines(b.spec), in.CurrentKeyMetrics)
	if model := in.Current.Set.Plane; model != models.ModelOfEarlierReleases(b.spec) {
		entry.Model = model
	}
	return []gate.ScenarioReport{c}, entry, err
}

// simulateCurrentAndBaseline simulates a scenario and stores the results in the in parameter. If
// the scenario's version in the baseline file differs, that version is also simulated, with the
// same number of runs.
func (ck *scenarioChecker) simulateCurrentAndBaseline(ctx context.Context, b *checkedScenario, in *gate.Input) error {
	paired := b.baselineSpec != nil && !in.IsUnchanged
	ck.modelName = ck.chooseModelForCheck(b, paired)
	set, first, err := ck.simulateUntilConclusive(ctx, b.spec, paired)
	if err != nil {
		return err
	}
	in.Current.Set, in.CurrentKeyMetrics = set, gate.KeyMetricValues(first)
	if b.baselineSpec == nil {
		return nil
	}
	aligned, renamed := b.changeFromBaseline.ApplyRenames(b.baselineSpec, b.spec)
	before := set
	if paired {
		if before, err = ck.simulateBaseline(ctx, b, aligned, renamed, set.Replications); err != nil {
			return err
		}
	}
	in.Baseline = &gate.ScenarioResult{Spec: aligned, Set: withVerdicts(before, aligned)}
	return nil
}

// simulateBaseline simulates the baseline's version of a scenario with the current seed and the
// current topic and client names. Random numbers are derived from the seed and these names, so both
// versions get the same random numbers.
func (ck *scenarioChecker) simulateBaseline(
	ctx context.Context,
	b *checkedScenario,
	aligned *scenario.Spec,
	renamed bool,
	runs int,
) (*result.Set, error) {
	run := func(spec scenario.Spec) (*result.Set, error) {
		spec.Seed = b.spec.Seed
		spec.Replications = runs
		return ck.simulateWithDeadline(ctx, &spec, b.spec.Name+" (baseline)", nil)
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
	}
	return set, err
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
// covers only the number of runs that the scenario configures.
func (ck *scenarioChecker) simulateUntilConclusive(
	ctx context.Context,
	spec *scenario.Spec,
	paired bool,
) (set, first *result.Set, err error) {
	start := time.Now()
	// Give this scenario an equal share of the time that is left for all remaining simulations.
	deadline := start.Add(time.Until(ck.deadline) / time.Duration(ck.remainingEvaluationCount))
	nextRunCount := func(done *result.Set) int {
		objectives.Evaluate(done, spec)
		set = done
		if first == nil {
			first = done
		}
		n := done.Replications
		if enough := !paired || n >= minPairedRuns; enough && areVerdictsFinal(done.Objectives, n) {
			return n
		}
		// Estimate how long doubling the number of runs would take: as long as the runs so far. In
		// a comparison with the baseline, the baseline version must then do the doubled number of
		// runs too, so the total is three times the elapsed time.
		extraTime := time.Since(start)
		if paired {
			extraTime *= 3
		}
		if n >= minPairedRuns && time.Now().Add(extraTime).After(deadline) {
			return n
		}
		return 2 * n
	}
	last, err := ck.simulateWithDeadline(ctx, spec, spec.Name, nextRunCount)
	if err != nil {
		return nil, nil, err
	}
	if set == nil { // Time ran out before the configured number of runs finished, so use the partial result.
		set = last
		first = last
	}
	return set, first, nil
}

// areVerdictsFinal reports whether the verdicts are final after n runs, that is, whether no
// inconclusive objective needs more than n runs to be decided.
func areVerdictsFinal(objectives []result.ObjectiveResult, n int) bool {
	for i := range objectives {
		if o := &objectives[i]; o.Verdict == result.Inconclusive && o.Needs > n {
			return false
		}
	}
	return true
}

// simulateWithDeadline simulates spec until it finishes or the checker's deadline passes. If
// nextRunCount is not nil, it is called with the results so far and returns the total number of
// runs wanted.
func (ck *scenarioChecker) simulateWithDeadline(
	ctx context.Context,
	spec *scenario.Spec,
	displayName string,
	nextRunCount func(*result.Set) int,
) (*result.Set, error) {
	if err := checkModelSupport([]*scenario.Spec{spec}, ck.modelName); err != nil {
		return nil, err
	}
	limited, cancel := context.WithDeadline(ctx, ck.deadline)
	defer cancel()
	displayed := *spec
	displayed.Name = displayName
	options := kafkasim.Options{Plane: ck.modelName, Workers: ck.opts.parallelism}
	set, err := ck.simulateForVerdicts(limited, spec, options, ck.newProgressDisplay(&displayed, ck.opts.quiet),
		func(o *models.Options) { o.DesiredRunCount = nextRunCount })
	switch {
	case ctx.Err() != nil:
		return nil, &exitError{exitInterrupted, errors.New("interrupted")}
	case err != nil && !errors.Is(err, context.DeadlineExceeded):
		return nil, fmt.Errorf("%s: %w", displayName, err)
	case set == nil || set.Replications == 0:
		return nil, errMaxTimeExceeded
	}
	return set, nil
}
