package host

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Machines holds the hardware resources of the brokers of one or more clusters. Brokers are indexed from 0
// in cluster order. Brokers with the same hardware profile share the CPU, network or disk if the
// profile marks it as shared, as for containers on one machine.
type Machines struct{ brokers []brokerResources }

// brokerResources holds the CPU, thread pools, links and disk that one broker uses.
type brokerResources struct {
	hardware                  *scenario.Hardware
	cpu                       *cpuCores
	networkThreads, ioThreads *ServerPool
	// product of the slowdowns by background load, a fault and the JIT compiler
	cpuSlowdownFactor                           float64
	faultSlowdownFactor, compilerSlowdownFactor float64
	jit                                         jitState
	requestCostFactor                           float64 // above 1 during the JIT warm-up
	cpuPerByte                                  float64 // hardware.CPUPerMB for one byte, in nanoseconds
	inbound, outbound                           *Link
	disk                                        *Disk
	logIndexOnDisk                              int
	firstBrokerSharingCPU                       int // index of the first broker that runs on the same cores as this one
	hasDedicatedCPU, hasDedicatedNetwork        bool
	backgroundCPUSlowdownFactor                 float64 // factor by which constant background CPU load slows work
	baselineCPUFraction                         float64 // fraction of the CPU that brokers use even when idle
}

// cpuCores holds the cores of one machine.
type cpuCores struct {
	clientTime time.Duration // CPU time used by colocated clients
	ServerPool
}

// AddCluster adds idle machines with full burst credit for the brokers of a cluster, and numbers these brokers after
// all earlier ones. Until SetThreadCounts is called, each thread pool has one thread per core.
func (m *Machines) AddCluster(brokers []scenario.Broker) {
	for i := range brokers {
		m.addBroker(brokers, i)
	}
}

func (m *Machines) addBroker(brokers []scenario.Broker, b int) {
	h := brokers[b].Hardware
	first, sharers, place := scenario.BrokersWithSameHardware(brokers, b)
	first = len(m.brokers) - b + first
	b = len(m.brokers)
	next := brokerResources{hardware: h, hasDedicatedCPU: !h.CPUShared, hasDedicatedNetwork: !h.NetworkShared}
	next.cpuPerByte = float64(h.CPUPerMB) / float64(unit.MB)
	switch {
	case h.CPUShared && first < b:
		next.cpu = m.brokers[first].cpu
		next.firstBrokerSharingCPU = first
	default:
		next.cpu = &cpuCores{ServerPool: NewServerPool(h.Cores)}
		next.firstBrokerSharingCPU = b
	}
	next.networkThreads = new(NewServerPool(h.Cores))
	next.ioThreads = new(NewServerPool(h.Cores))
	switch {
	case h.NetworkShared && first < b:
		next.inbound = m.brokers[first].inbound
		next.outbound = m.brokers[first].outbound
	default:
		link := NewLink(h.NetworkBase, h.NetworkBurst, h.NetworkCredit)
		next.inbound = new(link)
		next.outbound = new(link)
	}
	switch {
	case h.DiskShared && first < b:
		next.disk = m.brokers[first].disk
		next.logIndexOnDisk = place
	case h.DiskShared:
		next.disk = new(NewDisk(h, sharers, 0))
	default:
		next.disk = new(NewDisk(h, 1, 0))
	}
	cores := float64(h.Cores)
	used := h.BackgroundCPUCores(sharers)
	if used >= cores {
		panic(fmt.Sprintf("host: %g of %g processors always in use", used, cores))
	}
	next.baselineCPUFraction = (used - h.CPUOther) / cores
	next.backgroundCPUSlowdownFactor = cores / (cores - used)
	next.faultSlowdownFactor = 1
	next.setWarmup(0, 1)
	m.brokers = append(m.brokers, next)
}

// SetThreadCounts sets num.network.threads and num.io.threads for broker b. It must be called before
// any work is served. The counts are capped at the number of cores, because a thread needs a core
// to do work.
func (m *Machines) SetThreadCounts(b, network, io int) {
	res := &m.brokers[b]
	*res.networkThreads = NewServerPool(min(network, res.hardware.Cores))
	*res.ioThreads = NewServerPool(min(io, res.hardware.Cores))
}

