package flow

import (
	"math"
	"slices"
	"sort"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// oversizedFractions returns the fraction of records with the given sizes that producer p's client
// rejects, and the fraction that the client or the topic rejects.
func oversizedFractions(p *scenario.Producer, size scenario.RecordSize, topic *scenario.Topic) (byClient, total float64) {
	sizes := workload.NewSizeSampler(size)
	fractionWhere := func(isRejected func(size int) bool) float64 {
		most := int(sizes.PracticalMaxSize())
		if !isRejected(most) {
			return 0
		}
		return sizes.FractionAbove(unit.Bytes(max(0, sort.Search(most, isRejected)-1)))
	}
	byClient = fractionWhere(func(size int) bool { return producer.IsRecordTooLarge(p.Client, &p.Config, unit.Bytes(size)) })
	return byClient, max(byClient, fractionWhere(func(size int) bool { return topic.IsRecordTooLarge(p, unit.Bytes(size)) }))
}

// rejectOversizedRecords removes the records that are too large from the record streams, so that
// logs and consumers never get them. A config_change can move the limit.
func (sm *simulation) rejectOversizedRecords() {
	for i := range sm.streams {
		s := &sm.streams[i]
		if s.ForwardingGroupIndex != noIndex {
			s.CopyRejections(&sm.streams[s.SourceStreamIndex])
			continue
		}
		p, from := &sm.spec.Producers[s.ProducerIndex], sim.Time(0)
		for _, next := range append(sm.cluster.Topics().ChangesOf(scenario.ConfigChange, s.TopicIndex), topology.TopicPeriod{From: sim.Never}) {
			if reported, total := oversizedFractions(p, p.RecordSize, sm.topicAt(s.TopicIndex, from)); total > 0 && from < next.From {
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
func (sm *simulation) countOversizedRecords() {
	for i := range sm.streams {
		s := &sm.streams[i]
		total, reported := s.OversizedRecords(0, s.RateCurve().End())
		if total == 0 || s.ForwardingGroupIndex != noIndex {
			continue
		}
		w := &sm.producers[s.ProducerIndex]
		w.oversizedStreams = append(w.oversizedStreams, s)
		w.outcomesOfTopic(sm.producerTopicOf(s)).Expired += reported
		sm.lossesOf(s).lostUnconfirmed += total - reported
	}
	for i := range sm.producers {
		w := &sm.producers[i]
		if len(w.oversizedStreams) == 0 {
			continue
		}
		r, random := &w.recordCounts, rng.New(sm.seed, "producer/"+w.spec.Name, "oversized records")
		// Records that a stall or a backlog has lost or still holds are already counted.
		open := float64(roundToInt(w.generatedRecords(0, w.rateCurve.End())) - r.LostToFullBuffer - r.LostExpired - r.InFlightAtEnd)
		fraction := w.rejectedRecords(w.rateCurve.End()) / max(backlog.Epsilon, sm.recordsSentBy(i))
		r.LostExpired += int64(max(0, min(open, math.Floor(float64(fraction*open)+random.Float64())))) // Round at random, so that rare records count in some runs.
	}
}

// recordsSentBy returns how many records leave the buffers of a producer.
func (sm *simulation) recordsSentBy(index int) (n float64) {
	for i := range sm.streams {
		if s := &sm.streams[i]; isWrittenBy(s, index) {
			n += s.SentRecords(0, s.RateCurve().End())
		}
	}
	return n
}

// rejectedRecords returns how many records the application has seen fail as too large by now.
func (ps *producerState) rejectedRecords(now sim.Time) (n float64) {
	for _, s := range ps.oversizedStreams {
		_, reported := s.OversizedRecords(0, now)
		n += reported
	}
	return n
}

// hasOversizedRecordsThatFailOthers reports whether a rejected record can take other records with
// it. franz-go fails the whole batch, and a transaction that contains a failed record is aborted.
func (p *precomputedScenario) hasOversizedRecordsThatFailOthers() bool {
	return slices.ContainsFunc(p.streams, func(s recordstream.Stream) bool {
		x := &p.spec.Producers[s.ProducerIndex]
		byClient, total := oversizedFractions(x, x.RecordSize, &p.spec.Topics[s.TopicIndex])
		return s.ForwardingGroupIndex == noIndex && total < 1 && (total > byClient && x.Client != scenario.Java || total > 0 && x.Config.Transactional)
	})
}
