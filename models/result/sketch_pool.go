package result

import (
	"slices"

	"github.com/kafkasim/kafkasim/sim/stats"
)

// maxSketchGroups bounds the memory of a sketchPool. Once that many replications have been added,
// more than half of the groups are always in use, which is enough for a bootstrap to resample.
const maxSketchGroups = 512

// A sketchPool stores the observations of one distribution as one sketch per group of consecutive
// replications. Replications are independent, so the groups are too, and confidence intervals can
// be computed by resampling groups. Each group is a single replication until there are more than
// maxSketchGroups; then adjacent groups are merged and the group size doubles.
type sketchPool struct {
	groupSize     int // replications per full group
	lastGroupSize int // replications in the last group so far
	groups        []*stats.Sketch
}

// add adds a copy of one replication's sketch. It ignores a nil or empty sketch.
func (p *sketchPool) add(s *stats.Sketch) {
	if s.Count() == 0 {
		return
	}
	if p.groupSize == 0 {
		p.groupSize, p.lastGroupSize = 1, 1
	}
	if p.lastGroupSize < p.groupSize && len(p.groups) > 0 {
		last := p.groups[len(p.groups)-1]
		last.Merge(s)
		if p.lastGroupSize++; p.lastGroupSize == p.groupSize {
			p.groups[len(p.groups)-1] = last.Compact()
		}
		return
	}
	if len(p.groups) == maxSketchGroups {
		p.mergePairs()
	}
	p.groups = append(p.groups, s.Compact())
	p.lastGroupSize = 1
}

// mergePairs merges adjacent groups, which halves their number. All groups must be full.
func (p *sketchPool) mergePairs() {
	half := len(p.groups) / 2
	for i := range half {
		merged := p.groups[2*i].Compact()
		merged.Merge(p.groups[2*i+1])
		p.groups[i] = merged.Compact()
	}
	clear(p.groups[half:])
	p.groups = p.groups[:half]
	p.groupSize *= 2
}

// clone returns a copy that is unaffected by later additions. Full groups are shared, because they
// never change.
func (p *sketchPool) clone() sketchPool {
	c := *p
	if c.groups = slices.Clone(p.groups); p.lastGroupSize < p.groupSize {
		c.groups[len(c.groups)-1] = c.groups[len(c.groups)-1].Compact()
	}
	return c
}

// merged returns a new sketch with all observations in the pool.
func (p *sketchPool) merged() *stats.Sketch {
	t := new(stats.Sketch)
	p.mergeInto(t)
	return t
}

// mergeInto merges all observations in the pool into t.
func (p *sketchPool) mergeInto(t *stats.Sketch) {
	for _, g := range p.groups {
		t.Merge(g)
	}
}
