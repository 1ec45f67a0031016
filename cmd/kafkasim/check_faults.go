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

// evaluateStandardFaults simulates a scenario with each fault of the built-in set (--faults
// standard) and returns one report per fault. A report fails if a guarantee is violated or if the
// scenario's baseline version performs better. Without a baseline, the metrics are reported but
// cause no failure.
func (ck *scenarioChecker) evaluateStandardFaults(
	ctx context.Context,
	b *checkedScenario,
	in *gate.Input,
) ([]gate.ScenarioReport, error) {
	out := []gate.ScenarioReport{gate.EvaluateWithoutRuns(in)}
	cases, skipped := standard.FaultCasesFor(b.spec, b.text.readFile)
	var baselineCases []standard.FaultCase
	if b.baselineSpec != nil {
		baselineCases, _ = standard.FaultCasesFor(b.baselineSpec, parse.ReadFiles(b.changeFromBaseline.Entry.Files))
	}
	for _, c := range skipped {
		ck.reportNotes = append(ck.reportNotes, b.spec.Name+": skipped "+c.String())
	}
	for i, c := range cases {
		start := time.Now()
		variant := checkedScenario{text: b.text, spec: c.Spec, changeFromBaseline: b.changeFromBaseline}
		if k := slices.IndexFunc(baselineCases, func(o standard.FaultCase) bool { return o.Name == c.Name }); k >= 0 {
			variant.baselineSpec = baselineCases[k].Spec
		}
		ck.remainingEvaluationCount = len(cases) - i + len(cases)*ck.remainingScenarioCount
		input := gate.Input{
			ScenarioPath:      in.ScenarioPath,
			Current:           gate.ScenarioResult{Spec: c.Spec},
			SignificanceLevel: ck.significanceLevel / float64(len(cases)),
			ReportOnly:        true,
			ComparisonScope:   in.ComparisonScope,
		}
		input.IsUnchanged = variant.baselineSpec != nil && gate.IsScenarioUnchanged(variant.baselineSpec, c.Spec)
		err := ck.simulateCurrentAndBaseline(ctx, &variant, &input)
		var outcome gate.ScenarioReport
		switch {
		case errors.Is(err, errMaxTimeExceeded):
			outcome = gate.EvaluateTimedOut(&input)
		case err != nil:
			return nil, err
		default:
			input.ViolatedGuarantee = standard.DescribeGuaranteeViolation(c.Spec, input.Current.Set)
			if outcome, err = gate.Evaluate(&input); err != nil {
				return nil, err
			}
		}
		outcome.Name = b.spec.Name + ": " + c.Description
		outcome.ElapsedSeconds = time.Since(start).Seconds()
		out = append(out, outcome)
	}
	return out, nil
}
