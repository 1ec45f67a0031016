package services

// SetMergeThreshold sets the number of calls in memory above which waiting calls are merged.
func (r *Run) SetMergeThreshold(calls int) {
	r.callMergeThreshold = calls
	r.callCountForNextMerge = calls
}

// StoredCallAndAttemptCount returns the largest number of calls that were in memory at once, plus the attempts
// that are now in timeout queues.
func (r *Run) StoredCallAndAttemptCount() int {
	n := len(r.calls)
	for i := range r.callParticipants {
		n += len(r.callParticipants[i].pendingTimeouts.attempts)
	}
	return n
}
