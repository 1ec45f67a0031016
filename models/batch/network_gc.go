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
	idleChargedUntil     sim.Time      // the broker's idle CPU usage has been deducted up to this time
	pauseStart, pauseEnd sim.Time      // start and end of the latest GC pause
}

// newJVMHeap returns a heap at a random point between two collections.
func newJVMHeap(h *scenario.Hardware, random rng.Stream) jvmHeap {
	p := jvmHeap{random: random}
	if h.GCEvery.Median > 0 {
		p.cpuUntilGC = p.random.UniformDuration(0, p.random.LognormalDuration(h.GCEvery.Median, h.GCEvery.P99))
	}
	return p
}

// chargeGC counts CPU work that finishes at end toward the next garbage collection of broker b, and
// starts a collection if one is due. A collection occupies only one core in the model: the
// collector has a thread per core, but other processes on a shared machine still get their share.
func (m *machines) chargeGC(b int, end sim.Time, work time.Duration) {
	h := m.host.Hardware(b)
	if h.GCEvery.Median == 0 {
		return
	}
	p := &m.heaps[b]
	p.cpuUntilGC -= time.Duration(float64(work)/m.host.CPUSlowdown(b)) + time.Duration(h.CPUIdle*float64(max(0, end.Sub(p.idleChargedUntil))))
	p.idleChargedUntil = max(p.idleChargedUntil, end)
	if p.cpuUntilGC > 0 || end < p.pauseEnd {
		return
	}
	pause := p.random.LognormalDuration(h.GCPause.Median, h.GCPause.P99)
	p.pauseStart, p.pauseEnd = m.host.ServeBackground(end, b, pause)
	m.chargeCPUShare(b, nodeID(b), pause)
	p.cpuUntilGC = p.random.LognormalDuration(h.GCEvery.Median, h.GCEvery.P99)
}

// resetHeap gives broker b the empty heap of a newly started process.
func (m *machines) resetHeap(now sim.Time, b int) {
	p := &m.heaps[b]
	p.idleChargedUntil, p.pauseStart, p.pauseEnd = now, 0, 0
	if h := m.host.Hardware(b); h.GCEvery.Median > 0 {
		p.cpuUntilGC = p.random.LognormalDuration(h.GCEvery.Median, h.GCEvery.P99)
	}
}

// deferIfGCPaused reschedules a message's event for the end of the current GC pause of broker b,
// and reports whether the broker is in such a pause.
func (n *network) deferIfGCPaused(now sim.Time, b int, id msgID, kind sim.Kind) bool {
	p := &n.machines.heaps[b]
	if now < p.pauseStart || now >= p.pauseEnd {
		return false
	}
	n.messages[id].grantedCPU = false // the message must queue for a core again after the pause
	n.engine.Schedule(p.pauseEnd, kind, sim.Entity(b), int64(id))
	return true
}
