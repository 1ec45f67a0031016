package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// startBroker starts a broker process, which then initializes, registers, loads its logs and joins
// the cluster (kafka.md A.10; server/.../BrokerLifecycleManager.java).
func (s *servers) startBroker(now sim.Time, b nodeID) {
	s.net.startProcess(b)
	s.logProcessEvent(now, b, eventlog.Started)
	br := &s.net.brokers[b]
	inc := int64(s.net.processes[b].incarnation)
	br.state = brokerStarting
	br.hasFullDisk = false
	br.epoch = kafka.NoBrokerEpoch
	// Read the clean-shutdown file once; every registration reports it (BrokerServer.startup).
	br.shutdownFileAtStart = br.shutdownFile
	br.logsLoaded = false
	br.readyToUnfence = false
	br.fenced = true
	br.wantsShutdown = false
	br.leaderChanges = leaderChangeQueue{
		lastMetadataBatch:    -1,
		becomeLeaderChanges:  br.leaderChanges.becomeLeaderChanges[:0],
		resignLeaderChanges:  br.leaderChanges.resignLeaderChanges[:0],
		followerChanges:      br.leaderChanges.followerChanges[:0],
		formerLeaderReplicas: br.leaderChanges.formerLeaderReplicas[:0],
	}
	br.appliedMetadataOffset = -1
	br.metadataApplyAt = now
	br.metadataStalled = false
	br.raftConnection = raftConnection{}
	br.registrationFailed = false
	br.heartbeatInFlight = false
	br.heartbeatFailures = 0
	br.knownControllerByChannel = [controllerChannelCount]nodeID{-1, -1}
	br.controllerChannelFailed = [controllerChannelCount]bool{}
	br.heartbeatReconnectAt = 0
	br.nextHeartbeatAt = sim.Never
	br.heartbeatQueued = false
	br.metadataCaughtUp = false
	br.heartbeatStartedAt = sim.Never
	br.alterPartitionQueue.proposals = br.alterPartitionQueue.proposals[:0]
	br.alterPartitionQueue.inFlight = false
	br.alterPartitionQueue.sendScheduled = false
	br.produceTimeoutQueue = br.produceTimeoutQueue[:0]
	br.produceTimeoutHeadIndex = 0
	br.nextProduceTimeoutAt = sim.Never
	br.startupSchedule = s.drawStartupScheduleFromLogState(b)
	br.startupWorkDone = 0
	br.startupMilestonesReached = 0
	br.startupCheckedAt = now
	s.net.machines.resetHeap(now, int(b))
	s.net.machines.host.StartProcess(now, int(b))
	if !s.isVoter(b) {
		br.startupMilestonesReached = 1
	}
	s.engine.Schedule(now, evBrokerStartupStep, b, inc)
	s.cluster.updateBrokerAvailability(now, b)
}

// isCurrentIncarnation reports whether a node is up and running incarnation inc.
func (s *servers) isCurrentIncarnation(b nodeID, inc int64) bool {
	return s.net.processes[b].up && int64(s.net.processes[b].incarnation) == inc
}

// controllerFor returns the controller that a broker's channel sends to, or -1. The channel keeps
// its controller until a request fails. It then switches to the quorum leader known to the broker's
// raft client, which remains the old leader until a new one is elected. Kafka's
// NodeToControllerRequestThread keeps an address until a disconnect or NOT_CONTROLLER, so it keeps
// trying a lost host even after a replacement has been elected.
func (s *servers) controllerFor(b nodeID, channel int) nodeID {
	c := &s.net.brokers[b].knownControllerByChannel[channel]
	if *c < 0 {
		*c = s.cluster.controllersOf(b).activeController
	}
	return *c
}

// switchChannelToActiveController marks a channel as failed and points it at the active controller, if there is
// one.
func (s *servers) switchChannelToActiveController(b nodeID, channel int) {
	br := &s.net.brokers[b]
	old := br.knownControllerByChannel[channel]
	if s.cluster.controllersOf(b).activeController >= 0 {
		br.knownControllerByChannel[channel] = s.cluster.controllersOf(b).activeController
	}
	if !br.controllerChannelFailed[channel] || br.knownControllerByChannel[channel] != old {
		br.controllerChannelFailed[channel] = true
		br.reconnectStartByChannel[channel] = sim.Never
		br.heartbeatReconnectAt = 0
	}
}

