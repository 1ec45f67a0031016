package autoscale

import "time"

// A History lists the decisions of an autoscaler in one run, so that reports can explain them. A
// decision that repeats the previous one is omitted.
type History []HistoryEntry

// A HistoryEntry is an autoscaler decision that differs from the previous one.
type HistoryEntry struct {
	At              time.Duration // time since the start of the run
	PreviousMembers int           // group size before the decision
	Decision
}

// AddIfChanged appends a decision to the history, unless it repeats the previous one.
func (h *History) AddIfChanged(at time.Duration, from int, d Decision) {
	if n := len(*h); n > 0 && d.Members == from {
		if last := &(*h)[n-1]; last.LimitedBy == d.LimitedBy && last.Members == d.Members {
			return
		}
	}
	*h = append(*h, HistoryEntry{at, from, d})
}
