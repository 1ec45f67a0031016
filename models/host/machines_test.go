package host

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// colocatedBrokers returns three brokers in containers that share one machine's CPU, network and
// disk.
func colocatedBrokers() []scenario.Broker {
	h := testHardware()
	h.Cores = 2
	h.CPUShared = true
	h.NetworkShared = true
	h.DiskShared = true
	brokers := make([]scenario.Broker, 3)
	for i := range brokers {
		brokers[i] = scenario.Broker{ID: i + 1, Hardware: h}
	}
	return brokers
}

func TestContainersShareTheirMachine(t *testing.T) {
	m := newMachines(colocatedBrokers())
	for b := range m.brokers {
		m.SetThreadCounts(b, 3, 8)
	}
	// The third broker's work waits, because the shared machine has only two cores.
	for b, want := range []sim.Time{10, 10, 20} {
		if _, end := m.RunOnIOThread(0, b, 10); end != want {
			t.Errorf("broker %d: work ends at %d, want %d", b, end, want)
		}
	}
	for b := range 3 { // The brokers send one after another, because they share one link of 1 byte per nanosecond.
		if got, want := m.SendOverNetwork(0, b, 100), sim.Time(100*(b+1)); got != want {
			t.Errorf("broker %d: sent at %d, want %d", b, got, want)
		}
	}
	// This is 200 MB above the writeback threshold, which is 10 % of the shared 3 GB cache.
	m.AppendToDisk(0, 0, 500*unit.MB)
	if got := m.SyncedUpTo(second, 0); got < 100*unit.MB-1 || got > 100*unit.MB {
		t.Errorf("broker 0: synced %d", got)
	}
	if got := m.Usage(second, 2).BusyTime[DiskBusyTime]; got != time.Second {
		t.Errorf("the disk under broker 2 was busy for %v, want the second that broker 0 needed", got)
	}
	m.AppendToDisk(second, 1, unit.MB)
	if got := m.LosePower(second, 1); got != 0 {
		t.Errorf("broker 1: %d bytes survive, want none", got)
	}
	if got := m.BytesAppended(0); got != 500*unit.MB {
		t.Errorf("broker 0 has appended %d: the loss of another broker's machine changed it", got)
	}
}

func TestDedicatedMachinesDoNotInterfere(t *testing.T) {
	brokers := colocatedBrokers()
	for i := range brokers {
		brokers[i].Hardware = testHardware()
	}
	m := newMachines(brokers)
	for b := range 3 {
		if _, end := m.RunOnIOThread(0, b, 10); end != 10 {
			t.Errorf("broker %d: work ends at %d, want 10", b, end)
		}
		if got := m.SendOverNetwork(0, b, 100); got != 100 {
			t.Errorf("broker %d: sent at %d, want 100", b, got)
		}
	}
	m.CrashProcess(5, 1)
	if _, end := m.RunOnIOThread(5, 1, 10); end != 15 {
		t.Errorf("after a crash at 5 work ends at %d, want 15", end)
	}
}

func TestRequestCPUTimeIncludesBackgroundLoad(t *testing.T) {
	h := testHardware()
	h.Cores = 2
	h.CPUPerMB = 6 * time.Millisecond
	h.CPUPerRequest = 60 * time.Microsecond
	m := newMachines([]scenario.Broker{{Hardware: h}})
	if got, want := m.RequestCPUTime(0, 500*unit.KB), 3060*time.Microsecond; (got - want).Abs() > 1 {
		t.Errorf("cost of a request of 500 KB: %v, want %v", got, want)
	}
	h.CPUIdle = 0.5 // Background load takes 1/4 of the two cores, so requests take 4/3 as long.
	m = newMachines([]scenario.Broker{{Hardware: h}})
	if got, want := m.RequestCPUTime(0, 500*unit.KB), 4080*time.Microsecond; (got - want).Abs() > 1 {
		t.Errorf("cost beside background work: %v, want %v", got, want)
	}
	shared := colocatedBrokers()
	// Each of the three brokers uses 0.5 cores when idle, so together they use 3/4 of the two cores.
	shared[0].Hardware.CPUIdle = 0.5
	if got := newMachines(shared).brokers[2].baselineCPUFraction; !(math.Abs(got-0.75) <= 1e-12) {
		t.Errorf("%g of shared processors are always in use, want 0.75", got)
	}
	// Other processes take another 1/8 of the CPU. Only 1/8 remains, so requests take 8 times as long.
	shared[0].Hardware.CPUOther = 0.25
	busy := newMachines(shared)
	busy.brokers[0].hardware.CPUPerRequest = time.Millisecond
	if got, want := busy.RequestCPUTime(0, 0), 8*time.Millisecond; (got - want).Abs() > 1 {
		t.Errorf("cost beside the rest of the machine: %v, want %v", got, want)
	}
	if _, end := busy.RunColocatedClientWork(0, 0, 10); end != 80 {
		t.Errorf("a client's work of 10 ends at %d, want 80", end)
	}
	// CPU utilization is 100 % when the machine is saturated and 25 % when it is idle.
	idle := m.Usage(second, 0)
	if got := idle.Utilization(CPU, Usage{}); !(math.Abs(got-0.25) <= 1e-9) {
		t.Errorf("utilization of an idle machine: %g, want 0.25", got)
	}
	m.RunOnIOThread(second, 0, time.Second)
	m.RunOnIOThread(second, 0, time.Second)
	if got := m.Usage(2*second, 0).Utilization(CPU, idle); !(math.Abs(got-1) <= 1e-9) {
		t.Errorf("utilization of a saturated machine: %g, want 1", got)
	}
}

