package parse

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// judged has objectives on what a crash costs; on m5.large machines its 1,000 records/s of
// 1 KiB are no load.
const judged = `scenario: judged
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

// TestVerdictsThatWouldSayNothing: each change takes from an objective what it is judged by.
func TestVerdictsThatWouldSayNothing(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		set  string
		want string // in the only warning; "": there is none
	}{
		{"seed=2", ""},
		{"faults.0.at=9 s", "fault 1 (broker crash: broker 1) begins at 9 s, within the warm-up of 10 s"},
		{"faults.0.at=10 s", ""},
		{"faults.0.at=0 s", "within the warm-up"},
		{"faults.0={at: 0 s, kind: broker_stop, target: broker 1, duration: 30 s}", ""}, // it is its return that counts
		{"faults.0={at: 0 s, kind: slow_disk, target: broker 1, factor: 2}", ""},        // as it is when the figures begin
		{"faults.0={at: 0 s, kind: slow_disk, target: broker 1, factor: 2, duration: 5 s}", "within the warm-up"},
		{"producers.checkout.rate=0/s", "producer checkout writes nothing: its rate is 0"},
		{"producers.checkout.rate={shape: steps, steps: [{at: 0 s, rate: 0/s}, {at: 30 s, rate: 5/s}]}", ""},
		{"producers.checkout.topic=invoices", "group billing reads orders, to which nobody writes"},
		{"producers.checkout.config.acks=0", "records.lost.acked sees no loss of producer checkout"},
		{"producers.office.config.acks=0", ""}, // whose topic is not judged
		// 3 copies of 120,000/s · 1 KiB among 3 brokers are 123 MB/s, beside office's 1 MB/s; the disk sustains
		// 81.25 MB/s, and has saved 30 min at 131.07 MB/s: 49.82 · 30 / (123.9 − 81.25) = 35 min.
		{"producers.checkout.rate=120k/s", "it needs 124 MB/s of each broker's disk, which sustains 81 MB/s; that holds for about 35 min"},
		{"producers.checkout.rate=75k/s", ""},
		{"producers.checkout.rate={shape: diurnal, peak: 120k/s, peak_to_trough: 5}", ""}, // saved up at night
	} {
		var said []string
		for _, w := range mustParse(t, judged, c.set).Warnings {
			said = append(said, w.Message)
		}
		if all := strings.Join(said, "\n"); len(said) > 1 || (c.want == "") != (len(said) == 0) || !strings.Contains(all, c.want) {
			t.Errorf("%s: %q; want %q", c.set, said, c.want)
		}
	}
}

// TestExpectIsNoObjective: what a scenario expects of the model is read as an objective is, and
// changes neither its objectives nor its hash.
func TestExpectIsNoObjective(t *testing.T) {
	t.Parallel()
	without := mustParse(t, judged)
	with := mustParse(t, judged+"expect:\n  - max(produce.stall) < 16 s\n")
	if with.SHA256 != without.SHA256 || len(with.Objectives) != 1 || len(without.Expect) != 0 {
		t.Errorf("hash %s and %s, %d objectives", with.SHA256, without.SHA256, len(with.Objectives))
	}
	if len(with.Expect) != 1 || with.Expect[0].Aggregate != scenario.AggregateMax || with.Expect[0].Value != 16 {
		t.Errorf("expect: %+v", with.Expect)
	}
	if said := refused(t, judged+"expect:\n  - max(produce.stal) < 16 s\n"); !strings.Contains(said, "did you mean produce.stall?") {
		t.Errorf("%s", said)
	}
}
