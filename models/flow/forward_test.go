package flow

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// In forwardingScenario, a front cluster receives records and a router group forwards them to a
// back cluster, where two groups consume them.
const forwardingScenario = `scenario: hierarchy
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

// TestForwardingGroupTrafficInBothClusters checks that each cluster sends (consumers + RF − 1)
// times the bytes produced to it.
func TestForwardingGroupTrafficInBothClusters(t *testing.T) {
	t.Parallel()
	run := runScenario(t, forwardingScenario)
	const written = 2.4e6 // produce rate in bytes/s
	for _, c := range []struct {
		cluster       string
		in, outFactor float64
	}{{"front", 2, 1 + 2 - 1}, {"back", 3, 2 + 3 - 1}} {
		in := 0.0
		out := 0.0
		for _, broker := range []string{"1", "2", "3"} {
			label := "{cluster=" + c.cluster + ",broker=" + broker + "}"
			in += metricValue(t, run, "network.in"+label)
			out += metricValue(t, run, "network.out"+label)
		}
		assertWithinRelativeTolerance(t, "what goes into "+c.cluster, in, c.in*written, 0.02)
		assertWithinRelativeTolerance(t, "what goes out of "+c.cluster, out, c.outFactor*written, 0.02)
	}
	if n, all := metricValue(t, run, "records.delivered"), metricValue(t, run, "records.generated"); n != all {
		t.Errorf("%g of %g records are delivered", n, all)
	}
}

// TestForwardingGroupDeliversBacklogAfterOutage crashes the forwarding group for ten minutes. The
// destination cluster then receives the backlog at the group's maximum throughput.
func TestForwardingGroupDeliversBacklogAfterOutage(t *testing.T) {
	t.Parallel()
	run := runScenario(t, forwardingScenario, scenario.Override{
		Path: "faults", Value: "[{at: 20 min, kind: consumer_crash, target: members of router, duration: 10 min}]",
	})
	peak := 0.0
	for i := range run.Series {
		if run.Series[i].Name == "network.in{cluster=back,broker=1}" {
			for _, v := range run.Series[i].Values {
				peak = max(peak, v)
			}
		}
	}
	capacity := 4 / (1e-3 + host.ClientCPUCostOf(scenario.Java).PerConsumedRecord.Seconds())
	assertWithinRelativeTolerance(t, "the most that comes to the back cluster", peak, capacity*1000, 0.05)
	// The backlog is 10 min × 2,400 records/s, plus a few seconds for the rebalance.
	assertWithinRelativeTolerance(t, "the lag of the router", metricMax(t, run, "lag.records{group=router}"), 600*2400,
		0.05)
	if n := metricMax(t, run, "lag.records{group=search}"); !(n <= 10_000) {
		t.Errorf("the group behind it is %g records behind, and has members for 20 times the load", n)
	}
	if n, all := metricValue(t, run, "records.delivered"), metricValue(t, run, "records.generated"); n != all {
		t.Errorf("%g of %g records are delivered", n, all)
	}
}
