package flow

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
)

// In threeBrokers, every broker has a replica of the group's offsets.
const threeBrokers = `scenario: clients
duration: 4 min
cluster: {brokers: 3, controllers: 3, leaders: balanced}
topics: [{name: t, partitions: 6, replication_factor: 3, config: {unclean.leader.election.enable: true}}]
`

const (
	acksOneProducer = "producers: [{name: p, topic: t, rate: 120/s, record_size: 1 KB, config: {acks: 1}}]\n"
	brokerCutOff    = "{at: 30 s, kind: partition, between: [[broker 1], [broker 2, broker 3]], duration: 75 s}"
)

func groupWith(settings string) string {
	return "consumers: [{group: g, topics: [t], members: 2, processing: 0.1 ms, " + settings + "}]\n"
}

// TestCommitsWaitForCutOffReplica uses a topic without followers, so that only the commits wait for the ISR to shrink.
func TestCommitsWaitForCutOffReplica(t *testing.T) {
	t.Parallel()
	const recordsUntilShrink = 120 * 37.5
	text := strings.Replace(threeBrokers, "factor: 3", "factor: 1", 1) + acksOneProducer +
		"faults: [" + brokerCutOff + "]\n"
	periodic := runScenario(t, text+groupWith("commit: after_processing"))
	assertWithinRelativeTolerance(t, "committed lag", metricMax(t, periodic, "lag.committed"), recordsUntilShrink, 0.2)
	if lag := metricMax(t, periodic, "lag.records"); !(lag <= 120) {
		t.Errorf("periodic commits delay %g records", lag)
	}
	synchronous := runScenario(t, text+groupWith("commit: after_each_poll"))
	assertWithinRelativeTolerance(t, "lag", metricMax(t, synchronous, "lag.records"), recordsUntilShrink, 0.2)
}

func TestNetworkDelayRaisesCommittedLag(t *testing.T) {
	t.Parallel()
	run := runScenario(t, threeBrokers+acksOneProducer+groupWith("commit: after_each_poll")+
		"faults: [{at: 30 s, kind: network_delay, target: clients, delay: 200 ms, duration: 15 s}]")
	assertWithinRelativeTolerance(t, "committed lag", metricMax(t, run, "lag.committed"),
		metricMax(t, run, "lag.records"), 0.2)
}

func TestBusyConsumerOfOnePartitionLags(t *testing.T) {
	t.Parallel()
	run := runScenario(t, `scenario: busy
duration: 1 h
cluster: {brokers: 3}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 20/s, record_size: 1 KiB}]
consumers: [{group: g, topics: [t], members: 4, processing: 48 ms}]`)
	if lag := metricMax(t, run, "lag.records"); !(lag >= 40) {
		t.Errorf("the lag peaks at %g records, want at least 40", lag)
	}
}

func TestAvoidedPartitionsDoNotStallWrites(t *testing.T) {
	t.Parallel()
	run := runScenario(t, `scenario: avoided
duration: 5 min
cluster: {brokers: 6, controllers: 3, leaders: balanced}
topics: [{name: t, partitions: 12, replication_factor: 3}]
producers:
  - {name: p, topic: t, rate: 1200/s, record_size: 1 KiB, partitioner: avoid_under_replicated,
     config: {acks: 1, metadata.max.age.ms: 10000}}
faults:
  - {at: 30 s, kind: partition, between: [[broker 1], [broker 2, broker 3, broker 4, broker 5, broker 6]],
     duration: 90 s}
  - {at: 2 min, kind: broker_crash, target: broker 1, duration: 1 min}`)
	if stall := metricValue(t, run, "produce.stall"); !(stall <= 1) {
		t.Errorf("writes stall for %g s", stall)
	}
}

// TestPartitionerAvoidsClosedConnection loses the only replicas of a third of the partitions for over two minutes.
func TestPartitionerAvoidsClosedConnection(t *testing.T) {
	t.Parallel()
	run := runScenario(t, strings.Replace(threeBrokers, "factor: 3", "factor: 1", 1)+`
producers: [{name: p, topic: t, rate: 3000/s, record_size: 100 B, partitioner: avoid_unavailable,
             config: {linger.ms: 20}}]
faults: [{at: 30 s, kind: broker_crash, target: broker 1, duration: 3 min}]`)
	assertWithinRelativeTolerance(t, "expired records", metricValue(t, run, "records.lost.expired"), 1000*0.02, 0.3)
}

