package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/rebalance"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A consumerGroup simulates one consumer group: its partition assignment and its backlog. While all
// members keep up, it jumps from one event to the next. Otherwise it advances in steps that are
// short compared with the age of the backlog.
type consumerGroup struct {
	rules                     clientrules.Rules
	producerSpecs             []scenario.Producer
	spec                      *scenario.Group
	streams                   []consumedStream
	partitions                []groupPartition
	members                   []consumer
	membership                *rebalance.Group
	minStepLength             time.Duration      // shortest simulation step while each member's backlog is spread over all its partitions
	failedToForm              bool               // the group never became stable: it has no coordinator, or members leave as fast as they join
	laggingMembers            []int32            // indexes of the members that have a backlog
	identicalMemberSets       []identicalMembers // sets of identical lagging members in the current step
	identicalSetIndexes       []int32            // for each entry of laggingMembers, its index into identicalMemberSets
	representativeMembers     []int32            // the one simulated member of each set of identical members
	identicalMemberSetsStale  bool               // a lagging member has changed since identicalMemberSets was computed
	blockedPartitions         []int32            // partitions that no member is consuming
	hasJustUnblockedPartition bool               // a blocked partition has just become readable
	slowedMemberCount         int                // number of members that process more slowly than usual
	stepCount                 int                // number of steps simulated so far
	rebalanceProgressAt       sim.Time           // when the current rebalance began or last moved a partition; Never outside a rebalance
	now                       sim.Time
	arrivalsByStream          []float64     // records that arrive in the current step, for each producer and topic
	readableFractionByStream  []float64     // for each producer and topic, the fraction of records in partitions that are being consumed
	maxMemberShareByStream    []float64     // for each producer and topic, an upper bound on the fraction that one lag-free member gets
	blockedArrivalsPeriod     timespan.Span // period for which blockedArrivalsByStream is cached
	blockedArrivalsByStream   []float64     // cache: records of each stream that arrived during blockedArrivalsPeriod
	isMaxMemberShareStale     bool          // maxMemberShareByStream may be too high, because a member's share has decreased
	keepsUpUntil              sim.Time      // all members keep up until this time unless something changes
	processingCost            processingCost
	meanRecordBytes           float64 // mean size of the records that the group receives
	oneWayNetworkDelay        time.Duration
	random                    rng.Stream
	metrics                   groupMetrics
	unprocessedCountsByStream []unprocessedRecords  // records that the group has not processed, for each producer and topic
	stateTracker              *statefulGroupTracker // tracks which members hold each partition's state; nil if the group is stateless
	retentionByTopic          []retentionTracker
	compacted                 *compactedReader
	changelog                 *changelogReader
	faults                    []scenario.Fault
	pendingEvents             []memberEvent    // scheduled member events, such as crashes and starts, sorted by time
	idleWhenPausedProbability float64          // chance that a member is waiting for records when it is paused
	connectTaskRestartTime    time.Duration    // when the tasks of lost Kafka Connect workers restart
	autoscaler                *autoscalerState // nil if the group has no autoscaler
	commitTracker             commitTracker
	forwardBacklog            forwardBacklog   // records not yet written to the destination topic; used only if the group forwards records
	merger                    *partitionMerger // nil unless the group merges partitions for a group with windows
	connectivity              groupConnectivity
	periodsWithoutFetches     []timespan.Span // periods in which no broker of the group's cluster can serve its backlog
	coldReads                 coldReadModel
	remoteReads               remoteReadModel
	nodes                     groupNodes
	deployment                *zones.Deployment // zones of the group's pods; nil if no zone outage affects them
	staleMetadata             *staleMetadata    // nil before the first zone outage
	quota                     consumerQuota
	failing                   failingRecords
	fetchLimits               []fetchLimit // current and future fetch limits, in time order
	fetchLimitedMembers       []int32      // members that a fetch limit slows down in the current step
	timeline                  groupTimeline
	growth                    groupGrowth
	drawn                     drawnArrivals
	queue                     randomQueue
	share                     *shareGroup // nil for a consumer group
}

