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

// familywiseAlpha is the accepted probability that any metric in the whole set of scenarios appears
// to regress by chance.
const familywiseAlpha = 0.05

// minPairedRuns is the minimum number of paired runs used to compare two versions of a scenario.
// Fewer runs could not show a significant difference once the significance level is divided among
// ten scenarios and twenty metrics.
const minPairedRuns = 16

// errMaxTimeExceeded reports that --max-time expired before a scenario's first run finished.
var errMaxTimeExceeded = errors.New("time was up before the first run was done")

// A checker evaluates the scenarios of one `kafkasim check` invocation.
type checker struct {
	*session
	opts                 *checkOptions
	deadline             time.Time
	alpha                float64
	remainingEvaluations int // includes the current evaluation
	remainingScenarios   int // scenarios after the current one
	notes                []string
}

// evaluateScenario evaluates a scenario and returns its cases and its baseline entry. The entry is
// empty if not all runs finished.
func (ck *checker) evaluateScenario(ctx context.Context, b *checkedScenario) ([]gate.ScenarioReport, gate.Entry, error) {
	start := time.Now()
	in := gate.Input{Source: b.text.name, Current: gate.ScenarioResult{Spec: b.spec}, Alpha: ck.alpha, FailOnVersionDrift: ck.opts.failOnVersionDrift}
	if b.baselineSpec != nil {
		in.Weakened, in.Strengthened, in.Notes, in.Scope = b.change.Weakened, b.change.Strengthened, b.change.Notes, b.change.Scope
		in.Unchanged, in.BaselineFigures = gate.IsUnchanged(b.baselineSpec, b.spec), b.change.Entry.Figures
		if ck.opts.faultSet != "standard" { // the standard faults replace the scenario's own
			in.Weakened = slices.Concat(in.Weakened, b.change.UntestedFaults)
		}
	}
	if ck.opts.guaranteesOnly {
		return []gate.ScenarioReport{gate.EvaluateWithoutRuns(&in)}, gate.Entry{}, nil
	}
	if ck.opts.faultSet == "standard" {
		cases, err := ck.evaluateStandardFaults(ctx, b, &in)
		return cases, gate.Entry{}, err
	}
	if err := ck.simulatePair(ctx, b, &in); errors.Is(err, errMaxTimeExceeded) {
		return []gate.ScenarioReport{gate.EvaluateTimedOut(&in)}, gate.Entry{}, nil
	} else if err != nil {
		return nil, gate.Entry{}, err
	}
	c, err := gate.Evaluate(&in)
	c.ElapsedSeconds = time.Since(start).Seconds()
	if in.Current.Set.Partial { // metrics from a partial set of runs are not reproducible
		return []gate.ScenarioReport{c}, gate.Entry{}, err
	}
	return []gate.ScenarioReport{c}, gate.NewEntry(filepath.ToSlash(b.text.name), b.spec, gate.GuaranteeLines(b.spec), in.CurrentFigures), err
}

// simulatePair simulates a scenario and stores the results in the input. If the baseline's version
// differs, it is simulated with the same number of runs.
func (ck *checker) simulatePair(ctx context.Context, b *checkedScenario, in *gate.Input) error {
	paired := b.baselineSpec != nil && !in.Unchanged
	set, first, err := ck.simulateUntilConclusive(ctx, b.spec, paired)
	if err != nil {
		return err
	}
	in.Current.Set, in.CurrentFigures = set, gate.KeyFigures(first)
	if b.baselineSpec == nil {
		return nil
	}
	aligned, renamed := b.change.Align(b.baselineSpec, b.spec)
	before := set
	if paired {
		if before, err = ck.simulateBaseline(ctx, b, aligned, renamed, set.Replications); err != nil {
			return err
		}
	}
	in.Baseline = &gate.ScenarioResult{Spec: aligned, Set: withVerdicts(before, aligned)}
	return nil
}

// simulateBaseline runs the baseline's scenario under the current names and with the current seed,
// so that both versions share their random numbers.
func (ck *checker) simulateBaseline(ctx context.Context, b *checkedScenario, aligned *scenario.Spec, renamed bool, runs int) (*result.Set, error) {
	run := func(spec scenario.Spec) (*result.Set, error) {
		spec.Seed, spec.Replications = b.spec.Seed, runs
		return ck.simulateWithDeadline(ctx, &spec, b.spec.Name+" as it was", nil)
	}
	if !renamed || len(aligned.Alerts) == 0 {
		return run(*aligned)
	}
	// The baseline's alert rules select series by the old names, so they need a run of their own.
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

// withVerdicts returns a shallow copy of set with verdicts for the objectives of spec. The original
// keeps its own verdicts.
func withVerdicts(set *result.Set, spec *scenario.Spec) *result.Set {
	clone := *set
	objectives.Evaluate(&clone, spec)
	return &clone
}

// simulateUntilConclusive doubles the number of runs until the verdicts are final or the scenario's
// time budget is spent. It returns the final result as set, and the result for the scenario's
// configured number of runs as first.
func (ck *checker) simulateUntilConclusive(ctx context.Context, spec *scenario.Spec, paired bool) (set, first *result.Set, err error) {
	start := time.Now()
	deadline := start.Add(time.Until(ck.deadline) / time.Duration(ck.remainingEvaluations)) // share the remaining time equally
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
		// Doubling the runs takes as long as the runs so far. In a paired comparison, the baseline
		// then needs as long as all runs together, which triples the cost.
		cost := time.Since(start)
		if paired {
			cost *= 3
		}
		if n >= minPairedRuns && time.Now().Add(cost).After(deadline) {
			return n
		}
		return 2 * n
	}
	last, err := ck.simulateWithDeadline(ctx, spec, spec.Name, nextRunCount)
	if err != nil {
		return nil, nil, err
	}
	if set == nil { // time ran out before the configured number of runs finished
		set, first = last, last
	}
	return set, first, nil
}

// areVerdictsFinal reports whether no inconclusive objective could be decided with more than n
// runs.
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
func (ck *checker) simulateWithDeadline(ctx context.Context, spec *scenario.Spec, displayName string, nextRunCount func(*result.Set) int) (*result.Set, error) {
	if err := checkModelSupport([]*scenario.Spec{spec}, ck.opts.model); err != nil {
		return nil, err
	}
	limited, cancel := context.WithDeadline(ctx, ck.deadline)
	defer cancel()
	displayed := *spec
	displayed.Name = displayName
	options := kafkasim.Options{Plane: ck.opts.model, Workers: ck.opts.parallel}
	set, err := ck.simulateForVerdicts(limited, spec, options, ck.newProgress(&displayed, ck.opts.quiet), func(o *models.Options) { o.NextReplicationCount = nextRunCount })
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
