package flow

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A front cluster takes records, a router copies them into another one, where two groups read
// them.
const hierarchy = `scenario: hierarchy
duration: 1 h
warmup: 1 min
drain: 10 min
clusters:
  front: {brokers: 3, racks: 3, hardware: i3en.2xlarge}
  back: {brokers: 3, racks: 3, hardware: i3en.2xlarge}
topics:
  - {name: events, cluster: front, partitions: 12, replication_factor: 2}
  - {name: copies, cluster: back, partitions: 12, replication_factor: 3}
producers:
  - {name: apps, cluster: front, topic: events, rate: 2400/s, record_size: 1 KB, client: java, config: {acks: 1}}
consumers:
  - {group: search, cluster: back, topics: [copies], members: 3, processing: {time: 0.1 ms}, client: java}
  - {group: views, cluster: back, topics: [copies], members: 3, processing: {time: 0.1 ms}, client: java}
  - {group: router, cluster: front, topics: [events], members: 4, processing: {time: 1 ms}, client: java, forward: copies}
`

// TestARouterCopiesOn: what a cluster sends is (consumers + RF − 1) × what is written to it.
func TestARouterCopiesOn(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	day := runDay(t, hierarchy)
	const written = 2.4e6 // bytes/s
	for _, c := range []struct {
		cluster     string
		in, outward float64
	}{{"front", 2, 1 + 2 - 1}, {"back", 3, 2 + 3 - 1}} {
		in, out := 0.0, 0.0
		for _, broker := range []string{"1", "2", "3"} {
			label := "{cluster=" + c.cluster + ",broker=" + broker + "}"
			in += valueOf(t, day, "network.in"+label)
			out += valueOf(t, day, "network.out"+label)
		}
		about(t, "what goes into "+c.cluster, in, c.in*written, 0.02)
		about(t, "what goes out of "+c.cluster, out, c.outward*written, 0.02)
	}
	if n, all := valueOf(t, day, "records.delivered"), valueOf(t, day, "records.generated"); n != all {
		t.Errorf("%g of %g records are delivered", n, all)
	}
}

// TestWhatARouterHeldBackComesLater: its members are away for ten minutes, and then work off
// what waits as fast as they can. That is what the next cluster gets.
func TestWhatARouterHeldBackComesLater(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	day := runDay(t, hierarchy, scenario.Override{Path: "faults", Value: "[{at: 20 min, kind: consumer_crash, target: members of router, duration: 10 min}]"})
	most := 0.0
	for i := range day.Series {
		if day.Series[i].Name == "network.in{cluster=back,broker=1}" {
			for _, v := range day.Series[i].Values {
				most = max(most, v)
			}
		}
	}
	capacity := 4 / (1e-3 + host.CostOf(scenario.Java).Consume.Seconds())
	about(t, "the most that comes to the back cluster", most, capacity*1000, 0.05)
	// 10 min × 2,400/s wait, and some seconds until the members have their partitions again.
	about(t, "the lag of the router", maxOf(t, day, "lag.records{group=router}"), 600*2400, 0.05)
	if n := maxOf(t, day, "lag.records{group=search}"); n > 10_000 {
		t.Errorf("the group behind it is %g records behind, and has members for 20 times the load", n)
	}
	if n, all := valueOf(t, day, "records.delivered"), valueOf(t, day, "records.generated"); n != all {
		t.Errorf("%g of %g records are delivered", n, all)
	}
}
