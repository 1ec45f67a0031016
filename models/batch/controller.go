package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// Subtypes of msgControllerRequest, stored in message.subtype.
const (
	controllerRequestRegistration uint8 = iota + 1
	controllerRequestHeartbeat
	controllerRequestAlterPartition
	controllerRequestAssignReplicasToDirs
)

// A broker's channels to the controllers. Each channel caches its own address of the active
// controller (NodeToControllerChannelManagerImpl).
const (
	heartbeatChannel = iota
	alterPartitionChannel
	controllerChannelCount
)

// Error codes in a controller's response.
const (
	controllerResponseOK uint8 = iota
	controllerResponseNotController
	controllerResponseRejected
)

// Timing constants of the control plane.
const (
	// controllerLookupBackoff is how long a broker waits before it looks up the active controller
	// again (NodeToControllerRequestThread, 100 ms).
	controllerLookupBackoff = 100 * time.Millisecond
	// startupHeartbeatInterval is the interval between the heartbeats of a starting broker until it
	// has caught up with the metadata (BrokerLifecycleManager).
	startupHeartbeatInterval = 10 * time.Millisecond
	// metadataApplyTimePerPartition is the time that a broker takes to apply one changed partition: 20 ms
	// for 6,667 topics after KAFKA-14735 (apache/kafka PR 13280).
	metadataApplyTimePerPartition = 3 * time.Microsecond
	// connectionSetupTimeout is a broker's socket.connection.setup.timeout.ms, before ±20 % jitter.
	connectionSetupTimeout = 10 * time.Second
	// maxConnectionSetupTimeout is the upper limit of the connection setup timeout
	// (socket.connection.setup.timeout.max.ms).
	maxConnectionSetupTimeout = 30 * time.Second
)

// A metadataBatch is one append to the metadata log. It consists of the changes with indexes in
// [firstChangeIndex, endChangeIndex).
type metadataBatch struct {
	firstChangeIndex, endChangeIndex int
	lastMetadataOffset               int64
	hasBrokerChanges                 bool // whether at least one change in the batch concerns a broker's registration
}

// A controlPlane holds the controllers of each cluster, and the metadata that they have committed.
type controlPlane struct {
	controllers              []controllerQuorum     // by cluster
	committedPartitionStates []kafka.PartitionState // committed state of each partition
	minISRByTopic            []int                  // committed min.insync.replicas of each topic
	brokerRegistrations      []brokerRegistration   // committed registration of each broker
}

// A controllerQuorum holds the controllers of one cluster and their metadata log. The state machine has the IDs that
// brokers and partitions have within the cluster, and the log has those of the model.
type controllerQuorum struct {
	*clusterInfo
	stateMachine     *controller.Controller
	quorum           *controller.Quorum
	activeController nodeID // node of the active controller, or -1
	controllerTerm   int64
	isVoterAbsent    []bool                     // down, paused or isolated
	outage           unboundedFollowerLagPeriod // the latest period without an active controller
	random           rng.Stream

	// all metadata changes that the controller has written, whether committed or not
	metadataLog          []kafka.MetadataChange
	committedChangeCount int           // number of committed changes in metadataLog
	committedOffset      int64         // offset of the last committed metadata record
	commitDelay          time.Duration // time to sync and replicate a batch after the append linger
	requestCPUTime       time.Duration // CPU time of one request, summed over broker and controller
	metadataBatches      []metadataBatch
	lingerUntil          sim.Time // end of the append linger; until then, new metadata records join the last batch
	committedBatchCount  int      // number of committed metadata batches
	deferredReplies      []deferredControllerReply
}

// controllersOf returns the controllers of a node's cluster.
func (c *cluster) controllersOf(n nodeID) *controllerQuorum {
	return &c.controlPlane.controllers[c.topology.clusterOf(n).index]
}

