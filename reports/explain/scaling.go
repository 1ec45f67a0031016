package explain

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
)

// AutoscalerPseudoMetric is used in place of a metric name to request an explanation of autoscaler
// decisions.
const AutoscalerPseudoMetric = "autoscaler"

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
	when := formatDuration(at)
	if ex.explanation.UsesClockTime {
		when = ex.explanation.formatTimestamp(at)
	}
	if m, found := set.Metric("lag.time{group=" + group + "}"); found { // Also use the metric's maximum, because the time series misses peaks between its sampling points.
		lagSeconds = max(lagSeconds, set.EstimateMax(m).Value)
	}
	ex.explanation.Title = fmt.Sprintf("The group %s was up to %s behind, by its time line at %s. Its autoscaler, around that time:", group, result.FormatQuantity(lagSeconds, "s"), when)
	if lagSeconds < MinReportedDelay.Seconds() {
		ex.explanation.Title = fmt.Sprintf("The group %s was never a second behind. This is what its autoscaler did last.", group)
	}
	before, after := ex.autoscalerDecisionsAround(set, group, at)
	for _, d := range slices.Concat(before, after) {
		ex.addTimelineStep(d.At, "%s", describeAutoscalerDecision(&d))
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
		s, found := set.SeriesByName("lag.time{group=" + name + "}")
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

// describeAutoscalerDecision describes what an autoscaler observed and decided.
func describeAutoscalerDecision(d *result.Decision) string {
	text := "it "
	if saw := d.DescribeMetric(); saw != "" {
		text += "saw " + saw + ", "
	}
	text += "wanted " + d.DescribeGroupSize(d.Wanted, d.Wanted)
	switch {
	case d.From != d.To:
		text += fmt.Sprintf(" and went from %s to %s", formatCount(d.From), formatCount(d.To))
	case d.Wanted != d.To:
		text += " and stayed at " + formatCount(d.To)
	default:
		text += " and had them"
	}
	if limitReason := d.DescribeScalingLimit(); limitReason != "" && d.Wanted != d.To {
		text += ": " + limitReason
	}
	return text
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
		ex.addAutoscalerAdvice(group, "maximum", before)
	case failureModeAutoscalerTolerance:
		ex.addAutoscalerAdvice(group, "tolerance of KEDA's HPA", before)
	case failureModeScaledLate: // Ignore the maximum and partition limits, which the autoscaler reached only after the lag had built up.
		growing := slices.DeleteFunc(slices.Clone(before), func(d result.Decision) bool { return d.Held == "maximum" || d.Held == "partitions" })
		ex.addAutoscalerAdvice(group, mostFrequentScaleUpLimit(growing), before)
	}
}

// mostFrequentScaleUpLimit returns the limit that most often kept an autoscaler below its desired size, or
// "".
func mostFrequentScaleUpLimit(decisions []result.Decision) (limitReason string) {
	maxCount, counts := 0, map[string]int{}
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
func (ex *explainer) addAutoscalerAdvice(group, limitReason string, before []result.Decision) {
	key := "consumers." + group + ".autoscaler"
	if (limitReason == "" || limitReason == "tolerance" || limitReason == "stabilization") && wasFlapping(before) {
		ex.addKafkaRule("The autoscaler took members away and added some again soon after. Each change is a rebalance, in which partitions wait; what piles up meanwhile asks for the next change.", key)
		ex.addManualFix("a longer cool-down or stabilization window for removing members, or a metric that a rebalance does not move, such as records_per_second",
			"members that stay on for a while after a peak")
		return
	}
	switch limitReason {
	case "maximum":
		ex.addKafkaRule("The autoscaler wanted more members than it may have.", key+".max")
		ex.addManualFix("a larger max", "more members at the peak")
	case "partitions":
		ex.addKafkaRule("A partition has one owner in a group, so KEDA asks for no more members than there are partitions.", "pkg/scalers/kafka_scaler.go, getTotalLag")
		ex.addManualFix("more partitions, or members that process faster", "partitions cannot be taken back")
	case "tolerance of KEDA's HPA":
		ex.addKafkaRule("However much waits, KEDA asks for no more members than there are partitions. The HPA's tolerance, 10 % unless its behavior says otherwise, keeps the group a few members short of them, "+
			"so that some members have a partition more than the others.", "pkg/scalers/kafka_scaler.go, getTotalLag")
		ex.addManualFix("ensureEvenDistributionOfPartitions in KEDA's trigger, with which the group grows from half of the partitions to all at once, or a smaller tolerance in the behavior's scaleUp; a lower lagThreshold only brings it there sooner",
			"larger steps")
	case "cool-down":
		ex.addKafkaRule("After a change an autoscaler leaves the group alone for its cool-down, whatever happens.", key)
		ex.addManualFix("a shorter cool-down for adding members", "more rebalances, in each of which partitions wait")
	case "waiting":
		ex.addKafkaRule("An alarm wants several points in a row above the target, and members that start count as there.", key)
		ex.addManualFix("fewer points, a shorter interval, or a faster start", "members that a short peak did not need")
	case "policy":
		ex.addKafkaRule("A HorizontalPodAutoscaler adds only so many members at a time: without a behavior block it doubles them, to 4 at least.", "pkg/controller/podautoscaler/horizontal.go, calculateScaleUpLimit")
		ex.addManualFix("a larger min, or a scaleUp policy that allows more", "members that a short peak did not need")
	case "tolerance":
		ex.addKafkaRule("An autoscaler changes nothing while its metric is near its target: a HorizontalPodAutoscaler, and KEDA with it, within a tolerance of 10 % unless its behavior says otherwise.", key)
		ex.addManualFix("a lower target or lagThreshold, so that there is room above it", "more members all day")
	case "stabilization":
		ex.addKafkaRule("What an autoscaler wanted before counts for a while.", key)
		ex.addManualFix("a shorter stabilization window for adding members", "members that a short peak did not need")
	default:
		ex.addKafkaRule("The autoscaler had the members that it wanted: the lag came of what its metric showed too late or not at all, "+
			"of the time that members take to start, or of the pause of a rebalance.", "its decisions above")
		ex.addManualFix("a lower target, or a larger min, so that there is room for what comes at once", "more members all day")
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
