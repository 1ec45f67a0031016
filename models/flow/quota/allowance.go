package quota

import (
	"math"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
)

// An Allowance determines how many records per second quotas let a client write or read.
type Allowance struct {
	usages          []usage
	competingUsages [][]usage // for each entry of usages: other clients that share the quota
	// for each entry of usages: periods in which the quota is saturated, sorted by time
	saturatedPeriodsByQuota [][]unusedQuotaPeriod
	// burstWindow is how many seconds' worth of unused quota a client can spend in a burst. A
	// broker lets a client use the budget of all quota windows at once, and then throttles it until
	// that burst has left the windows. On average, the client can therefore exceed its quota by
	// half the total length of the windows.
	burstWindow time.Duration
}

// An unusedQuotaPeriod holds the fraction of a shared quota that other clients leave unused while
// the quota is saturated. The other clients are assumed to transfer all their records of that
// period, although with a delay.
type unusedQuotaPeriod struct {
	timespan.Span
	unusedFraction float64
}

// MinAllowedRate returns the records per second that the client is allowed throughout a period.
// This is the share that competitors leave unused, but at least an equal share of the quota.
func (a *Allowance) MinAllowedRate(streams []recordstream.Stream, from, to sim.Time) float64 {
	least := math.Inf(1)
	for k := range a.usages {
		left := 1.0
		for _, competitor := range a.competingUsages[k] {
			for _, i := range competitor.streamIndexes {
				left -= streams[i].PeakRate(from, to) / competitor.maxRecordsPerSecond
			}
		}
		saturated := a.saturatedPeriodsByQuota[k]
		at := sort.Search(len(saturated), func(i int) bool {
			return saturated[i].To > from
		})
		if at < len(saturated) && saturated[at].From < to {
			if x := saturated[at]; x.From <= from && to <= x.To {
				left = x.unusedFraction
			} else {
				left = min(left, x.unusedFraction)
			}
		}
		least = min(least, a.usages[k].maxRecordsPerSecond*max(left, 1/float64(1+len(a.competingUsages[k]))))
	}
	return least
}

// BurstWindow returns how many seconds' worth of unused quota the client can spend in a burst.
func (a *Allowance) BurstWindow() time.Duration { return a.burstWindow }

// PeakUtilization returns the highest fraction of one of the client's quotas that all its users need at
// their peak rates. It returns 0 for a nil Allowance.
func (a *Allowance) PeakUtilization(streams []recordstream.Stream) (highest float64) {
	for k := 0; a != nil && k < len(a.usages); k++ {
		used := 0.0
		for _, c := range append([]usage{a.usages[k]}, a.competingUsages[k]...) {
			for _, i := range c.streamIndexes {
				used += streams[i].PeakRate(0, streams[i].RateCurve().End()) / c.maxRecordsPerSecond
			}
		}
		highest = max(highest, used)
	}
	return highest
}