// controllersOfPartition returns the controllers of a partition's cluster.
func (c *cluster) controllersOfPartition(p kafka.PartitionID) *controllerQuorum {
	return &c.controlPlane.controllers[c.topology.clusterOfPartition(p).index]
}

// A deferredControllerReply is a controller response that is held until the preceding metadata records are
// committed.
type deferredControllerReply struct {
	message                  msgID
	requiredCommittedChanges int // number of metadata changes that must be committed before the response is sent
}

// appendToMetadataLog appends the controller's pending changes to the metadata log. They are
// committed after the append linger time and an fsync by a majority of voters. New records join a
// batch that is still lingering (BatchAccumulator). Unless reply is noMessage, the reply is sent
// once all changes so far are committed, even if its request caused no change (QuorumController,
// deferredEventQueue).
func (s *servers) appendToMetadataLog(now sim.Time, c *controllerQuorum, reply msgID) {
	if len(s.pendingMetadataChanges) > 0 {
		if now >= c.lingerUntil || c.committedBatchCount == len(c.metadataBatches) {
			c.lingerUntil = now.Add(c.Config.QuorumAppendLinger)
			s.engine.Schedule(c.lingerUntil.Add(c.commitDelay), evMetadataCommit,
				max(c.activeController, c.firstBroker), int64(len(c.metadataBatches)))
			c.metadataBatches = append(c.metadataBatches, metadataBatch{firstChangeIndex: len(c.metadataLog)})
		}
		f := &c.metadataBatches[len(c.metadataBatches)-1]
		f.hasBrokerChanges = f.hasBrokerChanges || slices.ContainsFunc(s.pendingMetadataChanges, isBrokerChange)
		for _, change := range s.pendingMetadataChanges {
			if isBrokerChange(change) {
				change.Broker += kafka.BrokerID(c.firstBroker)
			} else {
				change.Partition = c.partitions[change.Partition]
			}
			c.metadataLog = append(c.metadataLog, change)
		}
		s.pendingMetadataChanges = s.pendingMetadataChanges[:0]
		f.endChangeIndex = len(c.metadataLog)
		f.lastMetadataOffset = c.stateMachine.MetadataOffset()
	}
	switch {
	case reply == noMessage:
	case c.committedChangeCount < len(c.metadataLog):
		c.deferredReplies = append(c.deferredReplies, deferredControllerReply{reply, len(c.metadataLog)})
	default:
		s.sendControllerResponse(now, reply)
	}
}

// drawCommitDelay draws the time that the quorum takes to commit an appended batch. The active
// controller, voters[0], syncs its log, and if there are other voters, one of them fetches the
// batch, syncs it and responds (raft/.../KafkaRaftClient.java). Drawing once per replication keeps
// commits in order and independent of each other.
func (s *servers) drawCommitDelay(c *controllerQuorum, voters []kafka.BrokerID) time.Duration {
	latency := c.Brokers[0].Hardware.Fsync
	delay := c.random.LognormalDuration(latency.Median, latency.P99)
	if len(voters) > 1 {
		a, b := nodeID(voters[0]), nodeID(voters[1])
		delay += s.net.drawOneWayDelay(a, b, int32(a)) + c.random.LognormalDuration(latency.Median, latency.P99) +
			s.net.drawOneWayDelay(b, a, int32(a))
	}
	return delay
}

// onMetadataCommit commits a metadata batch, publishes it to the brokers and sends the responses
// that were waiting for it.
func (s *servers) onMetadataCommit(now sim.Time, c *controllerQuorum, batchIndex int64) {
	f := c.metadataBatches[batchIndex]
	if f.endChangeIndex <= c.committedChangeCount || c.activeController < 0 {
		return // Do nothing if the batch is already committed, or if the next active controller must commit it.
	}
	s.commitBatchesThrough(now, c, int(batchIndex))
	kept := c.deferredReplies[:0]
	for _, r := range c.deferredReplies {
		if r.requiredCommittedChanges <= c.committedChangeCount {
			s.sendControllerResponse(now, r.message)
		} else {
			kept = append(kept, r)
		}
	}
	c.deferredReplies = kept
}

