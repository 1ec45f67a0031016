package flow

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// addDegradedProduceLatency adds the latencies of the records that a producer sent to a degraded
// cluster, and returns their number. Records that queue up in the producer are left to its backlog.
func (sm *simulation) addDegradedProduceLatency(producer int) (records float64) {
	for k := range sm.degradedPeriods {
		x := &sm.degradedPeriods[k]
		span := sm.measuredPartOf(x.Span)
		for w, i := range x.streamIndexesByWriter {
			if s := &sm.streams[i]; isWrittenBy(s, producer) && span.From < span.To {
				writes := &x.atMeanLoad.Writers[w]
				n := s.RecordsBetween(span.From, span.To) * x.streamSharesByWriter[w] * writes.RecordFraction
				sm.producers[producer].latency.MergeScaled(&writes.Latency, 1, n)
				records += n
			}
		}
	}
	return records
}

// addDegradedConsumerMetrics adds the delivery latency and the lag of a group while its cluster was
// degraded. It adds the share of each topic's records that this covers to records, and returns the
// share of the time. Both shares are limited to what catch-up traffic has left.
func (sm *simulation) addDegradedConsumerMetrics(group int, g *consumerGroup, baselines []weightedBaseline, records []float64, contendedTime float64) (time float64, err error) {
	if len(sm.degradedPeriods) == 0 {
		return 0, nil
	}
	delivery, lag := mergeBaselines(baselines)
	whole := sm.measuredPartOf(timespan.Span{From: 0, To: sim.Never})
	for k := range sm.degradedPeriods {
		x := &sm.degradedPeriods[k]
		span, reads := sm.measuredPartOf(x.Span), x.atMeanLoad.Groups[group]
		if reads == nil || span.To <= span.From {
			continue
		}
		var healthyLag, slowest *stats.Sketch
		for t := range x.request.Topics {
			topic := x.request.Topics[t].TopicIndex
			at := slices.Index(g.spec.Topics, topic)
			if at < 0 {
				continue
			}
			healthy, err := sm.sampler.Baseline(sm.ctx, topic, x.partitionRateOf(t), 0)
			if err != nil {
				return 0, err
			}
			groupIndex, degraded := sm.groupIndexInTopic(group, topic), &reads.DeliveryByTopic[t]
			share := min(1-records[at], degraded.RecordFraction*sm.topicRecordsDuring(topic, span)/max(backlog.Epsilon, sm.topicRecordsDuring(topic, whole)))
			mergeWithQuantileDelay(&g.metrics.deliveryLatencyByTopic[at], delivery, &degraded.Latency, healthy.DeliveryLatencyByGroup[groupIndex], share*float64(delivery.Count())/float64(len(records)))
			records[at], healthyLag = records[at]+share, healthy.LagTimeByGroup[groupIndex]
			if degraded.Latency.Count() > 0 && (slowest == nil || degraded.Latency.Max() > slowest.Max()) {
				slowest = &degraded.Latency
			}
		}
		if share := min(1-contendedTime-time, float64(span.To-span.From)/float64(whole.To-whole.From)); slowest != nil {
			// If some records queue up, the sampled lag is unusable. The age of the others stands in.
			mergeWithQuantileDelay(&g.metrics.lagTime, lag, cmp.Or(reads.LagTime, slowest), healthyLag, share*float64(lag.Count()))
			g.metrics.addDegradedLagRecords(baselines, reads, share)
			time += share
		}
	}
	return time, nil
}

// addDegradedLagRecords adds the lag in records for a share of the lag-free time. It is the healthy
// lag plus the records that are in flight to consumers.
func (gm *groupMetrics) addDegradedLagRecords(baselines []weightedBaseline, reads *impact.DegradedReads, share float64) {
	var healthy, inFlight, none stats.Sketch
	for _, b := range baselines {
		healthy.MergeScaled(b.baseline.LagRecords, b.memberCountRatio, b.durationNanos)
	}
	if reads.LagRecords != nil {
		inFlight.MergeScaled(reads.LagRecords, reads.LagRecordsScale, float64(reads.LagRecords.Count()))
	}
	none.Add(0, 1)
	mergeWithQuantileDelay(&gm.lagRecords, &healthy, &inFlight, &none, share*float64(healthy.Count()))
}

// partitionRateOf returns the mean offered rate per partition for a topic of the period's request.
func (x *degradedPeriod) partitionRateOf(topic int) (rate unit.Rate) {
	for i := range x.request.Writers {
		if w := &x.request.Writers[i]; w.Topic == topic {
			rate += w.Rate.Peak
		}
	}
	return rate / unit.Rate(len(x.request.Topics[topic].Replicas))
}

// topicRecordsDuring returns the number of records that a topic receives during a period.
func (sm *simulation) topicRecordsDuring(topic int, x timespan.Span) (records float64) {
	for _, i := range sm.streamIndexesByTopic[topic] {
		records += sm.streams[i].RecordsBetween(x.From, x.To)
	}
	return records
}
