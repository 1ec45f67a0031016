package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/rebalance"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A consumerGroup simulates one consumer group: its partition assignment and its backlog. While all
// members keep up, it jumps from one event to the next. Otherwise it advances in steps that are
// short compared with the age of the backlog.
type consumerGroup struct {
	spec              *scenario.Group
	streams           []consumedStream
	partitions        []groupPartition
	members           []consumer
	membership        *rebalance.Group
	minStep           time.Duration      // shortest step while members only work through a uniform backlog
	failedToForm      bool               // the members find no coordinator, or leave as fast as they join
	laggingMembers    []int32            // indexes of the members that have a backlog
	identicalSets     []identicalMembers // sets of identical lagging members in the current step
	setIndex          []int32            // index into identicalSets for each entry of laggingMembers
	representatives   []int32            // first member of each identical set
	hasDiverged       bool               // a lagging member has changed since identicalSets was computed
	blockedPartitions []int32            // partitions that no member is consuming
	justUnblocked     bool               // a blocked partition has just become readable
	slowedCount       int                // number of members that process more slowly than usual
	now               sim.Time
	arrivals          []float64 // records per stream in the current step
	readableShare     []float64 // by stream: share in partitions that are not blocked
	maxWeight         []float64 // by stream: upper bound on the weight of any member without lag
	missedSpan        span      // period that missedRecords covers
	missedRecords     []float64 // by stream: records that arrived during missedSpan
	maxWeightStale    bool      // maxWeight may be too high because a weight has decreased
	keepsUpUntil      sim.Time  // all members keep up until this time unless something changes
	cost              processingCost
	recordBytes       float64 // mean size of the records that the group receives
	oneWayDelay       time.Duration
	random            rng.Stream
	metrics           groupMetrics
	unprocessed       []unprocessedRecords // indexed by stream
	state             *groupState          // nil if the group is stateless
	logStarts         []logStart
	faults            []scenario.Fault
	pendingEvents     []memberEvent    // sorted by time
	idleProbability   float64          // chance that a member is waiting for records when it is paused
	taskRestartTime   time.Duration    // when the tasks of lost Kafka Connect workers restart
	autoscaler        *autoscalerState // nil if the group has no autoscaler
	commits           commitTracker
	forwardBacklog    forwardBacklog // used only if the group forwards records
	coldReads         coldReads
	nodes             groupNodes
	quota             consumerQuota
	timeline          groupTimeline
}

// A consumedStream is a stream as seen by a group that consumes it.
type consumedStream struct {
	*stream
	topic           int     // index into the group's topics
	abortedFraction float64 // share of records in aborted transactions, which the group skips
}

// A groupPartition holds a group's state for one partition.
type groupPartition struct {
	topic, number   int
	owner           int32         // member index, or noOwner
	blockedSince    sim.Time      // Never while the partition is being consumed
	hiddenUntil     sim.Time      // new records are not visible before this time
	earliestArrival sim.Time      // no waiting record reached the log earlier, even if it was offered earlier
	readyAt         sim.Time      // the owner can consume the partition from this time on
	unownedSince    sim.Time      // Never if the partition has an owner
	backlog         []recordRange // unprocessed records left by the previous owner
	normalInFlight  float64       // part of backlog that is normally in flight and is not lag
	resetsToLatest  bool          // the offset was deleted, so the next owner starts at the log end
	fetchesToSkip   int           // fetches of the owner that omit this partition
}

const noOwner int32 = -1

// A consumer holds the application state of one group member.
type consumer struct {
	weights          []float64     // by stream: share in the member's readable partitions
	queue            recordQueue   // records waiting on the brokers
	buffer           recordQueue   // records fetched into the client's buffer
	pollRanges       []recordRange // records of the current poll
	pollRecords      float64       // number of records in the current poll
	pollStart        sim.Time      // when processing of the current poll began
	pollEnd          sim.Time
	isLagging        bool
	pause            pauseState
	slowdown         float64  // factor by which faults multiply the processing time
	commitPhase      sim.Time // offset of automatic commits within the commit interval
	uncommitted      float64  // records processed since the last commit
	nextCommit       sim.Time // valid only while the member lags
	rebalanceCommit  sim.Time // time of the last commit triggered by a rebalance
	diskFetchSeconds float64  // time to fetch one record from disk; 0 if the disk is no bottleneck
	throttleSeconds  float64  // minimum time per record under the quota in the current step
}

