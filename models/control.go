package models

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A control simulates a replication without the scenario's faults, with the same model and seed, and
// returns its scrapes. It is safe for concurrent use.
type control func(ctx context.Context, number int) (*scrape.Run, error)

// newControl prepares nothing until the first control run is needed.
func newControl(spec *scenario.Spec, model string, options Options) control {
	options.Prices = nil // only the scenario's own incidents are reported as progress
	prepare := sync.OnceValues(func() (func() runner, error) {
		faultless := withoutFaults(spec)
		if model == "flow" {
			market, day := newMarket(faultless, options), flow.New(faultless)
			return func() runner { return day.NewRunner(market) }, nil
		}
		p, err := batch.New(faultless)
		return func() runner { return p.NewRunner() }, err
	})
	return func(ctx context.Context, number int) (*scrape.Run, error) {
		var scrapes *scrape.Run
		newRunner, err := prepare()
		if err == nil {
			_, scrapes, err = runScraped(ctx, newRunner(), number)
		}
		if err != nil {
			return nil, fmt.Errorf("the run without faults, which alerts are compared with: %w", err)
		}
		return scrapes, nil
	}
}

// withoutFaults returns a scenario without its planned and random faults, and without the brokers
// that a fault adds.
func withoutFaults(spec *scenario.Spec) *scenario.Spec {
	faultless := *spec
	faultless.Faults, faultless.Clusters = nil, slices.Clone(spec.Clusters)
	for i := range faultless.Clusters {
		c := &faultless.Clusters[i]
		c.Brokers, c.Added = c.Founders(), 0
	}
	return &faultless
}
