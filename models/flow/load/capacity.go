package load

import (
	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// ResourcesPerBroker is the number of values of host.Resource.
const ResourcesPerBroker = 4

// SpareCores returns the number of cores that are left for requests on a machine.
func SpareCores(h *scenario.Hardware, brokersWithSameHardware int) float64 {
	return max(backlog.Epsilon, float64(h.Cores)-h.BackgroundCPUCores(brokersWithSameHardware))
}

// ResourceDemand returns how much of each resource a broker needs per record of a stream, given the
// broker's share of the stream. A producer with a backlog sends one full batch per partition in each
// request. The fixed cost of fetch requests is left out, because they grow as the broker slows down.
func ResourceDemand(s *recordstream.Stream, x *BrokerStreamShare, h *scenario.Hardware) [ResourcesPerBroker]float64 {
	bytes := float64(s.MeanRecordBytes)
	in := bytes * (x.ReceivedAsLeader + x.receivedAsFollower)
	out := bytes * x.sentToFollowersAndConsumers
	requests := x.ReceivedAsLeader / RecordsPerFullRequest(s, x.ReceivedAsLeader)
	return [ResourcesPerBroker]float64{
		host.CPU:       float64((in+out)/1e6*h.CPUPerMB.Seconds()) + float64(requests*h.CPUPerRequest.Seconds()),
		host.NetworkIn: in, host.NetworkOut: out,
		host.DiskBusyTime: in + bytes*x.readFromDisk*float64(h.DiskWrite)/float64(h.DiskRead),
	}
}

// ReadDemand returns the part of ResourceDemand that consumers cause.
func ReadDemand(s *recordstream.Stream, x *BrokerStreamShare, h *scenario.Hardware) [ResourcesPerBroker]float64 {
	out := float64(s.MeanRecordBytes) * x.sentToConsumers
	return [ResourcesPerBroker]float64{host.CPU: out / 1e6 * h.CPUPerMB.Seconds(), host.NetworkOut: out}
}

// RecordsPerFullRequest returns the most records that a request carries to the leader of the given
// fraction of the stream.
func RecordsPerFullRequest(s *recordstream.Stream, fraction float64) float64 {
	perBatch := max(1, float64(s.Config.BatchSize/s.MeanRecordBytes))
	return max(1,
		min(perBatch*max(1, fraction*float64(s.PartitionCount())), float64(s.Config.MaxRequestSize/s.MeanRecordBytes)))
}

// PeakLoadInBrokers returns how many of a cluster's weakest brokers the sum of the peak rates of the
// streams would keep busy, without burst credit and with the log cleaners at work.
func PeakLoadInBrokers(p *setup.Scenario, streams []recordstream.Stream, cluster int) (busy float64) {
	brokers := topology.BrokersWithTLSCost(p.Spec, cluster)
	peaks := make([]float64, len(streams))
	for i := range streams {
		if s := &streams[i]; p.Spec.Topics[s.TopicIndex].Cluster == cluster {
			peaks[i] = s.PeakRate(0, s.RateCurve().End())
		}
	}
	readers := make([]float64, len(p.Spec.Topics))
	for g := range p.Spec.Groups {
		for _, t := range p.Spec.Groups[g].Topics {
			readers[t]++
		}
	}
	for b := range brokers {
		h := brokers[b].Hardware
		if b > 0 && h == brokers[b-1].Hardware {
			continue
		}
		var load [ResourcesPerBroker]float64
		for i := range streams {
			s := &streams[i]
			n := float64(len(brokers))
			followers := float64(p.Spec.Topics[s.TopicIndex].ReplicationFactor - 1)
			share := BrokerStreamShare{
				ReceivedAsLeader: 1 / n, receivedAsFollower: followers / n,
				sentToFollowersAndConsumers: (followers + readers[s.TopicIndex]) / n,
			}
			addUploadShare(p, &share, s.TopicIndex, 1/n)
			for r, amount := range ResourceDemand(s, &share, h) {
				load[r] += float64(peaks[i] * amount * n)
			}
		}
		network := max(load[host.NetworkIn], load[host.NetworkOut]) / float64(h.NetworkBase)
		busy = max(busy, load[host.CPU]/SpareCores(h, len(brokers)), network,
			load[host.DiskBusyTime]/float64(h.DiskWrite))
	}
	return busy / clientShare(p)
}

// clientShare returns the fraction of a broker's capacity that its log cleaner always leaves to clients.
func clientShare(p *setup.Scenario) float64 {
	if p.KeysByTopic == nil {
		return 1
	}
	return 1 - compaction.ContendedShare
}
