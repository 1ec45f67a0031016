package incidents

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// applyIncidentOutcome applies an incident's outcome from the batch model to a set of equally affected
// partitions. othersWritable is the time after which the topic's other partitions accept writes.
func (st *Stage) applyIncidentOutcome(
	at sim.Time, class *partitionClass, o *impact.Outcome, othersWritable time.Duration, draw int,
) {
	_, last := st.LoadAndRunEnd()
	slowest := o.UnderReplicatedTime
	if waited := last.Sub(at) - o.LeaderlessDelay; o.LeaderlessTime >= waited {
		st.Effects.RaisePendingFailover(class.topicIndex, waited)
	}
	st.limitUnhealthyTimesToLoad(at, o)
	limitStallsToRun(o, last.Sub(at))
	st.countUnhealthyPartitions(at, class, o)
	class.stallCause = st.stallCauseOf(at, o, st.Cluster.Replicas(class.partitions[0]))
	for _, stall := range o.ProduceStalls() {
		reroute := st.rerouteTimesFor(at, class, o, stall, othersWritable)
		recovery := stallRecovery{
			cause: class.stallCause, keepsLeader: class.placement[0] == 0, outcome: o, incidentStart: at,
		}
		if stall == o.ProduceStall {
			st.addFailedSends(at, class, o, st.rerouteTimesFor(at, class, o, o.Outage(), othersWritable))
		}
		for _, p := range class.partitions {
			recovery.requests = st.pendingRequestsOf(p, at.Add(stall.From), recovery.keepsLeader, o.UnderMinISRTime > 0)
			gap := timespan.Span{From: at.Add(stall.From), To: at.Add(stall.To)}
			st.stallPartition(p, gap, reroute, recovery)
		}
	}
	st.countExpiredAppends(at, class, o)
	shrinkAt := at.Add(o.ISRShrinkDelay)
	st.explainFollowers(at, class, o)
	for i, p := range class.partitions {
		outcome := o
		if class.timesInSyncBeforeSlowest != nil && slowest != scenario.Forever {
			outcome = new(*o)
			own := max(slowest-class.timesInSyncBeforeSlowest[i], o.UnderMinISRTime)
			outcome.UnderReplicatedTime = min(o.UnderReplicatedTime, own)
		}
		st.Effects.RecordUnhealthy(effects.UnderReplicated, shrinkAt, outcome.UnderReplicatedTime, p)
		lost := st.countLosses(p, class, at, o)
		st.addReadOutages(p, at, outcome, class.stallCause, draw)
		st.Effects.SetLostRecords(p, lost)
	}
}

// countLosses counts the records that an outcome loses or duplicates in one partition of a class. It returns the
// acknowledged records that are lost.
func (st *Stage) countLosses(p int32, class *partitionClass, at sim.Time, o *impact.Outcome) float64 {
	weight := st.relativeRateOf(p, at) // The outcome is that of a partition with the mean rate.
	lost := float64(weight * o.LostAckedRecords)
	truncated := float64(weight * o.TruncatedRecords)
	tail := float64(weight * st.unreplicatedRecords(o))
	times := effects.LossTimes{
		Start:     at,
		LastWrite: at.Add(max(0, o.UnderReplicatedTime-o.LeaderlessTime)),
		LastRead:  at.Add(o.LastReadDelay),
	}

	ways := waysInRun(o, at)
	isWipe := ways.Truncated.Has(way.DiskLoss) || ways.LostUnconfirmed.Has(way.DiskLoss)
	if isWipe {
		times.WipedLogAge = st.logAgeAt(class.topicIndex, at)
	}

	ways.LostAcked = ways.LostAcked.ScaledTo(lost)
	ways.Truncated = ways.Truncated.ScaledTo(truncated)
	ways.LostAcked.Merge(way.Of(way.UnreplicatedTail, tail, at.Sub(0)))
	ways.Truncated.Merge(way.Of(way.UnreplicatedTail, tail, at.Sub(0)))
	st.Effects.DistributeLosses(p, class.ackedRecordsSafeByStream, times, effects.RecordLosses{
		LostAcked: lost + tail, Truncated: truncated + tail,
		WrittenButReportedFailed: o.PhantomRecords, Duplicated: o.DuplicatedRecords,
	}, ways)
	st.Effects.DistributeUnconfirmedLosses(p, times, weight*o.LostAcksZeroRecords, ways.LostUnconfirmed)
	if isWipe {
		st.Effects.NoteWipe(p, at)
	}
	return lost + tail
}

// logAgeAt returns the age of a topic's oldest records in the samples of an incident.
func (st *Stage) logAgeAt(topic int, at sim.Time) time.Duration {
	return min(st.PriorUptime+at.Sub(0), st.Spec.Topics[topic].Config.RetentionTime)
}

// relativeRateOf returns a partition's rate as a multiple of the mean of its topic. Only keys make it differ from 1.
func (st *Stage) relativeRateOf(p int32, at sim.Time) float64 {
	topic, number := st.Cluster.TopicOf(p)
	var own, mean float64
	for _, i := range st.StreamIndexesByTopic[topic] {
		s := &st.Streams[i]
		rate := s.RateAt(at)
		mean += rate
		if st.Spec.Producers[s.ProducerIndex].Keys.Count > 0 {
			rate = float64(rate * s.RecordFractionOfPartition(number) * float64(st.Spec.Topics[topic].Partitions))
		}
		own += rate
	}
	if mean == 0 {
		return 1
	}
	return own / mean
}

