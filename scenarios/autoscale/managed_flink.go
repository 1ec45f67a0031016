package autoscale

import "time"

// managedFlinkKind describes the autoscaler of Amazon Managed Service for Apache Flink, which has
// no settings (docs.aws.amazon.com, managed-flink, how-scaling-auto).
func managedFlinkKind() Kind {
	return Kind{Name: "managed_flink", Metrics: []string{"cpu"}, DefaultMetric: "cpu", newScaler: newManagedFlink}
}

// managedFlink doubles the group size after 15 minutes of high CPU usage, and halves it after six
// hours of very low usage.
type managedFlink struct {
	ticker                // one data point per minute
	metric                gauge
	min, max              int
	highStreak, lowStreak int // consecutive data points with high and with low CPU usage
}

func newManagedFlink(config *Config, c ticker) Scaler {
	c.interval = max(c.interval, time.Minute)
	return &managedFlink{ticker: c, metric: newGauge(config), min: config.Min, max: config.Max}
}

func (m *managedFlink) Next() time.Duration { return m.next }

func (m *managedFlink) Evaluate(v *GroupState) Decision {
	const (
		highCPU, highPoints = 0.75, 15
		lowCPU, lowPoints   = 0.10, 360
	)
	now, n := m.next, v.Members
	m.next += m.interval
	cpu, ok := m.metric.read(now, v)
	if !ok {
		return Decision{Members: n, DesiredMembers: n, LimitedBy: MetricUnavailable}
	}
	m.highStreak, m.lowStreak = m.highStreak+1, m.lowStreak+1
	if cpu < highCPU {
		m.highStreak = 0
	}
	if cpu >= lowCPU {
		m.lowStreak = 0
	}
	d := Decision{Members: n, MetricValue: cpu, DesiredMembers: n, LimitedBy: WithinTolerance}
	switch {
	case m.highStreak > 0:
		d.DesiredMembers = 2 * n
	case m.lowStreak > 0:
		d.DesiredMembers = (n + 1) / 2
	}
	allowed := min(max(d.DesiredMembers, m.min), m.max)
	switch {
	case d.DesiredMembers == n:
	case allowed == n:
		d.LimitedBy = clampReason(d.DesiredMembers, allowed)
	case m.highStreak < highPoints && m.lowStreak < lowPoints:
		d.LimitedBy = Waiting
	default:
		d.Members, d.LimitedBy, m.highStreak, m.lowStreak = allowed, clampReason(d.DesiredMembers, allowed), 0, 0
	}
	return d
}