// controllerChannelFor returns the channel on which a broker sends a control request of the given subtype.
func controllerChannelFor(subtype uint8) int {
	if subtype == controllerRequestAlterPartition {
		return alterPartitionChannel
	}
	return heartbeatChannel
}

// newControllerRequest creates a request from broker b to the controller that the request's channel
// points at.
func (s *servers) newControllerRequest(b nodeID, subtype uint8) msgID {
	br := &s.net.brokers[b]
	channel := controllerChannelFor(subtype)
	id := s.net.newMessage(msgControllerRequest, b, br.knownControllerByChannel[channel])
	m := &s.net.messages[id]
	if br.controllerChannelFailed[channel] {
		m.connectTimeout = connectionSetupTimeout
		br.reconnectStartByChannel[channel] = min(br.reconnectStartByChannel[channel], s.engine.Now())
	}
	m.requestSubtype = subtype
	m.bytes = 100
	m.brokerEpoch = s.net.brokers[b].epoch
	return id
}

// sendRegistration sends a broker's registration request, or retries later if no controller is
// known.
func (s *servers) sendRegistration(now sim.Time, b nodeID) {
	br := &s.net.brokers[b]
	if br.epoch != kafka.NoBrokerEpoch || br.heartbeatInFlight {
		return
	}
	if s.controllerFor(b, heartbeatChannel) < 0 {
		s.engine.Schedule(now.Add(controllerLookupBackoff), evRegisterBroker, b, int64(s.net.processes[b].incarnation))
		return
	}
	s.sendOnHeartbeatChannel(now, b, s.newControllerRequest(b, controllerRequestRegistration))
}

// sendOnHeartbeatChannel sends a registration or heartbeat request. The request, including its
// retries after connection failures, expires controller.HeartbeatExpiry after it was created
// (NodeToControllerRequestThread.generateRequests).
func (s *servers) sendOnHeartbeatChannel(now sim.Time, b nodeID, id msgID) {
	br := &s.net.brokers[b]
	br.heartbeatInFlight = true
	br.heartbeatNumber++
	s.net.messages[id].requestNumber = int64(br.heartbeatNumber)
	s.net.messages[id].rngIndex = int32(b)
	if br.heartbeatStartedAt == sim.Never {
		br.heartbeatStartedAt = now
	}
	deadline := br.heartbeatStartedAt.Add(controller.HeartbeatExpiry(s.topology.clusterOf(b).Cluster))
	s.engine.Schedule(max(now, deadline), evControllerTimeout, b, int64(br.heartbeatNumber))
	if now < br.heartbeatReconnectAt && deadline <= br.heartbeatReconnectAt {
		s.net.freeMessage(id) // Discard the request, because it expires before the channel reconnects.
		return
	}
	s.net.send(id, max(now, br.heartbeatReconnectAt))
}

// sendHeartbeat sends a broker heartbeat, unless one is in flight or the broker is not registered.
func (s *servers) sendHeartbeat(now sim.Time, b nodeID) {
	br := &s.net.brokers[b]
	br.nextHeartbeatAt = sim.Never
	if br.heartbeatInFlight || br.epoch == kafka.NoBrokerEpoch {
		return
	}
	if s.controllerFor(b, heartbeatChannel) < 0 {
		s.scheduleHeartbeat(now.Add(controllerLookupBackoff), b)
		return
	}
	id := s.newControllerRequest(b, controllerRequestHeartbeat)
	m := &s.net.messages[id]
	m.metadataOffset = br.appliedMetadataOffset
	if br.state == brokerStarting && (!br.readyToUnfence || !br.metadataCaughtUp) {
		m.heartbeatFlags |= heartbeatFlagWantFence
	}
	if br.wantsShutdown {
		m.heartbeatFlags |= heartbeatFlagWantShutdown
	}
	s.sendOnHeartbeatChannel(now, b, id)
}

// onControllerTimeout fails a controller request that has had no response. A negative number
// identifies an AlterPartition request.
func (s *servers) onControllerTimeout(now sim.Time, b nodeID, number int64) {
	br := &s.net.brokers[b]
	if number < 0 {
		if q := &br.alterPartitionQueue; q.inFlight && q.requestNumber == -number && s.net.processes[b].up {
			s.switchChannelToActiveController(b, alterPartitionChannel)
			s.retryAlterPartition(now, b)
		}
		return
	}
	if !br.heartbeatInFlight || int64(br.heartbeatNumber) != number || !s.net.processes[b].up {
		return
	}
	s.onHeartbeatFailed(now, b)
}

