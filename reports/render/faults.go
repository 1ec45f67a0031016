package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// maxSummaryFaults is the number of injected faults that the summary of a report lists.
const maxSummaryFaults = 3

// DescribeFaults returns the faults that a scenario injects, as a semicolon-separated list. It starts with
// the scheduled faults that have the given indexes.
func DescribeFaults(about *result.About, first ...int) string {
	var leading, all []string
	rackNoun := about.RackNoun()
	for _, text := range about.Random {
		text = result.RenameRandomFault(text, rackNoun)
		all = append(all, strings.Replace(text, ": ", ", ", 1))
	}
	for i := range about.Faults {
		f := about.Faults[i].WithRackNoun(rackNoun)
		text := f.Describe() + " at " + about.Clock().Format(f.At)
		switch {
		case f.Until == result.NoEndTime:
		case f.Kind == scenario.GroupSwitchToMirror && f.Peers != "":
			text += " and started there " + format.DurationInTwoUnits(f.Until-f.At) + " later"
		case f.Kind == scenario.GroupSwitchToMirror: // The group does not move back.
			text += ", with a pause of " + format.DurationInTwoUnits(f.Until-f.At)
		default:
			text += ", for " + format.DurationInTwoUnits(f.Until-f.At)
		}
		if slices.Contains(first, i) {
			leading = append(leading, text)
		} else {
			all = append(all, text)
		}
	}
	all = slices.Concat(leading, all)
	if len(all) > maxSummaryFaults {
		all = append(
			all[:maxSummaryFaults-1],
			fmt.Sprintf("%d more faults in the scenario", len(all)-maxSummaryFaults+1),
		)
	}
	return strings.Join(all, "; ")
}

// summarizeFaults returns a line with the faults of a scenario, starting with those that cause its problem.
func summarizeFaults(set *result.Set) []SummaryLine {
	if set.Years != nil {
		return nil
	}
	var blamed []int
	if set.Cause != nil && set.Cause.Without != nil {
		blamed = set.Cause.Without.Scheduled
	}
	text := DescribeFaults(&set.About, blamed...)
	if set.HasWarning(diag.FaultSkipped) {
		text = "planned: " + text + ". A fault was skipped; see the warnings"
	}
	return lineIfAny("Fault", text)
}