// A consumedStream is a record stream (one producer's records for one topic) as seen by a consumer
// group that reads it.
type consumedStream struct {
	*recordstream.Stream
	groupTopicIndex  int       // index of the topic in the group's list of topics
	abortedFraction  float64   // share of records in aborted transactions, which the group skips
	currentFractions []float64 // share of each partition at the group's time; nil unless the topic gains partitions
}

// A groupPartition holds a group's state for one partition.
type groupPartition struct {
	topicIndex, partitionNumber int
	ownerIndex                  int32    // index of the member that owns the partition, or noOwner
	blockedSince                sim.Time // when consumption of the partition stopped; Never while it is being consumed
	recordsVisibleAt            sim.Time // time before which consumers cannot see new records
	flushSecondsPerRecord       float64  // that of the readOutage that ends at recordsVisibleAt
	neverVisibleRecords         float64  // written records that consumers cannot see before the run ends
	earliestAppendTime          sim.Time // earliest time at which the waiting records reached the log, even if produced before
	replicaWait                 replicaWait
	consumableAt                sim.Time        // earliest time at which the owner can consume the partition
	unownedSince                sim.Time        // when the partition lost its owner; Never if it has an owner
	backlog                     []backlog.Range // unprocessed records left by the previous owner
	laggingReplay               laggingReplay   // event times of the backlog's redelivered records, if the previous owner lagged
	aboveHighWatermark          backlog.Range   // records of crashed producers that become visible when the outage ends
	baselineInFlightRecords     float64         // records of the backlog that would be in flight anyway and so do not count as lag
	resetsToLatest              bool            // retention deleted the next record to read, so the consumer skips to the log end
	skipsUntil                  sim.Time        // the next owner skips the backlog up to this time; 0 if it skips nothing
	fetchesToSkip               int             // number of the owner's next fetches that will omit this partition
}

const noOwner int32 = -1

// A consumer holds the application state of one group member.
type consumer struct {
	recordFractionByStream   []float64       // for each producer and topic, the fraction of records in the member's readable partitions
	brokerBacklog            backlog.Queue   // records waiting on the brokers
	fetchBuffer              backlog.Queue   // records fetched into the client's buffer
	currentPollRecords       []backlog.Range // records of the current poll
	pollRecordCount          float64         // number of records in the current poll
	pollStart                sim.Time        // when processing of the current poll began
	pollEnd                  sim.Time
	revokedRecordCount       float64       // records of the current poll whose partitions the member has lost
	busy                     timespan.Span // period in which the application does not call poll; empty unless the group protocol notices it
	uncommittedPolls         backlog.Queue // the latest of the uncommitted records, if they were processed in long polls
	hasFailedCommit          bool          // the commit that was due after the last poll was not possible
	isLagging                bool
	isDrainingWriteStall     bool // the member lags because producers flush their buffers after a write stall
	isNewlySlowed            bool // a slowdown that leads to evictions has begun since the member's last poll
	pause                    pauseState
	hangsUntil               sim.Time // the member starts no poll before this time (consumer_hang)
	batchCallEndsAt          sim.Time // the member processes no records before this time (awaitFullBatch)
	commitReturnsAt          sim.Time // the member starts no poll before this time (awaitCommit)
	lostPartitionsAt         sim.Time // when the member last lost a partition because it could not reach the coordinator
	slowdownFactor           float64  // factor by which faults multiply the processing time
	commitPhase              sim.Time // offset of automatic commits within the commit interval
	uncommittedRecords       float64  // records processed since the last commit
	nextCommitAt             sim.Time // time of the member's next periodic commit; valid only while the member lags
	crashedAt                sim.Time // time of the last crash for which skipCallInProgress has drawn the loss
	rebalanceCommitAt        sim.Time // time of the last commit triggered by a rebalance
	transactionStalledUntil  sim.Time // when the exactly-once member resumes from its latest stall
	diskSecondsPerRecord     float64  // time to fetch one record from disk; 0 if the disk is no bottleneck
	throttleSecondsPerRecord float64  // minimum time per record under the quota or a fetchLimit in the current step
}

