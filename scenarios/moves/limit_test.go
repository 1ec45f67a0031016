package moves

import (
	"slices"
	"testing"
)

func TestLimiterCountsOldLeaderAndNewReplicas(t *testing.T) {
	l := NewLimiter[int](1)
	l.Add(0, []int{1, 2}, []int{1, 4})
	l.Add(1, []int{1, 3}, []int{1, 5}) // waits for its leader
	l.Add(2, []int{3, 1}, []int{3, 4}) // waits for its destination
	l.Add(3, []int{2, 1}, []int{2, 6}) // starts, because followers and removed replicas take no slot
	if got := l.Start(); !slices.Equal(got, []int{0, 3}) {
		t.Errorf("started %v first, want 0 and 3", got)
	}
	if got := l.Start(); got != nil {
		t.Errorf("started %v without a free slot", got)
	}
	l.Finish(0)
	if got := l.Start(); !slices.Equal(got, []int{1, 2}) {
		t.Errorf("started %v next, want 1 and 2", got)
	}
}
