package plan

import (
	"time"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// keptAtOnce is the most records of a curve that are kept at once when each is deleted after
// window: those of the worst stretch of that length. Where the curve is shorter, it is
// taken to go on as it was: a day's records are kept at their mean rate for a week, however
// high the peak.
func keptAtOnce(c *workload.Curve, window time.Duration) float64 {
	end := c.End()
	if window >= end.Sub(0) {
		return c.Integral(end) * window.Seconds() / end.Seconds()
	}
	// On a smooth curve a step of a thousandth misses less than a millionth of the peak.
	const steps = 1000
	most := 0.0
	for i := range steps + 1 {
		from := sim.Time(float64(end.Sub(0)-window) * float64(i) / steps)
		most = max(most, c.Integral(from.Add(window))-c.Integral(from))
	}
	return most
}

// keptOf is how much of a topic's records is kept at once, one copy of it.
func keptOf(spec *scenario.Spec, topic int) unit.Bytes {
	t := &spec.Topics[topic]
	bytes := 0.0
	for _, in := range spec.Inflows(topic) {
		records := workload.NewCurve(in.Producer.Rate, spec.Duration)
		n := records.Integral(records.End())
		if t.Config.RetentionTime != scenario.Forever {
			n = keptAtOnce(records, t.Config.RetentionTime)
		}
		bytes += n * in.RecordSize * in.Share
	}
	if t.Config.RetentionBytes != scenario.Unbounded {
		bytes = min(bytes, float64(t.Config.RetentionBytes)*float64(t.Partitions))
	}
	return unit.Bytes(bytes)
}
