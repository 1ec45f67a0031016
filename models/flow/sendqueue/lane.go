package sendqueue

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
)

// A writeLane is a part of a record stream whose partitions accept writes at the same speed. It
// holds the part's records in the producer's buffer.
type writeLane struct {
	start, width     float64       // position and size of the lane, as fractions of the record stream
	maxRate          float64       // records/s that the brokers accept; +Inf without a limit
	brokerDelay      time.Duration // least time until a record is accepted
	hasSampledAckGap bool          // copied from the tightest Limit
	hasSampledStalls bool          // copied from the tightest Limit
	hasSteadyPace    bool          // copied from the tightest Limit
	slowsFetches     bool          // set by any Limit
	queued           float64       // number of records in the buffer
	settled          float64       // number of queued records from which an adaptive partitioner diverts new ones
	capacity, inflow float64       // records that can be accepted, and that enter the buffer, in the current step
	accepted         float64       // records that the brokers accepted in the last step
	// the causes of maxRate, of brokerDelay, and of capacity
	rateCause, delayCause, capacityCause *breakdown.Cause
	laneTimes
}

// apply applies a limit that covers the lane.
func (l *writeLane) apply(limit *Limit) {
	if rate := limit.MaxRecordsPerSecond * l.width / limit.RecordFraction; rate < l.maxRate {
		l.maxRate = rate
		l.rateCause = limit.Cause
		l.hasSampledAckGap = limit.HasSampledAckGap
		l.hasSampledStalls = limit.HasSampledStalls
		l.hasSteadyPace = limit.HasSteadyPace
	}
	if limit.BrokerDelay > l.brokerDelay {
		l.brokerDelay = limit.BrokerDelay
		l.delayCause = limit.Cause
	}
	l.slowsFetches = l.slowsFetches || limit.SlowsFetches
}

// cause returns what the lane's oldest record has waited for in the last step, or nil if the lane holds up none.
func (l *writeLane) cause(isBufferFull bool) *breakdown.Cause {
	if l.delay > l.brokerDelay && (l.queued > 0 || isBufferFull) {
		return l.capacityCause
	}
	return l.delayCause
}

// laneTimes holds the ages of a writeLane's queued records.
type laneTimes struct {
	created, buffered sendTimes     // when the application sent the records, and when they entered the buffer
	queuedSince       sim.Time      // when the lane was last empty
	expiringFor       time.Duration // for how long batches have been expiring in flight
	delay             time.Duration // age of the next record to be accepted, at the end of the last step
}

// inherit takes over the records of an earlier lane, in proportion to the overlap of the two lanes.
func (l *writeLane) inherit(old *writeLane) {
	overlap := old.overlapWith(l.start, l.width)
	if overlap < MinLaneWidth {
		return
	}
	records := old.queued * overlap / old.width
	if records > l.queued || l.queued == 0 { // Take the times from the lane that contributes the most records.
		l.laneTimes = old.laneTimes
	}
	l.queued += records
}

// overlapWith returns the width that the lane shares with a part of the stream.
func (l *writeLane) overlapWith(start, width float64) float64 {
	return max(0, min(l.start+l.width, start+width)-max(l.start, start))
}

// remainingAfter returns how many records are still queued after a step, and how many expire in it
// because they have been in the buffer for longer than timeout.
func (l *writeLane) remainingAfter(step timespan.Span, timeout time.Duration) (remaining, expired float64) {
	remaining = l.queued + l.inflow - l.capacity
	if remaining <= backlog.Epsilon {
		return 0, 0
	}
	if timeout >= step.To.Sub(0) {
		return remaining, 0
	}
	cutoff := step.To.Add(-timeout)
	fresh := float64(l.queued*l.buffered.fractionSince(cutoff)) + float64(l.inflow*step.FractionSince(cutoff))
	if remaining-fresh <= backlog.Epsilon {
		return remaining, 0
	}
	return fresh, remaining - fresh
}

// advance completes a step. created is when the application sent the records that enter the buffer
// in it.
func (l *writeLane) advance(step, created timespan.Span, timeout time.Duration) (accepted, expired float64) {
	all := l.queued + l.inflow
	remaining, expired := l.remainingAfter(step, timeout)
	if l.queued == 0 {
		l.laneTimes = laneTimes{queuedSince: step.From, delay: l.delay}
	}
	if remaining > 0 {
		l.created.advance(l.queued, recordCohort{created, l.inflow}, all-remaining)
		l.buffered.advance(l.queued, recordCohort{step, l.inflow}, all-remaining)
	}
	l.queued = remaining
	return max(0, all-remaining-expired), expired
}

