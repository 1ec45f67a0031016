package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// An answer is a verdict, and the finding that it reports.
type answer struct {
	Verdict
	finding *finding // may be nil
}

// answerWith returns an answer whose headline ends with a finding.
func answerWith(start string, f *finding, end string) answer {
	return answer{NewVerdict(f.style, format.Capitalize(start+f.clause+end+"."), f.details), f}
}

func plainAnswer(s Style, headline string) answer {
	return answer{Verdict: NewVerdict(s, headline, "")}
}

func (a *answer) addDetail(sentence string) {
	a.Details = JoinNonEmpty([]string{a.Details, sentence}, " ")
}

// resultVerdict returns the verdict on a result, and the findings that it does not report. If the scenario tests one
// outage, the headline states whether the cluster survives it. Otherwise it states whether the objectives are met or,
// without objectives, the most important finding.
func resultVerdict(set *result.Set, findings []finding) (v Verdict, unreported []finding) {
	if set.Replications == 0 {
		return NewVerdict(StyleWarning, "No run finished, so there is no result.", ""), nil
	}

	var a answer
	switch failed := objectivesWithVerdict(set, result.Fail); {
	case len(failed) > 0:
		a = describeFailure(set, failed, findings)
	case len(set.Objectives) > 0 && set.HardwareGuess == nil:
		a = describeUnfailedObjectives(set, findings)
	default:
		a = describeOutcome(set, findings)
	}
	a.addDetail(set.Years.DescribeCoverage())

	if w := fullDiskWarning(set); w != "" { // It explains whatever else goes wrong.
		headline, advice, _ := strings.Cut(format.Capitalize(w), ". ")
		a.Verdict = NewVerdict(StyleError, headline+".", a.Headline+" "+advice+".")
	}
	for i := range findings {
		if &findings[i] != a.finding {
			unreported = append(unreported, findings[i])
		}
	}
	return a.Verdict, unreported
}

// fullDiskWarning returns the text of the first warning that the retained data does not fit on the disks, or "".
func fullDiskWarning(set *result.Set) string {
	for _, w := range set.Warnings {
		if w.Kind == diag.DisksTooSmall {
			return w.Text
		}
	}
	return ""
}

// describeFailure returns the answer if objectives fail. The headline has the reason for one of the failures.
func describeFailure(set *result.Set, failed []result.ObjectiveResult, findings []finding) answer {
	const minLostFraction = 0.001 // from which a loss precedes a failure on lag or latency
	count := describeObjectiveCount(len(failed), len(set.Objectives), "fails", "fail")
	if problem := describeEndlessProblem(set, failed); problem != "" {
		return plainAnswer(StyleError, count+": "+problem+".")
	}
	if a, found := describeUnsurvivedFault(set, findings); found {
		a.addDetail(count + ".")
		a.Style = StyleError
		return a
	}

	start := count + ": "
	survived := set.SurvivedFault()
	if lost := lostFraction(set); survived != "" {
		start = "The cluster survives " + survived + ", but " + lowerFirst(start)
	} else if set.Years == nil && lost >= minLostFraction && areAboutLagOrLatency(failed) {
		start = format.SignificantQuantity(lost, "ratio", 2) + " of the records are lost, and " + lowerFirst(start)
	}

	switch {
	case len(findings) == 0 || !slices.ContainsFunc(failed, findings[0].explains):
		return plainAnswer(StyleError, start+describeMissedLimit(set, &failed[0])+".")
	case survived != "":
		return answerWith(start, &findings[0], "")
	}
	return answerWith(start, &findings[0], faultClause(set, &findings[0]))
}

// describeEndlessProblem returns a clause if an objective fails on a problem that never ends, and otherwise "".
func describeEndlessProblem(set *result.Set, failed []result.ObjectiveResult) string {
	for i := range failed {
		o := &failed[i]
		if p := set.Continuation.EndlessProblemOf(o.Expression, o.Metric); p != nil {
			return p.Words
		}
		if o.Basis == result.ByOpenEnd {
			return o.Words
		}
	}
	return ""
}

