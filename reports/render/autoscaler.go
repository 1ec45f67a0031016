package render

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// maxListedScalingDecisions is the number of autoscaler decisions that a report lists for each consumer
// group.
const maxListedScalingDecisions = 30

// decisionsByGroup returns the autoscaler decisions of each group, in the order of their first decision. A result has
// only those of its first run.
func decisionsByGroup(set *result.Set) (groups [][]result.Decision) {
	for _, d := range set.Decisions {
		i := slices.IndexFunc(groups, func(decisions []result.Decision) bool { return decisions[0].Group == d.Group })
		if i < 0 {
			i = len(groups)
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], d)
	}
	return groups
}

// autoscalerSection returns a collapsed section for each autoscaled group, with the autoscaler's
// decisions and their reasons.
func autoscalerSection(set *result.Set) Section {
	s := Section{ID: "autoscalers", Visibility: InPagesOnly}
	for _, all := range decisionsByGroup(set) {
		peak, hasPeak := timeOfPeakLag(set, metricname.OfGroup(all[0].Group))
		shown := selectDecisionsNear(all, peak)
		caption := describeListedDecisions(set, all, shown)
		if hasPeak {
			caption += " The lag peaks at " + set.About.Clock().Format(peak) + "."
		}
		if slices.ContainsFunc(shown, func(d result.Decision) bool { return d.IsCapped }) {
			caption += " KEDA never reports a lag above partitions × lagThreshold. " +
				"The desired size is calculated from the real lag, which may be higher."
		}

		title := "Autoscaler decisions for " + all[0].Group
		s.Blocks = append(s.Blocks, foldedSection("", title, PlainParagraph(caption), decisionTable(set, shown)))
	}
	return s
}

// selectDecisionsNear returns the maxListedScalingDecisions decisions that are closest to a time, in their order.
func selectDecisionsNear(all []result.Decision, at time.Duration) []result.Decision {
	for len(all) > maxListedScalingDecisions {
		if (all[0].At - at).Abs() > (all[len(all)-1].At - at).Abs() {
			all = all[1:]
		} else {
			all = all[:len(all)-1]
		}
	}
	return all
}

// describeListedDecisions states which of a group's decisions a table has.
func describeListedDecisions(set *result.Set, all, shown []result.Decision) string {
	text := "In the first run, " + format.Count(len(all), "decision") + " differed from the previous one."
	if len(shown) < len(all) {
		clock := set.About.Clock()
		text += fmt.Sprintf(" The table has the %d from %s to %s, and the JSON result has all.",
			len(shown), clock.Format(shown[0].At), clock.Format(shown[len(shown)-1].At))
	}
	return text
}

func decisionTable(set *result.Set, decisions []result.Decision) Section {
	var s Section
	s.AddRows([]string{"time", decisions[0].ScalingUnit() + "s", "observed", "desired", "limited by"})
	for i := range decisions {
		d := &decisions[i]
		size := format.Int(d.To)
		if d.From != d.To {
			size = format.Int(d.From) + " → " + size
		}
		at := formatTimestamp(d.At, set.About.Clock())
		s.AddRows(
			[]string{
				at,
				size,
				d.DescribeMetric(),
				format.Int(d.Wanted),
				cmp.Or(d.DescribeScalingLimit(), format.Missing),
			},
		)
	}
	return s
}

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
