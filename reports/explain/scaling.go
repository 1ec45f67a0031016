package explain

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// AutoscalerPseudoMetric is used in place of a metric name to request an explanation of autoscaler
// decisions.
const AutoscalerPseudoMetric = "autoscaler" // name: not a metric

// Maximum numbers of autoscaler decisions that an explanation lists before and after the peak of
// the consumer lag.
const (
	maxDecisionsBeforePeak = 8
	maxDecisionsAfterPeak  = 4
)

// AutoscalerDecisions lists an autoscaler's decisions around the peak of its consumer group's lag, in a
// result with a single run. It picks the autoscaled group that lagged most, and returns false if
// there is none. The argument lag is the diagnosis of the run's worst lag. If that diagnosis
// concerns the same group, it supplies the root cause and selects the advice.
func AutoscalerDecisions(set *result.Set, lag *Explanation) (Explanation, bool) {
	group, at, lagSeconds := mostLaggingAutoscaledGroup(set)
	if group == "" {
		return Explanation{}, false
	}
	ex := explainer{explanation: Explanation{Metric: AutoscalerPseudoMetric, UsesClockTime: set.About.Duration >= time.Hour}}
	when := format.Duration(at)
	if ex.explanation.UsesClockTime {
		when = ex.explanation.formatTimestamp(at)
	}
	if m, found := set.Metric(metricname.LagTime + metricname.OfGroup(group)); found { // Also use the metric's maximum, because the time series misses peaks between its sampling points.
		lagSeconds = max(lagSeconds, set.EstimateMax(m).Value)
	}
	ex.explanation.Title = fmt.Sprintf("The lag of group %s peaked at %s at %s.", group, format.RoundedSeconds(lagSeconds), when)
	ex.explanation.timelineIntro = "These are the autoscaler's last decisions before the peak, and its first ones after it:"
	if lagSeconds < MinReportedDelay.Seconds() {
		ex.explanation.Title = fmt.Sprintf("The lag of group %s stayed below 1 s.", group)
		ex.explanation.timelineIntro = "These are its autoscaler's last decisions:"
	}
	before, after := ex.autoscalerDecisionsAround(set, group, at)
	for _, d := range slices.Concat(before, after) {
		ex.addTimelineStep(d.At, "%s", describeAutoscalerDecision(&d))
	}
	if slices.ContainsFunc(slices.Concat(before, after), func(d result.Decision) bool { return d.IsCapped }) {
		ex.addKafkaRule("KEDA never reports a lag above partitions × lagThreshold. A higher lag therefore appears as \"more than\" that limit.",
			"pkg/scalers/kafka_scaler.go, getTotalLag")
	}
	if all := slices.Concat(before, after); wasFlapping(all) && slices.ContainsFunc(all, func(d result.Decision) bool { return d.Held == autoscale.LimitedByPolicy }) {
		ex.addKafkaRule("The scaleUp limit is relative to the pod count of periodSeconds ago. After a recent scale-down, the HPA can therefore add more pods in one step.",
			"pkg/controller/podautoscaler/horizontal.go, calculateScaleUpLimitWithScalingRules")
	}
	from, to := at, at
	if n := len(ex.explanation.Steps); n > 0 {
		from, to = min(from, ex.explanation.Steps[0].At), max(to, ex.explanation.Steps[n-1].At)
	}
	for i, f := range set.About.Faults {
		if f.At >= from && f.At <= to {
			ex.addBackgroundStep(f.At, "%s (fault %d)", f.Words, i+1)
		}
	}
	if lagSeconds >= MinReportedDelay.Seconds() {
		ex.blameAutoscaler(group, before, lag)
	}
	ex.sortAndTrimTimeline()
	return ex.explanation, true
}

// mostLaggingAutoscaledGroup returns the autoscaled group with the largest lag, the time of the
// peak and the lag in seconds.
func mostLaggingAutoscaledGroup(set *result.Set) (group string, at time.Duration, lagSeconds float64) {
	lagSeconds = -1
	for i := range set.Decisions {
		name := set.Decisions[i].Group
		s, found := set.SeriesByName(metricname.LagTime + metricname.OfGroup(name))
		if !found || name == group {
			continue
		}
		for k, v := range s.Mean {
			if !math.IsNaN(v) && v > lagSeconds {
				group, at, lagSeconds = name, set.Grid.At(k), v
			}
		}
	}
	return group, at, lagSeconds
}

