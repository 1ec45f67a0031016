package autoscale

import "time"

// fixedAutoscalerKind describes an autoscaler that never scales and keeps the configured group size.
var fixedAutoscalerKind = Kind{
	Name:      "fixed",
	newScaler: newFixedScaler,
}

// fixedScaler keeps a consumer group at a constant size.
type fixedScaler struct {
	nextEvaluationAt, interval time.Duration
	memberCount                int
}

func newFixedScaler(config *Config, evaluationTicker ticker) Scaler {
	return &fixedScaler{
		nextEvaluationAt: evaluationTicker.nextDueAt,
		interval:         evaluationTicker.interval,
		memberCount:      max(config.Min, 1),
	}
}

func (f *fixedScaler) NextEvaluationAt() time.Duration { return f.nextEvaluationAt }

func (f *fixedScaler) Evaluate(v *GroupState) Decision {
	f.nextEvaluationAt += f.interval
	return Decision{Members: f.memberCount, MetricValue: float64(v.RequestedMembers), DesiredMembers: f.memberCount}
}
