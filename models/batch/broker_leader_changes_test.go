package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// TestStoppingBrokerResignsPartitionsOneAtATime shuts down a broker that leads twelve partitions.
// It must apply the leadership changes one by one in random order, interleaved with those of
// __consumer_offsets, although the new leaders have long since stopped fetching.
func TestStoppingBrokerResignsPartitionsOneAtATime(t *testing.T) {
	s := testScenario{
		duration: "8 s",
		producersYAML: "  - {name: p, topic: events, rate: 500/s, record_size: 200 B, keys: {count: 1000, skew: 0}, " +
			"client: franz-go, config: {acks: 1}}\n",
		topicsYAML: "  - {name: events, partitions: 12, replication_factor: 3, assignment: [[1, 2, 3], [1, 2, " +
			"3], [1, 2, 3], [1, 2, 3], [1, 2, 3], [1, 2, 3], [1, 2, 3], [1, 2, 3], [1, 2, 3], [1, 2, 3], [1, 2, 3], " +
			"[1, 2, 3]], config: {min.insync.replicas: 2}}\n",
		consumersYAML: "  - {group: g, topics: [events], members: 1, protocol: cooperative, client: franz-go, " +
			"processing: {time: 0.1 ms}}\n",
		faultsYAML: "  - {at: 5 s, kind: broker_stop, target: broker 1}\n",
	}.newRunner(t)
	firstPartitions := map[int]bool{}
	for n := range 6 {
		var resignedAt []sim.Time // times at which the broker gave up leadership of a partition, earliest first
		first := -1
		previouslyLeading := 12
		s.runWithHooks(n, func(*world, *sim.Event) {}, func(w *world, e *sim.Event) {
			leading := 0
			firstResigned := -1
			for p := range 12 {
				if r := w.cluster.replicaOnBroker(kafka.PartitionID(p), 0); w.cluster.replicas[r].role == roleLeader {
					leading++
				} else if firstResigned < 0 {
					firstResigned = p
				}
			}
			if leading < previouslyLeading && e.At > simTime(5*time.Second) {
				if first < 0 {
					first = firstResigned
				}
				if leading != previouslyLeading-1 {
					t.Errorf("replication %d: %d partitions are given up at once", n, previouslyLeading-leading)
				}
				resignedAt = append(resignedAt, e.At)
				previouslyLeading = leading
			}
		})
		if len(resignedAt) != 12 {
			t.Fatalf("replication %d: %d partitions are given up, want 12", n, len(resignedAt))
		}
		// The broker applies 62 leadership changes of 0.6 ms each (for a startup time of 3 s) on
		// nearly idle cores. In a random order, the first and last of the topic's twelve partitions
		// are on average 11/13 of the total time apart.
		assertBetween(t, "ms from the first to the last", resignedAt[11].Sub(resignedAt[0]).Seconds()*1000, 15, 45)
		firstPartitions[first] = true
	}
	if len(firstPartitions) < 2 {
		t.Errorf("the same partition is given up first in every replication")
	}
}
