package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// fetcherOf returns the fetcher thread with which a follower broker replicates partition p from a
// leader broker (AbstractFetcherManager.getFetcherId).
func (s *servers) fetcherOf(follower, leader nodeID, p kafka.PartitionID) fetcherID {
	return s.fetcherBetween(follower, leader, s.cluster.fetcherThreadByPartition[p])
}

// fetcherBetween returns the fetcher thread with the given number among those that a follower
// broker runs for a leader broker.
func (s *servers) fetcherBetween(follower, leader nodeID, number int32) fetcherID {
	return fetcherID((int(follower)*s.topology.brokerCount+int(leader))*s.topology.maxReplicaFetchers + int(number))
}

// onFetcherSocketTimeout fails a fetch request that has had no response within its timeout. Each
// fetcher has a single timer, which is rescheduled for its latest request.
func (s *servers) onFetcherSocketTimeout(now sim.Time, f fetcherID) {
	thread := &s.net.fetchers[f]
	thread.socketTimerSet = false
	if !thread.requestInFlight {
		return
	}
	if thread.sessionEstablished {
		thread.requestTimeout = s.topology.clusterOf(thread.follower).Config.ReplicaSocketTimeout
	}
	if due := thread.requestSentAt.Add(thread.requestTimeout); due > now {
		thread.socketTimerSet = true
		s.engine.Schedule(due, evFetcherSocketTimeout, sim.Entity(f), 0)
		return
	}
	s.failFetcher(now, f, s.topology.clusterOf(thread.follower).Config.ReplicaFetchBackoff)
}

// fetchRequestTimeout returns how long a fetcher waits for a response. That is
// replica.socket.timeout.ms, or the connection setup timeout if it is not connected and the leader
// is unreachable (NetworkClient.handleTimedOutConnections: "Disconnecting from node 1 due to socket
// connection setup timeout. The timeout value is 10156 ms.").
func (s *servers) fetchRequestTimeout(thread *fetcher) time.Duration {
	timeout := s.topology.clusterOf(thread.follower).Config.ReplicaSocketTimeout
	if !thread.sessionEstablished && !s.net.canReach(thread.follower, thread.leader) {
		timeout = min(timeout, s.net.latencyRNGs[thread.follower].UniformDuration(connectionSetupTimeout*8/10,
			connectionSetupTimeout*12/10))
	}
	return timeout
}

// backOffReplica leaves a replica out of fetch requests for replica.fetch.backoff.ms
// (AbstractFetcherThread.delayPartitions).
func (s *servers) backOffReplica(now sim.Time, r replicaID) {
	rep := &s.cluster.replicas[r]
	rep.inPartitionErrorBackoff = true
	rep.recentlyBackedOff = true
	if s.cluster.controlPlane.committedPartitionStates[rep.partition].ISR.Has(rep.indexInAssignment) {
		until := now.Add(s.topology.clusterOf(rep.broker).Config.ReplicaFetchBackoff)
		s.cluster.writes.partitions[rep.partition].replication.add(now, until, stageSilentFollower, rep.broker)
	}
	rep.backoffGeneration++
	s.net.fetchers[rep.fetcher].replicasInBackoffCount++
	s.includeInNextFetch(r)
	s.engine.Schedule(now.Add(s.topology.clusterOf(rep.broker).Config.ReplicaFetchBackoff), evReplicaBackoffEnd,
		sim.Entity(r), int64(rep.backoffGeneration))
}

// isBackingOff reports whether a follower is left out of fetch requests after an error.
func (rep *replica) isBackingOff() bool { return rep.inPartitionErrorBackoff || rep.inFetcherBackoff }

// endFetcherBackoff ends the backoff that follows a failed request, if it has expired.
func (s *servers) endFetcherBackoff(now sim.Time, thread *fetcher) {
	if thread.retryAt == 0 || thread.retryAt > now {
		return
	}
	thread.retryAt = 0
	for _, r := range thread.replicas {
		if rep := &s.cluster.replicas[r]; rep.inFetcherBackoff {
			rep.inFetcherBackoff = false
			thread.replicasInBackoffCount--
		}
	}
}

