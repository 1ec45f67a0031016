package incidents

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// applyIncident samples the impact of an incident from the batch model and applies it to each
// affected topic.
func (st *Stage) applyIncident(x *Incident) error {
	draw := st.pickIncidentSampleIndex()
	fencingsCounted, err := st.applyIncidentToTopics(x, draw, false, func(int) bool { return true })
	if err != nil {
		return err
	}
	isSpared := func(topic int) bool { return st.sparesWritesTo(x, topic) }
	for i := range x.withoutPartitions {
		if _, err := st.applyIncidentToTopics(&x.withoutPartitions[i], draw, fencingsCounted, isSpared); err != nil {
			return err
		}
	}
	st.Cluster.SetPlacementToTime(x.BrokerFaults[0].At)
	return st.sampleCoordinatorOutages(x, draw)
}

// applyIncidentToTopics applies an incident to the selected topics, and reports whether its fenced brokers have
// been counted.
func (st *Stage) applyIncidentToTopics(x *Incident, draw int, fencingsCounted bool, isSelected func(topic int) bool) (bool, error) {
	at := x.BrokerFaults[0].At
	st.Cluster.SetPlacementToTime(at)
	classes, replicaCounts := x.ClassifyPartitions(&st.Cluster)
	classes = slices.DeleteFunc(classes, func(c AffectedPartitionSet) bool { return !isSelected(c.topicIndex) })
	for len(classes) > 0 {
		topic, n := classes[0].topicIndex, 1
		for n < len(classes) && classes[n].topicIndex == topic {
			n++
		}
		first := int32(st.Cluster.FirstPartition(topic))
		end := first + int32(st.Spec.Topics[topic].Partitions)
		st.placeClientsOfTopic(x, topic)
		faults, brokers := x.BatchModelFaults(replicaCounts, first, end)
		request := impact.Incident{
			TopicIndex: topic, Faults: faults, AffectedBrokerCount: brokers,
			RatePerPartition: st.MeanPartitionRate(topic, at),
			LogAge:           min(st.PriorUptime+at.Sub(0), st.Spec.Topics[topic].Config.RetentionTime),
			Rack:             x.firstFailedRack(&st.Cluster),
		}
		request.PlacementClasses, request.AffectedLeaderFraction = st.affectedPlacementClasses(classes[:n])
		request.PartitionsPerLeader = st.partitionsPerLeader(x, classes[:n])
		st.applyTopicHistory(&request, x)
		request.StartsWithFirstController, request.ClientAge = x.context != nil, at.Sub(0)
		sample := topicSample{
			request: request, replicaCounts: replicaCounts, classes: classes[:n], draw: draw,
			firstWriteStall: len(st.Effects.WriteStalls()),
		}
		if len(faults) > 0 && !st.sparesWritesTo(x, topic) { // A network partition may affect only some clients.
			if err := st.applyIncidentToTopic(x, &sample, !fencingsCounted); err != nil {
				return false, err
			}
			fencingsCounted = true
		}
		if err := st.applyClientPartitions(x, &sample); err != nil {
			return false, err
		}
		classes = classes[n:]
	}
	return fencingsCounted, nil
}

// applyIncidentToTopic samples the impact of an incident on one topic, stores it in t and applies it.
func (st *Stage) applyIncidentToTopic(x *Incident, t *topicSample, countsFencings bool) error {
	at, request, classes, draw := x.BrokerFaults[0].At, t.request, t.classes, t.draw
	first := int32(st.Cluster.FirstPartition(request.TopicIndex))
	end := first + int32(st.Spec.Topics[request.TopicIndex].Partitions)
	if st.firstIncident == nil {
		st.firstIncident = &SampledIncident{request, draw}
	}
	outcomes, err := st.Sampler.Outcomes(st.Ctx, request, draw)
	if err != nil {
		return err
	}
	st.recordIncident(SampledIncident{request, draw}, outcomes)
	if countsFencings {
		fencings, err := st.Sampler.FencedBrokerCount(st.Ctx, request, draw)
		if err != nil {
			return err
		}
		st.fencedBrokerCount += float64(fencings) * float64(x.brokerCount()) / float64(max(1, request.AffectedBrokerCount))
	}
	for i := range outcomes {
		st.markSafeStreams(x, &classes[i])
		classes[i].timesInSyncBeforeSlowest = x.timesInSyncBeforeSlowest(&st.Cluster, classes[i].partitions, first, end)
	}
	if err := st.resampleOfflinePartitions(x, &request, t.replicaCounts, classes, outcomes, draw); err != nil {
		return err
	}
	for i := range outcomes {
		x.adjustOutcome(classes[i].partitions, &outcomes[i])
		st.applyIncidentOutcome(at, &classes[i], &outcomes[i], st.timeUntilOthersWritable(classes, outcomes, i), draw)
		st.addIncidentReplicaStalls(x, &classes[i], t.replicaCounts, &outcomes[i])
		st.blockReadsUntilRunEnds(x, &classes[i], outcomes[i].ProduceStall)
	}
	st.applyHeadOfLineBlocking(at, classes, outcomes)
	st.stallExactlyOnceGroups(at, classes, outcomes)
	st.recordMarkerOutages(x, classes, outcomes)
	st.electInterimLeaders(x, classes, outcomes)
	st.recordClusterOutage(x, outcomes)
	st.recordFailover(x, outcomes)
	t.outcomes = outcomes
	return nil
}