// onHeartbeatFailed schedules a retry on the heartbeat channel. After a connection failure it waits
// for the next controller lookup (NodeToControllerRequestThread requeues the request). After the
// request has expired it waits for controller.HeartbeatRetryDelay.
func (s *servers) onHeartbeatFailed(now sim.Time, b nodeID) {
	br := &s.net.brokers[b]
	br.heartbeatInFlight = false
	s.switchChannelToActiveController(b, heartbeatChannel)
	wait := controllerLookupBackoff
	if now.Sub(br.heartbeatStartedAt) >= controller.HeartbeatExpiry(s.topology.clusterOf(b).Cluster) {
		wait = s.countHeartbeatFailure(b)
		br.heartbeatStartedAt = sim.Never
	}
	if br.epoch == kafka.NoBrokerEpoch {
		s.engine.Schedule(now.Add(wait), evRegisterBroker, b, int64(s.net.processes[b].incarnation))
		return
	}
	br.heartbeatQueued = false
	s.scheduleHeartbeat(now.Add(wait), b)
}

// countHeartbeatFailure records an expired or rejected request and returns the delay until the next one.
func (s *servers) countHeartbeatFailure(b nodeID) time.Duration {
	br := &s.net.brokers[b]
	br.heartbeatFailures++
	return controller.HeartbeatRetryDelay(s.topology.clusterOf(b).Cluster, int(br.heartbeatFailures)-1)
}

// scheduleHeartbeat schedules a broker's next heartbeat, replacing any that was scheduled before
// (BrokerLifecycleManager.scheduleNextCommunication keeps a single deferred event).
func (s *servers) scheduleHeartbeat(at sim.Time, b nodeID) {
	s.net.brokers[b].nextHeartbeatAt = at
	s.engine.Schedule(at, evBrokerHeartbeatDue, b, int64(s.net.processes[b].incarnation))
}

// onHeartbeatDue sends the scheduled heartbeat, unless it has been rescheduled.
func (s *servers) onHeartbeatDue(now sim.Time, b nodeID) {
	if s.net.brokers[b].nextHeartbeatAt <= now {
		s.sendHeartbeat(now, b)
	}
}

// onControllerResponse handles a controller's response on the broker.
func (s *servers) onControllerResponse(now sim.Time, id msgID) {
	m := &s.net.messages[id]
	b := m.to
	switch m.requestSubtype {
	case controllerRequestAlterPartition:
		s.onAlterPartitionResponse(now, b, m)
	case controllerRequestAssignReplicasToDirs:
		if br := &s.net.brokers[b]; m.errorCode == controllerResponseOK && m.brokerEpoch == br.epoch {
			br.diskWiped = false
		}
	case controllerRequestRegistration, controllerRequestHeartbeat:
		br := &s.net.brokers[b]
		if br.heartbeatInFlight && m.requestNumber == int64(br.heartbeatNumber) {
			br.heartbeatInFlight = false
			br.controllerChannelFailed[heartbeatChannel] = false
			switch {
			case m.errorCode == controllerResponseNotController:
				s.onHeartbeatFailed(now, b)
			case m.requestSubtype == controllerRequestRegistration:
				br.heartbeatStartedAt = sim.Never
				s.onRegistrationResponse(now, b, m)
			default:
				br.heartbeatStartedAt = sim.Never
				br.heartbeatFailures = 0
				s.onHeartbeatResponse(now, b, m.heartbeatFlags)
			}
		}
	}
	s.net.freeMessage(id)
}

// onRegistrationResponse handles the controller's response to a broker registration.
func (s *servers) onRegistrationResponse(now sim.Time, b nodeID, m *message) {
	br := &s.net.brokers[b]
	inc := int64(s.net.processes[b].incarnation)
	if m.errorCode == controllerResponseRejected {
		s.engine.Schedule(now.Add(s.countHeartbeatFailure(b)), evRegisterBroker, b, inc)
		return
	}
	br.epoch = m.brokerEpoch
	br.heartbeatFailures = 0
	if br.diskWiped && br.logsLoaded {
		s.sendAssignReplicasToDirs(now, b)
	}
	s.sendHeartbeat(now, b)
}

