package batch

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// How a request's processor time is divided. Nobody publishes the division; these
// are judgements. Of the fixed part of a request a quarter is its network thread
// reading it, half an I/O thread doing it, and a quarter the network thread
// sending its response. Of the part for each byte a quarter is spent by those
// threads: two copies and a checksum at some GB/s each come to 1 to 1.5 ms a MB,
// where brokers are measured to spend 4 to 9 in all. For what is received a network
// thread and an I/O thread share it, for what is sent it is the network thread's.
// The rest is spent beside them while the request goes on: the kernel's protocol
// work, write-back, and the collector of garbage where the profile does not have its
// pauses.
const (
	readShare    = 4 // of the fixed part: reading
	respondShare = 4 // of the fixed part: responding
)

// smallMessage is what is handled in one go by the request's own threads: one
// network packet.
const smallMessage = 1448

// machines are the hosts of the brokers, in the terms of the data plane.
type machines struct {
	host      host.Machines
	heaps     []heap
	rereads   []rereads    // by broker
	runqueues []runqueue   // by host.Processors
	apply     []rng.Stream // metadata apply times, by broker
	fsync     []rng.Stream
	life      []rng.Stream // starts and stops of processes, by broker
}

// NetworkIn takes bytes off a broker's NIC and returns when all are there.
func (m *machines) NetworkIn(b int, now sim.Time, bytes int64) sim.Time {
	return m.host.Receive(now, b, unit.Bytes(bytes))
}

// NetworkOut puts bytes on a broker's NIC and returns when the last has left.
func (m *machines) NetworkOut(b int, at sim.Time, bytes int64) sim.Time {
	return m.host.Send(at, b, unit.Bytes(bytes))
}

// cost divides the processor time of a message of bytes at broker b: its fixed
// part, its bytes' part on the request's own threads, and that beside them.
func (m *machines) cost(b int, bytes int64) (fixed, own, beside time.Duration) {
	fixed = m.host.RequestCost(b, 0)
	own = m.host.RequestCost(b, unit.Bytes(bytes)) - fixed
	if bytes > smallMessage {
		beside = own - own/host.ThreadShare
		own -= beside
	}
	return fixed, own, beside
}

// Read is a network thread reading a request that has arrived at a broker; it
// returns when that is done. If the thread was idle it begins only after its
// wake-up.
func (m *machines) Read(b int, at sim.Time, bytes int64, wake time.Duration) sim.Time {
	fixed, own, beside := m.cost(b, bytes)
	work := fixed/readShare + own/2
	start, end := m.host.ServeNetwork(at, b, work)
	if beside > 0 {
		m.host.ServeBackground(at, b, beside)
	}
	m.did(b, end, work+beside)
	return awake(at, start, end, wake)
}

// Work is an I/O thread doing a request that has been read; it returns when that is
// done.
func (m *machines) Work(b int, at sim.Time, bytes int64, wake time.Duration) sim.Time {
	fixed, own, _ := m.cost(b, bytes)
	work := fixed - fixed/readShare - fixed/respondShare + own - own/2
	start, end := m.host.ServeIO(at, b, work)
	m.did(b, end, work)
	return awake(at, start, end, wake)
}

// Take is a thread of its own, such as a replica fetcher, taking a response that
// has arrived at a broker; it returns when that is done.
func (m *machines) Take(b int, at sim.Time, bytes int64, wake time.Duration) sim.Time {
	fixed, own, beside := m.cost(b, bytes)
	start, end := m.host.ServeBackground(at, b, fixed+own)
	if beside > 0 {
		m.host.ServeBackground(at, b, beside)
	}
	m.did(b, end, fixed+own+beside)
	return awake(at, start, end, wake)
}

// Respond is a network thread sending a response; it returns when that has left
// the process.
func (m *machines) Respond(b int, at sim.Time, bytes int64, wake time.Duration) sim.Time {
	fixed, own, beside := m.cost(b, bytes)
	start, end := m.host.ServeNetwork(at, b, fixed/respondShare+own)
	if beside > 0 {
		m.host.ServeBackground(start, b, beside)
	}
	m.did(b, end, fixed/respondShare+own+beside)
	return awake(at, start, end, wake)
}

// repeat lets broker b answer as many more requests like one that it has answered, beside all others.
func (n *network) repeat(now sim.Time, b int, more, in, out float64) {
	m, broker := &n.machines, &n.brokers[b]
	work := time.Duration(more * float64(m.host.RequestCost(b, unit.Bytes(in+out))))
	_, end := m.host.ServeBackground(now, b, work)
	m.did(b, end, work)
	received, sent := int64(more*in), int64(more*out)
	m.NetworkIn(b, now, received)
	m.NetworkOut(b, now, sent)
	broker.bytesIn, broker.bytesOut = broker.bytesIn+received, broker.bytesOut+sent
}

// did notes what broker b was given to do until end.
func (m *machines) did(b int, end sim.Time, work time.Duration) {
	m.ran(b, nodeID(b), work)
	m.charge(b, end, work)
}

