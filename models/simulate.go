// Package models runs scenarios. It chooses the batch, flow or yearly model, simulates the
// replications (independent runs with different seeds) in parallel, and merges their results in
// order.
package models

import (
	"cmp"
	"context"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/evidence"
	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/margins"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/bug"
	"github.com/kafkasim/kafkasim/sim/parallel"
	"github.com/kafkasim/kafkasim/sim/progress"
	"github.com/kafkasim/kafkasim/sim/work"
)

// Options holds the settings of a run that are not part of the scenario.
type Options struct {
	Plane    string                // model to use: "auto", "batch", "flow" or "years"
	Workers  int                   // number of runs to simulate concurrently, at least 1
	Version  string                // program version to record in the result
	Progress func(done, total int) // callback after each finished run; never called concurrently; may be nil
	// SamplingProgress, if not nil, is called as incidents are simulated for the flow and yearly
	// models.
	SamplingProgress   func(what string, done, total int)
	SamplesPerIncident int // number of simulations per kind of incident; 0 selects the default
	// Cache lets several simulations share their simulated incidents. If it is nil, each simulation
	// has its own.
	Cache *Cache
	// PeakOf is the whole scenario if the simulated one is only a part of it, with the same clusters and clients. Its
	// peak provides the records that a crash loses with acks=1, and its duration limits that of samples. It may be nil.
	PeakOf *scenario.Spec
	// DesiredRunCount is called with the result once all runs are done, and returns the total
	// number of runs wanted. If that is more than are done, the simulation continues. The flow
	// model instead starts over, with that many simulations per kind of incident. If
	// DesiredRunCount is nil, the scenario's number of replications is run.
	DesiredRunCount func(done *result.Set) int
	// KeepsSamples lets the flow model continue too, so that the result equals one with that many runs from the start.
	KeepsSamples bool
	// OmitsHealthyLatency makes the flow model faster. Its latencies and lags then cover only delayed records.
	OmitsHealthyLatency bool
	// RefinesFailedSends makes the yearly model estimate them precisely even if no objective depends on them.
	RefinesFailedSends bool
	// EvaluateAlerts evaluates alert rules on what Prometheus would have scraped from a
	// replication. It is called concurrently. If it is nil, nothing is scraped. The yearly model
	// has no scrapes.
	EvaluateAlerts func(context.Context, *scrape.Run) ([]result.Alert, error)

	repeats *repeatedRun // nil except in RerunWithout and RerunWithSamples
}

// A Cache holds simulated incidents so that several simulations can reuse them.
type Cache = impact.Cache

// Simulate runs every replication of spec. The result does not depend on Options.Workers. If ctx
// ends early, Simulate returns the replications finished so far, in order and marked as partial,
// together with the error of ctx. It reports its progress to the progress.Observer of ctx.
func Simulate(ctx context.Context, spec *scenario.Spec, options Options) (*result.Set, error) {
	name, err := ChooseModel(spec, options.Plane)
	if err != nil {
		return nil, err
	}
	if name == modelname.Yearly {
		return simulateYearlyModel(ctx, spec, options)
	}
	run, err := newSimulation(spec, name, options)
	if err != nil {
		return nil, err
	}
	ctx, account := work.Open(ctx)
	total := spec.Replications
	for round := 0; ; round++ {
		set, err := run.runUntilCount(ctx, total)
		set.Work = account
		set.AddedRounds = round
		if err != nil || options.DesiredRunCount == nil {
			return set, err
		}
		wanted := options.DesiredRunCount(set)
		if wanted <= total {
			return set, nil
		}
		total = wanted
		// Start over with more incident samples, because the new runs would otherwise reuse the old ones.
		if name == modelname.Flow && !options.KeepsSamples {
			options.SamplesPerIncident = total
			if run, err = newSimulation(spec, name, options); err != nil {
				return nil, err
			}
		}
	}
}

// simulationPhase is the name under which the runs of a scenario report their progress.
const simulationPhase = "simulating"

// A simulation accumulates the replications of one scenario.
type simulation struct {
	spec              *scenario.Spec
	model             preparedModel
	options           Options
	builder           *result.Builder
	completedRunCount int
}

func newSimulation(spec *scenario.Spec, name string, options Options) (*simulation, error) {
	model, err := prepareModel(spec, name, options)
	if err != nil {
		return nil, err
	}
	builder := result.NewBuilder(newHeader(spec, name, options, model.timeSeriesGrid))
	builder.AddScenarioWarnings(spec)
	return &simulation{spec: spec, model: model, options: options, builder: builder}, nil
}

