package producers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/batching"
	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A WriteStall is a period in which a share of a producer's records is not acknowledged.
type WriteStall struct {
	timespan.Span
	StallsNewRecordsUntil sim.Time // time until which newly produced records join the stall
	RecordFraction        float64  // fraction of the producer's records that stall
	kind                  effects.StallKind
	cause                 *breakdown.Cause
	failureWay            way.Way // see effects.StreamStall
	topics                topicMix
	batches               stalledBatches
}

// newWriteStall returns the stall of a record stream that carries the given share of its writer's records.
func newWriteStall(x *effects.StreamStall, share float64) WriteStall {
	return WriteStall{
		Span:                  x.Span,
		StallsNewRecordsUntil: x.StallsNewRecordsUntil,
		RecordFraction:        share * x.RecordFraction,
		kind:                  x.Kind,
		failureWay:            x.FailureWay,
		cause:                 x.Cause,
	}
}

// HasSameTimesAs reports whether two stalls delay their records in the same way.
func (x WriteStall) HasSameTimesAs(other *WriteStall) bool {
	return x.Span == other.Span && x.StallsNewRecordsUntil == other.StallsNewRecordsUntil && x.kind == other.kind
}

// Timeout returns how long a record of the stall waits before its producer gives it up.
func (x WriteStall) Timeout(c *scenario.ProducerConfig) time.Duration {
	if x.kind == effects.FailsInClient { // The sample does not measure the time, so this is its lower bound.
		return c.RetryBackoff
	}
	return c.DeliveryTimeout
}

// clampTo returns the part of the stall before end.
func (x WriteStall) clampTo(end sim.Time) WriteStall {
	x.From = min(x.From, end)
	x.To = min(x.To, end)
	x.StallsNewRecordsUntil = min(x.StallsNewRecordsUntil, end)
	return x
}

// merge adds the records of another stall with the same times. It changes the weights in place, so
// x must not share them with another stall.
func (x *WriteStall) merge(other *WriteStall) {
	if x.RecordFraction <= 0 { // A crash has ended all of its records.
		*x = *other
		return
	}
	x.batches.moveTowards(other.batches, other.RecordFraction/(x.RecordFraction+other.RecordFraction))
	m := &x.topics
	added := m.totalWeight * other.RecordFraction / x.RecordFraction
	for _, t := range other.topics.weights {
		k, found := slices.BinarySearchFunc(m.weights, t.position, func(w topicWeight, position int) int {
			return w.position - position
		})
		if !found {
			m.weights = slices.Insert(m.weights, k, topicWeight{position: t.position})
		}
		m.weights[k].weight += added * t.weight / other.topics.totalWeight
	}
	m.totalWeight += added
	x.RecordFraction += other.RecordFraction
}

// WriteStalls holds the stalls of one writer. Stalls of different partitions with identical times are merged.
type WriteStalls []WriteStall

// Add adds the stall of a record stream that carries the given share of the writer's records.
func (all *WriteStalls) Add(x *effects.StreamStall, share float64) { all.add(newWriteStall(x, share)) }

// Causes returns the period and the cause of each stall.
func (all WriteStalls) Causes() (causes []breakdown.Stall) {
	for i := range all {
		causes = append(causes, breakdown.Stall{Span: all[i].Span, Cause: all[i].cause})
	}
	return causes
}

func (all *WriteStalls) add(x WriteStall) {
	if x.To <= x.From || x.RecordFraction <= 0 {
		return
	}
	for i := range *all {
		if other := &(*all)[i]; other.HasSameTimesAs(&x) {
			other.merge(&x)
			return
		}
	}
	*all = append(*all, x)
}

// stallsByClient gives each write stall that is known so far to the client whose records are stalled.
func (st *Stage) stallsByClient() []WriteStalls {
	all := make([]WriteStalls, len(st.producers))
	for i := range st.Effects.WriteStalls() {
		x := &st.Effects.WriteStalls()[i]
		s := &st.Streams[x.StreamIndex]
		stall := newWriteStall(x, s.FractionOfProducerRate)
		own := &all[s.ProducerClientIndex]
		stall.batches = st.stalledBatchesOf(x)
		if !s.IsRerouted {
			stall.topics = topicMixOf(st.Scenario, s)
			own.add(stall)
			continue
		}
		// Stall only the records sent while the producer was routed to this topic.
		for _, y := range timespan.Intersect([]timespan.Span{{From: x.From, To: x.StallsNewRecordsUntil}},
			s.ActivePeriods) {
			stall.From = y.From
			stall.StallsNewRecordsUntil = y.To
			stall.topics = topicMixOf(st.Scenario, s)
			own.add(stall)
		}
	}
	return all
}

