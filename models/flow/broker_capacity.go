package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// resourcesPerBroker is the number of values of host.Resource.
const resourcesPerBroker = 4

// A brokerResource is the CPU, one network direction or the disk of a broker's machine. Its amounts
// are CPU seconds or bytes.
type brokerResource struct {
	hardware *scenario.Hardware
	bucket   host.TokenBucket
	// backlog holds the bytes that the resource has yet to handle: dirty pages of a disk beyond the
	// usual ones, or records that consumers wait for on an outbound link.
	backlog        float64
	capacity, used float64       // amounts per second in the current period
	reserved       float64       // amount per second that log cleaners use; not part of capacity or used
	growth         float64       // increase of used per round, during allocateCapacity
	roundDuration  time.Duration // time to serve one request of every connection; 0 unless the resource limits a lane
	overloadedAt   sim.Time      // when the offered load first exceeded the capacity, or Never
	limitedLeaders []*leaderLane // lanes that cannot write faster than this resource allows
}

// brokerResources holds the resources of all brokers.
type brokerResources struct {
	all     []brokerResource
	indexes [][resourcesPerBroker]int // index into all, by broker ID - 1 and resource; brokers on one machine share entries
}

// newBrokerResources returns idle resources with full burst credit, as host.NewMachines does.
func (sm *simulation) newBrokerResources() brokerResources {
	brokers := sm.cluster.Brokers()
	rs := brokerResources{all: make([]brokerResource, resourcesPerBroker*len(brokers)), indexes: make([][resourcesPerBroker]int, len(brokers))}
	for b := range brokers {
		h := brokers[b].Hardware
		first, sharers := sm.hostOf(b)
		credit, cores := newBurstCredit(h), spareCores(h, sharers)
		buckets := [resourcesPerBroker]host.TokenBucket{host.NewTokenBucket(cores, cores, 0), credit.inboundBucket, credit.outboundBucket, credit.diskBucket}
		for r, isShared := range [resourcesPerBroker]bool{h.CPUShared, h.NetworkShared, h.NetworkShared, h.DiskShared} {
			rs.all[resourcesPerBroker*b+r] = brokerResource{hardware: h, bucket: buckets[r], overloadedAt: sim.Never}
			if rs.indexes[b][r] = resourcesPerBroker*b + r; isShared {
				rs.indexes[b][r] = resourcesPerBroker*first + r
			}
		}
	}
	return rs
}

// spareCores returns the number of cores that are left for requests on a machine.
func spareCores(h *scenario.Hardware, brokersWithSameHardware int) float64 {
	return max(backlog.Epsilon, float64(h.Cores)-h.BackgroundCPUCores(brokersWithSameHardware))
}

// resourceDemand returns how much of each resource a broker needs per record of a stream, given the
// broker's share of the stream. A producer with a backlog sends one full batch per partition in each
// request. The fixed cost of fetch requests is left out, because they grow as the broker slows down.
func resourceDemand(s *recordstream.Stream, x *brokerStreamShare, h *scenario.Hardware) [resourcesPerBroker]float64 {
	bytes := float64(s.MeanRecordBytes)
	in, out := bytes*(x.receivedAsLeader+x.receivedAsFollower), bytes*x.sentToFollowersAndConsumers
	requests := x.receivedAsLeader / recordsPerFullRequest(s, x.receivedAsLeader)
	return [resourcesPerBroker]float64{
		host.CPU:       float64((in+out)/1e6*h.CPUPerMB.Seconds()) + float64(requests*h.CPUPerRequest.Seconds()),
		host.NetworkIn: in, host.NetworkOut: out, host.DiskBusyTime: in + bytes*x.readFromDisk*float64(h.DiskWrite)/float64(h.DiskRead),
	}
}

// recordsPerFullRequest returns the most records that a request carries to the leader of the given
// fraction of the stream.
func recordsPerFullRequest(s *recordstream.Stream, fraction float64) float64 {
	perBatch := max(1, float64(s.Config.BatchSize/s.MeanRecordBytes))
	return max(1, min(perBatch*max(1, fraction*float64(s.PartitionCount())), float64(s.Config.MaxRequestSize/s.MeanRecordBytes)))
}

