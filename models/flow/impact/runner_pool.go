package impact

import (
	"context"
	"sync"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/bug"
	"github.com/kafkasim/kafkasim/sim/progress"
)

// A runnerPool limits the number of concurrent simulations and reuses their runners.
type runnerPool struct {
	semaphore     chan struct{} // holds one token per running simulation
	idleRunners   sync.Pool     // finished runners, kept to reuse their memory
	onProgress    func(description string, done, total int)
	progressMutex sync.Mutex
}

// runReplications calls runOne concurrently for each run of a scaled-down scenario. It returns the
// results in run order, or the error of the first run that failed.
func runReplications[T any](ctx context.Context, p *runnerPool, description string, spec *scenario.Spec,
	runOne func(ctx context.Context, runner *batch.Runner, i int) (T, error),
) ([]T, error) {
	model, err := batch.New(spec)
	if err != nil {
		return nil, err
	}
	total := spec.Replications
	out := make([]T, total)
	errs := make([]error, total)
	numbers := make(chan int, total)
	for i := range total {
		numbers <- i
	}
	close(numbers)
	ctx, cancel := context.WithCancel(progress.NextPart(ctx))
	defer cancel()
	var wg bug.WaitGroup
	for range min(total, cap(p.semaphore)) {
		wg.Go(func() {
			runner := p.getRunner(model)
			defer p.idleRunners.Put(runner)
			for i := range numbers {
				release := p.acquire(description)
				errs[i] = bug.Catch(func() (err error) {
					out[i], err = runOne(progress.Part(ctx, 1/float64(total)), runner, i)
					return err
				})
				release()
				if errs[i] != nil {
					cancel()
					return
				}
			}
		})
	}
	wg.Wait()
	return out, FirstError(errs)
}

// FirstError returns the first error that is not a cancellation, or the first cancellation if there
// is no other error.
func FirstError(errs []error) error {
	var first error
	for _, err := range errs {
		if err != nil && (first == nil || (isCanceled(first) && !isCanceled(err))) {
			first = err
		}
	}
	return first
}

// acquire waits until the pool allows another simulation to run, and passes description to the
// progress callback. The caller must call release when the simulation ends.
func (p *runnerPool) acquire(description string) (release func()) {
	p.semaphore <- struct{}{}
	p.reportProgress(description)
	return func() { <-p.semaphore }
}

// getRunner returns a runner for model, reusing the memory of an idle runner if there is one.
func (p *runnerPool) getRunner(model *batch.Model) *batch.Runner {
	runner, ok := p.idleRunners.Get().(*batch.Runner)
	if !ok {
		return model.NewRunner()
	}
	runner.SetModel(model)
	return runner
}

// reportProgress passes the description of a simulation that is starting to the progress callback. It
// reports no count, because the total is unknown until the flow model has finished.
func (p *runnerPool) reportProgress(description string) {
	p.progressMutex.Lock()
	defer p.progressMutex.Unlock()
	if p.onProgress != nil {
		p.onProgress(description, 0, 0)
	}
}
