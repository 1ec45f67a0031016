package impact

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// outcomePerGroup returns the effect of a sample on a placement class, with one GroupOutcome for
// each entry of kindByGroup.
func (set *sampleSet) outcomePerGroup(view *batch.FaultImpact, class PlacementClass, t *timeline, kindByGroup []int) Outcome {
	o := set.outcomePerGroupKind(view, class, t)
	kinds := o.Groups
	o.Groups = make([]GroupOutcome, len(kindByGroup))
	for g, kind := range kindByGroup {
		o.Groups[g] = kinds[kind]
		o.Groups[g].RecordWaits, o.Groups[g].FetchStalls = slices.Clone(kinds[kind].RecordWaits), slices.Clone(kinds[kind].FetchStalls)
		o.Groups[g].VisibleLags = slices.Clone(kinds[kind].VisibleLags)
	}
	return o
}

// outcomePerGroupKind returns the effect of a sample on a placement class, with one GroupOutcome
// per kind of group.
func (set *sampleSet) outcomePerGroupKind(view *batch.FaultImpact, class PlacementClass, t *timeline) Outcome {
	first := 0
	for _, c := range set.key.classes {
		if c == class {
			break
		}
		first += set.key.partitionsInClass(c)
	}
	return mergePartitions(view.Partitions[first:first+set.key.partitionsInClass(class)], t, float64(set.key.rate()))
}

// mergePartitions combines the partitions of one class into an Outcome. It takes the maximum of the
// times, because all partitions share one failover, and the mean of the counts.
func mergePartitions(partitions []batch.PartitionImpact, t *timeline, rate float64) Outcome {
	var o Outcome
	share := 1 / float64(len(partitions))
	o.Groups = make([]GroupOutcome, len(partitions[0].Groups))
	for i := range partitions {
		p := &partitions[i]
		o.ProduceStall = longerSpan(o.ProduceStall, t.incidentSpan(p.Stall))
		o.Leaderless = max(o.Leaderless, t.stateDuration(p, p.Leaderless, func(s batch.PartitionState) bool { return s.Leaderless }))
		o.UnderReplicated = max(o.UnderReplicated, t.stateDuration(p, p.UnderReplicated, func(s batch.PartitionState) bool { return s.UnderReplicated }))
		o.UnderMinISR = max(o.UnderMinISR, t.stateDuration(p, p.UnderMinISR, func(s batch.PartitionState) bool { return s.UnderMinISR }))
		o.Unavailable = max(o.Unavailable, t.stateDuration(p, p.Unavailable, func(s batch.PartitionState) bool { return s.Unavailable }))
		if p.FirstShrinkAt > t.warmup {
			o.ISRShrinkDelay = max(o.ISRShrinkDelay, t.incidentTime(p.FirstShrinkAt-t.warmup))
		}
		if p.Failover > 0 {
			o.Failover = max(o.Failover, p.Failover+t.skippedTimeInState(p, func(s batch.PartitionState) bool { return s.Leaderless }))
		}
		acked, truncated := t.scaledLosses(p, rate)
		o.LostAcked += share * acked
		o.Truncated += share * truncated
		o.LostAcksZero += share * float64(p.LostUnconfirmed)
		o.Phantom += share * float64(p.Phantom)
		o.Duplicated += share * float64(p.Duplicated)
		o.CleanElections += share * float64(p.CleanElections)
		o.UncleanElections += share * float64(p.UncleanElections)
		o.ISRShrinks += share * float64(p.ISRShrinks)
		o.ISRExpands += share * float64(p.ISRExpands)
		for g := range p.Groups {
			o.Groups[g].RecordWaits = append(o.Groups[g].RecordWaits, t.incidentSpan(p.Groups[g].LongestWait))
			o.Groups[g].FetchStalls = append(o.Groups[g].FetchStalls, t.incidentSpan(p.Groups[g].LongestFetchGap))
			o.Groups[g].VisibleLags = append(o.Groups[g].VisibleLags, t.visibleLag(&p.Groups[g], p.Stall))
			o.Groups[g].OutOfOrder += share * float64(p.Groups[g].OutOfOrder)
		}
	}
	return o
}

// minReportedWait is the shortest wait that an Outcome reports. Shorter waits are the normal time
// to fill, send and replicate a batch.
const minReportedWait = 100 * time.Millisecond

// maxHealthyResponseGap is the longest time between two responses from a healthy partition.
const maxHealthyResponseGap = time.Second

// incidentSpan converts a gap from simulated time to incident time. A gap that never ends keeps its
// open end.
func (t *timeline) incidentSpan(g batch.Interval) Span {
	if g.To-g.From < minReportedWait {
		return Span{}
	}
	// A gap begins at the last response, shortly before the fault that caused it.
	from := max(0, g.From-t.warmup)
	span := Span{max(0, t.incidentTime(from+maxHealthyResponseGap)-maxHealthyResponseGap), scenario.Forever}
	if g.To != scenario.Forever {
		span.To = t.incidentTime(g.To - t.warmup)
	}
	return span
}

