package explain

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
)

// Autoscaler is what to ask for to be told of autoscalers.
const Autoscaler = "autoscaler"

// Decisions that are told of: so many before the worst of the lag, and after it.
const (
	toldBefore = 8
	toldAfter  = 4
)

// Scaling tells what an autoscaler decided around the worst lag of its group, in a result of one
// replication; false where no group has one. Of several groups it is the one that was furthest
// behind. If lag, the diagnosis of the worst lag, is about that group, it decides what the autoscaler is blamed for.
func Scaling(set *result.Set, lag *Telling) (Telling, bool) {
	group, at, behind := furthest(set)
	if group == "" {
		return Telling{}, false
	}
	t := teller{told: Telling{Metric: Autoscaler, ByClock: set.About.Duration >= time.Hour}}
	when := span(at)
	if t.told.ByClock {
		when = t.told.clock(at)
	}
	if m, found := set.Metric("lag.time{group=" + group + "}"); found { // between two points of the time line too
		behind = max(behind, set.Greatest(m).Value)
	}
	t.told.Title = fmt.Sprintf("The group %s was up to %s behind, by its time line at %s. Its autoscaler, around that time:", group, result.Quantity(behind, "s"), when)
	if behind < WorthTelling.Seconds() {
		t.told.Title = fmt.Sprintf("The group %s was never a second behind. This is what its autoscaler did last.", group)
	}
	before, after := t.decisions(set, group, at)
	for _, d := range slices.Concat(before, after) {
		t.step(d.At, "%s", decided(&d))
	}
	from, to := at, at
	if n := len(t.told.Steps); n > 0 {
		from, to = min(from, t.told.Steps[0].At), max(to, t.told.Steps[n-1].At)
	}
	for i, f := range set.About.Faults {
		if f.At >= from && f.At <= to {
			t.around(f.At, "%s (fault %d)", f.Words, i+1)
		}
	}
	if behind >= WorthTelling.Seconds() {
		t.blameAutoscaler(group, before, lag)
	}
	t.order()
	return t.told, true
}

// furthest finds the group with an autoscaler that was furthest behind, and when.
func furthest(set *result.Set) (group string, at time.Duration, behind float64) {
	behind = -1
	for i := range set.Decisions {
		name := set.Decisions[i].Group
		s, found := set.SeriesNamed("lag.time{group=" + name + "}")
		if !found || name == group {
			continue
		}
		for k, v := range s.Mean {
			if !math.IsNaN(v) && v > behind {
				group, at, behind = name, set.Grid.At(k), v
			}
		}
	}
	return group, at, behind
}

// decisions are those about a group around an instant.
func (t *teller) decisions(set *result.Set, group string, at time.Duration) (before, after []result.Decision) {
	for i := range set.Decisions {
		switch d := set.Decisions[i]; {
		case d.Group != group:
		case d.At <= at:
			before = append(before, d)
		default:
			after = append(after, d)
		}
	}
	return before[max(0, len(before)-toldBefore):], after[:min(len(after), toldAfter)]
}

// decided says what an autoscaler did at a time.
func decided(d *result.Decision) string {
	words := "it "
	if saw := d.SawWords(); saw != "" {
		words += "saw " + saw + ", "
	}
	words += "wanted " + d.Size(d.Wanted, d.Wanted)
	switch {
	case d.From != d.To:
		words += fmt.Sprintf(" and went from %s to %s", count(d.From), count(d.To))
	case d.Wanted != d.To:
		words += " and stayed at " + count(d.To)
	default:
		words += " and had them"
	}
	if held := d.HeldWords(); held != "" && d.Wanted != d.To {
		words += ": " + held
	}
	return words
}

// blameAutoscaler adds the autoscaler's rule that agrees with the diagnosis of the lag. It adds none if the
// autoscaler was not the cause.
func (t *teller) blameAutoscaler(group string, before []result.Decision, lag *Telling) {
	if lag == nil || lag.Group != group {
		t.whyBehind(group, commonestLimit(before), before)
		return
	}
	t.told.Why = lag.Why
	switch lag.Class {
	case classAtMaximum:
		t.whyBehind(group, "maximum", before)
	case classTolerance:
		t.whyBehind(group, "tolerance of KEDA's HPA", before)
	case classScaledLate: // a limit that it reached later did not cause the lag
		growing := slices.DeleteFunc(slices.Clone(before), func(d result.Decision) bool { return d.Held == "maximum" || d.Held == "partitions" })
		t.whyBehind(group, commonestLimit(growing), before)
	}
}

