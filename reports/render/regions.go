package render

import (
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// regionFindings reports the RPO and RTO of a standby, the records that are lost or late on their way
// to another region, and the sessions that are split between regions.
func regionFindings(set *result.Set) []finding {
	all := recoveryFindings(set)
	if len(all) == 0 || !all[0].isAbout(metricname.RPOTime) {
		all = append(crossRegionFindings(set), all...)
	}
	return append(all, movedSessionFindings(set)...)
}

func recoveryFindings(set *result.Set) (all []finding) {
	if m, found := set.Metric(metricname.RPOTime); found && !math.IsNaN(m.Mean) {
		rpo := format.ApproximateQuantity(set.MaxOrZero(metricname.RPOTime), "s")
		if records := set.MaxOrZero(
			metricname.RPORecords,
		); formatCount(
			records,
		) != formatCount(
			set.MaxOrZero(metricname.RPOAcked),
		) {
			rpo += " (" + formatCountOf(records, "record") + ")" // Otherwise the details have the count.
		}
		all = append(all, finding{
			label: "RPO", clause: "the standby takes over with an RPO of " + rpo,
			details: describeMissingAckedRecords(set), style: StyleWarning, chart: plot.WritesLeadChart,
			metrics: []string{metricname.RPOTime, metricname.RPORecords, metricname.RPOAcked, metricname.RPONoMirror},
		})
	}

	times := describeConsumerRecovery(set)
	if text := formatRecoveryTime(set, metricname.RTOProducers); text != "" {
		times = slices.Insert(times, 0, text+" for producers")
	}
	if len(times) > 0 {
		all = append(all, finding{
			label: "RTO", clause: "the RTO is " + format.List(times), style: StyleWarning, chart: plot.WritesLeadChart,
			metrics: []string{metricname.RTOProducers, metricname.RTOConsumers}, isMinor: true,
		})
	}
	return all
}

// describeMissingAckedRecords returns a sentence on the acknowledged records that the standby lacks.
func describeMissingAckedRecords(set *result.Set) string {
	if unmirrored := set.MaxOrZero(metricname.RPONoMirror); unmirrored >= 1 {
		return "No mirror feeds the standby, so it lacks all " + format.ApproximateQuantity(unmirrored, "records") +
			" records that the primary cluster had acknowledged. " +
			"To copy them, add a consumer group with `forward: {topic: NAME, cluster: NAME}`."
	}
	acked := set.MaxOrZero(metricname.RPOAcked)
	if acked < 1 {
		return "The standby has every acknowledged record."
	}
	// The finding on lost records has the count, as a mean over the runs.
	if set.MaxOrZero(metricname.RecordsLostAcked) >= acked {
		return "The mirror had not yet copied the latest acknowledged records."
	}
	lacks := "The standby lacks " + formatCountOf(acked, "acknowledged record")
	switch {
	case set.HasDestroyedPrimary() && set.MaxOrZero(metricname.RecordsLostAcked) == 0:
		return lacks + ". The primary cluster is destroyed, but no record counts as lost."
	case set.HasDestroyedPrimary():
		return lacks + ". Those that the consumers had not processed are lost with the primary cluster."
	case !hasGroupFailover(set):
		return lacks + ", which it can get only if the primary cluster returns with its data."
	}
	const unprocessed = ". Those that the consumers had not processed before their move "
	for _, share := range set.Ways(metricname.RecordsLostAcked) {
		if share.Way == way.NotMirrored || share.Way == way.UnreadInLostCluster {
			return lacks + unprocessed + "are lost with the primary cluster."
		}
	}
	return lacks + unprocessed + "can arrive only if the primary cluster keeps its data and the mirror copies them."
}

// hasGroupFailover reports whether a scheduled fault moves a group to a standby cluster.
func hasGroupFailover(set *result.Set) bool {
	return slices.ContainsFunc(set.About.Faults, func(f result.Fault) bool {
		return f.Kind == scenario.GroupSwitchToMirror && f.Peers != ""
	})
}

// formatRecoveryTime formats the worst value of an RTO metric. It returns "" if there was no outage.
func formatRecoveryTime(set *result.Set, metric string) string {
	switch m, found := set.Metric(metric); {
	case found && m.Unfinished.Runs > 0:
		return "longer than the run"
	case !found || math.IsNaN(m.Mean):
		return ""
	}
	return format.ApproximateQuantity(set.MaxOrZero(metric), "s")
}

// describeConsumerRecovery returns the RTO of the consumers. If only some final groups recover, it
// returns the RTO of the slowest of them, and names the others.
func describeConsumerRecovery(set *result.Set) (phrases []string) {
	var recovered, unfinished []string
	longest := 0.0
	for _, m := range set.LabelledMetrics(metricname.RTOConsumers) {
		switch group, _ := result.LabelValue(m.Name, "group"); {
		case slices.Contains(set.About.UnrecoverableGroups, group) || group == "":
		case m.Unfinished.Runs > 0:
			unfinished = append(unfinished, group)
		case !math.IsNaN(m.Mean):
			recovered = append(recovered, group)
			longest = max(longest, set.MaxOrZero(m.Name))
		}
	}
	all, _ := set.Metric(metricname.RTOConsumers)
	if text := formatRecoveryTime(set, metricname.RTOConsumers); text == "" {
		return nil
	} else if all.Unfinished.Runs == 0 || len(unfinished)+len(set.About.UnrecoverableGroups) == 0 {
		return []string{text + " for consumers"}
	}
	add := func(text string, groups []string) {
		if len(groups) > 0 {
			phrases = append(phrases, text+" for "+format.Names("group", groups))
		}
	}
	add(format.ApproximateQuantity(longest, "s"), recovered)
	add("longer than the run", unfinished)
	add("infinite", set.About.UnrecoverableGroups)
	return phrases
}

func crossRegionFindings(set *result.Set) []finding {
	lost := set.MeanOrZero(metricname.RegionsLost)
	late := set.MeanOrZero(metricname.RegionsLate)
	if lost < 1 && late < 1 {
		return nil
	}

	delay := format.ApproximateQuantity(set.MaxOrZero(metricname.RegionsDelay), "s")
	f := finding{
		label:   "Regions",
		clause:  "about " + formatCount(late) + " records reach the other region up to " + delay + " late",
		details: "None is lost.",
		metrics: []string{metricname.RegionsLost, metricname.RegionsLate, metricname.RegionsDelay},
		style:   StyleWarning, chart: lagChart(mostLaggingGroupLabel(set)),
	}
	if lost < 1 {
		if waiting := set.MeanOrZero(metricname.RecordsInFlightAtEnd); waiting >= 1 {
			f.details = "None is lost, but about " + formatCount(waiting) + " are still waiting when the run ends."
		}
		return []finding{f}
	}

	f.details = ""
	if late >= 1 {
		f.details = format.Sentence(f.clause)
	}
	f.clause = "about " + formatCount(lost) + " records are lost on their way to the other region"
	f.style = StyleError
	f.isAboutLoss = true
	f.chart = plot.WritesLeadChart
	return []finding{f}
}

func movedSessionFindings(set *result.Set) []finding {
	moved := set.MeanOrZero(metricname.SessionsMoved)
	split := set.MeanOrZero(metricname.SessionsSplit)
	f := finding{label: "Sessions", metrics: []string{metricname.SessionsSplit}}
	switch {
	case split >= 1:
		f.clause = "about " + formatCount(split) + " sessions are split between regions"
		f.details = "No router brings their events together in one cluster."
		f.style = StyleError
	case moved >= 1:
		f.clause = "about " + formatCount(moved) + " sessions change region, and the events of each meet in one region"
		f.isMinor = true
	default:
		return nil
	}
	return []finding{f}
}

// summarizeLink returns a line on the delay between regions.
func summarizeLink(set *result.Set) []SummaryLine {
	m, found := set.Metric(metricname.RegionsDelay)
	if !found || math.IsNaN(m.StoredQuantile(0.5)) || set.FindOmission(m.Name) != nil {
		return nil
	}
	return lineIfAny("Link", fmt.Sprintf("records reach the other region after %s (median), and after %s at worst",
		format.ApproximateQuantity(m.StoredQuantile(0.5), "s"), format.ApproximateQuantity(set.MaxOrZero(m.Name), "s")))
}
