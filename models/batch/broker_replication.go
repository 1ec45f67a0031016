package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/sim"
)

// notifyFollower marks follower i of leader replica r as having an update to fetch: new records if
// hasData is set, and otherwise only a new high watermark.
func (s *servers) notifyFollower(r replicaID, i int, hasData bool) {
	rep := &s.cluster.replicas[r]
	id := rep.firstReplica + replicaID(i)
	follower := &s.cluster.replicas[id]
	if follower.fetcher < 0 || follower.fetchSourceBroker != rep.broker || follower.role != roleFollower {
		return
	}
	if !follower.inFetchSession || rep.leaderState.Followers[i].LogEnd == replication.UnknownOffset {
		return // Skip a follower that is not in the fetch session yet; its first fetch request will add it.
	}
	f := &s.net.fetchers[follower.fetcher]
	if !follower.hasUpdateToFetch {
		follower.hasUpdateToFetch = true
		f.updatedReplicas = append(f.updatedReplicas, id)
	}
	if hasData && f.delayedFetch != noMessage {
		s.markFetcherForWakeUp(follower.fetcher)
	}
}

// markFetcherForWakeUp marks a fetcher whose delayed fetch has new data. completeReplicaFetches
// responds to it once the current event's own work is done.
func (s *servers) markFetcherForWakeUp(f fetcherID) {
	s.fetchersToWake = append(s.fetchersToWake, f)
}

// markReplicaUpdated adds a follower to the leader-side list of replicas in its fetch session that
// have updates.
func (s *servers) markReplicaUpdated(id replicaID) {
	rep := &s.cluster.replicas[id]
	if !rep.hasUpdateToFetch && rep.fetcher >= 0 {
		rep.hasUpdateToFetch = true
		s.net.fetchers[rep.fetcher].updatedReplicas = append(s.net.fetchers[rep.fetcher].updatedReplicas, id)
	}
}

// includeInNextFetch makes a replica's fetcher send its fetch offset in the next request.
func (s *servers) includeInNextFetch(r replicaID) {
	rep := &s.cluster.replicas[r]
	if rep.inNextFetch || rep.fetcher < 0 {
		return
	}
	rep.inNextFetch = true
	s.net.fetchers[rep.fetcher].replicasToRequest = append(s.net.fetchers[rep.fetcher].replicasToRequest, r)
}

// maybeSendReplicaFetch sends a fetcher's next request if it has partitions to fetch and no request
// in flight (AbstractFetcherThread.doWork).
func (s *servers) maybeSendReplicaFetch(now sim.Time, f fetcherID) {
	thread := &s.net.fetchers[f]
	// Shut down a fetcher that has no partitions (AbstractFetcherManager.shutdownIdleFetcherThreads).
	if len(thread.replicas) == 0 {
		s.closeFetchSession(thread)
		thread.retryAt = 0
		thread.busyUntil = 0
		return
	}
	if thread.requestInFlight || now < thread.busyUntil {
		return
	}
	p := &s.net.processes[thread.follower]
	if !p.up || p.paused || s.net.brokers[thread.follower].state == brokerDown {
		return
	}
	s.endFetcherBackoff(now, thread)
	if thread.replicasInBackoffCount == len(thread.replicas) {
		return // Send no request while every partition is backing off (AbstractFetcherThread.maybeFetch).
	}
	if s.replicationThrottles != nil && !s.applyFollowerThrottle(now, thread) {
		s.scheduleThrottleRetry(now, f)
		return
	}
	id := s.net.newMessage(msgReplicaFetch, thread.follower, thread.leader)
	m := &s.net.messages[id]
	m.rngIndex = s.net.firstFetcherRNGIndex + int32(f)
	m.fetcher = f
	thread.requestNumber++
	m.requestNumber = int64(thread.requestNumber)
	rest := thread.replicasToRequest[:0]
	for _, r := range thread.replicasToRequest {
		rep := &s.cluster.replicas[r]
		if rep.fetcher != f || !rep.inNextFetch {
			continue
		}
		if rep.isBackingOff() || rep.skippedByThrottle {
			rest = append(rest, r)
			continue
		}
		rep.inNextFetch = false
		p := appendZero(&m.partitions)
		p.partition = rep.partition
		p.replica = r
		p.fromOffset = rep.log.endOffset
		p.leaderEpoch = rep.leaderEpoch
		p.lastFetchedEpoch = rep.log.lastEpoch()
	}
	thread.replicasToRequest = rest
	m.bytes = 120 + 40*int64(len(m.partitions))
	thread.requestInFlight = true
	thread.requestSentAt = now
	thread.requestTimeout = s.fetchRequestTimeout(thread)
	if !thread.sessionEstablished {
		m.connectTimeout = thread.requestTimeout
	}
	if !thread.socketTimerSet {
		thread.socketTimerSet = true
		s.engine.Schedule(now.Add(thread.requestTimeout), evFetcherSocketTimeout, sim.Entity(f), 0)
	}
	s.net.send(id, now)
}