// newConsumerGroup returns the initial state of a group, without any backlog. Call formGroup to
// start its members.
func newConsumerGroup(spec *scenario.Spec, group int, streams []stream, oneWayDelay time.Duration, seed uint64) *consumerGroup {
	config := &spec.Groups[group]
	g := &consumerGroup{spec: config, minStep: spec.Duration / maxSteps}
	topics := make([]groups.TopicPartitions, 0, len(config.Topics))
	for k, t := range config.Topics {
		g.partitions = slices.Grow(g.partitions, spec.Topics[t].Partitions)
		for n := range spec.Topics[t].Partitions {
			g.partitions = append(g.partitions, groupPartition{topic: k, number: n, owner: noOwner, blockedSince: 0, unownedSince: 0})
		}
		for i := range streams {
			if streams[i].topic == t {
				g.streams = append(g.streams, consumedStream{stream: &streams[i], topic: k, abortedFraction: streams[i].shareSkippedBy(spec, config)})
			}
		}
		topics = append(topics, groups.TopicPartitions(spec.Topics[t].Partitions))
	}
	g.arrivals, g.readableShare, g.maxWeight = make([]float64, len(g.streams)), make([]float64, len(g.streams)), make([]float64, len(g.streams))
	g.missedRecords, g.recordBytes = make([]float64, len(g.streams)), g.meanRecordSize()
	g.unprocessed, g.oneWayDelay, g.cost = make([]unprocessedRecords, len(g.streams)), oneWayDelay, newProcessingCost(config, oneWayDelay)
	g.membership = rebalance.New(config, &spec.Clusters[config.Cluster], topics, oneWayDelay)
	g.failedToForm = !spec.Clusters[config.Cluster].CanCreateOffsetsTopic()
	g.state = g.newGroupState()
	g.logStarts = g.newLogStarts(spec, seed)
	g.random = rng.New(seed, "group/"+config.Name, "phases")
	g.metrics.random = rng.New(seed, "group/"+config.Name, "samples")
	g.autoscaler = newAutoscalerState(config, len(g.streams), len(g.partitions), seed)
	g.members = make([]consumer, config.MaxMembers())
	weights := make([]float64, len(g.members)*len(g.streams))
	for i := range g.members {
		g.members[i] = consumer{
			weights: weights[i*len(g.streams):][:len(g.streams)], slowdown: 1,
			commitPhase: sim.Time(g.random.UniformDuration(0, g.commitInterval())),
		}
	}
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
		g.partitions[m.Partition].owner = noOwner
		if m.Assigned {
			g.partitions[m.Partition].owner = m.Member
		}
	}
	g.membership.OwnershipChanges = g.membership.OwnershipChanges[:0]
	for p := range g.partitions {
		x := &g.partitions[p]
		if x.blockedSince, x.unownedSince = 0, 0; x.owner != noOwner {
			x.blockedSince, x.unownedSince = sim.Never, sim.Never
			g.adjustWeights(int32(p), x.owner, 1)
			g.state.setHolder(g, int32(p), x.owner)
		} else {
			g.blockedPartitions = append(g.blockedPartitions, int32(p))
		}
	}
	g.metrics.initialRebalances = g.membership.Rebalances()
	g.metrics.recordMemberCount(g)
}

// desiredMembers returns the number of consumers that the group should currently have.
func (g *consumerGroup) desiredMembers() int {
	if g.autoscaler != nil {
		return g.autoscaler.desiredPods * g.spec.ConsumersPerPod()
	}
	return g.spec.Members
}

// adjustWeights adds (sign 1) or removes (sign -1) a partition's share of each stream in a member's
// weights.
func (g *consumerGroup) adjustWeights(p, member int32, sign float64) {
	x := &g.partitions[p]
	for k := range g.streams {
		if s := &g.streams[k]; s.topic == x.topic {
			w, part := &g.members[member].weights[k], sign*s.partitionShare(x.number)
			if *w += part; *w < 1e-12 { // discard rounding errors
				*w = 0
			}
			g.readableShare[k] += part
			g.maxWeightStale, g.commits.stale, g.keepsUpUntil = g.maxWeightStale || sign < 0, true, 0
			g.maxWeight[k] = max(g.maxWeight[k], *w)
		}
	}
}

// arrivalsFor returns the number of records that arrive for a member in the current step.
func (g *consumerGroup) arrivalsFor(m *consumer) float64 {
	sum := 0.0
	for k, n := range g.arrivals {
		sum += m.weights[k] * n
	}
	return sum
}

