package models_test

import (
	"runtime"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/large"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestEstimateMemory checks that the memory a replication retains is within a factor of two of the
// estimate, which determines how many replications run concurrently. The test is not parallel
// because it measures the shared heap.
func TestEstimateMemory(t *testing.T) {
	for name, spec := range map[string]*scenario.Spec{
		"many members": mustParse(t, "members", []byte(large.ManyConsumersScenario(500))),
		"many topics":  mustParse(t, "topics", []byte(large.ManyTopicsScenario(300))),
		"many records": loadEmbeddedScenario(t, "healthy-10000", "replications=1"),
		"few records":  loadEmbeddedScenario(t, "leader-crash-acks-1", "replications=1"),
	} {
		model, err := batch.New(spec)
		if err != nil {
			t.Fatal(err)
		}
		before := heapInUse()
		runner := model.NewRunner()
		r, err := runner.Run(t.Context(), 0)
		if err != nil {
			t.Fatal(err)
		}
		retained := float64(heapInUse() - before)
		if estimate := float64(batch.EstimateMemory(spec)); !(retained <= 2*estimate && retained >= estimate/2) {
			t.Errorf("%s: a replication keeps %.1f MB, and the estimate is %.1f", name, retained/1e6, estimate/1e6)
		}
		runtime.KeepAlive(runner)
		runtime.KeepAlive(r)
	}
}

// heapInUse returns the size of all reachable objects, in bytes.
func heapInUse() int64 {
	runtime.GC()
	runtime.GC() // Collect a second time, because objects in a sync.Pool survive one collection.
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}
