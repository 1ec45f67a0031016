package sendqueue

import (
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// runStep simulates one step, in which the limits are constant.
func (q *Queue) runStep(step timespan.Span) {
	seconds := step.To.Sub(step.From).Seconds()
	offered := 0.0
	heldBefore := q.heldRecords()
	for k := range q.streams {
		s := &q.streams[k]
		s.offeredInStep = s.offered.RecordsBetween(step.From, step.To)
		offered += s.offeredInStep
	}
	allowed := q.quota.BeginStep(step)
	for k := range q.streams {
		s := &q.streams[k]
		if offered > 0 {
			s.share = s.offeredInStep / offered
		}
		for i := range s.lanes {
			l := &s.lanes[i]
			l.capacity = l.maxRate * seconds
			l.capacityCause = l.rateCause
			if own := allowed * s.share * l.width; s.share > 0 && own < l.capacity {
				l.capacity = own
				l.capacityCause = q.throttled
			}
		}
	}
	created := q.admitRecords(step, offered)
	accepted := 0.0
	for k := range q.streams {
		accepted += q.acceptRecords(&q.streams[k], step, created)
	}
	isAtQuota := q.quota.EndStep(step, accepted)
	if heldBefore > 0 || q.heldRecords() > 0 ||
		accepted < offered-backlog.Epsilon {
		q.outcome.BacklogTime += step.To.Sub(step.From)
		if isAtQuota {
			q.outcome.ThrottledTime += step.To.Sub(step.From)
		}
	}
	q.recordAcceptedRates(step, accepted-offered)
	q.outcome.Cause.Continue(step.From, q.headCause())
	q.now = step.To
}

// headCause returns what the oldest record has waited for in the last step, or nil. All lanes share the buffer, so
// the other records are charged to it too.
func (q *Queue) headCause() (head *breakdown.Cause) {
	oldest := time.Duration(0)
	for k := range q.streams {
		for i := range q.streams[k].lanes {
			if l := &q.streams[k].lanes[i]; l.delay > oldest && l.cause(q.isFull) != nil {
				oldest = l.delay
				head = l.cause(q.isFull)
			}
		}
	}
	return head
}

// These are the numbers of halvings with which a Queue solves for a record count. The coarse one leaves an error of
// 0.02 %.
const exactBisectionSteps, coarseBisectionSteps = 30, 12

// admitRecords moves as many blocked and new records into the buffer as fit, and drops those that
// have waited for max.block.ms. It returns when the application sent the admitted records.
func (q *Queue) admitRecords(step timespan.Span, offered float64) (created timespan.Span) {
	waiting := q.blockedRecords + offered
	created = timespan.Span{From: q.blockedSince, To: min(step.To, q.loadEnd)}
	q.isFull = !q.tryAdmit(step, waiting)
	if !q.isFull {
		q.blockedRecords = 0
		q.blockedSince = step.To
		return created
	}
	admitted := 0.0
	tooMany := waiting
	for range q.bisectionSteps {
		if middle := (admitted + tooMany) / 2; q.tryAdmit(step, middle) {
			admitted = middle
		} else {
			tooMany = middle
		}
	}
	q.tryAdmit(step, admitted)
	oldest := step.To.Add(-min(q.spec.Config.MaxBlock, step.To.Sub(q.blockedSince)))
	// blockedSince is rounded up, so a few more records may be blocked than were offered since then.
	q.blockedRecords = q.offeredRecords(oldest, step.To)
	if oldest > q.blockedSince && q.blockedRecords < waiting-admitted {
		q.outcome.addDropped(waiting-admitted-q.blockedRecords, step.To)
	} else {
		q.blockedRecords = waiting - admitted
		oldest = oldest.Add(time.Millisecond *
			time.Duration(sort.Search(int(step.To.Sub(oldest)/time.Millisecond), func(i int) bool {
				return q.offeredRecords(oldest.Add(time.Duration(i)*time.Millisecond), step.To) <= q.blockedRecords
			})))
	}
	q.blockedSince = oldest
	created.To = min(created.To, oldest)
	return created
}

// tryAdmit sets the inflow of all lanes for the given number of records, and reports whether the
// buffer can hold what is left of them at the end of the step.
func (q *Queue) tryAdmit(step timespan.Span, records float64) bool {
	buffered := 0.0
	for k := range q.streams {
		s := &q.streams[k]
		s.distribute(step, records*s.share)
		for i := range s.lanes {
			remaining, _ := s.lanes[i].remainingAfter(step, q.spec.Config.DeliveryTimeout)
			buffered += remaining
		}
	}
	return buffered <= q.bufferCapacity+backlog.Epsilon
}

// acceptRecords completes a step for the lanes of one stream, and returns how many records the
// brokers accept.
func (q *Queue) acceptRecords(s *Stream, step, created timespan.Span) float64 {
	s.acceptedInStep = 0
	sample := recordstream.DelaySample{Span: step}
	isMeasured := step.From >= q.warmupEnd
	for i := range s.lanes {
		l := &s.lanes[i]
		before := l.delay
		accepted := q.advanceLane(s, l, step, created)
		l.accepted = accepted
		s.acceptedInStep += accepted
		if !isMeasured {
			continue
		}
		if l.queued > 0 && !l.hasSampledAckGap {
			s.longestAckGap = timespan.Longer(s.longestAckGap, timespan.Ending(step.To, s.ackGap(l, step)))
		}
		if !l.hasSampledStalls {
			s.longestAckGap = timespan.Longer(s.longestAckGap,
				timespan.Ending(step.To, q.expiryStall(s, l, step)))
		}
		if accepted > 0 && max(before, l.delay) > 0 {
			s.delay.AddRecords(before, l.delay, accepted)
			sample.Longest = max(sample.Longest, before, l.delay)
			sample.HasSlowFetches = sample.HasSlowFetches ||
				l.slowsFetches
		}
	}
	if isMeasured {
		s.delay.AddStep(sample, s.acceptedInStep)
	}
	s.acceptedSinceCharge += s.acceptedInStep
	return s.acceptedInStep
}

// advanceLane completes a step for one lane, and returns how many records the brokers accept.
func (q *Queue) advanceLane(s *Stream, l *writeLane, step, created timespan.Span) float64 {
	c := &q.spec.Config
	accepted, expired := l.advance(step, created, c.DeliveryTimeout)
	q.outcome.AddExpired(expired, step.To)
	s.outcomes.Expired += expired
	if s.rules.Expiry == clientrules.ExpireOnTimer && c.Acks != scenario.AcksNone &&
		s.expiresInFlight(l, step, expired) {
		l.expiringFor += step.To.Sub(step.From)
		q.outcome.PhantomRecords += accepted
		s.outcomes.Phantom += accepted
	} else {
		l.expiringFor = 0
	}
	l.delay = step.To.Sub(q.blockedSince)
	if l.queued > 0 {
		inBuffer := min(c.DeliveryTimeout, step.To.Sub(l.buffered.oldest()))
		// Apply the limits, because cohorts only approximate the times.
		l.delay = inBuffer + min(c.MaxBlock, step.To.Sub(l.created.oldest())-inBuffer)
	}
	l.delay = max(l.delay, l.brokerDelay)
	return accepted
}

// recordAcceptedRates extends the accepted rates by one step. surplus is the number of accepted
// records minus that of offered ones. Records that go elsewhere count at the offered rate, because
// a record stream's curve covers the whole producer.
func (q *Queue) recordAcceptedRates(step timespan.Span, surplus float64) {
	generated := q.outcome.OfferedRate.Integral(step.To) - q.outcome.OfferedRate.Integral(step.From)
	q.acceptedRate.Add(step, generated+surplus)
	for k := range q.streams {
		s := &q.streams[k]
		s.acceptedRate.Add(step, generated+(s.acceptedInStep-s.offeredInStep)/s.offered.FractionOfProducerRate)
	}
}
