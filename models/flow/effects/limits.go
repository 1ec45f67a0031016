package effects

import (
	"math"
	"slices"
	"sort"

	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
)

// AddWriteLimit caps the rate at which brokers accept a record stream.
func (log *Log) AddWriteLimit(l sendqueue.Limit) { log.writeLimits = append(log.writeLimits, l) }

// RemoveWriteLimits removes the write limits that a stage has replaced with other effects.
func (log *Log) RemoveWriteLimits(matches func(sendqueue.Limit) bool) {
	log.writeLimits = slices.DeleteFunc(log.writeLimits, matches)
}

// WriteLimits returns the limits on the rates at which brokers accept record streams.
func (log *Log) WriteLimits() []sendqueue.Limit { return log.writeLimits }

// AddReadLimit caps the rate at which each group can read a record stream.
func (log *Log) AddReadLimit(l sendqueue.Limit) { log.readLimits = append(log.readLimits, l) }

// ReadLimits returns the limits on the rates at which each group can read record streams.
func (log *Log) ReadLimits() []sendqueue.Limit { return log.readLimits }

// A GroupRateLimit caps the records per second that a group consumes during a period.
type GroupRateLimit struct {
	timespan.Span
	MaxRecordsPerSecond float64
	Cause               *breakdown.Cause // set for the limits on forwarded writes
}

// GroupRateLimits is a list of limits with sorted, disjoint periods.
type GroupRateLimits []GroupRateLimit

// MinGroupRate is the lowest limit on a group's rate, in records/s. It keeps the time per record
// finite.
const MinGroupRate = 1

// TightestCause returns the main event of the lowest limit in a period, or "" if there is none.
func (list GroupRateLimits) TightestCause(period timespan.Span) wait.Event {
	least := list.MinRate(period.From, period.To)
	for i := sort.Search(len(list), func(i int) bool { return list[i].To > period.From }); i < len(list); i++ {
		if list[i].MaxRecordsPerSecond == least {
			return list[i].Cause.MainEvent(timespan.Span{From: period.From, To: period.From + 1})
		}
	}
	return ""
}

// MinRate returns the lowest limit between two times, or +Inf if there is none.
func (list GroupRateLimits) MinRate(from, to sim.Time) float64 {
	least := math.Inf(1)
	for i := sort.Search(len(list), func(i int) bool { return list[i].To > from }); i < len(list) &&
		list[i].From < to; i++ {
		least = min(least, list[i].MaxRecordsPerSecond)
	}
	return least
}
