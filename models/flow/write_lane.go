package flow

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// A writeLane is a part of a record stream whose partitions accept writes at the same speed. It
// holds the part's records in the producer's buffer. For their expiry, they are assumed to have
// entered it at an even rate.
type writeLane struct {
	start, width     float64       // position and size of the lane, as fractions of the record stream
	maxRate          float64       // records/s that the brokers accept; +Inf without a limit
	brokerDelay      time.Duration // least time until a record is accepted
	hasSampledAckGap bool          // copied from the tightest writeLimit
	queued           float64       // number of records in the buffer
	buffered         timeSpan      // when the queued records entered the buffer
	created          sendTimes     // when the application sent the queued records
	queuedSince      sim.Time      // when the lane was last empty
	expiringFor      time.Duration // for how long records have been expiring without a break
	delay            time.Duration // age of the next record to be accepted, at the end of the last step
	capacity, inflow float64       // records that can be accepted, and that enter the buffer, in the current step
}

// inherit takes over the records of an earlier lane, in proportion to the overlap of the two lanes.
func (l *writeLane) inherit(old *writeLane) {
	overlap := min(l.start+l.width, old.start+old.width) - max(l.start, old.start)
	if overlap <= 0 {
		return
	}
	records := old.queued * overlap / old.width
	if records > l.queued || l.queued == 0 { // Take the times from the lane that contributes the most records.
		l.buffered, l.created, l.queuedSince, l.delay, l.expiringFor = old.buffered, old.created, old.queuedSince, old.delay, old.expiringFor
	}
	l.queued += records
}

// remainingAfter returns how many records are still queued after a step, and how many expire in it
// because they have been in the buffer for longer than timeout.
func (l *writeLane) remainingAfter(step timeSpan, timeout time.Duration) (remaining, expired float64) {
	all, buffered := l.queued+l.inflow, l.bufferedSpan(step)
	if remaining = all - l.capacity; remaining <= recordCountEpsilon {
		return 0, 0
	}
	if step.to.Sub(buffered.from) > timeout {
		fresh := all * max(0, buffered.to.Sub(step.to.Add(-timeout)).Seconds()) / max(buffered.to.Sub(buffered.from), 1).Seconds()
		expired = max(0, remaining-fresh)
	}
	return remaining - expired, expired
}

// bufferedSpan returns when the queued records and those of the current step entered the buffer.
func (l *writeLane) bufferedSpan(step timeSpan) timeSpan {
	switch {
	case l.queued == 0:
		return step
	case l.inflow == 0:
		return l.buffered
	}
	return timeSpan{l.buffered.from, step.to}
}

// advance completes a step. created is when the application sent the records that enter the buffer
// in it.
func (l *writeLane) advance(step, created timeSpan, timeout time.Duration) (accepted, expired float64) {
	all := l.queued + l.inflow
	remaining, expired := l.remainingAfter(step, timeout)
	if l.expiringFor += step.to.Sub(step.from); expired == 0 {
		l.expiringFor = 0
	}
	l.buffered = l.bufferedSpan(step)
	if l.queued == 0 {
		l.created, l.queuedSince = sendTimes{}, step.from
	}
	if remaining > 0 {
		l.created.advance(l.queued, recordCohort{created, l.inflow}, all-remaining)
	}
	if l.queued = remaining; remaining > 0 {
		gone := 1 - remaining/all
		l.buffered.from = l.buffered.from.Add(scaleDuration(l.buffered.to.Sub(l.buffered.from), gone))
	}
	return max(0, all-remaining-expired), expired
}

// distribute divides the records that enter the buffer in a step among the stream's lanes.
func (s *backlogStream) distribute(records float64) {
	for i := range s.lanes {
		s.lanes[i].inflow = records * s.lanes[i].width
	}
	if !s.isAdaptive || len(s.lanes) == 1 {
		return
	}
	excess, spare := 0.0, 0.0
	for i := range s.lanes {
		excess, spare = excess+s.excessInflow(&s.lanes[i], records), spare+s.lanes[i].spareCapacity(records)
	}
	moved := min(excess, spare)
	if moved == 0 {
		return
	}
	for i := range s.lanes {
		l := &s.lanes[i]
		l.inflow = max(0, l.inflow+moved*(l.spareCapacity(records)/spare-s.excessInflow(l, records)/excess))
	}
}

// spareCapacity returns how many more records, at most limit, the lane can accept in the current
// step.
func (l *writeLane) spareCapacity(limit float64) float64 {
	return min(limit, max(0, l.capacity-l.queued-l.inflow))
}

// excessInflow returns how many of a step's records an adaptive partitioner would rather send to
// other lanes. It weights a partition by (longest queue + 1 − its own queue), in batches
// (pickPartitionJava in models/kafka/producer). The queue of a slow partition therefore settles at
// one batch less than the ratio of the rates of the other partitions and its own. The requests in
// flight hold further batches.
func (s *backlogStream) excessInflow(l *writeLane, records float64) float64 {
	if math.IsInf(l.capacity, 1) {
		return 0
	}
	ratio := max(1, (records-l.capacity)/(1-l.width)/(max(l.capacity, recordCountEpsilon)/l.width))
	settled := (ratio - 1 + float64(s.offered.config.MaxInFlight)) * l.width * s.recordsPerRound
	return min(l.inflow, max(0, l.queued+l.inflow-l.capacity-settled))
}
