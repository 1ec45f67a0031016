package autoscale

import "time"

// backlogEstimator derives the input rate and the backlog from the growth of the log end offsets
// between evaluations. It serves autoscalers that use consumer positions instead of committed
// offsets: records that a caught-up group has processed but not yet committed are not a backlog.
type backlogEstimator struct {
	lastEndOffset int64
	lastUpdate    time.Duration
	inputRate     float64 // records/s since the previous update
}

// update measures the input rate and returns the number of records waiting to be processed.
func (e *backlogEstimator) update(now time.Duration, v *GroupState) float64 {
	end := int64(0)
	for i := range v.Partitions {
		end += v.Partitions[i].End
	}
	if e.lastEndOffset > 0 && now > e.lastUpdate {
		e.inputRate = max(0, float64(end-e.lastEndOffset)/(now-e.lastUpdate).Seconds())
	}
	e.lastEndOffset, e.lastUpdate = end, now
	return min(e.inputRate*v.LagTime.Seconds(), committedLag(v.Partitions))
}

// deadBandError returns the signed distance of value from the range [low, high], or 0 if it is
// inside.
func deadBandError(value, low, high float64) float64 { return min(value-low, max(value-high, 0)) }
