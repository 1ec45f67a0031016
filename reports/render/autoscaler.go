package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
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
func summarizeAutoscalers(set *result.Set) []summaryLine {
	groups := autoscaledGroups(set)
	if len(groups) > maxAutoscalersInSummary {
		changes := 0
		for _, group := range groups {
			_, n := scalingDecisionsOfGroup(set, group)
			changes += n
		}
		return []summaryLine{{label: "Scaling", text: fmt.Sprintf("%d groups changed their size %s", len(groups), result.FormatCount(changes, "time"))}}
	}
	var all []summaryLine
	for _, group := range groups {
		decisions, changes := scalingDecisionsOfGroup(set, group)
		if changes == 0 {
			all = append(all, summaryLine{label: "Scaling", text: fmt.Sprintf("%s stayed at %s", group, decisions[0].DescribeGroupSize(decisions[0].To, decisions[0].To))})
			continue
		}
		least, most := decisions[0].From, decisions[0].From
		for i := range decisions {
			least, most = min(least, decisions[i].To), max(most, decisions[i].To)
		}
		all = append(all, summaryLine{label: "Scaling", text: fmt.Sprintf("%s had %s, in %s",
			group, decisions[0].DescribeGroupSize(least, most), result.FormatCount(changes, "change"))})
	}
	return all
}

// autoscalerSection returns the section on autoscaler decisions and their reasons. It has one table
// per consumer group, collapsed if there are several groups.
func autoscalerSection(set *result.Set) section {
	s := section{id: "autoscalers", title: "What the autoscalers did"}
	groups := autoscaledGroups(set)
	for _, group := range groups {
		title := "What the autoscaler of " + group + " did"
		if len(groups) == 1 {
			s.title, s.blocks = title, scalingDecisionBlocks(set, group)
			return s
		}
		s.blocks = append(s.blocks, contentBlock{collapsedSections: []section{{title: title, blocks: scalingDecisionBlocks(set, group)}}})
	}
	return s
}

func scalingDecisionBlocks(set *result.Set, group string) []contentBlock {
	all, changes := scalingDecisionsOfGroup(set, group)
	shown := selectLargestScalingDecisions(all)
	anyLimited := slices.ContainsFunc(shown, func(d result.Decision) bool { return d.Held != "" })
	t := &table{title: "at", headers: []columnHeader{{all[0].ScalingUnit() + "s", 0}, {"it saw", 0}, {"it wanted", 0}}}
	if anyLimited {
		t.headers = append(t.headers, columnHeader{"held back by", 0})
	}
	for i := range shown {
		d := &shown[i]
		r := tableRow{name: formatTimestamp(d.At, set.About.Duration), cells: []string{
			fmt.Sprintf("%d → %d", d.From, d.To), d.DescribeMetric(), result.FormatNumber(float64(d.Wanted)),
		}}
		if anyLimited {
			r.cells = append(r.cells, d.DescribeScalingLimit())
		}
		if d.From == d.To {
			r.cells[0] = result.FormatNumber(float64(d.To))
		}
		t.rows = append(t.rows, r)
	}
	return []contentBlock{paragraphBlock(describeListedDecisions(set, all, shown, changes)), {table: t}, paragraphBlock(describeBlockedScalingReasons(all))}
}

// describeListedDecisions returns a caption that states which autoscaler decisions the table shows
// and how many it omits.
func describeListedDecisions(set *result.Set, all, shown []result.Decision, changes int) string {
	where := "."
	if set.Replications > 1 {
		where = ", in the first run."
	}
	omitted := len(all) - len(shown)
	if omitted == 0 {
		return "Each time at which it decided something else than before" + where
	}
	omittedChanges := changes // Start from all changes of the group's size; the loop subtracts those that the table lists.
	for i := range shown {
		if shown[i].From != shown[i].To {
			omittedChanges--
		}
	}
	text := fmt.Sprintf("Its %d largest changes", len(shown))
	if omittedChanges == 0 {
		text = fmt.Sprintf("Its %s, and when it was held back most", result.FormatCount(changes, "change"))
	}
	var out []string
	if omittedChanges > 0 {
		out = append(out, result.FormatCount(omittedChanges, "more change"))
	}
	if omitted > omittedChanges {
		out = append(out, result.FormatCount(omitted-omittedChanges, "decision")+" at which it kept the size")
	}
	return text + where + " Left out are " + result.JoinWithAnd(out) + "."
}

// describeBlockedScalingReasons counts the reasons that prevented an autoscaler from resizing a group, most
// frequent first.
func describeBlockedScalingReasons(all []result.Decision) string {
	counts := map[string]int{}
	var reasons []string
	for i := range all {
		if d := &all[i]; d.From == d.To && d.DescribeScalingLimit() != "" {
			if counts[d.DescribeScalingLimit()]++; counts[d.DescribeScalingLimit()] == 1 {
				reasons = append(reasons, d.DescribeScalingLimit())
			}
		}
	}
	if len(reasons) == 0 {
		return ""
	}
	slices.SortStableFunc(reasons, func(a, b string) int { return cmp.Compare(counts[b], counts[a]) })
	for i, r := range reasons {
		reasons[i] = fmt.Sprintf("%s (%s)", r, result.FormatNumber(float64(counts[r])))
	}
	return "What let it keep the size, and how often: " + strings.Join(reasons, "; ") + "."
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

func absDiff(a, b int) int { return max(a-b, b-a) }

// formatTimestamp formats a time since the start of a run: as hh:mm:ss if the run lasts an hour or
// more, and otherwise in seconds.
func formatTimestamp(at, duration time.Duration) string {
	if duration < time.Hour {
		return fmt.Sprintf("%.1f s", at.Seconds())
	}
	s := int(at.Seconds())
	return fmt.Sprintf("%02d:%02d:%02d", s/3600, s/60%60, s%60)
}
