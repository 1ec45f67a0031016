package effects

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/aggregation"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// RecordLosses counts the effects of incidents on a producer's records for one topic.
type RecordLosses struct {
	LostAcked, Truncated, WrittenButReportedFailed, Duplicated, LostUnconfirmed float64
	// records that their producer counts as expired
	ExpiredButWritten float64
	// those of ExpiredButWritten that are above the high watermark when the run ends
	NeverRead float64
}

// LossTimes are the times of an incident that determine which records a partition can lose.
type LossTimes struct {
	Start, LastWrite sim.Time
	LastRead         sim.Time // when the leader that has the truncated records fails
	// WipedLogAge is the age of the log in the incident's sample, or 0 unless the log is lost with a disk.
	WipedLogAge time.Duration
}

// DistributeLosses divides the records that an incident loses in one partition among the
// partition's producers. If only some producers have settings that allow acknowledged records to be
// lost, those losses go to them alone: safe has an entry for each stream of the topic, and is true
// for those of the others. No stream loses more records than it has written to the partition.
// ways is as in AddLosses.
func (log *Log) DistributeLosses(p int32, safe []bool, times LossTimes, o RecordLosses, ways way.Writes) {
	if o == (RecordLosses{}) {
		return
	}
	at := times.Start
	topic, number := log.Cluster.TopicOf(p)
	sum, unsafeRate := log.writeRates(topic, number, safe, at)
	if sum == 0 {
		return
	}
	retryingRate := log.rateOfRetriedWrites(topic, number, at, ways.Duplicated)
	for k, i := range log.StreamIndexesByTopic[topic] {
		s := &log.Streams[i]
		share := s.RecordFractionOfPartition(number)
		writes := share * s.RateAt(at)
		part := writes / sum
		lossFraction := writes / sum
		if unsafeRate > 0 {
			lossFraction = writes / unsafeRate
			if safe[k] {
				lossFraction = 0
			}
		}
		o, ways := log.scaledToWipedLog(s, p, times, o, ways)

		// Cap the loss at the records in the partition's log, which the batch model may exceed.
		available := share * (s.RecordsBetween(0, times.LastWrite) + s.RateAt(at)*log.PriorUptime.Seconds())
		if lossFraction*o.LostAcked > available {
			lossFraction = available / o.LostAcked
			part = min(part, lossFraction)
		}
		own := RecordLosses{
			LostAcked:                lossFraction * o.LostAcked,
			Truncated:                lossFraction * o.Truncated,
			WrittenButReportedFailed: part * o.WrittenButReportedFailed,
			ExpiredButWritten:        float64(part * o.ExpiredButWritten),
			NeverRead:                float64(part * o.NeverRead),
			Duplicated:               float64(part * o.Duplicated),
		}
		if retryingRate > 0 && retryingRate < sum {
			own.Duplicated = o.Duplicated * writes / retryingRate
			if !mayWriteTwice(s) {
				own.Duplicated = 0
			}
		}
		if log.IsRelayed(s) {
			log.relayFailedRecordsAgain(s, &own, at)
		}

		distinct := log.withoutCountedCopies(s, number, times, own)
		log.addToStream(s, own, ways)
		log.addToOrigin(s, distinct, ways)
		log.noteTruncation(number, Truncation{
			Stream: s, At: at, LastRead: times.LastRead, RecordFraction: share,
			Truncated: own.Truncated, Distinct: distinct.Truncated, Lost: own.LostAcked,
		})
		log.notePartitionLoss(PartitionLoss{s, number, at, own.LostAcked, own.Duplicated})
	}
}

// writeRates returns the records per second that all streams write to a partition, and the part of
// the streams that are not safe.
func (log *Log) writeRates(topic, number int, safe []bool, at sim.Time) (sum, unsafeRate float64) {
	for k, i := range log.StreamIndexesByTopic[topic] {
		writes := log.Streams[i].RecordFractionOfPartition(number) * log.Streams[i].RateAt(at)
		sum += writes
		if !safe[k] {
			unsafeRate += writes
		}
	}
	return sum, unsafeRate
}

// relayFailedRecordsAgain turns the records of an outbox that failed although they were written into duplicates. There
// are none if the failure aborts their transaction, or if the run ends before they can be sent again.
func (log *Log) relayFailedRecordsAgain(s *recordstream.Stream, own *RecordLosses, at sim.Time) {
	if !s.Config.Transactional {
		again := RecordLosses{Duplicated: own.WrittenButReportedFailed + own.ExpiredButWritten - own.NeverRead}
		log.AddLosses(s, again, way.Writes{Duplicated: way.Of(way.RelayedAgain, 1, at.Sub(0))})
	}
	own.WrittenButReportedFailed = 0
	own.ExpiredButWritten = 0
	own.NeverRead = 0
}

