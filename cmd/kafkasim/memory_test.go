package main

import (
	"math"
	"os"
	"testing"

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

func TestFreeMemoryIsMinOfAvailableAndCgroupLimit(t *testing.T) {
	t.Parallel()
	const proc, limit = "/proc/meminfo", "/sys/fs/cgroup/memory.max"
	meminfo := "MemTotal:       24683012 kB\nMemFree:        19356000 kB\nMemAvailable:   20000 kB\nBuffers:  1 kB\n"
	for name, c := range map[string]struct {
		files map[string]string
		want  unit.Bytes
	}{
		"nothing known": {want: math.MaxInt64},
		"no container":  {files: map[string]string{proc: meminfo}, want: 20000 << 10},
		"no limit":      {files: map[string]string{proc: meminfo, limit: "max\n"}, want: 20000 << 10},
		"a limit":       {files: map[string]string{proc: meminfo, limit: "8000\n"}, want: 8000},
		"a large limit": {files: map[string]string{proc: meminfo, limit: "80000000\n"}, want: 20000 << 10},
	} {
		got := freeMemory(func(name string) ([]byte, error) {
			if text, ok := c.files[name]; ok {
				return []byte(text), nil
			}
			return nil, os.ErrNotExist
		})
		if got != c.want {
			t.Errorf("%s: %d bytes, want %d", name, got, c.want)
		}
	}
}
