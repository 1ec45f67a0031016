package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A heap is a broker's memory as its collector of garbage sees it. What a broker does
// leaves garbage behind; when there is enough of it, all of the process's threads stand
// while it is collected (a young collection of G1), of which here those that serve
// requests and fetch matter. How much is enough differs from one time to the next, as G1
// makes the young generation larger and smaller.
type heap struct {
	draws       rng.Stream
	left        time.Duration // processor time until the next collection
	seen        sim.Time      // until when the idle broker's use is taken off that
	from, until sim.Time      // the last collection
}

// newHeap is somewhere between two collections.
func newHeap(h *scenario.Hardware, draws rng.Stream) heap {
	p := heap{draws: draws}
	if h.GCEvery.Median > 0 {
		p.left = p.draws.UniformDuration(0, p.draws.LognormalDuration(h.GCEvery.Median, h.GCEvery.P99))
	}
	return p
}

// charge charges work that ends at end to broker b's garbage collector. A collection takes one
// processor: it has a thread for each, and the others' work on a shared machine gets its
// part of them.
func (m *machines) charge(b int, end sim.Time, work time.Duration) {
	h := m.host.Hardware(b)
	if h.GCEvery.Median == 0 {
		return
	}
	p := &m.heaps[b]
	p.left -= time.Duration(float64(work)/m.host.Stretch(b)) + time.Duration(h.CPUIdle*float64(max(0, end.Sub(p.seen))))
	p.seen = max(p.seen, end)
	if p.left > 0 || end < p.until {
		return
	}
	pause := p.draws.LognormalDuration(h.GCPause.Median, h.GCPause.P99)
	p.from, p.until = m.host.ServeBackground(end, b, pause)
	m.ran(b, nodeID(b), pause)
	p.left = p.draws.LognormalDuration(h.GCEvery.Median, h.GCEvery.P99)
}

// emptyHeap is that of a process that begins.
func (m *machines) emptyHeap(now sim.Time, b int) {
	p := &m.heaps[b]
	p.seen, p.from, p.until = now, 0, 0
	if h := m.host.Hardware(b); h.GCEvery.Median > 0 {
		p.left = p.draws.LognormalDuration(h.GCEvery.Median, h.GCEvery.P99)
	}
}

// collecting says whether broker b's threads stand at now. What they were to do with a
// message happens when they go on.
func (n *network) collecting(now sim.Time, b int, id msgID, kind sim.Kind) bool {
	p := &n.machines.heaps[b]
	if now < p.from || now >= p.until {
		return false
	}
	n.messages[id].turn = false // it waits for a processor again then
	n.engine.Schedule(p.until, kind, sim.Entity(b), int64(id))
	return true
}
