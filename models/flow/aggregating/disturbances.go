package aggregating

import (
	"math"
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/aggregation"
	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/eventtime"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// pathDisturbances returns everything that happens to the records on a path, including in the group
// at its end.
func (st *Stage) pathDisturbances(g consumers.Outcome, path streamPath) []aggregation.Disturbance {
	all := st.producerDisturbances(path)
	for _, s := range path {
		if s.ForwardingGroupIndex != setup.NoIndex &&
			st.Spec.Groups[s.ForwardingGroupIndex].IgnoresUpstreamDuplicates() {
			all = slices.DeleteFunc(all, func(d aggregation.Disturbance) bool { return d.Kind == aggregation.Repeat })
		}
		all = append(all, st.brokerDisturbances(s)...)
		if s.ForwardingGroupIndex != setup.NoIndex {
			forwarder := st.Consumers.Outcome(s.ForwardingGroupIndex)
			overtaken := forwarder.OvertakenRecords(&st.Streams[s.SourceStreamIndex], sim.Time(st.Spec.Duration))
			all = slices.Concat(
				all,
				forwarder.DropsAndReplays(aggregation.Repeat),
				st.forwardingDelays(path, s),
				overtaken,
			)
		}
	}
	return slices.Concat(all, g.DropsAndReplays(aggregation.Replay), g.PendingAtEnd(st.Spec.Duration))
}

// brokerDisturbances returns the records of a stream that leader changes lose or write twice.
func (st *Stage) brokerDisturbances(s *recordstream.Stream) (all []aggregation.Disturbance) {
	for i := range st.Effects.PartitionLosses() {
		if l := &st.Effects.PartitionLosses()[i]; l.Stream == s {
			all = append(all, l.Disturbance(aggregation.Loss, l.Lost), l.Disturbance(aggregation.Repeat, l.Duplicated))
		}
	}
	return all
}

// producerDisturbances returns the records that the producer of a path drops or holds back.
func (st *Stage) producerDisturbances(path streamPath) (all []aggregation.Disturbance) {
	s := path[0]
	for _, span := range s.DropPeriods {
		all = append(all, eventtime.DisturbRecords(aggregation.Loss, span, 1))
	}
	for _, x := range st.Producers.Outcome(s.ProducerIndex).CrashLosses() {
		all = append(all, eventtime.DisturbRecords(aggregation.Loss, x.Span, x.RecordFraction))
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
func (st *Stage) stallDisturbances(
	path streamPath,
	x *effects.StreamStall,
	position float64,
) []aggregation.Disturbance {
	loadEnd, last := st.LoadAndRunEnd()
	lost := aggregation.Disturbance{
		Kind:          aggregation.Loss,
		From:          x.From,
		To:            x.From,
		FirstPosition: position,
		SessionShare:  min(1, x.RecordFraction),
		RecordShare:   1,
	}
	// Transactions stall whole instances, which serve all sessions.
	if x.Kind == effects.WaitsForCommit || x.Kind == effects.FailsInTransaction {
		lost.SessionShare, lost.RecordShare = 1, lost.SessionShare
	}
	timeout := path[0].Config.DeliveryTimeout
	if x.Kind.Fails() {
		lost.To = x.StallsNewRecordsUntil
	} else if x.Kind == effects.WaitsInBuffer && timeout != scenario.Forever {
		lost.To = max(x.From, min(x.StallsNewRecordsUntil, min(x.To, last).Add(-timeout)))
	}
	delayed := lost
	delayed.Kind = aggregation.Delay
	delayed.From = lost.To
	delayed.To = x.StallsNewRecordsUntil
	delayed.StreamTime = eventtime.FixedStreamTime(sim.Never)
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
	return []aggregation.Disturbance{lost, delayed}
}

// interleavedStreamTime returns the stream time at which a stalled record is processed if all producer
// instances resume at once. A broker handles one request per connection at a time (SocketServer mutes
// the channel until it has responded), and a request has one batch per partition, so the instances
// take turns. Each turn advances stream time by the longest time span that a full batch covers.
func (st *Stage) interleavedStreamTime(
	s *recordstream.Stream, x *effects.StreamStall, end sim.Time,
) func(sim.Time, *rng.Stream) sim.Time {
	batchSeconds := func(s *recordstream.Stream) float64 {
		p := &st.Spec.Producers[s.ProducerIndex]
		rate := s.RecordsBetween(x.From, end) / end.Sub(x.From).Seconds()
		if rate > 0 && s.ForwardingGroupIndex == setup.NoIndex {
			return setup.RecordsPerFullBatch(p) * float64(p.Instances*s.PartitionCount()) / rate
		}
		return 0
	}
	own := batchSeconds(s)
	longest := 0.0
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
		samples := st.Consumers.Outcome(s.ForwardingGroupIndex).ForwardBacklog()
		next := sort.Search(len(samples), func(i int) bool { return samples[i].At > at })
		return (next == 0 || !samples[next-1].IsLagging) && st.isPunctual(&st.Streams[s.SourceStreamIndex], at)
	}
	return s.RateAt(at) > 0 && !slices.ContainsFunc(st.Effects.WriteStalls(), func(x effects.StreamStall) bool {
		return x.From <= at && at < x.To && &st.Streams[x.StreamIndex] == s
	})
}

// untimedDisturbances returns the lost records of a producer that no stall, crash or leader change
// accounts for, such as oversized records and those that a quota makes it drop. They are spread over
// the whole run.
func (st *Stage) untimedDisturbances(producer int, c *tally.RecordCounts) []aggregation.Disturbance {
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
		for _, d := range slices.DeleteFunc(all, func(d aggregation.Disturbance) bool { return d.Kind != aggregation.Loss }) {
			for _, span := range timespan.Intersect([]timespan.Span{{From: d.From, To: d.To}}, st.activeSpans(s)) {
				generated := st.Producers.Outcome(producer).GeneratedRecords(span.From, span.To)
				timed += float64(d.SessionShare * d.RecordShare * s.FractionOfProducerRate * generated)
			}
		}
	}
	rest := float64(c.LostAcked+c.LostUnconfirmed+c.LostExpired+c.LostToFullBuffer+c.LostToClientCrash) - timed
	if rest < 1+float64(tolerance*timed) {
		return nil
	}
	return []aggregation.Disturbance{
		eventtime.DisturbRecords(aggregation.Loss, timespan.Span{From: 0, To: sim.Time(st.Spec.Duration)},
			rest/float64(c.Generated)),
	}
}
