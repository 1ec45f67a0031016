package consumers

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
)

// unevenArrivals holds what makes records reach a group's partitions at other rates than usual.
type unevenArrivals struct {
	flushes        []flush
	nextDeliveryAt sim.Time  // time of the latest scheduled call of deliverFlushes
	withheldShares []float64 // by partition, the share of new records that wait for a flush; nil if none ever did
	gainByStream   []float64 // factor by which avoided partitions raise the others' share; nil if none ever did
}

// avoidedRecords returns by how many records total, the stream's records since a partition was blocked, must be
// reduced, so that the partition's current share of the rest is what it has received.
func (g *group) avoidedRecords(s *consumedStream, x *groupPartition, now sim.Time, total float64) float64 {
	blocked := timespan.Span{From: x.blockedSince, To: now}
	extra := 0.0
	if s.steered == nil {
		s.steered = s.SteeredArrivals()
	}
	for i := range s.steered {
		if s.steered[i].Overlaps(blocked) {
			records, integrals := s.steered[i].ExtraRecords(x.partitionNumber, blocked)
			extra += records
			g.integralCount += integrals
		}
	}
	if extra == 0 && (s.currentFractions == nil || s.Partitioning() != nil) {
		return 0
	}
	scale := 1.0
	if current := s.currentFractionOfPartition(x.partitionNumber); s.Partitioning() == nil && current > 0 {
		scale = s.Stream.RecordFractionOfPartition(x.partitionNumber) / current
	}
	if total+extra <= total*backlog.Epsilon { // A rounding error would count with its full age in lag.time.
		return total
	}
	return total - float64((total+extra)*scale)
}

// gainStep is the precision of the gains of readable partitions. Smaller changes get no event.
const gainStep = 0.05

// scheduleGains schedules the periods in which a group's readable partitions receive the records that
// avoid stalled ones.
func (a *unevenArrivals) scheduleGains(g *group) {
	for k := 0; k < len(g.streams) && !g.spec.IsShareGroup(); k++ {
		for _, x := range g.streams[k].Steerings() {
			current := 1.0
			change := func(at sim.Time, gain float64) {
				gain = 1 + float64(gainStep*math.Round((gain-1)/gainStep))
				if gain != current {
					current = gain
					g.scheduleAction(at, func() { a.setGain(g, k, gain) })
				}
			}
			for i, gain := range x.Gains {
				change(gain.From, gain.Multiple)
				if i+1 == len(x.Gains) || x.Gains[i+1].From > gain.To {
					change(gain.To, 1)
				}
			}
		}
	}
}

func (a *unevenArrivals) setGain(g *group, stream int, gain float64) {
	if a.gainByStream == nil {
		a.gainByStream = slices.Repeat([]float64{1}, len(g.streams))
	}
	a.gainByStream[stream] = gain
	for p := range g.partitions {
		if g.partitions[p].topicIndex == g.streams[stream].groupTopicIndex {
			a.updateArrivalShare(g, int32(p))
		}
	}
}

// withhold changes the share of a partition's new records that wait in their producers.
func (a *unevenArrivals) withhold(g *group, p int32, change float64) {
	if a.withheldShares == nil {
		a.withheldShares = make([]float64, len(g.partitions))
	}
	a.withheldShares[p] += change
	if a.withheldShares[p] < backlog.Epsilon {
		a.withheldShares[p] = 0
	}
	a.updateArrivalShare(g, p)
}

// updateArrivalShare applies the current gains and withheld share to a partition. It leaves out the topics
// that gain partitions, whose shares follow their Partitioning.
func (a *unevenArrivals) updateArrivalShare(g *group, p int32) {
	x := &g.partitions[p]
	if x.blockedSince == sim.Never {
		g.adjustMemberShares(p, x.ownerIndex, -1)
		defer g.adjustMemberShares(p, x.ownerIndex, 1)
	}
	for k := range g.streams {
		s := &g.streams[k]
		if s.groupTopicIndex != x.topicIndex || s.Partitioning() != nil {
			continue
		}
		for n := len(s.currentFractions); n < s.PartitionCount(); n++ {
			s.currentFractions = append(s.currentFractions, s.Stream.RecordFractionOfPartition(n))
		}
		share := s.Stream.RecordFractionOfPartition(x.partitionNumber)
		if a.gainByStream != nil {
			share *= a.gainByStream[k]
		}
		if a.withheldShares != nil {
			share *= max(backlog.Epsilon, 1-a.withheldShares[p])
		}
		s.currentFractions[x.partitionNumber] = share
	}
	g.identical.isStale = true
}
