package batch

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models/result/wait"
)

// A readScenario has the group g, which reads two partitions of the topic events for 12 s. Its fields are
// YAML fragments. Objectives request the distributions of lag and delivery latency.
type readScenario struct {
	cluster, topics, producer, group, faults, rest string
}

func (s readScenario) waits(t *testing.T, objectives string) []wait.Wait {
	t.Helper()
	return testScenario{
		clusterYAML: cmp.Or(s.cluster, "brokers: 3, controllers: 1, hardware: m5.xlarge"), duration: "12 s",
		topicsYAML: "  [" + cmp.Or(s.topics,
			"{name: events, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1]]}") + "]\n",
		producersYAML: "  [{name: p, " +
			cmp.Or(s.producer, "topic: events, rate: 200/s, record_size: 100 B, keys: {count: 1000}") + "}]\n",
		consumersYAML: fmt.Sprintf("  [{group: g, topics: [events], %s}]\nfaults: [%s]\n%s\nobjectives: [%s]\n",
			s.group, s.faults, s.rest, objectives),
	}.newRunner(t).run(0).result.Waits
}

// findReadWait returns the wait behind a figure, and checks that its parts add up to the figure.
func findReadWait(t *testing.T, waits []wait.Wait, metric string, statistic wait.Statistic) wait.Wait {
	t.Helper()
	i := slices.IndexFunc(waits, func(w wait.Wait) bool { return w.Metric == metric && w.Statistic == statistic })
	if i < 0 {
		t.Fatalf("statistic %v of %s has no wait", statistic, metric)
	}
	w := waits[i]
	t.Logf("%s %v = %.4g: %+v %v", metric, statistic, w.Seconds, w.Origin, w.Parts)
	if !(math.Abs(w.Parts.Total()/w.Seconds-1) <= 0.05) {
		t.Errorf("the parts of statistic %v of %s add up to %.4g s, want %.4g s",
			statistic, metric, w.Parts.Total(), w.Seconds)
	}
	return w
}

func assertLargestState(t *testing.T, w *wait.Wait, want wait.State) {
	t.Helper()
	got := slices.MaxFunc(w.Parts, func(a, b wait.Part) int { return cmp.Compare(a.Seconds, b.Seconds) })
	if got.State != want {
		t.Errorf("the largest part of %s is %v, want %v; all parts: %v", w.Metric, got.State, want, w.Parts)
	}
}

type readWaitCase struct {
	name string
	want wait.State
	readScenario
}

func consumerWaitCase(name string, event wait.Event, s readScenario) readWaitCase {
	return readWaitCase{name, event.On(wait.Consumer), s}
}

