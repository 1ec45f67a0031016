package consumers

import (
	"math"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
)

// unevenArrivals holds what makes records reach a group's partitions at other rates than usual.
type unevenArrivals struct {
	flushes        []flush
	nextDeliveryAt sim.Time // time of the latest scheduled call of deliverFlushes
}

// steeredTotal adjusts total, the stream's records since a partition was blocked, so that the partition's usual share
// of the result is what it has received.
func (g *group) steeredTotal(s *consumedStream, x *groupPartition, now sim.Time, total float64) float64 {
	blocked := timespan.Span{From: x.blockedSince, To: now}
	extra := 0.0
	steered := s.steeredArrivals()
	for i := range steered {
		if steered[i].Overlaps(blocked) {
			records, integrals := steered[i].ExtraRecords(x.partitionNumber, blocked)
			extra += records
			g.integralCount += integrals
		}
	}
	if total+extra <= total*backlog.Epsilon { // A rounding error would count with its full age in lag.time.
		return 0
	}
	return total + extra
}

// scheduleGains schedules the periods in which partitioners move records between a group's partitions.
func (a *unevenArrivals) scheduleGains(g *group) {
	for k := range g.streams {
		var current *recordstream.Gain
		change := func(at sim.Time, gain *recordstream.Gain) {
			if !areSimilar(gain, current, g.streams[k].PartitionCount()) || (gain == nil && current != nil) {
				current = gain
				g.scheduleAction(at, func() {
					g.streams[k].gain = gain
					a.updateArrivalShares(g, k)
				})
			}
		}
		for _, x := range g.streams[k].Steerings() {
			for i := range x.Gains {
				gain := &x.Gains[i]
				change(gain.From, gain)
				if i+1 == len(x.Gains) || x.Gains[i+1].From > gain.To {
					change(gain.To, nil)
				}
			}
		}
	}
}

// areSimilar reports whether a change between two gains is too small for an event.
func areSimilar(a, b *recordstream.Gain, partitions int) bool {
	for p := range partitions {
		if math.Abs(a.MultipleOf(p)-b.MultipleOf(p)) > recordstream.SteeringPrecision {
			return false
		}
	}
	return true
}

// updateArrivalShares calls updateArrivalShare for all partitions of a stream.
func (a *unevenArrivals) updateArrivalShares(g *group, stream int) {
	for p := range g.partitions {
		if g.partitions[p].topicIndex == g.streams[stream].groupTopicIndex {
			a.updateArrivalShare(g, int32(p))
		}
	}
}

// updateArrivalShare applies the current gains to a partition.
func (a *unevenArrivals) updateArrivalShare(g *group, p int32) {
	x := &g.partitions[p]
	if x.blockedSince == sim.Never {
		g.adjustMemberShares(p, x.ownerIndex, -1)
		defer g.adjustMemberShares(p, x.ownerIndex, 1)
	}
	for k := range g.streams {
		s := &g.streams[k]
		if s.groupTopicIndex != x.topicIndex {
			continue
		}
		s.storeCurrentFractions()
		s.currentFractions[x.partitionNumber] = s.usualFractionOfPartition(x.partitionNumber) *
			s.gain.MultipleOf(x.partitionNumber)
	}
	g.identical.isStale = true
}

// storeCurrentFractions fills currentFractions before its first change.
func (s *consumedStream) storeCurrentFractions() {
	for n := len(s.currentFractions); n < s.PartitionCount(); n++ {
		s.currentFractions = append(s.currentFractions, s.usualFractionOfPartition(n))
	}
}
