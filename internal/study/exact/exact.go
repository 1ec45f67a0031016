// Package exact checks a result of the flow model against the batch model, in the minutes around each scheduled
// fault. It does so automatically where that is cheap, and always for `kafkasim run --exact`.
//
// Each window is simulated three times for a run, with that run's seed, random faults and targets:
//
//   - The flow model repeats the long run up to the end of the window. These are the flow figures.
//   - The flow model simulates an excerpt: a short scenario with the whole cluster, and the load, group sizes,
//     partitions and faults of the window. This is the control. Where it deviates from the long run, the window
//     depends on history that the excerpt lacks, whatever that history is.
//   - The batch model simulates the excerpt. These are the batch figures, which are reported only where the control
//     matches the long run.
//
// windows.go chooses the windows, excerpt.go builds their scenarios, state.go compares the state of the long run
// with that of the control, figures.go measures and compares the figures, and whole_run.go combines them for the
// objectives.
package exact

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/bug"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/progress"
	"github.com/kafkasim/kafkasim/sim/unit"
	"github.com/kafkasim/kafkasim/sim/work"
)

// The memory of the runs of the batch model that are in progress at once, with and without --exact.
const (
	maxMemory       = 4 * unit.GiB
	automaticMemory = unit.GiB
)

// A MemoryGuard is called before the batch model starts, with the estimate for the largest window. It returns how many
// of the workers may run at once, or an error that ends the comparison.
type MemoryGuard func(bytesPerRun unit.Bytes, workers int) (int, error)

// Options configure Compare.
type Options struct {
	IsRequested bool        // by --exact
	Guard       MemoryGuard // may be nil
	// Model.Progress counts the requested runs of the batch model, and Model.Plane is ignored.
	Model models.Options
}

// Compare simulates the windows of set, which is a result of spec. It returns nil if set is not from the flow model,
// or if the budget allows no window.
func Compare(
	ctx context.Context, spec *scenario.Spec, set *result.Set, o Options,
) ([]result.ExactWindow, *result.BatchCheck, error) {
	if set.Plane != modelname.Flow {
		return nil, nil, nil
	}

	s := &comparison{spec: spec, set: set, guard: o.Guard, isRequested: o.IsRequested, decisive: decisiveMetrics(spec)}
	s.options = models.Options{Workers: o.Model.Workers, Cache: cmp.Or(o.Model.Cache, &models.Cache{})}
	if !s.isRequested {
		o.Model.Progress = nil
		s.workLimit = affordableWork(spec, set)
		if set.HardwareGuess != nil || !mayAffordWindow(spec, s.workLimit) {
			return nil, nil, nil
		}
	}

	figures, err := s.run(ctx, o.Model.Progress)
	if err != nil {
		return nil, nil, fmt.Errorf("scenario %s: comparing the flow and batch models: %w", spec.Name, err)
	}

	check := &result.BatchCheck{IsRequested: s.isRequested, Figures: figures, Work: s.spent}
	check.CoversEachFault = len(s.windows) > 0 && s.coversEachFault()
	windows := []result.ExactWindow{}
	for _, w := range s.windows {
		windows = append(windows, w.entries(spec)...)
	}
	return windows, check, nil
}

// affordableWork returns the limit for windows without --exact.
func affordableWork(spec *scenario.Spec, set *result.Set) work.Units {
	closed := *set
	closed.Continuation = new(result.Continuation) // No window can settle an open end.
	for i, o := range objectives.Verdicts(&closed, spec) {
		if (o.Verdict == result.NoData || o.Withheld == result.Pass) &&
			objectives.CanWindowsDecide(&spec.Objectives[i]) {
			return budget.WindowsIfUndecided
		}
	}
	return budget.Windows
}

// mayAffordWindow reports whether the shortest possible window of some fault is within a limit. It needs no simulation.
func mayAffordWindow(spec *scenario.Spec, limit work.Units) bool {
	return checkSupport(spec) == nil && slices.ContainsFunc(momentsOf(spec), func(m moment) bool {
		return rerun.BatchCost(withLoadOf(spec, shortestSpan(spec, m))) <= limit
	})
}