func applicationWaitCases() []readWaitCase {
	const slowed = "{at: 2 s, kind: slow_downstream, target: members of g, factor: 10, duration: 8 s}"
	const failing = "members: 1, processing: {time: 0.1 ms, failures: {share: 0.2 %, lasts: 3 s}, " +
		"retries: {after: [3 s], then: skip}"
	const twoTopics = "{name: events, partitions: 2, replication_factor: 3}, {name: out, partitions: 1, " +
		"replication_factor: 3}"
	return []readWaitCase{
		consumerWaitCase("slow processing", wait.ProcessingRecords, readScenario{
			group: "members: 1, processing: 8 ms",
		}),
		consumerWaitCase("slow dependency", wait.DownstreamCall, readScenario{
			group: "members: 1, processing: 2 ms", faults: slowed,
		}),
		consumerWaitCase("slow service", wait.DownstreamCall, readScenario{
			group: "members: 1, processing: {time: 1 ms, calls: [db]}",
			rest:  "services: {db: {threads: 4, time: 7 ms}}",
		}),
		consumerWaitCase("commit after each record", wait.SyncCommit, readScenario{
			cluster: "brokers: 3, racks: 3, hardware: {profile: m5.xlarge, rtt_cross_rack: 6 ms, " +
				"rtt_cross_rack_p99: 8 ms}",
			group: "client: librdkafka, members: 1, processing: {time: 0.01 ms, batch: 1}, " +
				"config: {enable.auto.commit: false}",
		}),
		consumerWaitCase("blocking retry", wait.FailedRecord, readScenario{group: failing + "}"}),
		consumerWaitCase("retries without a pause", wait.FailedRecord, readScenario{
			group: "members: 1, processing: {time: 0 s, failures: {share: 0.2 %, lasts: 1 s}}",
		}),
		consumerWaitCase("polls exceed their limit", wait.ReprocessingAfterEviction, readScenario{
			group: "client: librdkafka, members: 1, processing: {time: 4 ms, batch: 100}, " +
				"config: {enable.auto.commit: false, session.timeout.ms: 6000, max.poll.interval.ms: 6000}",
			faults: "{at: 2 s, kind: slow_downstream, target: members of g, factor: 20, duration: 50 s}",
		}),
		consumerWaitCase("crash before a commit", wait.ReprocessingAfterFailure, readScenario{
			group: "members: 1, processing: 1 ms, config: {auto.commit.interval.ms: 60000, " +
				"auto.offset.reset: earliest, group.instance.id: a}",
			faults: "{at: 10 s, kind: consumer_crash, target: member 1 of g, duration: 1 s}",
		}),
		consumerWaitCase("hang", wait.StuckMember, readScenario{
			group:  "members: 2, processing: 1 ms",
			faults: "{at: 2 s, kind: consumer_hang, target: member 1 of g, duration: 5 s}",
		}),
		{"throttled output", wait.Throttled.On(wait.Forwarder), readScenario{
			topics: twoTopics, group: "members: 1, processing: 0.1 ms, forward: out",
			producer: "topic: events, rate: 200/s, record_size: 1 KB}, {name: g, config: {buffer.memory: 65536, " +
				"producer_byte_rate: 50000}",
		}},
		{"exactly-once commits", wait.TransactionCommit.On(wait.Forwarder), readScenario{
			cluster: "brokers: 3, racks: 3, hardware: {profile: m5.xlarge, rtt_cross_rack: 100 ms, " +
				"rtt_cross_rack_p99: 110 ms}",
			topics: twoTopics,
			group: "members: 1, processing: 1 ms, forward: out, delivery: exactly_once, " +
				"config: {max.poll.records: 20}",
		}},
	}
}

func groupWaitCases() []readWaitCase {
	const fast = "processing: 0.1 ms, "
	const stop = "{at: 2 s, kind: consumer_stop, target: member 1 of g, duration: %s}"
	const longPolls = "members: 2, protocol: eager, processing: 0.1 ms, config: {heartbeat.interval.ms: 9000}"
	return []readWaitCase{
		consumerWaitCase("crash", wait.SessionTimeout, readScenario{
			group: fast + "members: 2", faults: "{at: 2 s, kind: consumer_crash, target: member 1 of g}",
		}),
		consumerWaitCase("pause", wait.SessionTimeout, readScenario{
			group: fast + "members: 2", faults: "{at: 2 s, kind: consumer_pause, target: member 1 of g, duration: 5 s}",
		}),
		consumerWaitCase("stop", wait.MembersDown, readScenario{
			group: fast + "members: 1", faults: fmt.Sprintf(stop, "8 s"),
		}),
		consumerWaitCase("slow start", wait.MemberStarting, readScenario{
			group: fast + "members: 1, startup: 8 s", faults: fmt.Sprintf(stop, "1 s"),
		}),
		consumerWaitCase("deploy", wait.RebalanceAfterRestart, readScenario{
			group: longPolls, faults: "{at: 4 s, kind: rolling_restart, target: members of g}",
		}),
		consumerWaitCase("new partition", wait.UnknownPartition, readScenario{
			producer: "topic: events, rate: 200/s, record_size: 100 B, keys: {count: 1000}, " +
				"config: {metadata.max.age.ms: 1000}",
			group:  fast + "members: 1, protocol: eager, config: {auto.offset.reset: earliest}",
			faults: "{at: 2 s, kind: add_partitions, topic: events, partitions: 3}",
		}),
		consumerWaitCase("few record locks", wait.LockedRecords, readScenario{
			cluster:  "brokers: 3, config: {group.share.partition.max.record.locks: 100}",
			topics:   "{name: events, partitions: 1, replication_factor: 3}",
			group:    "protocol: share, members: 8, processing: 20 ms",
			producer: "topic: events, rate: 200/s, record_size: 100 B, config: {linger.ms: 500}",
		}),
		consumerWaitCase("paused share coordinator", wait.RequestTimeout, readScenario{
			topics: "{name: events, partitions: 6, assignment: [[1], [1], [1], [1], [1], [1]]}",
			group:  "protocol: share, members: 1, processing: 1 ms",
			faults: "{at: 2 s, kind: broker_pause, target: broker 2, duration: 4 s}, {at: 2 s, kind: broker_pause, " +
				"target: broker 3, duration: 4 s}",
		}),
		consumerWaitCase("slow share group", wait.ProcessingRecords, readScenario{
			group: "protocol: share, members: 2, processing: 15 ms",
		}),
	}
}

