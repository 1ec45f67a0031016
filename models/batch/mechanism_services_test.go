package batch

import (
	"fmt"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim/stats"
)

// TestServiceCrashLosesBufferedRecords compares two services that crash. One responds as soon as
// its record is in the producer's buffer, and so loses records that it has already confirmed. The
// other waits for Kafka's acknowledgement, and loses no confirmed record.
func TestServiceCrashLosesBufferedRecords(t *testing.T) {
	t.Parallel()
	for answers, keeps := range map[string]bool{"buffered": false, "acknowledged": true} {
		o := testScenario{
			producersYAML: "  - {name: api, config: {linger.ms: 500}}\n",
			consumersYAML: "  - {group: readers, topics: [events], members: 1, processing: {time: 0.1 ms}}\n" +
				"services: {api: {instances: 2, threads: 200, time: 1 ms, publishes: events, answers: " + answers +
				"}}\n" +
				"requests: [{name: phones, to: api, rate: 200/s}]\n",
			faultsYAML: "  - {at: 5 s, kind: service_crash, target: instance 1 of api, duration: 5 s}\n",
			duration:   "12 s",
		}.newRunner(t).run(0)
		answered := o.metricValue("requests.answered")
		acked := o.metricValue("records.acked")
		if !(acked >= 1000) || (answered <= acked) != keeps {
			t.Errorf("%s: %.0f requests are answered, and %.0f records acknowledged", answers, answered, acked)
		}
	}
}

// TestConsumerProcessingWaitsForServiceCalls checks that a record is finished only when the called
// service has responded, and that a consumer processes one record per thread at a time.
func TestConsumerProcessingWaitsForServiceCalls(t *testing.T) {
	t.Parallel()
	ages := func(threads int) *stats.Sketch {
		o := testScenario{
			producersYAML: "  - {name: api, config: {linger.ms: 0}}\n",
			consumersYAML: fmt.Sprintf("  - {group: readers, topics: [events], members: 1, processing: {time: 0 s, "+
				"threads: %d, calls: [store, store]}}\n", threads) +
				"services: {api: {threads: 9, time: 0 s, publishes: events}, store: {threads: 9, time: 50 ms}}\n" +
				"requests: [{name: phones, to: api, rate: 15/s, arrivals: even}]\n", duration: "20 s",
		}.newRunner(t).run(0)
		if lost := o.metricValue("records.in_flight_at_end"); !(lost <= 0) {
			t.Errorf("%.0f records are not processed", lost)
		}
		return o.metricObservation("view.age").Distribution
	}
	if d := time.Duration(ages(4).Max()); d < 100*time.Millisecond || d > 300*time.Millisecond {
		t.Errorf("with a thread for each, records are done after %s; the store takes 100 ms, "+
			"and each of two polls before it as long", d)
	}
	// One thread processes 10 records per second, so the last of 300 waits for 10 s.
	if d := time.Duration(ages(1).Max()); d < 8*time.Second {
		t.Errorf("with one thread records are done after %s; they wait for each other", d)
	}
}

// TestFailedServiceCallFollowsFailurePolicy takes a service down for 3 s, during which 60 records
// arrive, and checks that on_failure determines what happens to them.
func TestFailedServiceCallFollowsFailurePolicy(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		rule                           string
		skipped, deadLettered, retried float64
	}{
		{"", 0, 0, 0},
		{", on_failure: skip", 60, 0, 0},
		{", on_failure: dead_letter", 0, 60, 0},
		{", on_failure: retry_topic, retries: {after: [4 s], then: skip}", 0, 0, 60},
		// Only about 35 records are dead-lettered, because the others are retried after the outage has ended.
		{", on_failure: retry_topic, retries: {after: [1 s], then: dead_letter}", 0, 35, 60},
		// Only the first record is skipped, because the second is retried after the outage has ended.
		{", on_failure: block, retries: {after: [2 s], then: skip}", 1, 0, 2},
	} {
		o := testScenario{
			producersYAML: "  - {name: api, config: {linger.ms: 0}}\n",
			consumersYAML: "  - {group: readers, topics: [events], members: 1, processing: {time: 0 s, calls: [store]" +
				c.rule + "}}\n" +
				"services: {api: {threads: 9, time: 0 s, publishes: events}, store: {threads: 9, time: 1 ms}}\n" +
				"requests: [{name: phones, to: api, rate: 20/s, arrivals: even}]\n",
			faultsYAML: "  - {at: 5 s, kind: service_crash, target: store, duration: 3 s}\n", duration: "12 s",
		}.newRunner(t).run(0)
		assertBetween(t, "records skipped"+c.rule, o.metricValue("records.lost.skipped"), c.skipped, c.skipped)
		assertBetween(t, "records delivered"+c.rule, o.metricValue("records.delivered"), 240-c.skipped, 240-c.skipped)
		if c.rule != "" {
			assertBetween(t, "dead letters"+c.rule, o.metricValue("records.dead_lettered"), c.deadLettered*0.85,
				c.deadLettered*1.15)
			assertBetween(t, "records retried"+c.rule, o.metricValue("records.retried"), c.retried, c.retried)
		}
	}
}
