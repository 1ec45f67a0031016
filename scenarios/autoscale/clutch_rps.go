package autoscale

import (
	"math"
	"time"
)

// clutchRPSAutoscalerKind describes the Mantis autoscaler that is based on records per second per member.
var clutchRPSAutoscalerKind = Kind{
	Name:             "clutch_rps",
	SupportedMetrics: []string{"records_per_second"},
	DefaultMetric:    "records_per_second",
	UsesOffsets:      true,
	ConfigKeys: []ConfigKey{
		newConfigKey("rope_low", FractionValue, "tolerated deviation below the set point", "30 %"),
		newConfigKey("rope_high", FractionValue, "tolerated deviation above the set point", "0 %"),
		newConfigKey("integral_decay", FractionValue,
			"fraction of the accumulated error that is dropped at each evaluation", "0.1"),
		newConfigKey("scale_up_above_pct", FractionValue,
			"smallest relative increase that triggers a scale-up", "0 %"),
		newConfigKey("scale_down_below_pct", FractionValue,
			"smallest relative decrease that triggers a scale-down", "0 %"),
		newConfigKey("scale_up_multiplier", NumberValue, "factor applied to each scale-up step", "1"),
		newConfigKey("scale_down_multiplier", NumberValue, "factor applied to each scale-down step", "1"),
		newConfigKey("learn", DurationValue,
			"how long the autoscaler observes the rate before it first scales", "10 min"),
		newConfigKey("cooldown", DurationValue, "minimum time between two scaling actions", "300 s"),
	},
	newScaler: newClutchRPSScaler,
}

// clutchRPSScaler is the Mantis autoscaler that is based on records per second per member. It learns its
// set point from past rates and scales the group by a fraction of its size (Netflix/mantis,
// .../clutch/rps).
type clutchRPSScaler struct {
	ticker
	minMembers, maxMembers int
	// tolerated deviation below and above the target rate, as fractions of it (Mantis's "rope")
	deadBandWidthBelowTarget, deadBandWidthAboveTarget float64
	// fraction of the error integral that is kept at each evaluation
	integralRetentionFactor float64
	// smallest relative changes in group size that trigger scaling
	minScaleUpFraction, minScaleDownFraction float64
	// factors applied to the error integral to get the relative change in group size
	scaleUpMultiplier, scaleDownMultiplier float64
	cooldown                               time.Duration

	delayedRates         delayBuffer[float64]
	backlogEstimator     backlogEstimator
	observedRates        histogram
	setPointUpdateTicker ticker // fires when the target rate per member is due to be recomputed
	targetRatePerMember  float64
	controllerGain       float64
	// distance of the rate per member from the dead band at the previous evaluation, in records/s
	lastControlError float64
	errorIntegral    float64 // accumulated control error, as a relative change in group size
	lastScaledAt     time.Duration
}

func newClutchRPSScaler(config *Config, evaluationTicker ticker) Scaler {
	p := config.Parameters
	return &clutchRPSScaler{
		ticker:                   evaluationTicker,
		minMembers:               config.Min,
		maxMembers:               config.Max,
		deadBandWidthBelowTarget: p["rope_low"],
		deadBandWidthAboveTarget: p["rope_high"],
		integralRetentionFactor:  1 - p["integral_decay"],
		minScaleUpFraction:       p["scale_up_above_pct"],
		minScaleDownFraction:     p["scale_down_below_pct"],
		scaleUpMultiplier:        p["scale_up_multiplier"],
		scaleDownMultiplier:      p["scale_down_multiplier"],
		cooldown:                 secondsToDuration(p["cooldown"]),
		delayedRates:             delayBuffer[float64]{delay: config.MetricDelay},
		lastScaledAt:             distantPast,
		setPointUpdateTicker:     ticker{evaluationTicker.nextDueAt + secondsToDuration(p["learn"]), time.Hour},
	}
}