// commonestLimit is what most often kept an autoscaler below the size that it wanted, or "".
func commonestLimit(decisions []result.Decision) (held string) {
	most, times := 0, map[string]int{}
	for i := range decisions {
		if d := &decisions[i]; d.Wanted > d.To {
			if times[d.Held]++; times[d.Held] >= most {
				held, most = d.Held, times[d.Held]
			}
		}
	}
	return held
}

// whyBehind adds the rule and the advice for what held a group back.
func (t *teller) whyBehind(group, held string, before []result.Decision) {
	key := "consumers." + group + ".autoscaler"
	if (held == "" || held == "tolerance" || held == "stabilization") && wavered(before) {
		t.rule("The autoscaler took members away and added some again soon after. Each change is a rebalance, in which partitions wait; what piles up meanwhile asks for the next change.", key)
		t.advise("a longer cool-down or stabilization window for removing members, or a metric that a rebalance does not move, such as records_per_second",
			"members that stay on for a while after a peak")
		return
	}
	switch held {
	case "maximum":
		t.rule("The autoscaler wanted more members than it may have.", key+".max")
		t.advise("a larger max", "more members at the peak")
	case "partitions":
		t.rule("A partition has one owner in a group, so KEDA asks for no more members than there are partitions.", "pkg/scalers/kafka_scaler.go, getTotalLag")
		t.advise("more partitions, or members that process faster", "partitions cannot be taken back")
	case "tolerance of KEDA's HPA":
		t.rule("However much waits, KEDA asks for no more members than there are partitions. The HPA's tolerance, 10 % unless its behavior says otherwise, keeps the group a few members short of them, "+
			"so that some members have a partition more than the others.", "pkg/scalers/kafka_scaler.go, getTotalLag")
		t.advise("ensureEvenDistributionOfPartitions in KEDA's trigger, with which the group grows from half of the partitions to all at once, or a smaller tolerance in the behavior's scaleUp; a lower lagThreshold only brings it there sooner",
			"larger steps")
	case "cool-down":
		t.rule("After a change an autoscaler leaves the group alone for its cool-down, whatever happens.", key)
		t.advise("a shorter cool-down for adding members", "more rebalances, in each of which partitions wait")
	case "waiting":
		t.rule("An alarm wants several points in a row above the target, and members that start count as there.", key)
		t.advise("fewer points, a shorter interval, or a faster start", "members that a short peak did not need")
	case "policy":
		t.rule("A HorizontalPodAutoscaler adds only so many members at a time: without a behavior block it doubles them, to 4 at least.", "pkg/controller/podautoscaler/horizontal.go, calculateScaleUpLimit")
		t.advise("a larger min, or a scaleUp policy that allows more", "members that a short peak did not need")
	case "tolerance":
		t.rule("An autoscaler changes nothing while its metric is near its target: a HorizontalPodAutoscaler, and KEDA with it, within a tolerance of 10 % unless its behavior says otherwise.", key)
		t.advise("a lower target or lagThreshold, so that there is room above it", "more members all day")
	case "stabilization":
		t.rule("What an autoscaler wanted before counts for a while.", key)
		t.advise("a shorter stabilization window for adding members", "members that a short peak did not need")
	default:
		t.rule("The autoscaler had the members that it wanted: the lag came of what its metric showed too late or not at all, "+
			"of the time that members take to start, or of the pause of a rebalance.", "its decisions above")
		t.advise("a lower target, or a larger min, so that there is room for what comes at once", "more members all day")
	}
}

// soon is how long after members were taken away adding some is a change of mind.
const soon = 10 * time.Minute

// wavered says whether members were taken away and added again soon after.
func wavered(decisions []result.Decision) bool {
	var fewer time.Duration
	shrunk := false
	for i := range decisions {
		switch d := &decisions[i]; {
		case d.To < d.From:
			fewer, shrunk = d.At, true
		case d.To > d.From && shrunk && d.At-fewer <= soon:
			return true
		}
	}
	return false
}