func fetchWaitCases() []readWaitCase {
	const one = "members: 1, processing: 0.01 ms"
	const large = "topic: events, rate: 200/s, record_size: 10 KB, keys: {count: 1000}"
	const link = "{at: 2 s, kind: %s, between: [[members of g], [broker 1]], duration: 8 s}"
	return []readWaitCase{
		consumerWaitCase("fetch.min.bytes", wait.FetchMinBytes, readScenario{
			group: one + ", config: {fetch.min.bytes: 1000000, fetch.max.wait.ms: 2000}",
		}),
		consumerWaitCase("batch call", wait.FullBatch, readScenario{
			group: "client: librdkafka, members: 1, processing: {time: 0.01 ms, batch: 500}",
		}),
		consumerWaitCase("prefetch backoff", wait.PrefetchBackoff, readScenario{
			group: "client: librdkafka, members: 1, processing: {time: 1 ms, batch: 1}, " +
				"config: {queued.min.messages: 1}",
		}),
		consumerWaitCase("delay", wait.RoundTrip, readScenario{
			group: one, faults: fmt.Sprintf(link, "network_delay, delay: 400 ms"),
		}),
		consumerWaitCase("packet loss", wait.PacketLoss, readScenario{
			group: one, faults: fmt.Sprintf(link, "network_loss, loss: 30 %"),
		}),
		consumerWaitCase("small socket buffer", wait.SocketBuffer, readScenario{
			producer: large,
			group:    one + ", config: {receive.buffer.bytes: 16384}",
			faults:   fmt.Sprintf(link, "network_delay, delay: 30 ms"),
		}),
		consumerWaitCase("blocked link", wait.RequestTimeout, readScenario{
			group: one, faults: fmt.Sprintf(link, "partition"),
		}),
		consumerWaitCase("quota", wait.Throttled, readScenario{
			producer: large, group: one + ", config: {consumer_byte_rate: 300000}",
		}),
		{"open transaction", wait.OpenTransaction.On(wait.Producer), readScenario{
			producer: "topic: events, rate: 200/s, record_size: 100 B, transactions: {every: 3 s}",
			group:    one + ", config: {isolation.level: read_committed}",
		}},
		{"long linger", wait.Lingering.On(wait.Producer), readScenario{
			producer: "topic: events, rate: 50/s, record_size: 100 B, config: {linger.ms: 500}",
			group:    "members: 1, processing: 2 ms",
		}},
		{"silent follower", wait.SilentFollower.On(wait.Producer), readScenario{
			group:  "members: 1, processing: 2 ms",
			faults: "{at: 2 s, kind: broker_pause, target: broker 3, duration: 5 s}",
		}},
		consumerWaitCase("only replica down", wait.NoReplica, readScenario{
			topics: "{name: events, partitions: 1, assignment: [[1]]}", group: "members: 1, processing: 1 ms",
			faults: "{at: 2 s, kind: consumer_pause, target: member 1 of g, duration: 1 s}, {at: 2500 ms, " +
				"kind: broker_crash, target: broker 1, duration: 6 s}",
		}),
		consumerWaitCase("only replica paused", wait.RequestTimeout, readScenario{
			topics: "{name: events, partitions: 1, assignment: [[1]]}", group: "members: 1, processing: 1 ms",
			faults: "{at: 2 s, kind: consumer_pause, target: member 1 of g, duration: 1 s}, {at: 2500 ms, " +
				"kind: broker_pause, target: broker 1, duration: 6 s}",
		}),
		consumerWaitCase("reads from a slow disk", wait.DiskBusy, readScenario{
			cluster:  "brokers: 3, hardware: {profile: m5.xlarge, page_cache: 2 MiB, disk_read: 1 MB/s}",
			producer: large,
			group:    one,
			faults:   "{at: 2 s, kind: consumer_pause, target: member 1 of g, duration: 3 s}",
		}),
		consumerWaitCase("object store outage", wait.RemoteRead, readScenario{
			cluster: "brokers: 3, config: {remote.log.storage.system.enable: true, " +
				"remote.log.manager.task.interval.ms: 500, log.roll.ms: 500, log.retention.check.interval.ms: 500}",
			topics: "{name: events, partitions: 2, replication_factor: 3, config: {remote.storage.enable: true, " +
				"local.retention.ms: 500}}",
			group: one,
			faults: "{at: 2 s, kind: consumer_pause, target: member 1 of g, duration: 5 s}, {at: 6 s, " +
				"kind: object_store_outage, duration: 20 s}",
		}),
	}
}

