// Package models runs scenarios: it picks the data plane, runs replications in
// parallel and merges what they saw in replication order.
package models

import (
	"context"
	"runtime"
	"sync/atomic"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/bug"
)

// Options are the choices of a run that are not part of the scenario.
type Options struct {
	Plane    string                // "auto", "batch" or "flow"
	Workers  int                   // replications at a time, at least 1
	Version  string                // of this program, for the result
	Progress func(done, total int) // called after each replication, from one goroutine at a time; may be nil
	// Prices is told which incidents a day has simulated; may be nil.
	Prices    func(what string, done, total int)
	Incidents int // that a day simulates for each price; 0: as many as it takes by itself
	// Stock is what the days of a command have simulated for prices, and share; nil: each its own.
	Stock *Stock
	// Studied is given what years are made of, to look into their incidents; may be nil.
	Studied func(*YearStudy)
	// More is shown the result when all replications are done, and says how many there shall be;
	// what is not more ends the run. Nil: those of the scenario are enough. A day has as many
	// incidents for each price then.
	More func(done *result.Set) int
	// Alerts is shown what Prometheus would have scraped of each replication, by several goroutines at a time, and
	// says what became of the rules. Nil: nobody scrapes. Years have no scrapes.
	Alerts func(context.Context, *scrape.Run) ([]result.Alert, error)
}

// A Stock has what days have simulated for their prices.
type Stock = impact.Stock

// Simulate runs every replication of spec. The result does not depend on Workers.
// When ctx ends early it returns what is done so far, in replication order and
// marked partial, together with ctx's error.
func Simulate(ctx context.Context, spec *scenario.Spec, options Options) (*result.Set, error) {
	name, err := ChoosePlane(spec, options.Plane)
	if err != nil {
		return nil, err
	}
	if name == "years" {
		return simulateYears(ctx, spec, options)
	}
	run, err := begin(spec, name, options)
	if err != nil {
		return nil, err
	}
	for total := spec.Replications; ; {
		set, err := run.until(ctx, total)
		if err != nil || options.More == nil {
			return set, err
		}
		more := options.More(set)
		if more <= total {
			return set, nil
		}
		total = more
		if name == "flow" { // further runs would draw the same incidents again
			options.Incidents = total
			if run, err = begin(spec, name, options); err != nil {
				return nil, err
			}
		}
	}
}

// A simulation is what a scenario's replications are added to.
type simulation struct {
	plane   plane
	options Options
	builder *result.Builder
	done    int
}

func begin(spec *scenario.Spec, name string, options Options) (*simulation, error) {
	plane, err := newPlane(spec, name, options)
	if err != nil {
		return nil, err
	}
	builder := result.NewBuilder(plane.header(spec, name, options))
	builder.Warn(spec)
	return &simulation{plane: plane, options: options, builder: builder}, nil
}

func header(spec *scenario.Spec, plane string, options Options, grid result.Grid) result.Header {
	return result.Header{
		Version: options.Version, Origin: result.Simulated, Plane: plane, Scenario: spec.Name,
		SpecSHA256: spec.SHA256, Seed: spec.Seed, Grid: grid, About: result.AboutSpec(spec),
		Guarantees: guarantee.Of(spec),
	}
}

// until runs what is missing of total replications, and returns the result of all.
func (s *simulation) until(ctx context.Context, total int) (*result.Set, error) {
	err := replicate(ctx, s.plane, s.done, total, s.options, s.builder.Add)
	set := s.builder.SetBy(OnAllCores)
	s.done = set.Replications
	set.Partial = set.Replications < total
	set.Incidents = result.IncidentWords(s.plane.bought())
	return set, err
}

// A plane is a data plane with a scenario.
type plane struct {
	grid           result.Grid
	approximations []result.Approximation
	// runner returns a function that runs replication number, for one goroutine.
	runner func() func(ctx context.Context, number int) (result.Replication, error)
	// bought is what a day has asked the truth model.
	bought func() []result.Incident
}

// header is that of a result of this plane.
func (p *plane) header(spec *scenario.Spec, name string, options Options) result.Header {
	h := header(spec, name, options, p.grid)
	h.Approximations = p.approximations
	return h
}

func newPlane(spec *scenario.Spec, name string, options Options) (plane, error) {
	if options.Stock == nil {
		options.Stock = &Stock{} // shared with the control runs
	}
	faultless := newControl(spec, name, options)
	if name == "flow" {
		market, day := newMarket(spec, options), flow.New(spec)
		return plane{
			grid: day.Grid(), approximations: day.Approximations(),
			runner: func() func(context.Context, int) (result.Replication, error) {
				return watched(day.NewRunner(market), faultless, &options)
			},
			bought: market.Bought,
		}, nil
	}
	p, err := batch.New(spec)
	if err != nil {
		return plane{}, err
	}
	return plane{
		grid: p.Grid(),
		runner: func() func(context.Context, int) (result.Replication, error) {
			return watched(p.NewRunner(), faultless, &options)
		},
		bought: func() []result.Incident { return nil },
	}, nil
}

