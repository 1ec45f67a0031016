package models

import (
	"context"
	"fmt"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/part"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// SimulatePart runs a range of a scenario's replications, which part.Merge later combines with the
// other parts. If ctx ends early, it returns the replications finished so far together with the
// error of ctx.
func SimulatePart(ctx context.Context, spec *scenario.Spec, options Options, span part.Span) (*part.Recorder, error) {
	name, err := ChooseModel(spec, options.Plane)
	if err != nil {
		return nil, err
	}
	if name == "years" {
		return nil, fmt.Errorf("scenario %s spans years, whose runs are all drawn from the same incidents; run it on one machine", spec.Name)
	}
	prepared, err := prepareModel(spec, name, options)
	if err != nil {
		return nil, err
	}
	recorder, err := part.NewRecorder(part.Run{
		Header: prepared.header(spec, name, options), Warnings: result.ScenarioWarnings(spec),
		Files: spec.Files, Replications: spec.Replications,
	}, span)
	if err != nil {
		return nil, err
	}
	skipped := span.First - 1
	if progress := options.Progress; progress != nil {
		options.Progress = func(done, total int) { progress(done-skipped, total-skipped) }
	}
	err = runReplications(ctx, prepared, skipped, span.Last, options, recorder.Add)
	recorder.Incidents = prepared.sampledIncidents()
	return recorder, err
}
