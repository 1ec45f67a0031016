package aggregating

import (
	"slices"
	"sort"

	"github.com/kafkasim/kafkasim/models/aggregation"
	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/eventtime"
	"github.com/kafkasim/kafkasim/models/flow/forwarding"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// forwardingDelays returns the records that wait in the backlog of the group that writes s, with one
// disturbance for each period in which that group lags.
func (st *Stage) forwardingDelays(path streamPath, s *recordstream.Stream) (all []aggregation.Disturbance) {
	g := st.Consumers.Outcome(s.ForwardingGroupIndex)
	input := &st.Streams[s.SourceStreamIndex]
	k := slices.IndexFunc(g.Streams(), func(c consumers.StreamOutcome) bool { return c.Stream == input })
	loadEnd := sim.Time(st.Spec.Duration)
	for samples := g.ForwardBacklog(); len(samples) > 0 && k >= 0; {
		n := 1
		for n < len(samples) && samples[n-1].IsLagging {
			n++
		}
		period := forwardingPeriod{samples: samples[:n], input: input, streamIndex: k}
		period.prepare(func(at sim.Time) bool { return st.hasOtherPunctualStream(path, min(at, loadEnd-1)) })
		d := eventtime.DisturbRecords(aggregation.Delay, timespan.Span{From: samples[0].At, To: samples[n-1].At}, 1)
		d.StreamTime = func(at sim.Time, _ *rng.Stream) sim.Time { return period.streamTime(at, loadEnd) }
		all = append(all, d)
		samples = samples[n:]
	}
	return all
}

// A forwardingPeriod is a period in which a forwarding group lags. The group forwards its input in
// order, so its records are out of order only in relation to other streams.
type forwardingPeriod struct {
	samples     []forwarding.Sample
	input       *recordstream.Stream
	streamIndex int       // index of input in the group's streams
	forwarded   []float64 // for each sample, the input records that the group has forwarded
	isOvertaken []bool    // for each sample, whether another stream advances stream time
}

func (p *forwardingPeriod) prepare(isOvertaken func(at sim.Time) bool) {
	done := 0.0
	for _, x := range p.samples {
		backlog := 0.0
		if x.IsLagging {
			backlog = x.UnforwardedByStream[p.streamIndex] - p.samples[0].UnforwardedByStream[p.streamIndex]
		}
		done = max(done, p.input.RecordsBetween(0, x.At)-backlog)
		p.forwarded = append(p.forwarded, done)
		p.isOvertaken = append(p.isOvertaken, isOvertaken(x.At))
	}
}

// streamTime returns the stream time at which the record of the given time is processed downstream.
func (p *forwardingPeriod) streamTime(at, loadEnd sim.Time) sim.Time {
	position := p.input.RecordsBetween(0, at)
	i := sort.SearchFloat64s(p.forwarded, position)
	switch {
	case i == len(p.samples):
		return sim.Never
	case i == 0 || !p.isOvertaken[i]:
		return at
	}
	part := (position - p.forwarded[i-1]) / (p.forwarded[i] - p.forwarded[i-1])
	return min(loadEnd, p.samples[i-1].At.Add(timespan.Scale(p.samples[i].At.Sub(p.samples[i-1].At), part)))
}