// TestLagIsChargedToItsBottleneck plants one bottleneck in each case. It must be the largest part of the
// peak of the lag, and all requested figures must add up.
func TestLagIsChargedToItsBottleneck(t *testing.T) {
	t.Parallel()
	for _, c := range slices.Concat(applicationWaitCases(), groupWaitCases(), fetchWaitCases()) {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			waits := c.waits(t,
				`mean(lag.time) < 1 s, p99(delivery.latency) < 1 s, "mean(delivery.latency{group=g}) < 1 s"`)
			peak := findReadWait(t, waits, "lag.time{group=g}", wait.Max)
			assertLargestState(t, &peak, c.want)
			if peak.Group != "g" || peak.Topic != "events" || peak.Timeline == nil {
				t.Errorf("the peak has the origin %+v and the timeline %v", peak.Origin, peak.Timeline)
			}
			findReadWait(t, waits, "lag.time{group=g}", wait.Mean)
			findReadWait(t, waits, "delivery.latency", 0.99)
			findReadWait(t, waits, "delivery.latency{group=g}", wait.Mean)
		})
	}
}

func peakOfLag(t *testing.T, s readScenario) wait.Wait {
	t.Helper()
	waits := s.waits(t, "")
	if slices.ContainsFunc(waits, func(w wait.Wait) bool { return w.Statistic != wait.Max }) {
		t.Errorf("a distribution is explained without an objective: %v", waits)
	}
	return findReadWait(t, waits, "lag.time{group=g}", wait.Max)
}

// A consumer with a backlog alternates between a poll of 5 records and a commit. Without replicas, a commit
// takes one round trip of 20 ms, and less than 1 ms in the broker.
func TestProcessingAndCommitsShareTheLag(t *testing.T) {
	t.Parallel()
	w := peakOfLag(t, readScenario{
		cluster: "brokers: 1, hardware: {profile: m5.xlarge, rtt_same_rack: 20 ms, rtt_same_rack_p99: 20 ms}, " +
			"config: {offsets.topic.replication.factor: 1}",
		topics: "{name: events, partitions: 2, replication_factor: 1}",
		group: "client: librdkafka, members: 1, processing: {time: 8 ms, distribution: fixed, batch: 5}, " +
			"config: {enable.auto.commit: false}",
	})
	assertBetween(t, "commit time per processing time", w.Parts.Of(wait.Commit)/w.Parts.Of(wait.Processing), 20.0/40,
		21.0/40)
}

