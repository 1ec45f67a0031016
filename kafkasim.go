// Package kafkasim runs scenarios from a Go program or test. [Load] reads a scenario, and [Run]
// simulates it and returns the same result as `kafkasim run --json`.
//
// The package links neither Prometheus nor net/http, and builds for GOOS=js GOARCH=wasm.
package kafkasim

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"

	"github.com/kafkasim/kafkasim/internal/study/analyses"
	"github.com/kafkasim/kafkasim/internal/study/exact"
	"github.com/kafkasim/kafkasim/internal/study/replay"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// Options configure [Run]. The zero value has the defaults of `kafkasim run`.
type Options struct {
	// Plane selects the model, like --plane: "auto" (the default), "batch", "flow" or "years".
	Plane string
	// Workers is the number of runs that are simulated in parallel. The default is GOMAXPROCS. It
	// does not affect the result.
	Workers int
	// Progress, if set, is called after each run, from one goroutine at a time.
	Progress func(done, total int)
	// Alerts loads the Prometheus alert rules of a scenario that has an "alerts" key in its YAML.
	// Set it to the Load function of package reports/alerts. If it is nil, Run rejects such a
	// scenario.
	Alerts models.AlertLoader
	// SkipCause skips the search for the root cause and its fixes, which needs additional runs.
	// It implies SkipReplay.
	SkipCause bool
	// SkipReplay skips recording the replay for the HTML report, which repeats one run.
	SkipReplay bool
	// Exact lets the batch model decide around each scheduled fault even if that is slow, like --exact. It
	// has no effect unless the flow model runs the scenario. Progress counts its runs from 0 again.
	Exact bool

	// The remaining fields exist for the kafkasim command and may change in any release.

	// IsPlaneAutomatic is true if the command has chosen Plane, and not the user.
	IsPlaneAutomatic bool
	// MemoryGuard, if set, is asked before the batch model simulates the faults.
	MemoryGuard exact.MemoryGuard
	// SkipSearch keeps the root cause, but skips the runs that test its faults and fixes.
	SkipSearch bool
	// Analyses lists further analyses to run even if no objective needs them.
	Analyses []scenario.Analysis
	// SkipAnalyses runs no further analysis, so the objectives that need one have no data.
	SkipAnalyses bool
	// AnalysisSimulator, if set, replaces models.Simulate in the further analyses.
	AnalysisSimulator models.Simulator
	// Cache, if set, lets several calls of Run reuse each other's incident simulations.
	Cache *models.Cache
	// Simulator, if set, is called once instead of models.Simulate.
	Simulator models.Simulator
	// Replayer, if set, is initialized by Run so that the caller can replay single runs afterwards.
	Replayer *replay.Replayer
}

// Run simulates spec, evaluates its objectives, and finds the root cause of the worst outcome and
// the changes that fix it. If the scenario has a "precision" key, Run simulates more runs until
// that precision is reached or max_time has elapsed. A failed objective is not an error: its
// verdict is in the result.
//
// Without a "runs" or "precision" key, Run adds runs while an objective is undecided and that is cheap. If a stall,
// outage or backlog may be open at the end, it continues one run to find out whether that ends.
//
// If an objective has the label period=year, Run also simulates a year of random faults, and stores it
// in the result's Yearly field. If the yearly model does not support the scenario, that objective has no data.
// That is an error only if Options.Analyses requests the year.
//
// The spec must come from [Load] and must not be modified. Pass overrides to Load instead.
//
// If ctx is done or a run fails, Run returns the error along with the result of the runs that had
// finished. That result may be nil, and has no root cause.
func Run(ctx context.Context, spec *scenario.Spec, o Options) (*result.Set, error) {
	if spec == nil || spec.SHA256 == "" {
		return nil, errors.New("the scenario is nil or was not parsed; read one with Load")
	}
	o = o.withDefaults()
	if !o.SkipAnalyses && slices.Contains(o.Analyses, scenario.OneYear) {
		if err := analyses.Check(spec, o.Analyses...); err != nil {
			return nil, err
		}
	}
	*o.Replayer = replay.Replayer{Spec: spec, ModelName: o.Plane, IncidentCache: o.Cache, SkipSearch: o.SkipSearch}
	set, err := simulateUntilPrecisionReached(ctx, o.Simulator.WithAlerts(o.Alerts), spec, models.Options{
		Plane: o.Plane, Workers: o.Workers, Version: Version, Progress: o.Progress,
		Cache: o.Cache, OnYearlyStudy: o.Replayer.SetYearlyIncidents,
	})
	if set == nil || set.Replications == 0 {
		return set, err
	}
	o.Replayer.Results = set
	if err != nil {
		objectives.Evaluate(set, spec)
	} else {
		err = analyses.Add(ctx, spec, set, analyses.Options{
			Requested:   o.Analyses,
			OnlyOwnRuns: o.SkipAnalyses,
			Simulator:   o.AnalysisSimulator,
			Model:       models.Options{Workers: o.Workers, Version: Version, Cache: o.Cache},
			Replayer:    o.Replayer,
			Windows:     o.windowOptions(),
		})
	}
	if err != nil {
		return set, err
	}
	if !o.SkipCause {
		err = o.Replayer.FindRootCause(ctx)
		if err == nil && !o.SkipReplay {
			err = o.Replayer.RecordPlayback(ctx)
		}
	}
	if err != nil {
		return set, cmp.Or(ctx.Err(), err)
	}
	return set, nil
}

func (o Options) windowOptions() exact.Options {
	windows := exact.Options{Guard: o.MemoryGuard, Model: models.Options{Workers: o.Workers, Cache: o.Cache}}
	switch {
	case o.Exact:
		windows.Mode = exact.Always
		windows.Model.Progress = o.Progress
	case o.Plane == modelname.Auto || o.IsPlaneAutomatic:
		windows.Mode = exact.IfAffordable
	}
	return windows
}

func (o Options) withDefaults() Options {
	o.Plane = cmp.Or(o.Plane, modelname.Auto)
	if o.Workers < 1 {
		o.Workers = runtime.GOMAXPROCS(0)
	}
	if o.Alerts == nil {
		o.Alerts = rejectAlerts
	}
	if o.Cache == nil {
		o.Cache = &models.Cache{}
	}
	if o.Simulator == nil {
		o.Simulator = models.Simulate
	}
	if o.AnalysisSimulator == nil {
		o.AnalysisSimulator = models.Simulate
	}
	if o.Replayer == nil {
		o.Replayer = &replay.Replayer{}
	}
	return o
}

func rejectAlerts(spec *scenario.Spec, _ string) (models.AlertEvaluator, error) {
	return nil, fmt.Errorf("scenario %s has alert rules; to evaluate them, "+
		"set Options.Alerts to alerts.Load from package reports/alerts", spec.Name)
}
