package autoscale

import (
	"math"
	"slices"
	"time"
)

// A Behavior is the behavior block of a HorizontalPodAutoscaler, including the defaults that the
// API server fills in (pkg/apis/autoscaling/v2/defaults.go).
type Behavior struct{ Up, Down ScalingRules }

// ScalingRules holds an HPA's rules for one direction, either scaling up or scaling down.
type ScalingRules struct {
	Window    time.Duration // stabilization window (the HPA's stabilizationWindowSeconds)
	Tolerance float64
	Select    SelectPolicy
	Policies  []ScalingPolicy
}

// A ScalingPolicy limits the change in group size per period, either to a number of members or to a
// fraction of the group.
type ScalingPolicy struct {
	Members int
	Share   float64 // allowed change per period as a fraction of the group size; if 0, the limit is Members instead
	Period  time.Duration
}

// A SelectPolicy determines which of several scaling policies applies.
type SelectPolicy uint8

// Values of SelectPolicy.
const (
	SelectMax      SelectPolicy = iota + 1 // the policy that allows the largest change
	SelectMin                              // the policy that allows the smallest change
	SelectDisabled                         // no scaling in this direction
)

// DefaultBehavior returns the defaults that the API server fills into an empty behavior block.
func DefaultBehavior(tolerance float64) Behavior {
	const period = 15 * time.Second
	return Behavior{
		Up: ScalingRules{
			0, tolerance, SelectMax, []ScalingPolicy{{Members: 4, Period: period}, {Share: 1, Period: period}},
		},
		Down: ScalingRules{300 * time.Second, tolerance, SelectMax, []ScalingPolicy{{Share: 1, Period: period}}},
	}
}

// hpaConfigKeys lists the configuration keys of a HorizontalPodAutoscaler (HPA). The keys that
// start with scale_up_ or scale_down_ belong to the HPA's behavior block. Setting any of them in a
// scenario gives the HPA a behavior block.
var hpaConfigKeys = []ConfigKey{
	withOmitDefault(newConfigKey("requests", KubernetesQuantityValue,
		"CPU request of a pod, such as 500m; the cpu metric is then relative to it", "")),
	withOmitDefault(newConfigKey("limits", KubernetesQuantityValue, "CPU limit of a pod", "")),
	newConfigKey("tolerance", ToleranceValue, "relative deviation from the target that causes no scaling", "0.1"),
	newConfigKey("scale_up_stabilization_window", DurationValue,
		"scale up only to the lowest recommendation in this window", "0 s"),
	newConfigKey("scale_down_stabilization_window", DurationValue,
		"scale down only to the highest recommendation in this window", "300 s"),
	{
		Name: "scale_up_percent", Type: FractionValue, Default: "100 %",
		Description: "maximum growth per period (default: 100 %, unless scale_up_pods is set)",
	},
	{
		Name: "scale_up_pods", Type: IntValue, Default: "4",
		Description: "maximum number of pods added per period (default: 4, unless scale_up_percent is set)",
	},
	newConfigKey("scale_up_period", IntervalValue, "period to which scale_up_pods and scale_up_percent apply", "15 s"),
	newConfigKey("scale_up_select_policy", EnumValue,
		"max or min picks the policy that allows the larger or smaller change; "+
			"disabled prevents scaling up",
		"max", "max", "min", "disabled"),
	{
		Name: "scale_down_percent", Type: FractionValue, Default: "100 %",
		Description: "maximum shrinkage per period (default: 100 %, unless scale_down_pods is set)",
	},
	{
		Name: "scale_down_pods", Type: IntValue, Default: "0",
		Description: "maximum number of pods removed per period; 0 disables this policy",
	},
	newConfigKey("scale_down_period", IntervalValue,
		"period to which scale_down_pods and scale_down_percent apply", "15 s"),
	newConfigKey("scale_down_select_policy", EnumValue,
		"max or min picks the policy that allows the larger or smaller change; "+
			"disabled prevents scaling down",
		"max", "max", "min", "disabled"),
}

