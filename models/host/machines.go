package host

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Machines are the machines under the brokers of one cluster. Brokers count from
// 0 here, in the order of the cluster. Brokers of equal machines whose profile
// shares the processors, the network or the disk (containers on one machine)
// share those.
type Machines struct {
	brokers []machine
	pools   []Pool // of processors and of threads
	links   []Link
	disks   []Disk
	clients []time.Duration // processor time that clients took, by pool
}

// A machine says which resources a broker uses.
type machine struct {
	hardware                 scenario.Hardware
	cpu, networkers, workers int // in pools
	in, out                  int // in links
	disk, stream             int // in disks, and in that disk
	first                    int // broker on the same processors
	ownCPU, ownNetwork       bool
	stretch                  float64 // of work, because something always uses the processors
	slow                     float64 // of its own work: 1, or what a fault makes of it
	idle                     float64 // share of the processors that brokers always use
	bytesIn, bytesOut        unit.Bytes
}

// NewMachines builds the machines of brokers, idle and with full credits. Until
// SetThreads says otherwise a broker has as many threads as processors.
func NewMachines(brokers []scenario.Broker) Machines {
	var m Machines
	for i := range brokers {
		m.add(brokers, i)
	}
	return m
}

func (m *Machines) add(brokers []scenario.Broker, b int) {
	h := brokers[b].Hardware
	first, sharers, place := scenario.Alike(brokers, b)
	next := machine{hardware: *h, slow: 1, ownCPU: !h.CPUShared, ownNetwork: !h.NetworkShared}
	switch {
	case h.CPUShared && first < b:
		next.cpu, next.first = m.brokers[first].cpu, first
	default:
		next.cpu, next.first = m.addPool(h.Cores), b
	}
	next.networkers = m.addPool(h.Cores)
	next.workers = m.addPool(h.Cores)
	switch {
	case h.NetworkShared && first < b:
		next.in, next.out = m.brokers[first].in, m.brokers[first].out
	default:
		link := NewLink(h.NetworkBase, h.NetworkBurst, h.NetworkCredit)
		m.links = append(m.links, link, link)
		next.in, next.out = len(m.links)-2, len(m.links)-1
	}
	switch {
	case h.DiskShared && first < b:
		next.disk, next.stream = m.brokers[first].disk, place
	case h.DiskShared:
		m.disks = append(m.disks, NewDisk(h, sharers, 0))
		next.disk = len(m.disks) - 1
	default:
		m.disks = append(m.disks, NewDisk(h, 1, 0))
		next.disk = len(m.disks) - 1
	}
	cores, used := float64(h.Cores), h.CPUTaken(sharers)
	if used >= cores {
		panic(fmt.Sprintf("host: %g of %g processors always in use", used, cores))
	}
	next.idle = (used - h.CPUOther) / cores
	next.stretch = cores / (cores - used)
	m.brokers = append(m.brokers, next)
}

func (m *Machines) addPool(servers int) int {
	m.pools = append(m.pools, NewPool(servers))
	m.clients = append(m.clients, 0)
	return len(m.pools) - 1
}

// SetThreads gives every broker num.network.threads and num.io.threads, before
// anything ran. More threads than processors help nobody: what a thread does
// needs a processor.
func (m *Machines) SetThreads(network, io int) {
	for i := range m.brokers {
		b := &m.brokers[i]
		m.pools[b.networkers] = NewPool(min(network, b.hardware.Cores))
		m.pools[b.workers] = NewPool(min(io, b.hardware.Cores))
	}
}

// SetFlusher sets when the kernel of broker b first looks for old dirty pages,
// before anything was appended: 0 to 5 s, best drawn uniformly. Brokers that
// share a disk share a kernel.
func (m *Machines) SetFlusher(b int, phase time.Duration) {
	if phase < 0 || phase >= flusherPeriod {
		panic(fmt.Sprintf("host: flusher phase %v; it must be 0 to %v", phase, flusherPeriod))
	}
	m.disks[m.brokers[b].disk].nextWake = sim.Time(phase)
}

// Hardware is the profile of broker b; it must not be changed.
func (m *Machines) Hardware(b int) *scenario.Hardware { return &m.brokers[b].hardware }

// RequestCost is the processor time of broker b for a request that moves bytes,
// in or out: the profile's CPUPerRequest and CPUPerMB, longer by what brokers' own
// background work and the rest of the machine take of the processors.
func (m *Machines) RequestCost(b int, bytes unit.Bytes) time.Duration {
	x := &m.brokers[b]
	perByte := float64(x.hardware.CPUPerMB) / float64(unit.MB)
	return time.Duration(x.slow * x.stretch * (float64(x.hardware.CPUPerRequest) + float64(perByte*float64(bytes))))
}

// ThreadShare divides the processor time for a request's bytes: one part is spent by the network and I/O threads that
// have it, and the rest beside them (models/batch/network_machines.go says why).
const ThreadShare = 4

// ThreadTime is how long those threads work on a large request on an idle machine.
func ThreadTime(h *scenario.Hardware, bytes unit.Bytes) time.Duration {
	return max(1, h.CPUPerRequest+time.Duration(float64(h.CPUPerMB)*float64(bytes)/float64(unit.MB)/ThreadShare))
}

// Stretch is by what RequestCost is longer than the work itself, at least 1.
func (m *Machines) Stretch(b int) float64 { return m.brokers[b].slow * m.brokers[b].stretch }

// ServeNetwork runs work on a network thread and a processor of broker b.
func (m *Machines) ServeNetwork(now sim.Time, b int, work time.Duration) (start, end sim.Time) {
	x := &m.brokers[b]
	return ServeBoth(&m.pools[x.networkers], &m.pools[x.cpu], now, work)
}

