package plan

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// spareBandwidth returns the rates at which each of n brokers can receive and send data in addition
// to the peak load.
func (d *Demand) spareBandwidth(b *BrokerCapacity, n int) (in, out float64) {
	t := d.Traffic(n, Healthy)
	in = min(float64(b.NetworkRate-t.In), float64(b.DiskWriteRate-t.DiskWrite))
	return max(0, in), max(0, min(float64(b.NetworkRate-t.Out), float64(b.DiskReadRate)*(1-float64(t.DiskWrite/b.DiskWriteRate))))
}

// A ReassignmentEstimate holds how long brokers take to replicate their share of the retained data,
// using the disk and network capacity left over at peak load, and the replication throttle that
// limits them to that capacity.
type ReassignmentEstimate struct {
	Duration time.Duration // scenario.Forever if the peak load leaves no capacity
	Throttle unit.ByteRate
}

// EstimateScaleOut estimates the reassignment after adding more brokers to a cluster of n.
func (d *Demand) EstimateScaleOut(b *BrokerCapacity, n, more int) ReassignmentEstimate {
	return d.estimateReassignment(b, n, n, more)
}

// EstimateReplacement estimates the re-replication after one of n brokers is replaced by an empty
// one.
func (d *Demand) EstimateReplacement(b *BrokerCapacity, n int) ReassignmentEstimate {
	return d.estimateReassignment(b, n, n-1, 1)
}

// estimateReassignment estimates moving data from full brokers to empty ones, in a cluster that had
// n brokers. The throttle also counts newly produced records of the moving partitions: once at a
// new replica, and once per follower at the leader (docs/kafka.md, A.14).
func (d *Demand) estimateReassignment(b *BrokerCapacity, n, full, empty int) ReassignmentEstimate {
	in, out := d.spareBandwidth(b, n)
	each, all := float64(empty)/float64(full), float64(full+empty)
	gain := min(in, out/each)
	gets, moves := float64(d.PeakIngress)*d.ReplicationFactor/all, min(1, d.ReplicationFactor*float64(empty)/all)
	sends := (gain+gets)*each + float64(d.PeakIngress)*moves/float64(full)*(d.ReplicationFactor-1)
	return ReassignmentEstimate{transferTime(float64(d.RetainedBytes)*d.ReplicationFactor/all, gain), unit.ByteRate(max(gain+gets, sends))}
}

// ResyncTime returns how long restarted brokers need to replicate the data that was written at the
// peak rate during their downtime.
func (d *Demand) ResyncTime(b *BrokerCapacity, n int, s ClusterState, downtime time.Duration) time.Duration {
	lost := d.fractionDown(n, s)
	in, out := d.spareBandwidth(b, n)
	return transferTime(float64(d.Traffic(n, Healthy).DiskWrite)*downtime.Seconds(), min(in, out*(1-lost)/lost))
}

func transferTime(bytes, rate float64) time.Duration {
	if !(rate > 0) {
		return scenario.Forever
	}
	return unit.ByteRate(rate).TimeFor(unit.Bytes(bytes))
}

// MonthsUntilFactor returns how many months a load takes to grow by the given factor, at a monthly
// growth rate.
func MonthsUntilFactor(factor, growth float64) float64 {
	if factor <= 1 {
		return 0
	}
	return math.Log(factor) / math.Log1p(growth)
}
