package autoscale

import (
	"math"
	"time"
)

// clutchAutoscalerKind describes Clutch, the CPU-based autoscaler of Mantis (Netflix/mantis,
// io.mantisrx.control.clutch).
func clutchAutoscalerKind() Kind {
	return Kind{
		Name: "clutch", SupportedMetrics: []string{"cpu"}, DefaultMetric: "cpu", TargetConfigKey: "set_point", UsesOffsets: true,
		ConfigKeys: []ConfigKey{
			newConfigKey("set_point", FractionValue, "of the resource used; 60 %", "60 %"),
			newConfigKey("rope_low", FractionValue, "below the set point without error; 0 %", "0 %"),
			newConfigKey("rope_high", FractionValue, "above the set point without error; 25 %", "25 %"),
			newConfigKey("kp", NumberValue, "gain of the error in percent; 0.01", "0.01"),
			newConfigKey("kd", NumberValue, "gain of its change; 0.01", "0.01"),
			newConfigKey("max_adjustment", NumberValue, "limit of the correction for lag in members; 10", "10"),
			newConfigKey("cooldown", DurationValue, "after any change; 300 s", "300 s"),
		},
		newScaler: newClutchScaler,
	}
}

// clutchScaler is the CPU-based autoscaler of Mantis. It integrates the output of a PD controller into a
// group size and adds a correction for the backlog (Netflix/mantis, io.mantisrx.control.clutch).
type clutchScaler struct {
	ticker
	minMembers, maxMembers           int
	targetCPUPercent                 float64 // CPU usage to maintain; the dead band widths are in percent too
	deadBandBelow, deadBandAbove     float64
	proportionalGain, derivativeGain float64
	maxLagCorrectionStep             float64 // maximum number of members added per evaluation to work off a backlog
	cooldown                         time.Duration

	delayedReadings       delayBuffer[clutchReading]
	backlog               backlogEstimator
	desiredSize           float64 // controller output in members; 0 before the first evaluation
	lastControlError      float64 // control error at the previous evaluation
	extraMembersForLag    float64 // extra members to work off the backlog
	lastScaledAt          time.Duration
	recentScaleDirections []timestamped[int] // +1 for each scale-up, -1 for each scale-down
	controllerGain        float64
	gainUpdateTicker      ticker // fires when the controller gain is due to be recomputed
}

func newClutchScaler(config *Config, evaluationTicker ticker) Scaler {
	p := config.Parameters
	return &clutchScaler{
		ticker: evaluationTicker, minMembers: config.Min, maxMembers: config.Max, targetCPUPercent: 100 * p["set_point"], deadBandBelow: 100 * p["rope_low"], deadBandAbove: 100 * p["rope_high"],
		proportionalGain: p["kp"], derivativeGain: p["kd"], maxLagCorrectionStep: p["max_adjustment"], cooldown: secondsToDuration(p["cooldown"]),
		delayedReadings: delayBuffer[clutchReading]{delay: config.MetricDelay}, lastScaledAt: distantPast, gainUpdateTicker: ticker{evaluationTicker.nextDueAt, time.Minute},
	}
}

type clutchReading struct {
	cpuPercent             float64 // CPU usage of a member, 0 to 100
	backlogInMemberSeconds float64 // members needed to process the backlog in one second
}

func (c *clutchScaler) NextEvaluationAt() time.Duration { return c.nextDueAt }

func (c *clutchScaler) Evaluate(state *GroupState) Decision {
	now, n := c.nextDueAt, state.RequestedMembers
	c.nextDueAt += c.interval
	reading := clutchReading{cpuPercent: 100 * state.Utilization}
	if backlog := c.backlog.update(now, state); state.ProcessedRecordsPerSecond > 0 {
		reading.backlogInMemberSeconds = backlog * float64(state.ReadyMembers) / state.ProcessedRecordsPerSecond
	}
	observed, ok := c.delayedReadings.pushAndReadDelayed(now, reading)
	if !ok || state.ReadyMembers == 0 {
		return Decision{Members: n, DesiredMembers: n, LimitedBy: MetricUnavailable}
	}
	if c.desiredSize == 0 {
		c.desiredSize = float64(n)
	}
	cooling := now < c.lastScaledAt+c.cooldown
	desired := c.updateController(now, observed, cooling)
	allowed := min(max(desired, c.minMembers), c.maxMembers)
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
		c.recentScaleDirections = append(pruneBefore(c.recentScaleDirections, now-time.Hour), timestamped[int]{now, direction})
	}
	return d
}

// updateController advances the controller by one step and returns the desired group size.
func (c *clutchScaler) updateController(now time.Duration, observed clutchReading, cooling bool) int {
	if c.gainUpdateTicker.advanceIfDue(now) {
		c.controllerGain = c.dampedGain(now)
	}
	e := distanceOutsideDeadBand(observed.cpuPercent, c.targetCPUPercent-c.deadBandBelow, c.targetCPUPercent+c.deadBandAbove)
	c.desiredSize += c.controllerGain * (c.proportionalGain*e + c.derivativeGain*(e-c.lastControlError))
	c.desiredSize = min(max(c.desiredSize, float64(c.minMembers-1)), float64(c.maxMembers+1))
	c.lastControlError = e
	if !cooling && observed.backlogInMemberSeconds >= 1 {
		c.extraMembersForLag += min(observed.backlogInMemberSeconds, c.maxLagCorrectionStep)
	}
	c.extraMembersForLag *= 0.99
	const negligible = 0.01 // in members; the decaying correction would otherwise never reach 0
	if c.extraMembersForLag < negligible {
		c.extraMembersForLag = 0
	}
	return int(math.Ceil(c.desiredSize)) + int(math.Ceil(c.extraMembersForLag))
}

// dampedGain returns the controller gain, which is reduced to damp oscillation. It is 1 if the
// latest scaling actions of the past hour all had the same direction, and falls to 1/8 if scale-ups
// and scale-downs were equally frequent.
func (c *clutchScaler) dampedGain(now time.Duration) float64 {
	const maxActions = 12
	c.recentScaleDirections = pruneBefore(c.recentScaleDirections, now-time.Hour)
	last := c.recentScaleDirections[max(0, len(c.recentScaleDirections)-maxActions):]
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
