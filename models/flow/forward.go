package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// topologicalGroupOrder returns the group indexes, ordered so that each group comes after the
// groups that forward records to its topics.
func topologicalGroupOrder(spec *scenario.Spec) []int {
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

// addForwardedStreams adds the streams that forwarding groups write to their destination topics.
func (p *plan) addForwardedStreams() {
	for _, g := range p.groupOrder {
		to := p.spec.Groups[g].Forward
		if to == nil {
			continue
		}
		for _, t := range p.spec.Groups[g].Topics {
			for i := range p.streams {
				if p.streams[i].topic != t {
					continue
				}
				read := 1 - p.streams[i].shareSkippedBy(p.spec, &p.spec.Groups[g])
				s := p.newStream(p.streams[i].producer, *to, read*p.streams[i].fraction, p.streams[i].curve)
				s.client, s.forwarder, s.source, s.config = noIndex, g, i, &p.spec.Groups[g].Writer.Config
				s.recordBytes = compressedSize(&p.spec.Producers[s.producer], s.config)
				s.copyTimingFrom(&p.streams[i])
				p.streams = append(p.streams, s)
			}
		}
	}
}

// noIndex is the value of a producer or group index that refers to nothing.
const noIndex = -1

// copyTimingFrom gives a forwarded stream the same active periods and gaps as its source.
func (s *stream) copyTimingFrom(original *stream) {
	s.isRerouted, s.activeSpans, s.dropSpans = original.isRerouted, original.activeSpans, original.dropSpans
}

// A forwardBacklog tracks how many records of each stream a forwarding group has not yet forwarded,
// from the time it falls behind until it has caught up.
type forwardBacklog struct {
	samples   []backlogSample
	isLagging bool
}

type backlogSample struct {
	at          sim.Time
	unforwarded []float64 // by stream; without lag, the records that will never be forwarded
	isLagging   bool
}

// backlogSampleInterval is the minimum time between samples of a forwardBacklog. Members process
// hundreds of records at a time, so their rate is smooth only over several polls.
const backlogSampleInterval = 5 * time.Second

// recordStep samples the backlog, if necessary, after a step that began at from.
func (t *forwardBacklog) recordStep(g *consumerGroup, from sim.Time) {
	if g.spec.Forward == nil {
		return
	}
	behind := len(g.laggingMembers) > 0 || len(g.blockedPartitions) > 0
	switch n := len(t.samples); {
	case !behind && !t.isLagging:
		return
	case !t.isLagging:
		last := make([]float64, len(g.streams))
		if n > 0 {
			last = t.samples[n-1].unforwarded
		}
		t.samples = append(t.samples, backlogSample{at: from, unforwarded: last, isLagging: true})
	case behind && g.now.Sub(t.samples[n-1].at) < backlogSampleInterval:
		return
	}
	t.samples, t.isLagging = append(t.samples, backlogSample{at: g.now, unforwarded: g.unprocessedByStream(), isLagging: behind}), behind
}

// unprocessedByStream returns how many records of each stream the group has not processed.
func (g *consumerGroup) unprocessedByStream() []float64 {
	ends := g.unprocessed
	g.unprocessed = slices.Clone(ends)
	g.countRemainingBacklog()
	held := make([]float64, len(g.unprocessed))
	for k := range g.unprocessed {
		held[k] = g.unprocessed[k].pending + g.unprocessed[k].skipped + g.unprocessed[k].deleted
	}
	g.unprocessed = ends
	return held
}

// updateForwardedStreams delays the streams that a group forwards according to the group's lag.
func (d *simulation) updateForwardedStreams(group int) {
	g := d.groups[group]
	if len(g.forwardBacklog.samples) == 0 {
		return
	}
	for i := range d.streams {
		s := &d.streams[i]
		if s.forwarder != group {
			continue
		}
		for k := range g.streams {
			if g.streams[k].stream == &d.streams[s.source] {
				s.curve, s.fraction = g.forwardBacklog.outputCurve(k, g.streams[k]), 1
				s.copyTimingFrom(&stream{})
			}
		}
	}
}

// outputCurve returns the rate at which the group forwards stream k: its input minus the growth of
// its backlog. The rate is constant between two samples.
func (t *forwardBacklog) outputCurve(k int, in consumedStream) *workload.Curve {
	c := scenario.RateCurve{Shape: scenario.StepRate, Weekend: 1}
	at, passed, held := sim.Time(0), 0.0, 0.0
	advanceTo := func(next sim.Time) {
		if next <= at {
			return
		}
		out := max(passed, in.records(0, next)-held)
		c.Points = append(c.Points, scenario.RatePoint{At: time.Duration(at), Rate: unit.Rate((out - passed) / next.Sub(at).Seconds())})
		at, passed = next, out
	}
	advanceWithoutLag := func(end sim.Time) {
		for at < end {
			advanceTo(min(at.Add(baselineSampleInterval), end))
		}
	}
	behind := false
	for i := range t.samples {
		if !behind {
			advanceWithoutLag(t.samples[i].at)
		}
		held, behind = t.samples[i].unforwarded[k], t.samples[i].isLagging
		advanceTo(t.samples[i].at)
	}
	if !behind {
		advanceWithoutLag(in.curve.End())
	}
	return workload.NewCurve(c, time.Duration(at))
}
