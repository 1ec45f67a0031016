package main

import (
	"context"

	"github.com/kafkasim/kafkasim/internal/compare/tune"
	"github.com/kafkasim/kafkasim/internal/compare/vary"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// tuneGroup searches for the cheapest settings of the group that --tune names, and compares them with today's.
func (s *session) tuneGroup(ctx context.Context, name string, o *compareOptions) error {
	if o.groupToTune == "" {
		return usageErrorf("--tune needs the name of a consumer group")
	}
	_, today, err := s.readUnchangedScenario(name, "--tune", o)
	if err != nil {
		return err
	}
	if err := tune.Check(today, o.groupToTune, o.modelName); err != nil {
		return usageErrorf("--tune: %v", err)
	}
	if err := o.createOutputs(s); err != nil {
		return err
	}

	s.chooseCommonModel([]*scenario.Spec{today}, "", o)
	options := study.Options{WorstCaseUse: study.ForObjectiveValues}
	judged, err := s.judgeVariants(ctx, []vary.Variant{{Label: vary.Today, Spec: today}}, options, o)
	if err != nil {
		return err
	}

	options.Model = s.modelOptions(o.model(), silentProgress())
	options.Skip[study.Windows] = o.skipsWindows()
	options.Simulate = s.simulate.WithAlerts(loadAlerts)
	var found *tune.Result
	err = s.showLaterPhases(ctx, today, o.quiet, func(ctx context.Context) (err error) {
		found, err = tune.Search(ctx, today, judged[0].Set, o.groupToTune, options)
		return err
	})
	if err != nil {
		return err
	}

	return o.writeOutputs(s, found.Report(), found)
}
