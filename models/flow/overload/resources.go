package overload

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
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
	catchUp        float64       // like reserved, for replicas that catch up
	growth         float64       // increase of used per round, during allocateCapacity
	roundDuration  time.Duration // time to serve one request of every connection; 0 unless the resource limits a lane
	overloadedAt   sim.Time      // when the offered load first exceeded the capacity, or Never
	limitedLeaders []*leaderLane // lanes that cannot write faster than this resource allows
	usage          resourceUsage
	requestQueue   brokerload.RequestQueue
	// highestLoad and meanLoad are the offered amounts per second, during peakIn.
	highestLoad, meanLoad float64
}

// brokerResources holds the resources of all brokers.
type brokerResources struct {
	all []brokerResource
	// index into all, by broker ID - 1 and resource; brokers on one machine share entries
	indexes      [][brokerload.Resources]int
	reservations []load.Reservation // ordered by their start
}

// newBrokerResources returns idle resources with full burst credit, as host.Machines.AddCluster does.
func (st *Stage) newBrokerResources() brokerResources {
	brokers := st.Cluster.Brokers()
	rs := brokerResources{
		all:          make([]brokerResource, brokerload.Resources*len(brokers)),
		indexes:      make([][brokerload.Resources]int, len(brokers)),
		reservations: st.Load.Reservations(),
	}
	events := [brokerload.Resources]wait.Event{
		host.CPU:          wait.CPUBusy,
		host.NetworkIn:    wait.NetworkBusy,
		host.NetworkOut:   wait.NetworkBusy,
		host.DiskBusyTime: wait.DiskBusy,
	}
	for b := range brokers {
		h := brokers[b].Hardware
		first, sharers := st.HostOf(b)
		credit := brokerload.NewBurstCredit(h)
		cores := brokerload.Sustained(h, sharers)[host.CPU]
		buckets := [brokerload.Resources]host.TokenBucket{
			host.NewTokenBucket(cores, cores, 0), credit.InboundBucket, credit.OutboundBucket, credit.DiskBucket,
		}
		for r, isShared := range brokerload.Shared(h) {
			rs.all[brokerload.Resources*b+r] = brokerResource{
				hardware:     h,
				bucket:       buckets[r],
				broker:       kafka.BrokerID(b + 1),
				event:        events[r],
				overloadedAt: sim.Never,
			}
			rs.indexes[b][r] = brokerload.Resources*b + r
			if isShared {
				rs.indexes[b][r] = brokerload.Resources*first + r
			}
		}
	}
	return rs
}

// mayBeExceeded reports whether the peak rates of an interval need more of a resource than it can
// sustain without burst credit and without larger requests.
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
		h := rs.all[brokerload.Resources*b].hardware
		requests := streams[i].Requests.LoadOn(peaks[i], share.ReceivedAsLeader, h)
		rs.all[rs.indexes[b][host.CPU]].used += float64(sign * requests.ExtraCores)
		for r, amount := range load.ResourceDemand(&streams[i], share, h) {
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

// maxCatchUpShare is the most that brokerload.Contended takes from one resource. It is applied again here, because
// brokers that share a machine make separate reservations.
const maxCatchUpShare = 0.75

// reserveForCatchUp withholds the mean of the reservations in a period from clients, and drops those that have ended.
func (rs *brokerResources) reserveForCatchUp(period timespan.Span) {
	for i := range rs.all {
		rs.all[i].catchUp = 0
	}
	for len(rs.reservations) > 0 && rs.reservations[0].To <= period.From {
		rs.reservations = rs.reservations[1:]
	}
	for i := 0; i < len(rs.reservations) && rs.reservations[i].From < period.To; i++ {
		x := &rs.reservations[i]
		fraction := period.FractionSince(x.From) - period.FractionSince(x.To)
		for r, amount := range x.Amounts {
			rs.all[rs.indexes[x.Broker-1][r]].catchUp += float64(fraction * amount)
		}
	}
}

// beginPeriod sets the capacity of each resource for the given number of seconds. A disk also
// accepts the bytes that the page cache absorbs before Linux throttles writers.
func (rs *brokerResources) beginPeriod(seconds float64) {
	for i := range rs.all {
		r := &rs.all[i]
		amount := r.bucket.MaxAmountIn(seconds)
		if host.Resource(i%brokerload.Resources) == host.DiskBusyTime {
			amount += max(0, host.DirtyHeadroomBytes(r.hardware, r.bucket.BaseRate)-r.backlog)
		}
		r.capacity = amount/seconds - r.reserved
		r.catchUp = min(r.catchUp, maxCatchUpShare*r.capacity)
		r.capacity -= r.catchUp
		r.used = 0
		r.growth = 0
	}
}

// endPeriod charges the used amounts to the burst credit. The rest remains as backlog.
func (rs *brokerResources) endPeriod(seconds float64) {
	for i := range rs.all {
		r := &rs.all[i]
		due := r.backlog + float64((r.used+r.reserved+r.catchUp)*seconds)
		done := min(due, r.bucket.MaxAmountIn(seconds))
		r.bucket.Advance(seconds, done)
		kind := host.Resource(i % brokerload.Resources)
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
func (rs *brokerResources) reserveForCleaners(trafficByBroker []brokerload.Traffic) {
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
