package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// fetcherOf is the fetcher by which a follower's broker reads a partition of a
// leader's broker (AbstractFetcherManager.getFetcherId).
func (s *servers) fetcherOf(follower, leader nodeID, p kafka.PartitionID) fetcherID {
	return s.fetcherBetween(follower, leader, s.cluster.fetcherID[p])
}

// fetcherBetween is the one with a number, of those that a follower has for a leader's broker.
func (s *servers) fetcherBetween(follower, leader nodeID, number int32) fetcherID {
	return fetcherID((int(follower)*s.plan.brokers+int(leader))*s.plan.cluster.Config.ReplicaFetchers + int(number))
}

// onFetcherSocket gives up a request that has been silent for as long as the fetcher
// is patient; one timer a fetcher follows its latest request.
func (s *servers) onFetcherSocket(now sim.Time, f fetcherID) {
	thread := &s.net.fetchers[f]
	thread.socketTimer = false
	if !thread.inFlight {
		return
	}
	if thread.established {
		thread.patience = s.plan.cluster.Config.ReplicaSocketTimeout
	}
	if due := thread.sentAt.Add(thread.patience); due > now {
		thread.socketTimer = true
		s.engine.Schedule(due, evFetcherSocket, sim.Entity(f), 0)
		return
	}
	s.failFetcher(now, f, s.plan.cluster.Config.ReplicaFetchBackoff)
}

// patienceOf is how long a fetcher waits for an answer: replica.socket.timeout.ms, or
// the time to set up a connection where it has none and its packets get lost
// (NetworkClient.handleTimedOutConnections: "Disconnecting from node 1 due to socket
// connection setup timeout. The timeout value is 10156 ms.").
func (s *servers) patienceOf(thread *fetcher) time.Duration {
	patience := s.plan.cluster.Config.ReplicaSocketTimeout
	if !thread.established && !s.net.reachable(thread.follower, thread.leader) {
		patience = min(patience, s.net.netStreams[thread.follower].UniformDuration(connectSetup*8/10, connectSetup*12/10))
	}
	return patience
}

// delayReplica keeps a replica out of requests for replica.fetch.backoff.ms
// (AbstractFetcherThread.delayPartitions).
func (s *servers) delayReplica(now sim.Time, r replicaID) {
	rep := &s.cluster.replicas[r]
	rep.delayed, rep.backed = true, true
	rep.delays++
	s.net.fetchers[rep.fetcher].held++
	s.askFor(r)
	s.engine.Schedule(now.Add(s.plan.cluster.Config.ReplicaFetchBackoff), evReplicaRetry, sim.Entity(r), int64(rep.delays))
}

// held says whether a follower backs off: it is in no request meanwhile.
func (rep *replica) held() bool { return rep.delayed || rep.failed }

// releaseFailed ends the back-off after a failed request, if its time is over.
func (s *servers) releaseFailed(now sim.Time, thread *fetcher) {
	if thread.retryAt == 0 || thread.retryAt > now {
		return
	}
	thread.retryAt = 0
	for _, r := range thread.replicas {
		if rep := &s.cluster.replicas[r]; rep.failed {
			rep.failed = false
			thread.held--
		}
	}
}

// onReplicaRetry ends a replica's back-off.
func (s *servers) onReplicaRetry(now sim.Time, r replicaID, delays int64) {
	rep := &s.cluster.replicas[r]
	if int64(rep.delays) != delays || !rep.delayed {
		return
	}
	rep.delayed = false
	s.net.fetchers[rep.fetcher].held--
	s.tryFetch(now, rep.fetcher)
}

// addToFetcher makes a follower replica fetch from a leader's broker.
func (s *servers) addToFetcher(now sim.Time, r replicaID, source nodeID) {
	rep := &s.cluster.replicas[r]
	s.removeFromFetcher(now, r)
	rep.source = source
	rep.fetcher = s.fetcherOf(rep.broker, source, rep.partition)
	f := &s.net.fetchers[rep.fetcher]
	rep.slot = int32(len(f.replicas))
	f.replicas = append(f.replicas, r)
	f.outOfISR++ // until a look at it says otherwise
	s.askFor(r)
	// When all that changes at this instant is done: partitions come and go together
	// (ReplicaManager.applyLocalFollowersDelta).
	s.engine.Schedule(now, evFetcher, sim.Entity(rep.fetcher), 0)
}

// breakOff ends a fetcher's session: what is under way of it counts no more.
func (s *servers) breakOff(thread *fetcher) {
	thread.session++
	thread.inFlight = false
	thread.established = false
	if thread.parked != noMessage {
		s.net.free(thread.parked)
		thread.parked = noMessage
	}
	for _, r := range thread.news {
		s.cluster.replicas[r].news = false
	}
	thread.news = thread.news[:0]
	thread.asks = thread.asks[:0]
}

// removeFromFetcher stops a replica's fetching.
func (s *servers) removeFromFetcher(now sim.Time, r replicaID) {
	rep := &s.cluster.replicas[r]
	if rep.fetcher < 0 {
		return
	}
	f := &s.net.fetchers[rep.fetcher]
	f.replicas = slices.Delete(f.replicas, int(rep.slot), int(rep.slot)+1)
	for _, other := range f.replicas[rep.slot:] {
		s.cluster.replicas[other].slot--
	}
	if rep.held() {
		f.held--
	}
	if len(f.replicas) == 0 {
		s.engine.Schedule(now, evFetcher, sim.Entity(rep.fetcher), 0) // its end, unless it gets another at this instant
	}
	if rep.news {
		f.news = slices.DeleteFunc(f.news, func(id replicaID) bool { return id == r })
	}
	rep.fetcher, rep.source = -1, -1
	rep.news, rep.ask, rep.delayed, rep.failed, rep.backed, rep.named = false, false, false, false, false, false
	rep.level, rep.abstains = false, false
	rep.delays++
}

// failFetcher is the end of a fetcher's connection or of its patience: every
// partition that it has now backs off; those that come later do not
// (AbstractFetcherThread.handlePartitionsWithErrors, delayPartitions).
func (s *servers) failFetcher(now sim.Time, f fetcherID, wait time.Duration) {
	thread := &s.net.fetchers[f]
	s.breakOff(thread)
	for _, r := range thread.replicas {
		rep := &s.cluster.replicas[r]
		rep.ask, rep.failed, rep.backed, rep.named = false, !rep.delayed, true, false
		s.askFor(r)
	}
	thread.held = len(thread.replicas)
	thread.retryAt = now.Add(wait)
	s.engine.Schedule(thread.retryAt, evFetcher, sim.Entity(f), 0)
}
