package setup

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// abortedRecordFraction returns the share of a record stream's records whose transactions time out.
// These records load the brokers like any others.
func abortedRecordFraction(s *recordstream.Stream, spec *scenario.Spec) float64 {
	producer := &spec.Producers[s.ProducerIndex]
	if s.ForwardingGroupIndex != NoIndex {
		producer = spec.Groups[s.ForwardingGroupIndex].Writer
	}
	return producer.AbortedRecordFraction(&spec.Clusters[spec.Topics[s.TopicIndex].Cluster].Config)
}

// AbortedFractionSkippedBy returns the share of a record stream's records that a group never
// receives because it reads only committed transactions.
func AbortedFractionSkippedBy(s *recordstream.Stream, spec *scenario.Spec, g *scenario.Group) float64 {
	if !g.Config.ReadCommitted {
		return 0
	}
	return abortedRecordFraction(s, spec)
}

// FractionsLostToAborts returns the share of a producer's records for each of its topics that are
// never delivered because a transaction times out, either the producer's own or that of a group that
// forwards them.
func (p *Scenario) FractionsLostToAborts(producer int) (shares []float64) {
	for i := range p.Streams {
		if s := &p.Streams[i]; s.ProducerIndex == producer && s.SourceStreamIndex == i {
			shares = append(shares, 1-p.fractionSurvivingAborts(i))
		}
	}
	return shares
}

// LosesAbortedRecords reports whether a topic's aborted records count as lost. As in the batch
// model, they count as delivered only if the topic has consumers and all of them read uncommitted
// records.
func (p *Scenario) LosesAbortedRecords(topic int) bool {
	read, committed := false, false
	for g := range p.Spec.Groups {
		if group := &p.Spec.Groups[g]; slices.Contains(group.Topics, topic) {
			read, committed = true, committed || group.Config.ReadCommitted
		}
	}
	return !read || committed
}

// fractionSurvivingAborts returns the fraction of a record stream that reaches consumers despite
// aborted transactions. An exactly-once group loses none, because it processes them again.
func (p *Scenario) fractionSurvivingAborts(stream int) float64 {
	s := &p.Streams[stream]
	share := 1 - abortedRecordFraction(s, p.Spec)
	isRetried := s.ForwardingGroupIndex != NoIndex && p.Spec.Groups[s.ForwardingGroupIndex].Delivery == scenario.ExactlyOnce
	if isRetried || !p.LosesAbortedRecords(s.TopicIndex) {
		share = 1
	}
	downstream := 1.0
	// Search only later record streams, because a forwarded stream comes after its source.
	for i := stream + 1; i < len(p.Streams); i++ {
		if next := &p.Streams[i]; next.ForwardingGroupIndex != NoIndex && next.SourceStreamIndex == stream {
			downstream = min(downstream, p.fractionSurvivingAborts(i))
		}
	}
	return share * downstream
}
