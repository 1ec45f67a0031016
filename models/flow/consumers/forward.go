package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/retry"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A ForwardBacklog tracks the records that a forwarding consumer group, such as MirrorMaker, has
// yet to write to its destination topic. It covers the periods in which the group lags.
type ForwardBacklog struct {
	Samples     []BacklogSample
	isLagging   bool
	tracksCalls bool // the backlog is needed although the group forwards nothing, because its calls publish records
}

type BacklogSample struct {
	At                  sim.Time
	UnforwardedByStream []float64 // records not forwarded, by producer and topic; if the group has no lag, they never will be
	IsLagging           bool
}

// backlogSampleInterval is the minimum time between samples of a ForwardBacklog. Members process
// hundreds of records at a time, so their rate is smooth only over several polls.
const backlogSampleInterval = 5 * time.Second

// callBacklogSampleInterval replaces backlogSampleInterval for a group whose calls publish records.
// A service that recovers releases their backlog within seconds.
const callBacklogSampleInterval = 500 * time.Millisecond

func (t *ForwardBacklog) sampleInterval() time.Duration {
	if t.tracksCalls {
		return callBacklogSampleInterval
	}
	return backlogSampleInterval
}

// recordStep samples the backlog, if necessary, after a step that began at from.
func (t *ForwardBacklog) recordStep(g *Group, from sim.Time) {
	if g.Spec.Forward == nil && !t.tracksCalls {
		return
	}
	behind := len(g.LaggingMembers) > 0 || len(g.BlockedPartitions) > 0
	switch n := len(t.Samples); {
	case !behind && !t.isLagging:
		return
	case !t.isLagging:
		last := make([]float64, len(g.Streams))
		if n > 0 {
			last = t.Samples[n-1].UnforwardedByStream
		}
		t.Samples = append(t.Samples, BacklogSample{At: from, UnforwardedByStream: last, IsLagging: true})
	case behind && g.Now.Sub(t.Samples[n-1].At) < t.sampleInterval():
		return
	}
	t.Samples = append(t.Samples, BacklogSample{At: g.Now, UnforwardedByStream: g.unprocessedByStream(), IsLagging: behind})
	t.isLagging = behind
}

// unprocessedByStream returns how many records of each record stream the group has not processed.
func (g *Group) unprocessedByStream() []float64 {
	if g.ForwardBacklog.tracksCalls {
		return g.uncalledByStream()
	}
	ends := g.UnprocessedCountsByStream
	g.UnprocessedCountsByStream = slices.Clone(ends)
	g.countRemainingBacklog()
	backlog := make([]float64, len(g.UnprocessedCountsByStream))
	for k := range g.UnprocessedCountsByStream {
		backlog[k] = g.UnprocessedCountsByStream[k].Pending + g.UnprocessedCountsByStream[k].Skipped +
			g.UnprocessedCountsByStream[k].Deleted + g.UnprocessedCountsByStream[k].superseded
	}
	g.UnprocessedCountsByStream = ends
	return backlog
}

// updateForwardedStreams delays the record streams that a group forwards according to the group's
// lag.
func (st *Stage) updateForwardedStreams(group int) {
	g := st.groups[group]
	if len(g.ForwardBacklog.Samples) == 0 {
		return
	}
	for i := range st.Streams {
		s := &st.Streams[i]
		if s.ForwardingGroupIndex != group {
			continue
		}
		for k := range g.Streams {
			if g.Streams[k].Stream == &st.Streams[s.SourceStreamIndex] {
				s.SetAcceptedRate(g.ForwardBacklog.forwardingRateCurve(k, g.Streams[k]), s.Delay())
				s.FractionOfProducerRate = retry.ForwardedFraction(g.Spec)
				s.CopyActiveAndDropPeriods(&recordstream.Stream{})
			}
		}
	}
}

// forwardingRateCurve returns the rate at which the group forwards record stream k: its input minus
// the growth of its backlog. The rate is constant between two samples.
func (t *ForwardBacklog) forwardingRateCurve(k int, in ConsumedStream) *workload.Curve {
	c := scenario.RateCurve{Shape: scenario.StepRate, Weekend: 1}
	at, forwarded, backlog := sim.Time(0), 0.0, 0.0
	advanceTo := func(next sim.Time) {
		if next <= at {
			return
		}
		out := max(forwarded, in.UnabortedRecordsBetween(0, next)-backlog)
		c.Points = append(c.Points, scenario.RatePoint{
			At: time.Duration(at), Rate: unit.Rate((out - forwarded) / next.Sub(at).Seconds()),
		})
		at, forwarded = next, out
	}
	advanceWithoutLag := func(end sim.Time) {
		for at < end {
			advanceTo(min(at.Add(setup.BaselineSampleInterval), end))
		}
	}
	behind := false
	for i := range t.Samples {
		if !behind {
			advanceWithoutLag(t.Samples[i].At)
		}
		backlog, behind = t.Samples[i].UnforwardedByStream[k], t.Samples[i].IsLagging
		advanceTo(t.Samples[i].At)
	}
	if !behind {
		advanceWithoutLag(in.RateCurve().End())
	}
	return workload.NewCurve(c, time.Duration(at))
}
