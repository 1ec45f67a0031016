package recordstream

import (
	"slices"
	"sort"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
)

// A Steering describes where a stream's records go while its partitioner avoids stalled partitions.
type Steering struct {
	timespan.Span
	stalled map[int][]RateMultiple // by partition number
	Gains   []RateMultiple         // of all other partitions; sorted and disjoint
}

// A RateMultiple is a period in which a partition receives a multiple of its usual share of records.
type RateMultiple struct {
	timespan.Span
	Multiple float64
}

// addGains computes the gains of the healthy partitions of a topic from the stalled ones.
func (x *Steering) addGains(partitionCount int) {
	type change struct {
		at               sim.Time
		stalled, records float64 // in partitions, and in their usual shares
	}
	var changes []change
	for p := range partitionCount {
		for _, m := range x.stalled[p] {
			changes = append(changes, change{m.From, 1, m.Multiple}, change{m.To, -1, -m.Multiple})
		}
	}
	slices.SortStableFunc(changes, func(a, b change) int { return int(a.at - b.at) })
	x.Span = timespan.Span{From: changes[0].at, To: changes[len(changes)-1].at}
	healthy := float64(partitionCount)
	records := float64(partitionCount)
	for i, c := range changes[:len(changes)-1] {
		healthy -= c.stalled
		records -= c.records
		period := timespan.Span{From: c.at, To: changes[i+1].at}
		if healthy >= 1 && period.From < period.To && records > healthy+backlog.Epsilon {
			x.Gains = append(x.Gains, RateMultiple{period, records / healthy})
		}
	}
}

// A SteeredArrivals counts the records that a Steering moves between partitions. A group asks for the same partitions
// and gains in each step of an outage, so both are cached. The stream's rate must not change meanwhile.
type SteeredArrivals struct {
	*Steering
	stream       *Stream
	extraByGain  []float64      // over the whole span of each of Gains; nil until it is needed
	lastByNumber []extraRecords // the latest result for each partition
}

// extraRecords is a result of SteeredArrivals.ExtraRecords.
type extraRecords struct {
	period  timespan.Span
	records float64
	terms   int
}

// SteeredArrivals returns a new SteeredArrivals for each of the stream's Steerings.
func (s *Stream) SteeredArrivals() []SteeredArrivals {
	all := make([]SteeredArrivals, len(s.steerings))
	for i := range all {
		all[i] = SteeredArrivals{Steering: &s.steerings[i], stream: s}
	}
	return all
}

// ExtraRecords returns how many more records than usual a partition receives in a period, divided by
// its usual share. The result is negative if the partition is avoided. It is a sum of the given number
// of terms, which bounds its cost.
func (a *SteeredArrivals) ExtraRecords(partition int, period timespan.Span) (records float64, terms int) {
	if a.extraByGain == nil {
		a.extraByGain = make([]float64, len(a.Gains))
		for i, gain := range a.Gains {
			a.extraByGain[i] = a.extraIn(gain, gain.Span)
		}
	}
	for len(a.lastByNumber) <= partition {
		a.lastByNumber = append(a.lastByNumber, extraRecords{})
	}
	last := &a.lastByNumber[partition]
	period = common(period, a.Span)
	if last.period == period {
		return last.records, last.terms
	}
	*last = extraRecords{period: period}
	a.addGainsTo(last, period, 1)
	for _, m := range a.stalled[partition] {
		if m.Overlaps(period) {
			last.records += a.extraIn(m, period)
			last.terms++
			a.addGainsTo(last, common(period, m.Span), -1)
		}
	}
	return last.records, last.terms
}

// addGainsTo adds the extra records of a healthy partition in a period to sum, or subtracts them if sign is -1.
func (a *SteeredArrivals) addGainsTo(sum *extraRecords, period timespan.Span, sign float64) {
	if period.From >= period.To {
		return
	}
	first := sort.Search(len(a.Gains), func(i int) bool { return a.Gains[i].To > period.From })
	records := sum.records
	i := first
	for ; i < len(a.Gains) && a.Gains[i].From < period.To; i++ {
		extra := a.extraByGain[i]
		if gain := &a.Gains[i]; gain.From < period.From || gain.To > period.To {
			extra = a.extraIn(*gain, period)
		}
		records += float64(sign * extra)
	}
	sum.records = records
	sum.terms = sum.terms + i - first
}

// extraIn returns the records that a multiple adds in the part of its span that is in a period.
func (a *SteeredArrivals) extraIn(m RateMultiple, period timespan.Span) float64 {
	return float64((m.Multiple - 1) * a.stream.RecordsBetween(max(m.From, period.From), min(m.To, period.To)))
}

// common returns the time that two spans share. It does not end after its start if there is none.
func common(a, b timespan.Span) timespan.Span {
	return timespan.Span{From: max(a.From, b.From), To: min(a.To, b.To)}
}

// Steer records that the partitioner avoids stalled partitions. stalled holds, by partition number, the
// multiples of their usual shares that they still receive, and must not be empty.
func (s *Stream) Steer(stalled map[int][]RateMultiple) {
	x := Steering{stalled: stalled}
	x.addGains(s.partitionCount)
	s.steerings = append(s.steerings, x)
}

// Steerings returns the stalls during which the partitioner steers records.
func (s *Stream) Steerings() []Steering { return s.steerings }
