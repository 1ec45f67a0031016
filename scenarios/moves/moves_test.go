package moves

import (
	"slices"
	"testing"
)

// placeRoundRobin assigns replicas to brokers 1 to brokers in round-robin order.
func placeRoundRobin(partitions, replicationFactor, brokers int) (assignments [][]int) {
	for p := range partitions {
		var replicas []int
		for k := range replicationFactor {
			replicas = append(replicas, (p+k)%brokers+1)
		}
		assignments = append(assignments, replicas)
	}
	return assignments
}

func TestReassignmentMovesFewReplicasAndBalancesBrokers(t *testing.T) {
	t.Parallel()
	zones := []string{"a", "b", "c", "a", "b", "c", "a", "b", "c"}
	for name, c := range map[string]struct {
		request ReassignmentRequest
		// broker count before the reassignment, and how many of the 108 replicas may move at most
		initialBrokers, moved int
		oneTopicPerPartition  bool
	}{
		"to other brokers": {ReassignmentRequest{make([]string, 6), []int{4, 5, 6}, []int{4, 5, 6}}, 3, 108, false},
		"one more":         {ReassignmentRequest{make([]string, 4), []int{1, 2, 3, 4}, []int{4}}, 3, 27, false},
		"one more in a zone": {
			ReassignmentRequest{zones, []int{1, 2, 3, 4, 5, 6, 7, 8, 9}, []int{7, 8, 9}}, 6, 36, false,
		},
		"of small topics": {
			ReassignmentRequest{zones, []int{1, 2, 3, 4, 5, 6, 7, 8, 9}, []int{7, 8, 9}}, 6, 36, true,
		},
		"one less": {ReassignmentRequest{make([]string, 4), []int{1, 2, 3}, nil}, 4, 27, false},
		"where they are": {
			ReassignmentRequest{zones, []int{1, 2, 3, 4, 5, 6}, []int{1, 2, 3, 4, 5, 6}}, 6, 0, false,
		},
	} {
		assignments := placeRoundRobin(36, 3, c.initialBrokers)
		topics := make([]int, 36)
		for p := 0; c.oneTopicPerPartition && p < len(topics); p++ {
			topics[p] = p
		}
		replicaCounts := make([]int, 10)
		leaderCounts := make([]int, 10)
		moved := 0
		for p, to := range PlanReassignment(assignments, topics, c.request) {
			if to == nil {
				to = assignments[p]
			}
			racks := map[string]bool{}
			leaderCounts[to[0]]++
			for _, b := range to {
				replicaCounts[b]++
				racks[c.request.RackByBroker[b-1]] = true
				if !slices.Contains(assignments[p], b) {
					moved++
				}
			}
			if len(slices.Compact(slices.Sorted(slices.Values(to)))) != 3 ||
				(c.request.RackByBroker[0] != "" && len(racks) != 3) {
				t.Errorf("%s: partition %d is on %v", name, p, to)
			}
		}
		// The greedy algorithm may leave a broker one replica or two leaders away from an even
		// distribution.
		for _, b := range c.request.TargetBrokers {
			n := len(c.request.TargetBrokers)
			if replicaCounts[b] < 108/n-1 || replicaCounts[b] > 108/n+1 || leaderCounts[b] < 36/n-2 ||
				leaderCounts[b] > 36/n+2 {
				t.Errorf("%s: brokers have %v and lead %v", name, replicaCounts[1:], leaderCounts[1:])
				break
			}
		}
		if moved > c.moved {
			t.Errorf("%s: %d replicas are copied, and %d would do", name, moved, c.moved)
		}
	}
}

// TestAddedBrokersReceiveDifferentPartitions adds three brokers to nine. They need a quarter of the
// replicas, so no partition has to move twice, and each should lead a twelfth of each topic.
func TestAddedBrokersReceiveDifferentPartitions(t *testing.T) {
	t.Parallel()
	assignments := placeRoundRobin(72, 3, 9)
	topics := slices.Concat(make([]int, 36), slices.Repeat([]int{1}, 36))
	request := ReassignmentRequest{
		slices.Repeat([]string{"a", "b", "c"}, 4), []int{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12}, []int{10, 11, 12},
	}
	var leaderCounts [2][13]int
	for p, to := range PlanReassignment(assignments, topics, request) {
		if to == nil {
			continue
		}
		leaderCounts[topics[p]][to[0]]++
		if added := slices.DeleteFunc(slices.Clone(to), func(b int) bool { return b < 10 }); len(added) != 1 {
			t.Errorf("partition %d moves from %v to %v, want one new replica", p, assignments[p], to)
		}
	}
	for topic, counts := range leaderCounts {
		if added := counts[10:]; slices.Min(added) < 2 || slices.Max(added) > 4 {
			t.Errorf("the new brokers lead %v partitions of topic %d, want about 3 each", added, topic)
		}
	}
}