// sendAssignReplicasToDirs reports the new log directory of a broker whose disk was replaced to the
// controller. It is repeated after each heartbeat until the controller confirms it.
func (s *servers) sendAssignReplicasToDirs(now sim.Time, b nodeID) {
	if s.controllerFor(b, heartbeatChannel) >= 0 {
		id := s.newControllerRequest(b, controllerRequestAssignReplicasToDirs)
		s.net.messages[id].rngIndex = int32(b)
		s.net.send(id, now)
	}
}

// onHeartbeatResponse advances a broker's lifecycle according to a heartbeat response
// (BrokerLifecycleManager.BrokerHeartbeatResponseEvent).
func (s *servers) onHeartbeatResponse(now sim.Time, b nodeID, flags uint8) {
	br := &s.net.brokers[b]
	inc := int64(s.net.processes[b].incarnation)
	next := s.topology.clusterOf(b).Config.HeartbeatInterval
	if flags&heartbeatFlagStaleEpoch != 0 {
		s.scheduleHeartbeat(now.Add(next), b)
		return
	}
	br.fenced = flags&heartbeatFlagFenced != 0
	if br.diskWiped && br.logsLoaded {
		s.sendAssignReplicasToDirs(now, b)
	}
	switch {
	case br.wantsShutdown && flags&heartbeatFlagShouldShutdown != 0:
		s.engine.Schedule(now.Add(socketCloseDelay), evBrokerExit, b, inc)
		return
	case br.wantsShutdown:
		// After the first two heartbeats, the broker waits for permission to shut down at the
		// normal heartbeat interval (BrokerLifecycleManager, PENDING_CONTROLLED_SHUTDOWN).
		if br.shutdownHeartbeatCount == 0 {
			br.shutdownHeartbeatCount = 1
			next = 50 * time.Millisecond
		}
	case br.state == brokerStarting && !br.metadataCaughtUp:
		br.metadataCaughtUp = flags&heartbeatFlagCaughtUp != 0
		next = startupHeartbeatInterval
	case br.state == brokerStarting && !br.fenced && br.readyToUnfence:
		br.state = brokerRunning
		s.onBrokerServing(now, b)
	}
	if br.heartbeatQueued {
		br.heartbeatQueued = false
		next = 0
	}
	s.scheduleHeartbeat(now.Add(next), b)
}

// onLogsLoaded runs when a starting broker has loaded its logs. The broker applies the metadata,
// starts fetching and schedules its periodic tasks.
func (s *servers) onLogsLoaded(now sim.Time, b nodeID) {
	br := &s.net.brokers[b]
	br.logsLoaded = true
	for _, r := range s.cluster.replicasByBroker[b] {
		rep := &s.cluster.replicas[r]
		rep.role = roleNone
		rep.leaderEpoch = -1
		rep.highWatermark = max(min(rep.checkpointedHW, rep.log.endOffset), rep.log.startOffset)
		rep.log.flushedAt = now
	}
	s.catchUpMetadata(now, b)
	if br.diskWiped && br.epoch != kafka.NoBrokerEpoch {
		s.sendAssignReplicasToDirs(now, b)
	}
	config := &s.topology.clusterOf(b).Config
	inc := int64(s.net.processes[b].incarnation)
	s.engine.Schedule(now.Add(config.ReplicaLagTimeMax/2), evISRCheck, b, inc)
	s.engine.Schedule(now.Add(highWatermarkCheckpointInterval(config)), evHighWatermarkCheckpoint, b, inc)
	s.engine.Schedule(now.Add(initialFlushCheckDelay), evLogFlushCheck, b, inc)
	s.startCleaner(now, b)
	s.scheduleRetentionCheck(now, b)
	s.startRemoteLogManager(now, b)
}

// onBrokerServing runs when a broker starts accepting connections from clients and followers.
func (s *servers) onBrokerServing(now sim.Time, b nodeID) {
	s.logProcessEvent(now, b, eventlog.Serving)
	s.cluster.updateBrokerAvailability(now, b)
	for _, r := range s.cluster.replicasByBroker[b] {
		if rep := &s.cluster.replicas[r]; rep.role == roleLeader {
			s.onCoordinatorElected(now, rep)
		}
	}
}

// highWatermarkCheckpointInterval returns the interval between a broker's high watermark checkpoints.
func highWatermarkCheckpointInterval(c *scenario.BrokerConfig) time.Duration {
	return max(c.HWCheckpointInterval, minLogTaskInterval)
}