// affectedPlacementClasses returns the replica placement patterns of a topic's affected partitions,
// and the fraction of the topic's partitions whose leader fails.
func (st *Stage) affectedPlacementClasses(classes []AffectedPartitionSet) (affected []impact.PlacementClass, ledFraction float64) {
	for i := range classes {
		c := &classes[i]
		if affected = append(affected, c.placement); c.placement[0] != 0 {
			ledFraction += float64(len(c.partitions)) / float64(st.Spec.Topics[c.topicIndex].Partitions)
		}
	}
	return affected, ledFraction
}

// timeUntilOthersWritable returns how long after an incident's start a topic accepts writes in any
// partition outside classes[one]. It returns 0 if the topic has an unaffected partition.
func (st *Stage) timeUntilOthersWritable(classes []AffectedPartitionSet, outcomes []impact.Outcome, one int) time.Duration {
	affected, soonest := 0, scenario.Forever
	for i := range classes {
		affected += len(classes[i].partitions)
		if i != one {
			soonest = min(soonest, outcomes[i].ProduceStall.To)
		}
	}
	if affected < st.createdPartitionCount(classes[one].topicIndex) {
		return 0
	}
	return soonest
}

// applyIncidentOutcome applies an incident's outcome from the batch model to a set of equally affected
// partitions. othersWritable is the time after which the topic's other partitions accept writes.
func (st *Stage) applyIncidentOutcome(
	at sim.Time, class *AffectedPartitionSet, o *impact.Outcome, othersWritable time.Duration, draw int,
) {
	t, n := &st.Effects.TopicResults()[class.topicIndex], float64(len(class.partitions))
	loadEnd, last := st.LoadAndRunEnd()
	slowest := o.UnderReplicatedTime
	if o.LeaderlessTime >= last.Sub(at) {
		t.LongestPendingFailover = max(t.LongestPendingFailover, last.Sub(at))
	}
	for _, x := range []struct {
		lasts *time.Duration
		after time.Duration
	}{{&o.LeaderlessTime, 0}, {&o.UnavailableTime, 0}, {&o.UnderReplicatedTime, o.ISRShrinkDelay}, {
		&o.UnderMinISRTime, o.ISRShrinkDelay,
	}} {
		*x.lasts = min(*x.lasts, max(0, loadEnd.Sub(at)-x.after)) // Count even a permanent outage only until the load ends.
	}
	limitStallsToRun(o, last.Sub(at))
	t.LeaderlessTime += timespan.Scale(o.LeaderlessTime, n) - st.leaderlessCountedUntil.addAndReturnOverlap(class.partitions,
		at, o.LeaderlessTime)
	t.UnderMinISRTime += timespan.Scale(o.UnderMinISRTime, n) -
		st.underMinISRCountedUntil.addAndReturnOverlap(class.partitions, at.Add(o.ISRShrinkDelay), o.UnderMinISRTime)
	t.UnavailableTime += timespan.Scale(o.UnavailableTime, n) -
		st.unavailableCountedUntil.addAndReturnOverlap(class.partitions, at, o.UnavailableTime)
	if o.FailoverTime > 0 {
		t.FailoverTimes.Add(int64(o.FailoverTime), uint64(len(class.partitions)))
	}
	t.CleanElections += rounding.ToInt(o.CleanElections * n)
	t.UncleanElections += rounding.ToInt(o.UncleanElections * n)
	t.ISRShrinks += rounding.ToInt(o.ISRShrinks * n)
	t.ISRExpands += rounding.ToInt(o.ISRExpands * n)
	st.Effects.RecordUnhealthyPartitions(tally.LeaderlessSeriesIndex, at, o.LeaderlessTime, len(class.partitions))
	st.Effects.RecordUnhealthyPartitions(st.SeriesLayout.UnderMinISRSeriesIndex(), at.Add(o.ISRShrinkDelay),
		o.UnderMinISRTime, len(class.partitions))
	for _, stall := range o.ProduceStalls() {
		reroute := st.rerouteTimesFor(at, class, o, stall, othersWritable)
		recovery := stallRecovery{keepsLeader: class.placement[0] == 0, slack: st.timeoutSlack(at, class, o, stall)}
		if stall == o.ProduceStall {
			recovery.flushStarts = o.Backlog.FlushStarts
		}
		reroute.leaderlessAt = st.advanceForShutdown(class, at.Add(stall.From), reroute.leaderlessAt)
		for _, p := range class.partitions {
			recovery.lostUntil = st.leaderMachineLostUntil(p, at.Add(stall.From))
			recovery.requests = st.pendingRequestsOf(p, at.Add(stall.From), recovery.keepsLeader, o.UnderMinISRTime > 0)
			t.LongestProduceStall = max(t.LongestProduceStall,
				st.stallPartition(p, timespan.Span{From: at.Add(stall.From), To: at.Add(stall.To)}, reroute, recovery))
		}
	}
	st.countExpiredAppends(at, class, o)
	for i, p := range class.partitions {
		outcome := o
		if class.timesInSyncBeforeSlowest != nil && slowest != scenario.Forever {
			outcome = new(*o)
			outcome.UnderReplicatedTime = min(o.UnderReplicatedTime,
				max(slowest-class.timesInSyncBeforeSlowest[i], o.UnderMinISRTime))
		}
		t.UnderReplicatedTime += outcome.UnderReplicatedTime
		st.Effects.RecordUnhealthyPartitions(tally.UnderReplicatedSeriesIndex, at.Add(o.ISRShrinkDelay),
			outcome.UnderReplicatedTime, 1)
		tail := float64(o.UnreplicatedRecords.DrawRecordCount(st.random.Float64()))
		st.Effects.DistributeLosses(p, class.ackedRecordsSafeByStream, at,
			at.Add(max(0, o.UnderReplicatedTime-o.LeaderlessTime)), effects.RecordLosses{
				LostAcked: o.LostAckedRecords + tail, Truncated: o.TruncatedRecords + tail,
				WrittenButReportedFailed: o.PhantomRecords, Duplicated: o.DuplicatedRecords,
			})
		st.Effects.DistributeUnconfirmedLosses(p, at, o.LostAcksZeroRecords)
		st.AddReadOutages(p, at, outcome, draw, st.timeoutSlack(at, class, o, o.ProduceStall))
	}
}

