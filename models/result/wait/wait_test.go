package wait

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestPartsWithoutEventsAreRead(t *testing.T) {
	t.Parallel()
	var parts Parts
	err := json.Unmarshal([]byte(`[{"reason": "commit", "seconds": 68}, {"reason": "processing", "seconds": 3}]`),
		&parts)
	if err != nil || parts.Of(Commit) != 68 || parts.Of(Processing) != 3 {
		t.Errorf("the parts are %v: %v", parts, err)
	}
}

func TestSharesShowMissingTime(t *testing.T) {
	t.Parallel()
	for figure, want := range map[float64]float64{9.8: 1, 10.2: 1, 20: 0.5} {
		w := Wait{Seconds: figure, Parts: Parts{{SyncCommit.On(Consumer), 10}}}
		if got := w.ShareOf(10); got != want {
			t.Errorf("10 s are a share of %g of %g s, want %g", got, figure, want)
		}
	}
}

func TestGroupHistoryIsBoundedAndKeepsLongAssignments(t *testing.T) {
	t.Parallel()
	var h GroupHistory
	note := func(at time.Duration, running int) {
		h.NoteAssignment(at, &scenario.Group{}, running, 1, func(int) int32 { return 0 })
	}
	note(0, 7)
	for at := time.Hour; at < 3*time.Hour; at += time.Second {
		note(at, 1)
	}
	if got := h.assignments[h.indexAt(time.Minute)].running; got != 7 || len(h.assignments) > maxAssignments {
		t.Errorf("%d assignments are kept, and the first has %d consumers", len(h.assignments), got)
	}
}
