package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/faults"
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
func (st *Stage) scheduleStaleMetadata(g *group) {
	if g.rules.Metadata == clientrules.MetadataFromLeastLoaded || g.spec.IsShareGroup() {
		return
	}
	for i := range st.Faults.BrokerFaults() {
		b := &st.Faults.BrokerFaults()[i]
		if b.Kind == scenario.RackLoss && len(b.Brokers) > 0 && st.Cluster.ClusterOf(b.Brokers[0]) == g.spec.Cluster {
			g.scheduleAction(b.At, func() { g.staleMetadata = st.newStaleMetadata(g, b) })
		}
	}
}

func (st *Stage) newStaleMetadata(g *group, b *faults.BrokerFault) *staleMetadata {
	const maxMetadataAge = 365 * 24 * time.Hour // keeps the expiry time from overflowing
	s := &staleMetadata{
		outageEnd: b.RestartAt(), lostLeaders: st.lostLeadersOf(g.spec, b), members: map[int32]*staleMember{},
		delaysAllAssigned: g.rules.ValidatesPositions,
	}
	noticed := map[int32]int{}
	fetchesFromFollowers := st.Spec.FetchesFromFollowers(g.spec)
	for p, n := range s.lostLeaders {
		// A follower reports the new leader epoch at once, so the member refreshes its metadata before the
		// remaining brokers are fenced. A fetch from a lost leader times out only after all of them are.
		if n > 0 && !fetchesFromFollowers {
			n = len(b.Brokers)
		}
		noticed[g.partitions[p].ownerIndex] = max(noticed[g.partitions[p].ownerIndex], n)
	}
	random := rng.New(rng.DeriveSeed(st.Seed, uint64(b.At)), "group/"+g.spec.Name, "stale metadata")
	for i := range int32(len(g.members)) {
		if !g.membership.Members[i].Up {
			continue
		}
		m := &staleMember{noticedCount: noticed[i], wait: g.spec.Config.ConnectTimeout}
		m.expiresAt = b.At.Add(timespan.Scale(min(g.spec.Config.MetadataMaxAge, maxMetadataAge), random.Float64()))
		if s.delaysAllAssigned {
			// franz-go refreshes its metadata before it validates new positions (consumer.go listOrEpoch),
			// and dials each broker twice (broker.go handleReq).
			listed := len(st.Spec.Clusters[g.spec.Cluster].Brokers) - noticed[i]
			m.wait *= 2 * time.Duration(drawFailedAttempts(len(b.Brokers)-noticed[i], listed, &random))
		}
		s.members[i] = m
	}
	return s
}

// lostLeadersOf returns, for each partition of a group, the position of its lost leader among a fault's
// brokers, counted from 1. It is 0 if the partition keeps its leader. Replicas are placed at random, so the
// positions can stand for the random order in which the brokers are fenced.
func (st *Stage) lostLeadersOf(g *scenario.Group, b *faults.BrokerFault) (positions []int) {
	byPartition := map[int]int{}
	for _, x := range st.Cluster.InterimLeaders() {
		replicas := st.Cluster.Replicas(x.Partition)
		if x.From == b.At {
			byPartition[int(x.Partition)] = 1 + slices.IndexFunc(b.Brokers, func(id kafka.BrokerID) bool {
				return slices.Contains(replicas, id)
			})
		}
	}
	for _, t := range g.Topics {
		for n := range st.Spec.Topics[t].Partitions {
			positions = append(positions, byPartition[st.Cluster.FirstPartition(t)+n])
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
	if m == nil || (!s.delaysAllAssigned && s.lostLeaders[partition] <= m.noticedCount) {
		return at
	}
	if m.readyAt == 0 && at < min(m.expiresAt, s.outageEnd) {
		m.readyAt = min(at.Add(m.wait), s.outageEnd)
	}
	return max(at, m.readyAt)
}
