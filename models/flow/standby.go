package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// turns are the times in which a producer writes to its standby: from when nothing has been
// acknowledged for so long, until its own topics have been well for so long.
func (w *writer) turns(s *scenario.Standby, loadEnds sim.Time) []span {
	var turns []span
	for _, x := range w.silences(loadEnds) {
		if from := x.from.Add(s.After); from < x.to {
			turns = append(turns, span{from, w.wellFor(s, x.to)})
		}
	}
	return merged(turns)
}

// standStill finds for how long records waited in partitions whose writers go to another cluster at times.
// Once they have gone, the last one is given up after delivery.timeout.ms.
func (d *day) standStill() {
	for _, x := range d.waits {
		s := &d.streams[x.stream]
		if !s.moves {
			continue
		}
		for _, y := range common([]span{{x.from, x.until}}, s.when) {
			waited := x.to.Sub(y.from)
			if limit := d.spec.Producers[s.producer].Config.DeliveryTimeout; limit != scenario.Forever {
				waited = min(waited, y.to.Sub(y.from)+limit)
			}
			d.topics[s.topic].Stall = max(d.topics[s.topic].Stall, waited)
		}
	}
}

// wellFor is when no record has had to wait for as long as it takes to come back.
func (w *writer) wellFor(s *scenario.Standby, since sim.Time) sim.Time {
	for calm := false; !calm; {
		calm = true
		for _, x := range w.waits {
			if x.from < since.Add(s.Back) && x.to > since {
				since, calm = x.to, false
			}
		}
	}
	return since.Add(s.Back)
}

// allOfThem is a share of a producer's records that is all of them: sums of parts leave rests.
const allOfThem = 1 - 1e-6

// silences are the times in which nothing is acknowledged: all partitions wait, or the
// clients' buffers are full of what does, so that nothing else gets through either.
func (w *writer) silences(loadEnds sim.Time) []span {
	var silent []span
	for _, waits := range w.together() {
		if full := w.overflow(waits, loadEnds); full.to > full.from {
			silent = append(silent, span{full.from, w.drains(waits, loadEnds)})
		}
	}
	cuts := make([]sim.Time, 0, 2*len(w.waits))
	for _, x := range w.waits {
		cuts = append(cuts, x.from, x.to)
	}
	slices.Sort(cuts)
	cuts = slices.Compact(cuts)
	for i := 1; i < len(cuts); i++ {
		share := 0.0
		for _, x := range w.waits {
			if x.from <= cuts[i-1] && cuts[i] <= x.to {
				share += x.share
			}
		}
		if share >= allOfThem {
			silent = append(silent, span{cuts[i-1], cuts[i]})
		}
	}
	return merged(silent)
}

// earliest is when the first of some waits begins.
func earliest(waits []wait) sim.Time {
	first := waits[0].from
	for _, x := range waits {
		first = min(first, x.from)
	}
	return first
}

// latest is when the last of some waits ends.
func latest(waits []wait) sim.Time {
	last := waits[0].to
	for _, x := range waits {
		last = max(last, x.to)
	}
	return last
}
