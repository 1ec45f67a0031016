package batch

import (
	"fmt"
	"testing"
)

// TestUtilizationCoversOnlyTheLoadPeriod checks that the drain period does not dilute utilization,
// and that the peak is the utilization of the busiest second.
func TestUtilizationCoversOnlyTheLoadPeriod(t *testing.T) {
	t.Parallel()
	const text = `
scenario: utilization
duration: 10 s
drain: 2 min
warmup: 2 s
cluster: {brokers: 1, hardware: m5.large-gp3, config: {offsets.topic.replication.factor: 1}}
topics: [{name: events, partitions: 1, replication_factor: 1, config: {min.insync.replicas: 1}}]
producers:
  - name: app
    topic: events
    rate: {shape: steps, steps: [{at: 0 s, rate: 100/s}, {at: 6 s, rate: 2000/s}, {at: 8 s, rate: 100/s}]}
    record_size: 1 KiB
    config: {linger.ms: 0, batch.size: 0}
consumers: [{group: readers, topics: [events], members: 1, processing: {time: 0 s}, config: {session.timeout.ms: 120000}}]
faults: [{at: 1 s, kind: consumer_pause, target: member 1 of readers, duration: %s}]`
	run := func(pause string) runResult {
		spec := mustParse(t, fmt.Sprintf(text, pause))
		model, err := New(spec)
		if err != nil {
			t.Fatal(err)
		}
		rep, err := model.NewRunner().Run(t.Context(), 0)
		if err != nil {
			t.Fatal(err)
		}
		return runResult{t, rep}
	}
	short, long := run("10 s"), run("1 min")
	for _, name := range []string{"broker.utilization", "broker.utilization.peak", "broker.utilization{resource=cpu}"} {
		if a, b := short.metricValue(name), long.metricValue(name); a != b || !(a > 0) {
			t.Errorf("%s = %g, and %g when readers come a minute after the load", name, a, b)
		}
	}
	// During 2 of the 8 measured seconds, the load is twenty times as high as during the other 6.
	// The busiest second therefore has 20·8/(2·20 + 6) = 3.5 times the mean load. Poisson arrivals
	// add about 2 % of noise at 2,000 records.
	mean := short.metricValue("broker.utilization{resource=network}")
	peak := short.metricValue("broker.utilization.peak{resource=network}")
	if ratio := peak / mean; !(ratio >= 3.2 && ratio <= 3.8) {
		t.Errorf("the network is in use for %g of the time, and for %g of the busiest second", mean, peak)
	}
}
