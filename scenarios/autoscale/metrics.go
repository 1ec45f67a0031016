package autoscale

import (
	"slices"
	"time"
)

// A ticker holds the period and the next due time of a recurring action.
type ticker struct{ next, interval time.Duration }

// tick reports whether the ticker is due and, if it is, advances it by one interval.
func (c *ticker) tick(now time.Duration) bool {
	if now < c.next {
		return false
	}
	c.next += c.interval
	return true
}

// A delayBuffer makes each value visible a fixed time after it was read.
type delayBuffer[T any] struct {
	delay   time.Duration
	history []timestamped[T] // oldest first; the first entry is the visible one
}

type timestamped[T any] struct {
	at    time.Duration
	value T
}

// read stores the current value and returns the newest value that is at least d.delay old. It
// returns false if no value is old enough yet.
func (d *delayBuffer[T]) read(now time.Duration, value T) (T, bool) {
	if d.delay == 0 {
		return value, true
	}
	d.history = append(d.history, timestamped[T]{now, value})
	visible := 0
	for visible+1 < len(d.history) && d.history[visible+1].at <= now-d.delay {
		visible++
	}
	d.history = slices.Delete(d.history, 0, visible)
	return d.history[0].value, d.history[0].at <= now-d.delay
}

// Gauge metrics that are totals for the whole group. The corresponding metrics in a scenario are
// per member.
const (
	metricTotalLag  = "total_lag"
	metricTotalRate = "total_rate"
)

// A gauge reads the metric that an autoscaler tracks. The metrics lag, records_per_second and cpu
// are per member; all others refer to the whole group.
type gauge struct {
	metric      string
	cpuWhenBusy float64 // value of the cpu metric for a fully busy member
	readings    delayBuffer[float64]
}

// read returns the delayed value of the metric, or false if none is available.
func (g *gauge) read(now time.Duration, v *GroupState) (float64, bool) {
	ready := float64(v.ReadyMembers)
	if v.ReadyMembers == 0 && (g.metric == "lag" || g.metric == "records_per_second" || g.metric == "cpu") { // per-member metrics need a ready member
		return 0, false
	}
	var value float64
	switch g.metric {
	case metricTotalLag:
		value = committedLag(v.Partitions)
	case "lag":
		value = committedLag(v.Partitions) / ready
	case "max_lag":
		for i := range v.Partitions {
			value = max(value, committedLag(v.Partitions[i:i+1]))
		}
	case "average_lag":
		value = committedLag(v.Partitions) / float64(max(1, partitionCount(v.Partitions)))
	case "lag_time":
		value = v.LagTime.Seconds()
	case "records_per_second":
		value = v.ProcessedPerSecond / ready
	case metricTotalRate:
		value = v.ProcessedPerSecond
	case "cpu":
		value = v.Utilization * g.cpuWhenBusy
	}
	return g.readings.read(now, value)
}

// committedLag returns the total lag, in records, of the partitions that have a committed offset.
func committedLag(partitions []PartitionOffsets) float64 {
	sum := int64(0)
	for i := range partitions {
		if p := &partitions[i]; p.Committed != NotCommitted {
			sum += max(0, p.End-p.Committed)
		}
	}
	return float64(sum)
}

func newGauge(config *Config) gauge {
	return gauge{metric: config.Metric, cpuWhenBusy: 1, readings: delayBuffer[float64]{delay: config.MetricDelay}}
}

// distantPast serves as the time of the last scaling action for a group that was never scaled.
const distantPast time.Duration = -1 << 62

// paramOrDefault returns the named parameter, or fallback if the scenario omits it.
func paramOrDefault(p map[string]float64, name string, fallback float64) float64 {
	if v, ok := p[name]; ok {
		return v
	}
	return fallback
}

func secondsToDuration(seconds float64) time.Duration {
	return time.Duration(seconds * float64(time.Second))
}