// SetFlusherPhase sets when the kernel of broker b first checks for expired dirty pages. phase is 0
// to 5 s and is best drawn uniformly. It must be set before anything is appended. Brokers that
// share a disk share a kernel.
func (m *Machines) SetFlusherPhase(b int, phase time.Duration) {
	if phase < 0 || phase >= flusherPeriod {
		panic(fmt.Sprintf("host: flusher phase %v; it must be 0 to %v", phase, flusherPeriod))
	}
	m.brokers[b].disk.nextFlusherWakeup = sim.Time(phase)
}

// Hardware returns the hardware profile of broker b. The caller must not modify it.
func (m *Machines) Hardware(b int) *scenario.Hardware { return m.brokers[b].hardware }

// RequestCPUTime returns the CPU time that broker b needs for a request that receives or sends bytes.
// It is based on the profile's CPUPerRequest and CPUPerMB, and is increased for the CPU taken by
// the brokers' background work and the rest of the machine.
func (m *Machines) RequestCPUTime(b int, bytes unit.Bytes) time.Duration {
	res := &m.brokers[b]
	return time.Duration(res.cpuSlowdownFactor *
		(float64(float64(res.hardware.CPUPerRequest)*res.requestCostFactor) + float64(res.cpuPerByte*float64(bytes))))
}

// RequestThreadTime returns how long the network and I/O threads work on a large request on an idle
// machine.
func RequestThreadTime(h *scenario.Hardware, bytes unit.Bytes) time.Duration {
	return max(1, h.CPUPerRequest+time.Duration(float64(h.InlineCPUPerMB())*float64(bytes)/float64(unit.MB)))
}

// CPUSlowdown returns the factor, at least 1, by which background load and faults lengthen the
// RequestCPUTime of broker b.
func (m *Machines) CPUSlowdown(b int) float64 {
	return m.brokers[b].cpuSlowdownFactor
}

// RunOnNetworkThread runs work on a network thread and a core of broker b.
func (m *Machines) RunOnNetworkThread(now sim.Time, b int, work time.Duration) (start, end sim.Time) {
	res := &m.brokers[b]
	return ServeOnBothPools(res.networkThreads, &res.cpu.ServerPool, now, work)
}

// RunOnIOThread runs work on an I/O thread (request handler) and a core of broker b.
func (m *Machines) RunOnIOThread(now sim.Time, b int, work time.Duration) (start, end sim.Time) {
	res := &m.brokers[b]
	return ServeOnBothPools(res.ioThreads, &res.cpu.ServerPool, now, work)
}

// RunOnBackgroundThread runs work on a core of broker b, on behalf of a background thread such as a
// replica fetcher or log recovery.
func (m *Machines) RunOnBackgroundThread(now sim.Time, b int, work time.Duration) (start, end sim.Time) {
	return m.brokers[b].cpu.Serve(now, work)
}

// CPUIdleTime returns the idle time of broker b's cores up to now, summed over the cores.
func (m *Machines) CPUIdleTime(now sim.Time, b int) time.Duration {
	cpu := m.brokers[b].cpu
	return time.Duration(cpu.ServerCount())*time.Duration(now) - cpu.BusyTime(now)
}

// CPUAvailableAt returns when a core of broker b is next idle, or now if one is idle already.
func (m *Machines) CPUAvailableAt(now sim.Time, b int) sim.Time {
	return m.brokers[b].cpu.AvailableAt(now)
}

// SharedCPUID identifies the set of cores that broker b runs on. It is the index of the first broker
// on those cores.
func (m *Machines) SharedCPUID(b int) int { return m.brokers[b].firstBrokerSharingCPU }

// RunColocatedClientWork runs work for a client that shares the cores of broker b. Background load slows the
// work as it does a request, but the work does not count towards the broker's utilization.
func (m *Machines) RunColocatedClientWork(now sim.Time, b int, work time.Duration) (start, end sim.Time) {
	res := &m.brokers[b]
	work = time.Duration(res.backgroundCPUSlowdownFactor * float64(work))
	res.cpu.clientTime += work
	return res.cpu.Serve(now, work)
}

// SendOverNetwork queues bytes on broker b's outgoing link at now and returns when the last byte has left.
func (m *Machines) SendOverNetwork(now sim.Time, b int, bytes unit.Bytes) (departure sim.Time) {
	return m.brokers[b].outbound.Send(now, bytes)
}

// ReceiveFromNetwork accepts bytes whose last byte reaches broker b's incoming link at now, and returns when
// all have been received. See Link.Receive.
func (m *Machines) ReceiveFromNetwork(now sim.Time, b int, bytes unit.Bytes) (arrival sim.Time) {
	return m.brokers[b].inbound.Receive(now, bytes)
}

