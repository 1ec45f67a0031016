package models

import (
	"context"
	"fmt"

	"github.com/kafkasim/kafkasim/models/result/part"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/progress"
)

// SimulateRunRange simulates a range of a scenario's runs, so that the work can be split across
// machines and combined later by part.Merge. If ctx ends early, it returns the runs finished so far
// together with the error of ctx.
func SimulateRunRange(
	ctx context.Context,
	spec *scenario.Spec,
	options Options,
	span part.RunRange,
) (*part.PartialResultRecorder, error) {
	name, err := ChooseModel(spec, options.Plane)
	if err != nil {
		return nil, err
	}
	if name == modelname.Yearly {
		return nil, fmt.Errorf("--part cannot split scenario %s, because all runs of the yearly model share the "+
			"same simulated incidents; run it on one machine", spec.Name)
	}
	prepared, err := prepareModel(spec, name, options)
	if err != nil {
		return nil, err
	}
	run := part.NewRun(newHeader(spec, name, options, prepared.timeSeriesGrid), spec)
	run.IsModelFixed = options.Plane == modelname.Flow
	recorder, err := part.NewRecorder(run, span)
	if err != nil {
		return nil, err
	}
	skipped := span.First - 1
	if report := options.Progress; report != nil {
		options.Progress = func(done, total int) { report(done-skipped, total-skipped) }
	}
	err = runInParallel(progress.BeginPhase(ctx, simulationPhase), prepared, skipped, span.Last, options, recorder.Add)
	recorder.Incidents = prepared.sampledIncidents()
	return recorder, err
}
