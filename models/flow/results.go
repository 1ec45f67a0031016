package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// buildCounts returns all counts of the run except the broker load. Every record is counted under
// exactly one outcome.
func (sm *simulation) buildCounts() *tally.Counts {
	s := &tally.Counts{Spec: sm.specAt(-1), HasThrottledTimes: true, LoadPhaseDuration: sm.spec.Duration, BrokerFencingCount: roundToInt(sm.fencedBrokerCount), Topics: sm.topicResults, ClusterOperations: sm.clusterOperations}
	sm.markRecoveringTopics()
	unprocessed := sm.unprocessedByProducer()
	for i := range sm.producers {
		s.Producers = append(s.Producers, sm.producerResults(i, unprocessed[i]))
	}
	for _, g := range sm.groups {
		s.Groups = append(s.Groups, g.groupResults(sm.duplicatedWritesByTopic))
	}
	sm.fillWindowResults(s)
	s.Tiered = sm.tieredCounts()
	sm.fillServiceResults(s)
	sm.countMovedSessions(&s.Regions)
	_, last := sm.loadAndRunEnd()
	sm.nodePools.FillNodeMetrics(last, s)
	sm.countUnreadLosses(s)
	sm.fillLossBound(s)
	return s
}

// markRecoveringTopics marks the topics with a replica that is still on its way back into the ISR when the load ends.
func (sm *simulation) markRecoveringTopics() {
	end, _ := sm.loadAndRunEnd()
	for i := range sm.brokerFaults {
		b := &sm.brokerFaults[i]
		if b.downtime == scenario.Forever || b.at >= end || b.outOfSyncTime() <= end.Sub(b.at) {
			continue
		}
		returns := func(x kafka.BrokerID) bool { return slices.Contains(b.brokers, x) && !sm.isPermanentlyDown(x, end) }
		for t := range sm.spec.Topics {
			first := int32(sm.cluster.FirstPartition(t))
			last := first + int32(sm.spec.Topics[t].Partitions)
			hosted := slices.ContainsFunc(sm.cluster.Placement()[first:last], func(replicas []kafka.BrokerID) bool {
				return slices.ContainsFunc(replicas, returns)
			})
			if hosted && sm.topicResults[t].UnderReplicatedTime > 0 && b.outOfSyncTimeOfPartitions(first, last) > end.Sub(b.at) {
				sm.topicResults[t].HasRecoveringReplica = true
			}
		}
	}
}

// isPermanentlyDown reports whether a broker has gone down permanently before the given time.
func (sm *simulation) isPermanentlyDown(broker kafka.BrokerID, before sim.Time) bool {
	return slices.ContainsFunc(sm.brokerFaults, func(b brokerFault) bool {
		return b.downtime == scenario.Forever && b.at < before && slices.Contains(b.brokers, broker)
	})
}

// producerResults assigns each of a producer's records to one final outcome.
func (sm *simulation) producerResults(i int, unprocessed []unprocessedRecords) tally.Producer {
	w, losses := &sm.producers[i], sm.losses[i]
	out := tally.Producer{ByTopic: w.clientCountsByTopic(), Latency: &w.latency}
	if w.backlog != nil {
		out.ThrottledTime = w.backlog.ThrottledTime
	}
	// A mean loss of less than one record must not become a run without losses every time.
	random := rng.New(sm.seed, "producer/"+w.spec.Name, "rounding of losses")
	uniform := random.Float64()
	lostAcked := roundSumsDown(uniform, losses, func(l *recordLosses) float64 { return l.lostAcked })
	unconfirmed := roundKeepingSum(losses, func(l *recordLosses) float64 { return l.lostUnconfirmed })
	truncated := roundSumsDown(uniform, losses, func(l *recordLosses) float64 { return l.truncated })
	phantom := roundKeepingSum(losses, func(l *recordLosses) float64 { return l.writtenButReportedFailed })
	duplicated := roundKeepingSum(losses, func(l *recordLosses) float64 { return l.duplicated })
	deleted := roundKeepingSum(unprocessed, func(u *unprocessedRecords) float64 { return u.deleted })
	skipped := roundKeepingSum(unprocessed, func(u *unprocessedRecords) float64 { return u.skipped })
	pending := roundKeepingSum(unprocessed, func(u *unprocessedRecords) float64 { return u.pending })
	expiredButWritten := roundKeepingSum(losses, func(l *recordLosses) float64 { return l.expiredButWritten })
	neverRead := roundKeepingSum(losses, func(l *recordLosses) float64 { return l.neverRead })
	for k, aborted := range sm.fractionsLostToAborts(i) {
		r := &out.ByTopic[k]
		written := min(expiredButWritten[k], r.LostExpired)
		pending[k] += min(neverRead[k], written)
		r.LostExpired, r.WrittenButReportedFailed = r.LostExpired-written, r.WrittenButReportedFailed+written
		sm.assignOutcomes(r, aborted, &tally.TopicRecords{RecordCounts: tally.RecordCounts{
			LostAcked: lostAcked[k], LostUnconfirmed: unconfirmed[k], Truncated: truncated[k], WrittenButReportedFailed: phantom[k],
			DuplicatedWrites: duplicated[k], LostToRetention: deleted[k], LostSkipped: skipped[k], InFlightAtEnd: pending[k],
		}})
	}
	out.SumTopics()
	return out
}

