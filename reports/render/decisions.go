package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
)

// mostDecisions is how many of a group's decisions a page lists.
const mostDecisions = 30

// scaled are the groups that an autoscaler has decided about, in the order in which it did.
func scaled(set *result.Set) []string {
	var groups []string
	for i := range set.Decisions {
		if g := set.Decisions[i].Group; !slices.Contains(groups, g) {
			groups = append(groups, g)
		}
	}
	return groups
}

// decisionsOf are those about a group.
func decisionsOf(set *result.Set, group string) (decisions []result.Decision, changes int) {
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

// mostScalers is how many autoscalers the first lines of a report speak of.
const mostScalers = 3

// scalersInWords say how far autoscalers went, and how often they changed their mind.
func scalersInWords(set *result.Set) []statement {
	groups := scaled(set)
	if len(groups) > mostScalers {
		changes := 0
		for _, group := range groups {
			_, n := decisionsOf(set, group)
			changes += n
		}
		return []statement{{lead: "Scaling", words: fmt.Sprintf("%d groups changed their size %s", len(groups), result.Counted(changes, "time"))}}
	}
	var all []statement
	for _, group := range groups {
		decisions, changes := decisionsOf(set, group)
		if changes == 0 {
			all = append(all, statement{lead: "Scaling", words: fmt.Sprintf("%s stayed at %s", group, decisions[0].Size(decisions[0].To, decisions[0].To))})
			continue
		}
		least, most := decisions[0].From, decisions[0].From
		for i := range decisions {
			least, most = min(least, decisions[i].To), max(most, decisions[i].To)
		}
		all = append(all, statement{lead: "Scaling", words: fmt.Sprintf("%s had %s, in %s",
			group, decisions[0].Size(least, most), result.Counted(changes, "change"))})
	}
	return all
}

// decisionSection is what the autoscalers of a result did and why: a table for a group, to be
// opened where there are several.
func decisionSection(set *result.Set) section {
	s := section{id: "autoscalers", title: "What the autoscalers did"}
	groups := scaled(set)
	for _, group := range groups {
		title := "What the autoscaler of " + group + " did"
		if len(groups) == 1 {
			s.title, s.blocks = title, decisionBlocks(set, group)
			return s
		}
		s.blocks = append(s.blocks, block{folded: []section{{title: title, blocks: decisionBlocks(set, group)}}})
	}
	return s
}

func decisionBlocks(set *result.Set, group string) []block {
	all, changes := decisionsOf(set, group)
	shown := telling(all)
	held := slices.ContainsFunc(shown, func(d result.Decision) bool { return d.Held != "" })
	t := &table{title: "at", heads: []head{{all[0].Unit() + "s", 0}, {"it saw", 0}, {"it wanted", 0}}}
	if held {
		t.heads = append(t.heads, head{"held back by", 0})
	}
	for i := range shown {
		d := &shown[i]
		r := row{name: instant(d.At, set.About.Duration), figures: []string{
			fmt.Sprintf("%d → %d", d.From, d.To), d.SawWords(), result.Number(float64(d.Wanted)),
		}}
		if held {
			r.figures = append(r.figures, d.HeldWords())
		}
		if d.From == d.To {
			r.figures[0] = result.Number(float64(d.To))
		}
		t.rows = append(t.rows, r)
	}
	return []block{paragraph(listing(set, all, shown, changes)), {table: t}, paragraph(keptBy(all))}
}

// listing says which decisions are listed, and counts the others.
func listing(set *result.Set, all, shown []result.Decision, changes int) string {
	where := "."
	if set.Replications > 1 {
		where = ", in the first run."
	}
	left := len(all) - len(shown)
	if left == 0 {
		return "Each time at which it decided something else than before" + where
	}
	smaller := changes // that are not listed
	for i := range shown {
		if shown[i].From != shown[i].To {
			smaller--
		}
	}
	words := fmt.Sprintf("Its %d largest changes", len(shown))
	if smaller == 0 {
		words = fmt.Sprintf("Its %s, and when it was held back most", result.Counted(changes, "change"))
	}
	var out []string
	if smaller > 0 {
		out = append(out, result.Counted(smaller, "more change"))
	}
	if left > smaller {
		out = append(out, result.Counted(left-smaller, "decision")+" at which it kept the size")
	}
	return words + where + " Left out are " + listed(out) + "."
}

// keptBy counts what kept the autoscaler from a change, the most frequent first.
func keptBy(all []result.Decision) string {
	times := map[string]int{}
	var reasons []string
	for i := range all {
		if d := &all[i]; d.From == d.To && d.HeldWords() != "" {
			if times[d.HeldWords()]++; times[d.HeldWords()] == 1 {
				reasons = append(reasons, d.HeldWords())
			}
		}
	}
	if len(reasons) == 0 {
		return ""
	}
	slices.SortStableFunc(reasons, func(a, b string) int { return cmp.Compare(times[b], times[a]) })
	for i, r := range reasons {
		reasons[i] = fmt.Sprintf("%s (%s)", r, result.Number(float64(times[r])))
	}
	return "What let it keep the size, and how often: " + strings.Join(reasons, "; ") + "."
}

// telling are the decisions that a page has room for, in the order of time: changes before
// others, the larger ones first, and then those that were held back most.
func telling(all []result.Decision) []result.Decision {
	ranked := slices.Clone(all)
	slices.SortStableFunc(ranked, func(a, b result.Decision) int {
		return cmp.Or(
			cmp.Compare(distance(b.From, b.To), distance(a.From, a.To)),
			cmp.Compare(distance(b.To, b.Wanted), distance(a.To, a.Wanted)),
		)
	})
	ranked = ranked[:min(len(ranked), mostDecisions)]
	slices.SortStableFunc(ranked, func(a, b result.Decision) int { return cmp.Compare(a.At, b.At) })
	return ranked
}

func distance(a, b int) int { return max(a-b, b-a) }

// instant writes a time of a run: of one that lasts an hour or more as a clock that starts at 0.
func instant(at, duration time.Duration) string {
	if duration < time.Hour {
		return fmt.Sprintf("%.1f s", at.Seconds())
	}
	s := int(at.Seconds())
	return fmt.Sprintf("%02d:%02d:%02d", s/3600, s/60%60, s%60)
}
