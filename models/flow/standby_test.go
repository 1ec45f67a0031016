package flow

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// All of the first cluster is down for 20 minutes: its writers have no answer, until they
// turn to another one.
const blackout = `scenario: blackout
duration: 1 h
warmup: 1 min
drain: 5 min
clusters:
  first: {brokers: 3, racks: 3, hardware: i3en.2xlarge}
  second: {brokers: 3, racks: 3, hardware: i3en.2xlarge}
topics:
  - {name: orders, cluster: first, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: spare, cluster: second, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - name: shop
    topic: orders
    instances: 10
    rate: 1000/s
    record_size: 1 KB
    client: java
    config: {acks: all}
    standby: {topic: spare, after: 30 s, back: 10 min}
consumers:
  - {group: billing, cluster: first, topics: [orders], members: 3, processing: {time: 0.1 ms}, client: java}
  - {group: billing-spare, cluster: second, topics: [spare], members: 3, processing: {time: 0.1 ms}, client: java}
faults:
  - {at: 20 min, kind: broker_crash, cluster: first, target: each, duration: 20 min}
`

// TestAStandbyTakesWhatIsNew: of 3.6 million records those of 30 s find nobody, and those of
// the 20 minutes of the blackout less 30 s, and of the 10 minutes after it, go to the standby.
func TestAStandbyTakesWhatIsNew(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	day := runDay(t, blackout)
	if n := valueOf(t, day, "records.generated"); n != 3.6e6 {
		t.Errorf("%g records are generated", n)
	}
	// The clients' buffers hold them all, and give them up after delivery.timeout.ms (2 min).
	about(t, "what the clients give up", valueOf(t, day, "records.lost.expired"), 30_000, 0.05)
	if n := valueOf(t, day, "records.lost.buffer"); n != 0 {
		t.Errorf("the clients drop %g records", n)
	}
	// Nothing waits in the blackout's partitions once those have been given up.
	about(t, "how long writes stand still", valueOf(t, day, "produce.stall"), 150, 0.05)
	// Each of three brokers gets all that goes to its cluster: 19.5 + 10 of 60 minutes, and of
	// those after the warm-up.
	about(t, "what comes to the standby", valueOf(t, day, "network.in{cluster=second,broker=1}"), 1e6*29.5/59, 0.05)
}

// TestWithoutAStandbyABlackoutIsLost: all but what the clients' buffers keep of the last two
// minutes.
func TestWithoutAStandbyABlackoutIsLost(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	spec := runDay(t, blackout, scenario.Override{Path: "producers.shop.standby.after", Value: "50 min"})
	lost := valueOf(t, spec, "records.lost.expired") + valueOf(t, spec, "records.lost.buffer")
	about(t, "what is lost", lost, 18*60*1000, 0.05)
}

// TestAnEvacuationMovesRates: for half of the hour the west takes what the east got.
func TestAnEvacuationMovesRates(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	day := runDay(t, twoRegions, scenario.Override{Path: "faults", Value: "[{at: 15 min, kind: evacuation, target: cluster east, to: cluster west, duration: 30 min}]"})
	about(t, "what comes to the east", valueOf(t, day, "network.in{cluster=east,broker=1}"), 1.2e6*(60-30-1)/59, 0.02)
	about(t, "what comes to the west", valueOf(t, day, "network.in{cluster=west,broker=1}"), 3*(2.4e6+1.2e6*30/59)/6, 0.05)
	for _, lost := range []string{"records.lost.buffer", "records.lost.expired", "records.lost.acked", "records.in_flight_at_end"} {
		if n := valueOf(t, day, lost); n != 0 {
			t.Errorf("%s is %g", lost, n)
		}
	}
}
