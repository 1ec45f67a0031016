package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A record is counted under the topic to which the application sent it, even if it is later forwarded
// or goes to a standby cluster. Records are therefore conserved in each topic, as in the batch model.

// producerTopicOf returns the position, among its producer's topics, of the topic under which the
// records of a stream are counted.
func (p *precomputedScenario) producerTopicOf(s *recordstream.Stream) int {
	topics := p.spec.Producers[s.ProducerIndex].Topics
	if len(topics) <= 1 {
		return 0
	}
	for source := &p.streams[s.SourceStreamIndex]; source != s; source = &p.streams[s.SourceStreamIndex] {
		s = source
	}
	position, _ := slices.BinarySearch(topics, s.TopicIndex)
	return position
}

// A byProducerTopic holds one value for each topic of each producer.
type byProducerTopic[T any] [][]T

func newByProducerTopic[T any](spec *scenario.Spec) byProducerTopic[T] {
	all := make(byProducerTopic[T], len(spec.Producers))
	for i := range all {
		all[i] = make([]T, len(spec.Producers[i].TopicIndexes()))
	}
	return all
}

// of returns the value under which the records of a stream are counted.
func (b byProducerTopic[T]) of(p *precomputedScenario, s *recordstream.Stream) *T {
	return &b[s.ProducerIndex][p.producerTopicOf(s)]
}

// lossesOf returns the counts of the effects that incidents have on the records of a stream.
func (sm *simulation) lossesOf(s *recordstream.Stream) *recordLosses {
	return sm.losses.of(sm.precomputedScenario, s)
}

// countDuplicatedWrites counts records of a stream that are in the log twice.
func (sm *simulation) countDuplicatedWrites(s *recordstream.Stream, records float64) {
	sm.lossesOf(s).duplicated += records
	sm.duplicatedWritesByTopic[s.TopicIndex] += records
}

// outcomesOfTopic returns the counts of the topic at a position among the producer's topics.
func (ps *producerState) outcomesOfTopic(position int) *sendqueue.TopicOutcome {
	if ps.outcomesByTopic == nil {
		ps.outcomesByTopic = make([]sendqueue.TopicOutcome, len(ps.spec.TopicIndexes()))
	}
	return &ps.outcomesByTopic[position]
}

// A topicMix divides the records of a stall among the producer's topics. It lists only the stalled
// topics, because a producer can have thousands. It is empty if the producer has only one.
type topicMix struct {
	weights     []topicWeight // sorted by position
	totalWeight float64
}

type topicWeight struct {
	position int // among the producer's topics
	weight   float64
}

func (m topicMix) clone() topicMix { return topicMix{slices.Clone(m.weights), m.totalWeight} }

// attributeToTopics divides the outcomes of a stall's records among the stalled topics.
func (ps *producerState) attributeToTopics(x *writeStall, o sendqueue.TopicOutcome) {
	for _, t := range x.topics.weights {
		ps.outcomesOfTopic(t.position).AddScaled(o, t.weight/x.topics.totalWeight)
	}
}

// topicMixOf returns the topics of a stall of one record stream.
func (p *precomputedScenario) topicMixOf(s *recordstream.Stream) topicMix {
	if len(p.spec.Producers[s.ProducerIndex].Topics) <= 1 {
		return topicMix{}
	}
	return topicMix{[]topicWeight{{p.producerTopicOf(s), 1}}, 1}
}

// merge adds the records of another stall with the same times. It changes the weights in place, so
// x must not share them with another stall.
func (x *writeStall) merge(other *writeStall) {
	if x.recordFraction <= 0 { // A crash has ended all of its records.
		*x = *other
		return
	}
	x.batches.moveTowards(other.batches, other.recordFraction/(x.recordFraction+other.recordFraction))
	m := &x.topics
	added := m.totalWeight * other.recordFraction / x.recordFraction
	for _, t := range other.topics.weights {
		k, found := slices.BinarySearchFunc(m.weights, t.position, func(w topicWeight, position int) int { return w.position - position })
		if !found {
			m.weights = slices.Insert(m.weights, k, topicWeight{position: t.position})
		}
		m.weights[k].weight += added * t.weight / other.topics.totalWeight
	}
	m.totalWeight, x.recordFraction = m.totalWeight+added, x.recordFraction+other.recordFraction
}

