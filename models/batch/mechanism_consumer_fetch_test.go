package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/sim"
)

// kgoProducerYAML is a franz-go producer, and kgoConsumerYAML is a group with one franz-go
// consumer.
const (
	kgoProducerYAML = "  - {name: p, topic: events, rate: 100/s, record_size: 100 B, client: franz-go, " +
		"config: {acks: 1}}\n"
	kgoConsumerYAML = "  - {group: g, topics: [events], members: 1, protocol: cooperative, client: franz-go, " +
		"processing: {time: 0.1 ms}}\n"
)

// TestTinyMetadataMaxAgeLoadsBrokers sets metadata.max.age.ms=1, so a Java consumer requests
// metadata 1 ms after each response. A round trip takes 0.1 to 2 ms, so each of 20 consumers must
// receive 333 to 1,000 responses of 90 bytes per second.
func TestTinyMetadataMaxAgeLoadsBrokers(t *testing.T) {
	t.Parallel()
	w := runWorldUntil(t, `
scenario: asking
duration: 10 s
cluster: {brokers: 1, hardware: i3en.2xlarge, config: {offsets.topic.replication.factor: 1}}
topics: [{name: events, partitions: 1, replication_factor: 1, config: {min.insync.replicas: 1}}]
producers: [{name: app, topic: events, rate: 1/s, record_size: 100 B}]
consumers: [{group: g, topics: [events], members: 20, processing: {time: 0 s}, client: java, config: {metadata.max.age.ms: 1, retry.backoff.ms: 0}}]
`, 5*time.Second)
	before := w.net.brokers[0].bytesOut
	for w.engine.Now() < simTime(6*time.Second) && w.dispatchNextEvent() {
	}
	if answers := float64(w.net.brokers[0].bytesOut-before) / 90; !(answers >= 20*333 && answers <= 20*1000) {
		t.Errorf("the broker sends as many bytes as %.0f answers have", answers)
	}
}

// TestKgoRefreshesMetadataOnlyAfterFetchFailure checks that a franz-go consumer requests metadata
// when a fetch fails, unless the last response is younger than metadata_min_age of 5 s
// (triggerUpdateMetadata(false)). When its leader dies, the fetch in flight fails and triggers a
// request. Later fetches fail after backoffs of 0.25, 0.5, 1, 2 and 4 s ± 20 %, so the second
// request comes 6.2 to 9.3 s after the crash, not at 5 s.
func TestKgoRefreshesMetadataOnlyAfterFetchFailure(t *testing.T) {
	const crash = 5 * time.Second
	s := testScenario{
		duration: "30 s", producersYAML: kgoProducerYAML, consumersYAML: kgoConsumerYAML,
		faultsYAML: "  - {at: 5 s, kind: broker_crash, target: broker 1}\n",
	}.newRunner(t)
	clean := 0
	all := 20
	for n := range all {
		var requested []time.Duration
		again := false
		s.runWithHook(n, func(w *world, e *sim.Event) {
			switch {
			case e.At < simTime(crash) || int(e.Entity) < w.topology.firstMemberNode:
			case e.Kind == evMetadataRetry: // A metadata retry means that the previous attempt went to the dead broker.
				again = again || len(requested) < 2
			case e.Kind == evConsumerMetadataRefresh:
				requested = append(requested, scenarioTime(e.At)-crash)
			}
		})
		if len(requested) < 2 {
			t.Fatalf("replication %d: the reader asks for metadata %v after the crash", n, requested)
		}
		assertBetween(t, "seconds from the crash to the first request", requested[0].Seconds(), 0, 0.1)
		if again {
			// Skip this run: fetches failed while the first metadata request was retried, which
			// queued an extra refresh.
			continue
		}
		clean++
		assertBetween(t, "seconds from the crash to the second request", requested[1].Seconds(), 6.2, 9.4)
	}
	if clean < all/4 {
		t.Errorf("only %d of %d first requests went to a broker that lives", clean, all)
	}
}

