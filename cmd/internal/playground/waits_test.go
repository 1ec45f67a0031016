package playground

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestPageShowsWhereTheTimeWent(t *testing.T) {
	const waits = `[{"metric": "lag.time{group=billing}", "quantile": 1, "run": 1, "seconds": 8,
	  "parts": [{"reason": "commit", "events": [{"event": "commit/sync", "side": "consumer", "seconds": 8}]}],
	  "timeline": {"step": 10, "series": [{"reason": "commit", "seconds": [1, 8, 2]}]}}]`
	s := New(testConfig())
	r := request{Text: healthyScenario}
	cached := s.cache.find(post(t, s, r).Result.ID).set
	cached.Waits = nil
	if err := json.Unmarshal([]byte(waits), &cached.Waits); err != nil {
		t.Fatal(err)
	}
	got := post(t, s, r)
	if !strings.Contains(got.Done.Summary, `class="breakdown-bar"`) || strings.Contains(got.Details, "breakdown-bar") {
		t.Error("the bar must be in the summary, and only there")
	}
	if !strings.Contains(got.Details, `id="figure-time-waits-1"`) {
		t.Error("the details lack the chart")
	}
}
