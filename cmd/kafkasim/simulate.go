package main

import (
	"context"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// simulateWithProgress calls kafkasim.Run with the session's simulator, incident cache and alert
// rules. It shows the progress display p during the simulation and the root cause search
// that follows. If adjust is not nil, it may change the options that the simulator receives.
func (s *session) simulateWithProgress(
	ctx context.Context,
	spec *scenario.Spec,
	o kafkasim.Options,
	p *progressDisplay,
	adjust func(*models.Options),
) (*result.Set, error) {
	ctx, stop := p.start(ctx)
	defer stop()
	o.Progress = p.setRunProgress
	o.Alerts = loadAlerts
	o.Cache = &s.incidentCache
	o.SkipSearch = s.skipSearch
	o.AnalysisSimulator = s.simulate
	o.Simulator = func(ctx context.Context, spec *scenario.Spec, options models.Options) (*result.Set, error) {
		options.SamplingProgress = p.setIncidentProgress
		if adjust != nil {
			adjust(&options)
		}
		defer p.endRuns()
		return s.simulate(ctx, spec, options)
	}
	return kafkasim.Run(ctx, spec, o)
}

// simulateForVerdicts is simulateWithProgress for commands that need only the verdicts and choose
// the number of runs themselves. It ignores the scenario's precision setting and does not search
// for the root cause.
func (s *session) simulateForVerdicts(
	ctx context.Context,
	spec *scenario.Spec,
	o kafkasim.Options,
	p *progressDisplay,
	adjust func(*models.Options),
) (*result.Set, error) {
	fixed := *spec
	fixed.Precision = nil
	o.SkipCause = true
	return s.simulateWithProgress(ctx, &fixed, o, p, adjust)
}
