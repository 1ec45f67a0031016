package autoscale

import "time"

// fixedKind describes an autoscaler that never scales and keeps the configured group size.
func fixedKind() Kind {
	return Kind{
		Name:      "fixed",
		newScaler: newFixedScaler,
	}
}

// fixedScaler keeps a consumer group at a constant size.
type fixedScaler struct {
	next, interval time.Duration
	members        int
}

func newFixedScaler(config *Config, c ticker) Scaler {
	return &fixedScaler{next: c.next, interval: c.interval, members: max(config.Min, 1)}
}

func (f *fixedScaler) Next() time.Duration { return f.next }

func (f *fixedScaler) Evaluate(v *GroupState) Decision {
	f.next += f.interval
	return Decision{Members: f.members, MetricValue: float64(v.Members), DesiredMembers: f.members}
}
