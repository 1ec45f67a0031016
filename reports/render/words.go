package render

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// A statement is a line of what happened, for people who read no table: Lost, and what was.
type statement struct {
	lead  string
	words string
	style style
}

// tryLead is the label of a flag that applies a fix.
const tryLead = "Try"

// openings make the first lines of a report, in their order. Whoever has more to say first adds a
// function here; one that returns nothing is silent.
func openings() []func(*result.Set) []statement {
	return []func(*result.Set) []statement{
		brokeInWords, zoneClientsInWords, alertsInWords, operationsInWords, speedInWords, requestsInWords, lostInWords, twiceInWords, failedInWords, stallInWords, imbalanceInWords, lagInWords, quotasInWords, scalersInWords, nodesInWords, costInWords, causeInWords,
	}
}

// happened is what a report says first.
func happened(set *result.Set) []statement {
	if set.Replications == 0 {
		return nil
	}
	all := doubtsInWords(set)
	if set.Years != nil {
		return append(all, yearsInWords(set)...)
	}
	for _, opening := range openings() {
		all = append(all, opening(set)...)
	}
	return all
}

// doubtsInWords say where the answer may be to another question than the reader's.
func doubtsInWords(set *result.Set) []statement {
	var all []statement
	for _, words := range set.About.Doubts {
		all = append(all, statement{warningLead, words, unsure})
	}
	return all
}

// worstOf is a metric's greatest value over all runs; 0 where it has none.
func worstOf(set *result.Set, name string) float64 {
	m, found := set.Metric(name)
	if !found {
		return 0
	}
	if e := set.Greatest(m); e.Replications > 0 {
		return e.Value
	}
	return 0
}

// meanOf is its mean.
func meanOf(set *result.Set, name string) float64 {
	if m, found := set.Metric(name); found && m.Mean == m.Mean {
		return m.Mean
	}
	return 0
}

func brokeInWords(set *result.Set) []statement {
	if words := faultsInWords(&set.About); words != "" {
		return []statement{{lead: "Fault", words: words}}
	}
	return nil
}

// speedInWords says how fast producers are that wait for each acknowledgement.
func speedInWords(set *result.Set) []statement {
	m, found := set.Metric("produce.rate")
	if !found || m.Mean != m.Mean {
		return nil
	}
	return []statement{{lead: "Speed", words: rough(m.Mean, "records") + " records/s, as producers wait for each acknowledgement"}}
}

// A lossKind is a metric of lost records, with its singular and plural description.
type lossKind struct{ metric, one, many string }

// lossKinds are all of them, the worst first.
func lossKinds() []lossKind {
	return []lossKind{
		{"records.lost.acked", "acknowledged record", "acknowledged records"},
		{"records.lost.buffer", "record that a full producer buffer dropped", "records that a full producer buffer dropped"},
		{"records.lost.expired", "record that its producer gave up on", "records that producers gave up on"},
		{"records.lost.unconfirmed", "record that was sent with acks=0", "records that were sent with acks=0"},
		{"records.lost.client_crash", "record that was in the memory of a producer that died", "records that were in the memory of producers that died"},
		{"records.lost.retention", "record that was deleted before it was read", "records that were deleted before they were read"},
		{"records.lost.skipped", "record that a group never processed", "records that a group never processed"},
	}
}

// lostInWords says what was lost, which share of everything that is, and in how many runs.
func lostInWords(set *result.Set) []statement {
	generated, known := set.Metric("records.generated")
	if !known || generated.Mean == 0 {
		return nil
	}
	var lost []string
	for _, l := range lossKinds() {
		m, found := set.Metric(l.metric)
		if !found || !(m.Mean > 0) {
			continue
		}
		what := l.many
		if m.Mean == 1 {
			what = l.one
		}
		words := rough(m.Mean, "records") + " " + aRunOf(set, what) + " (" + rough(m.Mean/generated.Mean, "ratio") + ")" + inTopics(set, l.metric)
		if set.Replications > 1 {
			words += fmt.Sprintf(", in %s of %s", result.Number(float64(runsWith(m))), result.Counted(set.Replications, "run"))
		}
		words += since(set, l.metric)
		lost = append(lost, words)
	}
	if len(lost) > 0 {
		return []statement{{"Lost", strings.Join(lost, "; ") + set.TruncationClause(), bad}}
	}
	if set.Overloaded() {
		return []statement{{"Lost", "not known, for the reason above", unsure}}
	}
	if truncated := set.TruncationClause(); truncated != "" {
		return []statement{{"Lost", "no unread records" + inRuns(set) + truncated, unsure}}
	}
	return []statement{{"Lost", "nothing" + inRuns(set) + couldBeLost(set), good}}
}