// waysInRun returns the ways of an incident that begins at the given time, on the clock of the run.
func waysInRun(o *impact.Outcome, at sim.Time) way.Writes {
	return o.Ways.Retimed(func(since time.Duration) time.Duration { return at.Add(since).Sub(0) })
}

// limitStallsToRun ends the write stalls of an outcome just after the remaining time of the run, so that
// their records still count as pending.
func limitStallsToRun(o *impact.Outcome, remaining time.Duration) {
	o.ProduceStall.To = min(o.ProduceStall.To, remaining+1)
	o.OtherProduceStalls = slices.DeleteFunc(o.OtherProduceStalls, func(s impact.TimeInterval) bool {
		return s.From >= remaining
	})
	for i := range o.OtherProduceStalls {
		o.OtherProduceStalls[i].To = min(o.OtherProduceStalls[i].To, remaining+1)
	}
}

// advanceForShutdown returns when producers learn that a class of partitions has no leader, given the
// start of the stall and the time that applies if the leader's session must expire first. A broker that
// shuts down gives up its partitions at once.
func (st *Stage) advanceForShutdown(class *partitionClass, stalledAt, afterSession sim.Time) sim.Time {
	session := st.Spec.Clusters[st.Spec.Topics[class.topicIndex].Cluster].Config.SessionTimeout
	isShutdown := func(b faults.BrokerFault) bool {
		return b.Kind == scenario.BrokerStop && b.At.Sub(stalledAt).Abs() <= classify.ControllerHeartbeatWait &&
			b.AffectsAnyBroker(st.Cluster.Replicas(class.partitions[0]))
	}
	if afterSession > stalledAt.Add(session+setup.MetadataRefreshDelay+classify.ControllerHeartbeatWait) ||
		!slices.ContainsFunc(st.Faults.BrokerFaults(), isShutdown) {
		return afterSession
	}
	return stalledAt.Add(setup.MetadataRefreshDelay)
}

// A stallRecovery describes how the instances of a producer get past a sampled stall.
type stallRecovery struct {
	keepsLeader   bool // whether the leader only waits for a follower
	requests      effects.PendingRequests
	cause         *breakdown.Cause
	outcome       *impact.Outcome // of the incident that has the stall
	incidentStart sim.Time
}

// stallPartition records that writes to a partition were not acknowledged during the period gap,
// and the longest wait of a record. others holds the times at which producers
// without keys switch to other partitions.
func (st *Stage) stallPartition(p int32, gap timespan.Span, others partitionRerouteTimes, recovery stallRecovery) {
	topic, number := st.Cluster.TopicOf(p)
	for _, i := range st.StreamIndexesByTopic[topic] {
		s := &st.Streams[i]
		until := gap.To
		waited := st.Faults.LongestWaitBetweenCrashes(s, gap)
		if reroute := others.rerouteTimeFor(&st.Spec.Producers[s.ProducerIndex]); reroute < gap.To {
			until = reroute
			if limit := s.Config.DeliveryTimeout; limit != scenario.Forever {
				waited = waited.Capped(until.Sub(st.MeasuredPartOf(gap).From) + limit)
			}
		}
		waiting := gap // without the records of addFailedSends
		failed, _ := st.failurePeriod(s, recovery.incidentStart, recovery.outcome)
		if failed.To > failed.From && failed.Overlaps(gap) {
			waiting.From = min(gap.To, failed.To)
			until = max(until, waiting.From)
		}
		st.Effects.AddWriteStall(effects.StreamStall{
			Span:                  waiting,
			StallsNewRecordsUntil: until,
			StreamIndex:           i,
			RecordFraction:        s.RecordFractionOfPartition(number),
			Kind:                  effects.WaitsInBuffer,
			KeepsLeader:           recovery.keepsLeader,
			PartitionNumber:       number,
			Requests:              recovery.requests,
			Cause:                 recovery.cause,
		})
		if s.IsRerouted { // The records may go to another cluster, which package producers handles later.
			continue
		}
		if s.ForwardingGroupIndex != setup.NoIndex {
			held := st.Faults.WaitOfForwardedRecords(s, number, s.RecordFractionOfPartition(number), gap)
			if held.Length() < waited.Length() {
				waited = held
			}
		}
		st.Effects.RaiseLongestStall(s, waited, recovery.cause)
	}
}

// pendingRequestsOf returns the unanswered requests for a partition whose stall begins at the given time.
func (st *Stage) pendingRequestsOf(p int32, at sim.Time, keepsLeader, isBelowMinISR bool) effects.PendingRequests {
	if b := st.leaderFaultAt(p, at); !keepsLeader && (b == nil || !b.IsSilent()) {
		return effects.PendingRequests{}
	}
	topic, _ := st.Cluster.TopicOf(p)
	cluster := st.Spec.Topics[topic].Cluster
	down := faults.CountDownBrokers(&st.Cluster, cluster, st.Faults.BrokerFaults(), at.Add(-setup.MetadataRefreshDelay))
	return effects.PendingRequests{
		Brokers: len(st.Spec.Clusters[cluster].Brokers) - down, AreResent: keepsLeader && !isBelowMinISR,
	}
}

// leaderFaultAt returns the fault of a partition's leader with which a stall begins, or nil.
func (st *Stage) leaderFaultAt(p int32, stalledAt sim.Time) *faults.BrokerFault {
	for i := range st.Faults.BrokerFaults() {
		b := &st.Faults.BrokerFaults()[i]
		if b.At.Sub(stalledAt).Abs() <= setup.MetadataRefreshDelay &&
			slices.Contains(b.Brokers, st.Cluster.LeaderAt(p, b.At)) {
			return b
		}
	}
	return nil
}