// assignOutcomes assigns each of a producer's records for one topic to one final outcome. r holds the
// outcomes in the producer, and later those in the brokers and the consumers.
func (sm *simulation) assignOutcomes(r *tally.TopicRecords, abortedFraction float64, later *tally.TopicRecords) {
	left := r.Generated
	take := func(records int64) int64 { // The outcomes are estimated separately, so their sum can exceed the total.
		records = min(records, max(0, left))
		left -= records
		return records
	}
	r.InFlightAtEnd, r.LostExpired, r.LostToFullBuffer = take(r.InFlightAtEnd), take(r.LostExpired), take(r.LostToFullBuffer)
	r.LostToClientCrash = take(r.LostToClientCrash)
	r.Acked, r.Truncated, r.DuplicatedWrites = left, later.Truncated, later.DuplicatedWrites
	r.LostAcked = later.LostAcked
	if sm.priorUptime == 0 { // Cap losses at the acknowledged records, because two incidents may count the same ones.
		r.LostAcked = min(r.LostAcked, r.Acked)
	}
	left -= r.LostAcked
	r.LostUnconfirmed = take(later.LostUnconfirmed)
	aborted := roundToInt(abortedFraction * float64(left))
	r.LostExpired, left = r.LostExpired+aborted, left-aborted
	r.LostToRetention, r.LostSkipped = take(later.LostToRetention), take(later.LostSkipped)
	r.InFlightAtEnd += take(later.InFlightAtEnd)
	expiredInFlight := r.WrittenButReportedFailed
	// A backlog counts its phantom records without regard to incidents, which may expire the same ones.
	r.WrittenButReportedFailed = min(expiredInFlight+later.WrittenButReportedFailed, r.Generated-r.LostToFullBuffer-r.LostExpired)
	r.Delivered, r.Acked = left, r.Acked-min(expiredInFlight, max(0, r.Acked-r.LostAcked))
}

// groupResults returns the consumer group's rebalance, lag and delivery results for the run. Its
// duplicates include the records that were written twice, because it reads both copies.
func (g *consumerGroup) groupResults(duplicatedWritesByTopic []float64) tally.Group {
	v := &g.metrics
	for p := range g.partitions { // End any rebalance pause that is still open, so that it counts until the end of the run.
		if x := &g.partitions[p]; x.ownerIndex == noOwner && x.unownedSince > 0 && x.unownedSince != sim.Never && g.arrivedWhileBlocked(int32(p), g.now) >= 1 {
			v.endRebalancePause(x, g.now)
		}
	}
	out := tally.Group{
		Rebalances: int64(g.membership.RebalanceCount() - v.initialRebalanceCount), LongestRebalancePause: v.longestRebalancePause, HasRebalancePause: v.hadRebalancePause, LagPeak: v.lagPeak,
		LagRecords: &v.lagRecords, LagTime: &v.lagTime, CommittedOffsetLag: &v.committedLag, MemberCountDistribution: &v.memberCountDistribution, TotalMemberRunTime: v.totalMemberUptime,
		ThrottledTime: g.quota.throttledTime, LongestRestore: g.changelog.longestRestore(),
	}
	if g.spec.Delivery == scenario.ExactlyOnce { // Records are processed again only after their transaction was aborted, or after a group_switch.
		for k, rewound := range v.rewoundByTopic {
			v.duplicatesByTopic[k] = min(v.duplicatesByTopic[k], rewound)
		}
	}
	for k, t := range g.spec.Topics {
		out.ConsumptionByTopic = append(out.ConsumptionByTopic, tally.TopicConsumption{DuplicatedRecords: roundToInt(v.duplicatesByTopic[k] + duplicatedWritesByTopic[t]), SupersededRecords: roundToInt(g.supersededRecords(k)), DeliveryLatency: &v.deliveryLatencyByTopic[k]})
	}
	if g.share != nil {
		g.share.addResults(&out)
	}
	g.addFailureResults(out.ConsumptionByTopic)
	return out
}