// Two groups read 2 MB/s each through a network card of 3 MB/s. The producer waits for no responses.
func TestLagNamesTheUsersOfASaturatedBroker(t *testing.T) {
	t.Parallel()
	w := peakOfLag(t, readScenario{
		cluster: "brokers: 3, hardware: {profile: m5.xlarge, network: 3 MB/s, network_burst: 3 MB/s, " +
			"network_credit: 0 s}",
		topics:   "{name: events, partitions: 1, assignment: [[2]]}",
		producer: "topic: events, rate: 200/s, record_size: 10 KB, config: {acks: 0}",
		group:    "members: 1, processing: 0 s}, {group: h, topics: [events], members: 1, processing: 0 s",
	})
	assertLargestState(t, &w, wait.NetworkBusy.On(wait.Consumer))
	if w.Broker != 2 || !slices.ContainsFunc(w.Users, func(u wait.User) bool {
		return u.Name == "h" && u.Resource == wait.BrokerNetwork
	}) {
		t.Errorf("the origin is %+v, want group h among the users of broker 2", w.Origin)
	}
}

func TestConsumerWithoutAnOffsetIsStuck(t *testing.T) {
	t.Parallel()
	w := peakOfLag(t, readScenario{group: "members: 1, processing: 1 ms, config: {auto.offset.reset: none}"})
	assertLargestState(t, &w, wait.StuckMember.On(wait.Consumer))
}

// A factor of 4 adds three times the processing time.
func TestOnlyAddedTimeIsDownstream(t *testing.T) {
	t.Parallel()
	w := peakOfLag(t, readScenario{
		group:  "members: 1, processing: 3 ms",
		faults: "{at: 0 s, kind: slow_downstream, target: members of g, factor: 4}",
	})
	assertBetween(t, "downstream time per processing time", w.Parts.Of(wait.Downstream)/w.Parts.Of(wait.Processing),
		2.95, 3.05)
}

// The session expires 6 s after the last heartbeat or commit, which was at most 1 s before the crash. The
// scan of the partitions is up to one sampling interval late.
func TestDeadMemberIsChargedUntilItsSessionExpires(t *testing.T) {
	t.Parallel()
	w := peakOfLag(t, readScenario{
		group:  "members: 2, processing: 0.1 ms, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 1000}",
		faults: "{at: 2 s, kind: consumer_crash, target: member 1 of g}",
	})
	assertBetween(t, "time of the dead member", w.Parts.Of(wait.DeadMember), 4.95, 6.05)
	assertBetween(t, "time of the rebalance", w.Parts.Of(wait.Rebalance), 0, 1.1)
}

// A record in a retry topic is no lag, but its delivery waits for the delay of 3 s.
func TestRetryTopicDelaysDelivery(t *testing.T) {
	t.Parallel()
	waits := readScenario{
		group: "members: 1, processing: {time: 0.1 ms, failures: {share: 5 %, lasts: 1 s}, on_failure: retry_topic, " +
			"retries: {after: [3 s], then: skip}}",
	}.waits(t, "p99(delivery.latency) < 1 s")
	assertBetween(t, "backoff", findReadWait(t, waits, "delivery.latency", 0.99).Parts.Of(wait.RetryBackoff), 3, 3.1)
}

// A request takes 1 ms in api and 20 ms in store, and its record lingers for up to 200 ms.
func TestRequestsWaitForServicesAndKafka(t *testing.T) {
	t.Parallel()
	waits := readScenario{
		producer: "config: {linger.ms: 200}", group: "members: 1, processing: {time: 0 s, calls: [index]}",
		rest: "services: {p: {threads: 50, time: 1 ms, calls: [store], publishes: events, answers: acknowledged}, " +
			"store: {threads: 50, time: 20 ms}, index: {threads: 1, time: 2 ms}}\n" +
			"requests: [{name: phones, to: p, rate: 50/s}]",
	}.waits(t, `p99(requests.latency) < 1 s, "median(view.age{caller=phones}) < 1 s"`)
	latency := findReadWait(t, waits, "requests.latency", 0.99)
	assertLargestState(t, &latency, wait.Lingering.On(wait.Producer))
	assertBetween(t, "time in services", latency.Parts.Of(wait.Downstream), 0.0209, 0.0211)
	age := findReadWait(t, waits, "view.age{caller=phones}", 0.5)
	assertBetween(t, "time of the view in services", age.Parts.Of(wait.Downstream), 0.023, 0.05)
	lag := findReadWait(t, waits, "lag.time{group=g}", wait.Max)
	if latency.Service != "store" || lag.Service != "index" {
		t.Errorf("requests wait for %q and the group for %q, want store and index", latency.Service, lag.Service)
	}
}
