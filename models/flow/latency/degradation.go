package latency

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/baseline"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// addDegradedProduceLatency adds the latencies of the records that a producer sent to a degraded
// cluster, and returns their number. Records that queue up in the producer are left to its backlog.
func (st *Stage) addDegradedProduceLatency(producer int) (records float64) {
	for k := range st.Degradation.Periods() {
		x := &st.Degradation.Periods()[k]
		span := st.MeasuredPartOf(x.Span)
		for w, i := range x.StreamIndexesByWriter {
			if s := &st.Streams[i]; s.IsWrittenBy(producer) && span.From < span.To {
				writes := &x.AtMeanLoad.Writers[w]
				n := s.RecordsBetween(span.From, span.To) * x.StreamSharesByWriter[w] * writes.RecordFraction
				st.produceLatencies[producer].MergeScaled(&writes.Latency, 1, n)
				st.produceWaits[producer].AddSampled(writes.LatencyWaits, n, span, nil)
				records += n
			}
		}
	}
	return records
}

// addDegradedGroupMetrics adds the delivery latency and the lag of a group while its cluster was degraded,
// and adds the records and the time that this covers to slowed. Both are limited to what catch-up traffic
// has left.
func (st *Stage) addDegradedGroupMetrics(g *Group, slowed *slowedShares) error {
	if len(st.Degradation.Periods()) == 0 {
		return nil
	}
	delivery, lag := g.mergeBaselines()
	whole := st.MeasuredPartOf(timespan.Span{From: 0, To: sim.Never})
	for i := range st.Degradation.Periods() {
		x := &st.Degradation.Periods()[i]
		span := st.MeasuredPartOf(x.Span)
		reads := x.AtMeanLoad.Groups[g.outcome.Index]
		if reads == nil || span.To <= span.From {
			continue
		}
		var healthyLag, slowest *stats.Sketch
		var slowestWaits impact.LatencyWaits
		source := sampledSource{Span: span, group: g}
		for t := range x.Request.Topics {
			topic := x.Request.Topics[t].TopicIndex
			k := slices.Index(g.outcome.Spec.Topics, topic)
			if k < 0 {
				continue
			}
			healthy, err := st.Sampler.Baseline(st.Ctx, topic, x.PartitionRateOf(t))
			if err != nil {
				return err
			}
			n := st.groupIndexInTopic(g.outcome.Index, topic)
			degraded := &reads.DeliveryByTopic[t]
			total := max(backlog.Epsilon, st.topicRecordsDuring(topic, whole))
			share := min(1-slowed.recordsByTopic[k], degraded.RecordFraction*st.topicRecordsDuring(topic, span)/total)
			records := share * float64(delivery.Count()) / float64(len(slowed.recordsByTopic))
			slow := &slowdown{
				sampledSource{span, g, k},
				sampledDelivery, delivery, &degraded.Latency, healthy.DeliveryLatencyByGroup[n],
				reads.DeliveryWaitsByTopic[t],
			}
			st.addSlowdown(&g.DeliveryLatencyByTopic[k], g.Waits.DeliveryLatencyByTopic[k], slow, records)
			slowed.recordsByTopic[k] += share
			healthyLag = healthy.LagTimeByGroup[n]
			if degraded.Latency.Count() > 0 && (slowest == nil || degraded.Latency.Max() > slowest.Max()) {
				slowest = &degraded.Latency
				slowestWaits = reads.DeliveryWaitsByTopic[t]
				source.topicPosition = k
			}
		}
		if slowest != nil {
			share := min(1-slowed.contendedTime-slowed.degradedTime,
				float64(span.To-span.From)/float64(whole.To-whole.From))
			st.addDegradedLag(&slowdown{source, sampledLag, lag, slowest, healthyLag, slowestWaits}, reads, share)
			slowed.degradedTime += share
		}
	}
	return nil
}

// addDegradedLag adds a group's lag for a share of the lag-free time. If some records queue up, the sampled lag is
// unusable. The age of the others, which x holds, then replaces it.
func (st *Stage) addDegradedLag(x *slowdown, reads *impact.DegradedReads, share float64) {
	if reads.LagTime != nil {
		x.slow = reads.LagTime
		x.slowWaits = reads.LagWaits
	}
	st.addSlowdown(&x.group.LagTime, x.group.Waits.LagTime, x, share*float64(x.healthy.Count()))
	x.group.addDegradedLagRecords(reads, share)
}

// addDegradedLagRecords adds the lag in records and the committed lag for a share of the lag-free time. Each is the
// healthy lag plus the records that are in flight to consumers.
func (g *Group) addDegradedLagRecords(reads *impact.DegradedReads, share float64) {
	var healthy, committed, inFlight, none stats.Sketch
	for _, b := range g.baselines {
		healthy.MergeScaled(b.Baseline.LagRecords, b.MemberCountRatio, b.DurationNanos)
		committed.MergeScaled(b.Baseline.CommittedLag, b.MemberCountRatio, b.DurationNanos)
	}
	if reads.LagRecords != nil {
		inFlight.MergeScaled(reads.LagRecords, reads.LagRecordsScale, float64(reads.LagRecords.Count()))
	}
	none.Add(0, 1)
	baseline.MergeWithQuantileDelay(&g.LagRecords, &healthy, &inFlight, &none, share*float64(healthy.Count()))
	baseline.MergeWithQuantileDelay(&g.CommittedLag, &committed, &inFlight, &none, share*float64(committed.Count()))
}

// topicRecordsDuring returns the number of records that a topic receives during a period.
func (st *Stage) topicRecordsDuring(topic int, x timespan.Span) (records float64) {
	for _, i := range st.StreamIndexesByTopic[topic] {
		records += st.Streams[i].RecordsBetween(x.From, x.To)
	}
	return records
}

// groupIndexInTopic returns a group's position among the groups that consume a topic.
func (st *Stage) groupIndexInTopic(group, topic int) (n int) {
	for i := range group {
		if slices.Contains(st.Spec.Groups[i].Topics, topic) {
			n++
		}
	}
	return n
}
