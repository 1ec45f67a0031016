package main

import (
	"context"
	"math"
	"os"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/part"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// withinMemory runs fewer replications at a time than was asked for where this machine
// has no memory for them. The result does not depend on it.
func withinMemory(simulate models.Simulator) models.Simulator {
	return func(ctx context.Context, spec *scenario.Spec, options models.Options) (*result.Set, error) {
		options.Workers = workersFor(spec, options)
		return simulate(ctx, spec, options)
	}
}

// partWithinMemory is withinMemory for a part.
func partWithinMemory(ctx context.Context, spec *scenario.Spec, options models.Options, span part.Span) (*part.Recorder, error) {
	options.Workers = workersFor(spec, options)
	return models.SimulatePart(ctx, spec, options, span)
}

func workersFor(spec *scenario.Spec, options models.Options) int {
	if plane, err := models.ChoosePlane(spec, options.Plane); err == nil && plane != "batch" {
		return options.Workers // days and years keep no records
	}
	return affordable(options.Workers, batch.EstimateMemory(spec), freeMemory(os.ReadFile))
}

// affordable is how many replications of a size fit into free memory at a time, one at
// least. Go's garbage collector lets a heap double before it collects, and the estimate
// may be half of the truth; a quarter of the memory is left to others.
func affordable(asked int, each, free unit.Bytes) int {
	return max(1, min(asked, int(free/4*3/(4*each))))
}

// freeMemory is how much memory this process may take, by what the kernel has left and by
// the limit of its container; without end where neither is known, as on macOS.
func freeMemory(read func(name string) ([]byte, error)) unit.Bytes {
	free := unit.Bytes(math.MaxInt64)
	number := func(text string) (unit.Bytes, bool) {
		n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
		return unit.Bytes(n), err == nil
	}
	if text, err := read("/proc/meminfo"); err == nil { // proc_meminfo(5)
		_, rest, _ := strings.Cut(string(text), "MemAvailable:")
		kibibytes, _, _ := strings.Cut(rest, "kB")
		if n, known := number(kibibytes); known {
			free = n << 10
		}
	}
	if text, err := read("/sys/fs/cgroup/memory.max"); err == nil { // "max" where there is none (cgroup v2)
		if limit, limited := number(string(text)); limited {
			free = min(free, limit)
		}
	}
	return free
}