// newConsumerGroup returns the initial state of a group, without any backlog. Call formGroup to
// start its members.
func newConsumerGroup(spec *scenario.Spec, group int, streams []recordstream.Stream, oneWayDelay time.Duration, seed uint64) *consumerGroup {
	config := &spec.Groups[group]
	g := &consumerGroup{spec: config, minStepLength: spec.Duration / maxGroupSteps}
	topics := make([]groups.PartitionCount, 0, len(config.Topics))
	for k, t := range config.Topics {
		g.partitions = slices.Grow(g.partitions, spec.Topics[t].Partitions)
		for n := range spec.Topics[t].Partitions {
			g.partitions = append(g.partitions, groupPartition{topicIndex: k, partitionNumber: n, ownerIndex: noOwner, blockedSince: 0, unownedSince: 0})
		}
		for i := range streams {
			if streams[i].TopicIndex == t {
				g.streams = append(g.streams, consumedStream{
					Stream: &streams[i], groupTopicIndex: k, abortedFraction: abortedFractionSkippedBy(&streams[i], spec, config),
				})
			}
		}
		topics = append(topics, groups.PartitionCount(spec.Topics[t].Partitions))
	}
	g.arrivalsByStream, g.readableFractionByStream, g.maxMemberShareByStream = make([]float64, len(g.streams)), make([]float64, len(g.streams)), make([]float64, len(g.streams))
	g.blockedArrivalsByStream, g.meanRecordBytes = make([]float64, len(g.streams)), g.meanRecordSize()
	g.unprocessedCountsByStream, g.oneWayNetworkDelay, g.processingCost = make([]unprocessedRecords, len(g.streams)), oneWayDelay, newProcessingCost(config, &spec.Clusters[config.Cluster], oneWayDelay)
	g.membership = rebalance.New(config, &spec.Clusters[config.Cluster], topics, oneWayDelay)
	if at := spec.ProtocolMigrationTime(group); at != scenario.Forever {
		g.membership.MigrateFrom(at, spec.GroupAfterProtocolMigration(group), topics)
	}
	g.failedToForm = !spec.Clusters[config.Cluster].CanCreateOffsetsTopic()
	g.stateTracker = g.newStatefulGroupTracker()
	g.retentionByTopic = g.newRetentionTrackers(spec, seed)
	g.random = rng.New(seed, "group/"+config.Name, "phases")
	g.metrics.random = rng.New(seed, "group/"+config.Name, "samples")
	g.autoscaler = newAutoscalerState(config, len(g.streams), len(g.partitions), seed)
	g.members = make([]consumer, config.MaxMembers())
	weights := make([]float64, len(g.members)*len(g.streams))
	for i := range g.members {
		g.members[i] = consumer{
			recordFractionByStream: weights[i*len(g.streams):][:len(g.streams)], slowdownFactor: 1,
			commitPhase: sim.Time(g.random.UniformDuration(0, g.commitInterval())),
		}
	}
	g.share, g.rules, g.producerSpecs = newShareGroup(spec, g), clientrules.Of(g.spec.Client), spec.Producers
	return g
}

// formGroup runs the group's initial rebalance before the load begins.
func (g *consumerGroup) formGroup() {
	if g.failedToForm {
		for i := range g.spec.Members {
			g.membership.Members[i].Up = true
		}
	} else {
		g.failedToForm = !g.membership.FormGroup(g.spec.Members)
	}
	for _, m := range g.membership.OwnershipChanges {
		if g.share != nil {
			g.share.trackAssignment(&m)
		}
		g.partitions[m.Partition].ownerIndex = noOwner
		if m.IsAssignment {
			g.partitions[m.Partition].ownerIndex = m.Member
		}
	}
	g.membership.OwnershipChanges = g.membership.OwnershipChanges[:0]
	for p := range g.partitions {
		x := &g.partitions[p]
		if x.blockedSince, x.unownedSince = 0, 0; x.ownerIndex != noOwner {
			x.blockedSince, x.unownedSince = sim.Never, sim.Never
			g.adjustMemberShares(int32(p), x.ownerIndex, 1)
			g.stateTracker.setStateHolder(g, int32(p), x.ownerIndex)
		} else {
			g.blockedPartitions = append(g.blockedPartitions, int32(p))
		}
	}
	g.setAsideAddedPartitions()
	g.metrics.initialRebalanceCount = g.membership.RebalanceCount()
	g.metrics.recordMemberCount(g)
}

