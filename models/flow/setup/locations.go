package setup

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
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
		s, pods := make(RackSpread, len(l.Names[cluster])+1), min(max(1, pods), maxCountedPods)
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

// SpreadAt returns a client's spread at the given time. If the client has zones, its surviving instances
// take over the traffic of a lost one.
func (run *Run) SpreadAt(s RackSpread, cluster int, zones []string, at sim.Time) RackSpread {
	for i := 0; i < len(run.Spec.Faults) && len(zones) > 0 && s != nil; i++ {
		f := &run.Spec.Faults[i]
		if f.Kind != scenario.RackLoss || f.Target.Cluster != cluster || at < sim.Time(f.At) ||
			at >= sim.Time(f.At).Add(f.Duration) {
			continue
		}
		if lost := slices.Index(run.Racks.Names[cluster], f.Target.Rack); lost >= 0 && s[lost] < 1-SaturationTolerance {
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

// PeriodsAtLocation returns the parts of the run in which instances in another region have not taken
// over a producer's traffic.
func (run *Run) PeriodsAtLocation(p *scenario.Producer) []timespan.Span {
	var away []timespan.Span
	for i := range run.Spec.Faults {
		f := &run.Spec.Faults[i]
		if x := (timespan.Span{
			From: sim.Time(zones.TakeoverTime(run.Spec, f, p)), To: sim.Time(f.At).Add(f.Duration),
		}); x.From < x.To {
			away = append(away, x)
		}
	}
	_, last := run.LoadAndRunEnd()
	return timespan.Subtract([]timespan.Span{{From: 0, To: last + 1}}, timespan.Union(away))
}

// WriteRoundTripTime returns the round-trip time between a record stream's producer and its topic.
// It is 0 for a forwarded stream, whose delay counts for the forwarding group.
func (run *Run) WriteRoundTripTime(s *recordstream.Stream) time.Duration {
	if s.ForwardingGroupIndex != NoIndex {
		return 0
	}
	return run.Spec.RoundTripTime(run.Spec.Producers[s.ProducerIndex].Location, run.Spec.Topics[s.TopicIndex].Cluster)
}

// LinkSecondsPerAck returns the round-trip time between a producer and its primary cluster.
func (p *Scenario) LinkSecondsPerAck(producer *scenario.Producer) float64 {
	return p.Spec.RoundTripTime(producer.Location, p.Spec.Topics[producer.Topic].Cluster).Seconds()
}

// HostOf returns the index of the first broker on a broker's host, and the number of brokers there.
// As in host.NewMachines, the brokers of a cluster that have the same hardware run on one host if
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
