package impact

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// maxBaselineUtilization is the highest utilization of a broker's network, disk or CPU in a baseline.
// It is Cruise Control's default capacity threshold for network and disk, as in models/plan.
//
// A baseline must not contain a backlog. The flow model simulates overload itself, and a rounded
// rate on few brokers can overload them although the real cluster keeps up.
const maxBaselineUtilization = 0.8

// A baselineLoad is the traffic of the busiest broker of a scaled-down scenario, in bytes/s.
type baselineLoad struct{ in, out float64 }

// newBaselineLoad returns the load of a topic whose partitions are spread over the given number of
// brokers. The producers determine the mean record size.
func newBaselineLoad(
	t *scenario.Topic,
	producers []scenario.Producer,
	ratePerPartition unit.Rate,
	groups, brokers int,
) baselineLoad {
	bytes := 0.0
	records := math.SmallestNonzeroFloat64
	for i := range producers {
		p := &producers[i]
		bytes += float64(float64(p.Rate.Peak) * float64(p.RecordSize.Mean) * p.Config.CompressionRatio)
		records += float64(p.Rate.Peak)
	}
	bytesPerPartition := float64(ratePerPartition) * bytes / records
	return baselineLoad{
		in: bytesPerPartition * math.Ceil(float64(t.Partitions*t.ReplicationFactor)/float64(brokers)),
		out: bytesPerPartition * math.Ceil(float64(t.Partitions)/float64(brokers)) *
			float64(t.ReplicationFactor-1+groups),
	}
}

// utilization returns the utilization of the busiest resource in a run of the given duration, which
// starts with full burst credit.
func (l baselineLoad) utilization(h *scenario.Hardware, brokers int, duration time.Duration) float64 {
	capacity := func(base, burst unit.ByteRate, credit time.Duration) float64 {
		return float64(base) + float64(float64(burst-base)*min(1, credit.Seconds()/duration.Seconds()))
	}
	return max(
		max(l.in, l.out)/capacity(h.NetworkBase, h.NetworkBurst, h.NetworkCredit),
		l.in/capacity(h.DiskWrite, h.DiskBurst, h.DiskCredit),
		(l.in+l.out)/1e6*h.CPUPerMB.Seconds()/(float64(h.Cores)-h.BackgroundCPUCores(brokers)),
	)
}

// lowerRateToCapacity halves the rate of a baseline until its brokers have headroom.
func (s *Sampler) lowerRateToCapacity(k *sampleKey) {
	clients := &s.topicClientsByIndex[k.topicIndex]
	t := s.spec.Topics[k.topicIndex]
	t.Partitions = k.unaffectedPartitionCount
	load := newBaselineLoad(&t, clients.distinctProducerConfigs, k.rate(), len(clients.distinctConsumerGroups),
		t.ReplicationFactor)
	excess := load.utilization(s.spec.Clusters[t.Cluster].Brokers[0].Hardware, t.ReplicationFactor,
		baselineWarmup+baselineDuration) / maxBaselineUtilization
	if excess > 1 && !math.IsInf(excess, 1) {
		k.log2Rate -= int(math.Ceil(math.Log2(excess)))
	}
}

// raiseCapacityToLoad speeds up the brokers of a group's baseline until they have headroom. The rate
// must stay, because it determines how busy the consumers are.
func raiseCapacityToLoad(spec *scenario.Spec) {
	t := &spec.Topics[0]
	brokers := spec.Clusters[0].Brokers
	rate := unit.Rate(0)
	for i := range spec.Producers {
		rate += spec.Producers[i].Rate.Peak / unit.Rate(t.Partitions)
	}
	h := brokers[0].Hardware // All brokers of a scaled-down cluster point to one copy of the hardware.
	excess := newBaselineLoad(t, spec.Producers, rate, len(spec.Groups),
		len(brokers)).utilization(h, len(brokers), spec.Duration) / maxBaselineUtilization
	if excess <= 1 || math.IsInf(excess, 1) {
		return
	}
	for _, r := range []*unit.ByteRate{&h.NetworkBase, &h.NetworkBurst, &h.DiskWrite, &h.DiskBurst} {
		*r = unit.ByteRate(float64(*r) * excess)
	}
	h.CPUPerMB = time.Duration(float64(h.CPUPerMB) / excess)
	h.CPUPerMBInline = time.Duration(float64(h.CPUPerMBInline) / excess)
	h.Speed *= excess // The speed determines the cost of TLS.
}
