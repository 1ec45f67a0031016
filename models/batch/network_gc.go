package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A jvmHeap models a broker's garbage collection. CPU work produces garbage, and once enough has
// accumulated, a G1 young collection stops all threads. Only the effect on request and fetcher
// threads is modeled. The threshold is random, because G1 keeps resizing the young generation.
type jvmHeap struct {
	random               rng.Stream
	cpuUntilGC           time.Duration // CPU time remaining until the next collection
	idleCPUChargedUntil  sim.Time      // background CPU use up to this time has been subtracted from cpuUntilGC
	pauseStart, pauseEnd sim.Time      // start and end of the latest GC pause
}

// newJVMHeap returns a heap at a random point between two collections.
func newJVMHeap(h *scenario.Hardware, random rng.Stream) jvmHeap {
	heap := jvmHeap{random: random}
	if h.GCEvery.Median > 0 {
		heap.cpuUntilGC = heap.random.UniformDuration(0, heap.random.LognormalDuration(h.GCEvery.Median, h.GCEvery.P99))
	}
	return heap
}

// chargeCPUTowardGC counts CPU work toward the next garbage collection of broker b, and starts a
// collection if one is due. The work finishes at time end. In the model, a collection occupies only
// one core. The real collector has a thread per core, but other processes on a shared machine still
// get CPU time.
func (m *machines) chargeCPUTowardGC(b int, end sim.Time, work time.Duration) {
	h := m.host.Hardware(b)
	if h.GCEvery.Median == 0 {
		return
	}
	heap := &m.jvmHeaps[b]
	heap.cpuUntilGC -= time.Duration(float64(work)/m.host.CPUSlowdown(b)) +
		time.Duration(h.CPUIdle*float64(max(0, end.Sub(heap.idleCPUChargedUntil))))
	heap.idleCPUChargedUntil = max(heap.idleCPUChargedUntil, end)
	if heap.cpuUntilGC > 0 || end < heap.pauseEnd {
		return
	}
	pause := heap.random.LognormalDuration(h.GCPause.Median, h.GCPause.P99)
	heap.pauseStart, heap.pauseEnd = m.host.RunOnBackgroundThread(end, b, pause)
	m.chargeFairScheduler(b, nodeID(b), pause)
	heap.cpuUntilGC = heap.random.LognormalDuration(h.GCEvery.Median, h.GCEvery.P99)
}

// resetHeap gives broker b the empty heap of a newly started process.
func (m *machines) resetHeap(now sim.Time, b int) {
	heap := &m.jvmHeaps[b]
	heap.idleCPUChargedUntil = now
	heap.pauseStart = 0
	heap.pauseEnd = 0
	if h := m.host.Hardware(b); h.GCEvery.Median > 0 {
		heap.cpuUntilGC = heap.random.LognormalDuration(h.GCEvery.Median, h.GCEvery.P99)
	}
}

func (h *jvmHeap) isPaused(now sim.Time) bool { return now < h.pauseEnd && now >= h.pauseStart }
