package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// maxListedScalingDecisions is the number of autoscaler decisions that a report lists for each consumer
// group.
const maxListedScalingDecisions = 30

// autoscaledGroups returns the consumer groups that have autoscaler decisions, in the order of
// their first decision.
func autoscaledGroups(set *result.Set) []string {
	var groups []string
	for i := range set.Decisions {
		if g := set.Decisions[i].Group; !slices.Contains(groups, g) {
			groups = append(groups, g)
		}
	}
	return groups
}

// scalingDecisionsOfGroup returns the autoscaler decisions for a consumer group, and the number of
// those decisions that changed the group's size.
func scalingDecisionsOfGroup(set *result.Set, group string) (decisions []result.Decision, changes int) {
	for i := range set.Decisions {
		if d := &set.Decisions[i]; d.Group == group {
			decisions = append(decisions, *d)
			if d.From != d.To {
				changes++
			}
		}
	}
	return decisions, changes
}

// maxAutoscalersInSummary is the number of autoscalers that the summary describes individually.
const maxAutoscalersInSummary = 3

// summarizeAutoscalers returns summary lines with the size range of each autoscaled group and the
// number of times it was resized.
func summarizeAutoscalers(set *result.Set) []SummaryLine {
	groups := autoscaledGroups(set)
	whichRun := ""
	allRuns := ""
	if set.Replications > 1 { // Only the first run's decisions are stored.
		whichRun = " in the first run"
		allRuns = " over all runs"
	}
	if len(groups) > maxAutoscalersInSummary {
		changes := 0
		for _, group := range groups {
			_, n := scalingDecisionsOfGroup(set, group)
			changes += n
		}
		return []SummaryLine{
			{
				Label: "Scaling",
				Text:  fmt.Sprintf("%d groups were resized %s", len(groups), format.Times(changes)+whichRun),
			},
		}
	}
	var all []SummaryLine
	for _, group := range groups {
		decisions, changes := scalingDecisionsOfGroup(set, group)
		if changes == 0 {
			all = append(all, SummaryLine{
				Label: "Scaling",
				Text:  fmt.Sprintf("%s stayed at %s", group, decisions[0].DescribeGroupSize(decisions[0].To)+whichRun),
			})
			continue
		}
		least, most := groupSizeRange(set, decisions)
		all = append(all, SummaryLine{Label: "Scaling", Text: fmt.Sprintf("%s was resized %s, between %s and %s",
			group, format.Times(changes)+whichRun, format.Number(float64(least)),
			decisions[0].DescribeGroupSize(most)+allRuns)})
		if n := set.MeanOrZero(metricname.Rebalances); n > 0 && n < 0.9*float64(changes) {
			all[len(all)-1].Text += ". Changes in quick succession can share a rebalance"
		}
	}
	return all
}

// groupSizeRange returns the smallest and largest number of pods of one group in all runs. decisions are the group's in
// the first run, and must not be empty.
func groupSizeRange(set *result.Set, decisions []result.Decision) (least, most int) {
	least, most = decisions[0].From, decisions[0].From
	for i := range decisions {
		least, most = min(least, decisions[i].To), max(most, decisions[i].To)
	}
	members, found := set.Metric(metricname.ConsumersMembers + metricname.OfGroup(decisions[0].Group))
	if !found {
		return least, most
	}
	perPod := max(1, decisions[0].Concurrency)
	if fewest := set.EstimateMin(members); fewest.RunCount > 0 {
		least = min(least, int(fewest.Value)/perPod)
	}
	return least, max(most, int(set.MaxOrZero(members.Name))/perPod)
}

// autoscalerSection returns a collapsed section for each autoscaled group, with the autoscaler's
// decisions and their reasons.
func autoscalerSection(set *result.Set) Section {
	s := Section{ID: "autoscalers", Visibility: InPagesOnly}
	for _, group := range autoscaledGroups(set) {
		s.Blocks = append(s.Blocks, Section{
			Title: "Autoscaler decisions for " + group, IsCollapsed: true, Blocks: scalingDecisionBlocks(set, group),
		})
	}
	return s
}

func scalingDecisionBlocks(set *result.Set, group string) []Block {
	all, changes := scalingDecisionsOfGroup(set, group)
	shown := selectLargestScalingDecisions(all)
	caption := describeListedDecisions(set, all, shown, changes)
	if peak, isKnown := timeOfPeakValue(set, metricname.LagTime+metricname.OfGroup(group)); isKnown &&
		changes > maxListedScalingDecisions {
		shown = selectChangesAround(all, peak)
		caption = fmt.Sprintf("The table shows the %d changes around the peak lag, out of %d in the first run.",
			len(shown), changes)
	}
	anyLimited := slices.ContainsFunc(shown, func(d result.Decision) bool { return d.Held != autoscale.NotLimited })
	t := &Table{
		Title: "time", Headers: []ColumnHeader{{all[0].ScalingUnit() + "s", 0}, {"observed", 0}, {"desired", 0}},
	}
	if anyLimited {
		t.Headers = append(t.Headers, ColumnHeader{"limited by", 0})
	}
	for i := range shown {
		d := &shown[i]
		r := TableRow{Name: formatTimestamp(d.At, set.About.Clock()), Cells: []string{
			fmt.Sprintf("%d → %d", d.From, d.To), d.DescribeMetric(), format.Number(float64(d.Wanted)),
		}}
		if anyLimited {
			r.Cells = append(r.Cells, d.DescribeScalingLimit())
		}
		if d.From == d.To {
			r.Cells[0] = format.Number(float64(d.To))
		}
		t.Rows = append(t.Rows, r)
	}
	if slices.ContainsFunc(shown, func(d result.Decision) bool { return d.IsCapped }) {
		caption += " KEDA never reports a lag above partitions × lagThreshold. " +
			"The desired size is calculated from the real lag, which may be higher."
	}
	return []Block{PlainParagraph(caption), t, PlainParagraph(describeBlockedScalingReasons(all))}
}

