package effects

import (
	"maps"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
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
	if !log.isRead(s) { // Otherwise only recent records are lost before being read.
		scale(&o.LostAcked, &ways.LostAcked)
		o.LostUnconfirmed *= factor
	}
	o.Truncated = max(o.Truncated, o.LostAcked)
	return o, ways
}

// wipedOverSampled returns a stream's records in a wiped partition, as a multiple of those in the sample. A sample fills
// the log at the current rate, and has no earlier wipe. Without a wipe, the result is 1.
func (log *Log) wipedOverSampled(s *recordstream.Stream, p int32, times LossTimes) float64 {
	sampled := s.RateAt(times.Start) * times.WipedLogAge.Seconds()
	if sampled == 0 {
		return 1
	}

	from := times.Start.Add(-times.WipedLogAge)
	if previous, found := log.lastWipes[p]; found {
		from = max(from, previous)
	}
	beforeRun := float64(s.TypicalRate * max(0, -from.Sub(0).Seconds()))
	return (beforeRun + s.RecordsBetween(max(0, from), times.Start)) / sampled
}

func (log *Log) isRead(s *recordstream.Stream) bool {
	reads := func(g scenario.Group) bool { return slices.Contains(g.Topics, s.TopicIndex) }
	return slices.ContainsFunc(log.Spec.Groups, reads)
}
