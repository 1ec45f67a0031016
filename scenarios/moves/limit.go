package moves

import "slices"

// A Limiter limits how many partitions move to or from each broker at once, as Cruise Control's
// num.concurrent.partition.movements.per.broker does. A move takes one slot on the partition's old
// leader, which sends the data, and one on each broker that gets a new replica
// (ExecutionTaskPlanner.isExecutableProposal). The next move starts as soon as slots are free;
// Cruise Control's progress check interval of 10 s is left out.
type Limiter[B BrokerID] struct {
	limit              int
	usedSlotsByBroker  map[B]int
	brokersByPartition map[int][]B
	waiting            []int
}

// NewLimiter returns a limiter that allows limit moves per broker.
func NewLimiter[B BrokerID](limit int) *Limiter[B] {
	return &Limiter[B]{limit: limit, usedSlotsByBroker: map[B]int{}, brokersByPartition: map[int][]B{}}
}

// Add queues the move of a partition. Both lists have the preferred leader first.
func (l *Limiter[B]) Add(partition int, oldReplicas, newReplicas []B) {
	added := slices.DeleteFunc(slices.Clone(newReplicas), func(b B) bool { return slices.Contains(oldReplicas, b) })
	l.brokersByPartition[partition] = append(added, oldReplicas[0])
	l.waiting = append(l.waiting, partition)
}

// Start takes the moves that can start now from the queue and returns their partitions. As in Cruise
// Control, it hands out slots in rounds, with at most one per broker and round.
func (l *Limiter[B]) Start() (partitions []int) {
	for {
		usedInRound := map[B]bool{}
		l.waiting = slices.DeleteFunc(l.waiting, func(p int) bool {
			brokers := l.brokersByPartition[p]
			if slices.ContainsFunc(brokers, func(b B) bool {
				return l.usedSlotsByBroker[b] >= l.limit || usedInRound[b]
			}) {
				return false
			}
			for _, b := range brokers {
				l.usedSlotsByBroker[b]++
				usedInRound[b] = true
			}
			partitions = append(partitions, p)
			return true
		})
		if len(usedInRound) == 0 {
			return partitions
		}
	}
}

// Finish frees the slots of a partition that has moved.
func (l *Limiter[B]) Finish(partition int) {
	for _, b := range l.brokersByPartition[partition] {
		l.usedSlotsByBroker[b]--
	}
}
