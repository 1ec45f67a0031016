package consumers

import (
	"context"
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
	"github.com/kafkasim/kafkasim/models/flow/sharegroup"
	"github.com/kafkasim/kafkasim/models/flow/statestore"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A group simulates one consumer group: its partition assignment and its backlog. While all
// members keep up, it jumps from one event to the next. Otherwise it advances in steps that are
// short compared with the age of the backlog.
type group struct {
	groupSettings

	ctx           context.Context // of the run
	isCanceled    bool            // ctx has ended, so the group no longer advances
	now           sim.Time
	timeline      groupTimeline
	residence     residence
	pendingEvents []memberEvent // sorted by time
	stepCount     int
	integralCount int // in steeredTotal
	random        rng.Stream

	streams           []consumedStream
	partitions        []groupPartition
	members           []member
	membership        *rebalance.Group
	laggingMembers    []int32 // indexes of the members that have a backlog
	blockedPartitions []int32 // partitions that no member is consuming
	// when the current rebalance began or last moved a partition; Never outside a rebalance
	rebalanceProgressAt sim.Time
	// the group never became stable: it has no coordinator, or members leave as fast as they join
	failedToForm              bool
	hasJustUnblockedPartition bool          // a blocked partition has just become readable
	hasBeenSlowed             bool          // a fault has changed the slowdownFactor of a member
	slowedMemberCount         int           // number of members that process more slowly than usual
	connectTaskRestartTime    time.Duration // when the tasks of lost Kafka Connect workers restart
	commitsBlockedUntil       sim.Time      // end of the latest stall of synchronous commits
	processingCost            processingCost
	arrivalCache
	identical     identicalMemberSets
	commitTracker commitTracker
	shareSteps    shareSteps

	metrics groupMetrics
	waits   *groupWaits
	// records that the group has not processed, for each producer and topic
	unprocessedCountsByStream []UnprocessedRecords

	// The remaining fields are the features. The package comment lists what each may change.
	share            *sharegroup.Group // nil for a consumer group
	quota            consumerQuota
	fetchLimits      fetchLimiter
	coldReads        coldreads.Reader
	remoteReads      *remotereads.Reader
	compacted        *compactedReader
	retentionByTopic []retention.Log
	state            *statestore.Tracker // nil if the group is stateless
	failing          failingRecords
	retries          blockingRetries
	services         serviceCalls
	transactions     *openTransactions
	forwardBacklog   forwarding.Backlog
	bursts           groupBursts
	unsent           *unsentCopies
	merger           *partitionMerger // nil unless the group merges partitions for a group with windows
	autoscaler       *autoscalerState // nil if the group has no autoscaler
	pods             podPlacement
	connectivity     groupConnectivity
	staleMetadata    *staleMetadata // nil before the first zone outage
	expiry           offsetExpiry
	growth           groupGrowth
	uneven           unevenArrivals
	drawn            drawnArrivals
	queue            randomQueue
	departure        *departure // nil unless the group fails over
	arrival          *arrival   // nil unless the group is a standby group
}

// groupSettings holds what does not change while a group is simulated.
type groupSettings struct {
	spec                  *scenario.Group
	periodsWithoutFetches []timespan.Span // periods in which no broker of the group's cluster can serve its backlog
	// when the last broker of the group's cluster goes down permanently, or Never
	clusterLostAt      sim.Time
	relayedStreams     []int // positions of the streams in which an outbox has delayed records
	index              int   // in the scenario's groups
	brokerCount        int   // in the group's cluster
	rules              clientrules.ConsumerRules
	commitTiming       scenario.CommitMode // spec.CommitTiming()
	processingLimit    time.Duration       // see clientrules.ProcessingLimit
	producerSpecs      []scenario.Producer
	faults             []scenario.Fault
	replicas           replicaSelector
	meanRecordBytes    float64 // mean size of the records that the group receives
	oneWayNetworkDelay time.Duration
	linkRoundTrip      time.Duration // to the group's cluster
	// partitions of the topic to which the group forwards records with keys, or 0
	keyedOutputPartitions int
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

// A groupPartition holds a group's state for one partition.
type groupPartition struct {
	topicIndex, partitionNumber int
	ownerIndex                  int32    // index of the member that owns the partition, or noOwner
	blockedSince                sim.Time // when consumption of the partition stopped; Never while it is being consumed
	recordsVisibleAt            sim.Time // time before which consumers cannot see new records
	flushSecondsPerRecord       float64  // that of the ReadOutage that ends at recordsVisibleAt
	neverVisibleRecords         float64  // written records that consumers cannot see before the run ends
	// earliest time at which the waiting records reached the log, even if produced before
	earliestAppendTime sim.Time
	replicaWait        replicaWait
	consumableAt       sim.Time        // earliest time at which the owner can consume the partition
	unownedSince       sim.Time        // when the partition lost its owner; Never if it has an owner
	backlog            []backlog.Range // unprocessed records left by the previous owner
	// event times of the backlog's redelivered records, if the previous owner lagged
	laggingReplay      laggingReplay
	aboveHighWatermark backlog.Range // unacknowledged records in the log that become visible when the outage ends
	// records of the backlog that would be in flight anyway and so do not count as lag
	baselineInFlightRecords float64
	// why the consumer has no valid offset and skips to the log end; None if it does not
	resetToLatest    way.Way
	hasExpiredOffset bool // the next owner finds no committed offset
	// the next owner skips the backlog up to this time; 0 if it skips nothing
	skipsUntil    sim.Time
	fetchesToSkip int // number of the owner's next fetches that will omit this partition
}

const noOwner int32 = -1

// A member holds the application state of one group member.
type member struct {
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
	busy timespan.Span
	// the length of a busy period from which the member is removed from the group
	busyLimit            time.Duration
	hasFailedCommit      bool // the commit that was due after the last poll was not possible
	hasExceededGrace     bool // its latest crash was the kill at the end of its grace period
	isLagging            bool
	isDrainingWriteStall bool // the member lags because producers flush their buffers after a write stall
	isNewlySlowed        bool // a slowdown that leads to evictions has begun since the member's last poll
	pausedAt             sim.Time
	hangsUntil           sim.Time // the member starts no poll before this time (consumer_hang)
	batchCallEndsAt      sim.Time // the member processes no records before this time (awaitFullBatch)
	commitReturnsAt      sim.Time // the member starts no poll before this time (awaitCommit)
	commitOutage         commitOutage
	// when the member last lost a partition because it could not reach the coordinator
	lostPartitionsAt         sim.Time
	lostPartitionsWay        way.Way    // how it last lost a partition without a commit
	slowdownFactor           float64    // factor by which faults multiply the processing time
	commitPhase              sim.Time   // offset of automatic commits within the commit interval
	uncommittedRecords       float64    // records processed since the last commit
	nextCommitAt             sim.Time   // time of the member's next periodic commit; valid only while the member lags
	crashedAt                sim.Time   // time of the last handover for which the progress of its call has been drawn
	rebalanceCommitAt        sim.Time   // time of the last commit triggered by a rebalance
	diskSecondsPerRecord     float64    // time to fetch one record from disk; 0 if the disk is no bottleneck
	throttleSecondsPerRecord float64    // minimum time per record under the quota or a fetchLimit in the current step
	fetchLimitCause          wait.State // set while a fetchLimiter determines throttleSecondsPerRecord
}

// newGroup returns the initial state of a group without any backlog, and without the features that depend on
// other stages. Call form to start its members.
func newGroup(run *setup.Run, index int) *group {
	spec := run.Spec
	config := &run.Spec.Groups[index]
	cluster := &spec.Clusters[config.Cluster]
	delay := run.NetworkDelayByCluster[config.Cluster]
	g := &group{
		spec:               config,
		index:              index,
		rules:              clientrules.OfConsumer(config.Client),
		commitTiming:       config.CommitTiming(),
		processingLimit:    clientrules.ProcessingLimit(config),
		producerSpecs:      spec.Producers,
		faults:             spec.Faults,
		replicas:           replicaSelector{&run.Cluster, spec.FetchesFromFollowers(config)},
		oneWayNetworkDelay: delay,
		linkRoundTrip:      spec.RoundTripTime(config.Location, config.Cluster),
		brokerCount:        len(cluster.Brokers),
		clusterLostAt:      sim.Never,
		minStepLength:      spec.Duration / maxGroupSteps,
		ctx:                run.Ctx,
		random:             rng.New(run.Seed, "group/"+config.Name, "phases"),
		failedToForm:       !cluster.CanCreateOffsetsTopic(),
		processingCost:     newProcessingCost(config, cluster, delay),
		remoteReads:        new(remotereads.Reader),
	}
	g.expiry = offsetExpiry{group: g, rule: groups.NewOffsetExpiry(spec, config, run.Seed, 0)}
	g.timeline.loadEnd, g.timeline.runEnd = run.LoadAndRunEnd()
	g.residence = wholeRun()
	if run.StandbyGroups.WithIndex(index) != nil {
		// until scheduleArrival knows the times
		g.residence.measured.From = sim.Never
		g.residence.running.From = sim.Never
	}
	topics := g.subscribe(spec, run.Streams)
	g.membership = rebalance.New(config, cluster, topics, delay)
	if at := spec.ProtocolMigrationTime(index); at != scenario.Forever {
		g.membership.MigrateFrom(at, spec.GroupAfterProtocolMigration(index), topics)
	}
	g.members = make([]member, config.MaxMembers())
	weights := make([]float64, len(g.members)*len(g.streams))
	for i := range g.members {
		g.members[i] = member{
			recordFractionByStream: weights[i*len(g.streams):][:len(g.streams)], slowdownFactor: 1,
			commitPhase: sim.Time(g.random.UniformDuration(0, g.spec.CommitInterval())),
		}
	}
	g.metrics.initialize(run, index)
	g.state = statestore.New(config, g.membership, groupTasks{g}, len(g.partitions), g.meanRecordBytes)
	g.retentionByTopic = newRetentionLogs(spec, g, run.Seed)
	g.autoscaler = newAutoscalerState(g, run.Seed)
	if period, found := run.ScaledPeriodByGroup[index]; found {
		g.autoscaler.period = period
	}
	g.attachShareGroup(run)
	g.merger = newPartitionMerger(run.Scenario, g)
	return g
}

// subscribe adds the partitions and the record streams of the group's topics, and returns the size of each topic.
func (g *group) subscribe(spec *scenario.Spec, streams []recordstream.Stream) (topics []groups.PartitionCount) {
	for k, t := range g.spec.Topics {
		g.partitions = slices.Grow(g.partitions, spec.Topics[t].Partitions)
		for n := range spec.Topics[t].Partitions {
			g.partitions = append(g.partitions, groupPartition{topicIndex: k, partitionNumber: n, ownerIndex: noOwner})
		}
		for i := range streams {
			if s := &streams[i]; s.TopicIndex == t {
				aborted := setup.AbortedFractionSkippedBy(s, spec, g.spec)
				g.streams = append(g.streams, consumedStream{Stream: s, groupTopicIndex: k, abortedFraction: aborted})
				g.timeline.loadEnd = max(g.timeline.loadEnd, s.RateCurve().End())
			}
		}
		topics = append(topics, groups.PartitionCount(spec.Topics[t].Partitions))
	}
	n := len(g.streams)
	g.arrivalCache = arrivalCache{
		arrivalsByStream: make([]float64, n), readableFractionByStream: make([]float64, n),
		maxMemberShareByStream: make([]float64, n), blockedArrivalsByStream: make([]float64, n),
	}
	g.unprocessedCountsByStream, g.meanRecordBytes = make([]UnprocessedRecords, n), g.meanRecordSize()
	return topics
}

// form runs the group's initial rebalance before the load begins.
func (g *group) form() {
	members := g.spec.Members
	if g.isAbsent() {
		members = 0
	}
	if g.failedToForm {
		for i := range members {
			g.membership.Members[i].Up = true
		}
	} else {
		g.failedToForm = !g.membership.FormGroup(members)
	}
	for _, m := range g.membership.OwnershipChanges {
		if g.spec.IsShareGroup() {
			g.share.Assign(&m)
		}
		g.partitions[m.Partition].ownerIndex = noOwner
		if m.IsAssignment {
			g.partitions[m.Partition].ownerIndex = m.Member
		}
	}
	g.membership.OwnershipChanges = g.membership.OwnershipChanges[:0]
	for p := range g.partitions {
		x := &g.partitions[p]
		x.blockedSince = 0
		x.unownedSince = 0
		if x.ownerIndex != noOwner {
			x.blockedSince = sim.Never
			x.unownedSince = sim.Never
			g.adjustMemberShares(int32(p), x.ownerIndex, 1)
			g.state.SetHolder(int32(p), x.ownerIndex)
		} else {
			g.blockedPartitions = append(g.blockedPartitions, int32(p))
		}
	}
	g.growth.setAsideAddedPartitions(g)
	g.metrics.initialRebalanceCount = g.membership.RebalanceCount()
	g.metrics.recordMemberCount(g)
}

// desiredMemberCount returns the number of consumers that the group should currently have.
func (g *group) desiredMemberCount() int {
	if g.autoscaler != nil {
		return g.autoscaler.desiredPodCount * g.spec.ConsumersPerPod()
	}
	return g.spec.Members
}

// adjustMemberShares updates the fraction of each producer's records that a member receives. sign
// is 1 if the member gains partition p, and -1 if it loses it.
func (g *group) adjustMemberShares(p, member int32, sign float64) {
	x := &g.partitions[p]
	if sign > 0 {
		g.waits.noteOwner(g, p, member)
	}
	for k := range g.streams {
		if s := &g.streams[k]; s.groupTopicIndex == x.topicIndex {
			w := &g.members[member].recordFractionByStream[k]
			part := sign * s.currentFractionOfPartition(x.partitionNumber)
			*w += part
			if *w < 1e-12 { // Clear the tiny remainder that floating-point rounding leaves.
				*w = 0
			}
			g.readableFractionByStream[k] += part
			g.isMaxMemberShareStale = g.isMaxMemberShareStale || sign < 0
			g.commitTracker.needsRebuild = true
			g.keepsUpUntil = 0
			g.maxMemberShareByStream[k] = max(g.maxMemberShareByStream[k], *w)
		}
	}
}

// recordsArrivingFor returns the number of records that arrive for a member in the current step.
func (g *group) recordsArrivingFor(m *member) float64 {
	sum := 0.0
	for k, n := range g.arrivalsByStream {
		sum += m.recordFractionByStream[k] * n
	}
	return sum
}

// markLagging starts to track an individual backlog for a member.
func (g *group) markLagging(i int32) {
	m := &g.members[i]
	if m.isLagging || g.spec.IsShareGroup() {
		return
	}
	m.isLagging = true
	g.isMaxMemberShareStale = true
	g.identical.isStale = true
	g.laggingMembers = append(g.laggingMembers, i)
	last := m.lastCommitTime(g, g.now)
	m.nextCommitAt = last.Add(g.spec.CommitInterval())
	m.uncommittedRecords = g.arrivalsBetween(m, last, g.now)
}

// arrivalsBetween returns the number of records that arrive for a member between two times.
func (g *group) arrivalsBetween(m *member, from, to sim.Time) float64 {
	sum := 0.0
	for k, fraction := range m.recordFractionByStream {
		if fraction > 0 { // Integrating the rate is slow, and a member has no partitions during an eager rebalance.
			sum += fraction * g.streams[k].unabortedRecordsBetween(max(from, 0), to)
		}
	}
	return sum
}

func (g *group) isConsuming(member int32) bool {
	c := &g.membership.Members[member]
	return c.Up && !c.Paused && !g.isHung(member)
}