// onHighWatermarkCheckpoint checkpoints the high watermarks of a broker's replicas.
func (s *servers) onHighWatermarkCheckpoint(now sim.Time, b nodeID) {
	for _, r := range s.cluster.replicasByBroker[b] {
		s.cluster.replicas[r].checkpointedHW = s.cluster.replicas[r].highWatermark
	}
	s.engine.Schedule(now.Add(highWatermarkCheckpointInterval(&s.topology.clusterOf(b).Config)),
		evHighWatermarkCheckpoint, b, int64(s.net.processes[b].incarnation))
}

// controllerSocketTimeout is controller.socket.timeout.ms. After this long without a response, a
// broker reconnects to the controller and resends its request.
const controllerSocketTimeout = 30 * time.Second

// crashBroker kills a broker process. Its sockets close and its memory is lost, but the page cache
// survives. If machineLost is set, the host goes down too and all unsynced data is lost.
func (s *servers) crashBroker(now sim.Time, b nodeID, machineLost bool) {
	br := &s.net.brokers[b]
	s.net.killProcess(now, b, machineLost)
	cause := eventlog.Killed
	if machineLost {
		cause = eventlog.MachineLost
	}
	s.logProcessEvent(now, b, cause)
	br.state = brokerDown
	br.logsLoaded = false
	br.exitedAt = now
	s.dropBrokerState(now, b)
	if machineLost {
		s.discardUnsyncedData(now, b)
	} else {
		s.net.machines.host.CrashProcess(now, int(b))
		s.resetPeerConnections(now, b)
	}
	s.cluster.updateBrokerAvailability(now, b)
	s.onVoterDown(now, b, controller.VoterCrashed)
}

// dropBrokerState releases the requests, fetch sessions and roles that a dead broker process held.
func (s *servers) dropBrokerState(now sim.Time, b nodeID) {
	br := &s.net.brokers[b]
	for _, r := range s.cluster.replicasByBroker[b] {
		rep := &s.cluster.replicas[r]
		s.onCoordinatorResigned(now, rep)
		for at := rep.firstPendingWaitIndex; at < len(rep.produceWaits); at++ {
			id := rep.produceWaits[at].message
			if id == noMessage {
				continue
			}
			if m := &s.net.messages[id]; m.purgatoryID != 0 {
				m.purgatoryID = 0
				s.net.handler.dropMessage(now, id)
			}
		}
		rep.produceWaits = rep.produceWaits[:0]
		rep.firstPendingWaitIndex = 0
		rep.waitingConsumers = rep.waitingConsumers[:0]
		s.removeFromFetcher(now, r)
		s.cluster.closeElectionLossWindows(now, r,
			s.cluster.controlPlane.committedPartitionStates[rep.partition].LeaderEpoch)
		rep.role = roleNone
		rep.alterPartitionQueued = false
	}
	s.dropDelayedConsumerFetches(b)
	for i := range s.net.connections.all {
		if c := &s.net.connections.all[i]; c.broker == b {
			s.net.dropQueuedRequests(now, c)
		}
	}
	br.produceTimeoutQueue = br.produceTimeoutQueue[:0]
	br.produceTimeoutHeadIndex = 0
	br.nextProduceTimeoutAt = sim.Never
	for f := s.fetcherBetween(b, 0, 0); f < s.fetcherBetween(b+1, 0, 0); f++ {
		thread := &s.net.fetchers[f]
		thread.requestNumber++
		thread.requestInFlight = false
		thread.sessionEstablished = false
		thread.replicasToRequest = thread.replicasToRequest[:0]
		thread.retryAt = 0
		thread.busyUntil = 0
		if thread.delayedFetch != noMessage {
			s.net.freeMessage(thread.delayedFetch)
			thread.delayedFetch = noMessage
		}
		thread.updatedReplicas = thread.updatedReplicas[:0]
	}
	s.fetchersToWake = s.fetchersToWake[:0]
}

