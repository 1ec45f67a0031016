package impact

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// outcome is what a simulated incident did to a class, for groups of these kinds.
func (l *lot) outcome(view *batch.View, class Class, t *timeline, readers []int) Outcome {
	o := l.outcomeOf(view, class, t)
	kinds := o.Reads
	o.Reads = make([]Read, len(readers))
	for g, kind := range readers {
		o.Reads[g] = kinds[kind]
		o.Reads[g].Readers, o.Reads[g].Silences = slices.Clone(kinds[kind].Readers), slices.Clone(kinds[kind].Silences)
		o.Reads[g].Lags = slices.Clone(kinds[kind].Lags)
	}
	return o
}

// outcomeOf has each kind of group once.
func (l *lot) outcomeOf(view *batch.View, class Class, t *timeline) Outcome {
	first := 0
	for _, c := range l.order.classes {
		if c == class {
			break
		}
		first += l.order.samples(c)
	}
	return outcomeOf(view.Partitions[first:first+l.order.samples(class)], t, float64(l.order.rate()))
}

// outcomeOf puts the partitions of a class together: the worst times of them, as failover is
// one draw for all, and counts on average.
func outcomeOf(partitions []batch.PartitionView, t *timeline, rate float64) Outcome {
	var o Outcome
	share := 1 / float64(len(partitions))
	o.Reads = make([]Read, len(partitions[0].Reads))
	for i := range partitions {
		p := &partitions[i]
		o.Writes = longer(o.Writes, t.span(p.Stall))
		o.Leaderless = max(o.Leaderless, t.length(p, p.Leaderless, func(s batch.PartitionState) bool { return s.Leaderless }))
		o.UnderReplicated = max(o.UnderReplicated, t.length(p, p.UnderReplicated, func(s batch.PartitionState) bool { return s.UnderReplicated }))
		o.UnderMinISR = max(o.UnderMinISR, t.length(p, p.UnderMinISR, func(s batch.PartitionState) bool { return s.UnderMinISR }))
		o.Unavailable = max(o.Unavailable, t.length(p, p.Unavailable, func(s batch.PartitionState) bool { return s.Unavailable }))
		if p.Shrunk > t.calm {
			o.Shrunk = max(o.Shrunk, t.asked(p.Shrunk-t.calm))
		}
		if p.Failover > 0 {
			o.Failover = max(o.Failover, p.Failover+t.passed(p, func(s batch.PartitionState) bool { return s.Leaderless }))
		}
		acked, truncated := t.losses(p, rate)
		o.LostAcked += share * acked
		o.Truncated += share * truncated
		o.LostUnconfirmed += share * float64(p.LostUnconfirmed)
		o.Phantom += share * float64(p.Phantom)
		o.Duplicated += share * float64(p.Duplicated)
		o.Clean += share * float64(p.Clean)
		o.Unclean += share * float64(p.Unclean)
		o.Shrinks += share * float64(p.Shrinks)
		o.Expands += share * float64(p.Expands)
		for g := range p.Reads {
			o.Reads[g].Readers = append(o.Reads[g].Readers, t.span(p.Reads[g].Wait))
			o.Reads[g].Silences = append(o.Reads[g].Silences, t.span(p.Reads[g].Silence))
			o.Reads[g].Lags = append(o.Reads[g].Lags, t.lag(&p.Reads[g], p.Stall))
			o.Reads[g].Disordered += share * float64(p.Reads[g].Disordered)
		}
	}
	return o
}

// noticed is the shortest wait that an outcome tells: less than that is a batch that was
// filled, sent and copied as always.
const noticed = 100 * time.Millisecond

// answered is the longest time between two answers of a healthy partition.
const answered = time.Second

// span is a gap in the time of the incident. One without an end stays so.
func (t *timeline) span(g batch.Gap) Span {
	if g.To-g.From < noticed {
		return Span{}
	}
	// A gap begins with the last answer, a moment before the fault that is its reason.
	from := max(0, g.From-t.calm)
	span := Span{max(0, t.asked(from+answered)-answered), scenario.Forever}
	if g.To != scenario.Forever {
		span.To = t.asked(g.To - t.calm)
	}
	return span
}