// leaderMoveScenario has a consumer of two partitions, led by brokers 1 and 2. When broker 1 shuts
// down, its partition moves to broker 2. The other partition gets no writes, so a fetch for it
// waits for fetch.max.wait.ms, which is 5 s in franz-go.
func leaderMoveScenario(duration, faults string) testScenario {
	return testScenario{
		duration: duration,
		topicsYAML: "  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], " +
			"config: {min.insync.replicas: 2}}\n" +
			"  - {name: quiet, partitions: 1, replication_factor: 3, assignment: [[2, 3, 1]], " +
			"config: {min.insync.replicas: 2}}\n",
		producersYAML: kgoProducerYAML,
		consumersYAML: "  - {group: g, topics: [events, quiet], members: 1, protocol: cooperative, " +
			"client: franz-go, processing: {time: 0.1 ms}, client_options: {metadata_min_age: 250 ms}}\n",
		faultsYAML: faults,
	}
}

// TestKgoMovedPartitionWaitsForFullFetchMaxWait checks that a leader change cancels all of a
// franz-go consumer's fetches and starts a new session at once (stopSession, startNewSession). The
// moved partition misses the first fetch, because its position must be validated. It therefore
// waits the full 5 s of the idle partition's fetch. It waits another second if stale metadata sends
// the validation to the old leader, which rejects it.
func TestKgoMovedPartitionWaitsForFullFetchMaxWait(t *testing.T) {
	s := leaderMoveScenario("10 s", "  - {at: 5 s, kind: broker_stop, target: broker 1}\n").newRunner(t)
	for n := range 12 {
		rejections := 0
		paused := false
		o := s.runWithHook(n, func(w *world, _ *sim.Event) {
			before := paused
			paused = false
			for k := range w.cluster.consumers.members[0].ownedPartitions {
				paused = paused ||
					w.cluster.consumers.members[0].ownedPartitions[k].positionValidation == validationBackoff
			}
			if paused && !before && w.cluster.consumers.members[0].leaderByPartition[0] == 0 {
				rejections++
			}
		})
		most := o.mustMaxOfDistribution("lag.time")
		assertBetween(t, "longest lag in seconds, without refusals of the old leader",
			time.Duration(most).Seconds()-float64(rejections), 4.9, 5.2)
	}
}

// TestKgoValidatesPositionBeforeFetchingFromNewLeader checks that after a leader change, a franz-go
// consumer fetches only once the new leader has confirmed that its log contains the position
// (KIP-320). A failed validation delays the partition by exactly one second.
func TestKgoValidatesPositionBeforeFetchingFromNewLeader(t *testing.T) {
	s := leaderMoveScenario("10 s", "  - {at: 5 s, kind: broker_stop, target: broker 1}\n").newRunner(t)
	paused := 0
	for n := range 12 {
		var since sim.Time
		requested := false
		s.runWithHook(n, func(w *world, e *sim.Event) {
			owned := w.cluster.consumers.members[0].ownedPartitions
			for k := range owned {
				o := &owned[k]
				if o.positionValidation != positionValidated && o.pendingFetchBroker >= 0 {
					t.Fatalf("replication %d: a partition is fetched before its position is validated", n)
				}
				switch {
				case o.positionValidation == validationInFlight:
					requested = true
					if since > 0 {
						assertBetween(t, "seconds from a refusal to the next question", e.At.Sub(since).Seconds(), 1,
							1.3)
						since = 0
						paused++
					}
				case o.positionValidation == validationBackoff && since == 0:
					since = e.At
				}
			}
		})
		if !requested {
			t.Errorf("replication %d: nobody validated a position", n)
		}
	}
	if paused == 0 {
		t.Error("no validation was refused, so that nothing was seen of the wait after one")
	}
}

