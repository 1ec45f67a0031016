package guarantee

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// TestReplicaCountsByRackMatchControllerPlacement checks that every partition placed by the
// simulated controller has the replica counts per rack that stripedReplicaCountsByRack calculates.
func TestReplicaCountsByRackMatchControllerPlacement(t *testing.T) {
	t.Parallel()
	s := rng.New(1, "guarantee", "placement")
	for range 300 {
		names := []string{"a", "b", "c", "d", "e"}[:1+s.IntN(5)]
		racks := slices.Clone(names)
		for range s.IntN(8) {
			racks = append(racks, names[s.IntN(len(names))])
		}
		replicationFactor := 1 + s.IntN(len(racks))
		brokers := make([]int, len(names))
		for _, rack := range racks {
			brokers[slices.Index(names, rack)]++
		}
		slices.SortFunc(brokers, compareDescending)
		want := stripedReplicaCountsByRack(brokers, replicationFactor)
		for _, replicas := range controller.PlaceReplicas(racks, 3*len(racks), replicationFactor, s.IntN) {
			held := make([]int, len(names))
			for _, id := range replicas {
				held[slices.Index(names, racks[id-1])]++
			}
			slices.SortFunc(held, compareDescending)
			if !slices.Equal(held, want) {
				t.Fatalf("%d copies on brokers in racks %v: %v has %v a rack, want %v",
					replicationFactor, racks, replicas, held, want)
			}
		}
	}
}

// TestMaxLeadersPerBrokerIsTightBound checks that no default placement gives a broker more leaders
// than the bound, and that some placement reaches half of the bound.
func TestMaxLeadersPerBrokerIsTightBound(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		racks             string // one letter per broker, naming its rack
		replicationFactor int
	}{
		{"abc", 3},
		{"aaa", 3},
		{"abcabc", 3},
		{"abcabc", 2},
		{"abcabcabc", 3},
		{"abab", 2},
		{"ababa", 3},
		{"ababab", 3},
		{"aaaab", 2},
		{"abcdef", 2},
		{"abc", 1},
		{"abc", 2},
		{"aaa", 1},
		{"abcabc", 1},
	} {
		cluster := scenario.Cluster{}
		racks := strings.Split(c.racks, "")
		for i, rack := range racks {
			cluster.Brokers = append(cluster.Brokers, scenario.Broker{ID: i + 1, Rack: rack})
		}
		for _, partitions := range []int{1, 7, 12, 60} {
			bound := maxLeadersPerBroker(&cluster, &scenario.Topic{
				Partitions: partitions, ReplicationFactor: c.replicationFactor,
			})
			most := 0
			for seed := range uint64(500) {
				stream := rng.New(seed, "topic", "placement")
				leads := make([]int, len(racks)+1)
				for _, replicas := range controller.PlaceReplicas(racks, partitions, c.replicationFactor, stream.IntN) {
					leads[replicas[0]]++
					most = max(most, leads[replicas[0]])
				}
			}
			if most > bound || (2*most < bound-1 && bound < partitions) {
				t.Errorf("%+v: a broker leads %d of %d partitions, bound %d", c, most, partitions, bound)
			}
		}
	}
}
