package sendqueue

import (
	"cmp"
	"iter"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
)

// A Limit caps the rate at which brokers accept a part of a record stream during a period. The
// part is the one that goes to the limited partitions. The excess waits in the producer.
type Limit struct {
	timespan.Span
	StreamIndex                         int
	RecordFraction, MaxRecordsPerSecond float64
	// Cause is what the excess waits for, and what BrokerDelay is spent on. A run that measures waits requires it.
	Cause *breakdown.Cause
	// FractionOffset places the part within the stream: it covers the fractions from FractionOffset
	// to FractionOffset + RecordFraction. Where simultaneous limits overlap, the tightest applies.
	FractionOffset float64
	BrokerDelay    time.Duration // time that requests wait in the brokers even if the producer has no backlog
	// the gaps between acknowledgements were sampled, so the backlog does not estimate them
	HasSampledAckGap bool
	HasSampledStalls bool // the sample also covers the stalls in which batches expire in flight
	HasSteadyPace    bool // a round trip limits the rate, so all requests take about the same time
	SlowsFetches     bool // the cause of the limit also slows down the fetches of consumers
}

// updateLimits activates and retires write limits at the backlog's current time, and returns when
// they change next. extra holds further limits that apply now. The lanes are rebuilt if the limits
// have changed or if rebuild is set.
func (q *Queue) updateLimits(extra []Limit, rebuild bool) (nextChange sim.Time) {
	before := len(q.activeLimits)
	q.activeLimits = slices.DeleteFunc(q.activeLimits, func(l Limit) bool { return l.To <= q.now })
	rebuild = rebuild || len(q.activeLimits) < before
	for ; len(q.futureLimits) > 0 && q.futureLimits[0].From <= q.now; q.futureLimits = q.futureLimits[1:] {
		if l := q.futureLimits[0]; l.To > q.now {
			q.activeLimits = append(q.activeLimits, l)
			rebuild = true
		}
	}
	if rebuild {
		all := extra
		if len(q.activeLimits) > 0 {
			all = slices.Concat(q.activeLimits, extra)
		}
		for k := range q.streams {
			q.streams[k].rebuildLanes(all)
		}
		q.stepLength = q.shortestStep
	}
	nextChange = sim.Never
	if len(q.futureLimits) > 0 {
		nextChange = q.futureLimits[0].From
	}
	for _, l := range q.activeLimits {
		nextChange = min(nextChange, l.To)
	}
	return nextChange
}

// MinLaneWidth is the smallest fraction of a record stream that gets a lane of its own. It absorbs
// rounding errors in sums of fractions.
const MinLaneWidth = 1e-6

// rebuildLanes divides the stream into lanes at the edges of the limits. Each new lane takes over
// the queued records of the old lanes that it overlaps.
func (s *Stream) rebuildLanes(limits []Limit) {
	const usualCount = 32 // These arrays stay on the stack.
	own := make([]*Limit, 0, usualCount)
	edges := append(make([]float64, 0, 2*usualCount+1), 1)
	for i := range limits {
		if l := &limits[i]; l.StreamIndex == s.index {
			own = append(own, l)
			edges = append(edges, min(1, l.FractionOffset), min(1, l.FractionOffset+l.RecordFraction))
		}
	}
	slices.Sort(edges)
	lanes := slices.Grow(s.spareLanes[:0], len(own))
	start := 0.0
	for _, end := range edges {
		if end-start < MinLaneWidth {
			continue
		}
		lane := writeLane{start: start, width: end - start, maxRate: math.Inf(1)}
		for _, l := range own {
			if middle := (start + end) / 2; l.FractionOffset < middle &&
				middle < l.FractionOffset+l.RecordFraction {
				lane.apply(l)
			}
		}
		for i := range s.lanes {
			lane.inherit(&s.lanes[i])
		}
		lanes = append(lanes, lane)
		start = end
	}
	s.lanes, s.spareLanes = lanes, s.lanes
}

// AddLimits adds limits for the queue's streams. It must be called before AdvanceTo.
func (q *Queue) AddLimits(limits []Limit) {
	q.futureLimits = append(q.futureLimits, limits...)
	slices.SortStableFunc(q.futureLimits, func(x, y Limit) int { return cmp.Compare(x.From, y.From) })
}

// HasFutureLimits reports whether any limit has yet to begin.
func (q *Queue) HasFutureLimits() bool { return len(q.futureLimits) > 0 }

// TotalLimits yields a limit for each period in which any of the streams with the given indexes is limited. It has the
// most records per second that they carry together. The slowest lane of a stream holds up its other lanes.
// A stream without a limit counts at its own peak rate.
func TotalLimits(limits []Limit, streams []recordstream.Stream, indexes []int) iter.Seq[Limit] {
	return func(yield func(Limit) bool) {
		var q Queue
		for _, i := range indexes {
			q.streams = append(q.streams, Stream{index: i})
		}
		isUnrelated := func(l Limit) bool { return !slices.Contains(indexes, l.StreamIndex) }
		q.AddLimits(slices.DeleteFunc(slices.Clone(limits), isUnrelated))
		for q.now != sim.Never {
			period := timespan.Span{From: q.now, To: q.updateLimits(nil, false)}
			if total, isLimited := q.totalLimit(streams, period); isLimited && !yield(total) {
				return
			}
			q.now = period.To
		}
	}
}

// totalLimit returns the most records per second that the queue's streams carry under the active limits. The cause
// is that of the slowest lane.
func (q *Queue) totalLimit(streams []recordstream.Stream, period timespan.Span) (total Limit, isLimited bool) {
	total.Span = period
	slowest := math.Inf(1)
	for k := range q.streams {
		rate := math.Inf(1)
		for i := range q.streams[k].lanes {
			l := &q.streams[k].lanes[i]
			rate = min(rate, l.maxRate/l.width)
			if rate < slowest {
				slowest = rate
				total.Cause = l.rateCause
			}
		}
		if math.IsInf(rate, 1) {
			rate = streams[q.streams[k].index].PeakRate(period.From, period.To)
		}
		total.MaxRecordsPerSecond += rate
	}
	return total, !math.IsInf(slowest, 1)
}