func (s *comparison) run(ctx context.Context, onProgress func(done, total int)) ([]result.BatchFigure, error) {
	if err := s.chooseWindows(progress.BeginPhase(ctx, "choosing the windows")); err != nil {
		return nil, err
	}
	if err := s.simulateFlowModel(progress.BeginPhase(ctx, "simulating the windows as rates")); err != nil {
		return nil, err
	}
	if err := s.simulateBatchModel(progress.BeginPhase(ctx, "simulating every request"), onProgress); err != nil {
		return nil, err
	}
	return s.figuresOfWholeRun(progress.Silence(ctx))
}

// A comparison holds the windows of one result, and the work spent on them.
type comparison struct {
	spec        *scenario.Spec
	set         *result.Set
	options     models.Options
	guard       MemoryGuard // may be nil
	isRequested bool
	workLimit   work.Units       // for all runs, unless isRequested
	decisive    []comparedMetric // what the objectives limit

	spent     work.Units // estimated
	firstRun  *longRun   // determines the windows
	windows   []*window  // in chronological order
	batchWork work.Units // of one run of all windows that are not skipped
	flowWork  work.Units // of the same in the flow model
}

// A trial holds the simulations of one window for one run.
type trial struct {
	window                     *window
	excerpt                    *excerpt
	flow, control, batch       figures // batch is nil if the run is beyond the batch model's budget
	controlResult, batchResult *result.Set
}

// optionsFor returns the options for a single run in a model.
func (s *comparison) optionsFor(model string) models.Options {
	options := s.options
	options.Plane = model
	return options
}

// openWindows returns the windows that are not skipped.
func (s *comparison) openWindows() []*window {
	return slices.DeleteFunc(slices.Clone(s.windows), func(w *window) bool { return w.skip != nil })
}

// simulateFlowModel adds trials with their flow and control figures to the windows. A later run in which a window
// cannot be reproduced is left out in both models, and counted.
func (s *comparison) simulateFlowModel(ctx context.Context) error {
	windows := s.openWindows()
	if len(windows) == 0 {
		return nil
	}

	perRun := s.firstRun.work + s.flowWork
	affordable := budget.ExactWindows / max(1, perRun)
	if !s.isRequested {
		affordable = s.workLimit / (perRun + s.batchWork)
	}
	count := max(1, min(s.set.Replications, result.MinRunsWithoutViolation, int(affordable)))
	s.spent += work.Units(count) * perRun

	for _, w := range windows {
		w.trials = make([]*trial, count)
		w.metrics = slices.Concat(comparedMetrics, s.decisiveMetricsIn(w.span))
	}

	err := forEach(ctx, count, s.options.Workers, func(ctx context.Context, number int) (err error) {
		run := s.firstRun
		if number > 0 {
			run, err = s.recordLongRun(ctx, number)
		}
		for i := 0; i < len(windows) && err == nil; i++ {
			windows[i].trials[number], err = s.startTrial(ctx, run, windows[i])
		}
		return err
	})

	for _, w := range windows {
		w.trials = slices.DeleteFunc(w.trials, func(t *trial) bool { return t == nil })
		w.omittedRuns = count - len(w.trials)
	}
	return err
}

// startTrial simulates a window of a run in the flow model. It returns nil if the state cannot be reproduced.
func (s *comparison) startTrial(ctx context.Context, run *longRun, w *window) (*trial, error) {
	x, skip, err := s.reproduce(ctx, run, w.span)
	if err != nil || skip != nil {
		return nil, err
	}

	t := &trial{window: w, excerpt: x}
	options := s.optionsFor(modelname.Flow)
	t.flow, _, err = w.measure(run.spec, w.span, func(part *scenario.Spec) (*result.Set, error) {
		return models.RerunWithSamples(progress.NextPart(ctx), part, s.spec, options, run.number, run.samples)
	})
	if err != nil {
		return nil, err
	}

	t.control, t.controlResult, err = w.measure(x.spec, x.measured(), func(part *scenario.Spec) (*result.Set, error) {
		return models.RerunWithSamples(progress.NextPart(ctx), part, x.spec, options, run.number, x.samples)
	})
	return t, err
}

