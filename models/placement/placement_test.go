package placement

import (
	"reflect"
	"slices"
	"strconv"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// balancedSpec returns a balanced cluster with identical topics.
func balancedSpec(brokers, racks, topics, partitions, replicationFactor int) *scenario.Spec {
	c := scenario.Cluster{BalancedLeaders: true}
	for b := range brokers {
		c.Brokers = append(c.Brokers, scenario.Broker{ID: b + 1, Rack: strconv.Itoa(b % racks)})
	}
	topic := scenario.Topic{Partitions: partitions, ReplicationFactor: replicationFactor}
	return &scenario.Spec{Clusters: []scenario.Cluster{c}, Topics: slices.Repeat([]scenario.Topic{topic}, topics)}
}

func countByBroker(brokers int, partitions [][]int) (leaders, replicas []int) {
	leaders = make([]int, brokers)
	replicas = make([]int, brokers)
	for _, ids := range partitions {
		leaders[ids[0]-1]++
		for _, id := range ids {
			replicas[id-1]++
		}
	}
	return leaders, replicas
}

func spread(counts []int) int { return slices.Max(counts) - slices.Min(counts) }

func countDistinct(ids []int, key func(id int) int) int {
	seen := map[int]bool{}
	for _, id := range ids {
		seen[key(id)] = true
	}
	return len(seen)
}

func TestBalancedPlacementIsEvenAndRackAware(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name                                                  string
		brokers, racks, topics, partitions, replicationFactor int
		maxReplicaSpread                                      int
	}{
		{"9 brokers in 3 racks", 9, 3, 1, 36, 3, 0},
		{"topics with one partition", 9, 3, 200, 1, 3, 2},
		{"topics with two partitions", 12, 3, 100, 2, 3, 2},
		{"fewer replicas than racks", 9, 3, 10, 7, 2, 2},
		{"more replicas than racks", 6, 2, 5, 10, 3, 2},
		{"one rack", 5, 1, 7, 4, 3, 2},
		{"uneven racks", 4, 3, 1, 12, 3, 6}, // Two racks have one broker, which holds all 12 partitions.
	} {
		for seed := range uint64(50) {
			topics := Assignments(balancedSpec(c.brokers, c.racks, c.topics, c.partitions, c.replicationFactor), seed)
			all := slices.Concat(topics...)
			if leaders, replicas := countByBroker(c.brokers, all); spread(leaders) > 1 ||
				spread(replicas) > c.maxReplicaSpread {
				t.Fatalf("%s, seed %d: leaders %v, replicas %v", c.name, seed, leaders, replicas)
			}
			for _, topic := range topics {
				if leaders, _ := countByBroker(c.brokers, topic); spread(leaders) > 1 {
					t.Fatalf("%s, seed %d: one topic has the leaders %v", c.name, seed, leaders)
				}
			}
			for _, ids := range all {
				brokers := countDistinct(ids, func(id int) int { return id })
				racks := countDistinct(ids, func(id int) int { return (id - 1) % c.racks })
				if brokers != c.replicationFactor || racks != min(c.racks, c.replicationFactor) {
					t.Fatalf("%s, seed %d: replicas %v", c.name, seed, ids)
				}
			}
		}
	}
}

func TestExplicitAssignmentsAreKeptAndCounted(t *testing.T) {
	t.Parallel()
	spec := balancedSpec(3, 3, 3, 1, 1)
	spec.Topics[2].Assignment = [][]int{{2}}
	got := Assignments(spec, 1)
	if leaders, _ := countByBroker(3, slices.Concat(got...)); got[2][0][0] != 2 || spread(leaders) != 0 {
		t.Errorf("balanced: %v", got)
	}
	spec.Clusters[0].BalancedLeaders = false
	if got := Assignments(spec, 1); !reflect.DeepEqual(got, [][][]int{nil, nil, {{2}}}) {
		t.Errorf("placed by Kafka: %v", got)
	}
}
