package monitor

import (
	"math"
	"slices"
	"time"
)

// A ProcessingTimeEstimate is the time that a group's consumers need per record, estimated from the
// group's lag.
type ProcessingTimeEstimate struct {
	Median             time.Duration // median of the estimated processing times per record
	P5, P95            time.Duration // 5th and 95th percentiles of the estimated times per record
	FallingLagDuration time.Duration // total time during which the lag was falling
}

// EstimateProcessingTime estimates a group's processing time per record from the periods in which
// its lag fell. In those periods all members are busy, and their throughput is the incoming rate
// plus the rate at which the lag falls. The members argument is used where the history has no
// member count, and the number of busy members is capped at partitions. It returns false if the lag
// never fell for long enough.
func (h *History) EstimateProcessingTime(
	group string,
	topics []string,
	members, partitions int,
) (w ProcessingTimeEstimate, ok bool) {
	lag := h.LagByGroup[group]
	step := h.Step / lagSamplesPerStep
	var estimates []float64 // estimates of one consumer's processing time per record, in seconds
	for i := 2; i < len(lag)-1; i++ {
		// Use only intervals in the middle of a decline in lag. Skip the interval in which the lag
		// starts to fall, and intervals in which some members may already have caught up and be
		// idle.
		lagDrop := lag[i-1] - lag[i]
		if !(lagDrop > 0 && lag[i-2] > lag[i-1] && lag[i+1] < lag[i] && lag[i] > lagDrop) {
			continue
		}
		// Round the index up, because each record rate covers the interval that ends at its timestamp.
		consumeRate := lagDrop / step.Seconds()
		stepIndex := (i + lagSamplesPerStep - 1) / lagSamplesPerStep
		for _, t := range topics {
			if rate := valueAt(h.RecordRateByTopic[t], stepIndex); rate > 0 {
				consumeRate += rate
			}
		}
		busy := float64(members)
		if seen := valueAt(h.MemberCountByGroup[group], stepIndex); seen > 0 {
			busy = seen
		}
		estimates = append(estimates, min(busy, float64(partitions))/consumeRate)
	}
	const minEstimates = 3
	if len(estimates) < minEstimates {
		return w, false
	}
	slices.Sort(estimates)
	at := func(fraction float64) time.Duration {
		return time.Duration(estimates[int(math.Round(fraction*float64(len(estimates)-1)))] * float64(time.Second))
	}
	return ProcessingTimeEstimate{
		Median: at(0.5), P5: at(0.05), P95: at(0.95), FallingLagDuration: time.Duration(len(estimates)) * step,
	}, true
}

// valueAt returns all[i], or NaN if i is past the end.
func valueAt(all []float64, i int) float64 {
	if i >= len(all) {
		return math.NaN()
	}
	return all[i]
}