// TestRetriedRequestsDuplicateOneBatch has three blocked connections, and batches of about 50 records.
func TestRetriedRequestsDuplicateOneBatch(t *testing.T) {
	t.Parallel()
	run := runScenario(t, threeBrokers+"faults: ["+brokerCutOff+`]
producers:
  - {name: p, topic: t, client: librdkafka, rate: 6000/s, record_size: 100 B, keys: {count: 100000},
     config: {acks: all, linger.ms: 50}}`)
	if n := metricValue(t, run, "records.duplicated.produced"); n == 0 || !(n <= 300) {
		t.Errorf("%g records are duplicated, want at most two batches per connection", n)
	}
}

func hasOmission(run result.Replication, metric string) bool {
	return slices.ContainsFunc(run.Omissions, func(o result.Omission) bool {
		return slices.Contains(o.Metrics, metric)
	})
}

func TestLossDuringCatchUpIsOmitted(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		at   string
		want bool
	}{{"92 s", true}, {"220 s", false}} {
		run := runScenario(t, threeBrokers+`
producers: [{name: p, topic: t, rate: 400/s, record_size: 100 KB, config: {acks: 1}}]
faults:
  - {at: 30 s, kind: broker_stop, target: broker 1, duration: 1 min}
  - {at: `+c.at+`, kind: broker_crash, target: broker 2, duration: 10 s}`)
		if got := hasOmission(run, "records.truncated"); got != c.want {
			t.Errorf("crash at %s: omitted is %t, want %t", c.at, got, c.want)
		}
	}
}

func TestSkipsAfterUncleanElectionAreOmitted(t *testing.T) {
	t.Parallel()
	for _, client := range []string{"java", "sarama"} {
		run := runScenario(t, threeBrokers+acksOneProducer+groupWith("commit: after_each_poll, client: "+client)+
			"faults: ["+brokerCutOff+", {at: 100 s, kind: broker_crash, target: broker 1, duration: 30 s}]")
		if got := hasOmission(run, "records.lost.skipped"); got != (client == "sarama") {
			t.Errorf("%s: omitted is %t", client, got)
		}
	}
}

// Broker 1 receives 1,000 records/s. An instance leaves it after the session of 9 s, half an interval of 20 s, and on
// average 1/8 of another. With 8 sampled instances, the standard error is 3.3 s. In phase, they would need 12.5 s.
func TestProducersLeaveCutOffLeaderAtRandomRefreshes(t *testing.T) {
	t.Parallel()
	run := runScenario(t, `scenario: cut-off
duration: 2 h
cluster: {brokers: 9, controllers: 1, leaders: balanced}
topics: [{name: t, partitions: 18, replication_factor: 3}]
producers:
  - {name: p, topic: t, instances: 40, rate: 9000/s, record_size: 100 B, config: {acks: 1, metadata.max.age.ms: 20000}}
faults:
  - {at: 1 h 10 s, kind: partition, duration: 1000 s, between: [[broker 1],
     [controller 101, broker 2, broker 3, broker 4, broker 5, broker 6, broker 7, broker 8, broker 9]]}`)
	assertWithinRelativeTolerance(t, "lost records", metricValue(t, run, "records.lost.acked"), 21_500, 0.3)
}

// The crash stalls about 90,000 records. The brokers' links then carry fewer records than the consumers can process.
func TestBacklogArrivesNoFasterThanBrokersReplicateIt(t *testing.T) {
	t.Parallel()
	run := runScenario(t, `scenario: flush
duration: 2 min
cluster: {brokers: 3, controllers: 3, leaders: balanced, hardware: {profile: m8g.xlarge, network: 20 MB/s}}
topics: [{name: t, partitions: 12, replication_factor: 3}]
producers:
  - {name: p, topic: t, instances: 6, rate: 10000/s, record_size: 1000 B, keys: {count: 100000},
     config: {linger.ms: 100, batch.size: 262144}}
consumers: [{group: g, topics: [t], members: 3, processing: 100 us}]
faults: [{at: 30 s, kind: broker_crash, target: broker 1}]`)
	if lag := metricMax(t, run, "lag.records"); !(lag < 30_000) {
		t.Errorf("the lag peaks at %g records, want less than a third of the backlog", lag)
	}
}
