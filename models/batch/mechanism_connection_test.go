package batch

import (
	"fmt"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// TestProduceStallWhenLeaderIsCutOffFromClients checks how long writes stall when a network
// partition separates the leader from its clients only. The expected values were calculated by hand
// for each duration from three rules:
//
//   - TCP retransmits the request in flight after 0.2, 0.4, 0.8, … 25.6 s, each time slightly late.
//   - The client closes the connection after 30 s (Java) or 20 s (franz-go) without a response,
//     backs off for 0.1 s or 0.25 s, and reconnects, with SYNs after 0, 1, 2, 3, 4, 5, 7, 11 and 19
//     s. The old connection no longer matters from then on.
//   - A connection attempt times out after 10 s. Java doubles the timeout each time up to 30 s, all
//     ±20 %. franz-go tries twice for 10 s, and then backs off for 0.5, 1 and 2 s.
//
// For a 35 s partition with franz-go, stalls of 35.3 to 35.4 s were measured.
func TestProduceStallWhenLeaderIsCutOffFromClients(t *testing.T) {
	for _, c := range []struct {
		client    string
		config    string
		length    int
		low, high float64
	}{
		{"java", "", 5, 6.4, 7.2},
		{"java", "", 15, 25.6, 28.8},
		{"java", "", 25, 25.6, 28.8},
		{"java", "", 35, 35, 35.4},
		{"java", "", 60, 60, 66.5},
		{"java", "", 90, 90, 96.6},
		{"java", "", 50, 50, 53.6},
		// Expect a stall of about 65 s with a 60 s connect timeout. The single connection attempt
		// starts at 30 s, its SYN 19 s later is still lost, and the next SYN follows 35 s after the
		// start.
		{
			"java",
			", socket.connection.setup.timeout.ms: 60000, socket.connection.setup.timeout.max.ms: 60000",
			50,
			65,
			67,
		},
		{"java", ", request.timeout.ms: 10000", 15, 15, 15.4},
		{"java", ", request.timeout.ms: 5000", 11, 12, 12.4},
		{"franz-go", "", 5, 6.4, 7.2},
		{"franz-go", "", 15, 20.2, 20.4},
		{"franz-go", "", 25, 25.2, 25.6},
		{"franz-go", "", 35, 35.2, 35.6},
		{"franz-go", "", 60, 61.4, 62.2},
		{"franz-go", "", 90, 90, 91.8},
	} {
		s := testScenario{
			duration: "100 s", drainTime: "30 s",
			producersYAML: "  - {name: p, topic: events, rate: 50/s, record_size: 100 B, client: " + c.client +
				", config: {acks: all" + c.config + "}}\n",
			faultsYAML: fmt.Sprintf(
				"  - {at: 3 s, kind: partition, between: [[leader of events-0], [clients]], duration: %d s}\n",
				c.length,
			),
		}.newRunner(t)
		for i := range 3 {
			stall := s.run(i).metricValue("produce.stall")
			assertBetween(t,
				fmt.Sprintf("%s%s: stall of a cut of %v", c.client, c.config, time.Duration(c.length)*time.Second),
				stall, c.low, c.high)
		}
	}
}

// TestPausedLeaderStallsJavaForOneRequestTimeout pauses a leader for longer than request.timeout.ms
// (30 s). The Java client then requests metadata from a broker other than the one that timed out
// (NetworkClient.leastLoadedNode). In every replication, the stall is 30 s plus the batch's backoff
// and two connection setups. Consumers pause for the same time.
func TestPausedLeaderStallsJavaForOneRequestTimeout(t *testing.T) {
	s := testScenario{
		duration: "75 s",
		producersYAML: "  - {name: p, topic: events, rate: 50/s, record_size: 100 B, client: java, " +
			"config: {acks: all}}\n",
		consumersYAML: "  - {group: g, topics: [events], members: 1, client: java, processing: {time: 0.1 ms}}\n",
		faultsYAML:    "  - {at: 3 s, kind: broker_pause, target: leader of events-0, duration: 65 s}\n",
	}.newRunner(t)
	for i := range 20 {
		o := s.run(i)
		assertBetween(t, "stall of writes", o.metricValue("produce.stall"), 30, 30.4)
		assertBetween(t, "records read twice", o.metricValue("records.duplicated.consumed"), 0, 0)
	}
}

// TestGroupSurvivesNetworkPartitionShorterThanSession cuts consumers off from their coordinator and
// leader for 35 s. That is longer than their request timeout (Java: 30 s; franz-go: 10 s, plus 5 s
// for a fetch) but shorter than their 45 s session, so the group does not rebalance. Consumption
// resumes with the next TCP SYN, plus backoffs of up to a second. That SYN comes at most 3 s after
// the network heals, which is the gap between the SYN at 7 s and the next connection attempt at 10
// s.
func TestGroupSurvivesNetworkPartitionShorterThanSession(t *testing.T) {
	for _, client := range []string{"java", "franz-go"} {
		s := testScenario{
			topicsYAML: "  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], " +
				"config: {min.insync.replicas: 2}}\n",
			duration: "60 s",
			producersYAML: "  - {name: p, topic: events, rate: 50/s, record_size: 100 B, client: franz-go, " +
				"config: {acks: all}}\n",
			consumersYAML: "  - {group: g, topics: [events], members: 1, client: " + client +
				", processing: {time: 0.1 ms}}\n",
			faultsYAML: "  - {at: 3 s, kind: partition, between: [[broker 1], [clients]], duration: 35 s}\n",
		}.newRunner(t)
		for i := range 20 {
			read := kafka.Offset(0)
			resumeDelay := time.Duration(0)
			o := s.runWithHook(i, func(w *world, e *sim.Event) {
				done := w.cluster.consumers.groups[0].processedOffsets[0]
				if e.At < simTime(37*time.Second) {
					read = done
				} else if resumeDelay == 0 && done > read {
					resumeDelay = scenarioTime(e.At) - 38*time.Second
				}
			})
			assertBetween(t, client+": seconds after the heal until the group reads on", resumeDelay.Seconds(), 0, 4.5)
			assertBetween(t, client+": rebalances", o.metricValue("rebalances"), 0, 0)
		}
	}
}

// TestResumedLeaderAppendsTwoRequestsFromClosedConnection pauses a leader with produce requests in
// its socket buffer, and resumes it after the client has closed the connection. The leader appends
// the first two requests, fails to write the second response, and discards the rest. Without
// idempotence, those records are duplicated.
func TestResumedLeaderAppendsTwoRequestsFromClosedConnection(t *testing.T) {
	s := testScenario{
		topicsYAML: "  - {name: events, partitions: 1, replication_factor: 1, config: {min.insync.replicas: 1}}\n",
		duration:   "50 s",
		producersYAML: "  - {name: p, topic: events, rate: 100/s, arrivals: even, record_size: 100 B, client: java, " +
			"config: {acks: 1, linger.ms: 0}}\n",
		faultsYAML: "  - {at: 3 s, kind: broker_pause, target: leader of events-0, duration: 35 s}\n",
	}.newRunner(t)
	for i := range 5 {
		assertBetween(t, "records written twice", s.run(i).metricValue("records.duplicated.produced"), 2, 2)
	}
}

// TestConsumerReconnectHonorsReconnectBackoff crashes a leader without followers, which serves
// again 7 to 11 s later, when its old session has expired. By default, a consumer reconnects within
// a second of that. With reconnect.backoff.ms=20000, it reconnects 20 s after it lost the
// connection.
func TestConsumerReconnectHonorsReconnectBackoff(t *testing.T) {
	for _, c := range []struct {
		config    string
		low, high float64
	}{{"", 0, 12}, {"reconnect.backoff.ms: 20000", 20, 21}} {
		s := testScenario{
			duration:      "60 s",
			topicsYAML:    "  - {name: events, partitions: 1, replication_factor: 1, assignment: [[1]]}\n",
			producersYAML: "  - {name: p, topic: events, rate: 50/s, record_size: 100 B, config: {acks: 1}}\n",
			consumersYAML: "  - {group: g, topics: [events], members: 1, processing: {time: 0.1 ms}, config: {" +
				c.config + "}}\n",
			faultsYAML: "  - {at: 3 s, kind: broker_crash, target: broker 1, duration: 2 s}\n",
		}.newRunner(t)
		for i := range 3 {
			lag := s.run(i).mustMaxOfDistribution("lag.time")
			assertBetween(t, "longest lag with "+c.config, time.Duration(lag).Seconds(), c.low, c.high)
		}
	}
}
