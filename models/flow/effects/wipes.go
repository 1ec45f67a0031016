package effects

import (
	"maps"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/result"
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

// scaledToWipedLog corrects the losses of a stream if its partition is wiped. A sample fills the log at the current
// rate, and has no earlier wipe.
func (log *Log) scaledToWipedLog(s *recordstream.Stream, p int32, times LossTimes, own RecordLosses) RecordLosses {
	sampled := s.RateAt(times.Start) * times.WipedLogAge.Seconds()
	if sampled == 0 {
		return own
	}

	from := times.Start.Add(-times.WipedLogAge)
	if previous, found := log.lastWipes[p]; found {
		from = max(from, previous)
	}
	beforeRun := float64(s.TypicalRate * max(0, -from.Sub(0).Seconds()))
	factor := (beforeRun + s.RecordsBetween(max(0, from), times.Start)) / sampled

	own.Truncated *= factor
	if !log.isRead(s) { // Otherwise only recent records are lost before being read.
		own.LostAcked *= factor
		own.LostUnconfirmed *= factor
	}
	own.Truncated = max(own.Truncated, own.LostAcked)
	return own
}

func (log *Log) isRead(s *recordstream.Stream) bool {
	reads := func(g scenario.Group) bool { return slices.Contains(g.Topics, s.TopicIndex) }
	return slices.ContainsFunc(log.Spec.Groups, reads)
}
