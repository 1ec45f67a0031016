package flow

import (
	"math"
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/quota"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A producerBacklog simulates the records that queue in a producer client while brokers accept
// fewer than the application sends. It follows models/kafka/producer: a record waits outside the
// buffer for at most max.block.ms, and inside it until it is accepted or delivery.timeout.ms
// expires. All partitions share the buffer, so slow partitions also hold up the others.
type producerBacklog struct {
	spec                      *scenario.Producer
	streams                   []backlogStream
	recordsPerBuffer          float64 // records that fit into the buffer of one instance
	bufferCapacity            float64 // records that fit into the buffers of the running instances
	quota                     quota.Budget
	futureLimits              []writeLimit    // sorted by start time
	crashes, futureCrashes    []producerCrash // sorted by time
	activeLimits              []writeLimit
	hasExtraLimits            bool       // the lanes include limits that were passed to advanceTo
	rateChanges               []sim.Time // future times at which the offered rate or its destination changes abruptly
	now, warmupEnd, loadEnd   sim.Time
	shortestStep, longestStep time.Duration
	stepLength                time.Duration // length of the next step
	isFull                    bool          // the buffer was full in the last step
	blockedRecords            float64       // records that wait for space in the buffer
	blockedSince              sim.Time      // when the oldest blocked record was sent; now if there is none
	acceptedRate              recordstream.CurveBuilder
	outcome                   backlogOutcome
}

// A backlogStream holds the part of a producerBacklog that belongs to one record stream.
type backlogStream struct {
	index               int                 // index into simulation.streams; noIndex if it stands for all of the producer's streams
	offered             recordstream.Stream // the record stream at the application's rate
	producer            *scenario.Producer
	lanes               []writeLane
	isAdaptive          bool    // the partitioner prefers partitions with short queues
	recordsPerRound     float64 // records in one batch per partition and producer instance
	share               float64 // fraction of the client's new records that belong to the stream
	offeredInStep       float64
	acceptedInStep      float64
	acceptedSinceCharge float64                   // accepted records that the overloadSimulator has not yet charged to the brokers
	acceptedRate        recordstream.CurveBuilder // scaled to the whole producer, like recordStream.rateCurve
	delay               recordstream.Delay
	longestAckGap       time.Duration
	outcomes            clientOutcomes
}

const (
	// minBacklogSteps and maxBacklogSteps bound the step length of a producerBacklog to between one
	// second and one minute in a 24-hour run.
	minBacklogSteps, maxBacklogSteps = 24 * 60, 24 * 60 * 60
	// maxBacklogChangePerStep is the fraction by which a backlog may change in one step.
	maxBacklogChangePerStep = 0.05
)

// newProducerBacklog returns an empty backlog without any record streams.
func (p *precomputedScenario) newProducerBacklog(w *producerState) *producerBacklog {
	b := &producerBacklog{
		spec: w.spec, recordsPerBuffer: w.bufferCapacityRecords(), quota: quota.NewBudget(w.quota, p.streams),
		warmupEnd: sim.Time(p.spec.Warmup), shortestStep: max(2*shortestGroupStep, p.spec.Duration/maxBacklogSteps), longestStep: max(time.Second, p.spec.Duration/minBacklogSteps),
	}
	b.outcome.offeredRate = w.generatedRate()
	b.stepLength, b.loadEnd = b.shortestStep, b.outcome.offeredRate.End()
	b.rateChanges = append(b.outcome.offeredRate.Breakpoints(), b.warmupEnd, b.loadEnd)
	if w.crashEffects != nil {
		b.crashes, b.futureCrashes = w.crashEffects.crashes, w.crashEffects.crashes
	}
	for _, c := range b.crashes {
		b.rateChanges = append(b.rateChanges, c.From, min(c.To, b.loadEnd))
	}
	slices.Sort(b.rateChanges)
	return b
}

// addStream adds one of the client's record streams.
func (b *producerBacklog) addStream(index int, s *recordstream.Stream) {
	x := backlogStream{
		index: index, producer: b.spec, offered: *s, lanes: []writeLane{{width: 1, maxRate: math.Inf(1)}},
		isAdaptive:      b.spec.Keys.Count == 0 && (b.spec.Config.AdaptivePartitioner || b.spec.Client == scenario.FranzGo || b.spec.Partitioner != scenario.DefaultPartitioner),
		recordsPerRound: recordsPerFullBatch(b.spec) * float64(s.PartitionCount()*b.spec.Instances),
	}
	x.offered.SetAcceptedRate(b.outcome.offeredRate, nil)
	b.streams = append(b.streams, x)
	for _, active := range s.ActivePeriods {
		b.rateChanges = append(b.rateChanges, active.From, active.To)
	}
	slices.Sort(b.rateChanges)
}

// advanceTo simulates the backlog until end, or until the load has ended and the backlog is empty.
// extra holds write limits that apply for this whole time, in addition to the backlog's own.
func (b *producerBacklog) advanceTo(end sim.Time, extra []writeLimit) {
	rebuild := b.hasExtraLimits || len(extra) > 0
	b.hasExtraLimits = len(extra) > 0
	for ; b.now < end && (b.now < b.loadEnd || b.heldRecords() > 0); rebuild = false {
		until := min(end, b.updateLimits(extra, rebuild), b.now.Add(b.longestStep))
		for len(b.rateChanges) > 0 && b.rateChanges[0] <= b.now {
			b.rateChanges, b.stepLength = b.rateChanges[1:], b.shortestStep
		}
		if len(b.rateChanges) > 0 {
			until = min(until, b.rateChanges[0])
		}
		b.dropCrashedRecords()
		b.bufferCapacity = b.recordsPerBuffer * runningInstances(b.spec, b.crashes, b.now)
		before := b.heldRecords()
		if before > 0 || b.exceedsLimit(timespan.Span{From: b.now, To: until}) {
			until = min(until, b.now.Add(b.stepLength))
		}
		step := timespan.Span{From: b.now, To: until}
		b.runStep(step)
		longest := min(b.longestStep, 4*b.stepLength)
		if change := math.Abs(b.heldRecords() - before); change > 0 {
			longest = time.Duration(min(float64(longest), float64(step.To.Sub(step.From))*maxBacklogChangePerStep*before/change))
		}
		b.stepLength = max(b.shortestStep, longest)
	}
}

// heldRecords returns the number of records that wait in the client.
func (b *producerBacklog) heldRecords() float64 {
	n := b.blockedRecords
	for k := range b.streams {
		n += b.streams[k].queuedRecords()
	}
	return n
}

func (s *backlogStream) queuedRecords() (n float64) {
	for i := range s.lanes {
		n += s.lanes[i].queued
	}
	return n
}

// exceedsLimit reports whether the offered rate exceeds a write limit or the quota during a period.
func (b *producerBacklog) exceedsLimit(x timespan.Span) bool {
	total := 0.0
	for k := range b.streams {
		s := &b.streams[k]
		peak := s.offered.PeakRate(x.From, x.To)
		if total += peak; slices.ContainsFunc(s.lanes, func(l writeLane) bool { return peak*l.width > l.maxRate }) {
			return true
		}
	}
	return total > b.quota.MaxRate(x)
}

// offeredRecords returns how many records the application passes to the client between two times.
func (b *producerBacklog) offeredRecords(from, to sim.Time) (n float64) {
	for k := range b.streams {
		n += b.streams[k].offered.RecordsBetween(from, to)
	}
	return n
}

// runStep simulates one step, in which the limits are constant.
func (b *producerBacklog) runStep(step timespan.Span) {
	seconds, offered, heldBefore := step.To.Sub(step.From).Seconds(), 0.0, b.heldRecords()
	for k := range b.streams {
		s := &b.streams[k]
		s.offeredInStep = s.offered.RecordsBetween(step.From, step.To)
		offered += s.offeredInStep
	}
	allowed := b.quota.BeginStep(step)
	for k := range b.streams {
		s := &b.streams[k]
		if offered > 0 {
			s.share = s.offeredInStep / offered
		}
		for i := range s.lanes {
			l := &s.lanes[i]
			if l.capacity = l.maxRate * seconds; s.share > 0 {
				l.capacity = min(l.capacity, allowed*s.share*l.width)
			}
		}
	}
	created := b.admitRecords(step, offered)
	accepted := 0.0
	for k := range b.streams {
		accepted += b.acceptRecords(&b.streams[k], step, created)
	}
	if isAtQuota := b.quota.EndStep(step, accepted); heldBefore > 0 || b.heldRecords() > 0 || accepted < offered-backlog.Epsilon {
		b.outcome.backlogTime += step.To.Sub(step.From)
		if isAtQuota {
			b.outcome.throttledTime += step.To.Sub(step.From)
		}
	}
	b.recordAcceptedRates(step, accepted-offered)
	b.now = step.To
}

// bisectionSteps is the number of halvings with which a producerBacklog solves for a record count.
const bisectionSteps = 30

// admitRecords moves as many blocked and new records into the buffer as fit, and drops those that
// have waited for max.block.ms. It returns when the application sent the admitted records.
func (b *producerBacklog) admitRecords(step timespan.Span, offered float64) (created timespan.Span) {
	waiting := b.blockedRecords + offered
	created = timespan.Span{From: b.blockedSince, To: min(step.To, b.loadEnd)}
	if b.isFull = !b.tryAdmit(step, waiting); !b.isFull {
		b.blockedRecords, b.blockedSince = 0, step.To
		return created
	}
	admitted, tooMany := 0.0, waiting
	for range bisectionSteps {
		if middle := (admitted + tooMany) / 2; b.tryAdmit(step, middle) {
			admitted = middle
		} else {
			tooMany = middle
		}
	}
	b.tryAdmit(step, admitted)
	oldest := step.To.Add(-min(b.spec.Config.MaxBlock, step.To.Sub(b.blockedSince)))
	if b.blockedRecords = b.offeredRecords(oldest, step.To); b.blockedRecords < waiting-admitted {
		b.outcome.droppedRecords += waiting - admitted - b.blockedRecords
	} else {
		b.blockedRecords = waiting - admitted
		oldest = oldest.Add(time.Millisecond * time.Duration(sort.Search(int(step.To.Sub(oldest)/time.Millisecond), func(i int) bool {
			return b.offeredRecords(oldest.Add(time.Duration(i)*time.Millisecond), step.To) <= b.blockedRecords
		})))
	}
	b.blockedSince, created.To = oldest, min(created.To, oldest)
	return created
}

// tryAdmit sets the inflow of all lanes for the given number of records, and reports whether the
// buffer can hold what is left of them at the end of the step.
func (b *producerBacklog) tryAdmit(step timespan.Span, records float64) bool {
	buffered := 0.0
	for k := range b.streams {
		s := &b.streams[k]
		s.distribute(step, records*s.share)
		for i := range s.lanes {
			remaining, _ := s.lanes[i].remainingAfter(step, b.spec.Config.DeliveryTimeout)
			buffered += remaining
		}
	}
	return buffered <= b.bufferCapacity+backlog.Epsilon
}

// acceptRecords completes a step for the lanes of one stream, and returns how many records the
// brokers accept.
func (b *producerBacklog) acceptRecords(s *backlogStream, step, created timespan.Span) float64 {
	s.acceptedInStep = 0
	sample, isMeasured := recordstream.DelaySample{Span: step}, step.From >= b.warmupEnd
	for i := range s.lanes {
		l := &s.lanes[i]
		before := l.delay
		accepted := b.advanceLane(s, l, step, created)
		if s.acceptedInStep += accepted; !isMeasured {
			continue
		}
		if l.queued > 0 && !l.hasSampledAckGap {
			s.longestAckGap = max(s.longestAckGap, s.ackGap(l, step))
		}
		if !l.hasSampledStalls {
			s.longestAckGap = max(s.longestAckGap, s.expiryStall(l, step, b.isFull))
		}
		if accepted > 0 && max(before, l.delay) > 0 {
			s.delay.AddRecords(before, l.delay, accepted)
			sample.Longest, sample.HasSlowFetches = max(sample.Longest, before, l.delay), sample.HasSlowFetches || l.slowsFetches
		}
	}
	if isMeasured {
		s.delay.AddStep(sample, s.acceptedInStep)
	}
	s.acceptedSinceCharge += s.acceptedInStep
	return s.acceptedInStep
}

// advanceLane completes a step for one lane, and returns how many records the brokers accept.
func (b *producerBacklog) advanceLane(s *backlogStream, l *writeLane, step, created timespan.Span) float64 {
	c := &b.spec.Config
	accepted, expired := l.advance(step, created, c.DeliveryTimeout)
	b.outcome.expiredRecords += expired
	s.outcomes.expired += expired
	if b.spec.Client == scenario.Java && c.Acks != scenario.AcksNone && s.expiresInFlight(l, step, expired) {
		l.expiringFor, b.outcome.phantomRecords = l.expiringFor+step.To.Sub(step.From), b.outcome.phantomRecords+accepted
		s.outcomes.phantom += accepted
	} else {
		l.expiringFor = 0
	}
	if l.delay = step.To.Sub(b.blockedSince); l.queued > 0 {
		inBuffer := min(c.DeliveryTimeout, step.To.Sub(l.buffered.oldest()))
		l.delay = inBuffer + min(c.MaxBlock, step.To.Sub(l.created.oldest())-inBuffer) // Apply the limits, because cohorts only approximate the times.
	}
	l.delay = max(l.delay, l.brokerDelay)
	return accepted
}

// recordAcceptedRates extends the accepted rates by one step. surplus is the number of accepted
// records minus that of offered ones. Records that go elsewhere count at the offered rate, because
// a record stream's curve covers the whole producer.
func (b *producerBacklog) recordAcceptedRates(step timespan.Span, surplus float64) {
	generated := b.outcome.offeredRate.Integral(step.To) - b.outcome.offeredRate.Integral(step.From)
	b.acceptedRate.Add(step, generated+surplus)
	for k := range b.streams {
		s := &b.streams[k]
		s.acceptedRate.Add(step, generated+(s.acceptedInStep-s.offeredInStep)/s.offered.FractionOfProducerRate)
	}
}

// generatedRate returns the rate at which the application generates records.
func (ps *producerState) generatedRate() *workload.Curve {
	if ps.backlog == nil {
		return ps.rateCurve
	}
	return ps.backlog.offeredRate
}