// TestKgoBacksOffAfterUsingClosedIdleConnection checks that franz-go does not notice when a broker
// closes an idle connection. Broker 1 restarts, and within 30 s regains its partition when broker 2
// shuts down. The producer's first request fails on the old connection, and is retried after a
// backoff of 0.25 s ± 20 %. The Java client reads from all of its connections and reconnects at
// once.
func TestKgoBacksOffAfterUsingClosedIdleConnection(t *testing.T) {
	stalls := func(client string) []float64 {
		s := testScenario{
			duration: "30 s",
			producersYAML: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B, client: " + client +
				", config: {acks: 1}}\n",
			faultsYAML: "  - {at: 2 s, kind: broker_stop, target: broker 1, duration: 3 s}\n  - {at: 20 s, " +
				"kind: broker_stop, target: broker 2}\n",
		}.newRunner(t)
		var all []float64
		for n := range 10 {
			all = append(all, s.run(n).metricValue("produce.stall"))
		}
		return all
	}
	for _, stall := range stalls("franz-go") {
		assertBetween(t, "longest stall of franz-go in seconds", stall, 0.2, 0.6)
	}
	if java := average(stalls("java")); !(java <= 0.2) {
		t.Errorf("the longest stall of a Java producer is %.3f s in the mean", java)
	}
}

// TestFetchTimeoutDependsOnClient pauses a broker while a fetch is waiting there. Java gives up
// after request.timeout.ms, and franz-go after its request timeout plus fetch.max.wait.ms.
func TestFetchTimeoutDependsOnClient(t *testing.T) {
	for config, want := range map[string]time.Duration{
		"client: java, config: {request.timeout.ms: 12000, fetch.max.wait.ms: 3000}": 12 * time.Second,
		// Expect franz-go's RequestTimeoutOverhead of 10 s plus the 3 s of fetch.max.wait.ms.
		"client: franz-go, config: {fetch.max.wait.ms: 3000}": 13 * time.Second,
	} {
		s := testScenario{
			duration:      "40 s",
			producersYAML: kgoProducerYAML,
			faultsYAML:    "  - {at: 5 s, kind: broker_pause, target: broker 1}\n",
			consumersYAML: "  - {group: g, topics: [events], members: 1, processing: {time: 0.1 ms}, " + config + "}\n",
		}.newRunner(t)
		waited := time.Duration(0)
		wasInFlight := false
		s.runWithHooks(0, func(w *world, _ *sim.Event) {
			wasInFlight = w.cluster.consumers.members[0].fetchStateByBroker[0].inFlight
		}, func(w *world, e *sim.Event) {
			r := &w.cluster.consumers.members[0].fetchStateByBroker[0]
			if e.Kind == evConsumerFetchTimeout && wasInFlight && !r.inFlight {
				waited = e.At.Sub(r.sentAt)
			}
		})
		if waited != want {
			t.Errorf("{%s}: a fetch was given up after %v, want %v", config, waited, want)
		}
	}
}

// TestOffsetResetAfterRetentionDeletesPosition checks auto.offset.reset=latest when retention has
// deleted a consumer's position. Java resumes at the end of the log. franz-go does so only if it
// has consumed nothing yet, and otherwise resumes at the start, so that it skips no remaining
// record.
func TestOffsetResetAfterRetentionDeletesPosition(t *testing.T) {
	for client, want := range map[string]kafka.Offset{"franz-go": positionEarliest, "java": positionLatest} {
		s := testScenario{
			duration: "5 s", producersYAML: kgoProducerYAML,
			consumersYAML: "  - {group: g, topics: [events], members: 1, protocol: cooperative, client: " + client +
				", processing: {time: 0.1 ms}, config: {auto.offset.reset: latest}}\n",
		}.newRunner(t)
		checked := false
		s.runWithHook(0, func(w *world, e *sim.Event) {
			m := &w.cluster.consumers.members[0]
			if checked || e.At < simTime(3*time.Second) || len(m.ownedPartitions) == 0 ||
				m.ownedPartitions[0].polledOffset <= 0 {
				return
			}
			checked = true
			o := m.ownedPartitions[0]
			w.clients.onOffsetOutOfRange(e.At, 0, &o, &partitionData{
				fromOffset: o.polledOffset, highWatermark: o.polledOffset + 100, toOffset: o.polledOffset + 200,
			})
			if o.fetchOffset != want {
				t.Errorf("%s goes on at %d, want %d", client, o.fetchOffset, want)
			}
			fresh := ownedPartition{polledEpoch: replication.NoEpoch}
			w.clients.onOffsetOutOfRange(e.At, 0, &fresh, &partitionData{
				fromOffset: 0, highWatermark: 100, toOffset: 200,
			})
			if fresh.fetchOffset != positionLatest {
				t.Errorf("%s, which has consumed nothing, goes on at %d, want the end", client, fresh.fetchOffset)
			}
		})
		if !checked {
			t.Errorf("%s consumed nothing", client)
		}
	}
}

