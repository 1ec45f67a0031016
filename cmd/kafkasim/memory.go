package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime/debug"
	"slices"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/cmd/internal/assistant"
	"github.com/kafkasim/kafkasim/cmd/internal/memory"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/part"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// The peak memory of a run, as a multiple of the data that batch.EstimateMemory counts.
const (
	leastPeakFactor = 1.5 // Long lists exist twice while they grow.
	usualPeakFactor = 2   // Go's heap doubles between collections unless memory is short.
)

// memoryNoticeThreshold is the peak memory, in bytes, above which the estimate is printed.
const memoryNoticeThreshold = 2e9

// A memoryDemand describes runs of the batch model that are about to start.
type memoryDemand struct {
	name        string
	bytesPerRun unit.Bytes // from batch.EstimateMemory
	workers     int
	advice      string // how to need less
}

// guardSimulators makes the session's simulators check the memory first; see admitRuns.
func (s *session) guardSimulators() {
	unguarded := s.program
	s.simulate = func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
		if err := s.admitScenario(spec, &o, spec.Replications); err != nil {
			return nil, err
		}
		return unguarded.simulate(ctx, spec, o)
	}
	s.simulateRunRange = func(
		ctx context.Context,
		spec *scenario.Spec,
		o models.Options,
		runRange part.RunRange,
	) (*part.PartialResultRecorder, error) {
		if err := s.admitScenario(spec, &o, runRange.Count()); err != nil {
			return nil, err
		}
		return unguarded.simulateRunRange(ctx, spec, o, runRange)
	}
}

// admitScenario applies admitRuns to o.Workers. The flow and yearly models store no individual records, and have no
// estimate.
func (s *session) admitScenario(spec *scenario.Spec, o *models.Options, runs int) (err error) {
	if s.process == nil || !usesBatchModel(spec, o.Plane) {
		return nil
	}
	if o.DesiredRunCount == nil {
		o.Workers = min(o.Workers, runs)
	}
	o.Workers, err = s.admitRuns(memoryDemand{
		name:        spec.Name,
		bytesPerRun: batch.EstimateMemory(spec),
		workers:     o.Workers,
		advice:      "reduce " + describeMemoryDrivers(spec) + ", or use run --plane flow",
	})
	return err
}

func usesBatchModel(spec *scenario.Spec, requested string) bool {
	model, err := models.ChooseModel(spec, requested)
	return err == nil && model == modelname.Batch
}

// describeMemoryDrivers names the settings on which the memory of a run depends. Most runs merge old batches, so a
// shorter duration would not help them.
func describeMemoryDrivers(spec *scenario.Spec) string {
	half := *spec
	half.Duration /= 2
	if batch.EstimateMemory(&half) < batch.EstimateMemory(spec)/4*3 {
		return "the duration or the producers' rate"
	}
	return "the producers' rate or the number of partitions and clients"
}

// admitRuns returns how many runs fit in memory at once, or an error if not even one does. It prints a large estimate
// once per name. The result of a simulation does not depend on the number of workers.
func (s *session) admitRuns(d memoryDemand) (workers int, err error) {
	if s.process == nil || d.bytesPerRun*unit.Bytes(max(1, d.workers)) <= memory.Negligible {
		return d.workers, nil
	}
	available := s.process.Available()
	least := leastPeakFactor * float64(d.bytesPerRun)
	usual := usualPeakFactor * float64(d.bytesPerRun)
	estimate := fmt.Sprintf("an estimated %s to %s of memory per run in the batch model",
		format.RoundedBytes(least), format.RoundedBytes(usual))
	if least > float64(available.Bytes) {
		// Commands with several scenarios add the name to the error.
		return 0, fmt.Errorf("the simulation needs %s, but only %s; %s", estimate, available, d.advice)
	}
	workers = workersThatFitInMemory(d.workers, d.bytesPerRun, available.Bytes)
	if usual*float64(workers) <= memoryNoticeThreshold {
		return workers, nil
	}
	if workers > 1 {
		estimate += fmt.Sprintf(", with %d runs at a time (--parallel)", workers)
	}
	if _, isRepeated := s.memoryNotices.LoadOrStore(d.name, true); !isRepeated {
		s.logf("note: %s needs %s; to need less, %s", d.name, estimate, d.advice)
	}
	return workers, nil
}

// watchMemory calls work, and stops it with an error before the process runs out of memory.
func (s *session) watchMemory(ctx context.Context, work func(context.Context) error) error {
	if s.process == nil {
		return work(ctx)
	}
	err := s.process.Watch(ctx, work)
	if _, isExhausted := errors.AsType[*memory.ExhaustedError](err); isExhausted {
		return fmt.Errorf("%w; reduce the duration, the producers' rate, the number of partitions or --parallel", err)
	}
	return err
}

// isServer reports whether args select a command that watches the memory of each request instead of its own, so that
// it outlives a request that is too large.
func isServer(root *cobra.Command, args []string) bool {
	cmd, _, err := root.Find(args)
	return err == nil && slices.Contains([]string{"serve", "mcp", assistant.ChildCommand}, cmd.Name())
}

// collectGarbageEagerly lowers the peak memory, unless the user has set GOGC. An event log, the
// runs of thousands of topics or a window of --exact can take hundreds of megabytes or more, which the
// heap would otherwise double. Collecting more often costs little in comparison.
func collectGarbageEagerly() {
	const gcPercent = 40
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(gcPercent)
	}
}

// workersThatFitInMemory returns how many replications fit in free memory at once, between 1 and
// requested. It reserves four times bytesPerRun for each, because Go's heap may double between
// collections and bytesPerRun may underestimate the true size by half. A quarter of the memory is
// left to other processes.
func workersThatFitInMemory(requested int, bytesPerRun, free unit.Bytes) int {
	return max(1, min(requested, int(free/4*3/(4*bytesPerRun))))
}
