package batch

import (
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka/quota"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// FetcherRate is about how much one fetcher copies between idle brokers. It asks for more when it has the last response: that
// comes a socket buffer a round trip (windowWait), and passes a thread at each end.
func FetcherRate(leader, follower *scenario.Broker) unit.ByteRate {
	a, b := leader.Hardware, follower.Hardware
	window := max(host.RTT(a, b, leader.Rack == follower.Rack).Median, min(a.NetworkBurst, b.NetworkBurst).TimeFor(replicaWindow))
	return unit.ByteRate(1 / (window.Seconds()/replicaWindow + (a.CPUPerMB+b.CPUPerMB).Seconds()/host.ThreadShare/1e6))
}

// throttles are a broker's, of replica traffic.
type throttles struct {
	rate        unit.ByteRate // leader.replication.throttled.rate, and the follower's
	sent, taken quota.Throttle
}

// Which list of its topic a replica is on: leader.replication.throttled.replicas, or the follower's.
const (
	throttledLeader uint8 = 1 << iota
	throttledFollower
)

// withholds says whether a leader sends a follower nothing now. It never does so to one in sync, although what that gets
// counts (ReplicaManager.shouldLeaderThrottle).
func (s *servers) withholds(now sim.Time, lead, follower *replica) bool {
	if lead.throttled&throttledLeader == 0 || lead.leader.ISR.Committed.Has(follower.index) {
		return false
	}
	t := &s.throttles[lead.broker]
	return t.sent.Exceeded(now, t.rate)
}

// abstain leaves the replicas that lag out of a fetcher's next request, and so of its session, while their broker has
// fetched more than it may (RemoteLeaderEndPoint.shouldFollowerThrottle). It reports whether one is left to ask for.
func (s *servers) abstain(now sim.Time, thread *fetcher) (asks bool) {
	t := &s.throttles[thread.follower]
	exceeded := t.taken.Exceeded(now, t.rate)
	for _, r := range thread.replicas {
		rep := &s.cluster.replicas[r]
		if rep.abstains = exceeded && rep.throttled&throttledFollower != 0 && !rep.level; rep.abstains {
			rep.named = false
			s.askFor(r)
		}
		asks = asks || !rep.abstains && !rep.held()
	}
	return asks
}

// doze lets a fetcher that has nothing to ask for look again after replica.fetch.backoff.ms (AbstractFetcherThread.maybeFetch).
func (s *servers) doze(now sim.Time, f fetcherID) {
	if thread := &s.net.fetchers[f]; thread.wakes <= now {
		thread.wakes = now.Add(max(s.plan.cluster.Config.ReplicaFetchBackoff, answeredAtOnce))
		s.engine.Schedule(thread.wakes, evFetcher, sim.Entity(f), 0)
	}
}
