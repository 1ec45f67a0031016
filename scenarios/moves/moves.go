// Package moves plans partition reassignments. It moves as few replicas as needed to drain some
// brokers and balance the others, and never reduces the number of racks that a partition spans.
//
// Kafka does not plan such moves itself. Its reassignment tool proposes a completely new placement,
// which copies far more data, so operators use planners that minimize movement, such as Cruise
// Control.
package moves

import (
	"cmp"
	"slices"
)

// A BrokerID identifies a broker. IDs start at 1.
type BrokerID interface{ ~int | ~int32 }

// A ReassignmentRequest specifies the brokers that should hold the replicas after a reassignment.
type ReassignmentRequest struct {
	RackByBroker []string // rack of each broker, indexed by broker ID minus 1
	// IDs of the brokers that may hold replicas; there must be at least as many as the replication factor
	TargetBrokers []int
	// IDs of the target brokers that receive replicas from other brokers until the replica counts are balanced
	BrokersToFill []int
}

// PlanReassignment returns the new replicas of each partition, preferred leader first, or nil for a partition
// that does not change. topics holds the topic of each partition, and the partitions of a topic
// must be adjacent. Partitions without replicas are skipped.
func PlanReassignment[B BrokerID](assignments [][]B, topics []int, request ReassignmentRequest) [][]B {
	brokers := len(request.RackByBroker) + 1
	p := planner[B]{
		ReassignmentRequest:       request,
		replicaCountByBroker:      make([]int, brokers),
		topicReplicaCountByBroker: make([]int, brokers),
		leaderCountByBroker:       make([]int, brokers),
	}
	next := make([][]B, len(assignments))
	for i, replicas := range assignments {
		next[i] = slices.Clone(replicas)
		for _, b := range replicas {
			p.replicaCountByBroker[b]++
		}
		if len(replicas) > 0 {
			p.leaderCountByBroker[replicas[0]]++
		}
	}
	for from, to := 0, 0; from < len(next); from = to {
		for to < len(next) && topics[to] == topics[from] {
			to++
		}
		p.rebalanceTopic(next[from:to])
		p.pickLeaders(assignments[from:to], next[from:to])
	}
	return next
}

// A planner computes a partition reassignment. For each broker, it tracks the number of replicas of
// all topics, the number of replicas of the topic being rebalanced, and the number of preferred
// leaders.
type planner[B BrokerID] struct {
	ReassignmentRequest
	replicaCountByBroker, topicReplicaCountByBroker, leaderCountByBroker []int
}

// rebalanceTopic moves the replicas of one topic onto the target brokers and balances them.
func (p *planner[B]) rebalanceTopic(partitions [][]B) {
	clear(p.topicReplicaCountByBroker)
	total := 0
	for _, replicas := range partitions {
		total += len(replicas)
		for _, b := range replicas {
			p.topicReplicaCountByBroker[b]++
		}
	}
	for _, replicas := range partitions {
		for i, b := range replicas {
			if !slices.Contains(p.TargetBrokers, int(b)) {
				p.moveReplica(replicas, i, p.pickDestination(replicas, i, p.TargetBrokers))
			}
		}
	}
	mean := float64(total) / float64(len(p.TargetBrokers))
	// Each pass moves at most one replica of a partition. Moving several would make one leader send
	// the log several times, and would take a slot on each of the new brokers.
	for moved := true; moved; {
		moved = false
		for _, replicas := range partitions {
			moved = p.moveOneReplicaForBalance(replicas, mean) || moved
		}
	}
}

// pickLeaders picks the preferred leaders of the partitions of one topic that change, and sets the
// other entries of next to nil. It balances the leaders of the topic first, then those of all topics.
func (p *planner[B]) pickLeaders(previous, next [][]B) {
	topicLeaders := make([]int, len(p.leaderCountByBroker))
	for _, replicas := range previous {
		if len(replicas) > 0 {
			topicLeaders[replicas[0]]++
		}
	}
	for i, replicas := range next {
		if slices.Equal(replicas, previous[i]) {
			next[i] = nil
			continue
		}
		topicLeaders[previous[i][0]]--
		p.leaderCountByBroker[previous[i][0]]--
		leader := slices.MinFunc(replicas, func(a, b B) int {
			return cmp.Or(topicLeaders[a]-topicLeaders[b], p.leaderCountByBroker[a]-p.leaderCountByBroker[b])
		})
		replicas[slices.Index(replicas, leader)] = replicas[0]
		replicas[0] = leader
		topicLeaders[leader]++
		p.leaderCountByBroker[leader]++
	}
}

// moveOneReplicaForBalance moves one replica of a partition from a broker with more than the mean
// number of the topic's replicas to a broker with fewer. It takes the replica from the most loaded
// such broker, and reports whether it moved one.
func (p *planner[B]) moveOneReplicaForBalance(replicas []B, mean float64) (moved bool) {
	at := -1
	to := B(0)
	for i, from := range replicas {
		b := p.pickDestination(replicas, i, p.BrokersToFill)
		if b == 0 || p.replicasInSameRack(replicas, i, b) > p.replicasInSameRack(replicas, i, from) ||
			float64(p.topicReplicaCountByBroker[from]) <= mean || float64(p.topicReplicaCountByBroker[b]) >= mean {
			continue
		}
		improvesBalance := p.topicReplicaCountByBroker[from]-p.topicReplicaCountByBroker[b] > 1 ||
			p.replicaCountByBroker[from]-p.replicaCountByBroker[b] > 1
		if improvesBalance && (at < 0 || p.hasMoreReplicas(from, replicas[at])) {
			at = i
			to = b
		}
	}
	if at >= 0 {
		p.moveReplica(replicas, at, to)
	}
	return at >= 0
}

// pickDestination returns the candidate broker that should take over replica i. It prefers the rack
// with the fewest other replicas, then the least loaded broker. It returns 0 if every candidate
// already has a replica of the partition.
func (p *planner[B]) pickDestination(replicas []B, i int, candidates []int) (best B) {
	fewestInRack := len(replicas)
	for _, id := range candidates {
		b := B(id)
		if slices.Contains(replicas, b) {
			continue
		}
		n := p.replicasInSameRack(replicas, i, b)
		if n < fewestInRack || (n == fewestInRack && p.hasMoreReplicas(best, b)) {
			best = b
			fewestInRack = n
		}
	}
	return best
}

func (p *planner[B]) hasMoreReplicas(a, b B) bool {
	return p.topicReplicaCountByBroker[a] > p.topicReplicaCountByBroker[b] ||
		(p.topicReplicaCountByBroker[a] == p.topicReplicaCountByBroker[b] &&
			p.replicaCountByBroker[a] > p.replicaCountByBroker[b])
}

// replicasInSameRack returns how many replicas other than replica i are in the rack of broker b.
func (p *planner[B]) replicasInSameRack(replicas []B, i int, b B) (n int) {
	for k, other := range replicas {
		if k != i && p.RackByBroker[other-1] == p.RackByBroker[b-1] {
			n++
		}
	}
	return n
}

func (p *planner[B]) moveReplica(replicas []B, i int, to B) {
	p.replicaCountByBroker[replicas[i]]--
	p.topicReplicaCountByBroker[replicas[i]]--
	p.replicaCountByBroker[to]++
	p.topicReplicaCountByBroker[to]++
	replicas[i] = to
}
