package explain

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/reports/result"
	"github.com/kafkasim/kafkasim/scenarios"
)

// CauseOfAll says how something came about that no record and no incident shows by itself: what was at
// risk, a loss that a day draws by its chance, or a lag of its consumers; nil where there is nothing to say.
func CauseOfAll(set *result.Set, spec *scenarios.Spec, metric string, run int) *result.Cause {
	c := &result.Cause{Metric: metric, Run: run + 1}
	switch metric {
	case Lag:
		c.Title, c.Why = lagOfDay(set, spec, run)
	case AtRisk:
		c.Title = "So many acknowledged records could have been lost."
		c.Why = "a producer that does not wait for replicas has records on one broker alone"
	case Unanswered()[0], Unanswered()[1], Open:
		c.Title, c.Why = unansweredInDay(set, spec)
	case DuplicatedProduced, DuplicatedConsumed:
		return nil
	default:
		c.Title = "The day draws such losses by their chance; the incident that it simulated has none."
		if why := whyTransactionsAbort(spec); why != "" && metric == "records.lost.expired" {
			c.Title, c.Why = "Transactions time out before they are committed.", why
		}
	}
	return c
}

// unansweredInDay looks at when most requests had no answer, and at what was broken then.
func unansweredInDay(set *result.Set, spec *scenarios.Spec) (title, why string) {
	made, _ := set.SeriesNamed("requests.total")
	answered, found := set.SeriesNamed("requests.answered")
	if !found {
		return "", ""
	}
	missing := func(k int) float64 { return made.Mean[k] - answered.Mean[k] }
	worst := 0
	for k := range made.Mean {
		if missing(k) > missing(worst) {
			worst = k
		}
	}
	first := worst
	for first > 0 && missing(first-1) > missing(worst)/2 {
		first--
	}
	since := set.Grid.At(max(0, first-1))
	title = fmt.Sprintf("Most requests had no answer from about %s on.", span(since))
	for i := range spec.Faults {
		if f := &spec.Faults[i]; f.Process == nil && f.At <= set.Grid.At(first) && f.Duration >= since-set.Grid.Step-f.At {
			return title, fmt.Sprintf("most had no answer when %s at %s", (&result.Fault{Words: spec.FaultWords(f)}).InWords(), span(f.At))
		}
	}
	return title, fmt.Sprintf("most had no answer from about %s on, when %s requests came a second", span(since), result.Number(result.Round(made.Mean[first], 2)))
}

// WorstGroup is the group that lagged most in a run, from 0; nil where none did.
func WorstGroup(set *result.Set, spec *scenarios.Spec, run int) *scenarios.Group {
	var worst *scenarios.Group
	most := 0.0
	for i := range spec.Groups {
		g := &spec.Groups[i]
		if m, found := set.Metric(Lag + "{group=" + g.Name + "}"); found {
			if column := m.Column("max"); run < len(column) && column[run] > most {
				worst, most = g, column[run]
			}
		}
	}
	return worst
}

// lagOfDay looks at the group that lagged most: when it fell behind, with how many members, and what had
// happened by then.
func lagOfDay(set *result.Set, spec *scenarios.Spec, run int) (title, why string) {
	g := WorstGroup(set, spec, run)
	if g == nil {
		return "", ""
	}
	line, found := set.SeriesNamed(Lag + "{group=" + g.Name + "}")
	if !found || line.Worst() < 0 {
		return "", ""
	}
	worst := line.Worst()
	first := worst // point at which it was behind
	for first > 0 && line.Max[first-1] > max(WorthTelling.Seconds(), line.Max[worst]/50) {
		first--
	}
	members := float64(g.Members)
	if line, found := set.SeriesNamed("consumers.members{group=" + g.Name + "}"); found {
		members = math.Round(line.Mean[max(0, first-1)])
	}
	since, at := set.Grid.At(first), set.Grid.At(worst)
	title = fmt.Sprintf("Group %s lagged most around %s.", g.Name, span(at))
	met := g.Forward != nil && slices.ContainsFunc(set.Warnings, func(w string) bool { return strings.HasPrefix(w, spec.Refused(g)) })
	if words := neverWritten(spec, g, met); words != "" {
		return title, words
	}
	if words := throttledOfDay(set, spec, g, time.Duration(line.Max[worst]/2*float64(time.Second))); words != "" {
		return title, words
	}
	if words := brokeMeanwhile(spec, g, since-2*set.Grid.Step, at); words != "" {
		return title, fmt.Sprintf("%s fell behind when %s", g.Name, words)
	}
	if words := delayedByState(set, spec, g, run, at, line.Max[worst]); words != "" {
		return title, words
	}
	if words := whyFetchWait(spec, g, int(members), time.Duration(line.Max[worst]*float64(time.Second))); words != "" {
		return title, words
	}
	return title, tooSlow(set, spec, g, members, since, at)
}

