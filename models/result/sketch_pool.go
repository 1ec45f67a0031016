package result

import (
	"slices"

	"github.com/kafkasim/kafkasim/sim/stats"
)

// maxSketchesPerMetric is the maximum number of quantile sketches stored for one distribution
// metric, which bounds its memory use. At the limit, the sketches are merged in pairs. The
// remaining half is still enough for bootstrap resampling.
const maxSketchesPerMetric = 512

// groupedSketches stores the observations of a distribution metric as one quantile sketch per group
// of consecutive runs. Runs are independent, so confidence intervals can be computed by resampling
// the sketches. At first each sketch covers one run. Whenever their number would exceed
// maxSketchesPerMetric, adjacent sketches are merged in pairs.
type groupedSketches struct {
	runsPerSketch    int // number of runs that are merged into each sketch before a new sketch is started
	runsInLastSketch int // number of runs in the last sketch so far
	sketches         []*stats.Sketch
}

// add adds a copy of one replication's sketch. It ignores a nil or empty sketch.
func (gs *groupedSketches) add(s *stats.Sketch) {
	if s.Count() == 0 {
		return
	}
	if gs.runsPerSketch == 0 {
		gs.runsPerSketch = 1
		gs.runsInLastSketch = 1
	}
	if gs.runsInLastSketch < gs.runsPerSketch && len(gs.sketches) > 0 {
		last := gs.sketches[len(gs.sketches)-1]
		last.Merge(s)
		gs.runsInLastSketch++
		if gs.runsInLastSketch == gs.runsPerSketch {
			gs.sketches[len(gs.sketches)-1] = last.CompactCopy()
		}
		return
	}
	if len(gs.sketches) == maxSketchesPerMetric {
		gs.mergeAdjacentSketches()
	}
	gs.sketches = append(gs.sketches, s.CompactCopy())
	gs.runsInLastSketch = 1
}

// mergeAdjacentSketches merges the sketches in pairs, which halves their number. Every sketch must
// already cover runsPerSketch runs.
func (gs *groupedSketches) mergeAdjacentSketches() {
	half := len(gs.sketches) / 2
	for i := range half {
		merged := gs.sketches[2*i].CompactCopy()
		merged.Merge(gs.sketches[2*i+1])
		gs.sketches[i] = merged.CompactCopy()
	}
	clear(gs.sketches[half:])
	gs.sketches = gs.sketches[:half]
	gs.runsPerSketch *= 2
}

// clone returns a copy that is unaffected by later additions. Only the last sketch can still
// change, so the copy shares all other sketches.
func (gs *groupedSketches) clone() groupedSketches {
	c := *gs
	c.sketches = slices.Clone(gs.sketches)
	if gs.runsInLastSketch < gs.runsPerSketch {
		c.sketches[len(c.sketches)-1] = c.sketches[len(c.sketches)-1].CompactCopy()
	}
	return c
}

// mergedSketch returns a new sketch with the observations of all runs.
func (gs *groupedSketches) mergedSketch() *stats.Sketch {
	t := new(stats.Sketch)
	gs.mergeInto(t)
	return t
}

// mergeInto merges the observations of all runs into t.
func (gs *groupedSketches) mergeInto(t *stats.Sketch) {
	for _, g := range gs.sketches {
		t.Merge(g)
	}
}
