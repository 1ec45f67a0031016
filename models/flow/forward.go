package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/retry"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// topologicalGroupOrder returns the group indexes, ordered so that each group comes after the
// groups that forward records to its topics.
func topologicalGroupOrder(spec *scenario.Spec) []int {
	forwardersByTopic := make([][]int, len(spec.Topics))
	for g := range spec.Groups {
		if to := spec.Groups[g].Forward; to != nil {
			forwardersByTopic[*to] = append(forwardersByTopic[*to], g)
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
			for _, f := range forwardersByTopic[t] {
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

// addForwardedStreams adds the record streams that forwarding groups write to their destination
// topics.
func (p *precomputedScenario) addForwardedStreams() {
	for _, g := range p.groupSimulationOrder {
		to := p.spec.Groups[g].Forward
		if to == nil {
			continue
		}
		for _, t := range p.spec.Groups[g].Topics {
			for i := range p.streams {
				if p.streams[i].TopicIndex != t {
					continue
				}
				read := (1 - abortedFractionSkippedBy(&p.streams[i], p.spec, &p.spec.Groups[g])) * retry.ForwardedFraction(&p.spec.Groups[g])
				s := p.newStream(p.streams[i].ProducerIndex, *to, read*p.streams[i].FractionOfProducerRate, p.streams[i].RateCurve())
				s.ProducerClientIndex, s.ForwardingGroupIndex, s.SourceStreamIndex, s.Config = noIndex, g, i, &p.spec.Groups[g].Writer.Config
				s.MeanRecordBytes = recordstream.CompressedSize(&p.spec.Producers[s.ProducerIndex], s.Config)
				s.CopyActiveAndDropPeriods(&p.streams[i])
				p.streams = append(p.streams, s)
			}
		}
	}
}

// noIndex is the value of a producer or group index that refers to nothing.
const noIndex = recordstream.NoIndex

// A forwardBacklog tracks the records that a forwarding consumer group, such as MirrorMaker, has
// yet to write to its destination topic. It covers the periods in which the group lags.
type forwardBacklog struct {
	samples     []backlogSample
	isLagging   bool
	tracksCalls bool // the backlog is needed although the group forwards nothing, because its calls publish records
}

type backlogSample struct {
	at                  sim.Time
	unforwardedByStream []float64 // records not forwarded, by producer and topic; if the group has no lag, they never will be
	isLagging           bool
}

// backlogSampleInterval is the minimum time between samples of a forwardBacklog. Members process
// hundreds of records at a time, so their rate is smooth only over several polls.
const backlogSampleInterval = 5 * time.Second

// callBacklogSampleInterval replaces backlogSampleInterval for a group whose calls publish records.
// A service that recovers releases their backlog within seconds.
const callBacklogSampleInterval = 500 * time.Millisecond

func (t *forwardBacklog) sampleInterval() time.Duration {
	if t.tracksCalls {
		return callBacklogSampleInterval
	}
	return backlogSampleInterval
}

// recordStep samples the backlog, if necessary, after a step that began at from.
func (t *forwardBacklog) recordStep(g *consumerGroup, from sim.Time) {
	if g.spec.Forward == nil && !t.tracksCalls {
		return
	}
	behind := len(g.laggingMembers) > 0 || len(g.blockedPartitions) > 0
	switch n := len(t.samples); {
	case !behind && !t.isLagging:
		return
	case !t.isLagging:
		last := make([]float64, len(g.streams))
		if n > 0 {
			last = t.samples[n-1].unforwardedByStream
		}
		t.samples = append(t.samples, backlogSample{at: from, unforwardedByStream: last, isLagging: true})
	case behind && g.now.Sub(t.samples[n-1].at) < t.sampleInterval():
		return
	}
	t.samples, t.isLagging = append(t.samples, backlogSample{at: g.now, unforwardedByStream: g.unprocessedByStream(), isLagging: behind}), behind
}

// unprocessedByStream returns how many records of each record stream the group has not processed.
func (g *consumerGroup) unprocessedByStream() []float64 {
	if g.forwardBacklog.tracksCalls {
		return g.uncalledByStream()
	}
	ends := g.unprocessedCountsByStream
	g.unprocessedCountsByStream = slices.Clone(ends)
	g.countRemainingBacklog()
	backlog := make([]float64, len(g.unprocessedCountsByStream))
	for k := range g.unprocessedCountsByStream {
		backlog[k] = g.unprocessedCountsByStream[k].pending + g.unprocessedCountsByStream[k].skipped + g.unprocessedCountsByStream[k].deleted + g.unprocessedCountsByStream[k].superseded
	}
	g.unprocessedCountsByStream = ends
	return backlog
}

// updateForwardedStreams delays the record streams that a group forwards according to the group's
// lag.
func (sm *simulation) updateForwardedStreams(group int) {
	g := sm.groups[group]
	if len(g.forwardBacklog.samples) == 0 {
		return
	}
	for i := range sm.streams {
		s := &sm.streams[i]
		if s.ForwardingGroupIndex != group {
			continue
		}
		for k := range g.streams {
			if g.streams[k].Stream == &sm.streams[s.SourceStreamIndex] {
				s.SetAcceptedRate(g.forwardBacklog.forwardingRateCurve(k, g.streams[k]), s.Delay())
				s.FractionOfProducerRate = retry.ForwardedFraction(g.spec)
				s.CopyActiveAndDropPeriods(&recordstream.Stream{})
			}
		}
	}
}

// forwardingRateCurve returns the rate at which the group forwards record stream k: its input minus
// the growth of its backlog. The rate is constant between two samples.
func (t *forwardBacklog) forwardingRateCurve(k int, in consumedStream) *workload.Curve {
	c := scenario.RateCurve{Shape: scenario.StepRate, Weekend: 1}
	at, forwarded, backlog := sim.Time(0), 0.0, 0.0
	advanceTo := func(next sim.Time) {
		if next <= at {
			return
		}
		out := max(forwarded, in.recordsBetween(0, next)-backlog)
		c.Points = append(c.Points, scenario.RatePoint{At: time.Duration(at), Rate: unit.Rate((out - forwarded) / next.Sub(at).Seconds())})
		at, forwarded = next, out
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
		backlog, behind = t.samples[i].unforwardedByStream[k], t.samples[i].isLagging
		advanceTo(t.samples[i].at)
	}
	if !behind {
		advanceWithoutLag(in.RateCurve().End())
	}
	return workload.NewCurve(c, time.Duration(at))
}
