package models

import (
	"context"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/playback"
	"github.com/kafkasim/kafkasim/models/years"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// A Recording is the complete state of one run over time.
type Recording struct {
	Scene       *playback.Scene
	Spec        *scenario.Spec // the scenario that was simulated, including the random faults of this run
	Replication result.Replication
	// IsSample is true for an incident of the yearly model, which was simulated on a small copy of the cluster.
	IsSample bool
}

// RecordScene reruns the replication of spec with the given zero-based number in the batch or flow
// model. The run is the same as in Simulate.
func RecordScene(ctx context.Context, spec *scenario.Spec, options Options, number int) (*Recording, error) {
	name, err := ChooseModel(spec, options.Plane)
	if err != nil {
		return nil, err
	}
	if name != modelname.Flow {
		return recordBatchScene(ctx, &impact.Replay{Spec: spec, SpecWithOriginalNames: spec, RunIndex: number})
	}
	sampler := newSampler(spec, options)
	replication, run, err := newFlowModel(spec, sampler).NewRunner(sampler).RecordScene(ctx, number)
	if err != nil {
		return nil, err
	}
	return &Recording{Scene: run.Scene, Spec: run.Spec, Replication: replication}, nil
}

// RecordFlowScene is like RecordScene in the flow model, but can use the cache. The Recording has only its Scene
// and its Replication.
func RecordFlowScene(ctx context.Context, spec *scenario.Spec, options Options, number int) (*Recording, error) {
	if _, err := ChooseModel(spec, modelname.Flow); err != nil {
		return nil, err
	}

	sampler := newSampler(spec, options)
	runner := newFlowModel(spec, sampler).NewRunner(sampler)
	runner.OmitsHealthyLatency = options.OmitsHealthyLatency
	replication, scene, err := runner.RunWithScene(ctx, number)
	if err != nil {
		return nil, err
	}
	return &Recording{Scene: scene, Replication: replication}, nil
}

// RecordTypicalScene is like RecordTypicalIncident, but returns a Recording.
func (y *YearlyStudy) RecordTypicalScene(ctx context.Context, metric string) (*Recording, years.Cause, error) {
	replay, err := y.study.ReplayTypicalIncident(ctx, metric)
	if err != nil || replay == nil {
		return nil, years.Cause{}, err
	}
	recording, err := recordBatchScene(ctx, replay.Replay)
	return recording, replay.Cause, err
}

func recordBatchScene(ctx context.Context, replay *impact.Replay) (*Recording, error) {
	model, err := batch.New(replay.Spec)
	if err != nil {
		return nil, err
	}
	spec := *replay.SpecWithOriginalNames
	replication, scene, faults, err := model.NewRunner().RecordScene(ctx, replay.RunIndex, &spec)
	if err != nil {
		return nil, err
	}
	spec.Faults = faults
	return &Recording{Scene: scene, Spec: &spec, Replication: replication}, nil
}