// TestPartitionErrorDoesNotBackOffWholeBroker checks that a consumer keeps fetching from a broker
// when one of its two partitions returns an error. Java never backs off the whole broker, and
// franz-go does so only if every partition fails.
func TestPartitionErrorDoesNotBackOffWholeBroker(t *testing.T) {
	for _, client := range []string{"franz-go", "java"} {
		a := testScenario{
			duration:      "8 s",
			producersYAML: kgoProducerYAML,
			consumersYAML: "  - {group: g, topics: [events], members: 1, protocol: cooperative, client: " + client +
				", processing: {time: 0.1 ms}}\n",
		}
		a.topicsYAML = "  - {name: events, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [1, 2, " +
			"3]], config: {min.insync.replicas: 2}}\n"
		s := a.newRunner(t)
		done := false
		s.runWithHook(0, func(w *world, e *sim.Event) {
			m := &w.cluster.consumers.members[0]
			if done || e.At < simTime(4*time.Second) || len(m.ownedPartitions) < 2 ||
				!m.fetchStateByBroker[0].inFlight || !m.isWaitingInPoll {
				return
			}
			done = true
			// Answer the fetch in flight with no records for one partition and an error for the
			// other.
			s := &m.fetchStateByBroker[0]
			id := w.net.newMessage(msgConsumerFetchReply, 0, m.node)
			msg := &w.net.messages[id]
			msg.requestNumber = s.requestID
			for k := range m.ownedPartitions {
				o := &m.ownedPartitions[k]
				o.pendingFetchBroker = 0
				p := partitionData{
					partition:       o.partition,
					groupPartition:  o.groupPartitionIndex,
					fromOffset:      o.fetchOffset,
					kafkaProducerID: o.assignmentID,
				}
				if k == 1 {
					p.errorCode = fetchUnknownEpoch
				}
				msg.partitions = append(msg.partitions, p)
			}
			w.clients.onConsumerFetchReply(e.At, id)
			if m := &w.cluster.consumers.members[0]; !m.fetchStateByBroker[0].inFlight {
				t.Errorf("%s does not ask a broker again that had an error for one of two partitions", client)
			}
		})
		if !done {
			t.Errorf("%s fetched nothing", client)
		}
	}
}

// TestNoFetchFromBrokerWithBufferedData checks that the Java consumer, since Kafka 4.0, sends no
// fetch to a broker while data from any of that broker's partitions is buffered (KAFKA-17182). The
// test has two partitions on one broker and polls one record at a time.
func TestNoFetchFromBrokerWithBufferedData(t *testing.T) {
	a := testScenario{
		duration: "6 s",
		producersYAML: "  - {name: p, topic: events, rate: 400/s, record_size: 100 B, client: java, " +
			"config: {acks: 1}}\n",
		consumersYAML: "  - {group: g, topics: [events], members: 1, protocol: cooperative, client: java, " +
			"processing: {time: 2 ms}, config: {max.poll.records: 1}}\n",
		topicsYAML: "  - {name: events, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [1, 3, " +
			"2]], config: {min.insync.replicas: 2}}\n",
	}
	waited := 0
	isFetching := false
	a.newRunner(t).runWithHook(0, func(w *world, _ *sim.Event) {
		m := &w.cluster.consumers.members[0]
		if began := m.fetchStateByBroker[0].inFlight && !isFetching; began && len(m.ownedPartitions) == 2 {
			if m.ownedPartitions[0].bufferedChunkCount > 0 || m.ownedPartitions[1].bufferedChunkCount > 0 {
				t.Fatal("a fetch is sent to a broker of which data is buffered")
			}
		}
		isFetching = m.fetchStateByBroker[0].inFlight
		if !isFetching && len(m.ownedPartitions) == 2 &&
			(m.ownedPartitions[0].bufferedChunkCount > 0) != (m.ownedPartitions[1].bufferedChunkCount > 0) {
			waited++
		}
	})
	if waited == 0 {
		t.Error("never was one partition buffered and the other not")
	}
}