// autoscalerDecisionsAround returns the last autoscaler decisions for a group up to the given time, and the
// first ones after it.
func (ex *explainer) autoscalerDecisionsAround(set *result.Set, group string, at time.Duration) (before, after []result.Decision) {
	for i := range set.Decisions {
		switch d := set.Decisions[i]; {
		case d.Group != group:
		case d.At <= at:
			before = append(before, d)
		default:
			after = append(after, d)
		}
	}
	return before[max(0, len(before)-maxDecisionsBeforePeak):], after[:min(len(after), maxDecisionsAfterPeak)]
}

// describeAutoscalerDecision describes what an autoscaler did, and then why.
func describeAutoscalerDecision(d *result.Decision) string {
	size := func(n int) string { return format.Count(n, d.ScalingUnit()) }
	action := "stayed at " + size(d.To)
	if d.From != d.To {
		action = fmt.Sprintf("scaled from %s to %s", format.Int(d.From), size(d.To))
	}
	metric := d.DescribeMetric()
	switch {
	case d.Wanted == d.To && metric == "":
		return action
	case d.Wanted == d.To:
		return action + " for " + metric
	}
	reason := "The desired size is " + size(d.Wanted)
	if metric != "" {
		reason = format.Capitalize(metric) + " calls for " + size(d.Wanted)
	}
	if d.IsCapped {
		reason = format.Capitalize(metric) + " calls for more " + d.ScalingUnit() + "s"
	}
	if limit := describeScalingLimit(d); limit != "" {
		reason += ", but " + limit
	}
	return action + ". " + reason
}

// describeScalingLimit returns a clause that explains why an autoscaler did not scale to the desired
// size, or "" if nothing limited it.
func describeScalingLimit(d *result.Decision) string {
	direction, extreme := "scale-up", "lowest"
	if d.Wanted < d.To {
		direction, extreme = "scale-down", "highest"
	}
	return map[autoscale.LimitReason]string{
		autoscale.WithinTolerance:         "the autoscaler ignores such a small deviation from its target",
		autoscale.CoolingDown:             "the cooldown has not expired",
		autoscale.InStabilizationWindow:   "the stabilization window applies the " + extreme + " recent recommendation, which is " + format.Int(d.To),
		autoscale.LimitedByPolicy:         "the " + direction + " policy limits each step",
		autoscale.AtMinimum:               format.Int(d.To) + " is the minimum",
		autoscale.AtMaximum:               format.Int(d.To) + " is the maximum",
		autoscale.AtPartitionCount:        "KEDA stops at the partition count",
		autoscale.NearPartitionCount:      "KEDA stops at the partition count, and the HPA ignores a change this small",
		autoscale.WaitingForDataOrMembers: "the autoscaler waits for more data points or for consumers to start",
		autoscale.MetricUnavailable:       "the metric is unavailable",
	}[d.Held]
}

// blameAutoscaler adds the autoscaler rule and advice that match the diagnosed cause of the lag. It
// adds nothing if the diagnosis found a cause other than the autoscaler.
func (ex *explainer) blameAutoscaler(group string, before []result.Decision, lag *Explanation) {
	if lag == nil || lag.Group != group {
		ex.addAutoscalerAdvice(group, mostFrequentScaleUpLimit(before), before)
		return
	}
	ex.explanation.RootCause = lag.RootCause
	switch lag.FailureMode {
	case failureModeAutoscalerAtMax:
		ex.addAutoscalerAdvice(group, autoscale.AtMaximum, before)
	case failureModeAutoscalerTolerance:
		ex.addAutoscalerAdvice(group, autoscale.NearPartitionCount, before)
	case failureModeScaledLate: // Ignore the maximum and partition limits, which the autoscaler reached only after the lag had built up.
		growing := slices.DeleteFunc(slices.Clone(before), func(d result.Decision) bool {
			return d.Held == autoscale.AtMaximum || d.Held == autoscale.AtPartitionCount
		})
		ex.addAutoscalerAdvice(group, mostFrequentScaleUpLimit(growing), before)
	}
}

// mostFrequentScaleUpLimit returns the limit that most often kept an autoscaler below its desired size, or
// "".
func mostFrequentScaleUpLimit(decisions []result.Decision) (limitReason autoscale.LimitReason) {
	maxCount, counts := 0, map[autoscale.LimitReason]int{}
	for i := range decisions {
		if d := &decisions[i]; d.Wanted > d.To {
			if counts[d.Held]++; counts[d.Held] >= maxCount {
				limitReason, maxCount = d.Held, counts[d.Held]
			}
		}
	}
	return limitReason
}

