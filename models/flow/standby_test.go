package flow

import (
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// In clusterOutageScenario, the whole first cluster is down for 20 minutes. Its producers get no
// acknowledgements until they fail over to the second cluster.
const clusterOutageScenario = `scenario: blackout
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

// TestProducerFailsOverToStandbyDuringOutage checks that, of 3.6 million records, only those of the
// first 30 s of the outage are lost. The records of the rest of the 20-minute outage and of the
// following 10 minutes go to the standby.
func TestProducerFailsOverToStandbyDuringOutage(t *testing.T) {
	t.Parallel()
	run := runScenario(t, clusterOutageScenario)
	if n := metricValue(t, run, "records.generated"); n != 3.6e6 {
		t.Errorf("%g records are generated", n)
	}
	// The records of the first 30 s fit into the clients' buffers and expire after
	// delivery.timeout.ms (2 min).
	assertWithinRelativeTolerance(t, "what the clients give up", metricValue(t, run, "records.lost.expired"), 30_000,
		0.05)
	if n := metricValue(t, run, "records.lost.buffer"); n != 0 {
		t.Errorf("the clients drop %g records", n)
	}
	// The write stall ends when the last buffered record expires.
	assertWithinRelativeTolerance(t, "how long writes stand still", metricValue(t, run, "produce.stall"), 150, 0.05)
	// Each of the three standby brokers receives all of its cluster's traffic, for 19.5 + 10 of the
	// 59 minutes after the warm-up.
	assertWithinRelativeTolerance(t, "what comes to the standby",
		metricValue(t, run, "network.in{cluster=second,broker=1}"), 1e6*29.5/59, 0.05)
}

// TestClusterOutageLosesRecordsWithoutFailover checks that all records of the outage are lost,
// except those of the last two minutes, which stay in the clients' buffers.
func TestClusterOutageLosesRecordsWithoutFailover(t *testing.T) {
	t.Parallel()
	run := runScenario(t, clusterOutageScenario, scenario.Override{
		Path: "producers.shop.standby.after", Value: "50 min",
	})
	lost := metricValue(t, run, "records.lost.expired") + metricValue(t, run, "records.lost.buffer")
	assertWithinRelativeTolerance(t, "what is lost", lost, 18*60*1000, 0.05)
}

// TestEvacuationRedirectsTraffic checks that the west cluster receives the east cluster's traffic
// during a 30-minute evacuation.
func TestEvacuationRedirectsTraffic(t *testing.T) {
	t.Parallel()
	const evacuation = "[{at: 15 min, kind: evacuation, target: cluster east, to: cluster west, duration: 30 min}]"
	run := runScenario(t, twoRegionsScenario, scenario.Override{Path: "faults", Value: evacuation})
	assertWithinRelativeTolerance(t, "what comes to the east",
		metricValue(t, run, "network.in{cluster=east,broker=1}"), 1.2e6*(60-30-1)/59, 0.02)
	assertWithinRelativeTolerance(t, "what comes to the west",
		metricValue(t, run, "network.in{cluster=west,broker=1}"), 3*(2.4e6+1.2e6*30/59)/6, 0.05)
	for _, lost := range []string{
		"records.lost.buffer", "records.lost.expired", "records.lost.acked", "records.in_flight_at_end",
	} {
		if n := metricValue(t, run, lost); n != 0 {
			t.Errorf("%s is %g", lost, n)
		}
	}
}
