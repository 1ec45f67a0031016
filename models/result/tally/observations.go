package tally

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A metricValueList collects the metric values of one run, as a list of result.Observation.
type metricValueList struct{ items []result.Observation }

func (l *metricValueList) addValue(name, label string, v float64) {
	l.addOptionalValue(name, label, v, true)
}

func (l *metricValueList) addCount(name, label string, n int64) {
	l.addOptionalValue(name, label, float64(n), true)
}

func (l *metricValueList) addOptionalValue(name, label string, v float64, observed bool) {
	l.items = append(l.items, result.Observation{Name: name + label, Observed: observed, Value: v})
}

func (l *metricValueList) addUtilization(name, label string, u Utilization) {
	l.addOptionalValue(name, label, u.BusyFraction, u.Known)
}

func (l *metricValueList) addRatio(name, label string, numerator, denominator float64) {
	l.items = append(l.items, result.Observation{
		Name: name + label, Observed: denominator > 0, Numerator: numerator, Denominator: denominator,
	})
}

func (l *metricValueList) addDistribution(name, label string, d *stats.Sketch) {
	o := result.Observation{Name: name + label}
	if d.Count() > 0 {
		o.Observed = true
		o.Distribution = d
	}
	l.items = append(l.items, o)
}

// MetricObservations converts the raw counts of a run to one observation per metric. For a given
// scenario, the observations are always in the same order.
func (c *Counts) MetricObservations() []result.Observation {
	const perEntry = 26 // about the mean of a topic's and a producer's observations; it only sets a capacity
	l := &metricValueList{make([]result.Observation, 0, perEntry*(len(c.Topics)+len(c.Producers)+len(c.Groups)))}
	c.raiseLatencyToPeakLag()
	c.addWorstCaseLossMetrics(l)
	c.addRecordAndRebalanceCounts(l)
	c.addLatencyAndPartitionMetrics(l)
	c.addGroupMetrics(l)
	c.addKubernetesNodeMetrics(l)
	c.addQuotaMetrics(l)
	c.addRegionMetrics(l)
	c.addBrokerMetrics(l)
	c.addCrossZoneMetrics(l)
	c.addCompactionMetrics(l)
	c.addServiceMetrics(l)
	c.addRolloutMetrics(l)
	c.addMaintenanceAndDiskMetrics(l)
	c.addTieredStorageMetrics(l)
	c.addWindowMetrics(l)
	return l.items
}

// UnfinishedActivityWarnings returns a warning for everything that was incomplete when the run ended:
// consumer lag that had not drained, service requests in flight, and cluster operations.
func (c *Counts) UnfinishedActivityWarnings() (warnings []diag.Warning) {
	for g := range c.Groups {
		if c.Groups[g].LagPeak.IsUndrained() {
			warnings = append(warnings, diag.LagNotDrained.Warning(
				"group "+c.Spec.Groups[g].Name+
					" was still behind when the run ended, so its time to catch up (lag.drain) is unknown"))
		}
	}
	for i := range c.RequestCountsByCaller {
		if r := &c.RequestCountsByCaller[i]; result.HasTooManyRequestsInFlight(float64(r.InFlight), float64(r.Total)) {
			warnings = append(warnings, diag.RequestsPending.Warning(
				"requests from "+c.Spec.Requests[i].Name+" were still pending when the run ended "+
					"and are excluded from requests.availability; set a timeout or a longer drain"))
		}
	}
	return slices.Concat(warnings, c.rolloutWarnings(), c.cleanerWarnings(), tiered.QuotaWarnings(c.Spec),
		c.maintenanceAndDiskWarnings())
}

// addWorstCaseLossMetrics adds loss.bound.acked, the worst-case loss of acknowledged records.
func (c *Counts) addWorstCaseLossMetrics(l *metricValueList) {
	c.forEachProducerGrouping(func(label string, sum *recordSum) {
		l.addOptionalValue(metricname.LossBoundAcked, label, float64(sum.MaxPossibleAckedLoss), c.HasMaxPossibleLoss)
	})
}

// A recordSum adds up the records of several producers or topics.
type recordSum struct {
	TopicRecords
	hasSynchronous     bool  // whether a producer waits for each acknowledgement before it sends the next record
	ackedOfSynchronous int64 // acknowledged records of those producers
}

