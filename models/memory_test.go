package models_test

import (
	"runtime"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/internal/large"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestEstimateMemory: what a replication keeps lies within a factor of two of the
// estimate, which decides how many replications run at a time. Not parallel: the heap is
// everybody's.
func TestEstimateMemory(t *testing.T) {
	effort.Slow(t)
	for name, spec := range map[string]*scenario.Spec{
		"many members": parsed(t, "members", []byte(large.Members(500))),
		"many topics":  parsed(t, "topics", []byte(large.Topics(300))),
		"many records": embedded(t, "healthy-10000", "replications=1"),
		"few records":  embedded(t, "leader-crash-acks-1", "replications=1"),
	} {
		plane, err := batch.New(spec)
		if err != nil {
			t.Fatal(err)
		}
		before := heapInUse()
		runner := plane.NewRunner()
		r, err := runner.Run(t.Context(), 0)
		if err != nil {
			t.Fatal(err)
		}
		kept := float64(heapInUse() - before)
		if estimate := float64(batch.EstimateMemory(spec)); kept > 2*estimate || kept < estimate/2 {
			t.Errorf("%s: a replication keeps %.1f MB, and the estimate is %.1f", name, kept/1e6, estimate/1e6)
		}
		runtime.KeepAlive(runner)
		runtime.KeepAlive(r)
	}
}

// heapInUse is the size of everything that is still referred to.
func heapInUse() int64 {
	runtime.GC()
	runtime.GC() // what a sync.Pool holds survives one
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}
