package load

import (
	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// ResourceDemand returns how much of each resource a broker needs per record of a stream, given the
// broker's share of the stream. Cores that stay idle for lack of request threads count as needed.
func ResourceDemand(s *recordstream.Stream, x *BrokerStreamShare, h *scenario.Hardware) brokerload.Amounts {
	bytes := float64(s.MeanRecordBytes)
	in := bytes * (x.ReceivedAsLeader + x.receivedAsFollower)
	t := brokerload.Traffic{
		NetworkIn:    in,
		NetworkOut:   bytes * x.sentToFollowersAndConsumers,
		DiskWrite:    in,
		DiskRead:     bytes * x.readFromDisk,
		RequestCores: x.requestCPU(s, h),
	}
	demand := t.Demand(h)
	demand[host.CPU] = max(demand[host.CPU], t.RequestCores*s.Requests.ThreadFactor(h))
	return demand
}

// requestCPU returns the CPU seconds that the broker spends on full requests, per record of the whole stream.
func (x *BrokerStreamShare) requestCPU(s *recordstream.Stream, h *scenario.Hardware) float64 {
	if x.ReceivedAsLeader == 0 {
		return 0
	}
	return x.ReceivedAsLeader * s.Requests.Full(x.ReceivedAsLeader).CPUSecondsPerRecord(h)
}

// ReadDemand returns the part of ResourceDemand that consumers cause.
func ReadDemand(s *recordstream.Stream, x *BrokerStreamShare, h *scenario.Hardware) brokerload.Amounts {
	return ResourceDemand(s, &BrokerStreamShare{sentToFollowersAndConsumers: x.sentToConsumers}, h)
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
	readers := p.GroupCountsByTopic()
	for b := range brokers {
		h := brokers[b].Hardware
		if b > 0 && h == brokers[b-1].Hardware {
			continue
		}
		var demand brokerload.Amounts
		for i := range streams {
			s := &streams[i]
			n := float64(len(brokers))
			followers := float64(p.Spec.Topics[s.TopicIndex].ReplicationFactor - 1)
			share := BrokerStreamShare{
				ReceivedAsLeader: 1 / n, receivedAsFollower: followers / n,
				sentToFollowersAndConsumers: (followers + float64(readers[s.TopicIndex])) / n,
			}
			addUploadShare(p, &share, s.TopicIndex, 1/n)
			for r, amount := range ResourceDemand(s, &share, h) {
				demand[r] += float64(peaks[i] * amount * n)
			}
		}
		busy = max(busy, demand.Utilization(brokerload.Sustained(h, len(brokers))))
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