// hpaController models the Kubernetes HorizontalPodAutoscaler controller. It applies stabilization
// and scaling limits to the size that a metric recommends
// (pkg/controller/podautoscaler/horizontal.go).
type hpaController struct {
	minMembers, maxMembers int
	// tolerated relative metric error in both directions, if there is no behavior block
	defaultTolerance   float64
	behavior           *Behavior          // the HPA's behavior block, or nil if it has none
	recentDesiredSizes []timestamped[int] // recent desired sizes, oldest first
	// members added per scale-up; recorded only if the HPA has a behavior block
	scaleUpEvents   []timestamped[int]
	scaleDownEvents []timestamped[int]
}

func newHPAController(config *Config) hpaController {
	return hpaController{
		minMembers:       config.Min,
		maxMembers:       config.Max,
		defaultTolerance: config.Parameters["tolerance"],
		behavior:         config.Behavior,
	}
}

// DownscaleStabilizationWindow is the scale-down stabilization window of an HPA without a behavior block
// (--horizontal-pod-autoscaler-downscale-stabilization).
const DownscaleStabilizationWindow = 300 * time.Second

// isWithinTolerance reports whether the ratio of a metric to its target is too close to 1 to
// trigger scaling.
func (h *hpaController) isWithinTolerance(ratio float64) bool {
	up := h.defaultTolerance
	down := h.defaultTolerance
	if h.behavior != nil {
		up = h.behavior.Up.Tolerance
		down = h.behavior.Down.Tolerance
	}
	return 1-down <= ratio && ratio <= 1+up
}

// nextGroupSize returns the next size of a group of n members, given the size that the metrics recommend.
func (h *hpaController) nextGroupSize(now time.Duration, n, desired int) (int, LimitReason) {
	if len(h.recentDesiredSizes) == 0 {
		h.recentDesiredSizes = append(h.recentDesiredSizes, timestamped[int]{now, n})
	}
	switch {
	case n == 0 && h.minMembers > 0: // The HPA is disabled (shouldComputeMetricsForZeroReplicas).
		return 0, NotLimited
	case n > h.maxMembers:
		return h.recordScaleEvent(now, n, h.maxMembers), AtMaximum
	case n < h.minMembers:
		return h.recordScaleEvent(now, n, h.minMembers), AtMinimum
	}
	stabilized := h.applyStabilizationWindow(now, n, desired)
	lower := h.minMembers
	upper := h.maxMembers
	if h.behavior == nil {
		// Allow at most twice the size, or 4 members (Kubernetes's scaleUpLimitFactor and scaleUpLimitMinimum).
		upper = min(upper, max(2*n, 4))
	} else {
		lower = max(lower, h.scaleDownLimit(now, n))
		upper = min(upper, h.scaleUpLimit(now, n))
	}
	to := min(max(stabilized, lower), upper)
	switch {
	case to < stabilized && upper == h.maxMembers:
		return h.recordScaleEvent(now, n, to), AtMaximum
	case to > stabilized && lower == h.minMembers:
		return h.recordScaleEvent(now, n, to), AtMinimum
	case to != stabilized:
		return h.recordScaleEvent(now, n, to), LimitedByPolicy
	case stabilized != desired:
		return h.recordScaleEvent(now, n, to), InStabilizationWindow
	}
	return h.recordScaleEvent(now, n, to), NotLimited
}

// applyStabilizationWindow returns the desired group size, limited by the earlier recommendations
// that are still in the stabilization window. It also records the desired size as a new
// recommendation.
func (h *hpaController) applyStabilizationWindow(now time.Duration, n, desired int) int {
	h.recentDesiredSizes = pruneBefore(h.recentDesiredSizes, now-h.stabilizationWindow())
	stabilized := desired
	if h.behavior == nil { // Use the highest recent recommendation, even if it exceeds the current group size.
		for _, a := range h.recentDesiredSizes {
			if a.at >= now-DownscaleStabilizationWindow {
				stabilized = max(stabilized, a.value)
			}
		}
	} else { // Clamp the current group size between the lowest and highest recent recommendations.
		low, high := desired, desired
		for _, a := range h.recentDesiredSizes {
			if a.at > now-h.behavior.Up.Window {
				low = min(low, a.value)
			}
			if a.at > now-h.behavior.Down.Window {
				high = max(high, a.value)
			}
		}
		stabilized = min(max(n, low), high)
	}
	h.recentDesiredSizes = append(h.recentDesiredSizes, timestamped[int]{now, desired})
	return stabilized
}

