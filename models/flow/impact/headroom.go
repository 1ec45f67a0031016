package impact

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// maxBaselineUtilization is the highest utilization of a broker's network, disk or CPU in a baseline.
// It is Cruise Control's default capacity threshold for network and disk, as in models/sizing.
//
// A baseline must not contain a backlog. The flow model simulates overload itself, and a rounded
// rate on few brokers can overload them although the real cluster keeps up.
const maxBaselineUtilization = 0.8

// excessLoad returns the factor by which the busiest broker of a baseline exceeds maxBaselineUtilization. The topic
// is spread over the brokers of c, which start with full burst credit. The producers determine the mix of records.
func excessLoad(
	c *scenario.Cluster,
	t *scenario.Topic,
	producers []scenario.Producer,
	ratePerPartition unit.Rate,
	groups int,
	duration time.Duration,
) float64 {
	h := c.Brokers[0].Hardware
	brokers := float64(len(c.Brokers))
	led := math.Ceil(float64(t.Partitions) / brokers)
	hosted := math.Ceil(float64(t.Partitions*t.ReplicationFactor) / brokers)
	var sum brokerload.Traffic
	records := 0.0
	for i := range producers {
		p := &producers[i]
		rate := float64(p.Rate.Peak)
		bytes := rate * compressedRecordBytes(p)
		request := brokerload.NewRequests(p, c, t.Partitions, 0).Full(1 / brokers)
		sum.Add(&brokerload.Traffic{
			NetworkIn:    bytes * hosted,
			NetworkOut:   bytes * led * float64(t.ReplicationFactor-1+groups),
			DiskWrite:    bytes * hosted,
			RequestCores: rate * led * request.CPUSecondsPerRecord(h),
		})
		records += rate
	}
	if records == 0 {
		return 0
	}
	credit := brokerload.NewBurstCredit(h)
	demand := sum.Scaled(float64(ratePerPartition) / records).Demand(h)
	return demand.Utilization(credit.Capacity(h, len(c.Brokers), duration.Seconds())) / maxBaselineUtilization
}

// lowerRateToCapacity halves the rate of a baseline until its brokers have headroom.
func (s *Sampler) lowerRateToCapacity(k *sampleKey) {
	clients := &s.topicClientsByIndex[k.topicIndex]
	t := s.spec.Topics[k.topicIndex]
	t.Partitions = k.unaffectedPartitionCount
	c := s.spec.Clusters[t.Cluster]
	c.Brokers = slices.Repeat(c.Brokers[:1], t.ReplicationFactor)
	excess := excessLoad(&c, &t, clients.distinctProducerConfigs, k.rate(), len(clients.distinctConsumerGroups),
		baselineWarmup+baselineDuration)
	if excess > 1 {
		k.log2Rate -= int(math.Ceil(math.Log2(excess)))
	}
}

// raiseCapacityToLoad speeds up the brokers of a group's baseline until they have headroom. The rate
// must stay, because it determines how busy the consumers are.
func raiseCapacityToLoad(spec *scenario.Spec) {
	t := &spec.Topics[0]
	c := &spec.Clusters[0]
	rate := unit.Rate(0)
	for i := range spec.Producers {
		rate += spec.Producers[i].Rate.Peak / unit.Rate(t.Partitions)
	}
	h := c.Brokers[0].Hardware // All brokers of a scaled-down cluster point to one copy of the hardware.
	excess := excessLoad(c, t, spec.Producers, rate, len(spec.Groups), spec.Duration)
	if excess <= 1 {
		return
	}
	for _, r := range []*unit.ByteRate{&h.NetworkBase, &h.NetworkBurst, &h.DiskWrite, &h.DiskBurst} {
		*r = unit.ByteRate(float64(*r) * excess)
	}
	for _, cost := range []*time.Duration{&h.CPUPerMB, &h.CPUPerMBInline, &h.CPUPerRequest, &h.CPUPerPartition} {
		*cost = time.Duration(float64(*cost) / excess)
	}
	h.Speed *= excess // The speed determines the cost of TLS.
}
