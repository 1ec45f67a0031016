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
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A Group simulates one consumer group: its partition assignment and its backlog. While all
// members keep up, it jumps from one event to the next. Otherwise it advances in steps that are
// short compared with the age of the backlog.
type Group struct {
	groupSettings

	Now           sim.Time
	Timeline      GroupTimeline
	pendingEvents []memberEvent // sorted by time
	stepCount     int
	random        rng.Stream

	Streams           []ConsumedStream
	Partitions        []GroupPartition
	Members           []Member
	Membership        *rebalance.Group
	LaggingMembers    []int32 // indexes of the members that have a backlog
	BlockedPartitions []int32 // partitions that no member is consuming
	// when the current rebalance began or last moved a partition; Never outside a rebalance
	RebalanceProgressAt sim.Time
	// the group never became stable: it has no coordinator, or members leave as fast as they join
	failedToForm              bool
	hasJustUnblockedPartition bool          // a blocked partition has just become readable
	slowedMemberCount         int           // number of members that process more slowly than usual
	connectTaskRestartTime    time.Duration // when the tasks of lost Kafka Connect workers restart
	processingCost            processingCost
	arrivalCache
	identical     identicalMemberSets
	commitTracker commitTracker

	Metrics                   GroupMetrics
	UnprocessedCountsByStream []UnprocessedRecords // records that the group has not processed, for each producer and topic

	// The remaining fields are the features. The package comment lists what each may change.
	Share            *ShareGroup // nil for a consumer group
	quota            consumerQuota
	fetchLimits      fetchLimiter
	ColdReads        coldreads.Reader
	RemoteReads      *remotereads.Reader
	compacted        *compactedReader
	retentionByTopic []retention.Log
	state            *statestore.Tracker // nil if the group is stateless
	failing          failingRecords
	retries          blockingRetries
	services         serviceCalls
	transactions     *openTransactions
	ForwardBacklog   forwarding.Backlog
	Merger           *PartitionMerger // nil unless the group merges partitions for a group with windows
	autoscaler       *autoscalerState // nil if the group has no autoscaler
	pods             podPlacement
	connectivity     groupConnectivity
	staleMetadata    *staleMetadata // nil before the first zone outage
	growth           groupGrowth
	uneven           unevenArrivals
	drawn            drawnArrivals
	Queue            RandomQueue
}

// groupSettings holds what does not change while a group is simulated.
type groupSettings struct {
	Spec                      *scenario.Group
	PeriodsWithoutFetches     []timespan.Span // periods in which no broker of the group's cluster can serve its backlog
	index                     int             // in the scenario's groups
	rules                     clientrules.Rules
	producerSpecs             []scenario.Producer
	faults                    []scenario.Fault
	replicas                  replicaSelector
	meanRecordBytes           float64 // mean size of the records that the group receives
	oneWayNetworkDelay        time.Duration
	idleWhenPausedProbability float64 // chance that a member is waiting for records when it is paused
	// shortest simulation step while each member's backlog is spread over all its partitions
	minStepLength time.Duration
}

// arrivalCache holds values that follow from a group's streams and its assignment. Its slices have one entry
// for each of the group's streams.
type arrivalCache struct {
	arrivalsByStream         []float64 // records that arrive in the current step
	readableFractionByStream []float64 // fraction of the records in partitions that are being consumed
	maxMemberShareByStream   []float64 // upper bound on the fraction that one lag-free member gets
	isMaxMemberShareStale    bool      // the bound may be too high, because a member's share has decreased
	blockedArrivalsByStream  []float64 // records that arrived during blockedArrivalsPeriod
	blockedArrivalsPeriod    timespan.Span
	keepsUpUntil             sim.Time // all members keep up until this time unless something changes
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
	diskSecondsPerRecord     float64  // time to fetch one record from disk; 0 if the disk is no bottleneck
	throttleSecondsPerRecord float64  // minimum time per record under the quota or a fetchLimit in the current step
}

