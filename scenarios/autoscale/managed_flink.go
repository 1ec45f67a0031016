package autoscale

import "time"

// managedFlinkAutoscalerKind describes the autoscaler of Amazon Managed Service for Apache Flink, which has
// no settings (docs.aws.amazon.com, managed-flink, how-scaling-auto).
var managedFlinkAutoscalerKind = Kind{
	Name:             "managed_flink",
	SupportedMetrics: []string{"cpu"},
	DefaultMetric:    "cpu",
	newScaler:        newManagedFlinkScaler,
}

// managedFlinkScaler doubles the group size after 15 minutes of high CPU usage, and halves it after six
// hours of very low usage.
type managedFlinkScaler struct {
	// schedules the evaluations, at most one per minute; each yields one CPU data point
	ticker
	cpuGauge                                          gauge
	minMembers, maxMembers                            int
	consecutiveHighCPUPoints, consecutiveLowCPUPoints int // consecutive data points with high and with low CPU usage
}

func newManagedFlinkScaler(config *Config, evaluationTicker ticker) Scaler {
	evaluationTicker.interval = max(evaluationTicker.interval, time.Minute)
	return &managedFlinkScaler{
		ticker: evaluationTicker, cpuGauge: newGauge(config), minMembers: config.Min, maxMembers: config.Max,
	}
}

func (m *managedFlinkScaler) Evaluate(state *GroupState) Decision {
	const (
		highCPU, highPoints = 0.75, 15
		lowCPU, lowPoints   = 0.10, 360
	)
	now := m.advance()
	n := state.RequestedMembers
	cpu, ok := m.cpuGauge.read(now, state)
	if !ok {
		return decisionWithoutMetric(n)
	}
	m.consecutiveHighCPUPoints++
	m.consecutiveLowCPUPoints++
	if cpu < highCPU {
		m.consecutiveHighCPUPoints = 0
	}
	if cpu >= lowCPU {
		m.consecutiveLowCPUPoints = 0
	}
	d := Decision{Members: n, MetricValue: cpu, DesiredMembers: n, LimitedBy: WithinTolerance}
	switch {
	case m.consecutiveHighCPUPoints > 0:
		d.DesiredMembers = 2 * n
	case m.consecutiveLowCPUPoints > 0:
		d.DesiredMembers = (n + 1) / 2
	}
	allowed := min(max(d.DesiredMembers, m.minMembers), m.maxMembers)
	switch {
	case d.DesiredMembers == n:
	case allowed == n:
		d.LimitedBy = clampReason(d.DesiredMembers, allowed)
	case m.consecutiveHighCPUPoints < highPoints && m.consecutiveLowCPUPoints < lowPoints:
		d.LimitedBy = WaitingForDataOrMembers
	default:
		d.Members = allowed
		d.LimitedBy = clampReason(d.DesiredMembers, allowed)
		m.consecutiveHighCPUPoints = 0
		m.consecutiveLowCPUPoints = 0
	}
	return d
}