// desiredMemberCount returns the number of consumers that the group should currently have.
func (g *consumerGroup) desiredMemberCount() int {
	if g.autoscaler != nil {
		return g.autoscaler.desiredPodCount * g.spec.ConsumersPerPod()
	}
	return g.spec.Members
}

// adjustMemberShares updates the fraction of each producer's records that a member receives. sign
// is 1 if the member gains partition p, and -1 if it loses it.
func (g *consumerGroup) adjustMemberShares(p, member int32, sign float64) {
	x := &g.partitions[p]
	for k := range g.streams {
		if s := &g.streams[k]; s.groupTopicIndex == x.topicIndex {
			w, part := &g.members[member].recordFractionByStream[k], sign*s.recordFractionOfPartition(x.partitionNumber)
			if *w += part; *w < 1e-12 { // Clear the tiny remainder that floating-point rounding leaves.
				*w = 0
			}
			g.readableFractionByStream[k] += part
			g.isMaxMemberShareStale, g.commitTracker.needsRebuild, g.keepsUpUntil = g.isMaxMemberShareStale || sign < 0, true, 0
			g.maxMemberShareByStream[k] = max(g.maxMemberShareByStream[k], *w)
		}
	}
}

// recordsArrivingFor returns the number of records that arrive for a member in the current step.
func (g *consumerGroup) recordsArrivingFor(m *consumer) float64 {
	sum := 0.0
	for k, n := range g.arrivalsByStream {
		sum += m.recordFractionByStream[k] * n
	}
	return sum
}

// advanceTo simulates the group up to the given time, or until it must yield to other groups.
func (g *consumerGroup) advanceTo(end sim.Time) {
	if g.share != nil && !g.failedToForm {
		g.share.advance(end)
		return
	}
	for g.now < end && !g.remoteReads.mustYield() {
		even := g.evenArrivalsUntil(end)
		if at := g.lagFreeUntil(g.limitToNextFailure(even)); at > g.now {
			g.skipLagFreePeriod(at)
			continue
		}
		if at := g.idleUntil(even); at > g.now {
			for _, p := range g.blockedPartitions {
				g.partitions[p].blockedSince = max(g.partitions[p].blockedSince, at)
			}
			g.skipLagFreePeriod(at)
			continue
		}
		step, slice := g.nextStepLength()
		g.runStep(min(end, g.now.Add(g.limitStepToPolls(step)), g.nextMeasurementAroundUnblock()), slice)
	}
}

// skipLagFreePeriod advances the group over a period in which no backlog builds up.
func (g *consumerGroup) skipLagFreePeriod(until sim.Time) {
	g.rebalanceProgressAt = sim.Never
	g.skipSuccessfulRecords(until)
	g.metrics.recordLagFreePeriod(g, until)
	g.membership.RunUntil(until)
	g.now = until
}

// These constants bound the length of a consumer group's simulation step. The shortest step is the
// batch model's sampling interval, and the longest is the polling interval of an autoscaler.
const (
	shortestGroupStep = 50 * time.Millisecond
	longestGroupStep  = 15 * time.Second
	// timeSlicesPerStep is the number of parts into which a consumer group's simulation step is
	// divided. maxStepWithUniformBacklog limits the length of such a step. Both apply only while
	// every lagging member's backlog is spread over all of its partitions.
	timeSlicesPerStep         = 4
	maxStepWithUniformBacklog = 5 * time.Second
	// lagAgeToStepRatio is the age of the oldest waiting record divided by the length of a
	// simulation step. Steps this short keep the relative error of the lag below
	// 1/lagAgeToStepRatio.
	lagAgeToStepRatio = backlog.AgeResolution
	// maxGroupSteps limits the number of steps for a group that always lags slightly. In a one-year run
	// it gives steps of 3 s.
	maxGroupSteps = 10_000_000
)

