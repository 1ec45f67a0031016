package autoscale

import (
	"math"
	"time"
)

// clutchRPSKind describes the Mantis autoscaler that is based on records per second per member.
func clutchRPSKind() Kind {
	return Kind{
		Name: "clutch_rps", Metrics: []string{"records_per_second"}, DefaultMetric: "records_per_second", UsesOffsets: true,
		Keys: []Key{
			newKey("rope_low", FractionValue, "below the set point without error; 30 %", "30 %"),
			newKey("rope_high", FractionValue, "above the set point without error; 0 %", "0 %"),
			newKey("integral_decay", FractionValue, "0.1", "0.1"),
			newKey("scale_up_above_pct", FractionValue, "smallest step up; 0 %", "0 %"),
			newKey("scale_down_below_pct", FractionValue, "smallest step down; 0 %", "0 %"),
			newKey("scale_up_multiplier", NumberValue, "1", "1"),
			newKey("scale_down_multiplier", NumberValue, "1", "1"),
			newKey("learn", DurationValue, "how long it only watches at first; 10 min", "10 min"),
			newKey("cooldown", DurationValue, "after any change; 300 s", "300 s"),
		},
		newScaler: newClutchRPS,
	}
}

// clutchRPS is the Mantis autoscaler that is based on records per second per member. It learns its
// set point from past rates and scales the group by a fraction of its size (Netflix/mantis,
// .../clutch/rps).
type clutchRPS struct {
	ticker
	min, max                     int
	ropeLow, ropeHigh            float64 // dead band ("rope") below and above the set point, as fractions of it
	integralRetention            float64 // fraction of the integral kept at each evaluation
	minScaleUp, minScaleDown     float64 // smallest relative size changes that are acted on
	upMultiplier, downMultiplier float64 // applied to the integral when scaling
	cooldown                     time.Duration

	readings       delayBuffer[float64]
	backlog        backlogEstimator
	observedRates  histogram
	setPointTicker ticker // fires when the set point is recomputed
	setPoint       float64
	gain           float64
	lastError      float64 // control error at the previous evaluation
	integral       float64 // accumulated change, as a fraction of the group size
	lastScaledAt   time.Duration
}

func newClutchRPS(config *Config, c ticker) Scaler {
	p := config.Parameters
	return &clutchRPS{
		ticker: c, min: config.Min, max: config.Max, ropeLow: p["rope_low"], ropeHigh: p["rope_high"], integralRetention: 1 - p["integral_decay"],
		minScaleUp: p["scale_up_above_pct"], minScaleDown: p["scale_down_below_pct"], upMultiplier: p["scale_up_multiplier"], downMultiplier: p["scale_down_multiplier"],
		cooldown: secondsToDuration(p["cooldown"]), readings: delayBuffer[float64]{delay: config.MetricDelay}, lastScaledAt: distantPast,
		setPointTicker: ticker{c.next + secondsToDuration(p["learn"]), time.Hour},
	}
}

func (c *clutchRPS) Next() time.Duration { return c.next }

func (c *clutchRPS) Evaluate(v *GroupState) Decision {
	now, n := c.next, v.Members
	c.next += c.interval
	backlog := c.backlog.update(now, v)
	if v.ReadyMembers == 0 {
		return Decision{Members: n, DesiredMembers: n, LimitedBy: MetricUnavailable}
	}
	rate, ok := c.readings.read(now, (v.ProcessedPerSecond+backlog)/float64(v.ReadyMembers))
	if !ok {
		return Decision{Members: n, DesiredMembers: n, LimitedBy: MetricUnavailable}
	}
	c.observedRates.add(rate)
	if c.setPointTicker.tick(now) {
		c.updateSetPoint()
	}
	d := Decision{Members: n, MetricValue: rate, DesiredMembers: n, LimitedBy: Waiting}
	if c.setPoint == 0 {
		return d
	}
	e := deadBandError(rate, c.setPoint*(1-c.ropeLow), c.setPoint*(1+c.ropeHigh))
	c.integral = c.integral*c.integralRetention + c.gain*(e+e-c.lastError)
	c.lastError = e
	d.DesiredMembers = c.desiredMembers(n)
	allowed := min(max(d.DesiredMembers, c.min), c.max)
	switch {
	case d.DesiredMembers == n:
		d.LimitedBy = WithinTolerance
	case allowed == n:
		d.LimitedBy = clampReason(d.DesiredMembers, allowed)
	case now < c.lastScaledAt+c.cooldown:
		d.LimitedBy = CoolingDown
	default:
		d.Members, d.LimitedBy, c.lastScaledAt, c.integral = allowed, clampReason(d.DesiredMembers, allowed), now, 0
	}
	return d
}

// desiredMembers returns the group size that results from applying the integral to n members.
func (c *clutchRPS) desiredMembers(n int) int {
	change := c.integral
	switch {
	case change > -c.minScaleDown && change < c.minScaleUp:
		return n
	case change > 0:
		change *= c.upMultiplier
	default:
		change *= c.downMultiplier
	}
	return int(math.Round(float64(n) * (1 + change)))
}

// updateSetPoint derives the set point from the 75th percentile of the observed rates. It chooses
// the gain so that a relative error that lasts for one cooldown period changes the group size by
// the same fraction.
func (c *clutchRPS) updateSetPoint() {
	const setPointQuantile = 0.75
	setPoint := c.observedRates.quantile(setPointQuantile)
	if c.observedRates.quantile(0.99)*setPointQuantile > setPoint {
		setPoint *= 1.1
	}
	if setPoint == 0 || setPoint >= 0.95*c.setPoint && setPoint <= 1.05*c.setPoint {
		return
	}
	sum := 0.0
	for range int(c.cooldown / c.interval) {
		sum = float64(sum*c.integralRetention) + 1
	}
	c.setPoint, c.gain, c.lastError, c.integral = setPoint, 1/max(setPoint, 1)/max(sum, 1), 0, 0
}

// A histogram counts values of 1 or more in buckets that are each 0.5 % wide.
type histogram struct {
	counts [4200]int32 // covers values up to 10^9
	total  int32
}

func (h *histogram) add(v float64) {
	h.counts[min(int(math.Log(max(v, 1))/math.Log1p(0.005)), len(h.counts)-1)]++
	h.total++
}

func (h *histogram) quantile(q float64) float64 {
	remaining := int32(math.Ceil(q * float64(h.total)))
	for i, n := range h.counts {
		if remaining -= n; remaining <= 0 && n > 0 {
			return math.Exp((float64(i) + 0.5) * math.Log1p(0.005))
		}
	}
	return 0
}
