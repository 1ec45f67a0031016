package autoscale

import "time"

// backlogEstimator derives the input rate and the backlog from the growth of the log end offsets
// between evaluations. It serves autoscalers that use consumer positions instead of committed
// offsets: records that a caught-up group has processed but not yet committed are not a backlog.
type backlogEstimator struct {
	lastEndOffsetSum      int64
	lastUpdatedAt         time.Duration
	inputRecordsPerSecond float64 // rate at which records were produced since the previous update
}

// update measures the input rate and returns the number of records waiting to be processed.
func (e *backlogEstimator) update(now time.Duration, state *GroupState) float64 {
	end := int64(0)
	for i := range state.Partitions {
		end += state.Partitions[i].LogEnd
	}
	if e.lastEndOffsetSum > 0 && now > e.lastUpdatedAt {
		e.inputRecordsPerSecond = max(0, float64(end-e.lastEndOffsetSum)/(now-e.lastUpdatedAt).Seconds())
	}
	e.lastEndOffsetSum = end
	e.lastUpdatedAt = now
	return min(e.inputRecordsPerSecond*state.OldestRecordAge.Seconds(), committedLag(state.Partitions))
}

// distanceOutsideDeadBand returns the signed distance of value from the range [low, high], or 0 if it is
// inside.
func distanceOutsideDeadBand(value, low, high float64) float64 {
	return min(value-low, max(value-high, 0))
}
