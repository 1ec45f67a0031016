package models

import (
	"context"
	"fmt"
	"sync"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/models/shrink/excerpt"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// A faultFreeRunner repeats a run without the scenario's faults, with the same model and seed, and
// returns its simulated Prometheus scrapes. It is safe for concurrent use.
type faultFreeRunner func(ctx context.Context, number int) (*scrape.Run, error)

// newFaultFreeRunner returns a faultFreeRunner that prepares its model lazily, on the first call.
func newFaultFreeRunner(spec *scenario.Spec, model string, options Options) faultFreeRunner {
	options.SamplingProgress = nil // Do not report progress for the extra run without faults.
	prepare := sync.OnceValues(func() (func() modelRunner, error) {
		faultless := excerpt.WithoutFaults(spec)
		if model == modelname.Flow {
			sampler := newSampler(faultless, options)
			flowModel := newFlowModel(faultless, sampler)
			return func() modelRunner { return flowModel.NewRunner(sampler) }, nil
		}
		p, err := batch.New(faultless)
		return func() modelRunner { return p.NewRunner() }, err
	})
	return func(ctx context.Context, number int) (*scrape.Run, error) {
		var scrapes *scrape.Run
		newRunner, err := prepare()
		if err == nil {
			_, scrapes, err = runAndAnnotateScrapes(ctx, newRunner(), number)
		}
		if err != nil {
			return nil, fmt.Errorf("the fault-free run that detects false alarms failed: %w", err)
		}
		return scrapes, nil
	}
}