// advanceTo simulates the group up to the given time.
func (g *consumerGroup) advanceTo(end sim.Time) {
	for g.now < end {
		if at := g.lagFreeUntil(end); at > g.now {
			g.skipTo(at)
			continue
		}
		if at := g.idleUntil(end); at > g.now {
			for _, p := range g.blockedPartitions {
				g.partitions[p].blockedSince = max(g.partitions[p].blockedSince, at)
			}
			g.skipTo(at)
			continue
		}
		step, slice := g.nextStepLength()
		g.runStep(min(end, g.now.Add(step)), slice)
	}
}

// skipTo advances the group over a period in which no backlog builds up.
func (g *consumerGroup) skipTo(until sim.Time) {
	g.metrics.recordLagFree(g, until)
	g.membership.Run(until)
	g.now = until
}

// The length of a step ranges from the batch model's sampling interval to the polling interval of
// an autoscaler.
const (
	shortestStep = 50 * time.Millisecond
	longestStep  = 15 * time.Second
	// slicesPerStep is the number of time slices in a step, and maxUniformStep limits the length of
	// such a step. Both apply while each member independently works through a backlog that is
	// uniform across its partitions.
	slicesPerStep  = 4
	maxUniformStep = 5 * time.Second
	// stepsPerLagAge is the ratio of the age of the oldest waiting record to the step length. Its
	// inverse bounds the relative error.
	stepsPerLagAge = 40
	// maxSteps limits the number of steps for a group that always lags slightly. In a one-year run
	// it gives steps of 3 s.
	maxSteps = 10_000_000
)

// nextStepLength returns the length of the next step and of a time slice within it. Records that
// arrive during a slice are treated as available at its start.
func (g *consumerGroup) nextStepLength() (step, slice time.Duration) {
	if g.failedToForm { // the backlog is never consumed and does not drive autoscaling
		step = min(max(g.lagAge()/stepsPerLagAge, longestStep), baselineSampleInterval)
		return step, step
	}
	if g.justUnblocked { // the released backlog is old but may clear within a few batch model samples
		return 2 * shortestStep, 2 * shortestStep
	}
	slice = min(max(g.lagAge()/stepsPerLagAge, shortestStep), longestStep)
	if !g.membership.IsQuiescent() {
		slice = min(slice, 4*shortestStep)
		return slice, slice
	}
	if step = g.blockedStepLength(); step > slice {
		return step, step
	}
	if len(g.blockedPartitions) > 0 || slices.ContainsFunc(g.distinctLaggingMembers(), func(i int32) bool { return !g.members[i].hasUniformBacklog() }) {
		return slice, slice
	}
	step = max(slice, min(slicesPerStep*slice, maxUniformStep), g.minStep)
	return step, step / slicesPerStep
}

// blockedStepLength returns how far a group can advance in one step when it keeps up with its
// readable partitions and the others are hidden by a broker outage. The result is a multiple of
// shortestStep, because partitions are unblocked at the end of a step. It is shortestStep if a
// longer step would change any result.
func (g *consumerGroup) blockedStepLength() time.Duration {
	if len(g.laggingMembers) > 0 || len(g.blockedPartitions) == 0 || g.metrics.last.lag > 0 || g.metrics.last.age > 0 {
		return shortestStep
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
		if len(x.backlog) > 0 {
			return shortestStep
		}
		until = min(until, x.hiddenUntil)
	}
	for i := range g.logStarts {
		until = min(until, g.logStarts[i].nextRetentionCheck(g.now))
	}
	if step := (until.Sub(g.now) - 1).Truncate(shortestStep); step > shortestStep && g.keepsUp(g.now.Add(step)) {
		return step
	}
	return shortestStep
}

// lagAge returns the age of the oldest waiting record.
func (g *consumerGroup) lagAge() time.Duration {
	first := g.now
	for _, i := range g.distinctLaggingMembers() {
		m := &g.members[i]
		first = min(first, m.queue.oldestTimestamp(g.now), m.buffer.oldestTimestamp(g.now), oldestTimestamp(m.pollRanges, g.now))
	}
	for _, p := range g.blockedPartitions {
		x := &g.partitions[p]
		first = min(first, oldestTimestamp(x.backlog, g.now))
		if x.hiddenUntil <= g.now {
			first = min(first, max(x.blockedSince, x.earliestArrival))
		}
	}
	return g.now.Sub(first)
}

