package setup

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// RackLayout holds the racks of a scenario's brokers and clients. Racks are numbered within each cluster.
type RackLayout struct {
	Names        [][]string // by cluster
	RackByBroker []int      // indexed by broker ID
	Producers    []RackSpread
	Groups       []RackSpread
}

// A RackSpread holds the fraction of a client's instances in each rack of its cluster. The last entry is
// for a rack without brokers. It is nil for a client in another region.
type RackSpread []float64

func newRackLayout(spec *scenario.Spec) RackLayout {
	l := RackLayout{RackByBroker: []int{NoIndex}}
	for i := range spec.Clusters {
		l.Names = append(l.Names, spec.Clusters[i].Racks())
		for _, b := range spec.Clusters[i].Brokers {
			l.RackByBroker = append(l.RackByBroker, slices.Index(l.Names[i], b.Rack))
		}
	}
	spread := func(cluster int, location *scenario.Location, zones []string, pods int) RackSpread {
		const maxCountedPods = 360 // enough for an error below 1 %
		if spec.RoundTripTime(location, cluster) > 0 {
			return nil
		}
		s := make(RackSpread, len(l.Names[cluster])+1)
		pods = min(max(1, pods), maxCountedPods)
		for n := range pods {
			rack := slices.Index(l.Names[cluster], spec.Clusters[cluster].ClientRack(zones, n, n))
			s[(rack+len(s))%len(s)] += 1 / float64(pods)
		}
		return s
	}
	for i := range spec.Producers {
		p := &spec.Producers[i]
		l.Producers = append(l.Producers, spread(spec.Topics[p.Topic].Cluster, p.Location, p.Zones, p.Instances))
	}
	for i := range spec.Groups {
		g := &spec.Groups[i]
		l.Groups = append(l.Groups, spread(g.Cluster, g.Location, g.Zones, g.MaxPods()))
	}
	return l
}

// HostOf returns the index of the first broker on a broker's host, and the number of brokers there.
// As in host.Machines.AddCluster, the brokers of a cluster that have the same hardware run on one host if
// the hardware has a shared resource.
func (run *Run) HostOf(broker int) (first, brokerCount int) {
	if h := run.Cluster.Brokers()[broker].Hardware; !h.CPUShared && !h.NetworkShared && !h.DiskShared {
		return broker, 1
	}
	c := run.Cluster.ClusterOf(kafka.BrokerID(broker + 1))
	offset := run.Cluster.BrokerIDOffset(c)
	first, brokerCount, _ = scenario.BrokersWithSameHardware(run.Spec.Clusters[c].Brokers, broker-offset)
	return offset + first, brokerCount
}