// onReplicaBackoffEnd ends a replica's fetch backoff, unless the timer is stale.
func (s *servers) onReplicaBackoffEnd(now sim.Time, r replicaID, generation int64) {
	rep := &s.cluster.replicas[r]
	if int64(rep.backoffGeneration) != generation || !rep.inPartitionErrorBackoff {
		return
	}
	rep.inPartitionErrorBackoff = false
	s.net.fetchers[rep.fetcher].replicasInBackoffCount--
	s.maybeSendReplicaFetch(now, rep.fetcher)
}

// addToFetcher makes follower replica r start fetching from the broker source.
func (s *servers) addToFetcher(now sim.Time, r replicaID, source nodeID) {
	rep := &s.cluster.replicas[r]
	s.removeFromFetcher(now, r)
	rep.fetchSourceBroker = source
	rep.fetcher = s.fetcherOf(rep.broker, source, rep.partition)
	f := &s.net.fetchers[rep.fetcher]
	rep.indexInFetcher = int32(len(f.replicas))
	f.replicas = append(f.replicas, r)
	f.outOfISRReplicaCount++ // Count the replica as outside the ISR, so that the leader checks it at the next fetch.
	s.includeInNextFetch(r)
	// Start fetching only after all partition changes at this simulated time have been applied.
	// Kafka adds and removes a fetcher's partitions together
	// (ReplicaManager.applyLocalFollowersDelta).
	s.engine.Schedule(now, evReplicaFetch, sim.Entity(rep.fetcher), 0)
}

// closeFetchSession ends a fetcher's session. Any request or response still in flight is ignored.
func (s *servers) closeFetchSession(thread *fetcher) {
	thread.requestNumber++
	thread.requestInFlight = false
	thread.sessionEstablished = false
	if thread.delayedFetch != noMessage {
		s.net.freeMessage(thread.delayedFetch)
		thread.delayedFetch = noMessage
	}
	for _, r := range thread.updatedReplicas {
		s.cluster.replicas[r].hasUpdateToFetch = false
	}
	thread.updatedReplicas = thread.updatedReplicas[:0]
	thread.replicasToRequest = thread.replicasToRequest[:0]
}

// removeFromFetcher stops replica r from fetching.
func (s *servers) removeFromFetcher(now sim.Time, r replicaID) {
	rep := &s.cluster.replicas[r]
	if rep.fetcher < 0 {
		return
	}
	f := &s.net.fetchers[rep.fetcher]
	f.replicas = slices.Delete(f.replicas, int(rep.indexInFetcher), int(rep.indexInFetcher)+1)
	for _, other := range f.replicas[rep.indexInFetcher:] {
		s.cluster.replicas[other].indexInFetcher--
	}
	if rep.isBackingOff() {
		f.replicasInBackoffCount--
	}
	if len(f.replicas) == 0 {
		// This event shuts the empty fetcher down unless it gets another replica first.
		s.engine.Schedule(now, evReplicaFetch, sim.Entity(rep.fetcher), 0)
	}
	if rep.hasUpdateToFetch {
		f.updatedReplicas = slices.DeleteFunc(f.updatedReplicas, func(id replicaID) bool { return id == r })
	}
	rep.fetcher = -1
	rep.fetchSourceBroker = -1
	rep.hasUpdateToFetch = false
	rep.inNextFetch = false
	rep.inPartitionErrorBackoff = false
	rep.inFetcherBackoff = false
	rep.recentlyBackedOff = false
	rep.inFetchSession = false
	rep.caughtUp = false
	rep.skippedByThrottle = false
	rep.backoffGeneration++
}

// failFetcher handles a fetcher's disconnect or request timeout. All of its current partitions back
// off for wait, but partitions that are added later do not
// (AbstractFetcherThread.handlePartitionsWithErrors, delayPartitions).
func (s *servers) failFetcher(now sim.Time, f fetcherID, wait time.Duration) {
	thread := &s.net.fetchers[f]
	s.closeFetchSession(thread)
	for _, r := range thread.replicas {
		rep := &s.cluster.replicas[r]
		rep.inNextFetch = false
		rep.inFetcherBackoff = !rep.inPartitionErrorBackoff
		rep.recentlyBackedOff = true
		rep.inFetchSession = false
		s.includeInNextFetch(r)
	}
	thread.replicasInBackoffCount = len(thread.replicas)
	thread.retryAt = now.Add(wait)
	thread.delays.add(thread.requestSentAt, thread.retryAt, stageSilentFollower, thread.follower)
	s.engine.Schedule(thread.retryAt, evReplicaFetch, sim.Entity(f), 0)
}