func (c *clutchRPSScaler) Evaluate(state *GroupState) Decision {
	now := c.advance()
	n := state.RequestedMembers
	backlog := c.backlogEstimator.update(now, state)
	if state.ReadyMembers == 0 {
		return decisionWithoutMetric(n)
	}
	rate, ok := c.delayedRates.pushAndReadDelayed(now,
		(state.ProcessedRecordsPerSecond+backlog)/float64(state.ReadyMembers))
	if !ok {
		return decisionWithoutMetric(n)
	}
	c.observedRates.add(rate)
	if c.setPointUpdateTicker.advanceIfDue(now) {
		c.updateSetPoint()
	}
	d := Decision{Members: n, MetricValue: rate, DesiredMembers: n, LimitedBy: WaitingForDataOrMembers}
	if c.targetRatePerMember == 0 {
		return d
	}
	e := distanceOutsideDeadBand(rate, c.targetRatePerMember*(1-c.deadBandWidthBelowTarget),
		c.targetRatePerMember*(1+c.deadBandWidthAboveTarget))
	c.errorIntegral = c.errorIntegral*c.integralRetentionFactor + c.controllerGain*(e+e-c.lastControlError)
	c.lastControlError = e
	d.DesiredMembers = c.desiredMembers(n)
	allowed := min(max(d.DesiredMembers, c.minMembers), c.maxMembers)
	switch {
	case d.DesiredMembers == n:
		d.LimitedBy = WithinTolerance
	case allowed == n:
		d.LimitedBy = clampReason(d.DesiredMembers, allowed)
	case now < c.lastScaledAt+c.cooldown:
		d.LimitedBy = CoolingDown
	default:
		d.Members = allowed
		d.LimitedBy = clampReason(d.DesiredMembers, allowed)
		c.lastScaledAt = now
		c.errorIntegral = 0
	}
	return d
}

// desiredMembers returns the size to which a group of n members should be scaled, based on the
// accumulated control error.
func (c *clutchRPSScaler) desiredMembers(n int) int {
	change := c.errorIntegral
	switch {
	case change > -c.minScaleDownFraction && change < c.minScaleUpFraction:
		return n
	case change > 0:
		change *= c.scaleUpMultiplier
	default:
		change *= c.scaleDownMultiplier
	}
	return int(math.Round(float64(n) * (1 + change)))
}

// updateSetPoint derives the target rate per member from the 75th percentile of the observed rates.
// It also recomputes the controller gain. With that gain, a rate error of x % that lasts for one
// cooldown period changes the group size by x %.
func (c *clutchRPSScaler) updateSetPoint() {
	const setPointQuantile = 0.75
	setPoint := c.observedRates.quantile(setPointQuantile)
	if c.observedRates.quantile(0.99)*setPointQuantile > setPoint {
		setPoint *= 1.1
	}
	if setPoint == 0 || (setPoint >= 0.95*c.targetRatePerMember && setPoint <= 1.05*c.targetRatePerMember) {
		return
	}
	sum := 0.0
	for range int(c.cooldown / c.interval) {
		sum = float64(sum*c.integralRetentionFactor) + 1
	}
	c.targetRatePerMember = setPoint
	c.controllerGain = 1 / max(setPoint, 1) / max(sum, 1)
	c.lastControlError = 0
	c.errorIntegral = 0
}

// A histogram counts values of 1 or more in buckets that are each 0.5 % wide.
type histogram struct {
	counts     [4200]int32 // number of values in each logarithmic bucket; the buckets cover values up to 10^9
	totalCount int32
}

func (h *histogram) add(v float64) {
	h.counts[min(int(math.Log(max(v, 1))/math.Log1p(0.005)), len(h.counts)-1)]++
	h.totalCount++
}

func (h *histogram) quantile(q float64) float64 {
	remaining := int32(math.Ceil(q * float64(h.totalCount)))
	for i, n := range h.counts {
		remaining -= n
		if remaining <= 0 && n > 0 {
			return math.Exp((float64(i) + 0.5) * math.Log1p(0.005))
		}
	}
	return 0
}
