package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A leader that is cut off from the controller does not learn of its successor, and answers fetches
// without records and without an error. Its consumers therefore stall until the network heals, or
// until a periodic metadata refresh reaches a broker that has current metadata. The first time is
// sampled. The second is simulated here, because it depends on all partitions that a consumer owns.

// deposedLeaders describes the leaders that were replaced during a network partition. Its slices are
// indexed by global partition.
type deposedLeaders struct {
	leaderBefore []kafka.BrokerID
	isDeposed    []bool
}

// recordLeadersBefore stores the leaders at the start of a network partition, unless they are stored.
func (sm *simulation) recordLeadersBefore(p *networkPartition) {
	if d := &p.deposed; d.leaderBefore == nil {
		d.isDeposed = make([]bool, sm.cluster.PartitionCount())
		for i := range int32(len(d.isDeposed)) {
			d.leaderBefore = append(d.leaderBefore, sm.cluster.LeaderAt(i, p.From))
		}
	}
}

// recordDeposedLeaders marks the partitions of a sampled topic whose leader was fenced and replaced.
func (p *networkPartition) recordDeposedLeaders(t *topicSample) {
	for i := range t.outcomes {
		if o := &t.outcomes[i]; o.CleanElections+o.UncleanElections == 0 {
			continue
		}
		for _, x := range t.classes[i].partitions {
			if slices.Contains(p.fencedBrokers, p.deposed.leaderBefore[x]) {
				p.deposed.isDeposed[x] = true
			}
		}
	}
}

// scheduleMetadataRefresh schedules a group's first periodic metadata refresh after the given time.
func (sm *simulation) scheduleMetadataRefresh(p *networkPartition, group int, g *consumerGroup, after sim.Time) {
	interval := max(g.spec.Config.MetadataMaxAge, time.Second)
	if interval == scenario.Forever {
		return
	}
	age := after.Sub(sm.lastMetadataRefreshBefore(p, g))
	if at := after.Add(interval - age%interval); at < p.To {
		g.scheduleEvent(memberEvent{at: at, action: func() {
			if !sm.refreshMetadata(p, group, g) {
				sm.scheduleMetadataRefresh(p, group, g, at)
			}
		}})
	}
}

// lastMetadataRefreshBefore returns the time from which a group's periodic metadata refreshes are
// counted during a network partition. It is the mean start time of the consumers, unless an earlier
// fault made their fetches fail: every refresh restarts the interval (Metadata.timeToNextUpdate). A
// deposed leader returns its first error when its network partition heals.
func (sm *simulation) lastMetadataRefreshBefore(p *networkPartition, g *consumerGroup) sim.Time {
	last := sim.Time(-batch.MeanConsumerAgeAtStart(g.spec.Config.HeartbeatInterval))
	for i := range sm.brokerFaults {
		b := &sm.brokerFaults[i]
		at := b.at
		if b.partition != nil {
			at = b.partition.To
		}
		if at <= p.From && sm.cluster.ClusterOf(b.brokers[0]) == p.clusterIndex {
			last = max(last, at)
		}
	}
	return last
}

// refreshMetadata lets each member that fetches from a deposed leader request metadata, and resumes
// the partitions of those that find the new leader. It reports whether all members have found it.
func (sm *simulation) refreshMetadata(p *networkPartition, group int, g *consumerGroup) (isDone bool) {
	leaders, stalled := make([][]kafka.BrokerID, len(g.members)), make([][]*groupPartition, len(g.members))
	isDone = true
	for i := range g.partitions {
		x := &g.partitions[i]
		global := sm.cluster.FirstPartition(g.spec.Topics[x.topicIndex]) + x.partitionNumber
		isStalled := p.deposed.isDeposed[global] && x.consumableAt > g.now
		if x.ownerIndex == noOwner {
			isDone = isDone && !isStalled
			continue
		}
		if leaders[x.ownerIndex] = append(leaders[x.ownerIndex], p.deposed.leaderBefore[global]); isStalled {
			stalled[x.ownerIndex] = append(stalled[x.ownerIndex], x)
		}
	}
	for m := range stalled {
		if len(stalled[m]) == 0 {
			continue
		}
		if slices.Contains(p.fencedBrokers, sm.pickMetadataBroker(p, p.sidesOfMember(group, m), g, leaders[m])) {
			isDone = false
			continue
		}
		for _, x := range stalled[m] {
			x.consumableAt = g.now
		}
	}
	return isDone
}

// pickMetadataBroker returns the broker from which a consumer on the given sides receives metadata,
// or NoBroker. A Java consumer prefers its open connections, which are those to the leaders of its
// partitions. franz-go takes the next of all brokers in a random order.
func (sm *simulation) pickMetadataBroker(p *networkPartition, sides sideSet, g *consumerGroup, leaders []kafka.BrokerID) kafka.BrokerID {
	brokers := slices.DeleteFunc(sm.cluster.BrokersOf(p.clusterIndex), func(b kafka.BrokerID) bool { return sides.isCutOffFrom(p.brokerSides[b]) })
	if len(brokers) == 0 {
		return kafka.NoBroker
	}
	return brokers[kafka.LeastLoadedNode(len(brokers), g.random.IntN(len(brokers)), func(i int) kafka.NodeConnectionState {
		return kafka.NodeConnectionState{Ready: g.spec.Client == scenario.Java && slices.Contains(leaders, brokers[i])}
	})]
}
