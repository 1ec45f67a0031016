package render

import (
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
)

// flapping is a day on which an autoscaler adds n members each hour and is held back half an hour
// later, and adds 50 at noon.
func flapping(hours int) *result.Set {
	set := &result.Set{Replications: 2, Header: result.Header{Plane: "batch", About: result.About{Duration: 24 * time.Hour}}}
	members := 2
	for h := range hours {
		more := 1
		if h == 12 {
			more = 50
		}
		at := time.Duration(h) * time.Hour
		set.Decisions = append(set.Decisions, result.Decision{
			At: at, Group: "g", From: members, To: members + more, Wanted: members + more, Metric: "cpu", Saw: 0.9, Each: true,
		})
		members += more
		set.Decisions = append(set.Decisions, result.Decision{
			At: at + 30*time.Minute, Group: "g", From: members, To: members, Wanted: members + 9, Metric: "cpu", Saw: 0.95, Each: true, Held: "cool-down",
		})
	}
	return set
}

func TestTheFirstLinesSayWhatAnAutoscalerDid(t *testing.T) {
	t.Parallel()
	two := flapping(3)
	two.Decisions = append(two.Decisions, result.Decision{Group: "h", From: 4, To: 4, Wanted: 9, Held: "maximum"})
	many := flapping(3)
	for _, g := range []string{"a", "b", "c"} {
		many.Decisions = append(many.Decisions, result.Decision{Group: g, From: 4, To: 5, Wanted: 9})
	}
	for want, set := range map[string]*result.Set{
		"Scaling: g had 2 to 74 members, in 23 changes":                               flapping(23),
		"Scaling: g had 2 to 5 members, in 3 changes. Scaling: h stayed at 4 members": two,
		"Scaling: 4 groups changed their size 6 times":                                many,
		"": {Replications: 1},
	} {
		if got := firstLines(set); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

// TestAPageListsTheLargestChanges: of 48 decisions 30 have room, the changes first; what is left
// out is counted.
func TestAPageListsTheLargestChanges(t *testing.T) {
	t.Parallel()
	var page strings.Builder
	if err := Markdown(&page, flapping(24)); err != nil {
		t.Fatal(err)
	}
	text := page.String()
	for _, want := range []string{
		"## What the autoscaler of g did",
		"Its 24 changes, and when it was held back most, in the first run. Left out are 18 decisions at which it kept the size.",
		"| 12:00:00 | 14 → 64 | 90 % of a member's time in use | 64 |  |",
		"| 00:30:00 | 3 | 95 % of a member's time in use | 12 | cool-down after the last change |",
		"What let it keep the size, and how often: cool-down after the last change (24).",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in\n%s", want, text)
		}
	}
	if n := strings.Count(text, " of a member's time in use |"); n != mostDecisions {
		t.Errorf("%d decisions are listed, want %d", n, mostDecisions)
	}
}