// clientCountsByTopic divides the records that a producer generates, and those that its clients do not
// get acknowledged, among its topics.
func (ps *producerState) clientCountsByTopic() []tally.TopicRecords {
	counts := make([]tally.TopicRecords, len(ps.spec.TopicIndexes()))
	topics, total := float64(len(counts)), &ps.recordCounts
	var sum sendqueue.TopicOutcome
	for k := range counts {
		sum.AddScaled(*ps.outcomesOfTopic(k), 1)
	}
	divide := func(records int64, weightOf func(o *sendqueue.TopicOutcome) float64) []int64 {
		return divideByWeight(records, mapSlice(ps.outcomesByTopic, weightOf))
	}
	// A full buffer and a dead instance affect all topics alike.
	lostToCrashes := ps.recordsLostToCrashes()
	offeredWhileDown := max(0, lostToCrashes-sum.Crashed) / topics

	generated := divide(roundToInt(ps.generatedRecords(0, ps.rateCurve.End())), func(*sendqueue.TopicOutcome) float64 { return 1 })
	dropped := divide(total.LostToFullBuffer, func(*sendqueue.TopicOutcome) float64 { return 1 })
	expired := divide(total.LostExpired, func(o *sendqueue.TopicOutcome) float64 { return o.Expired })
	pending := divide(total.InFlightAtEnd, func(o *sendqueue.TopicOutcome) float64 { return o.Pending })
	phantom := divide(total.WrittenButReportedFailed, func(o *sendqueue.TopicOutcome) float64 { return o.Phantom })
	crashed := divide(roundToInt(lostToCrashes), func(o *sendqueue.TopicOutcome) float64 { return offeredWhileDown + o.Crashed })
	for k := range counts {
		counts[k].RecordCounts = tally.RecordCounts{
			Generated: generated[k], LostToFullBuffer: dropped[k], LostExpired: expired[k], InFlightAtEnd: pending[k],
			WrittenButReportedFailed: phantom[k], LostToClientCrash: crashed[k],
		}
	}
	return counts
}

// divideByWeight divides records in proportion to weights, or evenly if all weights are 0.
func divideByWeight(records int64, weights []float64) []int64 {
	total := 0.0
	for _, w := range weights {
		total += w
	}
	parts := make([]float64, len(weights))
	for k, w := range weights {
		if parts[k] = float64(records) / float64(len(weights)); total > 0 {
			parts[k] = float64(records) * (w / total)
		}
	}
	return roundKeepingSum(parts, func(n *float64) float64 { return *n })
}

// roundKeepingSum rounds one count of each topic such that the results add up to the rounded sum.
// Otherwise a loss of less than half a record in each of many topics would disappear.
func roundKeepingSum[T any](topics []T, countOf func(*T) float64) []int64 {
	return roundSumsDown(0.5, topics, countOf)
}

// roundSumsDown is like roundKeepingSum, but adds an offset from 0 to 1 to the sum and rounds down. With
// a uniformly random offset, each result has the mean of its count.
func roundSumsDown[T any](offset float64, topics []T, countOf func(*T) float64) []int64 {
	rounded, sum := make([]int64, len(topics)), 0.0
	for k := range topics {
		before := int64(sum + offset)
		sum += countOf(&topics[k])
		rounded[k] = int64(sum+offset) - before
	}
	return rounded
}

func mapSlice[T any](values []T, f func(*T) float64) []float64 {
	mapped := make([]float64, len(values))
	for k := range values {
		mapped[k] = f(&values[k])
	}
	return mapped
}
