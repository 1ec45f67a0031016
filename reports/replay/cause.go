package replay

import (
	"context"
	"errors"
	"fmt"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/reports/advice"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// FindCause stores the root cause of the worst outcome, and its fixes, in Set.Cause. It does nothing
// for a measured or partial result.
func (r *Replayer) FindCause(ctx context.Context) error {
	switch set := r.Set; {
	case set.Origin != result.Simulated || set.Partial:
		return nil
	case set.Plane == "years":
		return r.causeOfYears(ctx, [][]string{explain.Losses(), {explain.Stall}, explain.Duplicates()})
	default:
		return r.lab().Explain(ctx, r.Spec, set)
	}
}

// lab runs replications of the scenario again.
func (r *Replayer) lab() *advice.Lab {
	options := models.Options{Plane: r.Plane, Workers: 1, Stock: r.Cache}
	return &advice.Lab{
		Look: func(ctx context.Context, n int) (*eventlog.Story, error) {
			told, err := r.look(ctx, n)
			if errors.Is(err, models.ErrNoIncident) {
				return nil, nil //nolint:nilnil // there is nothing to look into, and nothing wrong
			}
			return told, err
		},
		Follow: func(ctx context.Context, changed *scenario.Spec, n int) (*eventlog.Story, error) {
			told, _, err := models.Follow(ctx, changed, options, n)
			return told, err
		},
		Again: func(ctx context.Context, changed *scenario.Spec, n int, full bool) (*result.Set, error) {
			if full {
				return models.Again(ctx, changed, options, n)
			}
			return models.Count(ctx, changed, options, n)
		},
		Each: models.OnAllCores,
	}
}

// causeOfYears is told of an incident of the kind that costs most. There is no way out of it: what prevents one incident
// may cost more in others, and nobody has tried.
func (r *Replayer) causeOfYears(ctx context.Context, groups [][]string) error {
	if r.study == nil {
		return nil
	}
	for _, group := range groups {
		metric := explain.Dearest(r.Set, group)
		if metric == "" {
			continue
		}
		told, kind, err := r.study.Follow(ctx, metric)
		if err != nil {
			return err
		}
		if told == nil {
			continue
		}
		if r.Set.Cause = explain.Cause(told, metric); r.Set.Cause != nil {
			r.Set.Cause.Cures = nil
			r.Set.Cause.Run = 1 // as good as any: all are drawn from the same incidents
			r.Set.Cause.Where = fmt.Sprintf("The worst for %s is “%s”, %s a run. One such incident, simulated by itself", metric, kind.Words, result.Number(kind.Often))
			return nil
		}
	}
	return nil
}