// TestCPUUsageCountsOnlyBrokerWork runs one CPU second for a client and one for a broker, on a
// machine where other processes use half a core. Only the broker's second may be counted.
func TestCPUUsageCountsOnlyBrokerWork(t *testing.T) {
	h := testHardware()
	h.Cores = 2
	h.CPUOther = 0.5
	m := newMachines([]scenario.Broker{{Hardware: h}})
	m.RunOnIOThread(0, 0, time.Duration(float64(time.Second)*m.CPUSlowdown(0)))
	m.RunColocatedClientWork(0, 0, time.Second)
	if got := m.Usage(2*second, 0).Utilization(CPU, Usage{}); !(math.Abs(got-0.25) <= 1e-9) {
		t.Errorf("utilization %g, want 0.25: a second's work in two seconds of two processors", got)
	}
}

func TestUsageCountsNetworkAndDiskTime(t *testing.T) {
	m := newMachines(colocatedBrokers())
	m.SendOverNetwork(0, 1, 1000)
	m.ReceiveFromNetwork(0, 1, 500)
	m.AppendToDisk(0, 1, 200*unit.MB)
	u := m.Usage(100*second, 1)
	for _, r := range []Resource{NetworkIn, NetworkOut, DiskBusyTime} {
		if u.BusyTime[r] <= 0 {
			t.Errorf("resource %v was busy for %v", r, u.BusyTime[r])
		}
	}
}

func TestMachinesDoNotAllocate(t *testing.T) {
	m := newMachines(colocatedBrokers())
	now := sim.Time(0)
	got := testing.AllocsPerRun(1000, func() {
		now += sim.Time(time.Millisecond)
		work := m.RequestCPUTime(1, unit.MB)
		m.RunOnNetworkThread(now, 1, work)
		m.RunOnIOThread(now, 1, work)
		m.RunOnBackgroundThread(now, 2, work)
		m.SendOverNetwork(now, 1, unit.MB)
		m.ReceiveFromNetwork(now, 2, unit.MB)
		m.AppendToDisk(now, 1, unit.MB)
		m.Fsync(now, 1, unit.MB, 0.5)
		m.ReadFromDisk(now, 1, unit.MB)
		m.SyncedUpTo(now, 2)
		m.Usage(now, 1)
	})
	if got != 0 {
		t.Errorf("%g allocations a request, want none", got)
	}
}

// TestPowerLossLoses30To35SecondsOfAppends checks that an i3en.2xlarge that appends 100 MB/s loses
// the 30 to 35 s of data that the flusher has not yet written back.
func TestPowerLossLoses30To35SecondsOfAppends(t *testing.T) {
	h := testHardware()
	h.DiskWrite = 667e6
	h.DiskBurst = 667e6
	h.PageCache = 49 * unit.GiB
	for phase := time.Duration(0); phase < flusherPeriod; phase += 500 * time.Millisecond {
		d := NewDisk(h, 1, phase)
		now := sim.Time(0)
		for now < 97*second {
			now += sim.Time(5 * time.Millisecond)
			d.Append(now, 0, unit.MB/2)
		}
		exposed := float64(d.BytesAppended(0)-d.SyncedUpTo(now, 0)) / 100e6
		// The upper limit includes the 0.75 s that the flusher needs to write five seconds of
		// appends (500 MB).
		if !(exposed >= 30 && exposed <= 35.75) {
			t.Errorf("phase %v: %.4g s of appends would be lost, want 30 to 35.75", phase, exposed)
		}
	}
}

func TestCleanShutdownSyncsEverything(t *testing.T) {
	m := newMachines(colocatedBrokers())
	m.AppendToDisk(second, 2, 50*unit.MB)
	done := m.SyncAll(2*second, 2, 0)
	if want := 2*second + second/2; done != want {
		t.Errorf("50 MB are on the platter at %d, want %d", done, want)
	}
	if got := m.LosePower(done, 2); got != 50*unit.MB {
		t.Errorf("%d bytes survive, want all", got)
	}
}

// BenchmarkProduceRequest measures a 100 kB produce request on a loaded broker, which is the cost
// of the host model per event of the batch model.
func BenchmarkProduceRequest(b *testing.B) {
	m := newMachines(colocatedBrokers())
	now := sim.Time(0)
	b.ReportAllocs()
	for b.Loop() {
		now += sim.Time(2 * time.Millisecond)
		cost := m.RequestCPUTime(1, 100*unit.KB)
		m.ReceiveFromNetwork(now, 1, 100*unit.KB)
		m.RunOnIOThread(now, 1, cost)
		m.AppendToDisk(now, 1, 100*unit.KB)
		m.RunOnNetworkThread(now, 1, cost)
		m.SendOverNetwork(now, 1, 1000)
	}
}

func newMachines(brokers []scenario.Broker) (m Machines) {
	m.AddCluster(brokers)
	return m
}

func TestClustersShareNoMachine(t *testing.T) {
	brokers := colocatedBrokers()
	m := newMachines(brokers)
	second := len(brokers)
	m.AddCluster(brokers)
	got := [...]int{m.SharedCPUID(1), m.SharedCPUID(second), m.SharedCPUID(second + 1)}
	if got != [...]int{0, second, second} {
		t.Errorf("the brokers run on the cores of brokers %v", got)
	}
}
