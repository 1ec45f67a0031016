package quota

import (
	"math"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
)

// A Budget applies an allowance to a producer, step by step. The zero Budget is unlimited.
type Budget struct {
	allowance     *Allowance // nil if the producer has no quota
	streams       []recordstream.Stream
	rate          float64 // records/s that the quota allows in the current step
	creditRecords float64 // number of records above the quota that brokers still accept in a burst
}

// NewBudget returns the budget of an allowance, which may be nil. streams holds the streams of all clients.
func NewBudget(a *Allowance, streams []recordstream.Stream) Budget {
	return Budget{allowance: a, streams: streams}
}

// MaxRate returns the records per second that the quota allows throughout a period.
func (q *Budget) MaxRate(x timespan.Span) float64 {
	if q.allowance == nil {
		return math.Inf(1)
	}
	return q.allowance.MinAllowedRate(q.streams, x.From, x.To)
}

// BeginStep returns how many records the quota allows in a step.
func (q *Budget) BeginStep(step timespan.Span) float64 {
	q.rate = q.MaxRate(step)
	if q.allowance != nil && step.From == 0 {
		q.creditRecords = q.allowance.burstWindow.Seconds() * q.rate
	}
	return q.rate*step.To.Sub(step.From).Seconds() + q.creditRecords
}

// EndStep updates the burst credit after a step, and reports whether the producer has reached its
// quota.
func (q *Budget) EndStep(step timespan.Span, accepted float64) bool {
	if q.allowance == nil {
		return false
	}
	unused := q.rate - accepted/step.To.Sub(step.From).Seconds()
	if unused > 1e-6*q.rate { // Ignore rounding errors.
		q.creditRecords = q.allowance.burstWindow.Seconds() * unused
		return false
	}
	q.creditRecords = max(0, q.creditRecords+unused*step.To.Sub(step.From).Seconds())
	return true
}
