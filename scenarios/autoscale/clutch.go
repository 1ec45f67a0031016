package autoscale

import (
	"math"
	"time"
)

// clutchKind describes Clutch, the CPU-based autoscaler of Mantis (Netflix/mantis,
// io.mantisrx.control.clutch).
func clutchKind() Kind {
	return Kind{
		Name: "clutch", Metrics: []string{"cpu"}, DefaultMetric: "cpu", TargetKey: "set_point", UsesOffsets: true,
		Keys: []Key{
			newKey("set_point", FractionValue, "of the resource used; 60 %", "60 %"),
			newKey("rope_low", FractionValue, "below the set point without error; 0 %", "0 %"),
			newKey("rope_high", FractionValue, "above the set point without error; 25 %", "25 %"),
			newKey("kp", NumberValue, "gain of the error in percent; 0.01", "0.01"),
			newKey("kd", NumberValue, "gain of its change; 0.01", "0.01"),
			newKey("max_adjustment", NumberValue, "limit of the correction for lag in members; 10", "10"),
			newKey("cooldown", DurationValue, "after any change; 300 s", "300 s"),
		},
		newScaler: newClutch,
	}
}

// clutch is the CPU-based autoscaler of Mantis. It integrates the output of a PD controller into a
// group size and adds a correction for the backlog (Netflix/mantis, io.mantisrx.control.clutch).
type clutch struct {
	ticker
	min, max          int
	setPoint          float64 // target CPU usage in percent, the unit of ropeLow and ropeHigh too
	ropeLow, ropeHigh float64
	kp, kd            float64
	maxAdjustment     float64 // most members that a backlog adds per evaluation
	cooldown          time.Duration

	readings      delayBuffer[clutchReading]
	backlog       backlogEstimator
	desiredSize   float64 // controller output in members; 0 before the first evaluation
	lastError     float64 // control error at the previous evaluation
	lagCorrection float64 // extra members to work off the backlog
	lastScaledAt  time.Duration
	actions       []timestamped[int] // +1 for each scale-up, -1 for each scale-down
	gain          float64
	gainTicker    ticker // fires when the gain is recomputed
}

func newClutch(config *Config, c ticker) Scaler {
	p := config.Parameters
	return &clutch{
		ticker: c, min: config.Min, max: config.Max, setPoint: 100 * p["set_point"], ropeLow: 100 * p["rope_low"], ropeHigh: 100 * p["rope_high"],
		kp: p["kp"], kd: p["kd"], maxAdjustment: p["max_adjustment"], cooldown: secondsToDuration(p["cooldown"]),
		readings: delayBuffer[clutchReading]{delay: config.MetricDelay}, lastScaledAt: distantPast, gainTicker: ticker{c.next, time.Minute},
	}
}

type clutchReading struct {
	cpuPercent       float64 // CPU usage of a member, 0 to 100
	lagMemberSeconds float64 // members needed to process the backlog in one second
}

func (c *clutch) Next() time.Duration { return c.next }

func (c *clutch) Evaluate(v *GroupState) Decision {
	now, n := c.next, v.Members
	c.next += c.interval
	reading := clutchReading{cpuPercent: 100 * v.Utilization}
	if backlog := c.backlog.update(now, v); v.ProcessedPerSecond > 0 {
		reading.lagMemberSeconds = backlog * float64(v.ReadyMembers) / v.ProcessedPerSecond
	}
	observed, ok := c.readings.read(now, reading)
	if !ok || v.ReadyMembers == 0 {
		return Decision{Members: n, DesiredMembers: n, LimitedBy: MetricUnavailable}
	}
	if c.desiredSize == 0 {
		c.desiredSize = float64(n)
	}
	cooling := now < c.lastScaledAt+c.cooldown
	desired := c.updateController(now, observed, cooling)
	allowed := min(max(desired, c.min), c.max)
	d := Decision{Members: n, MetricValue: observed.cpuPercent / 100, DesiredMembers: desired}
	switch {
	case desired == n:
		d.LimitedBy = WithinTolerance
	case allowed == n:
		d.LimitedBy = clampReason(desired, allowed)
	case cooling:
		d.LimitedBy = CoolingDown
	default:
		d.Members, d.LimitedBy, c.lastScaledAt = allowed, clampReason(desired, allowed), now
		direction := 1
		if allowed < n {
			direction = -1
		}
		c.actions = append(pruneBefore(c.actions, now-time.Hour), timestamped[int]{now, direction})
	}
	return d
}

// updateController advances the controller by one step and returns the desired group size.
func (c *clutch) updateController(now time.Duration, observed clutchReading, cooling bool) int {
	if c.gainTicker.tick(now) {
		c.gain = c.dampedGain(now)
	}
	e := deadBandError(observed.cpuPercent, c.setPoint-c.ropeLow, c.setPoint+c.ropeHigh)
	c.desiredSize += c.gain * (c.kp*e + c.kd*(e-c.lastError))
	c.desiredSize = min(max(c.desiredSize, float64(c.min-1)), float64(c.max+1))
	c.lastError = e
	if !cooling && observed.lagMemberSeconds >= 1 {
		c.lagCorrection += min(observed.lagMemberSeconds, c.maxAdjustment)
	}
	c.lagCorrection *= 0.99
	const negligible = 0.01 // in members; the decaying correction would otherwise never reach 0
	if c.lagCorrection < negligible {
		c.lagCorrection = 0
	}
	return int(math.Ceil(c.desiredSize)) + int(math.Ceil(c.lagCorrection))
}

// dampedGain returns the controller gain, which is lower the more the latest scaling actions of the
// past hour differ in direction.
func (c *clutch) dampedGain(now time.Duration) float64 {
	const maxActions = 12
	c.actions = pruneBefore(c.actions, now-time.Hour)
	last := c.actions[max(0, len(c.actions)-maxActions):]
	sum := 0
	for _, a := range last {
		sum += a.value
	}
	if len(last) == 0 {
		return 1
	}
	majority := (1 + math.Abs(float64(sum))/float64(len(last))) / 2
	return majority * majority * majority
}
