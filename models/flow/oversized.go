package flow

import (
	"math"
	"slices"
	"sort"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// An oversizedPeriod is a period in which a fraction of a record stream is rejected as too large.
type oversizedPeriod struct {
	timespan.Span
	fraction         float64
	reportedFraction float64 // fraction of the stream whose rejection the application sees
}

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
		if s.forwardingGroupIndex != noIndex {
			s.oversizedPeriods = sm.streams[s.sourceStreamIndex].oversizedPeriods
			continue
		}
		p, from := &sm.spec.Producers[s.producerIndex], sim.Time(0)
		for _, next := range append(sm.cluster.topics.changesOf(scenario.ConfigChange, s.topicIndex), topicPeriod{from: sim.Never}) {
			if reported, total := oversizedFractions(p, p.RecordSize, sm.topicAt(s.topicIndex, from)); total > 0 && from < next.from {
				if p.Config.Acks != scenario.AcksNone {
					reported = total
				}
				s.oversizedPeriods = append(s.oversizedPeriods, oversizedPeriod{timespan.Span{From: from, To: next.from}, total, reported})
			}
			from = next.from
		}
	}
}

// oversizedRecords returns how many of the record stream's records are too large between two times,
// and how many of those the application sees fail.
func (s *recordStream) oversizedRecords(from, to sim.Time) (total, reported float64) {
	for _, x := range s.oversizedPeriods {
		if a, b := max(from, x.From), min(to, x.To); a < b {
			n := s.sentRecords(a, b)
			total, reported = total+float64(x.fraction*n), reported+float64(x.reportedFraction*n)
		}
	}
	return total, reported
}

// oversizedFractionAt returns the fraction of the record stream that is too large at the given time.
func (s *recordStream) oversizedFractionAt(at sim.Time) float64 {
	for _, x := range s.oversizedPeriods {
		if x.Contains(at) {
			return x.fraction
		}
	}
	return 0
}

// countOversizedRecords counts the records that are too large. As in the batch model they are
// records.lost.expired, except that a producer with acks=0 does not learn of a broker's rejection.
func (sm *simulation) countOversizedRecords() {
	for i := range sm.streams {
		s := &sm.streams[i]
		total, reported := s.oversizedRecords(0, s.rateCurve.End())
		if total == 0 || s.forwardingGroupIndex != noIndex {
			continue
		}
		w := &sm.producers[s.producerIndex]
		w.oversizedStreams = append(w.oversizedStreams, s)
		w.outcomesOfTopic(sm.producerTopicOf(s)).expired += reported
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
		if s := &sm.streams[i]; s.isWrittenBy(index) {
			n += s.sentRecords(0, s.rateCurve.End())
		}
	}
	return n
}

// rejectedRecords returns how many records the application has seen fail as too large by now.
func (ps *producerState) rejectedRecords(now sim.Time) (n float64) {
	for _, s := range ps.oversizedStreams {
		_, reported := s.oversizedRecords(0, now)
		n += reported
	}
	return n
}

// hasOversizedRecordsThatFailOthers reports whether a rejected record can take other records with
// it. franz-go fails the whole batch, and a transaction that contains a failed record is aborted.
func (p *precomputedScenario) hasOversizedRecordsThatFailOthers() bool {
	return slices.ContainsFunc(p.streams, func(s recordStream) bool {
		x := &p.spec.Producers[s.producerIndex]
		byClient, total := oversizedFractions(x, x.RecordSize, &p.spec.Topics[s.topicIndex])
		return s.forwardingGroupIndex == noIndex && total < 1 && (total > byClient && x.Client != scenario.Java || total > 0 && x.Config.Transactional)
	})
}