// nextStepLength returns the length of the next step and of a time slice within it. Records that
// arrive during a slice are treated as available at its start.
func (g *consumerGroup) nextStepLength() (step, slice time.Duration) {
	if g.failedToForm { // Use long steps, because the backlog is never consumed and does not drive autoscaling.
		step = min(max(g.oldestRecordAge()/lagAgeToStepRatio, longestGroupStep), baselineSampleInterval)
		return step, step
	}
	if g.hasJustUnblockedPartition { // Use short steps, because the backlog of an unblocked partition may clear quickly.
		return 2 * shortestGroupStep, 2 * shortestGroupStep
	}
	if !g.membership.IsQuiescentUntilPoll() {
		slice = g.timeSliceUpTo(g.longestRebalanceStep())
		return slice, slice
	}
	slice, g.rebalanceProgressAt = g.timeSliceUpTo(longestGroupStep), sim.Never
	if step = g.retryStepLength(slice); step > 0 {
		return step, step
	}
	if g.drawn.isActive {
		step = g.drawnStepLength(slice)
		return step, step
	}
	if step = g.stepLengthDuringOutage(); step > slice {
		return step, step
	}
	if len(g.blockedPartitions) > 0 || slices.ContainsFunc(g.distinctLaggingMembers(), func(i int32) bool { return !g.members[i].hasUniformBacklog() }) {
		return slice, slice
	}
	step = max(slice, min(timeSlicesPerStep*slice, maxStepWithUniformBacklog), g.minStepLength)
	return step, step / timeSlicesPerStep
}

// timeSliceUpTo returns the time slice that suits the age of the backlog, at most limit.
func (g *consumerGroup) timeSliceUpTo(limit time.Duration) time.Duration {
	return min(max(g.oldestRecordAgeUpTo(limit*lagAgeToStepRatio)/lagAgeToStepRatio, shortestGroupStep), limit)
}

// longestRebalanceStep limits the step during a rebalance, because ownership changes take effect at
// the end of a step. The limit grows while the rebalance waits for a member's next poll.
func (g *consumerGroup) longestRebalanceStep() time.Duration {
	if g.rebalanceProgressAt == sim.Never || g.timeToAwaitedPoll() == scenario.Forever {
		g.rebalanceProgressAt = g.now
	}
	return min(max(g.now.Sub(g.rebalanceProgressAt)/lagAgeToStepRatio, 4*shortestGroupStep), longestGroupStep)
}

// stepLengthDuringOutage returns the longest step for a group whose only backlog is in partitions
// that a broker outage blocks. The result is a multiple of shortestGroupStep, because partitions
// are unblocked at the end of a step. It is shortestGroupStep if a longer step would change any
// result.
func (g *consumerGroup) stepLengthDuringOutage() time.Duration {
	const roundingError = 1e-3 // records; the lag is a difference of counts that reach billions in a long outage
	if len(g.laggingMembers) > 0 || len(g.blockedPartitions) == 0 || g.metrics.previousStepLag.lagRecords > roundingError || g.metrics.previousStepLag.oldestRecordAge > 0 {
		return shortestGroupStep
	}
	until := min(g.now.Add(baselineSampleInterval), g.membership.NextDeadline())
	if g.spec.Forward != nil {
		until = min(until, g.now.Add(backlogSampleInterval))
	}
	if g.now < g.metrics.warmupEnd {
		until = min(until, g.metrics.warmupEnd)
	}
	for _, p := range g.blockedPartitions {
		x := &g.partitions[p]
		if backlog.OldestTimestamp(x.backlog, sim.Never) != sim.Never {
			return shortestGroupStep
		}
		until = min(until, x.recordsVisibleAt)
	}
	for i := range g.retentionByTopic {
		until = min(until, g.retentionByTopic[i].nextRetentionCheck(g.now))
	}
	if step := (until.Sub(g.now) - 1).Truncate(shortestGroupStep); step > shortestGroupStep && g.canKeepUpUntil(g.now.Add(step)) {
		return step
	}
	return shortestGroupStep
}

// oldestRecordAge returns the age of the oldest waiting record.
func (g *consumerGroup) oldestRecordAge() time.Duration {
	return g.oldestRecordAgeUpTo(scenario.Forever)
}

