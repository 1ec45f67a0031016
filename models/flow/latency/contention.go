package latency

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/catchup"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// minContendedFraction is the smallest fraction of a topic's records for which the latency added by
// a restarted broker's catch-up traffic is simulated. If fewer records compete with that traffic,
// they do not affect the 99.9th percentile. They do not affect the maximum latency either, which
// the broker fault itself determines.
const minContendedFraction = 5e-4

// contentionLatencies holds the latencies of a topic's clients while their records share a fetcher
// or a broker with catch-up traffic.
type contentionLatencies struct {
	*catchup.Contention
	impact.Baseline
}

// period returns when the contention would last if it had no interruption.
func (x *contentionLatencies) period() timespan.Span {
	return timespan.Span{From: x.Start, To: x.Start.Add(time.Duration(x.DurationNanos))}
}

// sampleContentionLatencies uses the batch model to estimate the latencies of a topic's clients
// while they compete with catch-up traffic. It returns one result for each kind of contention that
// occurred.
func (st *Stage) sampleContentionLatencies(topic int) (all []contentionLatencies, err error) {
	if st.CatchUp.ContentionByTopic() == nil {
		return nil, nil
	}
	least := 1.0
	if !st.Spec.HasReplicaMoves() {
		loadEnd, _ := st.LoadAndRunEnd()
		least += minContendedFraction * st.topicRecordsDuring(topic, timespan.Span{To: loadEnd})
	}
	for kind := range catchup.ContentionKindCount {
		c := &st.CatchUp.ContentionByTopic()[topic][kind]
		if c.AffectedRecords < least {
			continue
		}
		traffic := impact.ReassignmentTraffic{
			Rate:                 unit.ByteRate(c.WeightedByteRate / c.AffectedRecords),
			PeerBrokerCount:      int(math.Round(c.WeightedPeerCount / c.AffectedRecords)),
			FetchersPerPeer:      int(math.Round(c.WeightedFetcherCount / c.WeightedPeerCount)),
			PartitionCount:       int(math.Round(c.WeightedReplicaCount / c.AffectedRecords)),
			SharesReplicaFetcher: kind == catchup.SharedFetcherContention,
			Throttled:            c.ThrottledRecords > c.AffectedRecords/2,
			IsBrief:              c.DurationNanos <= float64(impact.BriefCopyTime),
		}
		sample, err := st.Sampler.LatencyDuringReassignment(st.Ctx, topic, st.MeanPartitionRate(topic, c.Start),
			traffic)
		if err != nil {
			return nil, err
		}
		all = append(all, contentionLatencies{c, sample})
	}
	return all, nil
}

// addContendedProduceLatency adds the latencies of a producer's records that competed with catch-up
// traffic, and returns their number.
func (st *Stage) addContendedProduceLatency(producer int) (records float64, err error) {
	topic := st.Spec.Producers[producer].Topic
	all, err := st.sampleContentionLatencies(topic)
	for i := range all {
		n := 0.0
		for k, s := range st.StreamIndexesByTopic[topic] {
			if st.Streams[s].ProducerClientIndex == producer {
				n += all[i].RecordsByStream[k]
			}
		}
		latency := all[i].ProduceLatencyByProducer[st.ProducerIndexInTopic(producer)]
		st.produceLatencies[producer].MergeScaled(latency, 1, n)
		st.produceWaits[producer].AddSampled(all[i].LatencyWaitsByProducer[st.ProducerIndexInTopic(producer)], n,
			all[i].period(), nil)
		records += n
		if n >= 1 && all[i].DurationNanos > float64(catchup.SampleInterval) &&
			latency.Max() > int64(impact.MaxMeasurableProduceLatency) &&
			!slices.Contains(st.producersBehindCatchUp, producer) {
			st.producersBehindCatchUp = append(st.producersBehindCatchUp, producer)
		}
	}
	return records, err
}

// addContendedGroupMetrics adds the delivery latency and lag of a group while its topics competed with
// catch-up traffic, and adds the records and the time that this covers to slowed. Consumers are affected
// because a record is visible only when all in-sync followers have it.
func (st *Stage) addContendedGroupMetrics(g *Group, slowed *slowedShares) error {
	if st.CatchUp.ContentionByTopic() == nil {
		return nil
	}
	delivery, lag := g.mergeBaselines()
	loadEnd, _ := st.LoadAndRunEnd()
	for k, topic := range g.outcome.Spec.Topics {
		all, err := st.sampleContentionLatencies(topic)
		if err != nil {
			return err
		}
		total := backlog.Epsilon + st.topicRecordsDuring(
			topic,
			timespan.Span{From: sim.Time(st.Spec.Warmup), To: loadEnd},
		)
		n := st.groupIndexInTopic(g.outcome.Index, topic)
		for i := range all {
			x := &all[i]
			healthy, err := st.Sampler.Baseline(st.Ctx, topic, st.MeanPartitionRate(topic, x.Start))
			if err != nil {
				return err
			}
			share := min(1-slowed.recordsByTopic[k], x.AffectedRecords/total)
			records := share * float64(delivery.Count()) / float64(len(slowed.recordsByTopic))
			source := sampledSource{x.period(), g, k}
			slow := &slowdown{
				source, sampledDelivery, delivery, x.DeliveryLatencyByGroup[n], healthy.DeliveryLatencyByGroup[n],
				x.WaitsByGroup[n].DeliveryLatency,
			}
			st.addSlowdown(&g.DeliveryLatencyByTopic[k], g.Waits.DeliveryLatencyByTopic[k], slow, records)
			slowed.recordsByTopic[k] += share
			// A group's lag is that of its worst partition, so time in which several topics are
			// affected counts only once.
			more := min(1, x.DurationNanos/float64(loadEnd.Sub(0)-st.Spec.Warmup)) - slowed.contendedTime
			if more > 0 {
				slow = &slowdown{
					source, sampledLag, lag, x.LagTimeByGroup[n], healthy.LagTimeByGroup[n], x.WaitsByGroup[n].LagTime,
				}
				st.addSlowdown(&g.LagTime, g.Waits.LagTime, slow, more*float64(lag.Count()))
				slowed.contendedTime += more
			}
		}
	}
	return nil
}
