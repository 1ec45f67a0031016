package latency

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/baseline"
	"github.com/kafkasim/kafkasim/models/flow/consumers"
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
				st.Producers.All()[producer].Latency.MergeScaled(&writes.Latency, 1, n)
				records += n
			}
		}
	}
	return records
}

// addDegradedConsumerMetrics adds the delivery latency and the lag of a group while its cluster was
// degraded. It adds the share of each topic's records that this covers to records, and returns the
// share of the time. Both shares are limited to what catch-up traffic has left.
func (st *Stage) addDegradedConsumerMetrics(
	group int, g *consumers.Group, baselines []baseline.Weighted, records []float64, contendedTime float64,
) (time float64, err error) {
	if len(st.Degradation.Periods()) == 0 {
		return 0, nil
	}
	delivery, lag := mergeBaselines(baselines)
	whole := st.MeasuredPartOf(timespan.Span{From: 0, To: sim.Never})
	for k := range st.Degradation.Periods() {
		x := &st.Degradation.Periods()[k]
		span, reads := st.MeasuredPartOf(x.Span), x.AtMeanLoad.Groups[group]
		if reads == nil || span.To <= span.From {
			continue
		}
		var healthyLag, slowest *stats.Sketch
		for t := range x.Request.Topics {
			topic := x.Request.Topics[t].TopicIndex
			at := slices.Index(g.Spec.Topics, topic)
			if at < 0 {
				continue
			}
			healthy, err := st.Sampler.Baseline(st.Ctx, topic, x.PartitionRateOf(t), 0)
			if err != nil {
				return 0, err
			}
			groupIndex, degraded := st.groupIndexInTopic(group, topic), &reads.DeliveryByTopic[t]
			share := min(1-records[at],
				degraded.RecordFraction*st.topicRecordsDuring(topic, span)/max(backlog.Epsilon,
					st.topicRecordsDuring(topic, whole)))
			baseline.MergeWithQuantileDelay(&g.Metrics.DeliveryLatencyByTopic[at], delivery, &degraded.Latency,
				healthy.DeliveryLatencyByGroup[groupIndex], share*float64(delivery.Count())/float64(len(records)))
			records[at], healthyLag = records[at]+share, healthy.LagTimeByGroup[groupIndex]
			if degraded.Latency.Count() > 0 && (slowest == nil || degraded.Latency.Max() > slowest.Max()) {
				slowest = &degraded.Latency
			}
		}
		if share := min(1-contendedTime-time, float64(span.To-span.From)/float64(whole.To-whole.From)); slowest != nil {
			// If some records queue up, the sampled lag is unusable. The age of the others stands in.
			baseline.MergeWithQuantileDelay(&g.Metrics.LagTime, lag, cmp.Or(reads.LagTime, slowest), healthyLag,
				share*float64(lag.Count()))
			g.Metrics.AddDegradedLagRecords(baselines, reads, share)
			time += share
		}
	}
	return time, nil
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
