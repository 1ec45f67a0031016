package main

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

// cause keeps in a judged result how what is most pressing came about, and what helps.
func (l *looker) cause(ctx context.Context) error {
	switch set := l.set; {
	case set.Origin != result.Simulated || set.Partial:
		return nil
	case set.Plane == "years":
		return l.causeOfYears(ctx, [][]string{explain.Losses(), {explain.Stall}, explain.Duplicates()})
	default:
		return l.lab().Explain(ctx, l.spec, set)
	}
}

// lab runs replications of the scenario again.
func (l *looker) lab() *advice.Lab {
	options := models.Options{Plane: l.run.plane, Workers: 1, Stock: l.from}
	return &advice.Lab{
		Look: func(ctx context.Context, n int) (*eventlog.Story, error) {
			told, err := l.look(ctx, n)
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
func (l *looker) causeOfYears(ctx context.Context, groups [][]string) error {
	if l.study == nil {
		return nil
	}
	for _, group := range groups {
		metric := explain.Dearest(l.set, group)
		if metric == "" {
			continue
		}
		told, kind, err := l.study.Follow(ctx, metric)
		if err != nil {
			return err
		}
		if told == nil {
			continue
		}
		if l.set.Cause = explain.Cause(told, metric); l.set.Cause != nil {
			l.set.Cause.Cures = nil
			l.set.Cause.Run = 1 // as good as any: all are drawn from the same incidents
			l.set.Cause.Where = fmt.Sprintf("The worst for %s is “%s”, %s a run. One such incident, simulated by itself", metric, kind.Words, result.Number(kind.Often))
			return nil
		}
	}
	return nil
}
