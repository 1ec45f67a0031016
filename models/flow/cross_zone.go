package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// rackLayout holds the racks of a scenario's brokers and clients. Racks are numbered within each cluster.
type rackLayout struct {
	names        [][]string // by cluster
	rackByBroker []int      // indexed by broker ID
	producers    []rackSpread
	groups       []rackSpread
}

// A rackSpread holds the fraction of a client's instances in each rack of its cluster. The last entry is
// for a rack without brokers. It is nil for a client in another region.
type rackSpread []float64

func newRackLayout(spec *scenario.Spec) rackLayout {
	l := rackLayout{rackByBroker: []int{noIndex}}
	for i := range spec.Clusters {
		l.names = append(l.names, spec.Clusters[i].Racks())
		for _, b := range spec.Clusters[i].Brokers {
			l.rackByBroker = append(l.rackByBroker, slices.Index(l.names[i], b.Rack))
		}
	}
	spread := func(cluster int, location *scenario.Location, zones []string, pods int) rackSpread {
		const maxCountedPods = 360 // enough for an error below 1 %
		if spec.RoundTripTime(location, cluster) > 0 {
			return nil
		}
		s, pods := make(rackSpread, len(l.names[cluster])+1), min(max(1, pods), maxCountedPods)
		for n := range pods {
			rack := slices.Index(l.names[cluster], spec.Clusters[cluster].ClientRack(zones, n, n))
			s[(rack+len(s))%len(s)] += 1 / float64(pods)
		}
		return s
	}
	for i := range spec.Producers {
		p := &spec.Producers[i]
		l.producers = append(l.producers, spread(spec.Topics[p.Topic].Cluster, p.Location, p.Zones, p.Instances))
	}
	for i := range spec.Groups {
		g := &spec.Groups[i]
		l.groups = append(l.groups, spread(g.Cluster, g.Location, g.Zones, g.MaxPods()))
	}
	return l
}

