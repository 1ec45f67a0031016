// Package kafkasim runs scenarios from a Go program or test. [Load] reads a scenario, and [Run]
// simulates it and returns the same result as `kafkasim run --json`.
//
// The package links neither Prometheus nor net/http, and builds for GOOS=js GOARCH=wasm.
package kafkasim

import (
	"context"
	"errors"
	"fmt"

	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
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
//
// The spec must come from [Load] and must not be modified. Pass overrides to Load instead.
//
// If ctx is done or a run fails, Run returns the error along with the result of the runs that had
// finished. That result may be nil, and has no root cause.
func Run(ctx context.Context, spec *scenario.Spec, o Options) (*result.Set, error) {
	if spec == nil || spec.SHA256 == "" {
		return nil, errors.New("the scenario is nil or was not parsed; read one with Load")
	}
	if len(spec.Alerts) > 0 && o.Alerts == nil {
		return nil, fmt.Errorf("scenario %s has alert rules; to evaluate them, "+
			"set Options.Alerts to alerts.Load from package reports/alerts", spec.Name)
	}

	options := study.Options{
		Skip: study.Steps{
			study.Windows: study.IsModelFixed(o.Plane) && !o.Exact,
			study.Cause:   o.SkipCause,
			study.Replay:  o.SkipReplay,
		},
		Model:    models.Options{Plane: o.Plane, Workers: o.Workers, Version: Version, Progress: o.Progress},
		Simulate: models.Simulator(models.Simulate).WithAlerts(o.Alerts),
	}
	if o.Exact {
		options.Effort = budget.Thorough
	}

	r, err := study.Run(ctx, spec, options)
	return r.Set, err
}
