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
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// FindRootCause finds the root cause of the worst outcome and the changes that fix it, and stores
// them in r.Results.Cause. It does nothing if the result was measured on real Kafka or is partial.
func (r *Replayer) FindRootCause(ctx context.Context) error {
	switch set := r.Results; {
	case set.Origin != result.Simulated || set.Partial:
		return nil
	case set.Plane == modelname.Yearly:
		return r.findYearlyRootCause(ctx, [][]string{explain.LossMetrics(), {explain.MetricStall}, explain.DuplicateMetrics()})
	default:
		return r.newRerunner().Explain(ctx, r.Spec, set)
	}
}

// newRerunner returns the callbacks with which package advice reruns replications of the scenario.
func (r *Replayer) newRerunner() *advice.Rerunner {
	options := models.Options{Plane: r.ModelName, Workers: 1, Cache: r.IncidentCache}
	return &advice.Rerunner{
		ReplayWithEventLog: func(ctx context.Context, n int) (*eventlog.Log, error) {
			log, err := r.replayRun(ctx, n)
			if errors.Is(err, models.ErrNoIncident) {
				return nil, nil //nolint:nilnil // having no incident to replay is not an error
			}
			return log, err
		},
		ReplayChangedScenario: func(ctx context.Context, changed *scenario.Spec, n int) (*eventlog.Log, error) {
			log, _, err := models.RecordEventLog(ctx, changed, options, n)
			return log, err
		},
		Rerun: func(ctx context.Context, changed *scenario.Spec, n int, full bool) (*result.Set, error) {
			if full {
				return models.Rerun(ctx, changed, options, n)
			}
			return models.RerunCountsOnly(ctx, changed, options, n)
		},
		ParallelFor: models.ParallelFor,
	}
}

// findYearlyRootCause derives the root cause for the yearly model. It replays one incident of the
// incident type that contributes most to the loss. It suggests no fixes, because a change that
// prevents this incident may make other incidents worse, and that effect has not been tested.
func (r *Replayer) findYearlyRootCause(ctx context.Context, metricGroups [][]string) error {
	if r.yearlyIncidents == nil {
		return nil
	}
	for _, group := range withFailedObjectivesFirst(r.Results, metricGroups) {
		metric := explain.MetricWithLargestMean(r.Results, group)
		if metric == "" {
			continue
		}
		log, kind, err := r.yearlyIncidents.RecordTypicalIncident(ctx, metric)
		if err != nil {
			return err
		}
		if log == nil {
			continue
		}
		if r.Results.Cause = explain.Cause(log, metricInReplay(log, metric)); r.Results.Cause != nil {
			r.Results.Cause.Cures = nil
			r.Results.Cause.Run = 1 // Any run number will do, because all runs of the yearly model sample from the same incidents.
			r.Results.Cause.Where = fmt.Sprintf("The main cause of %s is “%s” (%s per run). One such incident, simulated separately", metric, kind.Description, format.Number(kind.ExpectedCountPerRun))
			return nil
		}
	}
	return nil
}
