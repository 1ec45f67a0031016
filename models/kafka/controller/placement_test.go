package controller

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/kafka"
)

// scriptedRandomInts returns a fake random number generator that yields the given values in order.
// It fails the test if the values run out or one is not below n.
func scriptedRandomInts(t *testing.T, draws ...int) func(int) int {
	t.Helper()
	return func(n int) int {
		t.Helper()
		if len(draws) == 0 || draws[0] >= n {
			t.Fatalf("draws %v where one below %d is needed", draws, n)
		}
		draw := draws[0]
		draws = draws[1:]
		return draw
	}
}

func TestPlaceReplicas(t *testing.T) {
	// These draws make the Fisher-Yates shuffle turn 1 2 3 4 into 3 4 2 1.
	shuffle := []int{0, 1, 0}
	for name, c := range map[string]struct {
		racks             []string
		replicationFactor int
		draws             []int
		want              [][]kafka.BrokerID
	}{
		// This is the example from the documentation of Kafka's StripedReplicaPlacer, with all
		// offsets 0. With racks A, B and C, the three partitions go to brokers A0 B0 C0, B1 C1 A1
		// and C2 A2 B2.
		"three racks of three": {
			[]string{"a", "a", "a", "b", "b", "b", "c", "c", "c"},
			3,
			[]int{0, 0, 0, 0},
			[][]kafka.BrokerID{{1, 4, 7}, {5, 8, 2}, {9, 3, 6}},
		},
		// This case ports StripedReplicaPlacerTest.testSuccessfulPlacement. The draws are inferred
		// from its result: offset 2, then a shuffle to brokers 3 4 2 1.
		"no racks": {
			[]string{"", "", "", ""},
			3,
			append([]int{2, 0}, shuffle...),
			[][]kafka.BrokerID{{3, 4, 1}, {4, 1, 2}, {1, 2, 3}, {2, 3, 4}, {2, 1, 3}},
		},
		// This case is based on StripedReplicaPlacerTest.testRackListWithMultipleRacks, with all
		// brokers unfenced. With more replicas than racks, placement wraps around to the leader's
		// rack.
		"more replicas than racks": {
			[]string{"1", "1", "2", "3", "3"},
			4,
			[]int{1, 0, 1, 0},
			[][]kafka.BrokerID{{2, 3, 5, 1}, {3, 4, 1, 5}},
		},
		"racks are taken by name": {
			[]string{"c", "a", "b"},
			1,
			[]int{0, 0, 0, 1},
			[][]kafka.BrokerID{{3}, {1}, {2}},
		},
		// This case checks that a rack can be skipped after a shuffle. Rack "a" is still first, and
		// its placement epoch is still 0 from the first partition. The placer's epoch also restarts
		// at 0, so the rack's only broker counts as used. The next rack therefore provides the
		// leader.
		"a rack that has had its turn": {
			[]string{"a", "b", "c"},
			1,
			[]int{0, 0, 0, 0, 2, 1},
			[][]kafka.BrokerID{{1}, {2}, {3}, {2}, {2}},
		},
		"a single broker": {
			[]string{"a"},
			1,
			[]int{0, 0},
			[][]kafka.BrokerID{{1}, {1}, {1}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			got := PlaceReplicas(c.racks, len(c.want), c.replicationFactor, scriptedRandomInts(t, c.draws...))
			if !reflect.DeepEqual(got, c.want) {
				t.Errorf("got %v, want %v", got, c.want)
			}
		})
	}
}

// With equal racks and as many partitions as brokers, every broker holds the same number of
// replicas for any draws, and the replicas of a partition are in different racks.
func TestPlacementSpreadsReplicas(t *testing.T) {
	racks := []string{"a", "b", "c", "a", "b", "c", "a", "b", "c"}
	draw := pseudoRandomInts()
	for range 100 {
		replicaCounts := make([]int, len(racks)+1)
		for _, replicas := range PlaceReplicas(racks, len(racks), 3, draw) {
			var used []string
			for _, b := range replicas {
				replicaCounts[b]++
				used = append(used, racks[b-1])
			}
			slices.Sort(used)
			if fmt.Sprint(used) != "[a b c]" {
				t.Fatalf("replicas %v are in racks %v", replicas, used)
			}
		}
		for b, n := range replicaCounts[1:] {
			if n != 3 {
				t.Fatalf("broker %d holds %d replicas", b+1, n)
			}
		}
	}
}

// Leaders are spread evenly over racks, and over brokers that have no rack, but not always over the
// brokers within a rack. A rack advances by one broker per partition, and with three racks it
// provides every third leader. With three brokers per rack, the same broker therefore leads each
// time until the next shuffle.
func TestPlacementSpreadsLeaders(t *testing.T) {
	for name, c := range map[string]struct {
		racks   []string
		leaders int
	}{
		"no racks":                   {make([]string, 9), 9},
		"a rack each":                {[]string{"a", "b", "c", "d", "e"}, 5},
		"three racks of three":       {[]string{"a", "b", "c", "a", "b", "c", "a", "b", "c"}, 3},
		"three racks of two brokers": {[]string{"a", "b", "c", "a", "b", "c"}, 6},
	} {
		t.Run(name, func(t *testing.T) {
			leaderCounts := make([]int, len(c.racks)+1)
			for _, replicas := range PlaceReplicas(c.racks, len(c.racks), 3, pseudoRandomInts()) {
				leaderCounts[replicas[0]]++
			}
			leaders := 0
			for _, n := range leaderCounts {
				if n > 0 {
					leaders++
				}
			}
			if leaders != c.leaders {
				t.Errorf("%d brokers lead, want %d: %v", leaders, c.leaders, leaderCounts[1:])
			}
		})
	}
}

// pseudoRandomInts returns a simple deterministic generator for tests in which the values do not
// matter.
func pseudoRandomInts() func(int) int {
	seed := uint32(1)
	return func(n int) int {
		seed = seed*1664525 + 1013904223
		return int(seed>>8) % n
	}
}

func TestPlaceReplicasPanicsWithMoreReplicasThanBrokers(t *testing.T) {
	messages := golden.NewMessages(t)
	defer func() {
		got := recover()
		if got == nil {
			t.Fatal("no panic")
		}
		messages.Check(t, "3 replicas on 2 brokers", fmt.Sprint(got))
	}()
	PlaceReplicas([]string{"", ""}, 1, 3, scriptedRandomInts(t))
}