// peakLoadInBrokers returns how many of a cluster's weakest brokers the sum of the peak rates of the
// streams would keep busy, without burst credit and with the log cleaners at work.
func (p *precomputedScenario) peakLoadInBrokers(streams []recordstream.Stream, cluster int) (busy float64) {
	brokers, peaks := topology.BrokersWithTLSCost(p.spec, cluster), make([]float64, len(streams))
	for i := range streams {
		if s := &streams[i]; p.spec.Topics[s.TopicIndex].Cluster == cluster {
			peaks[i] = s.PeakRate(0, s.RateCurve().End())
		}
	}
	readers := make([]float64, len(p.spec.Topics))
	for g := range p.spec.Groups {
		for _, t := range p.spec.Groups[g].Topics {
			readers[t]++
		}
	}
	for b := range brokers {
		h := brokers[b].Hardware
		if b > 0 && h == brokers[b-1].Hardware {
			continue
		}
		var load [resourcesPerBroker]float64
		for i := range streams {
			s, n := &streams[i], float64(len(brokers))
			followers := float64(p.spec.Topics[s.TopicIndex].ReplicationFactor - 1)
			share := brokerStreamShare{
				receivedAsLeader: 1 / n, receivedAsFollower: followers / n, sentToFollowersAndConsumers: (followers + readers[s.TopicIndex]) / n,
			}
			p.addUploadShare(&share, s.TopicIndex, 1/n)
			for r, amount := range resourceDemand(s, &share, h) {
				load[r] += float64(peaks[i] * amount * n)
			}
		}
		busy = max(busy, load[host.CPU]/spareCores(h, len(brokers)), max(load[host.NetworkIn], load[host.NetworkOut])/float64(h.NetworkBase), load[host.DiskBusyTime]/float64(h.DiskWrite))
	}
	return busy / p.clientShare()
}

// mayBeExceeded reports whether the peak rates of an interval need more of a resource than it can
// sustain without burst credit.
func (rs *brokerResources) mayBeExceeded(streams []recordstream.Stream, w *steadyInterval) bool {
	peaks := make([]float64, len(streams))
	for i := range streams {
		peaks[i] = streams[i].PeakRate(w.from, w.to)
	}
	rs.reserveForCleaners(w.cleanerTraffic)
	for i := range rs.all {
		rs.all[i].used = 0
	}
	for b, shares := range w.streamSharesByBroker {
		for k := range shares {
			i := shares[k].streamIndex
			for r, amount := range resourceDemand(&streams[i], &shares[k], rs.all[resourcesPerBroker*b].hardware) {
				rs.all[rs.indexes[b][r]].used += float64(peaks[i] * amount)
			}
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
		if host.Resource(i%resourcesPerBroker) == host.DiskBusyTime {
			amount += max(0, host.DirtyHeadroomBytes(r.hardware, r.bucket.BaseRate)-r.backlog)
		}
		r.capacity, r.used, r.growth = amount/seconds-r.reserved, 0, 0
	}
}

// endPeriod charges the used amounts to the burst credit. The rest remains as backlog.
func (rs *brokerResources) endPeriod(seconds float64) {
	for i := range rs.all {
		r := &rs.all[i]
		due := r.backlog + float64((r.used+r.reserved)*seconds)
		done := min(due, r.bucket.MaxAmountIn(seconds))
		r.bucket.Advance(seconds, done)
		if kind := host.Resource(i % resourcesPerBroker); kind == host.DiskBusyTime || kind == host.NetworkOut && due-done > saturationTolerance*done {
			r.backlog = due - done
		} else {
			r.backlog = 0
		}
	}
}

// saturationTolerance is the relative rounding error allowed when a load is compared with a capacity.
const saturationTolerance = 1e-6

func (r *brokerResource) isSaturated() bool { return r.used >= r.capacity*(1-saturationTolerance) }