// commitBatchesThrough commits and publishes all metadata batches up to and including batchIndex.
func (s *servers) commitBatchesThrough(now sim.Time, c *controllerQuorum, batchIndex int) {
	s.net.lean.expectRace(now)
	for ; c.committedBatchCount <= batchIndex; c.committedBatchCount++ {
		f := &c.metadataBatches[c.committedBatchCount]
		for i := f.firstChangeIndex; i < f.endChangeIndex; i++ {
			s.commitMetadataChange(now, &c.metadataLog[i])
		}
		c.committedChangeCount = f.endChangeIndex
		c.committedOffset = f.lastMetadataOffset
		for b := range c.brokerNodes() {
			s.publishMetadata(now, b, c.committedBatchCount)
		}
	}
}

// commitMetadataChange applies one metadata record to the committed image.
func (s *servers) commitMetadataChange(now sim.Time, change *kafka.MetadataChange) {
	c := &s.cluster.controlPlane
	switch change.Kind {
	case kafka.PartitionChanged:
		before := c.committedPartitionStates[change.Partition]
		c.committedPartitionStates[change.Partition] = change.State
		s.cluster.trackPartitionChange(now, change, &before)
	case kafka.MinISRChanged:
		topic := s.topology.partitions[change.Partition].topicIndex
		c.minISRByTopic[topic] = change.MinISR
		for p := range s.topology.topics[topic].partitionCount {
			s.cluster.updateAvailability(now, change.Partition+kafka.PartitionID(p))
		}
	case kafka.BrokerRegistered, kafka.BrokerFenced, kafka.BrokerUnfenced, kafka.BrokerInControlledShutdown:
		applyBrokerChange(&c.brokerRegistrations[change.Broker-1], change)
		s.logMetadataChange(now, change, nil)
	}
}

// applyBrokerChange applies a broker's metadata record to a view of its registration.
func applyBrokerChange(peer *brokerRegistration, change *kafka.MetadataChange) {
	switch change.Kind {
	case kafka.BrokerRegistered:
		*peer = brokerRegistration{epoch: change.Epoch, fenced: true}
	case kafka.BrokerFenced:
		peer.fenced = true
	case kafka.BrokerUnfenced:
		peer.fenced = false
	case kafka.BrokerInControlledShutdown:
		peer.inControlledShutdown = true
	case kafka.PartitionChanged, kafka.MinISRChanged:
	}
}

// isBrokerChange reports whether a metadata record concerns a broker rather than a topic or
// partition.
func isBrokerChange(change kafka.MetadataChange) bool {
	return change.Kind != kafka.PartitionChanged && change.Kind != kafka.MinISRChanged
}

// isAbandonedBeforeDelivery reports whether a heartbeat or registration never arrives, because its broker has given up
// on it. The kernel keeps retransmitting a request on an established connection (kafka.md J.5). That is modelled only
// for the heartbeats of a broker that has finished starting, and is still up.
func (s *servers) isAbandonedBeforeDelivery(m *message) bool {
	if m.requestSubtype != controllerRequestRegistration && m.requestSubtype != controllerRequestHeartbeat {
		return false
	}
	isAbandoned := m.fromIncarnation == s.net.incarnationOf(m.from) &&
		m.requestNumber != int64(s.net.brokers[m.from].heartbeatNumber)
	isFromStartup := m.requestSubtype == controllerRequestRegistration || m.heartbeatFlags&heartbeatFlagWantFence != 0
	isRetransmitted := m.connectTimeout == 0 && !m.exceedsOrphanTimeout && s.net.processes[m.from].up
	return isAbandoned && (isFromStartup || !isRetransmitted)
}

