package agreement_test

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// outboxScenario generates 4,000 records. Its arguments are further keys of the relay, and the faults.
const outboxScenario = `scenario: outbox
duration: 40 s
drain: 60 s
runs: 1
cluster: {brokers: 3, racks: 3, controllers: 3, config: {offsets.topic.num.partitions: 1}}
topics: [{name: t, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: p, topic: t, rate: 100/s, arrivals: even, record_size: 200 B, source: outbox, %s}]
consumers: [{group: g, topics: [t], members: 1, processing: 0.01 ms, config: {isolation.level: read_committed}}]
faults: [%s]
`

func simulateOutbox(t *testing.T, model, text string) *result.Set {
	t.Helper()
	spec, problems := parse.Scenario("outbox.yaml", []byte(text), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	set, err := models.Simulate(t.Context(), spec, models.Options{Plane: model, Workers: 1, SamplesPerIncident: 1})
	if err != nil {
		t.Fatal(err)
	}
	return set
}

// checkLongestLatency checks the longest produce latency and, unless reason is empty, that it takes
// up most of that time.
func checkLongestLatency(t *testing.T, set *result.Set, low, high float64, reason wait.Reason) {
	t.Helper()
	if got := set.MaxOrZero("produce.latency"); !(low <= got && got <= high) {
		t.Errorf("the longest latency is %g s, want %g to %g s", got, low, high)
	}
	w := set.MeasuredWait("produce.latency{producer=p}", wait.Max)
	if reason != "" && (w == nil || !(w.Parts.Of(reason) > 0.75*w.Seconds)) {
		t.Errorf("the longest wait is %+v, want mostly %s", w, reason)
	}
}

// An outbox loses nothing. The first record of an outage waits for all of it, and those that the
// relay never sends are in flight.
func TestOutboxDelaysRecordsInsteadOfLosingThem(t *testing.T) {
	const (
		crash   = "{at: 10 s, kind: producer_crash, target: p, duration: 20 s}"
		twoDown = "{at: 10 s, kind: broker_stop, target: broker 1, duration: 20 s}, {at: 10 s, kind: broker_stop, " +
			"target: broker 2, duration: 20 s}"
		impatient = "config: {delivery.timeout.ms: 3000, request.timeout.ms: 1000, buffer.memory: 65536, " +
			"max.block.ms: 0}"
	)
	for _, c := range []struct {
		name, keys, faults string
		inFlight           float64
		// bounds of the longest latency in seconds; brokers need up to 15 s to start and catch up
		shortest, longest float64
		reason            wait.Reason
	}{
		{"crash", "client: java", crash, 0, 18, 21, wait.NoProducer},
		{"crash of franz-go", "client: franz-go, keys: {count: 100}", crash, 0, 18, 21, wait.NoProducer},
		{"crash of librdkafka", "client: librdkafka", crash, 0, 18, 22, wait.NoProducer},
		{"crash in a transaction", "transactions: {every: 500 ms}", crash, 0, 18, 21, wait.NoProducer},
		{"crash of four instances", "instances: 4", crash, 0, 18, 21, wait.NoProducer},
		// The other instance takes over, so records wait only for the lost leader's session of 9 s
		// and a request timeout.
		{
			"one of two zones", "instances: 2, zones: [1, 2], config: {request.timeout.ms: 3000}",
			"{at: 10 s, kind: rack_loss, target: rack 2, duration: 25 s}", 0, 0, 18, "",
		},
		{"no restart", "client: java", "{at: 10 s, kind: producer_crash, target: p}", 3000, 0, 1, ""},
		{
			"lost zone", "instances: 2, zones: [2]", "{at: 10 s, kind: rack_loss, target: rack 2, duration: 20 s}", 0,
			18, 25, wait.NoProducer,
		},
		{"expiry and a full buffer", impatient, twoDown, 0, 17, 36, ""},
		{"exhausted retries", "client: sarama, config: {Producer.RequiredAcks: WaitForAll}", twoDown, 0, 17, 36, ""},
	} {
		for _, model := range []string{modelname.Batch, modelname.Flow} {
			t.Run(c.name+"/"+model, func(t *testing.T) {
				t.Parallel()
				set := simulateOutbox(t, model, fmt.Sprintf(outboxScenario, c.keys, c.faults))
				// One record may be in the client at the moment of a crash.
				delivered := set.MeanOrZero("records.delivered")
				inFlight := set.MeanOrZero("records.in_flight_at_end")
				if !(delivered+inFlight == 4000 && math.Abs(inFlight-c.inFlight) <= 1) {
					t.Errorf("%g records are delivered and %g in flight, want 4,000 in all and %g in flight",
						delivered, inFlight, c.inFlight)
				}
				checkLongestLatency(t, set, c.shortest, c.longest, c.reason)
			})
		}
	}
}

// A crash repeats the records since the last checkpoint, whose time both models draw alike.
func TestOutboxRepeatsRecordsSinceItsCheckpoint(t *testing.T) {
	t.Parallel()
	text := fmt.Sprintf(outboxScenario, "checkpoint_interval: 10 s",
		"{at: 20 s, kind: producer_crash, target: p, duration: 5 s}")
	spec, _ := parse.Scenario("outbox.yaml", []byte(text), parse.Options{})
	timer := workload.NewCheckpointTimer(&spec.Producers[0], 0, rng.DeriveSeed(spec.Seed, 0))
	want := 100 * (20 - timer.Latest(20*time.Second).Seconds())
	for _, model := range []string{modelname.Batch, modelname.Flow} {
		set := simulateOutbox(t, model, text)
		for _, name := range []string{"records.duplicated.produced", "records.duplicated.consumed"} {
			// Up to two records are in the client.
			if got := set.MeanOrZero(name); !(want > 10 && math.Abs(got-want) <= 2) {
				t.Errorf("%s: %s is %g, want %g", model, name, got, want)
			}
		}
		if acked := set.MeanOrZero("records.acked"); acked != 4000 {
			t.Errorf("%s: %g records are acknowledged, want each of 4,000 once", model, acked)
		}
	}
}

// The 3,000 records of the 30 s before a failover go to the standby, so the standby lacks only what was not mirrored.
func TestOutboxFollowsAFailover(t *testing.T) {
	for _, location := range []string{"", "location: east, "} {
		t.Run(location, func(t *testing.T) {
			t.Parallel()
			set := simulateOutbox(t, modelname.Flow, `scenario: failover
duration: 2 min
runs: 1
clusters: {east: {brokers: 3}, west: {brokers: 3}}
links: [{between: [east, west], rtt: 60 ms}]
topics: [{name: t, cluster: east, partitions: 3, replication_factor: 3}, {name: t, cluster: west, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, cluster: east, `+location+
				`rate: 100/s, record_size: 200 B, source: outbox, standby: {topic: t, after: 30 s}}]
consumers:
  - {group: mm2, cluster: east, topics: [t], members: 1, processing: 0.01 ms, forward: {topic: t, cluster: west}}
  - {group: g, cluster: west, topics: [t], members: 1, processing: 0.01 ms}
faults: [{at: 1 min, kind: machine_loss, target: cluster east}]
`)
			// A mirror that keeps up is less than a second behind.
			missing := set.MeanOrZero("rpo.records")
			delivered := set.MeanOrZero("records.delivered")
			if !(missing < 100 && delivered > 11_900) {
				t.Errorf("the standby lacks %g records and %g are delivered, want less than 100 and nearly 12,000",
					missing, delivered)
			}
			checkLongestLatency(t, set, 27, 32, "")
		})
	}
}

// The age of a repeated record is due to the relay's checkpoint and its downtime, and not to its connection.
func TestLagOfRepeatedRecordsIsSpentInOutbox(t *testing.T) {
	t.Parallel()
	text := fmt.Sprintf(outboxScenario, "checkpoint_interval: 60 s",
		"{at: 20 s, kind: producer_crash, target: p, duration: 5 s}")
	// The backlog must last until the lag is sampled.
	text = strings.Replace(text, "processing: 0.01 ms", "processing: 0.2 ms", 1)
	for _, model := range []string{modelname.Batch, modelname.Flow} {
		w := simulateOutbox(t, model, text).MeasuredWait("lag.time{group=g}", wait.Max)
		if w == nil || !(w.Seconds >= 6) || !(w.Parts.Of(wait.NoProducer) >= 0.9*w.Seconds) {
			t.Errorf("%s: the peak lag is %+v, want more than the downtime, and nearly all of it in the outbox",
				model, w)
		}
	}
}
