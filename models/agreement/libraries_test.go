package agreement

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// A bound is the range in which the mean of a metric must lie.
type bound struct {
	metric    string
	low, high float64
}

// around allows three standard deviations of a Poisson count, and a further margin.
func around(metric string, want, margin float64) bound {
	margin += 3 * math.Sqrt(want)
	return bound{metric, want - margin, want + margin}
}

// checkBothModels runs a scenario in the batch model and the flow model, and checks that neither
// has a metric out of bounds.
func checkBothModels(t *testing.T, name, text string, bounds ...bound) {
	t.Helper()
	for _, model := range []string{modelname.Batch, modelname.Flow} {
		t.Run(name+"/"+model, func(t *testing.T) {
			t.Parallel()
			spec, problems := parse.Scenario("libraries.yaml", []byte("scenario: libraries\nruns: 1\n"+text),
				parse.Options{})
			if spec == nil {
				t.Fatal(problems)
			}
			set, err := models.Simulate(t.Context(), spec, models.Options{Plane: model, Workers: 1})
			if err != nil {
				t.Fatal(err)
			}
			for _, b := range bounds {
				if m, found := set.Metric(b.metric); !found {
					t.Errorf("the result has no metric %s", b.metric)
				} else if !(b.low <= m.Mean && m.Mean <= b.high) {
					t.Errorf("%s = %.4g, want %.4g to %.4g", b.metric, m.Mean, b.low, b.high)
				}
			}
		})
	}
}

// The only replica is down for 300 s, which is far longer than a sample. It misses 1,500 records. Those that wait for
// less than a delivery timeout survive. The margin is 15 s for the restart and the reconnect.
func TestLibrariesGiveUpThroughoutLongOutage(t *testing.T) {
	t.Parallel()
	const text = `
duration: 340 s
cluster: {brokers: 1, controllers: 1, hardware: container}
topics: [{name: t, partitions: 1, replication_factor: 1}]
producers: [{name: p, topic: t, client: %s, rate: 5/s, record_size: 2 KB, config: {acks: 1%s}}]
faults: [{at: 5 s, kind: broker_crash, target: broker 1, duration: 300 s}]
`
	for _, c := range []struct {
		client, config string
		want           float64
	}{
		{"sarama", "", 1500},
		{"kafkajs", "", 1500},
		{"kafka-python", "", 900},
		{"aiokafka", "", 1300},
		// kafka-go tries one batch after another. Each fails at its only attempt.
		{"kafka-go", ", MaxAttempts: 1", 1500},
	} {
		checkBothModels(t, c.client, fmt.Sprintf(text, c.client, c.config),
			around(metricname.RecordsLostExpired, c.want, 75))
	}
}

// Writes fail for 300 s, which is 6,000 records in all partitions. Records that fail at once form no queue, so a
// partitioner does not avoid their partitions. The margin is 30 s for the elections, the restart and the reconnect.
func TestProducersWithoutKeysKeepFailingInLongOutage(t *testing.T) {
	t.Parallel()
	const text = `
duration: 340 s
cluster: {brokers: 4, controllers: 1, config: {min.insync.replicas: 2, offsets.topic.num.partitions: 1}}
topics: [{name: t, partitions: 4, replication_factor: 3, assignment: %s}]
producers: [{name: p, topic: t, rate: 20/s, record_size: 8 KB, %s}]
faults:
  - {at: 5 s, kind: broker_crash, target: broker 1, duration: 300 s}
  - {at: 5 s, kind: broker_crash, target: broker 2, duration: 300 s}
`
	const (
		allBelowMinISR  = "[[1, 2, 3], [2, 1, 4], [3, 1, 2], [4, 2, 1]]"
		halfBelowMinISR = "[[1, 2, 3], [3, 1, 2], [3, 4, 1], [4, 3, 2]]"
	)
	for _, c := range []struct {
		name, assignment, producer string
		want                       float64
	}{
		{"all partitions", allBelowMinISR, "config: {retries: 0}", 6000},
		{"half of them", halfBelowMinISR, "config: {retries: 0}", 3000},
		// Each of its retries picks a partition again, so it fails only if all six attempts pick a failing one.
		{"kafkajs, all partitions", allBelowMinISR, "client: kafkajs", 6000},
		{"kafkajs, half of them", halfBelowMinISR, "client: kafkajs", 6000.0 / 64},
	} {
		checkBothModels(t, c.name, fmt.Sprintf(text, c.assignment, c.producer),
			around(metricname.RecordsLostExpired, c.want, 600))
	}
}

// A third of the 3,150 records of the pause go to its leader. A third of those do so again in their retry, and fewer
// once its successor is known. The partitions that only wait for a follower do not count, or all 1,050 would fail.
func TestKafkaJSRetryLeavesPausedLeader(t *testing.T) {
	t.Parallel()
	checkBothModels(t, "pause", `
duration: 60 s
cluster: {brokers: 3, controllers: 1, config: {offsets.topic.num.partitions: 1}}
topics: [{name: t, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]}]
producers: [{name: p, topic: t, client: kafkajs, rate: 70/s, record_size: 200 B, config: {retry.retries: 1}}]
faults: [{at: 2 s, kind: broker_pause, target: broker 1, duration: 45 s}]
`, bound{metricname.RecordsLostExpired, 1, 350})
}

