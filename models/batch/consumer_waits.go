package batch

import (
	"cmp"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// The time that a readable record waits for a group is accounted for in three layers. Each layer has a
// history, and passes the time that it does not explain to the next:
//
//  1. The partition is blocked, for example because it has no owner or no leader (consumer_waits_partition.go).
//  2. Its consumer is busy with the records of any partition (this file).
//  3. The consumer is idle, so the record waits for the fetch from its broker (network_fetch_waits.go).
//
// The layers are combined only for records that are explained, and for partitions whose backlog is about
// to outlast the histories (consumer_waits_sum.go).

// An activityKind is what a consumer's application is doing.
type activityKind uint8

const (
	polling activityKind = iota // it waits for records
	processing
	committing
	backingOff        // it sleeps before it retries a failed record
	blockedByProducer // it waits for buffer space, acknowledgements or a transaction of its producer
)

// An activity is a state in the history of a consumer's application.
type activity struct {
	kind activityKind
	mix  *workMix // set if the time of a poll is not only spent on processing
}

// A workMix divides the time of a consumer's threads, in seconds.
type workMix struct {
	processing, downstream, stuck, failed, repeated, commits float64
	repeatEvent                                              wait.Event
}

func (x *workMix) total() float64 {
	return x.processing + x.downstream + x.stuck + x.failed + x.repeated + x.commits
}

// addTo divides seconds in the proportions of the mix.
func (x *workMix) addTo(parts *wait.Parts, seconds float64) {
	scale := seconds / x.total()
	parts.Add(wait.ProcessingRecords.On(wait.Consumer), x.processing*scale)
	parts.Add(wait.DownstreamCall.On(wait.Consumer), x.downstream*scale)
	parts.Add(wait.StuckMember.On(wait.Consumer), x.stuck*scale)
	parts.Add(wait.FailedRecord.On(wait.Consumer), x.failed*scale)
	parts.Add(x.repeatEvent.On(wait.Consumer), x.repeated*scale)
	parts.Add(wait.SyncCommit.On(wait.Consumer), x.commits*scale)
}

// memberWaits holds the accounting of one consumer.
type memberWaits struct {
	activities     history[activity]
	current        activityKind
	workDividedTo  sim.Time // the time up to which the processing of the current poll is divided into a workMix
	hasHeldFetches bool     // see fetchPath.isHeld

	// departure is the trigger of the rebalances in which the consumer leaves and returns. It is empty
	// while the consumer is an established member.
	departure wait.Event
	// wasEvictedWhileBusy is true from the expiry of a session during a slow record until the consumer notices it.
	wasEvictedWhileBusy bool
	startingFrom        sim.Time // when the process begins to restart; 0 if no restart is planned
}

// groupWaits holds the accounting of one group.
type groupWaits struct {
	partitions []partitionWaits // indexed by groupPartitionID
	trigger    wait.Event       // the latest reason for a rebalance
	// hasMixedWork is false while no poll can have spent time on anything but processing.
	hasMixedWork bool
	needsScan    bool // a partition is blocked or lags, so the next sampling tick checks all of them
	// hasFailedOver is true from the start of a standby group until one of its consumers exits.
	hasFailedOver bool
	// timeWithoutCommits is the length of the current commit outage, and timeCutOff the part of it in which
	// the group could not reach its coordinator.
	timeWithoutCommits, timeCutOff time.Duration

	history        wait.GroupHistory
	runningMembers int  // in the latest assignment of history
	isReassigned   bool // an owner has changed since that assignment
}

func newGroupWaits(g *scenario.Group, partitions int) groupWaits {
	w := groupWaits{
		partitions: make([]partitionWaits, partitions), trigger: wait.RebalanceAfterScaling,
		hasMixedWork: g.IsShareGroup() || g.Processing.Failing != nil || len(g.Processing.Calls) > 0,
	}
	for k := range groupPartitionID(partitions) {
		w.partitions[k].silentBroker = noNode
		w.partitions[k].follower = noNode
		w.setStatus(0, k, partitionStatus{blocker: wait.MemberStarting})
	}
	return w
}

// repeatEvent returns why the group processes records again.
func (g *groupState) repeatEvent() wait.Event {
	switch {
	case g.sharePartitions != nil && g.waits.trigger != wait.RebalanceAfterFailure:
		return wait.ReprocessingAfterLockExpiry
	case g.waits.trigger == wait.RebalanceAfterEviction:
		return wait.ReprocessingAfterEviction
	case g.waits.hasFailedOver:
		return wait.ReprocessingAfterFailover
	}
	return wait.ReprocessingAfterFailure
}

// setActivity records what a consumer's application does from now on. It must be called before the
// records of a poll that ends are changed or counted.
func (c *cluster) setActivity(now sim.Time, m *memberState, kind activityKind) {
	if kind != polling || m.waits.current != polling {
		c.changeActivity(now, m, kind)
	}
}

func (c *cluster) changeActivity(now sim.Time, m *memberState, kind activityKind) {
	if c.explainsOnlyStalls() {
		return
	}
	w := &m.waits
	if w.current == processing {
		c.divideWork(now, m)
	}
	w.activities.trim(now)
	w.activities.set(now, activity{kind: kind})
	w.current = kind
	w.workDividedTo = now
}

// divideWork brings the history of a consumer that is processing a poll up to date. What the time was
// spent on is known only afterwards, because it depends on the responses of services and on other consumers.
func (c *cluster) divideWork(now sim.Time, m *memberState) {
	w := &m.waits
	if w.current != processing || now == w.workDividedTo || !c.consumers.groups[m.groupIndex].waits.hasMixedWork {
		return
	}
	if mix := c.measureWork(m, period{w.workDividedTo, now}); mix.total() > mix.processing {
		w.activities.set(w.workDividedTo, activity{processing, new(mix)})
		w.activities.set(now, activity{kind: processing})
	}
	w.workDividedTo = now
}

// measureWork adds up how the threads of a consumer spent a period of the current poll. A thread
// computes first, and whatever a slowdown or a service adds follows.
func (c *cluster) measureWork(m *memberState, p period) workMix {
	g := &c.consumers.groups[m.groupIndex]
	hangsUntil := m.downstreamDependency.hangsUntil
	if c.net.processes[m.node].paused {
		return workMix{stuck: p.seconds()}
	}
	mix := workMix{processing: p.overlapSeconds(p.from, m.processingStart), repeatEvent: g.repeatEvent()}
	for k := range m.polledRecords {
		r := &m.polledRecords[k]
		start := m.processingStart.Add(r.startDelay)
		end := m.processingStart.Add(r.finishDelay)
		if start >= p.to || end <= p.from {
			continue
		}
		threadSeconds := func(from, to sim.Time) float64 {
			return float64(float64(r.threadCount()) * p.overlapSeconds(from, to))
		}
		if start < hangsUntil && hangsUntil <= end {
			mix.stuck += threadSeconds(start, hangsUntil)
			start = hangsUntil
		}
		computedAt := min(end, start.Add(r.baseProcessingTime))
		switch {
		case c.isRepeated(m, r):
			mix.repeated += threadSeconds(start, end)
			continue
		case r.result == attemptRetryInPlace:
			mix.failed += threadSeconds(start, computedAt)
		default:
			mix.processing += threadSeconds(start, computedAt)
		}
		committedAt := min(end, computedAt.Add(time.Duration(r.count)*m.downstreamDependency.commitWait))
		mix.commits += threadSeconds(computedAt, committedAt)
		mix.downstream += threadSeconds(committedAt, end)
	}
	if n := len(m.polledRecords); n > 0 && m.calls.finalCommitWait > 0 {
		mix.commits += p.overlapSeconds(m.processingStart.Add(m.polledRecords[n-1].finishDelay), p.to)
	}
	return mix
}

// isRepeated reports whether a consumer's group has already processed a polled record.
func (c *cluster) isRepeated(m *memberState, r *polledRecord) bool {
	if m.isExactlyOnce() &&
		r.offset < c.consumers.groups[m.groupIndex].waits.partitions[r.groupPartitionIndex].abortedTo {
		return true
	}
	return c.records[r.record].processedByGroupMask>>c.topology.groups[m.groupIndex].processedByBitIndex&1 != 0
}

// noteAbortedWork records that an exactly-once group must process a record again.
func (w *groupWaits) noteAbortedWork(k groupPartitionID, offset kafka.Offset) {
	w.partitions[k].abortedTo = max(w.partitions[k].abortedTo, offset+1)
}

// noteDeparture records that a consumer leaves its group. The first reason counts until it has rejoined.
func (c *cluster) noteDeparture(m *memberState, trigger wait.Event) {
	m.waits.departure = cmp.Or(m.waits.departure, trigger)
	c.consumers.groups[m.groupIndex].waits.trigger = m.waits.departure
}

// noteExit is noteDeparture for a process that stops, which replaces any earlier reason.
func (c *cluster) noteExit(now sim.Time, m *memberState, trigger wait.Event) {
	if m.indexInGroup >= c.consumers.scalerByGroup[m.groupIndex].desiredMemberCount {
		trigger = wait.RebalanceAfterScaling
	}
	m.waits.departure = trigger
	m.waits.startingFrom = 0
	m.waits.wasEvictedWhileBusy = false
	c.consumers.groups[m.groupIndex].waits.hasFailedOver = false
	c.noteDeparture(m, trigger)
	c.setActivity(now, m, polling)
}

// noteLostPartitions records that a consumer has noticed that it is no longer a member.
func (cl *clients) noteLostPartitions(m *memberState) {
	trigger := wait.RebalanceAfterFailure
	if m.waits.wasEvictedWhileBusy {
		trigger = wait.RebalanceAfterEviction
		m.waits.wasEvictedWhileBusy = false
	} else if m.coordinator < 0 || cl.servers.isUnresponsiveTo(m.coordinator, m.node) {
		trigger = wait.CoordinatorFailover
	}
	cl.cluster.noteDeparture(m, trigger)
}

// noteGroupRequest makes the departure of a consumer that is rejoining the trigger of the next rebalance.
func (c *cluster) noteGroupRequest(m *memberState) {
	switch {
	case m.waits.departure == "":
	case m.stopStage == notStopping && m.stateMachine.IsIdle():
		m.waits.departure = ""
	default:
		c.noteDeparture(m, m.waits.departure)
	}
}

// noteFetchResponse ends the stages of a fetch. The next fetch follows when the consumer needs records
// and any throttling has ended.
func (cl *clients) noteFetchResponse(now sim.Time, msg *message) {
	path := cl.net.pathOfFetch(msg)
	if path != nil && msg.throttleTime > 0 {
		path.setHeld(now, false)
		path.enter(now, stageThrottled)
	}
	path.enter(now.Add(msg.throttleTime), stageFetchMinBytes)
}

// holdFetches records that a consumer's fetched records wait for a batch call to fill. If a broker has
// more records, the call waits for the fetches instead.
func (cl *clients) holdFetches(now sim.Time, m *memberState) {
	m.waits.hasHeldFetches = true
	for k := range m.ownedPartitions {
		o := &m.ownedPartitions[k]
		if o.bufferedChunkCount == 0 {
			continue
		}
		if b := m.fetchSource(o); b >= 0 {
			path := cl.net.fetchPathOf(m.node, b)
			path.setHeld(now, !path.isBehind && m.fetchStateByBroker[b].nextFetchAt <= now)
		}
	}
}

// releaseFetches ends holdFetches.
func (cl *clients) releaseFetches(now sim.Time, m *memberState) {
	if !m.waits.hasHeldFetches {
		return
	}
	m.waits.hasHeldFetches = false
	for b := range m.fetchStateByBroker {
		cl.net.fetchPathOf(m.node, nodeID(b)).setHeld(now, false)
	}
}

// noteFailedFetch records why a consumer backs off after its fetch from broker b has failed.
func (cl *clients) noteFailedFetch(now sim.Time, m *memberState, b nodeID) {
	stage := stageDeadConnection
	if cl.hasBrokerExited(m.node, b, cl.net.incarnationOf(b)) || !cl.net.isServing(b) {
		stage = stageStaleMetadata
	}
	cl.net.fetchPathOf(m.node, b).enter(now, stage)
}

// stageOfDelayedFetch returns what a fetch waits for in a broker's purgatory.
func stageOfDelayedFetch(m *memberState, fetch *message) waitStage {
	if m.share.awaitsWrite(int(fetch.to)) {
		return stageSyncCommit
	}
	for k := 0; m.fetchesFromFollowers && m.config.Config.FetchMinBytes <= 1 && k < len(fetch.partitions); k++ {
		if fetch.partitions[k].isFollowerRead { // A committed record waits for the follower's high watermark.
			return stageFollowerFetch
		}
	}
	return stageFetchMinBytes
}

// sampleCommitOutages measures for how long groups cannot commit their offsets. It is called once per second.
func (c *cluster) sampleCommitOutages(now sim.Time) {
	if now <= sim.Time(prologueDuration) || now > c.loadEndTime {
		return
	}
	for i := range c.topology.originalSpec.Groups {
		present := c.presentGroup(i)
		g := &c.consumers.groups[present]
		if g.sharePartitions != nil || g.offsetsPartition < 0 {
			continue
		}
		w := &g.waits
		if c.isCutOffFromCoordinator(present) {
			w.timeCutOff += time.Second
		} else if c.currentOutage(g.offsetsPartition) == stageNone {
			w.timeWithoutCommits = 0
			w.timeCutOff = 0
			continue
		}
		w.timeWithoutCommits += time.Second
		name := c.topology.originalSpec.Groups[i].Name
		c.metrics.commitOutage.Raise(result.NewCommitOutage(name, w.timeWithoutCommits, w.timeCutOff))
	}
}

// isCutOffFromCoordinator reports whether a group has running members, and none of them can reach the leader of its
// partition of __consumer_offsets. A member that can reach it takes over the partitions of the others.
func (c *cluster) isCutOffFromCoordinator(group int) (isCutOff bool) {
	leader, found := c.leaderOf(c.consumers.groups[group].offsetsPartition)
	if !found {
		return false
	}
	members := c.membersOf(group)
	for i := range members {
		if members[i].down {
			continue
		}
		if c.net.canReach(members[i].node, leader.broker) {
			return false
		}
		isCutOff = true
	}
	return isCutOff
}
