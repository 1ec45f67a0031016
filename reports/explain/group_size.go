package explain

import (
	"sort"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// mostPartitions returns the number of partitions that the busiest consumer gets in a group of the given size.
func (d *demand) mostPartitions(consumers int) (most int) {
	consumers = max(1, consumers)
	if d.group.Config.Assignor != scenario.RangeAssignor || d.group.HasWarmups() {
		return share(d.partitions, consumers)
	}
	for _, topic := range d.group.Topics { // the range assignor starts each topic with the same consumer
		most += share(d.spec.Topics[topic].Partitions, consumers)
	}
	return most
}

// mostPartitionsWith is mostPartitions for a number of pods.
func (d *demand) mostPartitionsWith(pods int) int { return d.mostPartitions(pods * d.group.PerPod()) }

// fewestPods returns the smallest number of pods in which no consumer has more than the given number of
// partitions. If that is impossible, it returns the smallest number that comes closest.
func (d *demand) fewestPods(partitions int) int {
	partitions = max(partitions, d.mostPartitions(d.partitions))
	return 1 + sort.Search(d.partitions, func(i int) bool { return d.mostPartitionsWith(i+1) <= partitions })
}

// largerSizes returns the pod counts above the given one that are worth trying, in ascending order. Each is the
// smallest count for its number of partitions per consumer. The first keeps up with the scenario's traffic if
// any does, and each further one halves the partitions per consumer.
func (d *demand) largerSizes(pods int) (sizes []int) {
	current := d.mostPartitionsWith(pods)
	most := sort.Search(current-1, func(i int) bool {
		part := float64(i+1) / float64(d.partitions)
		return d.overloadOf(recordsEach(d.group), d.spec.Duration, func(int) float64 { return part }).lag >= WorthTelling
	})
	for {
		size := d.fewestPods(most)
		if d.mostPartitionsWith(size) >= current {
			return sizes
		}
		sizes, current = append(sizes, size), d.mostPartitionsWith(size)
		most = current / 2
	}
}

// largerMinimum returns a minimum for the group's autoscaler that gives the busiest consumer fewer partitions,
// and is at most twice the current minimum if possible. It returns 0 if the maximum allows none.
func (d *demand) largerMinimum() int {
	a := d.group.Autoscaler
	if a.Min == 0 {
		return d.fewestPods(d.mostPartitionsWith(min(2, a.Max)))
	}
	current := d.mostPartitionsWith(a.Min)
	size := d.fewestPods(min(current-1, d.mostPartitionsWith(min(2*a.Min, a.Max))))
	if size <= a.Min || size > a.Max {
		return 0
	}
	return size
}