// brokeMeanwhile is the first fault between two instants that a group may have noticed, or its slow work since
// before, or what has broken where it writes, in words.
func brokeMeanwhile(spec *scenarios.Spec, g *scenarios.Group, from, to time.Duration) string {
	for i := range spec.Faults {
		f := &spec.Faults[i]
		others := f.Target.Kind == scenarios.TargetMember && spec.Groups[f.Target.Group].Name != g.Name ||
			f.Target.Kind == scenarios.TargetClients && !f.Target.HasClientsOf(g.Cluster)
		slow := f.Kind == scenarios.SlowDownstream && (f.Duration == scenarios.Forever || f.At+f.Duration > from)
		deaf := g.Forward != nil && f.Target.Cluster == spec.Topics[*g.Forward].Cluster && (f.Duration == scenarios.Forever || f.At+f.Duration > from)
		if f.Kind.Traits().Hits == scenarios.Services {
			slow = waitsFor(spec.CallsBehind(g.Processing.Calls...), f, from, to)
			others = !slow
		}
		if f.Process == nil && !others && (f.At >= from || slow || deaf) && f.At <= to {
			return (&result.Fault{Words: spec.FaultWords(f)}).InWords() + " at " + span(f.At)
		}
	}
	return ""
}

// tooSlow says why the members of a group, of which nothing was broken, did less than came.
func tooSlow(set *result.Set, spec *scenarios.Spec, g *scenarios.Group, members float64, since, at time.Duration) string {
	partitions := 0
	for _, t := range g.Topics {
		partitions += spec.Topics[t].Partitions
	}
	a, hot := g.Autoscaler, keyed(set, spec, g, members, since)
	size, shrunk := g.Size(g.PodsFor(int(members))), scaledDown(set, g.Name, since)
	switch {
	case hot != nil:
		return fmt.Sprintf("the keys of %s give one partition more records than its one member in %s can process", hot.Name, g.Name)
	case waitedForNodes(set, g):
		return fmt.Sprintf("%s fell behind at %s, and new members waited for nodes, which take %s to start", g.Name, span(since), span(g.Nodes.Start))
	case shrunk != nil && members >= float64(min(partitions, g.MostMembers())):
		return fmt.Sprintf("%s fell behind when its autoscaler scaled it down to %s at %s", g.Name, g.Size(shrunk.To), span(shrunk.At))
	case a != nil && shortOfPartitions(set, g.Name, at):
		tolerance := a.Parameters["tolerance"]
		if a.Behavior != nil {
			tolerance = a.Behavior.Up.Tolerance
		}
		return fmt.Sprintf("KEDA kept %s at %s for %s: the HPA's tolerance of %s leaves out the last ones", g.Name, size, many(partitions, "partition"), result.Percent(tolerance))
	case a != nil && g.MostMembers() < partitions && (members >= float64(g.MostMembers()) || tooSmallAtMaximum(set, g, since, at)):
		return fmt.Sprintf("the autoscaler of %s was at its maximum of %s", g.Name, g.Size(a.Max))
	case a != nil && members < float64(partitions):
		return fmt.Sprintf("%s had %s when it fell behind at %s, and its autoscaler added others too late", g.Name, size, span(since))
	}
	if len(g.Processing.Calls) > 0 {
		return size + " of " + g.Name + " and the services that they call process fewer records than come"
	}
	words := size + " of " + g.Name
	if members >= float64(partitions) && partitions > 1 {
		words = fmt.Sprintf("%s has a member for each of its %s, and they", g.Name, many(partitions, "partition"))
	}
	if members == 1 || partitions == 1 {
		return fmt.Sprintf("1 member of %s processes at most %s records/s", g.Name, result.Number(recordsEach(g)))
	}
	return fmt.Sprintf("%s process at most %s records/s", words, result.Number(members*recordsEach(g)))
}

// tooSmallAtMaximum reports whether a group had reached its maximum size halfway between two times, and
// still could not process all that was produced.
func tooSmallAtMaximum(set *result.Set, g *scenarios.Group, from, to time.Duration) bool {
	halfway, pods := (from+to)/2, g.Pods()
	for i := range set.Decisions {
		if d := &set.Decisions[i]; d.Group == g.Name && d.At+g.Startup <= halfway {
			pods = d.To
		}
	}
	return pods >= g.MostPods() && float64(g.MostMembers())*recordsEach(g) < generatedAt(set, halfway)
}

// scaledDown is the last decision that shrank a group in the step of the time series that ends at a
// time, or nil.
func scaledDown(set *result.Set, group string, at time.Duration) (last *result.Decision) {
	for i := range set.Decisions {
		if d := &set.Decisions[i]; d.Group == group && d.To < d.From && d.At <= at && d.At >= at-set.Grid.Step {
			last = d
		}
	}
	return last
}

// keyed is the producer whose keys give one partition more than its member can process, though all members
// together could process what comes; nil: there is none.
func keyed(set *result.Set, spec *scenarios.Spec, g *scenarios.Group, members float64, since time.Duration) *scenarios.Producer {
	line, found := set.SeriesNamed("records.generated")
	if !found || members*recordsEach(g) < line.Mean[int((since-set.Grid.Start)/set.Grid.Step)] {
		return nil
	}
	for i := range spec.Producers {
		if p := &spec.Producers[i]; p.Keys.Count > 0 && slices.Contains(g.Topics, p.Topic) {
			return p
		}
	}
	return nil
}

// recordsEach is how many records a member can process a second.
func recordsEach(g *scenarios.Group) float64 {
	if g.Processing.Takes() == 0 {
		return math.Inf(1)
	}
	return float64(g.Processing.Threads) / g.Processing.Takes().Seconds()
}

// shortOfPartitions reports whether that is what KEDA last decided about a group before a time.
func shortOfPartitions(set *result.Set, group string, at time.Duration) (short bool) {
	for i := range set.Decisions {
		if d := &set.Decisions[i]; d.Group == group && d.At <= at {
			short = d.Held == "tolerance of KEDA's HPA"
		}
	}
	return short
}