// visibleLag returns the span in which the records that a consumer waited for showed as lag.
// Records buffered in a producer during a stall do not show as lag, even if an earlier record of
// the partition does.
func (t *timeline) visibleLag(read *batch.GroupImpact, stall batch.Interval) Span {
	if t.incidentSpan(read.LongestWait) == (Span{}) {
		return Span{}
	}
	from := read.LongestWait.To - read.VisibleLag
	if t.incidentSpan(stall) != (Span{}) && stall.From < read.LongestWait.To {
		from = max(from, min(stall.To, read.LongestWait.To))
	}
	return Span{t.incidentTime(max(0, from-t.warmup)), t.incidentTime(read.LongestWait.To - t.warmup)}
}

// stateDuration converts the simulated time that a partition spent in a state to incident time. It
// returns scenarios.Forever if the partition is still in that state at the end of the run.
func (t *timeline) stateDuration(p *batch.PartitionImpact, simulated time.Duration, inState func(batch.PartitionState) bool) time.Duration {
	if inState(p.States[len(p.States)-1]) {
		return scenario.Forever
	}
	return max(0, simulated+t.skippedTimeInState(p, inState))
}

// skippedTimeInState returns how much longer a partition is in a state in the incident than in the
// simulation. It sums the time cut from each wait at whose end the partition was still in that
// state.
func (t *timeline) skippedTimeInState(p *batch.PartitionImpact, inState func(batch.PartitionState) bool) time.Duration {
	sum := time.Duration(0)
	for i := 1; i < len(p.States)-1; i++ {
		if inState(p.States[i]) {
			sum += t.offsets[i] - t.offsets[i-1]
		}
	}
	return sum
}

// scaledLosses returns the numbers of acknowledged records that were lost and truncated. For each
// shortened wait, it applies the loss ratio measured a few seconds before the end of the wait to
// the skipped time, at rate records/s.
func (t *timeline) scaledLosses(p *batch.PartitionImpact, rate float64) (acked, truncated float64) {
	acked, truncated = float64(p.LostAcked), float64(p.Truncated)
	for i, lost := range p.SteadyLosses {
		if i > 0 && t.hasMachineLossAt(i) { // a machine loss only destroys unsynced records
			continue
		}
		if lost.Generated == 0 {
			continue
		}
		skippedRecords := t.skippedBefore(i).Seconds() * rate
		acked += skippedRecords * float64(lost.LostAcked) / float64(lost.Generated)
		truncated += skippedRecords * float64(lost.Truncated) / float64(lost.Generated)
	}
	return max(0, acked), max(0, truncated)
}

func longerSpan(a, b Span) Span {
	if b.To-b.From > a.To-a.From {
		return b
	}
	return a
}

// durationFields returns pointers to the durations of o, so that they can be updated in a loop.
func (o *Outcome) durationFields() []*time.Duration {
	return []*time.Duration{&o.Leaderless, &o.UnderReplicated, &o.UnderMinISR, &o.Unavailable, &o.ISRShrinkDelay, &o.Failover}
}

func (o *Outcome) spanFields() []*Span {
	all := []*Span{&o.ProduceStall}
	for g := range o.Groups {
		for r := range o.Groups[g].RecordWaits {
			all = append(all, &o.Groups[g].RecordWaits[r], &o.Groups[g].FetchStalls[r], &o.Groups[g].VisibleLags[r])
		}
	}
	return all
}

func (o *Outcome) recordCountFields() []*float64 {
	all := []*float64{&o.LostAcked, &o.Truncated, &o.Phantom, &o.Duplicated, &o.LostAcksZero}
	for g := range o.Groups {
		all = append(all, &o.Groups[g].OutOfOrder)
	}
	return all
}

func (o *Outcome) eventCountFields() []*float64 {
	return []*float64{&o.CleanElections, &o.UncleanElections, &o.ISRShrinks, &o.ISRExpands}
}

// interpolate moves o by the given fraction towards the outcome of the same incident at another
// load.
func (o *Outcome) interpolate(to *Outcome, fraction float64) {
	others := to.durationFields()
	for i, d := range o.durationFields() {
		interpolateDuration(d, *others[i], fraction)
	}
	spans := to.spanFields()
	for i, s := range o.spanFields() {
		if other := *spans[i]; *s != (Span{}) && other != (Span{}) {
			interpolateDuration(&s.From, other.From, fraction)
			interpolateDuration(&s.To, other.To, fraction)
		} else if fraction >= 0.5 { // an empty span cannot be interpolated, so take the nearer one
			*s = other
		}
	}
	counts := append(to.recordCountFields(), to.eventCountFields()...)
	for i, n := range append(o.recordCountFields(), o.eventCountFields()...) {
		*n = interpolateCount(*n, *counts[i], fraction)
	}
}

func interpolateDuration(d *time.Duration, to time.Duration, fraction float64) {
	if *d != scenario.Forever && to != scenario.Forever {
		*d += time.Duration(min(fraction, 1) * float64(to-*d))
	} else if fraction >= 0.5 {
		*d = to
	}
}

// interpolateCount returns a count at a load between two steps. It follows the power law through
// both counts, or a straight line if either is zero.
func interpolateCount(a, b, fraction float64) float64 {
	if a > 0 && b > 0 {
		return a * math.Pow(b/a, fraction)
	}
	return a + min(fraction, 1)*(b-a)
}

// scaleRecords multiplies all record counts by factor, converting simulated records to records of
// the full scenario.
func (o *Outcome) scaleRecords(factor float64) {
	for _, n := range o.recordCountFields() {
		*n *= factor
	}
}
