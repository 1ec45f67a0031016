package consumers

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
)

// A replicaWait records that a partition's owner waits for the replica that it fetches from.
type replicaWait struct{ until, otherwiseConsumableAt sim.Time }

// scheduleReplicaStalls schedules one action for each time at which stalls of a group begin.
func (st *Stage) scheduleReplicaStalls(g *group) {
	stalls := slices.Clone(st.Effects.ReplicaStallsOf(g.index))
	slices.SortStableFunc(stalls, func(a, b effects.ReplicaStall) int { return cmp.Compare(a.From, b.From) })
	for first := range stalls {
		if at := stalls[first].From; first == 0 || stalls[first-1].From < at {
			g.scheduleAction(at, func() {
				for i := first; i < len(stalls) && stalls[i].From == at; i++ {
					st.applyReplicaStall(g, &stalls[i])
				}
			})
		}
	}
}

// applyReplicaStall blocks a partition if its current owner fetches from an affected replica.
func (st *Stage) applyReplicaStall(g *group, s *effects.ReplicaStall) {
	x := &g.partitions[s.Partition]
	if x.ownerIndex == noOwner || int(x.ownerIndex)%s.MemberClassCount != s.MemberClass {
		return
	}
	source := g.replicas.indexInRack(g.reportedRackOf(int(x.ownerIndex)), s.Replicas)
	until := s.To
	if source > 0 && s.LeavesISRAt < until {
		until = min(until, st.Incidents.NextLeaseExpiry(g.spec, int(x.ownerIndex), max(s.From, s.LeavesISRAt)))
	}
	if s.Replicas[source] == s.Source && until > x.consumableAt {
		x.endReplicaWait()
		x.replicaWait = replicaWait{until, x.consumableAt}
		cause := wait.FollowerFetch // The replica lags.
		if faults.IsDown(st.Faults.BrokerFaults(), s.Source, s.From) {
			cause = wait.RequestTimeout
		}
		g.blockPartition(&effects.ReadOutage{
			Partition:         s.Partition,
			MemberResumeTimes: []effects.ConsumerResumeTime{{At: until}},
			ResumeCause:       cause.On(wait.Consumer),
		})
	}
}

// endReplicaWait undoes a ReplicaStall, because a new owner begins by fetching from the leader.
func (x *groupPartition) endReplicaWait() {
	if x.consumableAt == x.replicaWait.until {
		x.consumableAt = x.replicaWait.otherwiseConsumableAt
	}
}

// reportedRackOf returns the client.rack of a member.
func (g *group) reportedRackOf(member int) string {
	pod := g.spec.PodOfConsumer(member)
	zones := g.spec.Zones
	if len(zones) == 0 { // A group in another region names a rack.
		return g.spec.Config.Rack
	}
	return g.spec.ReportedRack(cmp.Or(g.pods.deployment.ZoneOf(pod), zones[pod%len(zones)]))
}

// A replicaSelector finds the replica from which a member fetches.
type replicaSelector struct {
	cluster              *topology.Topology
	fetchesFromFollowers bool
}

// sourceOf returns the broker from which the owner of a partition fetches.
func (s replicaSelector) sourceOf(g *group, x *groupPartition) kafka.BrokerID {
	replicas := s.cluster.ReplicasOf(g.spec.Topics[x.topicIndex], x.partitionNumber)
	if !s.fetchesFromFollowers {
		return replicas[0]
	}
	return replicas[s.indexInRack(g.reportedRackOf(int(x.ownerIndex)), replicas)]
}

// indexInRack returns the index of the first replica in a rack, or else 0 for the leader.
func (s replicaSelector) indexInRack(rack string, replicas []kafka.BrokerID) int {
	return max(0, slices.IndexFunc(replicas, func(b kafka.BrokerID) bool { return s.cluster.Broker(b).Rack == rack }))
}