// stabilizationWindow returns how long the controller keeps recommendations.
func (h *hpaController) stabilizationWindow() time.Duration {
	if h.behavior == nil {
		return DownscaleStabilizationWindow
	}
	return max(h.behavior.Up.Window, h.behavior.Down.Window)
}

// pruneBefore removes the entries older than cutoff. To limit copying, it does so only when the
// expired entries make up at least half of the slice.
func pruneBefore[T any](entries []timestamped[T], cutoff time.Duration) []timestamped[T] {
	expired := 0
	for expired < len(entries) && entries[expired].at < cutoff {
		expired++
	}
	if 2*expired < len(entries) {
		return entries
	}
	return slices.Delete(entries, 0, expired)
}

// scaleUpLimit returns the largest group size that the scale-up policies allow.
func (h *hpaController) scaleUpLimit(now time.Duration, n int) int {
	rules := &h.behavior.Up
	limit := n
	for i, p := range rules.Policies {
		allowed := h.membersAtPeriodStart(now, n, p.Period) + p.Members
		if p.Share > 0 {
			allowed = int(math.Ceil(float64(h.membersAtPeriodStart(now, n, p.Period)) * (1 + p.Share)))
		}
		if i == 0 || (rules.Select == SelectMax && allowed > limit) || (rules.Select == SelectMin && allowed < limit) {
			limit = allowed
		}
	}
	if rules.Select == SelectDisabled {
		return n
	}
	return max(limit, n)
}

// scaleDownLimit returns the smallest group size that the scale-down policies allow.
func (h *hpaController) scaleDownLimit(now time.Duration, n int) int {
	rules := &h.behavior.Down
	limit := n
	for i, p := range rules.Policies {
		allowed := h.membersAtPeriodStart(now, n, p.Period) - p.Members
		if p.Share > 0 {
			allowed = int(float64(h.membersAtPeriodStart(now, n, p.Period)) * (1 - p.Share))
		}
		if i == 0 || (rules.Select == SelectMax && allowed < limit) || (rules.Select == SelectMin && allowed > limit) {
			limit = allowed
		}
	}
	if rules.Select == SelectDisabled {
		return n
	}
	return min(limit, n)
}

// membersAtPeriodStart returns the group size at the start of a period that ends now.
func (h *hpaController) membersAtPeriodStart(now time.Duration, n int, period time.Duration) int {
	for _, a := range h.scaleUpEvents {
		if a.at > now-period {
			n -= a.value
		}
	}
	for _, r := range h.scaleDownEvents {
		if r.at > now-period {
			n += r.value
		}
	}
	return n
}

// recordScaleEvent records a change in group size and returns the new size. The scaling policies
// need past changes to limit the change per period, so events are kept for the longest policy
// period.
func (h *hpaController) recordScaleEvent(now time.Duration, from, to int) int {
	if h.behavior == nil || from == to {
		return to
	}
	longest := time.Duration(0)
	for _, rules := range []*ScalingRules{&h.behavior.Up, &h.behavior.Down} {
		for _, p := range rules.Policies {
			longest = max(longest, p.Period)
		}
	}
	h.scaleUpEvents, h.scaleDownEvents = pruneBefore(h.scaleUpEvents, now-longest),
		pruneBefore(h.scaleDownEvents, now-longest)
	if to > from {
		h.scaleUpEvents = append(h.scaleUpEvents, timestamped[int]{now, to - from})
	} else {
		h.scaleDownEvents = append(h.scaleDownEvents, timestamped[int]{now, from - to})
	}
	return to
}
