package sizing

import (
	"time"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// maxRetainedRecords returns the most records that are retained at once, given the retention time
// window. This is the record count of the busiest interval of that length. As in a simulation, the time
// before the scenario has the mean rate without bursts. For example, a one-day curve with a week's
// retention is counted at its mean rate, however high its peak.
func maxRetainedRecords(rate *scenario.RateCurve, duration, window time.Duration) float64 {
	c := workload.NewCurve(*rate, duration)
	prior := rate.MeanRate(0, duration)
	end := c.End()
	most := prior * window.Seconds()
	if window >= duration {
		return max(most, c.Integral(end)+float64(prior*(window-duration).Seconds()))
	}
	// Try 1000 window positions. On a smooth curve, that misses the maximum by less than one
	// millionth.
	const steps = 1000
	for i := range steps + 1 {
		from := sim.Time(float64(end.Sub(0)-window) * float64(i) / steps)
		most = max(most, c.Integral(from.Add(window))-c.Integral(from))
	}
	return most
}

// retainedBytes returns the most bytes of a topic that are retained at once, before replication.
func retainedBytes(spec *scenario.Spec, topic int) unit.Bytes {
	if spec.IsCleaned(topic) {
		return compactedBytes(spec, topic)
	}
	t := &spec.Topics[topic]
	bytes := 0.0
	for _, in := range spec.TopicInflows(topic) {
		window := t.Config.RetentionTime
		if window == scenario.Forever {
			window = spec.Duration
		}
		n := maxRetainedRecords(&in.Producer.Rate, spec.Duration, window)
		bytes += n * in.MeanRecordBytes * in.RecordFraction
	}
	if t.Config.RetentionBytes != scenario.Unbounded {
		bytes = min(bytes, float64(t.Config.RetentionBytes)*float64(t.Partitions))
	}
	return unit.Bytes(bytes)
}