func (s *recordSum) addRecordsOf(p *scenario.Producer, records *TopicRecords) {
	s.add(records)
	if p.Arrivals == scenario.SendAfterAck {
		s.hasSynchronous = true
		s.ackedOfSynchronous += records.Acked
	}
}

// forEachProducerGrouping calls visit with a label and the sum of its records: once for all
// producers, once for each topic, and once for each producer.
func (c *Counts) forEachProducerGrouping(visit func(label string, sum *recordSum)) {
	var all recordSum
	byTopic := make([]recordSum, len(c.Spec.Topics))
	byProducer := make([]recordSum, len(c.Producers))
	for i := range c.Producers {
		parts := c.Producers[i].topicRecords()
		spec := &c.Spec.Producers[i]
		for k := range parts {
			for _, sum := range []*recordSum{&all, &byTopic[spec.TopicIndexes()[k]], &byProducer[i]} {
				sum.addRecordsOf(spec, &parts[k])
			}
		}
	}
	visit("", &all)
	for t, label := range TopicLabels(c.Spec) {
		visit(label, &byTopic[t])
	}
	for i := range byProducer {
		visit(metricname.OfProducer(c.Spec.Producers[i].Name), &byProducer[i])
	}
}

// producerIndices returns the indices of all producers, and those of each topic's producers.
func (c *Counts) producerIndices() (all []int, byTopic [][]int) {
	byTopic = make([][]int, len(c.Spec.Topics))
	for p := range c.Producers {
		all = append(all, p)
		for _, t := range c.Spec.Producers[p].TopicIndexes() {
			byTopic[t] = append(byTopic[t], p)
		}
	}
	return all, byTopic
}

// addRecordAndRebalanceCounts adds the record counts in total, per topic and per producer, and the rebalances of all
// groups combined.
func (c *Counts) addRecordAndRebalanceCounts(l *metricValueList) {
	c.forEachProducerGrouping(func(label string, sum *recordSum) {
		l.addRecordCounts(label, &sum.RecordCounts)
		l.addOptionalValue(metricname.ProduceRate, label, float64(sum.ackedOfSynchronous)/c.LoadPhaseDuration.Seconds(),
			sum.hasSynchronous && c.LoadPhaseDuration > 0)
		if label == "" {
			c.addRebalanceMetrics(l, "", 0, len(c.Groups))
		}
	})
}

func (l *metricValueList) addRecordCounts(label string, r *RecordCounts) {
	l.addCount(metricname.RecordsGenerated, label, r.Generated)
	l.addCount(metricname.RecordsAcked, label, r.Acked)
	l.addCount(metricname.RecordsDelivered, label, r.Delivered)
	l.addCount(metricname.RecordsLostAcked, label, r.LostAcked)
	l.addCount(metricname.RecordsLostBuffer, label, r.LostToFullBuffer)
	l.addCount(metricname.RecordsLostExpired, label, r.LostExpired)
	l.addCount(metricname.RecordsLostUnconfirmed, label, r.LostUnconfirmed)
	l.addCount(metricname.RecordsLostClientCrash, label, r.LostToClientCrash)
	l.addCount(metricname.RecordsLostRetention, label, r.LostToRetention)
	l.addCount(metricname.RecordsLostSkipped, label, r.LostSkipped)
	l.addCount(metricname.RecordsInFlightAtEnd, label, r.InFlightAtEnd)
	l.addCount(metricname.RecordsTruncated, label, r.Truncated)
	l.addCount(metricname.RecordsPhantom, label, r.WrittenButReportedFailed)
	l.addCount(metricname.RecordsDuplicatedProduced, label, r.DuplicatedWrites)
	l.addRatio(metricname.ProduceSuccess, label,
		float64(r.Generated-r.LostToFullBuffer-r.LostExpired-r.WrittenButReportedFailed), float64(r.Generated))
}

