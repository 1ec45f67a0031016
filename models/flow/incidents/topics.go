package incidents

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// workPerAffectedPartition is the work of applying a cached sample, which takes about 15 µs. Reading the
// sample takes as long again.
const workPerAffectedPartition = 30

// applyIncident samples the impact of an incident from the batch model and applies it to each
// affected topic.
func (st *Stage) applyIncident(x *incident) error {
	draw := st.pickIncidentSampleIndex(x, setup.NoIndex)
	apply := st.applyWholeIncident
	if x.isLongRestart() {
		apply = st.applyLongRestart
	}
	if err := apply(x, draw); err != nil {
		return err
	}
	st.Cluster.SetPlacementToTime(x.brokerFaults[0].At)
	return st.sampleCoordinatorOutages(x, draw)
}

func (st *Stage) applyWholeIncident(x *incident, draw int) error {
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
	return nil
}

// applyIncidentToTopics applies an incident to the selected topics, and reports whether its fenced brokers have
// been counted.
func (st *Stage) applyIncidentToTopics(
	x *incident,
	draw int,
	fencingsCounted bool,
	isSelected func(topic int) bool,
) (bool, error) {
	at := x.brokerFaults[0].At
	st.Cluster.SetPlacementToTime(at)
	classes, replicaCounts := x.classifyPartitions(&st.Cluster)
	classes = slices.DeleteFunc(classes, func(c partitionClass) bool { return !isSelected(c.topicIndex) })
	placements := placementsByReplicationFactor(classes)
	flushRatios := st.flushRatiosAt(at)
	for len(classes) > 0 {
		topic := classes[0].topicIndex
		n := 1
		for n < len(classes) && classes[n].topicIndex == topic {
			n++
		}
		first, end := st.partitionRangeOf(topic)
		st.placeClientsOfTopic(x, topic)
		faults, brokers := x.batchModelFaults(replicaCounts, first, end)
		request := impact.Incident{
			TopicIndex: topic, Faults: faults, AffectedBrokerCount: brokers,
			RatePerPartition: st.MeanPartitionRate(topic, at),
			LogAge:           st.logAgeAt(topic, at),
			Rack:             x.firstFailedRack(&st.Cluster),
		}
		request.PlacementClasses, request.AffectedLeaderFraction = st.affectedPlacementClasses(classes[:n])
		request.HasUnaffectedPartition = countPartitions(classes[:n]) < st.TopicAt(topic, at).Partitions
		request.PlacementsOfAllTopics = placements[len(classes[0].placement)]
		if x.part != nil {
			request.IsPartOfRestart = true
			request.PlacementsOfAllTopics = x.placementsOfPart(len(classes[0].placement))
		}
		request.PartitionsPerLeader = st.partitionsPerLeader(x, classes[:n])
		st.applyTopicHistory(&request, x)
		request.StartsWithFirstController = x.context != nil
		request.ClientAge = at.Sub(0)
		sample := topicSample{
			request: request, replicaCounts: replicaCounts, classes: classes[:n], draw: draw,
			firstWriteStall: len(st.Effects.WriteStalls()), flushRatio: flushRatios[topic],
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

// partitionRangeOf returns the global index of a topic's first partition, and the one after its last.
func (st *Stage) partitionRangeOf(topic int) (first, end int32) {
	first = int32(st.Cluster.FirstPartition(topic))
	return first, first + int32(st.Spec.Topics[topic].Partitions)
}

// A topicSample is the sampled impact of an incident on one topic.
type topicSample struct {
	request         impact.Incident
	replicaCounts   []int
	classes         []partitionClass
	outcomes        []impact.Outcome // one for each class
	draw            int
	firstWriteStall int // index into effects.Log.WriteStalls of the first stall that the sample caused
	releases        []pendingRelease
	flushRatio      float64 // see flushRatiosAt
}

// A pendingRelease becomes an effects.RecordRelease once stall avoidance has adjusted its write stall.
type pendingRelease struct {
	stallIndex int // into effects.Log.WriteStalls
	schedule   effects.FlushSchedule
}

// applyIncidentToTopic samples the impact of an incident on one topic, stores it in t and applies it.
func (st *Stage) applyIncidentToTopic(x *incident, t *topicSample, countsFencings bool) error {
	at := x.brokerFaults[0].At
	request := t.request
	classes := t.classes
	draw := t.draw
	first, end := st.partitionRangeOf(request.TopicIndex)
	if st.firstIncident == nil {
		st.firstIncident = &SampledIncident{request, draw}
	}
	outcomes, err := st.Sampler.Outcomes(st.Ctx, request, draw)
	if err != nil {
		return err
	}
	if countsFencings {
		fencings, err := st.Sampler.FencedBrokerCount(st.Ctx, request, draw)
		if err != nil {
			return err
		}
		st.fencedBrokerCount += float64(fencings) * float64(x.wholeIncident().brokerCount()) /
			float64(max(1, request.AffectedBrokerCount))
	}
	for i := range outcomes {
		st.markSafeStreams(x, &classes[i])
		classes[i].timesInSyncBeforeSlowest = x.timesInSyncBeforeSlowest(&st.Cluster, classes[i].partitions, first, end)
	}
	if err := st.resampleOfflinePartitions(x, &request, t.replicaCounts, classes, outcomes, draw); err != nil {
		return err
	}
	st.limitFlushes(t, outcomes)
	siblings := make([]classOutcome, len(classes))
	for i := range siblings {
		siblings[i] = classOutcome{&outcomes[i], len(classes[i].partitions)}
	}
	for i := range outcomes {
		st.ChargeWork(1+len(classes[i].partitions), workPerAffectedPartition)
		x.adjustOutcome(&st.Cluster, classes[i].partitions, &outcomes[i])
		classes[i].siblings = siblings
		st.applyIncidentOutcome(at, &classes[i], &outcomes[i], st.timeUntilOthersWritable(classes, outcomes, i), draw)
		st.addIncidentReplicaStalls(x, &classes[i], t.replicaCounts, &outcomes[i])
		st.blockReadsUntilRunEnds(x, &classes[i], outcomes[i].ProduceStall)
	}
	st.applyHeadOfLineBlocking(x, classes, outcomes)
	st.stallExactlyOnceGroups(at, classes, outcomes)
	st.recordMarkerOutages(x, classes, outcomes)
	st.electInterimLeaders(x, classes, outcomes)
	st.recordClusterOutage(x, outcomes)
	st.recordFailover(x.wholeIncident(), outcomes)
	t.outcomes = outcomes
	return nil
}

// resampleOfflinePartitions simulates the incident again for the partitions that lost all replicas,
// and replaces their outcomes. In the first simulation, the brokers stay down until the topic's
// slowest partition has caught up. An offline partition, however, has a leader as soon as its own
// replicas are back.
func (st *Stage) resampleOfflinePartitions(
	x *incident,
	topic *impact.Incident,
	replicaCounts []int,
	classes []partitionClass,
	outcomes []impact.Outcome,
	draw int,
) error {
	var offline []int
	var partitions []int32
	offlineIncident := *topic
	offlineIncident.PlacementClasses = nil
	offlineIncident.PlacementsOfAllTopics = nil
	for i := range classes {
		c := &classes[i]
		// Replicas that fail in turn, as in a rolling restart, can leave the partition available.
		isOffline := !c.placement.HasUnaffectedReplica() && outcomes[i].LeaderlessTime+outcomes[i].UnderMinISRTime > 0
		if c.timesInSyncBeforeSlowest != nil && isOffline {
			offline = append(offline, i)
			partitions = append(partitions, c.partitions...)
			offlineIncident.PlacementClasses = append(offlineIncident.PlacementClasses, c.placement)
		}
	}
	if len(offline) == 0 {
		return nil
	}
	p := x.slowestPartition(&st.Cluster, partitions)
	offlineIncident.Faults, _ = x.batchModelFaults(replicaCounts, p, p+1)
	if slices.EqualFunc(offlineIncident.Faults, topic.Faults, func(a, b scenario.Fault) bool {
		return a.Duration == b.Duration
	}) {
		return nil
	}
	sooner, err := st.Sampler.Outcomes(st.Ctx, offlineIncident, draw)
	if err != nil {
		return err
	}
	for k, i := range offline {
		outcomes[i] = sooner[k]
		classes[i].timesInSyncBeforeSlowest = x.timesInSyncBeforeSlowest(&st.Cluster, classes[i].partitions, p, p+1)
	}
	return nil
}

// timeUntilOthersWritable returns how long after an incident's start a topic accepts writes in any
// partition outside classes[one]. It returns 0 if the topic has an unaffected partition.
func (st *Stage) timeUntilOthersWritable(classes []partitionClass, outcomes []impact.Outcome, one int) time.Duration {
	affected := 0
	soonest := scenario.Forever
	for i := range classes {
		affected += len(classes[i].partitions)
		if i != one {
			soonest = min(soonest, outcomes[i].Outage().To)
		}
	}
	if affected < st.createdPartitionCount(classes[one].topicIndex) {
		return 0
	}
	return soonest
}

// createdPartitionCount returns how many partitions a topic has at the time to which the cluster is
// set.
func (st *Stage) createdPartitionCount(topic int) int {
	if h := st.Cluster.Topics(); h != nil {
		return h.CurrentSpec().Topics[topic].Partitions
	}
	return st.Spec.Topics[topic].Partitions
}