// onControllerRequest handles a broker's request on a controller.
func (s *servers) onControllerRequest(now sim.Time, id msgID) {
	m := &s.net.messages[id]
	c := s.cluster.controllersOf(m.to)
	if s.isAbandonedBeforeDelivery(m) {
		s.net.freeMessage(id)
		return
	}
	if m.to != c.activeController {
		m.errorCode = controllerResponseNotController
		s.sendControllerResponse(now, id)
		return
	}
	m.errorCode = controllerResponseOK
	broker := kafka.BrokerID(s.topology.serverID(m.from))
	switch m.requestSubtype {
	case controllerRequestRegistration:
		s.storeBrokerHeartbeatTime(now, m.from)
		br := &s.net.brokers[m.from]
		result, changes := c.stateMachine.Register(now, controller.RegisterRequest{
			Broker:               broker,
			Incarnation:          int32(m.fromIncarnation),
			CleanShutdown:        br.shutdownFileAtStart.exists,
			PreviousEpoch:        br.shutdownFileAtStart.epoch,
			HasEmptyLogDirectory: br.diskWiped,
		}, s.pendingMetadataChanges[:0])
		s.pendingMetadataChanges = changes
		m.brokerEpoch = result.Epoch
		if result.Rejected {
			m.errorCode = controllerResponseRejected
		}
	case controllerRequestHeartbeat:
		s.storeBrokerHeartbeatTime(now, m.from)
		result, changes := c.stateMachine.Heartbeat(now, controller.HeartbeatRequest{
			Broker:         broker,
			Epoch:          m.brokerEpoch,
			MetadataOffset: m.metadataOffset,
			WantFence:      m.heartbeatFlags&heartbeatFlagWantFence != 0,
			WantShutdown:   m.heartbeatFlags&heartbeatFlagWantShutdown != 0,
		}, s.pendingMetadataChanges[:0])
		s.pendingMetadataChanges = changes
		m.heartbeatFlags = heartbeatResponseFlags(result)
	case controllerRequestAssignReplicasToDirs:
		_, changes := c.stateMachine.AssignDirectory(broker, m.brokerEpoch, s.pendingMetadataChanges[:0])
		s.pendingMetadataChanges = changes
	case controllerRequestAlterPartition:
		s.pendingMetadataChanges = s.pendingMetadataChanges[:0]
		for i := range m.partitions {
			s.alterPartition(m, &m.partitions[i], broker)
		}
	}
	s.appendToMetadataLog(now, c, id)
}

// alterPartition handles one partition of an AlterPartition request. In the request, p.fromOffset
// carries the proposed ISR and p.toOffset the partition epoch. In the response they carry the
// resulting ISR and epoch.
func (s *servers) alterPartition(m *message, p *partitionData, broker kafka.BrokerID) {
	c := s.cluster.controllersOf(m.to)
	s.memberEpochs = s.memberEpochs[:0]
	for _, e := range m.logEntries[p.firstEntryIndex:p.endEntryIndex] {
		s.memberEpochs = append(s.memberEpochs, kafka.BrokerEpoch(e.baseOffset))
	}
	result, changes := c.stateMachine.AlterPartition(controller.AlterPartitionRequest{
		Broker:         broker,
		BrokerEpoch:    m.brokerEpoch,
		Partition:      s.topology.partitions[p.partition].idInCluster,
		LeaderEpoch:    p.lastFetchedEpoch,
		PartitionEpoch: kafka.PartitionEpoch(p.toOffset),
		NewISR:         kafka.ReplicaSet(p.fromOffset),
		// Recovering is left false, because a leader's first request clears the leader recovery state.
		ISRBrokerEpochs: s.memberEpochs,
	}, s.pendingMetadataChanges)
	s.pendingMetadataChanges = changes
	p.errorCode = uint8(result.Error)
	if result.Error == controller.AlterOK {
		p.fromOffset = kafka.Offset(result.State.ISR)
		p.toOffset = kafka.Offset(result.State.PartitionEpoch)
	}
}

