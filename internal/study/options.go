package study

import (
	"cmp"
	"runtime"

	"github.com/kafkasim/kafkasim/internal/study/exact"
	"github.com/kafkasim/kafkasim/internal/study/replay"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// Options configure Judge, and the later steps for its result. The zero value has the defaults of `kafkasim run`.
type Options struct {
	Effort budget.Effort
	// Model configures the scenario's own runs. Its DesiredRunCount replaces the rule that adds runs.
	Model models.Options
	// IsModelAutomatic is true if the caller has chosen Model.Plane. A model that the user chose gets no windows.
	IsModelAutomatic bool
	// HasTimeLimit is true if a time limit cancels the context, although the context has no deadline.
	HasTimeLimit bool

	Runs    *result.Set // the scenario's own runs, if they have already been simulated
	Extends *Result     // the same scenario with fewer runs, whose year and worst case are reused

	Analyses       []scenario.Analysis // to run even if no objective needs them
	SearchesInFull bool                // also for the losses whose bound is 0
	WorstCaseShare float64             // of the usual budget for the worst case; 0 means all of it
	SkipWindows    bool                // for a caller that needs only the flow model's figures
	OnlyOwnRuns    bool                // no year and no worst case, so their objectives have no data
	StopsAtFailure bool                // the same, but only if an objective is already missed

	// ForcesCoarseWindows uses a coarse copy even if the full size fits, to score what a larger cluster gets.
	ForcesCoarseWindows bool

	SkipCause  bool // Run only judges
	SkipSearch bool // Explain tests neither faults nor fixes
	SkipReplay bool // Run records no replay

	Simulate    models.Simulator   // for the runs and the year; the default is models.Simulate
	Alerts      models.AlertLoader // if nil, alert rules are ignored
	MemoryGuard exact.MemoryGuard  // may be nil
	OnRunsEnd   func()             // may be nil

	// OnVerdict receives each verdict once the step that decides it has finished. Later steps can only add caveats.
	// It is never called concurrently, and may be nil.
	OnVerdict func(result.ObjectiveResult)
	// TimeEstimate follows the study. It may be nil.
	TimeEstimate *TimeEstimate
}

// A Result is a judged scenario, whose runs can be replayed.
type Result struct {
	replay.Replayer
	options  Options
	progress *progressTracker
}

func newResult(spec *scenario.Spec, o Options) *Result {
	o.Model.Plane = cmp.Or(o.Model.Plane, modelname.Auto)
	o.IsModelAutomatic = o.IsModelAutomatic || o.Model.Plane == modelname.Auto
	o.Model.Cache = cmp.Or(o.Model.Cache, new(models.Cache))
	if o.Model.Workers < 1 {
		o.Model.Workers = runtime.GOMAXPROCS(0)
	}
	if o.Simulate == nil {
		o.Simulate = models.Simulate
	}

	o.TimeEstimate.expect(spec, &o)
	return &Result{replay.Replayer{Spec: spec, Cache: o.Model.Cache}, o, &progressTracker{estimate: o.TimeEstimate}}
}

// clone returns a copy in whose Set a step can store its part.
func (r *Result) clone() *Result {
	c := *r
	c.Set = new(*r.Set)
	return &c
}

// modelOptions returns the options for simulations other than the scenario's own runs.
func (o *Options) modelOptions(model string) models.Options {
	return models.Options{Plane: model, Workers: o.Model.Workers, Version: o.Model.Version, Cache: o.Model.Cache}
}