// The election takes 7 to 10 s. The default retries last 0.3 s, and those of the patient producer 15 s.
func TestProducersKeepTheirOwnFailedSends(t *testing.T) {
	t.Parallel()
	checkBothModels(t, "sarama", `
duration: 25 s
cluster: {brokers: 3, controllers: 1, config: {offsets.topic.num.partitions: 1}}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers:
  - {name: patient, topic: t, client: sarama, rate: 10/s, record_size: 200 B, config: {Producer.Retry.Backoff: 5s}}
  - {name: hasty, topic: t, client: sarama, rate: 10/s, record_size: 200 B}
faults: [{at: 2 s, kind: broker_crash, target: leader of t-0}]
`, bound{"records.lost.expired{producer=patient}", 0, 0}, around("records.lost.expired{producer=hasty}", 85, 15))
}

// The shutdown takes milliseconds, but its effects on these producers come later.
func TestProducersSufferFromControlledShutdown(t *testing.T) {
	t.Parallel()
	const text = `
duration: 30 s
cluster: {brokers: 3, controllers: 1, config: {offsets.topic.num.partitions: 1}}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 50/s, record_size: 200 B, %s}]
faults: [{at: 2 s, kind: broker_stop, target: leader of t-0}]
`
	// The next refresh comes within 30 s, and within the first 0.5 s with a chance of 3 %. A backoff adds up to 1 s.
	checkBothModels(t,
		"timer", fmt.Sprintf(text,
			"client: kafka-go, config: {acks: all, BatchTimeout: 10ms, MaxAttempts: 100, Transport.MetadataTTL: 30s}"),
		bound{metricname.ProduceStall, 0.5, 31})
	// The first request to the old leader fails. The refresh after it takes at most 0.1 s, or 5 records.
	checkBothModels(t, "no retries", fmt.Sprintf(text, "client: kafka-python, config: {acks: all, retries: 0}"), bound{
		metricname.RecordsLostExpired, 0.01, 6,
	})
}

func TestEveryLibraryWorksWithEveryFeature(t *testing.T) {
	t.Parallel()
	const cluster = `
duration: 10 s
cluster: {brokers: 3, controllers: 1, config: {offsets.topic.num.partitions: 1}}
topics:
  - {name: a, partitions: 1, replication_factor: 1, assignment: [[2]]}
  - {name: b, partitions: 2, replication_factor: 2, assignment: [[1, 2], [2, 3]]}
`
	noneFail := bound{metricname.RecordsLostExpired, 0, 0}
	noneWait := bound{metricname.RecordsInFlightAtEnd, 0, 0}
	for _, library := range kafkaconfig.ClientLibraries {
		check := func(feature, text string, bounds ...bound) {
			checkBothModels(t, library.Name()+"/"+feature, cluster+strings.ReplaceAll(text, "LIBRARY", library.Name()),
				bounds...)
		}
		// The group outlasts the election, however few retries its library has.
		check("forward", `drain: 60 s
producers: [{name: p, topic: a, rate: 10/s, record_size: 200 B, keys: {count: 100}}, {name: g, config: {acks: 1}}]
consumers: [{group: g, topics: [a], client: LIBRARY, members: 1, processing: 1 ms, forward: b}]
faults: [{at: 2 s, kind: broker_crash, target: leader of b-0}]`, around(metricname.RecordsDelivered, 100, 0), noneFail,
			noneWait)
		if library != scenario.KafkaGo { // It has no transactions.
			check(
				"transactions",
				`producers: [{name: p, topic: b, client: LIBRARY, rate: 10/s, record_size: 200 B, transactions: {every: 1 s}}]
consumers: [{group: g, topics: [b], members: 1, processing: 1 ms, config: {isolation.level: read_committed}}]`,
				around(metricname.RecordsDelivered, 100, 0),
				noneFail,
				noneWait,
			)
		}
		check("service", `services: {api: {instances: 1, threads: 32, time: 1 ms, publishes: b}}
requests: [{name: r, to: api, rate: 10/s, timeout: 5 s}]
producers: [{name: api, client: LIBRARY, config: {acks: 1}}]`, around(metricname.RecordsAcked, 100, 0), bound{
			metricname.RequestsFailed, 0, 0,
		})
		// The quota allows 2 of the 50 records per second, for the run and the 11 s of the quota
		// window. The request that exceeds it can hold 1 MiB, or 105 more.
		check("quota", `drain: 0 s
producers: [{name: p, topic: a, client: LIBRARY, rate: 50/s, record_size: 10 KB, config: {acks: 1, producer_byte_rate: 20000}}]`,
			bound{metricname.RecordsAcked, 10, 150})
		// The 50 records that are due after the crash are lost, and so are the unsent ones, at most a second's worth.
		check("crash",
			`producers: [{name: p, topic: b, client: LIBRARY, rate: 10/s, record_size: 200 B, config: {acks: 1}}]
faults: [{at: 5 s, kind: producer_crash, target: p}]`, around(metricname.RecordsAcked, 45, 5),
			around(metricname.RecordsLostClientCrash, 55, 5))
	}
}

// Each of two instances has 2,800 sends waiting when the leader resumes, and so needs 34 ms per request of 30 records.
// The leader is deposed after 50 to 300 ms, so it acknowledges only a small part of the backlog of 5,600 records.
func TestPausedLeaderLosesLittleOfAnAIOKafkaBacklog(t *testing.T) {
	t.Parallel()
	checkBothModels(t, "keyed", `duration: 30 s
cluster: {brokers: 3, controllers: 1, leaders: balanced}
topics: [{name: t, partitions: 6, replication_factor: 3}]
producers:
  - {name: p, topic: t, client: aiokafka, instances: 2, rate: 1200/s, record_size: 1 KiB, keys: {count: 9999, skew: 0}}
faults: [{at: 5 s, kind: broker_pause, target: broker 1, duration: 14 s}]
`, bound{metricname.RecordsLostAcked, 90, 600})
}
