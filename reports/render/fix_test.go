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
		Cause: &result.Cause{Metric: "records.lost.acked", Cures: []result.Fix{
			{Setting: "first", StepNumber: 1, Effect: effectWithLoss(9)},
			{Setting: "in addition, second", StepNumber: 2, Effect: effectWithLoss(3)},
			{Setting: "third", StepNumber: 1, NeedsHardware: true, Effect: &result.FixEffect{}},
		}},
	}
	var lines []string
	for _, s := range fixLines(set) {
		lines = append(lines, s.Label+": "+s.Text)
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
		if highlighted := fixLines(set)[0].Style == StyleSuccess; highlighted == fails {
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
		lines := fixLines(set)
		if got := lines[len(lines)-1].Text; got != want {
			t.Errorf("%d runs needed: the last line is %q, want %q", runs, got, want)
		}
	}
}

func TestFixListsEachOfManyFlagsOnce(t *testing.T) {
	t.Parallel()
	overrides := strings.Fields("a=1 b=1 c=1 d=1 e=1 f=1 g=1 h=1 i=1 j=1")
	set := &result.Set{Cause: &result.Cause{Cures: []result.Fix{
		{StepNumber: 1, Overrides: overrides[:1]}, {StepNumber: 2, Overrides: overrides},
	}}}
	if got, want := summaryText(fixLines(set)), "--set "+strings.Join(overrides, " --set "); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAllStepsOfSuccessfulFixAreHighlighted(t *testing.T) {
	t.Parallel()
	set := &result.Set{Cause: &result.Cause{Cures: []result.Fix{
		{Setting: "first", StepNumber: 1, Effect: &result.FixEffect{FailsObjective: true}},
		{Setting: "in addition, second", StepNumber: 2, Effect: &result.FixEffect{}},
	}}}
	lines := fixLines(set)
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
