package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// buildSheet returns all counts of the replication except the broker load. Every record is counted
// under exactly one outcome.
func (d *simulation) buildSheet() *tally.Counts {
	s := &tally.Counts{Spec: d.spec, HasLossBounds: true, HasThrottledTimes: true, LoadDuration: d.spec.Duration, Fencings: roundToInt(d.fencings), Topics: d.topics, Operations: d.operations}
	d.markRecovering()
	ends := d.unprocessedByProducer()
	for i := range d.producers {
		s.Producers = append(s.Producers, d.producerResults(i, &ends[i]))
	}
	for _, g := range d.groups {
		s.Groups = append(s.Groups, g.groupResults())
	}
	d.fillServiceResults(s)
	_, last := d.endTimes()
	d.nodePools.Report(last, s)
	return s
}

// markRecovering marks the topics with a replica that is still on its way back into the ISR when the load ends.
func (d *simulation) markRecovering() {
	end, _ := d.endTimes()
	for i := range d.brokerFaults {
		b := &d.brokerFaults[i]
		if b.downtime == scenario.Forever || b.at >= end || b.outOfSyncTime() <= end.Sub(b.at) {
			continue
		}
		returns := func(x kafka.BrokerID) bool { return slices.Contains(b.brokers, x) && !d.staysDown(x, end) }
		for t := range d.spec.Topics {
			first := int32(d.cluster.firstPartition[t])
			last := first + int32(d.spec.Topics[t].Partitions)
			hosted := slices.ContainsFunc(d.cluster.replicas[first:last], func(replicas []kafka.BrokerID) bool { return slices.ContainsFunc(replicas, returns) })
			if hosted && d.topics[t].UnderReplicated > 0 && b.outOfSyncTimeFor(first, last) > end.Sub(b.at) {
				d.topics[t].Recovering = true
			}
		}
	}
}

// staysDown reports whether a broker has gone down permanently before the given time.
func (d *simulation) staysDown(broker kafka.BrokerID, before sim.Time) bool {
	return slices.ContainsFunc(d.brokerFaults, func(b brokerFault) bool {
		return b.downtime == scenario.Forever && b.at < before && slices.Contains(b.brokers, broker)
	})
}

// producerResults assigns each of a producer's records to one final outcome.
func (d *simulation) producerResults(i int, read *unprocessedRecords) tally.Producer {
	w, lost := &d.producers[i], &d.losses[i]
	r := &w.records
	r.Generated = roundToInt(w.generated(0, w.curve.End()))
	r.Truncated, r.Phantom, r.DuplicatedWrites = roundToInt(lost.truncated), roundToInt(lost.phantom), roundToInt(lost.duplicated)
	unanswered := r.InFlight
	r.Acked = r.Generated - r.LostBuffer - r.LostExpired - unanswered
	bound := roundToInt(lost.atRisk)
	if r.LostAcked = roundToInt(lost.acked); d.priorUptime == 0 { // two incidents may have counted the same records as lost
		r.LostAcked, bound = min(r.LostAcked, r.Acked), min(bound, r.Acked)
	}
	r.LostUnconfirmed = min(roundToInt(lost.unconfirmed), max(0, r.Acked-r.LostAcked))
	left := r.Acked - r.LostAcked - r.LostUnconfirmed
	aborted := roundToInt(d.shareLostToAborts(i) * float64(left))
	r.LostExpired, left = r.LostExpired+aborted, left-aborted
	for _, x := range []struct {
		to     *int64
		amount float64
	}{{&r.LostRetention, read.deleted}, {&r.LostSkipped, read.skipped}, {&r.InFlight, read.pending}} {
		*x.to = min(roundToInt(x.amount), max(0, left))
		left -= *x.to
	}
	r.InFlight += unanswered
	r.Delivered = left
	out := tally.Producer{RecordCounts: *r, LossBound: bound, Latency: &w.latency}
	if w.throttle != nil {
		out.ThrottledTime = w.throttle.throttledTime
	}
	return out
}

// groupResults returns the group's part of the result sheet.
func (g *consumerGroup) groupResults() tally.Group {
	v := &g.metrics
	for p := range g.partitions { // a pause that has not ended counts until the end of the run
		if x := &g.partitions[p]; x.owner == noOwner && x.unownedSince > 0 && x.unownedSince != sim.Never && g.arrivedWhileBlocked(int32(p), g.now) >= 1 {
			v.recordResume(x, g.now)
		}
	}
	out := tally.Group{
		Rebalances: int64(g.membership.Rebalances() - v.initialRebalances), LongestPause: v.longestPause, HasPaused: v.hadPause, LagPeak: v.peak,
		LagRecords: &v.lagRecords, LagTime: &v.lagTime, LagCommitted: &v.committed, Members: &v.members, MemberTime: v.memberTime,
		ThrottledTime: g.quota.throttledTime,
	}
	for k := range g.spec.Topics {
		out.Consumption = append(out.Consumption, tally.TopicConsumption{Duplicated: roundToInt(v.duplicates[k]), DeliveryLatency: &v.delivery[k]})
	}
	return out
}
