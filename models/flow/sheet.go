package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// sheet is what the day has counted, but for the load of brokers. Every record has one end.
func (d *day) sheet() *tally.Sheet {
	s := &tally.Sheet{Spec: d.spec, Bounded: true, Throttles: true, Load: d.spec.Duration, Fencings: whole(d.fencings), Topics: d.topics, Operations: d.work}
	d.markRecovering()
	ends := d.readEnds()
	for i := range d.writers {
		s.Producers = append(s.Producers, d.producer(i, &ends[i]))
	}
	for _, g := range d.groups {
		s.Groups = append(s.Groups, g.tally())
	}
	d.serviceSheet(s)
	_, last := d.ends()
	d.nodes.Report(last, s)
	return s
}

// markRecovering marks the topics with a replica that is still on its way back into the ISR when the load ends.
func (d *day) markRecovering() {
	end, _ := d.ends()
	for i := range d.broken {
		b := &d.broken[i]
		if b.away == scenario.Forever || b.at >= end || b.lacks() <= end.Sub(b.at) {
			continue
		}
		returns := func(x kafka.BrokerID) bool { return slices.Contains(b.brokers, x) && !d.staysDown(x, end) }
		for t := range d.spec.Topics {
			first := int32(d.cluster.first[t])
			last := first + int32(d.spec.Topics[t].Partitions)
			hosted := slices.ContainsFunc(d.cluster.placed[first:last], func(replicas []kafka.BrokerID) bool { return slices.ContainsFunc(replicas, returns) })
			if hosted && d.topics[t].UnderReplicated > 0 && b.lacksIn(first, last) > end.Sub(b.at) {
				d.topics[t].Recovering = true
			}
		}
	}
}

// staysDown reports whether a broker has gone down permanently before a time.
func (d *day) staysDown(broker kafka.BrokerID, before sim.Time) bool {
	return slices.ContainsFunc(d.broken, func(b breakage) bool {
		return b.away == scenario.Forever && b.at < before && slices.Contains(b.brokers, broker)
	})
}

// producer gives a producer's records their ends.
func (d *day) producer(i int, read *readEnd) tally.Producer {
	w, lost := &d.writers[i], &d.lost[i]
	r := &w.records
	r.Generated = whole(w.generated(0, w.curve.End()))
	r.Truncated, r.Phantom, r.DuplicatedWrite = whole(lost.truncated), whole(lost.phantom), whole(lost.written)
	unanswered := r.InFlight
	r.Acked = r.Generated - r.LostBuffer - r.LostExpired - unanswered
	bound := whole(lost.atRisk)
	if r.LostAcked = whole(lost.acked); d.past == 0 { // two incidents may each have lost the same ones
		r.LostAcked, bound = min(r.LostAcked, r.Acked), min(bound, r.Acked)
	}
	r.LostUnconfirmed = min(whole(lost.unconfirmed), max(0, r.Acked-r.LostAcked))
	left := r.Acked - r.LostAcked - r.LostUnconfirmed
	aborted := whole(d.lostToAborts(i) * float64(left))
	r.LostExpired, left = r.LostExpired+aborted, left-aborted
	for _, x := range []struct {
		to     *int64
		amount float64
	}{{&r.LostRetention, read.deleted}, {&r.LostSkipped, read.skipped}, {&r.InFlight, read.waits}} {
		*x.to = min(whole(x.amount), max(0, left))
		left -= *x.to
	}
	r.InFlight += unanswered
	r.Delivered = left
	out := tally.Producer{Records: *r, Bound: bound, Latency: &w.latency}
	if w.held != nil {
		out.Throttled = w.held.throttled
	}
	return out
}

// tally is the group's part of the sheet.
func (g *readers) tally() tally.Group {
	v := &g.seen
	for p := range g.parts { // a pause that has not ended counts until the end of the run
		if x := &g.parts[p]; x.owner == noOwner && x.orphan > 0 && x.orphan != sim.Never && g.waits(int32(p), g.now) >= 1 {
			v.resumed(x, g.now)
		}
	}
	out := tally.Group{
		Rebalances: int64(g.crew.Rebalances() - v.rebalancesBefore), Pause: v.pause, Paused: v.paused, Peak: v.peak,
		LagRecords: &v.lagRecords, LagTime: &v.lagTime, LagCommitted: &v.committed, Members: &v.members, MemberTime: v.memberTime,
		Throttled: g.ration.throttled,
	}
	for k := range g.spec.Topics {
		out.Reads = append(out.Reads, tally.Read{Duplicated: whole(v.again[k]), Delivery: &v.delivery[k]})
	}
	return out
}
