package flow

import (
	"math"
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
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

func (sm *simulation) pathTo(s *recordstream.Stream) streamPath {
	if s.ForwardingGroupIndex == noIndex {
		return streamPath{s}
	}
	return append(sm.pathTo(&sm.streams[s.SourceStreamIndex]), s)
}

// fillWindowResults estimates the results of the groups with windows from a sample of sessions, to
// which it applies the stalls, losses and replays of the run.
func (sm *simulation) fillWindowResults(counts *tally.Counts) {
	for i, g := range sm.groups {
		if g.spec.Windows == nil {
			continue
		}
		t, random := windows.NewTally(g.spec.Windows, sm.spec.Duration), rng.New(sm.seed, "group/"+g.spec.Name, "windows")
		pathsByOrigin := make([][]streamPath, len(sm.streams)) // A failover stream has the origin of the stream that it replaces.
		for k := range g.streams {
			path := sm.pathTo(g.streams[k].Stream)
			pathsByOrigin[path[0].SourceStreamIndex] = append(pathsByOrigin[path[0].SourceStreamIndex], path)
		}
		for origin, paths := range pathsByOrigin {
			if slices.ContainsFunc(paths, func(p streamPath) bool { return len(sm.activeSpans(p[0])) > 0 }) {
				t.Estimate(sm.windowSource(g, &sm.streams[origin], paths, counts), &random)
			}
		}
		sm.estimateRegionChanges(g.spec, t, &random)
		counts.Groups[i].Windows = t.Counts()
	}
}

// estimateRegionChanges adds the sessions that change region to a group's results, unless the group
// receives the events of both regions or of neither.
func (sm *simulation) estimateRegionChanges(g *scenario.Group, t *windows.Tally, random *rng.Stream) {
	reaching := sm.spec.ProducersReaching(g)
	for i := range sm.spec.Producers {
		sessions := sm.spec.Producers[i].Sessions
		if sessions == nil || sessions.RegionChange == nil || slices.Contains(reaching, i) == slices.Contains(reaching, sessions.RegionChange.To) {
			continue
		}
		seen, p := windows.AfterMove, &sm.producers[i]
		if slices.Contains(reaching, i) {
			seen = windows.BeforeMove
		}
		moves := sessions.RegionChange.Share * p.generatedRecords(0, sim.Time(sm.spec.Duration)) / sessions.MeanEventCount()
		t.EstimateMoves(&windows.Source{Sessions: sessions, Duration: sm.spec.Duration, Generated: p.generatedRecords}, moves, seen, random)
	}
}

// activeSpans returns the periods in which a producer writes to a record stream.
func (sm *simulation) activeSpans(s *recordstream.Stream) []timespan.Span {
	if s.IsRerouted {
		return s.ActivePeriods
	}
	return []timespan.Span{{From: 0, To: sim.Time(sm.spec.Duration)}}
}

// windowSource describes the records of origin that reach a group on the given paths.
func (sm *simulation) windowSource(g *consumerGroup, origin *recordstream.Stream, paths []streamPath, counts *tally.Counts) *windows.Source {
	producer := &sm.producers[origin.ProducerIndex]
	source := &windows.Source{
		Sessions: producer.spec.Sessions, Duration: sm.spec.Duration, TimeOfStreamTime: sm.streamTimeClock(g),
		Generated: func(from, to sim.Time) float64 {
			return origin.FractionOfProducerRate * producer.generatedRecords(from, to)
		},
	}
	var reached []timespan.Span
	for _, path := range paths {
		active := sm.activeSpans(path[0])
		reached = append(reached, active...)
		for _, d := range sm.pathDisturbances(g, path) {
			for _, span := range timespan.Intersect([]timespan.Span{{From: d.From, To: d.To}}, active) {
				d.From, d.To = span.From, span.To
				source.Disturbances = append(source.Disturbances, d)
			}
		}
	}
	source.Disturbances = append(source.Disturbances, sm.untimedDisturbances(origin.ProducerIndex, &counts.Producers[origin.ProducerIndex].RecordCounts)...)
	for _, span := range timespan.Subtract([]timespan.Span{{From: 0, To: sim.Time(sm.spec.Duration)}}, timespan.Union(reached)) {
		source.Disturbances = append(source.Disturbances, disturbRecords(windows.Elsewhere, span, 1))
	}
	return source
}

// disturbRecords returns a disturbance of a share of the records of all sessions.
func disturbRecords(kind windows.DisturbanceKind, span timespan.Span, share float64) windows.Disturbance {
	return windows.Disturbance{Kind: kind, From: span.From, To: span.To, SessionShare: 1, RecordShare: min(1, share)}
}

// pathDisturbances returns everything that happens to the records on a path, including in the group
// at its end.
func (sm *simulation) pathDisturbances(g *consumerGroup, path streamPath) []windows.Disturbance {
	all := sm.producerDisturbances(path)
	for _, s := range path {
		all = append(all, sm.brokerDisturbances(s)...)
		if s.ForwardingGroupIndex != noIndex {
			f := sm.groups[s.ForwardingGroupIndex]
			all = slices.Concat(all, f.dropsAndReplays(windows.Repeat), sm.forwardingDelays(path, s),
				f.merger.delays(f, &sm.streams[s.SourceStreamIndex], sim.Time(sm.spec.Duration)))
		}
	}
	return slices.Concat(all, g.dropsAndReplays(windows.Replay), g.pendingAtEnd(sm.spec.Duration))
}

// brokerDisturbances returns the records of a stream that leader changes lose or write twice.
func (sm *simulation) brokerDisturbances(s *recordstream.Stream) (all []windows.Disturbance) {
	for i := range sm.partitionLosses {
		if l := &sm.partitionLosses[i]; l.stream == s {
			all = append(all, l.disturbance(windows.Loss, l.lost), l.disturbance(windows.Repeat, l.duplicated))
		}
	}
	return all
}

// producerDisturbances returns the records that the producer of a path drops or holds back.
func (sm *simulation) producerDisturbances(path streamPath) (all []windows.Disturbance) {
	s := path[0]
	for _, span := range s.DropPeriods {
		all = append(all, disturbRecords(windows.Loss, span, 1))
	}
	if e := sm.producers[s.ProducerIndex].crashEffects; e != nil {
		for _, c := range e.crashes {
			if generated := e.generatedRate.Integral(c.To) - e.generatedRate.Integral(c.From); generated > 0 {
				all = append(all, disturbRecords(windows.Loss, c.Span, 1-(e.survivingRate.Integral(c.To)-e.survivingRate.Integral(c.From))/generated))
			}
		}
	}
	position := 0.0 // Stalls that are recorded together belong to different partitions.
	for i := range sm.writeStalls {
		if x := &sm.writeStalls[i]; &sm.streams[x.streamIndex] == s && x.To > x.From {
			all = append(all, sm.stallDisturbances(path, x, position)...)
			position += x.recordFraction
		}
	}
	return all
}

// stallDisturbances returns the records that expire during a write stall, and those that are
// written when it ends. Producer instances find a new leader at different times. The first one to
// send its buffer advances stream time to the end of the stall, so the records of all other instances
// are out of order. If the leader stays, they all resume at once.
func (sm *simulation) stallDisturbances(path streamPath, x *streamStall, position float64) []windows.Disturbance {
	loadEnd, last := sm.loadAndRunEnd()
	lost := windows.Disturbance{Kind: windows.Loss, From: x.From, To: x.From, FirstPosition: position, SessionShare: min(1, x.recordFraction), RecordShare: 1}
	if x.kind != waitsInBuffer { // Transactions stall whole instances, which serve all sessions.
		lost.SessionShare, lost.RecordShare = 1, lost.SessionShare
	}
	if timeout := path[0].Config.DeliveryTimeout; x.kind == failsInTransaction {
		lost.To = x.stallsNewRecordsUntil
	} else if x.kind == waitsInBuffer && timeout != scenario.Forever {
		lost.To = max(x.From, min(x.stallsNewRecordsUntil, min(x.To, last).Add(-timeout)))
	}
	delayed := lost
	delayed.Kind, delayed.From, delayed.To, delayed.StreamTime = windows.Delay, lost.To, x.stallsNewRecordsUntil, fixedStreamTime(sim.Never)
	if x.To <= last {
		end := min(x.To, loadEnd) - 1
		delayed.StreamTime = fixedStreamTime(end)
		if !sm.hasOtherPunctualStream(path, max(x.From, end.Add(-metadataRefreshDelay))) {
			delayed.RecordShare *= 1 - 1/float64(sm.instancesWritingTo(path[0].TopicIndex, x.From))
			if x.keepsLeader {
				delayed.StreamTime = sm.interleavedStreamTime(path[0], x, end)
			}
		}
	}
	return []windows.Disturbance{lost, delayed}
}

// interleavedStreamTime returns the stream time at which a stalled record is processed if all producer
// instances resume at once. A broker handles one request per connection at a time (SocketServer mutes
// the channel until it has responded), and a request has one batch per partition, so the instances
// take turns. Each turn advances stream time by the longest time span that a full batch covers.
func (sm *simulation) interleavedStreamTime(s *recordstream.Stream, x *streamStall, end sim.Time) func(sim.Time, *rng.Stream) sim.Time {
	batchSeconds := func(s *recordstream.Stream) float64 {
		p, rate := &sm.spec.Producers[s.ProducerIndex], s.RecordsBetween(x.From, end)/end.Sub(x.From).Seconds()
		if rate > 0 && s.ForwardingGroupIndex == noIndex {
			return recordsPerFullBatch(p) * float64(p.Instances*s.PartitionCount()) / rate
		}
		return 0
	}
	own, longest := batchSeconds(s), 0.0
	if own == 0 {
		return fixedStreamTime(end)
	}
	for _, i := range sm.streamIndexesByTopic[s.TopicIndex] {
		longest = max(longest, batchSeconds(&sm.streams[i]))
	}
	return func(at sim.Time, _ *rng.Stream) sim.Time {
		turns := math.Ceil(at.Sub(x.From).Seconds() / own)
		return x.From.Add(timespan.Scale(time.Second, min(turns*longest, end.Sub(x.From).Seconds())))
	}
}

// instancesWritingTo returns the number of producer instances that write to a topic, at least 1.
func (sm *simulation) instancesWritingTo(topic int, at sim.Time) (n int) {
	for _, i := range sm.streamIndexesByTopic[topic] {
		if s := &sm.streams[i]; s.ForwardingGroupIndex == noIndex && s.IsActiveAt(at) {
			n += sm.spec.Producers[s.ProducerIndex].Instances
		}
	}
	return max(1, n)
}

// hasOtherPunctualStream reports whether a record stream outside a path writes fresh records to one
// of the path's topics at the given time, and so keeps stream time advancing.
func (sm *simulation) hasOtherPunctualStream(path streamPath, at sim.Time) bool {
	for _, s := range path {
		for _, i := range sm.streamIndexesByTopic[s.TopicIndex] {
			if other := &sm.streams[i]; other != s && sm.isPunctual(other, at) {
				return true
			}
		}
	}
	return false
}

// isPunctual reports whether a stream has records at the given time, and none of them is held up.
func (sm *simulation) isPunctual(s *recordstream.Stream, at sim.Time) bool {
	if s.ForwardingGroupIndex != noIndex {
		samples := sm.groups[s.ForwardingGroupIndex].forwardBacklog.samples
		next := sort.Search(len(samples), func(i int) bool { return samples[i].at > at })
		return (next == 0 || !samples[next-1].isLagging) && sm.isPunctual(&sm.streams[s.SourceStreamIndex], at)
	}
	return s.RateAt(at) > 0 && !slices.ContainsFunc(sm.writeStalls, func(x streamStall) bool {
		return x.From <= at && at < x.To && &sm.streams[x.streamIndex] == s
	})
}

// forwardingDelays returns the records that wait in the backlog of the group that writes s, with one
// disturbance for each period in which that group lags.
func (sm *simulation) forwardingDelays(path streamPath, s *recordstream.Stream) (all []windows.Disturbance) {
	g, input := sm.groups[s.ForwardingGroupIndex], &sm.streams[s.SourceStreamIndex]
	k := slices.IndexFunc(g.streams, func(c consumedStream) bool { return c.Stream == input })
	loadEnd := sim.Time(sm.spec.Duration)
	for samples := g.forwardBacklog.samples; len(samples) > 0 && k >= 0; {
		n := 1
		for n < len(samples) && samples[n-1].isLagging {
			n++
		}
		period := forwardingPeriod{samples: samples[:n], input: input, streamIndex: k}
		period.prepare(func(at sim.Time) bool { return sm.hasOtherPunctualStream(path, min(at, loadEnd-1)) })
		d := disturbRecords(windows.Delay, timespan.Span{From: samples[0].at, To: samples[n-1].at}, 1)
		d.StreamTime = func(at sim.Time, _ *rng.Stream) sim.Time { return period.streamTime(at, loadEnd) }
		all, samples = append(all, d), samples[n:]
	}
	return all
}

// A forwardingPeriod is a period in which a forwarding group lags. The group forwards its input in
// order, so its records are out of order only in relation to other streams.
type forwardingPeriod struct {
	samples     []backlogSample
	input       *recordstream.Stream
	streamIndex int       // index of input in the group's streams
	forwarded   []float64 // for each sample, the input records that the group has forwarded
	isOvertaken []bool    // for each sample, whether another stream advances stream time
}

func (p *forwardingPeriod) prepare(isOvertaken func(at sim.Time) bool) {
	done := 0.0
	for _, x := range p.samples {
		backlog := 0.0
		if x.isLagging {
			backlog = x.unforwardedByStream[p.streamIndex] - p.samples[0].unforwardedByStream[p.streamIndex]
		}
		done = max(done, p.input.RecordsBetween(0, x.at)-backlog)
		p.forwarded, p.isOvertaken = append(p.forwarded, done), append(p.isOvertaken, isOvertaken(x.at))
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
	return min(loadEnd, p.samples[i-1].at.Add(timespan.Scale(p.samples[i].at.Sub(p.samples[i-1].at), part)))
}

// inputBetween returns the number of records that reach the group's topics between two times.
func (g *consumerGroup) inputBetween(from, to sim.Time) (records float64) {
	for k := range g.streams {
		records += g.streams[k].recordsBetween(from, to)
	}
	return records
}

// dropsAndReplays returns the records that the group never processes, and those that it processes
// twice, as disturbances of the kind replayKind. The numbers equal those of the group's record counts.
func (g *consumerGroup) dropsAndReplays(replayKind windows.DisturbanceKind) []windows.Disturbance {
	dropped, replayed := 0.0, 0.0
	for _, e := range g.unprocessedCountsByStream {
		dropped += e.skipped + e.deleted
	}
	for _, n := range g.metrics.duplicatesByTopic {
		replayed += n
	}
	convert := func(kind windows.DisturbanceKind, h *recordHistogram, records float64) []windows.Disturbance {
		switch {
		case records <= backlog.Epsilon:
			return nil
		case h.total == 0: // Records whose processing fails are spread over the whole run.
			return []windows.Disturbance{disturbRecords(kind, timespan.Span{From: 0, To: g.now}, records/max(records, g.inputBetween(0, g.now)))}
		}
		return h.disturbances(kind, records/h.total, g.inputBetween)
	}
	return append(convert(windows.Loss, g.metrics.droppedRecords, dropped), convert(replayKind, g.metrics.replayedRecords, replayed)...)
}

// pendingAtEnd returns the records that are still in the group's backlog when the run ends.
func (g *consumerGroup) pendingAtEnd(duration time.Duration) []windows.Disturbance {
	pending := 0.0
	for _, e := range g.unprocessedCountsByStream {
		pending += e.pending
	}
	from := max(0, g.now.Add(-g.metrics.previousStepLag.oldestRecordAge))
	if pending < 1 || from >= sim.Time(duration) {
		return nil
	}
	share := pending / max(pending, g.inputBetween(from, g.now))
	return []windows.Disturbance{{Kind: windows.Delay, From: from, To: g.now, SessionShare: share, RecordShare: 1, StreamTime: fixedStreamTime(sim.Never)}}
}

// untimedDisturbances returns the lost records of a producer that no stall, crash or leader change
// accounts for, such as oversized records and those that a quota makes it drop. They are spread over
// the whole run.
func (sm *simulation) untimedDisturbances(producer int, c *tally.RecordCounts) []windows.Disturbance {
	const tolerance = 0.05 // fraction by which the timed losses may fall short of the record counts
	timed := 0.0
	for i := range sm.streams {
		s := &sm.streams[i]
		if s.ProducerIndex != producer {
			continue
		}
		all := sm.brokerDisturbances(s)
		if s.ForwardingGroupIndex == noIndex {
			all = append(all, sm.producerDisturbances(streamPath{s})...)
		}
		for _, d := range slices.DeleteFunc(all, func(d windows.Disturbance) bool { return d.Kind != windows.Loss }) {
			for _, span := range timespan.Intersect([]timespan.Span{{From: d.From, To: d.To}}, sm.activeSpans(s)) {
				timed += float64(d.SessionShare * d.RecordShare * s.FractionOfProducerRate * sm.producers[producer].generatedRecords(span.From, span.To))
			}
		}
	}
	rest := float64(c.LostAcked+c.LostUnconfirmed+c.LostExpired+c.LostToFullBuffer+c.LostToClientCrash) - timed
	if rest < 1+float64(tolerance*timed) {
		return nil
	}
	return []windows.Disturbance{disturbRecords(windows.Loss, timespan.Span{From: 0, To: sim.Time(sm.spec.Duration)}, rest/float64(c.Generated))}
}

// streamTimeClock returns a function that gives the time at which a group's stream time reaches a
// value. A partition must receive a record of that time, which takes 1/rate on average, and the
// group must have worked through its lag.
func (sm *simulation) streamTimeClock(g *consumerGroup) func(sim.Time) sim.Time {
	step, series := sim.Time(g.metrics.timeSeriesInterval), g.metrics.lagSeries
	reached := make([]sim.Time, len(series)) // stream time of the slowest partition at each point
	for i := range series {
		reached[i] = max(reached[max(0, i-1)], (sim.Time(i) * step).Add(-series[i].oldestRecordAge))
	}
	return func(streamTime sim.Time) sim.Time {
		rate := g.inputBetween(streamTime, streamTime.Add(time.Second)) / float64(len(g.partitions))
		if rate <= backlog.Epsilon || 1/rate >= (sm.spec.Duration-time.Duration(streamTime)).Seconds() {
			return sim.Never
		}
		at := streamTime.Add(timespan.Scale(time.Second, 1/rate))
		i, _ := slices.BinarySearch(reached, at)
		if i == len(series) {
			return sim.Never
		}
		return at.Add(series[i].oldestRecordAge)
	}
}
