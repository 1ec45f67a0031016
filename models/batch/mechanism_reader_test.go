package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/sim"
)

// kgoWriter is a franz-go producer, and kgoReader a group of one franz-go member.
const (
	kgoWriter = "  - {name: p, topic: events, rate: 100/s, record_size: 100 B, client: franz-go, config: {acks: 1}}\n"
	kgoReader = "  - {group: g, topics: [events], members: 1, protocol: cooperative, client: franz-go, processing: {time: 0.1 ms}}\n"
)

// TestMetadataThatIsAlwaysTooOldKeepsBrokersBusy: a Java member asks 1 ms after each answer, and a request and its answer
// take a client and a broker 0.1 to 2 ms. So 20 members get 333 to 1,000 answers a second each, of 90 bytes.
func TestMetadataThatIsAlwaysTooOldKeepsBrokersBusy(t *testing.T) {
	t.Parallel()
	w := warm(t, `
scenario: asking
duration: 10 s
cluster: {brokers: 1, hardware: i3en.2xlarge, config: {offsets.topic.replication.factor: 1}}
topics: [{name: events, partitions: 1, replication_factor: 1, config: {min.insync.replicas: 1}}]
producers: [{name: app, topic: events, rate: 1/s, record_size: 100 B}]
consumers: [{group: g, topics: [events], members: 20, processing: {time: 0 s}, client: java, config: {metadata.max.age.ms: 1, retry.backoff.ms: 0}}]
`, 5*time.Second)
	before := w.net.brokers[0].bytesOut
	for w.engine.Now() < at(6*time.Second) && w.step() {
	}
	if answers := float64(w.net.brokers[0].bytesOut-before) / 90; answers < 20*333 || answers > 20*1000 {
		t.Errorf("the broker sends as many bytes as %.0f answers have", answers)
	}
}

// TestReaderLooksAgainOnlyWhenAFetchFails: a kgo reader asks for metadata when a fetch
// fails, and not at all if the last answer is younger than metadata_min_age, 5 s
// (triggerUpdateMetadata(false)). Its leader dies: the fetch under way fails and it
// asks; the next ones fail after 0.25, 0.5, 1, 2 and 4 s, each ± 20 %, so that it asks
// again 6.2 to 9.3 s after the crash, and never when 5 s are over.
func TestReaderLooksAgainOnlyWhenAFetchFails(t *testing.T) {
	const crash = 5 * time.Second
	s := act{
		duration: "30 s", producers: kgoWriter, consumers: kgoReader,
		faults: "  - {at: 5 s, kind: broker_crash, target: broker 1}\n",
	}.set(t)
	clean, all := 0, several(20)
	for n := range all {
		var asked []time.Duration
		again := false
		s.watch(n, func(w *world, e *sim.Event) {
			switch {
			case e.At < at(crash) || int(e.Entity) < w.plan.memberAt:
			case e.Kind == evMetadataRetry: // it went to the dead broker before
				again = again || len(asked) < 2
			case e.Kind == evMemberMetadata:
				asked = append(asked, since(e.At)-crash)
			}
		})
		if len(asked) < 2 {
			t.Fatalf("replication %d: the reader asks for metadata %v after the crash", n, asked)
		}
		within(t, "seconds from the crash to the first request", asked[0].Seconds(), 0, 0.1)
		if again {
			continue // fetches failed while it was under way, which is remembered
		}
		clean++
		within(t, "seconds from the crash to the second request", asked[1].Seconds(), 6.2, 9.4)
	}
	if clean < all/4 {
		t.Errorf("only %d of %d first requests went to a broker that lives", clean, all)
	}
}

// movedLeader is a reader of two partitions, led by brokers 1 and 2; broker 1 stops in
// order, and its partition goes to broker 2. Nobody writes to the other one, so that a
// fetch waits there for fetch.max.wait.ms, 5 s in kgo.
func movedLeader(duration, faults string) act {
	return act{
		duration: duration,
		topics: "  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 2}}\n" +
			"  - {name: quiet, partitions: 1, replication_factor: 3, assignment: [[2, 3, 1]], config: {min.insync.replicas: 2}}\n",
		producers: kgoWriter,
		consumers: "  - {group: g, topics: [events, quiet], members: 1, protocol: cooperative, client: franz-go, processing: {time: 0.1 ms}, client_options: {metadata_min_age: 250 ms}}\n",
		faults:    faults,
	}
}