// addRebalanceMetrics adds the total number of rebalances and the longest rebalance pause of the groups in the range
// [from, to). Without a pause, that is 0 unless a group reads none of its records, as one that never starts.
// A share group has no such figure, because its partitions have no owner.
func (c *Counts) addRebalanceMetrics(l *metricValueList, label string, from, to int) {
	hasDeliveries := func(t TopicConsumption) bool { return t.DeliveryLatency.Count() > 0 }
	var count int64
	var pause time.Duration
	var hasPause, hasReader, hasStuckGroup bool
	for i := from; i < to; i++ {
		g := &c.Groups[i]
		count += g.Rebalances
		pause = max(pause, g.LongestRebalancePause)
		hasPause = hasPause || g.HasRebalancePause

		switch {
		case c.Spec.Groups[i].IsShareGroup():
		case slices.ContainsFunc(g.ConsumptionByTopic, hasDeliveries):
			hasReader = true
		case g.LagRecords.Max() > 0:
			hasStuckGroup = true
		}
	}

	l.addCount(metricname.Rebalances, label, count)
	l.addOptionalValue(metricname.RebalancePause, label, pause.Seconds(), hasPause || (hasReader && !hasStuckGroup))
}

// addLatencyAndPartitionMetrics adds the latency, consumption, stall, fencing and election metrics,
// both overall and per topic or producer.
func (c *Counts) addLatencyAndPartitionMetrics(l *metricValueList) {
	spec := c.Spec
	all, producersByTopic := c.producerIndices()
	l.addDistribution(metricname.ProduceLatency, "", c.mergedProduceLatency(all))
	allConsumption, byTopic := c.consumptionByTopic()
	l.addConsumptionMetrics("", allConsumption)
	l.addCount(metricname.Fencings, "", c.BrokerFencingCount)
	c.addPartitionMetrics(l, "", 0, len(c.Topics))
	for t, label := range TopicLabels(spec) {
		c.addPartitionMetrics(l, label, t, t+1)
		l.addConsumptionMetrics(label, byTopic[t])
		l.addDistribution(metricname.ProduceLatency, label, c.mergedProduceLatency(producersByTopic[t]))
	}
	for p := range spec.Producers {
		l.addDistribution(metricname.ProduceLatency, metricname.OfProducer(spec.Producers[p].Name),
			c.Producers[p].Latency)
	}
}

func (c *Counts) mergedProduceLatency(producers []int) *stats.Sketch {
	sum := new(stats.Sketch)
	for _, p := range producers {
		sum.Merge(c.Producers[p].Latency)
	}
	return sum
}

// consumptionByTopic returns the consumption counts of all groups, both as one list and grouped by
// topic.
func (c *Counts) consumptionByTopic() (all []TopicConsumption, byTopic [][]TopicConsumption) {
	byTopic = make([][]TopicConsumption, len(c.Spec.Topics))
	for g := range c.Groups {
		for k, r := range c.Groups[g].ConsumptionByTopic {
			t := c.Spec.Groups[g].Topics[k]
			all = append(all, r)
			byTopic[t] = append(byTopic[t], r)
		}
	}
	return all, byTopic
}

// addConsumptionMetrics adds the duplicate, ordering, retry and delivery latency metrics, aggregated over
// the given consumption counts.
func (l *metricValueList) addConsumptionMetrics(label string, consumption []TopicConsumption) {
	duplicated := int64(0)
	outOfOrder := int64(0)
	delivery := new(stats.Sketch)
	retried := int64(0)
	dead := int64(0)
	canFail := false
	for i := range consumption {
		retried += consumption[i].RetriedRecords
		dead += consumption[i].DeadLetteredRecords
		canFail = canFail || consumption[i].CanProcessingFail
		duplicated += consumption[i].DuplicatedRecords
		outOfOrder += consumption[i].OutOfOrderRecords
		delivery.Merge(consumption[i].DeliveryLatency)
	}
	l.addCount(metricname.RecordsDuplicatedConsumed, label, duplicated)
	l.addCount(metricname.RecordsOutOfOrder, label, outOfOrder)
	l.addOptionalValue(metricname.RecordsRetried, label, float64(retried), canFail)
	l.addOptionalValue(metricname.RecordsDeadLettered, label, float64(dead), canFail)
	l.addDistribution(metricname.DeliveryLatency, label, delivery)
}

