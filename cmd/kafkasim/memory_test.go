package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/kafkasim/kafkasim/cmd/internal/memory"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// TestLowMemoryLimitsParallelism checks that the number of concurrent runs is reduced when memory
// is short. Each run reserves four times its estimated memory, and all runs together may use three
// quarters of the free memory.
func TestLowMemoryLimitsParallelism(t *testing.T) {
	t.Parallel()
	const gib = unit.Bytes(1 << 30)
	for _, c := range []struct {
		requested         int
		bytesPerRun, free unit.Bytes
		want              int
	}{
		{requested: 8, bytesPerRun: 3 << 20, free: 16 * gib, want: 8},
		{requested: 8, bytesPerRun: gib, free: 16 * gib, want: 3},
		{requested: 8, bytesPerRun: gib, free: gib, want: 1},
		{requested: 8, bytesPerRun: gib, free: 0, want: 1},
		{requested: 64, bytesPerRun: gib, free: math.MaxInt64, want: 64},
	} {
		if got := workersThatFitInMemory(c.requested, c.bytesPerRun, c.free); got != c.want {
			t.Errorf("%d replications of %d bytes with %d free: %d at a time, want %d",
				c.requested, c.bytesPerRun, c.free, got, c.want)
		}
	}
}

// fakeProcess returns a process with a constant limit and live heap.
func fakeProcess(limit, live unit.Bytes) *memory.Process {
	return &memory.Process{
		Files:          fstest.MapFS{},
		GoLimit:        limit,
		ReadHeap:       func() memory.Heap { return memory.Heap{Live: live} },
		CollectGarbage: func() {},
		SetSoftLimit:   func(unit.Bytes) {},
	}
}

func TestMemoryGuard(t *testing.T) {
	t.Parallel()
	const file = "testdata/memory-without-warning.yaml"
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		command     string
		limit, live unit.Bytes
		starts      bool
	}{
		{command: "run --plane batch --runs 1", limit: 16e9, starts: true},
		{command: "run --plane batch --parallel 8", limit: 40e9, starts: true},
		{command: "run --plane batch --runs 1", limit: 16e9, live: 15e9, starts: true},
		{command: "run --plane flow", limit: 1e9, starts: true},
		{command: "run --plane batch", limit: 4e9},
		{command: "run --plane batch --part 1..2 --json -", limit: 4e9},
		{command: "compare --plane batch " + file, limit: 4e9},
	} {
		started := false
		p := program{process: fakeProcess(c.limit, c.live)}
		p.simulate = func(ctx context.Context, _ *scenario.Spec, _ models.Options) (*result.Set, error) {
			started = true
			if c.live == 0 {
				return nil, errors.New("the simulation started")
			}
			<-ctx.Done()
			return nil, ctx.Err()
		}
		got := executeProgram(p, append(strings.Fields(c.command), file)...)
		if started != c.starts || got.exitCode != exitRuntimeError || got.stdout != "" {
			t.Errorf("%+v: started is %t, with %+v", c, started, got)
		}
		messages.Check(t, fmt.Sprintf("%s, with %d of %d GB in use", c.command, c.live/1e9, c.limit/1e9), got.stderr)
	}
}