// TestMovedPartitionWaitsOutAFetchOfTheNewSession: a change of a leader ends a kgo
// member's consumer session with every fetch under way, and the next one begins at once
// (stopSession, startNewSession). The partition that moved is not in its first fetch: its
// position must be validated first. So it waits out the whole 5 s in which nothing comes
// for the quiet one, not what is left of them; and a second more if the broker that it asks
// for metadata does not know of the new leader yet, so that the old one refuses the
// validation.
func TestMovedPartitionWaitsOutAFetchOfTheNewSession(t *testing.T) {
	s := movedLeader("10 s", "  - {at: 5 s, kind: broker_stop, target: broker 1}\n").set(t)
	for n := range few(12) {
		refused, paused := 0, false
		o := s.watch(n, func(w *world, _ *sim.Event) {
			before := paused
			paused = false
			for k := range w.cluster.consumers.members[0].owned {
				paused = paused || w.cluster.consumers.members[0].owned[k].validation == validationPaused
			}
			if paused && !before && w.cluster.consumers.members[0].leader[0] == 0 {
				refused++
			}
		})
		most, _ := o.most("lag.time")
		within(t, "longest lag in seconds, without refusals of the old leader", time.Duration(most).Seconds()-float64(refused), 4.9, 5.2)
	}
}

// TestPositionIsValidatedBeforeTheNewLeaderIsFetchedFrom: after a change of its leader a
// kgo member asks the new one whether the log still holds what it has consumed, and
// fetches when it has said so (KIP-320). An error costs the partition a flat second.
func TestPositionIsValidatedBeforeTheNewLeaderIsFetchedFrom(t *testing.T) {
	s := movedLeader("10 s", "  - {at: 5 s, kind: broker_stop, target: broker 1}\n").set(t)
	paused := 0
	for n := range 12 {
		var since sim.Time
		asked := false
		s.watch(n, func(w *world, e *sim.Event) {
			owned := w.cluster.consumers.members[0].owned
			for k := range owned {
				o := &owned[k]
				if o.validation != validated && o.asked >= 0 {
					t.Fatalf("replication %d: a partition is fetched before its position is validated", n)
				}
				switch {
				case o.validation == validationAsked:
					asked = true
					if since > 0 {
						within(t, "seconds from a refusal to the next question", e.At.Sub(since).Seconds(), 1, 1.3)
						since = 0
						paused++
					}
				case o.validation == validationPaused && since == 0:
					since = e.At
				}
			}
		})
		if !asked {
			t.Errorf("replication %d: nobody validated a position", n)
		}
	}
	if paused == 0 {
		t.Error("no validation was refused, so that nothing was seen of the wait after one")
	}
}

// TestFirstUseOfADeadConnectionCostsABackOff: kgo does not hear a broker close a
// connection that is idle. Broker 1 stops in order and comes back; its partition has
// moved to broker 2 meanwhile, and moves back when that one stops, within 30 s. The
// producer's first request goes to the old connection, is lost with it, and is sent again
// after a back-off of 0.25 s ± 20 %. The Java client reads from all its connections and
// connects anew at once.
func TestFirstUseOfADeadConnectionCostsABackOff(t *testing.T) {
	stalls := func(client string) []float64 {
		s := act{
			duration:  "30 s",
			producers: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B, client: " + client + ", config: {acks: 1}}\n",
			faults:    "  - {at: 2 s, kind: broker_stop, target: broker 1, duration: 3 s}\n  - {at: 20 s, kind: broker_stop, target: broker 2}\n",
		}.set(t)
		var all []float64
		for n := range few(10) {
			all = append(all, s.run(n).value("produce.stall"))
		}
		return all
	}
	for _, stall := range stalls("franz-go") {
		within(t, "longest stall of franz-go in seconds", stall, 0.2, 0.6)
	}
	if java := average(stalls("java")); java > 0.2 {
		t.Errorf("the longest stall of a Java producer is %.3f s in the mean", java)
	}
}

// TestPatienceWithAFetch: broker 1 freezes while a fetch waits there. Java gives the fetch
// up when request.timeout.ms is over, kgo waits for what the broker may take beside.
func TestPatienceWithAFetch(t *testing.T) {
	for config, want := range map[string]time.Duration{
		"client: java, config: {request.timeout.ms: 12000, fetch.max.wait.ms: 3000}": 12 * time.Second,
		"client: franz-go, config: {fetch.max.wait.ms: 3000}":                        13 * time.Second, // RequestTimeoutOverhead: 10 s
	} {
		s := act{
			duration: "40 s", producers: kgoWriter, faults: "  - {at: 5 s, kind: broker_pause, target: broker 1}\n",
			consumers: "  - {group: g, topics: [events], members: 1, processing: {time: 0.1 ms}, " + config + "}\n",
		}.set(t)
		waited, under := time.Duration(0), false
		s.observe(0, func(w *world, _ *sim.Event) {
			under = w.cluster.consumers.members[0].sources[0].inFlight
		}, func(w *world, e *sim.Event) {
			if r := &w.cluster.consumers.members[0].sources[0]; e.Kind == evRequestTimeout && under && !r.inFlight {
				waited = e.At.Sub(r.sentAt)
			}
		})
		if waited != want {
			t.Errorf("{%s}: a fetch was given up after %v, want %v", config, waited, want)
		}
	}
}

