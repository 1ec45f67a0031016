package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// TestPartitionsAreGivenUpOneByOne: broker 1 leads twelve partitions and stops in order.
// It takes the changes in any order, one step after the other, among those of the
// partitions of __consumer_offsets, while its successors have stopped fetching long ago.
func TestPartitionsAreGivenUpOneByOne(t *testing.T) {
	s := act{
		duration: "8 s", producers: "  - {name: p, topic: events, rate: 500/s, record_size: 200 B, keys: {count: 1000, skew: 0}, client: franz-go, config: {acks: 1}}\n",
		topics:    "  - {name: events, partitions: 12, replication_factor: 3, assignment: [[1, 2, 3], [1, 2, 3], [1, 2, 3], [1, 2, 3], [1, 2, 3], [1, 2, 3], [1, 2, 3], [1, 2, 3], [1, 2, 3], [1, 2, 3], [1, 2, 3], [1, 2, 3]], config: {min.insync.replicas: 2}}\n",
		consumers: "  - {group: g, topics: [events], members: 1, protocol: cooperative, client: franz-go, processing: {time: 0.1 ms}}\n",
		faults:    "  - {at: 5 s, kind: broker_stop, target: broker 1}\n",
	}.set(t)
	orders := map[int]bool{}
	for n := range 6 {
		var given []sim.Time // when each was given up, in order
		first := -1
		led := 12
		s.observe(n, func(*world, *sim.Event) {}, func(w *world, e *sim.Event) {
			now, one := 0, -1
			for p := range 12 {
				if r := w.cluster.replicaOn(kafka.PartitionID(p), 0); w.cluster.replicas[r].role == roleLeader {
					now++
				} else if one < 0 {
					one = p
				}
			}
			if now < led && e.At > at(5*time.Second) {
				if first < 0 {
					first = one
				}
				if now != led-1 {
					t.Errorf("replication %d: %d partitions are given up at once", n, led-now)
				}
				given, led = append(given, e.At), now
			}
		})
		if len(given) != 12 {
			t.Fatalf("replication %d: %d partitions are given up, want 12", n, len(given))
		}
		// 62 steps of 0.6 ms (a start of 3 s) on processors that are hardly used; the
		// first and the last of twelve are 11/13 of them apart on average.
		within(t, "ms from the first to the last", given[11].Sub(given[0]).Seconds()*1000, 15, 45)
		orders[first] = true
	}
	if len(orders) < 2 {
		t.Errorf("the same partition is given up first in every replication")
	}
}