// AppendToDisk adds bytes to broker b's log. See Disk.Append.
func (m *Machines) AppendToDisk(now sim.Time, b int, bytes unit.Bytes) (done sim.Time) {
	res := &m.brokers[b]
	return res.disk.Append(now, res.logIndexOnDisk, bytes)
}

// FillPageCache adds ThrottledDirtyBytes to the log of a broker, without pausing any writer for them.
func (m *Machines) FillPageCache(now sim.Time, b int) {
	res := &m.brokers[b]
	disk := res.disk
	disk.advanceTo(now)
	disk.addDirtyBytes(res.logIndexOnDisk, ThrottledDirtyBytes(m.Hardware(b)))
}

// Fsync forces bytes of one of broker b's files to disk. z is a standard normal draw for the
// device's response time. See Disk.Fsync.
func (m *Machines) Fsync(now sim.Time, b int, bytes unit.Bytes, z float64) (done sim.Time) {
	res := &m.brokers[b]
	return res.disk.Fsync(now, res.logIndexOnDisk, bytes, SampleDelay(res.hardware.Fsync, z))
}

// SyncAll forces all dirty bytes of broker b to disk, as a clean shutdown does. z is a standard
// normal draw for the device's response time.
func (m *Machines) SyncAll(now sim.Time, b int, z float64) (done sim.Time) {
	res := &m.brokers[b]
	return m.Fsync(now, b, res.disk.DirtyBytes(now, res.logIndexOnDisk), z)
}

// IsCached reports whether the byte at position, counted as by BytesAppended, is in broker b's page
// cache. See Disk.IsCached.
func (m *Machines) IsCached(b int, position unit.Bytes) bool {
	res := &m.brokers[b]
	return res.disk.IsCached(res.logIndexOnDisk, position)
}

// ReadFromDisk reads uncached bytes of broker b's log and returns when they are in memory. See Disk.Read.
func (m *Machines) ReadFromDisk(now sim.Time, b int, bytes unit.Bytes) (done sim.Time) {
	return m.brokers[b].disk.Read(now, bytes)
}

// BytesAppended returns the total number of bytes that broker b has appended, which is also the
// position of its next byte.
func (m *Machines) BytesAppended(b int) unit.Bytes {
	res := &m.brokers[b]
	return res.disk.BytesAppended(res.logIndexOnDisk)
}

// SyncedUpTo returns the position up to which broker b's bytes would survive a power loss at now.
// See Disk.SyncedUpTo.
func (m *Machines) SyncedUpTo(now sim.Time, b int) unit.Bytes {
	res := &m.brokers[b]
	return res.disk.SyncedUpTo(now, res.logIndexOnDisk)
}

// LastSyncedPosition is like SyncedUpTo at the time when broker b's disk was last used. It changes nothing.
func (m *Machines) LastSyncedPosition(b int) unit.Bytes {
	res := &m.brokers[b]
	return unit.Bytes(res.disk.logsByBroker[res.logIndexOnDisk].syncedUpTo)
}

// SetDiskSlowdown makes broker b's disk factor times slower than its profile from now on; 1
// restores normal speed. It also affects brokers that share the disk.
func (m *Machines) SetDiskSlowdown(now sim.Time, b int, factor float64) {
	m.brokers[b].disk.SetSlowdown(now, factor)
}

// SetCPUSlowdown makes all further CPU work of broker b factor times slower; 1 restores normal
// speed.
func (m *Machines) SetCPUSlowdown(b int, factor float64) {
	m.brokers[b].faultSlowdownFactor = factor
	m.brokers[b].updateCPUSlowdown()
}

// CrashProcess kills the process of broker b at now and drops the work that its threads were
// running or had queued. The page cache survives, and the kernel still sends the bytes that it has
// queued.
func (m *Machines) CrashProcess(now sim.Time, b int) {
	res := &m.brokers[b]
	res.networkThreads.DropQueued(now)
	res.ioThreads.DropQueued(now)
	if res.hasDedicatedCPU {
		res.cpu.DropQueued(now)
	}
}

// LosePower takes down broker b's machine at now. This kills the process and drops queued network
// traffic and unsynced page cache contents. It returns the position up to which the broker's bytes
// survive.
func (m *Machines) LosePower(now sim.Time, b int) (survives unit.Bytes) {
	m.CrashProcess(now, b)
	res := &m.brokers[b]
	if res.hasDedicatedNetwork {
		res.inbound.DropQueued(now)
		res.outbound.DropQueued(now)
	}
	return res.disk.LosePower(now, res.logIndexOnDisk)
}