// TestOvertakenReaderResumesAtTheStart: with auto.offset.reset latest a Java consumer
// that retention has overtaken goes on at the end of the log. kgo does so only if it has
// consumed nothing yet; else at the start, so that it skips nothing that is left.
func TestOvertakenReaderResumesAtTheStart(t *testing.T) {
	for client, want := range map[string]kafka.Offset{"franz-go": positionEarliest, "java": positionLatest} {
		s := act{
			duration: "5 s", producers: kgoWriter,
			consumers: "  - {group: g, topics: [events], members: 1, protocol: cooperative, client: " + client + ", processing: {time: 0.1 ms}, config: {auto.offset.reset: latest}}\n",
		}.set(t)
		looked := false
		s.watch(0, func(w *world, e *sim.Event) {
			m := &w.cluster.consumers.members[0]
			if looked || e.At < at(3*time.Second) || len(m.owned) == 0 || m.owned[0].taken <= 0 {
				return
			}
			looked = true
			o := m.owned[0]
			w.clients.overtaken(e.At, 0, &o, &part{from: o.taken, hw: o.taken + 100, to: o.taken + 200})
			if o.fetch != want {
				t.Errorf("%s goes on at %d, want %d", client, o.fetch, want)
			}
			fresh := ownedPartition{takenEpoch: replication.NoEpoch}
			w.clients.overtaken(e.At, 0, &fresh, &part{from: 0, hw: 100, to: 200})
			if fresh.fetch != positionLatest {
				t.Errorf("%s, which has consumed nothing, goes on at %d, want the end", client, fresh.fetch)
			}
		})
		if !looked {
			t.Errorf("%s consumed nothing", client)
		}
	}
}

// TestOnePartitionsErrorPausesNoBroker: broker 1 leads two partitions and loses one of
// them. A reader goes on fetching the other one: an error is the partition's own affair,
// for Java always, for kgo unless every partition of an answer has one.
func TestOnePartitionsErrorPausesNoBroker(t *testing.T) {
	for _, client := range []string{"franz-go", "java"} {
		a := act{duration: "8 s", producers: kgoWriter, consumers: "  - {group: g, topics: [events], members: 1, protocol: cooperative, client: " + client + ", processing: {time: 0.1 ms}}\n"}
		a.topics = "  - {name: events, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [1, 2, 3]], config: {min.insync.replicas: 2}}\n"
		s := a.set(t)
		done := false
		s.watch(0, func(w *world, e *sim.Event) {
			m := &w.cluster.consumers.members[0]
			if done || e.At < at(4*time.Second) || len(m.owned) < 2 || !m.sources[0].inFlight || !m.polling {
				return
			}
			done = true
			// An answer to the fetch under way: nothing new here, no leader there.
			s := &m.sources[0]
			id := w.net.newMessage(msgConsumeReply, 0, m.node)
			msg := &w.net.messages[id]
			msg.number = s.session
			for k := range m.owned {
				o := &m.owned[k]
				o.asked = 0
				p := part{partition: o.partition, flat: o.flat, from: o.fetch, pid: o.life}
				if k == 1 {
					p.code = fetchUnknownEpoch
				}
				msg.parts = append(msg.parts, p)
			}
			w.clients.onConsumeReply(e.At, id)
			if m := &w.cluster.consumers.members[0]; !m.sources[0].inFlight {
				t.Errorf("%s does not ask a broker again that had an error for one of two partitions", client)
			}
		})
		if !done {
			t.Errorf("%s fetched nothing", client)
		}
	}
}

// TestNoFetchWhileABrokersDataIsBuffered: since Kafka 4.0 the Java consumer too sends no
// fetch to a broker while it has data of any of the broker's partitions (KAFKA-17182).
// Two partitions of one broker, and an application that takes one record at a time.
func TestNoFetchWhileABrokersDataIsBuffered(t *testing.T) {
	a := act{
		duration:  "6 s",
		producers: "  - {name: p, topic: events, rate: 400/s, record_size: 100 B, client: java, config: {acks: 1}}\n",
		consumers: "  - {group: g, topics: [events], members: 1, protocol: cooperative, client: java, processing: {time: 2 ms}, config: {max.poll.records: 1}}\n",
		topics:    "  - {name: events, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [1, 3, 2]], config: {min.insync.replicas: 2}}\n",
	}
	waited, asking := 0, false
	a.set(t).watch(0, func(w *world, _ *sim.Event) {
		m := &w.cluster.consumers.members[0]
		if began := m.sources[0].inFlight && !asking; began && len(m.owned) == 2 {
			if m.owned[0].buffered > 0 || m.owned[1].buffered > 0 {
				t.Fatal("a fetch is sent to a broker of which data is buffered")
			}
		}
		asking = m.sources[0].inFlight
		if !asking && len(m.owned) == 2 && (m.owned[0].buffered > 0) != (m.owned[1].buffered > 0) {
			waited++
		}
	})
	if waited == 0 {
		t.Error("never was one partition buffered and the other not")
	}
}