// since says when that began of which the cause is told. An incident of a day has no time of the day.
func since(set *result.Set, metric string) string {
	if c := set.Cause; c != nil && c.Metric == metric && c.At > 0 && c.Where == "" {
		return ", from " + rough(c.At.Seconds(), "s") + " on"
	}
	return ""
}

// rough writes a value as precisely as a sentence needs it.
func rough(value float64, unit string) string {
	if unit == "records" && value >= 1000 {
		return result.Quantity(value, unit)
	}
	return result.Quantity(result.Round(value, 3), unit)
}

// aRun says that a figure is a mean over runs.
func aRun(set *result.Set) string {
	if set.Replications == 1 {
		return ""
	}
	return " a run"
}

// aRunOf says so behind the records, and not behind what is said of them.
func aRunOf(set *result.Set, what string) string {
	noun, rest, more := strings.Cut(what, " that ")
	if !more {
		return what + aRun(set)
	}
	return noun + aRun(set) + " that " + rest
}

// inRuns says of how many runs something is said.
func inRuns(set *result.Set) string {
	if set.Replications == 1 {
		return ""
	}
	return " in " + result.Counted(set.Replications, "run")
}

// runsWith is in how many runs a count is not 0.
func runsWith(m *result.Metric) int {
	n := 0
	for _, v := range m.Column("value") {
		if v > 0 {
			n++
		}
	}
	return n
}

// couldBeLost says how much the faults of these runs could have cost though they have not: those of others
// may cost more.
func couldBeLost(set *result.Set) string {
	m, found := set.Metric("loss.bound.acked")
	if !found || m.Mean != m.Mean {
		return ""
	}
	if most := worst(m, false); most > 0 {
		return "; up to " + result.Number(most) + " acknowledged records of a run were at risk"
	}
	return ""
}

// twiceInWords says what was written or processed more than once.
func twiceInWords(set *result.Set) []statement {
	var twice []string
	for _, d := range []struct{ metric, words string }{
		{"records.duplicated.produced", "written"},
		{"records.duplicated.consumed", "processed"},
	} {
		if n := meanOf(set, d.metric); n > 0 {
			twice = append(twice, rough(n, "records")+" records "+d.words+" twice"+aRun(set))
		}
	}
	if len(twice) == 0 {
		return nil
	}
	return []statement{{lead: "Duplicates", words: strings.Join(twice, ", ")}}
}

// failedInWords says what became of records whose processing failed.
func failedInWords(set *result.Set) []statement {
	var all []string
	for _, f := range []struct{ metric, words string }{
		{"records.retried", " failed and were tried again"},
		{"records.dead_lettered", " became dead letters"},
	} {
		if n := meanOf(set, f.metric); n > 0 {
			all = append(all, rough(n, "records")+" records"+aRun(set)+f.words)
		}
	}
	if len(all) == 0 {
		return nil
	}
	return []statement{{lead: "Failures", words: strings.Join(all, ", ")}}
}

// listed joins parts as a sentence does.
func listed(parts []string) string {
	if len(parts) == 1 {
		return parts[0]
	}
	return strings.Join(parts[:len(parts)-1], ", ") + " and " + parts[len(parts)-1]
}

// noticed is from when on people notice that something stands still, in seconds.
const noticed = 1

func stallInWords(set *result.Set) []statement {
	var all []statement
	if stall := worstOf(set, "produce.stall"); stall >= noticed {
		all = append(all, statement{lead: "Writes", words: "stalled for up to " + rough(stall, "s") + " on a partition" + since(set, "produce.stall")})
	}
	if without := meanOf(set, "leaderless.time"); without >= noticed {
		all = append(all, statement{lead: "Leaders", words: leaderless(set, without)})
	}
	return all
}

