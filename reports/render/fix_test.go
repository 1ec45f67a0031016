package render

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
)

// A suggested fix that still loses records is not highlighted as a success. If the fix consists of
// several changes, the remaining loss is shown after the last change.
func TestRemainingLossIsShownAfterLastFixStep(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	effectWithLoss := func(mean result.Figure) *result.FixEffect {
		return &result.FixEffect{
			RemainingLosses: []result.RemainingLoss{
				{
					Metric:            "records.lost.acked",
					MeanRecordsPerRun: mean,
					Topics:            []string{"b"},
					Cause:             "an unclean election",
				},
			},
		}
	}
	set := &result.Set{
		Replications: 20,
		Metrics:      []result.Metric{{Name: "records.generated{topic=a}"}, {Name: "records.generated{topic=b}"}},
		Cause: &result.Cause{Cures: []result.Fix{
			{Setting: "first", StepNumber: 1, Effect: effectWithLoss(9)},
			{Setting: "in addition, second", StepNumber: 2, Effect: effectWithLoss(3)},
			{Setting: "third", StepNumber: 1, NeedsHardware: true, Effect: &result.FixEffect{}},
		}},
	}
	var lines []string
	for _, s := range summarizeFixes(set, set.Cause) {
		if s.Label != tradeOffLabel {
			lines = append(lines, s.Label+": "+s.Text)
		}
		if highlighted := s.Style == StyleSuccess; highlighted != strings.HasSuffix(s.Text, "third") {
			t.Errorf("%q is highlighted: %v", s.Text, highlighted)
		}
	}
	messages.Check(t, "two steps and an alternative", strings.Join(lines, "\n"))
}

func TestFixThatFailsAnObjectiveIsNotHighlighted(t *testing.T) {
	t.Parallel()
	for _, fails := range []bool{false, true} {
		set := &result.Set{
			Cause: &result.Cause{
				Cures: []result.Fix{
					{Setting: "more consumers", StepNumber: 1, Effect: &result.FixEffect{FailsObjective: fails}},
				},
			},
		}
		if highlighted := summarizeFixes(set, set.Cause)[0].Style == StyleSuccess; highlighted == fails {
			t.Errorf("the objective fails: %v, and the fix is highlighted: %v", fails, highlighted)
		}
	}
}

func TestFixFlagsEndWithTheRunsThatAPassNeeds(t *testing.T) {
	t.Parallel()
	for runs, want := range map[int]string{0: "--set a=1", 6: "--runs 6"} {
		set := &result.Set{Cause: &result.Cause{Cures: []result.Fix{
			{StepNumber: 1, Overrides: []string{"a=1"}, Effect: &result.FixEffect{RunsNeeded: runs}},
		}}}
		lines := summarizeFixes(set, set.Cause)
		if got := lines[len(lines)-1].Text; got != want {
			t.Errorf("%d runs needed: the last line is %q, want %q", runs, got, want)
		}
	}
}

func TestLagIsWithinItsObjectiveIfOnlyRunsAreLacking(t *testing.T) {
	t.Parallel()
	for basis, want := range map[result.VerdictBasis]bool{result.ByRuns: true, result.ByEstimate: false} {
		set := &result.Set{Objectives: []result.ObjectiveResult{{
			Metric: "lag.time", Verdict: result.Inconclusive, Needs: 6, Basis: basis, CI95: result.Interval{High: 9},
		}}}
		if got := isLagWithinObjective(set); got != want {
			t.Errorf("basis %v: got %v, want %v", basis, got, want)
		}
	}
}

func TestFixListsItsFlagsOnceAndShortensLongLists(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	set := &result.Set{Cause: &result.Cause{Cures: []result.Fix{
		{StepNumber: 1, Overrides: []string{"a=1"}},
		{StepNumber: 2, Overrides: strings.Fields("a=1 b=1 c=1 d=1 e=1 f=1 g=1 h=1 i=1 j=1")},
	}}}
	var lines []string
	for _, s := range summarizeFixes(set, set.Cause) {
		if s.Text != "" {
			lines = append(lines, s.Text)
		}
	}
	messages.Check(t, "ten flags", strings.Join(lines, " "))
}

func TestAllStepsOfSuccessfulFixAreHighlighted(t *testing.T) {
	t.Parallel()
	set := &result.Set{Cause: &result.Cause{Cures: []result.Fix{
		{Setting: "first", StepNumber: 1, Effect: &result.FixEffect{FailsObjective: true}},
		{Setting: "in addition, second", StepNumber: 2, Effect: &result.FixEffect{}},
	}}}
	lines := summarizeFixes(set, set.Cause)
	for _, step := range set.Cause.Cures {
		isHighlighted := false
		for _, line := range lines {
			isHighlighted = isHighlighted || (strings.Contains(line.Text, step.Setting) && line.Style == StyleSuccess)
		}
		if !isHighlighted {
			t.Errorf("%q is not highlighted in %+v", step.Setting, lines)
		}
	}
}