// oldestRecordAgeUpTo is like oldestRecordAge, but stops searching at an age of at least limit.
func (g *consumerGroup) oldestRecordAgeUpTo(limit time.Duration) time.Duration {
	first := g.now
	for _, i := range g.distinctLaggingMembers() {
		if g.now.Sub(first) >= limit {
			break
		}
		m := &g.members[i]
		first = min(first, m.brokerBacklog.OldestTimestamp(g.now), m.fetchBuffer.OldestTimestamp(g.now), backlog.OldestTimestamp(m.currentPollRecords, g.now))
	}
	for _, p := range g.blockedPartitions {
		if g.now.Sub(first) >= limit {
			break
		}
		x := &g.partitions[p]
		first = min(first, backlog.OldestTimestamp(x.backlog, g.now))
		if x.recordsVisibleAt <= g.now && !g.share.hasJustResumed(p) {
			first = min(first, max(x.blockedSince, x.earliestAppendTime))
		}
	}
	if g.share != nil {
		return g.share.oldestAgeWithLocks(g.now.Sub(first))
	}
	return max(g.now.Sub(first), g.failing.blocking.oldestRecordAge)
}

// keepUpLookahead is how far ahead lagFreeUntil checks that a consumer group keeps up with its
// load. The result is cached, because an autoscaler causes frequent calls.
const keepUpLookahead = 10 * time.Minute

// lagFreeUntil returns the time, at most end, until which all members process records as they
// arrive. It returns the current time if any member does not.
func (g *consumerGroup) lagFreeUntil(end sim.Time) sim.Time {
	if len(g.laggingMembers) > 0 || len(g.blockedPartitions) > 0 || !g.membership.IsQuiescent() {
		return g.now
	}
	if end <= g.keepsUpUntil {
		return end
	}
	if ahead := g.now.Add(keepUpLookahead); end < ahead && g.canKeepUpUntil(ahead) {
		g.keepsUpUntil = ahead
		return end
	}
	for span := end.Sub(g.now); ; span /= 4 {
		if span < longestGroupStep {
			span = min(longestGroupStep, end.Sub(g.now))
		}
		if g.canKeepUpUntil(g.now.Add(span)) {
			return g.now.Add(span)
		}
		if span <= longestGroupStep {
			return g.now
		}
	}
}

// idleUntil returns the time, at most end, until which no records arrive for a group that has no
// backlog and no active work. It returns the current time if the group is not idle.
func (g *consumerGroup) idleUntil(end sim.Time) sim.Time {
	if len(g.laggingMembers) > 0 || !g.membership.IsQuiescent() || slices.ContainsFunc(g.blockedPartitions, func(p int32) bool {
		x := &g.partitions[p]
		return x.ownerIndex != noOwner || len(x.backlog) > 0 || g.arrivedWhileBlocked(p, g.now) > 0
	}) {
		return g.now
	}
	for span := end.Sub(g.now); span > 0; span /= 4 {
		if !slices.ContainsFunc(g.streams, func(s consumedStream) bool { return s.peakRate(g.now, g.now.Add(span)) > 0 }) {
			return g.now.Add(span)
		}
	}
	return g.now
}

// canKeepUpUntil reports whether every member can process its records as they arrive until end.
func (g *consumerGroup) canKeepUpUntil(end sim.Time) bool {
	for k := range g.streams {
		g.arrivalsByStream[k] = g.streams[k].peakRate(g.now, end)
	}
	isOverloaded := g.hasOverloadedMember
	if g.share != nil {
		isOverloaded = g.share.isOverloaded
	}
	return !isOverloaded(1) && !g.quota.isExceededBefore(g, end) && !g.exceedsFetchLimitBefore(end)
}

