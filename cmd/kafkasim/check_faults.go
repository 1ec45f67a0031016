package main

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/standard"
	"github.com/kafkasim/kafkasim/reports/compare/gate"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

// evaluateStandardFaults evaluates a scenario under the standard faults and returns one case per
// fault. A case fails if a guarantee is violated or if the baseline's configuration does better.
// Without a baseline, the metrics are only reported.
func (ck *checker) evaluateStandardFaults(ctx context.Context, b *checkedScenario, in *gate.Input) ([]gate.ScenarioReport, error) {
	out := []gate.ScenarioReport{gate.EvaluateWithoutRuns(in)}
	cases, skipped := standard.CasesFor(b.spec, b.text.readFile)
	var before []standard.Case
	if b.baselineSpec != nil {
		before, _ = standard.CasesFor(b.baselineSpec, parse.ReadFiles(b.change.Entry.Files))
	}
	for _, reason := range skipped {
		ck.notes = append(ck.notes, b.spec.Name+": skipped "+reason)
	}
	for i, c := range cases {
		start := time.Now()
		variant := checkedScenario{text: b.text, spec: c.Spec, change: b.change}
		if k := slices.IndexFunc(before, func(o standard.Case) bool { return o.Name == c.Name }); k >= 0 {
			variant.baselineSpec = before[k].Spec
		}
		ck.remainingEvaluations = len(cases) - i + len(cases)*ck.remainingScenarios
		input := gate.Input{Source: in.Source, Current: gate.ScenarioResult{Spec: c.Spec}, Alpha: ck.alpha / float64(len(cases)), ReportOnly: true, Scope: in.Scope}
		input.Unchanged = variant.baselineSpec != nil && gate.IsUnchanged(variant.baselineSpec, c.Spec)
		err := ck.simulatePair(ctx, &variant, &input)
		var outcome gate.ScenarioReport
		switch {
		case errors.Is(err, errMaxTimeExceeded):
			outcome = gate.EvaluateTimedOut(&input)
		case err != nil:
			return nil, err
		default:
			input.RefutedGuarantee = standard.GuaranteeViolation(c.Spec, input.Current.Set)
			if outcome, err = gate.Evaluate(&input); err != nil {
				return nil, err
			}
		}
		outcome.Name, outcome.ElapsedSeconds = b.spec.Name+": "+c.Description, time.Since(start).Seconds()
		out = append(out, outcome)
	}
	return out, nil
}