// lag is when the records that a reader waited for were visible as lag. Records that wait in a producer
// during a stall are not, even if an earlier record of the partition is.
func (t *timeline) lag(read *batch.ReadView, stall batch.Gap) Span {
	if t.span(read.Wait) == (Span{}) {
		return Span{}
	}
	from := read.Wait.To - read.Visible
	if t.span(stall) != (Span{}) && stall.From < read.Wait.To {
		from = max(from, min(stall.To, read.Wait.To))
	}
	return Span{t.asked(max(0, from-t.calm)), t.asked(read.Wait.To - t.calm)}
}

// length is for how long something was so, in the time of the incident. At the end of the run that is
// for good.
func (t *timeline) length(p *batch.PartitionView, simulated time.Duration, so func(batch.PartitionState) bool) time.Duration {
	if so(p.Held[len(p.Held)-1]) {
		return scenario.Forever
	}
	return max(0, simulated+t.passed(p, so))
}

// passed is by how much longer something was so than in the simulated incident: by what each wait is longer
// at whose end it was still so.
func (t *timeline) passed(p *batch.PartitionView, so func(batch.PartitionState) bool) time.Duration {
	sum := time.Duration(0)
	for i := 1; i < len(p.Held)-1; i++ {
		if so(p.Held[i]) {
			sum += t.later[i] - t.later[i-1]
		}
	}
	return sum
}

// losses are the acknowledged records that were lost, and truncated. Where a wait was shortened,
// the share that was lost of the records some seconds before its end was lost all the while, of so many
// a second.
func (t *timeline) losses(p *batch.PartitionView, rate float64) (acked, truncated float64) {
	acked, truncated = float64(p.LostAcked), float64(p.Truncated)
	for i, lost := range p.Long {
		if i > 0 && t.losesMachines(i) { // and only what was not synced yet
			continue
		}
		if lost.Made == 0 {
			continue
		}
		made := t.longer(i).Seconds() * rate
		acked += made * float64(lost.Acked) / float64(lost.Made)
		truncated += made * float64(lost.Truncated) / float64(lost.Made)
	}
	return max(0, acked), max(0, truncated)
}

func longer(a, b Span) Span {
	if b.To-b.From > a.To-a.From {
		return b
	}
	return a
}

// durations, spans and records are what an outcome is made of, for what is done to all of them.
func (o *Outcome) durations() []*time.Duration {
	return []*time.Duration{&o.Leaderless, &o.UnderReplicated, &o.UnderMinISR, &o.Unavailable, &o.Shrunk, &o.Failover}
}

func (o *Outcome) spans() []*Span {
	all := []*Span{&o.Writes}
	for g := range o.Reads {
		for r := range o.Reads[g].Readers {
			all = append(all, &o.Reads[g].Readers[r], &o.Reads[g].Silences[r], &o.Reads[g].Lags[r])
		}
	}
	return all
}

func (o *Outcome) records() []*float64 {
	all := []*float64{&o.LostAcked, &o.Truncated, &o.Phantom, &o.Duplicated, &o.LostUnconfirmed}
	for g := range o.Reads {
		all = append(all, &o.Reads[g].Disordered)
	}
	return all
}

func (o *Outcome) changes() []*float64 {
	return []*float64{&o.Clean, &o.Unclean, &o.Shrinks, &o.Expands}
}

// approach moves an outcome by a share of the way to the same incident's at another load.
func (o *Outcome) approach(to *Outcome, share float64) {
	others := to.durations()
	for i, d := range o.durations() {
		approach(d, *others[i], share)
	}
	spans := to.spans()
	for i, s := range o.spans() {
		if other := *spans[i]; *s != (Span{}) && other != (Span{}) {
			approach(&s.From, other.From, share)
			approach(&s.To, other.To, share)
		} else if share >= 0.5 { // no time lies between one and none
			*s = other
		}
	}
	counts := append(to.records(), to.changes()...)
	for i, n := range append(o.records(), o.changes()...) {
		*n = between(*n, *counts[i], share)
	}
}

func approach(d *time.Duration, to time.Duration, share float64) {
	if *d != scenario.Forever && to != scenario.Forever {
		*d += time.Duration(min(share, 1) * float64(to-*d))
	} else if share >= 0.5 {
		*d = to
	}
}

// between is a number of records at a load between two: along the power of the load that joins
// them, or a straight line where there is none at one.
func between(a, b, share float64) float64 {
	if a > 0 && b > 0 {
		return a * math.Pow(b/a, share)
	}
	return a + min(share, 1)*(b-a)
}

// scale gives the day's records for the simulated ones.
func (o *Outcome) scale(records float64) {
	for _, n := range o.records() {
		*n *= records
	}
}