// retransmitTimerFor returns the TCP retransmission schedule that applies to a message.
func (s *servers) retransmitTimerFor(m *message) retransmitTimer {
	switch {
	case m.connectTimeout > 0:
		return s.net.synRetransmitTimer(m.from, m.connectTimeout)
	case m.kind == msgReplicaFetch:
		return s.net.dataRetransmitTimer(m.from, s.net.fetchers[m.fetcher].requestAckDelay)
	case m.kind == msgReplicaFetchReply:
		return s.net.dataRetransmitTimer(m.from, s.net.fetchers[m.fetcher].responseAckDelay)
	default:
		return s.net.dataRetransmitTimer(m.from, s.net.roundTripAcrossLink(m))
	}
}

// releaseBlockedMessages schedules the delivery of messages whose link is no longer partitioned.
func (s *servers) releaseBlockedMessages(now sim.Time) {
	kept := s.net.blockedMessages[:0]
	timerStarts := s.net.retransmitTimerStarts()
	for _, id := range s.net.blockedMessages {
		m := &s.net.messages[id]
		if s.net.linkFaults[s.net.linkIndex(m.from, m.to)].blockingFaultCount > 0 {
			kept = append(kept, id)
			continue
		}
		m.blockedByNetworkFault = false
		var resendAt sim.Time
		switch br := &s.net.brokers[min(int(m.from), s.topology.brokerCount-1)]; {
		case m.kind != msgControllerRequest || m.connectTimeout == 0:
			timer := s.retransmitTimerFor(m)
			startedAt := m.leftMachineAt
			if first, ok := timerStarts[socket{m.conn, m.from}]; ok && m.connectTimeout == 0 {
				startedAt = first
			}
			resendAt = timer.firstRetransmitAfter(startedAt, now)
			m.exceedsOrphanTimeout = resendAt.Sub(startedAt) >= tcpOrphanTimeout
			if startedAt == m.leftMachineAt {
				s.shrinkCongestionWindow(m, resendAt)
			}
			resendAt = resendAt.Add(s.net.congestionDelay(m))
		case controllerChannelFor(m.requestSubtype) == alterPartitionChannel:
			from := br.reconnectStartByChannel[alterPartitionChannel]
			if from == sim.Never { // The channel has turned to another controller since it sent the request.
				from = min(now, m.leftMachineAt)
			}
			resendAt = s.net.reconnectTime(m.rngIndex, m.from, from, now, 0)
		case !br.heartbeatInFlight ||
			m.requestNumber != int64(br.heartbeatNumber) ||
			br.heartbeatStartedAt.Add(controller.HeartbeatExpiry(s.topology.clusterOf(m.from).Cluster)) <=
				br.heartbeatReconnectAt:
			s.net.freeMessage(id) // Discard the heartbeat request, because it expired before it could be sent.
			continue
		default:
			resendAt = max(now, br.heartbeatReconnectAt)
		}
		s.net.traceDelay(m, m.leftMachineAt, resendAt, stageDeadConnection, m.brokerEnd())
		s.net.scheduleArrival(resendAt.Add(s.net.drawMessageDelay(m)), id)
		s.net.lastRetransmitAt = max(s.net.lastRetransmitAt, resendAt)
	}
	s.net.blockedMessages = kept
}