// rateOfRetriedWrites returns the records/s that producers without idempotence write to a partition, if only they can
// have caused the given duplicates. Otherwise it returns 0.
func (log *Log) rateOfRetriedWrites(topic, partition int, at sim.Time, duplicates way.Counts) (rate float64) {
	if len(duplicates) == 0 ||
		slices.ContainsFunc(duplicates, func(x way.Count) bool { return x.Way == way.SentAgainDespiteIdempotence }) {
		return 0
	}
	for _, i := range log.StreamIndexesByTopic[topic] {
		if s := &log.Streams[i]; mayWriteTwice(s) {
			rate += float64(s.RecordFractionOfPartition(partition) * s.RateAt(at))
		}
	}
	return rate
}

func mayWriteTwice(s *recordstream.Stream) bool {
	return !s.Config.Idempotence && s.Config.Acks != scenario.AcksNone
}

// DistributeUnconfirmedLosses divides a partition's lost records among the producers that write to
// it with acks=0.
func (log *Log) DistributeUnconfirmedLosses(p int32, times LossTimes, records float64, ways way.Counts) {
	if records == 0 {
		return
	}
	at := times.Start
	topic, number := log.Cluster.TopicOf(p)
	rates := make([]float64, len(log.StreamIndexesByTopic[topic]))
	total := 0.0
	for k, i := range log.StreamIndexesByTopic[topic] {
		if s := &log.Streams[i]; s.Config.Acks == scenario.AcksNone {
			rates[k] = s.RecordFractionOfPartition(number) * s.RateAt(at)
			total += rates[k]
		}
	}
	for k, i := range log.StreamIndexesByTopic[topic] {
		if rates[k] > 0 {
			s := &log.Streams[i]
			own := RecordLosses{LostUnconfirmed: records * rates[k] / total}
			own, _ = log.scaledToWipedLog(s, p, times, own, way.Writes{})
			log.AddLosses(s, own, way.Writes{LostUnconfirmed: ways})
			log.notePartitionLoss(PartitionLoss{Stream: s, partitionNumber: number, at: at, Lost: own.LostUnconfirmed})
		}
	}
}

// AddLosses adds to the counts of one stream. Unlike DistributeLosses, it records no time or partition.
// The lost, truncated and duplicated records are divided among ways in the given proportions.
func (log *Log) AddLosses(s *recordstream.Stream, more RecordLosses, ways way.Writes) {
	log.addToStream(s, more, ways)
	log.addToOrigin(s, more, ways)
}

// divide returns the records of more, divided among ways in the given proportions.
func (log *Log) divide(s *recordstream.Stream, more RecordLosses, ways way.Writes) way.Writes {
	ways = way.Writes{
		LostAcked:       ways.LostAcked.ScaledTo(more.LostAcked),
		LostUnconfirmed: ways.LostUnconfirmed.ScaledTo(more.LostUnconfirmed),
		Truncated:       ways.Truncated.ScaledTo(more.Truncated),
		Duplicated:      ways.Duplicated.ScaledTo(more.Duplicated),
	}
	for i := 0; i < len(ways.Duplicated) && s.ForwardingGroupIndex != setup.NoIndex; i++ {
		ways.Duplicated[i].Where = log.Spec.Groups[s.ForwardingGroupIndex].Name
	}
	return ways
}

// addToStream adds to the result of WritesOf.
func (log *Log) addToStream(s *recordstream.Stream, more RecordLosses, ways way.Writes) {
	ways = log.divide(s, more, ways)
	keepsTimes := len(log.StandbyGroups) > 0

	ofStream := log.writesByStream[s]
	ofStream.LostAcked.Note(keepsTimes, ways.LostAcked...)
	ofStream.LostUnconfirmed.Note(keepsTimes, ways.LostUnconfirmed...)
	ofStream.Duplicated.Note(keepsTimes, ways.Duplicated...)
	log.writesByStream[s] = ofStream
}

// addToOrigin adds to the results of Losses and LossWays.
func (log *Log) addToOrigin(s *recordstream.Stream, more RecordLosses, ways way.Writes) {
	ways = log.divide(s, more, ways)
	w := log.lossWays.Of(log.Scenario, s)
	w.LostAcked.Merge(ways.LostAcked)
	w.LostUnconfirmed.Merge(ways.LostUnconfirmed)
	w.Truncated.Merge(ways.Truncated)
	w.Duplicated.Merge(ways.Duplicated)

	l := log.losses.Of(log.Scenario, s)
	l.LostAcked += more.LostAcked
	l.Truncated += more.Truncated
	l.WrittenButReportedFailed += more.WrittenButReportedFailed
	l.LostUnconfirmed += more.LostUnconfirmed
	l.ExpiredButWritten += more.ExpiredButWritten
	l.NeverRead += more.NeverRead
	l.Duplicated += more.Duplicated
}

