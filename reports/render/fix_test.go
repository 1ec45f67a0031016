package render

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
)

// A fix that leaves some loss is not highlighted, and the loss follows the last step.
func TestRemainingLossFollowsTheLastStep(t *testing.T) {
	t.Parallel()
	leaves := func(mean result.Figure) *result.Effect {
		return &result.Effect{Remaining: []result.RemainingLoss{{Metric: "records.lost.acked", Mean: mean, Topics: []string{"b"}, Why: "an unclean election"}}}
	}
	set := &result.Set{
		Replications: 20,
		Metrics:      []result.Metric{{Name: "records.generated{topic=a}"}, {Name: "records.generated{topic=b}"}},
		Cause: &result.Cause{Cures: []result.Cure{
			{Setting: "first", Step: 1, Effect: leaves(9)},
			{Setting: "in addition, second", Step: 2, Effect: leaves(3)},
			{Setting: "third", Step: 1, Machines: true, Effect: &result.Effect{}},
		}},
	}
	var lines []string
	for _, s := range fixesInWords(set) {
		if s.lead != "Trade-off" {
			lines = append(lines, s.lead+": "+s.words)
		}
		if highlighted := s.style == good; highlighted != strings.HasSuffix(s.words, "third") {
			t.Errorf("%q is highlighted: %v", s.words, highlighted)
		}
	}
	want := `Fix: first
Fix: in addition, second
Still lost: 3 acknowledged records a run, in topic b (an unclean election)
Fix: alternatively, third`
	if got := strings.Join(lines, "\n"); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestFixThatFailsAnObjectiveIsNotHighlighted(t *testing.T) {
	t.Parallel()
	for _, fails := range []bool{false, true} {
		set := &result.Set{Cause: &result.Cause{Cures: []result.Cure{{Setting: "more consumers", Step: 1, Effect: &result.Effect{FailsObjective: fails}}}}}
		if highlighted := fixesInWords(set)[0].style == good; highlighted == fails {
			t.Errorf("the objective fails: %v, and the fix is highlighted: %v", fails, highlighted)
		}
	}
}
