package flow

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

// A steering describes where a stream's records go while its partitioner avoids stalled partitions.
type steering struct {
	timespan.Span
	stalled map[int][]rateMultiple // by partition number
	gains   []rateMultiple         // of all other partitions; sorted and disjoint
}

// A rateMultiple is a period in which a partition receives a multiple of its usual share of records.
type rateMultiple struct {
	timespan.Span
	multiple float64
}

// addGains computes the gains of the healthy partitions of a topic from the stalled ones.
func (x *steering) addGains(partitionCount int) {
	type change struct {
		at               sim.Time
		stalled, records float64 // in partitions, and in their usual shares
	}
	var changes []change
	for p := range partitionCount {
		for _, m := range x.stalled[p] {
			changes = append(changes, change{m.From, 1, m.multiple}, change{m.To, -1, -m.multiple})
		}
	}
	slices.SortStableFunc(changes, func(a, b change) int { return int(a.at - b.at) })
	x.Span = timespan.Span{From: changes[0].at, To: changes[len(changes)-1].at}
	healthy, records := float64(partitionCount), float64(partitionCount)
	for i, c := range changes[:len(changes)-1] {
		healthy, records = healthy-c.stalled, records-c.records
		period := timespan.Span{From: c.at, To: changes[i+1].at}
		if healthy >= 1 && period.From < period.To && records > healthy+backlog.Epsilon {
			x.gains = append(x.gains, rateMultiple{period, records / healthy})
		}
	}
}

// extraRecords returns how many more records than usual a partition receives in a period, divided by
// its usual share. The result is negative if the partition is avoided.
func (x *steering) extraRecords(s *recordStream, partition int, period timespan.Span) (records float64) {
	extra := func(m rateMultiple, period timespan.Span) float64 {
		if !m.Overlaps(period) {
			return 0
		}
		return float64((m.multiple - 1) * s.recordsBetween(max(m.From, period.From), min(m.To, period.To)))
	}
	for _, gain := range x.gains {
		records += extra(gain, period)
	}
	for _, m := range x.stalled[partition] {
		records += extra(m, period)
		for _, gain := range x.gains {
			records -= extra(gain, timespan.Span{From: max(m.From, period.From), To: min(m.To, period.To)})
		}
	}
	return records
}

// avoidedRecords returns by how many records the stream's total since a partition was blocked must be
// reduced, so that the partition's current share of the rest is what it has received.
func (s consumedStream) avoidedRecords(x *groupPartition, now sim.Time) float64 {
	blocked, extra := timespan.Span{From: x.blockedSince, To: now}, 0.0
	for i := range s.steerings {
		if s.steerings[i].Overlaps(blocked) {
			extra += s.steerings[i].extraRecords(s.recordStream, x.partitionNumber, blocked)
		}
	}
	if extra == 0 && (s.currentFractions == nil || s.partitioning != nil) {
		return 0
	}
	total, scale := s.recordsBetween(blocked.From, blocked.To), 1.0
	if current := s.recordFractionOfPartition(x.partitionNumber); s.partitioning == nil && current > 0 {
		scale = s.recordStream.recordFractionOfPartition(x.partitionNumber) / current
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
func (g *consumerGroup) scheduleGains() {
	for k := 0; k < len(g.streams) && g.share == nil; k++ {
		for _, x := range g.streams[k].steerings {
			current := 1.0
			change := func(at sim.Time, gain float64) {
				if gain = 1 + float64(gainStep*math.Round((gain-1)/gainStep)); gain != current {
					current = gain
					g.scheduleAction(at, func() { g.setGain(k, gain) })
				}
			}
			for i, gain := range x.gains {
				if change(gain.From, gain.multiple); i+1 == len(x.gains) || x.gains[i+1].From > gain.To {
					change(gain.To, 1)
				}
			}
		}
	}
}

func (g *consumerGroup) setGain(stream int, gain float64) {
	a := &g.connectivity.arrivals
	if a.gainByStream == nil {
		a.gainByStream = slices.Repeat([]float64{1}, len(g.streams))
	}
	a.gainByStream[stream] = gain
	for p := range g.partitions {
		if g.partitions[p].topicIndex == g.streams[stream].groupTopicIndex {
			g.updateArrivalShare(int32(p))
		}
	}
}

// withhold changes the share of a partition's new records that wait in their producers.
func (g *consumerGroup) withhold(p int32, change float64) {
	a := &g.connectivity.arrivals
	if a.withheldShares == nil {
		a.withheldShares = make([]float64, len(g.partitions))
	}
	if a.withheldShares[p] += change; a.withheldShares[p] < backlog.Epsilon {
		a.withheldShares[p] = 0
	}
	g.updateArrivalShare(p)
}

// updateArrivalShare applies the current gains and withheld share to a partition. It leaves out the topics
// that gain partitions, whose shares follow their partitioningHistory.
func (g *consumerGroup) updateArrivalShare(p int32) {
	a, x := &g.connectivity.arrivals, &g.partitions[p]
	if x.blockedSince == sim.Never {
		g.adjustMemberShares(p, x.ownerIndex, -1)
		defer g.adjustMemberShares(p, x.ownerIndex, 1)
	}
	for k := range g.streams {
		s := &g.streams[k]
		if s.groupTopicIndex != x.topicIndex || s.partitioning != nil {
			continue
		}
		for n := len(s.currentFractions); n < s.partitionCount; n++ {
			s.currentFractions = append(s.currentFractions, s.recordStream.recordFractionOfPartition(n))
		}
		share := s.recordStream.recordFractionOfPartition(x.partitionNumber)
		if a.gainByStream != nil {
			share *= a.gainByStream[k]
		}
		if a.withheldShares != nil {
			share *= max(backlog.Epsilon, 1-a.withheldShares[p])
		}
		s.currentFractions[x.partitionNumber] = share
	}
	g.identicalMemberSetsStale = true
}