// totalPartitionLifetimeNanos returns how long a topic's partitions existed during the load phase, in ns
// summed over the partitions. It accounts for partitions that are added during the run.
func (c *Counts) totalPartitionLifetimeNanos(topic int) float64 {
	var expansions []*scenario.Fault
	for i := range c.Spec.Faults {
		if f := &c.Spec.Faults[i]; f.Kind == scenario.AddPartitions && f.Topic == topic {
			expansions = append(expansions, f)
		}
	}
	slices.SortStableFunc(expansions, func(a, b *scenario.Fault) int { return cmp.Compare(a.At, b.At) })
	count := c.Spec.Topics[topic].Partitions
	sum := float64(c.LoadPhaseDuration) * float64(count)
	for _, f := range expansions {
		added := max(0, f.Partitions-count)
		sum += float64(max(0, c.LoadPhaseDuration-f.At)) * float64(added)
		count += added
	}
	return sum
}

// addPartitionMetrics adds the availability, election and ISR metrics, aggregated over the topics
// with indices in [from, to).
func (c *Counts) addPartitionMetrics(l *metricValueList, label string, from, to int) {
	var sum Topic
	failover := new(stats.Sketch)
	totalTime := 0.0
	for t := from; t < to; t++ {
		x := &c.Topics[t]
		sum.CleanElections += x.CleanElections
		sum.UncleanElections += x.UncleanElections
		sum.ISRShrinks += x.ISRShrinks
		sum.ISRExpands += x.ISRExpands
		sum.LongestProduceStall = max(sum.LongestProduceStall, x.LongestProduceStall)
		sum.LongestPendingFailover = max(sum.LongestPendingFailover, x.LongestPendingFailover)
		sum.LeaderlessTime += x.LeaderlessTime
		sum.UnderReplicatedTime += x.UnderReplicatedTime
		sum.HasRecoveringReplica = sum.HasRecoveringReplica || x.HasRecoveringReplica
		sum.UnderMinISRTime += x.UnderMinISRTime
		sum.UnavailableTime += x.UnavailableTime
		failover.Merge(x.FailoverTimes)
		totalTime += c.totalPartitionLifetimeNanos(t)
	}
	l.addValue(metricname.ProduceStall, label, sum.LongestProduceStall.Seconds())
	l.addRatio(metricname.ProduceAvailability, label, totalTime-float64(sum.UnavailableTime), totalTime)
	l.addValue(metricname.LeaderlessTime, label, sum.LeaderlessTime.Seconds())
	l.addValue(metricname.UnderReplicatedTime, label, sum.UnderReplicatedTime.Seconds())
	l.markLastUnfinished(sum.UnderReplicatedTime, sum.HasRecoveringReplica)
	l.addValue(metricname.UnderMinISRTime, label, sum.UnderMinISRTime.Seconds())
	l.addCount(metricname.ElectionsClean, label, sum.CleanElections)
	l.addCount(metricname.ElectionsUnclean, label, sum.UncleanElections)
	l.addCount(metricname.ISRShrinks, label, sum.ISRShrinks)
	l.addCount(metricname.ISRExpands, label, sum.ISRExpands)
	l.addDistribution(metricname.LeaderFailover, label, failover)
	l.markLastUnfinished(sum.LongestPendingFailover, sum.LongestPendingFailover > 0)
}

