package effects

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/overlap"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// withoutCountedCopies returns the losses of a stream in one partition, without the records that another log of their
// pipeline has lost too.
func (log *Log) withoutCountedCopies(
	s *recordstream.Stream, partition int, times LossTimes, own RecordLosses,
) RecordLosses {
	forwards := func(g scenario.Group) bool { return g.Forward != nil }
	if own.Truncated == 0 || !slices.ContainsFunc(log.Spec.Groups, forwards) {
		return own
	}

	// The rate varies, so the origin's records serve as the clock, one for each second.
	origin := log.OriginalStreamOf(s)
	end := max(times.Start, times.LastRead)
	now := origin.RecordsBetween(0, end)
	rate := s.RecordsBetween(0, end) / now
	share := s.RecordFractionOfPartition(partition)
	if now == 0 || rate == 0 {
		return own
	}

	removal := overlap.Removal{
		Log: overlap.Log{
			ID:         s,
			Partitions: s.PartitionCount(),
			Rate:       rate,
			HasKeys:    log.Spec.Producers[s.ProducerIndex].Keys.Count > 0,
			IsRead:     log.isRead(s),
		},
		Partition: partition,
		Share:     share,
		End:       now,
		Loss:      overlap.Loss{Truncated: own.Truncated / (share * rate), Unread: own.LostAcked / (share * rate)},
	}
	distinct := log.removals.Add(origin, removal)

	own.Truncated *= distinct.Truncated / removal.Truncated
	if removal.Unread > 0 {
		own.LostAcked *= distinct.Unread / removal.Unread
	}
	return own
}
