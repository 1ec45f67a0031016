package flow

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A writeLimit caps the rate at which brokers accept a part of a record stream during a period. The
// part is the one that goes to the limited partitions. The excess waits in the producer.
type writeLimit struct {
	timespan.Span
	streamIndex                         int
	recordFraction, maxRecordsPerSecond float64
	// fractionOffset places the part within the stream: it covers the fractions from fractionOffset
	// to fractionOffset + recordFraction. Where simultaneous limits overlap, the tightest applies.
	fractionOffset   float64
	brokerDelay      time.Duration // time that requests wait in the brokers even if the producer has no backlog
	hasSampledAckGap bool          // the gaps between acknowledgements were sampled, so the backlog does not estimate them
	hasSampledStalls bool          // the sample also covers the stalls in which batches expire in flight
	slowsFetches     bool          // the cause of the limit also slows down the fetches of consumers
}

// applyWriteLimits simulates the backlog of every producer client whose writes are limited, by
// sm.writeLimits or by the capacity of the brokers. It replaces the rates of the client's record
// streams with the rates that the brokers accept.
func (sm *simulation) applyWriteLimits() {
	throttled := sm.reroutedClientsWithQuotas()
	intervals := sm.findOverloadIntervals()
	if len(sm.writeLimits)+len(throttled) == 0 && intervals == nil {
		return
	}
	backlogs := make([]*producerBacklog, len(sm.producers))
	for client := range backlogs {
		backlogs[client] = sm.newClientBacklog(client)
	}
	if intervals != nil {
		sm.simulateOverload(intervals, backlogs)
	}
	_, last := sm.loadAndRunEnd()
	for client, b := range backlogs {
		if intervals != nil || len(b.futureLimits) > 0 || slices.Contains(throttled, client) {
			b.advanceTo(last, nil)
			sm.applyBacklog(client, b)
		}
	}
	sm.updateForwardedRates()
}

// newClientBacklog returns the empty backlog of a producer client, with the write limits of its
// record streams. It starts from the application's rate, because a quota and the write limits fill
// the same buffer.
func (sm *simulation) newClientBacklog(client int) *producerBacklog {
	w := &sm.producers[client]
	b := sm.newProducerBacklog(w)
	for i := range sm.streams {
		if sm.streams[i].ProducerClientIndex == client {
			b.addStream(i, &sm.streams[i])
		}
	}
	for _, l := range sm.writeLimits {
		if sm.streams[l.streamIndex].ProducerClientIndex == client && l.From < l.To && l.recordFraction > 0 {
			b.futureLimits = append(b.futureLimits, l)
		}
	}
	slices.SortStableFunc(b.futureLimits, func(x, y writeLimit) int { return cmp.Compare(x.From, y.From) })
	return b
}

// applyBacklog stores the results of a client's backlog in the client and its record streams.
func (sm *simulation) applyBacklog(client int, b *producerBacklog) {
	if b.outcome.backlogTime == 0 && !slices.ContainsFunc(b.streams, func(s backlogStream) bool { return s.delay.DelayedRecords > 0 }) {
		return
	}
	sm.producers[client].setBacklog(sm.precomputedScenario, b)
	for k := range b.streams {
		x := &b.streams[k]
		s := &sm.streams[x.index]
		s.SetAcceptedRate(x.acceptedRate.Curve(), x.finishDelay())
		if t := &sm.topicResults[s.TopicIndex]; b.spec.Arrivals != scenario.SendAfterAck { // limitProducers discards the backlog of a synchronous producer.
			t.LongestProduceStall = max(t.LongestProduceStall, x.longestAckGap)
		}
	}
}

// updateForwardedRates gives each forwarded record stream the rate and the delay of its source.
func (sm *simulation) updateForwardedRates() {
	for i := range sm.streams {
		if s := &sm.streams[i]; s.ForwardingGroupIndex != noIndex {
			source := &sm.streams[s.SourceStreamIndex]
			s.SetAcceptedRate(source.RateCurve(), source.Delay())
		}
	}
}

// updateLimits activates and retires write limits at the backlog's current time, and returns when
// they change next. extra holds further limits that apply now. The lanes are rebuilt if the limits
// have changed or if rebuild is set.
func (b *producerBacklog) updateLimits(extra []writeLimit, rebuild bool) (nextChange sim.Time) {
	before := len(b.activeLimits)
	b.activeLimits = slices.DeleteFunc(b.activeLimits, func(l writeLimit) bool { return l.To <= b.now })
	rebuild = rebuild || len(b.activeLimits) < before
	for ; len(b.futureLimits) > 0 && b.futureLimits[0].From <= b.now; b.futureLimits = b.futureLimits[1:] {
		if l := b.futureLimits[0]; l.To > b.now {
			b.activeLimits, rebuild = append(b.activeLimits, l), true
		}
	}
	if rebuild {
		all := slices.Concat(b.activeLimits, extra)
		for k := range b.streams {
			b.streams[k].rebuildLanes(all)
		}
		b.stepLength = b.shortestStep
	}
	nextChange = sim.Never
	if len(b.futureLimits) > 0 {
		nextChange = b.futureLimits[0].From
	}
	for _, l := range b.activeLimits {
		nextChange = min(nextChange, l.To)
	}
	return nextChange
}

// minLaneWidth is the smallest fraction of a record stream that gets a lane of its own. It absorbs
// rounding errors in sums of fractions.
const minLaneWidth = 1e-6

// rebuildLanes divides the stream into lanes at the edges of the limits. Each new lane takes over
// the queued records of the old lanes that it overlaps.
func (s *backlogStream) rebuildLanes(limits []writeLimit) {
	var own []writeLimit
	edges := []float64{1}
	for _, l := range limits {
		if l.streamIndex == s.index {
			own, edges = append(own, l), append(edges, min(1, l.fractionOffset), min(1, l.fractionOffset+l.recordFraction))
		}
	}
	slices.Sort(edges)
	lanes, start := make([]writeLane, 0, len(own)+1), 0.0
	for _, end := range edges {
		if end-start < minLaneWidth {
			continue
		}
		lane := writeLane{start: start, width: end - start, maxRate: math.Inf(1)}
		for i := range own {
			if l, middle := &own[i], (start+end)/2; l.fractionOffset < middle && middle < l.fractionOffset+l.recordFraction {
				if l.maxRecordsPerSecond*lane.width/l.recordFraction < lane.maxRate {
					lane.hasSampledAckGap, lane.hasSampledStalls = l.hasSampledAckGap, l.hasSampledStalls
				}
				lane.slowsFetches = lane.slowsFetches || l.slowsFetches
				lane.maxRate, lane.brokerDelay = min(lane.maxRate, l.maxRecordsPerSecond*lane.width/l.recordFraction), max(lane.brokerDelay, l.brokerDelay)
			}
		}
		for i := range s.lanes {
			lane.inherit(&s.lanes[i])
		}
		lanes, start = append(lanes, lane), end
	}
	s.lanes = lanes
}
