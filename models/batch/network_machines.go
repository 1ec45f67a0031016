package batch

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/host/tcp"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// These divisors split a request's CPU time among threads. No published figures exist, so they are
// estimates.
//
// Of the fixed cost per request, the network thread spends a quarter reading the request, an I/O
// thread spends half handling it, and the network thread spends a quarter sending the response.
//
// Of the cost per byte, those threads spend Hardware.InlineCPUPerMB. The network and I/O threads split
// it for received bytes, and the network thread bears it for sent bytes.
const (
	requestReadCPUDivisor  = 4 // reading a request takes 1/4 of the fixed CPU time per request
	responseSendCPUDivisor = 4 // sending a response takes 1/4 of the fixed CPU time per request
)

// maxSinglePacketBytes is the payload of one network packet. Messages up to this size cause no
// background CPU work.
const maxSinglePacketBytes = tcp.SegmentBytes

// machines models the CPU, network and disk of the brokers' hosts as requests use them.
type machines struct {
	host              host.Machines
	inlineCPUShares   []float64 // per broker: the fraction of the CPU time per byte that delays a request
	writeStalls       []host.WriteStalls
	jvmHeaps          []jvmHeap
	diskReadsByBroker []diskReadHistory // history of each broker's reads from disk
	// per broker: the work waiting for its shared CPU cores; nil if they are dedicated
	runQueues         []*cpuRunQueue
	metadataApplyRNGs []rng.Stream // per broker: random stream for metadata apply times
	fsyncRNGs         []rng.Stream
	lifecycleRNGs     []rng.Stream // per broker: random stream for startup and shutdown times

	latestWork cpuWork // for the latest message; see traceCPUWork
}

// ReceiveOnNIC receives bytes on the NIC of broker b and returns when the last byte has arrived.
func (m *machines) ReceiveOnNIC(b int, now sim.Time, bytes int64) sim.Time {
	return m.host.ReceiveFromNetwork(now, b, unit.Bytes(bytes))
}

// SendOnNIC sends bytes on the NIC of broker b and returns when the last byte has left.
func (m *machines) SendOnNIC(b int, at sim.Time, bytes int64) sim.Time {
	return m.host.SendOverNetwork(at, b, unit.Bytes(bytes))
}

// splitRequestCPUTime splits the CPU time of a message on broker b into three parts. fixed is
// independent of the message size. inline is the per-byte time on the threads that handle the
// request. background is the per-byte time that does not delay the request.
func (m *machines) splitRequestCPUTime(b int, bytes int64) (fixed, inline, background time.Duration) {
	fixed = m.host.RequestCPUTime(b, 0)
	inline = m.host.RequestCPUTime(b, unit.Bytes(bytes)) - fixed
	if bytes > maxSinglePacketBytes {
		background = inline - time.Duration(float64(inline)*m.inlineCPUShares[b])
		inline -= background
	}
	return fixed, inline, background
}

// SpendCPUReadingRequest occupies a network thread of broker b for the CPU time of reading a
// request, and returns the completion time. If the thread was idle, its wake-up delay is added.
// Here and below, extra is further CPU time of the same thread, for TLS and partitions.
func (m *machines) SpendCPUReadingRequest(b int, at sim.Time, bytes int64, extra, wake time.Duration) sim.Time {
	fixed, inline, background := m.splitRequestCPUTime(b, bytes)
	work := fixed/requestReadCPUDivisor + inline/2 + extra
	start, end := m.host.RunOnNetworkThread(at, b, work)
	if background > 0 {
		m.host.RunOnBackgroundThread(at, b, background)
	}
	m.chargeCPU(b, end, work+background)
	return m.completeWork(b, at, start, end, wake)
}

// SpendCPUHandlingRequest occupies an I/O thread of broker b for the CPU time of handling a
// request, and returns the completion time.
func (m *machines) SpendCPUHandlingRequest(b int, at sim.Time, bytes int64, extra, wake time.Duration) sim.Time {
	m.host.CountRequest(at, b)
	fixed, inline, _ := m.splitRequestCPUTime(b, bytes)
	work := fixed - fixed/requestReadCPUDivisor - fixed/responseSendCPUDivisor + inline - inline/2 + extra
	start, end := m.host.RunOnIOThread(at, b, work)
	m.chargeCPU(b, end, work)
	return m.completeWork(b, at, start, end, wake)
}