// spreadAt returns a client's spread at the given time. If the client has zones, its surviving instances
// take over the traffic of a lost one.
func (sm *simulation) spreadAt(s rackSpread, cluster int, zones []string, at sim.Time) rackSpread {
	for i := 0; i < len(sm.spec.Faults) && len(zones) > 0 && s != nil; i++ {
		f := &sm.spec.Faults[i]
		if f.Kind != scenario.RackLoss || f.Target.Cluster != cluster || at < sim.Time(f.At) || at >= sim.Time(f.At).Add(f.Duration) {
			continue
		}
		if lost := slices.Index(sm.racks.names[cluster], f.Target.Rack); lost >= 0 && s[lost] < 1-saturationTolerance {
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

// topicReaders describes where the consumers of a topic run. It counts in groups, and assumes that each
// partition is equally likely to be assigned to any member.
type topicReaders struct {
	rackByBroker  []int
	fromLeaders   float64         // groups that always fetch from the leader
	inRegion      float64         // those of fromLeaders that run in the cluster's region
	byRack        []float64       // those of inRegion in each rack
	fromFollowers []followerReads // the other groups
}

// followerReads are consumers that run in one rack, or in another region (noIndex), and report one rack.
type followerReads struct {
	groups          float64
	runsIn, reports int
}

// readersAt returns the consumers of each topic at the given time.
func (sm *simulation) readersAt(at sim.Time) []topicReaders {
	all := make([]topicReaders, len(sm.spec.Topics))
	for t := range all {
		all[t] = topicReaders{rackByBroker: sm.racks.rackByBroker, byRack: make([]float64, len(sm.racks.names[sm.spec.Topics[t].Cluster])+1)}
	}
	for i := range sm.spec.Groups {
		g := &sm.spec.Groups[i]
		if !sm.spec.Clusters[g.Cluster].CanCreateOffsetsTopic() {
			continue
		}
		spread := sm.spreadAt(sm.racks.groups[i], g.Cluster, g.Zones, at)
		for _, t := range g.Topics {
			if sm.spec.FetchesFromFollowers(g) {
				all[t].addFollowerReads(spread, slices.Index(sm.racks.names[g.Cluster], g.Config.Rack))
				continue
			}
			all[t].fromLeaders++
			for rack, share := range spread {
				all[t].inRegion, all[t].byRack[rack] = all[t].inRegion+share, all[t].byRack[rack]+share
			}
		}
	}
	return all
}

// addFollowerReads adds a group that reports the given rack, or its own if that is negative.
func (r *topicReaders) addFollowerReads(spread rackSpread, reports int) {
	if spread == nil {
		r.fromFollowers = append(r.fromFollowers, followerReads{1, noIndex, reports})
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
func (r *topicReaders) sourceFor(reads followerReads, leader kafka.BrokerID, replicas []kafka.BrokerID, states []brokerState) kafka.BrokerID {
	for _, b := range replicas {
		if states[b] == brokerInSync && r.rackByBroker[b] == reads.reports && r.rackByBroker[leader] != reads.reports {
			return b
		}
	}
	return leader
}

// addCrossZoneReads adds how often the followers and consumers of a partition fetch a record stream from
// another rack. share is the fraction of the stream that the partition receives.
func (r *topicReaders) addCrossZoneReads(sum *tally.CrossZoneTraffic, leader kafka.BrokerID, replicas []kafka.BrokerID, states []brokerState, share float64) {
	rack := r.rackByBroker[leader]
	for _, b := range replicas {
		if states[b] != brokerDown && r.rackByBroker[b] != rack {
			sum.Replication += share
		}
	}
	sum.Consumers += float64(share * max(0, r.inRegion-r.byRack[rack]))
	for _, reads := range r.fromFollowers {
		if reads.runsIn != noIndex && reads.runsIn != r.rackByBroker[r.sourceFor(reads, leader, replicas, states)] {
			sum.Consumers += float64(share * reads.groups)
		}
	}
}

// writersAt returns the racks from which a record stream is written at the given time. Clients of
// another cluster without a link are assumed to be spread evenly.
func (sm *simulation) writersAt(s *recordstream.Stream, at sim.Time) rackSpread {
	p, cluster := &sm.spec.Producers[s.ProducerIndex], sm.spec.Topics[s.TopicIndex].Cluster
	spread, home, location, zones := sm.racks.producers[s.ProducerIndex], sm.spec.Topics[p.Topic].Cluster, p.Location, p.Zones
	if i := s.ForwardingGroupIndex; i != noIndex {
		g := &sm.spec.Groups[i]
		spread, home, location, zones = sm.racks.groups[i], g.Cluster, g.Location, g.Zones
	}
	switch racks := len(sm.racks.names[cluster]); {
	case sm.spec.RoundTripTime(location, cluster) > 0:
		return nil
	case home != cluster:
		return slices.Repeat(rackSpread{1 / float64(racks)}, racks)
	}
	return sm.spreadAt(spread, cluster, zones, at)
}

// crossZoneTraffic adds up the bytes between racks. Replicas that catch up are assumed to fetch from
// another rack.
func (sm *simulation) crossZoneTraffic(intervals []steadyInterval) tally.CrossZoneTraffic {
	sum := tally.CrossZoneTraffic{Seconds: (sm.spec.Duration - sm.spec.Warmup).Seconds()}
	for i := range intervals {
		w := &intervals[i]
		span := sm.measuredPartOf(timespan.Span{From: w.from, To: w.to})
		if span.To <= span.From {
			continue
		}
		for k, copies := range w.crossZoneCopiesByStream {
			bytes := sm.streams[k].RecordsBetween(span.From, span.To) * float64(sm.streams[k].MeanRecordBytes)
			sum.Producers += float64(bytes * copies.Producers)
			sum.Replication += float64(bytes * copies.Replication)
			sum.Consumers += float64(bytes * copies.Consumers)
		}
		for b, extra := range w.extraTrafficByBroker {
			if extra.networkIn != 0 && len(sm.racks.names[sm.cluster.ClusterOf(kafka.BrokerID(b+1))]) > 1 {
				sum.Replication += float64((extra.networkIn - sm.remoteReadRate(kafka.BrokerID(b+1), w.from)) * span.To.Sub(span.From).Seconds())
			}
		}
	}
	sum.Replication = max(0, sum.Replication)
	return sum
}