// describeUnsurvivedFault returns an answer if the scenario tests one outage, and writes stall for most of it.
func describeUnsurvivedFault(set *result.Set, findings []finding) (a answer, found bool) {
	stall := lists.FindRef(findings, func(f finding) bool { return f.isAbout(metricname.ProduceStall) })
	if stall == nil || set.UnsurvivedFault() == "" {
		return a, false
	}
	return answerWith("The cluster does not survive "+set.UnsurvivedFault()+": ", stall, ""), true
}

// describeUnfailedObjectives returns the answer if no objective fails. It has the style of the objectives. They come
// first, unless the scenario asks whether the cluster survives an outage, or whether a stream's results are correct.
func describeUnfailedObjectives(set *result.Set, findings []finding) answer {
	a := describeOutcome(set, findings)
	objectives, style := countUnfailedObjectives(set)
	isMet := style == StyleSuccess
	outage, _ := set.DescribeOnlyOutage()
	isAskedFor := set.SurvivedFault() != "" || (outage != "" && !isMet) ||
		(a.finding != nil && a.finding.isAboutWindows)
	loss := lists.FindRef(findings, func(f finding) bool { return f.isAboutLoss && !f.isOnlyRisk })

	switch {
	case isMet && set.Years != nil:
		a.Headline = objectives + ": " + lowerFirst(a.Headline)
	case isMet && set.UnsurvivedFault() != "":
		a.Headline = objectives + ", although " + lowerFirst(a.Headline)
	case isMet && loss != nil:
		a = answerWith(objectives+", although ", loss, "")
	case isAskedFor && (!isMet || a.Style == StyleSuccess):
		a.addDetail(objectives + ".")
	case !isAskedFor && a.finding != nil && a.finding.isInTable:
		a = plainAnswer(style, objectives+".")
	default:
		a.Verdict = NewVerdict(style, objectives+".", JoinNonEmpty([]string{a.Headline, a.Details}, " "))
	}
	a.Style = style
	return a
}

// countUnfailedObjectives returns a sentence, without its period, on objectives of which none fails.
func countUnfailedObjectives(set *result.Set) (string, Style) {
	total := len(set.Objectives)
	inconclusive := len(objectivesWithVerdict(set, result.Inconclusive))
	noData := len(objectivesWithVerdict(set, result.NoData))
	needsMoreThanRuns := slices.ContainsFunc(set.Objectives, func(o result.ObjectiveResult) bool {
		return o.Withheld != result.NoData || o.RestsOnGuesses() || o.Basis == result.ByOpenEnd ||
			o.Basis == result.ByBatchModel
	})

	switch {
	case inconclusive > 0 && noData > 0:
		return describeObjectiveCount(inconclusive+noData, total, "", "are inconclusive or have no data"), StyleWarning
	case inconclusive > 0 && needsMoreThanRuns:
		return describeObjectiveCount(inconclusive, total, "is", "are") + " inconclusive", StyleWarning
	case inconclusive > 0:
		return describeObjectiveCount(inconclusive, total, "is", "are") + " inconclusive after " +
			format.Count(set.Replications, "run"), StyleWarning
	case noData > 0:
		return describeObjectiveCount(noData, total, "has", "have") + " no data", StyleWarning
	case slices.ContainsFunc(set.Objectives, func(o result.ObjectiveResult) bool { return o.Caveat != "" }):
		return describeObjectiveCount(total, total, "is", "are") + " met, with a caveat", StyleSuccess
	}
	return describeObjectiveCount(total, total, "is", "are") + " met", StyleSuccess
}

// describeObjectiveCount returns the subject and verb of a sentence about n of the objectives, such
// as "1 of 3 objectives is". The verb is given in the singular and plural.
func describeObjectiveCount(n, total int, singular, plural string) string {
	switch {
	case total == 1:
		return "The objective " + singular
	case n == 1:
		return fmt.Sprintf("1 of %d objectives %s", total, singular)
	case n == 2 && total == 2:
		return "Both objectives " + plural
	case n == total:
		return fmt.Sprintf("All %d objectives %s", total, plural)
	}
	return fmt.Sprintf("%d of %d objectives %s", n, total, plural)
}