// recordReroutedStalls records the longest write stall for record streams that are sometimes
// rerouted to another cluster. After the producer switches, its last stalled record expires after
// delivery.timeout.ms.
func (st *Stage) recordReroutedStalls() {
	for _, x := range st.Effects.WriteStalls() {
		s := &st.Streams[x.StreamIndex]
		if !s.IsRerouted {
			continue
		}
		for _, y := range timespan.Intersect([]timespan.Span{{From: x.From, To: x.StallsNewRecordsUntil}},
			s.ActivePeriods) {
			y.From = st.MeasuredPartOf(y).From
			waited := x.To.Sub(y.From)
			if limit := st.Spec.Producers[s.ProducerIndex].Config.DeliveryTimeout; limit != scenario.Forever {
				waited = min(waited, y.To.Sub(y.From)+limit)
			}
			if p := &st.Spec.Producers[s.ProducerIndex]; p.Location != nil &&
				len(timespan.Intersect([]timespan.Span{{From: y.To, To: y.To + 1}}, st.periodsAtLocation(p))) == 0 {
				// The instances went down with their region, so no record waits after the takeover.
				waited = min(waited, y.To.Sub(y.From))
			}
			st.Effects.RaiseLongestStall(s,
				st.Faults.LongestWaitBetweenCrashes(s, timespan.Span{From: y.From, To: y.From.Add(waited)}), x.Cause)
		}
	}
	for g := range st.Spec.Groups {
		st.recordReroutedForwardingStalls(g)
	}
}

// recordReroutedForwardingStalls is like recordReroutedStalls for the copies that a group writes.
// They keep waiting after the switch, because the group does not follow the producer.
func (st *Stage) recordReroutedForwardingStalls(group int) {
	for _, x := range st.Effects.ForwardingStallsOf(group) {
		s := &st.Streams[x.StreamIndex]
		stall := st.MeasuredPartOf(x.Span)
		// The unacknowledged records from just before the stall wait too.
		joining := timespan.Span{From: stall.From.Add(-setup.MetadataRefreshDelay), To: x.To}
		if active := timespan.Intersect([]timespan.Span{joining}, s.ActivePeriods); s.IsRerouted && len(active) > 0 {
			stall = timespan.Span{From: max(stall.From, active[0].From), To: x.To}
			st.Effects.RaiseLongestStall(s,
				st.Faults.WaitOfForwardedRecords(s, x.PartitionNumber, x.RecordFraction, stall), x.Cause)
		}
	}
}

// earliestStallStart returns the start of the earliest stall.
func earliestStallStart(stalls []WriteStall) sim.Time {
	first := stalls[0].From
	for _, x := range stalls {
		first = min(first, x.From)
	}
	return first
}

// stalledBatches describes how a producer batches the records of a stall. All values are means over
// the records, and are 0 for the clients whose expiry or memory does not depend on them.
type stalledBatches struct {
	recordGap float64 // seconds between the records of a batch; see batching.RecordGap
	// blockedConnections is the number of connections of an instance that would wait for a response if all of
	// its records stalled in this way.
	blockedConnections float64
	resentConnections  float64 // those of blockedConnections whose retries get no response either
}

func (st *Stage) stalledBatchesOf(x *effects.StreamStall) stalledBatches {
	s := &st.Streams[x.StreamIndex]
	b := stalledBatches{recordGap: batching.RecordGap(st.Spec, s, x.PartitionNumber, x.From)}
	if b.recordGap > 0 && s.Config.Acks != scenario.AcksNone &&
		clientrules.ProducerOf(st.Spec.Producers[s.ProducerIndex].Client).AllocatesBatches {
		b.blockedConnections = min(float64(x.Requests.Brokers), float64(s.PartitionCount())/s.FractionOfProducerRate)
	}
	if x.Requests.AreResent {
		b.resentConnections = b.blockedConnections
	}
	return b
}

// moveTowards mixes in the batches of other records, which are the given fraction of all.
func (b *stalledBatches) moveTowards(other stalledBatches, fraction float64) {
	b.recordGap += float64(fraction * (other.recordGap - b.recordGap))
	b.blockedConnections += float64(fraction * (other.blockedConnections - b.blockedConnections))
	b.resentConnections += float64(fraction * (other.resentConnections - b.resentConnections))
}