func newHeader(spec *scenario.Spec, model string, options Options, grid result.Grid) result.Header {
	h := result.Header{
		Version: options.Version, Origin: result.Simulated, Plane: model, Scenario: spec.Name,
		SpecSHA256: spec.SHA256, Seed: spec.Seed, Grid: grid, About: result.NewAbout(spec),
		Guarantees: guarantee.ForScenario(spec), Paths: guarantee.ForPaths(spec),
		Evidence: evidence.For(spec, model),
	}
	if model == modelname.Flow {
		h.Approximations = margins.For(spec)
	}
	return h
}

// runUntilCount runs further replications until total are done, and returns the result of all of them.
func (s *simulation) runUntilCount(ctx context.Context, total int) (*result.Set, error) {
	err := runInParallel(progress.BeginPhase(ctx, simulationPhase), s.model, s.completedRunCount, total, s.options,
		s.builder.Add)
	set := s.builder.BuildWith(parallel.For)
	s.completedRunCount = set.Replications
	set.Partial = set.Replications < total
	set.Incidents = result.DescribeIncidents(s.model.sampledIncidents())
	MarkExceededQuotas(set, s.spec)
	MarkHardwareGuess(set, s.spec)
	return set, err
}

// A preparedModel is the batch or flow model, set up for one scenario.
type preparedModel struct {
	timeSeriesGrid result.Grid
	// sharedWork is the rough fraction of all work that the first runs do for the later ones.
	sharedWork float64
	// newRunFunc returns a function that runs a replication by number. Each goroutine needs its
	// own.
	newRunFunc func() func(ctx context.Context, number int) (result.Replication, error)
	// sampledIncidents returns the incidents that the flow model has sampled from the batch model.
	sampledIncidents func() []result.Incident
}

// sharedWorkOfFlowRuns stands for the samples of healthy operation, which all runs of the flow model use.
const sharedWorkOfFlowRuns = 0.5

// shareOfRun returns the part of the progress of count runs that the one at the given position takes.
func (p *preparedModel) shareOfRun(position, count, workers int) float64 {
	share := (1 - p.sharedWork) / float64(count)
	if position < workers {
		share += p.sharedWork / float64(workers)
	}
	return share
}

func prepareModel(spec *scenario.Spec, name string, options Options) (preparedModel, error) {
	if options.Cache == nil {
		options.Cache = &Cache{} // Create a cache to share with the fault-free runs that detect false alerts.
	}
	runControl := newFaultFreeRunner(spec, name, options)
	if name == modelname.Flow {
		repeats := cmp.Or(options.repeats, &repeatedRun{declared: spec})
		sampler := newSampler(repeats.declared, options)
		flowModel := newFlowModel(spec, sampler)
		return preparedModel{
			timeSeriesGrid: flowModel.TimeGrid(),
			sharedWork:     sharedWorkOfFlowRuns,
			newRunFunc: func() func(context.Context, int) (result.Replication, error) {
				runner := flowModel.NewRunner(sampler)
				runner.RepeatedSamples = repeats.samples
				runner.OmitsHealthyLatency = options.OmitsHealthyLatency
				return withAlerts(runner, runControl, &options)
			},
			sampledIncidents: sampler.SampledIncidents,
		}, nil
	}
	p, err := batch.New(spec)
	if err != nil {
		return preparedModel{}, err
	}
	return preparedModel{
		timeSeriesGrid: p.TimeSeriesGrid(),
		newRunFunc: func() func(context.Context, int) (result.Replication, error) {
			return withAlerts(p.NewRunner(), runControl, &options)
		},
		sampledIncidents: func() []result.Incident { return nil },
	}, nil
}

// A modelRunner runs replications in the batch or flow model.
type modelRunner interface {
	Run(ctx context.Context, number int) (result.Replication, error)
	RunWithScrapes(ctx context.Context, number int) (result.Replication, *scrape.Run, error)
}

// withAlerts returns a function that runs a replication and, if Options.EvaluateAlerts is set,
// evaluates its alerts.
func withAlerts(
	r modelRunner,
	runControl faultFreeRunner,
	options *Options,
) func(context.Context, int) (result.Replication, error) {
	if options.EvaluateAlerts == nil {
		return r.Run
	}
	return func(ctx context.Context, number int) (result.Replication, error) {
		out, scrapes, err := runAndAnnotateScrapes(ctx, r, number)
		if err == nil {
			scrapes.SimulateWithoutFaults = func(ctx context.Context) (*scrape.Run, error) {
				return runControl(ctx, number)
			}
			out.Alerts, err = options.EvaluateAlerts(ctx, scrapes)
		}
		return out, err
	}
}

