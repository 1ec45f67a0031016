package effects

import (
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// NoteWipe notes that a partition has lost its log with a disk. It must follow the losses of that incident.
func (log *Log) NoteWipe(p int32, at sim.Time) { log.lastWipes[p] = at }

// WipedPartitions returns each partition of NoteWipe once.
func (log *Log) WipedPartitions() (wiped []result.TopicPartition) {
	for _, p := range slices.Sorted(maps.Keys(log.lastWipes)) {
		topic, number := log.Cluster.TopicOf(p)
		wiped = append(wiped, result.TopicPartition{Topic: topic, Number: number})
	}
	return wiped
}

// scaledToWipedLog corrects the losses of a stream if its partition is wiped. ways must add up to those losses.
func (log *Log) scaledToWipedLog(
	s *recordstream.Stream, p int32, times LossTimes, o RecordLosses, ways way.Writes,
) (RecordLosses, way.Writes) {
	factor := log.wipedOverSampled(s, p, times)
	if factor == 1 {
		return o, ways
	}

	scale := func(total *float64, counts *way.Counts) {
		*counts = slices.Clone(*counts)
		for i := range *counts {
			if x := &(*counts)[i]; x.Way != way.UnreplicatedTail { // The tail was written at the current rate.
				*total = max(0, *total+float64(x.Records*(factor-1)))
				x.Records *= factor
			}
		}
	}
	scale(&o.Truncated, &ways.Truncated)
	if !log.IsConsumed(s.TopicIndex) { // Otherwise only recent records are lost before being read.
		scale(&o.LostAcked, &ways.LostAcked)
		o.LostUnconfirmed *= factor
	}
	o.Truncated = max(o.Truncated, o.LostAcked)
	return o, ways
}

// wipedOverSampled returns a stream's records in a wiped partition, as a multiple of those in the sample. A sample fills
// the log at the current rate, and has no earlier wipe and no retention.bytes.
// Without a wipe, the result is 1.
func (log *Log) wipedOverSampled(s *recordstream.Stream, p int32, times LossTimes) float64 {
	sampled := s.RateAt(times.Start) * times.WipedLogAge.Seconds()
	if sampled == 0 {
		return 1
	}

	from := times.Start.Add(-times.WipedLogAge)
	if previous, found := log.lastWipes[p]; found {
		from = max(from, previous)
	}
	from = log.oldestWithinSizeLimit(p, from, times.Start)
	return recordsSince(s, from, times.Start) / sampled
}

// oldestWithinSizeLimit returns the time of the oldest record since from that retention.bytes leaves in a partition.
func (log *Log) oldestWithinSizeLimit(p int32, from, at sim.Time) sim.Time {
	topic, number := log.Cluster.TopicOf(p)
	age := at.Sub(from)
	if age <= 0 || log.Spec.Topics[topic].Config.RetentionBytes == scenario.Unbounded {
		return from
	}

	bytesSince := func(start sim.Time) (bytes float64) {
		for _, i := range log.StreamIndexesByTopic[topic] {
			s := &log.Streams[i]
			bytes += float64(
				recordsSince(s, start, at) * s.RecordFractionOfPartition(number) * float64(s.MeanRecordBytes),
			)
		}
		return bytes
	}
	retained := log.Spec.RetainedBytes(topic, bytesSince(from)/age.Seconds(), age, setup.MeanRetentionExcess)

	after := func(millis int) sim.Time { return from.Add(time.Duration(millis) * time.Millisecond) }
	return after(sort.Search(int(age.Milliseconds()), func(i int) bool { return bytesSince(after(i)) <= retained }))
}

// recordsSince returns the records that a stream writes between two times, of which the first may be before the run.
func recordsSince(s *recordstream.Stream, from, to sim.Time) float64 {
	beforeRun := float64(s.TypicalRate * max(0, -from.Sub(0).Seconds()))
	return beforeRun + s.RecordsBetween(max(0, from), to)
}
