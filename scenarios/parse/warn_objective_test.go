package parse

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// objectivesScenario has an objective on the record loss in a broker crash. Its 1,000 records per
// second of 1 KiB are a negligible load for m5.large instances.
const objectivesScenario = `scenario: judged
duration: 1 min
warmup: 10 s
cluster: {brokers: 3, hardware: m5.large-gp3}
topics:
  - {name: orders, partitions: 3, replication_factor: 3}
  - {name: invoices, partitions: 3, replication_factor: 3}
producers:
  - {name: checkout, topic: orders, rate: 1000/s, record_size: 1 KiB, client: java}
  - {name: office, topic: invoices, rate: 1000/s, record_size: 1 KiB, client: java}
consumers:
  - {group: billing, topics: [orders], members: 1, processing: {time: 0.1 ms}}
faults:
  - {at: 20 s, kind: broker_crash, target: broker 1, duration: 10 s}
objectives:
  - records.lost.acked{topic=orders} == 0
`

// Each override that makes an objective meaningless must cause a warning.
func TestWarnsAboutObjectivesThatPassTrivially(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		set  string
		want diag.Kind // "" if no warning is expected
	}{
		{"seed=2", ""},
		{"faults.0.at=9 s", "fault_in_warmup"},
		{"faults.0.at=10 s", ""},
		{"faults.0.at=0 s", "fault_in_warmup"},
		// No warning, because the broker is still down when the warm-up ends.
		{"faults.0={at: 0 s, kind: broker_stop, target: broker 1, duration: 30 s}", ""},
		// No warning, because the disk is still slow when the warm-up ends.
		{"faults.0={at: 0 s, kind: slow_disk, target: broker 1, factor: 2}", ""},
		{"faults.0={at: 0 s, kind: slow_disk, target: broker 1, factor: 2, duration: 5 s}", "fault_in_warmup"},
		{"producers.checkout.rate=0/s", "producer_idle"},
		{"producers.checkout.rate={shape: steps, steps: [{at: 0 s, rate: 0/s}, {at: 30 s, rate: 5/s}]}", ""},
		{"producers.checkout.topic=invoices", "topic_not_written"},
		{"producers.checkout.config.acks=0", "objective_misses_losses"},
		{"producers.office.config.acks=0", ""}, // No warning, because no objective covers this producer's topic.
		// Three replicas of 120,000/s · 1 KiB on 3 brokers are 123 MB/s per broker, plus 1 MB/s
		// from the producer office. The disk sustains 81.25 MB/s and has credit for 30 min at
		// 131.07 MB/s, so the credit lasts 49.82 · 30 / (123.9 − 81.25) = 35 min.
		{"producers.checkout.rate=120k/s", "burst_credits_run_out"},
		{"producers.checkout.rate=75k/s", ""},
		// No warning, because the load exceeds the disk's sustained rate only around its peak.
		{"producers.checkout.rate={shape: diurnal, peak: 120k/s, peak_to_trough: 5}", ""},
	} {
		checkSingleWarning(t, messages, c.set, mustParse(t, objectivesScenario, c.set).Warnings, c.want)
	}
}

// The entries of expect: are parsed like objectives, but are kept separately and are not hashed.
func TestExpectKeyDoesNotChangeObjectivesOrHash(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	without := mustParse(t, objectivesScenario)
	with := mustParse(t, objectivesScenario+"expect:\n  - max(produce.stall) < 16 s\n")
	if with.SHA256 != without.SHA256 || len(with.Objectives) != 1 || len(without.Expectations) != 0 {
		t.Errorf("hash %s and %s, %d objectives", with.SHA256, without.SHA256, len(with.Objectives))
	}
	if len(with.Expectations) != 1 || with.Expectations[0].Aggregate != scenario.AggregateMax ||
		with.Expectations[0].Value != 16 {
		t.Errorf("expect: %+v", with.Expectations)
	}
	checkProblems(t, messages, "produce.stal",
		mustReject(t, objectivesScenario+"expect:\n  - max(produce.stal) < 16 s\n"))
}

func TestWarnsAboutUnreachableLimits(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		set  string
		want diag.Kind // "" if no warning is expected
	}{
		{"objectives.0=durability.acked.nines{period=year} >= 99.999", "percentage_as_nines"},
		{"objectives.0=durability.end_to_end.nines >= 100", "percentage_as_nines"},
		{"objectives.0=P(durability.acked.nines < 99.95) < 0.1", "percentage_as_nines"},
		{"objectives.0=P(durability.acked.nines < 1) < 0.1", ""},
		{"objectives.0=durability.acked.nines >= 11", ""},
		{"objectives.0=records.lost.acked < 99", ""},
		{"topics.orders.config.min.insync.replicas=4", "min_isr_capped"},
		{"topics.orders.config.min.insync.replicas=3", ""},
	} {
		checkSingleWarning(t, messages, c.set, mustParse(t, objectivesScenario, c.set).Warnings, c.want)
	}
}

func TestFractionAsNinesBlocksTheScenario(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, objective := range []string{
		"durability.acked.nines{period=year} >= 0.99999",
		"P(durability.acked.nines < 0.5) < 0.1",
	} {
		spec := mustParse(t, objectivesScenario, "objectives.0="+objective)
		checkProblems(t, messages, objective, spec.BlockingProblems())
	}
}

func TestSuggestsLagMetricsForNamesOfOtherTools(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, name := range []string{"consumer.lag", "kafka_consumergroup_lag"} {
		checkProblems(t, messages, name, mustReject(t, objectivesScenario+"  - max("+name+") < 100\n"))
	}
}