// Flags of a broker heartbeat and its response, stored in message.heartbeatFlags.
const (
	heartbeatFlagWantFence uint8 = 1 << iota
	heartbeatFlagWantShutdown
	heartbeatFlagFenced
	heartbeatFlagCaughtUp
	heartbeatFlagShouldShutdown
	heartbeatFlagStaleEpoch
)

func heartbeatResponseFlags(r controller.HeartbeatResult) uint8 {
	bits := uint8(0)
	for _, f := range []struct {
		set bool
		bit uint8
	}{
		{r.Fenced, heartbeatFlagFenced},
		{r.CaughtUp, heartbeatFlagCaughtUp},
		{r.ShouldShutdown, heartbeatFlagShouldShutdown},
		{r.StaleEpoch, heartbeatFlagStaleEpoch},
	} {
		if f.set {
			bits |= f.bit
		}
	}
	return bits
}

// sendControllerResponse sends a controller's response to a broker.
func (s *servers) sendControllerResponse(now sim.Time, id msgID) {
	s.net.replyToRequest(id, msgControllerReply, 100,
		now.Add(s.cluster.controllersOf(s.net.messages[id].to).requestCPUTime))
}

// activateController makes node the active controller.
func (s *servers) activateController(now sim.Time, node nodeID) {
	c := s.cluster.controllersOf(node)
	c.activeController = node
	c.controllerTerm++
	c.outage.startOrEnd(now, false, c.maxFollowerLag())
	s.cluster.traceControllerChange(now)
	s.logActiveController(now, c)
	c.stateMachine.Activate(now)
	// Commit all pending metadata batches, because the new active controller's log contains
	// everything that the old one had appended.
	if len(c.metadataBatches) > 0 {
		s.commitBatchesThrough(now, c, len(c.metadataBatches)-1)
	}
	s.scheduleControllerTasks(now.Add(controllerActivationTime), c)
	s.resumeStalledMetadataFetches(now, c.clusterInfo)
}

// controllerActivationTime is the time from when a new controller grants every broker a session
// until its periodic tasks start (QuorumController.claim, CompleteActivationEvent). The exact value
// hardly matters, but it must be positive. The stale broker check runs eight times per session
// timeout, and its eighth run must find that the session of a silent broker has expired.
const controllerActivationTime = time.Millisecond

// scheduleControllerTasks schedules the active controller's periodic tasks. Each first runs one
// period after activation (QuorumController, PeriodicTask).
func (s *servers) scheduleControllerTasks(now sim.Time, c *controllerQuorum) {
	config := &c.Config
	s.engine.Schedule(c.stateMachine.NextStaleBrokerCheck(now, false), evStaleBrokerCheck, c.activeController,
		c.controllerTerm)
	if config.AutoLeaderRebalance {
		s.engine.Schedule(now.Add(config.LeaderImbalanceInterval), evPreferredElection, c.activeController,
			c.controllerTerm)
	}
	s.engine.Schedule(now.Add(config.UncleanElectionInterval), evUncleanElection, c.activeController, c.controllerTerm)
}

// onStaleBrokerCheck fences at most one broker whose session has expired.
func (s *servers) onStaleBrokerCheck(now sim.Time, c *controllerQuorum, term int64) {
	if term != c.controllerTerm || c.activeController < 0 {
		return
	}
	fenced, changes := c.stateMachine.FenceOneStaleBroker(now, s.pendingMetadataChanges[:0])
	s.pendingMetadataChanges = changes
	if fenced != kafka.NoBroker {
		s.cluster.metrics.brokerFencingCount++
		b := c.brokerNode(int(fenced))
		s.logBrokerFencing(now, b)
		if s.cluster.isUpAndNotPaused(b) {
			s.cluster.trackOutage(now, b, true)
		}
	}
	s.appendToMetadataLog(now, c, noMessage)
	s.engine.Schedule(c.stateMachine.NextStaleBrokerCheck(now, fenced != kafka.NoBroker), evStaleBrokerCheck,
		c.activeController, term)
}

