package objectives

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// isLag reports whether a metric without labels measures how far consumers are behind.
func isLag(name string) bool {
	return strings.HasPrefix(name, "lag.") || name == metricname.DeliveryLatency
}

// coveredGroups returns the indexes of the groups whose lag the objective limits.
func (ev *objectiveEvaluator) coveredGroups() (groups []int) {
	metric := ev.objective.Metric
	if name, _ := result.SplitMetricName(metric); !isLag(name) {
		return nil
	}

	spec := ev.trafficCoverage.spec
	group, _ := result.LabelValue(metric, "group")
	topic, _ := result.LabelValue(metric, "topic")
	isTopic := func(i int) bool { return topic == "" || spec.Topics[i].Name == topic }
	for i := range spec.Groups {
		if g := &spec.Groups[i]; (group == "" || g.Name == group) && slices.ContainsFunc(g.Topics, isTopic) {
			groups = append(groups, i)
		}
	}
	return groups
}

// guessesBehindLag returns those of the guesses on which the lag of some groups rests. A group that cannot start, or
// that is stranded, falls behind at any rate and speed.
func (ev *objectiveEvaluator) guessesBehindLag(guesses []scenario.LoadGuess, groups ...int) []scenario.LoadGuess {
	spec := ev.trafficCoverage.spec
	stranded := ev.results.About.GroupsWithEndlessLag(ev.objective.Metric)
	running := slices.DeleteFunc(slices.Clone(groups), func(i int) bool {
		g := &spec.Groups[i]
		return !spec.Clusters[spec.CoordinatorCluster(g)].CanCreateOffsetsTopic() || slices.Contains(stranded, g.Name)
	})
	return spec.FilterGuessesBehindLag(guesses, running)
}

// guessedLag returns the limitation of a lag that rests on guessed rates or processing times. The real lag can be
// lower or higher.
func guessedLag(reason string, guesses []scenario.LoadGuess) limitation {
	l := limitation{status: guessed, reason: reason + ". " + AdviseOnGuesses(guesses), mayOverstate: true}
	for _, g := range guesses {
		l.guessedKeys = append(l.guessedKeys, g.Path)
	}
	return l
}

// AdviseOnGuesses returns a sentence, without its period, on how to replace some guesses. It also fits a file
// with a repository key, whose guesses are not in the file.
func AdviseOnGuesses(guesses []scenario.LoadGuess) string {
	return "Fill in " + NameGuesses(guesses) + ", and delete any # guess comment there (or use --set)"
}

// NameGuesses lists the first keys of each kind of guess.
func NameGuesses(guesses []scenario.LoadGuess) string {
	const maxKeys, maxKeysOfKind = 4, 1
	var keys []string
	counts := map[scenario.LoadKind]int{}
	for _, g := range guesses {
		counts[g.Kind]++
		if len(guesses) <= maxKeys || counts[g.Kind] <= maxKeysOfKind {
			keys = append(keys, g.Path)
		}
	}
	if len(keys) < len(guesses) {
		keys = append(keys, format.Int(len(guesses)-len(keys))+" more that run --full lists")
	}

	return format.List(keys)
}

// findFailuresOfKnownGroups returns the failures of the groups whose lag rests on no guess. Such a group fails an
// objective on all groups, whatever the others do.
func (ev *objectiveEvaluator) findFailuresOfKnownGroups() (failures []objectiveOutcome) {
	o := ev.objective
	_, labels := result.SplitMetricName(o.Metric)
	isPooled := o.Metric == metricname.DeliveryLatency && o.Aggregate != scenario.AggregateMax
	if labels != "" || isPooled || holdsAtWorst(o) {
		return nil
	}

	spec := ev.trafficCoverage.spec
	guesses := spec.LoadGuesses()
	for i := range spec.Groups {
		if len(ev.guessesBehindLag(guesses, i)) > 0 {
			continue
		}
		ofGroup := *o
		ofGroup.Metric += metricname.OfGroup(spec.Groups[i].Name)
		if out := ev.forObjective(&ofGroup).decideOutcome(); out.verdict == result.Fail {
			out.worstGroup = spec.Groups[i].Name
			failures = append(failures, out)
		}
	}
	return failures
}

// addGuessedSetupCaveat marks a lag that passes with an assumed division of the given traffic.
func (ev *objectiveEvaluator) addGuessedSetupCaveat(r *result.ObjectiveResult) {
	spec := ev.trafficCoverage.spec
	if r.Verdict != result.Pass || len(spec.Guesses) == 0 {
		return
	}

	readsShare := slices.ContainsFunc(ev.coveredGroups(), func(i int) bool {
		return len(spec.Groups[i].Topics) < len(spec.Topics)
	})
	isShare := func(g scenario.Guess) bool { return g.IsShareOfKnownTraffic }
	if readsShare && slices.ContainsFunc(spec.Guesses, isShare) {
		addCaveat(r, "the share of each topic in the traffic is a guess")
	}
}
