package aggregating

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/aggregation"
	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/eventtime"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A streamPath lists the record streams that carry a producer's records to a group: first the one
// that the producer writes, then those of the groups that forward the records.
type streamPath []*recordstream.Stream

func (st *Stage) pathTo(s *recordstream.Stream) streamPath {
	if s.ForwardingGroupIndex == setup.NoIndex {
		return streamPath{s}
	}
	return append(st.pathTo(&st.Streams[s.SourceStreamIndex]), s)
}

// activeSpans returns the periods in which a producer writes to a record stream.
func (st *Stage) activeSpans(s *recordstream.Stream) []timespan.Span {
	if s.IsRerouted {
		return s.ActivePeriods
	}
	return []timespan.Span{{From: 0, To: sim.Time(st.Spec.Duration)}}
}

// windowSource describes the records of origin that reach a group on the given paths.
func (st *Stage) windowSource(
	g consumers.Outcome, origin *recordstream.Stream, paths []streamPath, counts *tally.Counts,
) *aggregation.Source {
	producer := st.Producers.Outcome(origin.ProducerIndex)
	source := &aggregation.Source{
		Sessions: producer.Spec.Sessions, Duration: st.Spec.Duration, TimeOfStreamTime: st.streamTimeClock(g),
		Generated: func(from, to sim.Time) float64 {
			return origin.FractionOfProducerRate * producer.GeneratedRecords(from, to)
		},
	}
	var reached []timespan.Span
	for _, path := range paths {
		active := st.activeSpans(path[0])
		reached = append(reached, active...)
		for _, d := range st.pathDisturbances(g, path) {
			for _, span := range timespan.Intersect([]timespan.Span{{From: d.From, To: d.To}}, active) {
				d.From, d.To = span.From, span.To
				source.Disturbances = append(source.Disturbances, d)
			}
		}
	}
	untimed := st.untimedDisturbances(origin.ProducerIndex, &counts.Producers[origin.ProducerIndex].RecordCounts)
	source.Disturbances = append(source.Disturbances, untimed...)
	for _, span := range timespan.Subtract([]timespan.Span{{From: 0, To: sim.Time(st.Spec.Duration)}},
		timespan.Union(reached)) {
		source.Disturbances = append(source.Disturbances, eventtime.DisturbRecords(aggregation.Elsewhere, span, 1))
	}
	return source
}

// estimateRegionChanges adds the sessions that change region to a group's results, unless the group
// receives the events of both regions or of neither.
func (st *Stage) estimateRegionChanges(g *scenario.Group, t *aggregation.Tally, random *rng.Stream) {
	reaching := st.Spec.ProducersReaching(g)
	for i := range st.Spec.Producers {
		sessions := st.Spec.Producers[i].Sessions
		if sessions == nil || sessions.RegionChange == nil ||
			slices.Contains(reaching, i) == slices.Contains(reaching, sessions.RegionChange.To) {
			continue
		}
		seen := aggregation.AfterMove
		p := st.Producers.Outcome(i)
		if slices.Contains(reaching, i) {
			seen = aggregation.BeforeMove
		}
		moves := sessions.RegionChange.Share * p.GeneratedRecords(0, sim.Time(st.Spec.Duration)) /
			sessions.MeanEventCount()
		source := aggregation.Source{Sessions: sessions, Duration: st.Spec.Duration, Generated: p.GeneratedRecords}
		t.EstimateMoves(&source, moves, seen, random)
	}
}

// streamTimeClock returns a function that gives the time at which a group's stream time reaches a
// value. A partition must receive a record of that time, which takes 1/rate on average, and the
// group must have worked through its lag.
func (st *Stage) streamTimeClock(g consumers.Outcome) func(sim.Time) sim.Time {
	step := sim.Time(st.TimeGrid.Step)
	series := st.Latency.OfGroup(g.Index).LagSeries
	reached := make([]sim.Time, len(series)) // stream time of the slowest partition at each point
	for i := range series {
		reached[i] = max(reached[max(0, i-1)], (sim.Time(i) * step).Add(-series[i].OldestRecordAge))
	}
	return func(streamTime sim.Time) sim.Time {
		rate := g.InputBetween(streamTime, streamTime.Add(time.Second)) / float64(g.PartitionCount())
		if rate <= backlog.Epsilon || 1/rate >= (st.Spec.Duration-time.Duration(streamTime)).Seconds() {
			return sim.Never
		}
		at := streamTime.Add(timespan.Scale(time.Second, 1/rate))
		i, _ := slices.BinarySearch(reached, at)
		if i == len(series) {
			return sim.Never
		}
		return at.Add(series[i].OldestRecordAge)
	}
}