// awake is when work that could begin at at, and did from start to end, is done:
// a thread that found it in its queue went straight on, one that waited for it
// had to be woken first.
func awake(at, start, end sim.Time, wake time.Duration) sim.Time {
	if start == at {
		return end.Add(wake)
	}
	return end
}

// Append adds bytes to a broker's page cache and returns when it has taken them.
func (m *machines) Append(b int, at sim.Time, bytes int64) sim.Time {
	return m.host.Append(at, b, unit.Bytes(bytes))
}

// Cached reports whether a broker has in memory what it had appended up to a position.
func (m *machines) Cached(b int, position int64) bool {
	pushed := m.rereads[b].since(position)
	return m.host.Cached(b, unit.Bytes(position)) && (pushed == 0 || int64(m.host.Appended(b))-position+pushed <= m.Memory(b))
}

// Memory is how many bytes of its logs a broker has in memory.
func (m *machines) Memory(b int) int64 { return int64(m.host.Hardware(b).PageCache) }

// Load reads bytes of a log that have left the memory, and returns when they are back.
func (m *machines) Load(b int, at sim.Time, bytes int64) sim.Time {
	m.rereads[b].add(int64(m.host.Appended(b)), bytes)
	return m.host.Read(at, b, unit.Bytes(bytes))
}

// Fsync forces a log to the disk.
func (m *machines) Fsync(b int, at sim.Time, bytes int64) sim.Time {
	return m.host.Fsync(at, b, unit.Bytes(bytes), m.fsync[b].Norm())
}

// Sync forces everything of a broker to its disk.
func (m *machines) Sync(b int, at sim.Time) sim.Time {
	return m.host.Sync(at, b, m.fsync[b].Norm())
}

// The processor time of a client for a request is divided into half for sending it and
// half for taking its answer, and each of them into what the request waits for and what is
// done beside it: the client's runtime, its other goroutines or threads, its bookkeeping. The
// second division is a judgement. With a half beside, 27 of 366 figures of six healthy
// lives are more than 25 % off, with three quarters 33, with nothing 46.
const (
	clientShare = 2
	clientWait  = 2
)

// Client is the client of a node beside broker b sending a request or taking an answer, of
// which both together take so much processor time: it returns when that is done.
func (m *machines) Client(b int, client nodeID, at sim.Time, both time.Duration) sim.Time {
	work := both / clientShare
	if work == 0 {
		return at
	}
	m.ran(b, client, work)
	_, end := m.host.ServeClient(at, b, work/clientWait)
	m.host.ServeClient(at, b, work-work/clientWait)
	return end
}

// applyTime draws how long a broker takes to apply metadata that has arrived.
func (m *machines) applyTime(b int) time.Duration {
	law := m.host.Hardware(b).MetadataApply
	return m.apply[b].LognormalDuration(law.Median, law.P99)
}

// resourceNames are the resources of broker.utilization.
func resourceNames() []string { return []string{"cpu", "network", "disk"} }

// resourceOf is the entry of resourceNames that a host's resource belongs to.
func resourceOf() []int {
	return []int{host.CPU: 0, host.NetworkIn: 1, host.NetworkOut: 1, host.DiskTime: 2}
}

// lossPosition takes a machine away and returns up to which of its bytes survive.
func (m *machines) lossPosition(b int, now sim.Time) int64 { return int64(m.host.Lose(now, b)) }

// checkMachines refuses machines whose processors are all in use before there is any load.
func checkMachines(spec *scenario.Spec, brokers []scenario.Broker) error {
	for b := range brokers {
		h := brokers[b].Hardware
		_, sharers, _ := scenario.Alike(brokers, b)
		if taken := h.CPUTaken(sharers); taken >= float64(h.Cores) {
			return fmt.Errorf("scenario %s: %.3g processors are always in use under broker %d (cpu_idle of every broker there, and cpu_other), and its machine has %d (cores); "+
				"give it more, or fewer brokers", spec.Name, taken, brokers[b].ID, h.Cores)
		}
	}
	return nil
}

// newMachines builds the hosts of one replication.
func newMachines(brokers []scenario.Broker, config *scenario.BrokerConfig, nodes int, seed uint64) machines {
	m := machines{host: host.NewMachines(brokers), rereads: make([]rereads, len(brokers))}
	m.host.SetThreads(config.NetworkThreads, config.IOThreads)
	for b := range brokers {
		phase := rng.New(seed, nameOf("broker", b+1), "flusher")
		m.host.SetFlusher(b, phase.UniformDuration(0, 5*time.Second))
		m.apply = append(m.apply, rng.New(seed, nameOf("broker", b+1), "metadata apply"))
		m.fsync = append(m.fsync, rng.New(seed, nameOf("broker", b+1), "fsync"))
		m.life = append(m.life, rng.New(seed, nameOf("broker", b+1), "life"))
		m.runqueues = append(m.runqueues, runqueue{})
		if brokers[b].Hardware.CPUShared && m.host.Processors(b) == b {
			m.runqueues[b] = newRunqueue(nodes, rng.New(seed, nameOf("broker", b+1), "turns"))
		}
		m.heaps = append(m.heaps, newHeap(brokers[b].Hardware, rng.New(seed, nameOf("broker", b+1), "garbage")))
	}
	return m
}