// newSampler returns the incident sampler that all flow-model runs of spec share.
func newSampler(spec *scenario.Spec, options Options) *impact.Sampler {
	return impact.NewSampler(spec, impact.Options{
		Workers:            options.Workers,
		SamplesPerIncident: options.SamplesPerIncident,
		Progress:           options.SamplingProgress,
		Cache:              options.Cache,
		PeakOf:             options.PeakOf,
	})
}

// newFlowModel returns a flow model that shares the sampler's cache, because hashing a million keys is slow.
func newFlowModel(spec *scenario.Spec, sampler *impact.Sampler) *flow.Model {
	return flow.NewWithKeyDistributionCache(spec, &sampler.KeyShares)
}

// A runOutcome is the result or the error of one replication.
type runOutcome struct {
	runIndex  int
	runResult result.Replication
	err       error
}

// maxPendingRunsPerWorker limits how many replications per worker may be started but not yet collected.
const maxPendingRunsPerWorker = 2

// runInParallel simulates runs first..total-1 on the workers and passes the results to add in
// order. A finished run waits for its predecessors, and only a few per worker are held in memory.
// The first error in run order stops the simulation. When ctx ends, runInParallel returns at once,
// and the workers stop when they next check ctx.
func runInParallel(
	ctx context.Context,
	model preparedModel,
	first, total int,
	options Options,
	add func(result.Replication) error,
) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	workers := max(1, min(options.Workers, total-first))
	numbers := make(chan int)
	// This semaphore holds one token for each run that has started but has not been collected.
	pendingRunTokens := make(chan struct{}, maxPendingRunsPerWorker*workers)
	// The buffer holds all pending runs, so that workers never block.
	outcomes := make(chan runOutcome, cap(pendingRunTokens))
	go func() {
		defer close(numbers)
		for i := first; i < total; i++ {
			select {
			case pendingRunTokens <- struct{}{}:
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
			run := model.newRunFunc()
			for i := range numbers {
				o := runOutcome{runIndex: i}
				ofRun := progress.Part(ctx, model.shareOfRun(i-first, total-first, workers))
				o.err = bug.Catch(func() (err error) {
					parallel.PoolOf(ctx).Do(func() { o.runResult, err = run(ofRun, i) })
					return err
				})
				progress.Finish(ofRun)
				outcomes <- o
			}
		}()
	}
	c := orderedRunCollector{
		addResult:          add,
		pendingRunTokens:   pendingRunTokens,
		totalRunCount:      total,
		progress:           options.Progress,
		outOfOrderOutcomes: map[int]runOutcome{},
		nextRunIndex:       first,
	}
	for c.nextRunIndex < total {
		select {
		case o := <-outcomes:
			if err := c.collect(o); err != nil {
				return err
			}
		case <-ctx.Done():
			return c.collectFinished(ctx, outcomes)
		}
	}
	return nil
}

// An orderedRunCollector receives run results in any order and passes them to addResult in order of
// run index.
type orderedRunCollector struct {
	addResult          func(result.Replication) error
	pendingRunTokens   <-chan struct{}
	totalRunCount      int
	progress           func(done, total int)
	outOfOrderOutcomes map[int]runOutcome // finished runs that wait for an earlier run, by run index
	nextRunIndex       int
}

// collect stores the outcome of one run. It then passes on, in run order, every stored result that
// no longer waits for an earlier run.
func (c *orderedRunCollector) collect(o runOutcome) error {
	c.outOfOrderOutcomes[o.runIndex] = o
	for {
		o, ok := c.outOfOrderOutcomes[c.nextRunIndex]
		if !ok {
			return nil
		}
		if o.err != nil {
			return o.err
		}
		if err := c.addResult(o.runResult); err != nil {
			return err
		}
		delete(c.outOfOrderOutcomes, c.nextRunIndex)
		<-c.pendingRunTokens
		c.nextRunIndex++
		if c.progress != nil {
			c.progress(c.nextRunIndex, c.totalRunCount)
		}
	}
}

// collectFinished adds the replications that had already finished when ctx ended, and returns the
// error of ctx.
func (c *orderedRunCollector) collectFinished(ctx context.Context, outcomes <-chan runOutcome) error {
	for {
		select {
		case o := <-outcomes:
			if err := c.collect(o); err != nil {
				return err
			}
		default:
			return ctx.Err()
		}
	}
}
