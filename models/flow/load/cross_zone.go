package load

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// TopicReaders describes where the consumers of a topic run. It counts in groups, and assumes that each
// partition is equally likely to be assigned to any member.
type TopicReaders struct {
	rackByBroker  []int
	fromLeaders   float64         // groups that always fetch from the leader
	inRegion      float64         // those of fromLeaders that run in the cluster's region
	byRack        []float64       // those of inRegion in each rack
	fromFollowers []followerReads // the other groups
}

// followerReads are consumers that run in one rack, or in another region (NoIndex), and report one rack.
type followerReads struct {
	groups          float64
	runsIn, reports int
}

// ReadersAt returns the consumers of each topic at the given time.
func (st *Stage) ReadersAt(at sim.Time) []TopicReaders {
	all := make([]TopicReaders, len(st.Spec.Topics))
	for t := range all {
		all[t] = TopicReaders{
			rackByBroker: st.Racks.RackByBroker,
			byRack:       make([]float64, len(st.Racks.Names[st.Spec.Topics[t].Cluster])+1),
		}
	}
	for i := range st.Spec.Groups {
		g := &st.Spec.Groups[i]
		if !st.Spec.Clusters[g.Cluster].CanCreateOffsetsTopic() {
			continue
		}
		spread := st.spreadAt(st.Racks.Groups[i], g.Cluster, g.Zones, at)
		for _, t := range g.Topics {
			if st.Spec.FetchesFromFollowers(g) {
				all[t].addFollowerReads(spread, slices.Index(st.Racks.Names[g.Cluster], g.Config.Rack))
				continue
			}
			all[t].fromLeaders++
			for rack, share := range spread {
				all[t].inRegion += share
				all[t].byRack[rack] += share
			}
		}
	}
	return all
}

// addFollowerReads adds a group that reports the given rack, or its own if that is negative.
func (r *TopicReaders) addFollowerReads(spread setup.RackSpread, reports int) {
	if spread == nil {
		r.fromFollowers = append(r.fromFollowers, followerReads{1, setup.NoIndex, reports})
	}
	for rack, share := range spread {
		reads := followerReads{share, rack, reports}
		if reports < 0 {
			reads.reports = rack
		}
		if share > 0 {
			r.fromFollowers = append(r.fromFollowers, reads)
		}
	}
}

// sourceFor returns the in-sync replica in the reported rack, or else the leader.
func (r *TopicReaders) sourceFor(
	reads followerReads, leader kafka.BrokerID, replicas []kafka.BrokerID, states []faults.BrokerState,
) kafka.BrokerID {
	for _, b := range replicas {
		if states[b] == faults.BrokerInSync && r.rackByBroker[b] == reads.reports &&
			r.rackByBroker[leader] != reads.reports {
			return b
		}
	}
	return leader
}

// addCrossZoneReads adds how often the followers and consumers of a partition fetch a record stream from
// another rack. share is the fraction of the stream that the partition receives.
func (r *TopicReaders) addCrossZoneReads(
	sum *tally.CrossZoneTraffic,
	leader kafka.BrokerID,
	replicas []kafka.BrokerID,
	states []faults.BrokerState,
	share float64,
) {
	rack := r.rackByBroker[leader]
	for _, b := range replicas {
		if states[b] != faults.BrokerDown && r.rackByBroker[b] != rack {
			sum.Replication += share
		}
	}
	sum.Consumers += float64(share * max(0, r.inRegion-r.byRack[rack]))
	for _, reads := range r.fromFollowers {
		if reads.runsIn != setup.NoIndex &&
			reads.runsIn != r.rackByBroker[r.sourceFor(reads, leader, replicas, states)] {
			sum.Consumers += float64(share * reads.groups)
		}
	}
}

// writersAt returns the racks from which a record stream is written at the given time. Clients of
// another cluster without a link are assumed to be spread evenly.
func (st *Stage) writersAt(s *recordstream.Stream, at sim.Time) setup.RackSpread {
	p := &st.Spec.Producers[s.ProducerIndex]
	cluster := st.Spec.Topics[s.TopicIndex].Cluster
	spread := st.Racks.Producers[s.ProducerIndex]
	home := st.Spec.Topics[p.Topic].Cluster
	location := p.Location
	zones := p.Zones
	if i := s.ForwardingGroupIndex; i != setup.NoIndex {
		g := &st.Spec.Groups[i]
		spread = st.Racks.Groups[i]
		home = g.Cluster
		location = g.Location
		zones = g.Zones
	}
	switch racks := len(st.Racks.Names[cluster]); {
	case st.Spec.RoundTripTime(location, cluster) > 0:
		return nil
	case home != cluster:
		return slices.Repeat(setup.RackSpread{1 / float64(racks)}, racks)
	}
	return st.spreadAt(spread, cluster, zones, at)
}

// spreadAt returns a client's spread at the given time. If the client has zones, its surviving instances
// take over the traffic of a lost one.
func (st *Stage) spreadAt(s setup.RackSpread, cluster int, zones []string, at sim.Time) setup.RackSpread {
	for i := 0; i < len(st.Spec.Faults) && len(zones) > 0 && s != nil; i++ {
		f := &st.Spec.Faults[i]
		if f.Kind != scenario.RackLoss || f.Target.Cluster != cluster || at < sim.Time(f.At) ||
			at >= sim.Time(f.At).Add(f.Duration) {
			continue
		}
		lost := slices.Index(st.Racks.Names[cluster], f.Target.Rack)
		if lost >= 0 && s[lost] < 1-rounding.SaturationTolerance {
			remaining := 1 - s[lost]
			s = slices.Clone(s)
			s[lost] = 0
			for rack := range s {
				s[rack] /= remaining
			}
		}
	}
	return s
}
