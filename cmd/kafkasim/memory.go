package main

import (
	"context"
	"math"
	"os"
	"runtime/debug"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/part"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// withMemoryLimit wraps simulate so that it runs fewer replications in parallel if they would not
// fit in memory. The result does not depend on the parallelism.
func withMemoryLimit(simulate models.Simulator) models.Simulator {
	return func(ctx context.Context, spec *scenario.Spec, options models.Options) (*result.Set, error) {
		options.Workers = memoryLimitedWorkerCount(spec, options)
		return simulate(ctx, spec, options)
	}
}

// simulateRunRangeWithMemoryLimit calls models.SimulateRunRange with the parallelism limited to what fits
// in memory.
func simulateRunRangeWithMemoryLimit(
	ctx context.Context,
	spec *scenario.Spec,
	options models.Options,
	runRange part.RunRange,
) (*part.PartialResultRecorder, error) {
	options.Workers = memoryLimitedWorkerCount(spec, options)
	return models.SimulateRunRange(ctx, spec, options, runRange)
}

func memoryLimitedWorkerCount(spec *scenario.Spec, options models.Options) int {
	if model, err := models.ChooseModel(spec, options.Plane); err == nil && model != modelname.Batch {
		// Do not limit the flow and yearly models, which store no individual records and need little memory.
		return options.Workers
	}
	return workersThatFitInMemory(options.Workers, batch.EstimateMemory(spec), freeMemory(os.ReadFile))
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

// freeMemory returns the memory available to this process: the smaller of the kernel's available
// memory and the cgroup limit. It returns math.MaxInt64 if neither is known, as on macOS.
func freeMemory(read func(name string) ([]byte, error)) unit.Bytes {
	free := unit.Bytes(math.MaxInt64)
	parseBytes := func(text string) (unit.Bytes, bool) {
		n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
		return unit.Bytes(n), err == nil
	}
	// Read the kernel's estimate of available memory; see proc_meminfo(5).
	if text, err := read("/proc/meminfo"); err == nil {
		_, rest, _ := strings.Cut(string(text), "MemAvailable:")
		kibibytes, _, _ := strings.Cut(rest, "kB")
		if n, ok := parseBytes(kibibytes); ok {
			free = n << 10
		}
	}
	// Apply the cgroup v2 memory limit. The file contains "max" if there is no limit.
	if text, err := read("/sys/fs/cgroup/memory.max"); err == nil {
		if limit, limited := parseBytes(string(text)); limited {
			free = min(free, limit)
		}
	}
	return free
}
