package main

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// runStudy calls study.Run with the session's simulator, cache and alert rules, and shows its progress in p.
func (s *session) runStudy(
	ctx context.Context, spec *scenario.Spec, o study.Options, p *progressDisplay,
) (*study.Result, error) {
	p.followStudy(&o)
	ctx, stop := p.start(ctx)
	defer stop()

	o.Model = s.modelOptions(o.Model, p)
	o.Skip[study.Fixes] = s.skipSearch
	o.WorstCaseShare = s.worstCaseShare

	endRuns := sync.OnceFunc(p.endRuns) // The first simulation is that of the scenario's own runs.
	if o.Runs != nil {
		endRuns()
	}
	o.Simulate = func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
		defer endRuns()
		return s.simulate.WithAlerts(loadAlerts)(ctx, spec, o)
	}
	return study.Run(ctx, spec, o)
}

// judge is runStudy without the explanation.
func (s *session) judge(
	ctx context.Context, spec *scenario.Spec, o study.Options, p *progressDisplay,
) (*study.Result, error) {
	o.Skip[study.Cause] = true
	return s.runStudy(ctx, spec, o, p)
}

// judgeDespiteFailure is judge for a command that prints verdicts. If a step fails after the runs, it returns
// the partial result, and the command ends with that error after its output.
func (s *session) judgeDespiteFailure(
	ctx context.Context, spec *scenario.Spec, o study.Options, p *progressDisplay,
) (*study.Result, error) {
	r, err := s.judge(ctx, spec, o, p)
	if err == nil || r.Set == nil || ctx.Err() != nil {
		return r, err
	}

	s.failedSteps = errors.Join(s.failedSteps, fmt.Errorf("%s: %w", spec.Name, err))
	return r, nil
}

// explain calls study.Explain, and shows its progress.
func (s *session) explain(ctx context.Context, judged *study.Result, quiet bool) (*result.Set, error) {
	err := s.showLaterPhases(ctx, judged.Spec, quiet, func(ctx context.Context) (err error) {
		judged, err = study.Explain(ctx, judged)
		return err
	})
	return judged.Set, err
}

// modelOptions completes o with the session's cache and a progress display.
func (s *session) modelOptions(o models.Options, p *progressDisplay) models.Options {
	o.Version = kafkasim.Version
	o.Cache = &s.incidentCache
	o.Progress = p.setRunProgress
	o.SamplingProgress = p.setIncidentProgress
	return o
}
