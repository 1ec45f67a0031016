package overload

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A brokerResource is the CPU, one network direction or the disk of a broker's machine. Its amounts
// are CPU seconds or bytes.
type brokerResource struct {
	hardware *scenario.Hardware
	bucket   host.TokenBucket
	broker   kafka.BrokerID
	event    wait.Event // of a write that waits for the resource
	// backlog holds the bytes that the resource has yet to handle: dirty pages of a disk beyond the
	// usual ones, or records that consumers wait for on an outbound link.
	backlog        float64
	capacity, used float64       // amounts per second in the current period
	reserved       float64       // amount per second that log cleaners use; not part of capacity or used
	growth         float64       // increase of used per round, during allocateCapacity
	roundDuration  time.Duration // time to serve one request of every connection; 0 unless the resource limits a lane
	overloadedAt   sim.Time      // when the offered load first exceeded the capacity, or Never
	limitedLeaders []*leaderLane // lanes that cannot write faster than this resource allows
	usage          resourceUsage
	// highestLoad and meanLoad are the offered amounts per second, during peakIn.
	highestLoad, meanLoad float64
}

// brokerResources holds the resources of all brokers.
type brokerResources struct {
	all []brokerResource
	// index into all, by broker ID - 1 and resource; brokers on one machine share entries
	indexes [][load.ResourcesPerBroker]int
}

// newBrokerResources returns idle resources with full burst credit, as host.Machines.AddCluster does.
func (st *Stage) newBrokerResources() brokerResources {
	brokers := st.Cluster.Brokers()
	rs := brokerResources{
		all:     make([]brokerResource, load.ResourcesPerBroker*len(brokers)),
		indexes: make([][load.ResourcesPerBroker]int, len(brokers)),
	}
	events := [load.ResourcesPerBroker]wait.Event{
		host.CPU:          wait.CPUBusy,
		host.NetworkIn:    wait.NetworkBusy,
		host.NetworkOut:   wait.NetworkBusy,
		host.DiskBusyTime: wait.DiskBusy,
	}
	for b := range brokers {
		h := brokers[b].Hardware
		first, sharers := st.HostOf(b)
		credit := load.NewBurstCredit(h)
		cores := load.SpareCores(h, sharers)
		buckets := [load.ResourcesPerBroker]host.TokenBucket{
			host.NewTokenBucket(cores, cores, 0), credit.InboundBucket, credit.OutboundBucket, credit.DiskBucket,
		}
		for r, isShared := range [load.ResourcesPerBroker]bool{
			h.CPUShared, h.NetworkShared, h.NetworkShared, h.DiskShared,
		} {
			rs.all[load.ResourcesPerBroker*b+r] = brokerResource{
				hardware:     h,
				bucket:       buckets[r],
				broker:       kafka.BrokerID(b + 1),
				event:        events[r],
				overloadedAt: sim.Never,
			}
			rs.indexes[b][r] = load.ResourcesPerBroker*b + r
			if isShared {
				rs.indexes[b][r] = load.ResourcesPerBroker*first + r
			}
		}
	}
	return rs
}

// mayBeExceeded reports whether the peak rates of an interval need more of a resource than it can
// sustain without burst credit.
func (rs *brokerResources) mayBeExceeded(streams []recordstream.Stream, w *load.SteadyInterval) bool {
	peaks := make([]float64, len(streams))
	for i := range streams {
		peaks[i] = streams[i].PeakRate(w.From, w.To)
	}
	rs.reserveForCleaners(w.CleanerTraffic)
	for i := range rs.all {
		rs.all[i].used = 0
	}
	add := func(b int, share *load.BrokerStreamShare, sign float64) {
		i := share.StreamIndex
		for r, amount := range load.ResourceDemand(&streams[i], share, rs.all[load.ResourcesPerBroker*b].hardware) {
			rs.all[rs.indexes[b][r]].used += float64(sign * peaks[i] * amount)
		}
	}
	for b, shares := range w.StreamSharesByBroker {
		for k := range shares {
			add(b, &shares[k], 1)
		}
		changes := w.ShareChangesOf(b)
		for k := range changes {
			add(b, &changes[k].BrokerStreamShare, changes[k].Sign)
		}
	}
	return slices.ContainsFunc(rs.all, func(r brokerResource) bool { return r.used+r.reserved > r.bucket.BaseRate })
}

// beginPeriod sets the capacity of each resource for the given number of seconds. A disk also
// accepts the bytes that the page cache absorbs before Linux throttles writers.
func (rs *brokerResources) beginPeriod(seconds float64) {
	for i := range rs.all {
		r := &rs.all[i]
		amount := r.bucket.MaxAmountIn(seconds)
		if host.Resource(i%load.ResourcesPerBroker) == host.DiskBusyTime {
			amount += max(0, host.DirtyHeadroomBytes(r.hardware, r.bucket.BaseRate)-r.backlog)
		}
		r.capacity = amount/seconds - r.reserved
		r.used = 0
		r.growth = 0
	}
}

// endPeriod charges the used amounts to the burst credit. The rest remains as backlog.
func (rs *brokerResources) endPeriod(seconds float64) {
	for i := range rs.all {
		r := &rs.all[i]
		due := r.backlog + float64((r.used+r.reserved)*seconds)
		done := min(due, r.bucket.MaxAmountIn(seconds))
		r.bucket.Advance(seconds, done)
		kind := host.Resource(i % load.ResourcesPerBroker)
		if kind == host.DiskBusyTime || (kind == host.NetworkOut && due-done > rounding.SaturationTolerance*done) {
			r.backlog = due - done
		} else {
			r.backlog = 0
		}
	}
}

func (r *brokerResource) isSaturated() bool {
	return r.used >= r.capacity*(1-rounding.SaturationTolerance)
}

// reserveForCleaners withholds the mean disk and CPU load of each broker's log cleaner from clients, up to
// compaction.ContendedShare.
func (rs *brokerResources) reserveForCleaners(trafficByBroker []load.Traffic) {
	for i := range rs.all {
		rs.all[i].reserved = 0
	}
	for b := range trafficByBroker {
		t := &trafficByBroker[b]
		cpu := &rs.all[rs.indexes[b][host.CPU]]
		disk := &rs.all[rs.indexes[b][host.DiskBusyTime]]
		cpu.reserved = min(cpu.reserved+t.CleanerCores, compaction.ContendedShare*cpu.bucket.BaseRate)
		disk.reserved = min(disk.reserved+t.DiskWriteEquivalent(disk.hardware),
			compaction.ContendedShare*disk.bucket.BaseRate)
	}
}
