package setup

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// AbortedRecordFraction returns the share of a record stream's records whose transactions time out.
// These records load the brokers like any others.
func AbortedRecordFraction(s *recordstream.Stream, spec *scenario.Spec) float64 {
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
	return AbortedRecordFraction(s, spec)
}

// LosesAbortedRecords reports whether a topic's aborted records count as lost. As in the batch
// model, they count as delivered only if the topic has consumers and all of them read uncommitted
// records.
func (p *Scenario) LosesAbortedRecords(topic int) bool {
	read := false
	committed := false
	for g := range p.Spec.Groups {
		if group := &p.Spec.Groups[g]; slices.Contains(group.Topics, topic) {
			read = true
			committed = committed || group.Config.ReadCommitted
		}
	}
	return !read || committed
}
