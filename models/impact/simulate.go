package impact

import (
	"context"
	"sync"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/bug"
)

// A bureau simulates slices for all who ask, no more at a time than it has room for.
type bureau struct {
	room     chan struct{} // has an entry for each run under way
	spare    sync.Pool     // runners that are done, for their memory
	progress func(what string, done, total int)
	telling  sync.Mutex
}

// run runs each replication of a slice once and gives it to one. The error is that of the first
// one that failed.
func run[T any](ctx context.Context, b *bureau, what string, spec *scenario.Spec,
	one func(ctx context.Context, runner *batch.Runner, i int) (T, error),
) ([]T, error) {
	plane, err := batch.New(spec)
	if err != nil {
		return nil, err
	}
	total := spec.Replications
	out, errs := make([]T, total), make([]error, total)
	numbers := make(chan int, total)
	for i := range total {
		numbers <- i
	}
	close(numbers)
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	done := b.count(what, total)
	var team bug.WaitGroup
	for range min(total, cap(b.room)) {
		team.Go(func() {
			runner := b.runner(plane)
			defer b.spare.Put(runner)
			for i := range numbers {
				b.room <- struct{}{}
				errs[i] = bug.Catch(func() (err error) {
					out[i], err = one(ctx, runner, i)
					return err
				})
				<-b.room
				if errs[i] != nil {
					stop()
					return
				}
				done()
			}
		})
	}
	team.Wait()
	return out, firstOf(errs)
}

// firstOf is the first error that is not for another one's sake.
func firstOf(errs []error) error {
	var first error
	for _, err := range errs {
		if err != nil && (first == nil || gaveUp(first) && !gaveUp(err)) {
			first = err
		}
	}
	return first
}

// enter waits until there is room for one more run, and tells what it simulates. What it returns is to be
// called at the run's end.
func (b *bureau) enter(what string) (leave func()) {
	b.room <- struct{}{}
	b.tell(func() (string, int, int) { return what, 0, 0 })
	return func() { <-b.room }
}

// runner returns one of a plane, with the memory of an earlier one if there is any to spare.
func (b *bureau) runner(plane *batch.Plane) *batch.Runner {
	runner, spare := b.spare.Get().(*batch.Runner)
	if !spare {
		return plane.NewRunner()
	}
	runner.SwitchTo(plane)
	return runner
}

// count begins to count how many of a slice's runs are done, and tells it each time.
func (b *bureau) count(what string, total int) (done func()) {
	n := -1
	done = func() {
		b.tell(func() (string, int, int) {
			n++
			return what, n, total
		})
	}
	done()
	return done
}

// tell lets one goroutine at a time say something.
func (b *bureau) tell(say func() (what string, done, total int)) {
	b.telling.Lock()
	defer b.telling.Unlock()
	if what, done, total := say(); b.progress != nil {
		b.progress(what, done, total)
	}
}
