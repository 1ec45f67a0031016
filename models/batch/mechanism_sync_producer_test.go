package batch

import (
	"fmt"
	"testing"
)

// syncProducerYAML returns the YAML for a producer whose instances send each record only after the
// previous one is acknowledged.
func syncProducerYAML(instances int, config string) string {
	return fmt.Sprintf("  - {name: p, topic: events, arrivals: after_ack, instances: %d, record_size: 100 B, "+
		"client: java, config: {%s}}\n", instances, config)
}

// TestSyncProducerThroughputFollowsLittlesLaw checks that throughput equals the number of instances
// divided by the latency, since each instance has one record in flight.
func TestSyncProducerThroughputFollowsLittlesLaw(t *testing.T) {
	for _, x := range []struct{ instances, linger int }{{1, 0}, {1, 5}, {4, 5}} {
		o := testScenario{
			producersYAML: syncProducerYAML(x.instances, fmt.Sprint("linger.ms: ", x.linger)), warmup: "0 s",
		}.newRunner(t).run(0)
		latency := o.metricObservation("produce.latency").Distribution.Mean() / 1e9
		// Allow 1 %, because Little's law holds exactly except for each producer instance's last
		// record and the resolution of the latency histogram.
		assertBetween(t, fmt.Sprint(x, ": speed × latency ÷ instances"),
			o.metricValue("produce.rate")*latency/float64(x.instances), 0.99, 1.01)
		assertBetween(t, fmt.Sprint(x, ": latency in ms"), 1000*latency, float64(x.linger), float64(x.linger)+5)
	}
}

// TestSyncProducerIsCappedAtConfiguredRate checks that a synchronous producer with fast
// acknowledgements reaches its configured rate but does not exceed it.
func TestSyncProducerIsCappedAtConfiguredRate(t *testing.T) {
	producer := "  - {name: p, topic: events, arrivals: after_ack, instances: 4, rate: 100/s, record_size: 100 B, " +
		"config: {linger.ms: 0}}\n"
	o := testScenario{producersYAML: producer}.newRunner(t).run(0)
	// Allow 10 %, because the standard error of a count of 3,000 records is 2 %.
	assertBetween(t, "records a second", o.metricValue("produce.rate"), 90, 110)
}

// TestSyncProducerResumesAfterExpiryOrRestart checks that a synchronous producer continues after a
// record expires and after its process restarts, and sends nothing while it is down.
func TestSyncProducerResumesAfterExpiryOrRestart(t *testing.T) {
	for _, x := range []struct{ name, config, fault string }{
		{
			"given up", "linger.ms: 0, request.timeout.ms: 1000, delivery.timeout.ms: 2000",
			"{at: 10 s, kind: partition, between: [[clients], [broker 1, broker 2, broker 3]], duration: 10 s}",
		},
		{"died", "linger.ms: 0", "{at: 10 s, kind: producer_crash, target: producer p, duration: 10 s}"},
	} {
		a := testScenario{producersYAML: syncProducerYAML(1, x.config)}
		healthy := a.newRunner(t).run(0).metricValue("produce.rate")
		a.faultsYAML = "  - " + x.fault + "\n"
		assertBetween(t, x.name+": the share of records that 20 s of 30 leave",
			a.newRunner(t).run(0).metricValue("produce.rate")/healthy, 0.5, 0.7)
	}
}
