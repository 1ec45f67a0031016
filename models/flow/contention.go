package flow

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// These constants list the two ways in which a topic's new records can compete with the traffic of
// replicas that catch up.
const (
	sharedFetcherContention = iota // the records share a replica fetcher thread with catch-up traffic
	sharedBrokerContention         // the records share only a broker with catch-up traffic
	contentionKindCount
)

// A catchUpContention accumulates the periods in which a topic's records competed with catch-up traffic,
// for one kind of contention.
type catchUpContention struct {
	start           sim.Time
	durationNanos   float64   // time during which any partition competed with catch-up traffic, in nanoseconds
	affectedRecords float64   // number of records after the warm-up that competed with catch-up traffic
	recordsByStream []float64 // records that competed with catch-up traffic, for each producer of the topic
	// The following fields describe the catch-up traffic of the busiest broker. Each is a sum over
	// steps, weighted by the number of affected records.
	weightedByteRate, weightedPeerCount, weightedFetcherCount, weightedReplicaCount, throttledRecords float64
}

// recordContention records the share of each topic's records that competed with catch-up traffic in
// a step.
func (cs *catchUpSimulator) recordContention(step timespan.Span) {
	var busiest catchUpFetchStats
	sum := 0.0
	for _, b := range cs.brokers {
		n := cs.bandwidthByBroker[b].inboundCatchUp
		if out := cs.bandwidthByBroker[b].outboundCatchUp; out.bytesPerSecond > n.bytesPerSecond {
			n = out
		}
		if sum += n.bytesPerSecond; n.bytesPerSecond > busiest.bytesPerSecond {
			busiest = n
		}
	}
	if step.From = max(step.From, sim.Time(cs.spec.Warmup)); busiest.bytesPerSecond == 0 || step.To <= step.From {
		return
	}
	if cs.contentionByTopic == nil {
		cs.contentionByTopic = make([][contentionKindCount]catchUpContention, len(cs.spec.Topics))
	}
	busy := sum / busiest.bytesPerSecond / float64(len(cs.brokers)) // estimated fraction of the brokers that carry as much catch-up traffic as the busiest
	for topic, bytes := range cs.writeRatesSharingCatchUpFetchers() {
		total := 0.0
		for _, i := range cs.streamIndexesByTopic[topic] {
			total += cs.regularLoad.ratesByStream[i] * float64(cs.streams[i].MeanRecordBytes)
		}
		if cs.spec.Topics[topic].Cluster == cs.clusterIndex && total > 0 {
			behind := min(1, bytes/total)
			cs.addContention(topic, &cs.contentionByTopic[topic][sharedFetcherContention], step, behind, busiest)
			cs.addContention(topic, &cs.contentionByTopic[topic][sharedBrokerContention], step, busy-behind, busiest)
		}
	}
}

// writeRatesSharingCatchUpFetchers returns, by topic, the bytes/s of partitions that have an in-sync follower on
// a fetcher that carries catch-up traffic in this step.
func (cs *catchUpSimulator) writeRatesSharingCatchUpFetchers() []float64 {
	var affected []int32
	for _, b := range cs.brokers {
		for i := 0; cs.bandwidthByBroker[b].inboundCatchUp.bytesPerSecond > 0 && i < len(cs.bandwidthByBroker[b].hostedPartitions); i++ {
			p := cs.bandwidthByBroker[b].hostedPartitions[i]
			if !cs.isInSync(p, b) || !slices.Contains(cs.replicasByPartition[p], b) {
				continue
			}
			leader, _ := cs.leaderOf(p)
			if l := cs.fetcherPools[[2]kafka.BrokerID{leader, b}]; l != nil && cs.fetcherOf(p, l).lastBusyStepNumber == cs.stepNumber {
				affected = append(affected, p)
			}
		}
	}
	slices.Sort(affected)
	bytes := make([]float64, len(cs.spec.Topics))
	for _, p := range slices.Compact(affected) {
		topic, _ := cs.cluster.TopicOf(p)
		bytes[topic] += cs.regularLoad.bytesPerSecondByPartition[p]
	}
	return bytes
}