// ServeIO runs work on an I/O thread (request handler) and a processor of broker b.
func (m *Machines) ServeIO(now sim.Time, b int, work time.Duration) (start, end sim.Time) {
	x := &m.brokers[b]
	return ServeBoth(&m.pools[x.workers], &m.pools[x.cpu], now, work)
}

// ServeBackground runs work of another thread of broker b on a processor: a
// replica fetcher, log recovery.
func (m *Machines) ServeBackground(now sim.Time, b int, work time.Duration) (start, end sim.Time) {
	return m.pools[m.brokers[b].cpu].Serve(now, work)
}

// Idle is how long the processors of broker b have been idle until now, summed over
// them.
func (m *Machines) Idle(now sim.Time, b int) time.Duration {
	cpu := &m.pools[m.brokers[b].cpu]
	return time.Duration(cpu.Servers())*time.Duration(now) - cpu.Busy(now)
}

// Free is when a processor of broker b is idle next: now itself while one is.
func (m *Machines) Free(now sim.Time, b int) sim.Time {
	return m.pools[m.brokers[b].cpu].Available(now)
}

// Processors names the processors of broker b by the first broker that runs on them.
func (m *Machines) Processors(b int) int { return m.brokers[b].first }

// ServeClient runs work of a client on the processors of broker b, which it shares. It
// takes longer as a request does, and does not count as the broker's use.
func (m *Machines) ServeClient(now sim.Time, b int, work time.Duration) (start, end sim.Time) {
	pool := m.brokers[b].cpu
	work = time.Duration(m.brokers[b].stretch * float64(work))
	m.clients[pool] += work
	return m.pools[pool].Serve(now, work)
}

// Send puts bytes on broker b's network at now and returns when the last has
// left.
func (m *Machines) Send(now sim.Time, b int, bytes unit.Bytes) (departure sim.Time) {
	x := &m.brokers[b]
	x.bytesOut += bytes
	return m.links[x.out].Send(now, bytes)
}

// Receive takes bytes off broker b's network, the last of which comes at now,
// and returns when it has all of them (Link.Receive).
func (m *Machines) Receive(now sim.Time, b int, bytes unit.Bytes) (arrival sim.Time) {
	x := &m.brokers[b]
	x.bytesIn += bytes
	return m.links[x.in].Receive(now, bytes)
}

// Append adds bytes to broker b's log (Disk.Append).
func (m *Machines) Append(now sim.Time, b int, bytes unit.Bytes) (done sim.Time) {
	x := &m.brokers[b]
	return m.disks[x.disk].Append(now, x.stream, bytes)
}

// Fsync forces bytes of one of broker b's files to its disk; z is a standard
// normal draw for the device's answer time (Disk.Fsync).
func (m *Machines) Fsync(now sim.Time, b int, bytes unit.Bytes, z float64) (done sim.Time) {
	x := &m.brokers[b]
	return m.disks[x.disk].Fsync(now, x.stream, bytes, Delay(x.hardware.Fsync, z))
}

// Sync forces everything of broker b to its disk, as a clean shutdown does; z is
// a standard normal draw for the device's answer time.
func (m *Machines) Sync(now sim.Time, b int, z float64) (done sim.Time) {
	x := &m.brokers[b]
	return m.Fsync(now, b, m.disks[x.disk].Dirty(now, x.stream), z)
}

// Cached reports whether broker b has position, counted as Appended counts, in memory (Disk.Cached).
func (m *Machines) Cached(b int, position unit.Bytes) bool {
	x := &m.brokers[b]
	return m.disks[x.disk].Cached(x.stream, position)
}

// Read reads bytes of broker b's log that are not in memory, and returns when they are (Disk.Read).
func (m *Machines) Read(now sim.Time, b int, bytes unit.Bytes) (done sim.Time) {
	return m.disks[m.brokers[b].disk].Read(now, bytes)
}

// Appended is how many bytes broker b has appended in all: the position of its
// next byte.
func (m *Machines) Appended(b int) unit.Bytes {
	x := &m.brokers[b]
	return m.disks[x.disk].Appended(x.stream)
}

// SyncedUpTo is up to which position broker b's bytes would survive the loss of
// its machine at now (Disk.SyncedUpTo).
func (m *Machines) SyncedUpTo(now sim.Time, b int) unit.Bytes {
	x := &m.brokers[b]
	return m.disks[x.disk].SyncedUpTo(now, x.stream)
}

// Slow makes broker b's disk factor times slower than its profile, from now on;
// 1 heals it. Brokers that share the disk suffer too.
func (m *Machines) Slow(now sim.Time, b int, factor float64) {
	m.disks[m.brokers[b].disk].Slow(now, factor)
}

// SlowCPU makes the processors factor times slower for what broker b does from now on; 1 heals them.
func (m *Machines) SlowCPU(b int, factor float64) { m.brokers[b].slow = factor }

// Crash ends the process of broker b at now: what its threads were doing or had
// queued is dropped. The page cache stays, and the kernel sends what it has.
func (m *Machines) Crash(now sim.Time, b int) {
	x := &m.brokers[b]
	m.pools[x.networkers].Stop(now)
	m.pools[x.workers].Stop(now)
	if x.ownCPU {
		m.pools[x.cpu].Stop(now)
	}
}

// Lose takes broker b's machine away at now: its process, what its network had
// queued, and what of its page cache was not on the platter. It returns the
// position up to which its bytes survive.
func (m *Machines) Lose(now sim.Time, b int) (survives unit.Bytes) {
	m.Crash(now, b)
	x := &m.brokers[b]
	if x.ownNetwork {
		m.links[x.in].Stop(now)
		m.links[x.out].Stop(now)
	}
	return m.disks[x.disk].Lose(now, x.stream)
}