// limitStallsToRun ends the write stalls of an outcome just after the remaining time of the run, so that
// their records still count as pending.
func limitStallsToRun(o *impact.Outcome, remaining time.Duration) {
	o.ProduceStall.To = min(o.ProduceStall.To, remaining+1)
	o.OtherProduceStalls = slices.DeleteFunc(o.OtherProduceStalls, func(s impact.TimeInterval) bool { return s.From >= remaining })
	for i := range o.OtherProduceStalls {
		o.OtherProduceStalls[i].To = min(o.OtherProduceStalls[i].To, remaining+1)
	}
}

// advanceForShutdown returns when producers learn that a class of partitions has no leader, given the
// start of the stall and the time that applies if the leader's session must expire first. A broker that
// shuts down gives up its partitions at once.
func (st *Stage) advanceForShutdown(class *AffectedPartitionSet, stalledAt, afterSession sim.Time) sim.Time {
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

// stallPartition records that writes to a partition were not acknowledged during the period gap,
// and returns the longest wait of a record. others holds the times at which producers
// without keys switch to other partitions.
func (st *Stage) stallPartition(
	p int32, gap timespan.Span, others partitionRerouteTimes, recovery stallRecovery,
) (longest time.Duration) {
	topic, number := st.Cluster.TopicOf(p)
	for i := range st.Streams {
		s := &st.Streams[i]
		if s.TopicIndex != topic {
			continue
		}
		until, waited := gap.To, st.Faults.LongestWaitBetweenCrashes(s, gap)
		if waited > 0 {
			// The warm-up or a crash shortens the wait.
			if drawn := st.drawLongestWait(s, number, gap, recovery); waited < gap.To.Sub(gap.From) {
				waited = min(waited, drawn)
			} else {
				waited = drawn
			}
		}
		if reroute := others.rerouteTimeFor(&st.Spec.Producers[s.ProducerIndex]); reroute < gap.To {
			until = reroute
			if limit := s.Config.DeliveryTimeout; limit != scenario.Forever {
				waited = min(waited, until.Sub(st.MeasuredPartOf(gap).From)+limit)
			}
		}
		st.Effects.RecordStall(effects.StreamStall{
			Span: gap, StallsNewRecordsUntil: until, StreamIndex: i, RecordFraction: s.RecordFractionOfPartition(number),
			Kind: effects.WaitsInBuffer, KeepsLeader: recovery.keepsLeader, PartitionNumber: number, Requests: recovery.requests,
		})
		if !s.IsRerouted { // Skip records that may go to another cluster, which recordReroutedStalls handles later.
			longest = max(longest, waited)
		}
	}
	return longest
}

// createdPartitionCount returns how many partitions a topic has at the time to which the cluster is
// set.
func (st *Stage) createdPartitionCount(topic int) int {
	if h := st.Cluster.Topics(); h != nil {
		return h.CurrentSpec().Topics[topic].Partitions
	}
	return st.Spec.Topics[topic].Partitions
}
