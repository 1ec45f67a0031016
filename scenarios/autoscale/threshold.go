package autoscale

import "time"

// thresholdKind describes the rule-based scaling of Mantis (docs/operate/autoscalingstrategies.md).
func thresholdKind() Kind {
	return Kind{
		Name: "threshold", Metrics: SupportedMetricNames(), TargetKey: "scale_up_above",
		Keys: []Key{
			newKey("scale_up_above", MetricValue, "add members above this, of one member and with the metric's unit", ""),
			newKey("scale_down_below", MetricValue, "remove members below this, of one member and with the metric's unit", ""),
			newKey("increment", IntValue, "how many to add; 1", "1"),
			newKey("decrement", IntValue, "how many to remove; 1", "1"),
			newKey("points", PositiveIntValue, "how many of the last of_points must agree; 1", "1"),
			newKey("of_points", PositiveIntValue, "of how many; 1", "1"),
			newKey("cooldown", DurationValue, "after any change; 300 s", "300 s"),
			omitDefault(newKey("cooldown_up", DurationValue, "from any change until members are added; cooldown", "")),
			omitDefault(newKey("cooldown_down", DurationValue, "from any change until members are removed; cooldown", "")),
		},
		newScaler: newThresholdScaler,
	}
}

// thresholdScaler adds a fixed number of members when the metric is above one threshold, and
// removes a fixed number when it is below another (the rule-based scaling of Mantis,
// docs/operate/autoscalingstrategies.md).
type thresholdScaler struct {
	ticker
	metric                       gauge
	scaleUpAbove, scaleDownBelow float64
	min, max                     int
	increment, decrement         int
	requiredPoints               int    // how many recent samples must cross a threshold
	wasAbove, wasBelow           []bool // ring buffers of the recent samples
	evaluations                  int
	cooldownUp, cooldownDown     time.Duration // measured from the last scaling action in either direction
	lastScaledAt                 time.Duration // time of the last scaling action
}

func newThresholdScaler(config *Config, c ticker) Scaler {
	p := config.Parameters
	windowSize := max(1, int(p["points"]), int(p["of_points"]))
	return &thresholdScaler{
		ticker: c, metric: newGauge(config), min: config.Min, max: config.Max,
		scaleUpAbove: p["scale_up_above"], scaleDownBelow: p["scale_down_below"],
		increment: int(p["increment"]), decrement: int(p["decrement"]),
		requiredPoints: int(p["points"]), wasAbove: make([]bool, windowSize), wasBelow: make([]bool, windowSize),
		cooldownUp: secondsToDuration(paramOrDefault(p, "cooldown_up", p["cooldown"])), cooldownDown: secondsToDuration(paramOrDefault(p, "cooldown_down", p["cooldown"])),
		lastScaledAt: distantPast,
	}
}

func (t *thresholdScaler) Next() time.Duration { return t.next }

func (t *thresholdScaler) Evaluate(v *GroupState) Decision {
	now, n := t.next, v.Members
	t.next += t.interval
	value, ok := t.metric.read(now, v)
	if !ok {
		return Decision{Members: n, DesiredMembers: n, LimitedBy: MetricUnavailable}
	}
	high, low := t.recordSample(value)
	d := Decision{Members: n, MetricValue: value, DesiredMembers: n, LimitedBy: WithinTolerance}
	cooldown, hasEnoughPoints := t.cooldownUp, high >= t.requiredPoints
	switch {
	case value > t.scaleUpAbove:
		d.DesiredMembers = n + t.increment
	case value < t.scaleDownBelow:
		d.DesiredMembers = max(0, n-t.decrement)
		cooldown, hasEnoughPoints = t.cooldownDown, low >= t.requiredPoints
	default:
		return d
	}
	allowed := min(max(d.DesiredMembers, t.min), t.max)
	switch {
	case !hasEnoughPoints:
		d.LimitedBy = Waiting
	case allowed == n && d.DesiredMembers > n:
		d.LimitedBy = AtMaximum
	case allowed == n:
		d.LimitedBy = AtMinimum
	case now < t.lastScaledAt+cooldown:
		d.LimitedBy = CoolingDown
	default:
		d.Members, d.LimitedBy, t.lastScaledAt = allowed, clampReason(d.DesiredMembers, allowed), now
		clear(t.wasAbove) // the samples refer to the old group size
		clear(t.wasBelow)
	}
	return d
}

// recordSample records whether a value crosses a threshold, and returns how many recent samples
// were above and below the thresholds.
func (t *thresholdScaler) recordSample(value float64) (high, low int) {
	i := t.evaluations % len(t.wasAbove)
	t.evaluations++
	t.wasAbove[i], t.wasBelow[i] = value > t.scaleUpAbove, value < t.scaleDownBelow
	for i := range t.wasAbove {
		if t.wasAbove[i] {
			high++
		}
		if t.wasBelow[i] {
			low++
		}
	}
	return high, low
}

// clampReason returns the bound, if any, that changed the desired size into the allowed size.
func clampReason(desired, allowed int) LimitReason {
	switch {
	case allowed < desired:
		return AtMaximum
	case allowed > desired:
		return AtMinimum
	}
	return NotLimited
}