// keepUpLookahead is how far ahead lagFreeUntil checks and caches its result, because an autoscaler
// causes frequent calls.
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
	if ahead := g.now.Add(keepUpLookahead); end < ahead && g.keepsUp(ahead) {
		g.keepsUpUntil = ahead
		return end
	}
	for span := end.Sub(g.now); ; span /= 4 {
		if span < longestStep {
			span = min(longestStep, end.Sub(g.now))
		}
		if g.keepsUp(g.now.Add(span)) {
			return g.now.Add(span)
		}
		if span <= longestStep {
			return g.now
		}
	}
}

// idleUntil returns the time, at most end, until which no records arrive for a group that has no
// backlog and no active work. It returns the current time if the group is not idle.
func (g *consumerGroup) idleUntil(end sim.Time) sim.Time {
	if len(g.laggingMembers) > 0 || !g.membership.IsQuiescent() || slices.ContainsFunc(g.blockedPartitions, func(p int32) bool {
		x := &g.partitions[p]
		return x.owner != noOwner || len(x.backlog) > 0 || g.arrivedWhileBlocked(p, g.now) > 0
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

// keepsUp reports whether every member can process its records as they arrive until end.
func (g *consumerGroup) keepsUp(end sim.Time) bool {
	for k := range g.streams {
		g.arrivals[k] = g.streams[k].peakRate(g.now, end)
	}
	return !g.hasOverloadedMember(1) && !g.quota.isExceededBefore(g, end)
}

// hasOverloadedMember reports whether g.arrivals gives any member without lag more records than it
// can process in the given seconds.
func (g *consumerGroup) hasOverloadedMember(seconds float64) bool {
	if g.maxWeightStale {
		g.maxWeightStale = false
		for k := range g.maxWeight {
			g.maxWeight[k] = 0
			for i := range g.members {
				if m := &g.members[i]; !m.isLagging {
					g.maxWeight[k] = max(g.maxWeight[k], m.weights[k])
				}
			}
		}
	}
	maxArrivals := 0.0 // upper bound for a single member
	for k, n := range g.arrivals {
		maxArrivals += g.maxWeight[k] * n
	}
	usual := g.maxThroughput(&consumer{slowdown: 1})
	if g.slowedCount == 0 && maxArrivals < usual*seconds {
		return false
	}
	for i := range g.members {
		m, throughput := &g.members[i], usual
		if m.slowdown != 1 {
			throughput = g.maxThroughput(m)
		}
		if !m.isLagging && g.arrivalsFor(m) >= throughput*seconds {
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
		g.arrivals[k] = g.streams[k].records(g.now, next)
	}
	seconds := next.Sub(g.now).Seconds()
	if g.hasOverloadedMember(seconds) {
		for i := range g.members {
			if m := &g.members[i]; g.arrivalsFor(m) >= g.maxThroughput(m)*seconds {
				g.markLagging(int32(i))
			}
		}
	}
	g.coldReads.beginStep(g, next)
	g.quota.beginStep(g, next)
	got := g.advanceLaggingMembers(next, slice)
	g.quota.endStep(g, next)
	g.metrics.recordStep(g, next, got)
	g.applyRetention(g.now, next)
	g.now = next
	g.membership.Run(next)
	g.applyOwnershipChanges()
	g.unblockPartitions()
	g.laggingMembers = slices.DeleteFunc(g.laggingMembers, func(i int32) bool {
		m := &g.members[i]
		if m.queuedRecords() > epsilon || m.pollRecords > 0 || g.membership.Members[i].Paused {
			return false
		}
		m.isLagging, g.hasDiverged = false, true
		for k, w := range m.weights {
			g.maxWeight[k] = max(g.maxWeight[k], w)
		}
		g.membership.SetPollTime(i, 0)
		return true
	})
}

// markLagging starts to track an individual backlog for a member.
func (g *consumerGroup) markLagging(i int32) {
	m := &g.members[i]
	if m.isLagging {
		return
	}
	m.isLagging, g.maxWeightStale, g.hasDiverged = true, true, true
	g.laggingMembers = append(g.laggingMembers, i)
	last := m.lastCommit(g, g.now)
	m.nextCommit = last.Add(g.commitInterval())
	m.uncommitted = g.arrivalsBetween(m, last, g.now)
}

// arrivalsBetween returns the number of records that arrive for a member between two times.
func (g *consumerGroup) arrivalsBetween(m *consumer, from, to sim.Time) float64 {
	sum := 0.0
	for k := range g.streams {
		sum += m.weights[k] * g.streams[k].records(max(from, 0), to)
	}
	return sum
}
