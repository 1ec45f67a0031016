package objectives

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// findGuesses returns the limitations that come from what the scenario assumes about the user's system.
func (ev *objectiveEvaluator) findGuesses() (all []limitation) {
	name, _ := result.SplitMetricName(ev.objective.Metric)
	add := func(reason string) { all = append(all, limitation{status: guessed, reason: reason}) }
	spec := ev.trafficCoverage.spec
	for _, g := range spec.DecisiveGuesses() {
		if dependsOnDurabilitySettings(name) || g.Key() == "racks" {
			add(fmt.Sprintf("only with a guess for %s (%s). Supply the value with --set %s=VALUE",
				g.Key(), g.Reason, g.Path))
		}
	}
	group, isOfGroup := result.LabelValue(ev.objective.Metric, "group")
	if !isOfGroup && len(spec.Groups) == 1 {
		group = spec.Groups[0].Name
	}
	invented, isInvented := spec.FindGuess("consumers." + group + ".group")
	covered := ev.coveredGroups()
	guessedLoad := ev.guessesBehindLag(spec.LoadGuesses(), covered...)
	guessedMembers := spec.MemberGuesses(covered...)
	switch reason := fmt.Sprintf("only for a guessed group (%s). Add your own groups", invented.Reason); {
	case len(guessedLoad) > 0 && isInvented:
		all = append(all, guessedLag(reason, guessedLoad))
	case len(guessedLoad) > 0:
		all = append(all, guessedLag("only with guesses", slices.Concat(guessedLoad, guessedMembers)))
	case isInvented && (isLag(name) || ev.isDurableOnlyByReads(name)):
		add(reason)
	case len(guessedMembers) > 0:
		// A failure stands, because such a guess usually comes from the files, like the minimum of a paused autoscaler.
		l := guessedLag("only with guesses", guessedMembers)
		l.mayOverstate = false
		all = append(all, l)
	}
	return all
}

// findUnseenDiskUsage returns a limitation if the runs do not show the usage of every disk at its peak.
func (ev *objectiveEvaluator) findUnseenDiskUsage() []limitation {
	o := ev.objective
	spec := ev.trafficCoverage.spec
	switch {
	case ev.metric == nil || ev.results.Origin == result.Measured || !result.HasPrefix(o.Metric, diskUsage...):
		return nil
	case spec.DiskAssumption != "":
		return []limitation{{status: guessed, reason: spec.DiskAssumption}}
	case o.Metric == metricname.DiskUsed && isUpperLimitOnMetric(o) && !satisfiesLimit(spec.SteadyDiskUsage, o.Op, o.Value):
		usage := format.ApproximateQuantity(spec.SteadyDiskUsage, "ratio")
		return []limitation{{status: guessed, reason: "the retained data reaches " + usage + " outside this run"}}
	}
	return nil
}

// isDurableOnlyByReads reports whether a durability misses its limit if the records that were removed from the log
// after being read count as lost.
func (ev *objectiveEvaluator) isDurableOnlyByReads(name string) bool {
	if d := result.DurabilityOf(name); d == nil || d == result.StoredDurability {
		return false
	}
	_, labels := result.SplitMetricName(ev.objective.Metric)
	meanOf := func(name string) float64 { return ev.results.MeanOrZero(name + labels) }
	read := meanOf(metricname.RecordsTruncated) - meanOf(metricname.RecordsLostAcked)
	if !(read > 0) {
		return false
	}

	ratio, isNines := strings.CutSuffix(name, ".nines")
	durability := meanOf(ratio) - read/meanOf(metricname.RecordsAcked)
	if isNines {
		durability = -math.Log10(1 - durability)
	}
	return !satisfiesLimit(durability, ev.objective.Op, ev.objective.Value)
}

func dependsOnDurabilitySettings(name string) bool {
	return result.HasPrefix(name, ackedLosses...) || name == metricname.RecordsLostUnconfirmed
}
