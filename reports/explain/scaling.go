package explain

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
)

// AutoscalerSubject is used in place of a metric name to request an explanation of autoscaler
// decisions.
const AutoscalerSubject = "autoscaler"

// The numbers of autoscaler decisions that are listed before and after the peak of the lag.
const (
	maxDecisionsBeforePeak = 8
	maxDecisionsAfterPeak  = 4
)

// ExplainScaling lists an autoscaler's decisions around the peak of its group's lag, in a result
// with a single run. It picks the autoscaled group that lagged most, and returns false if there is
// none. If lag, the diagnosis of the worst lag, concerns that group, it determines what the
// autoscaler is blamed for.
func ExplainScaling(set *result.Set, lag *Explanation) (Explanation, bool) {
	group, at, lagSeconds := mostLaggingAutoscaledGroup(set)
	if group == "" {
		return Explanation{}, false
	}
	t := explainer{explanation: Explanation{Metric: AutoscalerSubject, UsesClockTime: set.About.Duration >= time.Hour}}
	when := formatDuration(at)
	if t.explanation.UsesClockTime {
		when = t.explanation.formatTimestamp(at)
	}
	if m, found := set.Metric("lag.time{group=" + group + "}"); found { // the metric also covers peaks between two samples
		lagSeconds = max(lagSeconds, set.EstimateMax(m).Value)
	}
	t.explanation.Title = fmt.Sprintf("The group %s was up to %s behind, by its time line at %s. Its autoscaler, around that time:", group, result.FormatQuantity(lagSeconds, "s"), when)
	if lagSeconds < MinReportedDelay.Seconds() {
		t.explanation.Title = fmt.Sprintf("The group %s was never a second behind. This is what its autoscaler did last.", group)
	}
	before, after := t.decisionsAround(set, group, at)
	for _, d := range slices.Concat(before, after) {
		t.addStep(d.At, "%s", describeDecision(&d))
	}
	from, to := at, at
	if n := len(t.explanation.Steps); n > 0 {
		from, to = min(from, t.explanation.Steps[0].At), max(to, t.explanation.Steps[n-1].At)
	}
	for i, f := range set.About.Faults {
		if f.At >= from && f.At <= to {
			t.addContextStep(f.At, "%s (fault %d)", f.Words, i+1)
		}
	}
	if lagSeconds >= MinReportedDelay.Seconds() {
		t.blameAutoscaler(group, before, lag)
	}
	t.sortAndTrimSteps()
	return t.explanation, true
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

// decisionsAround returns the last autoscaler decisions for a group up to the given time, and the
// first ones after it.
func (t *explainer) decisionsAround(set *result.Set, group string, at time.Duration) (before, after []result.Decision) {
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

// describeDecision describes what an autoscaler observed and decided.
func describeDecision(d *result.Decision) string {
	text := "it "
	if saw := d.DescribeMetric(); saw != "" {
		text += "saw " + saw + ", "
	}
	text += "wanted " + d.DescribeSize(d.Wanted, d.Wanted)
	switch {
	case d.From != d.To:
		text += fmt.Sprintf(" and went from %s to %s", formatCount(d.From), formatCount(d.To))
	case d.Wanted != d.To:
		text += " and stayed at " + formatCount(d.To)
	default:
		text += " and had them"
	}
	if limitReason := d.DescribeLimit(); limitReason != "" && d.Wanted != d.To {
		text += ": " + limitReason
	}
	return text
}

// blameAutoscaler adds the autoscaler's rule that agrees with the diagnosis of the lag. It adds none if the
// autoscaler was not the cause.
func (t *explainer) blameAutoscaler(group string, before []result.Decision, lag *Explanation) {
	if lag == nil || lag.Group != group {
		t.addAutoscalerAdvice(group, mostFrequentLimit(before), before)
		return
	}
	t.explanation.RootCause = lag.RootCause
	switch lag.Class {
	case classAutoscalerAtMax:
		t.addAutoscalerAdvice(group, "maximum", before)
	case classAutoscalerTolerance:
		t.addAutoscalerAdvice(group, "tolerance of KEDA's HPA", before)
	case classScaledLate: // a limit that the autoscaler reached later did not cause the lag
		growing := slices.DeleteFunc(slices.Clone(before), func(d result.Decision) bool { return d.Held == "maximum" || d.Held == "partitions" })
		t.addAutoscalerAdvice(group, mostFrequentLimit(growing), before)
	}
}

// mostFrequentLimit returns the limit that most often kept an autoscaler below its desired size, or
// "".
func mostFrequentLimit(decisions []result.Decision) (limitReason string) {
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

// addAutoscalerAdvice adds the rule and the advice for the limit that kept a group from scaling up.
func (t *explainer) addAutoscalerAdvice(group, limitReason string, before []result.Decision) {
	key := "consumers." + group + ".autoscaler"
	if (limitReason == "" || limitReason == "tolerance" || limitReason == "stabilization") && wasFlapping(before) {
		t.addRule("The autoscaler took members away and added some again soon after. Each change is a rebalance, in which partitions wait; what piles up meanwhile asks for the next change.", key)
		t.addManualFix("a longer cool-down or stabilization window for removing members, or a metric that a rebalance does not move, such as records_per_second",
			"members that stay on for a while after a peak")
		return
	}
	switch limitReason {
	case "maximum":
		t.addRule("The autoscaler wanted more members than it may have.", key+".max")
		t.addManualFix("a larger max", "more members at the peak")
	case "partitions":
		t.addRule("A partition has one owner in a group, so KEDA asks for no more members than there are partitions.", "pkg/scalers/kafka_scaler.go, getTotalLag")
		t.addManualFix("more partitions, or members that process faster", "partitions cannot be taken back")
	case "tolerance of KEDA's HPA":
		t.addRule("However much waits, KEDA asks for no more members than there are partitions. The HPA's tolerance, 10 % unless its behavior says otherwise, keeps the group a few members short of them, "+
			"so that some members have a partition more than the others.", "pkg/scalers/kafka_scaler.go, getTotalLag")
		t.addManualFix("ensureEvenDistributionOfPartitions in KEDA's trigger, with which the group grows from half of the partitions to all at once, or a smaller tolerance in the behavior's scaleUp; a lower lagThreshold only brings it there sooner",
			"larger steps")
	case "cool-down":
		t.addRule("After a change an autoscaler leaves the group alone for its cool-down, whatever happens.", key)
		t.addManualFix("a shorter cool-down for adding members", "more rebalances, in each of which partitions wait")
	case "waiting":
		t.addRule("An alarm wants several points in a row above the target, and members that start count as there.", key)
		t.addManualFix("fewer points, a shorter interval, or a faster start", "members that a short peak did not need")
	case "policy":
		t.addRule("A HorizontalPodAutoscaler adds only so many members at a time: without a behavior block it doubles them, to 4 at least.", "pkg/controller/podautoscaler/horizontal.go, calculateScaleUpLimit")
		t.addManualFix("a larger min, or a scaleUp policy that allows more", "members that a short peak did not need")
	case "tolerance":
		t.addRule("An autoscaler changes nothing while its metric is near its target: a HorizontalPodAutoscaler, and KEDA with it, within a tolerance of 10 % unless its behavior says otherwise.", key)
		t.addManualFix("a lower target or lagThreshold, so that there is room above it", "more members all day")
	case "stabilization":
		t.addRule("What an autoscaler wanted before counts for a while.", key)
		t.addManualFix("a shorter stabilization window for adding members", "members that a short peak did not need")
	default:
		t.addRule("The autoscaler had the members that it wanted: the lag came of what its metric showed too late or not at all, "+
			"of the time that members take to start, or of the pause of a rebalance.", "its decisions above")
		t.addManualFix("a lower target, or a larger min, so that there is room for what comes at once", "more members all day")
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
