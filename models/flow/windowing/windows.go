package windowing

import (
	"math"
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/eventtime"
	"github.com/kafkasim/kafkasim/models/flow/forwarding"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/windows"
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

// FillWindowResults estimates the results of the groups with windows from a sample of sessions, to
// which it applies the stalls, losses and replays of the run.
func (st *Stage) FillWindowResults(counts *tally.Counts) {
	for i, g := range st.Consumers.Groups() {
		if g.Spec.Windows == nil {
			continue
		}
		t, random := windows.NewTally(g.Spec.Windows, st.Spec.Duration), rng.New(st.Seed, "group/"+g.Spec.Name, "windows")
		pathsByOrigin := make([][]streamPath, len(st.Streams)) // A failover stream has the origin of the stream that it replaces.
		for k := range g.Streams {
			path := st.pathTo(g.Streams[k].Stream)
			pathsByOrigin[path[0].SourceStreamIndex] = append(pathsByOrigin[path[0].SourceStreamIndex], path)
		}
		for origin, paths := range pathsByOrigin {
			if slices.ContainsFunc(paths, func(p streamPath) bool { return len(st.activeSpans(p[0])) > 0 }) {
				t.Estimate(st.windowSource(g, &st.Streams[origin], paths, counts), &random)
			}
		}
		st.estimateRegionChanges(g.Spec, t, &random)
		counts.Groups[i].Windows = t.Counts()
	}
}

// estimateRegionChanges adds the sessions that change region to a group's results, unless the group
// receives the events of both regions or of neither.
func (st *Stage) estimateRegionChanges(g *scenario.Group, t *windows.Tally, random *rng.Stream) {
	reaching := st.Spec.ProducersReaching(g)
	for i := range st.Spec.Producers {
		sessions := st.Spec.Producers[i].Sessions
		if sessions == nil || sessions.RegionChange == nil ||
			slices.Contains(reaching, i) == slices.Contains(reaching, sessions.RegionChange.To) {
			continue
		}
		seen, p := windows.AfterMove, &st.Producers.All()[i]
		if slices.Contains(reaching, i) {
			seen = windows.BeforeMove
		}
		moves := sessions.RegionChange.Share * p.GeneratedRecords(0, sim.Time(st.Spec.Duration)) / sessions.MeanEventCount()
		t.EstimateMoves(&windows.Source{
			Sessions: sessions, Duration: st.Spec.Duration, Generated: p.GeneratedRecords,
		}, moves, seen, random)
	}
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
	g *consumers.Group, origin *recordstream.Stream, paths []streamPath, counts *tally.Counts,
) *windows.Source {
	producer := &st.Producers.All()[origin.ProducerIndex]
	source := &windows.Source{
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
	source.Disturbances = append(source.Disturbances,
		st.untimedDisturbances(origin.ProducerIndex, &counts.Producers[origin.ProducerIndex].RecordCounts)...)
	for _, span := range timespan.Subtract([]timespan.Span{{From: 0, To: sim.Time(st.Spec.Duration)}}, timespan.Union(reached)) {
		source.Disturbances = append(source.Disturbances, eventtime.DisturbRecords(windows.Elsewhere, span, 1))
	}
	return source
}

// pathDisturbances returns everything that happens to the records on a path, including in the group
// at its end.
func (st *Stage) pathDisturbances(g *consumers.Group, path streamPath) []windows.Disturbance {
	all := st.producerDisturbances(path)
	for _, s := range path {
		all = append(all, st.brokerDisturbances(s)...)
		if s.ForwardingGroupIndex != setup.NoIndex {
			f := st.Consumers.Groups()[s.ForwardingGroupIndex]
			all = slices.Concat(all, f.DropsAndReplays(windows.Repeat), st.forwardingDelays(path, s),
				f.Merger.Delays(f, &st.Streams[s.SourceStreamIndex], sim.Time(st.Spec.Duration)))
		}
	}
	return slices.Concat(all, g.DropsAndReplays(windows.Replay), g.PendingAtEnd(st.Spec.Duration))
}

// brokerDisturbances returns the records of a stream that leader changes lose or write twice.
func (st *Stage) brokerDisturbances(s *recordstream.Stream) (all []windows.Disturbance) {
	for i := range st.Effects.PartitionLosses() {
		if l := &st.Effects.PartitionLosses()[i]; l.Stream == s {
			all = append(all, l.Disturbance(windows.Loss, l.Lost), l.Disturbance(windows.Repeat, l.Duplicated))
		}
	}
	return all
}

// producerDisturbances returns the records that the producer of a path drops or holds back.
func (st *Stage) producerDisturbances(path streamPath) (all []windows.Disturbance) {
	s := path[0]
	for _, span := range s.DropPeriods {
		all = append(all, eventtime.DisturbRecords(windows.Loss, span, 1))
	}
	if e := st.Producers.All()[s.ProducerIndex].CrashEffects; e != nil {
		for _, c := range e.Crashes {
			if generated := e.GeneratedRate.Integral(c.To) - e.GeneratedRate.Integral(c.From); generated > 0 {
				all = append(all,
					eventtime.DisturbRecords(windows.Loss, c.Span,
						1-(e.SurvivingRate.Integral(c.To)-e.SurvivingRate.Integral(c.From))/generated))
			}
		}
	}
	position := 0.0 // Stalls that are recorded together belong to different partitions.
	for i := range st.Effects.WriteStalls() {
		if x := &st.Effects.WriteStalls()[i]; &st.Streams[x.StreamIndex] == s && x.To > x.From {
			all = append(all, st.stallDisturbances(path, x, position)...)
			position += x.RecordFraction
		}
	}
	return all
}

// stallDisturbances returns the records that expire during a write stall, and those that are
// written when it ends. Producer instances find a new leader at different times. The first one to
// send its buffer advances stream time to the end of the stall, so the records of all other instances
// are out of order. If the leader stays, they all resume at once.
func (st *Stage) stallDisturbances(path streamPath, x *effects.StreamStall, position float64) []windows.Disturbance {
	loadEnd, last := st.LoadAndRunEnd()
	lost := windows.Disturbance{
		Kind: windows.Loss, From: x.From, To: x.From, FirstPosition: position, SessionShare: min(1, x.RecordFraction),
		RecordShare: 1,
	}
	if x.Kind != effects.WaitsInBuffer { // Transactions stall whole instances, which serve all sessions.
		lost.SessionShare, lost.RecordShare = 1, lost.SessionShare
	}
	if timeout := path[0].Config.DeliveryTimeout; x.Kind == effects.FailsInTransaction {
		lost.To = x.StallsNewRecordsUntil
	} else if x.Kind == effects.WaitsInBuffer && timeout != scenario.Forever {
		lost.To = max(x.From, min(x.StallsNewRecordsUntil, min(x.To, last).Add(-timeout)))
	}
	delayed := lost
	delayed.Kind, delayed.From, delayed.To, delayed.StreamTime = windows.Delay, lost.To, x.StallsNewRecordsUntil,
		eventtime.FixedStreamTime(sim.Never)
	if x.To <= last {
		end := min(x.To, loadEnd) - 1
		delayed.StreamTime = eventtime.FixedStreamTime(end)
		if !st.hasOtherPunctualStream(path, max(x.From, end.Add(-setup.MetadataRefreshDelay))) {
			delayed.RecordShare *= 1 - 1/float64(st.instancesWritingTo(path[0].TopicIndex, x.From))
			if x.KeepsLeader {
				delayed.StreamTime = st.interleavedStreamTime(path[0], x, end)
			}
		}
	}
	return []windows.Disturbance{lost, delayed}
}

// interleavedStreamTime returns the stream time at which a stalled record is processed if all producer
// instances resume at once. A broker handles one request per connection at a time (SocketServer mutes
// the channel until it has responded), and a request has one batch per partition, so the instances
// take turns. Each turn advances stream time by the longest time span that a full batch covers.
func (st *Stage) interleavedStreamTime(
	s *recordstream.Stream, x *effects.StreamStall, end sim.Time,
) func(sim.Time, *rng.Stream) sim.Time {
	batchSeconds := func(s *recordstream.Stream) float64 {
		p, rate := &st.Spec.Producers[s.ProducerIndex], s.RecordsBetween(x.From, end)/end.Sub(x.From).Seconds()
		if rate > 0 && s.ForwardingGroupIndex == setup.NoIndex {
			return setup.RecordsPerFullBatch(p) * float64(p.Instances*s.PartitionCount()) / rate
		}
		return 0
	}
	own, longest := batchSeconds(s), 0.0
	if own == 0 {
		return eventtime.FixedStreamTime(end)
	}
	for _, i := range st.StreamIndexesByTopic[s.TopicIndex] {
		longest = max(longest, batchSeconds(&st.Streams[i]))
	}
	return func(at sim.Time, _ *rng.Stream) sim.Time {
		turns := math.Ceil(at.Sub(x.From).Seconds() / own)
		return x.From.Add(timespan.Scale(time.Second, min(turns*longest, end.Sub(x.From).Seconds())))
	}
}

// instancesWritingTo returns the number of producer instances that write to a topic, at least 1.
func (st *Stage) instancesWritingTo(topic int, at sim.Time) (n int) {
	for _, i := range st.StreamIndexesByTopic[topic] {
		if s := &st.Streams[i]; s.ForwardingGroupIndex == setup.NoIndex && s.IsActiveAt(at) {
			n += st.Spec.Producers[s.ProducerIndex].Instances
		}
	}
	return max(1, n)
}

// hasOtherPunctualStream reports whether a record stream outside a path writes fresh records to one
// of the path's topics at the given time, and so keeps stream time advancing.
func (st *Stage) hasOtherPunctualStream(path streamPath, at sim.Time) bool {
	for _, s := range path {
		for _, i := range st.StreamIndexesByTopic[s.TopicIndex] {
			if other := &st.Streams[i]; other != s && st.isPunctual(other, at) {
				return true
			}
		}
	}
	return false
}

// isPunctual reports whether a stream has records at the given time, and none of them is held up.
func (st *Stage) isPunctual(s *recordstream.Stream, at sim.Time) bool {
	if s.ForwardingGroupIndex != setup.NoIndex {
		samples := st.Consumers.Groups()[s.ForwardingGroupIndex].ForwardBacklog.Samples
		next := sort.Search(len(samples), func(i int) bool { return samples[i].At > at })
		return (next == 0 || !samples[next-1].IsLagging) && st.isPunctual(&st.Streams[s.SourceStreamIndex], at)
	}
	return s.RateAt(at) > 0 && !slices.ContainsFunc(st.Effects.WriteStalls(), func(x effects.StreamStall) bool {
		return x.From <= at && at < x.To && &st.Streams[x.StreamIndex] == s
	})
}

// forwardingDelays returns the records that wait in the backlog of the group that writes s, with one
// disturbance for each period in which that group lags.
func (st *Stage) forwardingDelays(path streamPath, s *recordstream.Stream) (all []windows.Disturbance) {
	g, input := st.Consumers.Groups()[s.ForwardingGroupIndex], &st.Streams[s.SourceStreamIndex]
	k := slices.IndexFunc(g.Streams, func(c consumers.ConsumedStream) bool { return c.Stream == input })
	loadEnd := sim.Time(st.Spec.Duration)
	for samples := g.ForwardBacklog.Samples; len(samples) > 0 && k >= 0; {
		n := 1
		for n < len(samples) && samples[n-1].IsLagging {
			n++
		}
		period := forwardingPeriod{samples: samples[:n], input: input, streamIndex: k}
		period.prepare(func(at sim.Time) bool { return st.hasOtherPunctualStream(path, min(at, loadEnd-1)) })
		d := eventtime.DisturbRecords(windows.Delay, timespan.Span{From: samples[0].At, To: samples[n-1].At}, 1)
		d.StreamTime = func(at sim.Time, _ *rng.Stream) sim.Time { return period.streamTime(at, loadEnd) }
		all, samples = append(all, d), samples[n:]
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
		p.forwarded, p.isOvertaken = append(p.forwarded, done), append(p.isOvertaken, isOvertaken(x.At))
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

// untimedDisturbances returns the lost records of a producer that no stall, crash or leader change
// accounts for, such as oversized records and those that a quota makes it drop. They are spread over
// the whole run.
func (st *Stage) untimedDisturbances(producer int, c *tally.RecordCounts) []windows.Disturbance {
	const tolerance = 0.05 // fraction by which the timed losses may fall short of the record counts
	timed := 0.0
	for i := range st.Streams {
		s := &st.Streams[i]
		if s.ProducerIndex != producer {
			continue
		}
		all := st.brokerDisturbances(s)
		if s.ForwardingGroupIndex == setup.NoIndex {
			all = append(all, st.producerDisturbances(streamPath{s})...)
		}
		for _, d := range slices.DeleteFunc(all, func(d windows.Disturbance) bool { return d.Kind != windows.Loss }) {
			for _, span := range timespan.Intersect([]timespan.Span{{From: d.From, To: d.To}}, st.activeSpans(s)) {
				timed += float64(d.SessionShare * d.RecordShare * s.FractionOfProducerRate *
					st.Producers.All()[producer].GeneratedRecords(span.From, span.To))
			}
		}
	}
	rest := float64(c.LostAcked+c.LostUnconfirmed+c.LostExpired+c.LostToFullBuffer+c.LostToClientCrash) - timed
	if rest < 1+float64(tolerance*timed) {
		return nil
	}
	return []windows.Disturbance{
		eventtime.DisturbRecords(windows.Loss, timespan.Span{From: 0, To: sim.Time(st.Spec.Duration)}, rest/float64(c.Generated)),
	}
}

// streamTimeClock returns a function that gives the time at which a group's stream time reaches a
// value. A partition must receive a record of that time, which takes 1/rate on average, and the
// group must have worked through its lag.
func (st *Stage) streamTimeClock(g *consumers.Group) func(sim.Time) sim.Time {
	step, series := sim.Time(g.Metrics.TimeSeriesInterval), g.Metrics.LagSeries
	reached := make([]sim.Time, len(series)) // stream time of the slowest partition at each point
	for i := range series {
		reached[i] = max(reached[max(0, i-1)], (sim.Time(i) * step).Add(-series[i].OldestRecordAge))
	}
	return func(streamTime sim.Time) sim.Time {
		rate := g.InputBetween(streamTime, streamTime.Add(time.Second)) / float64(len(g.Partitions))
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