// SpendCPUHandlingResponse occupies a dedicated broker thread, such as a replica fetcher, for the
// CPU time of handling a received response. It returns the completion time.
func (m *machines) SpendCPUHandlingResponse(b int, at sim.Time, bytes int64, extra, wake time.Duration) sim.Time {
	m.host.CountRequest(at, b)
	fixed, inline, background := m.splitRequestCPUTime(b, bytes)
	start, end := m.host.RunOnBackgroundThread(at, b, fixed+inline+extra)
	if background > 0 {
		m.host.RunOnBackgroundThread(at, b, background)
	}
	m.chargeCPU(b, end, fixed+inline+extra+background)
	return m.completeWork(b, at, start, end, wake)
}

// SpendCPUSendingResponse occupies a network thread of broker b for the CPU time of sending a
// response. It returns the time at which the response leaves the process.
func (m *machines) SpendCPUSendingResponse(b int, at sim.Time, bytes int64, extra, wake time.Duration) sim.Time {
	fixed, inline, background := m.splitRequestCPUTime(b, bytes)
	start, end := m.host.RunOnNetworkThread(at, b, fixed/responseSendCPUDivisor+inline+extra)
	if background > 0 {
		m.host.RunOnBackgroundThread(start, b, background)
	}
	m.chargeCPU(b, end, fixed/responseSendCPUDivisor+inline+extra+background)
	return m.completeWork(b, at, start, end, wake)
}

// chargeExtraRequestLoad charges broker b the CPU time and network traffic of count additional
// requests, as background work. in and out are the bytes of one request and its response.
func (n *network) chargeExtraRequestLoad(now sim.Time, b int, count, in, out float64) {
	m := &n.machines
	broker := &n.brokers[b]
	work := time.Duration(count * float64(m.host.RequestCPUTime(b, unit.Bytes(in+out))))
	n.lean.addLoad(now, work)
	_, end := m.host.RunOnBackgroundThread(now, b, work)
	m.chargeCPU(b, end, work)
	received := int64(count * in)
	sent := int64(count * out)
	m.ReceiveOnNIC(b, now, received)
	m.SendOnNIC(b, now, sent)
	broker.bytesIn += received
	broker.bytesOut += sent
}

// chargeCPU accounts for CPU work of broker b that finishes at time end. The work counts toward the
// broker's usage in the fair scheduler and toward its next garbage collection.
func (m *machines) chargeCPU(b int, end sim.Time, work time.Duration) {
	m.chargeFairScheduler(b, nodeID(b), work)
	m.chargeCPUTowardGC(b, end, work)
}

// completeWork returns the completion time of CPU work, given the times at which the work was
// submitted, started and ended. If the work started immediately, its thread was idle and had to
// wake up, so the wake-up delay is added. A busy thread takes the work from its queue without that
// delay.
func (m *machines) completeWork(b int, at, start, end sim.Time, wake time.Duration) sim.Time {
	m.latestWork = cpuWork{
		start, end, float64(end-at-sim.Time(minTracedCPUDelay))*m.host.CPUSlowdown(b) >= float64(end-start),
	}
	if start == at {
		return end.Add(wake)
	}
	return end
}

// AppendToPageCache writes bytes to the page cache of broker b and returns when the write completes.
func (m *machines) AppendToPageCache(b int, at sim.Time, bytes int64) sim.Time {
	return max(m.host.AppendToDisk(at, b, unit.Bytes(bytes)), m.writeStalls[b].WritableAt(m.host.Hardware(b), at))
}

// IsInPageCache reports whether the data that broker b appended at a byte position is still in its page
// cache.
func (m *machines) IsInPageCache(b int, position int64) bool {
	evictedBytes := m.diskReadsByBroker[b].bytesReadSince(position)
	return m.host.IsCached(b, unit.Bytes(position)) &&
		(evictedBytes == 0 || int64(m.host.BytesAppended(b))-position+evictedBytes <= m.PageCacheSize(b))
}

// PageCacheSize returns the size of the page cache of broker b in bytes.
func (m *machines) PageCacheSize(b int) int64 { return int64(m.host.Hardware(b).PageCache) }

// ReadFromDisk reads log data that is no longer in the page cache and returns when the read
// completes.
func (m *machines) ReadFromDisk(b int, at sim.Time, bytes int64) sim.Time {
	m.diskReadsByBroker[b].recordRead(int64(m.host.BytesAppended(b)), bytes)
	return m.host.ReadFromDisk(at, b, unit.Bytes(bytes))
}

// Fsync syncs the given bytes of one log to disk and returns when the sync completes.
func (m *machines) Fsync(b int, at sim.Time, bytes int64) sim.Time {
	return m.host.Fsync(at, b, unit.Bytes(bytes), m.fsyncRNGs[b].Norm())
}

// FsyncAllLogs syncs all logs of broker b to disk and returns when the sync completes.
func (m *machines) FsyncAllLogs(b int, at sim.Time) sim.Time {
	return m.host.SyncAll(at, b, m.fsyncRNGs[b].Norm())
}