// describeListedDecisions returns a caption that states which autoscaler decisions the table shows
// and how many it omits.
func describeListedDecisions(set *result.Set, all, shown []result.Decision, changes int) string {
	where := "."
	if set.Replications > 1 {
		where = " in the first run."
	}
	omitted := len(all) - len(shown)
	if omitted == 0 {
		return "The table shows each decision that differed from the previous one" + where
	}
	// Start from all changes of the group's size; the loop subtracts those that the table lists.
	omittedChanges := changes
	for i := range shown {
		if shown[i].From != shown[i].To {
			omittedChanges--
		}
	}
	text := fmt.Sprintf("The table shows the %d largest changes", len(shown))
	if omittedChanges == 0 {
		text = fmt.Sprintf("The table shows %s and the most strongly limited decisions",
			format.Count(changes, "change"))
	}
	var out []string
	if omittedChanges > 0 {
		out = append(out, format.Count(omittedChanges, "more change"))
	}
	if omitted > omittedChanges {
		out = append(out, format.Count(omitted-omittedChanges, "decision")+" that changed nothing")
	}
	return text + where + " It omits " + format.List(out) + "."
}

// describeBlockedScalingReasons counts the reasons that prevented an autoscaler from resizing a group, most
// frequent first.
func describeBlockedScalingReasons(all []result.Decision) string {
	counts := map[string]int{}
	var reasons []string
	for i := range all {
		if d := &all[i]; d.From == d.To && d.DescribeScalingLimit() != "" {
			counts[d.DescribeScalingLimit()]++
			if counts[d.DescribeScalingLimit()] == 1 {
				reasons = append(reasons, d.DescribeScalingLimit())
			}
		}
	}
	if len(reasons) == 0 {
		return ""
	}
	slices.SortStableFunc(reasons, func(a, b string) int { return cmp.Compare(counts[b], counts[a]) })
	for i, r := range reasons {
		reasons[i] = fmt.Sprintf("%s (%s)", r, format.Times(counts[r]))
	}
	return "Reasons why the group kept its size: " + strings.Join(reasons, "; ") + "."
}

// selectLargestScalingDecisions returns at most maxListedScalingDecisions autoscaler decisions, in
// time order. It prefers the decisions that changed the consumer group's size most. Among equal
// changes, it prefers those that left the group farthest from the size that the autoscaler wanted.
func selectLargestScalingDecisions(all []result.Decision) []result.Decision {
	ranked := slices.Clone(all)
	slices.SortStableFunc(ranked, func(a, b result.Decision) int {
		return cmp.Or(
			cmp.Compare(absDiff(b.From, b.To), absDiff(a.From, a.To)),
			cmp.Compare(absDiff(b.To, b.Wanted), absDiff(a.To, a.Wanted)),
		)
	})
	ranked = ranked[:min(len(ranked), maxListedScalingDecisions)]
	slices.SortStableFunc(ranked, func(a, b result.Decision) int { return cmp.Compare(a.At, b.At) })
	return ranked
}

// selectChangesAround returns maxListedScalingDecisions consecutive changes of a group's size, two
// thirds of them before the given time if possible. There must be at least that many changes.
func selectChangesAround(all []result.Decision, at time.Duration) []result.Decision {
	changes := slices.DeleteFunc(slices.Clone(all), func(d result.Decision) bool { return d.From == d.To })
	next, _ := slices.BinarySearchFunc(changes, at, func(d result.Decision, at time.Duration) int {
		return cmp.Compare(d.At, at)
	})
	first := min(max(0, next-2*maxListedScalingDecisions/3), len(changes)-maxListedScalingDecisions)
	return changes[first : first+maxListedScalingDecisions]
}

func absDiff(a, b int) int { return max(a-b, b-a) }

// formatTimestamp formats a time since the start of a run: as hh:mm:ss if the run has a time of day
// or lasts an hour or more, and otherwise in seconds.
func formatTimestamp(at time.Duration, clock result.Clock) string {
	if clock.RunLength < time.Hour && !clock.HasTimeOfDay {
		return format.DurationInSeconds(at, 1)
	}
	at += clock.StartTimeOfDay
	if clock.HasTimeOfDay && clock.RunLength <= 24*time.Hour {
		at %= 24 * time.Hour
	}
	return format.Timestamp(at)
}
