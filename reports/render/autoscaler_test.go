package render

import (
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
)

// hourlyScalingResult returns a result in which an autoscaler adds one consumer every hour, and 50
// at noon. Half an hour after each change, the autoscaler tries to add more but is blocked by its
// cool-down.
func hourlyScalingResult(hours int) *result.Set {
	set := &result.Set{
		Replications: 2, Plane: "batch", About: result.About{Duration: 24 * time.Hour},
	}
	members := 2
	for h := range hours {
		added := 1
		if h == 12 {
			added = 50
		}
		at := time.Duration(h) * time.Hour
		set.Decisions = append(set.Decisions, result.Decision{
			At:     at,
			Group:  "g",
			From:   members,
			To:     members + added,
			Wanted: members + added,
			Metric: "cpu",
			Saw:    0.9,
			Each:   true,
		})
		members += added
		set.Decisions = append(set.Decisions, result.Decision{
			At:     at + 30*time.Minute,
			Group:  "g",
			From:   members,
			To:     members,
			Wanted: members + 9,
			Metric: "cpu",
			Saw:    0.95,
			Each:   true,
			Held:   "cool-down",
		})
	}
	return set
}

func TestDecisionsAreSelectedAroundPeak(t *testing.T) {
	t.Parallel()
	all := hourlyScalingResult(100).Decisions
	for peak, first := range map[time.Duration]time.Duration{
		0: 0, 50*time.Hour + time.Minute: 43 * time.Hour, 99 * time.Hour: 85 * time.Hour,
	} {
		if got := selectDecisionsNear(all, peak); len(got) != 30 || got[0].At != first {
			t.Errorf("peak at %v: %d decisions from %v, want 30 from %v", peak, len(got), got[0].At, first)
		}
	}
}

// An autoscaler at its maximum decides nothing new, so the table may end long before the peak.
func TestTableOfDecisionsStatesItsPeriodAndThePeak(t *testing.T) {
	t.Parallel()
	set := hourlyScalingResult(16)
	peak := (20 * time.Hour).Seconds()
	set.Waits = []wait.Wait{{Metric: "lag.time{group=g}", Statistic: wait.Max, Run: 1, Seconds: 300, At: peak}}

	var page strings.Builder
	if err := WriteMarkdown(&page, set); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"32 decisions", "the 30 from 01:00 to 15:30", "peaks at 20:00", "14 → 64"} {
		if !strings.Contains(page.String(), want) {
			t.Errorf("the page lacks %q:\n%s", want, &page)
		}
	}
}
