package incidents

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/impact"
)

// One consumer's longest delay is at a broker's shutdown, and another's at its return two hours later.
func TestDistantStallsAreNotOneOutage(t *testing.T) {
	stalls := []impact.TimeInterval{
		{From: 0, To: time.Second}, {From: 2 * time.Hour, To: 2*time.Hour + 200*time.Millisecond},
	}
	x, _ := readOutageFromStalls(0, stalls, nil, 0)
	for i, stall := range stalls {
		if got := x.MemberResumeTimes[i].At.Sub(x.From); got != stall.To-stall.From {
			t.Errorf("consumer %d waits %v, want %v", i, got, stall.To-stall.From)
		}
	}
}
