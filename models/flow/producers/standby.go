package producers

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// standbyPeriods returns the periods in which a producer writes to its standby topic. A period
// starts when nothing has been acknowledged for s.After and ends when the primary topics have been
// healthy for s.Back.
func (ps *Producer) standbyPeriods(s *scenario.Standby, loadEnd sim.Time) []timespan.Span {
	var periods []timespan.Span
	for _, x := range ps.PeriodsWithoutAcks(loadEnd) {
		if from := x.From.Add(s.After); from < x.To {
			periods = append(periods, timespan.Span{From: from, To: ps.failbackTime(s, x.To)})
		}
	}
	return timespan.Union(periods)
}

// recordReroutedStalls records the longest write stall for record streams that are sometimes
// rerouted to another cluster. After the producer switches, its last stalled record expires after
// delivery.timeout.ms.
func (st *Stage) recordReroutedStalls() {
	for _, x := range st.Effects.WriteStalls() {
		s := &st.Streams[x.StreamIndex]
		if !s.IsRerouted {
			continue
		}
		for _, y := range timespan.Intersect([]timespan.Span{{From: x.From, To: x.StallsNewRecordsUntil}}, s.ActivePeriods) {
			y.From = st.MeasuredPartOf(y).From
			waited := x.To.Sub(y.From)
			if limit := st.Spec.Producers[s.ProducerIndex].Config.DeliveryTimeout; limit != scenario.Forever {
				waited = min(waited, y.To.Sub(y.From)+limit)
			}
			if p := &st.Spec.Producers[s.ProducerIndex]; p.Location != nil &&
				len(timespan.Intersect([]timespan.Span{{From: y.To, To: y.To + 1}}, st.periodsAtLocation(p))) == 0 {
				// The instances went down with their region, so no record waits after the takeover.
				waited = min(waited, y.To.Sub(y.From))
			}
			st.Effects.RaiseLongestStall(s.TopicIndex, waited)
		}
	}
}

// failbackTime returns the first time after since at which no write has stalled for s.Back.
func (ps *Producer) failbackTime(s *scenario.Standby, since sim.Time) sim.Time {
	for stable := false; !stable; {
		stable = true
		for _, x := range ps.WriteStalls {
			if x.From < since.Add(s.Back) && x.To > since {
				since, stable = x.To, false
			}
		}
	}
	return since.Add(s.Back)
}

// PeriodsWithoutAcks returns the periods in which none of the producer's records are acknowledged, either
// because all partitions stall or because stalled records fill the buffers.
func (ps *Producer) PeriodsWithoutAcks(loadEnd sim.Time) []timespan.Span {
	var spans []timespan.Span
	for _, stalls := range ps.OverlappingStalls() {
		for _, full := range ps.FullBuffers(stalls, loadEnd) {
			if len(full.drops) > 0 {
				spans = append(spans, full.Span)
			}
		}
	}
	boundaries := make([]sim.Time, 0, 2*len(ps.WriteStalls))
	for _, x := range ps.WriteStalls {
		boundaries = append(boundaries, x.From, x.To)
	}
	slices.Sort(boundaries)
	boundaries = slices.Compact(boundaries)
	for i := 1; i < len(boundaries); i++ {
		share := 0.0
		for _, x := range ps.WriteStalls {
			if x.From <= boundaries[i-1] && boundaries[i] <= x.To {
				share += x.RecordFraction
			}
		}
		if share >= rounding.AllRecordsFractionThreshold {
			spans = append(spans, timespan.Span{From: boundaries[i-1], To: boundaries[i]})
		}
	}
	return timespan.Union(spans)
}

// earliestStallStart returns the start of the earliest stall.
func earliestStallStart(stalls []WriteStall) sim.Time {
	first := stalls[0].From
	for _, x := range stalls {
		first = min(first, x.From)
	}
	return first
}