// addContention records that the given fraction of a topic's records competed with catch-up traffic
// during one step.
func (cs *catchUpSimulator) addContention(topic int, c *catchUpContention, step timespan.Span, share float64, traffic catchUpFetchStats) {
	if share <= 0 {
		return
	}
	if c.recordsByStream == nil {
		c.start, c.recordsByStream = step.From, make([]float64, len(cs.streamIndexesByTopic[topic]))
	}
	records := 0.0
	for k, i := range cs.streamIndexesByTopic[topic] {
		n := share * cs.regularLoad.ratesByStream[i] * step.To.Sub(step.From).Seconds()
		c.recordsByStream[k], records = c.recordsByStream[k]+n, records+n
	}
	c.durationNanos, c.affectedRecords, c.weightedByteRate = c.durationNanos+float64(step.To-step.From),
		c.affectedRecords+records, c.weightedByteRate+records*traffic.bytesPerSecond
	c.weightedPeerCount, c.weightedFetcherCount = c.weightedPeerCount+records*float64(traffic.peerBrokerCount), c.weightedFetcherCount+records*float64(traffic.fetcherCount)
	if c.weightedReplicaCount += records * float64(traffic.replicaCount); traffic.throttled {
		c.throttledRecords += records
	}
}

// minContendedFraction is the smallest fraction of a topic's records for which the latency added by
// a restarted broker's catch-up traffic is simulated. If fewer records compete with that traffic,
// they do not affect the 99.9th percentile. They do not affect the maximum latency either, which
// the broker fault itself determines.
const minContendedFraction = 5e-4

// contentionLatencies holds the latencies of a topic's clients while their records share a fetcher
// or a broker with catch-up traffic.
type contentionLatencies struct {
	*catchUpContention
	impact.Baseline
}

// sampleContentionLatencies uses the batch model to estimate the latencies of a topic's clients
// while they compete with catch-up traffic. It returns one result for each kind of contention that
// occurred.
func (sm *simulation) sampleContentionLatencies(topic int) (all []contentionLatencies, err error) {
	if sm.contentionByTopic == nil {
		return nil, nil
	}
	least := 1.0
	if !sm.spec.HasReplicaMoves() {
		ends, _ := sm.loadAndRunEnd()
		for _, i := range sm.streamIndexesByTopic[topic] {
			least += minContendedFraction * sm.streams[i].RecordsBetween(0, ends)
		}
	}
	for kind := range contentionKindCount {
		c := &sm.contentionByTopic[topic][kind]
		if c.affectedRecords < least {
			continue
		}
		q, err := sm.sampler.LatencyDuringReassignment(sm.ctx, topic, sm.meanPartitionRate(topic, c.start), impact.ReassignmentTraffic{
			Rate: unit.ByteRate(c.weightedByteRate / c.affectedRecords), PeerBrokerCount: int(math.Round(c.weightedPeerCount / c.affectedRecords)), FetchersPerPeer: int(math.Round(c.weightedFetcherCount / c.weightedPeerCount)),
			PartitionCount: int(math.Round(c.weightedReplicaCount / c.affectedRecords)), SharesReplicaFetcher: kind == sharedFetcherContention, Throttled: c.throttledRecords > c.affectedRecords/2,
		})
		if err != nil {
			return nil, err
		}
		all = append(all, contentionLatencies{c, q})
	}
	return all, nil
}

// addContendedProduceLatency adds the latencies of a producer's records that competed with catch-up
// traffic, and returns their number.
func (sm *simulation) addContendedProduceLatency(producer int) (records float64, err error) {
	topic := sm.spec.Producers[producer].Topic
	all, err := sm.sampleContentionLatencies(topic)
	for i := range all {
		n := 0.0
		for k, s := range sm.streamIndexesByTopic[topic] {
			if sm.streams[s].ProducerClientIndex == producer {
				n += all[i].recordsByStream[k]
			}
		}
		latency := all[i].ProduceLatencyByProducer[sm.producerIndexInTopic(producer)]
		sm.producers[producer].latency.MergeScaled(latency, 1, n)
		if records += n; n >= 1 && all[i].durationNanos > float64(catchUpSampleInterval) && latency.Max() > int64(impact.MaxMeasurableProduceLatency) {
			sm.reportQueueBehindCatchUp(producer)
		}
	}
	return records, err
}

