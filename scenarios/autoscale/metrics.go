package autoscale

import (
	"slices"
	"time"
)

// A ticker holds the period and the next due time of a recurring action.
type ticker struct{ nextDueAt, interval time.Duration }

// NextEvaluationAt implements that method of Scaler for a scaler that embeds a ticker.
func (t *ticker) NextEvaluationAt() time.Duration { return t.nextDueAt }

// advance returns the time that is due, and moves on by one interval.
func (t *ticker) advance() time.Duration {
	now := t.nextDueAt
	t.nextDueAt += t.interval
	return now
}

// advanceIfDue reports whether the ticker is due and, if it is, advances it by one interval.
func (t *ticker) advanceIfDue(now time.Duration) bool {
	if now < t.nextDueAt {
		return false
	}
	t.nextDueAt += t.interval
	return true
}

// A delayBuffer models metric collection delay: it returns each value only a fixed time after the
// value was stored.
type delayBuffer[T any] struct {
	delay   time.Duration
	history []timestamped[T] // stored values, oldest first; the first entry is the one that is currently returned
}

type timestamped[T any] struct {
	at    time.Duration
	value T
}

// pushAndReadDelayed stores the current value and returns the newest value that is at least d.delay
// old. It returns false if no value is old enough yet.
func (d *delayBuffer[T]) pushAndReadDelayed(now time.Duration, value T) (T, bool) {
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

// Names of the gauge metrics that are totals for the whole consumer group. They correspond to the
// per-member metrics lag and records_per_second.
const (
	metricTotalLag  = "total_lag"
	metricTotalRate = "total_rate"
)

// A gauge reads the metric that an autoscaler tracks. The metrics lag, records_per_second and cpu
// are per member; all others refer to the whole group.
type gauge struct {
	metricName      string
	cpuWhenBusy     float64 // value of the cpu metric for a member that uses all of its cores
	delayedReadings delayBuffer[float64]
}

// read returns the delayed value of the metric, or false if none is available.
func (g *gauge) read(now time.Duration, state *GroupState) (float64, bool) {
	ready := float64(state.ReadyMembers)
	// Report no value, because a per-member metric is undefined without a ready member.
	if state.ReadyMembers == 0 &&
		(g.metricName == "lag" || g.metricName == "records_per_second" || g.metricName == "cpu") {
		return 0, false
	}
	var value float64
	switch g.metricName {
	case metricTotalLag:
		value = committedLag(state.Partitions)
	case "lag":
		value = committedLag(state.Partitions) / ready
	case "max_lag":
		for i := range state.Partitions {
			value = max(value, committedLag(state.Partitions[i:i+1]))
		}
	case "average_lag":
		value = committedLag(state.Partitions) / float64(max(1, partitionCount(state.Partitions)))
	case "lag_time":
		value = state.OldestRecordAge.Seconds()
	case "records_per_second":
		value = state.ProcessedRecordsPerSecond / ready
	case metricTotalRate:
		value = state.ProcessedRecordsPerSecond
	case "cpu":
		value = state.CPUUtilization * g.cpuWhenBusy
	}
	return g.delayedReadings.pushAndReadDelayed(now, value)
}

// committedLag returns the total lag, in records, of the partitions that have a committed offset.
func committedLag(partitions []PartitionOffsets) float64 {
	sum := int64(0)
	for i := range partitions {
		if p := &partitions[i]; p.Committed != NotCommitted {
			sum += max(0, p.LogEnd-p.Committed)
		}
	}
	return float64(sum)
}

func newGauge(config *Config) gauge {
	return gauge{
		metricName: config.Metric, cpuWhenBusy: 1, delayedReadings: delayBuffer[float64]{delay: config.MetricDelay},
	}
}

// distantPast serves as the time of the last scaling action for a group that was never scaled.
const distantPast time.Duration = -1 << 62

// paramOrDefault returns the named parameter, or fallback if the scenario omits it.
func paramOrDefault(p map[string]float64, name string, fallback float64) float64 {
	if value, ok := p[name]; ok {
		return value
	}
	return fallback
}

func secondsToDuration(seconds float64) time.Duration {
	return time.Duration(seconds * float64(time.Second))
}
