package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// A follower's high watermark is moved beyond its log end just after a full check. Its partition is idle, so
// no fetch repairs it.
func TestBrokenInvariantIsFoundInTime(t *testing.T) {
	t.Parallel()
	const idleScenario = `
scenario: idle
duration: 10 s
replications: 1
cluster: {brokers: 3, controllers: 1}
topics: [{name: events, partitions: 1, replication_factor: 3}, {name: idle, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: events, rate: 1/s, record_size: 100 B}]
`
	for _, c := range []struct {
		name   string
		change func(w *world, follower *replica)
		within time.Duration
	}{
		{"stable partition", func(*world, *replica) {}, maxTimeBetweenFullChecks},
		{
			"new metadata",
			func(w *world, _ *replica) { w.cluster.metrics.invariantCheckState.metadataOffset-- },
			metricSampleInterval,
		},
		{"outdated replica", func(w *world, follower *replica) {
			w.cluster.partitionStateOn(follower.broker, follower.partition).PartitionEpoch--
			w.checkInvariants()
		}, metricSampleInterval},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			w := runWorldUntil(t, idleScenario, time.Second)
			w.checkInvariants()
			follower := &w.cluster.replicas[w.topology.partitions[1].firstReplica+1]
			brokenAt := w.engine.Now()
			c.change(w, follower)
			follower.highWatermark++
			for !w.runFinished && w.dispatchNextEvent() {
			}
			if w.invariantViolation == nil || w.engine.Now() > brokenAt+sim.Time(c.within) {
				t.Errorf("the run ended %v later with the violation %v, want one within %v",
					w.engine.Now().Sub(brokenAt), w.invariantViolation, c.within)
			}
		})
	}
}