// reportQueueBehindCatchUp records that a producer queued up, and warns about it. Only reassignments and
// replacements have a throttle. A broker that returns with its own replicas catches up without one.
func (sm *simulation) reportQueueBehindCatchUp(producer int) {
	if slices.Contains(sm.producersBehindCatchUp, producer) {
		return
	}
	sm.producersBehindCatchUp = append(sm.producersBehindCatchUp, producer)
	p := &sm.spec.Producers[producer]
	advice := "to measure the effect, simulate a few minutes with a shorter fault and --plane batch"
	if (classify.Query{Spec: sm.spec}).HasFault(func(f *scenario.Fault) bool { return f.Move != nil }) {
		advice = "add or lower throttle: on the fault that moves replicas, or simulate a few minutes with --plane batch"
	} else if sm.spec.Clusters[sm.spec.Topics[p.Topic].Cluster].HasAutomaticBrokerReplacement() {
		advice = "add or lower throttle: under the cluster's operator, or simulate a few minutes with --plane batch"
	}
	sm.warnings = append(sm.warnings, diag.CatchUpContention.Warning(
		"producer "+p.Name+" queues up behind replicas that catch up, so its latency is a lower bound "+
			"and records may expire; "+advice))
}

// addContendedConsumerMetrics adds the delivery latency and lag of a group while its topics competed with
// catch-up traffic. Consumers are affected because a record is visible only when all in-sync
// followers have it. It returns the share of each topic's records and the share of the time that
// were contended.
func (sm *simulation) addContendedConsumerMetrics(group int, g *consumerGroup, baselines []weightedBaseline) (records []float64, time float64, err error) {
	records = make([]float64, len(g.spec.Topics))
	if sm.contentionByTopic == nil {
		return records, 0, nil
	}
	delivery, lag := mergeBaselines(baselines)
	ends, _ := sm.loadAndRunEnd()
	for k, topic := range g.spec.Topics {
		all, err := sm.sampleContentionLatencies(topic)
		if err != nil {
			return nil, 0, err
		}
		total, groupIndex := backlog.Epsilon, sm.groupIndexInTopic(group, topic)
		for _, i := range sm.streamIndexesByTopic[topic] {
			total += sm.streams[i].RecordsBetween(sim.Time(sm.spec.Warmup), ends)
		}
		for i := range all {
			x := &all[i]
			healthy, err := sm.sampler.Baseline(sm.ctx, topic, sm.meanPartitionRate(topic, x.start), 0)
			if err != nil {
				return nil, 0, err
			}
			share := min(1-records[k], x.affectedRecords/total)
			mergeWithQuantileDelay(&g.metrics.deliveryLatencyByTopic[k], delivery, x.DeliveryLatencyByGroup[groupIndex], healthy.DeliveryLatencyByGroup[groupIndex], share*float64(delivery.Count())/float64(len(records)))
			records[k] += share
			// A group's lag is that of its worst partition, so time in which several topics are
			// affected counts only once.
			if more := min(1, x.durationNanos/float64(ends.Sub(0)-sm.spec.Warmup)) - time; more > 0 {
				mergeWithQuantileDelay(&g.metrics.lagTime, lag, x.LagTimeByGroup[groupIndex], healthy.LagTimeByGroup[groupIndex], more*float64(lag.Count()))
				time += more
			}
		}
	}
	return records, time, nil
}

// mergeBaselines returns a group's delivery latency and time lag during healthy operation.
func mergeBaselines(baselines []weightedBaseline) (delivery, lag *stats.Sketch) {
	delivery, lag = new(stats.Sketch), new(stats.Sketch)
	for _, b := range baselines {
		delivery.MergeScaled(b.baseline.DeliveryLatency, 1, b.recordCount)
		lag.MergeScaled(b.baseline.LagTime, 1, b.durationNanos)
	}
	return delivery, lag
}

// groupIndexInTopic returns a group's position among the groups that consume a topic.
func (sm *simulation) groupIndexInTopic(group, topic int) (n int) {
	for i := range group {
		if slices.Contains(sm.spec.Groups[i].Topics, topic) {
			n++
		}
	}
	return n
}

// mergeWithQuantileDelay adds the distribution base to the destination sketch, with the given total
// weight. Each quantile of base is first raised by the delay at that quantile, which is the value
// in slow minus the value in fast.
func mergeWithQuantileDelay(to, base, slow, fast *stats.Sketch, weight float64) {
	if base.Count() == 0 {
		return
	}
	if slow.Count() == 0 || fast.Count() == 0 {
		to.MergeScaled(base, 1, weight)
		return
	}
	const points = 200
	at := make([]float64, points)
	for i := range at {
		at[i] = float64(i) / (points - 1)
	}
	usual, more, less := base.Quantiles(at), slow.Quantiles(at), fast.Quantiles(at)
	var delayed stats.Sketch
	for i := range at {
		delayed.Add(int64(usual[i]+max(0, more[i]-less[i])), 1)
	}
	to.MergeScaled(&delayed, 1, weight)
}