// hasOverloadedMember reports whether any member that has no lag yet receives more records from
// g.arrivalsByStream than it can process in the given seconds.
func (g *consumerGroup) hasOverloadedMember(seconds float64) bool {
	if g.isMaxMemberShareStale {
		g.isMaxMemberShareStale = false
		for k := range g.maxMemberShareByStream {
			g.maxMemberShareByStream[k] = 0
			for i := range g.members {
				if m := &g.members[i]; !m.isLagging {
					g.maxMemberShareByStream[k] = max(g.maxMemberShareByStream[k], m.recordFractionByStream[k])
				}
			}
		}
	}
	maxArrivals := 0.0 // upper bound on the records that any one member receives
	for k, n := range g.arrivalsByStream {
		maxArrivals += g.maxMemberShareByStream[k] * n
	}
	usual := g.maxThroughput(&consumer{slowdownFactor: 1})
	if g.slowedMemberCount == 0 && maxArrivals < usual*seconds {
		return false
	}
	for i := range g.members {
		m, throughput := &g.members[i], usual
		if m.slowdownFactor != 1 {
			throughput = g.maxThroughput(m)
		}
		if !m.isLagging && g.recordsArrivingFor(m) >= throughput*seconds {
			return true
		}
	}
	return false
}

// runStep simulates one step, which ends at next.
func (g *consumerGroup) runStep(next sim.Time, slice time.Duration) {
	g.keepsUpUntil = 0
	defer g.forwardBacklog.recordStep(g, g.now)
	for k := range g.streams {
		g.arrivalsByStream[k] = g.streams[k].recordsBetween(g.now, next)
	}
	g.drawArrivals(next)
	g.beginRetryStep(next)
	seconds := next.Sub(g.now).Seconds()
	if g.hasOverloadedMember(seconds) {
		for i := range g.members {
			if m := &g.members[i]; g.recordsArrivingFor(m) >= g.maxThroughput(m)*seconds {
				g.markLagging(int32(i))
			}
		}
	}
	g.remoteReads.beginStep(g)
	g.coldReads.beginStep(g, next)
	g.quota.beginStep(g, next)
	g.applyFetchLimits(next)
	g.remoteReads.limitMembers(g, next)
	g.merger.beginStep(g, next)
	got := g.advanceLaggingMembers(next, slice)
	g.endRetryStep(next)
	g.quota.endStep(g, next)
	g.clearFetchLimits()
	g.metrics.recordStep(g, next, got, g.oldestRecordAge())
	g.applyRetention(g.now, next)
	g.now = next
	g.mergeOldBacklog()
	g.runMembershipUntil(next)
	g.applyOwnershipChanges()
	g.unblockPartitions()
	g.laggingMembers = slices.DeleteFunc(g.laggingMembers, func(i int32) bool {
		m := &g.members[i]
		hasRecords := m.queuedRecords() > backlog.Epsilon || m.pollRecordCount > 0
		m.isDrainingWriteStall = m.isDrainingWriteStall && hasRecords
		if g.drawn.isActive && g.membership.Members[i].Up || hasRecords ||
			m.busy.To != 0 || g.membership.Members[i].Paused || g.isHung(i) || m.commitReturnsAt > g.now {
			return false
		}
		m.isLagging, g.identicalMemberSetsStale = false, true
		for k, w := range m.recordFractionByStream {
			g.maxMemberShareByStream[k] = max(g.maxMemberShareByStream[k], w)
		}
		m.uncommittedPolls.Clear()
		m.hasFailedCommit = false
		return true
	})
}

// markLagging starts to track an individual backlog for a member.
func (g *consumerGroup) markLagging(i int32) {
	m := &g.members[i]
	if m.isLagging || g.share != nil {
		return
	}
	m.isLagging, g.isMaxMemberShareStale, g.identicalMemberSetsStale = true, true, true
	g.laggingMembers = append(g.laggingMembers, i)
	last := m.lastCommitTime(g, g.now)
	m.nextCommitAt = last.Add(g.commitInterval())
	m.uncommittedRecords = g.arrivalsBetween(m, last, g.now)
}

// arrivalsBetween returns the number of records that arrive for a member between two times.
func (g *consumerGroup) arrivalsBetween(m *consumer, from, to sim.Time) float64 {
	sum := 0.0
	for k := range g.streams {
		sum += m.recordFractionByStream[k] * g.streams[k].recordsBetween(max(from, 0), to)
	}
	return sum
}
