package study

import (
	"cmp"
	"runtime"

	"github.com/kafkasim/kafkasim/internal/study/replay"
	"github.com/kafkasim/kafkasim/internal/study/windows"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// Options configure Judge, and the later steps for its result. The zero value has the defaults of `kafkasim run`.
type Options struct {
	Skip   Steps
	Effort budget.Effort
	// Model configures the scenario's own runs. Its DesiredRunCount replaces the rule that adds runs.
	Model models.Options

	Runs    *result.Set // the scenario's own runs, if they have already been simulated
	Extends *Result     // the same scenario with fewer runs, whose year and worst case are reused

	Analyses        []scenario.Analysis // to run even if no objective needs them
	DistrustsBounds bool                // makes the worst case search also where the bound of a loss is 0
	WorstCaseUse    WorstCaseUse
	WorstCaseShare  float64 // of the usual budget for the worst case; 0 means all of it

	// Simulate is called for the scenario's own runs, and then for the year. The default is models.Simulate, which
	// ignores alert rules.
	Simulate    models.Simulator
	MemoryGuard windows.MemoryGuard // may be nil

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
	o.Model.Cache = cmp.Or(o.Model.Cache, new(models.Cache))
	if o.Model.Workers < 1 {
		o.Model.Workers = runtime.GOMAXPROCS(0)
	}
	if o.Simulate == nil {
		o.Simulate = models.Simulate
	}
	if o.Extends != nil {
		o.Skip[Year] = true
		o.Skip[WorstCase] = true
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
