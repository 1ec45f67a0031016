package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// standbyPeriods returns the periods in which a producer writes to its standby topic. A period
// starts when nothing has been acknowledged for s.After and ends when the primary topics have been
// healthy for s.Back.
func (ps *producerState) standbyPeriods(s *scenario.Standby, loadEnd sim.Time) []timespan.Span {
	var periods []timespan.Span
	for _, x := range ps.periodsWithoutAcks(loadEnd) {
		if from := x.From.Add(s.After); from < x.To {
			periods = append(periods, timespan.Span{From: from, To: ps.failbackTime(s, x.To)})
		}
	}
	return timespan.Union(periods)
}

// routeToStandbys determines the failovers before any write limit is computed, so that degradations,
// overloads and quotas see the traffic of the standby topics.
func (sm *simulation) routeToStandbys() {
	if sm.spec.HasStandby() {
		sm.assignStallsToProducers()
		outages := sm.findPrimaryOutages()
		sm.failOverToStandbys()
		for i := range sm.streams { // A mirror has nothing to forward while the producer writes to the standby.
			if s := &sm.streams[i]; s.ForwardingGroupIndex != noIndex {
				s.ActivePeriods = sm.streams[s.SourceStreamIndex].ActivePeriods
			}
		}
		sm.primaryOutages = sm.findSwitchTimes(outages)
	}
}

// recordReroutedStalls records the longest write stall for record streams that are sometimes
// rerouted to another cluster. After the producer switches, its last stalled record expires after
// delivery.timeout.ms.
func (sm *simulation) recordReroutedStalls() {
	for _, x := range sm.writeStalls {
		s := &sm.streams[x.streamIndex]
		if !s.IsRerouted {
			continue
		}
		for _, y := range timespan.Intersect([]timespan.Span{{From: x.From, To: x.stallsNewRecordsUntil}}, s.ActivePeriods) {
			y.From = sm.measuredPartOf(y).From
			waited := x.To.Sub(y.From)
			if limit := sm.spec.Producers[s.ProducerIndex].Config.DeliveryTimeout; limit != scenario.Forever {
				waited = min(waited, y.To.Sub(y.From)+limit)
			}
			if p := &sm.spec.Producers[s.ProducerIndex]; p.Location != nil &&
				len(timespan.Intersect([]timespan.Span{{From: y.To, To: y.To + 1}}, sm.periodsAtLocation(p))) == 0 {
				waited = min(waited, y.To.Sub(y.From)) // The instances went down with their region, so no record waits after the takeover.
			}
			sm.topicResults[s.TopicIndex].LongestProduceStall = max(sm.topicResults[s.TopicIndex].LongestProduceStall, waited)
		}
	}
}

// failbackTime returns the first time after since at which no write has stalled for s.Back.
func (ps *producerState) failbackTime(s *scenario.Standby, since sim.Time) sim.Time {
	for stable := false; !stable; {
		stable = true
		for _, x := range ps.writeStalls {
			if x.From < since.Add(s.Back) && x.To > since {
				since, stable = x.To, false
			}
		}
	}
	return since.Add(s.Back)
}

// allRecordsFractionThreshold is the smallest fraction that counts as all of a producer's records.
// It is just below 1 to allow for rounding errors.
const allRecordsFractionThreshold = 1 - 1e-6

// periodsWithoutAcks returns the periods in which none of the producer's records are acknowledged, either
// because all partitions stall or because stalled records fill the buffers.
func (ps *producerState) periodsWithoutAcks(loadEnd sim.Time) []timespan.Span {
	var spans []timespan.Span
	for _, stalls := range ps.overlappingStalls() {
		for _, full := range ps.fullBuffers(stalls, loadEnd) {
			if len(full.drops) > 0 {
				spans = append(spans, full.Span)
			}
		}
	}
	boundaries := make([]sim.Time, 0, 2*len(ps.writeStalls))
	for _, x := range ps.writeStalls {
		boundaries = append(boundaries, x.From, x.To)
	}
	slices.Sort(boundaries)
	boundaries = slices.Compact(boundaries)
	for i := 1; i < len(boundaries); i++ {
		share := 0.0
		for _, x := range ps.writeStalls {
			if x.From <= boundaries[i-1] && boundaries[i] <= x.To {
				share += x.recordFraction
			}
		}
		if share >= allRecordsFractionThreshold {
			spans = append(spans, timespan.Span{From: boundaries[i-1], To: boundaries[i]})
		}
	}
	return timespan.Union(spans)
}

// earliestStallStart returns the start of the earliest stall.
func earliestStallStart(stalls []writeStall) sim.Time {
	first := stalls[0].From
	for _, x := range stalls {
		first = min(first, x.From)
	}
	return first
}