func areAboutLagOrLatency(verdicts []result.ObjectiveResult) bool {
	return !slices.ContainsFunc(verdicts, func(o result.ObjectiveResult) bool {
		name := result.BaseName(o.Metric)
		return !strings.HasPrefix(name, "lag.") && !strings.HasSuffix(name, ".latency")
	})
}

// describeOutcome returns what happens in a result, regardless of its objectives.
func describeOutcome(set *result.Set, findings []finding) answer {
	if a, found := describeUnsurvivedFault(set, findings); found {
		return a
	}

	first := lists.FindRef(findings, func(f finding) bool { return !f.isMinor })
	harm := cmp.Or(
		lists.FindRef(findings, func(f finding) bool { return f.isAboutLoss }),
		lists.FindRef(findings, func(f finding) bool { return f.isAbout(metricname.LeaderlessTime) }),
	)
	if harm == nil && set.Years == nil && set.FindOmission(result.LostRecordMetricNames...) != nil {
		harm = &finding{clause: "not all kinds of loss were computed", style: StyleWarning}
	}

	survived := set.SurvivedFault()
	if first != nil && (survived == "" || first.isAboutWindows) {
		return answerWith("", first, faultClause(set, first))
	}
	survival := PrefixIfAny("The cluster survives ", survived)
	switch {
	case harm != nil && survived != "":
		return answerWith(survival+", but ", harm, "")
	case harm != nil:
		return answerWith("", harm, "")
	case survived != "" && losesRecordsInFurtherAnalysis(set):
		return plainAnswer(StyleSuccess, survival+" without loss, but other failures can lose records.")
	case survived != "":
		return plainAnswer(StyleSuccess, survival+", and no records are lost.")
	}
	return describeUneventfulResult(set)
}

func describeUneventfulResult(set *result.Set) answer {
	switch {
	case set.MeanOrZero(metricname.RequestsTotal) > 0:
		return plainAnswer(StyleSuccess, "All requests are answered.")
	case set.MeanOrZero(metricname.RecordsGenerated) == 0:
		return plainAnswer(StyleWarning, "No records were produced.")
	case losesRecordsInFurtherAnalysis(set):
		return plainAnswer(StyleSuccess, "These runs lose nothing, but other failures can lose records.")
	case set.MaxOrZero(metricname.LagTime) > 0 && !hasLoadGuess(set.About.Guesses):
		return plainAnswer(StyleSuccess, "No records are lost, and consumers keep up.")
	}
	return plainAnswer(StyleSuccess, "No records are lost.")
}

// losesRecordsInFurtherAnalysis reports whether the year or a worst case beside a result loses records.
func losesRecordsInFurtherAnalysis(set *result.Set) bool {
	if set.Yearly != nil && (lostFraction(set.Yearly) > 0 || set.Yearly.TruncatedAfterReading() > 0) {
		return true
	}
	return slices.ContainsFunc(set.WorstCases, func(w result.WorstCase) bool {
		return max(w.Acked.Found, w.Truncated.Found, w.Total.Found) > 0
	})
}

// faultClause returns a clause such as " when broker 1 is killed". It returns "" unless the root
// cause analysis explains the finding and attributes it to the scenario's only fault.
func faultClause(set *result.Set, f *finding) string {
	fault, _ := set.About.OnlyFault()
	c := set.Cause
	if fault == nil || c == nil || len(c.Faults) == 0 || f.isOfFurtherAnalysis || !f.isAbout(c.Metric) {
		return ""
	}
	return PrefixIfAny(" when ", fault.WithRackNoun(set.About.RackNoun()).DescribeInPresent())
}

// lowerFirst lets a sentence that starts with a common word continue another.
func lowerFirst(sentence string) string { return strings.ToLower(sentence[:1]) + sentence[1:] }
