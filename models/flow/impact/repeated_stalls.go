package impact

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// addOtherStalls adds the write stalls and delivery delays of a partition besides its longest ones, if
// the incident's faults begin at different times. Each fault can then stall the partition again.
func (o *Outcome) addOtherStalls(p *batch.PartitionImpact, t *compressedTimeline) {
	if !slices.ContainsFunc(t.faults, func(f scenario.Fault) bool { return f.At != t.faults[0].At }) {
		return
	}
	o.OtherProduceStalls = t.intervalsApartFrom(o.ProduceStall, p.WriteStalls)
	for g := range p.Groups {
		o.ConsumerGroupOutcomes[g].OtherDeliveryDelays = t.intervalsApartFrom(
			t.toIncidentInterval(p.Groups[g].LongestDeliveryDelay), p.Groups[g].DeliveryDelays,
		)
	}
}

// intervalsApartFrom converts simulated intervals to the incident's clock, and omits those that overlap
// longest. An interval that begins late in a shortened wait does not include the skipped time: such a
// stall recurs, for example with every request timeout.
func (t *compressedTimeline) intervalsApartFrom(
	longest TimeInterval,
	simulated []batch.Interval,
) (others []TimeInterval) {
	for _, g := range simulated {
		span := t.toIncidentInterval(g)
		from := g.From - t.warmup + maxHealthyResponseGap
		next, _ := slices.BinarySearch(t.faultEventTimes, from+1)
		if next > 0 && next < len(t.faultEventTimes) && g.To-t.warmup >= t.faultEventTimes[next] &&
			2*from > t.faultEventTimes[next-1]+t.faultEventTimes[next] {
			span.From += max(0, t.timeSkippedBeforeEvent(next))
		}
		if span.From < span.To && !span.overlaps(longest) {
			others = append(others, span)
		}
	}
	return others
}

func (s TimeInterval) overlaps(other TimeInterval) bool {
	return max(s.From, other.From) < min(s.To, other.To)
}

// ProduceStalls returns all write stalls, the longest first.
func (o *Outcome) ProduceStalls() []TimeInterval {
	return append([]TimeInterval{o.ProduceStall}, o.OtherProduceStalls...)
}

// ProduceStallOf returns the write stall with which a group's delivery delays begin. That is the
// longest one unless another stall matches. A stall that the longest one follows without a gap does not
// match delays that last through both, because their records are still in the producers.
func (o *Outcome) ProduceStallOf(g *GroupOutcome) TimeInterval {
	if len(o.OtherProduceStalls) == 0 {
		return o.ProduceStall
	}
	first := TimeInterval{From: scenario.Forever - maxHealthyResponseGap}
	for _, d := range g.DeliveryDelays {
		if d.From < d.To && d.From < first.From {
			first = d
		}
	}
	stalls := o.ProduceStalls()
	stall := stalls[max(0,
		slices.IndexFunc(stalls, TimeInterval{first.From, first.From + maxHealthyResponseGap}.overlaps))]
	if (o.ProduceStall.From-stall.To).Abs() <= maxHealthyResponseGap &&
		first.To >= o.ProduceStall.To-maxHealthyResponseGap {
		return o.ProduceStall
	}
	return stall
}

// ReadOutages returns one GroupOutcome for each time that the group with the given position cannot
// consume new records: its longest delays, its other delays, and the write stalls during those.
func (o *Outcome) ReadOutages(group int) []GroupOutcome {
	outages := o.ConsumerGroupOutcomes[group : group+1 : group+1]
	for _, d := range outages[0].OtherDeliveryDelays {
		outages = append(outages, GroupOutcome{DeliveryDelays: []TimeInterval{d}})
	}
	if len(o.OtherProduceStalls) == 0 {
		return outages
	}
	for _, stall := range o.ProduceStalls() {
		if !slices.ContainsFunc(outages, func(g GroupOutcome) bool { return o.ProduceStallOf(&g) == stall }) {
			outages = append(outages, GroupOutcome{DeliveryDelays: []TimeInterval{stall}})
		}
	}
	return outages
}