// resetPeerConnections notifies every node connected to a dead broker process. The kernel closes
// the sockets after draining their send buffers, so peers first receive the responses that had
// already left the process (kafka.md J.1). A fetcher with a response in transit notices the closed
// connection at its next request.
func (s *servers) resetPeerConnections(now sim.Time, b nodeID) {
	for follower := range s.topology.clusterOf(b).brokerNodes() {
		for i := range int32(s.topology.clusterOf(b).Config.ReplicaFetchers) {
			f := s.fetcherBetween(follower, b, i)
			thread := &s.net.fetchers[f]
			answered := thread.lastAnsweredRequest == thread.requestNumber && thread.responseSentAt < now
			if thread.requestInFlight && !answered && s.net.canReach(b, follower) {
				delay := s.net.drawOneWayDelay(b, follower, s.net.firstFetcherRNGIndex+int32(f))
				s.engine.Schedule(now.Add(delay), evFetcherConnectionReset, sim.Entity(f), int64(thread.requestNumber))
			}
		}
	}
	for i := range s.cluster.producers {
		node := s.producerNode(producerID(i))
		inc := s.cluster.producers[i].connectedIncarnationByBroker[b]
		if inc != notConnected && inc != closedByBroker && s.net.canReach(b, node) {
			// Delay the connection reset until the last response in transit has reached the client.
			arrive := max(now.Add(s.net.drawOneWayDelay(b, node, int32(node))),
				s.net.lastResponseArrival(s.net.connectionTo(node, b)))
			s.net.scheduleClientReset(arrive, connectionReset{client: node, broker: b, incarnation: inc})
		}
	}
	s.notifier.scheduleMemberConnResets(now, b)
}

// dropDelayedReplicaFetches frees the follower fetches waiting at broker b. The followers notice
// through a connection reset or their socket timeout.
func (s *servers) dropDelayedReplicaFetches(b nodeID) {
	for follower := range s.topology.clusterOf(b).brokerNodes() {
		for i := range int32(s.topology.clusterOf(b).Config.ReplicaFetchers) {
			if thread := &s.net.fetchers[s.fetcherBetween(follower, b, i)]; thread.delayedFetch != noMessage {
				s.net.freeMessage(thread.delayedFetch)
				thread.delayedFetch = noMessage
			}
		}
	}
}

// stopBroker begins a graceful shutdown of a broker, as SIGTERM does.
func (s *servers) stopBroker(now sim.Time, b nodeID) {
	br := &s.net.brokers[b]
	if !s.net.processes[b].up {
		return
	}
	switch {
	case br.state == brokerStarting:
		// BrokerServer.shutdown does nothing until startup is complete, so the process just exits.
		s.endBrokerProcess(now, b, now)
		return
	case !s.topology.clusterOf(b).Config.ControlledShutdown:
		s.shutDownCleanly(now, b)
		return
	}
	br.state = brokerStopping
	s.logProcessEvent(now, b, eventlog.Stopping)
	br.shutdownHeartbeatCount = 0
	s.engine.Schedule(now.Add(s.net.machines.DrawSIGTERMDelay(int(b))), evShutdownRequested, b,
		int64(s.net.processes[b].incarnation))
}

// sendHeartbeatImmediately sends a heartbeat now, or as soon as the one in flight is answered
// (scheduleNextCommunicationImmediately, nextSchedulingShouldBeImmediate).
func (s *servers) sendHeartbeatImmediately(now sim.Time, b nodeID) {
	if br := &s.net.brokers[b]; br.heartbeatInFlight {
		br.heartbeatQueued = true
		return
	}
	s.sendHeartbeat(now, b)
}

// shutDownCleanly ends a broker process. If its logs are loaded, it first flushes them and writes
// the clean shutdown file.
func (s *servers) shutDownCleanly(now sim.Time, b nodeID) {
	if br := &s.net.brokers[b]; br.logsLoaded {
		br.shutdownFile = cleanShutdownFile{exists: true, epoch: br.epoch}
		for _, r := range s.cluster.replicasByBroker[b] {
			s.cluster.replicas[r].checkpointedHW = s.cluster.replicas[r].highWatermark
		}
		s.flushAllLogs(now, b)
	}
	s.endBrokerProcess(now, b, now.Add(s.net.machines.DrawProcessExitDelay(int(b))))
}

// endBrokerProcess closes the sockets of a broker that exits on its own. The process lingers until
// exitAt.
func (s *servers) endBrokerProcess(now sim.Time, b nodeID, exitAt sim.Time) {
	br := &s.net.brokers[b]
	s.net.killProcess(now, b, false)
	s.logProcessEvent(now, b, eventlog.Exited)
	br.state = brokerDown
	br.logsLoaded = false
	br.exitedAt = exitAt
	s.dropBrokerState(now, b)
	s.dropDelayedReplicaFetches(b)
	s.resetPeerConnections(now, b)
	s.cluster.updateBrokerAvailability(now, b)
	s.onVoterDown(now, b, controller.VoterStopped)
	if br.restartAfterStop {
		br.restartAfterStop = false
		s.restartBroker(now, b)
	}
}
