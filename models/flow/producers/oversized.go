package producers

import (
	"math"
	"sort"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// OversizedFractions returns the fraction of records with the given sizes that producer p's client
// rejects, and the fraction that the client or the topic rejects.
func OversizedFractions(
	p *scenario.Producer,
	size scenario.RecordSize,
	topic *scenario.Topic,
) (byClient, total float64) {
	sizes := workload.NewSizeSampler(size)
	fractionWhere := func(isRejected func(size int) bool) float64 {
		most := int(sizes.PracticalMaxSize())
		if !isRejected(most) {
			return 0
		}
		return sizes.FractionAbove(unit.Bytes(max(0, sort.Search(most, isRejected)-1)))
	}
	byClient = fractionWhere(func(size int) bool {
		return producer.IsRecordTooLarge(p.Client, &p.Config, unit.Bytes(size))
	})
	return byClient, max(byClient, fractionWhere(func(size int) bool {
		return topic.IsRecordTooLarge(p, unit.Bytes(size))
	}))
}

// rejectOversizedRecords removes the records that are too large from the record streams, so that
// logs and consumers never get them. A config_change can move the limit.
func (st *Stage) rejectOversizedRecords() {
	for i := range st.Streams {
		s := &st.Streams[i]
		if s.ForwardingGroupIndex != setup.NoIndex {
			s.CopyRejections(&st.Streams[s.SourceStreamIndex])
			continue
		}
		p := &st.Spec.Producers[s.ProducerIndex]
		from := sim.Time(0)
		changes := st.Cluster.Topics().ChangesOf(scenario.ConfigChange, s.TopicIndex)
		for _, next := range append(changes, topology.TopicPeriod{From: sim.Never}) {
			reported, total := OversizedFractions(p, p.RecordSize, st.TopicAt(s.TopicIndex, from))
			if total > 0 && from < next.From {
				if p.Config.Acks != scenario.AcksNone {
					reported = total
				}
				s.RejectOversized(timespan.Span{From: from, To: next.From}, total, reported)
			}
			from = next.From
		}
	}
}

// countOversizedRecords counts the records that are too large. As in the batch model they are
// records.lost.expired, except that a producer with acks=0 does not learn of a broker's rejection.
func (st *Stage) countOversizedRecords() {
	for i := range st.Streams {
		s := &st.Streams[i]
		total, reported := s.OversizedRecords(0, s.RateCurve().End())
		if total == 0 || s.ForwardingGroupIndex != setup.NoIndex {
			continue
		}
		w := &st.producers[s.ProducerIndex]
		w.oversizedStreams = append(w.oversizedStreams, s)
		w.outcomesOfTopic(st.ProducerTopicOf(s)).Expired += reported
		st.countOversizedWays(w, s, total, reported)
	}
	for i := range st.producers {
		w := &st.producers[i]
		if len(w.oversizedStreams) == 0 {
			continue
		}
		r := &w.recordCounts
		random := rng.New(st.Seed, "producer/"+w.Spec.Name, "oversized records")
		// Records that a stall or a backlog has lost or still holds are already counted.
		generated := rounding.ToInt(w.generatedRecords(0, w.RateCurve.End()))
		open := float64(generated - r.LostToFullBuffer - r.LostExpired - r.InFlightAtEnd)
		fraction := w.rejectedRecords(w.RateCurve.End()) / max(backlog.Epsilon, st.recordsSentBy(i))
		// Round at random, so that rare records count in some runs.
		r.LostExpired += int64(max(0, min(open, math.Floor(float64(fraction*open)+random.Float64()))))
	}
}

// countOversizedWays divides the oversized records of a stream into those that its client and its topic
// reject. It also counts those that are not reported.
func (st *Stage) countOversizedWays(w *Producer, s *recordstream.Stream, total, reported float64) {
	end := s.RateCurve().End()
	first := rounding.FirstTimeAbove(0, end, 0, func(at sim.Time) float64 {
		records, _ := s.OversizedRecords(0, at)
		return records
	}).Sub(0)
	st.Effects.AddLosses(s, effects.RecordLosses{LostUnconfirmed: total - reported},
		way.Writes{LostUnconfirmed: way.Of(way.BatchTooLarge, 1, first)})
	fraction, _ := OversizedFractions(w.Spec, w.Spec.RecordSize, &st.Spec.Topics[s.TopicIndex])
	byClient := min(reported, fraction*s.SentRecords(0, end))
	if w.oversizedWaysByTopic == nil {
		w.oversizedWaysByTopic = map[int]way.Counts{}
	}
	ways := w.oversizedWaysByTopic[st.ProducerTopicOf(s)]
	ways.Add(way.Count{Way: way.RecordTooLarge, Records: byClient, First: first})
	ways.Add(way.Count{Way: way.BatchTooLarge, Records: reported - byClient, First: first})
	w.oversizedWaysByTopic[st.ProducerTopicOf(s)] = ways
}

// recordsSentBy returns how many records leave the buffers of a producer.
func (st *Stage) recordsSentBy(index int) (n float64) {
	for i := range st.Streams {
		if s := &st.Streams[i]; s.IsWrittenBy(index) {
			n += s.SentRecords(0, s.RateCurve().End())
		}
	}
	return n
}

// rejectedRecords returns how many records the application has seen fail as too large by now.
func (p *Producer) rejectedRecords(now sim.Time) (n float64) {
	for _, s := range p.oversizedStreams {
		_, reported := s.OversizedRecords(0, now)
		n += reported
	}
	return n
}
