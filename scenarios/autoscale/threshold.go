package autoscale

import "time"

// thresholdAutoscalerKind describes the rule-based scaling of Mantis (docs/operate/autoscalingstrategies.md).
var thresholdAutoscalerKind = Kind{
	Name: "threshold", SupportedMetrics: SupportedMetricNames, TargetConfigKey: "scale_up_above",
	ConfigKeys: []ConfigKey{
		newConfigKey("scale_up_above", MetricUnitValue,
			"scale up above this value per consumer, in the metric's unit", ""),
		newConfigKey("scale_down_below", MetricUnitValue,
			"scale down below this value per consumer, in the metric's unit", ""),
		newConfigKey("increment", IntValue, "number of consumers added per step", "1"),
		newConfigKey("decrement", IntValue, "number of consumers removed per step", "1"),
		newConfigKey("points", PositiveIntValue,
			"how many of the last of_points data points must cross the threshold", "1"),
		newConfigKey("of_points", PositiveIntValue, "number of recent data points to consider", "1"),
		newConfigKey("cooldown", DurationValue, "minimum time between two scaling actions", "300 s"),
		withOmitDefault(newConfigKey("cooldown_up", DurationValue,
			"minimum time between any scaling action and a scale-up (default: cooldown)", "")),
		withOmitDefault(newConfigKey("cooldown_down", DurationValue,
			"minimum time between any scaling action and a scale-down (default: cooldown)", "")),
	},
	newScaler: newThresholdScaler,
}

// thresholdScaler adds a fixed number of members when the metric is above one threshold, and
// removes a fixed number when it is below another (the rule-based scaling of Mantis,
// docs/operate/autoscalingstrategies.md).
type thresholdScaler struct {
	ticker
	metric                                 gauge
	scaleUpAbove, scaleDownBelow           float64
	minMembers, maxMembers                 int
	membersPerScaleUp, membersPerScaleDown int
	// number of recent metric samples that must cross a threshold to trigger scaling
	requiredThresholdCrossings int
	// ring buffers: whether each recent metric sample crossed the scale-up or scale-down threshold
	wasAboveThreshold, wasBelowThreshold []bool
	evaluationCount                      int
	// minimum time from the last scaling action, in either direction, to the next scale-up or scale-down
	scaleUpCooldown, scaleDownCooldown time.Duration
	lastScaledAt                       time.Duration // time of the last scaling action
}

func newThresholdScaler(config *Config, evaluationTicker ticker) Scaler {
	p := config.Parameters
	windowSize := max(1, int(p["points"]), int(p["of_points"]))
	return &thresholdScaler{
		ticker:                     evaluationTicker,
		metric:                     newGauge(config),
		minMembers:                 config.Min,
		maxMembers:                 config.Max,
		scaleUpAbove:               p["scale_up_above"],
		scaleDownBelow:             p["scale_down_below"],
		membersPerScaleUp:          int(p["increment"]),
		membersPerScaleDown:        int(p["decrement"]),
		requiredThresholdCrossings: int(p["points"]),
		wasAboveThreshold:          make([]bool, windowSize),
		wasBelowThreshold:          make([]bool, windowSize),
		scaleUpCooldown:            secondsToDuration(paramOrDefault(p, "cooldown_up", p["cooldown"])),
		scaleDownCooldown:          secondsToDuration(paramOrDefault(p, "cooldown_down", p["cooldown"])),
		lastScaledAt:               distantPast,
	}
}

func (t *thresholdScaler) Evaluate(state *GroupState) Decision {
	now := t.advance()
	n := state.RequestedMembers
	value, ok := t.metric.read(now, state)
	if !ok {
		return decisionWithoutMetric(n)
	}
	high, low := t.addMetricSample(value)
	d := Decision{Members: n, MetricValue: value, DesiredMembers: n, LimitedBy: WithinTolerance}
	cooldown := t.scaleUpCooldown
	hasEnoughPoints := high >= t.requiredThresholdCrossings
	switch {
	case value > t.scaleUpAbove:
		d.DesiredMembers = n + t.membersPerScaleUp
	case value < t.scaleDownBelow:
		d.DesiredMembers = max(0, n-t.membersPerScaleDown)
		cooldown = t.scaleDownCooldown
		hasEnoughPoints = low >= t.requiredThresholdCrossings
	default:
		return d
	}
	allowed := min(max(d.DesiredMembers, t.minMembers), t.maxMembers)
	switch {
	case !hasEnoughPoints:
		d.LimitedBy = WaitingForDataOrMembers
	case allowed == n && d.DesiredMembers > n:
		d.LimitedBy = AtMaximum
	case allowed == n:
		d.LimitedBy = AtMinimum
	case now < t.lastScaledAt+cooldown:
		d.LimitedBy = CoolingDown
	default:
		d.Members = allowed
		d.LimitedBy = clampReason(d.DesiredMembers, allowed)
		t.lastScaledAt = now
		clear(t.wasAboveThreshold) // Discard the metric history, because it was measured at the old group size.
		clear(t.wasBelowThreshold)
	}
	return d
}

// addMetricSample records whether a value crosses a threshold, and returns how many recent samples
// were above and below the thresholds.
func (t *thresholdScaler) addMetricSample(value float64) (high, low int) {
	i := t.evaluationCount % len(t.wasAboveThreshold)
	t.evaluationCount++
	t.wasAboveThreshold[i] = value > t.scaleUpAbove
	t.wasBelowThreshold[i] = value < t.scaleDownBelow
	for i := range t.wasAboveThreshold {
		if t.wasAboveThreshold[i] {
			high++
		}
		if t.wasBelowThreshold[i] {
			low++
		}
	}
	return high, low
}

// clampReason returns AtMaximum if the desired group size was lowered to the allowed size,
// AtMinimum if it was raised, and NotLimited if the two are equal.
func clampReason(desired, allowed int) LimitReason {
	switch {
	case allowed < desired:
		return AtMaximum
	case allowed > desired:
		return AtMinimum
	}
	return NotLimited
}
