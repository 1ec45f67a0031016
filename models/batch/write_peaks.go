package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
)

// minMeteredLatency is the produce latency from which a producer's peak is measured without an objective. A healthy
// write therefore costs one comparison.
const minMeteredLatency = 100 * time.Millisecond

// observeSlowWrite records the wait of the oldest record of a batch that has just been acknowledged, if it is a peak.
func (c *cluster) observeSlowWrite(now sim.Time, producer int, b *batchState) {
	r := b.firstRecord
	for r >= 0 && c.records[r].last < c.metrics.warmupEnd {
		r = c.records[r].nextInBatch
	}
	if r < 0 {
		return
	}
	createdAt := c.records[r].at(c.records[r].countBefore(c.metrics.warmupEnd))
	if now.Sub(createdAt) < minMeteredLatency || c.explainsOnlyStalls() {
		return
	}
	if c.writes.peakLatencies == nil {
		c.writes.peakLatencies = make(waitMeters, len(c.topology.spec.Producers))
	}
	meters := c.writes.peakLatencies[producer : producer+1]
	if meters[0] == nil {
		meters[0] = &waitMeter{}
	}
	if meters.sample(createdAt, now) {
		c.observeLatency(meters, b, createdAt)
	}
}

// explainSlowWrites returns the waits behind the peak latencies of the producers that are slow or lose records.
func (c *cluster) explainSlowWrites(observations []result.Observation) []wait.Wait {
	if c.writes.peakLatencies == nil {
		return nil
	}
	return result.ExplainSlowWrites(c.topology.originalSpec, observations,
		func(i int, metric string, figure float64) (wait.Wait, bool) {
			m := c.writes.peakLatencies[i]
			if m == nil {
				return wait.Wait{}, false
			}
			m.ExtendTo(timeSinceScenarioStart(c.engine.Now()))
			return m.Explain(metric, wait.Max, figure)
		})
}
