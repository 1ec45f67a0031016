package models

import (
	"context"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// An AlertEvaluator evaluates alert rules on the simulated Prometheus scrapes of one run. It is
// safe for concurrent use.
type AlertEvaluator func(context.Context, *scrape.Run) ([]result.Alert, error)

// An AlertLoader prepares the alert rules of spec for a simulation model. The plane argument names
// the model, as the --plane flag does.
type AlertLoader func(spec *scenario.Spec, plane string) (AlertEvaluator, error)

// WithAlerts returns a Simulator that also evaluates a scenario's alert rules in each run. It calls
// load only for scenarios that have rules. If load is nil, the rules are ignored.
func (simulate Simulator) WithAlerts(load AlertLoader) Simulator {
	return func(ctx context.Context, spec *scenario.Spec, options Options) (*result.Set, error) {
		if len(spec.Alerts) > 0 && load != nil {
			var err error
			if options.EvaluateAlerts, err = load(spec, options.Plane); err != nil {
				return nil, err
			}
		}
		return simulate(ctx, spec, options)
	}
}
