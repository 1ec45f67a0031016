package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/coldreads"
	"github.com/kafkasim/kafkasim/models/flow/forwarding"
	"github.com/kafkasim/kafkasim/models/flow/rebalance"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/remotereads"
	"github.com/kafkasim/kafkasim/models/flow/retention"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/statestore"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A Group simulates one consumer group: its partition assignment and its backlog. While all
// members keep up, it jumps from one event to the next. Otherwise it advances in steps that are
// short compared with the age of the backlog.
type Group struct {
	index         int
	rules         clientrules.Rules
	producerSpecs []scenario.Producer
	Spec          *scenario.Group
	Streams       []ConsumedStream
	Partitions    []GroupPartition
	Members       []Member
	Membership    *rebalance.Group
	// shortest simulation step while each member's backlog is spread over all its partitions
	minStepLength time.Duration
	// the group never became stable: it has no coordinator, or members leave as fast as they join
	failedToForm              bool
	LaggingMembers            []int32            // indexes of the members that have a backlog
	identicalMemberSets       []identicalMembers // sets of identical lagging members in the current step
	identicalSetIndexes       []int32            // for each entry of LaggingMembers, its index into identicalMemberSets
	representativeMembers     []int32            // the one simulated member of each set of identical members
	identicalMemberSetsStale  bool               // a lagging member has changed since identicalMemberSets was computed
	BlockedPartitions         []int32            // partitions that no member is consuming
	hasJustUnblockedPartition bool               // a blocked partition has just become readable
	slowedMemberCount         int                // number of members that process more slowly than usual
	stepCount                 int                // number of steps simulated so far
	// when the current rebalance began or last moved a partition; Never outside a rebalance
	RebalanceProgressAt sim.Time
	Now                 sim.Time
	arrivalsByStream    []float64 // records that arrive in the current step, for each producer and topic
	// for each producer and topic, the fraction of records in partitions that are being consumed
	readableFractionByStream []float64
	// for each producer and topic, an upper bound on the fraction that one lag-free member gets
	maxMemberShareByStream    []float64
	blockedArrivalsPeriod     timespan.Span // period for which blockedArrivalsByStream is cached
	blockedArrivalsByStream   []float64     // cache: records of each stream that arrived during blockedArrivalsPeriod
	isMaxMemberShareStale     bool          // maxMemberShareByStream may be too high, because a member's share has decreased
	keepsUpUntil              sim.Time      // all members keep up until this time unless something changes
	processingCost            processingCost
	meanRecordBytes           float64 // mean size of the records that the group receives
	oneWayNetworkDelay        time.Duration
	random                    rng.Stream
	Metrics                   GroupMetrics
	UnprocessedCountsByStream []UnprocessedRecords // records that the group has not processed, for each producer and topic
	// tracks which members hold each partition's state; nil if the group is stateless
	state                     *statestore.Tracker
	retentionByTopic          []retention.Log
	compacted                 *compactedReader
	faults                    []scenario.Fault
	pendingEvents             []memberEvent    // scheduled member events, such as crashes and starts, sorted by time
	idleWhenPausedProbability float64          // chance that a member is waiting for records when it is paused
	connectTaskRestartTime    time.Duration    // when the tasks of lost Kafka Connect workers restart
	autoscaler                *autoscalerState // nil if the group has no autoscaler
	commitTracker             commitTracker
	// records not yet written to the destination topic; used only if the group forwards records
	ForwardBacklog        forwarding.Backlog
	Merger                *PartitionMerger // nil unless the group merges partitions for a group with windows
	connectivity          groupConnectivity
	PeriodsWithoutFetches []timespan.Span // periods in which no broker of the group's cluster can serve its backlog
	ColdReads             coldreads.Reader
	RemoteReads           *remotereads.Reader
	replicas              replicaSelector
	nodes                 groupNodes
	deployment            *zones.Deployment // zones of the group's pods; nil if no zone outage affects them
	staleMetadata         *staleMetadata    // nil before the first zone outage
	quota                 consumerQuota
	failing               failingRecords
	fetchLimits           []fetchLimit // current and future fetch limits, in time order
	fetchLimitedMembers   []int32      // members that a fetch limit slows down in the current step
	Timeline              GroupTimeline
	growth                groupGrowth
	drawn                 drawnArrivals
	Queue                 RandomQueue
	Share                 *ShareGroup // nil for a consumer group
}

