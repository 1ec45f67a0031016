package producers

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/result/tally"
)

// outcomesOfTopic returns the counts of the topic at a position among the producer's topics.
func (p *Producer) outcomesOfTopic(position int) *sendqueue.TopicOutcome {
	if p.outcomesByTopic == nil {
		p.outcomesByTopic = make([]sendqueue.TopicOutcome, len(p.Spec.TopicIndexes()))
	}
	return &p.outcomesByTopic[position]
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
func (p *Producer) attributeToTopics(x *WriteStall, o sendqueue.TopicOutcome) {
	for _, t := range x.topics.weights {
		p.outcomesOfTopic(t.position).AddScaled(o, t.weight/x.topics.totalWeight)
	}
}

// topicMixOf returns the topics of a stall of one record stream.
func topicMixOf(p *setup.Scenario, s *recordstream.Stream) topicMix {
	if len(p.Spec.Producers[s.ProducerIndex].Topics) <= 1 {
		return topicMix{}
	}
	return topicMix{[]topicWeight{{p.ProducerTopicOf(s), 1}}, 1}
}

// clientCountsByTopic divides the records that a producer generates, and those that its clients do not
// get acknowledged, among its topics.
func (p *Producer) clientCountsByTopic() []tally.TopicRecords {
	counts := make([]tally.TopicRecords, len(p.Spec.TopicIndexes()))
	topics := float64(len(counts))
	total := &p.recordCounts
	var sum sendqueue.TopicOutcome
	for k := range counts {
		sum.AddScaled(*p.outcomesOfTopic(k), 1)
	}
	divide := func(records int64, weightOf func(o *sendqueue.TopicOutcome) float64) []int64 {
		return rounding.DivideByWeight(records, p.outcomesByTopic, weightOf)
	}
	// A full buffer and a dead instance affect all topics alike.
	lostToCrashes := p.recordsLostToCrashes()
	crashWays := p.crashWays()
	offeredWhileDown := max(0, lostToCrashes-sum.Crashed) / topics

	evenly := func(*sendqueue.TopicOutcome) float64 { return 1 }
	generated := divide(rounding.ToInt(p.generatedRecords(0, p.RateCurve.End())), evenly)
	dropped := divide(total.LostToFullBuffer, evenly)
	expired := divide(total.LostExpired, func(o *sendqueue.TopicOutcome) float64 { return o.Expired })
	pending := divide(total.InFlightAtEnd, func(o *sendqueue.TopicOutcome) float64 { return o.Pending })
	phantom := divide(total.WrittenButReportedFailed, func(o *sendqueue.TopicOutcome) float64 { return o.Phantom })
	crashed := divide(rounding.ToInt(lostToCrashes), func(o *sendqueue.TopicOutcome) float64 {
		return offeredWhileDown + o.Crashed
	})
	for k := range counts {
		counts[k].RecordCounts = tally.RecordCounts{
			Generated: generated[k], LostToFullBuffer: dropped[k], LostExpired: expired[k], InFlightAtEnd: pending[k],
			WrittenButReportedFailed: phantom[k], LostToClientCrash: crashed[k],
		}
		oversized := p.oversizedWaysByTopic[k]
		ways := &counts[k].Ways
		ways.LostToFullBuffer = p.droppedWays
		ways.LostToClientCrash = crashWays
		ways.LostExpired = p.expiredWays.ScaledTo(float64(expired[k]) - oversized.Total())
		ways.LostExpired.Merge(oversized)
	}
	return counts
}
