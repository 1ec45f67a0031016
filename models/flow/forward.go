package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// inOrder are the groups of a scenario, each behind those that forward records to it.
func inOrder(spec *scenario.Spec) []int {
	feeders := make([][]int, len(spec.Topics))
	for g := range spec.Groups {
		if to := spec.Groups[g].Forward; to != nil {
			feeders[*to] = append(feeders[*to], g)
		}
	}
	order, seen := make([]int, 0, len(spec.Groups)), make([]bool, len(spec.Groups))
	var visit func(g int)
	visit = func(g int) {
		if seen[g] {
			return
		}
		seen[g] = true
		for _, t := range spec.Groups[g].Topics {
			for _, f := range feeders[t] {
				visit(f)
			}
		}
		order = append(order, g)
	}
	for g := range spec.Groups {
		visit(g)
	}
	return order
}

// addCopies adds the streams into which groups copy what they read.
func (p *plan) addCopies() {
	for _, g := range p.order {
		to := p.spec.Groups[g].Forward
		if to == nil {
			continue
		}
		for _, t := range p.spec.Groups[g].Topics {
			for i := range p.streams {
				if p.streams[i].topic != t {
					continue
				}
				read := 1 - p.streams[i].skippedBy(p.spec, &p.spec.Groups[g])
				s := p.newStream(p.streams[i].producer, *to, read*p.streams[i].part, p.streams[i].curve)
				s.writer, s.router, s.home, s.config = nobody, g, i, &p.spec.Groups[g].Writer.Config
				s.size = compressedSize(&p.spec.Producers[s.producer], s.config)
				s.follow(&p.streams[i])
				p.streams = append(p.streams, s)
			}
		}
	}
}

// nobody is no producer's clients, or no group.
const nobody = -1

// follow lets a copy come when its original does.
func (s *stream) follow(original *stream) {
	s.moves, s.when, s.holes = original.moves, original.when, original.holes
}

// A trail is how many records of each stream a group that forwards them has not passed on,
// from when it falls behind until it has caught up.
type trail struct {
	marks  []trailMark
	behind bool
}

type trailMark struct {
	at     sim.Time
	held   []float64 // by stream; where the group is not behind, that is all it will never pass on
	behind bool
}

// trailStep is how often a trail is marked at most: members work on hundreds of records at a
// time, which are even only over several polls.
const trailStep = 5 * time.Second

// note marks the trail after a step that began at a time.
func (t *trail) note(g *readers, from sim.Time) {
	if g.spec.Forward == nil {
		return
	}
	behind := len(g.busy) > 0 || len(g.shut) > 0
	switch n := len(t.marks); {
	case !behind && !t.behind:
		return
	case !t.behind:
		last := make([]float64, len(g.streams))
		if n > 0 {
			last = t.marks[n-1].held
		}
		t.marks = append(t.marks, trailMark{at: from, held: last, behind: true})
	case behind && g.now.Sub(t.marks[n-1].at) < trailStep:
		return
	}
	t.marks, t.behind = append(t.marks, trailMark{at: g.now, held: g.heldBack(), behind: behind}), behind
}

// heldBack is how many records of each stream the group has not processed.
func (g *readers) heldBack() []float64 {
	ends := g.ends
	g.ends = slices.Clone(ends)
	g.leave()
	held := make([]float64, len(g.ends))
	for k := range g.ends {
		held[k] = g.ends[k].waits + g.ends[k].skipped + g.ends[k].deleted
	}
	g.ends = ends
	return held
}

// passOn lets what a group has read come to the topic into which it copies it, as late as the
// group was.
func (d *day) passOn(group int) {
	g := d.groups[group]
	if len(g.trail.marks) == 0 {
		return
	}
	for i := range d.streams {
		s := &d.streams[i]
		if s.router != group {
			continue
		}
		for k := range g.streams {
			if g.streams[k].stream == &d.streams[s.home] {
				s.curve, s.part = g.trail.curve(k, g.streams[k]), 1
				s.follow(&stream{})
			}
		}
	}
}

// curve is the rate at which a stream comes out of the group: what came to it less what it
// holds back, between two marks at an even rate.
func (t *trail) curve(k int, in reading) *workload.Curve {
	c := scenario.Curve{Shape: scenario.StepRate, Weekend: 1}
	at, passed, held := sim.Time(0), 0.0, 0.0
	until := func(next sim.Time) {
		if next <= at {
			return
		}
		out := max(passed, in.records(0, next)-held)
		c.Points = append(c.Points, scenario.RatePoint{At: time.Duration(at), Rate: unit.Rate((out - passed) / next.Sub(at).Seconds())})
		at, passed = next, out
	}
	calm := func(end sim.Time) {
		for at < end {
			until(min(at.Add(usualStep), end))
		}
	}
	behind := false
	for i := range t.marks {
		if !behind {
			calm(t.marks[i].at)
		}
		held, behind = t.marks[i].held[k], t.marks[i].behind
		until(t.marks[i].at)
	}
	if !behind {
		calm(in.curve.End())
	}
	return workload.NewCurve(c, time.Duration(at))
}