// newGroup returns the initial state of a group without any backlog, and without the features that depend on
// other stages. Call form to start its members.
func newGroup(run *setup.Run, index int) *Group {
	spec, config := run.Spec, &run.Spec.Groups[index]
	cluster, delay := &spec.Clusters[config.Cluster], run.NetworkDelayByCluster[config.Cluster]
	g := &Group{
		groupSettings: groupSettings{
			Spec: config, index: index, rules: clientrules.Of(config.Client), producerSpecs: spec.Producers, faults: spec.Faults,
			replicas:           replicaSelector{&run.Cluster, spec.FetchesFromFollowers(config)},
			oneWayNetworkDelay: delay, minStepLength: spec.Duration / maxGroupSteps,
		},
		random:         rng.New(run.Seed, "group/"+config.Name, "phases"),
		failedToForm:   !cluster.CanCreateOffsetsTopic(),
		processingCost: newProcessingCost(config, cluster, delay),
		RemoteReads:    new(remotereads.Reader),
	}
	g.Timeline.LoadEnd, g.Timeline.RunEnd = run.LoadAndRunEnd()
	topics := g.subscribe(spec, run.Streams)
	g.Membership = rebalance.New(config, cluster, topics, delay)
	if at := spec.ProtocolMigrationTime(index); at != scenario.Forever {
		g.Membership.MigrateFrom(at, spec.GroupAfterProtocolMigration(index), topics)
	}
	g.Members = make([]Member, config.MaxMembers())
	weights := make([]float64, len(g.Members)*len(g.Streams))
	for i := range g.Members {
		g.Members[i] = Member{
			recordFractionByStream: weights[i*len(g.Streams):][:len(g.Streams)], slowdownFactor: 1,
			commitPhase: sim.Time(g.random.UniformDuration(0, g.commitInterval())),
		}
	}
	g.Metrics.initialize(run, index)
	g.state = statestore.New(config, g.Membership, groupTasks{g}, len(g.Partitions), g.meanRecordBytes)
	g.retentionByTopic = newRetentionLogs(spec, g, run.Seed)
	g.autoscaler = newAutoscalerState(config, len(g.Streams), len(g.Partitions), run.Seed)
	g.Share, g.Merger = newShareGroup(spec, g), newPartitionMerger(run.Scenario, g)
	return g
}

// subscribe adds the partitions and the record streams of the group's topics, and returns the size of each topic.
func (g *Group) subscribe(spec *scenario.Spec, streams []recordstream.Stream) (topics []groups.PartitionCount) {
	for k, t := range g.Spec.Topics {
		g.Partitions = slices.Grow(g.Partitions, spec.Topics[t].Partitions)
		for n := range spec.Topics[t].Partitions {
			g.Partitions = append(g.Partitions, GroupPartition{TopicIndex: k, PartitionNumber: n, OwnerIndex: noOwner})
		}
		for i := range streams {
			if s := &streams[i]; s.TopicIndex == t {
				aborted := setup.AbortedFractionSkippedBy(s, spec, g.Spec)
				g.Streams = append(g.Streams, ConsumedStream{Stream: s, GroupTopicIndex: k, AbortedFraction: aborted})
				g.Timeline.LoadEnd = max(g.Timeline.LoadEnd, s.RateCurve().End())
			}
		}
		topics = append(topics, groups.PartitionCount(spec.Topics[t].Partitions))
	}
	n := len(g.Streams)
	g.arrivalCache = arrivalCache{
		arrivalsByStream: make([]float64, n), readableFractionByStream: make([]float64, n),
		maxMemberShareByStream: make([]float64, n), blockedArrivalsByStream: make([]float64, n),
	}
	g.UnprocessedCountsByStream, g.meanRecordBytes = make([]UnprocessedRecords, n), g.meanRecordSize()
	return topics
}

// form runs the group's initial rebalance before the load begins.
func (g *Group) form() {
	if g.failedToForm {
		for i := range g.Spec.Members {
			g.Membership.Members[i].Up = true
		}
	} else {
		g.failedToForm = !g.Membership.FormGroup(g.Spec.Members)
	}
	for _, m := range g.Membership.OwnershipChanges {
		if g.Share != nil {
			g.Share.capacity.Assign(&m)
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
	g.growth.setAsideAddedPartitions(g)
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

// oldestRecordAge returns the age of the oldest waiting record.
func (g *Group) oldestRecordAge() time.Duration {
	return g.oldestRecordAgeUpTo(scenario.Forever)
}

// oldestRecordAgeUpTo is like oldestRecordAge, but stops searching at an age of at least limit.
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
	return max(g.Now.Sub(first), g.retries.oldestRecordAge)
}

// markLagging starts to track an individual backlog for a member.
func (g *Group) markLagging(i int32) {
	m := &g.Members[i]
	if m.isLagging || g.Share != nil {
		return
	}
	m.isLagging, g.isMaxMemberShareStale, g.identical.isStale = true, true, true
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

func (g *Group) isConsuming(member int32) bool {
	c := &g.Membership.Members[member]
	return c.Up && !c.Paused && !g.isHung(member)
}
