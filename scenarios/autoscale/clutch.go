package autoscale

import (
	"math"
	"time"
)

// clutchAutoscalerKind describes Clutch, the CPU-based autoscaler of Mantis (Netflix/mantis,
// io.mantisrx.control.clutch).
var clutchAutoscalerKind = Kind{
	Name:             "clutch",
	SupportedMetrics: []string{"cpu"},
	DefaultMetric:    "cpu",
	TargetConfigKey:  "set_point",
	UsesOffsets:      true,
	ConfigKeys: []ConfigKey{
		newConfigKey("set_point", FractionValue, "target CPU usage", "60 %"),
		newConfigKey("rope_low", FractionValue, "tolerated deviation below the set point", "0 %"),
		newConfigKey("rope_high", FractionValue, "tolerated deviation above the set point", "25 %"),
		newConfigKey("kp", NumberValue, "proportional gain, applied to the error in percentage points", "0.01"),
		newConfigKey("kd", NumberValue, "derivative gain", "0.01"),
		newConfigKey("max_adjustment", NumberValue,
			"maximum number of consumers added per evaluation to clear lag", "10"),
		newConfigKey("cooldown", DurationValue, "minimum time between two scaling actions", "300 s"),
	},
	newScaler: newClutchScaler,
}

// clutchScaler is the CPU-based autoscaler of Mantis. It integrates the output of a PD controller into a
// group size and adds a correction for the backlog (Netflix/mantis, io.mantisrx.control.clutch).
type clutchScaler struct {
	ticker
	minMembers, maxMembers int
	// CPU usage to maintain, 0 to 100; the dead band (tolerated deviation) is in percent too
	targetCPUPercent                                   float64
	deadBandWidthBelowTarget, deadBandWidthAboveTarget float64
	proportionalGain, derivativeGain                   float64
	// maximum number of members added per evaluation to work off a backlog
	maxLagCorrectionStep float64
	cooldown             time.Duration

	delayedReadings  delayBuffer[clutchReading]
	backlogEstimator backlogEstimator
	// group size that the PD controller has computed, in members; 0 before the first evaluation
	desiredSize float64
	// distance of the CPU usage from the dead band at the previous evaluation, in percentage points
	lastControlError   float64
	extraMembersForLag float64 // extra members to work off the backlog
	lastScaledAt       time.Duration
	// directions of recent scaling actions: +1 for a scale-up, -1 for a scale-down
	recentScaleDirections []timestamped[int]
	controllerGain        float64
	gainUpdateTicker      ticker // fires when the controller gain is due to be recomputed
}

func newClutchScaler(config *Config, evaluationTicker ticker) Scaler {
	p := config.Parameters
	return &clutchScaler{
		ticker:                   evaluationTicker,
		minMembers:               config.Min,
		maxMembers:               config.Max,
		targetCPUPercent:         100 * p["set_point"],
		deadBandWidthBelowTarget: 100 * p["rope_low"],
		deadBandWidthAboveTarget: 100 * p["rope_high"],
		proportionalGain:         p["kp"],
		derivativeGain:           p["kd"],
		maxLagCorrectionStep:     p["max_adjustment"],
		cooldown:                 secondsToDuration(p["cooldown"]),
		delayedReadings:          delayBuffer[clutchReading]{delay: config.MetricDelay},
		lastScaledAt:             distantPast,
		gainUpdateTicker:         ticker{evaluationTicker.nextDueAt, time.Minute},
	}
}

type clutchReading struct {
	cpuPercent             float64 // CPU usage of a member, 0 to 100
	backlogInMemberSeconds float64 // backlog divided by the processing rate of one member
}

func (c *clutchScaler) Evaluate(state *GroupState) Decision {
	now := c.advance()
	n := state.RequestedMembers
	reading := clutchReading{cpuPercent: 100 * state.CPUUtilization}
	backlog := c.backlogEstimator.update(now, state)
	if state.ProcessedRecordsPerSecond > 0 {
		reading.backlogInMemberSeconds = backlog * float64(state.ReadyMembers) / state.ProcessedRecordsPerSecond
	}
	observed, ok := c.delayedReadings.pushAndReadDelayed(now, reading)
	if !ok || state.ReadyMembers == 0 {
		return decisionWithoutMetric(n)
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
		d.Members = allowed
		d.LimitedBy = clampReason(desired, allowed)
		c.lastScaledAt = now
		direction := 1
		if allowed < n {
			direction = -1
		}
		c.recentScaleDirections = append(pruneBefore(c.recentScaleDirections, now-time.Hour),
			timestamped[int]{now, direction})
	}
	return d
}

// updateController advances the controller by one step and returns the desired group size.
func (c *clutchScaler) updateController(now time.Duration, observed clutchReading, cooling bool) int {
	if c.gainUpdateTicker.advanceIfDue(now) {
		c.controllerGain = c.dampedGain(now)
	}
	e := distanceOutsideDeadBand(observed.cpuPercent, c.targetCPUPercent-c.deadBandWidthBelowTarget,
		c.targetCPUPercent+c.deadBandWidthAboveTarget)
	c.desiredSize += c.controllerGain * (c.proportionalGain*e + c.derivativeGain*(e-c.lastControlError))
	c.desiredSize = min(max(c.desiredSize, float64(c.minMembers-1)), float64(c.maxMembers+1))
	c.lastControlError = e
	if !cooling && observed.backlogInMemberSeconds >= 1 {
		c.extraMembersForLag += min(observed.backlogInMemberSeconds, c.maxLagCorrectionStep)
	}
	c.extraMembersForLag *= 0.99
	// smallest lag correction that is kept, in members; exponential decay alone would never reach 0
	const minLagCorrection = 0.01
	if c.extraMembersForLag < minLagCorrection {
		c.extraMembersForLag = 0
	}
	return int(math.Ceil(c.desiredSize)) + int(math.Ceil(c.extraMembersForLag))
}

// dampedGain returns the gain of the scaling controller, which is reduced when the group size
// oscillates. It considers the last 12 scaling actions of the past hour. The gain is 1 if they all
// had the same direction, and falls to 1/8 if half were scale-ups and half were scale-downs.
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