// simulateBatchModel adds the batch figures to as many trials of each window as the budget allows, and at least one.
func (s *comparison) simulateBatchModel(ctx context.Context, onProgress func(done, total int)) error {
	var trials []*trial
	for _, w := range s.openWindows() {
		trials = append(trials, w.trials[:max(1, min(len(w.trials), int(budget.ExactWindows/s.batchWork)))]...)
	}
	if len(trials) == 0 {
		return ctx.Err()
	}

	for _, t := range trials {
		s.spent += t.excerpt.work
	}
	workers, err := s.chooseWorkerCount(len(trials))
	if err != nil {
		return err
	}

	var mutex sync.Mutex
	done := 0
	advance := func(runs int) {
		mutex.Lock()
		defer mutex.Unlock()
		done += runs
		if onProgress != nil {
			onProgress(done, len(trials))
		}
	}
	advance(0)

	return forEach(ctx, len(trials), workers, func(ctx context.Context, i int) (err error) {
		t := trials[i]
		x := t.excerpt
		t.batch, t.batchResult, err = t.window.measure(x.spec, x.measured(),
			func(part *scenario.Spec) (*result.Set, error) {
				// The warm-up may run twice.
				share := part.Duration.Seconds() / (x.spec.Duration + x.spec.Warmup).Seconds()
				return models.Rerun(progress.Part(ctx, share), part, s.optionsFor(modelname.Batch), x.number)
			})
		if err == nil {
			advance(1)
		}
		return err
	})
}

// chooseWorkerCount returns how many of the given runs of the batch model fit in memory at once. A window must be open.
func (s *comparison) chooseWorkerCount(runs int) (int, error) {
	var largest unit.Bytes
	for _, w := range s.openWindows() {
		largest = max(largest, batch.EstimateMemory(w.trials[0].excerpt.spec))
	}
	workers := min(s.options.Workers, runs, int(maxMemory/largest))
	if s.guard == nil {
		return workers, nil
	}
	return s.guard(largest, workers)
}

// forEach calls do for each i from 0 to n-1 on up to the given number of goroutines, and returns the first error in
// that order.
func forEach(ctx context.Context, n, workers int, do func(ctx context.Context, i int) error) error {
	errs := make([]error, n)
	var next atomic.Int64
	var group bug.WaitGroup
	for range max(1, min(workers, n)) {
		group.Go(func() {
			for i := int(next.Add(1)) - 1; i < n && ctx.Err() == nil; i = int(next.Add(1)) - 1 {
				ofCall := progress.Part(ctx, 1/float64(n))
				errs[i] = do(ofCall, i)
				progress.Finish(ofCall)
			}
		})
	}
	group.Wait()
	return cmp.Or(ctx.Err(), cmp.Or(errs...))
}

// checkSupport returns the reason why the batch model cannot simulate any part of a scenario, or nil.
func checkSupport(spec *scenario.Spec) *result.ExactSkip {
	if problems := spec.UnsupportedBy(scenario.BatchModel); len(problems) > 0 {
		return &result.ExactSkip{Kind: result.SkipUnsupported, Words: format.Sentence(problems[0].Message)}
	}
	if err := models.CheckBatchModelSupport(spec); err != nil {
		return &result.ExactSkip{Kind: result.SkipUnsupported, Words: format.Sentence(err.Error())}
	}
	return nil
}

// checkSize returns the reason why an excerpt is too large after the windows that were chosen before it, or nil.
func (s *comparison) checkSize(x *excerpt) *result.ExactSkip {
	cpuTime := func(w work.Units) string { return format.RoundedSeconds(float64(w) / float64(work.PerCPUSecond)) }
	var words string
	switch memory := batch.EstimateMemory(x.spec); {
	case !s.isRequested && (s.batchWork+s.flowWork+s.firstRun.work+x.work > s.workLimit || memory > automaticMemory):
		words = "One run would take about " + cpuTime(x.work) + " of CPU time, so it needs --exact."
	case x.work > budget.MaxExactWindows:
		words = fmt.Sprintf(
			"One run would take about %s of CPU time, and the limit is %s. Scale the scenario down with --set.",
			cpuTime(x.work), cpuTime(budget.MaxExactWindows),
		)
	case memory > maxMemory:
		words = fmt.Sprintf(
			"One run would need about %s of memory, and the limit is %s. Scale the scenario down with --set.",
			format.RoundedBytes(float64(memory)), format.RoundedBytes(float64(maxMemory)),
		)
	case s.batchWork+s.flowWork+x.work > budget.MaxExactWindows:
		words = "With the earlier faults, the comparison would exceed its limit of " + cpuTime(budget.MaxExactWindows) +
			" of CPU time. Remove some of the faults."
	default:
		return nil
	}
	return &result.ExactSkip{Kind: result.SkipTooLarge, Words: words}
}
