package autoscale

import (
	"math"
	"time"
)

// targetTrackingAutoscalerKind describes target tracking in AWS Application Auto Scaling.
var targetTrackingAutoscalerKind = Kind{
	Name: "target_tracking", SupportedMetrics: SupportedMetricNames, TargetConfigKey: "target",
	ConfigKeys: []ConfigKey{
		newConfigKey("target", MetricUnitValue, "target value per consumer, in the metric's unit", ""),
		newConfigKey("scale_out_cooldown", DurationValue, "cooldown after adding consumers", "300 s"),
		newConfigKey("scale_in_cooldown", DurationValue, "cooldown after removing consumers", "300 s"),
		newConfigKey("high_points", PositiveIntValue,
			"consecutive data points above the target that trigger a scale-out", "3"),
		newConfigKey("low_points", PositiveIntValue,
			"consecutive data points below low_at that trigger a scale-in", "15"),
		newConfigKey("low_at", FractionValue, "fraction of the target below which a data point counts as low", "0.9"),
		withOmitDefault(newConfigKey("point", IntervalValue, "period over which each data point is averaged", "1 min")),
	},
	newScaler: newTargetTrackingScaler,
}

// targetTrackingScaler keeps a per-member metric at a target, as AWS Application Auto Scaling does. A
// high alarm fires above the target and a low alarm some way below it. Each alarm requires several
// consecutive data points, which are one-minute averages.
type targetTrackingScaler struct {
	ticker
	metric                 gauge
	minMembers, maxMembers int
	// target of the metric, and the fraction of that target below which the scale-in alarm fires
	targetValue, lowAlarmFraction                 float64
	dataPointsForHighAlarm, dataPointsForLowAlarm int
	scaleOutCooldown                              time.Duration
	scaleInCooldown                               time.Duration

	// fires at the end of each period over which the metric is averaged into a data point
	dataPointTicker ticker
	// sum and number of the metric samples in the current data point
	metricSampleSum, metricSampleCount                  float64
	lastDataPoint                                       float64 // value of the last complete data point
	consecutiveHighDataPoints, consecutiveLowDataPoints int     // consecutive high and low data points so far
	// what limited the scaling decision at the last complete data point
	lastLimitReason               LimitReason
	nextScaleOutAt, nextScaleInAt time.Duration // when the scale-out and scale-in cooldowns end
	// number of members added by the scale-out that began the current cooldown
	membersAddedByLastScaleOut int
}

func newTargetTrackingScaler(config *Config, evaluationTicker ticker) Scaler {
	p := config.Parameters
	return &targetTrackingScaler{
		ticker:                 evaluationTicker,
		metric:                 newGauge(config),
		minMembers:             config.Min,
		maxMembers:             config.Max,
		targetValue:            config.Target,
		lowAlarmFraction:       p["low_at"],
		dataPointsForHighAlarm: int(p["high_points"]),
		dataPointsForLowAlarm:  int(p["low_points"]),
		scaleOutCooldown:       secondsToDuration(p["scale_out_cooldown"]),
		scaleInCooldown:        secondsToDuration(p["scale_in_cooldown"]),
		dataPointTicker: ticker{
			evaluationTicker.nextDueAt, max(config.Interval, secondsToDuration(paramOrDefault(p, "point", 60))),
		},
	}
}

func (t *targetTrackingScaler) Evaluate(state *GroupState) Decision {
	now := t.advance()
	n := state.RequestedMembers
	value, ok := t.metric.read(now, state)
	if ok {
		t.metricSampleSum += value
		t.metricSampleCount++
	}
	isPointComplete := t.dataPointTicker.advanceIfDue(now)
	if !ok || (isPointComplete && t.metricSampleCount == 0) {
		return decisionWithoutMetric(n)
	}
	// Base the desired size on the ready members, because members that are still starting do not
	// contribute to the metric.
	ready := min(state.ReadyMembers, n)
	if !isPointComplete { // Keep the group size, because the alarms are evaluated only when a data point is complete.
		return Decision{
			Members:        n,
			MetricValue:    t.lastDataPoint,
			DesiredMembers: t.desiredMembers(ready),
			LimitedBy:      t.lastLimitReason,
		}
	}
	t.finishDataPoint()
	d := t.evaluateAlarms(now, n, ready)
	t.lastLimitReason = d.LimitedBy
	return d
}

// desiredMembers returns the group size that the last data point calls for.
func (t *targetTrackingScaler) desiredMembers(ready int) int {
	return int(math.Ceil(float64(ready) * t.lastDataPoint / t.targetValue))
}

// evaluateAlarms returns the decision that the high and low alarms make for the last data point.
func (t *targetTrackingScaler) evaluateAlarms(now time.Duration, n, ready int) Decision {
	d := Decision{
		Members: n, MetricValue: t.lastDataPoint, DesiredMembers: t.desiredMembers(ready), LimitedBy: WithinTolerance,
	}
	allowed := min(max(d.DesiredMembers, t.minMembers), t.maxMembers)
	switch {
	case t.lastDataPoint > t.targetValue:
		// During the cooldown, add only the members that exceed the previous scale-out. AWS "won't
		// increase the desired capacity again unless either a larger scale out is triggered or the
		// cooldown period ends" (application-auto-scaling-target-tracking, Cooldown period).
		step := d.DesiredMembers - ready
		if now < t.nextScaleOutAt {
			allowed = min(n+step-t.membersAddedByLastScaleOut, t.maxMembers)
		}
		switch {
		case t.consecutiveHighDataPoints < t.dataPointsForHighAlarm || d.DesiredMembers <= n:
			d.LimitedBy = WaitingForDataOrMembers
		case n >= t.maxMembers:
			d.LimitedBy = AtMaximum
		case allowed <= n:
			d.LimitedBy = CoolingDown
		default:
			d.Members = allowed
			d.LimitedBy = clampReason(d.DesiredMembers, allowed)
			if now < t.nextScaleOutAt && allowed < t.maxMembers {
				d.LimitedBy = CoolingDown
			}
			t.membersAddedByLastScaleOut = step
			// Start the scale-out cooldown, which also replaces any running scale-in cooldown.
			t.nextScaleOutAt = now + t.scaleOutCooldown
			t.nextScaleInAt = now + t.scaleOutCooldown
		}
	case t.lastDataPoint < t.lowAlarmFraction*t.targetValue:
		switch {
		case d.DesiredMembers >= n && ready == n:
			// Keep the group size, because the excess capacity is less than one member.
		case t.consecutiveLowDataPoints < t.dataPointsForLowAlarm || ready < n:
			d.LimitedBy = WaitingForDataOrMembers
		case allowed >= n:
			d.LimitedBy = AtMinimum
		case now < t.nextScaleInAt:
			d.LimitedBy = CoolingDown
		default:
			d.Members = allowed
			d.LimitedBy = clampReason(d.DesiredMembers, allowed)
			t.nextScaleInAt = now + t.scaleInCooldown
		}
	}
	return d
}

// finishDataPoint averages the metric samples of the current data point, and updates the counts of
// consecutive high and low data points.
func (t *targetTrackingScaler) finishDataPoint() {
	t.lastDataPoint = t.metricSampleSum / t.metricSampleCount
	t.metricSampleSum = 0
	t.metricSampleCount = 0
	t.consecutiveHighDataPoints++
	t.consecutiveLowDataPoints++
	if t.lastDataPoint <= t.targetValue {
		t.consecutiveHighDataPoints = 0
	}
	if t.lastDataPoint >= t.lowAlarmFraction*t.targetValue {
		t.consecutiveLowDataPoints = 0
	}
}
