package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// standbyPeriods returns the periods in which a producer writes to its standby topic. A period
// starts when nothing has been acknowledged for s.After and ends when the primary topics have been
// healthy for s.Back.
func (w *producerState) standbyPeriods(s *scenario.Standby, loadEnds sim.Time) []span {
	var periods []span
	for _, x := range w.totalStalls(loadEnds) {
		if from := x.from.Add(s.After); from < x.to {
			periods = append(periods, span{from, w.failbackTime(s, x.to)})
		}
	}
	return unionSpans(periods)
}

// recordReroutedStalls records the longest write stall for streams that are sometimes rerouted to
// another cluster. After the producer switches, its last stalled record expires after
// delivery.timeout.ms.
func (d *simulation) recordReroutedStalls() {
	for _, x := range d.stalls {
		s := &d.streams[x.stream]
		if !s.isRerouted {
			continue
		}
		for _, y := range intersectSpans([]span{{x.from, x.arrivalsEnd}}, s.activeSpans) {
			waited := x.to.Sub(y.from)
			if limit := d.spec.Producers[s.producer].Config.DeliveryTimeout; limit != scenario.Forever {
				waited = min(waited, y.to.Sub(y.from)+limit)
			}
			d.topics[s.topic].Stall = max(d.topics[s.topic].Stall, waited)
		}
	}
}

// failbackTime returns the first time after since at which no write has stalled for s.Back.
func (w *producerState) failbackTime(s *scenario.Standby, since sim.Time) sim.Time {
	for stable := false; !stable; {
		stable = true
		for _, x := range w.stalls {
			if x.from < since.Add(s.Back) && x.to > since {
				since, stable = x.to, false
			}
		}
	}
	return since.Add(s.Back)
}

// fullShare is the threshold above which a share counts as all of a producer's records. It allows
// for rounding errors.
const fullShare = 1 - 1e-6

// totalStalls returns the periods in which none of the producer's records are acknowledged, either
// because all partitions stall or because stalled records fill the buffers.
func (w *producerState) totalStalls(loadEnds sim.Time) []span {
	var spans []span
	for _, stalls := range w.overlappingStalls() {
		if full := w.dropSpan(stalls, loadEnds); full.to > full.from {
			spans = append(spans, span{full.from, w.bufferDrainTime(stalls, loadEnds)})
		}
	}
	boundaries := make([]sim.Time, 0, 2*len(w.stalls))
	for _, x := range w.stalls {
		boundaries = append(boundaries, x.from, x.to)
	}
	slices.Sort(boundaries)
	boundaries = slices.Compact(boundaries)
	for i := 1; i < len(boundaries); i++ {
		share := 0.0
		for _, x := range w.stalls {
			if x.from <= boundaries[i-1] && boundaries[i] <= x.to {
				share += x.share
			}
		}
		if share >= fullShare {
			spans = append(spans, span{boundaries[i-1], boundaries[i]})
		}
	}
	return unionSpans(spans)
}

// earliestStart returns the start of the earliest stall.
func earliestStart(stalls []writeStall) sim.Time {
	first := stalls[0].from
	for _, x := range stalls {
		first = min(first, x.from)
	}
	return first
}

// latestEnd returns the time at which the last stall ends.
func latestEnd(stalls []writeStall) sim.Time {
	last := stalls[0].to
	for _, x := range stalls {
		last = max(last, x.to)
	}
	return last
}
