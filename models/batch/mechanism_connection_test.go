package batch

import (
	"fmt"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// TestCutFromClients: how long writes stand still when the leader is cut off from its
// clients, and from nobody else, follows from three rules, worked out by hand for each length
// of the cut.
//
//   - The request in flight is sent again after 0.2, 0.4, 0.8, … 25.6 s, each a little late.
//   - The client closes the connection when the request has been silent for 30 s (Java) or
//     20 s (kgo), backs off (0.1 s; 0.25 s) and connects: a SYN after 0, 1, 2, 3, 4, 5, 7, 11
//     and 19 s. Nothing of the old connection counts from here on.
//   - It gives an attempt up after 10 s. Java tries for twice as long each time, at most 30 s,
//     all ±20 %; kgo twice 10 s, and then backs off for 0.5, 1, 2 s.
//
// 35 s with kgo: 35.3 to 35.4 s were measured.
func TestCutFromClients(t *testing.T) {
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
		// A single attempt: its SYN after 19 s is lost, the next one comes after 35 s.
		{"java", ", socket.connection.setup.timeout.ms: 60000, socket.connection.setup.timeout.max.ms: 60000", 50, 65, 67},
		{"java", ", request.timeout.ms: 10000", 15, 15, 15.4},
		{"java", ", request.timeout.ms: 5000", 11, 12, 12.4},
		{"franz-go", "", 5, 6.4, 7.2},
		{"franz-go", "", 15, 20.2, 20.4},
		{"franz-go", "", 25, 25.2, 25.6},
		{"franz-go", "", 35, 35.2, 35.6},
		{"franz-go", "", 60, 61.4, 62.2},
		{"franz-go", "", 90, 90, 91.8},
	} {
		s := act{
			duration: "100 s", drain: "30 s",
			producers: "  - {name: p, topic: events, rate: 50/s, record_size: 100 B, client: " + c.client + ", config: {acks: all" + c.config + "}}\n",
			faults:    fmt.Sprintf("  - {at: 3 s, kind: partition, between: [[leader of events-0], [clients]], duration: %d s}\n", c.length),
		}.set(t)
		for i := range few(3) {
			stall := s.run(i).value("produce.stall")
			within(t, fmt.Sprintf("%s%s: stall of a cut of %v", c.client, c.config, time.Duration(c.length)*time.Second), stall, c.low, c.high)
		}
	}
}

// TestFrozenLeaderCostsARequestTimeout: a Java client whose leader is frozen for longer than
// request.timeout.ms (30 s) asks another broker who leads, and not the one that has just
// timed out (NetworkClient.leastLoadedNode): the stall is 30 s, the back-off of the batch and
// two connections, in every replication. So is the readers' pause.
func TestFrozenLeaderCostsARequestTimeout(t *testing.T) {
	s := act{
		duration:  "75 s",
		producers: "  - {name: p, topic: events, rate: 50/s, record_size: 100 B, client: java, config: {acks: all}}\n",
		consumers: "  - {group: g, topics: [events], members: 1, client: java, processing: {time: 0.1 ms}}\n",
		faults:    "  - {at: 3 s, kind: broker_pause, target: leader of events-0, duration: 65 s}\n",
	}.set(t)
	for i := range few(20) {
		o := s.run(i)
		within(t, "stall of writes", o.value("produce.stall"), 30, 30.4)
		within(t, "records read twice", o.value("records.duplicated.consumed"), 0, 0)
	}
}

// TestCutFromReaders: a group whose coordinator and leader is cut off from its members for
// 35 s, longer than they wait for an answer (30 s; kgo 10 s and 5 s for a fetch) and less
// than their session of 45 s, keeps its members and reads on with the next SYN, which comes
// 3 s after the heal at the latest (after 7 s, and 10 s later with the next attempt), and the
// back-offs of up to a second before it.
func TestCutFromReaders(t *testing.T) {
	for _, client := range []string{"java", "franz-go"} {
		s := act{
			topics:    "  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 2}}\n",
			duration:  "60 s",
			producers: "  - {name: p, topic: events, rate: 50/s, record_size: 100 B, client: franz-go, config: {acks: all}}\n",
			consumers: "  - {group: g, topics: [events], members: 1, client: " + client + ", processing: {time: 0.1 ms}}\n",
			faults:    "  - {at: 3 s, kind: partition, between: [[broker 1], [clients]], duration: 35 s}\n",
		}.set(t)
		for i := range few(20) {
			read := kafka.Offset(0)
			back := time.Duration(0)
			o := s.watch(i, func(w *world, e *sim.Event) {
				if done := w.cluster.consumers.groups[0].processed[0]; e.At < at(37*time.Second) {
					read = done
				} else if back == 0 && done > read {
					back = since(e.At) - 38*time.Second
				}
			})
			within(t, client+": seconds after the heal until the group reads on", back.Seconds(), 0, 4.5)
			within(t, client+": rebalances", o.value("rebalances"), 0, 0)
		}
	}
}

// TestClosedConnectionIsReadOnTwice: a leader that freezes has the requests in flight in its
// socket's buffer. It goes on after the client has closed that connection, appends the first
// of them and the second, whose answer cannot be written, and forgets the rest. Without
// idempotence these records are there twice.
func TestClosedConnectionIsReadOnTwice(t *testing.T) {
	s := act{
		topics:    "  - {name: events, partitions: 1, replication_factor: 1, config: {min.insync.replicas: 1}}\n",
		duration:  "50 s",
		producers: "  - {name: p, topic: events, rate: 100/s, arrivals: even, record_size: 100 B, client: java, config: {acks: 1, linger.ms: 0}}\n",
		faults:    "  - {at: 3 s, kind: broker_pause, target: leader of events-0, duration: 35 s}\n",
	}.set(t)
	for i := range few(5) {
		within(t, "records written twice", s.run(i).value("records.duplicated.produced"), 2, 2)
	}
}

// TestConsumersConnectAgainWhenTheyMay: a leader without followers dies, and is back once the session of its first process has
// ended, 7 to 11 s later. By default a consumer connects within a second of that, and lags by no more; with reconnect.backoff.ms: 20000 it tries
// 20 s after it lost the connection.
func TestConsumersConnectAgainWhenTheyMay(t *testing.T) {
	for _, c := range []struct {
		config    string
		low, high float64
	}{{"", 0, 12}, {"reconnect.backoff.ms: 20000", 20, 21}} {
		s := act{
			duration:  "60 s",
			topics:    "  - {name: events, partitions: 1, replication_factor: 1, assignment: [[1]]}\n",
			producers: "  - {name: p, topic: events, rate: 50/s, record_size: 100 B, config: {acks: 1}}\n",
			consumers: "  - {group: g, topics: [events], members: 1, processing: {time: 0.1 ms}, config: {" + c.config + "}}\n",
			faults:    "  - {at: 3 s, kind: broker_crash, target: broker 1, duration: 2 s}\n",
		}.set(t)
		for i := range few(3) {
			lag, _ := s.run(i).most("lag.time")
			within(t, "longest lag with "+c.config, time.Duration(lag).Seconds(), c.low, c.high)
		}
	}
}
