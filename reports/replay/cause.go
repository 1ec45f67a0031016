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
		return r.findYearlyCause(ctx, [][]string{explain.LossMetrics(), {explain.MetricStall}, explain.DuplicateMetrics()})
	default:
		return r.newRerunner().Explain(ctx, r.Spec, set)
	}
}

// newRerunner returns the callbacks with which package advice reruns replications of the scenario.
func (r *Replayer) newRerunner() *advice.Rerunner {
	options := models.Options{Plane: r.Model, Workers: 1, Cache: r.Cache}
	return &advice.Rerunner{
		Replay: func(ctx context.Context, n int) (*eventlog.Log, error) {
			log, err := r.replayRun(ctx, n)
			if errors.Is(err, models.ErrNoIncident) {
				return nil, nil //nolint:nilnil // there is nothing to look into, and nothing wrong
			}
			return log, err
		},
		ReplayChanged: func(ctx context.Context, changed *scenario.Spec, n int) (*eventlog.Log, error) {
			log, _, err := models.RecordEvents(ctx, changed, options, n)
			return log, err
		},
		Rerun: func(ctx context.Context, changed *scenario.Spec, n int, full bool) (*result.Set, error) {
			if full {
				return models.Rerun(ctx, changed, options, n)
			}
			return models.RerunCounts(ctx, changed, options, n)
		},
		ParallelFor: models.ParallelFor,
	}
}

// findYearlyCause derives the root cause from one incident of the class that contributes most to
// the loss. It suggests no fixes, because a change that prevents one incident may make others
// worse, and that has not been tested.
func (r *Replayer) findYearlyCause(ctx context.Context, groups [][]string) error {
	if r.study == nil {
		return nil
	}
	for _, group := range groups {
		metric := explain.LargestMetric(r.Set, group)
		if metric == "" {
			continue
		}
		log, kind, err := r.study.RecordIncident(ctx, metric)
		if err != nil {
			return err
		}
		if log == nil {
			continue
		}
		if r.Set.Cause = explain.Cause(log, metric); r.Set.Cause != nil {
			r.Set.Cause.Cures = nil
			r.Set.Cause.Run = 1 // any run number will do, because all runs sample the same incidents
			r.Set.Cause.Where = fmt.Sprintf("The worst for %s is “%s”, %s a run. One such incident, simulated by itself", metric, kind.Description, result.FormatNumber(kind.Frequency))
			return nil
		}
	}
	return nil
}
