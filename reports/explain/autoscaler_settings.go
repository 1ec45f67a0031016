package explain

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/sim/format"
)

// blameAutoscalerSettings extends the explanation of a lag with the HPA settings that delayed the
// group's scale-up, and with fixes for the settings that the autoscaler's decisions point to.
func (p *lagPeak) blameAutoscalerSettings(e *Explanation) {
	a := p.group.Autoscaler
	related := []string{failureModeAutoscalerAtMax, failureModeScaledLate, failureModeAutoscalerTolerance, failureModeUnevenAssignment, failureModeTooFewPartitions, "rebalance"}
	if a == nil || a.Kind != "keda" && a.Kind != "hpa" || !slices.Contains(related, e.FailureMode) {
		return
	}
	fc := newFixContext(p.runDiagnoser.spec, p.group)
	decisions := slices.DeleteFunc(slices.Clone(p.results.Decisions), func(d result.Decision) bool {
		return d.Group != p.group.Name || d.At < p.startTime-flappingWindow || d.At > p.peakTime
	})
	var fixes []Fix
	// Rules that already let the group double every 15 s are not a cause.
	if why, faster := p.describeSlowScaleUp(decisions), suggestFasterScaleUp(fc); why != "" && faster != nil {
		e.RootCause += ". " + why
		fixes = faster
	}
	if e.FailureMode != failureModeAutoscalerAtMax && e.FailureMode != failureModeTooFewPartitions {
		fixes = append(fixes, suggestLowerLagThreshold(fc)...)
		if wasFlapping(decisions) {
			fixes = append(fixes, suggestSlowerScaleDown(fc)...)
		}
	}
	others := slices.DeleteFunc(e.Fixes, func(old Fix) bool {
		return slices.ContainsFunc(fixes, func(f Fix) bool { return f.Description == old.Description })
	})
	if e.Fixes = slices.Concat(fixes, others); e.FailureMode == failureModeAutoscalerAtMax {
		e.Fixes = slices.Concat(others, fixes)
	}
}

// describeSlowScaleUp returns a sentence about the scaleUp rule that kept the group below its
// desired size. It returns "" unless the rules did so for a minute and for a tenth of the lag.
func (p *lagPeak) describeSlowScaleUp(decisions []result.Decision) string {
	behavior := p.group.Autoscaler.Behavior
	if behavior == nil {
		return ""
	}
	delayByLimit := map[autoscale.LimitReason]time.Duration{}
	var largest result.Decision
	for i, d := range decisions {
		end := p.peakTime
		if i+1 < len(decisions) {
			end = decisions[i+1].At
		}
		if d.Wanted > d.To && end > p.startTime {
			delayByLimit[d.Held] += end - max(d.At, p.startTime)
		}
		if d.To > max(d.From, largest.To) && d.At > p.startTime {
			largest = d
		}
	}
	var text string
	switch policy, window := delayByLimit[autoscale.LimitedByPolicy], delayByLimit[autoscale.InStabilizationWindow]; {
	case policy+window < max(time.Minute, p.peakLag/10):
		return ""
	case policy < window:
		text = "The scaleUp stabilization window delays each step by " + format.Duration(behavior.Up.Window)
	case behavior.Up.Select == autoscale.SelectDisabled:
		return "The scaleUp policy is disabled"
	default:
		text = "The scaleUp policy allows only " + describeScalingPolicies(&behavior.Up)
	}
	if largest.To > 0 {
		text += fmt.Sprintf(". Lag began to build at %s, but the group reached %s only at %s",
			formatTimeInRun(p.runDiagnoser.spec, p.startTime), format.Count(largest.To, "pod"), formatTimeInRun(p.runDiagnoser.spec, largest.At))
	}
	return text
}

// describeScalingPolicies describes the steps that an HPA may take, as in "1 pod every 3 min".
func describeScalingPolicies(rules *autoscale.ScalingRules) string {
	if rules.Select == autoscale.SelectDisabled {
		return "Disabled"
	}
	var steps []string
	for _, p := range rules.Policies {
		step := format.Count(p.Members, "pod")
		if p.Share > 0 {
			step = format.Number(100*p.Share) + " %"
		}
		steps = append(steps, step+" every "+format.Duration(p.Period))
	}
	return strings.Join(steps, " or ")
}