// Losses returns the records that were lost, truncated or duplicated, by producer and topic.
func (log *Log) Losses() setup.ByProducerTopic[RecordLosses] { return log.losses }

// LossWays returns how the records of Losses were lost, truncated or duplicated.
func (log *Log) LossWays() setup.ByProducerTopic[way.Writes] { return log.lossWays }

// StreamWrites is the part of LossWays that belongs to one record stream.
type StreamWrites struct{ LostAcked, LostUnconfirmed, Duplicated History }

// WritesOf returns the lost and duplicated records of one record stream of the run.
func (log *Log) WritesOf(s *recordstream.Stream) StreamWrites { return log.writesByStream[s] }

// A Resend holds records that the relay of an outbox has written to one cluster, and sends again to another. They are
// duplicates only where their first copies arrive too, so Losses does not include them.
type Resend struct {
	From, To *recordstream.Stream
	Sent     timespan.Span // when the first copies were written
	Records  float64       // all or a part of those that From has in that period
	At       sim.Time
}

// AddResend records that a relay sends records again to another cluster.
func (log *Log) AddResend(r Resend) { log.resends = append(log.resends, r) }

// Resends returns the records that relays have sent again to another cluster.
func (log *Log) Resends() []Resend { return log.resends }

// A Truncation holds the acknowledged records of a record stream that one incident removes from the
// end of the logs. The sampled incident has no backlog, so it counts most of them as already read.
type Truncation struct {
	Stream          *recordstream.Stream
	At, LastRead    sim.Time        // see LossTimes
	RecordFraction  float64         // share of the stream's records that go to the truncated partitions
	Truncated, Lost float64         // Lost is the part that the sampled incident counts as lost
	Distinct        float64         // the part of Truncated that no other log has lost before
	Unfetched       float64         // the stream's records that the slowest group had yet to fetch from those partitions
	ByPartition     map[int]float64 // truncated records by partition number
}

// noteTruncation adds the truncation of one partition to that of its incident and record stream.
func (log *Log) noteTruncation(partition int, t Truncation) {
	if t.Truncated <= t.Lost {
		return
	}
	for i := len(log.truncations) - 1; i >= 0 && log.truncations[i].At == t.At; i-- {
		if x := &log.truncations[i]; x.Stream == t.Stream && x.LastRead == t.LastRead {
			x.RecordFraction += t.RecordFraction
			x.Truncated += t.Truncated
			x.Distinct += t.Distinct
			x.Lost += t.Lost
			x.ByPartition[partition] += t.Truncated
			return
		}
	}
	t.ByPartition = map[int]float64{partition: t.Truncated}
	log.truncations = append(log.truncations, t)
}

// NoteUnfetched raises Unfetched to the records that a group had not fetched.
func (t *Truncation) NoteUnfetched(records float64) { t.Unfetched = max(t.Unfetched, records) }

// ExtraLoss returns how many records a group loses in addition to Lost, if it had not fetched the
// given records from the truncated partitions. Both the truncated and the unfetched records are the
// newest of their partitions, so the smaller number is lost.
func (t *Truncation) ExtraLoss(unfetched float64) float64 {
	return max(0, min(t.Truncated, unfetched)-t.Lost)
}

// Truncations returns the acknowledged records that incidents removed from the logs.
func (log *Log) Truncations() []Truncation { return log.truncations }

// A PartitionLoss holds the records of a record stream that one incident loses, or writes twice, in
// one partition.
type PartitionLoss struct {
	Stream           *recordstream.Stream
	partitionNumber  int
	at               sim.Time
	Lost, Duplicated float64
}

// Disturbance returns the disturbance of the given number of consecutive records around the
// incident.
func (l *PartitionLoss) Disturbance(kind aggregation.DisturbanceKind, records float64) aggregation.Disturbance {
	share := l.Stream.RecordFractionOfPartition(l.partitionNumber)
	d := aggregation.Disturbance{
		Kind: kind, FirstPosition: float64(l.partitionNumber) / float64(l.Stream.PartitionCount()), SessionShare: share,
		RecordShare: 1,
	}
	if rate := share * l.Stream.RateAt(l.at); rate > 0 {
		length := time.Duration(min(records/rate, scenario.Year.Seconds()) * float64(time.Second))
		d.From = max(0, l.at.Add(-length))
		d.To = d.From.Add(length)
	}
	return d
}

// notePartitionLoss keeps the time and partition of a loss if the scenario has windows.
func (log *Log) notePartitionLoss(l PartitionLoss) {
	if l.Lost+l.Duplicated > 0 && log.Spec.HasWindows() {
		log.partitionLosses = append(log.partitionLosses, l)
	}
}

// PartitionLosses returns when and where incidents lost or duplicated records. It is empty unless the
// scenario has windows.
func (log *Log) PartitionLosses() []PartitionLoss { return log.partitionLosses }