// leaderless says for how long how many partitions had no leader: their times are summed, and
// leader.failover is that of each. Where it is only of some, as others waited until their brokers were back,
// there seem to be more partitions than elections.
func leaderless(set *result.Set, summed float64) string {
	each, elected := meanOf(set, "leader.failover"), meanOf(set, "elections.clean")+meanOf(set, "elections.unclean")
	if n := math.Round(summed / each); each > 0 && n >= 1 && n < 1e9 && (elected == 0 || n <= math.Ceil(elected)) {
		return result.Counted(int(n), "partition") + " had no leader for " + rough(summed/n, "s") + aRun(set)
	}
	return "partitions had no leader, for " + rough(summed, "s") + " if their times are summed" + aRun(set)
}

// quotasInWords says who was throttled.
func quotasInWords(set *result.Set) []statement {
	return longestOf(set, "throttled.time", "Quotas", "%s was throttled for %s")
}

// nodesInWords says whose members waited.
func nodesInWords(set *result.Set) []statement {
	return longestOf(set, "nodes.wait", "Nodes", "members of %s waited for up to %s")
}

// longestOf names the few clients that have most of a time.
func longestOf(set *result.Set, metric, lead, format string) []statement {
	const few = 3
	all := slices.DeleteFunc(slices.Clone(set.Labelled(metric)), func(m result.Metric) bool { return !(worstOf(set, m.Name) >= noticed) })
	if len(all) == 0 {
		return nil
	}
	slices.SortStableFunc(all, func(a, b result.Metric) int { return cmp.Compare(worstOf(set, b.Name), worstOf(set, a.Name)) })
	var words []string
	for _, m := range all[:min(len(all), few)] {
		who := strings.Replace(strings.Trim(strings.TrimPrefix(m.Name, metric), "{}"), "=", " ", 1)
		words = append(words, fmt.Sprintf(format, who, rough(worstOf(set, m.Name), "s")))
	}
	if len(all) > few {
		words = append(words, "and "+result.Counted(len(all)-few, "other"))
	}
	return []statement{{lead: lead, words: strings.Join(words, "; ")}}
}

// costInWords says what the consumers of a day took.
func costInWords(set *result.Set) []statement {
	used := meanOf(set, "consumers.time")
	if used == 0 || set.Plane == "batch" {
		return nil
	}
	unit := "consumers"
	if slices.ContainsFunc(set.Decisions, func(d result.Decision) bool { return d.Concurrency > 1 }) {
		unit = "consumer pods"
	}
	words := fmt.Sprintf("%s hours of %s", result.Number(used/3600), unit)
	if nodes := meanOf(set, "nodes.time"); nodes > 0 {
		words += fmt.Sprintf(" on %s hours of nodes", result.Number(nodes/3600))
	}
	if n := meanOf(set, "rebalances"); n > 0 {
		words += ", with " + result.Counted(int(math.Round(n)), "rebalance")
	}
	return []statement{{lead: "Cost", words: words}}
}

// causeInWords gives the cause and the tested fixes. A result that was not analyzed, such as a measured one, has neither.
func causeInWords(set *result.Set) []statement {
	if set.Cause == nil {
		if slices.ContainsFunc(lossKinds(), func(l lossKind) bool { return meanOf(set, l.metric) > 0 }) {
			return []statement{{lead: "Why", words: "unknown: this result has no analysis of its cause"}}
		}
		return nil
	}
	why := cmp.Or(set.Cause.Why, "unknown")
	return append([]statement{{lead: "Why", words: why + topicsOfCause(set)}}, fixesInWords(set)...)
}

// requestsInWords says how many requests of who calls services had an answer, and what became of the others.
func requestsInWords(set *result.Set) []statement {
	total, answered := meanOf(set, "requests.total"), meanOf(set, "requests.answered")
	if total == 0 {
		return nil
	}
	if answered == total {
		return []statement{{"Requests", "all " + rough(total, "records") + aRun(set) + " were answered", good}}
	}
	var lost []string
	for _, name := range []string{"dropped", "failed"} {
		if n := meanOf(set, "requests."+name); n > 0 {
			lost = append(lost, rough(n, "records")+" "+name)
		}
	}
	if open := meanOf(set, "requests.in_flight_at_end"); open > 0 {
		lost = append(lost, rough(open, "records")+" were still open at the end")
	}
	share := rough(answered/total, "ratio")
	if answered > 0.99*total { // three digits would make 100 % of 99.96 %
		share = result.Percent(answered / total)
	}
	return []statement{{"Requests", share + " of " + rough(total, "records") + aRun(set) + " were answered; " + listed(lost), bad}}
}