// autoscalerBoundName returns the name of an autoscaler's "min" or "max" in its manifest.
func autoscalerBoundName(a *autoscale.Config, bound string) string {
	switch a.Kind {
	case "keda":
		return bound + "ReplicaCount"
	case "hpa":
		return bound + "Replicas"
	}
	return "the autoscaler " + bound
}

// suggestFasterScaleUp suggests letting an HPA double the group every 15 s without a stabilization
// window, as it does by default in Kubernetes.
func suggestFasterScaleUp(fc *fixContext) []Fix {
	behavior := fc.group.Autoscaler.Behavior
	if behavior == nil {
		return nil
	}
	up, fix := &behavior.Up, Fix{TradeOff: "brief spikes also start new pods"}
	set := func(key, value string) {
		fix.Overrides = append(fix.Overrides, fc.groupOverrides("autoscaler.scale_up_"+key, value)...)
	}
	canDouble := slices.ContainsFunc(up.Policies, func(p autoscale.ScalingPolicy) bool { return p.Share >= 1 && p.Period <= 15*time.Second })
	isSlow := !canDouble || up.Select != autoscale.SelectMax
	switch {
	case isSlow:
		fix.Description = fmt.Sprintf("change the scaleUp policy of %s so that the pod count may double every 15 s (now %s)", fc.group.Name, describeScalingPolicies(up))
		set("percent", "100%")
		set("period", "15s")
		if up.Select != autoscale.SelectMax {
			set("select_policy", "max")
		}
		if up.Window > 0 {
			fix.Description += ", and set scaleUp.stabilizationWindowSeconds to 0"
		}
	case up.Window > 0:
		fix.Description = fmt.Sprintf("lower scaleUp.stabilizationWindowSeconds of %s from %.0f to 0", fc.group.Name, up.Window.Seconds())
	default:
		return nil
	}
	if up.Window > 0 {
		set("stabilization_window", "0s")
	}
	return []Fix{fix}
}

// suggestLowerLagThreshold suggests a fifth of KEDA's lagThreshold. It suggests nothing if a pod
// processes that many records in less than minThresholdTime, because the uncommitted records of a
// healthy group would then keep it at its maximum.
func suggestLowerLagThreshold(fc *fixContext) []Fix {
	const minThresholdTime = 2 * time.Second
	g, a := fc.group, fc.group.Autoscaler
	current := int64(a.Parameters["lag_threshold"])
	lower := format.RoundUpToTwoDigits(current / 5)
	if a.Kind != "keda" || a.Metric != "lag" || float64(lower) < minThresholdTime.Seconds()*consumerThroughput(g)*float64(g.ConsumersPerPod()) {
		return nil
	}
	return []Fix{{
		Description: fmt.Sprintf("lower lagThreshold of %s from %d to %d: KEDA adds pods at a smaller lag", g.Name, current, lower),
		TradeOff:    "more consumers to run, even at low load", Overrides: fc.groupOverrides("autoscaler.lag_threshold", lower),
	}}
}

// suggestSlowerScaleDown suggests a longer scale-down stabilization window for an HPA that removes
// pods and adds them again soon after.
func suggestSlowerScaleDown(fc *fixContext) []Fix {
	const longer = 30 * time.Minute
	current := autoscale.DownscaleStabilizationWindow
	if behavior := fc.group.Autoscaler.Behavior; behavior != nil {
		current = behavior.Down.Window
	}
	if current > longer/2 {
		return nil
	}
	return []Fix{{
		Description: fmt.Sprintf("raise scaleDown.stabilizationWindowSeconds of %s from %.0f to %.0f: pods keep running between peaks", fc.group.Name, current.Seconds(), longer.Seconds()),
		TradeOff:    "extra consumers keep running for 30 min after a peak", Overrides: fc.groupOverrides("autoscaler.scale_down_stabilization_window", "30min"),
	}}
}
