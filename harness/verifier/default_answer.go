package verifier

import (
	"context"
	"errors"

	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// defaultAnswer returns the figures that `kafkasim run` shows if the scenario is part of a day: those of the flow model,
// checked in the batch model's windows.
func (v *Verifier) defaultAnswer(ctx context.Context, spec *scenario.Spec, isCoarse bool) (*result.Set, error) {
	judged, err := study.Judge(ctx, spec.WithHardware(&v.Hardware), study.Options{
		Model:               models.Options{Plane: modelname.Flow, Workers: v.Workers},
		IsModelAutomatic:    true,
		ForcesCoarseWindows: isCoarse,
	})
	if err != nil {
		return nil, err
	}
	if i := diag.Index(judged.Set.Warnings, diag.ExactUnfinished); i >= 0 {
		return nil, errors.New(judged.Set.Warnings[i].Text)
	}
	return objectives.WithDecidingFigures(judged.Set), nil
}