// addGroupMetrics adds the metrics of each consumer group, and overall values for all groups.
// Depending on the metric, the overall value is that of the worst group, the merged distribution of
// all groups, or their sum.
func (c *Counts) addGroupMetrics(l *metricValueList) {
	l.addDistribution(metricname.LagRecords, "", c.groupSketchWithLargestMax(func(g *Group) *stats.Sketch {
		return g.LagRecords
	}))
	l.addDistribution(metricname.LagTime, "", c.groupSketchWithLargestMax(func(g *Group) *stats.Sketch {
		return g.LagTime
	}))
	l.addDistribution(metricname.LagCommitted, "",
		c.groupSketchWithLargestMax(func(g *Group) *stats.Sketch { return g.CommittedOffsetLag }))
	drain := time.Duration(0)
	drained := false
	undrained := false
	used := time.Duration(0)
	members := new(stats.Sketch)
	for i := range c.Groups {
		g := &c.Groups[i]
		if d, ok := g.LagPeak.DrainTime(); ok {
			drain = max(drain, d)
			drained = true
		}
		// The overall lag drain time is unknown if any group's lag has not drained.
		undrained = undrained || g.LagPeak.IsUndrained()
		used += c.totalPodRunTime(i)
		members.Merge(g.MemberCountDistribution)
	}
	l.addOptionalValue(metricname.LagDrain, "", drain.Seconds(), drained && !undrained)
	for i := range c.Groups {
		l.markLastUnfinished(c.Groups[i].LagPeak.TimeSincePeak(), c.Groups[i].LagPeak.IsUndrained())
	}
	l.addDistribution(metricname.ConsumersMembers, "", members)
	l.addValue(metricname.ConsumersTime, "", used.Seconds())
	for i := range c.Groups {
		g := &c.Groups[i]
		label := metricname.OfGroup(c.Spec.Groups[i].Name)
		c.addRebalanceMetrics(l, label, i, i+1)
		l.addConsumptionMetrics(label, g.ConsumptionByTopic)
		l.addDistribution(metricname.LagRecords, label, g.LagRecords)
		l.addDistribution(metricname.LagTime, label, g.LagTime)
		l.addDistribution(metricname.LagCommitted, label, g.CommittedOffsetLag)
		d, ok := g.LagPeak.DrainTime()
		l.addOptionalValue(metricname.LagDrain, label, d.Seconds(), ok)
		l.markLastUnfinished(g.LagPeak.TimeSincePeak(), g.LagPeak.IsUndrained())
		l.addDistribution(metricname.ConsumersMembers, label, g.MemberCountDistribution)
		l.addValue(metricname.ConsumersTime, label, c.totalPodRunTime(i).Seconds())
	}
}

// totalPodRunTime returns the total time for which a group's pods ran.
func (c *Counts) totalPodRunTime(group int) time.Duration {
	return c.Groups[group].TotalMemberRunTime / time.Duration(c.Spec.Groups[group].ConsumersPerPod())
}

// groupSketchWithLargestMax calls sketchOf for each consumer group and returns the sketch with the
// largest maximum.
func (c *Counts) groupSketchWithLargestMax(sketchOf func(g *Group) *stats.Sketch) *stats.Sketch {
	var worst *stats.Sketch
	for i := range c.Groups {
		if d := sketchOf(&c.Groups[i]); d.Count() > 0 && (worst.Count() == 0 || d.Max() > worst.Max()) {
			worst = d
		}
	}
	return worst
}

func (c *Counts) addBrokerMetrics(l *metricValueList) {
	merge := func(sketchOf func(b *Broker) *stats.Sketch) *stats.Sketch {
		sum := new(stats.Sketch)
		for i := range c.Brokers {
			sum.Merge(sketchOf(&c.Brokers[i]))
		}
		return sum
	}
	l.addDistribution(metricname.NetworkIn, "", merge(func(b *Broker) *stats.Sketch {
		return b.NetworkInBytesPerSecond
	}))
	l.addDistribution(metricname.NetworkOut, "", merge(func(b *Broker) *stats.Sketch {
		return b.NetworkOutBytesPerSecond
	}))
	l.addDistribution(metricname.DiskWrite, "", merge(func(b *Broker) *stats.Sketch {
		return b.DiskWriteBytesPerSecond
	}))
	l.addUtilization(metricname.BrokerUtilization, "", c.MeanUtilization)
	for _, r := range c.UtilizationByResource {
		l.addUtilization(metricname.BrokerUtilization, metricname.OfResource(r.Name), r.MeanUtilization)
	}
	l.addUtilization(metricname.BrokerUtilizationPeak, "", c.PeakUtilization)
	for _, r := range c.UtilizationByResource {
		l.addUtilization(metricname.BrokerUtilizationPeak, metricname.OfResource(r.Name), r.PeakUtilization)
	}
	labels := brokerLabels(c.Spec)
	for i := range c.Brokers {
		b := &c.Brokers[i]
		label := labels[i]
		l.addUtilization(metricname.BrokerUtilization, label, b.MeanUtilization)
		l.addUtilization(metricname.BrokerUtilizationPeak, label, b.PeakUtilization)
		l.addDistribution(metricname.NetworkIn, label, b.NetworkInBytesPerSecond)
		l.addDistribution(metricname.NetworkOut, label, b.NetworkOutBytesPerSecond)
		l.addDistribution(metricname.DiskWrite, label, b.DiskWriteBytesPerSecond)
	}
}
