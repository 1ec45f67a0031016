package batch

import (
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka/quota"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// MaxFetcherThroughput estimates the rate at which one fetcher thread replicates between idle
// brokers. A fetcher sends its next request only after it has received the previous response. The
// response is transferred at one window per round trip (flowControlDelay), and is processed
// by a single thread on each broker.
func MaxFetcherThroughput(leader, follower *scenario.Broker, window unit.Bytes) unit.ByteRate {
	a, b := leader.Hardware, follower.Hardware
	perWindow := max(host.RTT(a, b, leader.Rack == follower.Rack).Median,
		min(a.NetworkBurst, b.NetworkBurst).TransferTime(window))
	return unit.ByteRate(1 /
		(perWindow.Seconds()/float64(window) + (a.InlineCPUPerMB()+b.InlineCPUPerMB()).Seconds()/1e6))
}

// A replicationThrottle holds a broker's replication rate limit and its measured traffic as leader
// and as follower.
type replicationThrottle struct {
	// replication rate limit, used for both leader.replication.throttled.rate and follower.replication.throttled.rate
	rate                           unit.ByteRate
	leaderTraffic, followerTraffic quota.ReplicationThrottle
}

// These flags mark a replica as listed in its topic's leader.replication.throttled.replicas or
// follower.replication.throttled.replicas.
const (
	throttledLeader uint8 = 1 << iota
	throttledFollower
)

// shouldLeaderThrottle reports whether a leader must withhold data from a follower now. In-sync
// followers are never throttled, although their traffic counts toward the limit
// (ReplicaManager.shouldLeaderThrottle).
func (s *servers) shouldLeaderThrottle(now sim.Time, leader, follower *replica) bool {
	if leader.throttleFlags&throttledLeader == 0 || leader.leaderState.ISR.Committed.Has(follower.indexInAssignment) {
		return false
	}
	t := &s.replicationThrottles[leader.broker]
	return t.leaderTraffic.IsExceeded(now, t.rate)
}

// applyFollowerThrottle removes lagging throttled replicas from a fetcher's next request, and thus
// from its session, while the broker exceeds its follower rate
// (RemoteLeaderEndPoint.shouldFollowerThrottle). It reports whether any replica remains to be
// fetched.
func (s *servers) applyFollowerThrottle(now sim.Time, thread *fetcher) (canFetch bool) {
	t := &s.replicationThrottles[thread.follower]
	exceeded := t.followerTraffic.IsExceeded(now, t.rate)
	for _, r := range thread.replicas {
		rep := &s.cluster.replicas[r]
		rep.skippedByThrottle = exceeded && rep.throttleFlags&throttledFollower != 0 && !rep.caughtUp
		if rep.skippedByThrottle {
			rep.inFetchSession = false
			s.includeInNextFetch(r)
		}
		canFetch = canFetch || (!rep.skippedByThrottle && !rep.isBackingOff())
	}
	return canFetch
}

// scheduleThrottleRetry makes a fetcher whose replicas are all throttled try again after
// replica.fetch.backoff.ms (AbstractFetcherThread.maybeFetch).
func (s *servers) scheduleThrottleRetry(now sim.Time, f fetcherID) {
	if thread := &s.net.fetchers[f]; thread.throttleRetryAt <= now {
		thread.throttleRetryAt = now.Add(max(s.topology.clusterOf(thread.follower).Config.ReplicaFetchBackoff,
			minRequestInterval))
		s.engine.Schedule(thread.throttleRetryAt, evReplicaFetch, sim.Entity(f), 0)
	}
}
