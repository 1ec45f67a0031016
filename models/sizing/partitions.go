package sizing

import (
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

const (
	// safePartitionWriteRate is a conservative estimate of the write rate that one partition
	// sustains: half of the 19 MB/s at which a partition saturated with acks=all on two-core
	// brokers (Kroxylicious' published baseline, 2026).
	safePartitionWriteRate = 10 * unit.ByteRate(unit.MB)
	// minLeadersPerBroker is the fewest partitions that a broker should lead. When the broker
	// fails, its load then spreads over that many other brokers. The value is a judgement call.
	minLeadersPerBroker    = 4
	maxPartitionCandidates = 24
	// defaultSegmentBytes is Kafka's default for segment.bytes.
	defaultSegmentBytes = float64(unit.GiB)
)

// MinPartitions returns the number of partitions that a throughput needs, given the highest write
// and read rates of one partition: max(T/p, T/c).
//
// Source: Confluent, "How to choose the number of topics/partitions in a Kafka cluster" (2015).
func MinPartitions(throughput, writes, reads unit.ByteRate) int {
	return max(ceilInt(float64(throughput/writes)), ceilInt(float64(throughput/reads)))
}

// PartitionCountFor returns the partition count for the demand on n brokers. The count is at least
// the number of consumers in a group, and a multiple of n so that leaders are balanced.
//
// Counts of up to twice the minimum are considered, because a count that divides evenly may need
// fewer consumers. Among the lowest counts that need at most 20 % more consumers than the best, the
// one with the most divisors wins, so that groups of many sizes get even assignments.
func (d *Demand) PartitionCountFor(n int) int {
	if d.Partitions > 0 {
		return d.Partitions
	}
	least := max(minLeadersPerBroker*n, d.MinConsumers(),
		MinPartitions(d.PeakIngress, safePartitionWriteRate, d.PeakIngress))
	if d.losesConsumersWithZone() { // A surviving consumer must keep up with two partitions.
		least = max(least, ceilInt(float64(2*d.PeakIngress/d.ConsumerThroughput)))
	}
	first := (least + n - 1) / n * n
	last := first + min(first, maxPartitionCandidates*n)
	fewest := d.ConsumersForPartitions(first)
	for p := first; p <= last; p += n {
		fewest = min(fewest, d.ConsumersForPartitions(p))
	}
	best := 0
	most := 0
	for p := first; p <= last; p += n {
		if 5*d.ConsumersForPartitions(p) > 6*fewest {
			continue
		}
		if best == 0 { // Stop the search 25 % above the first acceptable partition count.
			last = min(last, p*5/4)
		}
		if have := countDivisors(p); have > most {
			best = p
			most = have
		}
	}
	return best
}

func countDivisors(n int) int {
	count := 0
	for i := 1; i*i <= n; i++ {
		if n%i == 0 {
			count += 2
			if i*i == n {
				count--
			}
		}
	}
	return count
}

// RecommendedReplicas returns the recommended maximum number of partitions on a broker, including
// followers, as its provider publishes it or else by its cores.
//
// Source: Amazon MSK developer guide, "Best practices for Standard brokers": 1000 up to xlarge,
// 2000 for 2xlarge, 4000 from 4xlarge on.
func (b *BrokerCapacity) RecommendedReplicas() int {
	switch {
	case b.MaxReplicas > 0:
		return b.MaxReplicas
	case b.Cores < 8:
		return 1000
	case b.Cores < 16:
		return 2000
	}
	return 4000
}

// ConsumersForGroup returns how many consumers one group of a scenario needs for its own topics.
func (d *Demand) ConsumersForGroup(spec *scenario.Spec, g *scenario.Group) int {
	groupDemand := *d
	partitions := 0
	groupDemand.PeakIngress = 0
	groupDemand.ConsumerGroupsPerByte = 1
	for _, t := range g.Topics {
		groupDemand.PeakIngress += peakIngress(spec, t)
		partitions += spec.Topics[t].Partitions
	}
	if groupDemand.PeakIngress == 0 {
		return 1
	}
	if busy := d.busyConsumerCountAtPeak(spec, g); busy > 0 {
		groupDemand.ConsumerThroughput = groupDemand.PeakIngress / unit.ByteRate(busy)
	}
	if g.IsShareGroup() && groupDemand.MinConsumers() > partitions {
		return min(groupDemand.MinConsumers(), spec.Clusters[g.Cluster].Config.Share.MaxSize)
	}
	return groupDemand.ConsumersForPartitions(partitions)
}