// distribute divides the records that enter the buffer in a step among the stream's lanes.
func (s *Stream) distribute(step timespan.Span, records float64) {
	for i := range s.lanes {
		s.lanes[i].inflow = records * s.lanes[i].width
	}
	if !s.isAdaptive || len(s.lanes) == 1 {
		return
	}
	s.setSettledQueues(step, records)
	excess, spare := s.excessAndSpare(records, 0)
	sharedQueue := 0.0
	if excess > spare { // All lanes queue up, and the partitioner keeps their queues level.
		for i := range s.lanes {
			sharedQueue += s.lanes[i].queued + s.lanes[i].inflow - s.lanes[i].capacity
		}
		sharedQueue = max(0, sharedQueue)
		excess, spare = s.excessAndSpare(records, sharedQueue)
	}
	moved := min(excess, spare)
	if moved == 0 {
		return
	}
	for i := range s.lanes {
		l := &s.lanes[i]
		l.inflow = max(0,
			l.inflow+moved*(l.spareCapacity(records, sharedQueue)/spare-l.excessInflow(sharedQueue)/excess))
	}
}

// excessAndSpare sums excessInflow and spareCapacity over the lanes. Each lane may queue its share
// of sharedQueue records.
func (s *Stream) excessAndSpare(records, sharedQueue float64) (excess, spare float64) {
	for i := range s.lanes {
		l := &s.lanes[i]
		excess += l.excessInflow(sharedQueue)
		spare += l.spareCapacity(records, sharedQueue)
	}
	return excess, spare
}

// spareCapacity returns how many more records, at most limit, the lane can take in the current
// step without queuing more than its share of sharedQueue.
func (l *writeLane) spareCapacity(limit, sharedQueue float64) float64 {
	return min(limit, max(0, l.capacity+float64(l.width*sharedQueue)-l.queued-l.inflow))
}

// excessInflow returns how many of a step's records an adaptive partitioner would rather send to
// other lanes.
func (l *writeLane) excessInflow(sharedQueue float64) float64 {
	if math.IsInf(l.capacity, 1) {
		return 0
	}
	return min(l.inflow, max(0, l.queued+l.inflow-l.capacity-l.settled-float64(l.width*sharedQueue)))
}

// requestInterval returns the time in which a lane with a backlog completes one request of each
// producer instance, in seconds. A request carries one batch per partition.
func (s *Stream) requestInterval(l *writeLane, step timespan.Span) float64 {
	return min(l.queued, l.width*s.recordsPerRound) / l.capacity * step.To.Sub(step.From).Seconds()
}

// ackGap returns the time between two acknowledgements for a partition of a lane with a backlog. The
// broker serves the instances in turn.
func (s *Stream) ackGap(l *writeLane, step timespan.Span) time.Duration {
	return time.Duration(min(step.To.Sub(l.queuedSince).Seconds(), s.requestInterval(l, step)) * float64(time.Second))
}

// expiresInFlight reports whether the batches that a lane writes in a step expire before their
// acknowledgement arrives. The Java client sends the oldest batch first, and also expires batches in
// flight (expireBatches in models/kafka/producer). This starts when queued records expire, and lasts
// until the next batch has enough time left for the requests ahead of it.
func (s *Stream) expiresInFlight(l *writeLane, step timespan.Span, expired float64) bool {
	c := s.offered.Config
	if expired > 0 || l.queued == 0 || l.expiringFor == 0 {
		return expired > 0
	}
	return (c.DeliveryTimeout - step.To.Sub(l.buffered.oldest())).Seconds() < float64(c.MaxInFlight)*
		s.requestInterval(l, step)
}

// expiryStall returns how long the partitions of a lane whose batches expire in flight go without an
// acknowledgement.
//
// While the buffer has space, they get none at all. A full buffer makes records expire in waves, one
// per delivery.timeout.ms: the records that entered at the offered rate expire, and new ones replace
// them just as quickly. Between waves, records enter as fast as they leave, so the time that the next
// batch has left is a random walk. To cover n requests in flight, it takes n²/v requests on average,
// where v is the variance of a step in units of a request's duration. If that fits between two waves,
// the stall ends there.
//
// Requests that compete for a resource or lose packets have a v of about 1. At a steady pace, only the
// time to fill a batch varies. That is the sum of k exponential gaps for k records, so v is 1/k.
func (q *Queue) expiryStall(s *Stream, l *writeLane, step timespan.Span) time.Duration {
	if !q.isFull || l.expiringFor == 0 || l.capacity == 0 {
		return l.expiringFor
	}
	seconds := step.To.Sub(step.From).Seconds()
	timeout := s.offered.Config.DeliveryTimeout.Seconds()
	inFlight := float64(s.offered.Config.MaxInFlight)
	perWave := max(0, l.queued-l.capacity/seconds*timeout)
	excessRate := (float64(s.offeredInStep*l.width) - l.capacity) / seconds
	if excessRate <= 0 { // The load has fallen, so the earlier steps have the longest stall.
		return 0
	}

	requests := inFlight * inFlight
	if l.hasSteadyPace {
		requests *= max(1, q.recordsPerBatch)
	}
	if stall := perWave/excessRate + float64(requests*s.requestInterval(l, step)); stall < timeout {
		return min(l.expiringFor, time.Duration(stall*float64(time.Second)))
	}
	return l.expiringFor
}
