package main

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/plan/ceiling"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/capacity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// defaultCeilingMaxTime replaces the default of --max-time with --ceiling.
const defaultCeilingMaxTime = 29 * time.Second

// reportCeiling implements `kafkasim plan --cluster FILE --ceiling`.
func (s *session) reportCeiling(
	ctx context.Context,
	text scenarioText,
	cluster *capacity.Cluster,
	out map[string]*outputFile,
	o *planOptions,
) error {
	if err := ceiling.CheckSupported(cluster.Spec); err != nil {
		return usageError(err)
	}
	ctx, cancel := context.WithTimeout(ctx, o.maxTime)
	defer cancel()
	search := ceiling.Search{
		Spec: cluster.Spec, Demand: &cluster.PlanningRequest.Demand, Capacity: cluster.BrokerCapacity,
	}
	if c := &cluster.Spec.Clusters[0]; c.FullLogs {
		text.overrides = append(slices.Clone(text.overrides), scenario.Override{
			Path: c.OverridePath() + ".logs", Value: "empty",
		})
		search.WithEmptyLogs, _ = text.parse() // If it is invalid, the trials use the scenario's own model.
	}
	search.Simulate = func(spec *scenario.Spec, model string) (*result.Set, error) {
		bytes := 0.0
		for i := range spec.Producers {
			p := &spec.Producers[i]
			bytes += ceiling.PeakRate(spec, p) * float64(p.RecordSize.Mean) * p.Config.CompressionRatio
		}
		spec.Name = format.ByteRate(bytes, 3)
		set, err := s.simulateForVerdicts(ctx, spec, kafkasim.Options{Plane: model},
			s.newProgressDisplay(spec, o.quiet), func(o *models.Options) {
				o.SamplesPerIncident = simulatedIncidentsPerPlan
			})
		return set, cmp.Or(err, ctx.Err())
	}
	found, err := search.Run()
	var exitErr error
	switch {
	case err != nil && ctx.Err() == nil:
		return err
	case !found.IsFound || errors.Is(ctx.Err(), context.Canceled):
		exitErr = earlyStopError(ctx, "the ceiling is a lower bound")
		s.files.setResultPartial(exitCode(exitErr) == exitInterrupted)
	case found.Factor == 0:
		exitErr = silentExitError(exitObjectiveFailed)
	}
	report, jsonValue := cluster.ReportOnCeiling(found)
	return errors.Join(s.writeCapacityReport(o, out, report, jsonValue), exitErr)
}

// addObjectives adds the objectives of --objective to those of the scenario.
func (w *planWorkload) addObjectives(s *session, added []string) error {
	var quoted []string
	for i := range w.spec.Objectives {
		quoted = append(quoted, strconv.Quote(w.spec.Objectives[i].Expression))
	}
	for _, expression := range added {
		quoted = append(quoted, strconv.Quote(expression))
	}
	w.scenarioText.overrides = append(w.scenarioText.overrides, scenario.Override{
		Path: "objectives", Value: "[" + strings.Join(quoted, ", ") + "]",
	})
	return w.parse(s)
}
