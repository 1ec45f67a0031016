package load

import (
	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/topology"
)

// A PeakDemand is what the clients of a healthy cluster need from a machine per second.
type PeakDemand struct {
	Resources                  brokerload.Amounts // as in ResourceDemand
	FromProducers, ToConsumers float64            // bytes of one broker, without replica traffic
}

// Include raises each figure to that of other.
func (d *PeakDemand) Include(other PeakDemand) {
	for r, amount := range other.Resources {
		d.Resources[r] = max(d.Resources[r], amount)
	}
	d.FromProducers = max(d.FromProducers, other.FromProducers)
	d.ToConsumers = max(d.ToConsumers, other.ToConsumers)
}

// PeakDemands returns the demand on each broker's machine in a scenario with one cluster, given the
// records/s of each stream. Groups that fetch from followers read evenly from all replicas.
func PeakDemands(p *setup.Scenario, cluster *topology.Topology, rates []float64) []PeakDemand {
	fromLeader := make([]float64, len(p.Spec.Topics))
	fromReplicas := make([]float64, len(p.Spec.Topics))
	for i := range p.Spec.Groups {
		g := &p.Spec.Groups[i]
		readers := fromLeader
		if p.Spec.FetchesFromFollowers(g) {
			readers = fromReplicas
		}
		for _, t := range g.Topics {
			readers[t]++
		}
	}
	h := cluster.Broker(1).Hardware
	isShared := brokerload.Shared(h)
	demands := make([]PeakDemand, cluster.BrokerCount())
	shares := make([]BrokerStreamShare, cluster.BrokerCount())
	for i := range p.Streams {
		s := &p.Streams[i]
		t := p.Streams[i].TopicIndex
		divideAmongBrokers(p, cluster, s, fromLeader[t], fromReplicas[t], shares)
		bytes := rates[i] * float64(s.MeanRecordBytes)
		for b := range shares {
			for r, amount := range ResourceDemand(s, &shares[b], h) {
				sharers := demands[b : b+1]
				if isShared[r] {
					sharers = demands
				}
				for k := range sharers {
					sharers[k].Resources[r] += float64(rates[i] * amount)
				}
			}
			demands[b].FromProducers += float64(bytes * shares[b].ReceivedAsLeader)
			demands[b].ToConsumers += float64(bytes * shares[b].sentToConsumers)
		}
	}
	return demands
}

// divideAmongBrokers sets each broker's share of a stream, given how many groups read it from the
// leader and from any replica.
func divideAmongBrokers(
	p *setup.Scenario,
	cluster *topology.Topology,
	s *recordstream.Stream,
	fromLeader, fromReplicas float64,
	shares []BrokerStreamShare,
) {
	t := s.TopicIndex
	clear(shares)
	for n := range p.Spec.Topics[t].Partitions {
		replicas := cluster.ReplicasOf(t, n)
		share := s.RecordFractionOfPartition(n)
		for k, b := range replicas {
			x := &shares[b-1]
			reads := share * fromReplicas / float64(len(replicas))
			if k == 0 {
				reads += float64(share * fromLeader)
				x.ReceivedAsLeader += share
				x.sentToFollowersAndConsumers += float64(share * float64(len(replicas)-1))
				addUploadShare(p, x, t, share)
			} else {
				x.receivedAsFollower += share
			}
			x.sentToFollowersAndConsumers += reads
			x.sentToConsumers += reads
		}
	}
}
