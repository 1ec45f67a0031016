package render

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
)

func TestSummaryStatesWhatHappensWithoutFaultsAndWhatWasTried(t *testing.T) {
	t.Parallel()
	const lag = "lag.time{group=billing}"
	faults := func(slow, deploy result.Figure) []result.LeftOutFault {
		return []result.LeftOutFault{
			{Number: 1, Name: "the slow dependency", Without: slow}, {Number: 2, Name: "the deploy", Without: deploy},
		}
	}
	more := func(figure result.Figure) []result.LeftOutFault {
		return []result.LeftOutFault{
			{Number: 3, Name: "the disk loss", Without: figure}, {Number: 4, Name: "the slow disk", Without: figure},
		}
	}
	var text strings.Builder
	for _, c := range []result.Cause{
		{
			Why:     "one of two",
			Subject: lag,
			Faults:  []int{1},
			Without: &result.FiguresWithoutFaults{
				Statistic: "max", WithAll: 2640, WithoutAny: 1, Faults: faults(40, 2520),
			},
		},
		{
			Why:     "either",
			Subject: lag,
			Faults:  []int{1, 2},
			Without: &result.FiguresWithoutFaults{Statistic: "max", WithAll: 60, WithoutAny: 1, Faults: faults(60, 55)},
		},
		{Why: "four of nine", Subject: lag, Faults: []int{1}, Without: &result.FiguresWithoutFaults{
			Statistic: "max", WithAll: 60, Untested: 5, Faults: append(faults(1, 60), more(60)...),
		}},
		{Why: "four", Subject: lag, Faults: []int{1}, Without: &result.FiguresWithoutFaults{
			Statistic: "max", WithAll: 60, Faults: append(faults(1, 52), more(55)...),
		}},
		{Why: "three", Subject: lag, Faults: []int{1}, Without: &result.FiguresWithoutFaults{
			Statistic: "max", WithAll: 60, Faults: append(faults(1, 60), more(60)[0]),
		}},
		{Why: "unknown", Subject: lag, Faults: []int{1}, Without: &result.FiguresWithoutFaults{
			Statistic: "max", WithAll: 60, Faults: faults(1, result.UnknownFigure()),
		}},
		{
			Why:     "stranded",
			Subject: lag,
			Faults:  []int{1, 2},
			Without: &result.FiguresWithoutFaults{Statistic: "max", WithAll: 60, Faults: []result.LeftOutFault{
				{Number: 1, Name: "the cluster loss", Without: 5},
				{Number: 2, Name: "the failover", Without: result.UnknownFigure(), StrandsSubject: true},
			}},
		},
		{
			Why:     "none",
			Subject: "produce.latency",
			Faults:  []int{},
			Without: &result.FiguresWithoutFaults{Statistic: "p99", WithAll: 4, WithoutAny: 4},
		},
		{
			Why:     "the only one",
			Subject: lag,
			Faults:  []int{1},
			Without: &result.FiguresWithoutFaults{Statistic: "max", WithAll: 60, WithoutAny: 1},
		},
		{Why: "no fix", NoFix: &result.NoFix{Tried: []string{"a", "b", "c", "d", "e"}}},
		{Why: "no budget", NoFix: &result.NoFix{Tried: []string{"a"}, Untried: 3}},
		{Why: "no setting", NoFix: &result.NoFix{}},
		{Why: "advice", NoFix: &result.NoFix{Advice: "use an outbox"}},
		{Why: "skipped", NoFix: &result.NoFix{IsSkipped: true}},
	} {
		set := &result.Set{Cause: &c}
		set.About.Faults = make([]result.Fault, 2)
		c.Run = 3
		text.WriteString(labelledLines(causeLines(set)))
		text.Write(PlainText(defaultWidth, leftOutFaultsSection(set)))
	}
	golden.File(t, "testdata/without-faults.txt", text.String())
}

func TestCausesOfSeveralObjectives(t *testing.T) {
	t.Parallel()
	lag := func(group string, objective int) result.OtherCause {
		return result.OtherCause{
			Metric:    "lag.time",
			Subject:   "lag.time{group=" + group + "}",
			Kind:      "processing",
			Why:       group + " is slow",
			Objective: objective,
		}
	}
	fixed, untested := lag("a", 2), lag("b", 3)
	fixed.Faults = []int{}
	fixed.Without = &result.FiguresWithoutFaults{Statistic: "max", WithAll: 44, WithoutAny: 42}
	fixed.Cures = []result.Fix{
		{
			Setting:     "add a consumer",
			Improvement: "less lag",
			TradeOff:    "a pod",
			Overrides:   []string{"x=2"},
			StepNumber:  1,
		},
	}
	untested.NoFix = &result.NoFix{Untried: 3}
	set := &result.Set{
		Objectives: []result.ObjectiveResult{
			{Expression: "p99(produce.latency) < 5 ms", Verdict: result.Inconclusive},
			{Expression: "max(lag.time{group=a}) < 5 s", Verdict: result.Fail},
			{Expression: "max(lag.time{group=b}) < 5 s", Verdict: result.Fail},
		},
		Cause: &result.Cause{
			Metric:    "produce.latency",
			Why:       "writes wait",
			Objective: 1,
			Faults:    []int{1},
			Others:    []result.OtherCause{fixed, untested},
		},
	}
	set.About.Faults = []result.Fault{{}}
	var text strings.Builder
	for _, line := range causeLines(set) {
		text.WriteString(line.Label + "\t" + line.Text + "\n")
	}
	golden.File(t, "testdata/several-objectives.txt", text.String())
}
