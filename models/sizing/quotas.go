package sizing

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/hardware"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A partitionLoad is the peak write rate of a topic's busiest partition, as a fraction of a demand's PeakIngress.
type partitionLoad struct {
	topic int
	share float64
}

// busiestPartitionOf returns the partition of a scenario's only cluster that receives the most bytes.
func busiestPartitionOf(spec *scenario.Spec) (busiest partitionLoad) {
	total := float64(peakTraffic(spec, 0).PeakIngress)
	for t, rates := range newLimitFinder(spec, new(workload.PartitionFractionCache)).bytes {
		if share := slices.Max(rates) / total; share > busiest.share {
			busiest = partitionLoad{t, share}
		}
	}
	return busiest
}

// partitionQuotaConflict returns sentences on a partition that exceeds the provider's quota, or "". More or
// larger brokers do not help such a partition.
func (c *Catalogue) partitionQuotaConflict(d *Demand) string {
	rate := d.busiestPartition.share * float64(d.PeakIngress)
	if c.Managed == nil || c.Managed.PartitionThroughput == 0 ||
		rate <= float64(c.Managed.PartitionThroughput)*(1+1e-9) {
		return ""
	}
	t := &d.workload.Topics[d.busiestPartition.topic]
	limit := float64(c.Managed.PartitionThroughput)
	return fmt.Sprintf("%s allows %s per partition, but a partition of topic %s receives %s. "+
		"If its keys are spread evenly, the topic needs at least %d partitions.",
		c.Title, format.ByteRate(limit, 3), t.Name, format.ByteRate(rate, 3), ceilInt(float64(t.Partitions)*rate/limit))
}

// ProviderQuotaWarnings returns a warning for each cluster whose peak traffic exceeds a throughput quota of its
// provider. The limits are those of FindLimits. The quotas per broker are checked only if there is one cluster.
func ProviderQuotaWarnings(spec *scenario.Spec) (warnings []diag.Warning) {
	for i := range spec.Clusters {
		h := spec.Clusters[i].Brokers[0].Hardware
		entry, _ := hardware.FindInstanceType(h.InstanceType())
		if !entry.HasThroughputQuota() || slices.ContainsFunc(spec.Producers, isClosedLoop) {
			continue
		}
		c := ProviderCatalogue(entry.Provider)
		f := newLimitFinder(spec, new(workload.PartitionFractionCache))
		b := CapacityWithLimits(c, h)
		f.addPartitionQuotas(&b)
		if len(spec.Clusters) == 1 {
			f.addBrokerLimits(&b)
		}
		worst := Limit{Used: 1 + 1e-9}
		for _, l := range f.limits {
			isOwnTopic := slices.ContainsFunc(spec.Topics, func(t scenario.Topic) bool {
				return t.Name == l.Topic && t.Cluster == i
			})
			if (l.Kind == ProviderQuota || (l.Kind == PartitionQuota && isOwnTopic)) && l.Used > worst.Used {
				worst = l
			}
		}
		if worst.Kind != "" {
			warnings = append(
				warnings, diag.ProviderQuotaExceeded.Warning(describeExceededQuota(&worst, &b, c.Title)+
					"; throttling is not simulated"),
			)
		}
	}
	return warnings
}

// describeExceededQuota returns a clause that is short enough for the first line of a report.
func describeExceededQuota(l *Limit, b *BrokerCapacity, provider string) string {
	subject := "a broker"
	quota := b.MaxIngress
	scope := "of ingress"
	if l.Kind == PartitionQuota {
		subject = "topic " + l.Topic
		quota = b.MaxPartitionIngress
		scope = "per partition"
	} else if l.Resource == EgressLimit {
		quota = b.MaxEgress
		scope = "of egress"
	}
	return fmt.Sprintf("%s exceeds %s's %s %s", subject, provider, format.ByteRate(float64(quota), 3), scope)
}

// WithoutPartitionQuota returns the demand for a caller that adds partitions as a provider's quota requires.
func (d Demand) WithoutPartitionQuota() Demand {
	d.busiestPartition = partitionLoad{}
	return d
}
