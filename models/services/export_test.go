package services

// MergeAbove sets the number of calls in memory above which waiting calls are merged.
func (r *Run) MergeAbove(calls int) { r.mergeAbove, r.nextMerge = calls, calls }

// Stored is the largest number of calls that were in memory at once, plus the tries that are now.
func (r *Run) Stored() int {
	n := len(r.calls)
	for i := range r.parties {
		n += len(r.parties[i].tries.tries)
	}
	return n
}
