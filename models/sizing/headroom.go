package sizing

import (
	"fmt"
	"math"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A WorkloadCapacityCheck describes whether a cluster has capacity for an additional workload.
type WorkloadCapacityCheck struct {
	Fits bool
	// usage of the most loaded resource, without and with the added workload
	BottleneckBefore, BottleneckAfter ResourceUsage
	MaxWorkloadMultiple               float64 // how many times the added workload would fit
	// brokers to add; 0 if the workload fits or more brokers do not help
	MissingBrokers int
	// first resource to make catch-up or re-replication miss its deadline
	RecoveryBottleneck ResourceUsage
	// multiple of the added workload at which RecoveryBottleneck reaches its limit
	MaxWorkloadMultipleForRecovery float64
}

// maxBrokerCountMultiple limits the search for a large enough cluster to this multiple of the current
// broker count.
const maxBrokerCountMultiple = 20

// CheckAddedWorkload compares the load on n brokers before and after a workload is added.
func CheckAddedWorkload(before, after *Demand, b *BrokerCapacity, n int) WorkloadCapacityCheck {
	was := map[[2]uint8]ResourceUsage{}
	for _, u := range before.ResourceUsages(b, n) {
		was[[2]uint8{uint8(u.Resource), uint8(u.State)}] = u
	}
	fit := WorkloadCapacityCheck{MaxWorkloadMultiple: math.Inf(1), MaxWorkloadMultipleForRecovery: math.Inf(1)}
	uses := after.ResourceUsages(b, n)
	fit.BottleneckAfter = usageClosestToHardLimit(uses)
	fit.Fits = fit.BottleneckAfter.FractionOfAllowedLoad() <= 1
	fit.BottleneckBefore = was[[2]uint8{uint8(fit.BottleneckAfter.Resource), uint8(fit.BottleneckAfter.State)}]
	for _, u := range uses {
		old, known := was[[2]uint8{uint8(u.Resource), uint8(u.State)}]
		if !known || u.Load <= old.Load {
			continue
		}
		room := max(0, u.Capacity*u.MaxUtilization-old.Load) / (u.Load - old.Load)
		if !u.State.IsRecovery() {
			fit.MaxWorkloadMultiple = min(fit.MaxWorkloadMultiple, room)
		} else if room < fit.MaxWorkloadMultipleForRecovery {
			fit.RecoveryBottleneck = u
			fit.MaxWorkloadMultipleForRecovery = room
		}
	}
	if enough := after.FewestSufficientBrokers(b, n, maxBrokerCountMultiple*n); !fit.Fits && enough > 0 {
		fit.MissingBrokers = enough - n
	}
	return fit
}

func usageClosestToHardLimit(uses []ResourceUsage) ResourceUsage {
	return minUsageBy(uses, func(u ResourceUsage) float64 { return -u.FractionOfAllowedLoad() })
}

// FewestSufficientBrokers returns the smallest broker count in [from, to] that meets the demand, or
// 0 if none does.
func (d *Demand) FewestSufficientBrokers(b *BrokerCapacity, from, to int) int {
	for n := from; n <= to; n++ {
		if usageClosestToHardLimit(d.ResourceUsages(b, n)).FractionOfAllowedLoad() <= 1 {
			return n
		}
	}
	return 0
}

// MonthlyPrice converts an hourly price to the price of a 30-day month.
func MonthlyPrice(hourlyPrice float64) float64 { return hourlyPrice * hoursPerMonth }

// QuotaWarnings returns a message for each client whose peak rate exceeds its quota, summed over
// the brokers that lead its partitions.
func QuotaWarnings(spec *scenario.Spec) (warnings []string) {
	check := func(client, name string, quota, peak unit.ByteRate, topics []int) {
		partitions := spec.PartitionCount(topics)
		if most := quota * unit.ByteRate(min(partitions, len(spec.Clusters[0].Brokers))); quota > 0 && peak > most {
			warnings = append(warnings,
				fmt.Sprintf("%s is throttled at its peak of %s, because %s allows only %s", client,
					format.ByteRate(float64(peak), 3), name, format.ByteRate(float64(most), 3)))
		}
	}
	for i := range spec.Producers {
		p := &spec.Producers[i]
		c := workload.NewCurve(p.Rate, spec.Duration)
		peak := float64(c.MaxRate(0, c.End())) * float64(p.RecordSize.Mean) * p.Config.CompressionRatio
		check("producer "+p.Name, "producer_byte_rate", p.Config.Quota.Produce, unit.ByteRate(peak), p.TopicIndexes())
	}
	for i := range spec.Groups {
		g := &spec.Groups[i]
		peak := unit.ByteRate(0)
		for _, t := range g.Topics {
			peak += peakIngress(spec, t)
		}
		check("group "+g.Name, "consumer_byte_rate", g.Config.Quota.Fetch, peak, g.Topics)
	}
	return warnings
}
