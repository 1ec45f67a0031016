package flow

import (
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/failures"
	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/quorum"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/nodes"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A simulation holds the state of one run of the flow model.
type simulation struct {
	*precomputedScenario
	streams                           []recordstream.Stream // copy of the scenario's record streams, with the periods in which this run drops records
	ctx                               context.Context
	sampler                           *impact.Sampler
	seed                              uint64
	cluster                           topology.Topology
	random                            rng.Stream        // random numbers for choosing among the batch model's runs of an incident
	flushRandom                       rng.Stream        // random numbers for the times at which producers send their waiting records
	forcedSampleNumberOfFirstIncident int               // which batch model run (from 1) the first incident uses; 0 picks one at random
	producers                         []producerState   // copy of the scenario's producers, with their state in this run
	crashesByProducer                 [][]producerCrash // nil if no producer crashes
	crashWarnings                     []diag.Warning
	writeStalls                       []streamStall
	writeLimits                       []sendqueue.Limit
	readLimits                        []sendqueue.Limit          // limits on the rate at which each group can read a record stream
	overloadedResourcesByBroker       [][resourcesPerBroker]bool // resources that the regular traffic overloads; nil if it cannot
	producersBehindCatchUp            []int                      // producers that queued up for longer than the sample of a catch-up can measure
	longestStallsWithoutQuorum        map[int]time.Duration      // by producer, its longest wait for an ISR that no controller can shrink
	hasUnsimulatedOverload            bool                       // catch-up traffic or reads from disk overloaded a broker
	forwardingStallsByGroup           [][]streamStall            // write stalls of the records that each consumer group forwards
	topicResults                      []tally.Topic
	groups                            []*consumerGroup
	nodePools                         *nodes.NodePools // nodes on which group members run
	lagFreeGroups                     []*consumerGroup // consumer groups that never lagged; equivalent groups share their latency distributions
	readOutagesByGroup                [][]readOutage   // periods in which each consumer group cannot read a partition
	replicaStallsByGroup              map[int][]replicaStall
	openTransactions                  []openTransaction
	transactionOutages                transactionOutages
	fencedBrokerCount                 float64
	partitionLosses                   []partitionLoss               // when and where incidents lost or duplicated records; empty unless the scenario has windows
	truncations                       []truncation                  // acknowledged records that incidents removed from the logs
	losses                            byProducerTopic[recordLosses] // records that incidents lost, truncated or duplicated
	duplicatedWritesByTopic           []float64                     // by the topic whose log holds the records
	operators                         []*clusterOperator            // by scenario cluster; nil for a cluster without an operator
	unhealthyPeriods                  []unhealthyPartitionPeriod
	firstIncident                     *SampledIncident
	brokerFaults                      []brokerFault
	pendingRestarts                   [][]brokerFault // remaining steps of each rolling restart, while faults are resolved
	degradedPeriods                   []degradedPeriod
	controllerOutages                 []quorum.Outage // outages of dedicated controllers
	networkPartitions                 []*networkPartition
	quorumByCluster                   []quorum.History
	hasQuorumFault                    bool // a fault depends on the active controller, or stops only controllers
	partitionReleasesByGroup          map[int][]partitionRelease
	recordReleases                    []recordRelease
	memberCutsByGroup                 [][]memberCut // nil if no consumer is cut off from a broker
	clusterOutages                    []clusterOutage
	primaryOutages                    []primaryOutage
	failovers                         []failover
	extraLoads                        []extraBrokerLoad
	uploads                           uploadHistory
	fullDiskLogs                      map[kafka.BrokerID][]float64 // sizes by partition when a broker's disk filled up; only with tiered storage
	compacted                         *compactedLogs               // nil until cleanedLogs needs it
	serviceRun                        serviceRun
	contentionByTopic                 [][contentionKindCount]catchUpContention // competition of each topic's records with catch-up traffic; nil if no replica caught up
	clusterOperations                 tally.ClusterOperations
	warnings                          []diag.Warning
	scraper                           *scraper // records Prometheus metrics during the run; nil if they are not scraped

	leaderlessCountedUntil, underMinISRCountedUntil, unavailableCountedUntil countedUntilByPartition
}

// recordLosses counts the effects of incidents on a producer's records for one topic.
type recordLosses struct {
	lostAcked, truncated, writtenButReportedFailed, duplicated, lostUnconfirmed float64
	expiredButWritten                                                           float64 // records that their producer counts as expired
	neverRead                                                                   float64 // those of expiredButWritten that are above the high watermark when the run ends
}

func (p *precomputedScenario) newSimulation(ctx context.Context, sampler *impact.Sampler, seed uint64) *simulation {
	clone := *p
	clone.spec = failures.SampleRandomFaults(p.spec, seed)
	p = &clone
	d := &simulation{
		precomputedScenario: p, streams: slices.Clone(p.streams), ctx: ctx, sampler: sampler, seed: seed, cluster: topology.New(p.spec, seed),
		random: rng.New(seed, "incidents", "draws"), flushRandom: rng.New(seed, "incidents", "flushes"),
		producers: slices.Clone(p.producers), losses: newByProducerTopic[recordLosses](p.spec), duplicatedWritesByTopic: make([]float64, len(p.spec.Topics)),
		topicResults: make([]tally.Topic, len(p.spec.Topics)), readOutagesByGroup: make([][]readOutage, len(p.spec.Groups)), groups: make([]*consumerGroup, len(p.spec.Groups)),
		forwardingStallsByGroup: make([][]streamStall, len(p.spec.Groups)), nodePools: nodes.New(p.spec, 0),
		partitionReleasesByGroup: map[int][]partitionRelease{}, longestStallsWithoutQuorum: map[int]time.Duration{},
	}
	d.resolveProducerCrashes()
	d.spec = d.cluster.ApplyTopicFaults(d.spec, seed)
	d.addPartitioningHistories()
	for t := range d.topicResults {
		d.topicResults[t].FailoverTimes = new(stats.Sketch)
	}
	return d
}

// simulateBrokerFaults applies all broker faults and reassignments, and computes their effect on
// producers.
func (sm *simulation) simulateBrokerFaults() error {
	sm.rejectOversizedRecords()
	if _, err := sm.simulateSynchronousProducers(); err != nil { // Faults are sampled at this rate, and then reduce it.
		return err
	}
	sm.applyProducerCrashes()
	sm.resolveFaults()
	sm.simulateQuorums()
	for _, x := range sm.incidents() {
		if err := sm.applyIncident(&x); err != nil {
			return err
		}
	}
	if err := sm.completeReassignments(); err != nil {
		return err
	}
	sm.countPreferredElections()
	sm.stallTransactionalProducers()
	sm.routeToStandbys()
	if err := sm.simulateDegradations(); err != nil {
		return err
	}
	sm.limitRemoteProducers()
	sm.limitProducersByRequests()
	if err := sm.limitProducers(); err != nil {
		return err
	}
	sm.computeStalledRecordOutcomes()
	return nil
}

// resolveFaults determines which brokers each fault hits, and simulates their catch-up. It makes up
// to three passes, because the results depend on each other. Fault targets depend on completed
// reassignments, reassignments wait for brokers that are down, and both affect whether a disk fills
// up.
func (sm *simulation) resolveFaults() {
	find := func(full []brokerFault) {
		targets := rng.New(sm.seed, "faults", "random targets")
		sm.brokerFaults, sm.warnings = sm.resolveBrokerFaults(full, &targets)
		sm.simulateCatchUp()
		sm.copyCatchUpOfFencedBrokers()
		sm.applyReassignmentsToCleaners()
	}
	sm.simulateUploads()
	find(nil)
	if len(sm.cluster.Reassignments()) > 0 && len(sm.brokerFaults) > 0 {
		find(nil)
	}
	if sm.mayFillDisks() {
		if len(sm.brokerFaults)+len(sm.cluster.Reassignments()) > 0 { // Other brokers upload after leaders have moved.
			sm.simulateUploads()
		}
		if full := sm.simulateDiskUsage(); len(full) > 0 {
			find(sm.withRestartsAfterOutage(full))
		}
	}
}

// pickIncidentSampleIndex chooses which of the batch model's runs of an incident provides the next
// incident's impact, and returns its index.
func (sm *simulation) pickIncidentSampleIndex() int {
	n := sm.random.IntN(sm.sampler.SampleCount())
	if sm.forcedSampleNumberOfFirstIncident > 0 {
		n, sm.forcedSampleNumberOfFirstIncident = (sm.forcedSampleNumberOfFirstIncident-1)%sm.sampler.SampleCount(), 0
	}
	return n
}

// applyIncident samples the impact of an incident from the batch model and applies it to each
// affected topic.
func (sm *simulation) applyIncident(x *incident) error {
	draw := sm.pickIncidentSampleIndex()
	fencingsCounted, err := sm.applyIncidentToTopics(x, draw, false, func(int) bool { return true })
	if err != nil {
		return err
	}
	isSpared := func(topic int) bool { return sm.sparesWritesTo(x, topic) }
	for i := range x.withoutPartitions {
		if _, err := sm.applyIncidentToTopics(&x.withoutPartitions[i], draw, fencingsCounted, isSpared); err != nil {
			return err
		}
	}
	sm.cluster.SetPlacementToTime(x.brokerFaults[0].at)
	return sm.sampleCoordinatorOutages(x, draw)
}

// applyIncidentToTopics applies an incident to the selected topics, and reports whether its fenced brokers have
// been counted.
func (sm *simulation) applyIncidentToTopics(x *incident, draw int, fencingsCounted bool, isSelected func(topic int) bool) (bool, error) {
	at := x.brokerFaults[0].at
	sm.cluster.SetPlacementToTime(at)
	classes, replicaCounts := x.classifyPartitions(&sm.cluster)
	classes = slices.DeleteFunc(classes, func(c affectedPartitionSet) bool { return !isSelected(c.topicIndex) })
	for len(classes) > 0 {
		topic, n := classes[0].topicIndex, 1
		for n < len(classes) && classes[n].topicIndex == topic {
			n++
		}
		first := int32(sm.cluster.FirstPartition(topic))
		end := first + int32(sm.spec.Topics[topic].Partitions)
		sm.placeClientsOfTopic(x, topic)
		faults, brokers := x.batchModelFaults(replicaCounts, first, end)
		request := impact.Incident{TopicIndex: topic, Faults: faults, AffectedBrokerCount: brokers, RatePerPartition: sm.meanPartitionRate(topic, at), LogAge: min(sm.priorUptime+at.Sub(0), sm.spec.Topics[topic].Config.RetentionTime), Rack: x.firstFailedRack(&sm.cluster)}
		request.PlacementClasses, request.AffectedLeaderFraction = sm.affectedPlacementClasses(classes[:n])
		request.PartitionsPerLeader = sm.partitionsPerLeader(x, classes[:n])
		sm.applyTopicHistory(&request, x)
		request.StartsWithFirstController, request.ClientAge = x.context != nil, at.Sub(0)
		sample := topicSample{request: request, replicaCounts: replicaCounts, classes: classes[:n], draw: draw, firstWriteStall: len(sm.writeStalls)}
		if len(faults) > 0 && !sm.sparesWritesTo(x, topic) { // A network partition may affect only some clients.
			if err := sm.applyIncidentToTopic(x, &sample, !fencingsCounted); err != nil {
				return false, err
			}
			fencingsCounted = true
		}
		if err := sm.applyClientPartitions(x, &sample); err != nil {
			return false, err
		}
		classes = classes[n:]
	}
	return fencingsCounted, nil
}

// applyIncidentToTopic samples the impact of an incident on one topic, stores it in t and applies it.
func (sm *simulation) applyIncidentToTopic(x *incident, t *topicSample, countsFencings bool) error {
	at, request, classes, draw := x.brokerFaults[0].at, t.request, t.classes, t.draw
	first := int32(sm.cluster.FirstPartition(request.TopicIndex))
	end := first + int32(sm.spec.Topics[request.TopicIndex].Partitions)
	if sm.firstIncident == nil {
		sm.firstIncident = &SampledIncident{request, draw}
	}
	outcomes, err := sm.sampler.Outcomes(sm.ctx, request, draw)
	if err != nil {
		return err
	}
	sm.scraper.recordIncident(SampledIncident{request, draw}, outcomes)
	if countsFencings {
		fencings, err := sm.sampler.FencedBrokerCount(sm.ctx, request, draw)
		if err != nil {
			return err
		}
		sm.fencedBrokerCount += float64(fencings) * float64(x.brokerCount()) / float64(max(1, request.AffectedBrokerCount))
	}
	for i := range outcomes {
		sm.markSafeStreams(x, &classes[i])
		classes[i].timesInSyncBeforeSlowest = x.timesInSyncBeforeSlowest(&sm.cluster, classes[i].partitions, first, end)
	}
	if err := sm.resampleOfflinePartitions(x, &request, t.replicaCounts, classes, outcomes, draw); err != nil {
		return err
	}
	for i := range outcomes {
		x.adjustOutcome(classes[i].partitions, &outcomes[i])
		sm.applyIncidentOutcome(at, &classes[i], &outcomes[i], sm.timeUntilOthersWritable(classes, outcomes, i), draw)
		sm.addIncidentReplicaStalls(x, &classes[i], t.replicaCounts, &outcomes[i])
		sm.blockReadsUntilRunEnds(x, &classes[i], outcomes[i].ProduceStall)
	}
	sm.applyHeadOfLineBlocking(at, classes, outcomes)
	sm.stallExactlyOnceGroups(at, classes, outcomes)
	sm.recordMarkerOutages(x, classes, outcomes)
	sm.electInterimLeaders(x, classes, outcomes)
	sm.recordClusterOutage(x, outcomes)
	sm.recordFailover(x, outcomes)
	t.outcomes = outcomes
	return nil
}

// affectedPlacementClasses returns the replica placement patterns of a topic's affected partitions,
// and the fraction of the topic's partitions whose leader fails.
func (sm *simulation) affectedPlacementClasses(classes []affectedPartitionSet) (affected []impact.PlacementClass, ledFraction float64) {
	for i := range classes {
		c := &classes[i]
		if affected = append(affected, c.placement); c.placement[0] != 0 {
			ledFraction += float64(len(c.partitions)) / float64(sm.spec.Topics[c.topicIndex].Partitions)
		}
	}
	return affected, ledFraction
}

// meanPartitionRate returns the mean records per second per partition of a topic at the given time.
func (sm *simulation) meanPartitionRate(topic int, at sim.Time) unit.Rate {
	sum := 0.0
	for _, i := range sm.streamIndexesByTopic[topic] {
		sum += sm.streams[i].RateAt(at)
	}
	return unit.Rate(sum / float64(sm.spec.Topics[topic].Partitions))
}

// timeUntilOthersWritable returns how long after an incident's start a topic accepts writes in any
// partition outside classes[one]. It returns 0 if the topic has an unaffected partition.
func (sm *simulation) timeUntilOthersWritable(classes []affectedPartitionSet, outcomes []impact.Outcome, one int) time.Duration {
	affected, soonest := 0, scenario.Forever
	for i := range classes {
		affected += len(classes[i].partitions)
		if i != one {
			soonest = min(soonest, outcomes[i].ProduceStall.To)
		}
	}
	if affected < sm.createdPartitionCount(classes[one].topicIndex) {
		return 0
	}
	return soonest
}

// applyIncidentOutcome applies an incident's outcome from the batch model to a set of equally affected
// partitions. othersWritable is the time after which the topic's other partitions accept writes.
func (sm *simulation) applyIncidentOutcome(at sim.Time, class *affectedPartitionSet, o *impact.Outcome, othersWritable time.Duration, draw int) {
	t, n := &sm.topicResults[class.topicIndex], float64(len(class.partitions))
	loadEnd, last := sm.loadAndRunEnd()
	slowest := o.UnderReplicatedTime
	if o.LeaderlessTime >= last.Sub(at) {
		t.LongestPendingFailover = max(t.LongestPendingFailover, last.Sub(at))
	}
	for _, x := range []struct {
		lasts *time.Duration
		after time.Duration
	}{{&o.LeaderlessTime, 0}, {&o.UnavailableTime, 0}, {&o.UnderReplicatedTime, o.ISRShrinkDelay}, {&o.UnderMinISRTime, o.ISRShrinkDelay}} {
		*x.lasts = min(*x.lasts, max(0, loadEnd.Sub(at)-x.after)) // Count even a permanent outage only until the load ends.
	}
	limitStallsToRun(o, last.Sub(at))
	t.LeaderlessTime += timespan.Scale(o.LeaderlessTime, n) - sm.leaderlessCountedUntil.addAndReturnOverlap(class.partitions, at, o.LeaderlessTime)
	t.UnderMinISRTime += timespan.Scale(o.UnderMinISRTime, n) -
		sm.underMinISRCountedUntil.addAndReturnOverlap(class.partitions, at.Add(o.ISRShrinkDelay), o.UnderMinISRTime)
	t.UnavailableTime += timespan.Scale(o.UnavailableTime, n) - sm.unavailableCountedUntil.addAndReturnOverlap(class.partitions, at, o.UnavailableTime)
	if o.FailoverTime > 0 {
		t.FailoverTimes.Add(int64(o.FailoverTime), uint64(len(class.partitions)))
	}
	t.CleanElections += roundToInt(o.CleanElections * n)
	t.UncleanElections += roundToInt(o.UncleanElections * n)
	t.ISRShrinks += roundToInt(o.ISRShrinks * n)
	t.ISRExpands += roundToInt(o.ISRExpands * n)
	sm.recordUnhealthyPartitions(tally.LeaderlessSeriesIndex, at, o.LeaderlessTime, len(class.partitions))
	sm.recordUnhealthyPartitions(sm.seriesLayout.UnderMinISRSeriesIndex(), at.Add(o.ISRShrinkDelay), o.UnderMinISRTime, len(class.partitions))
	for _, stall := range o.ProduceStalls() {
		reroute := sm.rerouteTimesFor(at, class, o, stall, othersWritable)
		recovery := stallRecovery{keepsLeader: class.placement[0] == 0, slack: sm.timeoutSlack(at, class, o, stall)}
		if stall == o.ProduceStall {
			recovery.flushStarts = o.Backlog.FlushStarts
		}
		reroute.leaderlessAt = sm.advanceForShutdown(class, at.Add(stall.From), reroute.leaderlessAt)
		for _, p := range class.partitions {
			recovery.lostUntil = sm.leaderMachineLostUntil(p, at.Add(stall.From))
			recovery.requests = sm.pendingRequestsOf(p, at.Add(stall.From), recovery.keepsLeader, o.UnderMinISRTime > 0)
			t.LongestProduceStall = max(t.LongestProduceStall,
				sm.stallPartition(p, timespan.Span{From: at.Add(stall.From), To: at.Add(stall.To)}, reroute, recovery))
		}
	}
	sm.countExpiredAppends(at, class, o)
	for i, p := range class.partitions {
		outcome := o
		if class.timesInSyncBeforeSlowest != nil && slowest != scenario.Forever {
			outcome = new(*o)
			outcome.UnderReplicatedTime = min(o.UnderReplicatedTime, max(slowest-class.timesInSyncBeforeSlowest[i], o.UnderMinISRTime))
		}
		t.UnderReplicatedTime += outcome.UnderReplicatedTime
		sm.recordUnhealthyPartitions(tally.UnderReplicatedSeriesIndex, at.Add(o.ISRShrinkDelay), outcome.UnderReplicatedTime, 1)
		tail := float64(o.UnreplicatedRecords.DrawRecordCount(sm.random.Float64()))
		sm.distributeLosses(p, class.ackedRecordsSafeByStream, at, at.Add(max(0, o.UnderReplicatedTime-o.LeaderlessTime)), recordLosses{lostAcked: o.LostAckedRecords + tail, truncated: o.TruncatedRecords + tail, writtenButReportedFailed: o.PhantomRecords, duplicated: o.DuplicatedRecords})
		sm.distributeUnconfirmedLosses(p, at, o.LostAcksZeroRecords)
		sm.addReadOutages(p, at, outcome, draw, sm.timeoutSlack(at, class, o, o.ProduceStall))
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

// recordUnhealthyPartitions adds a number of partitions to a time series for the given period.
func (sm *simulation) recordUnhealthyPartitions(seriesIndex int, from sim.Time, duration time.Duration, partitions int) {
	x := unhealthyPartitionPeriod{seriesIndex, from, from.Add(duration), partitions}
	if n := len(sm.unhealthyPeriods); n > 0 && sm.unhealthyPeriods[n-1].seriesIndex == seriesIndex && sm.unhealthyPeriods[n-1].from == from && sm.unhealthyPeriods[n-1].to == x.to {
		sm.unhealthyPeriods[n-1].partitionCount += partitions
	} else if duration > 0 {
		sm.unhealthyPeriods = append(sm.unhealthyPeriods, x)
	}
}

func roundToInt(v float64) int64 { return int64(v + 0.5) }

// metadataRefreshDelay approximates how long a client needs to learn that the controller has fenced
// a partition's leader. It is short because a client refreshes its metadata as soon as a request
// fails.
const metadataRefreshDelay = time.Second

// advanceForShutdown returns when producers learn that a class of partitions has no leader, given the
// start of the stall and the time that applies if the leader's session must expire first. A broker that
// shuts down gives up its partitions at once.
func (sm *simulation) advanceForShutdown(class *affectedPartitionSet, stalledAt, afterSession sim.Time) sim.Time {
	session := sm.spec.Clusters[sm.spec.Topics[class.topicIndex].Cluster].Config.SessionTimeout
	isShutdown := func(b brokerFault) bool {
		return b.kind == scenario.BrokerStop && b.at.Sub(stalledAt).Abs() <= classify.ControllerHeartbeatWait &&
			b.affectsAnyBroker(sm.cluster.Replicas(class.partitions[0]))
	}
	if afterSession > stalledAt.Add(session+metadataRefreshDelay+classify.ControllerHeartbeatWait) || !slices.ContainsFunc(sm.brokerFaults, isShutdown) {
		return afterSession
	}
	return stalledAt.Add(metadataRefreshDelay)
}

// stallPartition records that writes to a partition were not acknowledged during the period gap,
// and returns the longest wait of a record. others holds the times at which producers
// without keys switch to other partitions.
func (sm *simulation) stallPartition(p int32, gap timespan.Span, others partitionRerouteTimes, recovery stallRecovery) (longest time.Duration) {
	topic, number := sm.cluster.TopicOf(p)
	for i := range sm.streams {
		s := &sm.streams[i]
		if s.TopicIndex != topic {
			continue
		}
		until, waited := gap.To, sm.longestWaitBetweenCrashes(s, gap)
		if waited > 0 {
			if drawn := sm.drawLongestWait(s, number, gap, recovery); waited < gap.To.Sub(gap.From) { // The warm-up or a crash shortens the wait.
				waited = min(waited, drawn)
			} else {
				waited = drawn
			}
		}
		if reroute := others.rerouteTimeFor(&sm.spec.Producers[s.ProducerIndex]); reroute < gap.To {
			until = reroute
			if limit := s.Config.DeliveryTimeout; limit != scenario.Forever {
				waited = min(waited, until.Sub(sm.measuredPartOf(gap).From)+limit)
			}
		}
		sm.recordStall(streamStall{
			gap, until, i, s.RecordFractionOfPartition(number), waitsInBuffer, recovery.keepsLeader, number, recovery.requests,
		})
		if !s.IsRerouted { // Skip records that may go to another cluster, which recordReroutedStalls handles later.
			longest = max(longest, waited)
		}
	}
	return longest
}

// recordStall records a write stall for the producer or forwarding group that writes the record
// stream.
func (sm *simulation) recordStall(x streamStall) {
	if group := sm.streams[x.streamIndex].ForwardingGroupIndex; group != noIndex {
		sm.forwardingStallsByGroup[group] = append(sm.forwardingStallsByGroup[group], x)
		return
	}
	sm.writeStalls = append(sm.writeStalls, x)
}

// distributeLosses divides the records that an incident loses in one partition among the
// partition's producers. If only some producers have settings that allow acknowledged records to be
// lost, those losses go to them alone.
func (sm *simulation) distributeLosses(p int32, safe []bool, at, last sim.Time, o recordLosses) {
	if o == (recordLosses{}) {
		return
	}
	topic, number := sm.cluster.TopicOf(p)
	sum, unsafeRate := 0.0, 0.0
	for i := range sm.streams {
		if s := &sm.streams[i]; s.TopicIndex == topic {
			writes := s.RecordFractionOfPartition(number) * s.RateAt(at)
			sum += writes
			if !safe[i] {
				unsafeRate += writes
			}
		}
	}
	for i := range sm.streams {
		s := &sm.streams[i]
		if s.TopicIndex != topic || sum == 0 {
			continue
		}
		l, writes := sm.lossesOf(s), s.RecordFractionOfPartition(number)*s.RateAt(at)
		part, lossFraction := writes/sum, writes/sum
		if unsafeRate > 0 {
			if lossFraction = writes / unsafeRate; safe[i] {
				lossFraction = 0
			}
		}
		// Cap the loss at the records in the partition's log, which the batch model may exceed.
		if available := s.RecordFractionOfPartition(number) * (s.RecordsBetween(0, last) +
			s.RateAt(at)*sm.priorUptime.Seconds()); lossFraction*o.lostAcked > available {
			lossFraction = available / o.lostAcked
			part = min(part, lossFraction)
		}
		l.lostAcked += lossFraction * o.lostAcked
		l.truncated += lossFraction * o.truncated
		l.writtenButReportedFailed += part * o.writtenButReportedFailed
		l.expiredButWritten += float64(part * o.expiredButWritten)
		l.neverRead += float64(part * o.neverRead)
		sm.countDuplicatedWrites(s, float64(part*o.duplicated))
		sm.noteTruncation(number, truncation{
			stream: s, at: at, recordFraction: s.RecordFractionOfPartition(number), truncated: lossFraction * o.truncated, lost: lossFraction * o.lostAcked,
		})
		sm.notePartitionLoss(partitionLoss{s, number, at, lossFraction * o.lostAcked, part * o.duplicated})
	}
}

// distributeUnconfirmedLosses divides a partition's lost records among the producers that write to
// it with acks=0.
func (sm *simulation) distributeUnconfirmedLosses(p int32, at sim.Time, records float64) {
	if records == 0 {
		return
	}
	topic, number := sm.cluster.TopicOf(p)
	rates, total := make([]float64, len(sm.streamIndexesByTopic[topic])), 0.0
	for k, i := range sm.streamIndexesByTopic[topic] {
		if s := &sm.streams[i]; s.Config.Acks == scenario.AcksNone {
			rates[k] = s.RecordFractionOfPartition(number) * s.RateAt(at)
			total += rates[k]
		}
	}
	for k, i := range sm.streamIndexesByTopic[topic] {
		if rates[k] > 0 {
			sm.lossesOf(&sm.streams[i]).lostUnconfirmed += records * rates[k] / total
			sm.notePartitionLoss(partitionLoss{stream: &sm.streams[i], partitionNumber: number, at: at, lost: records * rates[k] / total})
		}
	}
}

// readStallsForAllGroups returns one read stall with the given span for each group that consumes a
// topic.
func (sm *simulation) readStallsForAllGroups(topic int, span impact.TimeInterval) []impact.GroupOutcome {
	var reads []impact.GroupOutcome
	for g := range sm.spec.Groups {
		for _, t := range sm.spec.Groups[g].Topics {
			if t == topic {
				reads = append(reads, impact.GroupOutcome{DeliveryDelays: []impact.TimeInterval{span}})
			}
		}
	}
	return reads
}
