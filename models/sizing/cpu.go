package sizing

import (
	"time"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// plannedFetchRate is the number of fetches per second and session for which a plan reserves CPU time.
// Followers and consumers fetch more often if cores are idle, and less often if they are busy. At this
// rate, a record waits at most 20 ms for the next fetch.
const plannedFetchRate = 50

// CPUCost returns the cores that each of n brokers needs regardless of its traffic, and for each byte
// per second that it receives or sends. Every partition is in the fetch session of each of its
// followers and consumer groups.
func (d *Demand) CPUCost(b *BrokerCapacity, n int) (fixed, perByte float64) {
	fetched := float64(d.PartitionCountFor(n)) * (max(0, d.ReplicationFactor-1) + d.ConsumerGroupsPerByte) / float64(n)
	healthy := d.TrafficPerBroker(n, Healthy)
	cores := d.resourceDemand(b, n, Healthy, healthy)[host.CPU]
	return b.BaselineCores + float64(fetched*plannedFetchRate*b.CPUPerPartition.Seconds()),
		cores / max(1, float64(healthy.NetworkIn+healthy.NetworkOut))
}

// resourceDemand returns what the traffic t of one of n brokers needs in state s, without the log cleaner.
func (d *Demand) resourceDemand(b *BrokerCapacity, n int, s ClusterState, t BrokerTraffic) brokerload.Amounts {
	leaders := float64(n) * (1 - d.fractionOfBrokersDown(n, s))
	traffic := brokerload.Traffic{
		NetworkIn:  float64(t.NetworkIn),
		NetworkOut: float64(t.NetworkOut),
		DiskWrite:  float64(t.DiskWrite),
		DiskRead:   float64(t.DiskRead) + d.uploadDiskReads(b, n),
		RequestCores: float64(d.PeakIngress) * d.smallRequestsPerByte *
			(b.CPUPerRequest + b.CPUPerPartition).Seconds() /
			leaders,
	}
	return traffic.Demand(&scenario.Hardware{
		CPUPerMB:  b.CPUPerMB + time.Duration(d.TLSShare*float64(b.TLSCPUPerMB)),
		DiskWrite: b.DiskWriteRate,
		DiskRead:  b.DiskReadRate,
	})
}

// smallRequestRate returns the peak requests/s of the producers whose requests stay small on a busy broker. The
// headroom of a plan covers the other requests, which cost less than their bytes.
func smallRequestRate(spec *scenario.Spec) (requests float64) {
	const smallBytes = 8 * unit.KiB
	for i := range spec.Producers {
		p := &spec.Producers[i]
		records := brokerload.RequestsOf(spec, p, p.Topic, 1).Full(1 / float64(len(spec.Clusters[0].Brokers))).Records
		if records*float64(p.RecordSize.Mean) < float64(smallBytes) {
			requests += p.Rate.PeakWithoutBursts() / records
		}
	}
	return requests
}
