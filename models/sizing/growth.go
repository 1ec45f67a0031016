package sizing

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// spareBandwidth returns the rates at which each of n brokers can receive and send data in addition
// to the peak load.
func (d *Demand) spareBandwidth(b *BrokerCapacity, n int) (in, out float64) {
	t := d.TrafficPerBroker(n, Healthy)
	network := unit.ByteRate(b.shareOf(NetworkIn, float64(n)))
	disk := unit.ByteRate(b.shareOf(DiskThroughput, float64(n)))
	networkRate := unit.ByteRate(b.NetworkRate * network)
	writeRate := unit.ByteRate(b.DiskWriteRate * disk)
	in = min(float64(networkRate-t.NetworkIn), float64(writeRate-t.DiskWrite))
	return max(0, in),
		max(0, min(float64(networkRate-t.NetworkOut), float64(b.DiskReadRate*disk)*(1-float64(t.DiskWrite/writeRate))))
}

// A ReassignmentEstimate holds how long new brokers take to replicate their part of the retained
// data. It assumes that they use only the disk and network capacity left over at peak load, and
// gives the replication throttle that enforces this.
type ReassignmentEstimate struct {
	Duration            time.Duration // time to copy the data; scenario.Forever if the peak load leaves no capacity
	ReplicationThrottle unit.ByteRate
}

// EstimateScaleOut estimates the reassignment after adding more brokers to a cluster of n.
func (d *Demand) EstimateScaleOut(b *BrokerCapacity, n, more int) ReassignmentEstimate {
	return d.estimateReassignment(b, n, n, more)
}

// A Resize is a change in the number of brokers, or from another replication factor to that of a Demand.
type Resize struct {
	From, To                int // brokers
	FormerReplicationFactor float64
}

// copiesMoved returns how many times the retained data is copied for an even spread. Each broker receives what its new
// share of the replicas exceeds its former share by.
func (d *Demand) copiesMoved(r Resize) float64 {
	before := r.FormerReplicationFactor / float64(r.From)
	after := d.ReplicationFactor / float64(r.To)
	kept := min(r.From, r.To)
	return float64(kept)*max(0, after-before) + float64(r.To-kept)*after
}

// BytesMovedBy returns the data that a resize copies.
func (d *Demand) BytesMovedBy(r Resize) float64 { return float64(d.RetainedBytes) * d.copiesMoved(r) }

// EstimateResize estimates the reassignment for a resize. Unless brokers are added, all that remain receive data with
// the bandwidth that is spare at the end, and the leaders on all brokers send it.
func (d *Demand) EstimateResize(b *BrokerCapacity, r Resize) ReassignmentEstimate {
	if r.To > r.From {
		return d.EstimateScaleOut(b, r.From, r.To-r.From)
	}

	in, out := d.spareBandwidth(b, r.To)
	catchUpRate := min(in, out*float64(r.From)/float64(r.To))
	liveRate := float64(d.PeakIngress) * d.copiesMoved(r) / float64(r.To)
	return ReassignmentEstimate{
		transferTime(d.BytesMovedBy(r)/float64(r.To), catchUpRate),
		unit.ByteRate(catchUpRate + liveRate),
	}
}

// EstimateBrokerReplacement estimates the re-replication after one of n brokers is replaced by an empty
// one.
func (d *Demand) EstimateBrokerReplacement(b *BrokerCapacity, n int) ReassignmentEstimate {
	return d.estimateReassignment(b, n, n-1, 1)
}

// estimateReassignment estimates how long it takes to move data from the full brokers to the empty
// ones, in a cluster that had n brokers. Kafka's replication throttle also counts newly produced
// records of the moving partitions: once at a new replica, and once per follower at the leader
// (docs/kafka.md, A.14).
func (d *Demand) estimateReassignment(b *BrokerCapacity, n, full, empty int) ReassignmentEstimate {
	in, out := d.spareBandwidth(b, n)
	emptyPerFull := float64(empty) / float64(full)
	all := float64(full + empty)
	catchUpRate := min(in, out/emptyPerFull)
	liveInboundRate := float64(d.PeakIngress) * d.ReplicationFactor / all
	movingFraction := min(1, d.ReplicationFactor*float64(empty)/all)
	outboundRate := (catchUpRate+liveInboundRate)*emptyPerFull +
		float64(d.PeakIngress)*movingFraction/float64(full)*(d.ReplicationFactor-1)
	return ReassignmentEstimate{
		transferTime(float64(d.RetainedBytes)*d.ReplicationFactor/all, catchUpRate),
		unit.ByteRate(max(catchUpRate+liveInboundRate, outboundRate)),
	}
}

// ResyncTime returns how long restarted brokers need to replicate the data that was written at the
// peak rate during their downtime.
func (d *Demand) ResyncTime(b *BrokerCapacity, n int, s ClusterState, downtime time.Duration) time.Duration {
	lost := d.fractionOfBrokersDown(n, s)
	in, out := d.spareBandwidth(b, n)
	return transferTime(float64(d.TrafficPerBroker(n, Healthy).DiskWrite)*downtime.Seconds(),
		min(in, out*(1-lost)/lost))
}

func transferTime(bytes, rate float64) time.Duration {
	if !(rate > 0) {
		return scenario.Forever
	}
	return unit.ByteRate(rate).TransferTime(unit.Bytes(bytes))
}

// MonthsToGrowByFactor returns how many months a load takes to grow by the given factor, at a monthly
// growth rate.
func MonthsToGrowByFactor(factor, growth float64) float64 {
	if factor <= 1 {
		return 0
	}
	return math.Log(factor) / math.Log1p(growth)
}
