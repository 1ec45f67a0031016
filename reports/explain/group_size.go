package explain

import (
	"sort"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// maxPartitionsPerConsumer returns the number of partitions that the busiest consumer gets in a group of the given size.
func (d *groupDemand) maxPartitionsPerConsumer(consumers int) (most int) {
	consumers = max(1, consumers)
	if d.group.Config.Assignor != scenario.RangeAssignor || d.group.HasWarmups() {
		return ceilDiv(d.partitions, consumers)
	}
	for _, topic := range d.group.Topics { // the range assignor starts each topic with the same consumer
		most += ceilDiv(d.spec.Topics[topic].Partitions, consumers)
	}
	return most
}

// maxPartitionsForPods returns the number of partitions that the busiest consumer gets in a group
// with the given number of pods.
func (d *groupDemand) maxPartitionsForPods(pods int) int {
	return d.maxPartitionsPerConsumer(pods * d.group.ConsumersPerPod())
}

// fewestPods returns the smallest number of pods in which no consumer has more than the given number of
// partitions. If that is impossible, it returns the smallest number that comes closest.
func (d *groupDemand) fewestPods(partitions int) int {
	partitions = max(partitions, d.maxPartitionsPerConsumer(d.partitions))
	return 1 + sort.Search(d.partitions, func(i int) bool { return d.maxPartitionsForPods(i+1) <= partitions })
}

// largerPodCounts returns the pod counts above the given one that are worth trying, in ascending order. Each is the
// smallest count for its number of partitions per consumer. The first keeps up with the scenario's traffic if
// any does, and each further one halves the partitions per consumer.
func (d *groupDemand) largerPodCounts(pods int) (sizes []int) {
	current := d.maxPartitionsForPods(pods)
	most := sort.Search(current-1, func(i int) bool {
		part := float64(i+1) / float64(d.partitions)
		return d.worstOverload(consumerThroughput(d.group), d.spec.Duration, func(int) float64 { return part }).lag >= MinReportedDelay
	})
	for {
		size := d.fewestPods(most)
		if d.maxPartitionsForPods(size) >= current {
			return sizes
		}
		sizes, current = append(sizes, size), d.maxPartitionsForPods(size)
		most = current / 2
	}
}

// largerAutoscalerMin returns a minimum for the group's autoscaler that gives the busiest consumer fewer partitions,
// and is at most twice the current minimum if possible. It returns 0 if the maximum allows none.
func (d *groupDemand) largerAutoscalerMin() int {
	a := d.group.Autoscaler
	if a.Min == 0 {
		return d.fewestPods(d.maxPartitionsForPods(min(2, a.Max)))
	}
	current := d.maxPartitionsForPods(a.Min)
	size := d.fewestPods(min(current-1, d.maxPartitionsForPods(min(2*a.Min, a.Max))))
	if size <= a.Min || size > a.Max {
		return 0
	}
	return size
}
