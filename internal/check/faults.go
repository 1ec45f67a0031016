package check

import (
	"context"
	"errors"
	"slices"

	"github.com/kafkasim/kafkasim/internal/check/gate"
	"github.com/kafkasim/kafkasim/models/standard"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

// evaluateStandardFaults simulates a scenario with each fault of the built-in set (--faults
// standard) and returns one report per fault. A report fails if a guarantee is violated, if an objective fails that
// does not in the baseline, or if the scenario's baseline version performs better.
func (ck *scenarioChecker) evaluateStandardFaults(
	ctx context.Context,
	b *Scenario,
	in *gate.Input,
) ([]gate.ScenarioReport, error) {
	out := []gate.ScenarioReport{gate.EvaluateWithoutRuns(in)}

	cases, skipped := standard.FaultCasesFor(b.Spec, b.ReadFile)
	var baselineCases []standard.FaultCase
	if b.baselineSpec != nil {
		baselineCases, _ = standard.FaultCasesFor(b.baselineSpec, parse.ReadFiles(b.changeFromBaseline.Entry.Files))
	}
	for _, c := range skipped {
		ck.reportNotes = append(ck.reportNotes, b.Spec.Name+": skipped "+c.String())
	}

	for i, c := range cases {
		start := ck.opts.Now()
		variant := Scenario{Spec: c.Spec, changeFromBaseline: b.changeFromBaseline}
		if k := slices.IndexFunc(baselineCases, func(o standard.FaultCase) bool { return o.Name == c.Name }); k >= 0 {
			variant.baselineSpec = baselineCases[k].Spec
		}
		ck.remainingEvaluationCount = len(cases) - i + len(cases)*ck.remainingScenarioCount

		input := gate.Input{
			ScenarioPath:      in.ScenarioPath,
			Current:           gate.ScenarioResult{Spec: c.Spec},
			SignificanceLevel: ck.significanceLevel / float64(len(cases)),
			MetricPatterns:    in.MetricPatterns,
			IsStandardFault:   true,
			ComparisonScope:   in.ComparisonScope,
		}
		input.IsUnchanged = variant.isUnchanged()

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
			ck.queueIfUnsettled(b, &input, &outcome, len(out))
		}

		outcome.Name = b.Spec.Name + ": " + c.Description
		outcome.ElapsedSeconds = ck.opts.Now().Sub(start).Seconds()
		out = append(out, outcome)
	}
	return out, nil
}
