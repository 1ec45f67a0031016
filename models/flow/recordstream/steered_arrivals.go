package recordstream

import (
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
)

// A SteeredArrivals counts the records that a Steering moves between partitions. A group asks for the same partitions
// and gains in each step of an outage, so both are cached. The stream's rate must not change meanwhile.
type SteeredArrivals struct {
	*Steering
	stream        *Stream
	recordsByGain []float64      // over the whole span of each of Gains; nil until it is needed
	lastByNumber  []extraRecords // the latest result for each partition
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
	if a.recordsByGain == nil {
		a.recordsByGain = make([]float64, len(a.Gains))
		for i, gain := range a.Gains {
			a.recordsByGain[i] = a.recordsIn(gain.Span, a.Span)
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
	a.addGainsTo(last, partition, period, 1)
	for _, m := range a.stalled[partition] {
		if m.Overlaps(period) {
			last.records += float64((m.Multiple - 1) * a.recordsIn(m.Span, period))
			last.terms++
			a.addGainsTo(last, partition, common(period, m.Span), -1)
		}
	}
	return last.records, last.terms
}

// addGainsTo adds the extra records of a healthy partition in a period to sum, or subtracts them if sign is -1.
func (a *SteeredArrivals) addGainsTo(sum *extraRecords, partition int, period timespan.Span, sign float64) {
	if period.From >= period.To {
		return
	}
	first := a.firstGainAfter(period.From)
	records := sum.records
	i := first
	for ; i < len(a.Gains) && a.Gains[i].From < period.To; i++ {
		gain := &a.Gains[i]
		all := a.recordsByGain[i]
		if gain.From < period.From || gain.To > period.To {
			all = a.recordsIn(gain.Span, period)
		}
		records += float64(sign * (gain.MultipleOf(partition) - 1) * all)
	}
	sum.records = records
	sum.terms = sum.terms + i - first
}

// recordsIn returns the stream's records in the time that two overlapping spans share.
func (a *SteeredArrivals) recordsIn(span, period timespan.Span) float64 {
	return a.stream.RecordsBetween(max(span.From, period.From), min(span.To, period.To))
}

// common returns the time that two spans share. It does not end after its start if there is none.
func common(a, b timespan.Span) timespan.Span {
	return timespan.Span{From: max(a.From, b.From), To: min(a.To, b.To)}
}

// MovedRecords returns how many more records than usual the lasting steerings have sent to a partition by the given
// time. all is the result of Stream.SteeredArrivals.
func MovedRecords(all []SteeredArrivals, partition int, until sim.Time) (records float64) {
	for i := range all {
		if a := &all[i]; a.IsLasting() && a.From < until {
			extra, _ := a.ExtraRecords(partition, timespan.Span{To: until})
			records += float64(extra * a.stream.FractionAt(partition, a.From))
		}
	}
	return records
}
