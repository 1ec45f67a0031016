package consumers

import (
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
)

// A consumedStream is a record stream (one producer's records for one topic) as seen by a consumer
// group that reads it.
type consumedStream struct {
	*recordstream.Stream
	groupTopicIndex  int       // index of the topic in the group's list of topics
	abortedFraction  float64   // share of records in aborted transactions, which the group skips
	usualFractions   []float64 // share of each partition without steering; nil unless the topic gains partitions
	currentFractions []float64 // share of each partition at the group's time; nil until one changes

	gain    *recordstream.Gain             // nil unless the partitioner moves records at the group's time
	steered []recordstream.SteeredArrivals // nil until it is needed
}

// unabortedRecordsBetween returns how many records the group receives from the record stream between two
// times.
func (s consumedStream) unabortedRecordsBetween(from, to sim.Time) float64 {
	return (1 - s.abortedFraction) * s.Stream.RecordsBetween(from, to)
}

// unabortedRateAt returns how many records per second the group receives from the record stream.
func (s consumedStream) unabortedRateAt(at sim.Time) float64 {
	return (1 - s.abortedFraction) * s.Stream.RateAt(at)
}

// peakRate returns an upper bound on the records per second that the group receives from the record
// stream between two times.
func (s consumedStream) peakRate(from, to sim.Time) float64 {
	return (1 - s.abortedFraction) * s.Stream.PeakRate(from, to)
}

// recordsBetween returns the number of records that arrive for the group between two times.
func (g *group) recordsBetween(from, to sim.Time) (sum float64) {
	for k := range g.streams {
		sum += g.streams[k].unabortedRecordsBetween(from, to)
	}
	return sum
}

// currentFractionOfPartition returns the fraction of the record stream that goes to a partition at
// the group's current time.
func (s *consumedStream) currentFractionOfPartition(partition int) float64 {
	if s.currentFractions != nil {
		return s.currentFractions[partition]
	}
	return s.usualFractionOfPartition(partition)
}

// usualFractionOfPartition is like currentFractionOfPartition, if no records are moved.
func (s *consumedStream) usualFractionOfPartition(partition int) float64 {
	if s.usualFractions != nil {
		return s.usualFractions[partition]
	}
	return s.Stream.RecordFractionOfPartition(partition)
}

func (s *consumedStream) steeredArrivals() []recordstream.SteeredArrivals {
	if s.steered == nil {
		s.steered = s.SteeredArrivals()
	}
	return s.steered
}

// logEnd returns how many of the stream's records the group can have read from a partition by the given time. total
// is that number for all partitions.
func (s *consumedStream) logEnd(partition int, at sim.Time, total float64) float64 {
	moved := recordstream.MovedRecords(s.steeredArrivals(), partition, at)
	if s.Partitioning() != nil {
		return (1 - s.abortedFraction) * (s.RecordsInPartition(partition, at) + moved)
	}
	return float64(s.usualFractionOfPartition(partition)*total) + float64((1-s.abortedFraction)*moved)
}

// isEven reports whether all partitions have received the same share of the stream so far.
func (s *consumedStream) isEven() bool {
	return s.PartitionFractions() == nil && s.currentFractions == nil
}

// meanRecordSize returns the mean size in bytes of the records that the group receives during the
// run. The result is exact if all records have the same size.
func (g *group) meanRecordSize() float64 {
	size := 1.0
	records := 0.0
	more := 0.0
	for k := range g.streams {
		s := &g.streams[k]
		if k == 0 {
			size = max(size, float64(s.MeanRecordBytes))
		}
		n := s.unabortedRecordsBetween(0, s.RateCurve().End())
		records += n
		more += n * (float64(s.MeanRecordBytes) - size)
	}
	return max(1, size+more/max(records, 1))
}

// partitionRateAt returns how many records per second arrive in a partition.
func (g *group) partitionRateAt(x *groupPartition, at sim.Time) (rate float64) {
	for k := range g.streams {
		if s := &g.streams[k]; s.groupTopicIndex == x.topicIndex {
			rate += float64(s.currentFractionOfPartition(x.partitionNumber) * s.unabortedRateAt(at))
		}
	}
	return rate
}

// partitionArrivals returns the number of records that arrive in a partition during a period.
func (g *group) partitionArrivals(x *groupPartition, period timespan.Span) (records float64) {
	for k := 0; k < len(g.streams) && period.From < period.To; k++ {
		if s := &g.streams[k]; s.groupTopicIndex == x.topicIndex {
			records += s.currentFractionOfPartition(x.partitionNumber) *
				s.unabortedRecordsBetween(period.From, period.To)
		}
	}
	return records
}