// onElectionTask runs the controller's periodic task for preferred or unclean leader elections.
func (s *servers) onElectionTask(now sim.Time, c *controllerQuorum, kind sim.Kind, term int64) {
	if term != c.controllerTerm || c.activeController < 0 {
		return
	}
	var more bool
	period := c.Config.UncleanElectionInterval
	if kind == evPreferredElection {
		more, s.pendingMetadataChanges = c.stateMachine.ElectPreferredLeaders(s.pendingMetadataChanges[:0])
		period = c.Config.LeaderImbalanceInterval
	} else {
		more, s.pendingMetadataChanges = c.stateMachine.ElectUncleanLeaders(s.pendingMetadataChanges[:0])
	}
	s.appendToMetadataLog(now, c, noMessage)
	if more {
		period = controller.PeriodicTaskRepeatDelay
	}
	s.engine.Schedule(now.Add(period), kind, c.activeController, term)
}

// applyQuorumEffect updates the active controller after a voter has gone down or come back.
func (s *servers) applyQuorumEffect(now sim.Time, c *controllerQuorum, e controller.QuorumEffect) {
	switch e.Change {
	case controller.QuorumElecting:
		s.deactivateController(c)
		s.engine.Schedule(max(now, e.LeaderActiveAt), evQuorumElection, sim.Entity(e.LeaderID), int64(e.LeaderActiveAt))
	case controller.QuorumLost:
		s.deactivateController(c)
	case controller.QuorumResumed:
		c.activeController = nodeID(e.LeaderID)
		c.controllerTerm++
		c.outage.startOrEnd(now, false, c.maxFollowerLag())
		s.cluster.traceControllerChange(now)
		s.logActiveController(now, c)
		// Schedule the commit of the metadata batches that the controller had accumulated or
		// appended before the outage.
		if c.committedBatchCount < len(c.metadataBatches) {
			s.engine.Schedule(now.Add(c.commitDelay), evMetadataCommit, c.activeController,
				int64(len(c.metadataBatches)-1))
		}
		s.scheduleControllerTasks(now, c)
		s.resumeStalledMetadataFetches(now, c.clusterInfo)
	case controller.QuorumUnchanged:
	}
}

// deactivateController leaves the cluster without an active controller. Responses that were waiting
// for a commit are lost.
func (s *servers) deactivateController(c *controllerQuorum) {
	c.activeController = -1
	c.controllerTerm++
	c.outage.startOrEnd(s.engine.Now(), true, c.maxFollowerLag())
	s.cluster.traceControllerChange(s.engine.Now())
	s.logActiveController(s.engine.Now(), c)
	for _, r := range c.deferredReplies {
		s.onControllerRequestLost(r.message)
	}
	c.deferredReplies = c.deferredReplies[:0]
}

// onQuorumElection activates the winner of a controller election, if the election has completed.
func (s *servers) onQuorumElection(now sim.Time, c *controllerQuorum) {
	if voter, elected := c.quorum.CompleteElection(now); elected {
		s.activateController(now, nodeID(voter))
	}
}

// drawQuorumTimings draws the random values that the quorum model may need when a voter goes down
// or comes back.
func (s *servers) drawQuorumTimings(c *controllerQuorum) *controller.QuorumRandomDraws {
	stream := &c.random
	d := &s.quorumDraws
	d.FetchAgeFraction = stream.Float64()
	for i := range d.SkewFractionByVoter {
		d.SkewFractionByVoter[i] = stream.Float64()
	}
	for i := range d.SplitVoteTimeoutFractions {
		d.SplitVoteTimeoutFractions[i] = stream.Float64()
	}
	d.PreVoteCycleFraction = stream.Float64()
	d.ActivationJitterFraction = stream.Float64()
	return d
}