// These divisors split a client's CPU time per request. Half is spent on sending the request and
// half on handling the response. Each half is split again into work that delays the request and
// background work (the runtime, other goroutines or threads, and bookkeeping).
//
// The background fraction is an estimate, checked against 366 measurements from six fault-free runs
// of real Kafka. With a fraction of one half, 27 predictions are more than 25 % off. With three
// quarters 33 are, and with no background work 46 are.
const (
	clientCPUPerDirectionDivisor = 2
	clientForegroundCPUDivisor   = 2
)

// SpendClientCPU charges the machine of broker b the CPU time that a colocated client needs to send
// a request or handle a response. It returns the completion time. roundTripCPU is the CPU time of
// both directions together.
func (m *machines) SpendClientCPU(b int, client nodeID, at sim.Time, roundTripCPU time.Duration) sim.Time {
	work := roundTripCPU / clientCPUPerDirectionDivisor
	if work == 0 {
		return at
	}
	m.chargeFairScheduler(b, client, work)
	_, end := m.host.RunColocatedClientWork(at, b, work/clientForegroundCPUDivisor)
	m.host.RunColocatedClientWork(at, b, work-work/clientForegroundCPUDivisor)
	return end
}

// drawMetadataApplyTime draws how long broker b takes to apply a metadata update that it has
// received.
func (m *machines) drawMetadataApplyTime(b int) time.Duration {
	latency := m.host.Hardware(b).MetadataApply
	return m.metadataApplyRNGs[b].LognormalDuration(latency.Median, latency.P99)
}

// resourceNames lists the resource labels of the broker.utilization metric.
var resourceNames = []string{"cpu", "network", "disk"}

// resourceIndexes maps each host resource to its index in resourceNames.
var resourceIndexes = []int{host.CPU: 0, host.NetworkIn: 1, host.NetworkOut: 1, host.DiskBusyTime: 2}

// powerOffMachine powers off the machine of broker b and returns the byte position up to which its
// appended data survives.
func (m *machines) powerOffMachine(b int, now sim.Time) int64 { return int64(m.host.LosePower(now, b)) }

// validateCPUCapacity returns an error if a machine's cores are fully used even without load.
func validateCPUCapacity(spec *scenario.Spec, brokers []scenario.Broker) error {
	for b := range brokers {
		h := brokers[b].Hardware
		_, sharers, _ := scenario.BrokersWithSameHardware(brokers, b)
		if taken := h.BackgroundCPUCores(sharers); taken >= float64(h.Cores) {
			return fmt.Errorf("scenario %s: background load uses %.3g cores on the host of broker %d (cpu_idle of "+
				"each broker plus "+
				"cpu_other), but the host has only %d; increase cores or use fewer brokers", spec.Name, taken,
				brokers[b].ID, h.Cores)
		}
	}
	return nil
}

// newMachines creates the brokers' hosts for one replication. Brokers of different clusters never share a host.
func newMachines(p *topology, seed uint64) machines {
	brokers := p.brokers
	m := machines{diskReadsByBroker: make([]diskReadHistory, len(brokers))}
	for _, c := range p.clusters {
		m.host.AddCluster(c.Brokers)
	}
	for b := range brokers {
		config := &p.clusterOf(nodeID(b)).Config
		m.host.SetThreadCounts(b, config.NetworkThreads, config.IOThreads)
		phase := rng.New(seed, entityName("broker", b+1), "flusher")
		m.host.SetFlusherPhase(b, phase.UniformDuration(0, 5*time.Second))
		m.writeStalls = append(m.writeStalls, host.NewWriteStalls(phase.Float64(), phase.Float64()))
		m.inlineCPUShares = append(m.inlineCPUShares, brokers[b].Hardware.InlineCPUShare())
		m.metadataApplyRNGs = append(m.metadataApplyRNGs, rng.New(seed, entityName("broker", b+1), "metadata apply"))
		m.fsyncRNGs = append(m.fsyncRNGs, rng.New(seed, entityName("broker", b+1), "fsync"))
		m.lifecycleRNGs = append(m.lifecycleRNGs, rng.New(seed, entityName("broker", b+1), "life"))
		m.runQueues = append(m.runQueues, nil)
		if brokers[b].Hardware.CPUShared && m.host.SharedCPUID(b) == b {
			m.runQueues[b] = newCPURunQueue(p.nodeCount, rng.New(seed, entityName("broker", b+1), "turns"))
		}
		m.runQueues[b] = m.runQueues[m.host.SharedCPUID(b)]
		m.jvmHeaps = append(m.jvmHeaps,
			newJVMHeap(brokers[b].Hardware, rng.New(seed, entityName("broker", b+1), "garbage")))
	}
	return m
}
