package models

import (
	"context"
	"fmt"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/part"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// SimulatePart runs some of a scenario's replications, which part.Merge puts together with the
// others. When ctx ends early it returns what is done so far, together with ctx's error.
func SimulatePart(ctx context.Context, spec *scenario.Spec, options Options, span part.Span) (*part.Recorder, error) {
	name, err := ChoosePlane(spec, options.Plane)
	if err != nil {
		return nil, err
	}
	if name == "years" {
		return nil, fmt.Errorf("scenario %s spans years, whose runs are all drawn from the same incidents; run it on one machine", spec.Name)
	}
	plane, err := newPlane(spec, name, options)
	if err != nil {
		return nil, err
	}
	recorder, err := part.NewRecorder(part.Run{
		Header: plane.header(spec, name, options), Warnings: result.WarningsOf(spec),
		Files: spec.Files, Replications: spec.Replications,
	}, span)
	if err != nil {
		return nil, err
	}
	before := span.First - 1
	if tell := options.Progress; tell != nil {
		options.Progress = func(done, total int) { tell(done-before, total-before) }
	}
	err = replicate(ctx, plane, before, span.Last, options, recorder.Add)
	recorder.Incidents = plane.bought()
	return recorder, err
}
