package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// staleMetadata tracks which brokers of a lost zone each member still considers alive. A member refreshes
// its metadata only when one of its own partitions changes its leader. When it takes over other partitions,
// it may first connect to a lost broker and wait for the timeout.
type staleMetadata struct {
	outageEnd         sim.Time
	lostLeaders       []int // see lostLeadersOf
	members           map[int32]*staleMember
	delaysAllAssigned bool // the member waits for metadata, not for the lost leader of one partition
}

type staleMember struct {
	noticedCount int           // number of lost brokers that the metadata no longer lists
	expiresAt    sim.Time      // when the metadata reaches its maximum age
	wait         time.Duration // time spent on connections to lost brokers
	readyAt      sim.Time      // 0 until the wait has begun
}

// scheduleStaleMetadata tracks a group's metadata in each zone outage. It skips the Java client, whose
// connection timeout is short compared with the producers' stall on the same partitions.
func (sm *simulation) scheduleStaleMetadata(g *consumerGroup) {
	if g.rules.Metadata == clientrules.MetadataFromLeastLoaded || g.share != nil {
		return
	}
	for i := range sm.brokerFaults {
		b := &sm.brokerFaults[i]
		if b.kind == scenario.RackLoss && len(b.brokers) > 0 && sm.cluster.ClusterOf(b.brokers[0]) == g.spec.Cluster {
			g.scheduleAction(b.at, func() { g.staleMetadata = sm.newStaleMetadata(g, b) })
		}
	}
}

func (sm *simulation) newStaleMetadata(g *consumerGroup, b *brokerFault) *staleMetadata {
	const maxMetadataAge = 365 * 24 * time.Hour // keeps the expiry time from overflowing
	s := &staleMetadata{outageEnd: b.restartAt(), lostLeaders: sm.lostLeadersOf(g.spec, b), members: map[int32]*staleMember{}, delaysAllAssigned: g.rules.ValidatesPositions}
	noticed, fetchesFromFollowers := map[int32]int{}, sm.spec.FetchesFromFollowers(g.spec)
	for p, n := range s.lostLeaders {
		// A follower reports the new leader epoch at once, so the member refreshes its metadata before the
		// remaining brokers are fenced. A fetch from a lost leader times out only after all of them are.
		if n > 0 && !fetchesFromFollowers {
			n = len(b.brokers)
		}
		noticed[g.partitions[p].ownerIndex] = max(noticed[g.partitions[p].ownerIndex], n)
	}
	random := rng.New(rng.DeriveSeed(sm.seed, uint64(b.at)), "group/"+g.spec.Name, "stale metadata")
	for i := range int32(len(g.members)) {
		if !g.membership.Members[i].Up {
			continue
		}
		m := &staleMember{noticedCount: noticed[i], wait: g.spec.Config.ConnectTimeout}
		m.expiresAt = b.at.Add(timespan.Scale(min(g.spec.Config.MetadataMaxAge, maxMetadataAge), random.Float64()))
		if s.delaysAllAssigned {
			// franz-go refreshes its metadata before it validates new positions (consumer.go listOrEpoch),
			// and dials each broker twice (broker.go handleReq).
			m.wait *= 2 * time.Duration(drawFailedAttempts(len(b.brokers)-noticed[i], len(sm.spec.Clusters[g.spec.Cluster].Brokers)-noticed[i], &random))
		}
		s.members[i] = m
	}
	return s
}

// lostLeadersOf returns, for each partition of a group, the position of its lost leader among a fault's
// brokers, counted from 1. It is 0 if the partition keeps its leader. Replicas are placed at random, so the
// positions can stand for the random order in which the brokers are fenced.
func (sm *simulation) lostLeadersOf(g *scenario.Group, b *brokerFault) (positions []int) {
	byPartition := map[int]int{}
	for _, x := range sm.cluster.InterimLeaders() {
		if replicas := sm.cluster.Replicas(x.Partition); x.From == b.at {
			byPartition[int(x.Partition)] = 1 + slices.IndexFunc(b.brokers, func(id kafka.BrokerID) bool { return slices.Contains(replicas, id) })
		}
	}
	for _, t := range g.Topics {
		for n := range sm.spec.Topics[t].Partitions {
			positions = append(positions, byPartition[sm.cluster.FirstPartition(t)+n])
		}
	}
	return positions
}

// drawFailedAttempts returns how many lost brokers precede the first live one in a random order.
func drawFailedAttempts(lostCount, brokerCount int, random *rng.Stream) (n int) {
	for n < lostCount && random.IntN(brokerCount-n) < lostCount-n {
		n++
	}
	return n
}

// readyTime returns when a member can fetch a partition that it is assigned at the given time.
func (s *staleMetadata) readyTime(partition, member int32, at sim.Time) sim.Time {
	if s == nil {
		return at
	}
	m := s.members[member]
	if m == nil || !s.delaysAllAssigned && s.lostLeaders[partition] <= m.noticedCount {
		return at
	}
	if m.readyAt == 0 && at < min(m.expiresAt, s.outageEnd) {
		m.readyAt = min(at.Add(m.wait), s.outageEnd)
	}
	return max(at, m.readyAt)
}