// A ConsumedStream is a record stream (one producer's records for one topic) as seen by a consumer
// group that reads it.
type ConsumedStream struct {
	*recordstream.Stream
	GroupTopicIndex  int       // index of the topic in the group's list of topics
	AbortedFraction  float64   // share of records in aborted transactions, which the group skips
	currentFractions []float64 // share of each partition at the group's time; nil unless the topic gains partitions
}

// A GroupPartition holds a group's state for one partition.
type GroupPartition struct {
	TopicIndex, PartitionNumber int
	OwnerIndex                  int32    // index of the member that owns the partition, or noOwner
	BlockedSince                sim.Time // when consumption of the partition stopped; Never while it is being consumed
	recordsVisibleAt            sim.Time // time before which consumers cannot see new records
	flushSecondsPerRecord       float64  // that of the ReadOutage that ends at recordsVisibleAt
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

// A Member holds the application state of one group member.
type Member struct {
	// for each producer and topic, the fraction of records in the member's readable partitions
	recordFractionByStream []float64
	brokerBacklog          backlog.Queue   // records waiting on the brokers
	fetchBuffer            backlog.Queue   // records fetched into the client's buffer
	currentPollRecords     []backlog.Range // records of the current poll
	pollRecordCount        float64         // number of records in the current poll
	pollStart              sim.Time        // when processing of the current poll began
	pollEnd                sim.Time
	revokedRecordCount     float64 // records of the current poll whose partitions the member has lost
	// period in which the application does not call poll; empty unless the group protocol notices it
	busy                     timespan.Span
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

// NewConsumerGroup returns the initial state of a group, without any backlog. Call FormGroup to
// start its members.
func NewConsumerGroup(
	spec *scenario.Spec, group int, streams []recordstream.Stream, oneWayDelay time.Duration, seed uint64,
) *Group {
	config := &spec.Groups[group]
	g := &Group{index: group, Spec: config, minStepLength: spec.Duration / maxGroupSteps, RemoteReads: new(remotereads.Reader)}
	topics := make([]groups.PartitionCount, 0, len(config.Topics))
	for k, t := range config.Topics {
		g.Partitions = slices.Grow(g.Partitions, spec.Topics[t].Partitions)
		for n := range spec.Topics[t].Partitions {
			g.Partitions = append(g.Partitions, GroupPartition{
				TopicIndex: k, PartitionNumber: n, OwnerIndex: noOwner, BlockedSince: 0, unownedSince: 0,
			})
		}
		for i := range streams {
			if streams[i].TopicIndex == t {
				g.Streams = append(g.Streams, ConsumedStream{
					Stream: &streams[i], GroupTopicIndex: k, AbortedFraction: setup.AbortedFractionSkippedBy(&streams[i],
						spec, config),
				})
			}
		}
		topics = append(topics, groups.PartitionCount(spec.Topics[t].Partitions))
	}
	g.arrivalsByStream = make([]float64, len(g.Streams))
	g.readableFractionByStream = make([]float64, len(g.Streams))
	g.maxMemberShareByStream = make([]float64, len(g.Streams))
	g.blockedArrivalsByStream, g.meanRecordBytes = make([]float64, len(g.Streams)), g.meanRecordSize()
	g.UnprocessedCountsByStream, g.oneWayNetworkDelay, g.processingCost = make([]UnprocessedRecords, len(g.Streams)),
		oneWayDelay, newProcessingCost(config, &spec.Clusters[config.Cluster], oneWayDelay)
	g.Membership = rebalance.New(config, &spec.Clusters[config.Cluster], topics, oneWayDelay)
	if at := spec.ProtocolMigrationTime(group); at != scenario.Forever {
		g.Membership.MigrateFrom(at, spec.GroupAfterProtocolMigration(group), topics)
	}
	g.failedToForm = !spec.Clusters[config.Cluster].CanCreateOffsetsTopic()
	g.state = statestore.New(config, g.Membership, groupTasks{g}, len(g.Partitions), g.meanRecordBytes)
	g.retentionByTopic = newRetentionLogs(spec, g, seed)
	g.random = rng.New(seed, "group/"+config.Name, "phases")
	g.Metrics.random = rng.New(seed, "group/"+config.Name, "samples")
	g.autoscaler = newAutoscalerState(config, len(g.Streams), len(g.Partitions), seed)
	g.Members = make([]Member, config.MaxMembers())
	weights := make([]float64, len(g.Members)*len(g.Streams))
	for i := range g.Members {
		g.Members[i] = Member{
			recordFractionByStream: weights[i*len(g.Streams):][:len(g.Streams)], slowdownFactor: 1,
			commitPhase: sim.Time(g.random.UniformDuration(0, g.commitInterval())),
		}
	}
	g.Share, g.rules, g.producerSpecs = newShareGroup(spec, g), clientrules.Of(g.Spec.Client), spec.Producers
	return g
}

// FormGroup runs the group's initial rebalance before the load begins.
func (g *Group) FormGroup() {
	if g.failedToForm {
		for i := range g.Spec.Members {
			g.Membership.Members[i].Up = true
		}
	} else {
		g.failedToForm = !g.Membership.FormGroup(g.Spec.Members)
	}
	for _, m := range g.Membership.OwnershipChanges {
		if g.Share != nil {
			g.Share.trackAssignment(&m)
		}
		g.Partitions[m.Partition].OwnerIndex = noOwner
		if m.IsAssignment {
			g.Partitions[m.Partition].OwnerIndex = m.Member
		}
	}
	g.Membership.OwnershipChanges = g.Membership.OwnershipChanges[:0]
	for p := range g.Partitions {
		x := &g.Partitions[p]
		if x.BlockedSince, x.unownedSince = 0, 0; x.OwnerIndex != noOwner {
			x.BlockedSince, x.unownedSince = sim.Never, sim.Never
			g.adjustMemberShares(int32(p), x.OwnerIndex, 1)
			g.state.SetHolder(int32(p), x.OwnerIndex)
		} else {
			g.BlockedPartitions = append(g.BlockedPartitions, int32(p))
		}
	}
	g.setAsideAddedPartitions()
	g.Metrics.initialRebalanceCount = g.Membership.RebalanceCount()
	g.Metrics.recordMemberCount(g)
}

// desiredMemberCount returns the number of consumers that the group should currently have.
func (g *Group) desiredMemberCount() int {
	if g.autoscaler != nil {
		return g.autoscaler.desiredPodCount * g.Spec.ConsumersPerPod()
	}
	return g.Spec.Members
}

// adjustMemberShares updates the fraction of each producer's records that a member receives. sign
// is 1 if the member gains partition p, and -1 if it loses it.
func (g *Group) adjustMemberShares(p, member int32, sign float64) {
	x := &g.Partitions[p]
	for k := range g.Streams {
		if s := &g.Streams[k]; s.GroupTopicIndex == x.TopicIndex {
			w, part := &g.Members[member].recordFractionByStream[k], sign*s.CurrentFractionOfPartition(x.PartitionNumber)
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
func (g *Group) recordsArrivingFor(m *Member) float64 {
	sum := 0.0
	for k, n := range g.arrivalsByStream {
		sum += m.recordFractionByStream[k] * n
	}
	return sum
}

// advanceTo simulates the group up to the given time, or until it must yield to other groups.
func (g *Group) advanceTo(end sim.Time) {
	if g.Share != nil && !g.failedToForm {
		g.Share.advance(end)
		return
	}
	for g.Now < end && !g.RemoteReads.MustYield() {
		even := g.evenArrivalsUntil(end)
		if at := g.lagFreeUntil(g.limitToNextFailure(even)); at > g.Now {
			g.skipLagFreePeriod(at)
			continue
		}
		if at := g.idleUntil(even); at > g.Now {
			for _, p := range g.BlockedPartitions {
				g.Partitions[p].BlockedSince = max(g.Partitions[p].BlockedSince, at)
			}
			g.skipLagFreePeriod(at)
			continue
		}
		step, slice := g.nextStepLength()
		g.runStep(min(end, g.Now.Add(g.limitStepToPolls(step)), g.nextMeasurementAroundUnblock()), slice)
	}
}

// skipLagFreePeriod advances the group over a period in which no backlog builds up.
func (g *Group) skipLagFreePeriod(until sim.Time) {
	g.RebalanceProgressAt = sim.Never
	g.skipSuccessfulRecords(until)
	g.Metrics.recordLagFreePeriod(g, until)
	g.Membership.RunUntil(until)
	g.Now = until
}

// nextStepLength returns the length of the next step and of a time slice within it. Records that
// arrive during a slice are treated as available at its start.
func (g *Group) nextStepLength() (step, slice time.Duration) {
	if g.failedToForm { // Use long steps, because the backlog is never consumed and does not drive autoscaling.
		step = min(max(g.oldestRecordAge()/setup.LagAgeToStepRatio, longestGroupStep), setup.BaselineSampleInterval)
		return step, step
	}
	if g.hasJustUnblockedPartition { // Use short steps, because the backlog of an unblocked partition may clear quickly.
		return 2 * setup.ShortestGroupStep, 2 * setup.ShortestGroupStep
	}
	if !g.Membership.IsQuiescentUntilPoll() {
		slice = g.timeSliceUpTo(g.longestRebalanceStep())
		return slice, slice
	}
	slice, g.RebalanceProgressAt = g.timeSliceUpTo(longestGroupStep), sim.Never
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
	if len(g.BlockedPartitions) > 0 ||
		slices.ContainsFunc(g.distinctLaggingMembers(), func(i int32) bool { return !g.Members[i].hasUniformBacklog() }) {
		return slice, slice
	}
	step = max(slice, min(TimeSlicesPerStep*slice, maxStepWithUniformBacklog), g.minStepLength)
	return step, step / TimeSlicesPerStep
}

// timeSliceUpTo returns the time slice that suits the age of the backlog, at most limit.
func (g *Group) timeSliceUpTo(limit time.Duration) time.Duration {
	return min(max(g.oldestRecordAgeUpTo(limit*setup.LagAgeToStepRatio)/setup.LagAgeToStepRatio, setup.ShortestGroupStep), limit)
}

// longestRebalanceStep limits the step during a rebalance, because ownership changes take effect at
// the end of a step. The limit grows while the rebalance waits for a member's next poll.
func (g *Group) longestRebalanceStep() time.Duration {
	if g.RebalanceProgressAt == sim.Never || g.timeToAwaitedPoll() == scenario.Forever {
		g.RebalanceProgressAt = g.Now
	}
	return min(max(g.Now.Sub(g.RebalanceProgressAt)/setup.LagAgeToStepRatio, 4*setup.ShortestGroupStep), longestGroupStep)
}

// stepLengthDuringOutage returns the longest step for a group whose only backlog is in partitions
// that a broker outage blocks. The result is a multiple of ShortestGroupStep, because partitions
// are unblocked at the end of a step. It is ShortestGroupStep if a longer step would change any
// result.
func (g *Group) stepLengthDuringOutage() time.Duration {
	const roundingError = 1e-3 // records; the lag is a difference of counts that reach billions in a long outage
	if len(g.LaggingMembers) > 0 || len(g.BlockedPartitions) == 0 || g.Metrics.PreviousStepLag.LagRecords > roundingError ||
		g.Metrics.PreviousStepLag.OldestRecordAge > 0 {
		return setup.ShortestGroupStep
	}
	until := min(g.Now.Add(setup.BaselineSampleInterval), g.Membership.NextDeadline())
	if g.Spec.Forward != nil {
		until = min(until, g.Now.Add(forwarding.SampleInterval))
	}
	if g.Now < g.Metrics.warmupEnd {
		until = min(until, g.Metrics.warmupEnd)
	}
	for _, p := range g.BlockedPartitions {
		x := &g.Partitions[p]
		if backlog.OldestTimestamp(x.backlog, sim.Never) != sim.Never {
			return setup.ShortestGroupStep
		}
		until = min(until, x.recordsVisibleAt)
	}
	for i := range g.retentionByTopic {
		until = min(until, g.retentionByTopic[i].NextCheck(g.Now))
	}
	if step := (until.Sub(g.Now) - 1).Truncate(setup.ShortestGroupStep); step > setup.ShortestGroupStep &&
		g.canKeepUpUntil(g.Now.Add(step)) {
		return step
	}
	return setup.ShortestGroupStep
}

// oldestRecordAge returns the age of the oldest waiting record.
func (g *Group) oldestRecordAge() time.Duration {
	return g.oldestRecordAgeUpTo(scenario.Forever)
}

// oldestRecordAgeUpTo is like OldestRecordAge, but stops searching at an age of at least limit.
func (g *Group) oldestRecordAgeUpTo(limit time.Duration) time.Duration {
	first := g.Now
	for _, i := range g.distinctLaggingMembers() {
		if g.Now.Sub(first) >= limit {
			break
		}
		m := &g.Members[i]
		first = min(first, m.brokerBacklog.OldestTimestamp(g.Now), m.fetchBuffer.OldestTimestamp(g.Now),
			backlog.OldestTimestamp(m.currentPollRecords, g.Now))
	}
	for _, p := range g.BlockedPartitions {
		if g.Now.Sub(first) >= limit {
			break
		}
		x := &g.Partitions[p]
		first = min(first, backlog.OldestTimestamp(x.backlog, g.Now))
		if x.recordsVisibleAt <= g.Now && !g.Share.hasJustResumed(p) {
			first = min(first, max(x.BlockedSince, x.earliestAppendTime))
		}
	}
	if g.Share != nil {
		return g.Share.oldestAgeWithLocks(g.Now.Sub(first))
	}
	return max(g.Now.Sub(first), g.failing.blocking.oldestRecordAge)
}

// keepUpLookahead is how far ahead lagFreeUntil checks that a consumer group keeps up with its
// load. The result is cached, because an autoscaler causes frequent calls.
const keepUpLookahead = 10 * time.Minute

// lagFreeUntil returns the time, at most end, until which all members process records as they
// arrive. It returns the current time if any member does not.
func (g *Group) lagFreeUntil(end sim.Time) sim.Time {
	if len(g.LaggingMembers) > 0 || len(g.BlockedPartitions) > 0 || !g.Membership.IsQuiescent() {
		return g.Now
	}
	if end <= g.keepsUpUntil {
		return end
	}
	if ahead := g.Now.Add(keepUpLookahead); end < ahead && g.canKeepUpUntil(ahead) {
		g.keepsUpUntil = ahead
		return end
	}
	for span := end.Sub(g.Now); ; span /= 4 {
		if span < longestGroupStep {
			span = min(longestGroupStep, end.Sub(g.Now))
		}
		if g.canKeepUpUntil(g.Now.Add(span)) {
			return g.Now.Add(span)
		}
		if span <= longestGroupStep {
			return g.Now
		}
	}
}

// idleUntil returns the time, at most end, until which no records arrive for a group that has no
// backlog and no active work. It returns the current time if the group is not idle.
func (g *Group) idleUntil(end sim.Time) sim.Time {
	if len(g.LaggingMembers) > 0 || !g.Membership.IsQuiescent() || slices.ContainsFunc(g.BlockedPartitions, func(p int32) bool {
		x := &g.Partitions[p]
		return x.OwnerIndex != noOwner || len(x.backlog) > 0 || g.arrivedWhileBlocked(p, g.Now) > 0
	}) {
		return g.Now
	}
	for span := end.Sub(g.Now); span > 0; span /= 4 {
		if !slices.ContainsFunc(g.Streams, func(s ConsumedStream) bool { return s.peakRate(g.Now, g.Now.Add(span)) > 0 }) {
			return g.Now.Add(span)
		}
	}
	return g.Now
}

// canKeepUpUntil reports whether every member can process its records as they arrive until end.
func (g *Group) canKeepUpUntil(end sim.Time) bool {
	for k := range g.Streams {
		g.arrivalsByStream[k] = g.Streams[k].peakRate(g.Now, end)
	}
	isOverloaded := g.hasOverloadedMember
	if g.Share != nil {
		isOverloaded = g.Share.isOverloaded
	}
	return !isOverloaded(1) && !g.quota.isExceededBefore(g, end) && !g.exceedsFetchLimitBefore(end)
}

// hasOverloadedMember reports whether any member that has no lag yet receives more records from
// g.arrivalsByStream than it can process in the given seconds.
func (g *Group) hasOverloadedMember(seconds float64) bool {
	if g.isMaxMemberShareStale {
		g.isMaxMemberShareStale = false
		for k := range g.maxMemberShareByStream {
			g.maxMemberShareByStream[k] = 0
			for i := range g.Members {
				if m := &g.Members[i]; !m.isLagging {
					g.maxMemberShareByStream[k] = max(g.maxMemberShareByStream[k], m.recordFractionByStream[k])
				}
			}
		}
	}
	maxArrivals := 0.0 // upper bound on the records that any one member receives
	for k, n := range g.arrivalsByStream {
		maxArrivals += g.maxMemberShareByStream[k] * n
	}
	usual := g.maxThroughput(&Member{slowdownFactor: 1})
	if g.slowedMemberCount == 0 && maxArrivals < usual*seconds {
		return false
	}
	for i := range g.Members {
		m, throughput := &g.Members[i], usual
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
func (g *Group) runStep(next sim.Time, slice time.Duration) {
	g.keepsUpUntil = 0
	defer g.sampleForwardBacklog(g.Now)
	for k := range g.Streams {
		g.arrivalsByStream[k] = g.Streams[k].UnabortedRecordsBetween(g.Now, next)
	}
	g.drawArrivals(next)
	g.beginRetryStep(next)
	seconds := next.Sub(g.Now).Seconds()
	if g.hasOverloadedMember(seconds) {
		for i := range g.Members {
			if m := &g.Members[i]; g.recordsArrivingFor(m) >= g.maxThroughput(m)*seconds {
				g.markLagging(int32(i))
			}
		}
	}
	g.beginRemoteReads()
	g.applyDiskReads(next)
	g.quota.beginStep(g, next)
	g.applyFetchLimits(next)
	g.limitRemoteReaders(next)
	g.Merger.beginStep(g, next)
	got := g.advanceLaggingMembers(next, slice)
	g.endRetryStep(next)
	g.quota.endStep(g, next)
	g.clearFetchLimits()
	g.Metrics.recordStep(g, next, got, g.oldestRecordAge())
	g.applyRetention(g.Now, next)
	g.Now = next
	g.mergeOldBacklog()
	g.runMembershipUntil(next)
	g.applyOwnershipChanges()
	g.unblockPartitions()
	g.LaggingMembers = slices.DeleteFunc(g.LaggingMembers, func(i int32) bool {
		m := &g.Members[i]
		hasRecords := m.queuedRecords() > backlog.Epsilon || m.pollRecordCount > 0
		m.isDrainingWriteStall = m.isDrainingWriteStall && hasRecords
		if g.drawn.isActive && g.Membership.Members[i].Up || hasRecords ||
			m.busy.To != 0 || g.Membership.Members[i].Paused || g.isHung(i) || m.commitReturnsAt > g.Now {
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
func (g *Group) markLagging(i int32) {
	m := &g.Members[i]
	if m.isLagging || g.Share != nil {
		return
	}
	m.isLagging, g.isMaxMemberShareStale, g.identicalMemberSetsStale = true, true, true
	g.LaggingMembers = append(g.LaggingMembers, i)
	last := m.LastCommitTime(g, g.Now)
	m.nextCommitAt = last.Add(g.commitInterval())
	m.uncommittedRecords = g.arrivalsBetween(m, last, g.Now)
}

// arrivalsBetween returns the number of records that arrive for a member between two times.
func (g *Group) arrivalsBetween(m *Member, from, to sim.Time) float64 {
	sum := 0.0
	for k := range g.Streams {
		sum += m.recordFractionByStream[k] * g.Streams[k].UnabortedRecordsBetween(max(from, 0), to)
	}
	return sum
}
