package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// abortedRecordFraction returns the share of a record stream's records whose transactions time out.
// These records load the brokers like any others.
func abortedRecordFraction(s *recordstream.Stream, spec *scenario.Spec) float64 {
	producer := &spec.Producers[s.ProducerIndex]
	if s.ForwardingGroupIndex != noIndex {
		producer = spec.Groups[s.ForwardingGroupIndex].Writer
	}
	return producer.AbortedRecordFraction(&spec.Clusters[spec.Topics[s.TopicIndex].Cluster].Config)
}

// abortedFractionSkippedBy returns the share of a record stream's records that a group never
// receives because it reads only committed transactions.
func abortedFractionSkippedBy(s *recordstream.Stream, spec *scenario.Spec, g *scenario.Group) float64 {
	if !g.Config.ReadCommitted {
		return 0
	}
	return abortedRecordFraction(s, spec)
}

// recordsBetween returns how many records the group receives from the record stream between two
// times.
func (s consumedStream) recordsBetween(from, to sim.Time) float64 {
	return (1 - s.abortedFraction) * s.Stream.RecordsBetween(from, to)
}

// rateAt returns how many records per second the group receives from the record stream.
func (s consumedStream) rateAt(at sim.Time) float64 {
	return (1 - s.abortedFraction) * s.Stream.RateAt(at)
}

// peakRate returns an upper bound on the records per second that the group receives from the record
// stream between two times.
func (s consumedStream) peakRate(from, to sim.Time) float64 {
	return (1 - s.abortedFraction) * s.Stream.PeakRate(from, to)
}

// fractionsLostToAborts returns the share of a producer's records for each of its topics that are
// never delivered because a transaction times out, either the producer's own or that of a group that
// forwards them.
func (p *precomputedScenario) fractionsLostToAborts(producer int) (shares []float64) {
	for i := range p.streams {
		if s := &p.streams[i]; s.ProducerIndex == producer && s.SourceStreamIndex == i {
			shares = append(shares, 1-p.fractionSurvivingAborts(i))
		}
	}
	return shares
}

// losesAbortedRecords reports whether a topic's aborted records count as lost. As in the batch
// model, they count as delivered only if the topic has consumers and all of them read uncommitted
// records.
func (p *precomputedScenario) losesAbortedRecords(topic int) bool {
	read, committed := false, false
	for g := range p.spec.Groups {
		if group := &p.spec.Groups[g]; slices.Contains(group.Topics, topic) {
			read, committed = true, committed || group.Config.ReadCommitted
		}
	}
	return !read || committed
}

// fractionSurvivingAborts returns the fraction of a record stream that reaches consumers despite
// aborted transactions. An exactly-once group loses none, because it processes them again.
func (p *precomputedScenario) fractionSurvivingAborts(stream int) float64 {
	s := &p.streams[stream]
	share := 1 - abortedRecordFraction(s, p.spec)
	isRetried := s.ForwardingGroupIndex != noIndex && p.spec.Groups[s.ForwardingGroupIndex].Delivery == scenario.ExactlyOnce
	if isRetried || !p.losesAbortedRecords(s.TopicIndex) {
		share = 1
	}
	downstream := 1.0
	for i := stream + 1; i < len(p.streams); i++ { // Search only later record streams, because a forwarded stream comes after its source.
		if next := &p.streams[i]; next.ForwardingGroupIndex != noIndex && next.SourceStreamIndex == stream {
			downstream = min(downstream, p.fractionSurvivingAborts(i))
		}
	}
	return share * downstream
}
