package study

import (
	"context"
	"errors"

	"github.com/kafkasim/kafkasim/internal/study/exact"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

func (r *Result) simulateWindows(ctx context.Context) ([]result.ExactWindow, *result.BatchCheck, error) {
	o := &r.options
	isRequested := o.Effort == budget.Thorough
	if !isRequested && !o.IsModelAutomatic {
		return nil, nil, nil
	}

	options := exact.Options{IsRequested: isRequested, Guard: o.MemoryGuard, Model: o.Model}
	return exact.Compare(ctx, r.Spec, r.Set, options)
}

func unfinishedWindowsWarning(ctx context.Context) diag.Warning {
	outcome := "failed"
	if ctx.Err() != nil && errors.Is(context.Cause(ctx), ctx.Err()) {
		outcome = "was interrupted"
	}
	return diag.ExactUnfinished.Warningf(
		"the simulation of the faults in the batch model %s, so all figures come from the flow model alone", outcome)
}