// addAutoscalerAdvice adds to the explanation a description of the autoscaler limit that kept a
// consumer group from scaling up, and a fix for it.
func (ex *explainer) addAutoscalerAdvice(group string, limitReason autoscale.LimitReason, before []result.Decision) {
	key := "consumers." + group + ".autoscaler"
	isFreeToScale := limitReason == autoscale.NotLimited || limitReason == autoscale.WithinTolerance
	if (isFreeToScale || limitReason == autoscale.InStabilizationWindow) && wasFlapping(before) {
		ex.addKafkaRule("The autoscaler is flapping: it scaled down and then up again soon after. Each change causes a rebalance, and the resulting lag triggers the next change.", key)
		ex.addManualFix("lengthen the scale-down cooldown or stabilization window, or scale on a metric that rebalances do not affect, such as records_per_second",
			"extra consumers keep running for a while after a peak")
		return
	}
	switch limitReason { //nolint:exhaustive // the other reasons get the general advice
	case autoscale.AtMaximum:
		ex.addKafkaRule("The autoscaler needed more consumers than its maximum allows.", key+".max")
		ex.addManualFix("raise the autoscaler's max", "more consumers to run at peak load")
	case autoscale.AtPartitionCount:
		ex.addKafkaRule("Each partition has one consumer in a group, so KEDA never scales beyond the partition count.", "pkg/scalers/kafka_scaler.go, getTotalLag")
		ex.addManualFix("add partitions, or speed up processing", "the partition count cannot be reduced later, and keys may move to other partitions")
	case autoscale.NearPartitionCount:
		ex.addKafkaRule("KEDA never scales beyond the partition count, and the HPA ignores changes within its tolerance (10 % by "+
			"default). The group therefore stays a few consumers short, and some consumers get an extra partition.", "pkg/scalers/kafka_scaler.go, getTotalLag")
		ex.addManualFix("set ensureEvenDistributionOfPartitions in the KEDA trigger, or lower the HPA's scaleUp tolerance: a lower lagThreshold only reaches the same limit sooner",
			"larger scaling steps")
	case autoscale.CoolingDown:
		ex.addKafkaRule("After each change, the autoscaler does nothing until its cooldown has expired.", key)
		ex.addManualFix("shorten the scale-up cooldown", "more rebalances, each of which pauses partitions")
	case autoscale.WaitingForDataOrMembers:
		ex.addKafkaRule("An alarm needs several consecutive data points above the target, and consumers that are still starting count as running.", key)
		ex.addManualFix("require fewer data points, shorten the interval, or speed up startup", "brief spikes also start new consumers")
	case autoscale.LimitedByPolicy:
		ex.addKafkaRule("The HPA's scaleUp policy limits each step. Without a behavior block, a step at most doubles the group or grows it to 4.", "pkg/controller/podautoscaler/horizontal.go, calculateScaleUpLimit")
		ex.addManualFix("raise the autoscaler's min, or allow larger steps in the scaleUp policy", "brief spikes also start new consumers")
	case autoscale.WithinTolerance:
		ex.addKafkaRule("An autoscaler does nothing while its metric is close to the target. For a HorizontalPodAutoscaler and KEDA, the default tolerance is 10 %.", key)
		ex.addManualFix("lower the target or lagThreshold to leave more headroom", "more consumers to run, even at low load")
	case autoscale.InStabilizationWindow:
		ex.addKafkaRule("Earlier recommendations limit scaling until they leave the stabilization window.", key)
		ex.addManualFix("shorten the scale-up stabilization window", "brief spikes also start new consumers")
	default:
		ex.addKafkaRule("No limit held the autoscaler back. The lag came from a metric that reacted late or not at all, from consumer startup time, or from a rebalance pause.", "its decisions above")
		ex.addManualFix("lower the target or raise the autoscaler's min, to leave headroom for spikes", "more consumers to run, even at low load")
	}
}

// flappingWindow is the time after a scale-down within which a scale-up counts as flapping.
const flappingWindow = 10 * time.Minute

// wasFlapping reports whether an autoscaler scaled up within flappingWindow after scaling down.
func wasFlapping(decisions []result.Decision) bool {
	var shrunkAt time.Duration
	shrunk := false
	for i := range decisions {
		switch d := &decisions[i]; {
		case d.To < d.From:
			shrunkAt, shrunk = d.At, true
		case d.To > d.From && shrunk && d.At-shrunkAt <= flappingWindow:
			return true
		}
	}
	return false
}