// A runner runs replications on a plane.
type runner interface {
	Run(ctx context.Context, number int) (result.Replication, error)
	Scraped(ctx context.Context, number int) (result.Replication, *scrape.Run, error)
}

// watched runs replications with their alerts, if somebody asks for them.
func watched(r runner, faultless control, options *Options) func(context.Context, int) (result.Replication, error) {
	if options.Alerts == nil {
		return r.Run
	}
	return func(ctx context.Context, number int) (result.Replication, error) {
		out, scrapes, err := runScraped(ctx, r, number)
		if err == nil {
			scrapes.WithoutFaults = func(ctx context.Context) (*scrape.Run, error) { return faultless(ctx, number) }
			out.Alerts, err = options.Alerts(ctx, scrapes)
		}
		return out, err
	}
}

// newMarket is where the runs of a day buy their prices.
func newMarket(spec *scenario.Spec, options Options) *impact.Market {
	return impact.NewMarket(spec, impact.Options{
		Workers: options.Workers, Incidents: options.Incidents, Progress: options.Prices, Stock: options.Stock,
	})
}

// OnAllCores spreads work that is no run over the processors.
func OnAllCores(n int, do func(i int)) {
	var next atomic.Int64
	var team bug.WaitGroup
	for range min(n, runtime.GOMAXPROCS(0)) {
		team.Go(func() {
			for i := int(next.Add(1)) - 1; i < n; i = int(next.Add(1)) - 1 {
				do(i)
			}
		})
	}
	team.Wait()
}

// An outcome is what came of one replication.
type outcome struct {
	number      int
	replication result.Replication
	err         error
}

// heldEach is how many replications a worker may be ahead of the first that is not done.
const heldEach = 2

// replicate runs replications first..total-1 on the workers and gives them to add
// in order. A replication waits for its turn to be added, so that at most
// a few per worker are held. The first failure, in replication order, ends the
// run. When ctx ends, replicate returns at once; workers end when they look at it.
func replicate(ctx context.Context, plane plane, first, total int, options Options, add func(result.Replication) error) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	workers := max(1, min(options.Workers, total-first))
	numbers := make(chan int)
	ahead := make(chan struct{}, heldEach*workers) // replications begun and not yet added
	outcomes := make(chan outcome, cap(ahead))     // has room for all of them
	go func() {
		defer close(numbers)
		for i := first; i < total; i++ {
			select {
			case ahead <- struct{}{}:
			case <-ctx.Done():
				return
			}
			select {
			case numbers <- i:
			case <-ctx.Done():
				return
			}
		}
	}()
	for range workers {
		go func() {
			run := plane.runner()
			for i := range numbers {
				o := outcome{number: i}
				o.err = bug.Catch(func() (err error) {
					o.replication, err = run(ctx, i)
					return err
				})
				outcomes <- o
			}
		}()
	}
	c := collector{add: add, ahead: ahead, total: total, progress: options.Progress, held: map[int]outcome{}, next: first}
	for c.next < total {
		select {
		case o := <-outcomes:
			if err := c.take(o); err != nil {
				return err
			}
		case <-ctx.Done():
			return c.takeReady(ctx, outcomes)
		}
	}
	return nil
}

// A collector adds outcomes in replication order.
type collector struct {
	add      func(result.Replication) error
	ahead    <-chan struct{}
	total    int
	progress func(done, total int)
	held     map[int]outcome // that wait for others
	next     int
}

// take adds an outcome, and those that waited for it.
func (c *collector) take(o outcome) error {
	c.held[o.number] = o
	for {
		o, there := c.held[c.next]
		if !there {
			return nil
		}
		if o.err != nil {
			return o.err
		}
		if err := c.add(o.replication); err != nil {
			return err
		}
		delete(c.held, c.next)
		<-c.ahead
		c.next++
		if c.progress != nil {
			c.progress(c.next, c.total)
		}
	}
}

// takeReady adds what is done when ctx has ended, and returns ctx's error.
func (c *collector) takeReady(ctx context.Context, outcomes <-chan outcome) error {
	for {
		select {
		case o := <-outcomes:
			if err := c.take(o); err != nil {
				return err
			}
		default:
			return ctx.Err()
		}
	}
}
