package results

import (
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// fractionsLostToAborts returns the share of a producer's records for each of its topics that are
// never delivered because a transaction times out, either the producer's own or that of a group that
// forwards them.
func fractionsLostToAborts(p *setup.Scenario, producer int) (shares []float64) {
	for i := range p.Streams {
		if s := &p.Streams[i]; s.ProducerIndex == producer && s.SourceStreamIndex == i {
			shares = append(shares, 1-fractionSurvivingAborts(p, i))
		}
	}
	return shares
}

// fractionSurvivingAborts returns the fraction of a record stream that reaches consumers despite
// aborted transactions. An exactly-once group loses none, because it processes them again.
func fractionSurvivingAborts(p *setup.Scenario, stream int) float64 {
	s := &p.Streams[stream]
	share := 1 - setup.AbortedRecordFraction(s, p.Spec)
	isRetried := s.ForwardingGroupIndex != setup.NoIndex &&
		p.Spec.Groups[s.ForwardingGroupIndex].Delivery == scenario.ExactlyOnce
	if isRetried || !p.LosesAbortedRecords(s.TopicIndex) {
		share = 1
	}
	downstream := 1.0
	// Search only later record streams, because a forwarded stream comes after its source.
	for i := stream + 1; i < len(p.Streams); i++ {
		if next := &p.Streams[i]; next.ForwardingGroupIndex != setup.NoIndex && next.SourceStreamIndex == stream {
			downstream = min(downstream, fractionSurvivingAborts(p, i))
		}
	}
	return share * downstream
}
