package sizing

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A GroupSize is the number of consumers that a group needs for some traffic.
type GroupSize struct {
	Consumers int
	// Traffic is the multiple of the scenario's traffic that they keep up with. It is below the requested one
	// if the group has too few partitions.
	Traffic float64
	// BusyTopics lists the topics whose busiest partition has at least half the load of the group's busiest.
	BusyTopics []int
}

// SizeGroups returns, for each group, the fewest consumers with which its limit in FindLimits is at least traffic.
// If no number is enough, it returns the fewest that reach the highest limit. A group never shrinks.
func SizeGroups(spec *scenario.Spec, traffic float64) []GroupSize {
	f := newLimitFinder(spec, new(workload.PartitionFractionCache))
	sizes := make([]GroupSize, len(spec.Groups))
	for i := range sizes {
		sizes[i] = f.sizeGroup(f.Spec.Groups[i], traffic)
	}
	return sizes
}

func (f *limitFinder) sizeGroup(g scenario.Group, traffic float64) GroupSize {
	var records []float64
	var counts []groups.PartitionCount
	for _, t := range g.Topics {
		records = append(records, f.records[t]...)
		counts = append(counts, groups.PartitionCount(len(f.records[t])))
	}
	size := GroupSize{Consumers: g.MaxMembers()}
	rate, partitionRate := f.consumerThroughput(&g)
	needed := max(1, size.Consumers, ceilInt(stats.Sum(records)*traffic/rate))
	if g.IsShareGroup() {
		return GroupSize{Consumers: needed, Traffic: math.Inf(1)}
	}
	most := len(records)
	hottest := slices.Max(records)
	// It divides each topic on its own, so further consumers stay idle.
	if g.Config.Assignor == scenario.RangeAssignor {
		most = int(slices.Max(counts))
	}
	g.Autoscaler = nil
	for g.Members = max(size.Consumers, min(needed, most)); size.Traffic < traffic; g.Members++ {
		if reached := min(rate/busiestMemberLoad(&g, counts, records), partitionRate/hottest); reached > size.Traffic {
			size.Consumers = g.Members
			size.Traffic = reached
		}
		if g.Members >= most || size.Traffic >= partitionRate/hottest {
			break
		}
	}
	size.BusyTopics = slices.DeleteFunc(slices.Clone(g.Topics), func(t int) bool {
		return slices.Max(f.records[t]) < hottest/2
	})
	return size
}

// defaultAutoCommitInterval is the Java client's default for auto.commit.interval.ms.
const defaultAutoCommitInterval = 5 * time.Second

// KEDASettings holds the settings of KEDA's lag-based autoscaler for one consumer group.
type KEDASettings struct{ LagThreshold, MinConsumers, MaxConsumers int }

// KEDASettings returns autoscaler settings that keep the planned number of consumers at peak load.
// In a healthy group, the lag that KEDA measures consists of records that are processed but not yet
// committed, on average half a commit interval of traffic. KEDA therefore requests
// rate·interval/(2·threshold) consumers, regardless of their throughput (keda issue 1983).
// The planned number includes the capacity to catch up, so it is also the maximum. A higher maximum
// would let KEDA overshoot until the group costs more than a fixed one.
func (p *Plan) KEDASettings(d *Demand) KEDASettings {
	uncommitted := float64(d.PeakIngress) / float64(d.RecordSize) * defaultAutoCommitInterval.Seconds() / 2
	// lowest daily rate as a fraction of the peak, assuming that the mean lies midway between them
	trough := 2*d.MeanToPeakRatio - 1
	fewest := max(d.withSpareConsumers(1), ceilInt(float64(p.ConsumersPerGroup)*trough))
	return KEDASettings{max(1, int(uncommitted/float64(p.ConsumersPerGroup))), fewest, max(fewest, p.ConsumersPerGroup)}
}
