package autoscale

import (
	"math"
	"time"
)

// targetTrackingKind describes target tracking in AWS Application Auto Scaling.
func targetTrackingKind() Kind {
	return Kind{
		Name: "target_tracking", Metrics: SupportedMetricNames(), TargetKey: "target",
		Keys: []Key{
			newKey("target", MetricValue, "for one member, with the metric's unit", ""),
			newKey("scale_out_cooldown", DurationValue, "300 s", "300 s"),
			newKey("scale_in_cooldown", DurationValue, "300 s", "300 s"),
			newKey("high_points", PositiveIntValue, "points above the target before members are added; 3", "3"),
			newKey("low_points", PositiveIntValue, "points below low_at before members are removed; 15", "15"),
			newKey("low_at", FractionValue, "share of the target below which a point is low; 0.9", "0.9"),
			omitDefault(newKey("point", IntervalValue, "how long the metric is averaged for a point; 1 min", "1 min")),
		},
		newScaler: newTargetTracking,
	}
}

// targetTracking keeps a per-member metric at a target, as AWS Application Auto Scaling does. A
// high alarm fires above the target and a low alarm some way below it. Each alarm requires several
// consecutive data points, which are one-minute averages.
type targetTracking struct {
	ticker
	metric                gauge
	min, max              int
	target, lowThreshold  float64 // lowThreshold is a fraction of the target
	highPoints, lowPoints int
	scaleOutCooldown      time.Duration
	scaleInCooldown       time.Duration

	pointTicker                   ticker        // fires when the current data point is complete
	sampleSum, sampleCount        float64       // samples in the current data point
	lastPoint                     float64       // value of the last complete data point
	highStreak, lowStreak         int           // consecutive high and low data points so far
	lastLimit                     LimitReason   // limit reason at the last complete data point
	nextScaleOutAt, nextScaleInAt time.Duration // when the scale-out and scale-in cooldowns end
	lastScaleOutStep              int           // size of the scale-out that began the current cooldown
}

func newTargetTracking(config *Config, c ticker) Scaler {
	p := config.Parameters
	return &targetTracking{
		ticker: c, metric: newGauge(config), min: config.Min, max: config.Max,
		target: config.Target, lowThreshold: p["low_at"], highPoints: int(p["high_points"]), lowPoints: int(p["low_points"]),
		scaleOutCooldown: secondsToDuration(p["scale_out_cooldown"]), scaleInCooldown: secondsToDuration(p["scale_in_cooldown"]),
		pointTicker: ticker{c.next, max(config.Interval, secondsToDuration(paramOrDefault(p, "point", 60)))},
	}
}

func (t *targetTracking) Next() time.Duration { return t.next }

func (t *targetTracking) Evaluate(v *GroupState) Decision {
	now, n := t.next, v.Members
	t.next += t.interval
	value, ok := t.metric.read(now, v)
	if ok {
		t.sampleSum, t.sampleCount = t.sampleSum+value, t.sampleCount+1
	}
	isPointComplete := t.pointTicker.tick(now)
	if !ok || isPointComplete && t.sampleCount == 0 {
		return Decision{Members: n, DesiredMembers: n, LimitedBy: MetricUnavailable}
	}
	// Starting members count toward the requested capacity, but not toward the metric.
	ready := min(v.ReadyMembers, n)
	if !isPointComplete { // alarms are evaluated once per data point
		return Decision{Members: n, MetricValue: t.lastPoint, DesiredMembers: t.desiredMembers(ready), LimitedBy: t.lastLimit}
	}
	t.finishDataPoint()
	d := t.evaluateAlarms(now, n, ready)
	t.lastLimit = d.LimitedBy
	return d
}

// desiredMembers returns the group size that the last data point calls for.
func (t *targetTracking) desiredMembers(ready int) int {
	return int(math.Ceil(float64(ready) * t.lastPoint / t.target))
}

// evaluateAlarms returns the decision that the high and low alarms make for the last data point.
func (t *targetTracking) evaluateAlarms(now time.Duration, n, ready int) Decision {
	d := Decision{Members: n, MetricValue: t.lastPoint, DesiredMembers: t.desiredMembers(ready), LimitedBy: WithinTolerance}
	allowed := min(max(d.DesiredMembers, t.min), t.max)
	switch {
	case t.lastPoint > t.target:
		// AWS "won't increase the desired capacity again unless either a larger scale out is
		// triggered or the cooldown period ends", and the first scale-out counts toward the second
		// (application-auto-scaling-target-tracking, Cooldown period).
		step := d.DesiredMembers - ready
		if now < t.nextScaleOutAt {
			allowed = min(n+step-t.lastScaleOutStep, t.max)
		}
		switch {
		case t.highStreak < t.highPoints || d.DesiredMembers <= n:
			d.LimitedBy = Waiting
		case n >= t.max:
			d.LimitedBy = AtMaximum
		case allowed <= n:
			d.LimitedBy = CoolingDown
		default:
			d.Members, d.LimitedBy = allowed, clampReason(d.DesiredMembers, allowed)
			if now < t.nextScaleOutAt && allowed < t.max {
				d.LimitedBy = CoolingDown
			}
			t.lastScaleOutStep = step
			t.nextScaleOutAt, t.nextScaleInAt = now+t.scaleOutCooldown, now+t.scaleOutCooldown // a scale-out replaces any scale-in cooldown
		}
	case t.lastPoint < t.lowThreshold*t.target:
		switch {
		case d.DesiredMembers >= n && ready == n: // the excess capacity is less than one member
		case t.lowStreak < t.lowPoints || ready < n:
			d.LimitedBy = Waiting
		case allowed >= n:
			d.LimitedBy = AtMinimum
		case now < t.nextScaleInAt:
			d.LimitedBy = CoolingDown
		default:
			d.Members, d.LimitedBy = allowed, clampReason(d.DesiredMembers, allowed)
			t.nextScaleInAt = now + t.scaleInCooldown
		}
	}
	return d
}

// finishDataPoint averages the samples of the current data point and updates the high and low
// streaks.
func (t *targetTracking) finishDataPoint() {
	t.lastPoint = t.sampleSum / t.sampleCount
	t.sampleSum, t.sampleCount = 0, 0
	t.highStreak, t.lowStreak = t.highStreak+1, t.lowStreak+1
	if t.lastPoint <= t.target {
		t.highStreak = 0
	}
	if t.lastPoint >= t.lowThreshold*t.target {
		t.lowStreak = 0
	}
}
